// SPDX-License-Identifier: GPL-2.0
/* hbctl patroni setup: do on this node what the cluster file says about
 * Patroni. Each step can be repeated, and none interrupts a primary.
 */
#include <errno.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "cli/health/groups.h"
#include "cli/health/show.h"
#include "cli/patroni/patroni.h"

#define LOOK_US		100000
/* For hb-etcd to reach etcd, and for the leader to get its lease */
#define SETTLE_NS	(15 * NS_PER_SEC)
/* For a replica to run again */
#define RESTART_NS	(120 * NS_PER_SEC)

typedef bool status_test_fn(const struct hb_etcd_status *status);

static bool has_patroni(const struct hb_etcd_status *is)
{
	return is->patroni;
}

static bool has_database(const struct hb_etcd_status *is)
{
	return is->database;
}

static bool has_settled(const struct hb_etcd_status *is)
{
	return is->database || is->replica;
}

static bool status_await(const char *group, struct hb_etcd_status *status,
			 status_test_fn *test, __u64 ns)
{
	__u64 end = hb_deadline(ns);

	do {
		usleep(LOOK_US);
		hb_etcd_status_read(group, status);
	} while (!test(status) && hb_time_left(end));
	return test(status);
}

/* A paused Patroni would leave PostgreSQL behind. Under another name, this node
 * may be the leader.
 */
static bool has_to_move(const struct hb_etcd_status *is)
{
	return is->patroni && !is->database && !is->paused && is->listed &&
	       *is->leader;
}

/* A unit moves into its slice when it starts. A Patroni that is stopped during
 * a demotion can leave PostgreSQL behind too, so this waits for the replica.
 */
static int patroni_move(const struct hb_group_section *group, const char *self)
{
	struct hb_etcd_status is = { };
	int code;

	status_await(group->name, &is, has_patroni, SETTLE_NS);
	if (has_to_move(&is) && strcmp(is.leader, self) != 0 &&
	    hb_unit_is_active(group->patroni) &&
	    !status_await(group->name, &is, has_settled, RESTART_NS))
		return hb_fail(HB_EXIT_FOUND,
			       "Patroni needs a restart, but its database is not a running replica yet; see 'patronictl list', and then run this command again");
	if (!has_to_move(&is))
		return 0;
	if (!strcmp(is.leader, self))
		return hb_fail(HB_EXIT_FOUND,
			       "Patroni needs a restart, but this node is the primary; run 'patronictl switchover', and then this command again");
	code = hb_systemctl("restart", group->patroni);
	if (!code)
		status_await(group->name, &is, has_database, RESTART_NS);
	return code;
}

static int group_set_up(struct hb_conn *conn, const struct hb_cluster *cluster,
			const struct hb_group_section *group, const char *self)
{
	struct hb_group *known;
	char unit[HB_FMT_SIZE];
	int err = hb_get_group(conn, group->name, &known);

	hb_group_free(known);
	if (err)
		return err == -ENOENT ? 0 :
		       hb_request_fail(conn, "groups", NULL);
	if (!hb_patroni_is_set_up(group->name) &&
	    !hb_unit_is_active(group->patroni))
		return 0;
	snprintf(unit, sizeof(unit), "hb-etcd@%s.service", group->name);
	return hb_patroni_drop_ins(conn, cluster, group, true) ?:
	       hb_systemctl("daemon-reload", NULL) ?:
	       hb_systemctl("enable", unit) ?: hb_systemctl("restart", unit) ?:
	       patroni_move(group, self);
}

/* hb-act looks for the sets of its actions when it reads the file. */
static int node_set_up(struct hb *hb, const struct hb_cluster *cluster)
{
	struct hb_conn *conn = hb->conn;
	struct hb_node *node = NULL;
	int code = 0;

	if (hb_patroni_needs_rules(cluster))
		code = hb_systemctl("enable", HB_PATRONI_RULES) ?:
		       hb_systemctl("reload-or-restart", HB_PATRONI_RULES);
	if (!code)
		code = hb_apply(hb, 0, NULL);
	if (!code && hb_get_node(conn, &node))
		code = hb_request_fail(conn, "node", NULL);
	hb_for_each(group, cluster->groups, cluster->n_groups)
		if (!code && group->patroni)
			code = group_set_up(conn, cluster, group,
					    hb_node_name(node));
	hb_node_free(node);
	return code;
}

static int report(struct hb *hb)
{
	int code = hb_read(hb, HB_NODE | HB_GROUPS, "groups", NULL);
	__u64 end = hb_deadline(SETTLE_NS);
	struct hb_symptoms found = { };
	const char *self;
	bool wrong;

	if (code)
		return code;
	self = hb_str(hb->node.v[0], HB_A_NODE_NAME);
	do {
		usleep(LOOK_US);
		hb_patroni_check_own(hb->conn, &hb->groups, self, &found);
		wrong = hb_symptoms_level(&found) >= HB_WARNING;
		hb_symptoms_free(&found);
	} while (wrong && hb_time_left(end));
	hb_patroni_check_files(hb->conn, &found);
	hb_patroni_check_own(hb->conn, &hb->groups, self, &found);
	hb_shared_fences_check(&hb->groups, &found);
	wrong = hb_symptoms_level(&found) >= HB_WARNING;
	/* The set-up is complete with an old Patroni too. */
	hb_patroni_check_versions(&hb->groups, &found);
	hb_remedies_print(&found);
	hb_symptoms_free(&found);
	puts(wrong ? "Run 'hbctl doctor' when all nodes are set up." :
		     "This node is set up.");
	return wrong ? HB_EXIT_FOUND : 0;
}

int hb_patroni_setup(struct hb *hb, int, char **)
{
	struct hb_cluster cluster = { };
	int code = hb_cluster_read(&cluster, HB_CLUSTER_FILE);
	bool any = false;

	hb_for_each(group, cluster.groups, cluster.n_groups)
		any |= !!group->patroni;
	if (!code && !any)
		code = hb_fail_at(HB_AT(cluster.file), HB_EXIT_USAGE,
				  "no group has the setting Patroni; see 'man hb.conf'");
	if (!code && hb->opts.netns)
		code = hb_fail(HB_EXIT_USAGE,
			       "the units of systemd do not belong to a network namespace");
	if (!code && geteuid())
		code = hb_fail(HB_EXIT_PERM, "only root can set up units");
	umask(022);
	code = code ?: node_set_up(hb, &cluster) ?: report(hb);
	hb_cluster_free(&cluster);
	return code;
}
