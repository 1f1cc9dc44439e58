/* SPDX-License-Identifier: GPL-2.0 */
/* Unusual things that a path has seen. They explain its trouble to the
 * operator. Only the patience with a queue affects a verdict.
 */
#ifndef _HB_CLUES_H
#define _HB_CLUES_H

#include "path/path.h"
#include "rules/patience.h"

/**
 * struct hb_rival - another life of the peer that asks beside the present one
 * @incarnation: which life it is, or 0
 * @seq: number of its last question
 * @sent_us: its own clock in its last question
 * @asked_ns: how long it has been asking, by that clock
 * @since_ns: when its first question came
 */
struct hb_rival {
	u64 incarnation;
	u64 seq;
	u32 sent_us;
	u64 asked_ns;
	u64 since_ns;
};

/**
 * struct hb_clues - unusual things; a time is CLOCK_MONOTONIC, or 0 for never
 * @from: last sender other than the path's address; IPv4 is mapped to IPv6
 * @from_port: its UDP port
 * @from_works: a session has begun with this sender, so NAT explains it
 * @from_ns: when its last packet came
 * @refused: packets that the firewall of this node refused
 * @refused_ns: when it last did so
 * @gated_ns: when the gate of a floating address last dropped a packet
 * @unrouted_ns: when the answer to a roaming peer last had no route to @from
 * @dropped: packets that a device of this node, or its queue, dropped
 * @rival: another life that asks beside the present one
 * @former: incarnation of the life before the present one, or 0
 * @former_seq: highest number that was heard from that life
 * @twin_ns: when two lives of the peer were last seen side by side
 * @wrong_key_ns: when a packet in the name of a roaming peer last had a bad tag
 * @unplugged_ns: when a heartbeat last found the device without a carrier
 * @patience: more time after a false alarm that a queue has caused
 *
 * Most paths never see any of this, so a path allocates it with its first clue.
 * Without memory, a clue is lost.
 */
struct hb_clues {
	struct in6_addr from;
	__be16 from_port;
	bool from_works;
	u64 from_ns;
	u64 refused;
	u64 refused_ns;
	u64 gated_ns;
	u64 unrouted_ns;
	u64 dropped;
	struct hb_rival rival;
	u64 former;
	u64 former_seq;
	u64 twin_ns;
	u64 wrong_key_ns;
	u64 unplugged_ns;
	struct hb_patience patience;
};

/**
 * hb_clues_of() - the clues of a path, for reading
 * @path: the path
 *
 * Return: the clues, which are all 0 if the path has none.
 */
const struct hb_clues *hb_clues_of(const struct hb_path *path);

/**
 * hb_clues_patience_ns() - how much longer may a path be silent?
 * @path: the path
 * @detect_ns: its detection time
 *
 * Return: ns.
 */
static inline u64 hb_clues_patience_ns(const struct hb_path *path,
				       u64 detect_ns)
{
	if (likely(!path->clues))
		return 0;
	return hb_patience_ns(&path->clues->patience, detect_ns);
}

/**
 * hb_clues_too_late() - as hb_patience_too_late(), for a path
 * @path: the path
 * @beat: the heartbeat
 */
void hb_clues_too_late(struct hb_path *path, const struct hb_arrival *beat);

/**
 * hb_clues_unplugged() - the present silence is an outage, and no queue
 * @path: the path, whose device has no carrier
 * @now: CLOCK_MONOTONIC in ns
 */
void hb_clues_unplugged(struct hb_path *path, u64 now);

/**
 * hb_clues_sender() - the peer has sent from another address or port
 * @path: the path
 * @from: the address; IPv4 is mapped to IPv6
 * @port: the port
 */
void hb_clues_sender(struct hb_path *path, const struct in6_addr *from,
		     __be16 port);

/**
 * hb_clues_session() - a session begins with the packet that has just come
 * @path: the path
 */
void hb_clues_session(struct hb_path *path);

/**
 * hb_clues_moved() - the path leads to another address from now on
 * @path: the path
 */
void hb_clues_moved(struct hb_path *path);

/**
 * hb_clues_unsent() - this machine has kept a packet from leaving
 * @path: the path
 * @refused: its firewall did that, and no device or queue
 * @now: CLOCK_MONOTONIC in ns
 */
void hb_clues_unsent(struct hb_path *path, bool refused, u64 now);

/**
 * hb_clues_gated() - the gate of a floating address has dropped a packet
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 */
void hb_clues_gated(struct hb_path *path, u64 now);

/**
 * hb_clues_unrouted() - there is no route back to the sender of a question
 * @path: the path, which roams
 * @now: CLOCK_MONOTONIC in ns
 */
void hb_clues_unrouted(struct hb_path *path, u64 now);

/**
 * hb_clues_other_life() - another life of the peer asks for a session
 * @path: the path
 * @pdu: its question
 * @heard_ns: when the present life was last heard, on any path
 * @now: CLOCK_MONOTONIC in ns
 *
 * After a restart, the old life falls silent. If it is still heard a detection
 * time after the first such question, two machines have the name. Anybody can
 * replay a question, so the other life must have asked for as long, and the
 * known questions of the former life do not count. SECURITY.md has the limit.
 */
void hb_clues_other_life(struct hb_path *path, const struct hb_pdu *pdu,
			 u64 heard_ns, u64 now);

/**
 * hb_clues_twin() - two machines have the name of the peer
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 */
void hb_clues_twin(struct hb_path *path, u64 now);

/**
 * hb_clues_wrong_key() - a packet in the name of the peer has a bad tag
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 */
void hb_clues_wrong_key(struct hb_path *path, u64 now);

/**
 * hb_clues_new_life() - another life of the peer has replaced the present one
 * @path: the path
 * @former: incarnation of the life that has ended, or 0
 */
void hb_clues_new_life(struct hb_path *path, u64 former);

/**
 * hb_clues_blame() - blame this node if its firewall has caused a silence
 * @path: the path, before the heartbeat that ends the silence is noted
 * @blame: changed if the firewall has refused a packet during the silence
 */
void hb_clues_blame(const struct hb_path *path, struct hb_parts *blame);

/**
 * hb_clues_obstacle() - what keeps a path from working, by its recent clues?
 * @path: a path that is not up
 * @now: CLOCK_MONOTONIC in ns
 *
 * Return: enum hb_obstacle, or -1 if no clue tells.
 */
int hb_clues_obstacle(const struct hb_path *path, u64 now);

#endif /* _HB_CLUES_H */
