// SPDX-License-Identifier: GPL-2.0
/* What an authentic packet of a peer does. */
#include <linux/timekeeping.h>

#include "cpu/stall.h"
#include "node/trace.h"
#include "path/beat.h"
#include "path/clues.h"
#include "path/detect.h"
#include "path/pace.h"
#include "peer/detour.h"
#include "peer/gasp.h"
#include "peer/life.h"
#include "peer/maintenance.h"
#include "peer/rx.h"
#include "rules/fsm.h"
#include "upcall.h"

static void hb_hear_learn(struct hb_path *path, const struct hb_pdu *pdu,
			  u64 now)
{
	struct hb_remote was = path->remote;

	path->remote = (struct hb_remote) {
		.interval_us = pdu->interval_us,
		.min_rx_us = pdu->min_rx_us,
		.stalled_us = pdu->stalled_us,
		.heard_seq = pdu->heard_seq,
		.multiplier = pdu->multiplier,
		.defect = pdu->flags & HB_WIRE_F_DEFECT,
	};
	path->peer->remote_maintenance_ns = hb_maintenance_told(pdu, now);
	/* Another heartbeat of ours has arrived there. RFC 4861, section 7.3.1,
	 * wants to hear of this forward progress. Without it the kernel probes
	 * the neighbour every minute or so, and three lost probes cut the path.
	 */
	path->reached |= pdu->heard_seq && pdu->heard_seq != was.heard_seq;
	hb_pace_retime(path, now);
	/* The peer judges by the last interval that it was told. */
	if (unlikely(path->remote.min_rx_us < was.min_rx_us) &&
	    hb_path_announced_us(path) < path->announced_us)
		hb_pace_soon(path, now);
	if (path->remote.interval_us != was.interval_us ||
	    path->remote.stalled_us != was.stalled_us)
		hb_verdict_schedule(path, now);
}

/* How late this CPU is with its timers, which come after the receive softirq,
 * or how late it was since the last heartbeat
 */
static u64 hb_hear_local_ns(const struct hb_path *path, u64 now)
{
	struct hb_stall stall;

	hb_stall_since(smp_processor_id(), path->rx_ns,
		       hb_detect_guard_ns(path), &stall);
	return max(stall.len_ns, hb_timer_late_ns(now));
}

static bool hb_hear_is_late(const struct hb_path *path,
			    const struct hb_pdu *pdu, u64 now)
{
	return path->rx_ns &&
	       hb_blame_late(now - path->rx_ns,
			     (u64)pdu->interval_us * NSEC_PER_USEC);
}

/* Where was the time since the last heartbeat spent? */
static struct hb_parts hb_hear_blame(const struct hb_path *path,
				     const struct hb_pdu *pdu, u64 now)
{
	struct hb_gap gap = {
		.rx_ns = now - path->rx_ns,
		.tx_ns = hb_blame_sent_ns(path->rx_sent_us, pdu->sent_us),
		/* A peer that was deleted and added again counts from 1. */
		.lost = pdu->seq > path->rx_seq ?
			pdu->seq - path->rx_seq - 1 : 0,
		.interval_ns = (u64)pdu->interval_us * NSEC_PER_USEC,
		.local_ns = hb_hear_local_ns(path, now),
	};

	/* A peer that got no answer for long has asked only once a second. */
	if (gap.tx_ns > HB_PACE_EAGER_NS &&
	    gap.lost * gap.interval_ns >= HB_PACE_EAGER_NS)
		gap.interval_ns = max_t(u64, gap.interval_ns, HB_PACE_SLOW_NS);
	return hb_blame_gap(&gap);
}

/* The caller knows how late it is. */
static struct hb_late_beat hb_hear_late_beat(const struct hb_path *path,
					     const struct hb_pdu *pdu, u64 now)
{
	u64 local = hb_hear_local_ns(path, now), lost = 0;
	u64 last = path->rx_seq;
	struct hb_late_beat beat = {
		.now = now,
		.interval_ns = (u64)pdu->interval_us * NSEC_PER_USEC,
		.told_ns = (u64)pdu->stalled_us * NSEC_PER_USEC,
	};

	if (hb_stall_is_guarded() && local > hb_detect_guard_ns(path))
		beat.local_ns = local;
	/* Until the peer hears this session, its questions take numbers too. */
	if (path->ask_seq > last)
		last += path->asks;
	if (pdu->seq > last)
		lost = min_t(u64, pdu->seq - last - 1, U16_MAX);
	beat.lost_ns = lost * beat.interval_ns;
	return beat;
}

static void hb_hear_note_pause(struct hb_path *path, const struct hb_pdu *pdu,
			       u64 now)
{
	struct hb_late_beat beat = hb_hear_late_beat(path, pdu, now);

	beat.late_ns = now - path->rx_ns - beat.interval_ns;
	hb_silence_learn(&path->silence, &beat, hb_detect_fixed_ns(path));
}

/* Of the time without a session, only the peer's part can be its pause. */
static void hb_hear_note_return(struct hb_path *path, const struct hb_pdu *pdu,
				const struct hb_parts *blame, u64 now)
{
	struct hb_late_beat beat = hb_hear_late_beat(path, pdu, now);

	beat.late_ns = blame->peer_ns;
	beat.first = true;
	hb_silence_learn(&path->silence, &beat, hb_detect_fixed_ns(path));
}

static void hb_hear_note_late(struct hb_path *path, const struct hb_pdu *pdu,
			      u64 now)
{
	struct hb_parts blame;

	if (!hb_hear_is_late(path, pdu, now))
		return;
	hb_hear_note_pause(path, pdu, now);
	blame = hb_hear_blame(path, pdu, now);
	if (blame.most)
		path->lateness.count[blame.most - 1]++;
	path->lateness.last = blame;
	trace_hb_late(path->peer_id, &blame);
}

static void hb_hear_measure_gap(struct hb_path *path, u64 lost, u64 now)
{
	u64 gap = now - path->rx_ns;
	u32 *burst;

	hb_hist_add(&path->stats.gap, gap);
	if (!lost)
		return;
	path->stats.lost += lost;
	hb_path_note_loss(&path->stats);
	burst = &path->stats.burst[min_t(u64, lost, HB_BURST_MAX) - 1];
	*burst += *burst < U32_MAX;
	trace_hb_miss(path->peer_id, lost, gap);
}

/* The peer says which of our packets it heard, and how many microseconds ago.
 * So the round-trip time needs no common clock.
 */
static void hb_hear_measure_rtt(struct hb_path *path, const struct hb_pdu *pdu,
				u64 now)
{
	u64 hold = (u64)pdu->hold_us * NSEC_PER_USEC;
	u64 sent;

	if (pdu->hold_us == HB_WIRE_HOLD_NONE ||
	    pdu->heard_seq > path->tx_seq ||
	    pdu->heard_seq + HB_TX_TIMES <= path->tx_seq)
		return;
	sent = path->tx_times[pdu->heard_seq % HB_TX_TIMES];
	if (sent + hold < now)
		path->rtt_ns = now - sent - hold;
}

static void hb_hear_set_one_way(struct hb_path *path, struct hb_effects *fx,
				bool one_way, u64 now)
{
	const struct hb_fact fact = { .now = now, .path = path };

	path->one_way = one_way;
	hb_report_one_way(path->peer, &fact);
	hb_upcall_path_changed(path->peer);
	fx->flush = true;
}

static struct hb_arrival hb_hear_arrival(const struct hb_path *path,
					 const struct hb_pdu *pdu, u64 now)
{
	return (struct hb_arrival) {
		.now = now,
		.rx_ns = now - path->rx_ns,
		.tx_ns = hb_blame_sent_ns(path->rx_sent_us, pdu->sent_us),
		.interval_ns = (u64)pdu->interval_us * NSEC_PER_USEC,
		.detect_ns = hb_detect_ns(path),
	};
}

static noinline void hb_hear_patiently(struct hb_path *path,
				       const struct hb_pdu *pdu, u64 now)
{
	struct hb_arrival beat = hb_hear_arrival(path, pdu, now);

	/* A stall of this node is no queue. */
	beat.rx_ns -= min(beat.rx_ns, hb_hear_local_ns(path, now));
	hb_patience_hear(&path->clues->patience, &beat,
			 path->state != HB_STATE_UP);
}

/* A heartbeat of the session that a verdict has ended */
static void hb_hear_too_late(struct hb_path *path, const struct hb_pdu *pdu,
			     u64 now)
{
	struct hb_arrival beat = hb_hear_arrival(path, pdu, now);

	/* The sender's clock wraps, but its numbers do not. */
	if (pdu->type == HB_WIRE_BEAT && hb_peer_fell_silent(path->peer) &&
	    pdu->seq - path->rx_seq <= U8_MAX &&
	    beat.tx_ns < path->peer->since_ns - path->rx_ns)
		hb_clues_too_late(path, &beat);
}

static void hb_hear_take_life(struct hb_path *path, struct hb_effects *fx,
			      const struct hb_pdu *pdu, u64 now)
{
	/* A goodbye is no heartbeat: it was made at any time, with any number.
	 */
	if (pdu->type != HB_WIRE_BEAT)
		return;
	if (path->policy->detect == HB_DETECT_ADAPTIVE) {
		const bool calm = hb_hear_local_ns(path, now) <=
				  hb_detect_guard_ns(path);

		hb_detect_learn(path, pdu, now,
				calm && path->peer->state == HB_STATE_UP);
	}
	if (unlikely(path->clues && path->clues->patience.extra_ns))
		hb_hear_patiently(path, pdu, now);
	path->rx_seq = pdu->seq;
	path->rx_sent_us = pdu->sent_us;
	path->asks = 0;
	hb_life_take(path, fx, now);
	if (path->one_way)
		hb_hear_set_one_way(path, fx, false, now);
	hb_hear_measure_rtt(path, pdu, now);
	hb_hear_learn(path, pdu, now);
	hb_upcall_heard_beat(path, fx, pdu, now);
	if (path->policy->detect == HB_DETECT_ADAPTIVE)
		hb_verdict_schedule(path, now);
}

/* A peer that goes on asking, though we send to it in a session, does not hear
 * us. Its number and incarnation tell a question from a replayed one of before
 * the last heartbeat. Those of the first round trip may have crossed our
 * answer.
 */
static void hb_hear_note_ask(struct hb_path *path, struct hb_effects *fx,
			     const struct hb_pdu *pdu, u64 now)
{
	if (pdu->incarnation != path->peer->incarnation ||
	    pdu->seq <= max(path->rx_seq, path->ask_seq))
		return;
	path->ask_seq = pdu->seq;
	hb_upcall_heard_question(path, pdu);
	path->remote.defect = pdu->flags & HB_WIRE_F_DEFECT;
	if (!path->asks)
		path->asked_ns = now;
	path->asks += path->asks < U8_MAX;
	if (path->asks > 2 && now - path->asked_ns >= path->rtt_ns &&
	    hb_session_live(&path->session) && !path->one_way)
		hb_hear_set_one_way(path, fx, true, now);
}

static int hb_hear_asked(struct hb_path *path, struct hb_effects *fx,
			 const struct hb_pdu *pdu, u64 now)
{
	struct hb_net *hn = path->hn;

	if (pdu->type != HB_WIRE_BEAT)
		return HB_A_STATS_RX_DROP_ECHO;
	/* The peer may take the warning for a goodbye, and ask again. */
	if (path->detour_seq == HB_DETOUR_SOON)
		return HB_A_STATS_RX_DROP_ENDED;
	hb_stats_add(hn->counters, HB_A_STATS_RX_ASKS);
	hb_hear_note_ask(path, fx, pdu, now);
	if (pdu->incarnation != path->peer->incarnation &&
	    hb_peer_is_heard(path->peer))
		hb_clues_other_life(path, pdu, hb_peer_last(path->peer)->rx_ns,
				    now);
	if (!hb_beat_may_answer(path, now))
		return HB_A_STATS_RX_DROP_ANSWER_LIMIT;
	hb_beat_send(path, fx, HB_WIRE_BEAT, now);
	/* With this answer, the peer trusts our services again. But an unproven
	 * address gets no more bytes than it has sent.
	 */
	if (!fx->elsewhere)
		hb_upcall_beat_noted(path, fx, now);
	/* What we heard in another session acknowledges nothing. */
	if (pdu->session != path->session.theirs) {
		fx->pdu.heard_seq = 0;
		fx->pdu.hold_us = HB_WIRE_HOLD_NONE;
	}
	fx->pdu.session = hb_session_answer(&path->session, pdu->session);
	fx->pdu.echo = pdu->session;
	fx->pdu.ended = 0;
	hb_stats_add(hn->counters, HB_A_STATS_TX_ANSWERS);
	return 0;
}

/* These concern one path. All other goodbyes concern the whole node. */
static bool hb_hear_is_of_path(const struct hb_pdu *pdu)
{
	return pdu->reason == HB_REASON_DEVICE ||
	       pdu->reason == HB_REASON_PATH_DELETED;
}

static void hb_hear_goodbye(struct hb_path *path, struct hb_effects *fx,
			    const struct hb_pdu *pdu, bool live, u64 now)
{
	struct hb_fact fact = {
		.event = pdu->reason == HB_REASON_PANIC ? HB_FSM_PANIC :
							  HB_FSM_GOODBYE,
		.reason = pdu->reason ?: HB_REASON_GOODBYE,
		.now = now,
		.path = path,
	};

	hb_stats_add(path->hn->counters, HB_A_STATS_RX_GOODBYES);
	hb_upcall_heard_goodbye(path, pdu);
	/* A claim ends with the goodbye. A gasp is made in advance, so it
	 * knows of no maintenance.
	 */
	if (!hb_hear_is_of_path(pdu) && fact.event != HB_FSM_PANIC)
		path->peer->remote_maintenance_ns =
			hb_maintenance_told(pdu, now);
	if (!hb_hear_is_of_path(pdu))
		hb_step(path->peer, fx, &fact);
	else if (live && pdu->flags & HB_WIRE_F_DETOUR)
		path->warned_ns = now;
	else
		hb_step_given_up(path, fx, &fact);
}

static void hb_hear_lived(struct hb_path *path, struct hb_effects *fx,
			  const struct hb_pdu *pdu, u8 event, u64 now)
{
	struct hb_fact fact = {
		.event = event,
		.reason = HB_REASON_RESTART,
		.now = now,
		.path = path,
	};

	if (pdu->type == HB_WIRE_GOODBYE) {
		hb_hear_goodbye(path, fx, pdu, event == HB_FSM_BEAT, now);
		return;
	}
	/* Either one proves a verdict wrong, whichever comes first. */
	if ((event == HB_FSM_RETURN || event == HB_FSM_SESSION) &&
	    hb_hear_is_late(path, pdu, now))
		fact.ev.blame = hb_hear_blame(path, pdu, now);
	if (event == HB_FSM_SESSION && path->rx_ns)
		hb_hear_note_return(path, pdu, &fact.ev.blame, now);
	if (event == HB_FSM_RETURN || event == HB_FSM_SESSION)
		hb_clues_blame(path, &fact.ev.blame);
	hb_maintenance_excuse(path->peer, &fact);
	hb_step(path->peer, fx, &fact);
}

/* A new life of the peer ends what the old life had on other paths. A packet of
 * the old life that comes late must not begin a session there.
 */
static void hb_hear_forget_life(struct hb_path *but, u64 now)
{
	struct hb_path *path;

	hb_for_each_path(path, but->peer) {
		path->watched = false;
		hb_clues_new_life(path, but->peer->former);
		if (path == but)
			continue;
		hb_path_fail(path, HB_REASON_RESTART, now);
		hb_session_forget(&path->session);
	}
}

static void hb_hear_new_session(struct hb_path *path, struct hb_effects *fx,
				const struct hb_pdu *pdu, u64 now)
{
	u8 event = HB_FSM_SESSION;

	if (path->peer->incarnation != pdu->incarnation) {
		event = HB_FSM_RESTART;
		/* A life that has ended does not come back. */
		if (pdu->incarnation && pdu->incarnation == path->peer->former)
			hb_clues_twin(path, now);
		path->peer->former = path->peer->incarnation;
		hb_hear_forget_life(path, now);
		hb_upcall_life_ended(path->peer, fx, now);
	}
	path->peer->incarnation = pdu->incarnation;
	path->knows_pauses = pdu->flags & HB_WIRE_F_PAUSES;
	hb_clues_session(path);
	path->cut_off = false;
	path->detour_seq = 0;
	path->warned_ns = 0;
	path->ask_seq = 0;
	path->rivalry = 0;
	hb_upcall_session_began(path);
	hb_hear_lived(path, fx, pdu, event, now);
	if (pdu->type != HB_WIRE_BEAT)
		return;
	hb_verdict_watch(path, now);
	/* The peer judges this node from now on. */
	hb_timer_arm(&path->tx_timer, now);
	hb_gasp_stale(path->peer);
	hb_hear_take_life(path, fx, pdu, now);
	/* The peer may answer with a number of its last session. */
	path->remote.heard_seq = 0;
}

static int hb_hear_judge(struct hb_path *path, struct hb_effects *fx,
			 const struct hb_pdu *pdu, u64 now)
{
	u64 last = path->session.rx_seq;

	/* The step comes first: it reports by what was known before. */
	switch (hb_session_hear(&path->session, pdu)) {
	case HB_HEARD_LIFE:
		if (pdu->type == HB_WIRE_BEAT) {
			hb_hear_measure_gap(path, pdu->seq - last - 1, now);
			hb_hear_note_late(path, pdu, now);
		}
		/* A heartbeat only changes the state of a peer that is held. */
		if (pdu->type != HB_WIRE_BEAT ||
		    path->peer->state == HB_STATE_DOWN)
			hb_hear_lived(path, fx, pdu, HB_FSM_BEAT, now);
		hb_hear_take_life(path, fx, pdu, now);
		return 0;
	case HB_HEARD_NEW:
		hb_hear_new_session(path, fx, pdu, now);
		return 0;
	case HB_HEARD_ASK:
		return hb_hear_asked(path, fx, pdu, now);
	case HB_HEARD_ENDED:
		/* Late words of an old session say nothing about a new session,
		 * on whatever path.
		 */
		if (hb_peer_is_heard(path->peer))
			return HB_A_STATS_RX_DROP_ENDED;
		hb_hear_lived(path, fx, pdu, HB_FSM_RETURN, now);
		hb_hear_too_late(path, pdu, now);
		/* The peer is back, and a lease has no time to lose. */
		if (hb_upcall_is_awaited(path))
			hb_pace_soon(path, now);
		return HB_A_STATS_RX_DROP_ENDED;
	case HB_HEARD_BAD_ECHO:
		return HB_A_STATS_RX_DROP_ECHO;
	case HB_HEARD_BAD_SESSION:
		return HB_A_STATS_RX_DROP_SESSION;
	case HB_HEARD_REPLAY:
		break;
	}
	return HB_A_STATS_RX_DROP_REPLAY;
}

int hb_hear(struct hb_path *path, struct hb_effects *fx,
	    const struct hb_pdu *pdu)
{
	struct hb_peer *peer = path->peer;
	u64 now;

	lockdep_assert_held(&peer->lock);
	trace_hb_rx(peer->id, pdu->seq, pdu->session, pdu->echo);
	if (peer->dead)
		return HB_A_STATS_RX_DROP_PEER;
	if (peer->state == HB_STATE_ADMIN_DOWN)
		return HB_A_STATS_RX_DROP_ADMIN;
	if (path->hushed)
		return HB_A_STATS_RX_DROP_ENDED;
	now = ktime_get_ns();
	if (!hb_session_live(&path->session)) {
		if (hb_path_is_parting(path))
			return HB_A_STATS_RX_DROP_ENDED;
		hb_pace_wake(path, now);
	}
	return hb_hear_judge(path, fx, pdu, now);
}
