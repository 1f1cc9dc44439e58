// SPDX-License-Identifier: GPL-2.0
/* Floating addresses under attack. The rules and the wire format of the module
 * run on nodes whose clocks drift. The attacker cuts any set of directions,
 * loses, delays and repeats ballots, and pauses and restarts nodes. An operator
 * moves the addresses, and rolls out new timings, ranks and members.
 */
#include <kunit/test.h>
#include <linux/bitops.h>
#include <linux/errno.h>
#include <linux/math64.h>
#include <linux/prandom.h>
#include <linux/string.h>

#include "wire/ballot.h"

#ifndef HB_SEEDS
#define HB_SEEDS	100
#endif

#define MS		1000000ULL
#define TICK		(2 * MS)
#define INTERVAL	(50 * MS)
#define STORM		(30000 * MS)
/* For the longest lease, and a few ballots */
#define CALM		(6000 * MS)
#define NODES		6
#define FLIGHTS		512
#define LISTS		64

/**
 * struct hb_float_node - a node; its times are on its clock, except for @paused
 * @b: its rules
 * @member: for @b
 * @clock: the time
 * @speed: what the clock adds in a tick
 * @paused: until when
 * @next: its next step
 * @beat: its next ballot to each node
 * @list: number of its list of members
 * @candidacy: what its machine says
 * @cut: nodes that do not hear it
 * @delay: how late its ballots are
 * @runs: it is in its list
 */
struct hb_float_node {
	struct hb_backing b;
	struct hb_backer member[NODES];
	u64 clock, speed, paused, next, delay;
	u64 beat[NODES];
	u8 list, cut;
	enum hb_candidacy candidacy;
	bool runs;
};

struct hb_float_flight {
	u64 at;
	u32 hold_us;
	u8 from, to;
	struct hb_wire_ballot wire;
};

/* @list: sets of nodes; each differs from the one before by one node */
static struct {
	struct kunit *test;
	struct rnd_state rnd;
	struct hb_float_node node[NODES], spare;
	struct hb_float_flight flight[FLIGHTS];
	u8 list[LISTS];
	unsigned int seed, flights, lists, loss, late;
	unsigned int tenures, steps, vacant, holder;
	u64 now;
} fl;

#define HB_FLOAT_CHECK(_ok, _what) do {					\
	bool __ok = _ok;						\
									\
	if (!__ok)							\
		KUNIT_FAIL(fl.test, "seed %u at %llu ms: %s", fl.seed,	\
			   fl.now / MS, _what);				\
	KUNIT_ASSERT_TRUE(fl.test, __ok);				\
} while (0)

static u32 hb_float_below(u32 n)
{
	return prandom_u32_state(&fl.rnd) % n;
}

static u64 hb_float_id(u8 node)
{
	return 0x9e3779b97f4a7c15ULL * (node + 1) * (node + 7);
}

static void hb_float_configure(struct hb_float_node *into, u8 self, u8 list)
{
	u8 i, n = 0;

	memset(into->member, 0, sizeof(into->member));
	into->b = (struct hb_backing) { .member = into->member };
	for (i = 0; i < NODES; i++) {
		if (i == self)
			into->b.terms.self = n;
		if (fl.list[list] & BIT(i))
			into->member[n++].id = hb_float_id(i);
	}
	*hb_backing_own(&into->b) = (struct hb_ballot) {
		.n = n,
		.quorum = n / 2 + 1,
		.rank = 1 + hb_float_below(3),
		.lease_us = 150000 + 100000 * hb_float_below(4),
	};
}

/* The clock may repeat the times of the last life. */
static void hb_float_boot(u8 i, u8 list)
{
	struct hb_float_node *node = &fl.node[i];
	u64 life;

	prandom_bytes_state(&fl.rnd, &life, sizeof(life));
	hb_float_configure(node, i, list);
	node->list = list;
	node->runs = true;
	node->clock = 1000 * MS;
	node->next = 0;
	memset(node->beat, 0, sizeof(node->beat));
	hb_backing_start(&node->b, life, node->clock);
}

/* As `hbctl apply` with this list, and with a random timing and rank */
static int hb_float_apply(u8 i, u8 list)
{
	struct hb_float_node *node = &fl.node[i], *new = &fl.spare;
	int err;

	if (!(fl.list[list] & BIT(i))) {
		node->runs = false;
		node->b.lease_ns = 0;
		return 0;
	}
	if (!node->runs) {
		hb_float_boot(i, list);
		return 0;
	}
	hb_float_configure(new, i, list);
	err = hb_backing_check(&new->b, &node->b, node->clock);
	if (err)
		return err;
	hb_backing_inherit(&new->b, &node->b, node->clock);
	memcpy(node->member, new->member, sizeof(node->member));
	node->b = new->b;
	node->b.member = node->member;
	fl.steps += node->list != list;
	node->list = list;
	node->next = hb_backing_step(&node->b, node->clock);
	return 0;
}

static void hb_float_send(u8 from, u8 to)
{
	struct hb_float_flight *flight = &fl.flight[fl.flights];
	struct hb_float_node *node = &fl.node[from];
	u8 member = hb_backing_find(&node->b, hb_float_id(to));
	struct hb_ballot ballot;

	node->beat[to] = node->clock + INTERVAL - TICK * hb_float_below(4);
	if (member == HB_NOBODY)
		return;
	hb_backing_tell(&node->b, member, node->clock, &ballot);
	if (node->cut & BIT(to) || hb_float_below(100) < fl.loss ||
	    fl.flights == FLIGHTS)
		return;
	hb_ballot_write(7, &ballot, &flight->wire);
	flight->from = from;
	flight->to = to;
	flight->hold_us = div_u64(node->clock - node->member[member].heard_ns,
				  1000);
	flight->at = fl.now + node->delay;
	if (hb_float_below(100) < fl.late)
		flight->at += hb_float_below(800) * MS;
	fl.flights++;
}

static void hb_float_deliver(struct hb_float_flight *flight)
{
	struct hb_float_node *node = &fl.node[flight->to];
	struct hb_ballot ballot;
	u8 member;

	if (flight->at > fl.now || node->paused > fl.now)
		return;
	member = node->runs ?
		 hb_backing_find(&node->b, hb_float_id(flight->from)) :
		 HB_NOBODY;
	if (member != HB_NOBODY &&
	    hb_ballot_find(7, (u8 *)&flight->wire, sizeof(flight->wire),
			   &ballot)) {
		hb_backing_hear(&node->b, member, &ballot, node->clock);
		hb_backing_time(&node->b, member, flight->hold_us,
				INTERVAL / 1000, node->clock);
		node->next = hb_backing_step(&node->b, node->clock);
	}
	if (fl.late && !hb_float_below(10))
		flight->at = fl.now + hb_float_below(800) * MS;
	else
		*flight = fl.flight[--fl.flights];
}

static void hb_float_run(u8 i)
{
	struct hb_float_node *node = &fl.node[i];
	bool send_now;
	u8 to;

	if (node->clock >= node->next ||
	    node->b.machine_candidacy != node->candidacy) {
		node->b.machine_candidacy = node->candidacy;
		node->next = hb_backing_step(&node->b, node->clock);
	}
	send_now = node->b.send_now;
	node->b.send_now = false;
	for (to = 0; to < NODES; to++) {
		if (to != i && (send_now || node->clock >= node->beat[to]))
			hb_float_send(i, to);
	}
}

/* The gates look at the clocks, whether their nodes run or not. */
static void hb_float_observe(void)
{
	unsigned int i, holder = NODES;

	for (i = 0; i < NODES; i++) {
		if (fl.node[i].clock >= fl.node[i].b.lease_ns)
			continue;
		if (holder != NODES)
			HB_FLOAT_CHECK(false, "two nodes hold the addresses");
		holder = i;
	}
	fl.tenures += holder != NODES && holder != fl.holder;
	fl.vacant += holder == NODES;
	fl.holder = holder;
}

/* The next list comes out as soon as one old member has this one. */
static void hb_float_operate(u8 one)
{
	struct hb_float_node *node = &fl.node[one];
	u8 i, last = fl.lists - 1;
	bool accepted = false;
	u64 next;

	next = fl.list[last] ^ BIT(one);
	for (i = 0; i < NODES; i++)
		accepted |= fl.node[i].runs && fl.node[i].list == last &&
			    fl.list[last - !!last] & BIT(i);
	if (accepted && hweight64(next) >= 3 && fl.lists < LISTS &&
	    !hb_float_below(3))
		fl.list[fl.lists++] = next;
	else if (node->runs && hb_float_below(4))
		hb_float_apply(one, min_t(u8, node->list + 1, last));
	else
		hb_float_apply(one, last);
}

static void hb_float_attack(void)
{
	u8 i, one = hb_float_below(NODES), side = hb_float_below(256);
	struct hb_float_node *node = &fl.node[one];
	unsigned int kind = hb_float_below(24);

	for (i = 0; i < NODES; i++) {
		if (kind < 4)
			fl.node[i].cut = 0;
		else if (kind == 4)
			fl.node[i].cut = side & BIT(i) ? ~side : side;
		else if (kind == 5 && i == fl.holder)
			fl.node[i].cut = side;
		else if (kind == 6 && i == fl.holder)
			fl.node[i].candidacy = HB_CANDIDACY_SERVICE;
		else if (kind < 9)
			fl.node[i].candidacy = HB_CANDIDACY_CANDIDATE;
	}
	if (kind == 8 && node->runs) {
		node->b.demoted = side & 1;
		hb_backing_survey(&node->b, side & 2, side >> 2, node->clock);
		node->next = 0;
	}
	if (kind == 9)
		node->cut = side;
	if (kind == 10)
		node->paused = max(node->paused,
				   fl.now + hb_float_below(900) * MS);
	if (kind == 11 && node->runs && fl.seed & 1 && !hb_float_below(4))
		hb_float_boot(one, node->list);
	if (kind == 12) {
		fl.loss = hb_float_below(2) * hb_float_below(60);
		fl.late = hb_float_below(2) * hb_float_below(60);
	}
	if ((kind == 13 || kind == 14) && node->runs &&
	    hb_backing_move(&node->b, hb_float_below(NODES), node->clock))
		node->next = 0;
	if (kind > 14)
		hb_float_operate(one);
}

static void hb_float_pass(u64 time, bool storm)
{
	unsigned int i;

	for (time += fl.now; fl.now < time; ) {
		fl.now += TICK;
		for (i = 0; i < NODES; i++)
			fl.node[i].clock += fl.node[i].speed;
		if (storm && !hb_float_below(25))
			hb_float_attack();
		for (i = fl.flights; i--; )
			hb_float_deliver(&fl.flight[i]);
		for (i = 0; i < NODES; i++) {
			if (fl.node[i].runs && fl.node[i].paused <= fl.now)
				hb_float_run(i);
		}
		hb_float_observe();
	}
}

/* A calm cluster with the last list, whose nodes all start at once */
static void hb_float_begin(u8 members)
{
	u8 i;

	prandom_seed_state(&fl.rnd, fl.seed);
	memset(fl.node, 0, sizeof(fl.node));
	fl.flights = 0;
	fl.loss = 0;
	fl.late = 0;
	fl.lists = 1;
	fl.list[0] = members;
	for (i = 0; i < NODES; i++) {
		fl.node[i].speed = TICK + hb_float_below(2) * (TICK / 50);
		hb_float_apply(i, 0);
	}
	hb_float_pass(CALM, false);
	HB_FLOAT_CHECK(fl.holder != NODES, "nobody holds after a start");
}

static void hb_backing_survives_attacks(struct kunit *test)
{
	fl.test = test;
	fl.tenures = 0;
	fl.steps = 0;
	for (fl.seed = 0; fl.seed < HB_SEEDS; fl.seed++) {
		hb_float_begin(BIT(3 + fl.seed % 3) - 1);
		hb_float_pass(STORM, true);
	}
	kunit_info(test, "%u seeds, %u tenures, %u changes of members\n",
		   fl.seed, fl.tenures, fl.steps);
	KUNIT_EXPECT_GT(test, fl.tenures, 10U * HB_SEEDS);
	KUNIT_EXPECT_GT(test, fl.steps, 2U * HB_SEEDS);
}

/* Nobody holds the addresses for at most so long, and then somebody does. */
static void hb_float_expect(u64 outage, const char *what)
{
	fl.vacant = 0;
	hb_float_pass(1500 * MS, false);
	HB_FLOAT_CHECK(fl.holder != NODES && fl.vacant * TICK <= outage, what);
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

/* In a group of the first nodes, a node's number is that of its member. */
static void hb_float_move(u8 to)
{
	hb_backing_move(&fl.node[to].b, to, fl.node[to].clock);
	fl.node[to].next = 0;
	hb_float_expect(6 * TICK, "a move is slow");
	HB_FLOAT_CHECK(fl.holder == to, "a move goes elsewhere");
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

static void hb_float_demote(u8 i, bool demoted)
{
	fl.node[i].b.demoted = demoted;
	fl.node[i].next = 0;
}

static void hb_backing_prefers_whoever_is_not_demoted(struct kunit *test)
{
	struct hb_float_node *last = &fl.node[2];

	fl.test = test;
	hb_float_begin(0x07);
	hb_float_move(0);
	hb_float_demote(1, true);
	hb_float_expect(0, "a demoted standby disturbs");
	hb_float_demote(0, true);
	hb_float_expect(6 * TICK, "a demoted holder is slow");
	KUNIT_EXPECT_EQ(test, fl.holder, 2U);
	KUNIT_EXPECT_FALSE(test, hb_backing_move(&last->b, 0, last->clock));
	hb_float_demote(2, true);
	hb_float_expect(0, "the addresses move among the demoted");
	KUNIT_EXPECT_EQ(test, fl.holder, 2U);
	hb_float_demote(1, false);
	hb_float_expect(6 * TICK, "a recovery is slow");
	KUNIT_EXPECT_EQ(test, fl.holder, 1U);
}

static void hb_float_survey(u8 i, bool paths_down, u64 reaches)
{
	hb_backing_survey(&fl.node[i].b, paths_down, reaches, fl.node[i].clock);
	fl.node[i].next = 0;
}

/* When a whole network fails or returns, its paths do so one by one. */
static void hb_backing_yields_only_if_cut_off(struct kunit *test)
{
	fl.test = test;
	hb_float_begin(0x07);
	hb_float_move(0);
	hb_float_survey(1, false, U64_MAX);
	hb_float_pass(CALM, false);
	hb_float_survey(0, true, 0);
	hb_float_pass(100 * MS, false);
	hb_float_survey(1, true, 0);
	hb_float_pass(CALM, false);
	hb_float_survey(1, false, U64_MAX);
	hb_float_pass(1000 * MS, false);
	KUNIT_EXPECT_EQ(test, fl.holder, 0U);
	hb_float_expect(6 * TICK, "a holder that is cut off is slow");
	KUNIT_EXPECT_NE(test, fl.holder, 0U);
	hb_float_survey(1, false, 0);
	hb_float_pass(1000 * MS, false);
	KUNIT_EXPECT_FALSE(test, hb_backing_move(&fl.node[1].b, 0,
						 fl.node[1].clock));
}

/* The first nodes, in the order of their ranks. Node 0 holds. */
static void hb_float_begin_ranked(u8 members, u32 preempt_us)
{
	u8 i;

	hb_float_begin(members);
	hb_float_move(0);
	for (i = 0; members & BIT(i); i++) {
		hb_backing_own(&fl.node[i].b)->rank = i + 1;
		hb_backing_own(&fl.node[i].b)->lease_us = 250000;
		fl.node[i].b.terms.preempt_us = preempt_us;
	}
	hb_float_pass(CALM, false);
}

/* This node holds all the time. */
static void hb_float_stays(u8 holder, u64 time, const char *what)
{
	fl.tenures = 0;
	fl.vacant = 0;
	hb_float_pass(time, false);
	HB_FLOAT_CHECK(fl.holder == holder && !fl.tenures && !fl.vacant, what);
}

static void hb_float_reaches(u8 holder, u64 time, const char *what)
{
	hb_float_pass(time, false);
	HB_FLOAT_CHECK(fl.holder == holder, what);
}

/* The paths of node 0 go down, and it yields to node 1. */
static void hb_float_begin_cut_off(void)
{
	u8 i;

	hb_float_begin_ranked(0x1f, 0);
	for (i = 1; i < 5; i++)
		hb_float_survey(i, false, U64_MAX);
	hb_float_survey(0, true, 0);
	hb_float_reaches(1, 2000 * MS, "the first cut waits");
}

static void hb_backing_stays_if_the_cut_follows(struct kunit *test)
{
	fl.test = test;
	hb_float_begin_cut_off();
	hb_float_survey(0, false, U64_MAX);
	hb_float_survey(1, true, 0);
	hb_float_stays(1, 58000 * MS, "a move is repeated");
	hb_float_reaches(0, 3000 * MS, "a holder stays for good");
	hb_float_survey(0, true, 0);
	hb_float_survey(1, false, U64_MAX);
	hb_float_stays(0, CALM, "a move is repeated twice");
	fl.node[0].candidacy = HB_CANDIDACY_NO_LINK;
	hb_float_expect(6 * TICK, "a lost carrier waits");
	hb_float_begin_cut_off();
	hb_float_survey(1, true, 0);
	hb_float_reaches(2, 2000 * MS, "a second cut cable waits");
}

/* Node 0 is well again as soon as the load has moved. */
static void hb_backing_preempts_no_overload(struct kunit *test)
{
	fl.test = test;
	hb_float_begin_cut_off();
	fl.node[1].b.terms.preempt_us = 1000000;
	hb_float_survey(0, false, U64_MAX);
	hb_float_stays(1, 114000 * MS, "Preempt brings the load back");
	hb_float_reaches(0, 10000 * MS, "Preempt has ended for good");

	hb_float_begin_cut_off();
	fl.node[1].b.terms.preempt_us = 1000000;
	hb_float_stays(1, 5000 * MS, "a cut member preempts");
	hb_float_survey(0, false, U64_MAX);
	hb_float_reaches(0, 1500 * MS, "a mended cable waits");
}

static void hb_backing_stays_if_the_successor_fails(struct kunit *test)
{
	fl.test = test;
	hb_float_begin_cut_off();
	hb_float_survey(0, false, U64_MAX);
	hb_float_pass(100 * MS, false);
	fl.node[1].cut = U8_MAX;
	hb_float_reaches(0, 500 * MS, "a failover is slow");
	fl.node[1].cut = 0;
	hb_float_survey(0, true, 0);
	hb_float_stays(0, 114000 * MS, "a move is repeated");
	hb_float_reaches(1, 8000 * MS, "a holder stays for good");
}

/* Node 0 loses its lease, and is heard again. */
static void hb_float_lapse(void)
{
	fl.node[0].cut = U8_MAX;
	hb_float_reaches(1, 500 * MS, "a failover is slow");
	fl.node[0].cut = 0;
}

static void hb_backing_repeats_no_failed_preemption(struct kunit *test)
{
	fl.test = test;
	hb_float_begin_ranked(0x07, 1000000);
	hb_float_lapse();
	hb_float_reaches(0, 1500 * MS, "the first preemption waits");
	hb_backing_move(&fl.node[2].b, 1, fl.node[2].clock);
	fl.node[2].next = 0;
	hb_float_reaches(1, 500 * MS, "a move is slow");
	hb_float_reaches(0, 1000 * MS, "a command counts as a failure");
	hb_float_lapse();
	hb_float_stays(1, 117000 * MS, "a preemption is repeated");
	hb_float_reaches(0, 4000 * MS, "Preempt has ended for good");
	hb_float_stays(0, 125000 * MS, "a preemption does not last");
	hb_float_lapse();
	hb_float_reaches(0, 1500 * MS, "a preemption that has helped counts");
}

static void hb_backing_ranks_a_distant_member_last(struct kunit *test)
{
	fl.test = test;
	hb_float_begin_ranked(0x1f, 1000000);
	fl.node[0].delay = 180 * MS;
	hb_float_reaches(1, CALM, "a distant member keeps the addresses");
	hb_float_stays(1, 130000 * MS, "a distant member preempts");
	fl.node[1].cut = U8_MAX;
	hb_float_expect(270 * MS, "a distant member disturbs a failover");
	KUNIT_EXPECT_EQ(test, fl.holder, 2U);
	fl.node[2].candidacy = HB_CANDIDACY_SERVICE;
	fl.node[3].candidacy = HB_CANDIDACY_SERVICE;
	fl.node[4].candidacy = HB_CANDIDACY_SERVICE;
	fl.vacant = 0;
	hb_float_pass(CALM, false);
	HB_FLOAT_CHECK(fl.vacant * TICK < CALM - 500 * MS,
		       "the last candidate does not hold");
}

/* No backing arrives within the lease. hb_float_pass() finds two holders. */
static void hb_backing_moves_in_a_distant_pair(struct kunit *test)
{
	unsigned int n;
	u8 i;

	fl.test = test;
	hb_float_begin_ranked(0x03, 1000000);
	for (i = 0; i < 2; i++) {
		fl.node[i].b.terms.alone = true;
		fl.node[i].delay = 150 * MS;
	}
	hb_float_stays(0, CALM, "the distance ends the lease");
	fl.node[0].candidacy = HB_CANDIDACY_MAINTENANCE;
	hb_float_reaches(1, CALM, "a maintenance loses the addresses");
	fl.node[0].candidacy = HB_CANDIDACY_CANDIDATE;
	hb_float_reaches(0, CALM, "a preemption loses the addresses");
	hb_float_stays(0, CALM, "the addresses go on moving");
	fl.node[1].b.terms.preempt_us = 0;
	hb_backing_move(&fl.node[0].b, 1, fl.node[0].clock);
	fl.node[0].next = 0;
	hb_float_reaches(1, CALM, "a move to the worse rank fails");
	/* Backings for earlier claims are still under way. */
	for (n = 0; n < 2000; n++) {
		i = hb_float_below(2);
		fl.node[i].candidacy = hb_float_below(3) ?
			HB_CANDIDACY_CANDIDATE : HB_CANDIDACY_MAINTENANCE;
		hb_float_pass(TICK * hb_float_below(200), false);
	}
}

/* The distant node has the service that all others lack. */
static void hb_backing_tries_a_distant_member_once(struct kunit *test)
{
	fl.test = test;
	hb_float_begin_ranked(0x07, 0);
	fl.node[1].delay = 230 * MS;
	hb_float_pass(CALM, false);
	hb_float_demote(2, true);
	hb_float_pass(100 * MS, false);
	hb_float_demote(0, true);
	fl.tenures = 0;
	hb_float_reaches(0, CALM, "the addresses do not come back");
	KUNIT_EXPECT_EQ(test, fl.tenures, 1U);
	hb_float_stays(0, 60000 * MS, "a move is repeated");
	hb_float_demote(0, false);
	hb_float_pass(100 * MS, false);
	hb_float_demote(0, true);
	fl.tenures = 0;
	hb_float_reaches(0, CALM, "the addresses do not come back");
	HB_FLOAT_CHECK(fl.tenures, "a service that has just failed waits");
	fl.node[0].b.yields = true;
	fl.vacant = 0;
	hb_float_pass(500 * MS, false);
	HB_FLOAT_CHECK(fl.vacant, "a command waits");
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
	KUNIT_CASE(hb_backing_ignores_old_backings),
	KUNIT_CASE(hb_backing_prefers_whoever_is_not_demoted),
	KUNIT_CASE(hb_backing_yields_only_if_cut_off),
	KUNIT_CASE(hb_backing_stays_if_the_cut_follows),
	KUNIT_CASE(hb_backing_preempts_no_overload),
	KUNIT_CASE(hb_backing_stays_if_the_successor_fails),
	KUNIT_CASE(hb_backing_repeats_no_failed_preemption),
	KUNIT_CASE(hb_backing_ranks_a_distant_member_last),
	KUNIT_CASE(hb_backing_moves_in_a_distant_pair),
	KUNIT_CASE(hb_backing_tries_a_distant_member_once),
	KUNIT_CASE(hb_backing_finds_the_end_of_a_large_quorum),
	{}
};

static struct kunit_suite hb_backing_suite = {
	.name = "hb_backing",
	.test_cases = hb_backing_cases,
};

kunit_test_suite(hb_backing_suite);
