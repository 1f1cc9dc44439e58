// SPDX-License-Identifier: GPL-2.0
/* The process of a helper, and its socket */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#include "base/helper.h"
#include "base/message.h"

/* The reader of the program's lines must not wait for a helper that hangs. */
static void helper_run(const struct hb_helper *h, void *data, pid_t parent)
{
	prctl(PR_SET_NAME, h->name);
	prctl(PR_SET_PDEATHSIG, h->outlives ? 0 : SIGKILL);
	dup2(STDERR_FILENO, STDOUT_FILENO);
	if (h->outlives || getppid() == parent)
		h->run(data, h->sk);
	_exit(EXIT_SUCCESS);
}

int hb_helper_start(struct hb_helper *h, void *data)
{
	pid_t parent = getpid(), pid = -1;
	int fds[2];

	if (!socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds))
		pid = fork();
	if (pid < 0)
		return hb_fail(HB_EXIT_KERNEL, "cannot start %s: %s", h->name,
			       strerror(errno));
	close(fds[!!pid]);
	h->sk = fds[!pid];
	if (!pid)
		helper_run(h, data, parent);
	return 0;
}

void hb_helper_send(int sk, const void *message, size_t size)
{
	send(sk, message, size, MSG_NOSIGNAL);
}

int hb_helper_receive(int sk, void *message, size_t size, __u64 until_ns)
{
	struct pollfd pfd = { sk, POLLIN };

	if (poll(&pfd, 1, hb_time_left(until_ns)) <= 0)
		return 0;
	return recv(sk, message, size, 0) == (ssize_t)size ? 1 : -1;
}

int hb_helper_fail(const struct hb_helper *h)
{
	return hb_fail(HB_EXIT_KERNEL, "the process %s was killed", h->name);
}
