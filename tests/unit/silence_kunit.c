// SPDX-License-Identifier: GPL-2.0
/* The wait under stalls: what adds to it, its bounds, and when it forgets. */
#include <kunit/test.h>

#include "rules/silence.h"

#define MS		1000000ULL
#define INTERVAL	(10 * MS)
#define DETECT		(10 * INTERVAL)
#define MEMORY		HB_SILENCE_MEMORY_NS
#define EXPECT_NS(_got, _want)	KUNIT_EXPECT_EQ(test, (u64)(_got), (u64)(_want))

struct hb_watch {
	struct hb_silence s;
	struct hb_silence_terms terms;
};

static void hb_watch_hear(struct hb_watch *w, u64 after_ns)
{
	w->terms.heard_ns += after_ns;
	w->s.observed_ns = w->terms.heard_ns;
	w->s.excuses = 0;
}

static struct hb_watch hb_watch_new(bool learns)
{
	struct hb_watch w = {
		.terms.interval_ns = INTERVAL,
		.terms.detect_ns = DETECT,
		.terms.fixed_ns = DETECT,
		.terms.learns = learns,
		.terms.listens = learns,
	};

	hb_watch_hear(&w, 100000 * MS);
	return w;
}

/* An own stall has just delayed a heartbeat, but has lost none. */
static struct hb_watch hb_watch_harmless(void)
{
	struct hb_watch w = hb_watch_new(true);

	w.s.harmless_ns = w.terms.heard_ns + MEMORY;
	return w;
}

static u64 hb_watch_wait(const struct hb_watch *w)
{
	return hb_silence_wait_ns(&w->s, &w->terms);
}

/* Returns the wait after this heartbeat. */
static u64 hb_watch_late(struct hb_watch *w, u64 late, u64 told, u64 local,
			 unsigned int lost)
{
	const struct hb_late_beat beat = {
		.now = w->terms.heard_ns + INTERVAL + late,
		.late_ns = late,
		.interval_ns = INTERVAL,
		.told_ns = told,
		.local_ns = local,
		.lost_ns = lost * INTERVAL,
	};

	hb_silence_learn(&w->s, &beat, DETECT);
	hb_watch_hear(w, INTERVAL + late);
	return hb_watch_wait(w);
}

/* The time from the last heartbeat to the verdict, if this node stalls @n times
 * for @len: first at @from, and then @gap after the end of each stall
 */
static u64 hb_watch_verdict(struct hb_watch w, u64 from, u64 len, u64 gap,
			    unsigned int n)
{
	u64 begin = w.terms.heard_ns + from, now;
	struct hb_stall stall;

	do {
		now = w.s.observed_ns + hb_watch_wait(&w);
		for (stall = (struct hb_stall) {}; n && begin < now; n--) {
			hb_silence_count(&w.s, &w.terms, &stall);
			stall = (struct hb_stall) { begin + len, len };
			now = max(now, stall.end_ns);
			begin += len + gap;
		}
	} while (hb_silence_excuse(&w.s, &w.terms, &stall, now));
	return now - w.terms.heard_ns;
}

static u64 hb_watch_after_stall(struct hb_watch w, u64 from, u64 len)
{
	return hb_watch_verdict(w, from, len, 0, 1);
}

static void hb_silence_without_stalls_is_exact(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(true);

	EXPECT_NS(hb_watch_verdict(w, 0, 0, 0, 0), DETECT);
	/* Delays and losses of the network are no pauses. */
	EXPECT_NS(hb_watch_late(&w, 80 * MS, 0, 0, 8), DETECT);
	KUNIT_EXPECT_FALSE(test, hb_silence_is_wary(&w.s, w.terms.heard_ns));
}

static void hb_silence_short_stall_adds_its_length(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(true);

	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS),
		  DETECT + 16 * MS + INTERVAL / 2);
	w = hb_watch_harmless();
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), DETECT + 16 * MS);
	EXPECT_NS(hb_watch_verdict(w, 10 * MS, 8 * MS, 10 * MS, 3),
		  DETECT + 24 * MS);
}

static void hb_silence_listens_after_a_stall(struct kunit *test)
{
	struct hb_watch w = hb_watch_harmless();

	/* Two intervals after the first stall */
	EXPECT_NS(hb_watch_after_stall(w, 99 * MS, 8 * MS), 127 * MS);
	/* A quarter of its length after any, but at most the detection time */
	EXPECT_NS(hb_watch_verdict(w, 10 * MS, 40 * MS, 89 * MS, 2), 189 * MS);
	EXPECT_NS(hb_watch_after_stall(w, 99 * MS, 200 * MS), 349 * MS);
	EXPECT_NS(hb_watch_after_stall(w, 99 * MS, 900 * MS), 1099 * MS);
}

/* One CPU stands still for 80 ms, and the other one for a part of that time. */
static void hb_silence_counts_a_stall_around_another(struct kunit *test)
{
	struct hb_watch w = hb_watch_harmless();
	u64 heard = w.terms.heard_ns;
	const struct hb_stall inner = { heard + 80 * MS, 8 * MS };
	const struct hb_stall outer = { heard + 90 * MS, 80 * MS };

	hb_silence_count(&w.s, &w.terms, &inner);
	hb_silence_count(&w.s, &w.terms, &outer);
	EXPECT_NS(hb_watch_verdict(w, 0, 0, 0, 0), DETECT + 80 * MS);
}

/* @stalls are in the order of their ends, and one with all 0 follows them. */
static bool hb_watch_find(const void *stalls, u64 since, u64 guard,
			  struct hb_stall *stall)
{
	const struct hb_stall *each;

	*stall = (struct hb_stall) {};
	for (each = stalls; each->end_ns; each++) {
		if (each->end_ns > since && each->len_ns > guard)
			*stall = *each;
	}
	return stall->end_ns;
}

static void hb_silence_counts_the_longest_and_the_last(struct kunit *test)
{
	struct hb_watch w = hb_watch_harmless();
	u64 heard = w.terms.heard_ns;
	const struct hb_stall stalls[] = {
		{ heard, 90 * MS },
		{ heard + 45 * MS, 40 * MS },
		{ heard + 70 * MS, 20 * MS },
		{ heard + 90 * MS, 8 * MS },
		{},
	};

	hb_silence_count_longest(&w.s, &w.terms, &stalls[3], hb_watch_find,
				 stalls);
	hb_silence_count(&w.s, &w.terms, &stalls[3]);
	EXPECT_NS(hb_watch_verdict(w, 0, 0, 0, 0), DETECT + 48 * MS);
}

static void hb_silence_keeps_a_stall_if_the_rule_changes(struct kunit *test)
{
	struct hb_watch w = hb_watch_harmless();
	const struct hb_stall stall = { w.terms.heard_ns + 90 * MS, 80 * MS };

	hb_silence_count(&w.s, &w.terms, &stall);
	w.terms.learns = false;
	w.terms.listens = false;
	EXPECT_NS(hb_watch_verdict(w, 0, 0, 0, 0), DETECT + 80 * MS);
}

static void hb_silence_ignores_a_stall_that_was_over(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(true);
	u64 from = -(300 * MS);

	EXPECT_NS(hb_watch_after_stall(w, from, 300 * MS + INTERVAL / 8),
		  DETECT);
	EXPECT_NS(hb_watch_after_stall(w, from, 305 * MS), DETECT + 5 * MS);
}

static void hb_silence_takes_the_longer_wait(struct kunit *test)
{
	struct hb_watch w = hb_watch_harmless();

	EXPECT_NS(hb_watch_late(&w, 300 * MS, 300 * MS, 0, 0), 400 * MS);
	EXPECT_NS(hb_watch_after_stall(w, 50 * MS, 200 * MS), 400 * MS);
	EXPECT_NS(hb_watch_after_stall(w, 50 * MS, 320 * MS), 450 * MS);
	w.terms.queue_ns = 250 * MS;
	EXPECT_NS(hb_watch_wait(&w), 400 * MS);
	w.terms.queue_ns = 350 * MS;
	EXPECT_NS(hb_watch_wait(&w), 450 * MS);
	/* An adaptive detection time */
	w.terms.queue_ns = 0;
	w.terms.detect_ns = 380 * MS;
	EXPECT_NS(hb_watch_wait(&w), 400 * MS);
	w.terms.detect_ns = 420 * MS;
	EXPECT_NS(hb_watch_wait(&w), 420 * MS);
}

static void hb_silence_wait_has_a_limit(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(true);

	/* A calm peer is on another host, and a hiccup explains no outage. */
	EXPECT_NS(hb_watch_late(&w, 900 * MS, 0, 900 * MS, 0), DETECT);
	EXPECT_NS(hb_watch_late(&w, 900 * MS, 6 * MS, 4 * MS, 0), 140 * MS);
	EXPECT_NS(hb_watch_late(&w, 10 * DETECT + 1, 9000 * MS, 0, 0),
		  2 * DETECT);
	EXPECT_NS(hb_watch_late(&w, 10 * DETECT, 125 * MS, 900 * MS, 0),
		  11 * DETECT);
	w.terms.told_ns = U32_MAX * 1000ULL;
	EXPECT_NS(hb_watch_wait(&w), 11 * DETECT);
	w.terms.detect_ns = INTERVAL;
	EXPECT_NS(hb_watch_wait(&w), 11 * INTERVAL);
}

static void hb_silence_forgets_a_pause(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(true), hiccups;

	hb_watch_late(&w, 250 * MS, 250 * MS, 0, 0);
	hiccups = w;
	hb_watch_hear(&w, MEMORY - 1);
	EXPECT_NS(hb_watch_wait(&w), 350 * MS);
	KUNIT_EXPECT_TRUE(test, hb_silence_is_wary(&w.s, w.terms.heard_ns));
	hb_watch_hear(&w, 1);
	EXPECT_NS(hb_watch_wait(&w), DETECT);
	KUNIT_EXPECT_FALSE(test, hb_silence_is_wary(&w.s, w.terms.heard_ns));

	hb_watch_hear(&hiccups, MEMORY / 2 - INTERVAL - 16 * MS);
	EXPECT_NS(hb_watch_late(&hiccups, 16 * MS, 250 * MS, 0, 0),
		  350 * MS);
	hb_watch_hear(&hiccups, MEMORY / 2);
	EXPECT_NS(hb_watch_wait(&hiccups), 116 * MS);
}

static void hb_silence_minds_stalls_that_lose(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(true);

	hb_watch_late(&w, 20 * MS, 0, 20 * MS, 2);
	hb_watch_hear(&w, HB_SILENCE_LONG_NS - 1);
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), 86 * MS + DETECT);
	hb_watch_hear(&w, 1);
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), 121 * MS);
}

/* Then the stalls are not known to be harmless, but the wait is no longer. */
static void hb_silence_bears_an_overtaken_heartbeat(struct kunit *test)
{
	struct hb_watch w = hb_watch_harmless();

	hb_watch_late(&w, 20 * MS, 0, 20 * MS, 1);
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), 121 * MS);
}

static void hb_silence_learns_from_a_false_alarm(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(true);
	struct hb_late_beat beat = {
		.now = w.terms.heard_ns,
		.interval_ns = INTERVAL,
		.local_ns = 50 * MS,
		.lost_ns = 100 * MS + 1,
		.first = true,
	};

	hb_silence_learn(&w.s, &beat, DETECT);
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), 121 * MS);
	beat.lost_ns--;
	hb_silence_learn(&w.s, &beat, DETECT);
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), 86 * MS + DETECT);
	beat.late_ns = 900 * MS;
	beat.told_ns = 300 * MS;
	hb_silence_learn(&w.s, &beat, DETECT);
	EXPECT_NS(hb_watch_wait(&w), 400 * MS);
}

/* Only the end of each stall shows, and the node never hears a heartbeat. */
static u64 hb_watch_after_burst(struct hb_watch w)
{
	return hb_watch_verdict(w, INTERVAL, 10 * MS, INTERVAL, 9);
}

static void hb_silence_outlasts_a_first_burst(struct kunit *test)
{
	const struct hb_late_beat first = { .first = true };
	struct hb_watch w = hb_watch_new(true);
	u64 end = 180 * MS;

	KUNIT_EXPECT_GE(test, hb_watch_after_burst(w), end + 2 * INTERVAL);
	hb_watch_late(&w, 6 * MS, 0, 6 * MS, 0);
	/* The last stall has lost nothing, but the next ones may. */
	KUNIT_EXPECT_GE(test, hb_watch_after_burst(w), end + INTERVAL);
	hb_silence_learn(&w.s, &first, DETECT);
	KUNIT_EXPECT_GE(test, hb_watch_after_burst(w), end + 2 * INTERVAL);
}

/* Between its stalls, the node runs for a microsecond. */
static void hb_silence_ends_for_a_starved_node(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(true);
	u64 most = (1 + HB_SILENCE_EXCUSES) * (500 * MS + 1000);

	KUNIT_EXPECT_LE(test, hb_watch_verdict(w, 0, 500 * MS, 1000, 99), most);
	KUNIT_EXPECT_GT(test, hb_watch_verdict(w, 0, 500 * MS, 1000, 99),
			most - 500 * MS);
	w.terms.learns = false;
	w.terms.listens = false;
	KUNIT_EXPECT_LE(test, hb_watch_verdict(w, 0, 500 * MS, 1000, 99), most);
}

static void hb_silence_capped_rule_learns_nothing(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(false);

	EXPECT_NS(hb_watch_late(&w, 300 * MS, 300 * MS, 300 * MS, 30),
		  DETECT);
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), 86 * MS + DETECT);
	EXPECT_NS(hb_watch_verdict(w, 70 * MS, 16 * MS, 50 * MS, 2),
		  86 * MS + DETECT + 16 * MS + INTERVAL / 2);
	w.terms.told_ns = 30 * MS;
	EXPECT_NS(hb_watch_wait(&w), 130 * MS);
	w.terms.told_ns = 300 * MS;
	EXPECT_NS(hb_watch_wait(&w), 2 * DETECT);
}

static void hb_silence_member_listens_but_learns_nothing(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(false);

	w.terms.listens = true;
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), 121 * MS);
	EXPECT_NS(hb_watch_late(&w, 300 * MS, 300 * MS, 300 * MS, 0), DETECT);
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), 116 * MS);
	/* The stall that the peer tells of covers the own one. */
	w.terms.told_ns = 90 * MS;
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), 190 * MS);
	w.terms.told_ns = 0;
	hb_watch_late(&w, 20 * MS, 0, 20 * MS, 2);
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 16 * MS), 86 * MS + DETECT);
}

/* The peer has ended the session by then, and a new one takes a round trip. */
static void hb_silence_member_waits_anew_after_a_long_stall(struct kunit *test)
{
	struct hb_watch w = hb_watch_new(false);

	w.terms.listens = true;
	EXPECT_NS(hb_watch_after_stall(w, 10 * MS, 80 * MS), 85 * MS + DETECT);
	EXPECT_NS(hb_watch_after_stall(w, 10 * MS, 90 * MS), 100 * MS + DETECT);
	EXPECT_NS(hb_watch_after_stall(w, 70 * MS, 90 * MS), 160 * MS + DETECT);
}

/* What is told after a pause, and a hiccup in each of @n seconds */
static u32 hb_silence_told_us(struct hb_own_stalls *own, u64 memory_ns,
			      unsigned int n)
{
	u64 now = 1000 * MS;

	*own = (struct hb_own_stalls) {};
	hb_own_stalls_note(own, 250 * MS, memory_ns, now);
	while (n--) {
		now += 1000 * MS;
		hb_own_stalls_note(own, 16 * MS, memory_ns, now);
	}
	return hb_own_stalls_us(own, now);
}

static void hb_silence_tells_of_stalls(struct kunit *test)
{
	u64 end = 61000 * MS + HB_SILENCE_TOLD_NS;
	struct hb_own_stalls own;

	EXPECT_NS(hb_silence_told_us(&own, HB_SILENCE_LONG_NS, 47), 250000);
	EXPECT_NS(hb_silence_told_us(&own, HB_SILENCE_LONG_NS, 48), 16000);
	EXPECT_NS(hb_silence_told_us(&own, HB_SILENCE_FOREVER_NS, 60), 250000);
	EXPECT_NS(hb_own_stalls_us(&own, end - 1), 250000);
	EXPECT_NS(hb_own_stalls_us(&own, end), 0);
	hb_own_stalls_note(&own, 16 * MS, HB_SILENCE_FOREVER_NS, end);
	EXPECT_NS(hb_own_stalls_us(&own, end), 16000);
}

static struct kunit_case hb_silence_cases[] = {
	KUNIT_CASE(hb_silence_without_stalls_is_exact),
	KUNIT_CASE(hb_silence_short_stall_adds_its_length),
	KUNIT_CASE(hb_silence_listens_after_a_stall),
	KUNIT_CASE(hb_silence_counts_a_stall_around_another),
	KUNIT_CASE(hb_silence_counts_the_longest_and_the_last),
	KUNIT_CASE(hb_silence_keeps_a_stall_if_the_rule_changes),
	KUNIT_CASE(hb_silence_ignores_a_stall_that_was_over),
	KUNIT_CASE(hb_silence_takes_the_longer_wait),
	KUNIT_CASE(hb_silence_wait_has_a_limit),
	KUNIT_CASE(hb_silence_forgets_a_pause),
	KUNIT_CASE(hb_silence_minds_stalls_that_lose),
	KUNIT_CASE(hb_silence_bears_an_overtaken_heartbeat),
	KUNIT_CASE(hb_silence_learns_from_a_false_alarm),
	KUNIT_CASE(hb_silence_outlasts_a_first_burst),
	KUNIT_CASE(hb_silence_ends_for_a_starved_node),
	KUNIT_CASE(hb_silence_capped_rule_learns_nothing),
	KUNIT_CASE(hb_silence_member_listens_but_learns_nothing),
	KUNIT_CASE(hb_silence_member_waits_anew_after_a_long_stall),
	KUNIT_CASE(hb_silence_tells_of_stalls),
	{}
};

static struct kunit_suite hb_silence_suite = {
	.name = "hb_silence",
	.test_cases = hb_silence_cases,
};

kunit_test_suite(hb_silence_suite);
