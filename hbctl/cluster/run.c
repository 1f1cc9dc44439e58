// SPDX-License-Identifier: GPL-2.0
/* The settings of a group whose holder runs a unit */
#include <string.h>
#include <sys/param.h>

#include "base/text.h"
#include "cluster/groups.h"

static bool ends_with(const char *text, const char *end)
{
	return !strcmp(strrchr(text, '.') ?: "", end);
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
				       "Run needs the slice of its unit as the fence, such as Fence=cgroup app.slice, because the fence acts at each move, and must not reset the machine");
	if (!strcmp(cgroup, "system.slice") || !strcmp(cgroup, "user.slice"))
		return hb_group_refuse(group,
				       "Run needs a slice of its own, such as app.slice, because each move kills all processes in the fence");
	if (group->allow_split_brain.val)
		return hb_group_refuse(group,
				       "Run excludes AllowSplitBrain, because both nodes could then run the unit; add a third member, which needs only hb-witness");
	if (group->dry_run.val || group->address_dry_run.val)
		return hb_group_refuse(group,
				       "Run excludes DryRun and AddressDryRun, because the unit must not run without its fence and the real election");
	if (group->service)
		return hb_group_refuse(group,
				       "Run excludes Service, because hb follows the unit itself, and a standby has nothing up; give the unit a WatchdogSec instead");
	if (group->patroni)
		return hb_group_refuse(group,
				       "Run excludes Patroni, because etcd chooses the leader for Patroni");
	if (group->move_pods)
		return hb_group_refuse(group,
				       "Run excludes MovePods, because each member needs a lease for its pods");
	return 0;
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
