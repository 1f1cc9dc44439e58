// SPDX-License-Identifier: GPL-2.0
/* Votes and leases under attack. The rules and the wire format of the module
 * run on nodes whose clocks drift. The attacker cuts any set of directions,
 * loses, delays and repeats heartbeats, and pauses, suspends and restarts
 * nodes. Each node requests leases whenever it can.
 */
#include <kunit/test.h>
#include <linux/errno.h>
#include <linux/prandom.h>
#include <linux/string.h>

#include "wire/view.h"

#ifndef HB_SEEDS
#define HB_SEEDS	100
#endif

#define MS		1000000ULL
#define TICK		(MS / 2)
#define INTERVAL	(10 * MS)
#define STORM		(4000 * MS)
#define CALM		(700 * MS)
#define NODES		7
#define FLIGHTS		1024

/* Its times are on its own clock, except for @paused. */
struct hb_sim_node {
	struct hb_quorum q;
	struct hb_voter voter[NODES];
	u64 clock, speed, paused, next;
	u64 beat[NODES], heard[NODES];
	u64 works;	/* the application may work until then */
	u64 ended;	/* number of the last lease that was seen to end */
	u8 cut;		/* nodes that do not hear this node */
};

struct hb_sim_flight {
	u64 at;
	u8 from, to, bytes[64];
};

static struct {
	struct kunit *test;
	struct rnd_state rnd;
	struct hb_terms terms;
	struct hb_sim_node node[NODES];
	struct hb_sim_flight flight[FLIGHTS];
	unsigned int seed, flights, loss, late, takeovers, expiries;
	u64 now, number;
} sim;

#define HB_SIM_CHECK(_ok, _what) do {					\
	bool __ok = _ok;						\
									\
	if (!__ok)							\
		KUNIT_FAIL(sim.test, "seed %u: %s", sim.seed, _what);	\
	KUNIT_ASSERT_TRUE(sim.test, __ok);				\
} while (0)

static u32 hb_sim_below(u32 n)
{
	return prandom_u32_state(&sim.rnd) % n;
}

static void hb_sim_report(struct hb_quorum *q, u8 type, u8 member, u64 now)
{
	struct hb_sim_node *holder = &sim.node[member];

	sim.expiries += type == HB_EVENT_TYPE_EXPIRED;
	if (type != HB_EVENT_TYPE_TAKEOVER)
		return;
	HB_SIM_CHECK(holder->clock >= holder->works,
		     "takeover during a lease or its fence");
	sim.takeovers += !!q->voter[member].ended;
	holder->ended = max(holder->ended, q->voter[member].ended);
}

/* What `hbctl lease` would say. A late timer must not change the answer. */
static bool hb_sim_observe(struct hb_sim_node *node)
{
	const struct hb_quorum *q = &node->q;
	u64 safe = hb_quorum_safe_ns(q);

	if (q->lease_state != HB_LEASE_STATE_VALID || q->lapsed ||
	    safe <= node->clock) {
		node->ended = max(node->ended, q->lease);
		return false;
	}
	HB_SIM_CHECK(q->lease > node->ended, "a lease has returned");
	node->works = safe + sim.terms.fence_us * 1000ULL;
	return true;
}

static void hb_sim_start(struct hb_sim_node *node)
{
	u64 life;
	u8 i;

	prandom_bytes_state(&sim.rnd, &life, sizeof(life));
	hb_quorum_start(&node->q, life, node->clock);
	for (i = 0; i < sim.terms.n; i++) {
		node->heard[i] = 0;
		if (i != node->q.self)
			hb_quorum_contact(&node->q, i, HB_CONTACT_AWAITED,
					  node->clock);
	}
	node->next = 0;
}

/* The clock may repeat the times of the last life. */
static void hb_sim_boot(u8 i)
{
	struct hb_sim_node *node = &sim.node[i];

	node->q = (struct hb_quorum) {
		.terms = sim.terms, .self = i, .voter = node->voter,
		.report = hb_sim_report,
	};
	node->clock = 1000 * MS;
	node->works = 0;
	memset(node->beat, 0, sizeof(node->beat));
	hb_sim_start(node);
}

static void hb_sim_send(struct hb_sim_node *node, u8 to)
{
	struct hb_sim_flight *flight = &sim.flight[sim.flights];
	struct hb_view view;

	node->beat[to] = node->clock + INTERVAL - TICK * (1 + hb_sim_below(4));
	if (node->cut & BIT(to) || hb_sim_below(100) < sim.loss ||
	    sim.flights == FLIGHTS)
		return;
	hb_quorum_tell(&node->q, to, node->clock, &view);
	hb_view_write(7, &view, flight->bytes);
	flight->from = node->q.self;
	flight->to = to;
	flight->at = sim.now;
	if (hb_sim_below(100) < sim.late)
		flight->at += hb_sim_below(200) * MS;
	sim.flights++;
}

static void hb_sim_deliver(struct hb_sim_flight *flight)
{
	struct hb_sim_node *node = &sim.node[flight->to];
	struct hb_view view;

	if (flight->at > sim.now || node->paused > sim.now)
		return;
	HB_SIM_CHECK(hb_view_find(7, flight->bytes, hb_view_len(&sim.terms),
				  &view), "a view is unreadable");
	if (hb_quorum_hear(&node->q, flight->from, &view, node->clock))
		node->next = 0;
	node->heard[flight->from] = node->clock;
	if (sim.late && !hb_sim_below(50))
		flight->at += hb_sim_below(200) * MS;
	else
		*flight = sim.flight[--sim.flights];
}

static void hb_sim_run(struct hb_sim_node *node)
{
	struct hb_quorum *q = &node->q;
	u8 i;

	for (i = 0; i < sim.terms.n; i++) {
		if (node->heard[i] &&
		    node->clock > node->heard[i] + 3 * INTERVAL) {
			hb_quorum_contact(q, i, HB_CONTACT_SILENT, node->clock);
			node->heard[i] = 0;
			node->next = 0;
		}
	}
	if (node->clock >= node->next)
		node->next = hb_quorum_step(q, node->clock);
	if (q->lease_state == HB_LEASE_STATE_FENCING &&
	    node->clock >= node->works)
		q->lease_state = HB_LEASE_STATE_EXPIRED;
	if (q->lease_state != HB_LEASE_STATE_VALID &&
	    !hb_quorum_request(q, ++sim.number, node->clock))
		node->next = 0;
	HB_SIM_CHECK(hb_sim_observe(node) ||
		     q->lease_state != HB_LEASE_STATE_VALID,
		     "no step at the end of a lease");
	for (i = 0; i < sim.terms.n; i++) {
		if (i != q->self && node->clock >= node->beat[i])
			hb_sim_send(node, i);
	}
}

/* The clock stands still in a suspend, which a lease forbids. */
static void hb_sim_suspend(struct hb_sim_node *node)
{
	u64 ticks = hb_sim_below(400);

	if (node->q.lease_state == HB_LEASE_STATE_VALID ||
	    node->q.lease_state == HB_LEASE_STATE_FENCING ||
	    node->paused > sim.now)
		return;
	hb_sim_start(node);
	node->works = 0;
	node->clock -= ticks * node->speed;
	node->paused = sim.now + ticks * TICK;
}

static void hb_sim_attack(void)
{
	u8 i, one = hb_sim_below(sim.terms.n), side = hb_sim_below(256);
	struct hb_sim_node *node = &sim.node[one];
	unsigned int kind = hb_sim_below(12);

	for (i = 0; i < sim.terms.n; i++) {
		if (kind < 3)
			sim.node[i].cut = 0;
		else if (kind == 3)
			sim.node[i].cut = side & BIT(i) ? ~side : side;
		else if (kind == 4)
			sim.node[i].cut = hb_sim_below(256);
	}
	if (kind == 5 || kind == 6)
		node->cut = kind == 5 ? side : U8_MAX;
	if (kind == 7)
		node->paused = max(node->paused,
				   sim.now + hb_sim_below(200) * MS);
	if (kind == 8)
		hb_sim_suspend(node);
	if (kind == 9 || kind == 10)
		hb_sim_boot(one);
	if (kind == 11) {
		sim.loss = hb_sim_below(2) * hb_sim_below(60);
		sim.late = hb_sim_below(2) * hb_sim_below(100);
	}
}

static void hb_sim_pass(u64 time, bool storm)
{
	struct hb_sim_node *node, *end = &sim.node[sim.terms.n];
	unsigned int i;

	for (time += sim.now; sim.now < time; ) {
		sim.now += TICK;
		for (node = sim.node; node < end; node++) {
			node->clock += node->speed;
			hb_sim_observe(node);
		}
		if (storm && !hb_sim_below(80))
			hb_sim_attack();
		for (i = sim.flights; i--; )
			hb_sim_deliver(&sim.flight[i]);
		for (node = sim.node; node < end; node++) {
			if (node->paused <= sim.now)
				hb_sim_run(node);
		}
	}
}

/* Safety alone is easy: a calm network keeps leases, and allows a takeover. */
static void hb_sim_recover(void)
{
	unsigned int i, expiries;

	sim.loss = 0;
	sim.late = 0;
	for (i = 0; i < sim.terms.n; i++)
		sim.node[i].cut = 0;
	hb_sim_pass(CALM, false);
	expiries = sim.expiries;
	sim.node[0].cut = U8_MAX;
	hb_sim_pass((sim.terms.lease_us + sim.terms.fence_us) * 1020ULL +
		    INTERVAL + 4 * TICK, false);
	HB_SIM_CHECK(sim.expiries == expiries + 1, "not one lease has ended");
	for (i = 1; i < sim.terms.n; i++)
		HB_SIM_CHECK(sim.node[i].voter[0].ended == sim.node[0].q.lease,
			     "no takeover in time");
}

static void hb_sim_seed(void)
{
	u8 i, n;

	prandom_seed_state(&sim.rnd, sim.seed);
	n = 3 + sim.seed % 5;
	sim.terms = (struct hb_terms) {
		.n = n,
		.quorum = n / 2 + 1 + (n > 4 && !hb_sim_below(4)),
		.lease_us = 30000 + 1000 * hb_sim_below(40),
		.fence_us = 1000 + 1000 * hb_sim_below(100),
		.fence = HB_FENCE_CGROUP,
	};
	sim.flights = 0;
	memset(sim.node, 0, sizeof(sim.node));
	for (i = 0; i < n; i++) {
		sim.node[i].speed = TICK + hb_sim_below(2) * (TICK / 50);
		hb_sim_boot(i);
	}
	hb_sim_pass(STORM, true);
	hb_sim_recover();
}

static void hb_quorum_survives_attacks(struct kunit *test)
{
	sim.test = test;
	for (sim.seed = 0; sim.seed < HB_SEEDS; sim.seed++)
		hb_sim_seed();
	kunit_info(test, "%u seeds, %u expired leases, %u takeovers\n",
		   sim.seed, sim.expiries, sim.takeovers);
	KUNIT_EXPECT_GT(test, sim.takeovers, 10U * HB_SEEDS);
}

/* Node 0 of a group. L is 100 ms, Q is 102 ms and S is 153 ms. */
static struct {
	struct hb_quorum q;
	struct hb_voter voter[NODES];
	char said[128];
} one;

static void hb_one_report(struct hb_quorum *q, u8 type, u8 member, u64 now)
{
	static const char letters[] = {
		[HB_EVENT_TYPE_CONFIRMED] = 'C', [HB_EVENT_TYPE_DISPUTED] = 'D',
		[HB_EVENT_TYPE_TAKEOVER] = 'T', [HB_EVENT_TYPE_QUORUM] = 'Q',
		[HB_EVENT_TYPE_ISOLATED] = 'I', [HB_EVENT_TYPE_DIFFERS] = 'd',
		[HB_EVENT_TYPE_LEASE] = 'l', [HB_EVENT_TYPE_RELEASED] = 'r',
		[HB_EVENT_TYPE_EXPIRED] = 'e', [HB_EVENT_TYPE_RECALL] = 'R',
	};
	size_t len = strlen(one.said);

	one.said[len] = letters[type];
	one.said[len + 1] = '0' + member;
}

/* The events until a step at this time: a letter and a member for each */
#define HB_ONE_SAYS(_ms, _events) do {					\
	hb_quorum_step(&one.q, (_ms) * MS);				\
	KUNIT_EXPECT_EQ(test, strcmp(one.said, _events), 0);		\
	memset(one.said, 0, sizeof(one.said));				\
} while (0)

/* These members have just heard node 0, and miss the members in @silent. */
static void hb_one_hears(u64 ms, u8 members, u8 silent, u8 votes)
{
	struct hb_view view = {
		.terms = one.q.terms, .stamp = ms * MS, .echo = ms * MS,
		.says = { (u8)~silent, silent, votes }, .confirms = true,
	};
	u8 i;

	for (i = 0; i < NODES; i++) {
		if (members & BIT(i))
			hb_quorum_hear(&one.q, i, &view, ms * MS);
	}
}

static void hb_one_misses(u64 ms, u8 member)
{
	hb_quorum_contact(&one.q, member, HB_CONTACT_SILENT, ms * MS);
}

static void hb_one_start(struct kunit *test, u8 n, u8 fence)
{
	memset(&one, 0, sizeof(one));
	one.q = (struct hb_quorum) {
		.terms = { 1, 100000, 50000, n, n / 2 + 1, fence },
		.voter = one.voter, .report = hb_one_report,
		.state = HB_GROUP_STATE_NO_QUORUM,
	};
	hb_quorum_start(&one.q, 0, 0);
	hb_one_hears(1000, BIT(n) - 2, 0, 0);
	HB_ONE_SAYS(1000, "Q0");
}

static void hb_quorum_tells_each_verdict_once(struct kunit *test)
{
	u8 fence;

	for (fence = HB_FENCE_EVENT; fence <= HB_FENCE_CGROUP; fence++) {
		hb_one_start(test, 5, fence);
		hb_one_misses(1030, 4);
		hb_one_hears(1030, BIT(1), BIT(4), 0);
		HB_ONE_SAYS(1030, "");
		HB_ONE_SAYS(1129, "");
		HB_ONE_SAYS(1130, "D4");
		hb_one_hears(1140, BIT(2), BIT(4), BIT(4));
		HB_ONE_SAYS(1140, "C4");
		hb_one_hears(1150, BIT(1), BIT(4), BIT(4));
		HB_ONE_SAYS(1152, "");
		HB_ONE_SAYS(1153, fence ? "T4" : "");
		HB_ONE_SAYS(1300, "");
		hb_one_hears(1300, BIT(4), 0, 0);
		hb_one_misses(1330, 4);
		HB_ONE_SAYS(1330, "C4");
	}
}

static void hb_quorum_needs_more_than_half(struct kunit *test)
{
	hb_one_start(test, 4, HB_FENCE_EVENT);
	hb_one_misses(1030, 1);
	HB_ONE_SAYS(1030, "");
	hb_one_misses(1030, 2);
	HB_ONE_SAYS(1030, "Q0");
	hb_one_misses(1030, 3);
	HB_ONE_SAYS(1030, "I0");
	hb_one_hears(1040, BIT(1) | BIT(2), 0, 0);
	HB_ONE_SAYS(1040, "Q0");
	/* A member without the group counts for nothing. */
	hb_quorum_hear(&one.q, 2, NULL, 1050 * MS);
	HB_ONE_SAYS(1050, "Q0d2");
	HB_ONE_SAYS(1051, "");
}

static void hb_quorum_ends_a_lease_in_time(struct kunit *test)
{
	struct hb_quorum *q = &one.q;

	hb_one_start(test, 5, HB_FENCE_CGROUP);
	KUNIT_EXPECT_EQ(test, hb_quorum_request(q, 7, 1100 * MS), -EAGAIN);
	KUNIT_EXPECT_EQ(test, hb_quorum_request(q, 7, 1000 * MS), 0);
	KUNIT_EXPECT_EQ(test, hb_quorum_release(q, 1000 * MS), 0);
	KUNIT_EXPECT_EQ(test, hb_quorum_release(q, 1000 * MS), 0);
	KUNIT_EXPECT_EQ(test, hb_quorum_request(q, 7, 1000 * MS), -ESTALE);
	KUNIT_EXPECT_EQ(test, hb_quorum_request(q, 8, 1000 * MS), 0);
	hb_one_hears(1010, BIT(1), 0, 0);
	hb_one_hears(1020, BIT(2), 0, 0);
	HB_ONE_SAYS(1109, "l0r0l0");
	KUNIT_EXPECT_EQ(test, hb_quorum_release(q, 1110 * MS), -EBUSY);
	KUNIT_EXPECT_EQ(test, hb_quorum_request(q, 9, 1110 * MS), -EBUSY);
	HB_ONE_SAYS(1110, "e0");
}

/* The fence has begun, although the members still confirm. */
static void hb_quorum_lapse_is_final(struct kunit *test)
{
	struct hb_quorum *q = &one.q;

	hb_one_start(test, 3, HB_FENCE_CGROUP);
	hb_quorum_lapse(q, 1000 * MS);
	KUNIT_EXPECT_EQ(test, hb_quorum_request(q, 7, 1000 * MS), 0);
	HB_ONE_SAYS(1000, "l0");
	hb_quorum_lapse(q, 1010 * MS);
	hb_quorum_lapse(q, 1015 * MS);
	hb_one_hears(1020, BIT(1) | BIT(2), 0, 0);
	KUNIT_EXPECT_EQ(test, hb_quorum_holders(q, 1020 * MS), 0);
	KUNIT_EXPECT_EQ(test, hb_quorum_release(q, 1020 * MS), -EBUSY);
	HB_ONE_SAYS(1020, "e0");
	KUNIT_EXPECT_EQ(test, q->lease_ns, 1010 * MS);
}

/* A member that hears the set @alive confirms node 0, and says so much more. */
#define HB_ONE_HEARS(_ms, _member, _alive, ...)				\
	hb_quorum_hear(&one.q, _member, &(struct hb_view) {		\
		.terms = one.q.terms, .stamp = (_ms) * MS,		\
		.echo = (_ms) * MS, .says.alive = _alive,		\
		.confirms = true, __VA_ARGS__ }, (_ms) * MS)

static void hb_quorum_holder_needs_enough_members(struct kunit *test)
{
	struct hb_quorum *q = &one.q;
	u64 lost;

	hb_one_start(test, 5, HB_FENCE_CGROUP);
	KUNIT_EXPECT_FALSE(test, hb_quorum_needs(q, U64_MAX, 1000 * MS));
	hb_quorum_request(q, 7, 1000 * MS);
	for (lost = 0; lost < BIT(5); lost += 2)
		KUNIT_EXPECT_EQ(test, hb_quorum_needs(q, lost, 1000 * MS),
				hweight64(lost) > 2);
	/* The confirmations of members 3 and 4 run out. */
	hb_one_hears(1050, BIT(1) | BIT(2), 0, 0);
	KUNIT_EXPECT_FALSE(test, hb_quorum_needs(q, BIT(1), 1099 * MS));
	KUNIT_EXPECT_TRUE(test, hb_quorum_needs(q, BIT(1), 1100 * MS));
	KUNIT_EXPECT_FALSE(test, hb_quorum_needs(q, BIT(3), 1100 * MS));
	KUNIT_EXPECT_FALSE(test, hb_quorum_needs(q, U64_MAX, 1150 * MS));
}

/* Member 1 holds a lease. Only member 2 could stand in for node 0. */
static void hb_quorum_member_knows_that_it_is_needed(struct kunit *test)
{
	struct hb_quorum *q = &one.q;

	hb_one_start(test, 3, HB_FENCE_CGROUP);
	HB_ONE_HEARS(1010, 1, BIT(0) | BIT(2), .lease = 1, .holds = true);
	KUNIT_EXPECT_EQ(test, hb_quorum_holders(q, 1010 * MS), BIT(1));
	KUNIT_EXPECT_FALSE(test, hb_quorum_needs(q, U64_MAX, 1010 * MS));
	HB_ONE_HEARS(1020, 1, BIT(0), .lease = 1, .holds = true);
	KUNIT_EXPECT_TRUE(test, hb_quorum_needs(q, BIT(1), 1020 * MS));
	KUNIT_EXPECT_FALSE(test, hb_quorum_needs(q, BIT(2), 1020 * MS));
	HB_ONE_HEARS(1030, 1, BIT(0) | BIT(2), .lease = 1, .holds = true);
	HB_ONE_HEARS(1030, 2, BIT(0));
	KUNIT_EXPECT_TRUE(test, hb_quorum_needs(q, BIT(1), 1030 * MS));
	HB_ONE_HEARS(1040, 2, BIT(0) | BIT(1));
	KUNIT_EXPECT_FALSE(test, hb_quorum_needs(q, BIT(1), 1040 * MS));
	hb_quorum_hear(q, 2, NULL, 1050 * MS);
	KUNIT_EXPECT_TRUE(test, hb_quorum_needs(q, BIT(1), 1050 * MS));
	hb_one_misses(1060, 1);
	KUNIT_EXPECT_FALSE(test, hb_quorum_needs(q, BIT(1), 1060 * MS));
}

static void hb_quorum_recall_stops_new_leases(struct kunit *test)
{
	struct hb_quorum *q = &one.q;

	hb_one_start(test, 3, HB_FENCE_CGROUP);
	hb_quorum_request(q, 7, 1000 * MS);
	KUNIT_EXPECT_TRUE(test, HB_ONE_HEARS(1010, 1, 0xfd, .recalls = true));
	HB_ONE_SAYS(1010, "l0R1");
	KUNIT_EXPECT_FALSE(test, HB_ONE_HEARS(1020, 1, 0xfd, .recalls = true));
	/* An older heartbeat arrives late. */
	hb_quorum_hear(q, 1, &(struct hb_view) {
		.terms = q->terms, .stamp = 1005 * MS }, 1020 * MS);
	KUNIT_EXPECT_EQ(test, hb_quorum_request(q, 8, 1020 * MS), 0);
	KUNIT_EXPECT_EQ(test, hb_quorum_release(q, 1020 * MS), 0);
	KUNIT_EXPECT_EQ(test, hb_quorum_request(q, 9, 1020 * MS), -EAGAIN);
	HB_ONE_SAYS(1020, "l0r0");
	HB_ONE_HEARS(1030, 1, 0xfd);
	KUNIT_EXPECT_EQ(test, hb_quorum_check(q, 9, 1030 * MS), 0);
	/* The recall of a member that has died blocks nothing. */
	HB_ONE_HEARS(1040, 1, 0xfd, .recalls = true);
	hb_one_misses(1070, 1);
	KUNIT_EXPECT_EQ(test, hb_quorum_request(q, 9, 1070 * MS), 0);
}

static void hb_quorum_own_recall_ends(struct kunit *test)
{
	struct hb_quorum *q = &one.q;
	struct hb_view view;
	u64 ms;

	hb_one_start(test, 3, HB_FENCE_CGROUP);
	hb_quorum_request(q, 7, 1000 * MS);
	hb_quorum_recall(q, 1000 * MS);
	HB_ONE_SAYS(1000, "l0R0");
	HB_ONE_SAYS(1001, "");
	hb_quorum_recall(q, 1002 * MS);
	HB_ONE_SAYS(1002, "R0");
	for (ms = 11001; ms <= 11002; ms++) {
		hb_quorum_tell(q, 1, ms * MS, &view);
		KUNIT_EXPECT_EQ(test, view.recalls, ms == 11001);
		KUNIT_EXPECT_EQ(test, hb_quorum_recalls(q, ms * MS),
				view.recalls);
	}
}

static void hb_terms_name_the_difference(struct kunit *test)
{
	static const struct hb_terms none, one_of[] = {
		[HB_DIFFERENCE_MEMBERS] = { .members = 1 },
		[HB_DIFFERENCE_QUORUM] = { .quorum = 1 },
		[HB_DIFFERENCE_FENCE] = { .fence = 1 },
		[HB_DIFFERENCE_DRY_RUN] = { .dry_run = 1 },
		[HB_DIFFERENCE_LEASE_TIME] = { .lease_us = 1 },
		[HB_DIFFERENCE_FENCE_TIME] = { .fence_us = 1 },
	};
	u8 i;

	for (i = 0; i < ARRAY_SIZE(one_of); i++) {
		if (memcmp(&one_of[i], &none, sizeof(none)))
			KUNIT_EXPECT_EQ(test, i,
					hb_terms_compare(&one_of[i], &none));
	}
}

/* Other versions of the module must understand these bytes. */
static void hb_view_has_these_bytes(struct kunit *test)
{
	static const u8 bytes[] = {
		0, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 1, 9, 5, 2, 0x0b,
		0, 0, 0, 2, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, 4,
		0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 6,
		0x01, 0x02, 0x01, 0x01,
	};
	struct hb_view view = {
		.terms = { 1, 2, 3, 9, 5, HB_FENCE_WATCHDOG, true },
		.says = { .alive = 0x001, .silent = 0x102, .votes = 0x100 },
		.stamp = 4, .echo = 5, .lease = 6, .confirms = true,
	}, read;
	u8 buf[2 * sizeof(bytes)];
	size_t len;

	KUNIT_ASSERT_EQ(test, hb_view_len(&view.terms), sizeof(bytes));
	hb_view_write(7, &view, buf);
	KUNIT_EXPECT_MEMEQ(test, buf, bytes, sizeof(bytes));
	hb_view_write(8, &view, buf + sizeof(bytes));
	for (len = 0; len <= sizeof(buf); len++)
		KUNIT_EXPECT_EQ(test, hb_view_find(8, buf, len, &read),
				len == sizeof(buf));
	KUNIT_EXPECT_MEMEQ(test, &read.says, &view.says, sizeof(view.says));
	hb_view_write(7, &read, buf);
	KUNIT_EXPECT_MEMEQ(test, buf, bytes, sizeof(bytes));
	KUNIT_EXPECT_FALSE(test, read.recalls);
	view.recalls = true;
	hb_view_write(7, &view, buf);
	KUNIT_EXPECT_EQ(test, buf[offsetof(struct hb_wire_view, flags)], 0x1b);
	hb_view_find(7, buf, sizeof(buf), &read);
	KUNIT_EXPECT_TRUE(test, read.recalls);
	buf[offsetof(struct hb_wire_view, n)] = HB_MEMBERS_MAX + 1;
	KUNIT_EXPECT_FALSE(test, hb_view_find(7, buf, sizeof(buf), &read));
}

static void hb_view_has_every_member(struct kunit *test)
{
	struct hb_view view = { .terms.n = HB_MEMBERS_MAX }, read;
	unsigned int i;
	u8 buf[64];

	for (i = 0; i < HB_MEMBERS_MAX; i++) {
		view.says.alive = BIT_ULL(i ^ 1);
		view.says.votes = BIT_ULL(i);
		view.says.silent = BIT_ULL(i) | BIT_ULL(i ^ 2);
		hb_view_write(7, &view, buf);
		hb_view_find(7, buf, sizeof(buf), &read);
		KUNIT_EXPECT_MEMEQ(test, &read.says, &view.says,
				   sizeof(view.says));
	}
}

static struct kunit_case hb_quorum_cases[] = {
	KUNIT_CASE(hb_quorum_survives_attacks),
	KUNIT_CASE(hb_quorum_tells_each_verdict_once),
	KUNIT_CASE(hb_quorum_needs_more_than_half),
	KUNIT_CASE(hb_quorum_ends_a_lease_in_time),
	KUNIT_CASE(hb_quorum_lapse_is_final),
	KUNIT_CASE(hb_quorum_holder_needs_enough_members),
	KUNIT_CASE(hb_quorum_member_knows_that_it_is_needed),
	KUNIT_CASE(hb_quorum_recall_stops_new_leases),
	KUNIT_CASE(hb_quorum_own_recall_ends),
	KUNIT_CASE(hb_terms_name_the_difference),
	KUNIT_CASE(hb_view_has_these_bytes),
	KUNIT_CASE(hb_view_has_every_member),
	{}
};

static struct kunit_suite hb_quorum_suite = {
	.name = "hb_quorum",
	.test_cases = hb_quorum_cases,
};

kunit_test_suite(hb_quorum_suite);
