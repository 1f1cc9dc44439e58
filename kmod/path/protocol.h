/* SPDX-License-Identifier: GPL-2.0 */
/* What a path needs from its protocol. Judging, states and events know no
 * packet format and no session.
 */
#ifndef _HB_PROTOCOL_H
#define _HB_PROTOCOL_H

#include "path/path.h"
#include "wire/packet.h"

struct hb_fact;
struct hb_letter;
struct sk_buff;

/**
 * struct hb_effects - what is left to do without the peer's lock
 * @path: where to send @pdu, or NULL
 * @letter: goes with @pdu, or NULL; hb_step_apply() frees it
 * @flush: there are events to multicast
 * @confirm: confirm the neighbour that @pdu goes to
 * @solicit: if that neighbour is not known, ask for it again now
 * @again: how often to repeat @pdu, byte for byte
 * @elsewhere: @pdu answers an address that no heartbeat has proven
 * @trial: a copy of @pdu goes first, from another source; see peer/source.c
 * @pdu: a packet; defined only if there is a @path
 * @bfd: the packet of a BFD path instead, complete
 */
struct hb_effects {
	struct hb_path *path;
	struct hb_letter *letter;
	bool flush;
	bool confirm;
	bool solicit;
	u8 again;
	bool elsewhere;
	bool trial;
	union {
		struct hb_pdu pdu;
		struct hb_bfd_packet bfd;
	};
};

/**
 * hb_effects_init() - there is nothing to do yet
 * @fx: the effects
 *
 * Context: any.
 */
static inline void hb_effects_init(struct hb_effects *fx)
{
	memset(fx, 0, offsetof(struct hb_effects, pdu));
}

/**
 * struct hb_protocol_ops - the sockets, session, pace and packets of a path
 * @id: enum hb_protocol
 * @listener: enum hb_listener_id; selects the sockets in &hb_net.listener
 * @port: of these sockets and of the peer, or 0 if the operator chooses them
 * @speaks_when_off: @due is also called while the peer is admin-down
 * @receive: consumes a packet from the sockets, and returns 0. It fills
 *	&hb_path.remote, and tells the peer of life. Softirq, under RCU.
 * @init: prepares a new path; returns 0 or -ENOMEM. Under the namespace's lock.
 * @release: undoes @init a grace period before the path is freed; likewise.
 *	Optional.
 * @begin: the path is enabled; arms &hb_path.tx_timer
 * @due: this timer has expired @late ns ago; arms it again, and may note a
 *	packet in @fx
 * @retime: the settings have changed, perhaps to a @shorter interval
 * @wake: the carrier is back, so the peer may be too
 * @goodbye: ends the session, and notes a goodbye with an enum hb_reason in @fx
 * @detour: the device of the path goes down. Returns true if the session goes
 *	on, because there may be another route; see peer/detour.h.
 * @rerouted: a device is down, so later packets take another way
 * @is_unproven: has the session not worked since it lost its device?
 * @spare: the path is silent. Returns true if a stall of this node explains
 *	that, and the path is watched further. Optional.
 * @end: ends the session, if it is live, because the path has failed
 * @forget: late packets must not revive the session that has ended. Optional.
 * @write: returns the packet that @fx notes, or NULL without memory. Under RCU
 *	with BH disabled, without the peer's lock.
 *
 * The other functions run under the peer's lock. @now is CLOCK_MONOTONIC in ns.
 */
struct hb_protocol_ops {
	u8 id;
	u8 listener;
	u16 port;
	bool speaks_when_off;
	int (*receive)(struct sock *sk, struct sk_buff *skb);
	int (*init)(struct hb_path *path);
	void (*release)(struct hb_path *path);
	void (*begin)(struct hb_path *path, u64 now);
	void (*due)(struct hb_path *path, struct hb_effects *fx, u64 now,
		    u64 late);
	void (*retime)(struct hb_path *path, struct hb_effects *fx,
		       bool shorter, u64 now);
	void (*wake)(struct hb_path *path, u64 now);
	void (*goodbye)(struct hb_path *path, struct hb_effects *fx, u8 reason,
			u64 now);
	bool (*detour)(struct hb_path *path, struct hb_effects *fx, u64 now);
	void (*rerouted)(struct hb_path *path, u64 now);
	bool (*is_unproven)(const struct hb_path *path);
	bool (*spare)(struct hb_path *path, struct hb_effects *fx,
		      const struct hb_fact *fact);
	void (*end)(struct hb_path *path, u64 now);
	void (*forget)(struct hb_path *path);
	struct sk_buff *(*write)(struct hb_effects *fx);
};

static inline bool hb_path_is_bfd(const struct hb_path *path)
{
	return path->protocol->id == HB_PROTOCOL_BFD;
}

/**
 * hb_path_end() - end the session; the silence of the path counts no longer
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 */
static inline void hb_path_end(struct hb_path *path, u64 now)
{
	path->protocol->end(path, now);
	path->watched = false;
	path->asking_ns = now;
}

/**
 * hb_path_fail() - end the session, and call the path failed
 * @path: the path
 * @reason: enum hb_reason
 * @now: CLOCK_MONOTONIC in ns
 */
static inline void hb_path_fail(struct hb_path *path, u8 reason, u64 now)
{
	hb_path_end(path, now);
	if (path->state != HB_STATE_UP)
		return;
	path->state = HB_STATE_DOWN;
	path->reason = reason;
	path->since_ns = now;
}

/**
 * hb_path_find_way() - the way to the peer, from a socket of the protocol
 * @path: the path
 * @way: filled; the caller releases @way->dst
 *
 * Context: as hb_route_find().
 * Return: as hb_route_find().
 */
static inline int hb_path_find_way(struct hb_path *path, struct hb_way *way)
{
	return hb_route_find(&path->route,
			     &path->hn->listener[path->protocol->listener],
			     way);
}

#endif /* _HB_PROTOCOL_H */
