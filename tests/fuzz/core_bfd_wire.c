// SPDX-License-Identifier: GPL-2.0
/* Any bytes as a packet of BFD. The decoder drops what RFC 5880, section 6.8.6,
 * drops, and an accepted packet encodes to the same bytes again. Only what a
 * key has signed is authentic, and nothing else changes the sequence numbers.
 */
#include "wire/bfd-auth.h"
#include "../lib/fuzz.h"

static bool is_zero(const u8 *field)
{
	return !(field[0] | field[1] | field[2] | field[3]);
}

static int reason_to_drop(const u8 *buf, size_t size)
{
	if (size < 24)
		return HB_A_STATS_RX_DROP_SIZE;
	if (buf[0] >> 5 != 1)
		return HB_A_STATS_RX_DROP_VERSION;
	if (buf[3] < (buf[1] & 4 ? 26 : 24) || buf[3] > size)
		return HB_A_STATS_RX_DROP_LENGTH;
	if (!buf[2] || buf[1] & 1 || is_zero(buf + 4) ||
	    (is_zero(buf + 8) && buf[1] & 0x80))
		return HB_A_STATS_RX_DROP_HEADER;
	return 0;
}

/* The copy ends where the packet says, so nothing behind it may be read. */
static bool is_authentic(const struct hb_bfd_keyring *keys, const u8 *buf)
{
	struct hb_bfd_packet *packet = fuzz_copy(buf, buf[3]);
	struct hb_bfd_seqs seqs = {};
	bool good = hb_bfd_verify(keys, &seqs, packet) == HB_BFD_AUTHENTIC;

	FUZZ_CHECK(seqs.rx_known ==
		   (good && keys && keys->type != HB_BFD_AUTH_SIMPLE));
	FUZZ_CHECK(good || !seqs.rx);
	free(packet);
	return good;
}

/* A fuzzer can find the password, but no digest. */
static void check_as_it_is(const u8 *buf)
{
	struct hb_bfd_keyring keys = { .n = 1, .key = { { 7, 2, "pw" } } };
	bool has_password = buf[1] & 4 && buf[3] == 29 &&
			    !memcmp(buf + 24, "\1\5\7pw", 5);

	FUZZ_CHECK(is_authentic(NULL, buf) == !(buf[1] & 4));
	for (keys.type = HB_BFD_AUTH_SIMPLE;
	     keys.type <= HB_BFD_AUTH_METICULOUS_SHA1; keys.type++)
		FUZZ_CHECK(is_authentic(&keys, buf) ==
			   (keys.type == HB_BFD_AUTH_SIMPLE && has_password));
}

/* The bytes behind the header choose a key, and a bit to forge. */
static void check_signed(struct hb_bfd_packet *packet, struct fuzz_in *in)
{
	struct hb_bfd_keyring keys = { .type = 1 + fuzz_take(in, 1) % 5 };
	struct hb_bfd_seqs seqs = { .tx = fuzz_take(in, 4) };
	unsigned int i, bit = fuzz_take(in, 2);
	struct hb_bfd_key *key = keys.key;
	u8 *buf = (u8 *)packet;

	keys.n = 1;
	key->id = fuzz_take(in, 1);
	key->len = 1 + fuzz_take(in, 1) % hb_bfd_secret_max(keys.type);
	for (i = 0; i < key->len; i++)
		key->secret[i] = fuzz_take(in, 1);
	hb_bfd_sign(&keys, &seqs, packet);
	FUZZ_CHECK(packet->length <= sizeof(*packet));
	FUZZ_CHECK(is_authentic(&keys, buf));

	i = packet->length;
	bit %= 8 * i;
	if (keys.type == HB_BFD_AUTH_SIMPLE && bit < 8 * HB_BFD_LEN)
		return;
	buf[bit / 8] ^= BIT(bit % 8);
	FUZZ_CHECK(reason_to_drop(buf, i) || !is_authentic(&keys, buf));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct hb_bfd_packet again;
	struct hb_bfd_pdu pdu;
	int drop = hb_bfd_decode((const void *)data, size, &pdu);

	FUZZ_CHECK(drop == reason_to_drop(data, size));
	if (drop)
		return 0;
	hb_bfd_encode(&pdu, &again);
	again.length = data[3];
	FUZZ_CHECK(!memcmp(&again, data, HB_BFD_LEN));
	check_as_it_is(data);
	check_signed(&again, &(struct fuzz_in) {
		data + HB_BFD_LEN, size - HB_BFD_LEN
	});
	return 0;
}
