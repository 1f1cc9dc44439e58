// SPDX-License-Identifier: GPL-2.0
/* Does each fence of this node kill only its own application, and could this
 * node get a lease? A witness needs no cgroup and no watchdog, and hb does not
 * know which members run the application. So a missing target counts if nobody
 * has a lease, or if this node is meant to lead.
 */
#include <limits.h>

#include "base/file.h"
#include "cli/health/groups.h"
#include "cli/health/symptom.h"
#include "cluster/groups.h"

bool hb_group_has_lease(const struct hb_forecast *f)
{
	for (int i = 0; i < f->n; i++)
		if (hb_uint(f->v[i].rec, HB_A_MEMBER_LEASE))
			return true;
	return false;
}

/* It has led before, or it is among Holders that leave a witness out. */
static bool is_meant_to_lead(const struct hb_forecast *f)
{
	bool has_witness = false;

	for (int i = 0; i < f->n; i++)
		has_witness |= !hb_uint(f->v[i].rec, HB_A_MEMBER_RANK);
	return hb_uint(f->group, HB_A_GROUP_LEASE) ||
	       (has_witness && hb_uint(f->v[f->self].rec, HB_A_MEMBER_RANK));
}

/* systemd makes a slice only when its first unit starts, so a standby can lack
 * it.
 */
static void cgroup_examine(struct hb_health *health,
			   const struct hb_forecast *f)
{
	const char *name = HB_ATTR(f->group, HB_A_GROUP_NAME);
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "/sys/fs/cgroup/%s",
		 hb_str(f->group, HB_A_GROUP_FENCE_TARGET));
	if (!hb_group_has_lease(f) && hb_file_is_missing(path))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_NO_FAILOVER, name,
			       "Correct Fence, or start the application in this cgroup. A witness stops warning when a member has a lease.",
			       "group %s: no member has a lease, and this node cannot get one, because there is no cgroup %s",
			       name,
			       HB_ATTR(f->group, HB_A_GROUP_FENCE_TARGET));
}

static void watchdog_examine(struct hb_health *health,
			     const struct hb_forecast *f)
{
	const char *name = HB_ATTR(f->group, HB_A_GROUP_NAME);

	if ((hb_group_has_lease(f) && !is_meant_to_lead(f)) ||
	    hb_uint(f->v[f->self].rec, HB_A_MEMBER_LEASE) ||
	    !hb_watchdog_is_missing(hb_str(f->group, HB_A_GROUP_FENCE_TARGET)))
		return;
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_NO_FAILOVER, name,
		       "Load its driver, or correct Fence. A witness stops warning when a member has a lease.",
		       "group %s: this node cannot get a lease, because there is no watchdog %s",
		       name, HB_ATTR(f->group, HB_A_GROUP_FENCE_TARGET));
}

static const char *cgroup_of(const struct hb_rec *group)
{
	return hb_uint(group, HB_A_GROUP_FENCE) == HB_FENCE_CGROUP ?
	       hb_str(group, HB_A_GROUP_FENCE_TARGET) : "";
}

static void overlap_check(const struct hb_rec *one, const struct hb_rec *other,
			  struct hb_symptoms *found)
{
	const char *name = HB_ATTR(other, HB_A_GROUP_NAME);

	if (hb_cgroups_overlap(cgroup_of(one), cgroup_of(other)))
		hb_symptoms_add(found, HB_WARNING, HB_PROBLEM_GROUP, name,
				"Give each group a cgroup of its own in Fence.",
				HB_SHARED_FENCE, HB_ATTR(one, HB_A_GROUP_NAME),
				name);
}

void hb_shared_fences_check(const struct hb_groups *groups,
			    struct hb_symptoms *found)
{
	struct hb_rec **earlier;

	hb_for_each(group, groups->list.v, groups->list.n)
		for (earlier = groups->list.v; earlier < group; earlier++)
			overlap_check(*earlier, *group, found);
}

void hb_fences_examine(struct hb_health *health)
{
	struct hb_forecast f;
	enum hb_fence fence;

	hb_shared_fences_check(health->groups, &health->found);
	hb_for_each(group, health->groups->list.v, health->groups->list.n) {
		if (!hb_group_fences(*group) || (*group)->tb[HB_A_GROUP_RUN])
			continue;
		hb_health_forecast(health, *group, &f);
		fence = hb_uint(*group, HB_A_GROUP_FENCE);
		if (f.self != HB_NO_MEMBER && fence == HB_FENCE_CGROUP)
			cgroup_examine(health, &f);
		else if (f.self != HB_NO_MEMBER && fence == HB_FENCE_WATCHDOG)
			watchdog_examine(health, &f);
	}
}
