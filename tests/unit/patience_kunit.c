// SPDX-License-Identifier: GPL-2.0
/* Extra time: what begins it, and how it follows the delays of a queue. */
#include <kunit/test.h>

#include "rules/patience.h"

#define MS		1000000ULL
#define INTERVAL	(10 * MS)
#define DETECT		(10 * INTERVAL)
#define PERIOD		(HB_PATIENCE_PERIOD_NS + HB_PATIENCE_TIMES * DETECT)

struct hb_queue {
	struct hb_patience p;
	u64 now;
};

static struct hb_arrival hb_queue_beat(struct hb_queue *q, u64 rx_ns, u64 tx_ns)
{
	return (struct hb_arrival) {
		.now = q->now + rx_ns, .rx_ns = rx_ns, .tx_ns = tx_ns,
		.interval_ns = INTERVAL, .detect_ns = DETECT,
	};
}

/* Returns the extra time. */
static u64 hb_queue_hear(struct hb_queue *q, u64 rx_ns, u64 tx_ns, bool first)
{
	struct hb_arrival beat = hb_queue_beat(q, rx_ns, tx_ns);

	q->now = beat.now;
	if (q->p.extra_ns)
		hb_patience_hear(&q->p, &beat, first);
	return hb_patience_ns(&q->p, DETECT);
}

/* A heartbeat comes after this gap, and the next session an interval later. */
static u64 hb_queue_alarm(struct hb_queue *q, u64 gap_ns)
{
	struct hb_arrival beat = hb_queue_beat(q, gap_ns, INTERVAL);

	hb_patience_too_late(&q->p, &beat);
	return hb_queue_hear(q, gap_ns + INTERVAL, gap_ns + INTERVAL, true);
}

/* For a time, all heartbeats come after this gap. */
static u64 hb_queue_run(struct hb_queue *q, u64 ns, u64 rx_ns, u64 tx_ns)
{
	u64 extra, end = q->now + ns;

	do {
		extra = hb_queue_hear(q, rx_ns, tx_ns, false);
	} while (q->now <= end);
	return extra;
}

static void hb_patience_ends_in_spite_of_jitter(struct kunit *test)
{
	struct hb_queue q = {};

	KUNIT_EXPECT_EQ(test, hb_queue_alarm(&q, 500 * MS), 510 * MS);
	KUNIT_EXPECT_EQ(test, hb_queue_run(&q, PERIOD, DETECT / 2, INTERVAL),
			0ULL);
}

static void hb_patience_ends_in_spite_of_losses(struct kunit *test)
{
	struct hb_queue q = {};

	hb_queue_alarm(&q, 500 * MS);
	KUNIT_EXPECT_EQ(test, hb_queue_run(&q, PERIOD, 90 * MS, 80 * MS), 0ULL);
}

static void hb_patience_follows_the_gaps(struct kunit *test)
{
	struct hb_queue q = {};

	hb_queue_alarm(&q, 800 * MS);
	KUNIT_EXPECT_EQ(test, hb_queue_run(&q, PERIOD, 70 * MS, INTERVAL),
			70 * MS);
	KUNIT_EXPECT_EQ(test, hb_queue_run(&q, 5 * PERIOD, 150 * MS, INTERVAL),
			150 * MS);
	KUNIT_EXPECT_EQ(test, q.p.since_ns, 800 * MS);
	KUNIT_EXPECT_EQ(test, hb_queue_run(&q, 2 * PERIOD, INTERVAL, INTERVAL),
			0ULL);
}

static void hb_patience_has_a_limit(struct kunit *test)
{
	struct hb_queue q = {};

	KUNIT_EXPECT_EQ(test, hb_queue_alarm(&q, 11 * DETECT), 10 * DETECT);
}

static void hb_patience_takes_no_outage_for_a_queue(struct kunit *test)
{
	struct hb_queue q = {};

	KUNIT_EXPECT_EQ(test, hb_queue_alarm(&q, 11 * DETECT + 1), 0ULL);
	hb_queue_alarm(&q, 200 * MS);
	KUNIT_EXPECT_EQ(test, hb_queue_hear(&q, 900 * MS, 0, true), 210 * MS);
	hb_queue_hear(&q, 200 * MS, INTERVAL, false);
	KUNIT_EXPECT_EQ(test, hb_queue_hear(&q, 2 * PERIOD, 2 * PERIOD, true),
			0ULL);
}

static struct kunit_case hb_patience_cases[] = {
	KUNIT_CASE(hb_patience_ends_in_spite_of_jitter),
	KUNIT_CASE(hb_patience_ends_in_spite_of_losses),
	KUNIT_CASE(hb_patience_follows_the_gaps),
	KUNIT_CASE(hb_patience_has_a_limit),
	KUNIT_CASE(hb_patience_takes_no_outage_for_a_queue),
	{}
};

static struct kunit_suite hb_patience_suite = {
	.name = "hb_patience",
	.test_cases = hb_patience_cases,
};

kunit_test_suite(hb_patience_suite);
