// SPDX-License-Identifier: GPL-2.0
/* The links of a failover that only the cluster file and systemd know about.
 * health/patroni.c checks the others.
 */
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "cli/patroni/patroni.h"

#define problem(...)	hb_patroni_problem(__VA_ARGS__)
#define note(...)	hb_patroni_note(__VA_ARGS__)

/* Patroni uses a watchdog that it may write, unless it is told not to. */
static void watchdog_check(const struct hb_patroni_exam *exam)
{
	struct stat st;
	char line[8];

	hb_file_line("/sys/class/watchdog/watchdog0/nowayout", line,
		     sizeof(line));
	if (*line == '1' && !stat("/dev/watchdog", &st) &&
	    (st.st_uid || st.st_mode & 0022))
		problem(exam, "Load its driver with nowayout=0.",
			"nobody can stop the watchdog of Patroni, so a fence will reset this machine");
}

static void section_check(struct hb_conn *conn,
			  const struct hb_cluster *cluster,
			  const struct hb_group_section *section,
			  struct hb_symptoms *found)
{
	const struct hb_patroni_exam exam = { found, section->name };

	if (hb_patroni_needs_rules(cluster) &&
	    !hb_unit_is_active(HB_PATRONI_RULES))
		problem(&exam, HB_PATRONI_SETUP,
			HB_PATRONI_RULES " is not active");
	if (!hb_patroni_is_set_up(section->name) &&
	    !hb_unit_is_active(section->patroni)) {
		note(&exam, "If Patroni runs here, correct Patroni=.",
		     "%s does not run, so this node only votes",
		     section->patroni);
		return;
	}
	if (hb_patroni_drop_ins(conn, cluster, section, false))
		problem(&exam, HB_PATRONI_SETUP,
			"the units of Patroni and hb-etcd are not set up as %s says",
			cluster->file);
	watchdog_check(&exam);
}

void hb_patroni_check_files(struct hb_conn *conn, struct hb_symptoms *found)
{
	struct hb_cluster cluster = { };
	struct hb_group *group;

	if (!hb_cluster_read(&cluster, HB_CLUSTER_FILE)) {
		hb_for_each(section, cluster.groups, cluster.n_groups) {
			if (!section->patroni ||
			    hb_get_group(conn, section->name, &group))
				continue;
			hb_group_free(group);
			section_check(conn, &cluster, section, found);
		}
	}
	hb_cluster_free(&cluster);
}

/* An older Patroni that joins a running primary empties
 * synchronous_standby_names, but keeps its standby in etcd. After a crash,
 * patroni-stopped prevents that. A restart in a pause is meant to keep the
 * database running.
 */
void hb_patroni_check_versions(const struct hb_groups *groups,
			       struct hb_symptoms *found)
{
	struct hb_patroni_exam exam = { found };
	struct hb_etcd_status is;

	for (size_t i = 0; i < groups->list.n; i++) {
		exam.group = hb_str(groups->list.v[i], HB_A_GROUP_NAME);
		hb_etcd_status_read(exam.group, &is);
		if (is.synchronous && *is.version &&
		    strverscmp(is.version, "3.1.2") < 0)
			problem(&exam,
				"Install Patroni 3.1.2 or later. Until then, switch synchronous_mode off and on again after each restart of a paused Patroni on the primary.",
				"Patroni %s can lose synchronous commits after its restart in a pause",
				is.version);
	}
}
