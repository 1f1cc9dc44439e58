/* SPDX-License-Identifier: GPL-2.0 */
/* When a peer gets its heartbeats on a path, in hb's own protocol. */
#ifndef _HB_PACE_H
#define _HB_PACE_H

#include "path/protocol.h"
#include "rules/pace.h"

/**
 * hb_pace_begin() - begin to send heartbeats, the first one at once
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: BH disabled.
 */
void hb_pace_begin(struct hb_path *path, u64 now);

/**
 * hb_pace_due() - the timer of a heartbeat has expired
 * @path: the path
 * @fx: the heartbeat is noted here
 * @now: CLOCK_MONOTONIC in ns
 * @late: how late the timer is, in ns
 *
 * Context: softirq.
 */
void hb_pace_due(struct hb_path *path, struct hb_effects *fx, u64 now,
		 u64 late);

void __hb_pace_retime(struct hb_path *path, u64 want, u64 now);

/**
 * hb_pace_retime() - the announced interval may have changed
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 *
 * A shorter interval is used at once. A longer interval is used when the peer
 * says that it judges by this interval.
 *
 * Context: BH disabled.
 */
static inline void hb_pace_retime(struct hb_path *path, u64 now)
{
	u64 want = (u64)hb_path_announced_us(path) * NSEC_PER_USEC;

	if (want != path->tx_interval_ns)
		__hb_pace_retime(path, want, now);
}

/**
 * hb_pace_soon() - send the next heartbeat as soon as possible
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 *
 * Two heartbeats are never closer than the shortest interval that hb allows.
 *
 * Context: BH disabled.
 */
void hb_pace_soon(struct hb_path *path, u64 now);

/**
 * hb_pace_announce() - the operator has chosen a shorter interval
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 *
 * The next heartbeat leaves as with hb_pace_soon(). A few more follow, because
 * it can get lost.
 *
 * Context: BH disabled.
 */
void hb_pace_announce(struct hb_path *path, u64 now);

/**
 * hb_pace_wake() - the peer may be back, so ask at full rate
 * @path: a path without a session
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: BH disabled.
 */
void hb_pace_wake(struct hb_path *path, u64 now);

/**
 * hb_pace_hasten() - the peer is to hear news with hb_pace_soon()
 * @path: the path; without a session, nothing changes
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: BH disabled.
 */
void hb_pace_hasten(struct hb_path *path, u64 now);

/**
 * hb_pace_tell_ballot() - hb_pace_hasten() for a ballot that has changed
 * @path: the path; on average, it gets one such heartbeat in an interval
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: BH disabled.
 */
void hb_pace_tell_ballot(struct hb_path *path, u64 now);

/**
 * hb_pace_answer_ballot() - hb_pace_hasten() for a backing that cannot wait
 * @path: the path; it gets at most two such heartbeats in an interval
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: BH disabled.
 */
void hb_pace_answer_ballot(struct hb_path *path, u64 now);

#endif /* _HB_PACE_H */
