// SPDX-License-Identifier: GPL-2.0
/* Warn of what a cluster file may say, but rarely means. */
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "cluster/groups.h"

/* One mistake can concern every node. */
#define WARNINGS_MAX	5

static bool share_subnet(const struct hb_addr *a, const struct hb_addr *b)
{
	return hb_addr_common(a, b) >= (a->len == 4 ? 24U : 64U);
}

/* Of some nodes with external addresses: the first, and the first at another
 * site than that. So one of the two is outside of any given site, if any is.
 */
struct two_sites {
	const struct hb_node_section *v[2];
};

static bool is_outside(const struct hb_node_section *node,
		       const struct hb_node_section *other)
{
	return !node->site || strcasecmp(node->site, other->site) != 0;
}

static void two_offer(struct two_sites *two, const struct hb_node_section *node)
{
	if (!two->v[0])
		two->v[0] = node;
	else if (!two->v[1] && is_outside(node, two->v[0]))
		two->v[1] = node;
}

static const struct hb_node_section *two_pick(const struct two_sites *two,
					      const struct hb_node_section *v)
{
	return two->v[0] && is_outside(v, two->v[0]) ? two->v[0] : two->v[1];
}

/* The length and the first bytes of an address, and of an external one */
struct subnets {
	unsigned char inner[9], outer[9];
};

struct neighbours {
	struct subnets subnets;
	struct two_sites two;
};

/* @near is sorted by subnets. It has each node also without its outer one. */
struct sites {
	struct neighbours *near;
	size_t n;
	struct two_sites all;
};

static struct subnets subnets_of(const struct hb_node_section *v, bool outer)
{
	const struct hb_addr *in = v->addresses.v, *out = v->external.v;
	struct subnets subnets = { { in->len }, { outer ? out->len : 0 } };

	memcpy(subnets.inner + 1, in->bytes, in->len == 4 ? 3 : 8);
	if (outer)
		memcpy(subnets.outer + 1, out->bytes, out->len == 4 ? 3 : 8);
	return subnets;
}

static int by_subnets(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct subnets));
}

static int by_subnets_and_place(const void *va, const void *vb)
{
	const struct neighbours *a = va, *b = vb;

	return by_subnets(a, b) ?:
	       (a->two.v[0] > b->two.v[0]) - (a->two.v[0] < b->two.v[0]);
}

static struct sites sites_make(const struct hb_cluster *cluster)
{
	struct sites sites = { };
	size_t n = 0;

	hb_for_each_node(v, cluster) {
		for (int outer = 0; v->external.n && outer < 2; outer++)
			*hb_append(sites.near, n) = (struct neighbours){
				subnets_of(v, outer), { { v } }
			};
		if (v->external.n)
			two_offer(&sites.all, v);
	}
	if (n)
		qsort(sites.near, n, sizeof(*sites.near), by_subnets_and_place);
	hb_for_each(near, sites.near, n)
		if (sites.n && !by_subnets(&sites.near[sites.n - 1], near))
			two_offer(&sites.near[sites.n - 1].two, near->two.v[0]);
		else
			sites.near[sites.n++] = *near;
	return sites;
}

/* Sites can share a private subnet, but hardly a public one too. */
static bool site_doubt(const struct sites *sites,
		       const struct hb_node_section *v)
{
	struct subnets subnets = subnets_of(v, v->external.n);
	const struct neighbours *near = bsearch(&subnets, sites->near, sites->n,
						sizeof(*near), by_subnets);
	const struct hb_node_section *other, *far;

	other = near ? two_pick(&near->two, v) : NULL;
	if (other) {
		hb_warn_at(&v->at,
			   "node %s seems to be next to %s, but is not in its Site, so it uses the ExternalAddress",
			   v->name, other->name);
		return true;
	}
	far = v->site ? two_pick(&sites->all, v) : NULL;
	if (!far || v->external.n || !hb_addr_is_private(v->addresses.v))
		return false;
	hb_warn_at(&v->at,
		   "node %s has no ExternalAddress, so %s at another site uses its private Address",
		   v->name, far->name);
	return true;
}

/* A drop-in that was copied, and still has the name of the old node */
static bool copy_doubt(const struct hb_node_section *v)
{
	const struct hb_addr *first = v->addresses.v;

	hb_for_each(addr, v->addresses.v, v->addresses.n) {
		if (addr->at.file == first->at.file ||
		    !share_subnet(addr, first))
			continue;
		hb_warn_at(&addr->at,
			   "node %s also has the address %s in %s; if these are two machines, give each its own name",
			   v->name, HB_ADDR(first), HB_TEXT(first->at.file));
		return true;
	}
	return false;
}

/* Debian writes this address for the host name into /etc/hosts. */
static bool hosts_doubt(const struct hb_node_section *v)
{
	hb_for_each(addr, v->addresses.v, v->addresses.n) {
		if (addr->len != 4 || memcmp(addr->bytes, "\x7f\0\1\1", 4) != 0)
			continue;
		hb_warn_at(&addr->at,
			   "no other machine reaches node %s at 127.0.1.1, which comes from /etc/hosts; write an address that 'ip address' shows there",
			   v->name);
		return true;
	}
	return false;
}

static bool netmask_doubt(const struct hb_node_section *v)
{
	hb_for_each(addr, v->addresses.v, v->addresses.n) {
		if (addr->len != 4 || addr->bytes[0] != 255)
			continue;
		hb_warn_at(&addr->at,
			   "%s looks like a netmask, but counts as another address of node %s; omit it",
			   HB_ADDR(addr), v->name);
		return true;
	}
	return false;
}

/* 4 or 16 if all addresses of a node have this length, or else 0 */
static unsigned int only_family(const struct hb_node_section *node)
{
	unsigned int i;

	for (i = 1; i < node->addresses.n; i++)
		if (node->addresses.v[i].len != node->addresses.v->len)
			return 0;
	return node->external.n ? 0 : node->addresses.v->len;
}

/* The one node of such a file has no other node as a peer. */
static void only_routers_doubt(const struct hb_cluster *cluster)
{
	const struct hb_node_section *node = cluster->nodes;
	bool common;

	if (cluster->actions.n)
		hb_warn_at(&cluster->actions.v->at,
			   "an Action in [Cluster] is only for nodes, so it never runs here; write it below [Router NAME]");
	hb_for_each_tunable(t) {
		common = hb_tuned(&cluster->defaults.tuning, t)->set;
		if (!t->key || t->scope != HB_OF_BOTH ||
		    (!common && !hb_tuned(&node->own.tuning, t)->set))
			continue;
		hb_warn_at(common ? &cluster->at : &node->at,
			   "the timing of this section is only for nodes, so no router takes it; write %s below [Router NAME]",
			   t->key);
		return;
	}
}

/* @v is a node that they skip, or NULL for the workers of a pool. */
static void skips_warn(const struct hb_actions *actions,
		       const struct hb_node_section *v)
{
	hb_for_each(action, actions->v, actions->n) {
		if (!hb_action_needs_address(action))
			continue;
		if (v)
			hb_warn_at(&action->at,
				   "this action skips nodes with Address=any, such as %s, because their address may be that of a whole site",
				   v->name);
		else
			hb_warn_at(&action->at,
				   "with WorkerAddress=any, this action skips the workers without a section, because their address may be that of a whole site");
	}
}

/* One warning for an action stands for all the nodes in @list. */
static void skips_doubt(const struct hb_cluster *cluster,
			const struct hb_actions *actions,
			const struct hb_node_list *list)
{
	const struct hb_node_section *v, *first = NULL;

	if (!list->text && cluster->workers_roam.val) {
		skips_warn(actions, NULL);
		return;
	}
	for (size_t i = 0; (v = hb_list_node(cluster, list, i)); i++)
		if (hb_node_roams(v) && (!first || v < first))
			first = v;
	if (first)
		skips_warn(actions, first);
}

static void roaming_doubt(const struct hb_cluster *cluster)
{
	static const struct hb_node_list all;

	skips_doubt(cluster, &cluster->actions, &all);
	hb_for_each_node(v, cluster)
		if (hb_node_roams(v))
			skips_warn(&v->actions, v);
	hb_for_each(service, cluster->services, cluster->n_services)
		if (service->actions.n)
			skips_doubt(cluster, &service->actions,
				    &service->nodes);
}

static void only_roaming_doubt(const struct hb_cluster *cluster)
{
	if (cluster->n_nodes < 2)
		return;
	hb_for_each_node(v, cluster)
		if (!hb_node_roams(v))
			return;
	hb_warn_at(HB_AT(cluster->file),
		   "all nodes have Address=any, so none can find another; give the monitor a fixed address");
}

/* A drop-in may have taken the Check back, so this is no error. */
static void checks_doubt(const struct hb_cluster *cluster)
{
	hb_for_each(it, cluster->services, cluster->n_services)
		if (!it->check && (it->check_interval.set ||
				   it->check_timeout.set ||
				   it->check_failures.set))
			hb_warn_at(&it->at,
				   "service %s has no Check, so CheckInterval, CheckTimeout and CheckFailures do nothing",
				   it->name);
}

void hb_cluster_doubt(const struct hb_cluster *cluster)
{
	const struct hb_node_section *ip4 = NULL, *ip6 = NULL;
	struct sites sites = sites_make(cluster);
	unsigned int warned = 0;

	if (cluster->emptied.file)
		hb_warn_at(&cluster->emptied,
			   "this empty value takes back the same setting above it; remove one of them");
	if (cluster->n_routers && cluster->n_nodes == 1 &&
	    !cluster->members.engine)
		only_routers_doubt(cluster);
	hb_peers_doubt(cluster);
	hb_fences_doubt(cluster);
	checks_doubt(cluster);
	roaming_doubt(cluster);
	only_roaming_doubt(cluster);
	if (cluster->literal.file)
		hb_warn_at(&cluster->literal,
			   "quotes, ; and invisible characters are a part of this value; remove them unless you mean them");
	hb_for_each_node(v, cluster) {
		if (only_family(v) == 4)
			ip4 = v;
		else if (only_family(v))
			ip6 = v;
		if (warned < WARNINGS_MAX && !hb_node_roams(v))
			warned += copy_doubt(v) || hosts_doubt(v) ||
				  netmask_doubt(v) ||
				  (sites.n && site_doubt(&sites, v));
	}
	free(sites.near);
	if (ip4 && ip6 && hb_pair_is_linked(cluster, ip4, ip6))
		hb_warn_at(HB_AT(cluster->file),
			   "node %s has only IPv4 addresses, and node %s only IPv6 addresses",
			   ip4->name, ip6->name);
}
