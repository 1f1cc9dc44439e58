// SPDX-License-Identifier: GPL-2.0
/* A hash table of names, which is at most half full. hsearch(3) cannot grow. */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "cluster/names.h"

__u64 hb_ring_hash(const char *name)
{
	__u64 hash = 0xcbf29ce484222325;

	while (*name)
		hash = (hash ^ (unsigned char)*name++) * 0x100000001b3;
	hash = (hash ^ hash >> 30) * 0xbf58476d1ce4e5b9;
	hash = (hash ^ hash >> 27) * 0x94d049bb133111eb;
	return hash ^ hash >> 31;
}

/* The entry with this name, or the free one where it belongs */
static struct hb_named *slot_of(const struct hb_name_table *table,
				const char *name)
{
	size_t mask = table->size - 1, i = hb_ring_hash(name) & mask;

	while (table->v[i].name && strcmp(table->v[i].name, name) != 0)
		i = (i + 1) & mask;
	return &table->v[i];
}

struct hb_named *hb_named_find(const struct hb_name_table *table,
			       const char *name)
{
	struct hb_named *slot = table->n ? slot_of(table, name) : NULL;

	return slot && slot->name ? slot : NULL;
}

static void table_grow(struct hb_name_table *table)
{
	struct hb_name_table old = *table;

	table->size = 2 * old.size ?: 16;
	table->v = hb_need(calloc(table->size, sizeof(*table->v)));
	hb_for_each(entry, old.v, old.size)
		if (entry->name)
			*slot_of(table, entry->name) = *entry;
	free(old.v);
}

struct hb_named *hb_named_add(struct hb_name_table *table, const char *name)
{
	struct hb_named *slot;

	if (2 * table->n >= table->size)
		table_grow(table);
	slot = slot_of(table, name);
	*slot = (struct hb_named){ name, table->n++ };
	return slot;
}
