// SPDX-License-Identifier: GPL-2.0
/* One step of a peer: facts come in, effects are noted under the peer's lock
 * and carried out without the lock.
 */
#include <linux/slab.h>

#include "path/clues.h"
#include "path/tx.h"
#include "peer/maintenance.h"
#include "peer/step.h"
#include "rules/fsm.h"
#include "upcall.h"

noinline void hb_step_unsent(struct hb_peer *peer, struct hb_path *path,
			     enum hb_tx_result result)
{
	static const u8 counters[] = {
		[HB_TX_FAILED] = HB_A_STATS_TX_ERRORS,
		[HB_TX_REFUSED] = HB_A_STATS_TX_REFUSED,
		[HB_TX_DROPPED] = HB_A_STATS_TX_DROPPED,
		[HB_TX_GATED] = HB_A_STATS_TX_ERRORS,
	};
	u64 now;

	hb_stats_add(peer->hn->counters, counters[result]);
	spin_lock(&peer->lock);
	now = ktime_get_ns();
	if (result == HB_TX_FAILED) {
		path->stats.tx_errors++;
		/* Nobody was asked, so the path has no reason to slow down. */
		path->asking_ns = now;
	} else if (result == HB_TX_GATED) {
		path->stats.tx_errors++;
		hb_clues_gated(path, now);
	} else {
		hb_clues_unsent(path, result == HB_TX_REFUSED, now);
	}
	spin_unlock(&peer->lock);
}

static noinline void hb_step_set_refused(struct hb_peer *peer,
					 struct hb_path *path, bool refused)
{
	spin_lock(&peer->lock);
	WRITE_ONCE(path->refused, refused);
	spin_unlock(&peer->lock);
	hb_upcall_path_changed(peer);
}

void hb_step_transmit(struct hb_peer *peer, struct hb_effects *fx)
{
	enum hb_tx_result result, worst = HB_TX_SENT;
	unsigned int times = 1 + fx->again;
	struct sk_buff *skb;
	bool refused;

	rcu_read_lock();
	while (times--) {
		skb = fx->path->protocol->write(fx);
		result = skb ? hb_tx_send(fx, skb) : HB_TX_FAILED;
		worst = worst ?: result;
	}
	if (worst)
		hb_step_unsent(peer, fx->path, worst);
	refused = worst == HB_TX_REFUSED;
	if (unlikely(READ_ONCE(fx->path->refused) != refused))
		hb_step_set_refused(peer, fx->path, refused);
	rcu_read_unlock();
	if (unlikely(fx->letter))
		kfree(fx->letter);
}

static u64 hb_step_hold_ns(const struct hb_peer *peer)
{
	return (u64)peer->cfg.hold_up_us * NSEC_PER_USEC;
}

u64 hb_step_held_ns(const struct hb_peer *peer, u64 now)
{
	if (peer->state != HB_STATE_DOWN || !hb_peer_is_heard(peer))
		return 0;
	return hb_damping_left_ns(&peer->damping, hb_step_hold_ns(peer), now);
}

/* What an event means to a peer that may be damped. A peer in state down sends
 * heartbeats only if it is held.
 */
static u8 hb_step_damp(struct hb_peer *peer, u8 event, u64 now)
{
	u64 hold = hb_step_hold_ns(peer);

	if (peer->state != HB_STATE_DOWN)
		return event;
	switch (event) {
	case HB_FSM_SESSION:
	case HB_FSM_RESTART:
		if (!hold)
			return event;
		/* A session on a second path does not hold the peer longer. */
		if (hb_peer_is_heard(peer))
			break;
		hb_damping_hold(&peer->damping, now);
		return HB_FSM_HOLD;
	case HB_FSM_BEAT:
		break;
	default:
		return event;
	}
	return hb_damping_left_ns(&peer->damping, hold, now) ? HB_FSM_BEAT :
							       HB_FSM_RELEASE;
}

/* Going up needs no reason, unless an operator gave one. */
static void hb_step_enter(struct hb_peer *peer, struct hb_effects *fx,
			  const struct hb_fact *fact, u8 state)
{
	u8 from = peer->state, shown = hb_peer_shown_state(peer);

	peer->state = state;
	peer->absent_ns = 0;
	peer->reason = state == HB_STATE_UP ? HB_REASON_NONE : fact->reason;
	peer->since_ns = fact->now;
	peer->ups += state == HB_STATE_UP;
	peer->downs += state == HB_STATE_DOWN && shown != HB_STATE_DOWN;
	peer->returned = false;
	hb_report_state(peer, fact, shown);
	if (from == HB_STATE_UP && state == HB_STATE_DOWN)
		hb_damping_died(&peer->damping, hb_step_hold_ns(peer),
				fact->now);
	else if (from == HB_STATE_DOWN && state == HB_STATE_UP)
		hb_damping_back(&peer->damping, fact->now);
	hb_maintenance_entered(peer, fact->now);
	fx->flush = true;
}

static void hb_step_end(struct hb_peer *peer, u64 now)
{
	struct hb_path *path;

	hb_for_each_path(path, peer) {
		hb_path_fail(path, peer->reason, now);
		/* A late answer must not bring back a peer that has left. */
		if (!hb_peer_fell_silent(peer) && path->protocol->forget)
			path->protocol->forget(path);
	}
}

void hb_step(struct hb_peer *peer, struct hb_effects *fx,
	     const struct hb_fact *fact)
{
	struct hb_fsm_step step;
	u8 event;

	lockdep_assert_held(&peer->lock);
	/* It did die, so its return is no mistake, even if that is held up. */
	if (fact->event == HB_FSM_RESTART)
		peer->returned = true;
	/* A new session of the same life proves a verdict wrong as well as the
	 * old one does: after an outage of both directions both sides have
	 * ended the old one.
	 */
	if (fact->event == HB_FSM_SESSION)
		fx->flush |= hb_report_mistake(peer, fact);
	do {
		event = hb_step_damp(peer, fact->event, fact->now);
		step = hb_fsm_step(peer->state, event);
		if (step.act & HB_ACT_REPORT)
			hb_step_enter(peer, fx, fact, step.state);
		if (step.act & HB_ACT_MISTAKE)
			fx->flush |= hb_report_mistake(peer, fact);
		if (step.act & HB_ACT_END)
			hb_step_end(peer, fact->now);
	} while (step.act & HB_ACT_AGAIN);
	if (fact->event == HB_FSM_EXPIRED)
		peer->strict_verdict = fact->ev.strict;
	if (fact->event != HB_FSM_BEAT)
		hb_upcall_peer_changed(peer, fact->event == HB_FSM_EXPIRED);
}

void hb_step_blame_carrier(struct hb_peer *peer, struct hb_fact *fact)
{
	struct hb_path *path;

	hb_for_each_path(path, peer) {
		if (!hb_tx_is_unplugged(path))
			return;
	}
	fact->ev.blame.most = HB_BLAME_LOCAL;
}

void hb_step_path(struct hb_peer *peer, struct hb_effects *fx,
		  const struct hb_fact *fact, u8 state)
{
	struct hb_path *path = fact->path;
	u8 from = path->state;

	if (from == state)
		return;
	path->state = state;
	path->reason = state == HB_STATE_UP ? HB_REASON_NONE : fact->reason;
	path->since_ns = fact->now;
	if (peer->state != HB_STATE_UP || peer->since_ns == fact->now)
		return;
	hb_report_path(fact, from);
	hb_upcall_path_changed(peer);
	fx->flush = true;
}

void hb_step_lost(struct hb_peer *peer, struct hb_effects *fx,
		  const struct hb_fact *fact)
{
	if (!hb_peer_is_heard(peer))
		hb_step(peer, fx, fact);
	hb_step_path(peer, fx, fact, HB_STATE_DOWN);
}

void hb_step_given_up(struct hb_path *path, struct hb_effects *fx,
		      const struct hb_fact *fact)
{
	hb_step_pass_on(path);
	hb_path_end(path, fact->now);
	hb_step_lost(path->peer, fx, fact);
}

void hb_step_cut(struct hb_path *path, struct hb_effects *fx, u64 now)
{
	const struct hb_fact fact = {
		.reason = HB_REASON_DEVICE, .now = now, .path = path,
	};
	bool watched = path->watched;

	path->protocol->goodbye(path, fx, HB_REASON_DEVICE, now);
	if (path->state == HB_STATE_UP)
		hb_step_path(path->peer, fx, &fact, HB_STATE_DOWN);
	hb_step_pass_on(path);
	/* Only the last path still answers for the peer's silence. */
	path->watched = false;
	path->watched = watched && !hb_peer_is_heard(path->peer);
}

void hb_step_pass_on(const struct hb_path *path)
{
	struct hb_path *other;

	hb_for_each_path(other, path->peer) {
		struct hb_silence *s = &other->silence;

		s->observed_ns = max(s->observed_ns, path->rx_ns);
		/* Earlier stalls excuse nothing. */
		s->excused_ns = max(s->excused_ns, path->rx_ns);
	}
}
