// SPDX-License-Identifier: GPL-2.0
/* A failover needs hb-etcd, etcd, the right key, equal names, the database in
 * the slice, and a lease. Each of these can be missing while all looks well.
 */
#include <limits.h>
#include <stdarg.h>
#include <unistd.h>

#include "health/patroni.h"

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

/* Returns whether the later links can be judged. */
static bool etcd_check(const struct hb_patroni_exam *exam,
		       const struct hb_etcd_status *is)
{
	if (!is->runs)
		problem(exam,
			"See \"journalctl -u 'hb-etcd@*'\", then run 'hbctl patroni setup'.",
			"hb-etcd does not run, so this node has no fence and no fast failover");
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
		problem(exam, "Run 'hbctl doctor' on the leader.",
			"the leader %s holds no lease%s%s", is->leader,
			*is->obstacle ? ": " : "", is->obstacle);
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

static void group_check(struct hb_conn *conn,
			const struct hb_patroni_exam *exam)
{
	struct hb_etcd_status is;
	struct hb_group *group;

	hb_etcd_status_read(exam->group, &is);
	if ((!is.patroni && !hb_patroni_is_set_up(exam->group)) ||
	    !etcd_check(exam, &is) || hb_get_group(conn, exam->group, &group))
		return;
	names_check(exam, &is);
	if (!is.database)
		problem(exam,
			"Restart Patroni while it is a replica and not paused, so that it moves into the Slice of its unit.",
			"PostgreSQL does not run in the cgroup of the fence");
	lease_check(exam, group, &is);
	hb_group_free(group);
}

void hb_patroni_check(struct hb_conn *conn, const struct hb_groups *groups,
		      struct hb_symptoms *found)
{
	struct hb_patroni_exam exam = { found };

	for (size_t i = 0; i < groups->list.n; i++) {
		exam.group = hb_str(groups->list.v[i], HB_A_GROUP_NAME);
		group_check(conn, &exam);
	}
}
