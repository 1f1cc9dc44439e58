// SPDX-License-Identifier: GPL-2.0
/* Does the unit of a group with Run work on the holder, and only there?
 * floating.c and forecast.c judge the election.
 */
#include <string.h>

#include "base/parse.h"
#include "health/groups.h"
#include "health/symptom.h"
#include "state/unit.h"

/* A socket, a timer or a path starts the service that has its name. */
static const char *const starters[] = { "service", "socket", "timer", "path" };

static void enabled_examine(struct hb_health *health,
			    const struct hb_rec *group, const char *type)
{
	char how[2 * HB_FMT_SIZE], name[HB_UNIT_MAX + 1];
	const char *run = hb_str(group, HB_A_GROUP_RUN);
	const char *dot = strrchr(run, '.'), *unit;

	snprintf(name, sizeof(name), "%.*s.%s", dot ? (int)(dot - run) : 0, run,
		 type);
	if (!hb_unit_is_enabled(name, HB_UNIT_AT_BOOT))
		return;
	unit = HB_TEXT(name);
	snprintf(how, sizeof(how),
		 "Run 'systemctl disable %s', because hb starts the program.",
		 unit);
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_GROUP,
		       HB_ATTR(group, HB_A_GROUP_NAME), how,
		       "%s is enabled, so the program would start without a lease",
		       unit);
}

/* Such a holder stays only if no other candidate is better off. */
static void failure_examine(struct hb_health *health,
			    const struct hb_rec *group)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	const char *unit = HB_ATTR(group, HB_A_GROUP_RUN);
	char how[2 * HB_FMT_SIZE];
	struct hb_forecast f;

	hb_health_forecast(health, group, &f);
	if (f.holder == HB_NO_MEMBER ||
	    f.v[f.holder].demotion != HB_DEMOTION_SERVICE)
		return;
	snprintf(how, sizeof(how),
		 "See 'journalctl -u %s -u hb-units' there. This ends when the unit has run for a minute.",
		 unit);
	hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_FLOATING, name, how,
		       "group %s: %s has failed on %s, which tries again",
		       name, unit, HB_NAME_OF(&f, f.holder));
}

void hb_runs_examine(struct hb_health *health)
{
	struct hb_rec **group;

	hb_for_each(group, health->groups->list.v, health->groups->list.n) {
		if (!(*group)->tb[HB_A_GROUP_RUN])
			continue;
		for (size_t i = 0; i < ARRAY_SIZE(starters); i++)
			enabled_examine(health, *group, starters[i]);
		failure_examine(health, *group);
	}
}
