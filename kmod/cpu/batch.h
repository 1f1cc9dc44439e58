/* SPDX-License-Identifier: GPL-2.0 */
/* Heartbeats that may leave at the same time share one interrupt. */
#ifndef _HB_BATCH_H
#define _HB_BATCH_H

#include <linux/hash.h>
#include <linux/math64.h>

#include "cpu/timer.h"
#include "rules/pace.h"

/**
 * hb_window_draw() - a random time within a window
 * @window: the window
 * @seed: differs from path to path, and from one heartbeat to the next
 *
 * Context: any.
 * Return: the time.
 */
static inline u64 hb_window_draw(struct hb_window window, u64 seed)
{
	/* Without the square, paths that a stall has aligned stay aligned. */
	return window.from + mul_u64_u32_shr(window.until - window.from,
					     hash_64(seed * seed, 32), 32);
}

/**
 * hb_batch_time() - when should a heartbeat leave?
 * @timer: sends it; its grace is a quarter of the interval
 * @window: the window, on CLOCK_MONOTONIC; ends at least 4 % of the interval
 *	before the heartbeat would be late, because it may be the last one of
 *	its batch
 * @seed: the seed, as for hb_window_draw()
 *
 * Context: BH disabled.
 * Return: the time of other heartbeats of this CPU, or else a random time.
 */
u64 hb_batch_time(const struct hb_timer *timer, struct hb_window window,
		  u64 seed);

/**
 * hb_batch_count() - the machine has more or fewer timers that send
 * @more: how many more
 *
 * Context: any.
 */
void hb_batch_count(int more);

#endif /* _HB_BATCH_H */
