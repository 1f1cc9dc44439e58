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
	tuning = hb_pair_tuning(self, peer);
	if (!adapts(&tuning))
		return 0;
	return hb_fail_at(strict_at(cluster, self), HB_EXIT_USAGE,
			  NOT_ADAPTIVE ", which %s has for %s", self->name,
			  peer->name);
}

/* The message begins with the first adaptive node, if that is strict. */
static int both_check(const struct hb_cluster *cluster,
		      const struct hb_node_section *a,
		      const struct hb_node_section *b)
{
	if (adapts(&b->own.tuning) && (b < a || !adapts(&a->own.tuning)))
		return pair_check(cluster, b, a) ?: pair_check(cluster, a, b);
	return pair_check(cluster, a, b) ?: pair_check(cluster, b, a);
}

static int list_check(const struct hb_cluster *cluster,
		      const struct hb_node_section *node,
		      const struct hb_node_list *list)
{
	const struct hb_node_section *other;

	for (size_t i = 0; (other = hb_list_node(cluster, list, i)); i++)
		if (both_check(cluster, node, other))
			return HB_EXIT_USAGE;
	return 0;
}

/* Nodes of one kind have the same links, besides those that lists name. */
enum { STRICT = 1, WATCHES_ALL = 2, ROAMS = 4, KINDS = 8 };

static unsigned int kind_of(const struct hb_cluster *cluster,
			    const struct hb_node_section *node)
{
	return (node->own.strict.val ? STRICT : 0) |
	       (hb_node_watches_all(cluster, node) ? WATCHES_ALL : 0) |
	       (hb_node_roams(node) ? ROAMS : 0);
}

static int node_check(const struct hb_cluster *cluster,
		      const struct hb_node_section *node,
		      const struct hb_node_section *const *meekest)
{
	int code = 0;

	for (size_t i = 0; !code && i < KINDS; i++)
		code = meekest[i] ? both_check(cluster, node, meekest[i]) : 0;
	if (!code && node->watch.text)
		code = list_check(cluster, node, &node->watch);
	for (size_t i = 0; !code && i < node->n_groups; i++)
		code = list_check(cluster, node,
				  &cluster->groups[node->groups[i]].nodes);
	return code;
}

/* There can be too many pairs to try them all. But if the timing of a node
 * prevails over that of any other node, it does so over the meekest of that
 * node's kind, whose timing yields to all the rest.
 */
static int pairs_check(const struct hb_cluster *cluster)
{
	const struct hb_node_section *meekest[KINDS] = { }, **least;

	hb_for_each_node(node, cluster) {
		least = &meekest[kind_of(cluster, node)];
		if (!*least || hb_pair_follows(*least, node))
			*least = node;
	}
	hb_for_each_node(node, cluster)
		if (node_check(cluster, node, meekest))
			return HB_EXIT_USAGE;
	return 0;
}

int hb_strict_check(const struct hb_cluster *cluster)
{
	const struct hb_place *at = strict_find(cluster);

	if (!at)
		return 0;
	if (cluster->ring.val)
		return hb_fail_at(at, HB_EXIT_USAGE,
				  "a ring cannot be Strict, because its nodes vote on each other, and a pause of one must not become a vote");
	if (cluster->members.engine && adapts(&cluster->defaults.tuning))
		return hb_fail_at(at, HB_EXIT_USAGE, NOT_ADAPTIVE);
	hb_for_each_node(node, cluster) {
		if (!adapts(&node->own.tuning))
			continue;
		/* The engine can give this node any peer. */
		if (cluster->members.engine)
			return hb_fail_at(&node->at, HB_EXIT_USAGE,
					  NOT_ADAPTIVE);
		return pairs_check(cluster);
	}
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

static bool is_strict_peer(const struct hb_cluster *cluster,
			   const struct hb_node_section *self,
			   const struct hb_node_section *node)
{
	return hb_pair_is_linked(cluster, self, node) &&
	       !hb_pair_shares_group(self, node);
}

/* Whether a pause can make @self take a node of @list for dead */
static bool has_strict_peer(const struct hb_cluster *cluster,
			    const struct hb_node_section *self,
			    const struct hb_node_list *list)
{
	const struct hb_node_section *node;

	for (size_t i = 0; (node = hb_list_node(cluster, list, i)); i++)
		if (is_strict_peer(cluster, self, node))
			return true;
	/* The engine can bring a peer that no list names. */
	return cluster->members.engine && !list->text;
}

/* An action that such a death can cause, or NULL */
static const struct hb_action *action_find(const struct hb_cluster *cluster,
					   const struct hb_node_section *self)
{
	static const struct hb_node_list all;

	hb_for_each_node(node, cluster)
		if (node->actions.n && is_strict_peer(cluster, self, node))
			return node->actions.v;
	if (cluster->actions.n && has_strict_peer(cluster, self, &all))
		return cluster->actions.v;
	hb_for_each(service, cluster->services, cluster->n_services)
		if (service->actions.n &&
		    has_strict_peer(cluster, self, &service->nodes))
			return service->actions.v;
	return NULL;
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
