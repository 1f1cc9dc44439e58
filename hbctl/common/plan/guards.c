// SPDX-License-Identifier: GPL-2.0
/* The guards of this node, from the cluster file to systemd's generator
 *
 * A new guard comes before the kernel has its group, so that no moment is
 * without it. A guard changes or goes only afterwards, because the unit may run
 * under the old group until then. A node that leaves the Holders keeps its
 * guard, because its unit may be enabled.
 */
#include <stdlib.h>
#include <string.h>

#include "base/systemctl.h"
#include "base/text.h"
#include "plan/daemons.h"
#include "plan/guards.h"
#include "state/peers.h"
#include "state/runs.h"

#define for_each_group(group, plan) \
	hb_for_each(group, (plan)->spec->groups, (plan)->spec->n_groups)

/* The unit of a group that has this node among its Holders, or NULL */
static const char *unit_of(const struct hb_plan *plan,
			   const struct hb_group_spec *group)
{
	for (size_t i = 0; i < group->n; i++)
		if (group->member[i] == plan->spec->self &&
		    hb_group_rank(group, i))
			return group->floats->run;
	return NULL;
}

static bool is_running(const struct hb_present *now)
{
	hb_for_each(peer, now->peers.v, now->peers.n)
		if (hb_uint(*peer, HB_A_PEER_ENABLED) && !hb_peer_is_bfd(*peer))
			return true;
	return false;
}

/* Whether a node that runs gets a unit that hb does not manage yet */
static bool is_new(const struct hb_present *now, const char *unit)
{
	const struct hb_rec *group, *self = NULL;

	group = hb_list_find(&now->groups.list, HB_A_GROUP_RUN, unit);
	if (group)
		self = hb_member_find(&now->groups.members,
				      hb_str(group, HB_A_GROUP_NAME),
				      hb_str(now->node.v[0], HB_A_NODE_NAME));
	return is_running(now) && !hb_guard_is_stored(unit) &&
	       !(self && hb_uint(self, HB_A_MEMBER_RANK));
}

int hb_guards_check(const struct hb_plan *plan)
{
	const char *unit;

	for_each_group(group, plan) {
		unit = unit_of(plan, group);
		if (unit && hb_units_are_usable() && is_new(plan->now, unit) &&
		    (hb_unit_is_active(unit) || hb_unit_is_changing(unit)))
			return hb_fail_at(&group->floats->at, HB_EXIT_KERNEL,
					  "group %s: %s is active, but only the holder may run it; first run 'systemctl stop %s' on all Holders",
					  group->name, HB_TEXT(unit),
					  HB_TEXT(unit));
	}
	return 0;
}

/* The others need the vote of a node that starts, so only a new Run fails.
 * Returns an exit code.
 */
static int guard_store(const struct hb_plan *plan,
		       const struct hb_group_spec *group, bool *changed)
{
	const char *unit = group->floats->run;
	int err = hb_guard_store(unit, hb_run_slice(group->floats));
	char why[3 * HB_FMT_SIZE];

	*changed |= !err;
	if (!err)
		return 0;
	snprintf(why, sizeof(why),
		 "cannot store the guard of %s in " HB_GUARDS_FOLDER ": %s",
		 HB_TEXT(unit), strerror(err));
	if (is_new(plan->now, unit))
		return hb_fail(HB_EXIT_KERNEL, "%s", why);
	hb_warn("%s", why);
	return 0;
}

static int systemd_reload(void)
{
	return hb_systemctl("daemon-reload", NULL);
}

int hb_guards_send(struct hb_conn *conn, const struct hb_plan *plan,
		   unsigned int flags)
{
	bool added[HB_GROUP_SPECS_MAX] = { }, any = false;
	const struct hb_group_spec *groups = plan->spec->groups;
	size_t n = hb_units_are_usable() ? plan->spec->n_groups : 0;
	const char *unit;
	int code = 0;

	for (size_t i = 0; !code && i < n; i++) {
		unit = unit_of(plan, &groups[i]);
		if (unit && !hb_guard_is_stored(unit))
			code = guard_store(plan, &groups[i], &added[i]);
		any |= added[i];
	}
	if (!code && any && systemd_reload() && is_running(plan->now))
		code = HB_EXIT_KERNEL;
	code = code ?: hb_plan_send(conn, plan, flags);
	if (!code || !any)
		return code;
	for (size_t i = 0; i < n; i++)
		if (added[i])
			hb_guard_remove(groups[i].floats->run);
	systemd_reload();
	return code;
}

static bool names_unit(const struct hb_cluster *cluster, const char *unit)
{
	hb_for_each(group, cluster->groups, cluster->n_groups)
		if (group->run && !strcmp(group->run, unit))
			return true;
	return false;
}

static int guard_lift(const char *unit, bool *changed)
{
	const char *starter = HB_FMT(hb_run_starter, unit);
	int err = hb_guard_remove(unit);

	if (err)
		return hb_fail(HB_EXIT_KERNEL,
			       "cannot remove the guard of %s from "
			       HB_GUARDS_FOLDER ": %s", HB_TEXT(unit),
			       strerror(err));
	*changed = true;
	printf("- guard of %s\n", HB_TEXT(unit));
	if (starter)
		hb_warn("hb no longer guards %s, and %s is enabled, so it starts at the next boot; disable it on all nodes but one",
			HB_TEXT(unit), HB_TEXT(starter));
	return 0;
}

static int guards_lift(const struct hb_cluster *cluster, bool *changed)
{
	glob_t had = hb_guards_list();
	int code = 0;

	for (size_t i = 0; !code && i < had.gl_pathc; i++)
		if (!names_unit(cluster, had.gl_pathv[i]))
			code = guard_lift(had.gl_pathv[i], changed);
	globfree(&had);
	return code;
}

/* hb.service must not fail here, because the kernel has taken the file. */
int hb_guards_apply(const struct hb_plan *plan,
		    const struct hb_cluster *cluster, bool whole)
{
	bool changed = false;
	const char *unit;
	int code = 0;

	if (!hb_units_are_usable() || plan->spec->early)
		return 0;
	for_each_group(group, plan) {
		unit = unit_of(plan, group);
		if (!unit)
			continue;
		if (!hb_guard_has_slice(unit, hb_run_slice(group->floats)))
			code = guard_store(plan, group, &changed) ?: code;
		else
			changed |= !hb_guard_is_loaded(unit);
	}
	if (whole)
		code = guards_lift(cluster, &changed) ?: code;
	if (changed)
		code = systemd_reload() ?: code;
	return getenv("INVOCATION_ID") ? 0 : code;
}
