// SPDX-License-Identifier: GPL-2.0
/* The lease of floating addresses at its limits. Nothing is drawn here: the
 * tests go through the groups of two to six members, and look at each time
 * limit a nanosecond before it and at it. rounds.c fails each test in which two
 * nodes hold.
 */
#include <linux/errno.h>

#include "rules/quorum.h"

#include "rounds.h"

/* A stamp is a nanosecond later than the one before, so the stamps of one
 * instant run ahead of the clock. So do the leases, but by less than this.
 */
#define AHEAD		1000

static struct hb_rounds before_split, before_change;

static bool hb_is_majority(u8 some, u8 list)
{
	return 2 * hweight8(some & list) > hweight8(list);
}

static u8 hb_first_of(u8 nodes)
{
	return nodes & -nodes;
}

/* Node 0 keeps the lease on a side with a quorum. Else the lease ends after L,
 * and the other side has one after S, if it is a quorum.
 */
static void hb_limit_split(struct kunit *test, u8 all, u8 quorum, u8 side)
{
	u8 other = all & ~side, keeper = hweight8(side) >= quorum;
	u8 taker = hweight8(other) >= quorum ? hb_first_of(other) : 0;
	u64 last = NOW;

	HB_LIMIT_STORY("%u of %#x, side %#x", quorum, all, side);
	hb_rounds_split(side);
	hb_rounds_run(last + L - 1);
	HB_LIMIT_IS(hb_rounds_holders(last + L - 1), BIT(0));
	hb_rounds_talk(last + L + AHEAD);
	HB_LIMIT_IS(hb_rounds_holders(last + L + AHEAD), keeper);
	hb_rounds_talk(last + S - 1);
	HB_LIMIT_IS(hb_rounds_holders(last + S - 1), keeper);
	hb_rounds_talk(last + S);
	HB_LIMIT_IS(hb_rounds_holders(last + S), keeper | taker);
	/* Whoever holds stays when the split ends. */
	hb_rounds_split(all);
	hb_rounds_run(last + 2 * S);
	HB_LIMIT_IS(hb_rounds_holders(last + 2 * S), taker ?: BIT(0));
}

static void hb_limit_splits(struct kunit *test, u8 all, u8 quorum)
{
	u8 i, side;

	HB_LIMIT_STORY("%u of %#x start", quorum, all);
	hb_rounds_begin(test, all);
	hb_for_each_in(i, all)
		OWN(i)->quorum = quorum;
	hb_rounds_run(BOOT + M - 1);
	hb_for_each_in(i, all)
		HB_LIMIT_IS(OWN(i)->waits && !OWN(i)->claims, true);
	hb_rounds_talk(BOOT + M);
	hb_for_each_in(i, all)
		HB_LIMIT_IS(OWN(i)->waits, false);
	before_split = hb_rounds;
	for (side = 1; side <= all; side += 2) {
		hb_rounds = before_split;
		hb_limit_split(test, all, quorum, side);
	}
}

static void hb_backing_decides_each_split(struct kunit *test)
{
	u8 n, quorum;

	for (n = 2; n <= NODES; n++) {
		for (quorum = n / 2 + 1; quorum <= n; quorum++)
			hb_limit_splits(test, BIT(n) - 1, quorum);
	}
}

/* The nodes @changed take the list @new. A new member boots with it. */
static void hb_limit_change(struct kunit *test, u8 new, u8 changed)
{
	u8 i;

	hb_for_each_in(i, new) {
		if (!NODE(i)->list)
			hb_rounds_boot(i, new);
		else if (changed & BIT(i))
			HB_LIMIT_IS(hb_rounds_apply(i, new), 0);
	}
	hb_rounds_talk(NOW);
}

static u8 hb_limit_having(u8 list)
{
	u8 i, nodes = 0;

	for (i = 0; i < NODES; i++)
		nodes |= (NODE(i)->list == list) << i;
	return nodes;
}

/* A side needs a quorum of nodes with one list, or a quorum of both lists. */
static bool hb_limit_may_hold(u8 side, u8 old, u8 new)
{
	return hb_is_majority(side & hb_limit_having(old), old) ||
	       hb_is_majority(side & hb_limit_having(new), new) ||
	       (hb_is_majority(side, old) && hb_is_majority(side, new));
}

static void hb_limit_split_lists(struct kunit *test, u8 old, u8 new, u8 side)
{
	u64 last = NOW;
	u8 holders;

	hb_rounds_split(side);
	hb_rounds_run(last + L - 1);
	hb_rounds_talk(last + S);
	holders = hb_rounds_holders(NOW);
	HB_LIMIT_IS(!!(holders & side), hb_limit_may_hold(side, old, new));
	HB_LIMIT_IS(!!(holders & ~side), hb_limit_may_hold(~side, old, new));
}

static void hb_limit_changes(struct kunit *test, u8 old, u8 new)
{
	u8 changed, side;

	hb_rounds_settle(test, old);
	before_change = hb_rounds;
	for (changed = 0; changed <= (old & new); changed++) {
		if (changed & ~(old & new))
			continue;
		hb_rounds = before_change;
		hb_limit_change(test, new, changed);
		hb_rounds_run(NOW + M);
		before_split = hb_rounds;
		for (side = 1; side <= (old | new); side += 2) {
			HB_LIMIT_STORY("%#x to %#x on %#x, side %#x", old, new,
				       changed, side);
			hb_rounds = before_split;
			hb_limit_split_lists(test, old, new, side);
		}
	}
}

/* Each member comes or goes, each subset knows it, and each split follows. */
static void hb_backing_decides_each_change(struct kunit *test)
{
	u8 all, one;

	for (all = 7; all < BIT(NODES); all = 2 * all + 1) {
		hb_for_each_in(one, all) {
			hb_limit_changes(test, all, all & ~BIT(one));
			hb_limit_changes(test, all & ~BIT(one), all);
		}
	}
}

static void hb_backing_allows_only_single_changes(struct kunit *test)
{
	u8 old, new;

	for (old = 3; old < BIT(NODES); old += 2) {
		hb_rounds_settle(test, old);
		for (new = 3; new < BIT(NODES); new += 2) {
			HB_LIMIT_STORY("%#x to %#x", old, new);
			HB_LIMIT_IS(hb_rounds_check(0, new),
				    hweight8(old ^ new) > 1 ? -ERANGE : 0);
		}
	}
}

/* Node 0 asks for each list that follows @now. Those count for it that have
 * this list already, and the nodes @settled.
 */
static void hb_limit_next_lists(struct kunit *test, u8 now, u8 settled)
{
	u8 one, next;

	hb_for_each_in(one, BIT(NODES) - 2) {
		next = now ^ BIT(one);
		if (next == BIT(0))
			continue;
		HB_LIMIT_IS(hb_rounds_check(0, next),
			    hb_is_majority(settled | hb_limit_having(next),
					   now) ? 0 : -EAGAIN);
	}
}

static void hb_limit_second_change(struct kunit *test, u8 old, u8 new,
				   u8 changed)
{
	u64 first;

	HB_LIMIT_STORY("%#x to %#x on %#x", old, new, changed);
	hb_rounds_settle(test, old);
	first = NOW;
	hb_limit_change(test, new, changed);
	hb_rounds_run(first + M - 1);
	hb_limit_next_lists(test, new, 0);
	NOW++;
	hb_limit_next_lists(test, new, hb_limit_having(new));
}

static void hb_backing_waits_for_most_members_to_change(struct kunit *test)
{
	u8 all, one, fewer, changed;

	for (all = 7; all < BIT(NODES); all = 2 * all + 1) {
		hb_for_each_in(one, all & ~BIT(0)) {
			fewer = all & ~BIT(one);
			for (changed = 1; changed <= fewer; changed += 2) {
				if (changed & BIT(one))
					continue;
				hb_limit_second_change(test, all, fewer,
						       changed);
				hb_limit_second_change(test, fewer, all,
						       changed);
			}
		}
	}
}

static void hb_backing_changes_with_most_members_heard(struct kunit *test)
{
	u8 all, side;
	u64 last;

	for (all = 3; all < BIT(NODES); all = 2 * all + 1) {
		for (side = 1; side <= all; side += 2) {
			HB_LIMIT_STORY("%#x, side %#x", all, side);
			hb_rounds_settle(test, all);
			last = NOW;
			/* New settings with the same list begin no wait. */
			HB_LIMIT_IS(hb_rounds_apply(0, all), 0);
			hb_rounds_split(side);
			hb_rounds_run(last + S - 1);
			hb_limit_next_lists(test, all, all);
			NOW++;
			hb_limit_next_lists(test, all, side);
		}
	}
}

/* The nodes @hasty try the third list. Its quorums need not meet those of the
 * first list, so only the refusals keep two sides from holding.
 */
static void hb_limit_hurry(struct kunit *test, u8 all, u8 third, u8 hasty)
{
	u8 i, side;
	u64 last;

	hb_for_each_in(i, third & hasty) {
		if (!NODE(i)->list)
			hb_rounds_boot(i, third);
		else if (hb_rounds_apply(i, third))
			return;
	}
	hb_rounds_run(NOW + M);
	last = NOW;
	before_split = hb_rounds;
	for (side = 1; side < all; side += 2) {
		hb_rounds = before_split;
		hb_rounds_split(side);
		hb_rounds_talk(last + L - 1);
		hb_rounds_talk(last + S);
		HB_LIMIT_IS(hweight8(hb_rounds_holders(last + S)) <= 1, true);
	}
}

static void hb_limit_two_changes(struct kunit *test, u8 first, u8 second,
				 u8 third)
{
	u8 changed, hasty, ready;

	for (changed = 0; changed <= (first & second); changed++) {
		hb_rounds_settle(test, first);
		hb_limit_change(test, second, changed);
		hb_rounds_run(NOW + M);
		before_change = hb_rounds;
		ready = hb_limit_having(second) & third;
		for (hasty = ready; hasty; hasty = (hasty - 1) & ready) {
			HB_LIMIT_STORY("%#x to %#x on %#x, to %#x on %#x",
				       first, second, changed, third, hasty);
			hb_rounds = before_change;
			hb_limit_hurry(test, first | third, third,
				       hasty | (third & ~second));
		}
	}
}

static void hb_backing_survives_two_changes_in_a_row(struct kunit *test)
{
	u8 all;

	for (all = 15; all < BIT(NODES); all = 2 * all + 1) {
		hb_limit_two_changes(test, all >> 2, all >> 1, all);
		hb_limit_two_changes(test, all, all >> 1, all >> 2);
	}
}

/* The numbers of the members shift when one comes or goes before them. */
static void hb_backing_inherits_the_holder(struct kunit *test)
{
	hb_rounds_settle(test, 0x0e);
	HB_LIMIT_IS(RULES(3)->holder, 0);
	HB_LIMIT_IS(hb_rounds_apply(3, 0x0f), 0);
	HB_LIMIT_IS(RULES(3)->holder, 1);
	HB_LIMIT_IS(hb_rounds_apply(2, 0x0c), 0);
	HB_LIMIT_IS(RULES(2)->holder, HB_NOBODY);
}

/* What a member answers to a new ballot of node 0 */
static struct hb_ballot hb_limit_answer(u8 node)
{
	struct hb_ballot ballot = hb_rounds_tell(0, node);

	hb_rounds_hear(0, node, &ballot);
	return hb_rounds_tell(node, 0);
}

/* Node 0 gets one more backing. Then it is not heard, or only not backed. */
static void hb_limit_last_backing(struct kunit *test, u64 late, bool heard)
{
	struct hb_ballot ballot;
	u64 sent;

	hb_rounds_settle(test, 0x07);
	sent = NOW + MS;
	NOW = sent;
	ballot = hb_limit_answer(1);
	hb_rounds_hear(1, 0, &ballot);
	HB_LIMIT_IS(RULES(0)->lease_ns, sent + L);
	if (heard) {
		NOW += MS;
		ballot = hb_limit_answer(1);
		ballot.grant_us = 0;
		hb_rounds_hear(1, 0, &ballot);
	}
	NOW = sent + late;
	hb_rounds_step(0);
	HB_LIMIT_IS(OWN(0)->holds, late < L);
	HB_LIMIT_IS(OWN(0)->candidacy, late < L || heard ?
		    HB_CANDIDACY_CANDIDATE : HB_CANDIDACY_NO_QUORUM);
}

static void hb_backing_counts_for_l(struct kunit *test)
{
	u64 late;

	for (late = L - 1; late <= L; late++) {
		hb_limit_last_backing(test, late, false);
		hb_limit_last_backing(test, late, true);
	}
}

/* What a member of the list 0x1f can have instead. No list is no backing. */
static const struct hb_limit_terms {
	u8 list, quorum;
} terms[] = {
	{}, { 0x1f, 3 }, { 0x3f, 4 }, { 0x3f, 5 }, { 0x0f, 3 }, { 0x0f, 4 },
	{ 0x17, 3 },
};

static void hb_limit_back(u8 node, const struct hb_limit_terms *its)
{
	struct hb_ballot ballot = hb_limit_answer(node);
	u8 i;

	ballot.n = hweight8(its->list);
	ballot.quorum = its->quorum;
	hb_for_each_in(i, 0x1f & ~its->list)
		ballot.members -= RULES(0)->member[i].id;
	hb_backing_hear(RULES(0), node, &ballot, NOW);
}

/* The digits of @choice give each other member its terms. */
static void hb_limit_lists(struct kunit *test, unsigned int choice)
{
	const struct hb_limit_terms *its[NODES];
	u8 i, backers = BIT(0), alike = BIT(0);
	bool each = true;

	hb_for_each_in(i, 0x1e) {
		its[i] = &terms[choice % ARRAY_SIZE(terms)];
		choice /= ARRAY_SIZE(terms);
		if (!(its[i]->list & BIT(i)))
			continue;
		hb_limit_back(i, its[i]);
		backers |= BIT(i);
		alike |= (its[i]->list == 0x1f) << i;
	}
	hb_rounds_step(0);
	hb_for_each_in(i, backers & ~BIT(0))
		each &= hweight8(backers & its[i]->list) >= its[i]->quorum;
	HB_LIMIT_IS(RULES(0)->lease_ns >= NOW + L,
		    hb_is_majority(alike, 0x1f) ||
		    (hb_is_majority(backers, 0x1f) && each));
}

/* The backers have up to four lists at once, as after a change that an operator
 * has taken back. The lease is renewed only by a quorum of each.
 */
static void hb_backing_needs_a_quorum_of_each_list(struct kunit *test)
{
	const unsigned int n = ARRAY_SIZE(terms);
	unsigned int choice;

	hb_rounds_settle(test, 0x1f);
	NOW += MS;
	before_change = hb_rounds;
	for (choice = 0; choice < n * n * n * n; choice++) {
		HB_LIMIT_STORY("choice %u", choice);
		hb_rounds = before_change;
		hb_limit_lists(test, choice);
	}
}

/* Node 1 does not hear the holder, and claims. Node 2 answers it without a
 * backing before the next tick of a coarse clock, while the stamps of node 1
 * are ahead of that clock.
 */
static void hb_backing_counts_no_answer_without_a_backing(struct kunit *test)
{
	hb_rounds_settle(test, 0x07);
	NODE(0)->reaches = BIT(2);
	NODE(1)->reaches = BIT(2);
	hb_rounds_run(NOW + S);
	hb_rounds_talk(NOW);
	HB_LIMIT_IS(OWN(1)->claims, true);
	HB_LIMIT_IS(hb_rounds_holders(NOW), BIT(0));
}

/* The first ballot with a claim directly follows the last one without. */
static void hb_backing_counts_from_the_first_claim(struct kunit *test)
{
	struct hb_ballot release, claim, backing;

	hb_rounds_settle(test, 0x03);
	RULES(0)->machine_candidacy = HB_CANDIDACY_SERVICE;
	hb_rounds_step(0);
	release = hb_rounds_tell(0, 1);
	RULES(0)->machine_candidacy = HB_CANDIDACY_CANDIDATE;
	hb_rounds_step(0);
	claim = hb_rounds_tell(0, 1);
	HB_LIMIT_IS(claim.claims && claim.stamp == release.stamp + 1, true);
	backing = hb_rounds_tell(1, 0);
	backing.echo = release.stamp;
	hb_rounds_hear(1, 0, &backing);
	HB_LIMIT_IS(OWN(0)->holds, false);
	hb_rounds_hear(0, 1, &claim);
	backing = hb_rounds_tell(1, 0);
	hb_rounds_hear(1, 0, &backing);
	HB_LIMIT_IS(OWN(0)->holds, true);
}

/* The holder's release, with a stamp so far from its last one */
static struct hb_ballot hb_limit_release(s64 later_by)
{
	struct hb_ballot release = RULES(1)->member[0].says;

	release.stamp += later_by;
	release.claims = false;
	release.holds = false;
	release.candidacy = HB_CANDIDACY_SERVICE;
	return release;
}

static bool hb_limit_has_promised(void)
{
	return RULES(1)->member[0].promised_ns > NOW;
}

static void hb_backing_tells_the_lives_of_a_member_apart(struct kunit *test)
{
	static const struct {
		s64 later_by;
		bool heard, frees;
	} stamps[] = {
		{ -(s64)HB_QUORUM_REORDER_NS, true, false },
		{ -(s64)HB_QUORUM_REORDER_NS + 1, false, false },
		{ 0, false, false },
		{ 1, true, true },
		{ HB_QUORUM_REORDER_NS - 1, true, true },
		{ HB_QUORUM_REORDER_NS, true, false },
	};
	struct hb_ballot release;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(stamps); i++) {
		HB_LIMIT_STORY("later by %lld", stamps[i].later_by);
		hb_rounds_settle(test, 0x07);
		release = hb_limit_release(stamps[i].later_by);
		hb_rounds_hear(0, 1, &release);
		HB_LIMIT_IS(RULES(1)->holder == HB_NOBODY, stamps[i].heard);
		HB_LIMIT_IS(hb_limit_has_promised(), !stamps[i].frees);
	}
}

/* Only the echo shows that the release of another life is the newer word. */
static void hb_backing_frees_for_a_new_life_after_an_answer(struct kunit *test)
{
	struct hb_ballot before, after, release;

	hb_rounds_settle(test, 0x07);
	before = hb_rounds_tell(1, 0);
	release = hb_limit_release(HB_QUORUM_REORDER_NS);
	release.echo = before.stamp;
	hb_rounds_hear(0, 1, &release);
	HB_LIMIT_IS(hb_limit_has_promised(), true);
	after = hb_rounds_tell(1, 0);
	HB_LIMIT_IS(after.stamp, before.stamp + 1);
	/* Node 1 has not sent this stamp yet. */
	release.stamp++;
	release.echo = after.stamp + 1;
	hb_rounds_hear(0, 1, &release);
	HB_LIMIT_IS(hb_limit_has_promised(), true);
	release.stamp++;
	release.echo = after.stamp;
	NOW += MS;
	hb_rounds_hear(0, 1, &release);
	HB_LIMIT_IS(hb_limit_has_promised(), false);
}

static void hb_backing_drops_only_an_older_leadership(struct kunit *test)
{
	struct hb_ballot ballot;
	u64 theirs;

	for (theirs = 6; theirs <= 8; theirs++) {
		hb_rounds_settle(test, 0x07);
		OWN(0)->leadership = 7;
		OWN(1)->leadership = theirs;
		ballot = hb_rounds_tell(1, 0);
		hb_rounds_hear(1, 0, &ballot);
		HB_LIMIT_IS(OWN(0)->leadership, theirs > 7 ? 0 : 7);
	}
}

/* A pair with AllowSplitBrain, of which node 0 holds */
static void hb_limit_pair(struct kunit *test)
{
	hb_rounds_settle(test, 0x03);
	RULES(0)->terms.alone = true;
	RULES(1)->terms.alone = true;
	hb_rounds_talk(NOW + MS);
}

static bool hb_limit_holds_at(u8 node, u64 now)
{
	NOW = now;
	hb_rounds_step(node);
	return OWN(node)->holds;
}

static void hb_backing_holds_alone_after_s(struct kunit *test)
{
	u64 last, link;

	hb_limit_pair(test);
	last = NOW;
	HB_LIMIT_IS(hb_limit_holds_at(1, last + S - 1), false);
	HB_LIMIT_IS(hb_limit_holds_at(1, last + S), true);

	/* Silence proves nothing while the paths of a new link return. */
	hb_limit_pair(test);
	link = NOW + 10 * S;
	RULES(1)->link_ns = link;
	HB_LIMIT_IS(hb_limit_holds_at(1, link + 1500 * MS + L - 1), false);
	HB_LIMIT_IS(hb_limit_holds_at(1, link + 1500 * MS + L), true);
}

/* Node 1 holds alone until @alone after the other one fell silent, loses its
 * link, and gets it back after @away. Does it hold at once?
 */
static bool hb_limit_returns(struct kunit *test, u64 alone, u64 away)
{
	u64 silent;

	hb_limit_pair(test);
	silent = NOW + S;
	HB_LIMIT_IS(hb_limit_holds_at(1, silent), true);
	RULES(1)->machine_candidacy = HB_CANDIDACY_NO_LINK;
	HB_LIMIT_IS(hb_limit_holds_at(1, silent + alone), false);
	RULES(1)->machine_candidacy = HB_CANDIDACY_CANDIDATE;
	RULES(1)->link_ns = silent + alone + away;
	return hb_limit_holds_at(1, RULES(1)->link_ns);
}

static void hb_backing_holds_alone_again_within_m(struct kunit *test)
{
	HB_LIMIT_IS(hb_limit_returns(test, 1, M - 1), true);
	HB_LIMIT_IS(hb_limit_returns(test, 1, M), false);
	HB_LIMIT_IS(hb_limit_returns(test, 0, 1), false);
}

/* The other one of a pair has held too if it has not heard us for over L. */
static void hb_backing_notices_a_contest(struct kunit *test)
{
	struct hb_ballot ballot;
	u64 gap, heard;

	for (gap = L; gap <= L + 1; gap++) {
		hb_limit_pair(test);
		HB_LIMIT_IS(RULES(0)->contested, false);
		heard = RULES(0)->member[1].until_ns[HB_SUPPORT_HEARS] - L;
		HB_LIMIT_IS(hb_limit_holds_at(0, heard + L / 2), true);
		HB_LIMIT_IS(hb_limit_holds_at(0, heard + gap), true);
		ballot = hb_rounds_tell(0, 1);
		hb_rounds_hear(0, 1, &ballot);
		ballot = hb_rounds_tell(1, 0);
		hb_rounds_hear(1, 0, &ballot);
		HB_LIMIT_IS(RULES(0)->contested, gap > L);
	}
	hb_rounds_settle(test, 0x07);
	ballot = hb_rounds_tell(1, 0);
	ballot.holds = true;
	hb_rounds_hear(1, 0, &ballot);
	HB_LIMIT_IS(RULES(0)->contested, true);
}

static struct kunit_case hb_limits_backing_cases[] = {
	KUNIT_CASE(hb_backing_decides_each_split),
	KUNIT_CASE(hb_backing_allows_only_single_changes),
	KUNIT_CASE(hb_backing_waits_for_most_members_to_change),
	KUNIT_CASE(hb_backing_changes_with_most_members_heard),
	KUNIT_CASE(hb_backing_inherits_the_holder),
	KUNIT_CASE(hb_backing_counts_for_l),
	KUNIT_CASE(hb_backing_needs_a_quorum_of_each_list),
	KUNIT_CASE(hb_backing_counts_no_answer_without_a_backing),
	KUNIT_CASE(hb_backing_counts_from_the_first_claim),
	KUNIT_CASE(hb_backing_tells_the_lives_of_a_member_apart),
	KUNIT_CASE(hb_backing_frees_for_a_new_life_after_an_answer),
	KUNIT_CASE(hb_backing_drops_only_an_older_leadership),
	KUNIT_CASE(hb_backing_holds_alone_after_s),
	KUNIT_CASE(hb_backing_holds_alone_again_within_m),
	KUNIT_CASE(hb_backing_notices_a_contest),
	KUNIT_CASE(hb_backing_decides_each_change),
	KUNIT_CASE(hb_backing_survives_two_changes_in_a_row),
	{}
};

static struct kunit_suite hb_limits_backing_suite = {
	.name = "hb_limits_backing",
	.test_cases = hb_limits_backing_cases,
};

kunit_test_suite(hb_limits_backing_suite);
