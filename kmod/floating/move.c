// SPDX-License-Identifier: GPL-2.0
/* When and why the floating addresses have moved, as far as this node knows.
 * The last ballot of the former holder tells the reason.
 */
#include <linux/timekeeping.h>

#include "floating/floating.h"
#include "node/event.h"

/* If most others fell silent with the holder, this node may be the cut one. */
static bool hb_move_has_died(const struct hb_floating *f, u8 member, u64 now)
{
	const struct hb_backing *b = &f->b;
	const struct hb_ballot *own = hb_backing_own(b);
	u64 later = b->member[member].heard_ns +
		    (u64)own->lease_us * (NSEC_PER_USEC / 2);
	u8 i, heard = 1;

	if (b->terms.alone)
		return !b->defers && !hb_pair_has_hailed(&f->pair, b, now);
	for (i = 0; i < own->n; i++)
		heard += b->member[i].heard_ns > later;
	return heard >= own->quorum;
}

/* Why has a member given the addresses up that is still a candidate? */
static enum hb_move_reason hb_move_why_candidate(const struct hb_backing *b,
						 const struct hb_ballot *says)
{
	if (says->holds)
		return HB_MOVE_REASON_UNKNOWN;
	if (says->by_command)
		return HB_MOVE_REASON_COMMAND;
	if (says->yields)
		return HB_MOVE_REASON_REBOOT;
	if (hb_backing_is_by_command(b, says))
		return HB_MOVE_REASON_COMMAND;
	/* Its partner holds already. So both have held, and no quorum, service
	 * or Preempt has decided between them.
	 */
	if (b->terms.alone && says == hb_backing_own(b) &&
	    b->holder != HB_NOBODY)
		return HB_MOVE_REASON_SPLIT_BRAIN;
	if (says->standing.hangs)
		return HB_MOVE_REASON_HANG;
	if (says->rank & HB_RANK_DEMOTED)
		return says->paths_down ? HB_MOVE_REASON_LINK :
					  HB_MOVE_REASON_SERVICE;
	if (says->successor == HB_NOBODY)
		return HB_MOVE_REASON_QUORUM;
	return HB_MOVE_REASON_PREEMPT;
}

static enum hb_move_reason hb_move_why(const struct hb_floating *f, u8 member,
				       u64 now)
{
	const struct hb_backing *b = &f->b;

	switch (hb_backing_candidacy(b, member, now)) {
	case HB_CANDIDACY_CANDIDATE:
		return hb_move_why_candidate(b, &b->member[member].says);
	case HB_CANDIDACY_UNHEARD:
		if (hb_move_has_died(f, member, now))
			return HB_MOVE_REASON_DEATH;
		return HB_MOVE_REASON_UNKNOWN;
	case HB_CANDIDACY_NO_DEVICE:
	case HB_CANDIDACY_NO_LINK:
	case HB_CANDIDACY_CANNOT_INSTALL:
		return HB_MOVE_REASON_LINK;
	case HB_CANDIDACY_CUT_OFF:
		/* A holder that waits is cut off as soon as it has let go. */
		if (b->member[member].says.by_command)
			return HB_MOVE_REASON_COMMAND;
		return HB_MOVE_REASON_LINK;
	case HB_CANDIDACY_SERVICE:
	case HB_CANDIDACY_NO_FOLLOWER:
	case HB_CANDIDACY_NO_UNIT:
	case HB_CANDIDACY_UNIT_FAILED:
		/* If nobody could follow the yield, the servers stop first. */
		if (b->member[member].says.yields)
			return HB_MOVE_REASON_REBOOT;
		return HB_MOVE_REASON_SERVICE;
	case HB_CANDIDACY_MAINTENANCE:
		return HB_MOVE_REASON_MAINTENANCE;
	case HB_CANDIDACY_STOPPED:
		return HB_MOVE_REASON_STOP;
	case HB_CANDIDACY_NO_QUORUM:
		return HB_MOVE_REASON_QUORUM;
	case HB_CANDIDACY_NOT_LEADER:
		return HB_MOVE_REASON_LEADER;
	case HB_CANDIDACY_NOT_LISTED:
	case HB_CANDIDACY_OTHER_MEMBERS:
		return HB_MOVE_REASON_SETTINGS;
	default:
		return HB_MOVE_REASON_UNKNOWN;
	}
}

static void hb_move_log(struct hb_floating *f, enum hb_event_type type,
			u8 member, enum hb_candidacy candidacy)
{
	struct hb_event ev = {
		.type = type,
		.reason = f->move.reason,
		.monotonic_ns = ktime_get_ns(),
		.peer_id = f->b.member[member].id,
		.peer_len = strlen(f->member[member].name),
		.group = {
			.detail = candidacy,
			.dry_run = f->installer.dry_run,
		},
	};

	memcpy(ev.peer, f->member[member].name, sizeof(ev.peer));
	memcpy(ev.group.name, f->name, sizeof(ev.group.name));
	hb_event_log(f->hn, &ev);
}

static void hb_move_clear(struct hb_move *move)
{
	*move->former = 0;
	move->reason = HB_MOVE_REASON_UNKNOWN;
}

/* Of a move that it has missed, a node knows only its own part. */
static void hb_move_begin(struct hb_floating *f)
{
	const struct hb_backing *b = &f->b;
	struct hb_move *move = &f->move;

	move->since_ns = ktime_get_ns();
	move->missed = b->holder != b->terms.self &&
		       !b->member[b->holder].seen_to_begin;
	move->count++;
	if (move->missed && strcmp(move->former, f->member[b->terms.self].name))
		hb_move_clear(move);
}

void hb_move_report(struct hb_floating *f, u8 was, u64 now)
{
	struct hb_backing *b = &f->b;
	bool held = b->holder != HB_NOBODY;
	u8 member = held ? b->holder : was;

	if (was != HB_NOBODY) {
		strscpy(f->move.former, f->member[was].name,
			sizeof(f->move.former));
		f->move.reason = hb_move_why(f, was, now);
	}
	if (held)
		hb_move_begin(f);
	hb_move_log(f, held ? HB_EVENT_TYPE_HOLDER : HB_EVENT_TYPE_NO_HOLDER,
		    member, hb_backing_candidacy(b, member, now));
	b->send_now = true;
}

void hb_move_report_again(struct hb_floating *f, u64 now)
{
	hb_move_clear(&f->move);
	hb_move_report(f, HB_NOBODY, now);
}

void hb_move_force(struct hb_floating *f)
{
	strscpy(f->move.former, f->member[!f->b.terms.self].name,
		sizeof(f->move.former));
	f->move.reason = HB_MOVE_REASON_COMMAND;
}

void hb_move_forget(struct hb_floating *f)
{
	if (f->b.holder == HB_NOBODY)
		return;
	hb_move_clear(&f->move);
	hb_move_log(f, HB_EVENT_TYPE_NO_HOLDER, f->b.holder,
		    HB_CANDIDACY_CANDIDATE);
}
