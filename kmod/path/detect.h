/* SPDX-License-Identifier: GPL-2.0 */
/* How long may a path be silent? */
#ifndef _HB_DETECT_H
#define _HB_DETECT_H

#include "path/clues.h"
#include "path/protocol.h"

/**
 * hb_detect_interval_us() - the slower interval of the two sides
 * @path: the path
 *
 * Return: the longest time between two heartbeats of the peer, in microseconds.
 */
static inline u32 hb_detect_interval_us(const struct hb_path *path)
{
	return max(path->remote.interval_us, path->policy->rx_interval_us);
}

/**
 * hb_detect_guard_ns() - a lateness of this node that is too much to judge by
 * @path: the path
 *
 * Return: half the interval, in ns.
 */
static inline u64 hb_detect_guard_ns(const struct hb_path *path)
{
	return (u64)hb_detect_interval_us(path) * NSEC_PER_USEC / 2;
}

/**
 * hb_detect_fixed_ns() - detection time without adaption
 * @path: the path
 *
 * In hb's own protocol, each node decides how patient it is. RFC 5880 lets the
 * peer decide.
 *
 * Return: ns.
 */
static inline u64 hb_detect_fixed_ns(const struct hb_path *path)
{
	u8 multiplier = path->policy->multiplier;

	if (hb_path_is_bfd(path) && path->remote.multiplier)
		multiplier = path->remote.multiplier;
	return (u64)hb_detect_interval_us(path) * multiplier * NSEC_PER_USEC;
}

/**
 * hb_detect_bounds() - bounds of the adaptive detection time
 * @path: the path
 * @cfg: filled
 */
void hb_detect_bounds(const struct hb_path *path, struct hb_est_cfg *cfg);

/**
 * hb_detect_adaptive_ns() - detection time that the heartbeats suggest
 * @path: the path
 *
 * Return: ns, within the bounds.
 */
u64 hb_detect_adaptive_ns(const struct hb_path *path);

/**
 * hb_detect_ns() - detection time in force
 * @path: the path
 *
 * Return: ns from the last heartbeat on. With adaptive detection, every
 * heartbeat changes this time.
 */
static inline u64 hb_detect_ns(const struct hb_path *path)
{
	if (path->policy->detect == HB_DETECT_FIXED)
		return hb_detect_fixed_ns(path);
	return hb_detect_adaptive_ns(path);
}

/**
 * hb_detect_is_strict() - is the detection time all that the path gets?
 * @path: the path
 *
 * Such a path still learns of stalls and queues, because it can become a
 * member's at any time.
 *
 * Return: true if neither stalls nor a queue may put a verdict off.
 */
bool hb_detect_is_strict(const struct hb_path *path);

/**
 * hb_detect_queue_ns() - what a queue adds to the detection time
 * @path: the path
 * @detect_ns: its detection time
 *
 * Return: ns.
 */
u64 hb_detect_queue_ns(const struct hb_path *path, u64 detect_ns);

/**
 * hb_detect_terms() - what decides how long the path may be silent
 * @path: the path
 *
 * Return: the terms for rules/silence.h.
 */
struct hb_silence_terms hb_detect_terms(const struct hb_path *path);

/**
 * hb_detect_memory_ns() - how long must the peer hear of a stall of this node?
 * @path: the path
 *
 * Return: the time for hb_own_stalls_note() that the peer's rule needs.
 */
u64 hb_detect_memory_ns(const struct hb_path *path);

u64 __hb_detect_allowed_ns(const struct hb_path *path);

/**
 * hb_detect_allowed_ns() - silence after which the path has failed
 * @path: the path
 *
 * Recent stalls add to the detection time, see rules/silence.h. So does a queue
 * that has caused a false alarm, see rules/patience.h.
 *
 * Return: ns.
 */
static inline u64 hb_detect_allowed_ns(const struct hb_path *path)
{
	if (unlikely(path->remote.stalled_us ||
		     (path->clues && path->clues->patience.extra_ns) ||
		     hb_silence_is_wary(&path->silence, path->rx_ns)))
		return __hb_detect_allowed_ns(path);
	return hb_detect_ns(path);
}

/**
 * hb_detect_learn() - adaptive detection learns from a heartbeat
 * @path: the path, before the heartbeat changes anything else
 * @pdu: the heartbeat
 * @now: CLOCK_MONOTONIC in ns
 * @usual: the peer is up, and this node was not late since the last heartbeat
 */
void hb_detect_learn(struct hb_path *path, const struct hb_pdu *pdu, u64 now,
		     bool usual);

/**
 * hb_detect_wronged() - a silence that ended a session was no death
 * @path: the path that was silent
 * @now: CLOCK_MONOTONIC in ns
 */
void hb_detect_wronged(struct hb_path *path, u64 now);

#endif /* _HB_DETECT_H */
