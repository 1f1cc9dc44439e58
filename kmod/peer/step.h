/* SPDX-License-Identifier: GPL-2.0 */
/* One step of a peer's state machine, and its effects. */
#ifndef _HB_STEP_H
#define _HB_STEP_H

#include "node/event.h"
#include "path/tx.h"
#include "peer/report.h"

/**
 * hb_step() - let a fact change the state of a peer
 * @peer: the peer
 * @fx: what is to be done without the lock is noted here
 * @fact: what happened
 *
 * Context: softirq, or process with BH disabled; under the peer's lock.
 */
void hb_step(struct hb_peer *peer, struct hb_effects *fx,
	     const struct hb_fact *fact);

/**
 * hb_step_blame_carrier() - blame this node if no path to a peer has a carrier
 * @peer: the peer
 * @fact: its death, before the step
 *
 * Context: as hb_step().
 */
void hb_step_blame_carrier(struct hb_peer *peer, struct hb_fact *fact);

/**
 * hb_step_path() - let a path change its state
 * @peer: the peer
 * @fx: what is to be done without the lock is noted here
 * @fact: why; says which path
 * @state: HB_STATE_UP or HB_STATE_DOWN
 *
 * To be called after hb_step(): an event of the peer makes the event of the
 * path unnecessary.
 *
 * Context: as hb_step().
 */
void hb_step_path(struct hb_peer *peer, struct hb_effects *fx,
		  const struct hb_fact *fact, u8 state);

/**
 * hb_step_lost() - a path has failed, after hb_path_end()
 * @peer: the peer
 * @fx: what is to be done without the lock is noted here
 * @fact: why; says which path, and what this means if no other path is left
 *
 * Context: as hb_step().
 */
void hb_step_lost(struct hb_peer *peer, struct hb_effects *fx,
		  const struct hb_fact *fact);

/**
 * hb_step_given_up() - the peer has said goodbye on one path
 * @path: the path
 * @fx: what is to be done without the lock is noted here
 * @fact: the goodbye
 *
 * Context: under the peer's lock.
 */
void hb_step_given_up(struct hb_path *path, struct hb_effects *fx,
		      const struct hb_fact *fact);

/**
 * hb_step_cut() - a path has lost its device or its address on this node
 * @path: the path of an enabled peer
 * @fx: the goodbye is noted here
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: as hb_step().
 */
void hb_step_cut(struct hb_path *path, struct hb_effects *fx, u64 now);

/**
 * hb_step_held_ns() - for how much longer is a peer held down?
 * @peer: the peer
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: under the peer's lock.
 * Return: ns; 0 if it is not held.
 */
u64 hb_step_held_ns(const struct hb_peer *peer, u64 now);

/**
 * hb_step_unsent() - count a packet that has not left, and note the clue
 * @peer: the peer
 * @path: the path of the packet
 * @result: why it has not left
 *
 * Context: as hb_step_apply().
 */
void hb_step_unsent(struct hb_peer *peer, struct hb_path *path,
		    enum hb_tx_result result);

/* The part of hb_step_apply() that sends the packet */
void hb_step_transmit(struct hb_peer *peer, struct hb_effects *fx);

/**
 * hb_step_apply() - carry out what was noted
 * @peer: the peer
 * @fx: what was noted
 *
 * Context: softirq, or process with BH disabled; under no lock of ours. The
 * path in @fx stays.
 */
static inline void hb_step_apply(struct hb_peer *peer, struct hb_effects *fx)
{
	if (fx->path)
		hb_step_transmit(peer, fx);
	if (fx->flush)
		hb_event_flush(peer->hn);
}

/**
 * hb_step_pass_on() - a path ends for another reason than its silence
 * @path: the path; its peer's lock is held
 *
 * The other paths answer for the peer from now on. So their silence counts from
 * the last heartbeat on @path at the earliest.
 */
void hb_step_pass_on(const struct hb_path *path);

#endif /* _HB_STEP_H */
