// SPDX-License-Identifier: GPL-2.0
/* Strict=yes: what contradicts it, and where it has no effect */
#include <stdio.h>

#include "cluster/cluster.h"

/* A warning names only so many peers. */
#define NAMES_MAX	8

#define NOT_ADAPTIVE \
	"Strict=yes fixes the detection time, so it does not go with Detect=adaptive"

static const struct hb_place *strict_at(const struct hb_cluster *cluster,
					const struct hb_node_section *node)
{
	return node->own.strict.set ? &node->at : &cluster->at;
}

/* Where the file has Strict=yes, or NULL */
static const struct hb_place *strict_find(const struct hb_cluster *cluster)
{
	const struct hb_node_section *node;

	hb_for_each_node(node, cluster)
		if (node->own.strict.val)
			return strict_at(cluster, node);
	if (cluster->members.engine && cluster->defaults.strict.val)
		return &cluster->at;
	return NULL;
}

static bool adapts(const struct hb_tuning *tuning)
{
	return tuning->detect.val == HB_DETECT_ADAPTIVE;
}

static int pair_check(const struct hb_cluster *cluster,
		      const struct hb_node_section *self,
		      const struct hb_node_section *peer)
{
	struct hb_tuning tuning;

	if (!self->own.strict.val || !hb_pair_is_linked(cluster, self, peer))
		return 0;
	tuning = hb_pair_tuning(cluster, self, peer);
	if (!adapts(&tuning))
		return 0;
	return hb_fail_at(strict_at(cluster, self), HB_EXIT_USAGE,
			  NOT_ADAPTIVE ", which %s has for %s", self->name,
			  peer->name);
}

static int adaptive_check(const struct hb_cluster *cluster,
			  const struct hb_node_section *node)
{
	const struct hb_node_section *other;

	/* The engine can give this node any peer. */
	if (cluster->members.engine)
		return hb_fail_at(&node->at, HB_EXIT_USAGE, NOT_ADAPTIVE);
	hb_for_each_node(other, cluster)
		if (pair_check(cluster, node, other) ||
		    pair_check(cluster, other, node))
			return HB_EXIT_USAGE;
	return 0;
}

int hb_strict_check(const struct hb_cluster *cluster)
{
	const struct hb_place *at = strict_find(cluster);
	const struct hb_node_section *node;

	if (!at)
		return 0;
	if (cluster->ring.val)
		return hb_fail_at(at, HB_EXIT_USAGE,
				  "a ring cannot be Strict, because its nodes vote on each other, and a pause of one must not become a vote");
	if (cluster->members.engine && adapts(&cluster->defaults.tuning))
		return hb_fail_at(at, HB_EXIT_USAGE, NOT_ADAPTIVE);
	hb_for_each_node(node, cluster)
		if (adapts(&node->own.tuning) && adaptive_check(cluster, node))
			return HB_EXIT_USAGE;
	return 0;
}

struct names {
	char text[NAMES_MAX * (HB_NAME_MAX + 2) + 1];
	size_t len, n;
};

static void names_add(struct names *names, const char *name)
{
	if (names->n++ >= NAMES_MAX)
		return;
	names->len += snprintf(names->text + names->len,
			       sizeof(names->text) - names->len, "%s%s",
			       names->len ? ", " : "", name);
}

static void exempt_warn(const struct names *names, const char *why)
{
	if (names->n > NAMES_MAX)
		hb_warn("Strict does not apply to %s and %zu more, because %s",
			names->text, names->n - NAMES_MAX, why);
	else if (names->n)
		hb_warn("Strict does not apply to %s, because %s", names->text,
			why);
}

void hb_strict_warn_exempt(const struct hb_cluster *cluster,
			   const struct hb_node_section *self)
{
	struct names members = { }, routers = { };
	const struct hb_router_section *router;
	const struct hb_node_section *node;

	if (!self->own.strict.val)
		return;
	hb_for_each_node(node, cluster)
		if (node != self && hb_pair_shares_group(self, node))
			names_add(&members, node->name);
	hb_for_each_router(router, cluster)
		if (hb_list_names(&router->nodes, self->name))
			names_add(&routers, router->node.name);
	exempt_warn(&members,
		    "a pause of this node must not become a vote in a group");
	exempt_warn(&routers, "BFD has its own rules");
}

/* An action that the death of the node @name can cause, or NULL */
static const struct hb_action *action_for(const struct hb_cluster *cluster,
					  const char *name)
{
	const struct hb_service_section *service;

	if (cluster->actions.n)
		return cluster->actions.v;
	hb_for_each(service, cluster->services, cluster->n_services)
		if (service->actions.n && hb_list_names(&service->nodes, name))
			return service->actions.v;
	return NULL;
}

static const struct hb_action *action_find(const struct hb_cluster *cluster,
					   const struct hb_node_section *self)
{
	const struct hb_node_section *node;
	const struct hb_action *action;

	hb_for_each_node(node, cluster) {
		action = node->actions.n ? node->actions.v :
					   action_for(cluster, node->name);
		if (action && hb_pair_is_linked(cluster, self, node) &&
		    !hb_pair_shares_group(self, node))
			return action;
	}
	/* The engine can bring a peer that no list names. */
	return cluster->members.engine ? action_for(cluster, "") : NULL;
}

void hb_strict_doubt(const struct hb_cluster *cluster,
		     const struct hb_node_section *self)
{
	const struct hb_action *action;

	action = self->own.strict.val ? action_find(cluster, self) : NULL;
	if (action)
		hb_warn_at(&action->at,
			   "with Strict=yes, a pause of this machine or of its peer can cause this action");
}
