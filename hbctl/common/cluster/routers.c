// SPDX-License-Identifier: GPL-2.0
/* The routers of the cluster file: their defaults, and what the kernel would
 * refuse of them
 */
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "cluster/settings.h"

#define refuse(at, ...)	hb_fail_at(at, HB_EXIT_USAGE, __VA_ARGS__)

static void host_add(struct hb_cluster *cluster)
{
	struct hb_node_section node = { .at = { cluster->file } };
	char name[HB_NAME_MAX + 1];

	hb_host_name(name);
	node.name = hb_cluster_printf(cluster, "%s", name);
	hb_node_inherit(cluster, &node);
	hb_named_add(&cluster->names[HB_SECTION_NODE], node.name);
	*hb_append(cluster->nodes, cluster->n_nodes) = node;
}

static void router_finish(struct hb_router_section *router)
{
	struct hb_node_options *own = &router->node.own;
	struct hb_value *value;

	hb_list_finish(&router->nodes);
	hb_for_each_tunable(t) {
		value = hb_tuned(&own->tuning, t);
		if (t->scope & HB_OF_ROUTER && !t->optional && !value->set)
			*value = (struct hb_value){
				hb_router_fallback(t), true
			};
	}
	own->port.val = own->tuning.multihop.val ? HB_BFD_MULTIHOP_PORT :
						   HB_BFD_PORT;
}

void hb_routers_finish(struct hb_cluster *cluster)
{
	hb_for_each_router(router, cluster)
		router_finish(router);
	if (cluster->n_routers && !cluster->n_nodes && !cluster->members.engine)
		host_add(cluster);
}

static int addresses_check(const struct hb_router_section *router)
{
	const struct hb_addrs *far = &router->node.addresses;
	const struct hb_addrs *local = &router->local;
	const char *name = router->node.name;

	if (!far->n)
		return refuse(&router->node.at, "router %s needs an Address",
			      name);
	if (local->n && local->n != far->n)
		return refuse(&local->v->at,
			      "router %s needs one LocalAddress for each Address, or none",
			      name);
	for (unsigned int i = 0; i < far->n; i++) {
		if (far->v[i].port)
			return refuse(&far->v[i].at,
				      "BFD has fixed ports, so omit the port; Multihop=yes means port %u",
				      HB_BFD_MULTIHOP_PORT);
		if (local->n && local->v[i].len != far->v[i].len)
			return refuse(&local->v[i].at,
				      "this is not of the same IP version as its Address, %s",
				      HB_ADDR(&far->v[i]));
		if (local->n && hb_addr_is_link_local(&local->v[i]) &&
		    !*local->v[i].dev && !*far->v[i].dev)
			return refuse(&local->v[i].at,
				      "this address is link-local, so its Address needs a device, as in %s%%eth0",
				      HB_ADDR(&far->v[i]));
		if (local->n && local->v[i].port)
			return refuse(&local->v[i].at,
				      "hb chooses the source port of BFD, so omit the port");
	}
	return 0;
}

static int settings_check(const struct hb_router_section *router)
{
	const struct hb_tuning *tuning = &router->node.own.tuning;
	const char *why = NULL;

	if (tuning->rx_interval.val &&
	    tuning->rx_interval.val < HB_INTERVAL_MIN_US)
		why = "RxInterval must be at least 100us";
	else if (tuning->bfd_auth.val && !router->keys.n)
		why = "Auth needs a Key, as in Key=1:/etc/hb/router.key";
	else if (!tuning->bfd_auth.val && router->keys.n)
		why = "a Key needs the type, as in Auth=meticulous-sha1";
	return why ? refuse(&router->node.at, "router %s: %s",
			    router->node.name, why) : 0;
}

/* A node that has the router but lacks the service, or NULL */
static const char *unserved(const struct hb_cluster *cluster,
			    const struct hb_router_section *router,
			    const struct hb_service_section *service)
{
	if (!service->nodes.text)
		return NULL;
	for (size_t i = 0; i < router->nodes.n; i++)
		if (!hb_list_names(&service->nodes, router->nodes.v[i]))
			return router->nodes.v[i];
	if (router->nodes.text)
		return NULL;
	/* The list of the service has only nodes, and each of them once. */
	if (service->nodes.n < cluster->n_nodes)
		hb_for_each_node(node, cluster)
			if (!hb_list_names(&service->nodes, node->name))
				return node->name;
	return cluster->members.engine ? "without a section" : NULL;
}

/* Without its service, a session would stay down for good. */
static int service_check(const struct hb_cluster *cluster,
			 const struct hb_router_section *router)
{
	const struct hb_service_section *service =
		hb_cluster_service(cluster, router->service);
	const char *node;

	if (!router->service)
		return 0;
	if (!service)
		return refuse(&router->node.at,
			      "router %s: the file has no [Service %s]",
			      router->node.name, HB_TEXT(router->service));
	node = unserved(cluster, router, service);
	return node ? refuse(&router->node.at,
			     "router %s: node %s does not run the service %s; give the router the same Nodes",
			     router->node.name, HB_TEXT(node),
			     router->service) : 0;
}

int hb_router_check(const struct hb_cluster *cluster,
		    const struct hb_router_section *router)
{
	if (hb_cluster_find(cluster, router->node.name))
		return refuse(&router->node.at,
			      "a node is called %s too; a router can have any name, so choose another",
			      router->node.name);
	return addresses_check(router) ?: settings_check(router) ?:
	       service_check(cluster, router);
}

struct session {
	const struct hb_node_section *router;
	const struct hb_addr *far, *local;
};

static int far_order(const struct session *a, const struct session *b)
{
	return (int)a->router->own.port.val - (int)b->router->own.port.val ?:
	       hb_addr_order(a->far, b->far) ?:
	       strcmp(a->far->dev, b->far->dev);
}

/* No local address fits each one, and it sorts first. */
static int session_order(const void *va, const void *vb)
{
	const struct session *a = va, *b = vb;

	return far_order(a, b) ?: hb_addr_order(a->local, b->local) ?:
	       (a->far > b->far) - (a->far < b->far);
}

/* Only the kernel knows whether a device makes a difference to none. */
int hb_sessions_check(const struct hb_cluster *cluster,
		      const struct hb_node_section *node)
{
	struct session *all = NULL;
	size_t n = 0, i;
	int code = 0;

	hb_for_each_router(router, cluster) {
		if (node ? !hb_list_names(&router->nodes, node->name) :
			   !!router->nodes.text)
			continue;
		for (i = 0; i < router->node.addresses.n; i++)
			*hb_append(all, n) = (struct session){
				&router->node, &router->node.addresses.v[i],
				&router->local.v[i],
			};
	}
	if (n)
		qsort(all, n, sizeof(*all), session_order);
	for (i = 1; !code && i < n; i++)
		if (!far_order(&all[i - 1], &all[i]) &&
		    (!all[i - 1].local->len ||
		     hb_addr_same(all[i - 1].local, all[i].local)))
			code = refuse(&all[i].far->at,
				      "this is an address of router %s too, and a router keeps only one session with a node",
				      all[i - 1].router->name);
	free(all);
	return code;
}
