// SPDX-License-Identifier: GPL-2.0
/* From the settings of a group to what its views and ballots say about them */
#include <linux/jhash.h>
#include <linux/minmax.h>
#include <linux/siphash.h>
#include <linux/sort.h>
#include <linux/string.h>
#include <asm/byteorder.h>

#include "wire/auth.h"
#include "wire/terms.h"

/* A member begins with its name. */
static int hb_terms_member_order(const void *a, const void *b)
{
	return strcmp(a, b);
}

/* Without tokens, the hash is that of nodes which know none. */
static u64 hb_terms_hash_member(u64 hash, const struct hb_member *member)
{
	static const siphash_key_t zero;

	hash = siphash_2u64(hash, member->id, &zero);
	if (!*member->token)
		return hash;
	return siphash_2u64(hash, siphash(member->token, strlen(member->token),
					  &zero), &zero);
}

void hb_terms_set_members(struct hb_terms *terms, struct hb_member *member)
{
	unsigned int i;

	sort(member, terms->n, sizeof(*member), hb_terms_member_order, NULL);
	terms->members = 0;
	for (i = 0; i < terms->n; i++) {
		member[i].id = hb_auth_node_id(member[i].name);
		terms->members = hb_terms_hash_member(terms->members,
						      &member[i]);
	}
}

u32 hb_terms_ballot_key(u32 group, const struct hb_member *member, bool dry_run)
{
	u32 token = *member->token ? hb_auth_node_id(member->token) : 0;

	return group ^ token ^ dry_run;
}

struct hb_ballot hb_terms_begin_ballot(const struct hb_terms *terms)
{
	return (struct hb_ballot) {
		.n = terms->n,
		.quorum = terms->quorum,
		.lease_us = min_t(u32, terms->lease_us,
				  HB_ADDRESS_LEASE_MAX_US),
	};
}

/* This is the value that jhash() has on a little-endian machine. */
void hb_terms_add_address(struct hb_ballot *own, const u8 addr[16])
{
	__le32 bytes[4];
	unsigned int i;
	u32 word[4];

	memcpy(bytes, addr, sizeof(bytes));
	for (i = 0; i < ARRAY_SIZE(word); i++)
		word[i] = le32_to_cpu(bytes[i]);
	own->addresses += jhash2(word, ARRAY_SIZE(word), 0);
}

void hb_terms_add_program(struct hb_ballot *own, const char *unit)
{
	own->addresses += hb_auth_node_id(unit);
}

void hb_terms_add_rank(struct hb_ballot *own, u64 id, u8 rank)
{
	own->readiness.holders += jhash_2words(id, rank, 0);
}

void hb_terms_set_service(struct hb_ballot *own, const char *name,
			  bool optional)
{
	own->readiness.service = hb_auth_node_id(name) + optional;
}
