// SPDX-License-Identifier: GPL-2.0
/* Announced absences. An operator here or the peer itself can announce a
 * maintenance; the longer one counts. A peer that reboots has a time to return.
 * By default, any other peer that stays away for this time is reported too.
 */
#include <linux/limits.h>
#include <linux/math64.h>
#include <linux/sched.h>
#include <linux/timekeeping.h>

#include "path/detect.h"
#include "peer/maintenance.h"
#include "rules/fsm.h"

/* Further away than that is never: no timer goes there. */
#define HB_MAINTENANCE_MAX_US	div_u64(KTIME_MAX / 2, NSEC_PER_USEC)
/* A peer without a session asks once a second, and ARP can take another one. */
#define HB_MAINTENANCE_MEET_NS	(2 * NSEC_PER_SEC)

u64 hb_maintenance_until(u64 us, u64 now)
{
	if (us > HB_MAINTENANCE_MAX_US)
		return U64_MAX;
	return us ? now + us * NSEC_PER_USEC : 0;
}

void hb_maintenance_set_own(struct hb_net *hn, u64 us)
{
	u64 until = hb_maintenance_until(us, ktime_get_ns());

	atomic64_set(&hn->abstains_ns, until);
	atomic64_set(&hn->maintenance_ns, until);
}

void hb_maintenance_claim(struct hb_net *hn, u64 us)
{
	u64 until = hb_maintenance_until(us, ktime_get_ns());

	atomic64_set(&hn->maintenance_ns,
		     max_t(u64, until, atomic64_read(&hn->abstains_ns)));
}

u64 hb_maintenance_claim_ns(const struct hb_net *hn)
{
	u64 until = atomic64_read(&hn->maintenance_ns);

	return until > (u64)atomic64_read(&hn->abstains_ns) ? until : 0;
}

u64 hb_maintenance_told(const struct hb_pdu *pdu, u64 now)
{
	if (!(pdu->flags & HB_WIRE_F_MAINTENANCE))
		return 0;
	if (pdu->maintenance_s == HB_WIRE_MAINTENANCE_ENDLESS)
		return U64_MAX;
	return now + (u64)pdu->maintenance_s * NSEC_PER_SEC;
}

static u64 hb_maintenance_end(const struct hb_peer *peer)
{
	return max(peer->maintenance_ns, peer->remote_maintenance_ns);
}

/* The peer gave up only one path, but no other one works. It did not mean to
 * leave, and it serves nobody.
 */
static bool hb_maintenance_is_cut_off(const struct hb_peer *peer)
{
	return peer->reason == HB_REASON_DEVICE ||
	       peer->reason == HB_REASON_PATH_DELETED;
}

/* Is the peer absent, and expected back? */
static bool hb_maintenance_awaits(const struct hb_peer *peer)
{
	return !peer->dead && peer->state == HB_STATE_LEFT &&
	       (peer->reason == HB_REASON_MAINTENANCE ||
		peer->reason == HB_REASON_REBOOT ||
		hb_maintenance_is_cut_off(peer));
}

/* A goodbye must not make a short outage worse than a pulled cable would be. */
static u64 hb_maintenance_patience_us(const struct hb_peer *peer)
{
	u64 us = peer->cfg.device_return_us;

	if (!hb_maintenance_is_cut_off(peer))
		return peer->cfg.return_within_us;
	if (!us)
		return 0;
	return max(us, div_u64(hb_peer_detect_ns(peer), NSEC_PER_USEC));
}

/* When has the peer to be back at the latest? */
static u64 hb_maintenance_return(const struct hb_peer *peer)
{
	u64 back;

	if (!hb_maintenance_awaits(peer))
		return U64_MAX;
	if (peer->reason == HB_REASON_MAINTENANCE)
		return hb_maintenance_end(peer);
	back = hb_maintenance_until(hb_maintenance_patience_us(peer),
				    peer->since_ns);
	return back ? max(back, hb_maintenance_end(peer)) : U64_MAX;
}

/* A living peer may still have a session with the last life of this node. It
 * asks for a new one only when that has ended.
 */
static u64 hb_maintenance_meet_ns(const struct hb_peer *peer)
{
	u64 interval_us = hb_detect_interval_us(hb_peer_last(peer));

	return hb_peer_detect_ns(peer) + interval_us * NSEC_PER_USEC +
	       HB_MAINTENANCE_MEET_NS;
}

/* When is the peer to be reported as absent? */
static u64 hb_maintenance_absent(const struct hb_peer *peer)
{
	u64 at;

	if (!READ_ONCE(peer->hn->report_absent) || hb_peer_is_bfd(peer) ||
	    peer->dead || peer->absent_ns)
		return U64_MAX;
	if (peer->state != HB_STATE_INIT && peer->state != HB_STATE_LEFT)
		return U64_MAX;
	at = hb_maintenance_until(peer->cfg.return_within_us, peer->since_ns);
	if (!at)
		return U64_MAX;
	if (peer->state == HB_STATE_INIT)
		at = max(at, peer->since_ns + hb_maintenance_meet_ns(peer));
	return max(at, hb_maintenance_end(peer));
}

/* The timer moves itself to later, but must be told to come sooner. */
void hb_maintenance_entered(struct hb_peer *peer, u64 now)
{
	u64 at = min(hb_maintenance_return(peer), hb_maintenance_absent(peer));

	if (at != U64_MAX)
		hb_timer_arm(&peer->absence_timer, max(at, now));
}

void hb_maintenance_report_absent(struct hb_net *hn, bool on)
{
	struct hb_peer *peer;
	unsigned long i;

	WRITE_ONCE(hn->report_absent, on);
	if (!on)
		return;
	xa_for_each(&hn->index, i, peer) {
		spin_lock_bh(&peer->lock);
		hb_maintenance_entered(peer, ktime_get_ns());
		spin_unlock_bh(&peer->lock);
		cond_resched();
	}
}

void hb_maintenance_set(struct hb_peer *peer, u64 us)
{
	u64 now;

	spin_lock_bh(&peer->lock);
	now = ktime_get_ns();
	peer->maintenance_ns = hb_maintenance_until(us, now);
	if (!us)
		peer->remote_maintenance_ns = 0;
	hb_maintenance_entered(peer, now);
	spin_unlock_bh(&peer->lock);
}

/* The peer is up meanwhile, so this time always has a limit. */
void hb_maintenance_own_device(struct hb_path *path, u64 now)
{
	u64 us = path->peer->cfg.device_return_us, allowed, until;

	if (!us)
		us = HB_DEFAULT_DEVICE_RETURN_US;
	until = hb_maintenance_until(us, path->since_ns);
	allowed = hb_detect_allowed_ns(path);
	if (until > path->silence.observed_ns + allowed)
		path->silence.observed_ns = min(now, until - allowed);
}

void hb_maintenance_excuse(struct hb_peer *peer, struct hb_fact *fact)
{
	if (peer->state != HB_STATE_UP || hb_maintenance_end(peer) <= fact->now)
		return;
	switch (fact->event) {
	case HB_FSM_EXPIRED:
		fact->event = HB_FSM_GOODBYE;
		break;
	case HB_FSM_RESTART:
		fact->event = HB_FSM_EXCUSED;
		break;
	default:
		return;
	}
	fact->reason = HB_REASON_MAINTENANCE;
}

static void hb_maintenance_give_up(struct hb_peer *peer, struct hb_effects *fx,
				   u64 now)
{
	struct hb_fact fact = {
		.event = HB_FSM_OVERDUE,
		.reason = HB_REASON_OVERDUE,
		.now = now,
	};

	hb_step_blame_carrier(peer, &fact);
	if (hb_maintenance_return(peer) <= now) {
		hb_step(peer, fx, &fact);
		return;
	}
	peer->absent_ns = now;
	peer->downs++;
	hb_report_absent(peer, &fact);
	fx->flush = true;
	/* A longer time for its device can still make it overdue. */
	hb_maintenance_entered(peer, now);
}

/* After a stall of this node, how long may a living peer stay unheard? */
static u64 hb_maintenance_resume_ns(const struct hb_peer *peer, u64 now)
{
	const struct hb_path *path = hb_peer_last(peer);

	if (path->roams || hb_maintenance_return(peer) > now)
		return hb_maintenance_meet_ns(peer);
	return hb_detect_ns(path);
}

void hb_maintenance_due(struct hb_peer *peer, struct hb_effects *fx, u64 now)
{
	u64 at = min(hb_maintenance_return(peer), hb_maintenance_absent(peer));
	u64 late = now - hb_timer_deadline(&peer->absence_timer);
	const struct hb_path *path = hb_peer_last(peer);

	if (at > now)
		hb_maintenance_entered(peer, now);
	else if ((s64)late > (s64)hb_detect_guard_ns(path))
		/* This node stood still: the peer may be back already. */
		hb_timer_arm(&peer->absence_timer,
			     now + hb_maintenance_resume_ns(peer, now));
	else
		hb_maintenance_give_up(peer, fx, now);
}
