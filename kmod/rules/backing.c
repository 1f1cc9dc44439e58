// SPDX-License-Identifier: GPL-2.0
/* Who holds the floating addresses of a group. Only the promises and the lease
 * matter for safety. Any choice of a candidate is safe.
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
 * from their promises, so step 5 follows at once.
 */
#include <linux/bitops.h>
#include <linux/errno.h>
#include <linux/limits.h>
#include <linux/minmax.h>
#include <linux/time64.h>

#include "rules/backing.h"
#include "rules/quorum.h"

/* For a packet that has just passed the gate */
#define HB_BACKING_MARGIN_NS	(1000ULL * NSEC_PER_USEC)
/* A member counts as distant only if all its round trips were long so long. */
#define HB_BACKING_TIMELY_NS	(1000000ULL * NSEC_PER_USEC)
/* Paths that have been down ask once a second, so they return one by one. */
#define HB_BACKING_RETURN_NS	(1500000ULL * NSEC_PER_USEC)
/* A cut that follows the addresses moves them only once in this time. */
#define HB_BACKING_STAY_NS	(60000000ULL * NSEC_PER_USEC)
/* A preemption that fails is two moves, so it gets twice the time. */
#define HB_BACKING_TRIAL_NS	(2 * HB_BACKING_STAY_NS)

#define hb_for_each_member(i, b) \
	for ((i) = 0; (i) < hb_backing_own(b)->n; (i)++)

/* After this time, a lease of @us has ended on every clock. */
static u64 hb_backing_wait_ns(u32 us)
{
	return HB_QUORUM_DRIFT * us + HB_BACKING_MARGIN_NS;
}

static u64 hb_backing_longest_ns(void)
{
	return hb_backing_wait_ns(HB_ADDRESS_LEASE_MAX_US);
}

static u64 hb_backing_lease_ns(const struct hb_backing *b)
{
	return (u64)hb_backing_own(b)->lease_us * NSEC_PER_USEC;
}

/* Two nodes use the longer one of their intervals, so they need the longer one
 * of their lease times.
 */
static u32 hb_backing_grant_us(const struct hb_backing *b, u8 member)
{
	return max(hb_backing_own(b)->lease_us,
		   b->member[member].says.lease_us);
}

/* When does the last ballot of a member stop counting? */
static u64 hb_backing_silent_ns(const struct hb_backing *b, u8 member)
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

int hb_backing_check(const struct hb_backing *b, const struct hb_backing *old,
		     u64 now)
{
	const struct hb_ballot *own = hb_backing_own(old);
	unsigned int kept = 0, settled = 0, removed, added;
	const struct hb_backer *it;
	u8 i;

	hb_for_each_member(i, old) {
		it = &old->member[i];
		if (hb_backing_find(b, it->id) != HB_NOBODY)
			kept++;
		if (now >= hb_backing_silent_ns(old, i))
			continue;
		settled += it->says.members == hb_backing_sum(b) ||
			   (it->says.members == own->members &&
			    now - it->listed_ns >= hb_backing_longest_ns());
	}
	removed = own->n - kept;
	added = hb_backing_own(b)->n - kept;
	/* Lists that differ by two members can have separate quorums. */
	if (removed + added > 1)
		return -ERANGE;
	/* Two members that may hold alone have no quorum to protect. */
	if (removed + added == 0 || old->terms.alone)
		return 0;
	/* The list before the present one must no longer have a quorum. */
	if (2 * settled <= own->n)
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
	self->says.detailed = true;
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
	own.detailed = true;
	own.yields = self->says.yields;
	own.paths_down = self->says.paths_down;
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
	if (hb_backing_own(b)->claims && sent >= b->claim_ns)
		until[HB_SUPPORT_BACKS] =
			max(until[HB_SUPPORT_BACKS],
			    sent + (u64)it->says.grant_us * NSEC_PER_USEC);
}

/* A member that gives the addresses up by a command has not failed. */
static bool hb_backing_obeys(const struct hb_ballot *ballot)
{
	return ballot->yields || ballot->candidacy == HB_CANDIDACY_STOPPED ||
	       ballot->candidacy == HB_CANDIDACY_MAINTENANCE ||
	       (ballot->successor != HB_NOBODY &&
		!(ballot->rank & HB_RANK_DEMOTED));
}

/* Note since when a member has said what it says now. */
static void hb_backing_take_history(struct hb_backing *b, u8 member,
				    const struct hb_ballot *ballot, u64 now)
{
	bool was_silent = now >= hb_backing_silent_ns(b, member);
	struct hb_backer *it = &b->member[member];

	if (hb_backing_candidacy(b, member, now) != HB_CANDIDACY_CANDIDATE ||
	    ballot->rank != it->says.rank)
		it->candidate_ns = now;
	if (!it->says.reaches || was_silent)
		it->reaches_ns = now;
	if (!it->says.yields)
		it->yields_ns = now;
	if (!it->says.holds || was_silent)
		it->seen_to_begin = !was_silent;
	if (ballot->members != it->says.members)
		it->listed_ns = now;
	if (it->says.holds && !ballot->holds && ballot->paths_down &&
	    !was_silent)
		it->cut_ns = now;
	if (hb_backing_obeys(ballot))
		it->trial_ns = 0;
	if (hb_backing_obeys(ballot) && it->says.holds)
		b->member[b->terms.self].cut_ns = 0;
	/* It has got another chance. */
	if (ballot->holds)
		it->cut_ns = 0;
}

void hb_backing_hear(struct hb_backing *b, u8 member,
		     const struct hb_ballot *ballot, u64 now)
{
	struct hb_backer *it = &b->member[member];
	struct hb_readiness known = it->says.readiness;
	struct hb_ballot *own = hb_backing_own(b);
	u64 sent = ballot->echo - b->life;

	/* A copy, or another packet has overtaken it. */
	if (it->says.stamp - ballot->stamp < HB_QUORUM_REORDER_NS)
		return;
	if (sent > b->stamp_ns)
		sent = 0;
	hb_backing_take_release(b, it, ballot, sent);
	hb_backing_take_history(b, member, ballot, now);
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
	if (ballot->detailed && !ballot->readiness.backers)
		it->says.readiness = known;
	it->shared = hb_backing_shared(b, ballot);
	it->heard_ns = now;
	hb_backing_take_support(b, member, sent);
}

/* A backing can wait an interval for its heartbeat, and must then last until
 * the next one comes. So the lease needs a round trip and two intervals. The
 * echo gives the round trip, because a path knows only short ones.
 */
void hb_backing_time(struct hb_backing *b, u8 member, u32 hold_us,
		     u32 interval_us, u64 now)
{
	u64 ahead_us = 2ULL * interval_us - min(hold_us, interval_us);
	struct hb_backer *it = &b->member[member];

	it->late = now + ahead_us * NSEC_PER_USEC >
		   it->until_ns[HB_SUPPORT_HEARS];
	if (!it->late)
		it->timely_ns = now;
}

bool hb_backing_is_urgent(const struct hb_backing *b, u8 member,
			  u32 interval_us, u8 multiplier)
{
	u64 usual_us = (multiplier + 2ULL) * interval_us;

	return b->backs == member && hb_backing_grant_us(b, member) < usual_us;
}

/* Would the backings of a member follow each other without gaps? */
static bool hb_backing_is_near(const struct hb_backing *b, u8 member, u64 now)
{
	const struct hb_backer *it = &b->member[member];
	u64 lately = max(HB_BACKING_TIMELY_NS, hb_backing_lease_ns(b));

	if (member == b->terms.self)
		return true;
	return it->shared && now < it->until_ns[HB_SUPPORT_HEARS] &&
	       (!it->late || now < it->timely_ns + lately);
}

/* Returns the number of near members. Those that do not wait are @backers. */
static u8 hb_backing_count_near(const struct hb_backing *b, u64 *backers,
				u64 now)
{
	u8 i, near = 0;

	*backers = BIT_ULL(b->terms.self);
	hb_for_each_member(i, b) {
		if (!hb_backing_is_near(b, i, now))
			continue;
		near++;
		*backers |= (u64)!b->member[i].says.waits << i;
	}
	return near;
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

static void hb_backing_release(struct hb_backing *b)
{
	u8 i;

	b->lease_ns = 0;
	hb_backing_own(b)->claims = false;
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
		   b->link_ns + HB_BACKING_RETURN_NS + hb_backing_lease_ns(b));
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

/* The choice */

static u64 hb_backing_in_use_ns(const struct hb_backing *b)
{
	/* The machine that speaks for an address may be the group's holder. */
	if (b->joined || !b->overheard_ns)
		return 0;
	return b->overheard_ns + hb_backing_longest_ns();
}

void hb_backing_survey(struct hb_backing *b, bool paths_down, u64 reaches,
		       u64 now)
{
	struct hb_ballot *own = hb_backing_own(b);

	if (!own->paths_down)
		b->paths_down_ns = now;
	b->send_now |= paths_down != own->paths_down || reaches != b->reaches;
	own->paths_down = paths_down;
	b->reaches = reaches;
}

/* Overload follows the addresses, and looks like a cut. So a holder stays for a
 * while if the former one has recovered by giving them up, or if they have come
 * back after it gave them up itself.
 */
static u64 hb_backing_stays_ns(const struct hb_backing *b)
{
	const struct hb_backer *it;
	u64 stay, until = 0;
	u8 i;

	hb_for_each_member(i, b) {
		it = &b->member[i];
		if (i == b->terms.self)
			stay = HB_BACKING_TRIAL_NS;
		else
			stay = it->says.paths_down ? HB_BACKING_RETURN_NS :
						     HB_BACKING_STAY_NS;
		if (it->cut_ns)
			until = max(until, it->cut_ns + stay);
	}
	return hb_backing_own(b)->holds ? until : 0;
}

/* From when on is it this member that is cut off, and not the whole network?
 * The others notice a failure of the network up to a lease later.
 */
static u64 hb_backing_cut_off_ns(const struct hb_backing *b, u64 now)
{
	u64 proven = U64_MAX;
	u8 i;

	if (!hb_backing_own(b)->paths_down)
		return U64_MAX;
	hb_for_each_member(i, b) {
		if (b->member[i].says.reaches &&
		    hb_backing_candidacy(b, i, now) == HB_CANDIDACY_CANDIDATE)
			proven = min(proven, b->member[i].reaches_ns +
					     HB_BACKING_RETURN_NS);
	}
	proven = max(proven, hb_backing_stays_ns(b));
	return max(proven, b->paths_down_ns + hb_backing_lease_ns(b));
}

static enum hb_candidacy hb_backing_own_candidacy(const struct hb_backing *b,
						  u64 now)
{
	const struct hb_ballot *own = hb_backing_own(b);

	if (!own->rank)
		return HB_CANDIDACY_NOT_LISTED;
	if (b->machine_candidacy != HB_CANDIDACY_CANDIDATE)
		return b->machine_candidacy;
	if (now >= hb_backing_cut_off_ns(b, now))
		return HB_CANDIDACY_CUT_OFF;
	if (b->terms.follows && !own->leadership)
		return HB_CANDIDACY_NOT_LEADER;
	if (now < hb_backing_in_use_ns(b))
		return HB_CANDIDACY_IN_USE;
	if (now < b->outsiders_ns)
		return HB_CANDIDACY_STARTING;
	if (!b->terms.alone &&
	    hb_backing_quorum_ns(b, HB_SUPPORT_HEARS, now) <= now)
		return HB_CANDIDACY_NO_QUORUM;
	return HB_CANDIDACY_CANDIDATE;
}

enum hb_candidacy hb_backing_candidacy(const struct hb_backing *b, u8 member,
				       u64 now)
{
	const struct hb_backer *it = &b->member[member];

	if (now >= hb_backing_silent_ns(b, member))
		return HB_CANDIDACY_UNHEARD;
	return it->shared ? it->says.candidacy : HB_CANDIDACY_OTHER_MEMBERS;
}

static bool hb_backing_stands(const struct hb_backing *b, u8 member, u64 now)
{
	return member < hb_backing_own(b)->n &&
	       hb_backing_candidacy(b, member, now) == HB_CANDIDACY_CANDIDATE;
}

/* The candidate with the best rank among a set, or HB_NOBODY */
static u8 hb_backing_best(const struct hb_backing *b, u64 set, u64 now)
{
	u8 i, best = HB_NOBODY;

	hb_for_each_member(i, b) {
		if (set & BIT_ULL(i) && hb_backing_stands(b, i, now) &&
		    (best == HB_NOBODY ||
		     b->member[i].says.rank < b->member[best].says.rank))
			best = i;
	}
	return best;
}

/* A candidate that this member or another one has named, or HB_NOBODY */
static u8 hb_backing_successor(const struct hb_backing *b, u64 now)
{
	const struct hb_ballot *says;
	u8 i;

	hb_for_each_member(i, b) {
		says = &b->member[i].says;
		if (now < hb_backing_silent_ns(b, i) &&
		    says->members == hb_backing_own(b)->members &&
		    hb_backing_stands(b, says->successor, now) &&
		    !b->member[says->successor].says.holds)
			return says->successor;
	}
	return HB_NOBODY;
}

static bool hb_backing_is_demoted(const struct hb_backing *b, u8 member)
{
	return b->member[member].says.rank & HB_RANK_DEMOTED;
}

bool hb_backing_move(struct hb_backing *b, u8 member, u64 now)
{
	if (member == HB_NOBODY && b->holder != HB_NOBODY)
		member = hb_backing_best(b, ~BIT_ULL(b->holder), now);
	if (!hb_backing_stands(b, member, now))
		return false;
	if (b->holder != HB_NOBODY && !hb_backing_is_demoted(b, b->holder) &&
	    hb_backing_is_demoted(b, member))
		return false;
	hb_backing_own(b)->successor = member;
	/* In a pair, the successor's claim can take longer than a lease. */
	b->successor_ns = now + (b->terms.alone ? hb_backing_longest_ns() :
						  hb_backing_lease_ns(b));
	b->send_now = true;
	return true;
}

static bool hb_backing_is_distant(const struct hb_backing *b, u8 member)
{
	return (b->member[member].says.rank & ~HB_RANK_DEMOTED) >
	       HB_RANK_DISTANT;
}

/* The addresses have come back from there during a trial. Or the member has
 * recovered from a cut by giving them up, as from an overload.
 */
static bool hb_backing_has_failed(const struct hb_backing *b, u8 member)
{
	const struct hb_backer *it = &b->member[member];

	return b->holds_ns < it->trial_ns ||
	       (it->cut_ns &&
		it->candidate_ns < it->cut_ns + 2 * HB_BACKING_RETURN_NS);
}

/* When does the holder yield to a member because of its rank? */
static u64 hb_backing_preempts_ns(const struct hb_backing *b, u8 member)
{
	const struct hb_backer *it = &b->member[member];
	u64 wait = hb_backing_has_failed(b, member) ? HB_BACKING_TRIAL_NS : 0;

	if (hb_backing_is_demoted(b, b->terms.self) &&
	    !hb_backing_is_demoted(b, member))
		return hb_backing_is_distant(b, member) && !b->yields &&
		       b->began_demoted ? b->holds_ns + wait : 0;
	if (!b->terms.preempt_us || it->says.rank >= hb_backing_own(b)->rank)
		return U64_MAX;
	wait = max(wait, (u64)b->terms.preempt_us * NSEC_PER_USEC);
	return max(it->candidate_ns, b->holds_ns) + wait;
}

/* The member to which the holder yields now for its rank, or HB_NOBODY */
static u8 hb_backing_preempt(struct hb_backing *b, u64 now)
{
	u64 better = 0;
	u8 i;

	hb_for_each_member(i, b)
		better |= (u64)(now >= hb_backing_preempts_ns(b, i)) << i;
	i = hb_backing_best(b, better, now);
	if (i != HB_NOBODY && !b->yields)
		b->member[i].trial_ns = now + HB_BACKING_TRIAL_NS;
	return i;
}

/* The release names the successor, as not all may have heard the request. */
static void hb_backing_step_move(struct hb_backing *b, u64 now)
{
	struct hb_ballot *own = hb_backing_own(b);
	u8 successor;

	if (own->successor != HB_NOBODY &&
	    (now >= b->successor_ns || b->member[own->successor].says.holds))
		own->successor = HB_NOBODY;
	if (!own->holds)
		return;
	successor = hb_backing_successor(b, now);
	own->by_command = successor != HB_NOBODY;
	if (!own->by_command)
		successor = hb_backing_preempt(b, now);
	if (successor != HB_NOBODY && hb_backing_move(b, successor, now))
		hb_backing_release(b);
}

/* Do the last ballots of a quorum back this member? */
static bool hb_backing_is_backed(const struct hb_backing *b)
{
	u8 i, backers = 1;

	hb_for_each_member(i, b)
		backers += !!b->member[i].says.grant_us;
	return backers >= hb_backing_own(b)->quorum;
}

/* Two members can believe to hold, if one of their clocks has stood still. The
 * one that is still backed stays. Without a quorum, the rank decides.
 */
enum hb_precedence {
	HB_PRECEDENCE_CANDIDATE,
	HB_PRECEDENCE_SUCCESSOR,
	HB_PRECEDENCE_ABANDONED_HOLDER,
	HB_PRECEDENCE_HOLDER,
	HB_PRECEDENCE_BACKED_HOLDER,
};

static enum hb_precedence hb_backing_precedence(const struct hb_backing *b,
						u8 member, u8 successor,
						u64 now)
{
	if (!b->member[member].says.holds)
		return member == successor ? HB_PRECEDENCE_SUCCESSOR :
					     HB_PRECEDENCE_CANDIDATE;
	if (b->terms.alone)
		return HB_PRECEDENCE_HOLDER;
	if (member == b->terms.self)
		return hb_backing_is_backed(b) ? HB_PRECEDENCE_BACKED_HOLDER :
						 HB_PRECEDENCE_ABANDONED_HOLDER;
	return now < b->member[member].promised_ns ?
	       HB_PRECEDENCE_BACKED_HOLDER : HB_PRECEDENCE_HOLDER;
}

/* A holder with a very different list can't be backed, but is not displaced. */
static u8 hb_backing_choose(const struct hb_backing *b, u64 now)
{
	u8 i, best = HB_NOBODY, successor = hb_backing_successor(b, now);
	const struct hb_ballot *says;
	unsigned int score, most = 0;
	u64 newest = 0;

	hb_for_each_member(i, b) {
		says = &b->member[i].says;
		if (now >= hb_backing_silent_ns(b, i) ||
		    says->candidacy != HB_CANDIDACY_CANDIDATE ||
		    !(b->member[i].shared || says->holds))
			continue;
		score = (hb_backing_precedence(b, i, successor, now) + 1) *
			(U8_MAX + 1) - says->rank;
		if (says->leadership > newest ||
		    (says->leadership == newest && score > most)) {
			newest = says->leadership;
			most = score;
			best = i;
		}
	}
	return best;
}

static u64 hb_backing_sooner(u64 next, u64 at, u64 now)
{
	return at > now ? min(next, at) : next;
}

static u64 hb_backing_next(const struct hb_backing *b, u64 now)
{
	u64 next = hb_backing_sooner(U64_MAX, b->lease_ns, now);
	const struct hb_backer *it;
	u8 i;

	if (b->terms.alone)
		next = min(next, now + hb_backing_lease_ns(b) / 8);
	next = hb_backing_sooner(next, b->outsiders_ns, now);
	next = hb_backing_sooner(next, b->successor_ns, now);
	next = hb_backing_sooner(next, hb_backing_in_use_ns(b), now);
	next = hb_backing_sooner(next, hb_backing_cut_off_ns(b, now), now);
	hb_for_each_member(i, b) {
		it = &b->member[i];
		next = hb_backing_sooner(next, it->promised_ns, now);
		next = hb_backing_sooner(next, it->until_ns[HB_SUPPORT_HEARS],
					 now);
		next = hb_backing_sooner(next, hb_backing_silent_ns(b, i), now);
		next = hb_backing_sooner(next, hb_backing_preempts_ns(b, i),
					 now);
	}
	return next;
}

/* A holder is never distant, because its own load can be what delays it. The
 * last of all ranks has no room to get worse, and needs none.
 */
static void hb_backing_step_rank(struct hb_backing *b, u8 near)
{
	struct hb_ballot *own = hb_backing_own(b);

	own->rank &= ~HB_RANK_DEMOTED;
	if (own->rank > HB_RANK_DISTANT)
		own->rank -= HB_RANK_DISTANT;
	if (own->candidacy == HB_CANDIDACY_CANDIDATE && near < own->quorum &&
	    !own->holds && !b->terms.alone && own->rank < HB_RANK_DISTANT)
		own->rank += HB_RANK_DISTANT;
	if (own->rank && (b->demoted || b->yields || b->was_cut_off))
		own->rank |= HB_RANK_DEMOTED;
	b->began_demoted = (b->began_demoted || !own->holds) &&
			   own->rank & HB_RANK_DEMOTED;
}

/* What this member says about itself, before it chooses */
static void hb_backing_step_own(struct hb_backing *b, u64 now)
{
	struct hb_ballot *own = hb_backing_own(b);
	u8 near = hb_backing_count_near(b, &own->readiness.backers, now);

	if (!own->yields)
		b->member[b->terms.self].yields_ns = now;
	own->yields = b->yields;
	own->holds = now < b->lease_ns;
	if (own->holds)
		b->held_ns = now;
	own->waits = now < b->started_ns;
	own->candidacy = hb_backing_own_candidacy(b, now);
	if (own->holds && own->candidacy == HB_CANDIDACY_CUT_OFF)
		b->member[b->terms.self].cut_ns = now;
	b->was_cut_off |= own->candidacy == HB_CANDIDACY_CUT_OFF;
	/* The proof ends with the third member, but the cable is no better. */
	b->was_cut_off &= own->paths_down;
	hb_backing_step_rank(b, near);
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

	hb_backing_step_own(b, now);
	hb_backing_step_move(b, now);
	choice = hb_backing_choose(b, now);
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
