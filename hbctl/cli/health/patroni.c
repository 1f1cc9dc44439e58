// SPDX-License-Identifier: GPL-2.0
/* A failover needs hb-etcd, etcd, the right key, equal names, the database in
 * the slice, and a lease. Each of these can be missing while all looks well.
 */
#include <limits.h>
#include <stdarg.h>
#include <string.h>
#include <unistd.h>

#include "cli/health/patroni.h"

void hb_patroni_say(const struct hb_patroni_exam *exam, enum hb_level level,
		    const char *how, const char *fmt, ...)
{
	const char *name = HB_TEXT(exam->group);
	char what[3 * HB_FMT_SIZE];
	va_list args;

	va_start(args, fmt);
	vsnprintf(what, sizeof(what), fmt, args);
	va_end(args);
	hb_symptoms_add(exam->found, level, HB_PROBLEM_PATRONI, name, how,
			"Group %s: %s", name, what);
}

#define problem(...)	hb_patroni_problem(__VA_ARGS__)
#define note(...)	hb_patroni_note(__VA_ARGS__)

/* Only the kernel knows whether the fence is armed. Disarming it needs hb-etcd
 * and a change in etcd.
 */
static void fence_check(const struct hb_patroni_exam *exam,
			const struct hb_group *group,
			const struct hb_etcd_status *is)
{
	enum hb_lease_state state = hb_group_lease_state_id(group);
	const char *why = !is->runs ? "hb-etcd does not run" :
			  !is->etcd ? "etcd does not answer" :
			  is->refuses ? "etcd refuses changes" : NULL;

	if (!why || !hb_group_fence_acts(group))
		return;
	if (state == HB_LEASE_STATE_VALID)
		hb_symptoms_add(exam->found, HB_WARNING, HB_PROBLEM_NO_FAILOVER,
				HB_TEXT(exam->group),
				"Repair that first. 'man hb-etcd' says how to switch the fence off without etcd.",
				"Group %s: the fence is still armed, and cannot be disarmed, because %s",
				HB_TEXT(exam->group), why);
	else if (state == HB_LEASE_STATE_EXPIRED)
		hb_symptoms_add(exam->found, HB_WARNING, HB_PROBLEM_NO_FAILOVER,
				HB_TEXT(exam->group),
				"hb-etcd lifts the fence when it has asked etcd who leads.",
				"Group %s: the fence has acted, and still keeps the application from starting, because %s",
				HB_TEXT(exam->group), why);
}

/* Returns whether the later links can be judged. */
static bool etcd_check(const struct hb_patroni_exam *exam,
		       const struct hb_etcd_status *is)
{
	if (!is->runs)
		problem(exam,
			"See \"journalctl -u 'hb-etcd@*'\", then run 'hbctl patroni setup'.",
			"hb-etcd does not run, so this node has no fast failover");
	else if (!is->etcd)
		problem(exam,
			"\"journalctl -u 'hb-etcd@*'\" says why. Check Etcd=, TLS and the password.",
			"etcd does not answer hb-etcd");
	else if (!is->patroni)
		problem(exam,
			"LeaderKey is /NAMESPACE/SCOPE/leader, and with Citus /NAMESPACE/SCOPE/GROUP/leader. Patroni must use etcd3, and hb-etcd must be allowed to read the keys beside it.",
			"hb-etcd finds no Patroni at the key %s", is->key);
	return is->runs && is->etcd && is->patroni;
}

static void names_check(const struct hb_patroni_exam *exam,
			const struct hb_etcd_status *is)
{
	const char *how = "Give each Patroni the name of its node in hb.";

	if (!is->listed)
		problem(exam, how,
			"no running Patroni has the name of this node");
	if (*is->stranger)
		note(exam, how,
		     "Patroni's member %s is not in the group, so it would lead without a fence",
		     is->stranger);
}

static void obstacle_add(const struct hb_patroni_exam *exam,
			 const struct hb_group *group,
			 const struct hb_etcd_status *is)
{
	bool foreign = exam->self && strcmp(exam->self, is->leader) != 0;

	if (is->restored)
		problem(exam,
			"Write any key in etcd until its revision is higher. 'man hb-etcd' has another way for a large gap.",
			"the leader %s holds no lease, because etcd was restored or replaced; raise the revision of etcd above %llu",
			is->leader, (__u64)hb_group_lease(group));
	else if (foreign)
		note(exam, "That is normal until the leader is set up too.",
		     "the leader %s holds no lease", is->leader);
	else
		problem(exam, *is->obstacle ?
			"The lease returns by itself when that has changed." :
			"Run 'hbctl doctor' on the leader.",
			"the leader %s holds no lease%s%s", is->leader,
			*is->obstacle ? ": " : "", is->obstacle);
}

/* The check of groups already tells of a change. */
static void lease_check(const struct hb_patroni_exam *exam,
			const struct hb_group *group,
			const struct hb_etcd_status *is)
{
	const struct hb_member *leader;

	leader = hb_group_find_member(group, is->leader);
	if (is->paused)
		problem(exam, "'patronictl resume' ends the pause.",
			"Patroni is paused, so there is no fence and no failover");
	else if (!*is->leader)
		problem(exam, "See 'patronictl list'.",
			"Patroni has no leader");
	else if (!leader)
		problem(exam, "Add its node to Nodes=, under this name.",
			"the leader %s is not in the group, so it has no fence",
			is->leader);
	else if (!hb_member_lease(leader) && !hb_group_changing(group))
		obstacle_add(exam, group, is);
	if (!hb_group_fence_acts(group))
		note(exam, "Give the group a Fence, and no DryRun.",
		     "the fence only reports, so there is no fast failover");
	if (!is->synchronous)
		note(exam, "Set synchronous_mode in Patroni.",
		     "a failover can lose acknowledged writes");
}

bool hb_patroni_is_set_up(const char *group)
{
	char unit[HB_FMT_SIZE], path[PATH_MAX];

	snprintf(unit, sizeof(unit), HB_ETCD_UNIT, group);
	snprintf(path, sizeof(path), HB_PATRONI_DROP_IN, unit);
	return !access(path, F_OK);
}

/* A set-up by hand has this file instead of the drop-in. */
static bool has_environment(const char *group)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "/etc/hb/etcd-%s.env", group);
	return !access(path, F_OK);
}

static void unfit_add(const struct hb_patroni_exam *exam,
		      const struct hb_group *group,
		      const struct hb_etcd_status *is)
{
	const struct hb_member *leader;

	leader = hb_group_find_member(group, is->leader);
	problem(exam, "Repair that program on this node.",
		"this replica could not take over: %s", is->unfit);
	if (is->unmarked)
		problem(exam, "Give it Patroni's rights in etcd.",
			"hb-etcd cannot tell that to the primary");
	if (leader && hb_member_lease(leader) && hb_group_fence_acts(group))
		problem(exam,
			"That is right if another replica could take over. Otherwise the primary has not read the mark; see 'man hb-etcd'.",
			"the fence of %s is still armed", is->leader);
}

static void chain_check(const struct hb_patroni_exam *exam,
			const struct hb_group *group,
			const struct hb_etcd_status *is)
{
	if (*is->survival)
		hb_patroni_say(exam, HB_CRITICAL,
			       "Another node may be the primary too. Unless you are sure that none is, run 'pg_ctl stop -m immediate' here.",
			       "PostgreSQL may run on after the fence: %s",
			       is->survival);
	if (!etcd_check(exam, is))
		return;
	names_check(exam, is);
	if (!is->database)
		problem(exam,
			"After a start by hand, run 'patronictl restart' for this member. Otherwise run 'hbctl patroni setup' while this node is a replica and not paused.",
			"PostgreSQL does not run in the cgroup of the fence");
	if (*is->unfit)
		unfit_add(exam, group, is);
	lease_check(exam, group, is);
}

static void group_check(struct hb_conn *conn,
			const struct hb_patroni_exam *exam)
{
	struct hb_etcd_status is;
	struct hb_group *group;
	bool patroni;

	hb_etcd_status_read(exam->group, &is);
	patroni = is.patroni || hb_patroni_is_set_up(exam->group);
	if ((!patroni && !is.runs && !has_environment(exam->group)) ||
	    hb_get_group(conn, exam->group, &group))
		return;
	fence_check(exam, group, &is);
	if (patroni)
		chain_check(exam, group, &is);
	hb_group_free(group);
}

void hb_patroni_check_own(struct hb_conn *conn, const struct hb_groups *groups,
			  const char *self, struct hb_symptoms *found)
{
	struct hb_patroni_exam exam = { found, .self = self };

	for (size_t i = 0; i < groups->list.n; i++) {
		exam.group = hb_str(groups->list.v[i], HB_A_GROUP_NAME);
		group_check(conn, &exam);
	}
}

void hb_patroni_check(struct hb_conn *conn, const struct hb_groups *groups,
		      struct hb_symptoms *found)
{
	hb_patroni_check_own(conn, groups, NULL, found);
}
