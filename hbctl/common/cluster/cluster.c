// SPDX-License-Identifier: GPL-2.0
/* Look things up in a cluster file that has been read. */
#include <ctype.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <netinet/in.h>

#include "base/array.h"
#include "cluster/cluster.h"

const char *hb_name_refuse(const char *name)
{
	size_t len = 0;

	while (isalnum((unsigned char)name[len]) ||
	       (name[len] && strchr("._-:@", name[len])))
		len++;
	if (name[len])
		return "can have letters, digits and ._-:@ in its name";
	return len > HB_NAME_MAX ? "has a name of more than 63 bytes" : NULL;
}

/* What the kernel would refuse on all nodes, perhaps not before they reboot */
const char *hb_address_refuse(const struct hb_addr *addr)
{
	in_addr_t first = addr->bytes[0];
	struct in6_addr v6;

	if (addr->len == 4)
		return !first || IN_MULTICAST(first << 24) ||
		       !memcmp(addr->bytes, "\xff\xff\xff\xff", 4) ?
		       "is not the address of a node" : NULL;
	memcpy(&v6, addr->bytes, sizeof(v6));
	if (IN6_IS_ADDR_UNSPECIFIED(&v6) || IN6_IS_ADDR_MULTICAST(&v6) ||
	    IN6_IS_ADDR_V4MAPPED(&v6))
		return "is not the address of a node";
	return IN6_IS_ADDR_LINKLOCAL(&v6) && !*addr->dev ?
	       "is link-local, and needs a device, as in fe80::1%eth0" : NULL;
}

int hb_name_order(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

char *hb_cluster_printf(struct hb_cluster *cluster, const char *fmt, ...)
{
	va_list args;
	char *text;

	va_start(args, fmt);
	text = hb_vprinted(fmt, args);
	va_end(args);
	*hb_append(cluster->strings, cluster->n_strings) = text;
	return text;
}

const struct hb_node_section *hb_cluster_find(const struct hb_cluster *cluster,
					      const char *name)
{
	const struct hb_named *named =
		hb_named_find(&cluster->names[HB_SECTION_NODE], name);

	return named ? &cluster->nodes[named->index] : NULL;
}

const struct hb_router_section *hb_router_find(const struct hb_cluster *cluster,
					       const char *name)
{
	const struct hb_named *named =
		hb_named_find(&cluster->names[HB_SECTION_ROUTER], name);

	return named ? &cluster->routers[named->index] : NULL;
}

struct hb_service_section *hb_cluster_service(const struct hb_cluster *cluster,
					      const char *name)
{
	const struct hb_name_table *names = &cluster->names[HB_SECTION_SERVICE];
	const struct hb_named *named = name ? hb_named_find(names, name) : NULL;

	return named ? &cluster->services[named->index] : NULL;
}

void hb_list_forget(struct hb_node_list *list)
{
	free(list->v);
	free(list->lines);
}

bool hb_list_names(const struct hb_node_list *list, const char *name)
{
	return !list->text ||
	       (list->n && bsearch(&name, list->v, list->n, sizeof(*list->v),
				   hb_name_order));
}

const struct hb_node_section *hb_list_node(const struct hb_cluster *cluster,
					   const struct hb_node_list *list,
					   size_t i)
{
	if (!list->text)
		return i < cluster->n_nodes ? &cluster->nodes[i] : NULL;
	return i < list->n ? hb_cluster_find(cluster, list->v[i]) : NULL;
}

bool hb_is_monitor(const struct hb_cluster *cluster, const char *name)
{
	return hb_is_pool(cluster) && hb_list_names(&cluster->monitors, name);
}

static void inherit(struct hb_value *own, const struct hb_value *common)
{
	if (!own->set)
		own->val = common->val;
}

void hb_node_inherit(const struct hb_cluster *cluster,
		     struct hb_node_section *node)
{
	const struct hb_node_options *common = &cluster->defaults;
	struct hb_node_options *own = &node->own;

	hb_tuning_use_profile(&own->tuning, own->profile);
	hb_for_each_tunable(t)
		inherit(hb_tuned(&own->tuning, t),
			hb_tuned(&common->tuning, t));
	inherit(&own->port, &common->port);
	inherit(&own->act_on_leave, &common->act_on_leave);
	inherit(&own->source_by_routing, &common->source_by_routing);
	inherit(&own->report_absent, &common->report_absent);
	inherit(&own->strict, &common->strict);
}

void hb_cluster_free(struct hb_cluster *cluster)
{
	size_t i;

	for (i = 0; i < cluster->n_nodes; i++) {
		hb_list_forget(&cluster->nodes[i].watch);
		free(cluster->nodes[i].actions.v);
	}
	for (i = 0; i < cluster->n_services; i++) {
		hb_list_forget(&cluster->services[i].nodes);
		free(cluster->services[i].actions.v);
	}
	for (i = 0; i < cluster->n_routers; i++) {
		hb_list_forget(&cluster->routers[i].nodes);
		free(cluster->routers[i].node.actions.v);
	}
	for (i = 0; i < cluster->n_groups; i++) {
		hb_list_forget(&cluster->groups[i].nodes);
		hb_list_forget(&cluster->groups[i].holders);
		free(cluster->groups[i].addresses.v);
	}
	for (i = 0; i < HB_SECTION_KINDS; i++)
		free(cluster->names[i].v);
	for (i = 0; i < cluster->n_parts; i++)
		free(cluster->parts[i].text);
	for (i = 0; i < cluster->n_strings; i++)
		free(cluster->strings[i]);
	hb_list_forget(&cluster->monitors);
	free(cluster->actions.v);
	free(cluster->nodes);
	free(cluster->services);
	free(cluster->groups);
	free(cluster->pairs);
	free(cluster->routers);
	free(cluster->seats);
	free(cluster->parts);
	free(cluster->strings);
	*cluster = (struct hb_cluster){ };
}
