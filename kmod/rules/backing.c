// SPDX-License-Identifier: GPL-2.0
/* The promises and the lease of floating addresses. This file has all that the
 * proof covers. choice.c says which member should hold, and each of its answers
 * is safe.
 *
 * An ordinary run, with the candidates A and B, and the witness W. Each
 * heartbeat carries a ballot, and hb_backing_step() follows each new fact.
 *
 *  1. All three wait after their start, as they may have promised something in
 *     an earlier life. Then each chooses A, which has the best rank.
 *  2. A's ballots say that it claims the addresses. B and W answer with a
 *     backing, and promise to back nobody else for a little more than a lease.
 *  3. A counts each backing from the time at which it sent the ballot that the
 *     backing answers. With one, it has a quorum, and so the lease. It holds.
 *  4. A is cut off. No backing renews its lease, so the lease runs out, and the
 *     gate closes.
 *  5. The promises of B and W end just after that. Both choose B, which claims,
 *     gets W's backing, and holds.
 *
 * In a planned move, A closes its gate and stops claiming. That frees B and W
 * from their promises, so step 5 follows at once. It is the same if A hears
 * nobody in step 4, but is still heard.
 */
#include <linux/bitops.h>
#include <linux/errno.h>
#include <linux/limits.h>
#include <linux/minmax.h>
#include <linux/time64.h>

#include "rules/backing.h"
#include "rules/choice.h"
#include "rules/quorum.h"
#include "rules/step.h"

/* A step follows each heartbeat, so both files are one unit for the compiler.
 * choice.c comes first, and so cannot call the static functions of this file.
 */
#include "rules/choice.c"

/* For a packet that has just passed the gate */
#define HB_BACKING_MARGIN_NS	(1000ULL * NSEC_PER_USEC)

/* After this time, a lease of @us has ended on every clock. */
static u64 hb_backing_wait_ns(u32 us)
{
	return HB_QUORUM_DRIFT * us + HB_BACKING_MARGIN_NS;
}

u64 hb_backing_longest_ns(void)
{
	return hb_backing_wait_ns(HB_ADDRESS_LEASE_MAX_US);
}

u64 hb_backing_lease_ns(const struct hb_backing *b)
{
	return (u64)hb_backing_own(b)->lease_us * NSEC_PER_USEC;
}

u32 hb_backing_grant_us(const struct hb_backing *b, u8 member)
{
	return max(hb_backing_own(b)->lease_us,
		   b->member[member].says.lease_us);
}

u64 hb_backing_silent_ns(const struct hb_backing *b, u8 member)
{
	u64 heard = b->member[member].heard_ns;

	if (member == b->terms.self)
		return U64_MAX;
	if (!heard)
		return 0;
	return heard + hb_backing_wait_ns(hb_backing_grant_us(b, member));
}

/* Lists of members */

static u32 hb_backing_sum(const struct hb_backing *b)
{
	u32 sum = 0;
	u8 i;

	hb_for_each_member(i, b)
		sum += b->member[i].id;
	return sum;
}

u8 hb_backing_find(const struct hb_backing *b, u64 id)
{
	u8 i;

	hb_for_each_member(i, b) {
		if (b->member[i].id == id)
			return i;
	}
	return HB_NOBODY;
}

/* Of two lists, only the longer one knows the member that makes the difference.
 * So its node checks, whether it gives or counts the backing.
 */
static u64 hb_backing_shared(const struct hb_backing *b,
			     const struct hb_ballot *its)
{
	const struct hb_ballot *own = hb_backing_own(b);
	u8 i;

	if (its->n == own->n + 1 ||
	    (its->n == own->n && its->members == own->members))
		return U64_MAX;
	hb_for_each_member(i, b) {
		if (its->n + 1 == own->n &&
		    own->members - its->members == (u32)b->member[i].id)
			return ~BIT_ULL(i);
	}
	return 0;
}

/* The members that are heard, and have had the list with @sum for @ns */
static u64 hb_backing_listed(const struct hb_backing *b, u32 sum, u64 ns,
			     u64 now)
{
	u64 set = 0;
	u8 i;

	hb_for_each_member(i, b) {
		if (now < hb_backing_silent_ns(b, i) &&
		    b->member[i].says.members == sum &&
		    now - b->member[i].listed_ns >= ns)
			set |= BIT_ULL(i);
	}
	return set;
}

/* The list before the present one must no longer have a quorum. @ahead has the
 * members that have gone on already.
 */
static bool hb_backing_may_go_on(const struct hb_backing *b, u64 ahead, u64 now)
{
	const struct hb_ballot *own = hb_backing_own(b);
	u64 settled = ahead | hb_backing_listed(b, own->members,
						hb_backing_longest_ns(), now);

	/* Two members that may hold alone have no quorum to protect. */
	return b->terms.alone || 2 * hweight64(settled) > own->n;
}

bool hb_backing_is_settled(const struct hb_backing *b, u64 now)
{
	return hb_backing_may_go_on(b, 0, now);
}

int hb_backing_check(const struct hb_backing *b, const struct hb_backing *old,
		     u64 now)
{
	u64 ahead = hb_backing_listed(old, hb_backing_sum(b), 0, now);
	unsigned int n = hb_backing_own(b)->n, kept = 0;
	u8 i;

	hb_for_each_member(i, old)
		kept += hb_backing_find(b, old->member[i].id) != HB_NOBODY;
	if (!hb_step_is_safe(hb_backing_own(old)->n, n, kept))
		return -ERANGE;
	if (n != hb_backing_own(old)->n &&
	    !hb_backing_may_go_on(old, ahead, now))
		return -EAGAIN;
	return 0;
}

/* An earlier life may have backed any node, with any settings. */
void hb_backing_start(struct hb_backing *b, u64 life, u64 now)
{
	struct hb_backer *self = &b->member[b->terms.self];
	u8 i;

	b->lease_ns = 0;
	b->holder = HB_NOBODY;
	b->backs = HB_NOBODY;
	b->life = life;
	b->started_ns = now + hb_backing_longest_ns();
	b->stamp_ns = now;
	b->outsiders_ns = b->started_ns;
	hb_for_each_member(i, b) {
		b->member[i].heard_ns = 0;
		b->member[i].until_ns[HB_SUPPORT_HEARS] = 0;
		b->member[i].until_ns[HB_SUPPORT_BACKS] = 0;
	}
	self->says.members = hb_backing_sum(b);
	self->says.leadership = 0;
	self->says.successor = HB_NOBODY;
	self->says.claims = false;
	self->says.holds = false;
	self->shared = U64_MAX;
	self->listed_ns = now;
	self->until_ns[HB_SUPPORT_HEARS] = U64_MAX;
	self->until_ns[HB_SUPPORT_BACKS] = U64_MAX;
}

static void hb_backing_inherit_own(struct hb_backing *b,
				   const struct hb_backing *old, u64 now)
{
	struct hb_backer *self = &b->member[b->terms.self];
	struct hb_ballot own = self->says;

	own.members = hb_backing_sum(b);
	*self = old->member[old->terms.self];
	if (own.members != self->says.members)
		self->listed_ns = now;
	own.leadership = b->terms.follows ? self->says.leadership : 0;
	own.successor = HB_NOBODY;
	own.claims = self->says.claims;
	own.holds = self->says.holds;
	own.yields = self->says.yields;
	own.paths_down = self->says.paths_down;
	own.standing = self->says.standing;
	self->says = own;
}

void hb_backing_inherit(struct hb_backing *b, const struct hb_backing *old,
			u64 now)
{
	struct hb_backing_terms terms = b->terms;
	struct hb_backer *member = b->member;
	u8 i, was;

	*b = *old;
	b->terms = terms;
	b->member = member;
	b->backs = HB_NOBODY;
	b->send_now = true;
	/* The members may have other numbers now. */
	b->reaches = 0;
	if (old->holder != HB_NOBODY)
		b->holder = hb_backing_find(b, old->member[old->holder].id);
	hb_backing_inherit_own(b, old, now);
	hb_for_each_member(i, b) {
		if (i == terms.self)
			continue;
		was = hb_backing_find(old, member[i].id);
		if (was != HB_NOBODY)
			member[i] = old->member[was];
		member[i].shared = hb_backing_shared(b, &member[i].says);
	}
	hb_for_each_member(i, old) {
		if (hb_backing_find(b, old->member[i].id) == HB_NOBODY)
			b->outsiders_ns = max(b->outsiders_ns,
					      old->member[i].promised_ns);
	}
}

/* Promises */

static bool hb_backing_is_free(const struct hb_backing *b, u8 member, u64 now)
{
	u8 i;

	hb_for_each_member(i, b) {
		if (i != member && now < b->member[i].promised_ns)
			return false;
	}
	return now >= b->outsiders_ns;
}

void hb_backing_tell(struct hb_backing *b, u8 member, u64 now,
		     struct hb_ballot *ballot)
{
	struct hb_backer *it = &b->member[member];

	/* The stamps order the ballots, also if the clock is coarse. */
	b->stamp_ns = max(b->stamp_ns + 1, now);
	*ballot = *hb_backing_own(b);
	ballot->stamp = b->stamp_ns + b->life;
	ballot->echo = it->says.stamp;
	ballot->reaches = b->reaches & BIT_ULL(member);
	ballot->standing.told = true;
	ballot->standing.holder_age_us = hb_choice_holder_age_us(b, now);
	if (member != b->backs)
		return;
	ballot->grant_us = hb_backing_grant_us(b, member);
	it->promised_ns = max(it->promised_ns, hb_backing_silent_ns(b, member));
}

/* A release covers the backings for earlier stamps of the same life. It covers
 * those of other lives only if its echo proves that it is newer than they are.
 */
static void hb_backing_take_release(struct hb_backing *b, struct hb_backer *it,
				    const struct hb_ballot *ballot, u64 sent)
{
	if (ballot->stamp - it->says.stamp >= HB_QUORUM_REORDER_NS) {
		it->former_ns = it->promised_ns;
		it->former_stamp_ns = b->stamp_ns;
	}
	if (ballot->claims)
		return;
	if (sent > it->former_stamp_ns)
		it->former_ns = 0;
	it->promised_ns = it->former_ns;
}

/* A ballot counts from when this node sent the ballot that it answers. */
static void hb_backing_take_support(struct hb_backing *b, u8 member, u64 sent)
{
	struct hb_backer *it = &b->member[member];
	u64 *until = it->until_ns;

	if (!sent)
		return;
	until[HB_SUPPORT_HEARS] =
		sent + (u64)hb_backing_grant_us(b, member) * NSEC_PER_USEC;
	/* A stamp can be ahead of a coarse clock, so even 0 us would count. */
	if (it->says.grant_us && hb_backing_own(b)->claims &&
	    sent >= b->claim_ns)
		until[HB_SUPPORT_BACKS] =
			max(until[HB_SUPPORT_BACKS],
			    sent + (u64)it->says.grant_us * NSEC_PER_USEC);
}

void hb_backing_hear(struct hb_backing *b, u8 member,
		     const struct hb_ballot *ballot, u64 now)
{
	struct hb_backer *it = &b->member[member];
	struct hb_readiness known = it->says.readiness;
	struct hb_standing stood = it->says.standing;
	struct hb_ballot *own = hb_backing_own(b);
	u64 sent = ballot->echo - b->life;

	/* A copy, or another packet has overtaken it. */
	if (it->says.stamp - ballot->stamp < HB_QUORUM_REORDER_NS)
		return;
	if (sent > b->stamp_ns)
		sent = 0;
	hb_backing_take_release(b, it, ballot, sent);
	hb_choice_hear(b, member, ballot, now);
	if (ballot->members != it->says.members)
		it->listed_ns = now;
	/* The forecasts of the others need this node's new backers. */
	b->send_now |= ballot->waits != it->says.waits;
	b->contested |= own->holds && ballot->holds != it->says.holds;
	/* Without a quorum, a member that did not hear us has held too. */
	b->contested |= own->holds && b->terms.alone &&
		       sent > it->until_ns[HB_SUPPORT_HEARS];
	if (ballot->leadership > own->leadership)
		own->leadership = 0;
	it->says = *ballot;
	/* Changes of services have left no room in this packet. */
	if (!ballot->readiness.backers)
		it->says.readiness = known;
	if (!ballot->standing.told)
		it->says.standing = stood;
	it->shared = hb_backing_shared(b, ballot);
	it->heard_ns = now;
	hb_backing_take_support(b, member, sent);
}

/* Anybody can replay a question, so only its stamp shows that it is new. It
 * must not end the silence, and so cannot bring a claim, because the promise
 * for a claim counts from its arrival. It counts only if it ends a claim. Else
 * the questions on a fast path would make all heartbeats on a slow one old.
 */
bool hb_backing_hear_question(struct hb_backing *b, u8 member,
			      const struct hb_ballot *ballot, u64 now)
{
	struct hb_backer *it = &b->member[member];
	u64 later = ballot->stamp - it->says.stamp;
	u64 heard = it->heard_ns;

	if (b->terms.alone || ballot->claims || !it->says.claims ||
	    now >= hb_backing_silent_ns(b, member))
		return false;
	if (!later || later >= HB_QUORUM_REORDER_NS)
		return false;
	hb_backing_hear(b, member, ballot, now);
	it->heard_ns = heard;
	return true;
}

/* The lease */

/* Until when do @need members of @set give this support? This is quickselect.
 * The times tend to be in the order of the members, hence the middle pivot.
 */
static u64 hb_backing_enough_ns(const struct hb_backing *b,
				enum hb_support kind, u64 set, u8 need)
{
	u64 pivot, until, later, earlier, rest;
	u8 i;

	while (set) {
		i = (__ffs64(set) + fls64(set) - 1) / 2;
		pivot = b->member[i + __ffs64(set >> i)].until_ns[kind];
		later = 0;
		earlier = 0;
		for (rest = set; rest; rest &= rest - 1) {
			i = __ffs64(rest);
			until = b->member[i].until_ns[kind];
			later |= (u64)(until > pivot) << i;
			earlier |= (u64)(until < pivot) << i;
		}
		if (hweight64(later) >= need) {
			set = later;
			continue;
		}
		if (hweight64(set & ~earlier) >= need)
			return pivot;
		need -= hweight64(set & ~earlier);
		set = earlier;
	}
	return 0;
}

/* Until when does @all contain a quorum of each list that one of @other has? */
static u64 hb_backing_other_lists_ns(const struct hb_backing *b,
				     enum hb_support kind, u64 all, u64 other)
{
	const struct hb_backer *it = b->member;
	u64 until = U64_MAX;
	u8 i, j;

	hb_for_each_member(i, b) {
		if (!(other & BIT_ULL(i)))
			continue;
		until = min(until,
			    hb_backing_enough_ns(b, kind, all & it[i].shared,
						 it[i].says.quorum));
		/* Most of them have the same list, and a quorum is costly. */
		hb_for_each_member(j, b) {
			if (it[j].shared == it[i].shared &&
			    it[j].says.quorum == it[i].says.quorum)
				other &= ~BIT_ULL(j);
		}
	}
	return until;
}

/* A member with another list counts only within a quorum of that list. */
static u64 hb_backing_quorum_ns(const struct hb_backing *b,
				enum hb_support kind, u64 now)
{
	const struct hb_ballot *own = hb_backing_own(b);
	const struct hb_backer *it = b->member;
	u64 all = 0, other = 0, until;
	u8 i;

	hb_for_each_member(i, b) {
		if (!it[i].shared || it[i].until_ns[kind] <= now)
			continue;
		all |= BIT_ULL(i);
		other |= (u64)(it[i].says.n != own->n) << i;
	}
	until = hb_backing_enough_ns(b, kind, all, own->quorum);
	if (!other)
		return until;
	until = min(until, hb_backing_other_lists_ns(b, kind, all, other));
	return max(until,
		   hb_backing_enough_ns(b, kind, all & ~other, own->quorum));
}

bool hb_backing_has_quorum(const struct hb_backing *b, u64 now)
{
	return hb_backing_quorum_ns(b, HB_SUPPORT_HEARS, now) > now;
}

/* A member that leads only gives its lease up, which starts the fence. Its
 * claim keeps the others to their promises until the fence has acted.
 */
static void hb_backing_release(struct hb_backing *b)
{
	u8 i;

	b->lease_ns = 0;
	hb_backing_own(b)->claims = b->leads;
	hb_backing_own(b)->holds = false;
	hb_for_each_member(i, b) {
		if (i != b->terms.self)
			b->member[i].until_ns[HB_SUPPORT_BACKS] = 0;
	}
}

/* When is the other member of a pair missing? Its silence proves nothing while
 * this member has no link, or just after that. But if this member has just held
 * alone, the other one cannot hold yet, because it must wait after its start.
 */
static u64 hb_backing_missing_ns(const struct hb_backing *b, u64 now)
{
	u64 silent = hb_backing_silent_ns(b, !b->terms.self);

	if (silent < b->held_ns && now < b->held_ns + hb_backing_longest_ns())
		return silent;
	return max(silent,
		   b->link_ns + HB_PATHS_RETURN_NS + hb_backing_lease_ns(b));
}

/* Two members that hear each other never begin to hold at the same time. One
 * backing for the present claim shows that, however late it comes.
 */
static bool hb_backing_is_alone(const struct hb_backing *b, u64 now)
{
	const struct hb_backer *other = &b->member[!b->terms.self];

	return b->terms.alone &&
	       (hb_backing_own(b)->holds ||
		(other->says.grant_us && other->until_ns[HB_SUPPORT_BACKS]) ||
		now >= hb_backing_missing_ns(b, now));
}

static void hb_backing_claim(struct hb_backing *b, u64 now)
{
	struct hb_ballot *own = hb_backing_own(b);
	u64 until;

	if (!own->claims)
		b->claim_ns = b->stamp_ns + 1;
	own->claims = true;
	/* Another member may still count this node among its backers. */
	if (!hb_backing_is_free(b, b->terms.self, now))
		return;
	if (hb_backing_is_alone(b, now))
		until = now + hb_backing_lease_ns(b);
	else
		until = hb_backing_quorum_ns(b, HB_SUPPORT_BACKS, now);
	b->lease_ns = max(b->lease_ns, until);
	if (own->holds || now >= b->lease_ns)
		return;
	own->holds = true;
	b->holds_ns = now;
	/* If the addresses have come back, the successor has failed. */
	own->successor = HB_NOBODY;
}

/* A step */

static u64 hb_backing_next(const struct hb_backing *b, u64 now)
{
	u64 next = hb_backing_sooner(hb_choice_next(b, now), b->lease_ns, now);
	const struct hb_backer *it;
	u8 i;

	if (b->terms.alone)
		next = min(next, now + hb_backing_lease_ns(b) / 8);
	next = hb_backing_sooner(next, b->outsiders_ns, now);
	hb_for_each_member(i, b) {
		it = &b->member[i];
		next = hb_backing_sooner(next, it->promised_ns, now);
		next = hb_backing_sooner(next, it->until_ns[HB_SUPPORT_HEARS],
					 now);
		next = hb_backing_sooner(next, hb_backing_silent_ns(b, i), now);
	}
	return next;
}

static bool hb_backing_differs(const struct hb_ballot *own,
			       const struct hb_ballot *was)
{
	return own->claims != was->claims || own->holds != was->holds ||
	       own->candidacy != was->candidacy || own->rank != was->rank ||
	       own->waits != was->waits || own->yields != was->yields;
}

u64 hb_backing_step(struct hb_backing *b, u64 now)
{
	struct hb_ballot *own = hb_backing_own(b), was = *own;
	u8 choice, backs = HB_NOBODY;
	const struct hb_backer *it;

	own->holds = now < b->lease_ns;
	if (own->holds)
		b->held_ns = now;
	own->waits = now < b->started_ns;
	hb_choice_step_own(b, now);
	if (hb_choice_hands_over(b, now))
		hb_backing_release(b);
	choice = hb_choice_choose(b, now);
	if (choice == b->terms.self)
		hb_backing_claim(b, now);
	else
		hb_backing_release(b);
	b->holder = HB_NOBODY;
	if (choice != HB_NOBODY) {
		it = &b->member[choice];
		if (it->says.holds)
			b->holder = choice;
		if (!own->claims && it->says.claims && it->shared &&
		    hb_backing_is_free(b, choice, now))
			backs = choice;
	}
	b->joined |= b->holder != HB_NOBODY;
	b->send_now |= backs != b->backs || hb_backing_differs(own, &was);
	b->backs = backs;
	return hb_backing_next(b, now);
}
