// SPDX-License-Identifier: GPL-2.0
/* Warn of fences and actions that harm a healthy application. Such a file is
 * valid, and so it still loads.
 */
#include <string.h>
#include <sys/param.h>

#include "cluster/groups.h"

bool hb_cgroups_overlap(const char *a, const char *b)
{
	size_t length = MIN(strlen(a), strlen(b));

	return length && !strncmp(a, b, length) &&
	       (a[length] == '/' || b[length] == '/' || a[length] == b[length]);
}

static const char *cgroup_of(const struct hb_group_section *group)
{
	return group->fence.method == HB_FENCE_CGROUP ? group->fence.target :
							"";
}

static bool overlap_doubt(const struct hb_cluster *cluster,
			  const struct hb_node_section *node)
{
	const struct hb_group_section *group, *other;

	for (size_t i = 0; i < node->n_groups; i++) {
		group = &cluster->groups[node->groups[i]];
		for (size_t k = 0; k < i; k++) {
			other = &cluster->groups[node->groups[k]];
			if (!hb_cgroups_overlap(cgroup_of(other),
						cgroup_of(group)))
				continue;
			hb_warn_at(&group->at,
				   HB_SHARED_FENCE "; give each its own",
				   other->name, group->name);
			return true;
		}
	}
	return false;
}

static const struct hb_action *abort_of(const struct hb_actions *actions)
{
	hb_for_each(action, actions->v, actions->n)
		if (action->kind == tcp_abort_kind)
			return action;
	return NULL;
}

static bool abort_doubt(const struct hb_cluster *cluster,
			const struct hb_node_section *node)
{
	const struct hb_action *action = abort_of(&node->actions) ?:
					 abort_of(&cluster->actions);
	const struct hb_group_section *group;

	for (size_t i = 0; action && i < node->n_groups; i++) {
		group = &cluster->groups[node->groups[i]];
		if (!group->patroni)
			continue;
		hb_warn_at(&action->at,
			   "tcp-abort also ends the replication of group %s after a short outage, which stops commits for seconds; remove it",
			   group->name);
		return true;
	}
	return false;
}

/* One mistake concerns each member, so each kind is told once. */
void hb_fences_doubt(const struct hb_cluster *cluster)
{
	bool overlap = false, aborts = false;

	hb_for_each_node(node, cluster) {
		overlap = overlap || overlap_doubt(cluster, node);
		aborts = aborts || abort_doubt(cluster, node);
	}
}
