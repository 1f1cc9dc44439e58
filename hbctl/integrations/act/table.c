// SPDX-License-Identifier: GPL-2.0
/* The nodes of the cluster file and their services, by name */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "integrations/act/act.h"

/* Each node begins with its name. */
static int compare(const void *a, const void *b)
{
	return strcmp(a, b);
}

struct node *table_find(const struct act *act, const char *name)
{
	struct node **found = tfind(name, &act->tree, compare);

	return found ? *found : NULL;
}

static void jobs_add(struct node *node, const struct hb_actions *actions)
{
	unsigned int i;

	for (i = 0; i < actions->n; i++)
		*hb_append(node->jobs, node->n_jobs) =
			(struct job){ &actions->v[i], node };
}

static struct node *node_add(struct act *act, struct node *after,
			     const struct hb_node_section *section,
			     const struct hb_service_section *service)
{
	struct node *node = hb_need(calloc(1, sizeof(*node)));
	struct node **link = after ? &after->next : &act->nodes;

	node->act = act;
	node->section = section;
	node->service = service;
	node->host = service ? after->host : node;
	snprintf(node->name, sizeof(node->name), service ? "%s:%s" : "%s",
		 section->name, service ? service->name : "");
	node->router = hb_router_find(&act->cluster, section->name);
	if (!service && !node->router)
		jobs_add(node, &act->cluster.actions);
	jobs_add(node, service ? &service->actions : &section->actions);
	hb_need(tsearch(node, &act->tree, compare));
	node->next = *link;
	*link = node;
	if (!node->next)
		act->last = node;
	return node;
}

/* With @all, also the services that name their nodes */
static struct node *host_add(struct act *act,
			     const struct hb_node_section *section, bool all)
{
	struct node *host = node_add(act, act->last, section, NULL);

	if (host->router)
		return host;
	hb_for_each(service, act->cluster.services, act->cluster.n_services)
		if (!service->nodes.text ||
		    (all && hb_list_names(&service->nodes, section->name)))
			node_add(act, host, section, service);
	return host;
}

struct node *table_add(struct act *act, const struct hb_node_section *section)
{
	return host_add(act, section, true);
}

void table_make(struct act *act)
{
	const struct hb_cluster *cluster = &act->cluster;
	struct node *host;
	size_t i;

	hb_for_each_node(section, cluster)
		host_add(act, section, false);
	hb_for_each(service, cluster->services, cluster->n_services) {
		for (i = 0; i < service->nodes.n; i++) {
			host = table_find(act, service->nodes.v[i]);
			if (host && !host->service)
				node_add(act, host, host->section, service);
		}
	}
}
