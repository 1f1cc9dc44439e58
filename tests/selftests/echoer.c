// SPDX-License-Identifier: GPL-2.0
/* echoer NUMBER: a server on TCP port 7000 of all addresses. It sends NUMBER as
 * one byte to each new connection, and answers each request with it.
 *
 * After SIGTERM, it needs 0.2 s to stop, as a server that finishes its work.
 *
 * Without NUMBER, it is a health check, which waits for that byte.
 */
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <unistd.h>

#define MOST	64

static void stop(int number)
{
	(void)number;
	poll(NULL, 0, 200);
	_exit(0);
}

static int listener(void)
{
	struct sockaddr_in6 any = {
		.sin6_family = AF_INET6, .sin6_port = htons(7000),
	};
	int fd = socket(AF_INET6, SOCK_STREAM | SOCK_NONBLOCK, 0), on = 1;

	if (fd < 0 ||
	    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) ||
	    bind(fd, (void *)&any, sizeof(any)) || listen(fd, MOST))
		exit(1);
	return fd;
}

static bool answers(int fd, char number)
{
	char request[16];

	return read(fd, request, sizeof(request)) > 0 &&
	       send(fd, &number, 1, MSG_NOSIGNAL) == 1;
}

static bool is_greeted(void)
{
	struct sockaddr_in local = {
		.sin_family = AF_INET, .sin_port = htons(7000),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	int fd = socket(AF_INET, SOCK_STREAM, 0);
	char number;

	return fd >= 0 && !connect(fd, (void *)&local, sizeof(local)) &&
	       read(fd, &number, 1) == 1;
}

static int serve(char number)
{
	struct pollfd fds[MOST] = { { .fd = listener(), .events = POLLIN } };
	unsigned int n = 1;
	int fd;

	while (poll(fds, n, -1) > 0) {
		for (unsigned int i = n - 1; i; i--) {
			if (!fds[i].revents || answers(fds[i].fd, number))
				continue;
			close(fds[i].fd);
			fds[i] = fds[--n];
		}
		fd = fds[0].revents ? accept(fds[0].fd, NULL, NULL) : -1;
		if (fd < 0)
			continue;
		if (n == MOST)
			return 1;
		send(fd, &number, 1, MSG_NOSIGNAL);
		fds[n++] = (struct pollfd){ .fd = fd, .events = POLLIN };
	}
	return 1;
}

int main(int argc, char **argv)
{
	if (argc == 1)
		return !is_greeted();
	if (argc != 2 || signal(SIGTERM, stop) == SIG_ERR)
		return 2;
	return serve((char)strtol(argv[1], NULL, 10));
}
