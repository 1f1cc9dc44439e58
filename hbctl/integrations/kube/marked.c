// SPDX-License-Identifier: GPL-2.0
/* The Nodes with hb's marks. In a quiet cluster there are none, so this watch
 * carries nothing, however large the cluster is.
 */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "integrations/kube/controller.h"

const struct kube_node *marked_find(const struct controller *ctrl,
				    const char *name)
{
	hb_for_each(node, ctrl->marked, ctrl->n_marked)
		if (!strcmp(node->name, name))
			return node;
	return NULL;
}

/* Otherwise each mark that proves wrong would make room for the next one. */
void marked_count(struct controller *ctrl, const struct kube_node *node)
{
	__u64 now_ms = clock_ms();
	size_t n = 0;

	if (!rule_is_recent(node->down_ms, now_ms))
		return;
	hb_for_each(old, ctrl->deaths, ctrl->n_deaths)
		if (!strcmp(old->name, node->name) &&
		    old->down_ms >= node->down_ms)
			return;
	hb_for_each(old, ctrl->deaths, ctrl->n_deaths)
		if (strcmp(old->name, node->name) != 0 &&
		    rule_is_recent(old->down_ms, now_ms))
			ctrl->deaths[n++] = *old;
	ctrl->deaths = hb_need(reallocarray(ctrl->deaths, n + 1,
					    sizeof(*node)));
	ctrl->deaths[n] = *node;
	ctrl->n_deaths = n + 1;
}

static void on_listed(void *data, struct kube_node *v, size_t n)
{
	struct controller *ctrl = data;

	free(ctrl->marked);
	ctrl->marked = NULL;
	ctrl->n_marked = 0;
	for (size_t i = 0; i < n; i++) {
		*hb_append(ctrl->marked, ctrl->n_marked) = v[i];
		marked_count(ctrl, &v[i]);
	}
	own_touch(ctrl);
	daemon_wake(ctrl->daemon);
}

static void on_changed(void *data, const struct kube_node *node, bool gone)
{
	struct controller *ctrl = data;
	struct kube_node *old = ctrl->marked;
	size_t n = ctrl->n_marked;

	ctrl->marked = NULL;
	ctrl->n_marked = 0;
	for (size_t i = 0; i < n; i++)
		if (strcmp(old[i].name, node->name) != 0)
			*hb_append(ctrl->marked, ctrl->n_marked) = old[i];
	free(old);
	if (!gone)
		*hb_append(ctrl->marked, ctrl->n_marked) = *node;
	marked_count(ctrl, node);
	if (!gone && !strcmp(node->name, ctrl->self))
		own_touch(ctrl);
	/* A writer must not go on with the pods of a node that is back. */
	for_each_remote(remote, ctrl) {
		if (strcmp(remote->name, node->name) != 0)
			continue;
		if (gone)
			job_stop(&remote->marks);
		if (remote->takeover.next &&
		    (gone || node->lease != remote->ended))
			job_stop(&remote->takeover);
	}
	daemon_wake(ctrl->daemon);
}

static void on_trouble(void *data, const char *why)
{
	struct controller *ctrl = data;

	snprintf(ctrl->trouble, sizeof(ctrl->trouble), "%s", why ?: "");
	daemon_wake(ctrl->daemon);
}

void marked_open(struct controller *ctrl)
{
	static const struct kube_watch_ops ops = {
		"labelSelector=" KUBE_DOWN "&", on_listed, on_changed,
		on_trouble,
	};

	ctrl->watch = (struct kube_watch){ &ctrl->kube, &ops, ctrl };
	kube_watch_start(&ctrl->watch);
}
