/* SPDX-License-Identifier: GPL-2.0 */
/* What this node says to a peer in hb's own protocol. */
#ifndef _HB_BEAT_H
#define _HB_BEAT_H

#include "path/protocol.h"
#include "rules/pace.h"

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
 * hb_beat_due() - note the next heartbeat
 * @path: the path
 * @fx: noted here
 * @now: CLOCK_MONOTONIC in ns
 * @late: how late the heartbeat is, in ns
 *
 * After a stall, all heartbeats of the next two seconds report the stall.
 */
void hb_beat_due(struct hb_path *path, struct hb_effects *fx, u64 now,
		 u64 late);

/**
 * hb_beat_is_agreed() - does the peer judge by the announced interval?
 * @path: the path, with a live session
 *
 * The peer may have judged by this interval earlier. This proves nothing,
 * because this node may have announced a shorter interval in between.
 *
 * Return: true if the peer has heard a packet since the last change.
 */
bool hb_beat_is_agreed(const struct hb_path *path);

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

#endif /* _HB_BEAT_H */
