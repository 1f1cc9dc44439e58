// SPDX-License-Identifier: GPL-2.0
/* The choice of a holder at its limits: each wait a nanosecond before its end
 * and at its end, and ranks that are equal or the last of their kind.
 */
#include "rounds.h"

#define SECOND		(1000 * MS)
#define INTERVAL_US	100000
#define INTERVAL	(INTERVAL_US * 1000ULL)
/* For the paths of a network that returns */
#define PROOF		(1500 * MS)

static u8 hb_holders_after(u64 until)
{
	hb_rounds_run(until);
	return hb_rounds_holders(until);
}

/* The first nodes hold until then, and the second ones from then on. */
#define HB_MOVES_AT(_when, _from, _to) do {				\
	u64 when = (_when);						\
									\
	HB_LIMIT_IS(hb_holders_after(when - 1), _from);			\
	HB_LIMIT_IS(hb_holders_after(when), _to);			\
} while (0)

static void hb_limit_survey(u8 node, bool paths_down)
{
	hb_backing_survey(RULES(node), paths_down, paths_down ? 0 : U64_MAX,
			  NOW);
	hb_rounds_step(node);
	hb_rounds_talk(NOW);
}

static bool hb_limit_move(u8 node, u8 to)
{
	bool moves = hb_backing_move(RULES(node), to, NOW);

	hb_rounds_step(node);
	return moves;
}

static void hb_choice_takes_the_first_of_equal_ranks(struct kunit *test)
{
	u8 i, best, all = BIT(NODES) - 1;

	for (best = 2; best < all; best += 2) {
		HB_LIMIT_STORY("%#x have the best rank", best);
		hb_rounds_begin(test, all);
		hb_for_each_in(i, all)
			OWN(i)->rank = best & BIT(i) ? 1 : 2;
		HB_LIMIT_IS(hb_holders_after(BOOT + M), best & -best);
		HB_LIMIT_IS(hb_limit_move(0, 0), true);
		HB_LIMIT_IS(hb_holders_after(NOW + MS), BIT(0));
		HB_LIMIT_IS(hb_limit_move(0, HB_NOBODY), true);
		HB_LIMIT_IS(hb_holders_after(NOW + MS), best & -best);
	}
}

static void hb_choice_moves_only_to_a_member(struct kunit *test)
{
	hb_rounds_settle(test, 0x07);
	RULES(1)->member[3] = RULES(1)->member[2];
	HB_LIMIT_IS(hb_limit_move(1, 3), false);
	HB_LIMIT_IS(hb_limit_move(1, 2), true);
}

static void hb_choice_names_a_successor_for_l(struct kunit *test)
{
	u64 asked, late;

	hb_rounds_settle(test, 0x07);
	asked = NOW;
	hb_limit_move(1, 2);
	for (late = L - 1; late <= L; late++) {
		NOW = asked + late;
		hb_rounds_step(1);
		HB_LIMIT_IS(OWN(1)->successor, late < L ? 2 : HB_NOBODY);
	}
}

/* Node 3 names node 2, which is no candidate yet, and falls silent. */
static void hb_choice_listens_to_a_member_for_s(struct kunit *test)
{
	struct hb_ballot ballot;
	u64 last, late;

	for (late = S - 1; late <= S; late++) {
		hb_rounds_settle(test, 0x0f);
		RULES(2)->machine_candidacy = HB_CANDIDACY_SERVICE;
		hb_rounds_step(2);
		hb_rounds_talk(NOW + MS);
		last = NOW;
		ballot = hb_rounds_tell(3, 0);
		ballot.successor = 2;
		hb_rounds_hear(3, 0, &ballot);
		hb_rounds_split(BIT(3));
		hb_rounds_run(last + late);
		HB_LIMIT_IS(hb_backing_candidacy(RULES(0), 3, NOW),
			    late < S ? HB_CANDIDACY_CANDIDATE :
				       HB_CANDIDACY_UNHEARD);
		RULES(2)->machine_candidacy = HB_CANDIDACY_CANDIDATE;
		hb_rounds_step(2);
		hb_rounds_talk(NOW);
		HB_LIMIT_IS(hb_rounds_holders(NOW),
			    late < S ? BIT(2) : BIT(0));
	}
}

static void hb_choice_waits_m_after_another_machine(struct kunit *test)
{
	u8 i;

	hb_rounds_begin(test, 0x07);
	hb_for_each_in(i, 0x07)
		RULES(i)->overheard_ns = BOOT + SECOND;
	HB_MOVES_AT(BOOT + SECOND + M, 0, BIT(0));
}

/* All nodes find the address on another machine. The override works only on a
 * node that nothing else keeps from holding, and a refusal leaves no trace.
 */
static void hb_choice_overrides_from_the_end_of_the_start(struct kunit *test)
{
	u64 late;
	u8 i;

	for (late = M - 1; late <= M; late++) {
		hb_rounds_begin(test, 0x07);
		hb_for_each_in(i, 0x07)
			RULES(i)->overheard_ns = BOOT + SECOND;
		hb_rounds_run(BOOT + late);
		HB_LIMIT_IS(hb_backing_override(RULES(2), NOW), late == M);
		hb_rounds_step(2);
		HB_LIMIT_IS(hb_holders_after(NOW + MS), late == M ? BIT(2) : 0);
	}
}

/* Node 1 reaches the others, which proves a cut only while node 0 hears it. */
static void hb_choice_begins_a_proof_again_after_s(struct kunit *test)
{
	u64 silent;

	for (silent = S - 1; silent <= S; silent++) {
		hb_rounds_settle(test, 0x07);
		hb_limit_survey(1, false);
		hb_rounds_split(BIT(1));
		hb_rounds_run(BOOT + M + silent);
		hb_rounds_split(0x07);
		hb_rounds_talk(NOW);
		HB_LIMIT_IS(RULES(0)->member[1].reaches_ns,
			    silent < S ? BOOT + M : NOW);
	}
}

static void hb_limit_preempt(struct kunit *test, u64 after)
{
	u8 i;

	hb_rounds_settle(test, 0x07);
	hb_for_each_in(i, 0x07)
		RULES(i)->terms.preempt_us = after / 1000;
	hb_limit_move(0, 1);
	hb_rounds_talk(NOW + MS);
}

static void hb_choice_preempts_in_time_for_a_better_rank(struct kunit *test)
{
	hb_limit_preempt(test, 10 * SECOND);
	HB_MOVES_AT(NOW + 10 * SECOND, BIT(1), BIT(0));
	hb_limit_preempt(test, 10 * SECOND);
	OWN(0)->rank = OWN(1)->rank;
	HB_LIMIT_IS(hb_holders_after(NOW + 20 * SECOND), BIT(1));
}

static void hb_limit_dead_port(struct kunit *test, bool has_worked)
{
	hb_limit_preempt(test, SECOND);
	hb_limit_survey(0, true);
	RULES(1)->member[0].lost = has_worked;
}

static void hb_choice_preempts_into_no_dead_port(struct kunit *test)
{
	hb_limit_dead_port(test, true);
	HB_LIMIT_IS(hb_holders_after(NOW + 200 * SECOND), BIT(1));
	hb_limit_survey(0, false);
	HB_LIMIT_IS(hb_holders_after(NOW + MS), BIT(0));
}

static void hb_choice_waits_a_minute_for_a_new_path(struct kunit *test)
{
	hb_limit_dead_port(test, false);
	HB_MOVES_AT(NOW + 60 * SECOND, BIT(1), BIT(0));
}

/* Nodes 0 and 1 have waited equally long, and both rank before the holder. */
static void hb_choice_preempts_for_the_best_rank(struct kunit *test)
{
	struct hb_release told;
	u8 ranks, best;

	for (ranks = 0; ranks < 4; ranks++) {
		hb_rounds_settle(test, 0x07);
		OWN(0)->rank = 1 + ranks % 2;
		OWN(1)->rank = 1 + ranks / 2;
		best = OWN(1)->rank < OWN(0)->rank;
		HB_LIMIT_STORY("ranks %u and %u", OWN(0)->rank, OWN(1)->rank);
		RULES(2)->terms.preempt_us = 10 * SECOND / 1000;
		hb_limit_move(0, 2);
		hb_rounds_talk(NOW + MS);
		told = hb_backing_lets_go(RULES(2), NOW);
		HB_MOVES_AT(told.at_ns, BIT(2), BIT(best));
		HB_LIMIT_IS(told.successor, best);
	}
}

/* Only a holder says whether a command has named the successor. */
static void hb_choice_knows_a_command_by_the_ranks(struct kunit *test)
{
	struct hb_ballot says = { .rank = 2 };

	hb_limit_preempt(test, SECOND);
	for (says.successor = 0; says.successor <= 3; says.successor++)
		HB_LIMIT_IS(hb_backing_is_by_command(RULES(2), &says),
			    says.successor != 0);
}

/* Node 0 gets the addresses for its rank, and loses its service after @lasts.
 * How long does node 1 hold then?
 */
static void hb_limit_trial(struct kunit *test, u64 lasts, u64 wait)
{
	hb_limit_preempt(test, SECOND);
	HB_MOVES_AT(NOW + SECOND, BIT(1), BIT(0));
	hb_rounds_run(NOW + lasts);
	RULES(0)->machine_candidacy = HB_CANDIDACY_SERVICE;
	hb_rounds_step(0);
	hb_rounds_talk(NOW);
	RULES(0)->machine_candidacy = HB_CANDIDACY_CANDIDATE;
	hb_rounds_step(0);
	hb_rounds_talk(NOW);
	HB_MOVES_AT(NOW + wait, BIT(1), BIT(0));
}

static void hb_choice_tries_a_preemption_for_two_minutes(struct kunit *test)
{
	hb_limit_trial(test, 120 * SECOND - 1, 120 * SECOND);
	hb_limit_trial(test, 120 * SECOND, SECOND);
}

static void hb_choice_lets_go_when_the_cut_is_proven(struct kunit *test)
{
	hb_rounds_settle(test, 0x07);
	hb_limit_survey(1, false);
	hb_limit_survey(0, true);
	HB_MOVES_AT(NOW + L, BIT(0), BIT(1));

	hb_rounds_settle(test, 0x07);
	hb_limit_survey(0, true);
	hb_rounds_run(NOW + 2 * L);
	hb_limit_survey(1, false);
	HB_MOVES_AT(NOW + PROOF, BIT(0), BIT(1));
}

/* The cut of node 0 ends so long after its release, and then node 1 has one. */
static u64 hb_limit_second_cut(struct kunit *test, u64 ends)
{
	u64 release;

	hb_rounds_settle(test, 0x07);
	hb_limit_survey(2, false);
	hb_limit_survey(0, true);
	release = NOW + L;
	HB_LIMIT_IS(hb_holders_after(release), BIT(1));
	hb_rounds_run(release + ends);
	hb_limit_survey(0, false);
	hb_limit_survey(1, true);
	return release;
}

static void hb_choice_takes_three_seconds_for_an_overload(struct kunit *test)
{
	u64 release = hb_limit_second_cut(test, 3 * SECOND);

	HB_MOVES_AT(release + 60 * SECOND, BIT(1), BIT(0));
	hb_limit_second_cut(test, 3 * SECOND + 1);
	HB_MOVES_AT(NOW + L, BIT(1), BIT(0));
}

static void hb_choice_sends_only_a_new_survey_at_once(struct kunit *test)
{
	u8 change;

	for (change = 0; change < 4; change++) {
		hb_rounds_settle(test, 0x07);
		hb_backing_survey(RULES(1), change & 1, change & 2, NOW);
		HB_LIMIT_IS(RULES(1)->send_now, !!change);
	}
}

static void hb_choice_hurries_only_a_short_backing(struct kunit *test)
{
	const u32 fits_us = L / 1000 / (3 + 2);

	hb_rounds_settle(test, 0x07);
	HB_LIMIT_IS(hb_backing_is_urgent(RULES(1), 0, fits_us, 3), false);
	HB_LIMIT_IS(hb_backing_is_urgent(RULES(1), 0, fits_us + 1, 3), true);
	HB_LIMIT_IS(hb_backing_is_urgent(RULES(1), 2, fits_us + 1, 3), false);
}

static void hb_choice_hurries_for_a_distant_candidate(struct kunit *test)
{
	hb_rounds_settle(test, 0x07);
	RULES(1)->member[2].late = true;
	HB_LIMIT_IS(hb_backing_is_urgent(RULES(1), 2, 1000, 3), true);
	RULES(1)->member[2].says.rank = 0;
	HB_LIMIT_IS(hb_backing_is_urgent(RULES(1), 2, 1000, 3), false);
}

/* Node 1 gets an answer of node 0 after this round trip. Returns whether it
 * counts on node 0 as a backer then.
 */
static bool hb_limit_round_trip(u64 trip)
{
	struct hb_ballot ballot;

	NOW += MS;
	ballot = hb_rounds_tell(1, 0);
	hb_backing_hear(RULES(0), 1, &ballot, NOW);
	ballot = hb_rounds_tell(0, 1);
	NOW += trip;
	hb_backing_hear(RULES(1), 0, &ballot, NOW);
	hb_backing_time(RULES(1), 0, 0, INTERVAL_US, NOW);
	hb_rounds_step(1);
	return OWN(1)->readiness.backers & BIT(0);
}

static bool hb_limit_is_near_at(u64 now)
{
	NOW = now;
	hb_rounds_step(1);
	return OWN(1)->readiness.backers & BIT(0);
}

static void hb_choice_needs_a_round_trip_and_two_intervals(struct kunit *test)
{
	const u64 longest = L - 2 * INTERVAL;
	u64 timely;

	hb_rounds_settle(test, 0x03);
	HB_LIMIT_IS(hb_limit_round_trip(longest + 1), false);
	HB_LIMIT_IS(hb_limit_round_trip(longest), true);
	timely = NOW;
	HB_LIMIT_IS(hb_limit_is_near_at(timely + 2 * INTERVAL - 1), true);
	HB_LIMIT_IS(hb_limit_is_near_at(timely + 2 * INTERVAL), false);
	/* One timely answer counts for a lease time, if that exceeds 1 s. */
	hb_rounds_settle(test, 0x03);
	hb_limit_round_trip(longest);
	timely = NOW;
	HB_LIMIT_IS(hb_limit_round_trip(longest + 1), true);
	HB_LIMIT_IS(hb_limit_is_near_at(timely + L - 1), true);
	HB_LIMIT_IS(hb_limit_is_near_at(timely + L), false);
}

/* The last rank has no room to get worse, and must not pass for a distant one.
 */
static void hb_choice_keeps_each_rank_apart(struct kunit *test)
{
	u8 rank;

	for (rank = 1; rank <= HB_MEMBERS_MAX; rank++) {
		HB_LIMIT_STORY("rank %u", rank);
		hb_rounds_settle(test, 0x03);
		OWN(1)->rank = rank;
		hb_limit_round_trip(L - 1);
		HB_LIMIT_IS(OWN(1)->rank, rank < HB_MEMBERS_MAX ?
			    rank + HB_RANK_DISTANT : rank);
		hb_limit_round_trip(0);
		HB_LIMIT_IS(OWN(1)->rank, rank);
	}
}

/* Node 0 lacks its service from the start, and node 1 has just failed. */
static void hb_choice_waits_only_for_a_distant_failure(struct kunit *test)
{
	struct hb_backer *other = &RULES(0)->member[1];
	u8 rank;

	for (rank = HB_MEMBERS_MAX; rank <= HB_RANK_DISTANT + 1; rank++) {
		hb_rounds_begin(test, 0x03);
		RULES(0)->demoted = true;
		RULES(1)->demoted = true;
		HB_LIMIT_IS(hb_holders_after(BOOT + M), BIT(0));
		other->trial_ns = NOW + SECOND;
		other->says.rank = rank;
		HB_LIMIT_IS(hb_backing_lets_go(RULES(0), NOW).reason,
			    rank > HB_MEMBERS_MAX ?
			    HB_RELEASE_REASON_FAILED_MOVE :
			    HB_RELEASE_REASON_DEMOTED);
	}
}

/* Node 1 holds, and the better ranked node 0 says so too. Node 2 stays with
 * node 1 for as long as it has promised.
 */
static void hb_choice_keeps_to_a_holder_for_the_promise(struct kunit *test)
{
	struct hb_ballot ballot;
	u64 promised, now;

	hb_limit_preempt(test, 0);
	promised = RULES(2)->member[1].promised_ns;
	for (now = promised - 1; now <= promised; now++) {
		NOW = now;
		ballot = hb_rounds_tell(1, 2);
		hb_backing_hear(RULES(2), 1, &ballot, now);
		ballot = hb_rounds_tell(0, 2);
		ballot.holds = true;
		hb_rounds_hear(0, 2, &ballot);
		HB_LIMIT_IS(RULES(2)->holder, now < promised ? 1 : 0);
	}
}

/* Node 1 believes to hold too, as its clock has stood still. Node 0 stays as
 * long as the last ballots of a quorum back it.
 */
static void hb_choice_keeps_the_holder_that_is_backed(struct kunit *test)
{
	struct hb_ballot ballot;
	u8 i, n, all, gone;

	for (n = 3; n <= NODES; n++) {
		all = BIT(n) - 1;
		for (gone = 2; gone < all; gone += 4) {
			HB_LIMIT_STORY("%#x of %#x back another", gone, all);
			hb_rounds_settle(test, all);
			hb_for_each_in(i, gone) {
				ballot = hb_rounds_tell(i, 0);
				ballot.grant_us = 0;
				ballot.holds = i == 1;
				hb_rounds_hear(i, 0, &ballot);
			}
			HB_LIMIT_IS(OWN(0)->holds, 2 * hweight8(gone) < n);
		}
	}
}

static struct kunit_case hb_limits_choice_cases[] = {
	KUNIT_CASE(hb_choice_takes_the_first_of_equal_ranks),
	KUNIT_CASE(hb_choice_moves_only_to_a_member),
	KUNIT_CASE(hb_choice_names_a_successor_for_l),
	KUNIT_CASE(hb_choice_listens_to_a_member_for_s),
	KUNIT_CASE(hb_choice_waits_m_after_another_machine),
	KUNIT_CASE(hb_choice_overrides_from_the_end_of_the_start),
	KUNIT_CASE(hb_choice_begins_a_proof_again_after_s),
	KUNIT_CASE(hb_choice_preempts_in_time_for_a_better_rank),
	KUNIT_CASE(hb_choice_preempts_into_no_dead_port),
	KUNIT_CASE(hb_choice_waits_a_minute_for_a_new_path),
	KUNIT_CASE(hb_choice_preempts_for_the_best_rank),
	KUNIT_CASE(hb_choice_hurries_for_a_distant_candidate),
	KUNIT_CASE(hb_choice_knows_a_command_by_the_ranks),
	KUNIT_CASE(hb_choice_tries_a_preemption_for_two_minutes),
	KUNIT_CASE(hb_choice_lets_go_when_the_cut_is_proven),
	KUNIT_CASE(hb_choice_takes_three_seconds_for_an_overload),
	KUNIT_CASE(hb_choice_sends_only_a_new_survey_at_once),
	KUNIT_CASE(hb_choice_hurries_only_a_short_backing),
	KUNIT_CASE(hb_choice_needs_a_round_trip_and_two_intervals),
	KUNIT_CASE(hb_choice_keeps_each_rank_apart),
	KUNIT_CASE(hb_choice_waits_only_for_a_distant_failure),
	KUNIT_CASE(hb_choice_keeps_to_a_holder_for_the_promise),
	KUNIT_CASE(hb_choice_keeps_the_holder_that_is_backed),
	{}
};

static struct kunit_suite hb_limits_choice_suite = {
	.name = "hb_limits_choice",
	.test_cases = hb_limits_choice_cases,
};

kunit_test_suite(hb_limits_choice_suite);
