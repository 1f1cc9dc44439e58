// SPDX-License-Identifier: GPL-2.0
/* The helper that starts the guards of the handlers. A fork of the command
 * would take longer with each worker.
 */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>
#include <sys/file.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include "base/array.h"
#include "cli/workers/workers.h"
#include "state/process.h"

#define ORPHANS_NS	(2 * NS_PER_SEC)
#define LOOK_MS		10

/* @guards has the process of each place, or 0. */
struct starter {
	const struct workers *ws;
	int sk;
	pid_t guards[HANDLERS_MAX];
	struct order orders[HANDLERS_MAX];
};

/* The guards inherit this lock, so after a crash it lasts until all of their
 * handlers are dead. A killed process that is still there after some time hangs
 * on a disk, and will do nothing new.
 */
static void orphans_await(const struct workers *ws)
{
	__u64 until_ns = hb_deadline(ORPHANS_NS);
	int fd = lock_file_open(ws);

	while (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB)) {
		if (!hb_time_left(until_ns)) {
			hb_warn("a handler of the last 'hbctl workers' does not die, and is no longer waited for");
			break;
		}
		poll(NULL, 0, LOOK_MS);
	}
	flock(fd, LOCK_SH | LOCK_NB);
}

static void result_send(struct starter *s, unsigned int place, bool is_good)
{
	const struct result result = { place, is_good };

	s->guards[place] = 0;
	hb_helper_send(s->sk, &result, sizeof(result));
}

static void guard_start(struct starter *s, const struct order *order)
{
	pid_t starter = getpid(), pid = fork();

	if (!pid) {
		close(s->sk);
		_exit(guard_run(s->ws, order, starter));
	}
	s->guards[order->place] = pid;
	s->orders[order->place] = *order;
	if (pid > 0)
		return;
	hb_warn("cannot start the handler for %s: %s; it will be tried again",
		order->name, strerror(errno));
	result_send(s, order->place, false);
}

static void guards_reap(struct starter *s, int options)
{
	int status;

	for (unsigned int i = 0; i < HANDLERS_MAX; i++) {
		if (!s->guards[i] ||
		    waitpid(s->guards[i], &status, options) <= 0)
			continue;
		if (WIFSIGNALED(status)) {
			hb_warn("the process that watched the handler for %s was killed; it will be tried again",
				s->orders[i].name);
			hb_process_kill_session(s->guards[i]);
		}
		result_send(s, i, !status);
	}
}

/* Returns false if no more orders will come. */
static bool order_take(struct starter *s)
{
	struct order order;

	if (hb_helper_receive(s->sk, &order, sizeof(order), 0) < 1)
		return false;
	if (order.place == ORDER_LOCK)
		orphans_await(s->ws);
	else
		guard_start(s, &order);
	return true;
}

void starter_run(void *ws, int sk)
{
	struct pollfd pfd[] = { { sk, POLLIN }, { -1, POLLIN } };
	struct starter s = { ws, sk };
	struct signalfd_siginfo info;
	sigset_t set;

	workers_block(ws, &set);
	pfd[1].fd = signalfd(-1, &set, SFD_CLOEXEC);
	while (pfd[1].fd >= 0 && poll(pfd, ARRAY_SIZE(pfd), -1) > 0) {
		if (pfd[1].revents && read(pfd[1].fd, &info, sizeof(info)) > 0)
			guards_reap(&s, WNOHANG);
		if (pfd[0].revents && !order_take(&s))
			break;
	}
	for (size_t i = 0; i < HANDLERS_MAX; i++)
		if (s.guards[i])
			kill(s.guards[i], SIGTERM);
	guards_reap(&s, 0);
}
