// SPDX-License-Identifier: GPL-2.0
/* Has this machine a device for each floating address that it is to hold? The
 * kernel would only wait for one, but a new address without one is rather a
 * mistake.
 */
#include <stdlib.h>

#include "base/text.h"
#include "forecast/forecast.h"
#include "plan/device.h"
#include "plan/layout.h"
#include "plan/subnet.h"

bool hb_plan_address_is_new(const struct hb_rec *group,
			    const struct hb_addr *addr)
{
	const struct hb_rec *rec = NULL;
	struct hb_addr old;

	while (group && (rec = hb_nested(group, HB_A_GROUP_ADDRESS, rec))) {
		old = hb_floating_of(rec);
		if (hb_floating_same(&old, addr))
			return false;
	}
	return true;
}

unsigned int hb_plan_own_rank(const struct hb_plan *plan,
			      const struct hb_group_spec *group)
{
	for (size_t i = 0; i < group->n; i++)
		if (group->member[i] == plan->spec->self)
			return hb_group_rank(group, i);
	return 0;
}

static bool is_member(const struct hb_group_spec *group,
		      const struct hb_node_section *node)
{
	for (size_t i = 0; i < group->n; i++)
		if (group->member[i] == node)
			return true;
	return false;
}

/* The peer has no path for an address that the file omits. */
static bool is_spare(const struct hb_plan *plan,
		     const struct hb_peer_spec *peer, unsigned int path)
{
	const struct hb_node_section *self = plan->spec->self;

	return !peer->local[path].len && !self->own.source_by_routing.val &&
	       peer->paths.n > self->addresses.n;
}

static unsigned int device_of_path(const struct hb_peer_spec *peer,
				   unsigned int path)
{
	const struct hb_addr *to = &peer->paths.v[path];

	return hb_net_route(to, &peer->local[path]).ifindex ?: to->ifindex;
}

static bool carries_heartbeats(const struct hb_plan *plan,
			       const struct hb_group_spec *group,
			       const struct hb_link *link)
{
	hb_for_each(peer, plan->spec->peers, plan->spec->n_peers) {
		if (!is_member(group, peer->node))
			continue;
		for (unsigned int i = 0; i < peer->paths.n; i++)
			if (device_of_path(peer, i) == link->index &&
			    !is_spare(plan, peer, i))
				return true;
	}
	return false;
}

static int address_check(const struct hb_plan *plan, const struct hb_net *net,
			 const struct hb_group_spec *group,
			 const struct hb_addr *addr, unsigned int flags)
{
	struct hb_device device = hb_device_choose(plan, net, addr);

	if (device.state == HB_DEVICE_MISSING && flags & HB_FLOATING_STRICT)
		return hb_fail_at(&addr->at, HB_EXIT_KERNEL,
				  "this node cannot hold %s: %s",
				  HB_FLOATING(addr),
				  hb_device_words(device, addr));
	if (device.state != HB_DEVICE_RUNS)
		hb_warn_at(&addr->at, "this node cannot hold %s now: %s",
			   HB_FLOATING(addr), hb_device_words(device, addr));
	else if (flags & HB_FLOATING_PATHS &&
		 !(device.link->flags & IFF_LOOPBACK) &&
		 !carries_heartbeats(plan, group, device.link))
		hb_warn_at(&addr->at, HB_CARRIER_ONLY "; %s", HB_FLOATING(addr),
			   HB_TEXT(device.link->name),
			   "to change that, give each member an Address in that network");
	return 0;
}

static void subnets_doubt(const struct hb_plan *plan, const struct hb_net *net,
			  const struct hb_group_spec *group)
{
	const struct hb_floating_addrs *all = &group->floats->addresses;
	const struct hb_node_section *node;
	struct hb_subnet_users users = { };
	char doubt[HB_FMT_SIZE];

	hb_subnet_users_add_floating(&users, &plan->now->groups);
	for (size_t i = 0; i < group->n; i++) {
		node = group->member[i];
		if (node == plan->spec->self || !hb_group_rank(group, i))
			continue;
		hb_for_each(addr, node->addresses.v, node->addresses.n)
			hb_subnet_users_add(&users, addr, node->name);
	}
	hb_for_each(addr, all->v, all->n)
		hb_subnet_users_add(&users, addr, NULL);
	hb_for_each(addr, all->v, all->n)
		if (hb_subnet_doubt(net, &users, addr, doubt, sizeof(doubt)))
			hb_warn_at(&addr->at,
				   "%s; correct the device, or take this node out of the Holders",
				   doubt);
	free(users.v);
}

int hb_plan_check_floating(const struct hb_plan *plan, unsigned int flags)
{
	const struct hb_rec *now;
	struct hb_net net = { };
	int code = 0;

	hb_for_each(group, plan->spec->groups, plan->spec->n_groups) {
		if (!hb_plan_own_rank(plan, group) ||
		    (!net.n_links && hb_net_read(&net)))
			continue;
		now = hb_group_find(&plan->now->groups, group->name);
		hb_for_each(addr, group->floats->addresses.v,
			    group->floats->addresses.n)
			if (!code && hb_plan_address_is_new(now, addr))
				code = address_check(plan, &net, group, addr,
						     flags);
		if (!code)
			subnets_doubt(plan, &net, group);
	}
	hb_net_free(&net);
	return code;
}

static void layout_add_paths(struct hb_layout *layout,
			     const struct hb_plan *plan,
			     const struct hb_peer_spec *peer)
{
	for (unsigned int i = 0; i < peer->paths.n; i++)
		if (!is_spare(plan, peer, i))
			hb_layout_add_path(layout, device_of_path(peer, i));
}

static void layout_add_members(struct hb_layout *layout,
			       const struct hb_plan *plan,
			       const struct hb_group_spec *group)
{
	hb_for_each(peer, plan->spec->peers, plan->spec->n_peers) {
		for (size_t i = 0; i < group->n; i++) {
			if (peer->node != group->member[i])
				continue;
			hb_layout_add_member(layout, hb_group_rank(group, i));
			layout_add_paths(layout, plan, peer);
		}
	}
}

static void layout_warn(const struct hb_plan *plan, const struct hb_net *net,
			const struct hb_group_spec *group)
{
	const struct hb_floating_addrs *all = &group->floats->addresses;
	struct hb_layout layout = {
		.net = net,
		.group = group->name,
		.quorum = group->val[HB_A_GROUP_QUORUM],
		.pair = group->val[HB_A_GROUP_ALLOW_SPLIT_BRAIN],
		.follows = group->val[HB_A_GROUP_FOLLOW_LEADER],
	};
	struct hb_layout_words words;
	const struct hb_link *link;

	hb_for_each(addr, all->v, all->n) {
		link = hb_device_choose(plan, net, addr).link;
		if (link)
			hb_layout_add_device(&layout, link->index);
	}
	layout_add_members(&layout, plan, group);
	if (hb_layout_prevents_failover(&layout, &words))
		hb_warn_at(&group->floats->at, "%s; %s", words.fault,
			   words.cure);
}

void hb_plan_warn_layouts(const struct hb_plan *plan)
{
	struct hb_net net = { };

	hb_for_each(group, plan->spec->groups, plan->spec->n_groups)
		if (hb_plan_own_rank(plan, group) &&
		    (net.n_links || !hb_net_read(&net)))
			layout_warn(plan, &net, group);
	hb_net_free(&net);
}
