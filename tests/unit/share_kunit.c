// SPDX-License-Identifier: GPL-2.0
/* When the timers of a namespace must let other namespaces run. */
#include <kunit/test.h>

#include "cpu/share.h"

#define US	1000LL
#define START	(1000000 * US)

/* Timers of 10 us each, with a gap. Returns how many have run before a rest. */
static unsigned int hb_share_work(struct hb_share *share, s64 gap_ns)
{
	s64 start = max_t(s64, share->resume, START);
	unsigned int n = 1;

	while (n < 10000 &&
	       !hb_share_charge(share, start, start + 10 * US)) {
		start += 10 * US + gap_ns;
		n++;
	}
	return n;
}

static void hb_share_rests_after_each_slice(struct kunit *test)
{
	struct hb_share share = {};
	unsigned int i;

	for (i = 0; i < 3; i++) {
		KUNIT_EXPECT_EQ(test, hb_share_work(&share, 0), 50);
		KUNIT_EXPECT_EQ(test, share.resume - share.ran, 125 * US);
	}
}

static void hb_share_with_breaks_never_rests(struct kunit *test)
{
	struct hb_share share = {};

	KUNIT_EXPECT_EQ(test, hb_share_work(&share, 2500), 10000);
	share = (struct hb_share) {};
	KUNIT_EXPECT_LT(test, hb_share_work(&share, 2000), 300);
}

static struct kunit_case hb_share_cases[] = {
	KUNIT_CASE(hb_share_rests_after_each_slice),
	KUNIT_CASE(hb_share_with_breaks_never_rests),
	{}
};

static struct kunit_suite hb_share_suite = {
	.name = "hb_share",
	.test_cases = hb_share_cases,
};

kunit_test_suite(hb_share_suite);
