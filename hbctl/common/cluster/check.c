// SPDX-License-Identifier: GPL-2.0
/* Refuse a cluster file whose sections do not fit together, or that the kernel
 * of some node would refuse.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "cluster/command.h"
#include "cluster/cluster.h"
#include "cluster/groups.h"

#define refuse(at, ...)	hb_fail_at(at, HB_EXIT_USAGE, __VA_ARGS__)

static int name_check(const struct hb_cluster *cluster,
		      const struct hb_place *at, const char *name)
{
	struct hb_guess guess;

	if (hb_cluster_find(cluster, name))
		return 0;
	if (hb_router_find(cluster, name))
		return refuse(at,
			      "%s is a router, and no node; Nodes= in its section says who watches it",
			      name);
	if (!strcasecmp(name, "ring"))
		return refuse(at,
			      "no node is called '%s'; a ring belongs in [Cluster]",
			      name);
	if (!strcasecmp(name, "all") && cluster->members.engine)
		return refuse(at,
			      "no node is called '%s'; write each name. A node that watches all members belongs in Monitors",
			      name);
	if (!strcasecmp(name, "all") || strchr(name, '*'))
		return refuse(at,
			      "no node is called '%s'; write each name, or omit the setting for all nodes",
			      HB_TEXT(name));
	hb_guess_start(&guess, name);
	hb_for_each_node(node, cluster)
		hb_guess_try(&guess, node->name);
	if (guess.best)
		return hb_guess_fail_at(at, &guess, "node");
	return refuse(at, "no node is called '%s'", HB_TEXT(name));
}

static int by_pointer(const void *va, const void *vb)
{
	uintptr_t a = *(const uintptr_t *)va, b = *(const uintptr_t *)vb;

	return (a > b) - (a < b);
}

static int line_compare(const void *key, const void *element)
{
	const struct hb_list_line *line = key;
	uintptr_t name = *(const uintptr_t *)element;
	uintptr_t text = (uintptr_t)line->text;

	return (text > name) - (text + line->len < name);
}

/* @unknown has the places of @n wrong names, in the order of memory. */
static int line_check(const struct hb_cluster *cluster,
		      const struct hb_list_line *line, const uintptr_t *unknown,
		      size_t n)
{
	const uintptr_t *name = bsearch(line, unknown, n, sizeof(*unknown),
					line_compare);
	size_t offset;

	if (!name)
		return 0;
	while (name > unknown && !line_compare(line, name - 1))
		name--;
	offset = *name - (uintptr_t)line->text;
	return name_check(cluster, HB_AT(line->at.file, line->at.line,
					 line->at.col + offset),
			  line->text + offset);
}

/* The list is sorted by names, so the first mistake of the file is searched. */
static int list_check(const struct hb_cluster *cluster,
		      const struct hb_node_list *list)
{
	uintptr_t *unknown = NULL;
	size_t n = 0;
	int code = 0;

	for (size_t i = 0; i < list->n; i++)
		if (!hb_cluster_find(cluster, list->v[i]))
			*hb_append(unknown, n) = (uintptr_t)list->v[i];
	if (!n)
		return 0;
	qsort(unknown, n, sizeof(*unknown), by_pointer);
	hb_for_each(line, list->lines, list->n_lines)
		code = code ?: line_check(cluster, line, unknown, n);
	free(unknown);
	return code;
}

/* Without a port, these actions would hit all other services of the node. */
static bool needs_port(const struct hb_actions *actions)
{
	unsigned int i;

	for (i = 0; i < actions->n; i++)
		if (hb_action_kinds[actions->v[i].kind].by_address)
			return true;
	return false;
}

/* The return of one node would overwrite the death of another node. */
static int files_check(const struct hb_place *at,
		       const struct hb_actions *actions, size_t nodes)
{
	unsigned int i;

	for (i = 0; nodes > 1 && i < actions->n; i++)
		if (hb_action_kinds[actions->v[i].kind].file &&
		    !strstr(actions->v[i].arg[0], "%n"))
			return refuse(at,
				      "several nodes share this track-file; write %%n for the name of the node");
	return 0;
}

/* The times may stay if a drop-in takes the Check back. */
static int command_check(const struct hb_service_section *service)
{
	if (!service->check)
		return 0;
	if (service->detect.set)
		return refuse(&service->at,
			      "service %s: its Check judges it, so omit Detect",
			      service->name);
	if (hb_check_deadline_us(service->check_interval.val,
				 service->check_timeout.val,
				 service->check_failures.val) >
	    HB_SERVICE_DETECT_MAX_US)
		return refuse(&service->at,
			      "service %s could take more than an hour to fail; lower CheckInterval, CheckTimeout or CheckFailures",
			      service->name);
	return 0;
}

static int service_check(const struct hb_cluster *cluster,
			 const struct hb_service_section *service)
{
	size_t nodes = service->nodes.text ? service->nodes.n :
					     cluster->n_nodes;

	if (service->unit && !service->check &&
	    (service->user || service->detect.set))
		return refuse(&service->at,
			      "service %s: systemd judges a Unit, so omit User and Detect",
			      service->name);
	if (needs_port(&service->actions) && !service->port.set)
		return refuse(&service->at,
			      "service %s needs a Port, or its actions would hit the whole node",
			      service->name);
	return command_check(service) ?: list_check(cluster, &service->nodes) ?:
	       files_check(&service->at, &service->actions, nodes);
}

static int pair_check(const struct hb_cluster *cluster,
		      const struct hb_pair_section *pair)
{
	if (!pair->keys.n)
		return refuse(&pair->at,
			      "pair %s needs a Key; 'hbctl key generate FILE' makes one",
			      pair->name);
	return name_check(cluster, &pair->at, pair->nodes[0]) ?:
	       name_check(cluster, &pair->at, pair->nodes[1]);
}

static int bounds_check(const struct hb_node_section *node)
{
	struct hb_tuning tuning = hb_pair_tuning(node, node);
	const char *why = NULL;

	if (tuning.detect.val != HB_DETECT_ADAPTIVE)
		return 0;
	if (tuning.floor.val < tuning.interval.val)
		why = "Floor must be at least the Interval";
	else if (tuning.ceiling.val < tuning.floor.val)
		why = "Ceiling is below Floor, or below Interval x Multiplier";
	else if (tuning.ceiling.val > HB_CEILING_MAX_US)
		why = "Floor and Ceiling must be at most 255m";
	return why ? refuse(&node->at, "node %s: %s", node->name, why) : 0;
}

/* How many services run on all nodes */
static size_t services_common(const struct hb_cluster *cluster)
{
	size_t n = 0;

	for (size_t i = 0; i < cluster->n_services; i++)
		n += !cluster->services[i].nodes.text;
	return n;
}

static int count_check(const struct hb_node_section *node, size_t n)
{
	if (n <= HB_SERVICES_MAX)
		return 0;
	return refuse(&node->at,
		      "node %s has %zu services, but the limit is %u",
		      node->name, n, HB_SERVICES_MAX);
}

/* All names in the lists are those of nodes by now. */
static int services_count(const struct hb_cluster *cluster)
{
	size_t *own = hb_need(calloc(cluster->n_nodes + 1, sizeof(*own)));
	size_t common = services_common(cluster), i;
	int code = 0;

	hb_for_each(service, cluster->services, cluster->n_services)
		for (i = 0; i < service->nodes.n; i++)
			own[hb_cluster_find(cluster, service->nodes.v[i]) -
			    cluster->nodes]++;
	for (i = 0; !code && i < cluster->n_nodes; i++)
		code = count_check(&cluster->nodes[i], common + own[i]);
	free(own);
	return code;
}

static int colon_check(const struct hb_cluster *cluster,
		       const struct hb_node_section *node)
{
	const char *colon = strrchr(node->name, ':');

	if (!colon || !hb_cluster_service(cluster, colon + 1))
		return 0;
	return refuse(&node->at, "the name %s means a service on a node",
		      node->name);
}

/* The members of an engine need no section to have a router. */
static int router_check(const struct hb_cluster *cluster,
			const struct hb_router_section *router)
{
	if (!cluster->members.engine && list_check(cluster, &router->nodes))
		return HB_EXIT_USAGE;
	return colon_check(cluster, &router->node) ?:
	       hb_router_check(cluster, router);
}

static int roaming_check(const struct hb_cluster *cluster,
			 const struct hb_node_section *node)
{
	const struct hb_place *at = &node->addresses.v->at;
	const struct hb_node_section *other;

	if (!hb_node_roams(node))
		return 0;
	if (cluster->ring.val)
		return refuse(at,
			      "node %s needs a fixed Address, because its neighbours in the ring vote on it",
			      node->name);
	if (hb_is_monitor(cluster, node->name))
		return refuse(at,
			      "the monitor %s needs a fixed Address, at which its workers find it",
			      node->name);
	if (node->external.n)
		return refuse(at,
			      "node %s has Address=any, which needs no ExternalAddress",
			      node->name);
	for (size_t i = 0; i < node->watch.n; i++) {
		other = hb_cluster_find(cluster, node->watch.v[i]);
		if (other != node && hb_node_roams(other))
			return refuse(&node->at,
				      "node %s cannot watch %s, because both have Address=any",
				      node->name, other->name);
	}
	return 0;
}

static int node_check(const struct hb_cluster *cluster,
		      const struct hb_node_section *node,
		      const struct hb_clash *clash)
{
	/* The node of hb_routers_finish() has no line. */
	if (!node->addresses.n && node->at.line)
		return refuse(&node->at, "node %s needs an Address%s",
			      node->name, cluster->emptied.file ?
			      "; an empty Address= drops the earlier ones" :
			      "");
	return bounds_check(node) ?: colon_check(cluster, node) ?:
	       hb_site_check(node, clash) ?:
	       list_check(cluster, &node->watch) ?:
	       roaming_check(cluster, node);
}

int hb_cluster_check_unlisted(const struct hb_cluster *cluster)
{
	struct hb_node_section any = { "without a section", cluster->at };

	if (!cluster->members.engine)
		return 0;
	hb_node_inherit(cluster, &any);
	return bounds_check(&any) ?:
	       count_check(&any, services_common(cluster));
}

static int monitors_check(const struct hb_cluster *cluster)
{
	const struct hb_node_list *list = &cluster->monitors;
	enum hb_engine engine = cluster->members.engine;
	const struct hb_node_section *node;

	if (!hb_is_pool(cluster) && cluster->workers_roam.val)
		return refuse(&cluster->at,
			      "WorkerAddress needs Monitors; without an engine, write Address=any in the section of each worker");
	if (!hb_is_pool(cluster))
		return 0;
	if (engine != HB_ENGINE_SERF && engine != HB_ENGINE_ETCD)
		return refuse(&list->lines->at,
			      "Monitors needs Members=serf or Members=etcd; without an engine, name the monitors in Watch of each worker");
	if (cluster->ring.val)
		return refuse(&list->lines->at,
			      "a ring has no monitors; remove Watch or Monitors");
	if (!list->n)
		return refuse(&list->lines->at, "Monitors needs a name");
	for (size_t i = 0; i < list->n; i++) {
		node = hb_cluster_find(cluster, list->v[i]);
		if (!node)
			return refuse(&list->lines->at,
				      "the monitor '%s' needs a section [Node NAME] with its Address",
				      HB_TEXT(list->v[i]));
		if (node->watch.text)
			return refuse(&node->watch.lines->at,
				      "the monitor %s watches all members; remove its Watch",
				      node->name);
	}
	return 0;
}

static int common_check(const struct hb_cluster *cluster)
{
	bool only_routers = cluster->n_routers && cluster->n_nodes == 1 &&
			    !cluster->members.engine;

	if (!cluster->keys.n && !only_routers)
		return refuse(cluster->emptied.file ? &cluster->emptied :
						      &cluster->at,
			      "[Cluster] needs a Key; 'hbctl key generate FILE' makes one");
	if (monitors_check(cluster))
		return HB_EXIT_USAGE;
	if (cluster->members.engine && !cluster->ring.val &&
	    !hb_is_pool(cluster))
		return refuse(&cluster->at,
			      "Members needs a ring or monitors; add Watch=ring 8, or Monitors=NAME");
	if (cluster->endpoint_slices.val &&
	    cluster->members.engine != HB_ENGINE_KUBERNETES)
		return refuse(&cluster->at,
			      "EndpointSlices needs Members=kubernetes");
	if (cluster->ignore_pods &&
	    cluster->members.engine != HB_ENGINE_KUBERNETES)
		return refuse(&cluster->at,
			      "IgnorePods needs Members=kubernetes");
	if (!cluster->n_nodes && !cluster->members.engine)
		return refuse(&cluster->at,
			      "the file needs a section [Node NAME] for each node");
	return files_check(&cluster->at, &cluster->actions,
			   cluster->n_nodes - 1) ?:
	       (cluster->n_nodes ? 0 : hb_cluster_check_unlisted(cluster));
}

int hb_cluster_check(struct hb_cluster *cluster)
{
	const struct hb_clash clash = hb_site_clash(cluster);
	int code = common_check(cluster);
	size_t i;

	for (i = 0; !code && i < cluster->n_nodes; i++)
		code = node_check(cluster, &cluster->nodes[i], &clash);
	for (i = 0; !code && i < cluster->n_services; i++)
		code = service_check(cluster, &cluster->services[i]);
	for (i = 0; !code && i < cluster->n_groups; i++)
		code = list_check(cluster, &cluster->groups[i].nodes) ?:
		       list_check(cluster, &cluster->groups[i].holders);
	for (i = 0; !code && i < cluster->n_pairs; i++)
		code = pair_check(cluster, &cluster->pairs[i]);
	for (i = 0; !code && i < cluster->n_routers; i++)
		code = router_check(cluster, &cluster->routers[i]);
	return code ?: hb_sessions_check(cluster, NULL) ?:
	       services_count(cluster) ?: hb_groups_check(cluster) ?:
	       hb_strict_check(cluster);
}
