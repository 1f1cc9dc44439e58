/* SPDX-License-Identifier: GPL-2.0 */
/* Carry out the fence when a lease ends, whatever else the machine does.
 *
 * The fence takes no lock of hb and waits in no queue. All that it shares with
 * heartbeats is one number, the end of the lease. Two CPUs watch this number,
 * each with a hard interrupt. The group reports later what the fence has done.
 */
#ifndef _HB_FENCE_H
#define _HB_FENCE_H

#include <linux/atomic.h>
#include <linux/hrtimer.h>

#include "cpu/thread.h"
#include "group/cgroup.h"
#include "rules/quorum.h"

struct hb_fencer;

/**
 * struct hb_striker - a CPU that watches the end of a lease
 * @fencer: the fence
 * @alarm: the interrupt at that time
 * @thread: the thread, which a signal needs with PREEMPT_RT
 */
struct hb_striker {
	struct hb_fencer *fencer;
	struct hrtimer alarm;
	struct hb_thread thread;
};

/**
 * struct hb_fencer - a fence; times are ns on CLOCK_MONOTONIC_RAW
 * @name: name of the group
 * @terms: settings of the group
 * @overrun: what happens if the fence is too late
 * @cgroup: the processes to kill
 * @armed: entry in the list of armed fences; under hb_strikers_lock, as the
 *	next two
 * @percent: how much of its CPU a thread in @striker reserves
 * @striker: the CPUs that watch
 * @end_ns: end of the lease, 0 without one, and negative once the fence has
 *	begun. From then on only hb_fence_forget() changes it.
 * @begun_ns: when the fence began, or 0
 * @turn_ns: time from which another CPU repeats a fence that is not done
 * @done_ns: when the fence was done, or 0
 * @overran_ns: when the fence was found to be too late, or 0
 * @taken: a striker has begun the work
 * @busy: number of CPUs that look at the fence, and so may still kill
 * @processes: number of processes that the fence found
 */
struct hb_fencer {
	const char *name;
	const struct hb_terms *terms;
	enum hb_overrun overrun;
	struct hb_cgroup cgroup;
	struct list_head armed;
	unsigned int percent;
	struct hb_striker striker[2];
	atomic64_t end_ns;
	atomic64_t begun_ns;
	atomic64_t turn_ns;
	atomic64_t done_ns;
	atomic64_t overran_ns;
	atomic_t taken;
	atomic_t busy;
	atomic_t processes;
};

/* Shorter waits ignore that timers have another clock. */
#define HB_FENCE_SLACK_NS	(100 * NSEC_PER_USEC)

/**
 * hb_fence_alarm_ns() - when must a timer come, to be there at a raw time?
 * @raw_ns: the time, on CLOCK_MONOTONIC_RAW
 *
 * adjtimex() can slow the clock of timers by 10 %. So the timer comes early,
 * and its callback looks at the raw clock again.
 *
 * Context: any.
 * Return: a time on CLOCK_MONOTONIC.
 */
u64 hb_fence_alarm_ns(u64 raw_ns);

/**
 * hb_fence_forget() - forget a fence that is over and reported; its ban stays
 * @fencer: the fence; hb_fence_done_ns() was not 0, or there was no lease
 *
 * Context: any; serialised with hb_fence_move().
 */
void hb_fence_forget(struct hb_fencer *fencer);

/**
 * hb_fence_move() - set the end of the lease
 * @fencer: an armed fence
 * @end_ns: the end, or 0 to give the lease up. If the new end is earlier than
 *	the old one, the caller must call hb_fence_look() then.
 *
 * Context: any; the caller serialises.
 * Return: 0, or the old end if the fence has begun, so that this end stays.
 */
u64 hb_fence_move(struct hb_fencer *fencer, u64 end_ns);

/**
 * hb_fence_is_due() - is there no valid lease?
 * @fencer: the fence
 *
 * Context: any.
 * Return: true if the lease has ended or was given up, or has not begun.
 */
bool hb_fence_is_due(const struct hb_fencer *fencer);

/**
 * hb_fence_look() - carry out the fence if the lease has ended
 * @fencer: the fence
 * @striker: the caller is a striker, which no other work can delay
 *
 * Context: any, on several CPUs at once; with PREEMPT_RT, no hard interrupt.
 * Return: when to look again, or U64_MAX.
 */
u64 hb_fence_look(struct hb_fencer *fencer, bool striker);

/**
 * hb_fence_done_ns() - is the fence over?
 * @fencer: the fence
 *
 * Context: any.
 * Return: when it was done, or 0 while some CPU may still kill.
 */
u64 hb_fence_done_ns(const struct hb_fencer *fencer);

/**
 * hb_fence_time_ns() - how long may the fence take?
 * @fencer: the fence
 *
 * Context: any.
 * Return: the fence time of the group.
 */
static inline u64 hb_fence_time_ns(const struct hb_fencer *fencer)
{
	return (u64)fencer->terms->fence_us * NSEC_PER_USEC;
}

/**
 * hb_fence_resets() - does the fence end with a reset of the machine?
 * @fencer: the fence
 *
 * Context: any.
 * Return: true for a watchdog and a reboot, except in a dry run.
 */
static inline bool hb_fence_resets(const struct hb_fencer *fencer)
{
	return hb_terms_fence(fencer->terms) &&
	       fencer->terms->fence != HB_FENCE_CGROUP;
}

#endif /* _HB_FENCE_H */
