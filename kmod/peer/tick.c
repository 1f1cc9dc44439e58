// SPDX-License-Identifier: GPL-2.0
/* The timers of a peer and of its paths. */
#include <linux/netdevice.h>
#include <linux/slab.h>

#include "cpu/batch.h"
#include "node/trace.h"
#include "path/clues.h"
#include "path/detect.h"
#include "path/tx.h"
#include "peer/detour.h"
#include "peer/maintenance.h"
#include "peer/step.h"
#include "peer/tick.h"
#include "peer/vrf.h"
#include "rules/fsm.h"
#include "upcall.h"

/* What to do when a timer of a path has expired, under the peer's lock */
typedef void hb_tick_fn(struct hb_path *path, struct hb_effects *fx, u64 now,
			u64 late);

/* A timer that was armed again while its callback waited for the lock will be
 * back.
 */
static inline bool hb_tick_is_due(struct hb_path *path, struct hb_timer *timer,
				  u64 now, u64 *late)
{
	const struct hb_peer *peer = path->peer;
	u64 deadline = hb_timer_deadline(timer);

	if (peer->dead || path->removed || deadline > now ||
	    (peer->state == HB_STATE_ADMIN_DOWN &&
	     !path->protocol->speaks_when_off))
		return false;
	*late = now - deadline;
	hb_hist_add(&path->stats.late, *late);
	trace_hb_timer(peer->id, timer == &path->detect_timer, *late);
	return true;
}

static void hb_tick_tell_stall(struct hb_path *path, struct hb_effects *fx,
			       u64 now, u64 late)
{
	const struct hb_fact fact = {
		.now = now, .path = path, .ev.late_ns = late,
	};

	fx->flush |= hb_report_stall(path->peer, &fact, now);
}

static __always_inline void hb_tick(struct hb_path *path,
				    struct hb_timer *timer, hb_tick_fn *fn)
{
	struct hb_effects fx __uninitialized;
	struct hb_peer *peer = path->peer;
	u64 now, late;

	hb_effects_init(&fx);
	spin_lock(&peer->lock);
	now = ktime_get_ns();
	if (hb_tick_is_due(path, timer, now, &late)) {
		/* Reported even if no peer has to be excused by it, because
		 * heartbeats were queued meanwhile. Not more often than once a
		 * second, or the ring would lose other events.
		 */
		if (late > hb_detect_guard_ns(path) &&
		    late >= hb_detect_fixed_ns(path) &&
		    now > atomic64_read(&path->hn->stall_told_ns) +
			  NSEC_PER_SEC)
			hb_tick_tell_stall(path, &fx, now, late);
		fn(path, &fx, now, late);
	}
	spin_unlock(&peer->lock);
	hb_step_apply(peer, &fx);
}

/* Does a verdict depend on the next heartbeats? Here, or at a peer that waits
 * for our device to come back.
 */
static bool hb_tick_is_urgent(const struct hb_path *path)
{
	return path->watched ||
	       (path->cut_off && path->peer->state == HB_STATE_LEFT);
}

static void hb_tick_count(struct hb_path *path, bool standby)
{
	path->stats.tx++;
	hb_stats_add(path->hn->counters, HB_A_STATS_TX_BEATS);
	if (!standby)
		return;
	path->stats.tx_standby++;
	hb_stats_add(path->hn->counters, HB_A_STATS_TX_STANDBY);
}

static bool hb_tick_has_carrier(struct hb_path *path)
{
	const struct net_device *dev;
	bool carrier;

	rcu_read_lock();
	dev = hb_tx_device(path);
	carrier = !dev || netif_carrier_ok(dev);
	rcu_read_unlock();
	return carrier;
}

/* The kernel forgets its neighbours with the carrier, and keeps packets until
 * it knows them again. The peer would take this outage for a queue, so the
 * heartbeat gets lost instead.
 */
static noinline void hb_tick_unplugged(struct hb_path *path,
				       struct hb_effects *fx, u64 now)
{
	if (hb_path_is_bfd(path) || !path->watched || hb_tick_has_carrier(path))
		return;
	hb_clues_unplugged(path, now);
	kfree(fx->letter);
	fx->letter = NULL;
	fx->path = NULL;
}

/* No path of a peer that is up slows down. The path must work as soon as its
 * cable is back, because the other cable may be pulled next. Likewise for a
 * member whose return would save a lease.
 */
static void hb_tick_send_due(struct hb_path *path, struct hb_effects *fx,
			     u64 now, u64 late)
{
	bool up = path->peer->state == HB_STATE_UP;
	bool awaited = !up && hb_upcall_is_awaited(path);
	bool standby = !hb_timer_is_here(&path->tx_timer);

	if (up || awaited)
		path->asking_ns = now;
	/* No notifier tells that a device got an alternative name. */
	if (path->state != HB_STATE_UP)
		hb_vrf_follow(path);
	path->protocol->due(path, fx, now, late);
	hb_verdict_schedule(path, now);
	if (fx->path)
		hb_tick_count(path, standby);
	if (unlikely(path->reason == HB_REASON_CARRIER))
		hb_tick_unplugged(path, fx, now);
	/* A dead peer must not cause a broadcast for each heartbeat. */
	if (unlikely(fx->solicit))
		fx->solicit = awaited || hb_tick_is_urgent(path);
}

static void hb_tick_send(struct hb_timer *timer)
{
	hb_tick(container_of(timer, struct hb_path, tx_timer), timer,
		hb_tick_send_due);
}

/* The path has failed. A carrier explains that for the path, but a peer that no
 * path reaches is silent, whatever the reason.
 */
static void hb_tick_silent(struct hb_path *path, struct hb_effects *fx,
			   struct hb_fact *fact)
{
	struct hb_peer *peer = path->peer;
	u64 silence;

	if (path->protocol->is_unproven(path)) {
		hb_step_cut(path, fx, fact->now);
		hb_verdict_schedule(path, fact->now);
		return;
	}
	if (hb_detour_was_told(path)) {
		fact->event = HB_FSM_GOODBYE;
		fact->reason = HB_REASON_DEVICE;
		hb_step_given_up(path, fx, fact);
		return;
	}
	if (path->protocol->spare && path->protocol->spare(path, fx, fact))
		return;
	if (trace_hb_miss_enabled()) {
		silence = fact->now - hb_peer_last(peer)->rx_ns;
		trace_hb_miss(peer->id, hb_report_missed(path, silence),
			      silence);
	}
	hb_path_end(path, fact->now);
	hb_clues_blame(path, &fact->ev.blame);
	if (path->one_way)
		fact->reason = HB_REASON_REMOTE_DEFECT;
	if (!hb_peer_is_heard(peer)) {
		hb_step_blame_carrier(peer, fact);
		hb_maintenance_excuse(peer, fact);
	} else if (!hb_tick_has_carrier(path)) {
		fact->reason = HB_REASON_CARRIER;
	}
	hb_step_lost(peer, fx, fact);
}

static void hb_tick_judge_due(struct hb_path *path, struct hb_effects *fx,
			      u64 now, u64 late)
{
	struct hb_fact fact = {
		.event = HB_FSM_EXPIRED,
		.reason = HB_REASON_TIMEOUT,
		.now = now,
		.path = path,
	};
	u64 end = now;

	if (path->cut_off)
		hb_maintenance_own_device(path, now);
	switch (hb_verdict_due(path, now, &fact.ev)) {
	case HB_VERDICT_WAIT:
		break;
	case HB_VERDICT_EXCUSED:
		end = path->silence.excused_ns;
		fallthrough;
	case HB_VERDICT_STUCK:
		path->stats.stalls++;
		hb_stats_add(path->hn->counters, HB_A_STATS_STALLS);
		fx->flush |= hb_report_stall(path->peer, &fact, end);
		break;
	case HB_VERDICT_SILENT:
		hb_tick_silent(path, fx, &fact);
		break;
	}
}

static void hb_tick_judge(struct hb_timer *timer)
{
	hb_tick(container_of(timer, struct hb_path, detect_timer), timer,
		hb_tick_judge_due);
}

static void hb_tick_absence(struct hb_timer *timer)
{
	struct hb_peer *peer = container_of(timer, struct hb_peer,
					    absence_timer);
	struct hb_effects fx = {};

	spin_lock(&peer->lock);
	hb_maintenance_due(peer, &fx, ktime_get_ns());
	spin_unlock(&peer->lock);
	hb_step_apply(peer, &fx);
}

void hb_tick_init_path(struct hb_path *path)
{
	hb_timer_init(&path->tx_timer, hb_tick_send, path->hn->share);
	path->tx_timer.sends = true;
	hb_batch_count(1);
	hb_timer_init(&path->detect_timer, hb_tick_judge, path->hn->share);
}

void hb_tick_stop_path(struct hb_path *path)
{
	hb_timer_stop(&path->tx_timer);
	hb_timer_stop(&path->detect_timer);
	hb_batch_count(-1);
}

void hb_tick_init_peer(struct hb_peer *peer)
{
	hb_timer_init(&peer->absence_timer, hb_tick_absence, peer->hn->share);
}
