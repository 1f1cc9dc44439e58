// SPDX-License-Identifier: GPL-2.0
/* The clock, the random numbers, the socket and the signals */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <time.h>
#include <unistd.h>
#include <linux/pkt_sched.h>
#include <linux/sockios.h>
#include <netinet/ip.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "base/message.h"
#include "system.h"

/* One socket serves both families, unless the machine has no IPv6. */
static int sock = -1, family, send_buffer;
static int signals = -1;

union address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

union control {
	struct cmsghdr header;
	char room[CMSG_SPACE(sizeof(struct in6_pktinfo))];
};

u64 system_now(void)
{
	struct timespec now;

	if (clock_gettime(CLOCK_MONOTONIC_RAW, &now))
		exit(hb_fail(HB_EXIT_KERNEL, "cannot read the raw clock: %m"));
	return (u64)now.tv_sec * NSEC_PER_SEC + now.tv_nsec;
}

/* Many a NAS has a kernel that is older than getrandom(). */
u64 system_random(void)
{
	static int device = -1;
	u64 number;

	if (device < 0) {
		if (getrandom(&number, sizeof(number), 0) == sizeof(number))
			return number;
		device = open("/dev/urandom", O_RDONLY | O_CLOEXEC);
	}
	if (device < 0 ||
	    read(device, &number, sizeof(number)) != sizeof(number))
		exit(hb_fail(HB_EXIT_KERNEL, "cannot get random numbers: %m"));
	return number;
}

static struct in6_addr mapped(struct in_addr v4)
{
	return (struct in6_addr){
		.s6_addr32 = { 0, 0, htonl(0xffff), v4.s_addr },
	};
}

static union address native(const struct sockaddr_in6 *v6)
{
	if (family == AF_INET6)
		return (union address){ .v6 = *v6 };
	return (union address){ .v4 = {
		AF_INET, v6->sin6_port, { v6->sin6_addr.s6_addr32[3] },
	} };
}

static int option_set(int level, int name, int value)
{
	return setsockopt(sock, level, name, &value, sizeof(value));
}

/* As in the module: a heartbeat that waits behind bulk data is a false death.
 * IP_TOS sets the priority too, so it comes first.
 */
static void packets_mark(void)
{
	option_set(IPPROTO_IP, IP_TOS, IPTOS_CLASS_CS6);
	option_set(IPPROTO_IP, IP_TTL, MAXTTL);
	option_set(IPPROTO_IPV6, IPV6_TCLASS, IPTOS_CLASS_CS6);
	option_set(IPPROTO_IPV6, IPV6_UNICAST_HOPS, MAXTTL);
	option_set(SOL_SOCKET, SO_PRIORITY, TC_PRIO_INTERACTIVE);
}

static int socket_open(void)
{
	const int type = SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC;

	family = AF_INET6;
	sock = socket(family, type, 0);
	if (sock >= 0)
		return option_set(IPPROTO_IPV6, IPV6_V6ONLY, 0) ||
		       option_set(IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
	family = AF_INET;
	sock = socket(family, type, 0);
	return sock < 0 || option_set(IPPROTO_IP, IP_PKTINFO, 1);
}

/* A container does not have the address of the file, so this takes all. */
static int port_take(u16 port)
{
	union address all;

	if (socket_open() ||
	    getsockopt(sock, SOL_SOCKET, SO_SNDBUF, &send_buffer,
		       &(socklen_t){ sizeof(send_buffer) }))
		return hb_fail(HB_EXIT_KERNEL, "cannot open a UDP socket: %m");
	packets_mark();
	all = native(&(struct sockaddr_in6){ AF_INET6, htons(port) });
	if (!bind(sock, &all.any, sizeof(all)))
		return 0;
	if (errno == EADDRINUSE)
		return hb_fail(HB_EXIT_KERNEL,
			       "UDP port %u is in use, probably by another hb-witness, or by the module until 'hbctl node del'; each cluster needs its own Port for this node",
			       port);
	return hb_fail(errno == EACCES ? HB_EXIT_PERM : HB_EXIT_KERNEL,
		       "cannot listen on UDP port %u: %m", port);
}

/* A log that nobody reads any more must not end the vote. Nor must an operator
 * who expects a reload.
 */
int system_start(u16 port)
{
	sigset_t ends;

	signal(SIGPIPE, SIG_IGN);
	signal(SIGHUP, SIG_IGN);
	sigemptyset(&ends);
	sigaddset(&ends, SIGTERM);
	sigaddset(&ends, SIGINT);
	sigprocmask(SIG_BLOCK, &ends, NULL);
	signals = signalfd(-1, &ends, SFD_CLOEXEC);
	if (signals < 0)
		return hb_fail(HB_EXIT_KERNEL, "cannot wait for signals: %m");
	return port_take(port);
}

/* The protocol of sd_notify(3), because the static program has no libsystemd */
void system_ready(void)
{
	const char *path = getenv("NOTIFY_SOCKET");
	struct sockaddr_un to = { AF_UNIX };
	static const char ready[] = "READY=1";
	size_t len;
	int fd;

	if (!path || (*path != '/' && *path != '@'))
		return;
	len = strnlen(path, sizeof(to.sun_path));
	memcpy(to.sun_path, path, len);
	if (*path == '@')
		*to.sun_path = 0;
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0 ||
	    sendto(fd, ready, strlen(ready), 0, (struct sockaddr *)&to,
		   offsetof(struct sockaddr_un, sun_path) + len) < 0)
		hb_warn("cannot tell systemd of its start: %m");
	if (fd >= 0)
		close(fd);
}

static struct in6_addr destination_of(struct msghdr *msg)
{
	struct cmsghdr *header = CMSG_FIRSTHDR(msg);
	struct in6_pktinfo v6 = { };
	struct in_pktinfo v4;

	if (header && header->cmsg_level == IPPROTO_IP) {
		memcpy(&v4, CMSG_DATA(header), sizeof(v4));
		return mapped(v4.ipi_addr);
	}
	if (header)
		memcpy(&v6, CMSG_DATA(header), sizeof(v6));
	return v6.ipi6_addr;
}

ssize_t system_receive(u8 *buf, size_t size, struct route *from)
{
	union address remote = { };
	union control control;
	struct msghdr msg = {
		.msg_name = &remote, .msg_namelen = sizeof(remote),
		.msg_iov = &(struct iovec){ buf, size }, .msg_iovlen = 1,
		.msg_control = &control, .msg_controllen = sizeof(control),
	};
	ssize_t len = recvmsg(sock, &msg, 0);

	if (len < 0)
		return -1;
	from->local = destination_of(&msg);
	from->remote = remote.v6;
	if (family == AF_INET)
		from->remote = (struct sockaddr_in6){
			.sin6_family = AF_INET6,
			.sin6_port = remote.v4.sin_port,
			.sin6_addr = mapped(remote.v4.sin_addr),
		};
	return len;
}

static void control_put(struct msghdr *msg, int level, int type,
			const void *data, size_t len)
{
	struct cmsghdr *header = msg->msg_control;

	header->cmsg_level = level;
	header->cmsg_type = type;
	header->cmsg_len = CMSG_LEN(len);
	memcpy(CMSG_DATA(header), data, len);
	msg->msg_controllen = CMSG_SPACE(len);
}

static void source_put(struct msghdr *msg, const struct in6_addr *local)
{
	struct in_pktinfo v4 = { .ipi_spec_dst = { local->s6_addr32[3] } };
	struct in6_pktinfo v6 = { .ipi6_addr = *local };

	if (IN6_IS_ADDR_V4MAPPED(local))
		control_put(msg, IPPROTO_IP, IP_PKTINFO, &v4, sizeof(v4));
	else
		control_put(msg, IPPROTO_IPV6, IPV6_PKTINFO, &v6, sizeof(v6));
}

int system_send(const u8 *buf, size_t len, const struct route *to)
{
	union address remote = native(&to->remote);
	union control control = { };
	struct msghdr msg = {
		.msg_name = &remote, .msg_namelen = sizeof(remote.v6),
		.msg_iov = &(struct iovec){ (u8 *)buf, len }, .msg_iovlen = 1,
		.msg_control = &control,
	};

	if (family == AF_INET && !IN6_IS_ADDR_V4MAPPED(&to->remote.sin6_addr))
		return -EAFNOSUPPORT;
	if (!IN6_IS_ADDR_UNSPECIFIED(&to->local)) {
		source_put(&msg, &to->local);
		if (sendmsg(sock, &msg, 0) >= 0)
			return 0;
		msg.msg_controllen = 0;
	}
	return sendmsg(sock, &msg, 0) < 0 ? -errno : 0;
}

unsigned int system_backlog(void)
{
	int bytes = 0;

	ioctl(sock, SIOCOUTQ, &bytes);
	return 100ULL * bytes / send_buffer;
}

bool system_wait(u64 until_ns)
{
	u64 now = system_now(), ns = until_ns - min(until_ns, now);
	struct timespec timeout = { ns / NSEC_PER_SEC, ns % NSEC_PER_SEC };
	struct pollfd fds[] = { { signals, POLLIN }, { sock, POLLIN } };

	ppoll(fds, ARRAY_SIZE(fds), &timeout, NULL);
	return !fds[0].revents;
}
