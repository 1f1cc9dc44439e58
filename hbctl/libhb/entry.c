// SPDX-License-Identifier: LGPL-2.1-or-later
/* Is a node alive, and its service? Down needs evidence against the machine or
 * the program. Trouble of hb itself is no evidence, and changes nothing for a
 * client.
 */
#include <argz.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <arpa/inet.h>

#include "entry.h"

static bool is_event(const struct hb_rec *rec)
{
	return rec->parent;
}

/* With the other goodbyes, only hb has stopped, or has stopped telling us. */
static bool takes_the_machine_away(enum hb_reason reason)
{
	return reason == HB_REASON_REBOOT || reason == HB_REASON_SHUTDOWN ||
	       reason == HB_REASON_SUSPEND || reason == HB_REASON_MAINTENANCE ||
	       reason == HB_REASON_NAMESPACE || reason == HB_REASON_DEVICE;
}

static enum hb_life life_of_node(enum hb_state state, enum hb_reason reason)
{
	if (state == HB_STATE_UP)
		return HB_LIFE_UP;
	if (state == HB_STATE_DOWN ||
	    (state == HB_STATE_LEFT && takes_the_machine_away(reason)))
		return HB_LIFE_DOWN;
	return HB_LIFE_UNKNOWN;
}

void hb_entry_take_node(struct hb_entry *entry, const struct hb_rec *rec)
{
	bool event = is_event(rec);
	unsigned int why = event ? HB_A_EVENT_REASON : HB_A_PEER_REASON;
	__u64 state = hb_uint(rec, event ? HB_A_EVENT_TO : HB_A_PEER_STATE);
	__u64 number = hb_uint(rec, event ? HB_A_EVENT_INCARNATION :
					    HB_A_PEER_REMOTE_INCARNATION);
	struct hb_verdict *node = &entry->node;

	node->life = life_of_node(state, hb_uint(rec, why));
	node->reason = state == HB_STATE_INIT ? "init" : hb_enum(rec, why);
	node->incarnation = number ?: node->incarnation;
	/* Only the event has the blame. */
	if (state != HB_STATE_DOWN)
		node->blame = HB_BLAME_UNKNOWN;
	else if (event)
		node->blame = hb_uint(rec, HB_A_EVENT_BLAME) == HB_BLAME_LOCAL ?
			      HB_BLAME_LOCAL : HB_BLAME_UNKNOWN;
	/* The same packet has removed the service, see service_remove(). */
	if (event && hb_uint(rec, HB_A_EVENT_MONOTONIC_NS) <= entry->removed_ns)
		entry->has_service = true;
	entry->is_self = false;
	entry->lacks_node = false;
}

/* A node that can ask is up. */
void hb_entry_take_self(struct hb_entry *entry, const struct hb_rec *node)
{
	entry->node = (struct hb_verdict){
		HB_LIFE_UP, "none", hb_uint(node, HB_A_NODE_INCARNATION),
	};
	entry->is_self = true;
	entry->lacks_node = false;
}

void hb_entry_lose_node(struct hb_entry *entry, const char *reason)
{
	entry->node = (struct hb_verdict){
		HB_LIFE_UNKNOWN, reason, entry->node.incarnation,
	};
	entry->lacks_node = true;
	hb_entry_lose_service(entry);
}

void hb_entry_lose_service(struct hb_entry *entry)
{
	entry->service.life = HB_LIFE_UNKNOWN;
	entry->service.reason = "init";
	entry->lacks_service = true;
}

/* The kernel also removes the services of a node that begins a new life, just
 * before the node's own event. That node will tell its services again.
 */
static void service_remove(struct hb_entry *entry, const struct hb_rec *event)
{
	hb_entry_lose_service(entry);
	if (entry->node.life != HB_LIFE_UP)
		return;
	entry->has_service = false;
	entry->removed_ns = hb_uint(event, HB_A_EVENT_MONOTONIC_NS);
}

void hb_entry_take_service(struct hb_entry *entry, const struct hb_rec *rec)
{
	bool event = is_event(rec);
	unsigned int is = event ? HB_A_EVENT_SERVICE_TO : HB_A_SERVICE_STATE;
	unsigned int why = event ? HB_A_EVENT_SERVICE_REASON :
				   HB_A_SERVICE_REASON;
	unsigned int phase = event ? HB_A_EVENT_SERVICE_PHASE :
				     HB_A_SERVICE_PHASE;
	__u64 number = hb_uint(rec, event ? HB_A_EVENT_SERVICE_INCARNATION :
					    HB_A_SERVICE_INCARNATION);
	struct hb_verdict *service = &entry->service;

	switch (hb_uint(rec, is)) {
	case HB_SERVICE_STATE_NONE:
		service_remove(entry, rec);
		return;
	case HB_SERVICE_STATE_UP:
		*service = (struct hb_verdict){ HB_LIFE_UP, "none", number };
		break;
	case HB_SERVICE_STATE_UNKNOWN:
		*service = (struct hb_verdict){
			HB_LIFE_UNKNOWN, hb_enum(rec, why),
			number ?: service->incarnation,
		};
		/* At a shutdown, hb-units can end long before the goodbye. */
		if (hb_uint(rec, phase) == HB_SERVICE_PHASE_LEAVING &&
		    hb_uint(rec, why))
			*service = (struct hb_verdict){
				HB_LIFE_DOWN, "shutdown", number,
			};
		break;
	default:
		*service = (struct hb_verdict){
			HB_LIFE_DOWN, hb_enum(rec, is), number,
		};
	}
	entry->alive &= entry->has_service;
	entry->has_service = true;
	entry->lacks_service = false;
}

static bool is_same(const struct hb_verdict *a, const struct hb_verdict *b)
{
	return a->life == b->life && a->incarnation == b->incarnation &&
	       a->blame == b->blame && !strcmp(a->reason, b->reason);
}

void hb_entry_judge(struct hb_entry *entry, bool of_service)
{
	bool listed = entry->was_read && !entry->is_router &&
		      (!of_service || entry->has_service);
	struct hb_verdict now = entry->node;

	if (of_service && now.life == HB_LIFE_UP)
		now = entry->service;
	else if (of_service)
		now.incarnation = entry->service.incarnation;
	if (now.life != HB_LIFE_UNKNOWN)
		entry->alive = now.life == HB_LIFE_UP;
	entry->changed |= listed != entry->listed;
	entry->changed |= listed && !is_same(&now, &entry->shown);
	entry->listed = listed;
	entry->shown = now;
}

static int address_add(struct hb_addresses *all, const char *text)
{
	const char *each = NULL;

	while ((each = argz_next(all->v, all->len, each)))
		if (!strcmp(each, text))
			return 0;
	return -argz_add(&all->v, &all->len, text);
}

/* A client can reach a link-local address only with its device. */
static int path_address_add(struct hb_addresses *all, const struct hb_rec *path,
			    unsigned int attr4, unsigned int attr6)
{
	char text[INET6_ADDRSTRLEN + 1 + HB_IFNAME_MAX];
	const char *device = hb_str(path, HB_A_PATH_IFNAME);
	size_t len;
	const void *bytes = hb_data(path, path->tb[attr4] ? attr4 : attr6,
				    &len);
	bool six = len == sizeof(struct in6_addr);

	if (!six && len != sizeof(struct in_addr))
		return 0;
	inet_ntop(six ? AF_INET6 : AF_INET, bytes, text, sizeof(text));
	len = strlen(text);
	if (six && IN6_IS_ADDR_LINKLOCAL(bytes) && *device)
		snprintf(text + len, sizeof(text) - len, "%%%s", device);
	return address_add(all, text);
}

/* The last addresses stay while the kernel knows none, as for a peer that roams
 * after a reload. Takes @next over, and returns whether it differs.
 */
static bool addresses_replace(struct hb_addresses *last,
			      struct hb_addresses *next, int err)
{
	if (err || !next->len ||
	    (next->len == last->len && !memcmp(next->v, last->v, last->len))) {
		free(next->v);
		return false;
	}
	free(last->v);
	*last = *next;
	return true;
}

int hb_entry_take_paths(struct hb_entry *entry, const struct hb_rec *peer)
{
	struct hb_addresses addresses = { }, sources = { };
	int err = 0;

	hb_for_each_path(path, peer)
		err = err ?:
		      path_address_add(&addresses, path, HB_A_PATH_ADDR4,
				       HB_A_PATH_ADDR6) ?:
		      path_address_add(&sources, path, HB_A_PATH_SOURCE4,
				       HB_A_PATH_SOURCE6);
	if (addresses_replace(&entry->addresses, &addresses, err))
		entry->changed |= entry->listed;
	addresses_replace(&entry->sources, &sources, err);
	return err;
}

/* A node with a device for each peer would get thousands of addresses. */
int hb_entry_take_sources(struct hb_entry *self, struct hb_entry *const *all,
			  size_t n)
{
	struct hb_addresses own = { };
	int err = 0;

	for (size_t i = 0; i < n; i++) {
		const struct hb_addresses *sources = &all[i]->sources;
		const char *each = NULL;

		while (!err && !all[i]->is_router &&
		       (each = argz_next(sources->v, sources->len, each)) &&
		       argz_count(own.v, own.len) < HB_PATHS_MAX)
			err = address_add(&own, each);
	}
	if (addresses_replace(&self->addresses, &own, err))
		self->changed |= self->listed;
	return err;
}

void hb_entry_free(struct hb_entry *entry)
{
	free(entry->addresses.v);
	free(entry->sources.v);
	free(entry);
}

const char *hb_entry_node(const struct hb_entry *entry)
{
	return entry->name;
}

bool hb_entry_alive(const struct hb_entry *entry)
{
	return entry->alive;
}

const char *hb_entry_address(const struct hb_entry *entry, size_t index)
{
	const struct hb_addresses *all = &entry->addresses;
	const char *each = argz_next(all->v, all->len, NULL);

	while (each && index--)
		each = argz_next(all->v, all->len, each);
	return each;
}

const char *hb_entry_state(const struct hb_entry *entry)
{
	static const char *const words[] = {
		[HB_LIFE_UNKNOWN] = "unknown",
		[HB_LIFE_UP] = "up",
		[HB_LIFE_DOWN] = "down",
	};

	return words[entry->shown.life];
}

const char *hb_entry_reason(const struct hb_entry *entry)
{
	return entry->shown.reason;
}

uint64_t hb_entry_incarnation(const struct hb_entry *entry)
{
	return entry->shown.incarnation;
}

enum hb_blame hb_entry_blame_id(const struct hb_entry *entry)
{
	return entry->shown.blame;
}
