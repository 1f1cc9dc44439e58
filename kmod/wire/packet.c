// SPDX-License-Identifier: GPL-2.0
/* Packet bytes to and from struct hb_pdu. Pure: no clock, no lock, no skb. */
#include <linux/string.h>
#include <asm/byteorder.h>
#include <uapi/linux/hb.h>

#include "wire/packet.h"

size_t hb_wire_encode(struct hb_pdu *pdu, u8 *buf)
{
	struct hb_wire_hdr *hdr = (struct hb_wire_hdr *)buf;

	pdu->length = sizeof(*hdr);
	if (pdu->flags & HB_WIRE_F_TAG)
		pdu->length += HB_WIRE_TAG_LEN;
	hdr->version = HB_WIRE_VERSION;
	hdr->type = pdu->type;
	hdr->flags = cpu_to_be16(pdu->flags);
	hdr->length = cpu_to_be16(pdu->length);
	hdr->multiplier = pdu->multiplier;
	hdr->reserved1 = 0;
	hdr->src = cpu_to_be64(pdu->src);
	hdr->dst = cpu_to_be64(pdu->dst);
	hdr->session = cpu_to_be64(pdu->session);
	hdr->echo = cpu_to_be64(pdu->echo);
	hdr->seq = cpu_to_be64(pdu->seq);
	hdr->incarnation = cpu_to_be64(pdu->incarnation);
	hdr->interval_us = cpu_to_be32(pdu->interval_us);
	hdr->min_rx_us = cpu_to_be32(pdu->min_rx_us);
	hdr->maintenance_s = cpu_to_be32(pdu->maintenance_s);
	hdr->stalled_us = cpu_to_be32(pdu->stalled_us);
	hdr->heard_seq = cpu_to_be64(pdu->heard_seq);
	hdr->hold_us = cpu_to_be32(pdu->hold_us);
	hdr->sent_us = cpu_to_be32(pdu->sent_us);
	hdr->ended = cpu_to_be32(pdu->ended);
	hdr->reserved2 = 0;
	hdr->reason = pdu->reason;
	hdr->reserved3 = 0;
	return pdu->length;
}

void hb_wire_extend(struct hb_pdu *pdu, u8 *buf, u16 type, const u8 *value,
		    size_t len)
{
	struct hb_wire_hdr *hdr = (struct hb_wire_hdr *)buf;
	struct hb_wire_tlv tlv = {
		.type = cpu_to_be16(type),
		.length = cpu_to_be16(len),
	};
	size_t end = pdu->length;

	if (pdu->flags & HB_WIRE_F_TAG)
		end -= HB_WIRE_TAG_LEN;
	memcpy(buf + end, &tlv, sizeof(tlv));
	memcpy(buf + end + sizeof(tlv), value, len);
	pdu->length += sizeof(tlv) + len;
	hdr->length = cpu_to_be16(pdu->length);
}

static void hb_wire_read_hdr(const struct hb_wire_hdr *hdr, struct hb_pdu *pdu)
{
	pdu->src = be64_to_cpu(hdr->src);
	pdu->dst = be64_to_cpu(hdr->dst);
	pdu->session = be64_to_cpu(hdr->session);
	pdu->echo = be64_to_cpu(hdr->echo);
	pdu->seq = be64_to_cpu(hdr->seq);
	pdu->incarnation = be64_to_cpu(hdr->incarnation);
	pdu->heard_seq = be64_to_cpu(hdr->heard_seq);
	pdu->interval_us = be32_to_cpu(hdr->interval_us);
	pdu->min_rx_us = be32_to_cpu(hdr->min_rx_us);
	pdu->stalled_us = be32_to_cpu(hdr->stalled_us);
	pdu->hold_us = be32_to_cpu(hdr->hold_us);
	pdu->sent_us = be32_to_cpu(hdr->sent_us);
	pdu->ended = be32_to_cpu(hdr->ended);
	pdu->flags = be16_to_cpu(hdr->flags);
	pdu->length = be16_to_cpu(hdr->length);
	pdu->maintenance_s = be32_to_cpu(hdr->maintenance_s);
	pdu->type = hdr->type;
	pdu->multiplier = hdr->multiplier;
	/* A reason that a later version adds is no reason to drop. */
	pdu->reason = hdr->reason < HB_REASONS ? hdr->reason : HB_REASON_NONE;
	pdu->news = NULL;
	pdu->news_len = 0;
	pdu->views = NULL;
	pdu->views_len = 0;
	pdu->ballots = NULL;
	pdu->ballots_len = 0;
	pdu->readiness = NULL;
	pdu->readiness_len = 0;
	pdu->standings = NULL;
	pdu->standings_len = 0;
}

static bool hb_wire_interval_ok(u32 us)
{
	return us >= HB_INTERVAL_MIN_US && us <= HB_INTERVAL_MAX_US;
}

static bool hb_wire_hdr_ok(const struct hb_pdu *pdu)
{
	if (pdu->type != HB_WIRE_BEAT && pdu->type != HB_WIRE_GOODBYE)
		return false;
	if (!pdu->multiplier || !pdu->session || !pdu->seq)
		return false;
	return hb_wire_interval_ok(pdu->interval_us) &&
	       hb_wire_interval_ok(pdu->min_rx_us);
}

static int hb_wire_walk(const u8 *pos, size_t left, struct hb_pdu *pdu)
{
	struct hb_wire_tlv tlv;
	unsigned int n = 0;
	size_t size;

	while (left) {
		if (left < sizeof(tlv) || ++n > HB_WIRE_TLV_MAX)
			return HB_A_STATS_RX_DROP_TLV;
		memcpy(&tlv, pos, sizeof(tlv));
		size = sizeof(tlv) + be16_to_cpu(tlv.length);
		if (size > left)
			return HB_A_STATS_RX_DROP_TLV;
		if (be16_to_cpu(tlv.type) & HB_WIRE_TLV_CRITICAL)
			return HB_A_STATS_RX_DROP_CRITICAL;
		if (tlv.type == cpu_to_be16(HB_WIRE_TLV_INCARNATIONS)) {
			pdu->news = pos + sizeof(tlv);
			pdu->news_len = size - sizeof(tlv);
		} else if (tlv.type == cpu_to_be16(HB_WIRE_TLV_GROUPS)) {
			pdu->views = pos + sizeof(tlv);
			pdu->views_len = size - sizeof(tlv);
		} else if (tlv.type == cpu_to_be16(HB_WIRE_TLV_BALLOTS)) {
			pdu->ballots = pos + sizeof(tlv);
			pdu->ballots_len = size - sizeof(tlv);
		} else if (tlv.type == cpu_to_be16(HB_WIRE_TLV_READINESS)) {
			pdu->readiness = pos + sizeof(tlv);
			pdu->readiness_len = size - sizeof(tlv);
		} else if (tlv.type == cpu_to_be16(HB_WIRE_TLV_STANDINGS)) {
			pdu->standings = pos + sizeof(tlv);
			pdu->standings_len = size - sizeof(tlv);
		}
		pos += size;
		left -= size;
	}
	return 0;
}

int hb_wire_decode(const u8 *buf, size_t len, struct hb_pdu *pdu)
{
	size_t fixed = sizeof(struct hb_wire_hdr);

	if (len < fixed)
		return HB_A_STATS_RX_DROP_SIZE;
	/* First: what follows is the business of a version. */
	if (buf[0] != HB_WIRE_VERSION)
		return HB_A_STATS_RX_DROP_VERSION;
	if (len > HB_WIRE_MAX_LEN)
		return HB_A_STATS_RX_DROP_SIZE;

	hb_wire_read_hdr((const struct hb_wire_hdr *)buf, pdu);
	if (pdu->flags & HB_WIRE_F_TAG)
		fixed += HB_WIRE_TAG_LEN;
	if (pdu->length != len || len < fixed)
		return HB_A_STATS_RX_DROP_LENGTH;
	if (!hb_wire_hdr_ok(pdu))
		return HB_A_STATS_RX_DROP_HEADER;
	return hb_wire_walk(buf + sizeof(struct hb_wire_hdr), len - fixed, pdu);
}
