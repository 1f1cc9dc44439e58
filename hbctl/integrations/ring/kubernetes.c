// SPDX-License-Identifier: GPL-2.0
/* The Nodes of Kubernetes as members. The marks that hb-kube puts on a dead
 * Node are the news for those who do not observe it.
 */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "integrations/ring/engine.h"
#include "integrations/ring/identity.h"
#include "integrations/ring/kubernetes_slices.h"
#include "runtime/environment.h"

/**
 * struct follower - of the Nodes
 * @engine: the engine for which it works
 * @kube: the client
 * @watch: the watch of all Nodes
 * @slices: replaces it with EndpointSlices=yes
 * @name: what this machine is probably called there
 * @trouble: why the watch fails, or ""
 * @absent: no Node is this machine
 * @only_v6: its Node has no address of IPv4
 * @order: counts the news
 */
struct follower {
	struct engine *engine;
	struct kube kube;
	struct kube_watch watch;
	struct slices slices;
	char name[256], trouble[KUBE_WHY_SIZE];
	bool absent, only_v6;
	__u64 order;
};

static void trouble_tell(struct follower *f)
{
	char why[2 * HB_FMT_SIZE];

	snprintf(why, sizeof(why),
		 "Kubernetes has no Node with an InternalIP that is called %s%s; join the cluster, remove the label hb/ignore, or set HB_NAME",
		 HB_TEXT(f->name),
		 f->slices.kube ? "" : ", or has an address of this machine");
	if (*f->trouble)
		engine_trouble(f->engine, f->trouble);
	else
		engine_trouble(f->engine, f->absent ? why : NULL);
}

static void on_trouble(void *data, const char *why)
{
	struct follower *f = data;

	snprintf(f->trouble, sizeof(f->trouble), "%s", why ?: "");
	trouble_tell(f);
}

/* A Node without hb would count for each quorum, and never vote. */
static bool is_member(const struct kube_node *node)
{
	return *node->address && !node->ignored;
}

static bool has_only_v6(const struct kube_node *node)
{
	return strchr(node->address, ':');
}

/* Both ends of a pair must choose the same family, in whatever order their
 * Nodes list the addresses.
 */
static const char *address_of(const struct follower *f,
			      const struct kube_node *node)
{
	return f->only_v6 && *node->address6 ? node->address6 : node->address;
}

/* A kubelet can have another name than its machine. */
static const struct kube_node *self_among(const struct follower *f,
					  const struct kube_node *v, size_t n)
{
	const struct kube_node *found = NULL;
	struct ifaddrs *own;

	hb_for_each(node, v, n)
		if (is_member(node) && !strcmp(node->name, f->name))
			return node;
	if (environment_get("HB_NAME") || getifaddrs(&own))
		return NULL;
	/* The Node of a machine that had this address before can be left. */
	hb_for_each(node, v, n)
		if (is_member(node) && !node->missed &&
		    identity_is_own(own, node->address))
			found = node;
	freeifaddrs(own);
	return found;
}

/* The Node of a worker was deleted. Its kubelet makes it again, but starts only
 * with a lease, which needs the group. Returns whether this is such a worker.
 */
static bool worker_adopt(const struct follower *f)
{
	struct nodes *nodes = f->engine->nodes;
	const struct hb_cluster *cluster = nodes->cluster;
	const struct hb_node_section *self = hb_cluster_find(cluster, f->name);
	struct ifaddrs *own;
	struct hb_addr addr;

	if (!self && !environment_get("HB_NAME") && !getifaddrs(&own)) {
		hb_for_each_node(node, cluster)
			if (identity_is_own(own, HB_ADDR(node->addresses.v)))
				self = node;
		freeifaddrs(own);
	}
	hb_for_each(group, cluster->groups, cluster->n_groups) {
		if (!self || !group->move_pods ||
		    !hb_list_names(&group->nodes, self->name))
			continue;
		nodes_self(nodes, self->name);
		addr = self->addresses.v[0];
		*addr.dev = 0;
		nodes_member(nodes, self->name, HB_ADDR(&addr), HB_ROSTER_LEFT);
		return true;
	}
	return false;
}

static enum hb_roster_state state_of(const struct kube_node *node)
{
	return node->missed ? HB_ROSTER_SUSPECT : HB_ROSTER_UP;
}

static bool kubernetes_publish(struct engine *engine, const char *name,
			       enum hb_roster_state state)
{
	struct follower *f = engine->own;

	nodes_news(engine->nodes, name, hb_roster_states[state], ++f->order);
	daemon_wake(engine->daemon);
	return true;
}

/* Only a change counts, because an observer knows of unmarked deaths too. */
static void mark_take(struct follower *f, const struct kube_node *seen)
{
	struct node *node = nodes_find(f->engine->nodes, seen->name);
	bool marked = seen->mark != KUBE_UNMARKED;

	if (!node || node->marked == marked)
		return;
	node->marked = marked;
	kubernetes_publish(f->engine, seen->name,
			   marked ? HB_ROSTER_DOWN : HB_ROSTER_UP);
}

static void on_listed(void *data, struct kube_node *v, size_t n)
{
	struct follower *f = data;
	struct nodes *nodes = f->engine->nodes;
	const struct kube_node *self = self_among(f, v, n);
	struct report *reports = NULL;
	size_t count = 0;

	f->absent = !self;
	trouble_tell(f);
	if (!self && !nodes->complete && !worker_adopt(f))
		return;
	if (self) {
		nodes_self(nodes, self->name);
		f->only_v6 = has_only_v6(self);
	}
	hb_for_each(node, v, n)
		if (is_member(node))
			*hb_append(reports, count) =
				report_of(node->name, address_of(f, node),
					  state_of(node));
		else if (node->ignored && nodes_find(nodes, node->name))
			nodes_member(nodes, node->name, NULL, HB_ROSTER_LEFT);
	nodes_list(nodes, reports, count);
	nodes_miss(nodes, reports, count, true);
	free(reports);
	hb_for_each(node, v, n)
		mark_take(f, node);
	nodes->complete = true;
	engine_heard(f->engine);
}

static void relist(struct follower *f)
{
	if (f->slices.kube)
		slices_list(&f->slices);
	else
		kube_watch_list(&f->watch);
}

static void on_changed(void *data, const struct kube_node *node, bool gone)
{
	struct follower *f = data;
	struct nodes *nodes = f->engine->nodes;

	gone |= node->ignored;
	if (!nodes->complete) {
		if (!gone && self_among(f, node, 1))
			relist(f);
		return;
	}
	if (!strcmp(node->name, nodes->host)) {
		f->absent = gone;
		trouble_tell(f);
		if (!gone && *node->address &&
		    has_only_v6(node) != f->only_v6) {
			f->only_v6 = !f->only_v6;
			relist(f);
		}
	}
	/* A kubelet can report its address after it has made the Node. */
	if (gone)
		nodes_member(nodes, node->name, NULL, HB_ROSTER_LEFT);
	else if (*node->address)
		nodes_member(nodes, node->name, address_of(f, node),
			     state_of(node));
	mark_take(f, node);
	engine_heard(f->engine);
}

static void kubernetes_open(struct engine *engine, const char *place)
{
	static const struct kube_watch_ops ops = {
		"", on_listed, on_changed, on_trouble,
	};
	struct follower *f = engine->own;

	f->engine = engine;
	if (identity_name(f->name, sizeof(f->name))) {
		daemon_exit(engine->daemon, EXIT_FAILURE);
		return;
	}
	/* The kubelet does the same with the host name. */
	for (char *c = f->name; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	hb_for_each(node, engine->nodes->v, engine->nodes->n)
		node->marked = node->said.news == HB_ROSTER_DOWN;
	kube_init(&f->kube, engine->daemon->loop, place);
	if (engine->nodes->cluster->endpoint_slices.val) {
		f->slices = (struct slices){ &f->kube, &ops, f, f->name };
		slices_start(&f->slices);
		return;
	}
	f->watch = (struct kube_watch){ &f->kube, &ops, f };
	kube_watch_start(&f->watch);
}

const struct engine_ops kubernetes_engine = {
	"kubernetes", sizeof(struct follower), kubernetes_open, NULL,
	kubernetes_publish,
};
