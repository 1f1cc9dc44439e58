// SPDX-License-Identifier: GPL-2.0
/* Does the unit of a group with Run work on the holder, and only there?
 * floating.c and forecast.c judge the election.
 */
#include "base/text.h"
#include "cli/health/groups.h"
#include "cli/health/symptom.h"
#include "state/runs.h"

#define UNLEASED	"so the program can start without a lease"

/* An upgrade brings no guard before the next apply. Until then, a unit that
 * nothing starts is as safe as it was.
 */
static void guard_examine(struct hb_health *health, const struct hb_rec *group)
{
	const char *unit = hb_str(group, HB_A_GROUP_RUN);
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	const char *starter = HB_FMT(hb_run_starter, unit);
	bool stored = hb_guard_is_stored(unit);

	if (!stored && starter && hb_is_among_holders(health, group))
		hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_GROUP, name,
			       "Run 'hbctl apply', which guards the unit.",
			       "%s is enabled, " UNLEASED, HB_TEXT(starter));
	else if (stored && !hb_guard_is_loaded(unit))
		hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_GROUP, name,
			       "Run 'hbctl apply', and see that hb-generator is not masked.",
			       "systemd has not loaded the guard of %s, "
			       UNLEASED, HB_TEXT(unit));
	else if (stored && hb_run_note_read(unit).guard_undone)
		hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_GROUP, name,
			       "'systemctl cat' shows it as ~hb.conf, or after that. Rename it, and run 'systemctl daemon-reload'.",
			       "a drop-in undoes the guard of %s, " UNLEASED,
			       HB_TEXT(unit));
}

/* hb leaves a long start alone, because it can be a recovery. */
static void pause_examine(struct hb_health *health, const struct hb_rec *group)
{
	struct hb_run_note note = hb_run_note_read(hb_str(group,
							  HB_A_GROUP_RUN));
	__u64 taken_ns = hb_clock_ns(CLOCK_MONOTONIC) - note.pause_ns;
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	const char *unit = HB_ATTR(group, HB_A_GROUP_RUN);
	char how[3 * HB_FMT_SIZE];

	if (!note.pause_ns || taken_ns < HB_RUN_PATIENCE_NS)
		return;
	snprintf(how, sizeof(how),
		 "See 'systemctl status %s', and its Check if it has one. If this is no recovery, run 'hbctl move %s'.",
		 unit, name);
	hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_FLOATING, name, how,
		       "group %s: %s has not worked for %s, and is %s", name,
		       unit, HB_SECONDS(taken_ns), HB_TEXT(note.word));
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
	hb_for_each(group, health->groups->list.v, health->groups->list.n) {
		if (!(*group)->tb[HB_A_GROUP_RUN])
			continue;
		guard_examine(health, *group);
		pause_examine(health, *group);
		failure_examine(health, *group);
	}
}
