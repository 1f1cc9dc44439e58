// SPDX-License-Identifier: GPL-2.0
/* The ballots for floating addresses in a packet. Pure: no clock, no lock. */
#include <linux/minmax.h>
#include <linux/string.h>
#include <asm/byteorder.h>

#include "wire/ballot.h"

void hb_ballot_write(u32 key, const struct hb_ballot *ballot,
		     struct hb_wire_ballot *wire)
{
	*wire = (struct hb_wire_ballot) {
		.key = cpu_to_be32(key),
		.members = cpu_to_be32(ballot->members),
		.lease_us = cpu_to_be32(ballot->lease_us),
		.grant_us = cpu_to_be32(ballot->grant_us),
		.stamp = cpu_to_be64(ballot->stamp),
		.echo = cpu_to_be64(ballot->echo),
		.leadership = cpu_to_be64(ballot->leadership),
		.addresses = cpu_to_be16(ballot->addresses),
		.n = ballot->n,
		.quorum = ballot->quorum,
		.rank = ballot->rank,
		.successor = ballot->successor,
		.candidacy = ballot->candidacy,
		.flags = (ballot->claims ? HB_WIRE_B_CLAIMS : 0) |
			 (ballot->holds ? HB_WIRE_B_HOLDS : 0) |
			 (ballot->waits ? HB_WIRE_B_WAITS : 0) |
			 (ballot->paths_down ? HB_WIRE_B_PATHS_DOWN : 0) |
			 (ballot->reaches ? HB_WIRE_B_REACHES : 0) |
			 (ballot->yields ? HB_WIRE_B_YIELDS : 0) |
			 (ballot->by_command ? HB_WIRE_B_ORDERED : 0),
	};
}

static void hb_ballot_read(const struct hb_wire_ballot *wire,
			   struct hb_ballot *ballot)
{
	*ballot = (struct hb_ballot) {
		.members = be32_to_cpu(wire->members),
		.lease_us = be32_to_cpu(wire->lease_us),
		.grant_us = be32_to_cpu(wire->grant_us),
		.stamp = be64_to_cpu(wire->stamp),
		.echo = be64_to_cpu(wire->echo),
		.leadership = be64_to_cpu(wire->leadership),
		.addresses = be16_to_cpu(wire->addresses),
		.n = wire->n,
		.quorum = wire->quorum,
		.rank = wire->rank,
		.successor = wire->successor,
		.candidacy = wire->candidacy,
		.claims = wire->flags & HB_WIRE_B_CLAIMS,
		.holds = wire->flags & HB_WIRE_B_HOLDS,
		.waits = wire->flags & HB_WIRE_B_WAITS,
		.paths_down = wire->flags & HB_WIRE_B_PATHS_DOWN,
		.reaches = wire->flags & HB_WIRE_B_REACHES,
		.yields = wire->flags & HB_WIRE_B_YIELDS,
		.by_command = wire->flags & HB_WIRE_B_ORDERED,
	};
}

bool hb_ballot_find(u32 key, const u8 *buf, size_t len,
		    struct hb_ballot *ballot)
{
	const struct hb_wire_ballot *wire = (const struct hb_wire_ballot *)buf;

	for (; len >= sizeof(*wire); wire++, len -= sizeof(*wire)) {
		if (be32_to_cpu(wire->key) != key)
			continue;
		hb_ballot_read(wire, ballot);
		return ballot->lease_us <= HB_ADDRESS_LEASE_MAX_US &&
		       ballot->grant_us <= HB_ADDRESS_LEASE_MAX_US;
	}
	return false;
}

static void hb_readiness_write(u32 key, const struct hb_readiness *readiness,
			       struct hb_wire_readiness *wire)
{
	*wire = (struct hb_wire_readiness) {
		.key = cpu_to_be32(key),
		.holders = cpu_to_be32(readiness->holders),
		.service = cpu_to_be32(readiness->service),
		.preempt_us = cpu_to_be32(readiness->preempt_us),
		.backers = cpu_to_be64(readiness->backers),
	};
}

static struct hb_readiness hb_readiness_find(u32 key, const u8 *buf, size_t len)
{
	const struct hb_wire_readiness *wire = (const void *)buf;

	for (; len >= sizeof(*wire); wire++, len -= sizeof(*wire)) {
		if (be32_to_cpu(wire->key) == key)
			return (struct hb_readiness) {
				.holders = be32_to_cpu(wire->holders),
				.service = be32_to_cpu(wire->service),
				.preempt_us = be32_to_cpu(wire->preempt_us),
				.backers = be64_to_cpu(wire->backers),
			};
	}
	return (struct hb_readiness) {};
}

static size_t hb_standing_len(u8 flags)
{
	return flags & HB_WIRE_S_ASKS ? sizeof(struct hb_wire_standing) :
	       offsetof(struct hb_wire_standing, neighbour);
}

static size_t hb_standing_write(const struct hb_standing *it, u8 *buf)
{
	struct hb_wire_standing *wire = (struct hb_wire_standing *)buf;

	wire->holder_age_us = cpu_to_be32(it->holder_age_us);
	wire->flags = (it->hangs ? HB_WIRE_S_HANGS : 0) |
		      (it->idle ? HB_WIRE_S_IDLE : 0) |
		      (it->asks ? HB_WIRE_S_ASKS : 0);
	if (it->neighbours == HB_ASK_RESULT_ANSWER)
		wire->flags |= HB_WIRE_S_ANSWERED;
	if (it->neighbours == HB_ASK_RESULT_SILENT)
		wire->flags |= HB_WIRE_S_UNANSWERED;
	memcpy(wire->neighbour, it->neighbour, sizeof(wire->neighbour));
	return hb_standing_len(wire->flags);
}

static void hb_standing_read(const struct hb_wire_standing *wire,
			     struct hb_standing *it)
{
	it->told = true;
	it->holder_age_us = be32_to_cpu(wire->holder_age_us);
	it->hangs = wire->flags & HB_WIRE_S_HANGS;
	it->idle = wire->flags & HB_WIRE_S_IDLE;
	it->asks = wire->flags & HB_WIRE_S_ASKS;
	if (wire->flags & HB_WIRE_S_ANSWERED)
		it->neighbours = HB_ASK_RESULT_ANSWER;
	if (wire->flags & HB_WIRE_S_UNANSWERED)
		it->neighbours = HB_ASK_RESULT_SILENT;
	if (it->asks)
		memcpy(it->neighbour, wire->neighbour, sizeof(it->neighbour));
}

/* The packet has a ballot with this key. */
static void hb_standing_find(u32 key, const struct hb_pdu *pdu,
			     struct hb_standing *standing)
{
	const struct hb_wire_ballot *ballot = (const void *)pdu->ballots;
	size_t size, len = pdu->standings_len;
	const struct hb_wire_standing *wire;
	const u8 *buf = pdu->standings;

	for (; len >= hb_standing_len(0); ballot++, buf += size, len -= size) {
		wire = (const struct hb_wire_standing *)buf;
		size = hb_standing_len(wire->flags);
		if (size > len)
			return;
		if (be32_to_cpu(ballot->key) == key) {
			hb_standing_read(wire, standing);
			return;
		}
	}
}

void hb_ballots_add(struct hb_ballots *all, u32 key,
		    const struct hb_ballot *ballot)
{
	u8 *end = all->standings + all->standings_len;

	hb_ballot_write(key, ballot, &all->ballot[all->n]);
	hb_readiness_write(key, &ballot->readiness, &all->readiness[all->n++]);
	all->standings_len += hb_standing_write(&ballot->standing, end);
}

static int hb_ballots_room(const struct hb_pdu *pdu)
{
	return HB_WIRE_MAX_LEN - HB_WIRE_TLV_HDR_LEN - pdu->length;
}

/* Neighbours can take the room for as long as a cut lasts, so the groups then
 * take turns.
 */
static void hb_readiness_extend(const struct hb_ballots *all,
				struct hb_pdu *pdu, u8 *buf)
{
	const int size = sizeof(*all->readiness);
	int n = min_t(int, all->n, hb_ballots_room(pdu) / size);
	u32 first;

	if (n <= 0)
		return;
	first = (u32)pdu->seq % (all->n - n + 1);
	hb_wire_extend(pdu, buf, HB_WIRE_TLV_READINESS,
		       (const u8 *)&all->readiness[first], n * size);
}

void hb_ballots_extend(const struct hb_ballots *all, struct hb_pdu *pdu,
		       u8 *buf)
{
	if (!all->n)
		return;
	hb_wire_extend(pdu, buf, HB_WIRE_TLV_BALLOTS, (const u8 *)all->ballot,
		       all->n * sizeof(*all->ballot));
	if (hb_ballots_room(pdu) < (int)all->standings_len)
		return;
	hb_wire_extend(pdu, buf, HB_WIRE_TLV_STANDINGS, all->standings,
		       all->standings_len);
	hb_readiness_extend(all, pdu, buf);
}

bool hb_ballots_read(u32 key, const struct hb_pdu *pdu,
		     struct hb_ballot *ballot)
{
	if (!hb_ballot_find(key, pdu->ballots, pdu->ballots_len, ballot))
		return false;
	ballot->readiness = hb_readiness_find(key, pdu->readiness,
					      pdu->readiness_len);
	hb_standing_find(key, pdu, &ballot->standing);
	return true;
}
