// SPDX-License-Identifier: GPL-2.0
/* A helper is a process that does slow work for the command. It is forked
 * before the command knows any worker, so it is small. It dies with the
 * command.
 */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#include "cli/workers/workers.h"

/* A signal for the whole group of processes must leave the end to the command.
 * The reader of its lines must not wait for a helper that hangs on a disk.
 */
static void helper_run(struct workers *ws, const struct helper *h,
		       pid_t command, int sk)
{
	sigset_t set;

	workers_signals(&set);
	sigprocmask(SIG_BLOCK, &set, &ws->mask);
	prctl(PR_SET_NAME, h->name);
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	dup2(STDERR_FILENO, STDOUT_FILENO);
	if (getppid() == command)
		h->run(ws, sk);
	_exit(EXIT_SUCCESS);
}

int helper_start(struct workers *ws, struct helper *h)
{
	pid_t command = getpid(), pid = -1;
	int fds[2];

	if (!socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds))
		pid = fork();
	if (pid < 0)
		return hb_fail(HB_EXIT_KERNEL, "cannot start %s: %s", h->name,
			       strerror(errno));
	close(fds[!!pid]);
	if (!pid)
		helper_run(ws, h, command, fds[1]);
	h->sk = fds[0];
	return 0;
}

void helper_send(int sk, const void *message, size_t size)
{
	send(sk, message, size, MSG_NOSIGNAL);
}

int helper_receive(int sk, void *message, size_t size, __u64 until_ns)
{
	struct pollfd pfd = { sk, POLLIN };

	if (poll(&pfd, 1, hb_time_left(until_ns)) <= 0)
		return 0;
	return recv(sk, message, size, 0) == (ssize_t)size ? 1 : -1;
}

int helper_fail(const struct helper *h)
{
	return hb_fail(HB_EXIT_KERNEL, "the process %s was killed", h->name);
}
