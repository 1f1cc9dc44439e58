/* SPDX-License-Identifier: GPL-2.0 */
/* The ballots for floating addresses in a packet. Pure: no clock, no lock. */
#ifndef _HB_WIRE_BALLOT_H
#define _HB_WIRE_BALLOT_H

#include "rules/backing.h"
#include "wire/proto.h"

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
 * hb_readiness_write() - write the readiness that goes with a ballot
 * @key: key of the ballot
 * @readiness: the readiness
 * @wire: filled
 *
 * Context: any.
 */
void hb_readiness_write(u32 key, const struct hb_readiness *readiness,
			struct hb_wire_readiness *wire);

/**
 * hb_readiness_find() - read the readiness that goes with a ballot
 * @key: key of the ballot
 * @buf: value of the extension
 * @len: its length in bytes
 *
 * Context: any.
 * Return: the readiness, or all zeros if the packet lacks it.
 */
struct hb_readiness hb_readiness_find(u32 key, const u8 *buf, size_t len);

#endif /* _HB_WIRE_BALLOT_H */
