/* SPDX-License-Identifier: GPL-2.0 */
/* When and why the floating addresses have moved, as far as this node knows */
#ifndef _HB_MOVE_H
#define _HB_MOVE_H

#include <linux/types.h>
#include <uapi/linux/hb.h>

struct hb_floating;

/**
 * struct hb_move - the last move; under &hb_floating.lock
 * @former: name of the member that has last lost the addresses, or ""
 * @reason: why it has lost them
 * @since_ns: when this node learned of the present holder; CLOCK_MONOTONIC
 * @missed: that holder may have begun earlier, while this node did not hear it
 * @count: number of the events holder
 */
struct hb_move {
	char former[HB_NAME_MAX + 1];
	enum hb_move_reason reason;
	u64 since_ns;
	bool missed;
	u64 count;
};

/**
 * hb_move_report() - note that the holder has changed, and log the event
 * @f: the addresses, after the step that has changed the holder
 * @was: the holder before that step, or HB_NOBODY
 * @now: the time of that step
 *
 * Context: under their lock. Follow up with hb_event_flush().
 */
void hb_move_report(struct hb_floating *f, u8 was, u64 now);

/**
 * hb_move_report_again() - count this node as a new holder, and log the event
 * @f: the addresses, which this node has held all the time
 * @now: the time
 *
 * Context: under their lock. Follow up with hb_event_flush().
 */
void hb_move_report_again(struct hb_floating *f, u64 now);

/**
 * hb_move_force() - note that a command takes the addresses from the partner
 * @f: the addresses of a pair, whose holder is silent
 *
 * Context: under their lock.
 */
void hb_move_force(struct hb_floating *f);

/**
 * hb_move_forget() - log that this node no longer follows the holder
 * @f: the addresses; new settings lack them, or lack their holder
 *
 * Context: under their lock. Follow up with hb_event_flush().
 */
void hb_move_forget(struct hb_floating *f);

#endif /* _HB_MOVE_H */
