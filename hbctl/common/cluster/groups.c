// SPDX-License-Identifier: GPL-2.0
/* The groups of the cluster file: their defaults and their limits. All members
 * must compute the same settings.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/slice.h"
#include "base/text.h"
#include "cluster/groups.h"

#define UNIT_CHARS \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_."

/* Documentation/measurements.rst has the measured times. */
static const __u64 fence_us[] = {
	[HB_FENCE_CGROUP] = 100000,
	[HB_FENCE_WATCHDOG] = 10000000,
	[HB_FENCE_REBOOT] = 1000000,
};

static int by_place(const void *va, const void *vb)
{
	const struct hb_node_section *const *a = va, *const *b = vb;

	return (*a > *b) - (*a < *b);
}

/* In the order of the file. Returns how many of @spec->n have found room. */
static size_t members_find(const struct hb_cluster *cluster,
			   const struct hb_node_list *list,
			   struct hb_group_spec *spec)
{
	size_t n;

	spec->n = list->text ? list->n : cluster->n_nodes;
	n = MIN(spec->n, HB_MEMBERS_MAX);
	for (size_t i = 0; i < n; i++)
		spec->member[i] = hb_list_node(cluster, list, i);
	qsort(spec->member, n, sizeof(struct hb_node_section *), by_place);
	return n;
}

/* By default, a lease survives as many lost heartbeats as the detector does. */
__u64 hb_lease_default_us(__u64 interval_us, __u64 multiplier)
{
	return MIN(MAX((multiplier + 2) * interval_us, HB_GROUP_TIME_MIN_US),
		   HB_GROUP_TIME_MAX_US);
}

/* A fence for pods can stop a whole cluster, so it must be asked for twice. */
bool hb_group_is_dry(const struct hb_group_section *group)
{
	return group->dry_run.set ? group->dry_run.val : !!group->move_pods;
}

/* Returns the longest interval. @spec->n can be too large. */
static __u64 spec_make(const struct hb_cluster *cluster,
		       const struct hb_group_section *group,
		       struct hb_group_spec *spec)
{
	__u64 longest = 0, lease = 0, *val = spec->val;
	const struct hb_tuning *its;

	*spec = (struct hb_group_spec){ .target = group->fence.target };
	snprintf(spec->name, sizeof(spec->name), "%s", group->name);
	for (size_t i = members_find(cluster, &group->nodes, spec); i--;) {
		its = &spec->member[i]->own.tuning;
		longest = MAX(longest, its->interval.val);
		lease = MAX(lease, hb_lease_default_us(its->interval.val,
						       its->multiplier.val));
	}
	spec->floats = hb_section_elects(group) ? group : NULL;
	hb_for_each_group_setting(s)
		if (spec->floats || !(s->flags & HB_OF_ADDRESSES))
			val[s->attr] = hb_group_value(group, s);
	if (!group->quorum.set)
		val[HB_A_GROUP_QUORUM] = spec->n / 2 + 1;
	if (!group->fence_time.val)
		val[HB_A_GROUP_FENCE_TIME_US] = fence_us[group->fence.method];
	/* The lease of a unit ends so much before that of its holder. */
	if (group->run)
		lease = MIN(lease + val[HB_A_GROUP_FENCE_TIME_US],
			    HB_GROUP_TIME_MAX_US);
	if (!group->lease_time.val)
		val[HB_A_GROUP_LEASE_TIME_US] = lease;
	val[HB_A_GROUP_DRY_RUN] = hb_group_is_dry(group);
	return longest;
}

static int spec_check(const struct hb_cluster *cluster,
		      const struct hb_group_section *group,
		      const struct hb_taken *taken)
{
	struct hb_group_spec spec;
	__u64 interval = spec_make(cluster, group, &spec);
	__u64 quorum = spec.val[HB_A_GROUP_QUORUM];
	enum hb_fence fence = spec.val[HB_A_GROUP_FENCE];

	if (*spec.name == '@')
		return hb_fail_at(&group->at, HB_EXIT_USAGE,
				  "only the groups of a ring begin with @");
	if (cluster->members.engine && !group->nodes.text)
		return hb_fail_at(&group->at, HB_EXIT_USAGE,
				  "group %s needs Nodes, because the members of the cluster change",
				  spec.name);
	if (spec.n < 2 || spec.n > HB_MEMBERS_MAX)
		return hb_fail_at(&group->at, HB_EXIT_USAGE,
				  "group %s needs 2 to %u nodes, but has %zu",
				  spec.name, HB_MEMBERS_MAX, spec.n);
	for (size_t i = 0; i < spec.n; i++)
		if (hb_node_roams(spec.member[i]))
			return hb_fail_at(&group->at, HB_EXIT_USAGE,
					  "group %s: node %s has Address=any, but a member needs a fixed address",
					  spec.name, spec.member[i]->name);
	if (quorum > spec.n || 2 * quorum <= spec.n)
		return hb_fail_at(&group->at, HB_EXIT_USAGE,
				  "group %s has %zu nodes, so Quorum must be %zu to %zu",
				  spec.name, spec.n, spec.n / 2 + 1, spec.n);
	if (group->run && hb_run_check(group, &spec, interval))
		return HB_EXIT_USAGE;
	if (fence && quorum == spec.n)
		return hb_fail_at(&group->at, HB_EXIT_USAGE,
				  "group %s: the quorum needs all %zu nodes, so nobody could take over; add a node, or omit Fence",
				  spec.name, spec.n);
	if (spec.val[HB_A_GROUP_LEASE_TIME_US] < 3 * interval)
		return hb_fail_at(&group->at, HB_EXIT_USAGE,
				  "group %s: LeaseTime must be at least 3 intervals, %s",
				  spec.name, HB_DURATION(3000 * interval));
	if (!fence && group->overrun.val)
		return hb_fail_at(&group->at, HB_EXIT_USAGE,
				  "group %s: Overrun needs a Fence", spec.name);
	if (fence == HB_FENCE_WATCHDOG &&
	    !hb_watchdog_seconds(spec.val[HB_A_GROUP_FENCE_TIME_US]))
		return hb_fail_at(&group->at, HB_EXIT_USAGE,
				  "group %s: a watchdog needs a FenceTime of at least 2.5s",
				  spec.name);
	return hb_floating_check(cluster, group, &spec, interval, taken);
}

static bool is_slice(const char *path)
{
	const char *name = basename(path);
	char *want = hb_slice_cgroup("", name);
	bool fits = !strcmp(path, want);

	free(want);
	return fits && !strcmp(strrchr(name, '.') ?: "", ".slice") &&
	       !name[strspn(name, UNIT_CHARS)] && !strstr(name, "--") &&
	       *name != '-' && !strstr(name, "-.slice");
}

static int group_refuse(const struct hb_group_section *group, const char *why)
{
	return hb_fail_at(&group->at, HB_EXIT_USAGE, "group %s: %s",
			  group->name, why);
}

static int patroni_check(const struct hb_group_section *group)
{
	if (!group->patroni && (group->leader_key || group->etcd))
		return group_refuse(group,
				    "LeaderKey and Etcd need Patroni, such as Patroni=patroni.service");
	if (!group->patroni)
		return 0;
	if (!group->leader_key)
		return group_refuse(group,
				    "Patroni needs its LeaderKey, such as /service/main/leader");
	if (group->fence.method != HB_FENCE_CGROUP ||
	    !is_slice(group->fence.target))
		return group_refuse(group,
				    "Patroni needs a slice, such as Fence=cgroup pg.slice; a-b.slice has the path a.slice/a-b.slice");
	if (group->name[strspn(group->name, UNIT_CHARS)] || *group->name == '.')
		return group_refuse(group,
				    "with Patroni, the name can have letters, digits and -_. only, and no dot at first");
	return 0;
}

/* The nodes know only the groups that have been checked. */
static bool has_moved_pods(const struct hb_cluster *cluster,
			   const struct hb_node_list *list)
{
	const struct hb_node_section *node;

	for (size_t i = 0; (node = hb_list_node(cluster, list, i)); i++)
		for (size_t k = 0; k < node->n_groups; k++)
			if (cluster->groups[node->groups[k]].move_pods)
				return true;
	return false;
}

/* A cgroup below it has only some of the pods, but all of them would move. */
static bool has_all_pods(const char *cgroup)
{
	const char *name = strstr(cgroup, "kubepods");

	return name &&
	       (!strcmp(name, "kubepods") || !strcmp(name, "kubepods.slice"));
}

static int pods_check(const struct hb_cluster *cluster,
		      const struct hb_group_section *group)
{
	if (!group->move_pods)
		return 0;
	if (cluster->members.engine != HB_ENGINE_KUBERNETES)
		return group_refuse(group, "MovePods needs Members=kubernetes");
	if (group->patroni)
		return group_refuse(group,
				    "MovePods and Patroni each need a group of their own");
	if (!group->fence.method)
		return group_refuse(group,
				    "MovePods needs a Fence, such as Fence=reboot");
	if (group->fence.method == HB_FENCE_CGROUP &&
	    !has_all_pods(group->fence.target))
		return group_refuse(group,
				    "MovePods needs the cgroup of all pods, such as Fence=cgroup kubepods.slice");
	if (!group->lease_time.set)
		return group_refuse(group,
				    "MovePods needs a LeaseTime, such as 10s, because a longer outage of the network fences every member");
	if (has_moved_pods(cluster, &group->nodes))
		return group_refuse(group,
				    "a node can be in only one group with MovePods");
	return 0;
}

/* The group @NAME: a node and its observers */
static void spec_around(const struct hb_cluster *cluster,
			const struct hb_node_section *v,
			struct hb_group_spec *spec)
{
	*spec = (struct hb_group_spec){ .subject = v, .target = "" };
	if (strlen(v->name) < HB_NAME_MAX)
		snprintf(spec->name, sizeof(spec->name), "@%s", v->name);
	else
		snprintf(spec->name, sizeof(spec->name), "@%llx",
			 hb_ring_hash(v->name));
	spec->n = hb_ring_around(cluster, v, spec->member);
	spec->val[HB_A_GROUP_QUORUM] = spec->n / 2 + 1;
}

size_t hb_groups_of(const struct hb_cluster *cluster,
		    const struct hb_node_section *self,
		    struct hb_group_spec *specs)
{
	const struct hb_node_section *near[HB_MEMBERS_MAX];
	size_t i, n = hb_ring_around(cluster, self, near);

	for (i = 0; i < n; i++)
		spec_around(cluster, near[i], &specs[i]);
	for (i = 0; i < self->n_groups && n < HB_GROUP_SPECS_MAX; i++)
		spec_make(cluster, &cluster->groups[self->groups[i]],
			  &specs[n++]);
	return n;
}

/* See HB_VIEWS_MAX in the netlink specification. */
static void members_tell(struct hb_cluster *cluster, unsigned int group)
{
	struct hb_node_section *node;
	struct hb_group_spec spec;
	size_t n = members_find(cluster, &cluster->groups[group].nodes, &spec);

	for (size_t i = 0; i < n; i++) {
		node = &cluster->nodes[spec.member[i] - cluster->nodes];
		node->views += 48 + (n + 7) / 8 * 2;
		node->ballots += hb_section_elects(&cluster->groups[group]);
		if (node->n_groups < HB_NODE_GROUPS)
			node->groups[node->n_groups++] = group;
	}
}

static int room_check(const struct hb_cluster *cluster,
		      const struct hb_node_section *v)
{
	size_t ring = cluster->ring.val, bytes = v->views;

	if (v->ballots)
		bytes += 4 + 48 * v->ballots;
	if (ring)
		bytes += (ring + 1) * (16 + (ring + 8) / 8 * 2);
	if (bytes <= HB_VIEWS_MAX)
		return 0;
	if (v->ballots > 3)
		return hb_fail_at(&v->at, HB_EXIT_USAGE,
				  "node %s is in more than three groups with an Address or Run, and no more fit into a heartbeat; put addresses that can move together into one group",
				  v->name);
	return hb_fail_at(&v->at, HB_EXIT_USAGE,
			  "node %s is in too many groups; they need %zu bytes of a heartbeat, but the limit is %u; see 'man hb.conf'",
			  v->name, bytes, HB_VIEWS_MAX);
}

static_assert((HB_NODE_GROUPS + 1) * 50 > HB_VIEWS_MAX,
	      "a node has room for all groups that fit into a heartbeat");

int hb_groups_check(struct hb_cluster *cluster)
{
	struct hb_name_table slices = { };
	struct hb_taken taken = { };
	int code = 0;
	size_t i;

	if (cluster->n_groups)
		taken = hb_floating_taken(cluster);
	for (i = 0; !code && i < cluster->n_groups; i++) {
		hb_run_default(cluster, &cluster->groups[i]);
		code = spec_check(cluster, &cluster->groups[i], &taken) ?:
		       hb_run_bind(cluster, &cluster->groups[i], &slices) ?:
		       patroni_check(&cluster->groups[i]) ?:
		       pods_check(cluster, &cluster->groups[i]);
		members_tell(cluster, i);
	}
	free(slices.v);
	for (i = 0; !code && cluster->n_groups && i < cluster->n_nodes; i++)
		code = room_check(cluster, &cluster->nodes[i]);
	return code;
}
