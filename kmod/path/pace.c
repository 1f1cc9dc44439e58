// SPDX-License-Identifier: GPL-2.0
/* When a peer gets its heartbeats on a path, in hb's own protocol. */
#include <linux/math64.h>
#include <linux/random.h>

#include "cpu/batch.h"
#include "path/beat.h"
#include "path/pace.h"

/* Another CPU sends a heartbeat that is late by a quarter of the interval. Then
 * all heartbeats of a detection time still arrive within it.
 */
static void hb_pace_set_interval(struct hb_path *path, u64 interval_ns)
{
	path->tx_interval_ns = interval_ns;
	path->tx_timer.grace_ns = interval_ns / 4;
}

void hb_pace_begin(struct hb_path *path, u64 now)
{
	hb_pace_set_interval(path,
			     (u64)path->policy->interval_us * NSEC_PER_USEC);
	path->begins = true;
	path->asking_ns = now;
	path->one_way = false;
	path->asks = 0;
	hb_timer_arm(&path->tx_timer, now);
}

/* A longer interval has to wait until the peer judges by it. */
void __hb_pace_retime(struct hb_path *path, u64 want, u64 now)
{
	if (want > path->tx_interval_ns && hb_session_live(&path->session) &&
	    !hb_beat_is_agreed(path))
		return;
	hb_pace_set_interval(path, want);
	if (hb_timer_deadline(&path->tx_timer) > now + want)
		hb_timer_arm(&path->tx_timer, now + want);
}

static u64 hb_pace_last(const struct hb_path *path)
{
	return path->tx_times[path->tx_seq % HB_TX_TIMES];
}

void hb_pace_soon(struct hb_path *path, u64 now)
{
	u64 at = max(now,
		     hb_pace_last(path) + HB_INTERVAL_MIN_US * NSEC_PER_USEC);

	if (hb_timer_deadline(&path->tx_timer) > at)
		hb_timer_arm(&path->tx_timer, at);
}

void hb_pace_hasten(struct hb_path *path, u64 now)
{
	if (hb_session_live(&path->session))
		hb_pace_soon(path, now);
}

void hb_pace_tell_ballot(struct hb_path *path, u64 now)
{
	u64 due = hb_timer_deadline(&path->tx_timer);

	if (!hb_pace_affords_ballot(&path->ballots_ns, path->tx_interval_ns,
				    now))
		return;
	hb_pace_hasten(path, now);
	if (hb_timer_deadline(&path->tx_timer) < due)
		path->ballots_ns += path->tx_interval_ns;
}

/* Two holders of different groups back each other, and would answer each other
 * without an end.
 */
void hb_pace_answer_ballot(struct hb_path *path, u64 now)
{
	if (now - path->backed_ns < path->tx_interval_ns / 2)
		return;
	path->backed_ns = now;
	hb_pace_hasten(path, now);
}

void hb_pace_announce(struct hb_path *path, u64 now)
{
	path->repeats = 1;
	hb_pace_soon(path, now);
}

static bool hb_pace_is_slow(const struct hb_path *path, u64 now)
{
	return now - path->asking_ns >= HB_PACE_EAGER_NS &&
	       path->tx_interval_ns < HB_PACE_SLOW_NS;
}

/* After the answer to a lone question, nothing more comes for a round trip. If
 * that can be long, the session would end before its first heartbeat. So the
 * path asks anew, and accepts only the answers to questions at full rate.
 */
void hb_pace_wake(struct hb_path *path, u64 now)
{
	if (hb_pace_is_slow(path, now) &&
	    now - hb_pace_last(path) > path->tx_interval_ns / 2)
		hb_session_renew(&path->session);
	path->asking_ns = now;
	if (hb_timer_deadline(&path->tx_timer) > now + path->tx_interval_ns)
		hb_timer_arm(&path->tx_timer, now);
}

static struct hb_window hb_pace_jitter(const struct hb_path *path)
{
	return hb_pace_gap(path->tx_interval_ns, path->policy->multiplier,
			   path->remote.multiplier);
}

/* Each gap is twice the one before, until the interval in force is reached. */
static u64 hb_pace_repeat(struct hb_path *path, u64 gap)
{
	u64 soon = (u64)path->policy->interval_us * NSEC_PER_USEC;

	soon <<= path->repeats++ - 1;
	if (soon >= gap)
		path->repeats = 0;
	return min(soon, gap);
}

/* The second heartbeat has a random phase, so that nodes do not keep step. */
static noinline u64 hb_pace_unusual_gap(struct hb_path *path, u64 gap,
					bool slow)
{
	if (path->begins) {
		path->begins = false;
		return mul_u64_u32_shr(gap, get_random_u32(), 32);
	}
	if (slow)
		gap = max(gap, HB_PACE_SLOW_NS);
	return path->repeats ? hb_pace_repeat(path, gap) : gap;
}

/* The next heartbeat counts from when this one was due, so lateness does not
 * add up. Heartbeats that a stall swallowed are not sent later.
 */
static u64 hb_pace_next(struct hb_path *path, u64 now, u64 late)
{
	bool slow = !hb_session_live(&path->session) &&
		    now - path->asking_ns >= HB_PACE_EAGER_NS;
	bool unusual = unlikely(path->begins || slow || path->repeats);
	struct hb_window gap = hb_pace_jitter(path);
	u64 seed = path->session.mine + path->tx_seq;

	if (unusual)
		gap.from = hb_pace_unusual_gap(path, hb_window_draw(gap, seed),
					       slow);
	now -= late < gap.from ? late : 0;
	if (unusual)
		return now + gap.from;
	return hb_batch_time(&path->tx_timer, (struct hb_window) {
		now + gap.from, now + gap.until
	}, seed);
}

void hb_pace_due(struct hb_path *path, struct hb_effects *fx, u64 now, u64 late)
{
	u64 next = hb_pace_next(path, now, late);

	hb_beat_due(path, fx, now, late);
	hb_timer_arm(&path->tx_timer, next);
}
