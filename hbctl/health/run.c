// SPDX-License-Identifier: GPL-2.0
/* Does the unit of a group with Run work on the holder, and only there?
 * floating.c and forecast.c judge the election.
 */
#include "health/groups.h"
#include "health/symptom.h"
#include "state/unit.h"

static void enabled_examine(struct hb_health *health,
			    const struct hb_rec *group)
{
	const char *unit = HB_ATTR(group, HB_A_GROUP_RUN);
	char how[2 * HB_FMT_SIZE];

	if (!hb_unit_is_enabled(hb_str(group, HB_A_GROUP_RUN), HB_UNIT_AT_BOOT))
		return;
	snprintf(how, sizeof(how),
		 "Run 'systemctl disable %s', because hb starts it.", unit);
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_GROUP,
		       HB_ATTR(group, HB_A_GROUP_NAME), how,
		       "%s is enabled, so it would start without a lease",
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
		enabled_examine(health, *group);
		failure_examine(health, *group);
	}
}
