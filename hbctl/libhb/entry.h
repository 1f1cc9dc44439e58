/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* One node in the list of hb_watch_open() */
#ifndef LIBHB_ENTRY_H
#define LIBHB_ENTRY_H

#include "private.h"

enum hb_life { HB_LIFE_UNKNOWN, HB_LIFE_UP, HB_LIFE_DOWN };

/* What is known of a node or a service. @reason is a constant text. */
struct hb_verdict {
	enum hb_life life;
	const char *reason;
	__u64 incarnation;
	enum hb_blame blame;
};

/* Addresses as text, for the functions of argz.h */
struct hb_addresses {
	char *v;
	size_t len;
};

/**
 * struct hb_entry - a node, whether it has the service or not
 * @name: its name
 * @node: what the kernel says of the node
 * @service: and of the service there, while the node is up
 * @shown: what follows from both
 * @addresses: where it is
 * @sources: the addresses from which this node reaches it
 * @detect_ns: its detection time
 * @expires_ns: when the entry goes unless the kernel has it again, or 0
 * @removed_ns: when an event has last removed the service of a living node
 * @alive: the last @shown that was not unknown was up
 * @is_self: it is this node
 * @is_router: it speaks BFD, and so is no node of the cluster
 * @has_service: it has the service, or had it when hb could last tell
 * @lacks_node: the kernel does not have the node now
 * @lacks_service: likewise for the service
 * @unread: an event has changed more than the event tells
 * @was_read: its addresses and its protocol are known
 * @listed: the caller sees the entry
 * @changed: the caller has not seen it as it is now
 */
struct hb_entry {
	char name[HB_NAME_MAX + 1];
	struct hb_verdict node, service, shown;
	struct hb_addresses addresses, sources;
	__u64 detect_ns, expires_ns, removed_ns;
	bool alive, is_self, is_router, has_service;
	bool lacks_node, lacks_service;
	bool unread, was_read, listed, changed;
};

/* These two take an event, or the object of a reply. */
void hb_entry_take_node(struct hb_entry *entry, const struct hb_rec *rec);
void hb_entry_take_service(struct hb_entry *entry, const struct hb_rec *rec);
void hb_entry_take_self(struct hb_entry *entry, const struct hb_rec *node);
/* The kernel no longer has the node, or the service, and has not said why. */
void hb_entry_lose_node(struct hb_entry *entry, const char *reason);
void hb_entry_lose_service(struct hb_entry *entry);
/* Draw the conclusion from the calls above. */
void hb_entry_judge(struct hb_entry *entry, bool of_service);

/* These return 0 or -ENOMEM. */
int hb_entry_take_paths(struct hb_entry *entry, const struct hb_rec *peer);
int hb_entry_take_sources(struct hb_entry *self, struct hb_entry *const *all,
			  size_t n);

void hb_entry_free(struct hb_entry *entry);

#endif
