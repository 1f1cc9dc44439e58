// SPDX-License-Identifier: GPL-2.0
/* The holder of a group runs a program: when it lets go, and when its lease
 * ends
 */
#include <linux/errno.h>

#include "floats.h"
#include "rules/program.h"
#include "rules/quorum.h"

#define LEASE	(250 * MS)
#define FENCE	(50 * MS)

static void hb_program_set_leads(u8 i, bool leads)
{
	fl.node[i].b.leads = leads;
	fl.node[i].next = 0;
}

/* Three nodes in the order of their ranks; @leader has the lease. */
static struct hb_float_node *hb_program_begin(struct kunit *test, u8 leader)
{
	u8 i;

	fl.test = test;
	hb_float_begin(0x07);
	hb_float_move(leader);
	for (i = 0; i < 3; i++) {
		hb_backing_own(&fl.node[i].b)->rank = i + 1;
		hb_backing_own(&fl.node[i].b)->lease_us = LEASE / 1000;
		fl.node[i].b.terms.fence_us = FENCE / 1000;
	}
	hb_program_set_leads(leader, true);
	hb_float_pass(CALM, false);
	KUNIT_EXPECT_FALSE(test, fl.node[leader].b.stops);
	return &fl.node[leader];
}

/* The leader stays for many leases, and lets go when its fence is done. */
static void hb_program_stops_first(struct kunit *test, u8 leader, u8 successor)
{
	fl.tenures = 0;
	fl.vacant = 0;
	hb_float_pass(CALM, false);
	KUNIT_EXPECT_TRUE(test, fl.node[leader].b.stops);
	KUNIT_EXPECT_EQ(test, fl.tenures + fl.vacant, 0U);
	hb_program_set_leads(leader, false);
	hb_float_pass(6 * TICK, false);
	KUNIT_EXPECT_EQ(test, fl.holder, (unsigned int)successor);
}

static void hb_program_remembers_its_successor(struct kunit *test)
{
	struct hb_float_node *other = &fl.node[1];

	hb_program_begin(test, 0);
	KUNIT_EXPECT_TRUE(test, hb_backing_move(&other->b, 2, other->clock));
	hb_program_stops_first(test, 0, 2);
}

static void hb_program_stops_as_a_candidate(struct kunit *test)
{
	hb_program_begin(test, 0)->candidacy = HB_CANDIDACY_MAINTENANCE;
	hb_program_stops_first(test, 0, 1);
}

/* The stop must not look like a cut that has followed the addresses. */
static void hb_program_stops_if_cut_off(struct kunit *test)
{
	struct hb_float_node *leader = hb_program_begin(test, 0);

	hb_backing_survey(&fl.node[1].b, false, U64_MAX, fl.node[1].clock);
	hb_backing_survey(&leader->b, true, 0, leader->clock);
	hb_program_stops_first(test, 0, 1);
}

static void hb_program_is_preempted_unless_it_would_fail(struct kunit *test)
{
	struct hb_float_node *leader = hb_program_begin(test, 1);
	u8 i;

	for (i = 0; i < 3; i++) {
		fl.node[i].b.demoted = true;
		fl.node[i].b.terms.preempt_us = 1000000;
	}
	hb_float_pass(CALM, false);
	KUNIT_EXPECT_FALSE(test, leader->b.stops);
	leader->b.demoted = false;
	fl.node[0].b.demoted = false;
	hb_program_stops_first(test, 1, 0);
	KUNIT_EXPECT_FALSE(test, hb_backing_own(&leader->b)->by_command);
}

/* A deaf leader claims until its fence is done, and so backs nobody. */
static void hb_program_releases_nothing_before_the_fence(struct kunit *test)
{
	struct hb_float_node *leader = hb_program_begin(test, 0);

	fl.node[1].cut = BIT(0);
	fl.node[2].cut = BIT(0);
	hb_float_pass(2 * LEASE, false);
	KUNIT_EXPECT_TRUE(test, hb_backing_own(&leader->b)->claims);
	fl.node[1].cut = 0;
	fl.node[2].cut = 0;
	hb_float_pass(2 * LEASE, false);
	KUNIT_EXPECT_EQ(test, leader->b.backs, HB_NOBODY);
	hb_program_set_leads(0, false);
	hb_float_pass(TICK, false);
	KUNIT_EXPECT_FALSE(test, hb_backing_own(&leader->b)->claims);
}

/* Its clock has stood still, and the members back another holder. */
static void hb_program_ends_at_once_if_displaced(struct kunit *test)
{
	struct hb_float_node *leader = hb_program_begin(test, 1);
	struct hb_program p = { .reported_ns = leader->clock };
	struct hb_backing *b = &leader->b;

	b->member[0].says.grant_us = 0;
	b->member[2].says.grant_us = 0;
	b->member[0].says.holds = true;
	hb_backing_step(b, leader->clock);
	KUNIT_EXPECT_EQ(test, hb_program_step(&p, b, false, 0, leader->clock),
			0ULL);
	KUNIT_EXPECT_TRUE(test, hb_backing_own(b)->claims);
	KUNIT_EXPECT_EQ(test, b->backs, HB_NOBODY);
}

/* The round trip fits into the lease, but not into what the fence leaves. */
static void hb_program_counts_the_fence_as_distance(struct kunit *test)
{
	struct hb_float_node *node = hb_program_begin(test, 0);
	struct hb_backing *b = &node->b;
	u64 limit = b->member[1].until_ns[HB_SUPPORT_HEARS] - FENCE -
		    2 * INTERVAL;

	hb_backing_time(b, 1, 0, INTERVAL / 1000, limit);
	KUNIT_EXPECT_FALSE(test, b->member[1].late);
	hb_backing_time(b, 1, 0, INTERVAL / 1000, limit + 1);
	KUNIT_EXPECT_TRUE(test, b->member[1].late);
	b = &fl.node[1].b;
	KUNIT_EXPECT_FALSE(test, hb_backing_is_urgent(b, 0, 50000, 2));
	KUNIT_EXPECT_TRUE(test, hb_backing_is_urgent(b, 0, 50000, 3));
}

static void hb_program_has_three_ends(struct kunit *test)
{
	struct hb_float_node *leader = hb_program_begin(test, 0);
	struct hb_backing *b = &leader->b;
	u64 now = leader->clock, end = b->lease_ns - FENCE;
	struct hb_program p = { .reported_ns = now, .stop_us = U64_MAX };

	KUNIT_EXPECT_EQ(test, hb_program_step(&p, b, true, 0, now), end);
	p.stop_us = 1000;
	KUNIT_EXPECT_EQ(test, hb_program_step(&p, b, true, 0, now + 5),
			now + MS);
	KUNIT_EXPECT_EQ(test, hb_program_step(&p, b, false, 0, now + 6), end);
	KUNIT_EXPECT_EQ(test, hb_program_step(&p, b, true, 0, now + 7),
			now + 7 + MS);
	p.reported_ns = now - 9500 * MS;
	KUNIT_EXPECT_EQ(test, hb_program_step(&p, b, false, 0, now), now);
	b->member[1].says.candidacy = HB_CANDIDACY_NO_FOLLOWER;
	b->member[2].says.candidacy = HB_CANDIDACY_NOT_LISTED;
	KUNIT_EXPECT_EQ(test, hb_program_step(&p, b, false, 0, now), end);
	KUNIT_EXPECT_EQ(test, hb_program_candidacy(&p, b, now),
			HB_CANDIDACY_CANDIDATE);
	b->leads = false;
	KUNIT_EXPECT_EQ(test, hb_program_candidacy(&p, b, now - 1),
			HB_CANDIDACY_CANDIDATE);
	KUNIT_EXPECT_EQ(test, hb_program_candidacy(&p, b, now),
			HB_CANDIDACY_NO_FOLLOWER);
	p.reported_ns = 0;
	KUNIT_EXPECT_EQ(test, hb_program_candidacy(&p, b, 1),
			HB_CANDIDACY_NO_FOLLOWER);
}

/* The link between the two candidates is down, and then the holder hangs. */
static void hb_program_ends_for_an_unheard_standby(struct kunit *test)
{
	struct hb_float_node *leader = hb_program_begin(test, 0);
	struct hb_backing *b = &leader->b;
	struct hb_program p = { .reported_ns = 1 };
	u64 now = leader->clock + 10000 * MS;

	b->lease_ns = now + LEASE;
	b->member[2].says.candidacy = HB_CANDIDACY_NOT_LISTED;
	KUNIT_EXPECT_GT(test, hb_program_step(&p, b, false, BIT(2), now), now);
	KUNIT_EXPECT_LT(test, hb_program_step(&p, b, false, BIT(1), now), now);
}

static void hb_program_ignore(struct hb_quorum *q, u8 type, u8 member, u64 now)
{
	(void)q;
	(void)type;
	(void)member;
	(void)now;
}

static void hb_program_group(struct hb_quorum *q, struct hb_voter *voter, u8 n)
{
	*q = (struct hb_quorum) {
		.terms = { 1, 250000, 50000, n, n / 2 + 1, HB_FENCE_CGROUP },
		.elects = true, .voter = voter, .report = hb_program_ignore,
	};
	hb_quorum_start(q, 0, 0);
}

static void hb_program_lease_follows_the_election(struct kunit *test)
{
	struct hb_voter voter[3];
	struct hb_quorum q;

	hb_program_group(&q, voter, 3);
	voter[1].confirms_ns = U64_MAX;
	KUNIT_EXPECT_EQ(test, hb_quorum_request(&q, 0, 10), -EAGAIN);
	hb_quorum_elect(&q, 100, 10);
	KUNIT_EXPECT_EQ(test, hb_quorum_request(&q, 0, 10), 0);
	KUNIT_EXPECT_FALSE(test, hb_quorum_elect(&q, 200, 99));
	KUNIT_EXPECT_FALSE(test, hb_quorum_elect(&q, 200, 100));
	KUNIT_EXPECT_TRUE(test, hb_quorum_elect(&q, 150, 100));
	KUNIT_EXPECT_EQ(test, hb_quorum_step(&q, 149), 150ULL);
	/* The timer is late, and a backing comes first. */
	hb_quorum_elect(&q, 300, 150);
	KUNIT_EXPECT_EQ(test, hb_quorum_lease_state(&q, 150),
			HB_LEASE_STATE_FENCING);
	KUNIT_EXPECT_EQ(test, q.lease_ns, 150ULL);
	KUNIT_EXPECT_EQ(test, hb_quorum_lease_us(&q), 200000U);
	q.terms.lease_us = 2 * HB_ADDRESS_LEASE_MAX_US;
	KUNIT_EXPECT_EQ(test, hb_quorum_lease_us(&q), 4950000U);
}

/* Of four members, one confirmation would do, but one backing does not. */
static void hb_program_lease_needs_a_quorum(struct kunit *test)
{
	struct hb_voter voter[4];
	struct hb_opinion by;
	struct hb_quorum q;
	u8 i;

	hb_program_group(&q, voter, 4);
	q.says.alive = 0x6;
	q.agreed = 0xe;
	q.says.votes = BIT(3);
	for (i = 1; i < 3; i++) {
		voter[i].confirms_ns = U64_MAX;
		voter[i].votes_ns = U64_MAX;
		voter[i].says.alive = BIT(0);
		voter[i].says.votes = BIT(3);
	}
	KUNIT_EXPECT_TRUE(test, hb_quorum_rests_on(&q, BIT(1), 1));
	KUNIT_EXPECT_NE(test, hb_quorum_judge(&q, 3, 1, &by),
			HB_MEMBER_STATE_TAKEOVER);
	q.elects = false;
	KUNIT_EXPECT_FALSE(test, hb_quorum_rests_on(&q, BIT(1), 1));
	KUNIT_EXPECT_EQ(test, hb_quorum_judge(&q, 3, 1, &by),
			HB_MEMBER_STATE_TAKEOVER);
}

static struct kunit_case hb_program_cases[] = {
	KUNIT_CASE(hb_program_remembers_its_successor),
	KUNIT_CASE(hb_program_stops_as_a_candidate),
	KUNIT_CASE(hb_program_stops_if_cut_off),
	KUNIT_CASE(hb_program_is_preempted_unless_it_would_fail),
	KUNIT_CASE(hb_program_releases_nothing_before_the_fence),
	KUNIT_CASE(hb_program_ends_at_once_if_displaced),
	KUNIT_CASE(hb_program_counts_the_fence_as_distance),
	KUNIT_CASE(hb_program_has_three_ends),
	KUNIT_CASE(hb_program_ends_for_an_unheard_standby),
	KUNIT_CASE(hb_program_lease_follows_the_election),
	KUNIT_CASE(hb_program_lease_needs_a_quorum),
	{}
};

static struct kunit_suite hb_program_suite = {
	.name = "hb_program",
	.test_cases = hb_program_cases,
};

kunit_test_suite(hb_program_suite);
