/* SPDX-License-Identifier: GPL-2.0 */
/* The ballots for floating addresses in a packet. Pure: no clock, no lock. */
#ifndef _HB_WIRE_BALLOT_H
#define _HB_WIRE_BALLOT_H

#include "rules/backing.h"
#include "wire/packet.h"

#define HB_BALLOTS_MAX	(HB_VIEWS_MAX / sizeof(struct hb_wire_ballot))

/**
 * struct hb_ballots - the ballots for one packet, and what goes with them
 * @n: their number; 0 at first
 * @standings_len: bytes in @standings; 0 at first
 * @ballot: value of HB_WIRE_TLV_BALLOTS
 * @readiness: value of HB_WIRE_TLV_READINESS
 * @standings: value of HB_WIRE_TLV_STANDINGS
 */
struct hb_ballots {
	unsigned int n;
	unsigned int standings_len;
	struct hb_wire_ballot ballot[HB_BALLOTS_MAX];
	struct hb_wire_readiness readiness[HB_BALLOTS_MAX];
	u8 standings[HB_BALLOTS_MAX * sizeof(struct hb_wire_standing)];
};

/**
 * hb_ballot_write() - write a ballot
 * @key: see &struct hb_wire_ballot
 * @ballot: the ballot
 * @wire: filled
 *
 * Context: any.
 */
void hb_ballot_write(u32 key, const struct hb_ballot *ballot,
		     struct hb_wire_ballot *wire);

/**
 * hb_ballot_find() - read the ballot of a group
 * @key: see &struct hb_wire_ballot
 * @buf: value of the extension
 * @len: its length in bytes
 * @ballot: filled
 *
 * Context: any.
 * Return: false if there is no such ballot, or its times are too long.
 */
bool hb_ballot_find(u32 key, const u8 *buf, size_t len,
		    struct hb_ballot *ballot);

/**
 * hb_ballots_add() - write a ballot with its readiness and its standing
 * @all: has fewer than HB_BALLOTS_MAX
 * @key: see &struct hb_wire_ballot
 * @ballot: the ballot
 *
 * Context: any.
 */
void hb_ballots_add(struct hb_ballots *all, u32 key,
		    const struct hb_ballot *ballot);

/**
 * hb_ballots_extend() - add them to a packet, and all else that fits
 * @all: any number of ballots
 * @pdu: a packet with room for the ballots themselves
 * @buf: its bytes, not signed yet
 *
 * Context: any.
 */
void hb_ballots_extend(const struct hb_ballots *all, struct hb_pdu *pdu,
		       u8 *buf);

/**
 * hb_ballots_read() - read the ballot of a group, and what goes with it
 * @key: see &struct hb_wire_ballot
 * @pdu: a packet that was received
 * @ballot: filled; a readiness or a standing that the packet lacks is all zeros
 *
 * Context: any.
 * Return: as hb_ballot_find().
 */
bool hb_ballots_read(u32 key, const struct hb_pdu *pdu,
		     struct hb_ballot *ballot);

#endif /* _HB_WIRE_BALLOT_H */
