/* SPDX-License-Identifier: GPL-2.0 */
/* What a network namespace keeps. */
#ifndef _HB_HB_H
#define _HB_HB_H

#include <linux/atomic.h>
#include <linux/in6.h>
#include <linux/mutex.h>
#include <linux/rbtree.h>
#include <linux/rhashtable-types.h>
#include <linux/socket.h>
#include <linux/spinlock.h>
#include <linux/string.h>
#include <linux/workqueue.h>
#include <linux/xarray.h>
#include <net/l3mdev.h>
#include <net/net_namespace.h>
#include <net/netns/generic.h>
#include <uapi/linux/hb.h>

#include "node/stats.h"

struct hb_bfd_tables;
struct hb_event_ring;
struct hb_services;
struct mem_cgroup;

/* As an ifindex: no device has the name that the path waits for. */
#define HB_DEVICE_MISSING	(-1)

/**
 * struct hb_addr - where a path leads; zeroed before it is filled
 * @family: AF_INET or AF_INET6, or 0 for no address
 * @port: UDP port
 * @ifindex: device to send from and accept from, 0, or HB_DEVICE_MISSING
 * @v4: IPv4 address
 * @v6: IPv6 address
 */
struct hb_addr {
	u16 family;
	__be16 port;
	int ifindex;
	union {
		__be32 v4;
		struct in6_addr v6;
	};
};

/**
 * hb_addr_equal() - are two addresses the same?
 * @a: one address
 * @b: the other address
 *
 * Context: any.
 * Return: true if host, port and device are the same.
 */
static inline bool hb_addr_equal(const struct hb_addr *a,
				 const struct hb_addr *b)
{
	return !memcmp(a, b, sizeof(*a));
}

/**
 * hb_addr_mapped() - the host of an address in one form for both families
 * @addr: the address
 *
 * Context: any.
 * Return: the IPv6 address, or the IPv4 address mapped to IPv6.
 */
static inline struct in6_addr hb_addr_mapped(const struct hb_addr *addr)
{
	struct in6_addr mapped = {
		.s6_addr32 = { 0, 0, htonl(0xffff), addr->v4 },
	};

	return addr->family == AF_INET ? mapped : addr->v6;
}

/**
 * struct hb_secrets - the keys of the node, as configured
 * @secret: one per slot
 * @set: slots that hold one, one bit each
 * @send: slot that signs
 */
struct hb_secrets {
	u8 secret[HB_KEY_SLOTS][HB_KEY_LEN];
	u8 set;
	u8 send;
};

/* Number of addresses whose refused packets are remembered */
#define HB_REFUSALS	16

/**
 * struct hb_refusal - why packets from an address were refused
 * @addr: the address; an IPv4 address is mapped to IPv6
 * @scope: the link of a link-local address, else its VRF or 0
 * @port: UDP port there
 * @obstacle: enum hb_obstacle
 * @when_ns: CLOCK_MONOTONIC of the last one
 */
struct hb_refusal {
	struct in6_addr addr;
	int scope;
	__be16 port;
	u8 obstacle;
	u64 when_ns;
};

/**
 * struct hb_refusals - the last refused packets
 * @lock: protects all that follows; taken in softirq
 * @last: jiffies of the last one
 * @full: the last jiffy in which no more were taken; read without the lock
 * @n: how many were taken in the jiffy @last
 * @by: one for each address
 */
struct hb_refusals {
	spinlock_t lock;	/* protects all that follows */
	unsigned long last;
	unsigned long full;
	unsigned int n;
	struct hb_refusal by[HB_REFUSALS];
};

enum hb_listener_id {
	HB_LISTENER_NATIVE,
	HB_LISTENER_BFD,
	HB_LISTENER_BFD_MULTIHOP,
	HB_LISTENERS,
};

/**
 * struct hb_listener - the sockets of a protocol
 * @sock4: IPv4 socket; RCU, closed a grace period after the last use
 * @sock6: the same for IPv6; NULL if the kernel has no IPv6
 */
struct hb_listener {
	struct sock __rcu *sock4;
	struct sock __rcu *sock6;
};

enum hb_index_id {
	HB_INDEX_NAME,
	HB_INDEX_DEVICE,
	HB_INDEX_SOURCE,
	HB_INDEXES,
};

/**
 * struct hb_path_index - the paths of a namespace, see path/index.c
 * @lock: protects the trees; taken in softirq, under the lock of a route
 * @root: the trees, by enum hb_index_id
 */
struct hb_path_index {
	spinlock_t lock;	/* protects the trees */
	struct rb_root root[HB_INDEXES];
};

/**
 * struct hb_pulse - the last pulse of user space, see floating/pulse.c
 * @due_ns: when it stops counting, on CLOCK_MONOTONIC; 0 if none is expected.
 *	Written under @lock, read without it.
 * @lock: protects all that follows; taken in softirq, under the lock of a group
 * @portid: the netlink socket from which it came
 * @thread: the thread that gave it, or NULL
 */
struct hb_pulse {
	atomic64_t due_ns;
	spinlock_t lock;	/* protects all that follows */
	u32 portid;
	struct pid *thread;
};

/**
 * struct hb_net - the node of a network namespace
 * @net: the namespace; outlives this
 * @lock: serialises all changes; protects every field that names no other rule
 * @name: name of the node, empty until it is set
 * @id: identity on the wire; like @name, @port and @incarnation it does not
 *	change while a peer is enabled, so softirq reads it without a lock
 * @incarnation: random number of this life of the node
 * @port: UDP port of hb's own protocol
 * @secrets: keys of the node
 * @listener: the sockets, by enum hb_listener_id
 * @bfd: finds BFD sessions, from the first one on; softirq reads it
 * @vrfs: sockets for devices in a VRF; written under @lock, read under RCU
 * @vrf_work: opens and closes these sockets
 * @peers: table of peers by id; written under @lock, read under RCU
 * @index: the same peers by number, in the order they were added, for dumps;
 *	written under @lock, read under RCU. Its own lock protects the marks of
 *	peer/gasp.c, which softirq sets.
 * @index_next: number that the next peer gets
 * @npeers: number of peers
 * @path_index: finds the paths of a device or an address; has its own lock
 * @asleep: the machine goes, or sleeps: hb neither sends nor hears
 * @woke_ns: when the machine woke up last; like @asleep, softirq reads it
 * @left_until_ns: when the node came back after hb was stopped, or U64_MAX
 *	until then
 * @generation: counts changes, so that a dump can tell it was disturbed
 * @maintenance_ns: until when the node is in maintenance, or 0; written under
 *	@lock, read without one
 * @abstains_ns: until when that is an ordinary maintenance, in which the node
 *	holds no address. The rest of it is a claim to stop. As @maintenance_ns.
 * @stall_told_ns: end of the last stall that was reported, CLOCK_MONOTONIC
 * @report_absent: peers that stay in init or left are reported as down; written
 *	under @lock, read without one
 * @strict: stalls and queues add nothing to detection times; likewise
 * @refusals: why packets were refused lately
 * @counters: counters on each CPU; this CPU's, without a lock
 * @events: events of the namespace, from the naming of the node on; has its
 *	own lock
 * @share: whose time the timers take; constant once there are @events
 * @memcg: who pays for memory in softirq; likewise
 * @address_goes: an IPv4 address is being removed; written under RTNL
 * @gasps_stale: all frames for a panic must be made again; without a lock
 * @services: services of the node, from the first one on; has its own lock
 * @groups: groups of the node; written under @lock, read under RCU
 * @floating: addresses of these groups; likewise
 * @pulse: shows that processes run; has its own lock
 * @views_len: bytes that @groups and @floating take in a heartbeat at most, or
 *	0 without groups; written under @lock, read without one
 */
struct hb_net {
	struct net *net;
	struct mutex lock;	/* serialises all changes */
	char name[HB_NAME_MAX + 1];
	u64 id;
	u64 incarnation;
	u16 port;
	struct hb_secrets secrets;
	struct hb_listener listener[HB_LISTENERS];
	struct hb_bfd_tables *bfd;
	struct list_head vrfs;
	struct work_struct vrf_work;
	struct rhashtable peers;
	struct xarray index;
	u32 index_next;
	u32 npeers;
	struct hb_path_index path_index;
	bool asleep;
	u64 woke_ns;
	atomic64_t left_until_ns;
	u32 generation;
	atomic64_t maintenance_ns;
	atomic64_t abstains_ns;
	atomic64_t stall_told_ns;
	bool report_absent;
	bool strict;
	struct hb_refusals refusals;
	struct hb_counters __percpu *counters;
	struct hb_event_ring *events;
	u8 share;
	struct mem_cgroup *memcg;
	bool address_goes;
	bool gasps_stale;
	struct hb_services *services;
	struct list_head groups;
	struct list_head floating;
	struct hb_pulse pulse;
	u16 views_len;
};

extern unsigned int hb_net_id;

/**
 * hb_net_of() - the node of a network namespace
 * @net: the namespace
 *
 * Context: any, while the namespace and the module live.
 * Return: its node.
 */
static inline struct hb_net *hb_net_of(const struct net *net)
{
	return net_generic(net, hb_net_id);
}

/**
 * hb_nets_each() - do something to the node of every namespace
 * @fn: called under the namespace's lock
 * @arg: handed to @fn
 *
 * A namespace that is in the list has a node, from the time the module's
 * namespaces are registered until it begins to unregister them. One that nobody
 * uses any more, but whose end has not begun yet, still beats.
 *
 * Context: process, sleeps.
 */
void hb_nets_each(void (*fn)(struct hb_net *hn, unsigned long arg),
		  unsigned long arg);

/**
 * hb_scope() - where does an address mean one and the same machine?
 * @net: the namespace
 * @link_local: the address is only valid on its link
 * @ifindex: a device that has the address or leads there, or 0
 *
 * Context: any.
 * Return: the number of the link, or else of the VRF, or 0 outside of VRFs.
 */
static inline int hb_scope(struct net *net, bool link_local, int ifindex)
{
	return link_local ? ifindex :
			    l3mdev_master_ifindex_by_index(net, ifindex);
}

/**
 * hb_refused() - remember why a packet was refused
 * @hn: the namespace
 * @addr: address of the other node; an IPv4 address is mapped to IPv6
 * @port: UDP port of the other node
 * @ifindex: a device that leads there, or 0
 * @obstacle: enum hb_obstacle
 *
 * The packet may be forged. Nothing but hb_refused_why() uses what it says.
 *
 * Context: softirq.
 */
void hb_refused(struct hb_net *hn, const struct in6_addr *addr, __be16 port,
		int ifindex, u8 obstacle);

/**
 * hb_refused_why() - why was the last packet refused?
 * @hn: the namespace
 * @addr: as for hb_refused()
 * @port: as for hb_refused()
 * @ifindex: as for hb_refused()
 * @since: not before this time, CLOCK_MONOTONIC in ns
 *
 * Context: process.
 * Return: enum hb_obstacle, or -1 if no packet was refused since then.
 */
int hb_refused_why(struct hb_net *hn, const struct in6_addr *addr, __be16 port,
		   int ifindex, u64 since);

#endif /* _HB_HB_H */
