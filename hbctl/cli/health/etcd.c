// SPDX-License-Identifier: GPL-2.0
/* Read what hb-etcd has seen last. hbctl never talks to etcd, so it needs no
 * password, and sees what the daemon sees.
 */
#include <string.h>

#include "base/parse.h"
#include "cli/health/patroni.h"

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
		{ "obstacle", status->obstacle },
		{ "stranger", status->stranger },
		{ "survival", status->survival },
		{ "version", status->version },
		{ "unfit", status->unfit },
		{ "etcd", .flag = &status->etcd },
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
		if (fields[i].flag)
			*fields[i].flag = !strcmp(value, "yes");
		else
			snprintf(fields[i].text, HB_FMT_SIZE, "%s", value);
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
