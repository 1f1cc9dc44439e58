// SPDX-License-Identifier: GPL-2.0
/* Any bytes as a packet. The decoder gives the first reason to drop a packet
 * that Documentation/networking/hb.rst lists. An accepted packet encodes to the
 * same bytes again.
 */
#include <uapi/linux/hb.h>

#include "wire/ballot.h"
#include "wire/packet.h"
#include "wire/services.h"
#include "wire/view.h"
#include "../lib/fuzz.h"

#define HDR_LEN		sizeof(struct hb_wire_hdr)
#define AT(_field)	offsetof(struct hb_wire_hdr, _field)

static u64 get(const u8 *buf, size_t at, size_t bytes)
{
	struct fuzz_in in = { buf + at, bytes };

	return fuzz_take(&in, bytes);
}

static bool interval_ok(u64 us)
{
	return us >= 100 && us <= 60 * 1000 * 1000;
}

static int walk(const u8 *buf, size_t at, size_t end)
{
	unsigned int n;

	for (n = 0; at < end; n++) {
		if (n == 16 || at + 4 > end ||
		    at + 4 + get(buf, at + 2, 2) > end)
			return HB_A_STATS_RX_DROP_TLV;
		if (buf[at] & 0x80)
			return HB_A_STATS_RX_DROP_CRITICAL;
		at += 4 + get(buf, at + 2, 2);
	}
	return 0;
}

static int expected(const u8 *buf, size_t len)
{
	size_t tag = 0;

	if (len < 96)
		return HB_A_STATS_RX_DROP_SIZE;
	if (buf[AT(version)] != 1)
		return HB_A_STATS_RX_DROP_VERSION;
	if (len > HB_WIRE_MAX_LEN)
		return HB_A_STATS_RX_DROP_SIZE;
	if (get(buf, AT(flags), 2) & 1)
		tag = 8;
	if (get(buf, AT(length), 2) != len || len < 96 + tag)
		return HB_A_STATS_RX_DROP_LENGTH;
	if ((buf[AT(type)] != 1 && buf[AT(type)] != 2) ||
	    !buf[AT(multiplier)] || !get(buf, AT(session), 8) ||
	    !get(buf, AT(seq), 8) || !interval_ok(get(buf, AT(interval_us), 4)))
		return HB_A_STATS_RX_DROP_HEADER;
	if (!interval_ok(get(buf, AT(min_rx_us), 4)))
		return HB_A_STATS_RX_DROP_HEADER;
	return walk(buf, 96, len - tag);
}

/* The decoder forgets extensions, reserved bytes and unknown reasons. */
static void forget(u8 *hdr, size_t len)
{
	hdr[AT(length)] = len >> 8;
	hdr[AT(length) + 1] = len;
	hdr[AT(reserved1)] = 0;
	hdr[AT(reserved2)] = 0;
	memset(hdr + AT(reserved3), 0, 2);
	if (hdr[AT(reason)] > HB_REASON_MAINTENANCE)
		hdr[AT(reason)] = HB_REASON_NONE;
}

static void encode_again(const u8 *buf, const struct hb_pdu *pdu)
{
	u8 hdr[HDR_LEN], out[HB_WIRE_MAX_LEN] = {};
	struct hb_pdu there = *pdu, back;
	size_t len = hb_wire_encode(&there, out);

	FUZZ_CHECK(len == HDR_LEN + (pdu->flags & HB_WIRE_F_TAG ? 8 : 0));
	memcpy(hdr, buf, sizeof(hdr));
	forget(hdr, len);
	FUZZ_CHECK(!memcmp(hdr, out, sizeof(hdr)));
	FUZZ_CHECK(!hb_wire_decode(out, len, &back));
	FUZZ_CHECK(!memcmp(&back, &there, offsetof(struct hb_pdu, reason) + 1));
}

/* News that are accepted are written as the same bytes. */
static void write_again(const u8 *value, size_t len)
{
	const u64 now = U64_MAX;
	struct hb_service service;
	struct hb_letter out;
	struct hb_news news;

	if (!hb_news_read(value, len, &news) || len > sizeof(out.value))
		return;
	hb_news_begin(&out, news.after);
	while (hb_news_next(&news, now, &service)) {
		FUZZ_CHECK(service.slot < HB_SERVICES_MAX);
		FUZZ_CHECK(service.name_len <= HB_NAME_MAX);
		/* Too old for any clock */
		if (!service.since_ns)
			return;
		FUZZ_CHECK(hb_news_add(&out, len, &service, now));
	}
	FUZZ_CHECK(out.len == len && !memcmp(out.value, value, len));
}

static void try(const u8 *buf, size_t len)
{
	struct hb_ballot ballot;
	struct hb_view view;
	struct hb_pdu pdu;
	int drop = hb_wire_decode(buf, len, &pdu);

	FUZZ_CHECK(drop == expected(buf, len));
	if (drop)
		return;
	FUZZ_CHECK(pdu.length == len);
	FUZZ_CHECK(pdu.reason < HB_REASONS);
	encode_again(buf, &pdu);
	if (pdu.news)
		write_again(pdu.news, pdu.news_len);
	if (hb_view_find(0, pdu.views, pdu.views_len, &view))
		FUZZ_CHECK(hb_view_len(&view.terms) <= pdu.views_len);
	if (hb_ballots_read(0, &pdu, &ballot))
		FUZZ_CHECK(ballot.grant_us <= HB_ADDRESS_LEASE_MAX_US);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	u8 *buf = fuzz_copy(data, size);

	try(buf, size);
	/* Chance seldom finds the right version and length. */
	if (size >= HDR_LEN) {
		buf[AT(version)] = HB_WIRE_VERSION;
		buf[AT(length)] = size >> 8;
		buf[AT(length) + 1] = size;
		try(buf, size);
	}
	free(buf);
	return 0;
}
