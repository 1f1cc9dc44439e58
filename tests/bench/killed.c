// SPDX-License-Identifier: GPL-2.0
/* killed hb|netlink|tcp|mutex MIB [huge]: a process with so much memory is
 * killed. Prints the ns until this program knows: through the service "app" of
 * hb, with libhb or with plain netlink, through the end of a TCP connection, or
 * through a relay. The relay waits for a robust mutex of the victim, and then
 * sends an unsigned datagram.
 *
 * With the variable VICTIM, the victim and the relay run in that namespace, and
 * reach this program at 10.0.0.1. Otherwise all use the loopback device.
 */
#include <err.h>
#include <fcntl.h>
#include <libhb.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <arpa/inet.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "observer.h"

#define PATIENCE_S	60
/* The observer and the relay must not wait for the dying process. */
#define PRIORITY	60

struct shared {
	pthread_mutex_t held;
	volatile long long killed_ns;
};

static struct shared *shared;
static struct sockaddr_in observer = { .sin_family = AF_INET };
static const char *way;

static bool is_way(const char *name)
{
	return strcmp(way, name) == 0;
}

static void share(void)
{
	pthread_mutexattr_t kind;

	shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE,
		      MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (shared == MAP_FAILED)
		err(1, "mmap");
	pthread_mutexattr_init(&kind);
	pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
	pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
	pthread_mutex_init(&shared->held, &kind);
}

static int observer_open(int type)
{
	int fd = socket(AF_INET, type, 0);
	socklen_t len = sizeof(observer);

	inet_pton(AF_INET, getenv("VICTIM") ? "10.0.0.1" : "127.0.0.1",
		  &observer.sin_addr);
	if (fd < 0 || bind(fd, (struct sockaddr *)&observer, len) ||
	    getsockname(fd, (struct sockaddr *)&observer, &len) ||
	    (type == SOCK_STREAM && listen(fd, 1)))
		err(1, "cannot listen");
	return fd;
}

static int observer_call(int type)
{
	int fd = socket(AF_INET, type, 0);

	if (fd < 0 ||
	    connect(fd, (struct sockaddr *)&observer, sizeof(observer)))
		err(1, "cannot connect");
	return fd;
}

/* Returns true in a new process on the victim's node. */
static bool is_child(void)
{
	const char *space = getenv("VICTIM");
	pid_t pid = fork();
	int fd;

	if (pid < 0)
		err(1, "fork");
	if (pid || !space)
		return !pid;
	fd = open(space, O_RDONLY | O_CLOEXEC);
	if (fd < 0 || setns(fd, CLONE_NEWNET))
		err(1, "%s", space);
	return true;
}

static void memory_fill(size_t bytes, bool huge)
{
	volatile char *memory = mmap(NULL, bytes + 1, PROT_READ | PROT_WRITE,
				     MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (memory == MAP_FAILED ||
	    madvise((char *)memory, bytes, huge ? MADV_HUGEPAGE :
						  MADV_NOHUGEPAGE))
		err(1, "cannot get the memory");
	for (size_t i = 0; i < bytes; i += 4096)
		memory[i] = 1;
}

static void send_signal(int number)
{
	pid_t self = getpid();

	shared->killed_ns = now_ns();
	kill(self, number);
}

/* It closes @ready when the others may begin to wait. */
static void victim(size_t bytes, bool huge, int ready)
{
	memory_fill(bytes, huge);
	if ((is_way("hb") || is_way("netlink")) && hb_service_open("app") < 0)
		errx(1, "cannot open the service");
	if (is_way("tcp"))
		observer_call(SOCK_STREAM);
	if (is_way("mutex"))
		pthread_mutex_lock(&shared->held);
	/* The page faults of a new process are no part of its death. */
	send_signal(0);
	shared->killed_ns = 0;
	close(ready);
	usleep(300000);
	send_signal(SIGKILL);
}

/* The empty datagram finds the route and the neighbour in advance. */
static void relay(void)
{
	int fd = observer_call(SOCK_DGRAM);

	become_realtime(PRIORITY);
	send(fd, "", 0, 0);
	pthread_mutex_lock(&shared->held);
	send(fd, "x", 1, 0);
	/* Its own end would take the only CPU from the observer. */
	usleep(20000);
	_exit(0);
}

static long long await_bytes(int fd, ssize_t n)
{
	char byte;

	/* NOLINTNEXTLINE(*BlockInCriticalSection): not in the victim */
	while (read(fd, &byte, 1) != n)
		;
	return now_ns();
}

int main(int argc, char **argv)
{
	long long known_ns;
	int fd, ready[2];

	if (argc < 3)
		errx(2, "usage: killed hb|netlink|tcp|mutex MIB [huge]");
	way = argv[1];
	share();
	fd = observer_open(is_way("tcp") ? SOCK_STREAM : SOCK_DGRAM);
	if (pipe(ready))
		err(1, "pipe");
	if (is_child())
		victim(strtoul(argv[2], NULL, 10) << 20, argc > 3, ready[1]);
	close(ready[1]);
	await_bytes(ready[0], 0);
	if (is_way("mutex") && is_child())
		relay();
	become_realtime(PRIORITY);
	alarm(PATIENCE_S);
	if (is_way("hb"))
		known_ns = libhb_await_end(libhb_subscribe());
	else if (is_way("netlink"))
		known_ns = plain_await_end(plain_subscribe());
	else if (is_way("tcp"))
		known_ns = await_bytes(accept(fd, NULL, NULL), 0);
	else
		known_ns = await_bytes(fd, 1);
	if (!shared->killed_ns)
		errx(1, "the news has come before the death");
	printf("%lld\n", known_ns - shared->killed_ns);
	while (wait(NULL) > 0)
		;
	return 0;
}
