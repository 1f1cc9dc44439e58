// SPDX-License-Identifier: GPL-2.0
/* The queues of 'hbctl monitor --exec': one for each peer, service and group
 *
 * An ordinary run: a peer dies, and its command starts. The peer returns, and
 * that command waits for the first one. Then the peer flaps faster than its
 * commands end. States that have waited for long give way to newer ones, so the
 * last command always has the peer's last state.
 */
#include <errno.h>
#include <poll.h>
#include <search.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/queue.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "base/array.h"
#include "base/protect.h"
#include "cli/exec.h"

#define PATIENCE_NS	(30 * NS_PER_SEC)
#define TICK_NS		NS_PER_SEC

struct waiting {
	STAILQ_ENTRY(waiting) link;
	__u64 since_ns;
	struct hb_call call;
};

STAILQ_HEAD(calls, waiting);

/**
 * struct queue - the calls for one subject. It exists until the last has ended.
 * @subject: as in "peer db-1"
 * @calls: those that have not started
 * @states: how many of @calls tell a state
 * @pid: the running command, or 0 if none could start
 * @warned: the operator knows that the queue is blocked
 */
struct queue {
	char subject[2 * HB_NAME_MAX + 16];
	struct calls calls;
	size_t states;
	pid_t pid;
	bool warned;
};

/**
 * struct queues - all queues
 * @command: what runs for each call
 * @by_subject: all queues, for tsearch()
 * @by_pid: those with a running command
 * @n_waiting: number of calls that have not started
 * @mask: the signals that a command has blocked
 * @fails: the last fork has failed
 */
struct queues {
	const char *command;
	void *by_subject, *by_pid;
	size_t n_waiting;
	sigset_t mask;
	bool fails;
};

static int subject_compare(const void *a, const void *b)
{
	const struct queue *qa = a, *qb = b;

	return strcmp(qa->subject, qb->subject);
}

static int pid_compare(const void *a, const void *b)
{
	const struct queue *qa = a, *qb = b;

	return qa->pid - qb->pid;
}

static bool tells_state(const struct hb_call *call)
{
	const char *event = call->v[HB_VAR_EVENT];

	return !strcmp(event, "state") || !strcmp(event, "service") ||
	       !strcmp(event, "snapshot");
}

static bool has_waited(const struct waiting *first)
{
	return hb_clock_ns(CLOCK_MONOTONIC) - first->since_ns >= PATIENCE_NS;
}

static void first_drop(struct queues *all, struct queue *q)
{
	struct waiting *first = STAILQ_FIRST(&q->calls);

	STAILQ_REMOVE_HEAD(&q->calls, link);
	q->states -= tells_state(&first->call);
	all->n_waiting--;
	free(first);
}

/* posix_spawn() returns only when the child has run. The child is an ordinary
 * process, so real-time load would then delay all queues. After a failure, the
 * call stays for the next tick.
 */
static void next_start(struct queues *all, struct queue *q)
{
	struct waiting *first;
	pid_t pid;

	while ((first = STAILQ_FIRST(&q->calls)) && q->states > 1 &&
	       tells_state(&first->call) && has_waited(first))
		first_drop(all, q);
	pid = fork();
	if (!pid) {
		sigprocmask(SIG_SETMASK, &all->mask, NULL);
		hb_call_export(&first->call);
		hb_shell_exec(all->command);
	}
	if (pid < 0 && !all->fails)
		hb_warn("--exec: %s, so the commands wait", strerror(errno));
	all->fails = pid < 0;
	if (pid < 0)
		return;
	q->pid = pid;
	hb_need(tsearch(q, &all->by_pid, pid_compare));
	first_drop(all, q);
}

static struct queue *queue_need(struct queues *all, const struct hb_call *call)
{
	const char *group = call->v[HB_VAR_GROUP], *peer = call->v[HB_VAR_PEER];
	const char *service = call->v[HB_VAR_SERVICE];
	struct queue *q = hb_need(calloc(1, sizeof(*q))), **found;

	if (*group)
		snprintf(q->subject, sizeof(q->subject), "group %s", group);
	else if (*service)
		snprintf(q->subject, sizeof(q->subject), "service %s on %s",
			 service, peer);
	else
		snprintf(q->subject, sizeof(q->subject), "peer %s", peer);
	STAILQ_INIT(&q->calls);
	found = hb_need(tsearch(q, &all->by_subject, subject_compare));
	if (*found != q)
		free(q);
	return *found;
}

/* Returns false if the monitor has ended. */
static bool call_receive(struct queues *all, int sk)
{
	struct waiting *new = hb_need(malloc(sizeof(*new)));
	struct queue *q;

	if (recv(sk, &new->call, sizeof(new->call), 0) != sizeof(new->call)) {
		free(new);
		return false;
	}
	new->since_ns = hb_clock_ns(CLOCK_MONOTONIC);
	q = queue_need(all, &new->call);
	STAILQ_INSERT_TAIL(&q->calls, new, link);
	q->states += tells_state(&new->call);
	all->n_waiting++;
	if (!q->pid)
		next_start(all, q);
	return true;
}

static void command_end(struct queues *all, pid_t pid)
{
	struct queue **found = tfind(&(struct queue){ .pid = pid },
				     &all->by_pid, pid_compare);
	struct queue *q = found ? *found : NULL;

	if (!q)
		return;
	tdelete(q, &all->by_pid, pid_compare);
	q->pid = 0;
	if (!STAILQ_EMPTY(&q->calls)) {
		next_start(all, q);
		return;
	}
	tdelete(q, &all->by_subject, subject_compare);
	free(q);
}

static void commands_reap(struct queues *all, int signals)
{
	struct signalfd_siginfo info;
	pid_t pid;

	if (read(signals, &info, sizeof(info)) < 0)
		return;
	while ((pid = waitpid(-1, NULL, WNOHANG)) > 0)
		command_end(all, pid);
}

static void queue_tick(const void *node, VISIT visit, void *all)
{
	struct queue *q = *(struct queue *const *)node;
	const struct waiting *first = STAILQ_FIRST(&q->calls);

	if ((visit != postorder && visit != leaf) || !first)
		return;
	if (!q->pid) {
		next_start(all, q);
	} else if (!q->warned && has_waited(first)) {
		hb_warn("--exec: the commands for %s have waited for 30s; process %d runs the present one",
			q->subject, q->pid);
		q->warned = true;
	}
}

/* Returns a file that is readable when a command has ended. */
static int signals_open(sigset_t *before)
{
	sigset_t child;

	signal(SIGCHLD, SIG_DFL);
	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	sigprocmask(SIG_BLOCK, &child, before);
	return signalfd(-1, &child, SFD_CLOEXEC);
}

void hb_queues_run(int sk, const char *command)
{
	struct queues all = { command };
	struct pollfd pfd[] = {
		{ sk, POLLIN }, { signals_open(&all.mask), POLLIN },
	};
	__u64 tick_ns = hb_deadline(TICK_NS);
	sigset_t pipe;

	/* The reader of the warnings may have ended with the monitor. */
	sigemptyset(&pipe);
	sigaddset(&pipe, SIGPIPE);
	sigprocmask(SIG_BLOCK, &pipe, NULL);
	while (pfd[1].fd >= 0 && (pfd[0].fd >= 0 || all.n_waiting)) {
		if (poll(pfd, 2, hb_time_left(all.n_waiting ? tick_ns : 0)) < 0)
			continue;
		if (pfd[1].revents)
			commands_reap(&all, pfd[1].fd);
		if (pfd[0].revents && !call_receive(&all, sk))
			pfd[0].fd = -1;
		if (hb_time_left(tick_ns))
			continue;
		twalk_r(all.by_subject, queue_tick, &all);
		tick_ns = hb_deadline(TICK_NS);
	}
}
