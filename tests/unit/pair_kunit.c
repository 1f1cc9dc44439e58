// SPDX-License-Identifier: GPL-2.0
/* The rules for a silent partner, at their limits. Node 0 is preferred. */
#include <linux/errno.h>

#include "rules/pair.h"

#include "rounds.h"

#define PERIOD		(L / 5)
#define MEMORY		(4500 * MS)
#define LASTING		(1500 * MS)

static const struct hb_pair_way hb_only = { 1, 1 };
static const struct hb_pair_way hb_ways[] = { { 1, 5 }, { 4, 5 } };
static struct hb_pair hb_pairs[2];

/* Returns whether the node holds. */
static bool hb_pair_at(u8 node, u64 now)
{
	NOW = now;
	RULES(node)->demoted = false;
	hb_pair_step(&hb_pairs[node], RULES(node), NOW);
	hb_rounds_step(node);
	return OWN(node)->holds;
}

static bool hb_pair_asks_at(u8 node, u64 now)
{
	bool asks = hb_pair_ask(&hb_pairs[node], RULES(node), now);

	hb_pair_at(node, now);
	return asks;
}

/* Node 0 holds. Returns the time of the last ballots. */
static u64 hb_pair_begin(struct kunit *test)
{
	u8 i;

	hb_rounds_settle(test, 0x03);
	memset(hb_pairs, 0, sizeof(hb_pairs));
	for (i = 0; i < 2; i++)
		RULES(i)->terms.alone = true;
	hb_rounds_talk(NOW + MS);
	for (i = 0; i < 2; i++)
		hb_pair_at(i, NOW);
	return NOW;
}

/* Both hold, and have heard nothing of each other. */
static void hb_pair_split(struct kunit *test)
{
	u64 last = hb_pair_begin(test);

	hb_pair_asks_at(1, last + L / 2);
	hb_pair_asks_at(1, NOW + PERIOD);
	HB_LIMIT_IS(hb_pair_at(0, last + S) && hb_pair_at(1, NOW), true);
}

/* A hail of @from, and all that follows from it */
static void hb_pair_hail(u8 from, struct hb_pair_way way)
{
	struct hb_hail hail = hb_pair_tell(&hb_pairs[from], RULES(from), NULL);
	u8 to;

	for (to = !from;; to = !to) {
		hb_pair_hear(&hb_pairs[to], RULES(to), &hail, way, NOW);
		hb_pair_at(to, NOW);
		if (!hail.asks)
			return;
		hail = hb_pair_tell(&hb_pairs[to], RULES(to), &hail);
	}
}

static bool hb_pair_holds_after_announcement(u8 node, u64 now)
{
	hb_pair_at(node, now);
	hb_pair_overhear(&hb_pairs[node], RULES(node), !node, hb_only, now);
	return hb_pair_at(node, now);
}

static void hb_pair_asks_while_it_waits(struct kunit *test)
{
	u64 last = hb_pair_begin(test);

	HB_LIMIT_IS(hb_pair_ask_ns(&hb_pairs[0], RULES(0)), U64_MAX);
	HB_LIMIT_IS(hb_pair_asks_at(1, last + L / 2 - 1), false);
	HB_LIMIT_IS(hb_pair_asks_at(1, last + L / 2), true);
	HB_LIMIT_IS(hb_pair_asks_at(1, last + L / 2 + PERIOD - 1), false);
	HB_LIMIT_IS(hb_pair_asks_at(1, last + L / 2 + PERIOD), true);
	HB_LIMIT_IS(hb_pair_at(1, last + S - 1), false);
	HB_LIMIT_IS(hb_pair_at(1, last + S), true);
}

/* A new ballot of node 1 reaches node 0. */
static bool hb_pair_wins_by(struct hb_ballot ballot)
{
	bool wins;

	ballot.stamp = RULES(0)->member[1].says.stamp + 1;
	wins = hb_pair_wins(&hb_pairs[0], RULES(0), &ballot, NOW);
	hb_backing_hear(RULES(0), 1, &ballot, NOW);
	return wins;
}

static void hb_pair_wins_once(struct kunit *test)
{
	const struct hb_ballot holds = { .rank = 2, .claims = 1, .holds = 1 };
	const struct hb_ballot starts = { .rank = 2, .waits = 1 };
	const struct hb_ballot idle = { .rank = 2 };

	hb_pair_begin(test);
	HB_LIMIT_IS(hb_pair_wins_by(idle), false);
	HB_LIMIT_IS(hb_pair_wins_by(holds), false);
	HB_LIMIT_IS(hb_pair_wins_by(idle), true);
	HB_LIMIT_IS(hb_pair_wins_by(idle), false);
	hb_pair_split(test);
	HB_LIMIT_IS(hb_pair_wins_by(idle), true);
	hb_pair_split(test);
	HB_LIMIT_IS(hb_pair_wins_by(starts), false);
	hb_pair_split(test);
	HB_LIMIT_IS(hb_pair_wins_by((struct hb_ballot) {}), false);
}

static void hb_pair_asks_after_its_own_pause(struct kunit *test)
{
	u64 back = hb_pair_begin(test) + 10 * S;

	HB_LIMIT_IS(hb_pair_asks_at(1, back), true);
	HB_LIMIT_IS(OWN(1)->holds, false);
	HB_LIMIT_IS(hb_pair_lives(&hb_pairs[1], RULES(1), NOW), false);
	HB_LIMIT_IS(hb_pair_asks_at(1, back + PERIOD), true);
	HB_LIMIT_IS(OWN(1)->holds, true);
}

static void hb_pair_waits_a_lease_after_an_answer(struct kunit *test)
{
	u8 i;

	hb_pair_asks_at(1, hb_pair_begin(test) + S);
	hb_pair_hail(1, hb_only);
	HB_LIMIT_IS(hb_pair_lives(&hb_pairs[1], RULES(1), NOW), true);
	for (i = 0; i < 5; i++) {
		HB_LIMIT_IS(OWN(1)->candidacy, HB_CANDIDACY_IN_USE);
		hb_pair_asks_at(1, NOW + PERIOD);
	}
	HB_LIMIT_IS(OWN(1)->holds, true);
}

static void hb_pair_limits_the_period(struct kunit *test)
{
	static const u32 lease_us[] = { 30000, 5000000 };
	static const u64 period[] = { 50 * MS, 800 * MS };
	u8 i;

	for (i = 0; i < 2; i++) {
		hb_pair_begin(test);
		OWN(1)->lease_us = lease_us[i];
		RULES(1)->member[0].says.lease_us = lease_us[i];
		hb_pair_asks_at(1, NOW + M);
		HB_LIMIT_IS(hb_pair_ask_ns(&hb_pairs[1], RULES(1)),
			    NOW + period[i]);
	}
}

static void hb_pair_needs_an_answer_on_each_device(struct kunit *test)
{
	hb_pair_split(test);
	hb_pair_hail(0, hb_ways[0]);
	hb_pair_hail(1, hb_ways[0]);
	HB_LIMIT_IS(hb_rounds_holders(NOW), 0x03);
	HB_LIMIT_IS(hb_pair_is_quiet(&hb_pairs[0]), true);
	hb_pair_hail(0, hb_ways[1]);
	HB_LIMIT_IS(hb_rounds_holders(NOW), 0x01);
}

static void hb_pair_lets_exactly_one_give_way(struct kunit *test)
{
	u8 from, rank;

	for (rank = 1; rank <= 3; rank++) {
		for (from = 0; from < 2; from++) {
			hb_pair_split(test);
			OWN(0)->rank = rank;
			hb_pair_hail(from, hb_only);
			/* Node 1 has the rank 2, and the lower identity. */
			HB_LIMIT_IS(hb_rounds_holders(NOW), rank < 2 ? 1 : 2);
		}
	}
}

/* Node 0 is the preferred one. */
static void hb_pair_gives_way_if_it_is_idle(struct kunit *test)
{
	hb_pair_split(test);
	OWN(0)->standing.idle = true;
	hb_pair_hail(0, hb_only);
	HB_LIMIT_IS(OWN(0)->holds, false);
	HB_LIMIT_IS(OWN(1)->holds, true);
}

static void hb_pair_announces_when_the_rival_is_gone(struct kunit *test)
{
	u64 met;

	hb_pair_split(test);
	hb_pair_hail(0, hb_only);
	HB_LIMIT_IS(RULES(0)->contested, false);
	hb_pair_hail(1, hb_only);
	HB_LIMIT_IS(RULES(0)->contested, true);

	hb_pair_split(test);
	hb_pair_hail(0, hb_ways[0]);
	met = NOW;
	RULES(0)->contested = false;
	hb_pair_at(0, met + MEMORY - 1);
	HB_LIMIT_IS(RULES(0)->contested, false);
	hb_pair_at(0, met + MEMORY);
	HB_LIMIT_IS(RULES(0)->contested, true);
	HB_LIMIT_IS(hb_pair_is_quiet(&hb_pairs[0]), false);
}

static void hb_pair_gives_way_to_lasting_announcements(struct kunit *test)
{
	u64 first, wait;
	u8 node;

	for (node = 0; node < 2; node++) {
		wait = node ? LASTING : 5500 * MS;
		hb_pair_split(test);
		first = NOW;
		hb_pair_holds_after_announcement(node, first);
		hb_pair_holds_after_announcement(node, first + wait / 2);
		HB_LIMIT_IS(hb_pair_holds_after_announcement(node, first +
							     wait - 1), true);
		HB_LIMIT_IS(hb_pair_holds_after_announcement(node, first +
							     wait), false);
		first = NOW + MEMORY - 1;
		HB_LIMIT_IS(hb_pair_holds_after_announcement(node, first),
			    false);
		HB_LIMIT_IS(hb_pair_at(node, first + MEMORY - 1), false);
		HB_LIMIT_IS(hb_pair_at(node, first + MEMORY), true);
		/* The next conflict begins anew. */
		HB_LIMIT_IS(hb_pair_holds_after_announcement(node, NOW), true);
	}
}

static void hb_pair_forgets_all_at_a_ballot(struct kunit *test)
{
	u64 last;

	hb_pair_asks_at(1, hb_pair_begin(test) + S);
	hb_pair_hail(1, hb_only);
	hb_rounds_talk(NOW + MS);
	last = NOW;
	hb_pair_at(1, last);
	hb_pair_asks_at(1, last + L / 2);
	hb_pair_asks_at(1, NOW + PERIOD);
	HB_LIMIT_IS(hb_pair_at(1, last + S), true);
}

/* For a while, only hails pass, and each node sends them when the module does.
 * Returns how often a node has begun to hold.
 */
static unsigned int hb_pair_run(u64 ns)
{
	u8 node, was = hb_rounds_holders(NOW);
	unsigned int changes = 0;
	u64 end = NOW + ns;

	while (end > NOW) {
		NOW += 100 * MS;
		for (node = 0; node < 2; node++)
			hb_pair_at(node, NOW);
		for (node = 0; node < 2; node++) {
			if (hb_pair_asks_at(node, NOW) ||
			    (OWN(node)->holds &&
			     hb_pair_is_silent(RULES(node), NOW)))
				hb_pair_hail(node, hb_only);
			changes += !!(hb_rounds_holders(NOW) & ~was);
			was = hb_rounds_holders(NOW);
		}
	}
	return changes;
}

/* Each sequence of four sets of firewalls. The addresses move once if only the
 * holder has the fault, and else never. Preempt needs ballots.
 */
static void hb_pair_moves_only_away_from_a_firewall(struct kunit *test)
{
	unsigned int sets, i;
	u8 refused, holder;
	bool moves;

	for (sets = 0; sets < 512; sets++) {
		hb_pair_begin(test);
		for (i = 0; i < 2; i++)
			RULES(i)->terms.preempt_us = sets & 256 ? 1000 : 0;
		holder = 0x01;
		for (i = 0; i < 4; i++) {
			refused = sets >> (2 * i) & 0x03;
			hb_pairs[0].refused = refused & 0x01;
			hb_pairs[1].refused = refused & 0x02;
			moves = refused == holder;
			if (moves)
				holder ^= 0x03;
			HB_LIMIT_IS(hb_pair_run(3 * S), moves);
			HB_LIMIT_IS(hb_rounds_holders(NOW), holder);
		}
	}
}

/* Both firewalls limit the rate, and let a packet pass by turns. */
static void hb_pair_stays_if_both_are_mostly_refused(struct kunit *test)
{
	u8 i;

	hb_pair_begin(test);
	for (i = 0; i < 21; i++) {
		hb_pairs[0].refused = i % 3 != 1;
		hb_pairs[1].refused = i % 3 != 2;
		HB_LIMIT_IS(hb_pair_run(400 * MS), 0);
	}
}

static void hb_pair_holds_behind_a_firewall_if_it_must(struct kunit *test)
{
	hb_pair_begin(test);
	hb_pairs[0].refused = true;
	RULES(1)->machine_candidacy = HB_CANDIDACY_SERVICE;
	HB_LIMIT_IS(hb_pair_run(10 * S), 0);
	RULES(1)->machine_candidacy = HB_CANDIDACY_CANDIDATE;
	HB_LIMIT_IS(hb_pair_run(10 * S), 1);
	RULES(1)->machine_candidacy = HB_CANDIDACY_MAINTENANCE;
	hb_pair_run(S);
	HB_LIMIT_IS(hb_rounds_holders(NOW), 0x01);
	HB_LIMIT_IS(hb_pair_run(10 * S), 0);
}

static void hb_pair_prefers_a_demoted_node_to_a_firewall(struct kunit *test)
{
	hb_pair_begin(test);
	hb_pairs[0].refused = true;
	RULES(1)->may_stop = true;
	HB_LIMIT_IS(hb_pair_run(10 * S), 1);
	HB_LIMIT_IS(hb_rounds_holders(NOW), 0x02);
	HB_LIMIT_IS(OWN(1)->rank, 2 | HB_RANK_DEMOTED);
}

/* The firewall may refuse only the heartbeats, whoever has held before. */
static void hb_pair_prefers_a_firewall_to_a_dead_server(struct kunit *test)
{
	u8 refused;

	for (refused = 0; refused < 2; refused++) {
		hb_pair_begin(test);
		hb_pairs[refused].refused = true;
		hb_pairs[!refused].unfit = true;
		HB_LIMIT_IS(hb_pair_run(10 * S), refused);
		HB_LIMIT_IS(hb_rounds_holders(NOW), 1 << refused);
		hb_pairs[!refused].unfit = false;
		HB_LIMIT_IS(hb_pair_run(10 * S), 1);
	}
}

static void hb_pair_gives_way_while_it_gets_ballots(struct kunit *test)
{
	struct hb_ballot ballot;
	u64 last = hb_pair_begin(test);

	hb_pairs[0].refused = true;
	hb_pair_asks_at(1, last + L / 2);
	hb_pair_hail(1, hb_only);
	hb_pair_at(1, last + S - 1);
	hb_pair_at(0, NOW);
	ballot = hb_rounds_tell(1, 0);
	hb_rounds_hear(1, 0, &ballot);
	HB_LIMIT_IS(hb_pair_at(0, last + S) && hb_pair_at(1, NOW), true);
	hb_pair_hail(1, hb_only);
	HB_LIMIT_IS(hb_rounds_holders(NOW), 0x02);
	HB_LIMIT_IS(hb_pair_run(10 * S), 0);
}

static void hb_pair_ignores_a_refusal_while_ballots_pass(struct kunit *test)
{
	u8 node;

	hb_pair_begin(test);
	for (node = 0; node < 2; node++) {
		hb_pairs[node].refused = true;
		HB_LIMIT_IS(hb_pair_asks_at(node, NOW), false);
		HB_LIMIT_IS(OWN(node)->candidacy, HB_CANDIDACY_CANDIDATE);
		HB_LIMIT_IS(OWN(node)->rank, node + 1);
	}
}

static int hb_pair_forces(u8 node)
{
	int err = hb_pair_force(&hb_pairs[node], RULES(node), NOW);

	hb_pair_at(node, NOW);
	return err;
}

static void hb_pair_stays_where_it_is_forced(struct kunit *test)
{
	u8 i, node;

	hb_pair_begin(test);
	hb_pair_run(2 * S);
	for (i = 1; i <= 4; i++) {
		node = i % 2;
		HB_LIMIT_IS(hb_pair_forces(node), 0);
		hb_pair_hail(node, hb_only);
		HB_LIMIT_IS(hb_rounds_holders(NOW), 1 << node);
		HB_LIMIT_IS(hb_pair_run(i < 3 ? S : 10 * S), 0);
		HB_LIMIT_IS(hb_pairs[node].state, HB_PAIR_FREE);
	}
}

static u8 hb_pair_rank_at(u8 node, u64 now)
{
	hb_pair_at(node, now);
	return hb_pair_tell(&hb_pairs[node], RULES(node), NULL).rank;
}

static void hb_pair_ends_a_force(struct kunit *test)
{
	u64 end;

	hb_pair_begin(test);
	hb_pair_run(2 * S);
	hb_pair_forces(1);
	end = NOW + 10000 * MS;
	while (NOW + L / 2 < end)
		hb_pair_at(1, NOW + L / 2);
	HB_LIMIT_IS(hb_pair_rank_at(1, end - 1), 0);
	HB_LIMIT_IS(hb_pair_rank_at(1, end), 2);
	HB_LIMIT_IS(OWN(1)->holds, true);

	hb_pair_begin(test);
	hb_pair_run(2 * S);
	hb_pair_forces(1);
	hb_pairs[1].refused = true;
	hb_pair_run(10 * S);
	HB_LIMIT_IS(hb_rounds_holders(NOW), 0x01);
}

static void hb_pair_settles_if_both_are_forced(struct kunit *test)
{
	hb_pair_begin(test);
	hb_pair_run(2 * S);
	hb_pair_forces(1);
	hb_pair_hail(1, hb_only);
	HB_LIMIT_IS(hb_pair_forces(0), 0);
	hb_pair_hail(0, hb_only);
	HB_LIMIT_IS(hb_rounds_holders(NOW), 0x02);
	HB_LIMIT_IS(hb_pair_run(10 * S), 0);
}

static void hb_pair_refuses_a_force_that_cannot_last(struct kunit *test)
{
	hb_pair_begin(test);
	hb_pair_run(2 * S);
	hb_pairs[1].refused = true;
	hb_pair_at(1, NOW);
	HB_LIMIT_IS(hb_pair_forces(1), -EPERM);
	hb_pairs[1].refused = false;
	hb_pair_run(2 * S);
	RULES(1)->outsiders_ns = NOW + 1;
	HB_LIMIT_IS(hb_pair_forces(1), -ENOTCONN);
	RULES(1)->outsiders_ns = NOW;
	RULES(1)->machine_candidacy = HB_CANDIDACY_MAINTENANCE;
	hb_pair_at(1, NOW);
	HB_LIMIT_IS(hb_pair_forces(1), -ENOTCONN);
	RULES(1)->machine_candidacy = HB_CANDIDACY_CANDIDATE;
	HB_LIMIT_IS(hb_pair_at(1, NOW), false);
	HB_LIMIT_IS(hb_pair_forces(1), 0);

	hb_pair_split(test);
	hb_pair_holds_after_announcement(1, NOW);
	hb_pair_holds_after_announcement(1, NOW + LASTING);
	HB_LIMIT_IS(hb_pair_forces(1), -EBUSY);
}

static struct kunit_case hb_pair_cases[] = {
	KUNIT_CASE(hb_pair_asks_while_it_waits),
	KUNIT_CASE(hb_pair_wins_once),
	KUNIT_CASE(hb_pair_asks_after_its_own_pause),
	KUNIT_CASE(hb_pair_waits_a_lease_after_an_answer),
	KUNIT_CASE(hb_pair_limits_the_period),
	KUNIT_CASE(hb_pair_needs_an_answer_on_each_device),
	KUNIT_CASE(hb_pair_lets_exactly_one_give_way),
	KUNIT_CASE(hb_pair_gives_way_if_it_is_idle),
	KUNIT_CASE(hb_pair_announces_when_the_rival_is_gone),
	KUNIT_CASE(hb_pair_gives_way_to_lasting_announcements),
	KUNIT_CASE(hb_pair_forgets_all_at_a_ballot),
	KUNIT_CASE(hb_pair_moves_only_away_from_a_firewall),
	KUNIT_CASE(hb_pair_stays_if_both_are_mostly_refused),
	KUNIT_CASE(hb_pair_holds_behind_a_firewall_if_it_must),
	KUNIT_CASE(hb_pair_prefers_a_demoted_node_to_a_firewall),
	KUNIT_CASE(hb_pair_prefers_a_firewall_to_a_dead_server),
	KUNIT_CASE(hb_pair_gives_way_while_it_gets_ballots),
	KUNIT_CASE(hb_pair_ignores_a_refusal_while_ballots_pass),
	KUNIT_CASE(hb_pair_stays_where_it_is_forced),
	KUNIT_CASE(hb_pair_ends_a_force),
	KUNIT_CASE(hb_pair_settles_if_both_are_forced),
	KUNIT_CASE(hb_pair_refuses_a_force_that_cannot_last),
	{}
};

static struct kunit_suite hb_pair_suite = {
	.name = "hb_pair",
	.test_cases = hb_pair_cases,
};

kunit_test_suite(hb_pair_suite);
