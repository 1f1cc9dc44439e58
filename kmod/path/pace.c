// SPDX-License-Identifier: GPL-2.0
/* When a peer gets its heartbeats on a path. */
#include <linux/hash.h>
#include <linux/math64.h>
#include <linux/random.h>
#include <linux/user_namespace.h>
#include <net/net_namespace.h>

#include "path/pace.h"
#include "path/verdict.h"

/* How often to ask a peer that does not answer, as in RFC 5880, 6.8.3 */
#define HB_PACE_SLOW_NS		NSEC_PER_SEC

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
	    !path->protocol->is_agreed(path))
		return;
	hb_pace_set_interval(path, want);
	if (hb_timer_deadline(&path->tx_timer) > now + want)
		hb_timer_arm(&path->tx_timer, now + want);
}

void hb_pace_hasten(struct hb_path *path, u64 now)
{
	u64 last = path->tx_times[path->tx_seq % HB_TX_TIMES];
	u64 at = max(now, last + HB_INTERVAL_MIN_US * NSEC_PER_USEC);

	/* A user namespace has a limit for its heartbeats. */
	if (path->hn->net->user_ns == &init_user_ns &&
	    hb_session_live(&path->session) &&
	    hb_timer_deadline(&path->tx_timer) > at)
		hb_timer_arm(&path->tx_timer, at);
}

/* Heartbeats are never late, so a detection time contains all of them. They
 * leave 4 to 8 % early. If only the last heartbeat of a detection time arrives,
 * this is how late it may be: 18 % of an interval with a multiplier of 3. The
 * random part keeps nodes out of step. If one side has a multiplier of 1, they
 * leave 10 to 25 % early. RFC 5880, section 6.8.7, allows up to 25 % for all.
 */
static u64 hb_pace_jitter(const struct hb_path *path)
{
	u64 unit = div_u64(path->tx_interval_ns, 10000);
	u64 seed = path->session.mine + path->tx_seq;
	/* Without the square, paths that a stall has aligned stay aligned. */
	u32 draw = hash_64(seed * seed, 32);

	if (path->remote.multiplier == 1 || path->policy->multiplier == 1)
		return path->tx_interval_ns -
		       unit * (1000 + reciprocal_scale(draw, 1501));
	return path->tx_interval_ns -
	       unit * (400 + reciprocal_scale(draw, 401));
}

/* The second heartbeat has a random phase, so that nodes do not keep step. */
static u64 hb_pace_gap(struct hb_path *path, u64 now)
{
	u64 gap = hb_pace_jitter(path);

	if (path->begins) {
		path->begins = false;
		return mul_u64_u32_shr(gap, get_random_u32(), 32);
	}
	if (hb_session_live(&path->session) ||
	    now - path->asking_ns < path->protocol->eager_ns)
		return gap;
	return max(gap, HB_PACE_SLOW_NS);
}

/* The next heartbeat counts from when this one was due, so lateness does not
 * add up. Heartbeats that a stall swallowed are not sent later.
 */
void hb_pace_due(struct hb_path *path, struct hb_effects *fx, u64 now, u64 late)
{
	bool standby = !hb_timer_is_here(&path->tx_timer);
	u64 gap = hb_pace_gap(path, now);
	u64 next = now - late + gap;

	path->protocol->beat(path, fx, now, late);
	if (next <= now)
		next = now + gap;
	hb_timer_arm(&path->tx_timer, next);
	hb_verdict_schedule(path, now);
	if (!fx->path)
		return;
	path->stats.tx++;
	hb_stats_add(path->hn->counters, HB_A_STATS_TX_BEATS);
	if (!standby)
		return;
	path->stats.tx_standby++;
	hb_stats_add(path->hn->counters, HB_A_STATS_TX_STANDBY);
}
