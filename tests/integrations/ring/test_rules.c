// SPDX-License-Identifier: GPL-2.0
/* The decisions of hb-ring, as integrations/rings.rst and hb-ring(8) state them */
// Links: integrations/ring/rules.c
#include "base/array.h"
#include "base/clock.h"
#include "base/parse.h"
#include "integrations/ring/rules.h"
#include "tests/daemons/check.h"

#define S	NS_PER_SEC
#define NOW	(1000 * S)
#define DOWN	HB_ROSTER_DOWN
#define SUSPECT	HB_ROSTER_SUSPECT
#define LEFT	HB_ROSTER_LEFT
#define UP	HB_ROSTER_UP

static const struct reported alive = { UP, NOW, UP, NOW };
static const struct reported buried = { UP, NOW, DOWN, NOW };
static const struct pending silent;

/* One of 8 observers, which hears the subject like all others */
static const struct observed heard = {
	.member = HB_MEMBER_STATE_UP, .members = 8, .quorum = 5, .heard_by = 8,
	.peer = HB_STATE_UP, .interval_ns = S / 10, .self_up = true,
};

static struct observed missed(enum hb_member_state member)
{
	struct observed seen = heard;

	seen.member = member;
	seen.peer = HB_STATE_DOWN;
	seen.heard_by = 0;
	return seen;
}

/* What an observer plans to say, or NO_NEWS */
static enum hb_roster_state says(struct reported said, struct observed seen)
{
	struct pending pending = rule_pending(silent, &said, &seen, NOW);

	return pending.at_ns ? pending.state : NO_NEWS;
}

static enum hb_roster_state after(enum hb_roster_state a, __u64 a_order,
				  enum hb_roster_state b, __u64 b_order)
{
	struct reported said = alive;

	rule_news(&said, a, a_order, NOW);
	rule_news(&said, b, b_order, NOW);
	return said.news;
}

TEST(news_give_one_result_in_any_order)
{
	static const struct {
		enum hb_roster_state winner;
		unsigned int order;
		enum hb_roster_state loser;
	} against_5[] = {
		{ DOWN, 6, UP }, { UP, 6, DOWN }, { UP, 5, LEFT },
		{ LEFT, 5, DOWN }, { DOWN, 4, SUSPECT }, { LEFT, 4, SUSPECT },
	};

	hb_for_each(c, against_5, sizeof(against_5) / sizeof(*against_5)) {
		CHECK(after(c->winner, c->order, c->loser, 5) == c->winner);
		CHECK(after(c->loser, 5, c->winner, c->order) == c->winner);
	}
}

TEST(a_copy_of_news_does_not_make_them_younger)
{
	struct reported said = alive;

	CHECK(rule_news(&said, DOWN, 5, NOW));
	CHECK(!rule_news(&said, DOWN, 5, NOW + S) && said.news_ns == NOW);
	CHECK(rule_news(&said, DOWN, 6, NOW + S) && said.news_ns == NOW + S);
}

TEST(a_missed_node_keeps_its_seat_for_a_minute)
{
	struct reported said = alive;
	struct roster_entry is;

	rule_member(&said, SUSPECT, false, NOW);
	rule_member(&said, SUSPECT, false, NOW + S);
	is = rule_entry(&said, false, true, NOW + S);
	CHECK(is.state == SUSPECT && is.seated && is.wake_ns == NOW + 60 * S);
	CHECK(!rule_entry(&said, false, true, is.wake_ns).seated);
	CHECK(!rule_entry(&said, false, false, NOW).seated);
	CHECK(rule_entry(&said, true, true, is.wake_ns).seated);
	said.unlisted = true;
	CHECK(rule_entry(&said, false, true, NOW + S).state == SUSPECT);
	CHECK(rule_entry(&said, false, true, is.wake_ns).state == LEFT);
	rule_member(&said, SUSPECT, false, NOW + S);
	CHECK(rule_entry(&said, false, true, is.wake_ns).state == SUSPECT);
}

TEST(only_a_node_that_has_left_is_forgotten)
{
	const struct reported said = { SUSPECT, NOW, DOWN, NOW };
	struct hb_listed listed = { .state = LEFT, .since_ns = NOW + S };
	__u64 at = listed.since_ns + 25 * 3600 * S;

	CHECK(!rule_is_forgotten(&said, &listed, at - 1));
	CHECK(rule_is_forgotten(&said, &listed, at));
	listed.seated = true;
	CHECK(!rule_is_forgotten(&said, &listed, at));
	listed.seated = false;
	for (listed.state = DOWN; listed.state < LEFT; listed.state++)
		CHECK(!rule_is_forgotten(&said, &listed, 1000 * at));
}

TEST(a_recalled_death_lasts_until_the_observers_could_repeat_it)
{
	struct reported said = buried;

	said.recalled = true;
	CHECK(rule_entry(&said, false, true, NOW + 33 * S - 1).state == DOWN);
	CHECK(rule_entry(&said, false, true, NOW + 33 * S).state == UP);
	rule_news(&said, DOWN, 1, NOW + S);
	CHECK(rule_entry(&said, false, true, NOW + 90 * S).state == DOWN);
}

/* In a roll call, each beats all before it. */
static const struct absence absences[] = {
	{ SUSPECT, 5 }, { DOWN, 5 }, { LEFT, 5 }, { SUSPECT, 6 }, { DOWN, 6 },
};

TEST(the_node_that_knows_more_answers_a_roll_call)
{
	const struct absence *best;

	hb_for_each(known, absences, ARRAY_SIZE(absences)) {
		hb_for_each(told, absences, ARRAY_SIZE(absences)) {
			struct reported said = { SUSPECT, NOW, UP };

			rule_roll_heard(&said, *known, NOW);
			rule_roll_heard(&said, *told, NOW + S);
			best = known > told ? known : told;
			CHECK(rule_absence(&said).state == best->state &&
			      rule_absence(&said).order == best->order);
			CHECK(rule_entry(&said, false, false, NOW).state ==
			      best->state);
			CHECK((rule_roll_at(&said, NOW + S, 0) == NOW + S) ==
			      (known > told));
		}
	}
}

TEST(a_roll_call_buries_no_node_that_the_engine_lists)
{
	struct reported said = alive;

	rule_roll_heard(&said, absences[1], NOW);
	CHECK(said.news == UP && rule_roll_at(&said, 0, 0) == NEVER);
	rule_member(&said, LEFT, false, NOW);
	CHECK(rule_roll_at(&said, 0, 0) == NEVER);
}

TEST(roll_calls_have_pauses_and_turns)
{
	struct reported said = { SUSPECT, NOW, DOWN, NOW };

	CHECK(rule_roll_at(&said, 0, 0) == NOW + 10 * S);
	rule_roll_heard(&said, rule_absence(&said), NOW);
	CHECK(rule_roll_at(&said, NOW, 0) == NOW + 20 * S);
	CHECK(rule_roll_at(&said, NOW + 19 * S, 0) == NOW + 21 * S);
	CHECK(rule_roll_at(&said, NOW, 2) == NOW + 21 * S);
	CHECK(rule_roll_at(&said, NOW, 3) == NOW + 22 * S);
	CHECK(rule_roll_at(&said, NOW, 5000) == NOW + 32 * S);
}

TEST(news_of_a_death_beat_the_engine_until_they_expire)
{
	struct roster_entry is = rule_entry(&buried, false, true, NOW);
	struct reported said = buried;

	CHECK(is.state == DOWN && is.wake_ns == NOW + 90 * S);
	is = rule_entry(&buried, false, true, is.wake_ns);
	CHECK(is.state == UP && is.news == NO_NEWS && is.wake_ns == NEVER);
	said.engine = SUSPECT;
	CHECK(rule_entry(&said, false, true, NOW + 900 * S).state == DOWN);
	said.engine = LEFT;
	is = rule_entry(&said, false, true, NOW);
	CHECK(is.state == LEFT && !is.seated);
}

TEST(only_a_node_without_a_seat_returns_without_its_observers)
{
	struct reported seated = { SUSPECT, NOW, DOWN, NOW }, unseated = seated;

	rule_member(&seated, UP, false, NOW);
	rule_member(&unseated, UP, true, NOW);
	CHECK(rule_entry(&seated, false, true, NOW).state == DOWN);
	CHECK(rule_entry(&unseated, false, false, NOW).state == UP);
	CHECK(says(unseated, heard) == UP);
}

TEST(the_nearest_observer_speaks_first)
{
	struct observed seen = missed(HB_MEMBER_STATE_CONFIRMED);

	CHECK(rule_speaks_first(-1, 5, 1) && !rule_speaks_first(5, -1, 1));
	CHECK(!rule_speaks_first(1, 5, 1) && !rule_speaks_first(5, 5, 1));
	CHECK(rule_pending(silent, &alive, &seen, NOW).at_ns == NOW);
	seen.turn = 2;
	CHECK(rule_pending(silent, &alive, &seen, NOW).at_ns == NOW + S);
	CHECK(says(buried, seen) == NO_NEWS);
}

TEST(old_votes_wait_for_an_answer_of_the_subject)
{
	struct observed seen = missed(HB_MEMBER_STATE_CONFIRMED);
	struct pending pending;

	seen.age_ns = 10 * S;
	pending = rule_pending(silent, &alive, &seen, NOW);
	CHECK(pending.at_ns == NOW + S + seen.interval_ns);
	CHECK(rule_pending(pending, &alive, &seen, NOW + S).at_ns ==
	      pending.at_ns);
	CHECK(!rule_pending(pending, &alive, &heard, NOW + S).at_ns);
}

TEST(votes_are_old_after_two_intervals_and_a_turn)
{
	struct observed seen = missed(HB_MEMBER_STATE_CONFIRMED);

	seen.age_ns = 2 * seen.interval_ns + S / 2;
	CHECK(rule_pending(silent, &alive, &seen, NOW).at_ns == NOW);
	seen.age_ns++;
	CHECK(rule_pending(silent, &alive, &seen, NOW).at_ns > NOW + S);
}

TEST(a_return_needs_so_many_witnesses_that_no_quorum_remains)
{
	struct observed seen = heard;

	CHECK(says(alive, seen) == NO_NEWS);
	CHECK(rule_pending(silent, &alive, &seen, NOW).wake_ns == NEVER);
	seen.heard_by = 4;
	CHECK(rule_pending(silent, &buried, &seen, NOW).at_ns == NOW + S / 2);
	seen.heard_by = 3;
	CHECK(says(buried, seen) == NO_NEWS);
	CHECK(rule_pending(silent, &buried, &seen, NOW).wake_ns == NOW + S / 2);
}

TEST(only_a_recent_goodbye_to_all_is_news)
{
	static const enum hb_reason private[] = {
		HB_REASON_GOODBYE, HB_REASON_ADMIN, HB_REASON_DEVICE,
		HB_REASON_PATH_DELETED,
	};
	struct observed seen = { .member = HB_MEMBER_STATE_SILENT,
			       .peer = HB_STATE_LEFT };
	size_t i;

	for (i = 0; i < sizeof(private) / sizeof(*private); i++) {
		seen.reason = private[i];
		CHECK(says(alive, seen) == NO_NEWS);
	}
	seen.reason = HB_REASON_REBOOT;
	CHECK(says(alive, seen) == LEFT);
	seen.age_ns = 5 * S;
	CHECK(says(alive, seen) == NO_NEWS);
}

TEST(an_observer_that_may_be_cut_off_withholds_its_suspicion)
{
	struct observed seen = missed(HB_MEMBER_STATE_SILENT), other;

	CHECK(says(alive, seen) == NO_NEWS);
	seen.death_ns = NOW - 5 * S;
	CHECK(says(alive, seen) == NO_NEWS);
	seen.death_ns = NOW - S;
	CHECK(says(alive, seen) == SUSPECT);
	CHECK(says(buried, seen) == NO_NEWS);
	other = seen;
	other.self_up = false;
	CHECK(says(alive, other) == NO_NEWS);
	other = seen;
	other.heard_by = 1;
	CHECK(says(alive, other) == NO_NEWS);
}

TEST(a_lossy_engine_gets_a_death_twice)
{
	struct observed seen = missed(HB_MEMBER_STATE_CONFIRMED);
	struct pending first = rule_pending(silent, &alive, &seen, NOW), next;

	next = rule_published(first, &alive, true, NOW);
	next = rule_pending(next, &buried, &seen, NOW);
	CHECK(next.state == DOWN && next.at_ns == NOW + S);
	CHECK(!rule_pending(next, &buried, &heard, NOW).echo);
	next = rule_published(next, &buried, true, NOW + S);
	CHECK(!rule_pending(next, &buried, &seen, NOW + S).at_ns);
	next = rule_published(first, &alive, false, NOW);
	CHECK(!rule_pending(next, &buried, &seen, NOW).at_ns);
	/* The news has not come back. */
	CHECK(rule_pending(next, &alive, &seen, NOW).at_ns == NOW + 5 * S);
}

TEST(only_a_death_and_a_suspicion_get_an_echo)
{
	const struct reported said = { UP, NOW, NO_NEWS };

	for (struct pending told = { }; told.state < NO_NEWS; told.state++)
		CHECK(rule_published(told, &said, true, NOW).echo ==
		      (told.state == DOWN || told.state == SUSPECT));
}

TEST(observers_repeat_a_death_that_the_engine_contradicts)
{
	struct observed seen = missed(HB_MEMBER_STATE_CONFIRMED);
	__u64 at = NOW + 20 * S;
	struct pending pending = rule_pending(silent, &buried, &seen, at - 1);

	CHECK(!pending.at_ns && pending.wake_ns == at);
	pending = rule_pending(pending, &buried, &seen, at);
	/* A time to wake that has come already would make the loop spin. */
	CHECK(pending.at_ns == at && pending.wake_ns > at);
	CHECK(!rule_published(pending, &buried, true, at).echo);
}

TEST(the_file_is_applied_with_pauses_and_never_after_a_leave)
{
	struct backlog backlog = { .saved_ns = NOW };

	CHECK(rule_apply_at(&backlog, false) == NEVER);
	CHECK(rule_save_at(&backlog) == NOW + 30 * S);
	backlog.unsaved = true;
	backlog.unapplied = true;
	CHECK(!rule_save_at(&backlog) && !rule_apply_at(&backlog, false));
	CHECK(rule_apply_at(&backlog, true) == NEVER);
	backlog.applied_ns = NOW;
	CHECK(rule_apply_at(&backlog, false) == NOW + S / 2);
	backlog.refused = true;
	CHECK(rule_apply_at(&backlog, false) == NOW + 10 * S);
}

TEST(the_journal_waits_for_a_pause_but_not_for_ever)
{
	struct backlog backlog = { };

	CHECK(rule_log_at(&backlog) == NEVER);
	backlog.first_ns = NOW;
	backlog.last_ns = NOW + S;
	CHECK(rule_log_at(&backlog) == NOW + 3 * S);
	backlog.last_ns = NOW + 9 * S;
	CHECK(rule_log_at(&backlog) == NOW + 10 * S);
}
