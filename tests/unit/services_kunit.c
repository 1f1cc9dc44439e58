// SPDX-License-Identifier: GPL-2.0
/* News about services in packets: golden bytes, the longest news, any bytes. */
#include <kunit/test.h>
#include <linux/prandom.h>
#include <linux/slab.h>
#include <linux/string.h>

#include "wire/packet.h"
#include "wire/services.h"

#define HB_NOW	BIT_ULL(62)

static const struct hb_service hb_pg = {
	.change = 0x101112131415, .since_ns = HB_NOW - 0x2122232425 * 1000,
	.slot = 63, .state = HB_SERVICE_STATE_FROZEN, .reason = 9,
	.incarnation = 0x3132333435363738, .phase = HB_SERVICE_PHASE_LEAVING,
	.name_len = 2, .name = "pg",
};

/* These bytes never change. */
static const u8 hb_news_bytes[] = {
	0x00, 0x00, 0x10, 0x11, 0x12, 0x13, 0x14, 0x14,
	0x00, 0x00, 0x10, 0x11, 0x12, 0x13, 0x14, 0x15,
	0x00, 0x00, 0x00, 0x21, 0x22, 0x23, 0x24, 0x25,
	0x3f, 0x02, 0x09, 0x02, 0x70, 0x67,
	0x31, 0x32, 0x33, 0x34, 0x35, 0x36, 0x37, 0x38, 0x02,
};

static void hb_news_have_golden_bytes(struct kunit *test)
{
	size_t len = sizeof(hb_news_bytes);
	struct hb_service service;
	struct hb_letter letter;
	struct hb_news news;

	hb_news_begin(&letter, hb_pg.change - 1);
	KUNIT_EXPECT_FALSE(test, hb_news_add(&letter, len - 1, &hb_pg, HB_NOW));
	KUNIT_EXPECT_TRUE(test, hb_news_add(&letter, len, &hb_pg, HB_NOW));
	KUNIT_ASSERT_EQ(test, letter.len, len);
	KUNIT_EXPECT_MEMEQ(test, letter.value, hb_news_bytes, len);
	KUNIT_EXPECT_FALSE(test, hb_news_read(letter.value, len - 1, &news));
	KUNIT_ASSERT_TRUE(test, hb_news_read(letter.value, len, &news));
	KUNIT_EXPECT_EQ(test, news.after, hb_pg.change - 1);
	KUNIT_ASSERT_TRUE(test, hb_news_next(&news, HB_NOW, &service));
	KUNIT_EXPECT_MEMEQ(test, &service, &hb_pg, sizeof(service));
	KUNIT_EXPECT_FALSE(test, hb_news_next(&news, HB_NOW, &service));
}

/* The clock was read before another CPU changed the service. */
static void hb_news_are_never_from_the_future(struct kunit *test)
{
	struct hb_service service;
	struct hb_letter letter;
	struct hb_news news;

	hb_news_begin(&letter, hb_pg.change - 1);
	hb_news_add(&letter, HB_WIRE_NEWS_MAX, &hb_pg, hb_pg.since_ns - 1);
	KUNIT_ASSERT_TRUE(test, hb_news_read(letter.value, letter.len, &news));
	KUNIT_ASSERT_TRUE(test, hb_news_next(&news, HB_NOW, &service));
	KUNIT_EXPECT_EQ(test, service.since_ns, HB_NOW);
}

/* The longest news fit into a signed packet, which is then read again. */
static void hb_news_fill_a_packet(struct kunit *test)
{
	struct hb_pdu pdu = {
		.type = HB_WIRE_BEAT, .flags = HB_WIRE_F_TAG, .session = 1,
		.seq = 1, .multiplier = 1, .interval_us = HB_INTERVAL_MIN_US,
		.min_rx_us = HB_INTERVAL_MIN_US,
	};
	struct hb_service service = hb_pg;
	struct hb_letter letter;
	u8 buf[HB_WIRE_MAX_LEN];
	struct hb_news news;

	memset(service.name, 'n', HB_NAME_MAX);
	hb_news_begin(&letter, 0);
	/* Shorter names fill the rest. */
	for (service.name_len = HB_NAME_MAX; service.name_len; service.change++)
		if (!hb_news_add(&letter, HB_WIRE_NEWS_MAX, &service, HB_NOW))
			service.name_len--;
	KUNIT_EXPECT_GT(test, letter.len + sizeof(hb_news_bytes) -
			sizeof(__be64) - 1, HB_WIRE_NEWS_MAX);
	hb_wire_encode(&pdu, buf);
	hb_wire_extend(&pdu, buf, HB_WIRE_TLV_INCARNATIONS, letter.value,
		       letter.len);
	KUNIT_EXPECT_LE(test, pdu.length, HB_WIRE_MAX_LEN);
	KUNIT_ASSERT_EQ(test, hb_wire_decode(buf, pdu.length, &pdu), 0);
	KUNIT_ASSERT_EQ(test, pdu.news_len, letter.len);
	KUNIT_EXPECT_MEMEQ(test, pdu.news, letter.value, letter.len);
	KUNIT_EXPECT_TRUE(test, hb_news_read(pdu.news, pdu.news_len, &news));
}

/* Good news with one or two wrong bytes, in memory of exactly their size */
static void hb_news_random_bytes_do_no_harm(struct kunit *test)
{
	unsigned int i, good = 0;
	struct hb_service service;
	struct rnd_state rnd;
	struct hb_news news;
	size_t len;
	u8 *copy;

	prandom_seed_state(&rnd, 64);
	for (i = 0; i < 20000; i++) {
		len = sizeof(hb_news_bytes) - prandom_u32_state(&rnd) % 3;
		copy = kmalloc(len, GFP_KERNEL);
		KUNIT_ASSERT_NOT_NULL(test, copy);
		memcpy(copy, hb_news_bytes, len);
		copy[prandom_u32_state(&rnd) % len] = prandom_u32_state(&rnd);
		copy[prandom_u32_state(&rnd) % len] = prandom_u32_state(&rnd);
		if (hb_news_read(copy, len, &news)) {
			good++;
			while (hb_news_next(&news, HB_NOW, &service))
				KUNIT_ASSERT_LT(test, service.slot,
						HB_SERVICES_MAX);
		}
		kfree(copy);
	}
	KUNIT_EXPECT_GT(test, good, 0);
}

static struct kunit_case hb_news_cases[] = {
	KUNIT_CASE(hb_news_have_golden_bytes),
	KUNIT_CASE(hb_news_are_never_from_the_future),
	KUNIT_CASE(hb_news_fill_a_packet),
	KUNIT_CASE(hb_news_random_bytes_do_no_harm),
	{}
};

static struct kunit_suite hb_news_suite = {
	.name = "hb_news",
	.test_cases = hb_news_cases,
};

kunit_test_suite(hb_news_suite);
