/* SPDX-License-Identifier: GPL-2.0 */
/* A share of each CPU for the timers of a namespace. The owner of a namespace
 * chooses how many heartbeats it sends, and with its firewall what each costs.
 */
#ifndef _HB_SHARE_H
#define _HB_SHARE_H

#include <linux/ktime.h>
#include <linux/timerqueue.h>
#include <linux/types.h>

struct net;

/* Number of shares */
#define HB_SHARES	64

/**
 * struct hb_share - a share of one CPU, under the lock of that CPU's timers
 * @waiting: timers that became due while the share rests
 * @resume: when the rest ends
 * @ran: time up to which @used is counted
 * @used: time that was used lately, in ns
 */
struct hb_share {
	struct timerqueue_head waiting;
	ktime_t resume;
	ktime_t ran;
	s64 used;
};

/**
 * hb_share_get() - find the share of a namespace
 * @net: the namespace
 *
 * Context: process.
 * Return: number of the share, for hb_timer_init() and hb_share_put().
 */
u8 hb_share_get(struct net *net);

/**
 * hb_share_put() - a namespace has no timers any more
 * @id: result of hb_share_get()
 *
 * Context: process.
 */
void hb_share_put(u8 id);

/* After so much time without a break, the other shares come first. */
#define HB_SHARE_SLICE_NS	(500 * NSEC_PER_USEC)

/**
 * hb_share_charge() - count the time of a timer
 * @share: the share
 * @start: when the callback began
 * @end: when it returned
 *
 * A share rests for a quarter of a slice after each slice. So packets are
 * received in between.
 *
 * Context: under the lock of the timers.
 * Return: true if the share rests now.
 */
static inline bool hb_share_charge(struct hb_share *share, ktime_t start,
				   ktime_t end)
{
	s64 idle = max_t(s64, start - share->ran, 0);

	share->used = max_t(s64, share->used - 4 * idle, 0) + end - start;
	share->ran = end;
	if (share->used < HB_SHARE_SLICE_NS)
		return false;
	share->used = 0;
	share->resume = end + HB_SHARE_SLICE_NS / 4;
	return true;
}

#endif /* _HB_SHARE_H */
