// SPDX-License-Identifier: GPL-2.0
/* Find the differences between what this node is and what it should be. */
#include <string.h>

#include "plan/plan.h"
#include "state/peers.h"
#include "state/way.h"

static bool is_path(const struct hb_rec *path, const struct hb_peer_spec *spec,
		    unsigned int i)
{
	struct hb_addr local = hb_addr_of(path, HB_A_PATH_LOCAL4,
					  HB_A_PATH_LOCAL6);
	const struct hb_addr *addr = &spec->paths.v[i];
	struct hb_addr to = hb_path_to(path);

	if (addr->any || hb_path_roams(path))
		return addr->any && hb_path_roams(path);
	return hb_addr_same(&to, addr) &&
	       hb_addr_same(&local, &spec->local[i]) &&
	       !strcmp(to.dev, addr->dev) &&
	       hb_uint(path, HB_A_PATH_PORT) == spec->port.val;
}

static bool has_paths(const struct hb_rec *peer,
		      const struct hb_peer_spec *spec)
{
	unsigned int n = 0, i;

	hb_for_each_path(path, peer) {
		for (i = 0; i < spec->paths.n; i++)
			if (is_path(path, spec, i))
				break;
		if (i == spec->paths.n)
			return false;
		n++;
	}
	return n == spec->paths.n;
}

bool hb_tunable_differs(const struct hb_peer_change *change,
			const struct hb_tunable *t)
{
	const struct hb_value *value = hb_tuned(&change->to->tuning, t);

	return value->set && hb_uint(change->from, t->attr) != value->val;
}

bool hb_service_differs(const struct hb_peer_change *change)
{
	return change->to->service &&
	       strcmp(hb_str(change->from, HB_A_PEER_SERVICE),
		      change->to->service) != 0;
}

static void peer_compare(struct hb_plan *plan, const struct hb_rec *from,
			 const struct hb_peer_spec *to)
{
	struct hb_peer_change change = {
		from, to, to && (!from || !has_paths(from, to)),
		to && plan->now->other_keys[to - plan->spec->peers],
	};
	bool differs = !from || !to || change.paths || change.keys ||
		       hb_service_differs(&change);

	hb_for_each_tunable(t)
		differs = differs || hb_tunable_differs(&change, t);
	if (differs)
		*hb_append(plan->peers, plan->n_peers) = change;
}

static bool is_foreign(const struct hb_plan *plan, const struct hb_rec *peer)
{
	if (hb_peer_is_owned(peer))
		return !hb_plan_displaces(plan, peer);
	return plan->spec->early && !hb_peer_is_bfd(peer);
}

/* One of the two can be NULL. */
static void name_compare(struct hb_plan *plan, const struct hb_rec *from,
			 const struct hb_peer_spec *to)
{
	if (from && is_foreign(plan, from))
		return;
	if (!from || !to || hb_peer_is_bfd(from) == !!to->router) {
		peer_compare(plan, from, to);
		return;
	}
	peer_compare(plan, from, NULL);
	*hb_append(plan->peers, plan->n_peers) = (struct hb_peer_change){
		.to = to, .paths = true, .later = true,
	};
}

/* Both lists are in the order of names. */
static void peers_compare(struct hb_plan *plan)
{
	const struct hb_peer_spec *to = plan->spec->peers;
	const struct hb_list *from = &plan->now->peers;
	size_t n = plan->spec->n_peers, i = 0, j = 0;
	int order;

	while (i < n || j < from->n) {
		if (i == n)
			order = 1;
		else if (j == from->n)
			order = -1;
		else
			order = strverscmp(to[i].node->name,
					   hb_str(from->v[j], HB_A_PEER_NAME));
		name_compare(plan, order >= 0 ? from->v[j++] : NULL,
			     order <= 0 ? &to[i++] : NULL);
	}
}

char hb_service_sign(const struct hb_present *now,
		     const struct hb_service_spec *spec)
{
	const struct hb_service_section *to = spec->section;
	const struct hb_rec *from = hb_list_find(&now->services,
						 HB_A_SERVICE_NAME, to->name);

	if (!from)
		return '+';
	if (hb_uint(from, HB_A_SERVICE_USER) == spec->user &&
	    hb_uint(from, HB_A_SERVICE_DETECT_US) == spec->detect_us &&
	    hb_uint(from, HB_A_SERVICE_DEADLINE_US) == spec->deadline_us &&
	    !strcmp(hb_str(from, HB_A_SERVICE_UNIT), spec->unit ?: "") &&
	    !hb_check_differs(spec))
		return 0;
	return '~';
}

/* @kind: HB_OF_ADDRESSES, or 0 for the other settings */
static bool settings_differ(const struct hb_rec *group,
			    const struct hb_group_spec *spec, unsigned int kind)
{
	const char *text;

	hb_for_each_group_setting(s) {
		text = hb_group_text(spec->floats, s);
		if ((s->flags & HB_OF_ADDRESSES) == kind &&
		    (text ? strcmp(hb_str(group, s->attr), text) != 0 :
			    hb_uint(group, s->attr) != spec->val[s->attr]))
			return true;
	}
	return false;
}

static bool floating_differs(const struct hb_rec *group,
			     const struct hb_group_spec *spec)
{
	const struct hb_group_section *to = spec->floats;
	struct hb_addr addr;
	size_t n = 0;

	hb_for_each_nested(rec, group, HB_A_GROUP_ADDRESS) {
		addr = hb_floating_of(rec);
		if (!to || n == to->addresses.n ||
		    !hb_floating_same(&addr, &to->addresses.v[n++]))
			return true;
	}
	return (to && n != to->addresses.n) ||
	       settings_differ(group, spec, HB_OF_ADDRESSES);
}

/* The addresses of a group change without a recall of its leases. */
bool hb_group_keeps_leases(const struct hb_present *now,
			   const struct hb_group_spec *spec)
{
	const struct hb_rec *group = hb_group_find(&now->groups, spec->name);
	const struct hb_rec *member;
	size_t i;

	if (!group || settings_differ(group, spec, 0))
		return false;
	for (i = 0; i < spec->n; i++) {
		member = hb_member_find(&now->groups.members, spec->name,
					spec->member[i]->name);
		if (!member || strcmp(hb_str(member, HB_A_MEMBER_TOKEN),
				      hb_group_token(spec, i)) != 0)
			return false;
	}
	return hb_uint(group, HB_A_GROUP_MEMBERS) == spec->n &&
	       !strcmp(hb_str(group, HB_A_GROUP_FENCE_TARGET), spec->target);
}

char hb_group_sign(const struct hb_present *now,
		   const struct hb_group_spec *spec)
{
	const struct hb_rec *group = hb_group_find(&now->groups, spec->name);

	if (!group)
		return '+';
	if (!hb_group_keeps_leases(now, spec) || floating_differs(group, spec))
		return '~';
	for (size_t i = 0; i < spec->n; i++)
		if (hb_uint(hb_member_find(&now->groups.members, spec->name,
					   spec->member[i]->name),
			    HB_A_MEMBER_RANK) != hb_group_rank(spec, i))
			return '~';
	return 0;
}

bool hb_plan_touches(const struct hb_plan *plan,
		     const struct hb_group_spec *spec)
{
	hb_for_each(change, plan->peers, plan->n_peers)
		for (size_t i = 0; change->to && i < spec->n; i++)
			if (change->to->node == spec->member[i])
				return true;
	return plan->node || hb_group_sign(plan->now, spec) ||
	       (plan->services && spec->val[HB_A_GROUP_SERVICE]);
}

bool hb_plan_renames(const struct hb_plan *plan)
{
	const struct hb_node_section *self = plan->spec->self;
	const struct hb_rec *node = plan->now->node.v[0];

	if (plan->spec->early)
		return !node->tb[HB_A_NODE_NAME];
	return strcmp(hb_str(node, HB_A_NODE_NAME), self->name) != 0 ||
	       hb_uint(node, HB_A_NODE_PORT) != self->own.port.val;
}

bool hb_report_absent_differs(const struct hb_plan *plan)
{
	return hb_uint(plan->now->node.v[0], HB_A_NODE_REPORT_ABSENT) !=
	       plan->spec->self->own.report_absent.val;
}

bool hb_strict_differs(const struct hb_plan *plan)
{
	return hb_uint(plan->now->node.v[0], HB_A_NODE_STRICT) !=
	       plan->spec->self->own.strict.val;
}

void hb_plan_compare(struct hb_plan *plan)
{
	const struct hb_node_spec *spec = plan->spec;
	const struct hb_present *now = plan->now;
	size_t i;

	plan->node = hb_plan_renames(plan);
	if (!spec->early && (!now->same_keys || hb_strict_differs(plan) ||
			     hb_report_absent_differs(plan)))
		plan->node = true;
	peers_compare(plan);
	plan->services = spec->n_services != now->services.n;
	for (i = 0; i < spec->n_services; i++)
		if (hb_service_sign(now, &spec->services[i]) ||
		    spec->services[i].withheld)
			plan->services = true;
	plan->groups = !spec->early && spec->n_groups != now->groups.list.n;
	/* With a new name, this node is another member. */
	for (i = 0; i < spec->n_groups; i++)
		if (plan->node || hb_group_sign(now, &spec->groups[i]))
			plan->groups = true;
}
