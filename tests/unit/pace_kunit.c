// SPDX-License-Identifier: GPL-2.0
/* The gaps and the budgets that the module and hb-witness share */
#include <kunit/test.h>

#include "rules/pace.h"

#define MS		1000000ULL
#define INTERVAL	(80 * MS)
#define START		(100000 * MS)

/* How many questions get an answer at this moment? */
static unsigned int hb_pace_answers(u64 *paid, u64 interval, u64 reserve,
				    u64 now)
{
	unsigned int n = 0;

	while (n < 1000 && hb_pace_pay_answer(paid, interval, reserve, now))
		n++;
	return n;
}

static unsigned int hb_pace_ballots(u64 *paid, u64 interval, u64 now)
{
	unsigned int n = 0;

	while (n < 1000 && hb_pace_affords_ballot(paid, interval, now)) {
		*paid += interval;
		n++;
	}
	return n;
}

static void hb_pace_heartbeats_leave_early(struct kunit *test)
{
	struct hb_window gap = hb_pace_gap(100 * MS, 2, 0);

	KUNIT_EXPECT_EQ(test, gap.from, 92 * MS);
	KUNIT_EXPECT_EQ(test, gap.until, 96 * MS);
	gap = hb_pace_gap(100 * MS, 1, 2);
	KUNIT_EXPECT_EQ(test, gap.from, 75 * MS);
	KUNIT_EXPECT_EQ(test, gap.until, 90 * MS);
	KUNIT_EXPECT_EQ(test, hb_pace_gap(100 * MS, 2, 1).until, 90 * MS);
}

static void hb_pace_limits_answers(struct kunit *test)
{
	u64 paid = 0, next = START + INTERVAL / 8;

	KUNIT_EXPECT_EQ(test,
			hb_pace_answers(&paid, INTERVAL, INTERVAL / 2, START),
			4U);
	KUNIT_EXPECT_EQ(test, hb_pace_answers(&paid, INTERVAL, 0, START), 4U);
	KUNIT_EXPECT_EQ(test, hb_pace_answers(&paid, INTERVAL, 0, next - 1),
			0U);
	KUNIT_EXPECT_EQ(test, hb_pace_answers(&paid, INTERVAL, 0, next), 1U);
	KUNIT_EXPECT_EQ(test, hb_pace_answers(&paid, INTERVAL, 0, 2 * START),
			8U);
}

static void hb_pace_limits_ballots(struct kunit *test)
{
	u64 paid = 0, next = START + INTERVAL;

	KUNIT_EXPECT_EQ(test, hb_pace_ballots(&paid, INTERVAL, START), 32U);
	KUNIT_EXPECT_EQ(test, hb_pace_ballots(&paid, INTERVAL, next - 1), 0U);
	KUNIT_EXPECT_EQ(test, hb_pace_ballots(&paid, INTERVAL, next), 1U);
	KUNIT_EXPECT_EQ(test, hb_pace_ballots(&paid, INTERVAL, 2 * START), 32U);
}

static void hb_pace_follows_a_shorter_interval(struct kunit *test)
{
	u64 answers = 0, ballots = 0, next = START + INTERVAL;

	hb_pace_answers(&answers, 100 * INTERVAL, 0, START);
	KUNIT_EXPECT_EQ(test, hb_pace_answers(&answers, INTERVAL, 0, START),
			0U);
	KUNIT_EXPECT_EQ(test, hb_pace_answers(&answers, INTERVAL, 0, next), 8U);
	hb_pace_ballots(&ballots, 100 * INTERVAL, START);
	KUNIT_EXPECT_EQ(test, hb_pace_ballots(&ballots, INTERVAL, START), 0U);
	KUNIT_EXPECT_EQ(test, hb_pace_ballots(&ballots, INTERVAL, next), 1U);
}

static struct kunit_case hb_pace_cases[] = {
	KUNIT_CASE(hb_pace_heartbeats_leave_early),
	KUNIT_CASE(hb_pace_limits_answers),
	KUNIT_CASE(hb_pace_limits_ballots),
	KUNIT_CASE(hb_pace_follows_a_shorter_interval),
	{}
};

static struct kunit_suite hb_pace_suite = {
	.name = "hb_pace",
	.test_cases = hb_pace_cases,
};

kunit_test_suite(hb_pace_suite);
