/* SPDX-License-Identifier: GPL-2.0 */
/* Where a path leads, and the route there, kept from one packet to the next. */
#ifndef _HB_ROUTE_H
#define _HB_ROUTE_H

#include <linux/if.h>
#include <linux/spinlock.h>

#include "node/node.h"

struct dst_entry;
struct net_device;

/**
 * struct hb_local - where a path begins; zeroed before it is filled
 * @v4: IPv4 address to send from, or 0
 * @v6: the same for IPv6
 * @dev: name of the device, or empty
 *
 * Behind NAT, or early in a boot, this machine does not have the address.
 * Routing chooses one then.
 */
struct hb_local {
	union {
		__be32 v4;
		struct in6_addr v6;
	};
	char dev[IFNAMSIZ];
};

/**
 * struct hb_way - how a packet leaves this machine; to be used under RCU only
 * @to: where it goes
 * @sk: socket that sends it
 * @sport: UDP port that it leaves from
 * @dst: route, with a reference: the kernel may free the route of an IPv4 next
 *	hop without a grace period after the last one
 * @saddr4: source address for IPv4
 * @saddr6: source address for IPv6
 */
struct hb_way {
	struct hb_addr to;
	struct sock *sk;
	__be16 sport;
	struct dst_entry *dst;
	union {
		__be32 saddr4;
		struct in6_addr saddr6;
	};
};

/**
 * struct hb_index_entry - a path in &struct hb_path_index
 * @node: in each tree for which it has a key; under the lock of the index
 * @key: or 0; written under the locks of the route and of the index
 * @pinned: see hb_index_pin(); like @listed, under the lock of the route
 * @listed: the path is between hb_index_add() and hb_index_del()
 */
struct hb_index_entry {
	struct rb_node node[HB_INDEXES];
	u32 key[HB_INDEXES];
	int pinned;
	bool listed;
};

/**
 * struct hb_route - an address, and the route to it
 * @to: the address; written under @lock and the peer's lock, read under either
 * @local: where the path begins; like @to
 * @sport: UDP port to send from, or 0 for that of the socket; constant
 * @on_link: no gateway may carry the packets; constant
 * @only_local: no other source may stand in for that of @local; constant
 * @lock: protects all that follows; taken in softirq, under a peer's lock
 * @cookie: tells whether an IPv6 route is still valid
 * @from: preferred source: that of @local, or one that is held, or all zeros
 * @dst: cached route with a reference, or NULL
 * @saddr4: source address for IPv4
 * @saddr6: source address for IPv6
 * @device: that of the last route, or of @to if that has changed since; or 0
 * @has_source: the machine had the source, and no notifier has told of its end
 * @entry: lets the notifiers find the path
 *
 * There is one route, and not one for each CPU as in struct dst_cache. The
 * heartbeats of a path leave from one CPU at a time, and a machine can have
 * hundreds of CPUs.
 */
struct hb_route {
	struct hb_addr to;
	struct hb_local local;
	__be16 sport;
	bool on_link;
	bool only_local;
	spinlock_t lock;	/* protects all that follows */
	u32 cookie;
	struct in6_addr from;
	struct dst_entry *dst;
	union {
		__be32 saddr4;
		struct in6_addr saddr6;
	};
	int device;
	bool has_source;
	struct hb_index_entry entry;
};

/**
 * hb_route_init() - prepare a route
 * @route: zeroed
 * @to: where it leads
 * @local: where it begins
 *
 * Context: any.
 */
void hb_route_init(struct hb_route *route, const struct hb_addr *to,
		   const struct hb_local *local);

/**
 * hb_route_lead() - lead to another address from now on
 * @route: the route
 * @to: where it leads
 * @local: where it begins
 *
 * Context: BH disabled, under the peer's lock.
 */
void hb_route_lead(struct hb_route *route, const struct hb_addr *to,
		   const struct hb_local *local);

/**
 * hb_route_hold_source() - send from an address, whatever routing prefers
 * @route: the route
 * @source: as in &struct hb_local; the route's local address ends the hold
 *
 * Context: BH disabled, under the peer's lock.
 */
void hb_route_hold_source(struct hb_route *route,
			  const struct in6_addr *source);

/**
 * hb_route_follow() - use the device that has the name now
 * @route: a route with the name of a device
 * @net: its namespace
 *
 * If no device has the name, a device that was renamed stays in use, because
 * the peer can still be reached over it. A master stands in for its port.
 *
 * Context: under RCU with BH disabled, under the peer's lock.
 * Return: the device, or NULL if it is missing.
 */
struct net_device *hb_route_follow(struct hb_route *route, struct net *net);

/**
 * hb_route_doubt() - look up the route again for the next packet
 * @route: the route
 *
 * Context: BH disabled.
 */
void hb_route_doubt(struct hb_route *route);

/**
 * hb_route_part() - does the peer know this node by an address that goes?
 * @route: the route
 * @gone: the address
 * @last: its device has no other address of this kind
 *
 * If so, packets still leave from this address until hb_route_forget().
 *
 * Context: BH disabled.
 * Return: true if the last packet left from it, and if it is the local
 * address, held or @last. Any other source is only what routing has chosen.
 */
bool hb_route_part(struct hb_route *route, const struct hb_addr *gone,
		   bool last);

/**
 * hb_route_forget() - the path has been told that its source address goes
 * @route: the route
 *
 * Context: BH disabled.
 */
void hb_route_forget(struct hb_route *route);

/**
 * hb_route_drop() - release the cached route
 * @route: nobody uses it any more
 *
 * Context: any.
 */
void hb_route_drop(struct hb_route *route);

/**
 * hb_route_find() - the way to the address
 * @route: the route
 * @listener: the sockets that send
 * @way: filled; the caller releases @way->dst
 *
 * Context: under RCU with BH disabled; with or without the peer's lock.
 * Return: 0, or a negative error without a route: -ENETUNREACH, -EHOSTUNREACH,
 * -EAFNOSUPPORT without IPv6, -ENOTCONN without a socket, -ENODEV,
 * -EDESTADDRREQ without an address.
 */
int hb_route_find(struct hb_route *route, const struct hb_listener *listener,
		  struct hb_way *way);

/**
 * hb_device_has4() - does a device have an IPv4 address?
 * @dev: the device
 * @addr: the address
 *
 * Context: under RCU.
 * Return: true if so.
 */
bool hb_device_has4(const struct net_device *dev, __be32 addr);

#endif /* _HB_ROUTE_H */
