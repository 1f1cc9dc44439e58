// SPDX-License-Identifier: GPL-2.0
/* The lease of floating addresses: never two holders, and one in time */
#include <linux/errno.h>
#include <linux/string.h>

#include "floats.h"
#include "rules/choice.h"
#include "rules/quorum.h"

static void hb_backing_survives_attacks(struct kunit *test)
{
	fl.test = test;
	fl.tenures = 0;
	fl.steps = 0;
	fl.questions = 0;
	for (fl.seed = 0; fl.seed < HB_SEEDS; fl.seed++) {
		hb_float_begin(BIT(3 + fl.seed % 3) - 1);
		hb_float_pass(STORM, true);
	}
	kunit_info(test, "%u seeds, %u tenures, %u changes of members\n",
		   fl.seed, fl.tenures, fl.steps);
	KUNIT_EXPECT_GT(test, fl.tenures, 10U * HB_SEEDS);
	KUNIT_EXPECT_GT(test, fl.steps, 2U * HB_SEEDS);
	KUNIT_EXPECT_GT(test, fl.questions, 2U * HB_SEEDS);
}

static void hb_backing_recovers(struct kunit *test)
{
	const u64 failover = 450 * MS * 102 / 100 + 8 * TICK;
	u8 i, old;

	fl.test = test;
	for (fl.seed = 0; fl.seed < HB_SEEDS; fl.seed++) {
		hb_float_begin(BIT(3 + fl.seed % 3) - 1);
		old = fl.holder;
		fl.node[old].candidacy = HB_CANDIDACY_SERVICE;
		hb_float_expect(6 * TICK, "a release is slow");
		fl.node[old].candidacy = HB_CANDIDACY_CANDIDATE;
		hb_float_expect(0, "a returning candidate disturbs");
		i = (old + 1) % 3;
		hb_backing_move(&fl.node[i].b, old, fl.node[i].clock);
		fl.node[i].next = 0;
		hb_float_expect(6 * TICK, "a move is slow");
		HB_FLOAT_CHECK(fl.holder == old, "a move goes elsewhere");
		hb_float_boot(i, 0);
		hb_float_expect(0, "the restart of a backer disturbs");
		hb_float_pass(CALM, false);
		fl.node[old].cut = U8_MAX;
		hb_float_expect(failover, "a failover is slow");
		fl.node[old].cut = 0;
		hb_float_expect(0, "the old holder disturbs");
		hb_float_boot(fl.holder, 0);
		hb_float_expect(failover, "the restart of a holder is slow");
	}
}

/* The nodes get the file in a random order. */
static void hb_float_roll_out(u8 members)
{
	u8 done = 0, i;

	hb_float_pass(CALM, false);
	fl.list[fl.lists++] = members;
	fl.vacant = 0;
	while (done != BIT(NODES) - 1) {
		i = hb_float_below(NODES);
		if (done & BIT(i))
			continue;
		HB_FLOAT_CHECK(!hb_float_apply(i, fl.lists - 1),
			       "a step is refused");
		done |= BIT(i);
		hb_float_pass(1000 * MS, false);
	}
	HB_FLOAT_CHECK(fl.holder != NODES && fl.vacant * TICK <= 500 * MS,
		       "a step costs more than a failover");
}

static void hb_backing_changes_members(struct kunit *test)
{
	fl.test = test;
	for (fl.seed = 0; fl.seed < HB_SEEDS / 4; fl.seed++) {
		hb_float_begin(0x07);
		hb_float_roll_out(0x0f);
		hb_float_roll_out(0x0f ^ BIT(fl.seed % 4));
	}
}

static void hb_backing_refuses_large_steps(struct kunit *test)
{
	fl.test = test;
	hb_float_begin(0x07);
	fl.list[1] = 0x0f;
	fl.list[2] = 0x1f;
	fl.list[3] = 0x0b;
	KUNIT_EXPECT_EQ(test, hb_float_apply(0, 2), -ERANGE);
	KUNIT_EXPECT_EQ(test, hb_float_apply(0, 3), -ERANGE);
	KUNIT_EXPECT_EQ(test, hb_float_apply(0, 1), 0);
	KUNIT_EXPECT_EQ(test, hb_float_apply(3, 1), 0);
	hb_float_pass(CALM, false);
	KUNIT_EXPECT_EQ(test, hb_float_apply(0, 2), -EAGAIN);
	KUNIT_EXPECT_EQ(test, hb_float_apply(1, 1), 0);
	hb_float_pass(1000 * MS, false);
	KUNIT_EXPECT_EQ(test, hb_float_apply(0, 2), -EAGAIN);
	hb_float_pass(CALM, false);
	KUNIT_EXPECT_EQ(test, hb_float_apply(0, 2), 0);
}

/* Node 0 has missed two steps, and node 1 the second one. Together they are a
 * quorum of the first list, and the three others are one of the last list.
 */
static void hb_backing_outvotes_a_stale_list(struct kunit *test)
{
	u8 i, list;

	fl.test = test;
	hb_float_begin(0x07);
	fl.list[1] = 0x0f;
	fl.list[2] = 0x1f;
	for (list = 1; list <= 2; list++) {
		hb_float_pass(CALM, false);
		for (i = list; i < NODES; i++)
			KUNIT_EXPECT_EQ(test, hb_float_apply(i, list), 0);
	}
	for (i = 0; i < NODES; i++)
		fl.node[i].cut = i < 2 ? ~0x03 : 0x03;
	hb_float_pass(CALM, false);
	KUNIT_EXPECT_TRUE(test, fl.holder >= 2 && fl.holder < NODES);
}

/* The holder has a long lease from node 1, which restarts with a short one. */
static void hb_backing_waits_after_a_start(struct kunit *test)
{
	u8 holder, backer;

	fl.test = test;
	hb_float_begin(0x07);
	holder = fl.holder;
	backer = (holder + 1) % 3;
	fl.node[holder].cut = ~BIT(backer);
	hb_backing_own(&fl.node[holder].b)->lease_us = HB_ADDRESS_LEASE_MAX_US;
	hb_float_pass(1000 * MS, false);
	fl.node[holder].cut = U8_MAX;
	hb_float_boot(backer, 0);
	hb_float_pass(CALM, false);
	KUNIT_EXPECT_TRUE(test, fl.holder != holder && fl.holder != NODES);
}

/* Node 2 gets a release of node 0 during a later tenure, and a later life. */
static void hb_backing_ignores_old_releases(struct kunit *test)
{
	struct hb_float_node *backer = &fl.node[2];
	struct hb_ballot release;

	fl.test = test;
	hb_float_begin(0x07);
	hb_float_move(1);
	hb_backing_tell(&fl.node[0].b, 2, fl.node[0].clock, &release);
	KUNIT_ASSERT_TRUE(test, !release.claims);
	hb_float_move(0);
	hb_backing_hear(&backer->b, 0, &release, backer->clock);
	hb_backing_step(&backer->b, backer->clock);
	KUNIT_EXPECT_EQ(test, backer->b.holder, 0);
	hb_float_boot(0, 0);
	hb_float_pass(CALM, false);
	hb_float_move(0);
	hb_backing_hear(&backer->b, 0, &release, backer->clock);
	KUNIT_EXPECT_GT(test, backer->member[0].promised_ns, backer->clock);
}

/* Node 0 hears nobody, and ends its sessions just before its lease runs out. */
static void hb_backing_frees_a_deaf_holder(struct kunit *test)
{
	struct hb_float_node *node = &fl.node[0];

	fl.test = test;
	for (fl.seed = 0; fl.seed < HB_SEEDS / 4; fl.seed++) {
		hb_float_begin(0x07);
		hb_float_move(0);
		fl.node[1].cut = BIT(0);
		fl.node[2].cut = BIT(0);
		while (node->clock + 3 * TICK < node->b.lease_ns)
			hb_float_pass(TICK, false);
		node->asks = U8_MAX;
		hb_float_expect(INTERVAL + 6 * TICK, "the others wait");
		HB_FLOAT_CHECK(fl.holder != 0, "a deaf node holds");
	}
}

/* Node 2 backs node 0, and gets a question of it with a changed ballot. */
static bool hb_backing_takes_question(bool claims, u64 later, u64 now)
{
	struct hb_float_node *backer = &fl.node[2];
	struct hb_ballot ballot = backer->member[0].says;

	ballot.claims = claims;
	ballot.stamp += later;
	return hb_backing_hear_question(&backer->b, 0, &ballot, now);
}

static void hb_backing_takes_only_a_new_release(struct kunit *test)
{
	const u64 far = HB_QUORUM_REORDER_NS;
	struct hb_backing *b = &fl.node[2].b;
	u64 now, silent;

	fl.test = test;
	hb_float_begin(0x07);
	hb_float_move(0);
	now = fl.node[2].clock;
	silent = hb_backing_silent_ns(b, 0);
	KUNIT_EXPECT_FALSE(test, hb_backing_takes_question(true, 1, now));
	KUNIT_EXPECT_FALSE(test, hb_backing_takes_question(false, 0, now));
	KUNIT_EXPECT_FALSE(test, hb_backing_takes_question(false, -1, now));
	KUNIT_EXPECT_FALSE(test, hb_backing_takes_question(false, far, now));
	KUNIT_EXPECT_FALSE(test, hb_backing_takes_question(false, 1, silent));
	b->terms.alone = true;
	KUNIT_EXPECT_FALSE(test, hb_backing_takes_question(false, 1, now));
	b->terms.alone = false;
	KUNIT_EXPECT_GT(test, b->member[0].promised_ns, now);

	KUNIT_EXPECT_TRUE(test, hb_backing_takes_question(false, 1, now));
	KUNIT_EXPECT_LE(test, b->member[0].promised_ns, now);
	/* This one would only overtake heartbeats. */
	KUNIT_EXPECT_FALSE(test, hb_backing_takes_question(false, 1, now));
	b->member[0].says.claims = true;
	now = silent - 1;
	KUNIT_EXPECT_TRUE(test, hb_backing_takes_question(false, far - 1, now));
	KUNIT_EXPECT_EQ(test, hb_backing_silent_ns(b, 0), silent);
}

/* A backing is under way while node 0 releases, and claims again. */
static void hb_backing_ignores_old_backings(struct kunit *test)
{
	struct hb_float_node *node = &fl.node[0];
	struct hb_ballot backing;

	fl.test = test;
	hb_float_begin(0x07);
	hb_float_move(0);
	hb_backing_tell(&fl.node[2].b, 0, fl.node[2].clock, &backing);
	KUNIT_ASSERT_GE(test, backing.grant_us, 1U);
	node->b.machine_candidacy = HB_CANDIDACY_SERVICE;
	hb_backing_step(&node->b, node->clock);
	node->b.machine_candidacy = HB_CANDIDACY_CANDIDATE;
	hb_backing_own(&node->b)->rank = 1;
	hb_backing_step(&node->b, node->clock);
	KUNIT_ASSERT_TRUE(test, hb_backing_own(&node->b)->claims);
	hb_backing_hear(&node->b, 2, &backing, node->clock);
	hb_backing_step(&node->b, node->clock);
	KUNIT_EXPECT_LE(test, node->b.lease_ns, node->clock);
}

/* All of the largest group back node 0, and all but the last one lack that one
 * in their list. So 33 of all must back it, and 32 of the first 63.
 */
static void hb_backing_finds_the_end_of_a_large_quorum(struct kunit *test)
{
	static struct hb_backer member[HB_MEMBERS_MAX];
	struct hb_backing b = { .member = member };
	const u8 n = HB_MEMBERS_MAX;
	u8 i, at, after;
	u64 until;

	fl.test = test;
	prandom_seed_state(&fl.rnd, 1);
	for (fl.seed = 0; fl.seed < HB_SEEDS; fl.seed++) {
		memset(member, 0, sizeof(member));
		member[0].says = (struct hb_ballot) {
			.n = n, .quorum = 33, .rank = 1, .lease_us = 50000,
		};
		hb_backing_start(&b, 0, 0);
		for (i = 1; i < n; i++) {
			member[i].says.n = i < n - 1 ? n - 1 : n;
			member[i].says.quorum = member[i].says.n / 2 + 1;
			member[i].shared = i < n - 1 ? U64_MAX >> 1 : U64_MAX;
			member[i].until_ns[HB_SUPPORT_HEARS] = U64_MAX;
			member[i].until_ns[HB_SUPPORT_BACKS] =
				CALM + 1 + hb_float_below(1 + fl.seed);
		}
		hb_backing_step(&b, CALM);
		for (i = 0, at = 0, after = 0; i < n; i++) {
			until = member[i].until_ns[HB_SUPPORT_BACKS];
			at += until >= b.lease_ns;
			after += until > b.lease_ns;
		}
		HB_FLOAT_CHECK(at >= 33 && after < 33, "the lease is wrong");
	}
}

static struct kunit_case hb_backing_cases[] = {
	KUNIT_CASE(hb_backing_survives_attacks),
	KUNIT_CASE(hb_backing_recovers),
	KUNIT_CASE(hb_backing_changes_members),
	KUNIT_CASE(hb_backing_refuses_large_steps),
	KUNIT_CASE(hb_backing_outvotes_a_stale_list),
	KUNIT_CASE(hb_backing_waits_after_a_start),
	KUNIT_CASE(hb_backing_ignores_old_releases),
	KUNIT_CASE(hb_backing_frees_a_deaf_holder),
	KUNIT_CASE(hb_backing_takes_only_a_new_release),
	KUNIT_CASE(hb_backing_ignores_old_backings),
	KUNIT_CASE(hb_backing_finds_the_end_of_a_large_quorum),
	{}
};

static struct kunit_suite hb_backing_suite = {
	.name = "hb_backing",
	.test_cases = hb_backing_cases,
};

kunit_test_suite(hb_backing_suite);
