// SPDX-License-Identifier: GPL-2.0
/* What this node says to a peer in hb's own protocol. */
#include <linux/math64.h>
#include <linux/random.h>

#include "path/beat.h"
#include "path/detect.h"
#include "upcall.h"

/* With a short round trip, the peer has acknowledged all but the last packet.
 */
#define HB_UNHEARD		2
/* A CPU that sends a heartbeat more than HB_BEHIND_NS late has other timers
 * waiting, perhaps verdicts. A lookup of the route would delay them further, so
 * only one in HB_BEHIND_LOOKS of such heartbeats gets one.
 */
#define HB_BEHIND_NS		(200 * NSEC_PER_USEC)
#define HB_BEHIND_LOOKS		8
/* With so many peers, a node's own questions can be what keeps its CPU busy. */
#define HB_MANY_PEERS		100
/* A roaming peer is asked at its last address for so long after its session. */
#define HB_ROAM_ASK_NS		(30ULL * NSEC_PER_SEC)

static u32 hb_beat_hold_us(const struct hb_path *path, u64 now)
{
	u64 hold = div_u64(now - path->rx_ns, NSEC_PER_USEC);

	if (!path->session.rx_seq)
		return HB_WIRE_HOLD_NONE;
	return min_t(u64, hold, HB_WIRE_HOLD_NONE);
}

/* A damped peer is down, but this node hears it. */
static u16 hb_beat_flags(const struct hb_path *path, u32 maintenance_s)
{
	u16 flags = HB_WIRE_F_PAUSES | HB_WIRE_F_INCARNATIONS;

	if (!hb_session_live(&path->session))
		flags |= HB_WIRE_F_DEFECT;
	if (path->news_lost)
		flags |= HB_WIRE_F_NEWS_LOST;
	return maintenance_s ? flags | HB_WIRE_F_MAINTENANCE : flags;
}

/* Rounded up, so that it is not 0 before the end. */
static u32 hb_beat_maintenance_s(const struct hb_net *hn, u64 now)
{
	u64 until = atomic64_read(&hn->maintenance_ns);

	if (until <= now)
		return 0;
	return min_t(u64, div_u64(until - now - 1, NSEC_PER_SEC) + 1,
		     HB_WIRE_MAINTENANCE_ENDLESS);
}

void hb_beat_send(struct hb_path *path, struct hb_effects *fx, u8 type, u64 now)
{
	u32 maintenance_s = hb_beat_maintenance_s(path->hn, now);
	struct hb_pdu *pdu = &fx->pdu;

	if (path->hushed)
		return;
	*pdu = (struct hb_pdu) {
		.type = type,
		.flags = hb_beat_flags(path, maintenance_s),
		.src = path->hn->id,
		.dst = path->peer_id,
		.session = path->session.mine,
		.echo = path->session.theirs,
		.seq = ++path->tx_seq,
		.incarnation = path->hn->incarnation,
		.interval_us = hb_path_announced_us(path),
		.min_rx_us = path->policy->interval_us,
		.stalled_us = hb_own_stalls_us(&path->own_stalls, now),
		.multiplier = path->policy->multiplier,
		.heard_seq = path->session.rx_seq,
		.hold_us = hb_beat_hold_us(path, now),
		.sent_us = div_u64(now, NSEC_PER_USEC),
		.maintenance_s = maintenance_s,
	};
	if (unlikely(!pdu->echo))
		pdu->ended = path->session.ended_mine;
	path->tx_times[path->tx_seq % HB_TX_TIMES] = now;
	if (path->announced_us != pdu->interval_us)
		path->announced_seq = pdu->seq;
	path->announced_us = pdu->interval_us;
	fx->confirm = path->reached;
	path->reached = false;
	fx->path = path;
}

static bool hb_beat_is_unheard(const struct hb_path *path)
{
	return !hb_session_live(&path->session) ||
	       path->tx_seq - path->remote.heard_seq >= HB_UNHEARD;
}

/* The kernel does not outdate a route whose gateway has died, or whose IPv6
 * device has lost its carrier, even if it has another one now. So a path that
 * the peer does not hear looks its route up again.
 */
static noinline void hb_beat_doubt(struct hb_path *path, u64 late)
{
	if (late < HB_BEHIND_NS || !(get_random_u32() % HB_BEHIND_LOOKS))
		hb_route_doubt(&path->route);
}

/* A question costs a lookup of the route, and an answer too. So a busy CPU asks
 * only now and then, and keeps its time for verdicts, heartbeats and leases.
 */
static bool hb_beat_spares(struct hb_path *path, u64 late)
{
	/* A request may change the number meanwhile, which does no harm. */
	return late >= HB_BEHIND_NS && !hb_session_live(&path->session) &&
	       READ_ONCE(path->hn->npeers) >= HB_MANY_PEERS &&
	       get_random_u32() % HB_BEHIND_LOOKS &&
	       !hb_upcall_is_awaited(path);
}

/* A roaming peer asks by itself, and its last address may have a new owner. */
static bool hb_beat_waits(const struct hb_path *path, u64 now)
{
	return path->roams && !hb_session_live(&path->session) &&
	       (!path->route.to.family ||
		now - path->since_ns >= HB_ROAM_ASK_NS);
}

void hb_beat_due(struct hb_path *path, struct hb_effects *fx, u64 now, u64 late)
{
	/* First, so that the heartbeat after a stall tells of the stall */
	if (late > hb_detect_guard_ns(path))
		hb_own_stalls_note(&path->own_stalls, late,
				   hb_detect_memory_ns(path), now);
	if (hb_beat_waits(path, now) || hb_beat_spares(path, late))
		return;
	fx->solicit = hb_beat_is_unheard(path);
	if (fx->solicit)
		hb_beat_doubt(path, late);
	hb_beat_send(path, fx, HB_WIRE_BEAT, now);
	if (hb_session_live(&path->session))
		hb_upcall_beat_noted(path, fx, now);
}

bool hb_beat_is_agreed(const struct hb_path *path)
{
	return path->announced_us == hb_path_announced_us(path) &&
	       path->remote.heard_seq >= path->announced_seq;
}

void hb_beat_goodbye(struct hb_path *path, struct hb_effects *fx, u8 reason,
		     u64 now)
{
	if (!hb_session_live(&path->session))
		return;
	hb_beat_send(path, fx, HB_WIRE_GOODBYE, now);
	fx->pdu.reason = reason;
	fx->again = HB_GOODBYES - 1;
	path->cut_off |= reason == HB_REASON_DEVICE;
	hb_session_end(&path->session);
	path->asking_ns = now;
	hb_stats_add(path->hn->counters, HB_A_STATS_TX_GOODBYES);
}

bool hb_beat_may_answer(struct hb_path *path, u64 now)
{
	return hb_pace_pay_answer(&path->answer_ns, path->tx_interval_ns, 0,
				  now);
}
