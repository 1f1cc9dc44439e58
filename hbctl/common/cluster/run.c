// SPDX-License-Identifier: GPL-2.0
/* The settings of a group whose holder runs a unit */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/slice.h"
#include "base/text.h"
#include "cluster/groups.h"

static bool ends_with(const char *text, const char *end)
{
	return !strcmp(strrchr(text, '.') ?: "", end);
}

/* A dash would put the slice into another one. */
static const char *slice_text(const char *group, char *buf, size_t size)
{
	snprintf(buf, size, "hb_%s.slice", group);
	for (char *at = buf; *at; at++)
		if (!isalnum((unsigned char)*at) && *at != '.')
			*at = '_';
	return buf;
}

void hb_run_default(struct hb_cluster *cluster, struct hb_group_section *group)
{
	const char *slice = HB_FMT(slice_text, group->name);

	if (!group->run || group->fence.method)
		return;
	group->fence.method = HB_FENCE_CGROUP;
	group->fence.target = hb_cluster_printf(cluster, "%s", slice);
}

/* The name decides, so that the output of "hbctl config" means the same. */
const char *hb_run_slice(const struct hb_group_section *group)
{
	const char *slice = basename(group->fence.target);

	return strcmp(slice, HB_FMT(slice_text, group->name)) != 0 ? "" : slice;
}

/* systemd itself may run in a cgroup, whose path then stands in front. */
static int place_check(const struct hb_group_section *group)
{
	const char *path = group->fence.target;
	char *want = hb_slice_cgroup("", basename(path));
	const char *end = path + strlen(path) - MIN(strlen(path), strlen(want));
	int code = 0;

	if (strcmp(end, want) != 0 || (end > path && end[-1] != '/'))
		code = hb_fail_at(&group->at, HB_EXIT_USAGE,
				  "group %s: because of its dash, systemd gives this slice the cgroup %s; write that, or omit Fence",
				  group->name, HB_TEXT(want));
	free(want);
	return code;
}

static int settings_check(const struct hb_group_section *group)
{
	const char *cgroup = group->fence.target;

	if (!ends_with(group->run, ".service"))
		return hb_group_refuse(group,
				       "Run needs a service, such as Run=app.service");
	if (group->fence.method != HB_FENCE_CGROUP ||
	    !ends_with(cgroup, ".slice"))
		return hb_group_refuse(group,
				       "with Run, omit Fence, or name the slice of the unit, as in Fence=cgroup app.slice, because the fence acts at each move, and must not reset the machine");
	if (!strcmp(cgroup, "system.slice") || !strcmp(cgroup, "user.slice"))
		return hb_group_refuse(group,
				       "Run needs a slice of its own, such as app.slice, because each move kills all processes in the fence");
	if (group->allow_split_brain.val)
		return hb_group_refuse(group,
				       "Run excludes AllowSplitBrain, because both nodes could then run the unit; add a third member, which needs only hb-witness");
	if (group->dry_run.val || group->address_dry_run.val)
		return hb_group_refuse(group,
				       "Run excludes DryRun and AddressDryRun, because the unit must not run without its fence and the real election");
	if (group->service_optional.val)
		return hb_group_refuse(group,
				       "Run excludes ServiceOptional, because the unit always stays if no other node can take over");
	if (group->patroni)
		return hb_group_refuse(group,
				       "Run excludes Patroni, because etcd chooses the leader for Patroni");
	if (group->move_pods)
		return hb_group_refuse(group,
				       "Run excludes MovePods, because each member needs a lease for its pods");
	return place_check(group);
}

int hb_run_check(const struct hb_group_section *group,
		 const struct hb_group_spec *spec, __u64 interval_us)
{
	__u64 lease_us = MIN(spec->val[HB_A_GROUP_LEASE_TIME_US],
			     HB_ADDRESS_LEASE_MAX_US);
	__u64 needed_us = spec->val[HB_A_GROUP_FENCE_TIME_US] + 3 * interval_us;

	if (settings_check(group))
		return HB_EXIT_USAGE;
	if (spec->n == 2)
		return hb_group_refuse(group,
				       "two nodes have no quorum, so nobody could take the unit over; add a third member, which needs only hb-witness");
	if (lease_us < needed_us)
		return hb_fail_at(&group->at, HB_EXIT_USAGE,
				  "group %s: with Run, LeaseTime must cover FenceTime and 3 intervals, which are %s, and at most 5s of it count",
				  group->name, HB_DURATION(1000 * needed_us));
	return 0;
}

static int service_bind(struct hb_service_section *service,
			struct hb_group_section *group)
{
	if (!service->check)
		return hb_group_refuse(group,
				       "with Run, the Service needs a Check, because hb follows the unit itself");
	if (service->unit)
		return hb_group_refuse(group,
				       "with Run, the Service needs no Unit, because hb follows the unit itself");
	if (service->run)
		return hb_group_refuse(group,
				       "another group with Run has this Service already");
	service->run = group->run;
	group->service = NULL;
	return 0;
}

/* Names that differ only in their signs have the same default. */
static int slice_check(const struct hb_cluster *cluster,
		       const struct hb_group_section *group,
		       struct hb_name_table *slices)
{
	const char *slice = group->fence.target;
	const struct hb_named *other = hb_named_find(slices, slice);

	if (other)
		return hb_fail_at(&group->at, HB_EXIT_USAGE,
				  HB_SHARED_FENCE "; rename a group",
				  cluster->groups[other->index].name,
				  group->name);
	if (*hb_run_slice(group))
		hb_named_add(slices, slice)->index = group - cluster->groups;
	return 0;
}

int hb_run_bind(struct hb_cluster *cluster, struct hb_group_section *group,
		struct hb_name_table *slices)
{
	struct hb_service_section *service =
		hb_cluster_service(cluster, group->service);

	if (!group->run)
		return 0;
	if (service && service_bind(service, group))
		return HB_EXIT_USAGE;
	return slice_check(cluster, group, slices);
}
