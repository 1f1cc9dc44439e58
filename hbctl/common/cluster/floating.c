// SPDX-License-Identifier: GPL-2.0
/* The settings of a group for its floating addresses */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "cluster/groups.h"

#define refuse(at, ...)	hb_fail_at(at, HB_EXIT_USAGE, __VA_ARGS__)

/* Without Holders, all members have the same rank, and their names decide. */
unsigned int hb_group_rank(const struct hb_group_spec *spec, size_t i)
{
	const struct hb_node_list *holders;

	if (!spec->floats)
		return 0;
	holders = &spec->floats->holders;
	for (size_t at = 0; at < holders->n; at++)
		if (!strcmp(holders->v[at], spec->member[i]->name))
			return at + 1;
	return !holders->text;
}

/* @v has the nodes first, then the routers, and then the groups. */
struct uses {
	struct use {
		struct hb_taken is;
		size_t order;
	} *v;
	size_t n;
};

static void uses_add(struct uses *uses, const struct hb_addr *v, size_t n,
		     const char *owner, bool by_group)
{
	for (size_t i = 0; i < n; i++) {
		struct use use = { { &v[i], owner, by_group }, uses->n };

		*hb_append(uses->v, uses->n) = use;
	}
}

static struct uses uses_list(const struct hb_cluster *cluster)
{
	struct uses uses = { };

	hb_for_each_node(node, cluster) {
		uses_add(&uses, node->addresses.v, node->addresses.n,
			 node->name, false);
		uses_add(&uses, node->external.v, node->external.n, node->name,
			 false);
	}
	hb_for_each_router(router, cluster) {
		const struct hb_node_section *node = &router->node;

		uses_add(&uses, node->addresses.v, node->addresses.n,
			 node->name, false);
		uses_add(&uses, router->local.v, router->local.n, node->name,
			 false);
	}
	hb_for_each(group, cluster->groups, cluster->n_groups)
		uses_add(&uses, group->addresses.v, group->addresses.n,
			 group->name, true);
	return uses;
}

static int use_order(const void *va, const void *vb)
{
	const struct use *a = va, *b = vb;

	return hb_addr_order(a->is.addr, b->is.addr) ?:
	       (a->order > b->order) - (a->order < b->order);
}

struct hb_taken hb_floating_taken(const struct hb_cluster *cluster)
{
	struct use found = { .order = SIZE_MAX };
	struct uses uses = uses_list(cluster);
	const struct use *first = uses.v;

	if (uses.n)
		qsort(uses.v, uses.n, sizeof(*uses.v), use_order);
	hb_for_each(use, uses.v, uses.n) {
		if (!hb_addr_same(use->is.addr, first->is.addr))
			first = use;
		if (use == first || !use->is.by_group ||
		    use->order > found.order)
			continue;
		found = (struct use){ first->is, use->order };
		found.is.addr = use->is.addr;
	}
	free(uses.v);
	return found.is;
}

static bool is_broadcast(const struct hb_addr *addr)
{
	struct hb_addr last = *addr;

	for (unsigned int bit = addr->prefix; bit < 32; bit++)
		last.bytes[bit / 8] |= 0x80 >> bit % 8;
	return addr->len == 4 && addr->prefix < 31 && hb_addr_same(addr, &last);
}

static const char *address_refuse(const struct hb_addr *addr)
{
	if (addr->port)
		return "has a port, but the whole address moves";
	if (hb_addr_is_link_local(addr))
		return "is link-local, so it cannot be a virtual IP";
	if (hb_addr_is_loopback(addr))
		return "is of the loopback, which no client can reach";
	if (addr->len == 4 && addr->bytes[0] == 255)
		return "looks like a netmask; write a length, as in /24";
	if (is_broadcast(addr))
		return "is the broadcast address of its subnet";
	return hb_address_refuse(addr);
}

static int address_check(const struct hb_addr *addr,
			 const struct hb_taken *taken)
{
	const char *why = address_refuse(addr);

	if (why)
		return refuse(&addr->at, "this address %s", why);
	if (addr != taken->addr)
		return 0;
	if (taken->by_group)
		return refuse(&addr->at, "group %s has this address already",
			      taken->owner);
	return refuse(&addr->at,
		      "this address belongs to %s; a virtual IP must be one that no machine has",
		      taken->owner);
}

static int holders_check(const struct hb_cluster *cluster,
			 const struct hb_group_section *group)
{
	const struct hb_service_section *service =
		hb_cluster_service(cluster, group->service);
	const struct hb_node_list *holders = &group->holders;
	const char *name;

	if (group->service && !service)
		return refuse(&group->at,
			      "group %s: the file has no [Service %s]",
			      group->name, HB_TEXT(group->service));
	for (size_t i = 0; i < holders->n; i++) {
		name = holders->v[i];
		if (!hb_list_names(&group->nodes, name))
			return refuse(&holders->lines->at,
				      "%s is not among the Nodes of group %s",
				      name, group->name);
		if (service && !hb_list_names(&service->nodes, name))
			return refuse(&holders->lines->at,
				      "%s is not among the Nodes of service %s, so it could never hold the addresses",
				      name, service->name);
		for (size_t before = 0; before < i; before++)
			if (!strcmp(holders->v[before], name))
				return refuse(&holders->lines->at,
					      "%s is twice among the Holders; an empty Holders= drops the earlier ones",
					      name);
	}
	return 0;
}

int hb_group_refuse(const struct hb_group_section *group, const char *why)
{
	return refuse(&group->at, "group %s: %s", group->name, why);
}

static int settings_check(const struct hb_group_section *group, size_t members,
			  __u64 interval_us)
{
	bool split = group->allow_split_brain.val;

	if (members == 2 && !split)
		return hb_group_refuse(group,
				       "two nodes have no quorum, so both could hold the Address; add a third member, which needs only the small daemon hb-witness, or accept that with AllowSplitBrain=yes");
	if (split && (members != 2 || group->leader_key))
		return hb_group_refuse(group,
				       "AllowSplitBrain is only for a group of two nodes without a LeaderKey");
	if (members > 2 && group->quorum.val == members)
		return hb_group_refuse(group,
				       "the Quorum needs all nodes, so no node could take the Address over");
	if (group->holders.text && !group->holders.n)
		return hb_group_refuse(group,
				       "Holders names no node");
	if (group->preempt.val && group->patroni)
		return hb_group_refuse(group,
				       "etcd chooses the holder for Patroni, so omit Preempt");
	if (group->preempt.val && !group->holders.text)
		return hb_group_refuse(group,
				       "Preempt needs Holders, which says what is preferred");
	if (3 * interval_us > HB_ADDRESS_LEASE_MAX_US)
		return hb_group_refuse(group,
				       "the lease for an Address lasts at most 5s, so the Interval must be at most a third of that");
	return 0;
}

static int no_addresses_check(const struct hb_group_section *group)
{
	const char *key = group->holders.text ? "Holders" : NULL;

	hb_for_each_group_setting(s)
		if (!key && s->flags & HB_OF_ADDRESSES &&
		    hb_group_value(group, s))
			key = s->key;
	return key ? refuse(&group->at, "group %s: %s needs an Address",
			    group->name, key) : 0;
}

int hb_floating_check(const struct hb_cluster *cluster,
		      const struct hb_group_section *group,
		      const struct hb_group_spec *spec, __u64 interval_us,
		      const struct hb_taken *taken)
{
	/* A line that was meant for a node may have slipped into the group. */
	hb_for_each(addr, group->addresses.v, group->addresses.n)
		if (address_check(addr, taken))
			return HB_EXIT_USAGE;
	if (group->addresses.n && group->dry_run.val && !group->fence.method &&
	    !group->address_dry_run.val)
		hb_warn_at(&group->at,
			   "group %s: DryRun concerns only a fence; for a trial of the addresses, write AddressDryRun=yes",
			   group->name);
	if (group->service_optional.val && !group->service)
		return hb_group_refuse(group,
				       "ServiceOptional needs a Service");
	if (hb_section_elects(group))
		return settings_check(group, spec->n, interval_us) ?:
		       holders_check(cluster, group);
	return no_addresses_check(group);
}
