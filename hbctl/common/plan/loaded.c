// SPDX-License-Identifier: GPL-2.0
/* Describe what a daemon takes from the cluster file. A daemon that begins to
 * use another setting needs it here, or "hbctl apply --diff" misses its change.
 */
#include <limits.h>
#include <stdarg.h>
#include <stdlib.h>

#include "base/text.h"
#include "plan/loaded.h"

/* Sums do not depend on the order of the sections. */
struct hb_writer {
	FILE *fp;
	__u64 sum;
};

static __u64 mix(__u64 hash, const char *text, __u64 number)
{
	hash = (hash ^ hb_ring_hash(text ?: "")) * 0x9e3779b97f4a7c15 + number;
	return (hash ^ hash >> 29) * 0xbf58476d1ce4e5b9;
}

/* @place: the position of an action among those of its section */
static void __printf(3, 4) line_add(struct hb_writer *w, unsigned int place,
				    const char *fmt, ...)
{
	char *line, safe[2 * PATH_MAX];
	va_list args;

	va_start(args, fmt);
	line = hb_vprinted(fmt, args);
	va_end(args);
	fprintf(w->fp, "%s\n", hb_fmt_text(line, safe, sizeof(safe)));
	w->sum += mix(0, line, place);
	free(line);
}

static void actions_add(struct hb_writer *w, const char *kind, const char *name,
			const struct hb_actions *actions)
{
	char text[PATH_MAX];
	unsigned int i;

	for (i = 0; i < actions->n; i++) {
		hb_action_text(&actions->v[i], text, sizeof(text));
		line_add(w, i, "[%s%s] Action=%s", kind, name, text);
	}
}

static __u64 addresses_mix(__u64 hash, const struct hb_addrs *addrs)
{
	unsigned int i;

	for (i = 0; i < addrs->n; i++)
		hash = mix(hash, HB_ADDR(&addrs->v[i]), addrs->n);
	return hash;
}

static __u64 nodes_sum(const struct hb_cluster *cluster)
{
	__u64 hash, sum = mix(cluster->ring.val, NULL,
			      cluster->defaults.port.val);

	hb_for_each_node(node, cluster) {
		/* hb_ring_make() has added it. */
		if (!node->at.line)
			continue;
		hash = mix(0, node->name, node->own.port.val);
		hash = addresses_mix(hash, &node->addresses);
		hash = mix(hash, node->site, node->external_port.val);
		sum += addresses_mix(hash, &node->external);
		if (hb_is_monitor(cluster, node->name))
			sum += mix(0, node->name, 0);
	}
	return sum;
}

static __u64 service_add(struct hb_writer *w, const struct hb_cluster *cluster,
			 const struct hb_service_section *service)
{
	__u64 hash = mix(0, service->name, service->port.val);
	size_t i;

	if (service->act_on_leave.val != cluster->defaults.act_on_leave.val)
		line_add(w, 0, "[Service %s] ActOnLeave=%s", service->name,
			 service->act_on_leave.val ? "yes" : "no");
	actions_add(w, "Service ", service->name, &service->actions);
	for (i = 0; i < service->nodes.n; i++)
		hash = mix(hash, service->nodes.v[i], 0);
	return hash;
}

static __u64 router_add(struct hb_writer *w,
			const struct hb_node_section *router)
{
	if (router->own.act_on_leave.val)
		line_add(w, 0, "[Router %s] ActOnLeave=yes", router->name);
	actions_add(w, "Router ", router->name, &router->actions);
	return addresses_mix(mix(0, router->name, 0), &router->addresses);
}

static void rules_add(struct hb_writer *w, const struct hb_cluster *cluster)
{
	if (cluster->dry_run.val)
		line_add(w, 0, "[Cluster] DryRun=yes");
	if (cluster->action_limit.val != HB_ACTION_LIMIT)
		line_add(w, 0, "[Cluster] ActionLimit=%llu",
			 cluster->action_limit.val);
}

static void leave_add(struct hb_writer *w, const struct hb_cluster *cluster,
		      const struct hb_node_section *node)
{
	__u64 on_leave = cluster->defaults.act_on_leave.val;

	if (!node && on_leave)
		line_add(w, 0, "[Cluster] ActOnLeave=yes");
	if (node && node->own.act_on_leave.val != on_leave)
		line_add(w, 0, "[Node %s] ActOnLeave=%s", node->name,
			 on_leave ? "no" : "yes");
}

__u64 hb_act_settings(struct hb_writer *w, const struct hb_cluster *cluster)
{
	__u64 sum = mix(!cluster->n_groups, NULL, cluster->members.engine);

	rules_add(w, cluster);
	if (cluster->workers_roam.val)
		line_add(w, 0, "[Cluster] WorkerAddress=any");
	leave_add(w, cluster, NULL);
	actions_add(w, "Cluster", "", &cluster->actions);
	hb_for_each_node(node, cluster) {
		leave_add(w, cluster, node);
		actions_add(w, "Node ", node->name, &node->actions);
	}
	hb_for_each(service, cluster->services, cluster->n_services)
		sum += service_add(w, cluster, service);
	for (size_t i = 0; i < cluster->n_routers; i++)
		sum += router_add(w, &cluster->routers[i].node);
	return sum + nodes_sum(cluster);
}

#define ENGINE_NAME(name, place)	#name,

static void ring_add(struct hb_writer *w, const struct hb_cluster *cluster)
{
	static const char *const engines[] = {
		[HB_ENGINE_FILE] = NULL, HB_ENGINES(ENGINE_NAME)
	};

	if (cluster->members.engine)
		line_add(w, 0, "[Cluster] Members=%s %s",
			 engines[cluster->members.engine],
			 cluster->members.place);
	if (cluster->endpoint_slices.val)
		line_add(w, 0, "[Cluster] EndpointSlices=yes");
}

__u64 hb_ring_settings(struct hb_writer *w, const struct hb_cluster *cluster)
{
	ring_add(w, cluster);
	return nodes_sum(cluster);
}

/* hb-kube finds its group by the members. The kernel tells it all else. */
__u64 hb_kube_settings(struct hb_writer *w, const struct hb_cluster *cluster)
{
	__u64 sum = 0;

	ring_add(w, cluster);
	rules_add(w, cluster);
	if (cluster->ignore_pods)
		line_add(w, 0, "[Cluster] IgnorePods=%s", cluster->ignore_pods);
	leave_add(w, cluster, NULL);
	hb_for_each_node(node, cluster)
		leave_add(w, cluster, node);
	hb_for_each(group, cluster->groups, cluster->n_groups) {
		if (!group->move_pods)
			continue;
		line_add(w, 0, "[Group %s] MovePods=%s", group->name,
			 group->move_pods);
		for (size_t i = 0; i < group->nodes.n; i++)
			sum += mix(mix(0, group->name, 0),
				   group->nodes.v[i], 0);
	}
	return sum;
}

struct hb_loaded hb_loaded_make(const struct hb_cluster *cluster,
				hb_settings_fn *settings)
{
	struct hb_loaded loaded = { };
	size_t size;
	struct hb_writer w = { hb_need(open_memstream(&loaded.text, &size)) };

	line_add(&w, 0, HB_LOADED_NODES "%016llx", settings(&w, cluster));
	fclose(w.fp);
	hb_need(loaded.text);
	snprintf(loaded.digest, sizeof(loaded.digest), "%016llx", w.sum);
	return loaded;
}
