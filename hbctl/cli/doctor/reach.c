// SPDX-License-Identifier: GPL-2.0
/* Find out whether this machine drops the packets of a path, where the module
 * cannot tell: version 0.2.0, a kernel without tracepoints, or a drop outside
 * of netfilter.
 *
 * Rules of a firewall do not tell this: sets, connection tracking and other
 * tables decide, too. So compare the packets that arrive at the devices with
 * those that reach a raw socket, which are behind the firewall.
 */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <arpa/inet.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "base/parse.h"
#include "cli/doctor/reach.h"
#include "state/way.h"

/* A silent peer sends a packet per second, or fewer if its interval is longer.
 */
#define LISTEN_NS	(3 * NS_PER_SEC)

/**
 * struct probe - a path on which nothing is heard
 * @path: the path
 * @peer: address of the peer; an IPv4 address is mapped
 * @self: address at this end
 * @arrived: packets of the peer at the devices
 * @passed: packets of the peer behind the firewall
 */
struct probe {
	const struct hb_rec *path;
	struct in6_addr peer;
	struct in6_addr self;
	unsigned int arrived;
	unsigned int passed;
};

static struct in6_addr mapped(const void *addr4)
{
	struct in6_addr addr = { .s6_addr = { [10] = 0xff, [11] = 0xff } };

	memcpy(&addr.s6_addr[12], addr4, 4);
	return addr;
}

static struct in6_addr address_of(const struct sockaddr_in6 *sa)
{
	if (sa->sin6_family == AF_INET)
		return mapped(&((const struct sockaddr_in *)sa)->sin_addr);
	return sa->sin6_addr;
}

/* Whether the firewall refuses a packet that this machine sends. The peer
 * ignores an empty packet.
 */
static bool probe_send(struct probe *probe)
{
	struct hb_addr to = hb_path_to(probe->path);
	struct sockaddr_in6 sa;
	int fd = hb_path_connect(probe->path, &sa);
	bool refused;

	if (to.len == 4)
		probe->peer = mapped(to.bytes);
	else
		memcpy(&probe->peer, to.bytes, sizeof(probe->peer));
	if (fd < 0)
		return false;
	probe->self = address_of(&sa);
	refused = send(fd, "", 0, 0) < 0 && errno == EPERM;
	close(fd);
	return refused;
}

/* Sockets that see a packet of the peer, in pairs of IPv4 and IPv6 */
enum { ARRIVED4, ARRIVED6, PASSED4, PASSED6, SOCKETS };

/* Open a socket that receives UDP packets to a port. The filter is there before
 * the first packet.
 */
static int tap_open(unsigned int which, __u16 port)
{
	bool ip4 = which == ARRIVED4 || which == PASSED4;
	bool early = which == ARRIVED4 || which == ARRIVED6;
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_B | BPF_ABS, SKF_NET_OFF + (ip4 ? 9 : 6)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_UDP, 0, 3),
		BPF_STMT(BPF_LD | BPF_H | BPF_ABS,
			 SKF_NET_OFF + (ip4 ? 20 : 40) + 2),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, port, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, 64),
		BPF_STMT(BPF_RET | BPF_K, 0),
	};
	struct sock_fprog filter = { ARRAY_SIZE(code), code };
	struct sockaddr_ll sa = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(ip4 ? ETH_P_IP : ETH_P_IPV6),
	};
	int fd;

	if (early)
		fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	else
		fd = socket(ip4 ? AF_INET : AF_INET6, SOCK_RAW | SOCK_CLOEXEC,
			    IPPROTO_UDP);
	if (fd < 0)
		return -1;
	setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter));
	if (early)
		bind(fd, (void *)&sa, sizeof(sa));
	return fd;
}

/* Count a packet. A router also sees packets for other machines. */
static void tap_read(int fd, unsigned int which, struct probe *probes, size_t n)
{
	unsigned char head[64] = "";
	struct in6_addr from, to;
	struct sockaddr_in6 sa;
	socklen_t len = sizeof(sa);
	size_t i;

	if (recvfrom(fd, head, sizeof(head), MSG_DONTWAIT, (void *)&sa, &len) <
	    0)
		return;
	if (which == ARRIVED4) {
		from = mapped(head + 12);
		to = mapped(head + 16);
	} else if (which == ARRIVED6) {
		memcpy(&from, head + 8, sizeof(from));
		memcpy(&to, head + 24, sizeof(to));
	} else {
		from = address_of(&sa);
	}
	for (i = 0; i < n; i++) {
		if (!IN6_ARE_ADDR_EQUAL(&from, &probes[i].peer))
			continue;
		if (which == PASSED4 || which == PASSED6)
			probes[i].passed++;
		else if (IN6_ARE_ADDR_EQUAL(&to, &probes[i].self))
			probes[i].arrived++;
	}
}

/* Two packets, because the first one may still be on its way to the raw socket
 */
static const struct probe *find_dropped(const struct probe *probes, size_t n)
{
	size_t i;

	for (i = 0; i < n; i++)
		if (probes[i].arrived > 1 && !probes[i].passed)
			return &probes[i];
	return NULL;
}

static const struct probe *listen_to(struct probe *probes, size_t n, __u16 port)
{
	const __u64 end = hb_deadline(LISTEN_NS);
	const struct probe *found = NULL;
	struct pollfd taps[SOCKETS];
	unsigned int i;
	int left;

	for (i = 0; i < SOCKETS; i++)
		taps[i] = (struct pollfd){ tap_open(i, port), POLLIN };
	while (!found && (left = hb_time_left(end))) {
		poll(taps, SOCKETS, left);
		for (i = 0; i < SOCKETS; i++)
			if (taps[i].revents)
				tap_read(taps[i].fd, i, probes, n);
		found = find_dropped(probes, n);
	}
	for (i = 0; i < SOCKETS; i++)
		if (taps[i].fd >= 0)
			close(taps[i].fd);
	return found;
}

/* Whether nothing is heard on a path, and the kernel does not know why */
static bool is_silent(const struct hb_rec *path)
{
	__u64 state = hb_uint(path, HB_A_PATH_STATE);

	return (state == HB_STATE_INIT || state == HB_STATE_DOWN) &&
	       !path->tb[HB_A_PATH_REMOTE_BFD_STATE] &&
	       !hb_uint(path, HB_A_PATH_OBSTACLE);
}

/* Of the paths whose packets arrive at @port */
static enum hb_reach port_examine(const struct hb_list *peers, __u16 native,
				  __u16 port, const struct hb_rec **path)
{
	struct probe *probes = calloc(peers->n + 1,
				      HB_PATHS_MAX * sizeof(*probes));
	enum hb_reach found = HB_REACH_UNKNOWN;
	const struct probe *dropped = NULL;
	size_t i, n = 0;

	for (i = 0; probes && !found && i < peers->n; i++) {
		*path = NULL;
		while (!found && (*path = hb_nested(peers->v[i], HB_A_PEER_PATH,
						    *path))) {
			if (!is_silent(*path) ||
			    hb_path_own_port(*path, native) != port)
				continue;
			probes[n].path = *path;
			if (probe_send(&probes[n++]))
				found = HB_REACH_DROPS_TX;
		}
	}
	if (!found && n)
		dropped = listen_to(probes, n, port);
	if (dropped) {
		*path = dropped->path;
		found = HB_REACH_DROPS_RX;
	}
	free(probes);
	return found;
}

enum hb_reach hb_reach_examine(const struct hb_list *peers, __u16 port,
			       const struct hb_rec **path)
{
	return port_examine(peers, port, port, path) ?:
	       port_examine(peers, port, HB_BFD_PORT, path) ?:
	       port_examine(peers, port, HB_BFD_MULTIHOP_PORT, path);
}
