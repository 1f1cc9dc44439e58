// SPDX-License-Identifier: GPL-2.0
/* The rules for a single peer at their limits: the last value that is within
 * each limit, and the first one beyond it.
 */
#include <kunit/test.h>
#include <linux/bits.h>
#include <linux/limits.h>

#include "rules/blame.h"
#include "rules/estimator.h"
#include "rules/patience.h"
#include "rules/qos.h"

#define MS		1000000ULL
#define INTERVAL	(10 * MS)
#define DETECT		(10 * INTERVAL)
#define PERIOD		(HB_PATIENCE_PERIOD_NS + HB_PATIENCE_TIMES * DETECT)
#define EXTRA		(3 * DETECT)

static void hb_blame_begins_after_half_an_interval(struct kunit *test)
{
	KUNIT_EXPECT_FALSE(test, hb_blame_late(15 * MS, INTERVAL));
	KUNIT_EXPECT_TRUE(test, hb_blame_late(15 * MS + 1, INTERVAL));
}

static const struct hb_est_cfg cfg = {
	.interval_ns = INTERVAL, .fixed_ns = DETECT, .floor_ns = 2 * INTERVAL,
	.ceiling_ns = 2 * DETECT,
};

/* So many punctual heartbeats follow the first one. */
static struct hb_est hb_est_after(u32 beats)
{
	struct hb_est est = {};
	u32 i;

	for (i = 0; i <= beats; i++)
		hb_est_hear(&est, &cfg, i * 10000, i * INTERVAL, true);
	return est;
}

static void hb_est_adapts_when_warm_and_stays_so(struct kunit *test)
{
	struct hb_est cold = hb_est_after(HB_EST_WARM - 1);
	struct hb_est warm = hb_est_after(HB_EST_WARM);
	struct hb_est old = hb_est_after(U16_MAX + 1);

	KUNIT_EXPECT_EQ(test, hb_est_detect_ns(&cold, &cfg), cfg.fixed_ns);
	KUNIT_EXPECT_EQ(test, hb_est_detect_ns(&warm, &cfg), cfg.floor_ns);
	KUNIT_EXPECT_EQ(test, hb_est_detect_ns(&old, &cfg), cfg.floor_ns);
}

static void hb_est_begins_again_after_half_a_wrap(struct kunit *test)
{
	const u32 half_us = BIT(31);
	struct hb_est est;
	u64 beyond;

	for (beyond = 0; beyond <= 1; beyond++) {
		est = hb_est_after(HB_EST_WARM);
		hb_est_hear(&est, &cfg, est.sent_us + half_us,
			    est.rx_ns + half_us * 1000ULL + beyond, false);
		KUNIT_EXPECT_EQ(test, hb_est_detect_ns(&est, &cfg),
				beyond ? cfg.fixed_ns : cfg.floor_ns);
	}
}

static void hb_est_learns_a_silence_up_to_the_ceiling(struct kunit *test)
{
	struct hb_est est = hb_est_after(HB_EST_WARM);

	hb_est_wronged(&est, &cfg, cfg.ceiling_ns + 1);
	KUNIT_EXPECT_EQ(test, hb_est_detect_ns(&est, &cfg), cfg.floor_ns);
	hb_est_wronged(&est, &cfg, cfg.ceiling_ns);
	KUNIT_EXPECT_EQ(test, hb_est_detect_ns(&est, &cfg), cfg.ceiling_ns);
}

static struct hb_arrival hb_beat(u64 now, u64 rx_ns, u64 tx_ns)
{
	return (struct hb_arrival) { now, rx_ns, tx_ns, INTERVAL, DETECT };
}

static void hb_patience_needs_a_heartbeat_sent_in_time(struct kunit *test)
{
	struct hb_arrival beat = hb_beat(0, EXTRA, DETECT);
	struct hb_patience p = {};

	hb_patience_too_late(&p, &beat);
	KUNIT_EXPECT_EQ(test, hb_patience_ns(&p, DETECT), 0ULL);
	beat.tx_ns--;
	hb_patience_too_late(&p, &beat);
	KUNIT_EXPECT_EQ(test, hb_patience_ns(&p, DETECT), EXTRA);
}

/* A period with the extra time EXTRA begins at 0, and has one such gap a
 * millisecond later. Returns the extra time after a punctual heartbeat at @now.
 */
static u64 hb_patience_after(u64 rx_ns, u64 tx_ns, u64 now)
{
	struct hb_patience p = { .extra_ns = EXTRA, .until_ns = PERIOD };
	struct hb_arrival beat = hb_beat(MS, rx_ns, tx_ns);

	hb_patience_hear(&p, &beat, false);
	beat = hb_beat(now, INTERVAL, INTERVAL);
	hb_patience_hear(&p, &beat, false);
	return hb_patience_ns(&p, DETECT);
}

static void hb_patience_fades_period_by_period(struct kunit *test)
{
	const u64 later = PERIOD + 2 * MS;

	KUNIT_EXPECT_EQ(test, hb_patience_after(DETECT, INTERVAL, PERIOD),
			EXTRA);
	KUNIT_EXPECT_EQ(test, hb_patience_after(DETECT, INTERVAL, PERIOD + 1),
			DETECT);
	KUNIT_EXPECT_EQ(test, hb_patience_after(DETECT, INTERVAL, 2 * PERIOD),
			DETECT);
	KUNIT_EXPECT_EQ(test,
			hb_patience_after(DETECT, INTERVAL, 2 * PERIOD + 1),
			0ULL);
	/* Only a gap that is longer than the extra time begins a new period. */
	KUNIT_EXPECT_EQ(test, hb_patience_after(EXTRA, INTERVAL, later), EXTRA);
	KUNIT_EXPECT_EQ(test, hb_patience_after(EXTRA + 1, INTERVAL, later),
			0ULL);
}

static void hb_patience_counts_gaps_over_half_the_time(struct kunit *test)
{
	const u64 half = DETECT / 2, later = PERIOD + 1;

	KUNIT_EXPECT_EQ(test, hb_patience_after(half, INTERVAL, later), 0ULL);
	KUNIT_EXPECT_EQ(test, hb_patience_after(half + 1, INTERVAL, later),
			half + 1);
}

/* With a detection time of two intervals, each wait gives a gap that counts. */
static void hb_patience_counts_waits_over_half_an_interval(struct kunit *test)
{
	struct hb_arrival beat = hb_beat(0, 15 * MS, INTERVAL);
	struct hb_patience p = { .extra_ns = 1, .until_ns = PERIOD };

	beat.detect_ns = 2 * INTERVAL;
	hb_patience_hear(&p, &beat, false);
	KUNIT_EXPECT_EQ(test, hb_patience_ns(&p, DETECT), 1ULL);
	beat.rx_ns++;
	hb_patience_hear(&p, &beat, false);
	KUNIT_EXPECT_EQ(test, hb_patience_ns(&p, DETECT), beat.rx_ns);
}

static void hb_qos_loses_no_bit_while_the_sum_fits(struct kunit *test)
{
	struct hb_qos_sum sum = { .known_ns = U64_MAX - 5 };
	const struct hb_qos q = { .seen = true };

	hb_qos_add(&sum, &q, 5);
	KUNIT_EXPECT_TRUE(test, sum.known_ns == U64_MAX && !sum.shift);
	hb_qos_add(&sum, &q, 1);
	KUNIT_EXPECT_TRUE(test, sum.known_ns == U64_MAX / 2 && sum.shift == 1);
	KUNIT_EXPECT_TRUE(test, hb_qos_ns(&sum, U64_MAX / 2) == U64_MAX - 1);
	KUNIT_EXPECT_TRUE(test, hb_qos_ns(&sum, U64_MAX / 2 + 1) == U64_MAX);
}

static struct kunit_case hb_limits_times_cases[] = {
	KUNIT_CASE(hb_blame_begins_after_half_an_interval),
	KUNIT_CASE(hb_est_adapts_when_warm_and_stays_so),
	KUNIT_CASE(hb_est_begins_again_after_half_a_wrap),
	KUNIT_CASE(hb_est_learns_a_silence_up_to_the_ceiling),
	KUNIT_CASE(hb_patience_needs_a_heartbeat_sent_in_time),
	KUNIT_CASE(hb_patience_fades_period_by_period),
	KUNIT_CASE(hb_patience_counts_gaps_over_half_the_time),
	KUNIT_CASE(hb_patience_counts_waits_over_half_an_interval),
	KUNIT_CASE(hb_qos_loses_no_bit_while_the_sum_fits),
	{}
};

static struct kunit_suite hb_limits_times_suite = {
	.name = "hb_limits_times",
	.test_cases = hb_limits_times_cases,
};

kunit_test_suite(hb_limits_times_suite);
