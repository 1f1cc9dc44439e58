// SPDX-License-Identifier: GPL-2.0
/* The commands of 'hbctl monitor --exec', in order for each peer.
 *
 * Each event gets its process at once, and that process waits for the one of
 * the peer's last event before it becomes the command. So the monitor keeps no
 * queue, never waits, and can end without dropping a command.
 */
#include <errno.h>
#include <poll.h>
#include <search.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/protect.h"
#include "cli/cmd.h"

/* A command that hangs must not hide the later events of its peer. */
#define PATIENCE_NS	(30 * NS_PER_SEC)

/* The process of a peer's last event. It begins with the name, for tsearch().
 */
struct last {
	char peer[HB_NAME_MAX + 1];
	pid_t pid;
};

static int last_compare(const void *a, const void *b)
{
	return strcmp(a, b);
}

static struct last *last_need(void **lasts, const char *peer)
{
	struct last *last = hb_need(calloc(1, sizeof(*last))), **found;

	snprintf(last->peer, sizeof(last->peer), "%s", peer);
	found = hb_need(tsearch(last, lasts, last_compare));
	if (*found != last)
		free(last);
	return *found;
}

/* The kernel reaps the children, so a stranger may have an old number now. */
static bool has_child(idtype_t type, pid_t pid)
{
	siginfo_t info;

	return !waitid(type, pid, &info, WEXITED | WNOHANG | WNOWAIT);
}

/* Returns a pidfd, or -1 if there is nothing to wait for. */
static int last_open(const struct last *last)
{
	int fd;

	if (!last->pid || !has_child(P_PID, last->pid))
		return -1;
	fd = (int)syscall(SYS_pidfd_open, last->pid, 0);
	if (fd < 0 && has_child(P_PID, last->pid))
		hb_warn("--exec: cannot wait for the last command of %s: %s",
			last->peer, strerror(errno));
	return fd;
}

/* posix_spawn() returns only when the child has run. The child is an ordinary
 * process, so real-time load would then delay the monitor too.
 */
void hb_exec_start(void **lasts, const char *peer, const char *command)
{
	const struct sigaction reap = { .sa_flags = SA_NOCLDWAIT };
	struct last *last = last_need(lasts, peer);
	struct pollfd before = { last_open(last), POLLIN };
	__u64 deadline = hb_deadline(PATIENCE_NS);
	pid_t pid;

	sigaction(SIGCHLD, &reap, NULL);
	pid = fork();
	if (!pid) {
		if (before.fd >= 0)
			poll(&before, 1, hb_time_left(deadline));
		hb_shell_exec(command);
	}
	if (pid < 0)
		hb_warn("--exec: %s", strerror(errno));
	else
		last->pid = pid;
	if (before.fd >= 0)
		close(before.fd);
}

void hb_exec_tidy(void **lasts)
{
	if (!*lasts || has_child(P_ALL, 0))
		return;
	tdestroy(*lasts, free);
	*lasts = NULL;
}
