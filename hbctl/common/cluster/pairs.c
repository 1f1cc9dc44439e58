// SPDX-License-Identifier: GPL-2.0
/* Which nodes exchange heartbeats, and with which timing */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "cluster/cluster.h"

/* In a ring, a node without a list watches only its neighbours. In a pool, a
 * worker without a list watches nobody, and the monitors link it to them.
 */
bool hb_node_watches_all(const struct hb_cluster *cluster,
			 const struct hb_node_section *node)
{
	if (hb_is_pool(cluster))
		return hb_is_monitor(cluster, node->name);
	return !node->watch.text && !cluster->seats;
}

static bool watches(const struct hb_cluster *cluster,
		    const struct hb_node_section *a,
		    const struct hb_node_section *b)
{
	return hb_node_watches_all(cluster, a) ||
	       (a->watch.text && hb_list_names(&a->watch, b->name));
}

bool hb_pair_shares_group(const struct hb_node_section *a,
			  const struct hb_node_section *b)
{
	for (size_t i = 0; i < a->n_groups; i++)
		for (size_t j = 0; j < b->n_groups; j++)
			if (a->groups[i] == b->groups[j])
				return true;
	return false;
}

bool hb_pair_is_linked(const struct hb_cluster *cluster,
		       const struct hb_node_section *a,
		       const struct hb_node_section *b)
{
	const struct hb_node_section *near[HB_MEMBERS_MAX];
	size_t i;

	/* Neither of two roaming nodes could send the first packet. */
	if (a == b || (hb_node_roams(a) && hb_node_roams(b)))
		return false;
	if (hb_pair_shares_group(a, b))
		return true;
	for (i = hb_ring_around(cluster, a, near); i--; )
		if (near[i] == b)
			return true;
	return watches(cluster, a, b) || watches(cluster, b, a);
}

static size_t links_count(const struct hb_cluster *cluster,
			  const struct hb_node_section *node)
{
	size_t n = 0;

	hb_for_each_node(other, cluster)
		n += hb_pair_is_linked(cluster, node, other);
	return n;
}

/* Add 1 to the number of each node in @list. */
static void list_count(const struct hb_cluster *cluster,
		       const struct hb_node_list *list, size_t *numbers)
{
	const struct hb_node_section *node;

	for (size_t i = 0; i < list->n; i++) {
		node = hb_cluster_find(cluster, list->v[i]);
		if (node)
			numbers[node - cluster->nodes]++;
	}
}

/* The first node with too many peers, or NULL. @routers has the number of each
 * node, or is NULL. To count takes a look at every node, so an upper bound
 * comes first.
 */
static const struct hb_node_section *
crowded_find(const struct hb_cluster *cluster, const size_t *routers)
{
	size_t *listed = hb_need(calloc(cluster->n_nodes + 1, sizeof(*listed)));
	const struct hb_node_section *found = NULL;
	size_t watch_all = 0, fixed = 0, most, more;

	hb_for_each_node(node, cluster) {
		list_count(cluster, &node->watch, listed);
		watch_all += hb_node_watches_all(cluster, node);
		fixed += !hb_node_roams(node);
	}
	for (size_t i = 0; !found && i < cluster->n_nodes; i++) {
		const struct hb_node_section *node = &cluster->nodes[i];

		more = routers ? routers[i] : 0;
		most = hb_node_roams(node) ? fixed : cluster->n_nodes - 1;
		if (!hb_node_watches_all(cluster, node))
			most = MIN(most, listed[i] + watch_all + node->watch.n +
					 cluster->ring.val +
					 node->n_groups * HB_MEMBERS_MAX);
		if (most + more > HB_PEERS_MAX &&
		    links_count(cluster, node) + more > HB_PEERS_MAX)
			found = node;
	}
	free(listed);
	return found;
}

int hb_peers_check(const struct hb_cluster *cluster,
		   const struct hb_node_section *node)
{
	size_t n;

	if (cluster->n_nodes <= HB_PEERS_MAX + 1)
		return 0;
	node = node ?: crowded_find(cluster, NULL);
	n = node ? links_count(cluster, node) : 0;
	if (n <= HB_PEERS_MAX)
		return 0;
	return hb_fail_at(&node->at, HB_EXIT_USAGE,
			  "node %s would have %zu peers, but the limit is %u; %s",
			  node->name, n, HB_PEERS_MAX, cluster->seats ?
			  "shorten the lists of Watch" :
			  "with Watch=ring 8 in [Cluster], each node has 8");
}

void hb_peers_doubt(const struct hb_cluster *cluster)
{
	const struct hb_node_section *node;
	size_t *routers, common = 0, n;

	if (!cluster->n_routers)
		return;
	routers = hb_need(calloc(cluster->n_nodes + 1, sizeof(*routers)));
	hb_for_each_router(router, cluster) {
		common += !router->nodes.text;
		list_count(cluster, &router->nodes, routers);
	}
	for (size_t i = 0; i < cluster->n_nodes; i++)
		routers[i] += common;
	node = crowded_find(cluster, routers);
	n = node ? routers[node - cluster->nodes] : common;
	if (node || n > HB_PEERS_MAX)
		hb_warn_at(HB_AT(cluster->file),
			   "%s would have %zu peers with its routers, but the limit is %u; give each router its Nodes",
			   node ? node->name : "each node",
			   n + (node ? links_count(cluster, node) : 0),
			   HB_PEERS_MAX);
	free(routers);
}

struct hb_pair_section *hb_pair_find(const struct hb_cluster *cluster,
				     const char *a, const char *b)
{
	char name[2 * (HB_NAME_MAX + 1)];
	const struct hb_named *named;
	bool in_order = strcmp(a, b) < 0;

	snprintf(name, sizeof(name), "%s %s", in_order ? a : b,
		 in_order ? b : a);
	named = hb_named_find(&cluster->names[HB_SECTION_PAIR], name);
	return named ? &cluster->pairs[named->index] : NULL;
}

/* The shortest detection time */
static __u64 detect_us(const struct hb_tuning *tuning)
{
	if (tuning->floor.val && tuning->detect.val == HB_DETECT_ADAPTIVE)
		return tuning->floor.val;
	return tuning->interval.val * tuning->multiplier.val;
}

static bool has_timing(const struct hb_tuning *tuning)
{
	hb_for_each_tunable(t)
		if (t->of_pair && hb_tuned(tuning, t)->set)
			return true;
	return false;
}

/* Whose timing counts for a pair: that of the node which has its own, and the
 * slower one if both have. Both nodes have to find the same.
 */
static const struct hb_tuning *timing_of(const struct hb_tuning *a,
					 const struct hb_tuning *b)
{
	if (!has_timing(a))
		return b;
	if (!has_timing(b))
		return a;
	if (detect_us(a) == detect_us(b))
		return a < b ? a : b;
	return detect_us(a) > detect_us(b) ? a : b;
}

bool hb_pair_follows(const struct hb_node_section *a,
		     const struct hb_node_section *b)
{
	return timing_of(&a->own.tuning, &b->own.tuning) == &a->own.tuning;
}

/* The kernel tells the bounds in force, so they are always given. */
static void bounds_fill(struct hb_tuning *tuning)
{
	__u64 fixed = tuning->interval.val * tuning->multiplier.val;
	__u64 *floor = &tuning->floor.val, *ceiling = &tuning->ceiling.val;

	if (tuning->detect.val != HB_DETECT_ADAPTIVE) {
		*floor = 0;
		*ceiling = 0;
		return;
	}
	if (!*floor)
		*floor = fixed;
	if (!*ceiling)
		*ceiling = MAX(*floor, MIN(10 * fixed, HB_CEILING_MAX_US));
}

struct hb_tuning hb_pair_tuning(const struct hb_node_section *self,
				const struct hb_node_section *peer)
{
	const struct hb_tuning *its = &peer->own.tuning;
	const struct hb_tuning *pair = timing_of(&self->own.tuning, its);
	struct hb_tuning tuning = { };
	struct hb_value *value;

	hb_for_each_tunable(t) {
		if (!(t->scope & HB_OF_NODE))
			continue;
		value = hb_tuned(&tuning, t);
		*value = *hb_tuned(t->of_pair ? pair : its, t);
		value->set = true;
	}
	bounds_fill(&tuning);
	return tuning;
}
