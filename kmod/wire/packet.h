/* SPDX-License-Identifier: GPL-2.0 */
/* Packet bytes to and from struct hb_pdu. Pure: no clock, no lock, no skb. */
#ifndef _HB_WIRE_H
#define _HB_WIRE_H

#include <linux/types.h>
#include <uapi/linux/hb.h>

#include "wire/proto.h"

#define HB_REASONS	(HB_REASON_MAINTENANCE + 1)

/* A decoded packet: the fields of struct hb_wire_hdr in host byte order */
struct hb_pdu {
	u64 src;
	u64 dst;
	u64 session;
	u64 echo;
	u64 seq;
	u64 incarnation;
	u64 heard_seq;
	u32 interval_us;
	u32 min_rx_us;
	u32 stalled_us;
	u32 hold_us;
	u32 sent_us;
	u32 ended;
	u16 flags;
	u16 length;
	u32 maintenance_s;
	u8 type;
	u8 multiplier;
	u8 reason;
	/* Only in a packet that was received: the values of extensions */
	u16 news_len;
	u16 views_len;
	u16 ballots_len;
	u16 readiness_len;
	u16 standings_len;
	const u8 *news;
	const u8 *views;
	const u8 *ballots;
	const u8 *readiness;
	const u8 *standings;
};

/**
 * hb_wire_encode() - write the header of a packet
 * @pdu: what to say; @length is set from @flags
 * @buf: HB_WIRE_SENT_LEN bytes
 *
 * The tag, if HB_WIRE_F_TAG asks for one, is left to hb_auth_sign().
 *
 * Context: any.
 * Return: length of the packet, tag included.
 */
size_t hb_wire_encode(struct hb_pdu *pdu, u8 *buf);

/**
 * hb_wire_extend() - add an extension to a packet
 * @pdu: the packet, whose length is set
 * @buf: written by hb_wire_encode()
 * @type: enum hb_wire_tlv_type
 * @value: the extension
 * @len: its length in bytes
 *
 * To be called before hb_auth_sign().
 *
 * Context: any.
 */
void hb_wire_extend(struct hb_pdu *pdu, u8 *buf, u16 type, const u8 *value,
		    size_t len);

/**
 * hb_wire_decode() - check and read a packet
 * @buf: the packet
 * @len: its length in bytes
 * @pdu: filled on success
 *
 * Does not look at the tag. Unknown extensions are skipped unless they are
 * critical.
 *
 * Context: any.
 * Return: 0, or the HB_A_STATS_RX_DROP_* attribute that counts the defect.
 */
int hb_wire_decode(const u8 *buf, size_t len, struct hb_pdu *pdu);

#endif /* _HB_WIRE_H */
