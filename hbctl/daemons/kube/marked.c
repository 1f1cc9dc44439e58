// SPDX-License-Identifier: GPL-2.0
/* The Nodes with hb's marks. In a quiet cluster there are none, so this watch
 * carries nothing, however large the cluster is.
 */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "daemons/kube/bridge.h"

const struct kube_node *marked_find(const struct bridge *bridge,
				    const char *name)
{
	const struct kube_node *node;

	hb_for_each(node, bridge->marked, bridge->n_marked)
		if (!strcmp(node->name, name))
			return node;
	return NULL;
}

static void on_listed(void *data, struct kube_node *v, size_t n)
{
	struct bridge *bridge = data;

	free(bridge->marked);
	bridge->marked = NULL;
	bridge->n_marked = 0;
	for (size_t i = 0; i < n; i++)
		*hb_append(bridge->marked, bridge->n_marked) = v[i];
	own_touch(bridge);
	daemon_wake(bridge->daemon);
}

static void on_changed(void *data, const struct kube_node *node, bool gone)
{
	struct bridge *bridge = data;
	struct kube_node *old = bridge->marked;
	size_t n = bridge->n_marked;
	struct subject *subject;

	bridge->marked = NULL;
	bridge->n_marked = 0;
	for (size_t i = 0; i < n; i++)
		if (strcmp(old[i].name, node->name) != 0)
			*hb_append(bridge->marked, bridge->n_marked) = old[i];
	free(old);
	if (!gone)
		*hb_append(bridge->marked, bridge->n_marked) = *node;
	if (!gone && !strcmp(node->name, bridge->self))
		own_touch(bridge);
	/* A writer must not go on with the pods of a node that is back. */
	for_each_subject(subject, bridge)
		if (gone && !strcmp(subject->name, node->name))
			job_stop(&subject->marks);
	daemon_wake(bridge->daemon);
}

static void on_trouble(void *data, const char *why)
{
	struct bridge *bridge = data;

	snprintf(bridge->trouble, sizeof(bridge->trouble), "%s", why ?: "");
	daemon_wake(bridge->daemon);
}

void marked_open(struct bridge *bridge)
{
	static const struct kube_watch_ops ops = {
		"labelSelector=" KUBE_DOWN "&", on_listed, on_changed,
		on_trouble,
	};

	bridge->watch = (struct kube_watch){ &bridge->kube, &ops, bridge };
	kube_watch_start(&bridge->watch);
}
