// SPDX-License-Identifier: GPL-2.0
/* The life of a peer and its paths: added, started, changed, stopped. */
#include <linux/rculist.h>
#include <linux/sched.h>
#include <linux/timekeeping.h>

#include "path/clues.h"
#include "path/detect.h"
#include "path/index.h"
#include "peer/detour.h"
#include "peer/engine.h"
#include "peer/gasp.h"
#include "peer/maintenance.h"
#include "peer/tick.h"
#include "peer/vrf.h"
#include "rules/fsm.h"
#include "upcall.h"

/* What to do with a path, under the peer's lock; @arg: a reason, a device or
 * a flag
 */
typedef void hb_engine_fn(struct hb_path *path, struct hb_effects *fx, int arg,
			  u64 now);

/* What the operator decides while the machine goes to sleep holds when it is
 * awake: a heartbeat after the goodbye would begin a session that can only end
 * by timeout.
 */
static bool hb_engine_is_enabled(const struct hb_peer *peer)
{
	return peer->cfg.enabled && !READ_ONCE(peer->hn->asleep);
}

/* While hb cannot follow a unit, for example during a restart of hb-units, a
 * peer goes on. But none leaves admin-down, because the unit may have failed.
 */
static bool hb_engine_is_withdrawn(struct hb_peer *peer)
{
	const struct hb_bfd_cfg *bfd = &peer->cfg.bfd;
	u8 state = HB_SERVICE_STATE_UP;

	if (bfd->service)
		state = hb_upcall_service_state(peer->hn, bfd->service);
	if (state != HB_SERVICE_STATE_UNKNOWN)
		peer->serves = state == HB_SERVICE_STATE_UP;
	else if (peer->state == HB_STATE_ADMIN_DOWN &&
		 hb_engine_is_enabled(peer))
		peer->serves = false;
	return hb_peer_is_withdrawn(peer);
}

/* Why is a peer admin-down after a change with this reason? HB_REASON_NONE if
 * it is not. A peer that was disabled before keeps its reason.
 */
static u8 hb_engine_why_off(struct hb_peer *peer, u8 reason)
{
	bool withdrawn = hb_engine_is_withdrawn(peer);

	lockdep_assert_held(&peer->lock);
	if (hb_engine_is_enabled(peer))
		return withdrawn ? HB_REASON_WITHDRAWN : HB_REASON_NONE;
	if (peer->state == HB_STATE_ADMIN_DOWN &&
	    peer->reason != HB_REASON_WITHDRAWN)
		return peer->reason ?: reason;
	return reason;
}

static void hb_engine_do(struct hb_path *path, hb_engine_fn *fn, int arg)
{
	struct hb_peer *peer = path->peer;
	struct hb_effects fx = {};

	local_bh_disable();
	spin_lock(&peer->lock);
	fn(path, &fx, arg, ktime_get_ns());
	spin_unlock(&peer->lock);
	hb_step_apply(peer, &fx);
	local_bh_enable();
}

/* A node that has left is back when it starts or deletes a peer. */
static void hb_engine_come_back(struct hb_peer *peer, u64 now)
{
	if (!peer->cfg.owner)
		atomic64_cmpxchg(&peer->hn->left_until_ns, U64_MAX, now);
}

/* Under the lock under which the path becomes visible */
static void hb_engine_begin(struct hb_path *path, u64 now)
{
	hb_engine_come_back(path->peer, now);
	path->state = HB_STATE_INIT;
	path->reason = HB_REASON_NONE;
	path->since_ns = now;
	path->protocol->begin(path, now);
}

static void hb_engine_leave(struct hb_path *path, struct hb_effects *fx,
			    int reason, u64 now)
{
	path->protocol->goodbye(path, fx, reason, now);
	hb_path_end(path, now);
}

/* A service can change the peer at any time, so this looks at it again. A peer
 * that a request is adding has no reason yet.
 */
static void hb_engine_rest(struct hb_path *path, struct hb_effects *fx,
			   int unused, u64 now)
{
	const struct hb_peer *peer = path->peer;

	if (peer->state == HB_STATE_ADMIN_DOWN && peer->reason && !peer->dead &&
	    !path->removed)
		hb_engine_leave(path, fx, peer->reason, now);
}

static void hb_engine_rest_all(struct hb_peer *peer)
{
	struct hb_path *path;

	rcu_read_lock();
	list_for_each_entry_rcu(path, &peer->paths, list)
		hb_engine_do(path, hb_engine_rest, 0);
	rcu_read_unlock();
}

/* The state machine decides whether the peer is on; its paths follow. Returns
 * whether it is on.
 */
static bool hb_engine_switch(struct hb_peer *peer, struct hb_effects *fx,
			     u8 reason)
{
	u8 was = peer->state, off = hb_engine_why_off(peer, reason);
	const struct hb_fact fact = {
		.event = off ? HB_FSM_DISABLE : HB_FSM_ENABLE,
		.reason = off ?: reason,
		.now = ktime_get_ns(),
	};
	struct hb_path *path;

	hb_step(peer, fx, &fact);
	if (off) {
		peer->reason = off;
	} else if (was == HB_STATE_ADMIN_DOWN) {
		hb_for_each_path(path, peer)
			hb_engine_begin(path, fact.now);
	}
	return !off;
}

void hb_engine_follow_service(struct hb_peer *peer)
{
	struct hb_effects fx = {};
	bool on = true;

	local_bh_disable();
	spin_lock(&peer->lock);
	if (peer->cfg.bfd.service && !peer->dead &&
	    !READ_ONCE(peer->hn->asleep))
		on = hb_engine_switch(peer, &fx, HB_REASON_WITHDRAWN);
	spin_unlock(&peer->lock);
	if (!on)
		hb_engine_rest_all(peer);
	hb_step_apply(peer, &fx);
	local_bh_enable();
}

void hb_engine_start(struct hb_peer *peer, const struct hb_peer_cfg *cfg)
{
	struct hb_path *path;
	u8 off;

	hb_tick_init_peer(peer);
	local_bh_disable();
	spin_lock(&peer->lock);
	peer->cfg = *cfg;
	off = hb_engine_why_off(peer, HB_REASON_ADMIN);
	peer->state = off ? HB_STATE_ADMIN_DOWN : HB_STATE_INIT;
	peer->reason = off;
	peer->since_ns = ktime_get_ns();
	if (!off) {
		hb_for_each_path(path, peer)
			hb_engine_begin(path, peer->since_ns);
	}
	hb_report_added(peer);
	hb_maintenance_entered(peer, peer->since_ns);
	hb_upcall_peer_changed(peer, false);
	spin_unlock(&peer->lock);
	hb_event_flush(peer->hn);
	local_bh_enable();
	if (off)
		hb_engine_rest_all(peer);
}

static void hb_engine_retime(struct hb_path *path, struct hb_effects *fx,
			     int shorter, u64 now)
{
	u64 allowed;

	/* On a route that may be another one now */
	path->reached = false;
	path->protocol->retime(path, fx, shorter, now);
	/* A deadline that the new settings have put in the past is now. */
	allowed = hb_detect_allowed_ns(path);
	if (!path->draining && now - path->silence.observed_ns > allowed)
		path->silence.observed_ns = now - allowed;
	hb_verdict_schedule(path, now);
}

void hb_engine_configure(struct hb_peer *peer, const struct hb_peer_cfg *cfg,
			 u8 reason)
{
	struct hb_effects fx = {};
	struct hb_path *path;
	bool shorter, on;

	lockdep_assert_held(&peer->hn->lock);
	local_bh_disable();
	spin_lock(&peer->lock);
	shorter = cfg->policy.interval_us < peer->cfg.policy.interval_us;
	/* Heartbeats that nobody learned from are no gap. */
	if (cfg->policy.detect != peer->cfg.policy.detect) {
		hb_for_each_path(path, peer)
			hb_est_session(&path->est);
	}
	peer->cfg = *cfg;
	on = hb_engine_switch(peer, &fx, reason);
	hb_maintenance_entered(peer, ktime_get_ns());
	spin_unlock(&peer->lock);
	hb_step_apply(peer, &fx);
	local_bh_enable();
	if (!on) {
		hb_engine_rest_all(peer);
		return;
	}
	hb_for_each_path(path, peer)
		hb_engine_do(path, hb_engine_retime, shorter);
}

void hb_engine_add_path(struct hb_peer *peer, struct hb_path *path)
{
	struct hb_path *next;

	lockdep_assert_held(&peer->hn->lock);
	hb_tick_init_path(path);
	spin_lock_bh(&peer->lock);
	hb_for_each_path(next, peer) {
		if (next->index > path->index)
			break;
	}
	list_add_tail_rcu(&path->list, &next->list);
	peer->npaths++;
	hb_index_add(path);
	hb_vrf_follow(path);
	if (peer->state != HB_STATE_ADMIN_DOWN)
		hb_engine_begin(path, ktime_get_ns());
	hb_upcall_path_changed(peer);
	spin_unlock_bh(&peer->lock);
	hb_engine_do(path, hb_engine_rest, 0);
}

void hb_engine_move_path(struct hb_path *path, const struct hb_addr *to,
			 const struct hb_local *local)
{
	struct hb_addr addr;

	spin_lock_bh(&path->peer->lock);
	addr = *to;
	/* A path that begins to roam keeps its address until a heartbeat. */
	if (!to->family) {
		addr = path->route.to;
		addr.ifindex = max(addr.ifindex, 0);
		path->rx_elsewhere = false;
	}
	if (path->roams)
		hb_route_hold_source(&path->route, &local->v6);
	path->roams = !to->family;
	/* The device may have been renamed, see hb_route_follow(). */
	if (*local->dev && !strcmp(local->dev, path->route.local.dev))
		addr.ifindex = path->route.to.ifindex;
	hb_route_lead(&path->route, &addr, local);
	hb_vrf_follow(path);
	hb_clues_moved(path);
	path->reached = false;
	spin_unlock_bh(&path->peer->lock);
	hb_vrf_tidy(path->hn);
}

static void hb_engine_report(struct hb_path *path, struct hb_effects *fx,
			     int reason, u64 now)
{
	hb_report_address(path, reason, now);
	fx->flush = true;
}

void hb_engine_report_address(struct hb_path *path, u8 reason)
{
	hb_engine_do(path, hb_engine_report, reason);
}

void hb_engine_follow(struct hb_path *path)
{
	spin_lock(&path->peer->lock);
	hb_vrf_follow(path);
	spin_unlock(&path->peer->lock);
}

/* If no other path is heard, the next one answers for the silence of the peer
 * from now on.
 */
static void hb_engine_remove_path(struct hb_path *path, struct hb_effects *fx,
				  int reason, u64 now)
{
	struct hb_peer *peer = path->peer;
	bool watched = path->watched;

	hb_step_pass_on(path);
	hb_engine_leave(path, fx, reason, now);
	list_del_rcu(&path->list);
	peer->npaths--;
	path->removed = true;
	hb_upcall_path_changed(peer);
	if (watched && !hb_peer_is_heard(peer))
		hb_verdict_watch(hb_peer_last(peer), now);
}

static void hb_engine_stop_path(struct hb_path *path)
{
	hb_gasp_drop(path);
	hb_vrf_tidy(path->hn);
	hb_tick_stop_path(path);
}

void hb_engine_del_path(struct hb_path *path)
{
	lockdep_assert_held(&path->hn->lock);
	hb_engine_do(path, hb_engine_remove_path, HB_REASON_PATH_DELETED);
	hb_engine_stop_path(path);
	hb_path_free(path);
}

static bool hb_engine_is_used(const struct hb_path *path)
{
	return !path->removed && !path->peer->dead &&
	       path->peer->state != HB_STATE_ADMIN_DOWN;
}

static void hb_engine_fail_path(struct hb_path *path, struct hb_effects *fx,
				int reason, u64 now)
{
	const struct hb_fact fact = {
		.reason = reason, .now = now, .path = path,
	};

	if (hb_engine_is_used(path) && path->state == HB_STATE_UP)
		hb_step_path(path->peer, fx, &fact, HB_STATE_DOWN);
}

static void hb_engine_cut_device(struct hb_path *path, struct hb_effects *fx,
				 int ifindex, u64 now)
{
	if (!hb_engine_is_used(path) || hb_detour_begin(path, fx, now))
		return;
	hb_step_cut(path, fx, now);
	path->hushed = ifindex;
}

void hb_engine_hush(struct hb_path *path, int ifindex)
{
	hb_engine_do(path, hb_engine_cut_device, ifindex);
}

/* IPv6 addresses go with their device, of which a native peer was warned. */
static void hb_engine_cut_address(struct hb_path *path, struct hb_effects *fx,
				  int unused, u64 now)
{
	if (!hb_engine_is_used(path) ||
	    (!hb_path_is_bfd(path) && hb_detour_is_unproven(path)))
		return;
	hb_step_cut(path, fx, now);
}

void hb_engine_lose_address(struct hb_path *path)
{
	hb_engine_do(path, hb_engine_cut_address, 0);
}

static void hb_engine_unhush_path(struct hb_path *path, struct hb_effects *fx,
				  int ifindex, u64 now)
{
	path->protocol->rerouted(path, now);
	if (path->hushed != ifindex)
		return;
	path->hushed = 0;
	path->silence.observed_ns = now;
}

void hb_engine_unhush(struct hb_path *path, int ifindex)
{
	hb_engine_do(path, hb_engine_unhush_path, ifindex);
}

/* If the peer is still silent, there is another reason now. */
static void hb_engine_regain_carrier(struct hb_path *path,
				     struct hb_effects *fx, int unused, u64 now)
{
	if (path->reason == HB_REASON_CARRIER)
		path->reason = HB_REASON_TIMEOUT;
	if (hb_engine_is_used(path))
		path->protocol->wake(path, now);
}

void hb_engine_set_carrier(struct hb_path *path, bool carrier)
{
	if (carrier)
		hb_engine_do(path, hb_engine_regain_carrier, 0);
	else
		hb_engine_do(path, hb_engine_fail_path, HB_REASON_CARRIER);
}

/* These are the last events of the peer and of its services. */
static void hb_engine_end(struct hb_peer *peer)
{
	struct hb_effects fx = { .flush = true };
	u64 now;

	local_bh_disable();
	spin_lock(&peer->lock);
	now = ktime_get_ns();
	peer->dead = true;
	hb_engine_come_back(peer, now);
	hb_report_removed(peer, now);
	hb_upcall_life_ended(peer, &fx, now);
	hb_upcall_peer_changed(peer, false);
	spin_unlock(&peer->lock);
	hb_step_apply(peer, &fx);
	local_bh_enable();
}

void hb_engine_del(struct hb_peer *peer, u8 reason)
{
	struct hb_path *path;

	hb_peer_del(peer);
	hb_engine_end(peer);
	hb_for_each_path(path, peer) {
		hb_engine_do(path, hb_engine_leave, reason);
		hb_engine_stop_path(path);
	}
	hb_timer_stop(&peer->absence_timer);
	hb_peer_free(peer);
}

void hb_engine_del_all(struct hb_net *hn, u8 reason)
{
	struct hb_peer *peer;
	unsigned long i;

	lockdep_assert_held(&hn->lock);
	xa_for_each(&hn->index, i, peer) {
		hb_engine_del(peer, reason);
		cond_resched();
	}
}
