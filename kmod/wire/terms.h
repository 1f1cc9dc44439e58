/* SPDX-License-Identifier: GPL-2.0 */
/* From the settings of a group to what its views and ballots say about them. No
 * hash depends on the byte order of the machine. Pure: no clock, no lock.
 */
#ifndef _HB_WIRE_TERMS_H
#define _HB_WIRE_TERMS_H

#include "rules/backing.h"
#include "rules/quorum.h"

/* A member: name of the node, its machine or "", its identity on the wire */
struct hb_member {
	char name[HB_NAME_MAX + 1];
	char token[HB_TOKEN_MAX + 1];
	u64 id;
};

/**
 * hb_terms_set_members() - number the members, and hash them
 * @terms: has the number of members, and gets their hash
 * @member: has names and tokens; gets the ids, and is sorted by name
 *
 * Context: process.
 */
void hb_terms_set_members(struct hb_terms *terms, struct hb_member *member);

/**
 * hb_terms_ballot_key() - the key of the ballots that a member sends
 * @group: hash of the name of the group
 * @member: the sender
 * @dry_run: the addresses are only on trial
 *
 * A replaced machine has another token, so its ballots are not found. A dry run
 * is an election of its own, because its holder does not answer.
 *
 * Context: process.
 * Return: see &struct hb_wire_ballot.
 */
u32 hb_terms_ballot_key(u32 group, const struct hb_member *member,
			bool dry_run);

/**
 * hb_terms_begin_ballot() - the settings that a ballot takes from its group
 * @terms: settings of the group
 *
 * Context: any.
 * Return: a ballot without addresses, ranks and service.
 */
struct hb_ballot hb_terms_begin_ballot(const struct hb_terms *terms);

/**
 * hb_terms_add_address() - add an address to the hash in a ballot
 * @own: the ballot of this member
 * @addr: an IPv6 address, or an IPv4 address that is mapped to one
 *
 * Context: any.
 */
void hb_terms_add_address(struct hb_ballot *own, const u8 addr[16]);

/**
 * hb_terms_add_program() - add a program to the hash of the addresses
 * @own: the ballot of this member
 * @unit: name of its unit
 *
 * Context: process.
 */
void hb_terms_add_program(struct hb_ballot *own, const char *unit);

/**
 * hb_terms_add_rank() - add a member to the hash of the holders in a ballot
 * @own: the ballot of this member
 * @id: identity of any member
 * @rank: its rank, or 0 if it never holds
 *
 * Context: any.
 */
void hb_terms_add_rank(struct hb_ballot *own, u64 id, u8 rank);

/**
 * hb_terms_set_service() - put the hash of a service into a ballot
 * @own: the ballot of this member
 * @name: name of the service
 * @optional: a member without the service is still a candidate
 *
 * Context: process.
 */
void hb_terms_set_service(struct hb_ballot *own, const char *name,
			  bool optional);

#endif /* _HB_WIRE_TERMS_H */
