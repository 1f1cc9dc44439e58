/* SPDX-License-Identifier: GPL-2.0 */
/* Events out of facts, with the evidence. Callers hold the peer's lock, and
 * call hb_event_flush() without the lock later.
 */
#ifndef _HB_REPORT_H
#define _HB_REPORT_H

#include "path/verdict.h"
#include "peer/peer.h"

/**
 * struct hb_fact - what happened to a peer
 * @event: enum hb_fsm_event
 * @reason: enum hb_reason, for a change of state that is not for the better
 * @now: when, CLOCK_MONOTONIC in ns
 * @path: where it happened, or NULL if it concerns the whole peer
 * @ev: evidence
 */
struct hb_fact {
	u8 event;
	u8 reason;
	u64 now;
	struct hb_path *path;
	struct hb_evidence ev;
};

/**
 * hb_report_missed() - number of heartbeats that should have come in a silence
 * @path: the path
 * @silence: ns
 *
 * Return: the number.
 */
u32 hb_report_missed(const struct hb_path *path, u64 silence);

/**
 * hb_report_state() - a peer has changed its state
 * @peer: the peer, in its new state
 * @fact: why
 * @from: the old state
 */
void hb_report_state(struct hb_peer *peer, const struct hb_fact *fact, u8 from);

/**
 * hb_report_absent() - a peer has stayed in init or left for too long
 * @peer: the peer, which keeps this state
 * @fact: when, and who is to blame
 *
 * Context: under the peer's lock, BH disabled.
 */
void hb_report_absent(struct hb_peer *peer, const struct hb_fact *fact);

/**
 * hb_report_added() - a peer was added
 * @peer: the peer, in its first state
 *
 * For events, a peer that does not exist is admin-down.
 */
void hb_report_added(struct hb_peer *peer);

/**
 * hb_report_removed() - a peer is being deleted
 * @peer: the peer, in its last state
 * @now: CLOCK_MONOTONIC in ns
 *
 * The event says admin-down, because programs may act on down and on left.
 */
void hb_report_removed(struct hb_peer *peer, u64 now);

/**
 * hb_report_path() - a path has changed its state, and the peer has not
 * @fact: says which path
 * @from: the old state of the path
 */
void hb_report_path(const struct hb_fact *fact, u8 from);

/**
 * hb_report_address() - the addresses of a peer change
 * @path: the path that has the address
 * @reason: HB_REASON_ADDED, HB_REASON_MOVED or HB_REASON_REMOVED
 * @now: the time
 */
void hb_report_address(struct hb_path *path, u8 reason, u64 now);

/**
 * hb_report_mistake() - a peer that is down had been alive
 * @peer: the peer
 * @fact: says on which path it was heard
 *
 * Counted and reported once for each time that the peer was declared down
 * because of its silence.
 *
 * Return: true if it was reported.
 */
bool hb_report_mistake(struct hb_peer *peer, const struct hb_fact *fact);

/**
 * hb_report_one_way() - whether the peer hears this node has changed
 * @peer: the peer
 * @fact: says on which path
 */
void hb_report_one_way(struct hb_peer *peer, const struct hb_fact *fact);

/**
 * hb_report_stall() - this node, or a CPU of it, stood still
 * @peer: the peer by which that was found
 * @fact: when, on which path, and for how long
 * @end: when the stall was over, CLOCK_MONOTONIC in ns
 *
 * Reported once, however many peers find the stall.
 *
 * Return: true if it was reported.
 */
bool hb_report_stall(struct hb_peer *peer, const struct hb_fact *fact, u64 end);

#endif /* _HB_REPORT_H */
