/* SPDX-License-Identifier: GPL-2.0 */
/* What this node says to a peer on a path. */
#ifndef _HB_BEAT_H
#define _HB_BEAT_H

#include "path/path.h"
#include "wire/packet.h"
#include "wire/services.h"

/* How often a goodbye is sent */
#define HB_GOODBYES	3

/**
 * struct hb_letter - news about the services of this node, for a packet
 * @len: length of @value
 * @value: value of the extension
 */
struct hb_letter {
	size_t len;
	u8 value[HB_WIRE_NEWS_MAX];
};

/**
 * struct hb_effects - what is left to do without the peer's lock
 * @path: where to send @pdu, or NULL
 * @letter: goes with @pdu, or NULL; hb_step_apply() frees it
 * @flush: there are events to multicast
 * @confirm: confirm the neighbour that @pdu goes to
 * @again: how often to repeat @pdu, byte for byte
 * @pdu: a packet; defined only if there is a @path
 */
struct hb_effects {
	struct hb_path *path;
	struct hb_letter *letter;
	bool flush;
	bool confirm;
	u8 again;
	struct hb_pdu pdu;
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
 * hb_beat_next_gap() - time from one heartbeat to the next
 * @path: the path
 *
 * Heartbeats are never late, so a detection time contains all of them. They
 * leave 4 to 8 % early. If only the last heartbeat of a detection time arrives,
 * this is how late it may be: 18 % of an interval with a multiplier of 3. The
 * random part keeps nodes out of step. A peer that may miss no heartbeat gets
 * them 10 to 25 % early. RFC 5880, section 6.8.7, allows up to 25 % for all.
 *
 * Return: ns.
 */
u64 hb_beat_next_gap(const struct hb_path *path);

/**
 * hb_beat_announced_us() - interval that this node announces
 * @path: the path
 *
 * Return: the longer of the operator's interval and the shortest interval that
 * the peer accepts, in microseconds.
 */
u32 hb_beat_announced_us(const struct hb_path *path);

/**
 * hb_beat_note_stall() - a heartbeat is sent so late that the peer should know
 * @path: the path
 * @late: how late, in ns
 * @now: CLOCK_MONOTONIC in ns
 *
 * All heartbeats of the next two seconds tell this.
 */
void hb_beat_note_stall(struct hb_path *path, u64 late, u64 now);

/**
 * hb_beat_send() - note a packet to be sent
 * @path: the path; nothing is sent while it is hushed
 * @fx: noted here
 * @type: enum hb_wire_type
 * @now: CLOCK_MONOTONIC in ns
 */
void hb_beat_send(struct hb_path *path, struct hb_effects *fx, u8 type,
		  u64 now);

/**
 * hb_beat_add_news() - tell the peer of changed services with the heartbeat
 * @path: the path
 * @fx: a heartbeat is noted here
 * @now: CLOCK_MONOTONIC in ns
 *
 * Every heartbeat repeats the news until the peer has heard one of them.
 */
void hb_beat_add_news(struct hb_path *path, struct hb_effects *fx, u64 now);

/**
 * hb_beat_goodbye() - end the live session, if any, and note a goodbye
 * @path: the path
 * @fx: noted here
 * @reason: enum hb_reason, for the peer
 * @now: CLOCK_MONOTONIC in ns
 *
 * Nobody acknowledges a goodbye and a network loses packets, so a goodbye is
 * sent HB_GOODBYES times. All copies have one sequence number. The peer takes
 * the first copy and drops the others as replays.
 */
void hb_beat_goodbye(struct hb_path *path, struct hb_effects *fx, u8 reason,
		     u64 now);

/**
 * hb_beat_may_answer() - may this node answer a peer that asks for a session?
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 *
 * An answer costs a part of an interval, which bounds how many packets replayed
 * questions can cause.
 *
 * Return: true if so, when it was paid.
 */
bool hb_beat_may_answer(struct hb_path *path, u64 now);

/**
 * hb_beat_measure_rtt() - take the round-trip time out of a packet
 * @path: the path
 * @pdu: tells which of our packets the peer heard, and how long ago
 * @now: when @pdu came, CLOCK_MONOTONIC in ns
 *
 * Needs no common clock. The peer tells the time in microseconds, which is how
 * exact the result is.
 */
void hb_beat_measure_rtt(struct hb_path *path, const struct hb_pdu *pdu,
			 u64 now);

#endif /* _HB_BEAT_H */
