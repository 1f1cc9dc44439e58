/* SPDX-License-Identifier: GPL-2.0 */
/* Votes and leases of one group, as one member sees them. Pure: no clock, no
 * lock. Documentation/networking/hb-leases.rst proves these rules.
 *
 * All times are ns on CLOCK_MONOTONIC_RAW. The caller serialises all calls, in
 * any context, and reads the clock under the same lock. A set of members has
 * one bit for each member.
 */
#ifndef _HB_QUORUM_H
#define _HB_QUORUM_H

#include <linux/types.h>
#include <uapi/linux/hb.h>

#include "rules/drift.h"

/* A stamp that is older by more than this belongs to another life. */
#define HB_QUORUM_REORDER_NS	BIT_ULL(40)

/**
 * struct hb_terms - the settings that all members must share
 * @members: hash of the names of the members
 * @lease_us: lease time L, or 0 in a group of observers
 * @fence_us: fence time F
 * @n: number of members, 2 to HB_MEMBERS_MAX
 * @quorum: more than half of @n
 * @fence: enum hb_fence
 * @dry_run: the fence only reports
 */
struct hb_terms {
	u64 members;
	u32 lease_us;
	u32 fence_us;
	u8 n;
	u8 quorum;
	u8 fence;
	bool dry_run;
};

/**
 * struct hb_opinion - what a member says about the other members
 * @alive: members that it hears
 * @silent: members that were silent for their detection time
 * @votes: those of @silent that were also silent for the time S
 */
struct hb_opinion {
	u64 alive;
	u64 silent;
	u64 votes;
};

/**
 * struct hb_view - what a heartbeat says about a group
 * @terms: settings of the sender
 * @says: opinion of the sender
 * @stamp: clock of the sender, plus a random number of its life
 * @echo: last @stamp that the sender has heard from the receiver
 * @lease: number of the sender's valid or expired lease, or 0
 * @holds: this lease is valid
 * @confirms: the sender confirms the lease of the receiver
 * @recalls: the sender wants to change the group, and asks for all leases back
 */
struct hb_view {
	struct hb_terms terms;
	struct hb_opinion says;
	u64 stamp;
	u64 echo;
	u64 lease;
	bool holds;
	bool confirms;
	bool recalls;
};

/**
 * struct hb_voter - what this node knows about a member
 * @says: its last opinion
 * @stamp: its last stamp
 * @stamp_ns: when that stamp came
 * @lease: number of its lease, or 0
 * @ended: number that the last takeover has named, or 0
 * @heard_ns: its last heartbeat, or when this node began to listen
 * @quiet_ns: this node confirms nothing to the member before this time
 * @confirms_ns: the member confirms the lease of this node until this time
 * @votes_ns: its votes count until this time
 * @doubt_ns: since when only other members hear it, or 0
 * @holds: its lease is valid
 * @difference: enum hb_difference
 * @told_difference: @difference in the last event
 * @told: enum hb_member_state in the last event since its last heartbeat
 */
struct hb_voter {
	struct hb_opinion says;
	u64 stamp;
	u64 stamp_ns;
	u64 lease;
	u64 ended;
	u64 heard_ns;
	u64 quiet_ns;
	u64 confirms_ns;
	u64 votes_ns;
	u64 doubt_ns;
	bool holds;
	u8 difference;
	u8 told_difference;
	u8 told;
};

/**
 * struct hb_quorum - a group, as one member sees it
 * @terms: settings
 * @self: number of this member
 * @subject: in a group of observers, the only member that they judge
 * @state: enum hb_group_state
 * @lease_state: enum hb_lease_state
 * @lapsed: the time of the lease has run out, whatever arrives now
 * @elects: the group has a program, so an election grants the lease, and no
 *	confirmation does
 * @stops: that election wants the lease back; the caller sets this
 * @elected_ns: it grants the lease until this time
 * @lease: number of the last lease
 * @lease_ns: the lease lasts at least until this time
 * @life: random number that tells the stamps of this life from older stamps
 * @listens: members that this node listens to
 * @agreed: other members whose last heartbeat had the same @terms
 * @recalls: other members whose last view has recalled the leases
 * @told_recalls: members whose recall the last step has seen
 * @recall_ns: this member recalls the leases until this time
 * @says: opinion of this member
 * @voter: one for each member
 * @report: takes an event (enum hb_event_type) about a member
 */
struct hb_quorum {
	struct hb_terms terms;
	u8 self;
	u8 subject;
	u8 state;
	u8 lease_state;
	bool lapsed;
	bool elects;
	bool stops;
	u64 elected_ns;
	u64 lease;
	u64 lease_ns;
	u64 life;
	u64 listens;
	u64 agreed;
	u64 recalls;
	u64 told_recalls;
	u64 recall_ns;
	struct hb_opinion says;
	struct hb_voter *voter;
	void (*report)(struct hb_quorum *q, u8 type, u8 member, u64 now);
};

/**
 * enum hb_contact - what the detector knows about a member
 * @HB_CONTACT_NONE: this node does not listen
 * @HB_CONTACT_HEARD: heartbeats arrive
 * @HB_CONTACT_AWAITED: no heartbeats arrive, but there was no verdict
 * @HB_CONTACT_DEAD: the member has reported a panic, or is overdue
 * @HB_CONTACT_SILENT: the member was silent for its detection time
 */
enum hb_contact {
	HB_CONTACT_NONE,
	HB_CONTACT_HEARD,
	HB_CONTACT_AWAITED,
	HB_CONTACT_DEAD,
	HB_CONTACT_SILENT,
};

/**
 * hb_terms_fence() - does the end of a lease stop the application?
 * @terms: settings
 *
 * Return: false for the method event, and in a dry run.
 */
static inline bool hb_terms_fence(const struct hb_terms *terms)
{
	return terms->fence != HB_FENCE_EVENT && !terms->dry_run;
}

/**
 * hb_quorum_observes() - is this a group of observers?
 * @q: the group
 *
 * Observers come and go while their subject lives. So they vote only after a
 * verdict of the detector, and have no leases.
 *
 * Return: true if so.
 */
static inline bool hb_quorum_observes(const struct hb_quorum *q)
{
	return !q->terms.lease_us;
}

/**
 * hb_quorum_lease_us() - how long does an answer extend a lease?
 * @q: the group
 *
 * Return: the lease time, or what the fence leaves of a backing.
 */
static inline u32 hb_quorum_lease_us(const struct hb_quorum *q)
{
	u32 backing_us = HB_ADDRESS_LEASE_MAX_US;

	if (!q->elects)
		return q->terms.lease_us;
	if (q->terms.lease_us < backing_us)
		backing_us = q->terms.lease_us;
	return backing_us - q->terms.fence_us;
}

/**
 * hb_terms_compare() - find the first difference
 * @a: settings
 * @b: other settings
 *
 * Return: enum hb_difference.
 */
u8 hb_terms_compare(const struct hb_terms *a, const struct hb_terms *b);

/**
 * hb_quorum_start() - forget all members, as after a restart
 * @q: has no valid lease; terms, self, voter and report are set
 * @life: a random number
 * @now: the time
 */
void hb_quorum_start(struct hb_quorum *q, u64 life, u64 now);

/**
 * hb_quorum_contact() - take a finding of the detector
 * @q: the group; hb_quorum_step() must follow
 * @member: another member
 * @contact: the finding
 * @now: the time
 */
void hb_quorum_contact(struct hb_quorum *q, u8 member, enum hb_contact contact,
		       u64 now);

/**
 * hb_quorum_tell() - make the view for a heartbeat
 * @q: the group
 * @member: the receiver
 * @now: the time
 * @view: filled
 */
void hb_quorum_tell(const struct hb_quorum *q, u8 member, u64 now,
		    struct hb_view *view);

/**
 * hb_quorum_hear() - take a heartbeat
 * @q: the group
 * @member: the sender
 * @view: its view, or NULL if the heartbeat has none for this group
 * @now: the time
 *
 * Return: true if hb_quorum_step() must follow.
 */
bool hb_quorum_hear(struct hb_quorum *q, u8 member, const struct hb_view *view,
		    u64 now);

/**
 * hb_quorum_step() - decide, and report what has changed
 * @q: the group
 * @now: the time
 *
 * A lease that has ended gets the state fencing. The caller carries out the
 * fence, and then sets the state expired.
 *
 * Return: the latest time for the next call, or U64_MAX.
 */
u64 hb_quorum_step(struct hb_quorum *q, u64 now);

/**
 * hb_quorum_judge() - count the opinions about a member
 * @q: the group
 * @member: any member
 * @now: the time
 * @by: filled with the members that hear it, miss it and vote against it
 *
 * Return: enum hb_member_state.
 */
u8 hb_quorum_judge(const struct hb_quorum *q, u8 member, u64 now,
		   struct hb_opinion *by);

/**
 * hb_quorum_safe_ns() - until when can no quorum vote against this member?
 * @q: the group
 *
 * Return: the time until which n - quorum members confirm. 0 if the quorum
 * needs all members; such a group has no leases. With a program, the time that
 * hb_quorum_elect() has got.
 */
u64 hb_quorum_safe_ns(const struct hb_quorum *q);

/**
 * hb_quorum_lease_state() - the state by the clock, also if the timer is late
 * @q: the group
 * @now: the time
 *
 * Return: enum hb_lease_state.
 */
u8 hb_quorum_lease_state(const struct hb_quorum *q, u64 now);

/**
 * hb_quorum_lapse() - end a valid lease, whatever the members confirm
 * @q: the group; hb_quorum_step() must follow
 * @end: when it has ended; not in the future
 */
void hb_quorum_lapse(struct hb_quorum *q, u64 end);

/**
 * hb_quorum_elect() - take the time until which the election grants the lease
 * @q: a group with a program
 * @until: the time, which may have passed
 * @now: the time
 *
 * Return: true if a valid lease ends sooner than before, so that
 * hb_quorum_step() must follow.
 */
bool hb_quorum_elect(struct hb_quorum *q, u64 until, u64 now);

/**
 * hb_quorum_rivals() - who holds a lease of the other kind?
 * @q: the group
 *
 * The lease of a program has no number. It knows nothing of a lease by votes,
 * so neither kind begins while a member is known to have the other one.
 *
 * Return: a set of members.
 */
u64 hb_quorum_rivals(const struct hb_quorum *q);

/**
 * hb_quorum_heard_by_others() - whom do the other members hear?
 * @q: the group
 *
 * Return: the members, by the views of those that this node hears.
 */
u64 hb_quorum_heard_by_others(const struct hb_quorum *q);

/**
 * hb_quorum_holders() - who holds a valid lease, as far as this member knows?
 * @q: the group
 * @now: the time
 *
 * Return: a set of members, perhaps with this one.
 */
u64 hb_quorum_holders(const struct hb_quorum *q, u64 now);

/**
 * hb_quorum_rests_on() - would a lease of this member depend on some others?
 * @q: the group
 * @some: these members
 * @now: the time
 *
 * Return: true if some of them confirm, and too few others do.
 */
bool hb_quorum_rests_on(const struct hb_quorum *q, u64 some, u64 now);

/**
 * hb_quorum_needs() - would a lease end if this member lost some others?
 * @q: the group
 * @lost: members that it would neither hear nor reach
 * @now: the time
 *
 * Return: true if its own lease or that of a member would lack confirmations.
 */
bool hb_quorum_needs(const struct hb_quorum *q, u64 lost, u64 now);

/**
 * hb_quorum_recall() - ask all members to give their leases back
 * @q: the group; hb_quorum_step() must follow
 * @now: the time
 *
 * A recall ends no lease, so the proof does not depend on it.
 */
void hb_quorum_recall(struct hb_quorum *q, u64 now);

/**
 * hb_quorum_recalls() - who asks for the leases back?
 * @q: the group
 * @now: the time
 *
 * Return: a set of members, perhaps with this one.
 */
u64 hb_quorum_recalls(const struct hb_quorum *q, u64 now);

/**
 * hb_quorum_check() - would a request succeed?
 * @q: the group
 * @lease: number from the consensus engine, or 0 for a program
 * @now: the time
 *
 * Return: 0, -ESTALE if @lease is not higher than before, -EBUSY while the
 * fence is at work, or -EAGAIN if too few members confirm, or if one recalls or
 * is a rival.
 */
int hb_quorum_check(const struct hb_quorum *q, u64 lease, u64 now);

/**
 * hb_quorum_request() - begin a lease, or give a valid lease a new number
 * @q: the group; hb_quorum_step() must follow
 * @lease: number from the consensus engine
 * @now: the time
 *
 * Return: as hb_quorum_check().
 */
int hb_quorum_request(struct hb_quorum *q, u64 lease, u64 now);

/**
 * hb_quorum_release() - the application has stopped, and needs no fence
 * @q: the group
 * @now: the time
 *
 * Return: 0, or -EBUSY while the fence is at work.
 */
int hb_quorum_release(struct hb_quorum *q, u64 now);

#endif /* _HB_QUORUM_H */
