// SPDX-License-Identifier: GPL-2.0
/* Which addresses of a node the other nodes use. A node with external addresses
 * is known by them outside of its site, and by its other addresses inside.
 */
#include <stdlib.h>
#include <string.h>

#include "cluster/cluster.h"

/* The nodes without a Site are outside of every site. */
static bool is_same_site(const struct hb_node_section *a,
			 const struct hb_node_section *b)
{
	return a->site && b->site && !strcasecmp(a->site, b->site);
}

static struct hb_contact contact(const struct hb_node_section *node,
				 bool external)
{
	const struct hb_addrs *addrs = external ? &node->external :
						  &node->addresses;

	return (struct hb_contact){
		addrs->v, addrs->n,
		external && node->external_port.set ? node->external_port.val :
						      node->own.port.val,
	};
}

struct hb_contact hb_site_contact(const struct hb_node_section *from,
				  const struct hb_node_section *to)
{
	return contact(to, to->external.n && !is_same_site(from, to));
}

/* Sites behind NAT may use the same private addresses. Returns the site in
 * which an endpoint has to be unique, or "" for everywhere.
 */
static const char *scope_of(const struct hb_endpoint *a)
{
	if (a->external || !a->node->external.n)
		return "";
	return a->node->site ?: " ";
}

static int destination_order(const struct hb_endpoint *a,
			     const struct hb_endpoint *b)
{
	return (int)a->port - (int)b->port ?:
	       (int)a->addr->len - (int)b->addr->len ?:
	       memcmp(a->addr->bytes, b->addr->bytes, a->addr->len) ?:
	       strcmp(a->addr->dev, b->addr->dev);
}

static int endpoint_order(const void *va, const void *vb)
{
	const struct hb_endpoint *a = va, *b = vb;

	return destination_order(a, b) ?:
	       strcasecmp(scope_of(a), scope_of(b)) ?:
	       (a->node > b->node) - (a->node < b->node);
}

static size_t endpoints_list(const struct hb_cluster *cluster,
			     struct hb_endpoint **all)
{
	unsigned int external, i;
	struct hb_contact at;
	size_t n = 0;

	hb_for_each_node(node, cluster) {
		if (hb_node_roams(node))
			continue;
		for (external = 0; external < 2; external++) {
			at = contact(node, external);
			for (i = 0; i < at.n; i++)
				*hb_append(*all, n) = (struct hb_endpoint){
					node, external, &at.v[i], at.port
				};
		}
	}
	if (n)
		qsort(*all, n, sizeof(**all), endpoint_order);
	return n;
}

static void clash_offer(struct hb_clash *first, const struct hb_endpoint *a,
			const struct hb_endpoint *b)
{
	struct hb_clash clash = { *a, *b };

	if (a->node == b->node ||
	    (*scope_of(a) && !is_same_site(a->node, b->node)))
		return;
	if (a->node < b->node)
		clash = (struct hb_clash){ *b, *a };
	if (!first->later.node || clash.later.node < first->later.node)
		*first = clash;
}

/* Thousands of sites can have the same private address. Among equal
 * destinations, one for everywhere sorts first, and a site stands together. So
 * it is enough to compare each with the first and with the one before.
 */
struct hb_clash hb_site_clash(const struct hb_cluster *cluster)
{
	struct hb_endpoint *all = NULL;
	size_t n = endpoints_list(cluster, &all), equal = 0;
	struct hb_clash first = { };

	for (size_t i = 1; i < n; i++) {
		if (destination_order(&all[equal], &all[i])) {
			equal = i;
			continue;
		}
		clash_offer(&first, &all[equal], &all[i]);
		clash_offer(&first, &all[i - 1], &all[i]);
	}
	free(all);
	return first;
}

/* With and without a device, one node would get two paths that may be one. */
static int twice_check(const struct hb_node_section *node,
		       const struct hb_addrs *addrs)
{
	const struct hb_addr *b;

	hb_for_each(a, addrs->v, addrs->n)
		for (b = addrs->v; b < a; b++)
			if (hb_addr_same(a, b) &&
			    (!strcmp(a->dev, b->dev) || !*a->dev || !*b->dev))
				return hb_fail_at(&a->at, HB_EXIT_USAGE,
						  "this is an address of node %s too",
						  node->name);
	return 0;
}

int hb_site_check(const struct hb_node_section *node,
		  const struct hb_clash *clash)
{
	const struct hb_endpoint *mine = &clash->later, *its = &clash->earlier;
	const struct hb_place at = node->at;

	if (node->external.n && !node->site && !hb_node_roams(node))
		return hb_fail_at(&at, HB_EXIT_USAGE,
				  "node %s needs a Site, which says who uses its Address instead of its ExternalAddress",
				  node->name);
	if (node->external_port.set && !node->external.n)
		return hb_fail_at(&at, HB_EXIT_USAGE,
				  "node %s needs an ExternalAddress for its ExternalPort",
				  node->name);
	if (mine->node != node)
		return twice_check(node, &node->addresses) ?:
		       twice_check(node, &node->external);
	return hb_fail_at(&mine->addr->at, HB_EXIT_USAGE,
			  "this is an address of node %s too; nodes that share an address need different ports%s",
			  its->node->name,
			  mine->external || its->external ?
			  ", see ExternalPort" : "");
}
