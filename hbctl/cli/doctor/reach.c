// SPDX-License-Identifier: GPL-2.0
/* Find out whether this machine drops the packets of a path, where the module
 * cannot tell: in a kernel without tracepoints, or for a drop outside of
 * netfilter.
 *
 * Rules of a firewall do not tell this: sets, connection tracking and other
 * tables decide, too. So compare the packets that arrive at the devices with
 * those that reach a raw socket, which are behind the firewall.
 *
 * The packets at the devices also show a router that sends to the other port of
 * BFD, which the module has not opened, or over another device.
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
#include "state/peers.h"
#include "state/way.h"

/* A silent peer sends a packet per second, or fewer if its interval is longer.
 */
#define LISTEN_NS	(3 * NS_PER_SEC)

/**
 * struct probe - a path on which nothing is heard
 * @path: the path
 * @peer: address of the peer; an IPv4 address is mapped
 * @self: address at this end
 * @port: the port at this end
 * @arrived: packets of the peer at the devices
 * @passed: packets of the peer behind the firewall
 * @crossed: a packet of the router has come to the other port of BFD
 * @stray: the device of a packet that cannot match the path, or 0
 */
struct probe {
	const struct hb_rec *path;
	struct in6_addr peer;
	struct in6_addr self;
	__u16 port;
	unsigned int arrived;
	unsigned int passed;
	bool crossed;
	unsigned int stray;
};

/**
 * struct packet - what a tap has seen
 * @from: the sender
 * @to: the destination, if @device is set
 * @port: the port of the destination
 * @device: the device at which it has arrived, or 0 behind the firewall
 * @for_host: it has the hardware address of that device
 */
struct packet {
	struct in6_addr from;
	struct in6_addr to;
	__u16 port;
	unsigned int device;
	bool for_host;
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

/* Open a socket that receives UDP packets to @port and to those of BFD. The
 * filter is there before the first packet.
 */
static int tap_open(unsigned int which, __u16 port)
{
	bool ip4 = which == ARRIVED4 || which == PASSED4;
	bool early = which == ARRIVED4 || which == ARRIVED6;
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_B | BPF_ABS, SKF_NET_OFF + (ip4 ? 9 : 6)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_UDP, 0, 5),
		BPF_STMT(BPF_LD | BPF_H | BPF_ABS,
			 SKF_NET_OFF + (ip4 ? 20 : 40) + 2),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, HB_BFD_PORT, 2, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, HB_BFD_MULTIHOP_PORT, 1, 0),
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
	if (early && bind(fd, (void *)&sa, sizeof(sa))) {
		close(fd);
		return -1;
	}
	return fd;
}

/* Only the raw socket of IPv6 gets no IP header. */
static bool tap_read(int fd, unsigned int which, struct packet *packet)
{
	static const size_t udp[] = {
		[ARRIVED4] = 20, [ARRIVED6] = 40, [PASSED4] = 20, [PASSED6] = 0,
	};
	union {
		struct sockaddr_in6 in;
		struct sockaddr_ll ll;
	} sa = { };
	unsigned char head[64] = "";
	socklen_t len = sizeof(sa);

	if (recvfrom(fd, head, sizeof(head), MSG_DONTWAIT, (void *)&sa, &len) <
	    0)
		return false;
	*packet = (struct packet){
		.port = head[udp[which] + 2] << 8 | head[udp[which] + 3],
	};
	if (which == ARRIVED4) {
		packet->from = mapped(head + 12);
		packet->to = mapped(head + 16);
	} else if (which == ARRIVED6) {
		memcpy(&packet->from, head + 8, sizeof(packet->from));
		memcpy(&packet->to, head + 24, sizeof(packet->to));
	} else {
		packet->from = address_of(&sa.in);
		return true;
	}
	packet->device = sa.ll.sll_ifindex;
	packet->for_host = sa.ll.sll_pkttype == PACKET_HOST;
	return true;
}

/* A single hop belongs to its device, or to all devices of its VRF. The path
 * then has a wrong source too, so the destination tells nothing.
 */
static bool is_stray(const struct probe *probe, const struct packet *packet,
		     const struct hb_net *net)
{
	unsigned int own = hb_uint(probe->path, HB_A_PATH_IFINDEX);

	return probe->port == HB_BFD_PORT && packet->port == HB_BFD_PORT &&
	       packet->for_host && own && packet->device != own &&
	       (hb_net_link(net, packet->device)->master != own ||
		strcmp(hb_net_link(net, own)->kind, "vrf") != 0);
}

/* A machine that forwards also sees packets for other machines. */
static void probe_count(struct probe *probe, const struct packet *packet,
			const struct hb_net *net)
{
	if (!IN6_ARE_ADDR_EQUAL(&packet->from, &probe->peer))
		return;
	if (!packet->device)
		probe->passed += packet->port == probe->port;
	else if (is_stray(probe, packet, net))
		probe->stray = packet->device;
	else if (!IN6_ARE_ADDR_EQUAL(&packet->to, &probe->self))
		return;
	else if (packet->port == probe->port)
		probe->arrived++;
	else if (packet->port == HB_BFD_PORT ||
		 packet->port == HB_BFD_MULTIHOP_PORT)
		probe->crossed = true;
}

/* Otherwise, the packets of the router may be meant for another path. */
static bool is_only_session(const struct hb_list *peers,
			    const struct hb_rec *path)
{
	struct hb_addr to = hb_path_to(path), its;

	if (!hb_peer_is_bfd(path->parent))
		return false;
	for (size_t i = 0; i < peers->n; i++) {
		hb_for_each_path(other, peers->v[i]) {
			its = hb_addr_of(other, HB_A_PATH_ADDR4,
					 HB_A_PATH_ADDR6);
			if (other != path && hb_peer_is_bfd(peers->v[i]) &&
			    hb_addr_same(&its, &to))
				return false;
		}
	}
	return true;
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

/* A router can have a second session, with another program. So a packet in the
 * wrong place counts only if none has come to the right one.
 */
static struct hb_reach_result judge(const struct probe *probes, size_t n,
				    const struct hb_list *peers)
{
	const struct probe *probe = find_dropped(probes, n);

	if (probe)
		return (struct hb_reach_result){
			HB_REACH_DROPS_RX, probe->path,
		};
	for (probe = probes; probe < probes + n; probe++)
		if ((probe->stray || probe->crossed) && !probe->arrived &&
		    is_only_session(peers, probe->path))
			return (struct hb_reach_result){
				probe->stray ? HB_REACH_DEVICE : HB_REACH_HOPS,
				probe->path, probe->stray,
			};
	return (struct hb_reach_result){ };
}

static void listen_to(struct probe *probes, size_t n, __u16 port,
		      const struct hb_net *net)
{
	const __u64 end = hb_deadline(LISTEN_NS);
	struct pollfd taps[SOCKETS];
	struct packet packet;
	unsigned int i;
	int left;

	for (i = 0; i < SOCKETS; i++)
		taps[i] = (struct pollfd){ tap_open(i, port), POLLIN };
	while (!find_dropped(probes, n) && (left = hb_time_left(end))) {
		poll(taps, SOCKETS, left);
		for (i = 0; i < SOCKETS; i++)
			if (taps[i].revents && tap_read(taps[i].fd, i, &packet))
				for (size_t j = 0; j < n; j++)
					probe_count(&probes[j], &packet, net);
	}
	for (i = 0; i < SOCKETS; i++)
		if (taps[i].fd >= 0)
			close(taps[i].fd);
}

/* Whether nothing is heard on a path, and the kernel does not know why */
static bool is_silent(const struct hb_rec *path)
{
	enum hb_state state = hb_uint(path, HB_A_PATH_STATE);

	return (state == HB_STATE_INIT || state == HB_STATE_DOWN) &&
	       !path->tb[HB_A_PATH_REMOTE_BFD_STATE] && !hb_path_roams(path) &&
	       !hb_uint(path, HB_A_PATH_OBSTACLE);
}

struct hb_reach_result hb_reach_examine(const struct hb_list *peers, __u16 port,
					struct hb_exam *exam)
{
	struct probe *probes = calloc(peers->n + 1,
				      HB_PATHS_MAX * sizeof(*probes));
	struct hb_reach_result result = { };
	size_t n = 0;

	for (size_t i = 0; probes && !result.found && i < peers->n; i++) {
		hb_for_each_path(path, peers->v[i]) {
			if (result.found || !is_silent(path) ||
			    hb_path_is_spare(exam, path))
				continue;
			probes[n].path = path;
			probes[n].port = hb_path_own_port(path, port);
			if (probe_send(&probes[n++]))
				result = (struct hb_reach_result){
					HB_REACH_DROPS_TX, path,
				};
		}
	}
	if (!result.found && n) {
		listen_to(probes, n, port, &exam->net);
		result = judge(probes, n, peers);
	}
	free(probes);
	return result;
}
