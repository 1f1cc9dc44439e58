// SPDX-License-Identifier: GPL-2.0
/* The bytes of BFD: digests, packets, and the five types of authentication.
 * Python's hashlib has computed the digests that no RFC lists.
 */
#include <kunit/test.h>

#include "wire/bfd-auth.h"
#include "wire/digest.h"

#define FIRST_SEQ	0xfffffffe

#define EXPECT_HEX(_test, _data, _len, _want) do {			\
	char __hex[2 * sizeof(struct hb_bfd_packet) + 1];		\
									\
	hb_bfd_hex(__hex, _data, _len);					\
	KUNIT_EXPECT_STREQ(_test, __hex, _want);			\
} while (0)

static void hb_bfd_hex(char *hex, const void *data, size_t len)
{
	static const char digits[] = "0123456789abcdef";
	const u8 *byte = data;

	for (; len--; byte++) {
		*hex++ = digits[*byte >> 4];
		*hex++ = digits[*byte & 15];
	}
	*hex = 0;
}

/* All vectors of RFC 1321 and RFC 3174 that fit into one block */
static void hb_digest_vectors(struct kunit *test)
{
	static const char * const md5[][2] = {
		{ "", "d41d8cd98f00b204e9800998ecf8427e" },
		{ "a", "0cc175b9c0f1b6a831c399e269772661" },
		{ "abc", "900150983cd24fb0d6963f7d28e17f72" },
		{ "message digest", "f96b697d7cb7938d525a2f31aaf161d0" },
		{ "abcdefghijklmnopqrstuvwxyz",
		  "c3fcd3d76192e4007dfb496cca67e13b" },
	};
	u8 out[HB_DIGEST_SHA1_LEN];
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(md5); i++) {
		hb_digest_md5(md5[i][0], strlen(md5[i][0]), out);
		EXPECT_HEX(test, out, HB_DIGEST_MD5_LEN, md5[i][1]);
	}
	hb_digest_sha1("abc", 3, out);
	EXPECT_HEX(test, out, HB_DIGEST_SHA1_LEN,
		   "a9993e364706816aba3e25717850c26c9cd0d89d");
}

/* Each digest overwrites the beginning of its message. */
static void hb_digest_each_length(struct kunit *test)
{
	u8 md5[HB_DIGEST_INPUT_MAX] = {}, sha1[HB_DIGEST_INPUT_MAX] = {};
	size_t len;

	for (len = 0; len <= HB_DIGEST_INPUT_MAX; len++) {
		hb_digest_md5(md5, len, md5);
		hb_digest_sha1(sha1, len, sha1);
	}
	EXPECT_HEX(test, md5, HB_DIGEST_MD5_LEN,
		   "410b9f56799305e6dbeae8905df10f81");
	EXPECT_HEX(test, sha1, HB_DIGEST_SHA1_LEN,
		   "8ee2a2fbf15201fe26f0a642469905c1068db5b3");
}

static const struct hb_bfd_pdu hb_bfd_sample = {
	.state = HB_BFD_STATE_UP,
	.diag = HB_BFD_DIAGNOSTIC_NEIGHBOR_DOWN,
	.flags = HB_BFD_F_POLL | HB_BFD_F_INDEPENDENT,
	.multiplier = 5,
	.mine = 0x01020304,
	.yours = 0xa1a2a3a4,
	.tx_us = 300000,
	.rx_us = 3300,
	.echo_us = 50000,
};

static void hb_bfd_layout(struct kunit *test)
{
	struct hb_bfd_packet packet;
	struct hb_bfd_pdu pdu;

	hb_bfd_encode(&hb_bfd_sample, &packet);
	EXPECT_HEX(test, &packet, packet.length,
		   "23e8051801020304a1a2a3a4000493e000000ce40000c350");
	KUNIT_ASSERT_EQ(test, hb_bfd_decode(&packet, HB_BFD_LEN, &pdu), 0);
	KUNIT_EXPECT_MEMEQ(test, &pdu, &hb_bfd_sample, sizeof(pdu));
}

#define DROP(_name)	HB_A_STATS_RX_DROP_##_name

/* RFC 5880, section 6.8.6. Each case sets some bytes of the sample. */
static const struct hb_bfd_flaw {
	const char *name;
	u8 at, bytes, value, len;
	int drop;
} hb_bfd_flaws[] = {
	{ "23 bytes", 0, 0, 0, 23, DROP(SIZE) },
	{ "version 0", 0, 1, 0x03, 24, DROP(VERSION) },
	{ "version 5", 0, 1, 0xa3, 24, DROP(VERSION) },
	{ "diagnostic 31", 0, 1, 0x3f, 24, 0 },
	{ "length 23", 3, 1, 23, 24, DROP(LENGTH) },
	{ "length above the payload", 3, 1, 25, 24, DROP(LENGTH) },
	{ "padding", 0, 0, 0, 52, 0 },
	{ "A in 24 bytes", 1, 1, 0xc4, 52, DROP(LENGTH) },
	{ "multiplier 0", 2, 1, 0, 24, DROP(HEADER) },
	{ "M", 1, 1, 0xc1, 24, DROP(HEADER) },
	{ "no own discriminator", 4, 4, 0, 24, DROP(HEADER) },
	{ "Up without ours", 8, 4, 0, 24, DROP(HEADER) },
	{ "intervals of 0", 12, 12, 0, 24, 0 },
};

KUNIT_ARRAY_PARAM_DESC(hb_bfd_flaw, hb_bfd_flaws, name);

static void hb_bfd_drops(struct kunit *test)
{
	const struct hb_bfd_flaw *flaw = test->param_value;
	struct hb_bfd_packet packet;
	struct hb_bfd_pdu pdu;

	hb_bfd_encode(&hb_bfd_sample, &packet);
	memset((u8 *)&packet + flaw->at, flaw->value, flaw->bytes);
	KUNIT_EXPECT_EQ(test, hb_bfd_decode(&packet, flaw->len, &pdu),
			flaw->drop);
}

/* The section of authentication for the sample, with key 7 and FIRST_SEQ */
static const struct hb_bfd_type {
	const char *name;
	u8 type;
	const char *section;
} hb_bfd_types[] = {
	{ "simple", HB_BFD_AUTH_SIMPLE,
	  "010e0768622d746573742d6b6579" },
	{ "keyed MD5", HB_BFD_AUTH_KEYED_MD5,
	  "02180700fffffffe16eb5f58d1ef4c6b66c2140381b13828" },
	{ "meticulous MD5", HB_BFD_AUTH_METICULOUS_MD5,
	  "03180700fffffffe7490857b29cc4b6d0f314764c4565191" },
	{ "keyed SHA1", HB_BFD_AUTH_KEYED_SHA1,
	  "041c0700fffffffea1fe40ef206530399e82a5381db722325b738f21" },
	{ "meticulous SHA1", HB_BFD_AUTH_METICULOUS_SHA1,
	  "051c0700fffffffe26b07c087e5877b82b12c85dcf2ffd2f9d1c3749" },
};

KUNIT_ARRAY_PARAM_DESC(hb_bfd_type, hb_bfd_types, name);

static struct hb_bfd_keyring hb_bfd_keys(struct kunit *test)
{
	const struct hb_bfd_type *param = test->param_value;

	return (struct hb_bfd_keyring) {
		.type = param->type,
		.n = 2,
		.send = 1,
		.key = { { 0, 1, "x" }, { 7, 11, "hb-test-key" } },
	};
}

static struct hb_bfd_packet hb_bfd_signed(const struct hb_bfd_keyring *keys,
					  u32 seq)
{
	struct hb_bfd_seqs seqs = { .tx = seq };
	struct hb_bfd_packet packet;

	memset(&packet, 0xff, sizeof(packet));
	hb_bfd_encode(&hb_bfd_sample, &packet);
	hb_bfd_sign(keys, &seqs, &packet);
	return packet;
}

static void hb_bfd_signs(struct kunit *test)
{
	const struct hb_bfd_type *param = test->param_value;
	struct hb_bfd_keyring keys = hb_bfd_keys(test);
	struct hb_bfd_packet packet = hb_bfd_signed(&keys, FIRST_SEQ);

	KUNIT_EXPECT_EQ(test, packet.state_flags, 0xec);
	EXPECT_HEX(test, (u8 *)&packet + HB_BFD_LEN, packet.length - HB_BFD_LEN,
		   param->section);
}

/* A password protects only itself. No forgery changes the numbers. */
static void hb_bfd_each_bit_counts(struct kunit *test)
{
	struct hb_bfd_keyring keys = hb_bfd_keys(test);
	struct hb_bfd_packet good = hb_bfd_signed(&keys, 1), bad;
	unsigned int bit = keys.type == HB_BFD_AUTH_SIMPLE ? 8 * HB_BFD_LEN : 0;
	struct hb_bfd_seqs seqs = {};

	for (; bit < 8 * good.length; bit++) {
		bad = good;
		((u8 *)&bad)[bit / 8] ^= BIT(bit % 8);
		KUNIT_EXPECT_NE(test, hb_bfd_verify(&keys, &seqs, &bad),
				HB_BFD_AUTHENTIC);
	}
	KUNIT_EXPECT_FALSE(test, seqs.rx_known);
	KUNIT_EXPECT_EQ(test, hb_bfd_verify(&keys, &seqs, &good),
			HB_BFD_AUTHENTIC);
}

static enum hb_bfd_proof hb_bfd_proves(const struct hb_bfd_keyring *theirs,
				       const struct hb_bfd_keyring *ours)
{
	struct hb_bfd_seqs seqs = {};
	struct hb_bfd_packet packet;

	hb_bfd_encode(&hb_bfd_sample, &packet);
	if (theirs)
		hb_bfd_sign(theirs, &seqs, &packet);
	return hb_bfd_verify(ours, &seqs, &packet);
}

static void hb_bfd_says_what_differs(struct kunit *test)
{
	struct hb_bfd_keyring ours = hb_bfd_keys(test), theirs = ours;

	KUNIT_EXPECT_EQ(test, hb_bfd_proves(NULL, NULL), HB_BFD_AUTHENTIC);
	KUNIT_EXPECT_EQ(test, hb_bfd_proves(NULL, &ours), HB_BFD_UNSIGNED);
	KUNIT_EXPECT_EQ(test, hb_bfd_proves(&theirs, NULL), HB_BFD_SIGNED);
	theirs.send = 0;
	KUNIT_EXPECT_EQ(test, hb_bfd_proves(&theirs, &ours), HB_BFD_AUTHENTIC);
	theirs.key[0] = (struct hb_bfd_key) { 7, 10, "hb-test-ke" };
	KUNIT_EXPECT_EQ(test, hb_bfd_proves(&theirs, &ours), HB_BFD_OTHER_KEY);
	theirs.key[0].id = 8;
	KUNIT_EXPECT_EQ(test, hb_bfd_proves(&theirs, &ours), HB_BFD_OTHER_ID);
	theirs.type = ours.type % HB_BFD_AUTH_METICULOUS_SHA1 + 1;
	KUNIT_EXPECT_EQ(test, hb_bfd_proves(&theirs, &ours), HB_BFD_OTHER_TYPE);
}

/* Three times the multiplier of the packet, across the end of the numbers */
static void hb_bfd_window_of_numbers(struct kunit *test)
{
	struct hb_bfd_keyring keys = hb_bfd_keys(test);
	int least = keys.type == HB_BFD_AUTH_METICULOUS_MD5 ||
		    keys.type == HB_BFD_AUTH_METICULOUS_SHA1;
	bool numbered = keys.type != HB_BFD_AUTH_SIMPLE, good;
	struct hb_bfd_packet packet;
	struct hb_bfd_seqs seqs;
	int ahead;

	for (ahead = -20; ahead < 20; ahead++) {
		seqs = (struct hb_bfd_seqs) { 0, FIRST_SEQ, true };
		packet = hb_bfd_signed(&keys, FIRST_SEQ + ahead);
		good = !numbered || (ahead >= least && ahead <= 15);
		KUNIT_EXPECT_EQ(test, hb_bfd_verify(&keys, &seqs, &packet),
				good ? HB_BFD_AUTHENTIC : HB_BFD_REPLAYED);
		KUNIT_EXPECT_EQ(test, seqs.rx,
				FIRST_SEQ + (good && numbered ? ahead : 0));
	}
}

static struct kunit_case hb_bfd_wire_cases[] = {
	KUNIT_CASE(hb_digest_vectors),
	KUNIT_CASE(hb_digest_each_length),
	KUNIT_CASE(hb_bfd_layout),
	KUNIT_CASE_PARAM(hb_bfd_drops, hb_bfd_flaw_gen_params),
	KUNIT_CASE_PARAM(hb_bfd_signs, hb_bfd_type_gen_params),
	KUNIT_CASE_PARAM(hb_bfd_each_bit_counts, hb_bfd_type_gen_params),
	KUNIT_CASE_PARAM(hb_bfd_says_what_differs, hb_bfd_type_gen_params),
	KUNIT_CASE_PARAM(hb_bfd_window_of_numbers, hb_bfd_type_gen_params),
	{}
};

static struct kunit_suite hb_bfd_wire_suite = {
	.name = "hb_bfd_wire",
	.test_cases = hb_bfd_wire_cases,
};

kunit_test_suite(hb_bfd_wire_suite);
