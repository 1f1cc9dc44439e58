/* SPDX-License-Identifier: GPL-2.0 */
/* Replies of the module, as libhb keeps them. They last until the test ends. */
#ifndef HB_TESTS_PLAYED_RECORDS_H
#define HB_TESTS_PLAYED_RECORDS_H

#include <stdlib.h>
#include <string.h>

#include "libhb/request.h"

#define REC_ATTRS	128

static inline void *rec_memory(size_t size)
{
	static __u64 pool[1 << 15];
	static size_t used;

	used += (size + 7) / 8;
	if (used > sizeof(pool) / 8)
		abort();
	return pool + used - (size + 7) / 8;
}

static inline void rec_data(struct hb_rec *rec, unsigned int attr,
			    const void *data, size_t len)
{
	struct nlattr *nla = rec_memory(sizeof(*nla) + len);

	nla->nla_len = sizeof(*nla) + len;
	memcpy(nla + 1, data, len);
	rec->tb[attr] = nla;
}

static inline void rec_uint(struct hb_rec *rec, unsigned int attr, __u64 value)
{
	rec_data(rec, attr, &value, sizeof(value));
}

static inline void rec_str(struct hb_rec *rec, unsigned int attr,
			   const char *text)
{
	rec_data(rec, attr, text, strlen(text) + 1);
}

/* A record with its name in @attr */
static inline struct hb_rec *rec_named(unsigned int attr, const char *name)
{
	struct hb_rec *rec = rec_memory(sizeof(*rec) +
					REC_ATTRS * sizeof(void *));

	rec_str(rec, attr, name);
	return rec;
}

/* Make @rec the last object in the attribute @attr of @parent. */
static inline void rec_nest(struct hb_rec *parent, unsigned int attr,
			    struct hb_rec *rec)
{
	struct hb_rec **end = &parent->first;

	while (*end)
		end = &(*end)->next;
	*end = rec;
	rec->parent = parent;
	rec->type = attr;
}

#endif
