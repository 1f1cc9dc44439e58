// SPDX-License-Identifier: GPL-2.0
/* Read what hb-etcd has seen last, and whether its election has a leader. hbctl
 * never talks to etcd, so it needs no password, and sees what the daemon sees.
 */
#include <string.h>

#include "base/parse.h"
#include "health/patroni.h"

#define SAME_FILE \
	"Apply the same file on all members, and restart hb-witness."
#define RIVAL \
	"See whether its program ends. If this node does not hear that one, repair the link, or stop the program and then hb there."
#define KEY_STAYS \
	"Start the program's unit on that node, or run 'hbctl check' there. Delete the key with 'etcdctl del' only if the node is powered off, or its unit is stopped; see 'man hb-etcd'."

static void line_take(struct hb_etcd_status *status, const char *name,
		      const char *value)
{
	const struct {
		const char *name;
		char *text;
		bool *flag;
	} fields[] = {
		{ "key", status->key },
		{ "leader", status->leader },
		{ "rival", status->rival },
		{ "behind", status->behind },
		{ "obstacle", status->obstacle },
		{ "stranger", status->stranger },
		{ "survival", status->survival },
		{ "version", status->version },
		{ "unfit", status->unfit },
		{ "etcd", .flag = &status->etcd },
		{ "vacant", .flag = &status->vacant },
		{ "leaderless", .flag = &status->leaderless },
		{ "patroni", .flag = &status->patroni },
		{ "paused", .flag = &status->paused },
		{ "synchronous", .flag = &status->synchronous },
		{ "listed", .flag = &status->listed },
		{ "database", .flag = &status->database },
		{ "replica", .flag = &status->replica },
		{ "restored", .flag = &status->restored },
		{ "refuses", .flag = &status->refuses },
		{ "unmarked", .flag = &status->unmarked },
	};

	for (size_t i = 0; i < ARRAY_SIZE(fields); i++) {
		if (strcmp(fields[i].name, name) != 0)
			continue;
		if (fields[i].text)
			snprintf(fields[i].text, HB_FMT_SIZE, "%s", value);
		else
			*fields[i].flag = !strcmp(value, "yes");
	}
}

void hb_etcd_status_read(const char *group, struct hb_etcd_status *status)
{
	char line[2 * HB_FMT_SIZE], *value;
	FILE *fp;

	snprintf(line, sizeof(line), "/run/hb-etcd/%s/status", group);
	fp = fopen(line, "re");
	*status = (struct hb_etcd_status){ .runs = fp };
	if (!fp)
		return;
	while (fgets(line, sizeof(line), fp)) {
		line[strcspn(line, "\n")] = 0;
		value = strchr(line, '=');
		if (!value)
			continue;
		*value = 0;
		line_take(status, line, value + 1);
	}
	fclose(fp);
}

/* Only a leader that may work without a lease leaves this a warning. */
static void vacancy_add(const char *group, const struct hb_etcd_status *is,
			bool changing, struct hb_symptoms *found)
{
	const char *why, *how, *node = "";

	if (!is->etcd) {
		why = "etcd does not answer";
		how = "\"journalctl -u 'hb-etcd@*'\" says why.";
	} else if (*is->rival && strcmp(is->rival, is->leader) != 0) {
		why = "the lease may still be with ";
		node = is->rival;
		how = RIVAL;
	} else if (changing) {
		why = "the group is changing";
		how = SAME_FILE;
	} else if (*is->leader) {
		why = "the key stays with ";
		node = is->leader;
		how = KEY_STAYS;
	} else {
		why = "no node takes the key and keeps it";
		how = "See the journal of the program's unit on each node.";
	}
	hb_symptoms_add(found, is->leaderless ? HB_CRITICAL : HB_WARNING,
			HB_PROBLEM_GROUP, group, how,
			"group %s has no leader with a lease: %s%s", group, why,
			node);
}

/* The check of Patroni has its own words for both. */
void hb_elections_check(const struct hb_groups *groups,
			struct hb_symptoms *found)
{
	struct hb_etcd_status is;
	struct hb_rec **group;
	const char *name;
	bool changing;

	hb_for_each(group, groups->list.v, groups->list.n) {
		name = hb_str(*group, HB_A_GROUP_NAME);
		hb_etcd_status_read(name, &is);
		if (!is.runs || is.patroni || hb_patroni_is_set_up(name))
			continue;
		if (*is.behind)
			hb_symptoms_add(found, HB_CRITICAL,
					HB_PROBLEM_NO_FAILOVER, HB_TEXT(name),
					"Write any key in etcd until its revision is higher. 'man hb-etcd' has another way for a large gap.",
					"group %s can get no new leader, because etcd was restored or replaced; raise the revision of etcd above %s",
					HB_TEXT(name), is.behind);
		changing = hb_uint(*group, HB_A_GROUP_CHANGING);
		if (changing)
			hb_symptoms_add(found, HB_WARNING,
					HB_PROBLEM_NO_FAILOVER, HB_TEXT(name),
					SAME_FILE,
					"no program of group %s could start, because nobody gets a lease until all members agree",
					HB_TEXT(name));
		if (is.vacant)
			vacancy_add(HB_TEXT(name), &is, changing, found);
	}
}
