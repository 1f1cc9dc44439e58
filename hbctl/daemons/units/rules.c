// SPDX-License-Identifier: GPL-2.0
/* The rules of hb-units, which only decide
 *
 * An ordinary run: the unit is "active", so the service is up. Its process
 * crashes, which gives the result "signal", so the service has exited. That
 * lasts while systemd restarts the unit, until it is "active" again. After
 * "systemctl stop", no row for a failure fits, and the service is stopped.
 */
#include <signal.h>
#include <string.h>

#include "daemons/units/rules.h"

/* The first row that fits a unit decides. NULL fits any value. */
static const struct rule {
	const char *active;
	enum property property;
	const char *value;
	struct report report;
} rules[] = {
	{ "inactive",	LOAD,	 "not-found",	 IS(UNKNOWN, NO_UNIT) },
	{ "inactive",	ENDED,	 "",		 IS(STOPPED, NONE) },
	{ "active",	SUB,	 "exited",	 IS(UNKNOWN, NO_PROCESS) },
	{ "active",	SUB,	 NULL,		 IS(UP, NONE) },
	{ "reloading",	SUB,	 NULL,		 IS(UP, NONE) },
	{ "refreshing",	SUB,	 NULL,		 IS(UP, NONE) },
	{ "deactivating", RESULT, "watchdog",	 IS(FROZEN, SILENT) },
	{ NULL,		RESULT,	 "watchdog",	 IS(FAILED, SILENT) },
	{ NULL,		RESULT,	 "exit-code",	 IS(EXITED, ERROR) },
	{ NULL,		RESULT,	 "signal",	 IS(EXITED, KILLED) },
	{ NULL,		RESULT,	 "core-dump",	 IS(EXITED, KILLED) },
	{ NULL,		RESULT,	 "oom-kill",	 IS(EXITED, KILLED) },
	{ "failed",	SUB,	 NULL,		 IS(FAILED, NONE) },
	{ NULL,		ENDED,	 "yes",		 IS(EXITED, NONE) },
	{ NULL,		SUB,	 NULL,		 IS(STOPPED, NONE) },
};

static bool fits(const char *value, const char *wanted)
{
	return !wanted || !strcmp(value, wanted);
}

bool rules_is_asked_to_stop(const struct unit_facts *unit)
{
	return unit->job && fits(unit->value[ACTIVE], "deactivating") &&
	       fits(unit->value[RESULT], "success");
}

/* systemd calls a unit failed if it answers a stop with an exit code, as Java
 * does, or too slowly. Without having seen the job, hb-units trusts only the
 * code for SIGTERM, because a failing program can announce its own stop.
 */
static bool has_stopped_on_purpose(const struct unit_facts *unit)
{
	if (!unit->left_us || unit->left_us < unit->began_us ||
	    (!fits(unit->value[ACTIVE], "deactivating") &&
	     !fits(unit->value[ACTIVE], "failed")))
		return false;
	return unit->asked_us == unit->left_us ||
	       (fits(unit->value[RESULT], "exit-code") &&
		unit->status == 128 + SIGTERM &&
		unit->left_us < unit->exited_us);
}

const struct report *rules_report(const struct unit_facts *unit)
{
	static const struct report stopped = IS(STOPPED, NONE);
	const struct rule *rule = rules;

	if (has_stopped_on_purpose(unit) && !unit->down)
		return &stopped;
	while (!fits(unit->value[ACTIVE], rule->active) ||
	       !fits(unit->value[rule->property], rule->value))
		rule++;
	/* A failure lasts until the unit works again. */
	if (unit->down && rule->report.state == HB_SERVICE_STATE_STOPPED &&
	    (unit->job || fits(unit->value[ACTIVE], "activating")))
		return NULL;
	return &rule->report;
}

/* A unit that waits for its restart is already "activating". */
static enum hb_service_phase phase_of(const struct unit_facts *unit)
{
	const char *active = unit->value[ACTIVE];

	if (fits(active, "deactivating"))
		return HB_SERVICE_PHASE_STOPPING;
	if (fits(active, "inactive") || fits(active, "failed") ||
	    fits(active, "maintenance") ||
	    strstr(unit->value[SUB], "auto-restart"))
		return HB_SERVICE_PHASE_ENDED;
	return HB_SERVICE_PHASE_RUNNING;
}

/* systemd can announce the next invocation while the unit still has the state
 * in which the last one ended.
 */
void rules_follow(const struct unit_facts *unit, struct program *program)
{
	program->phase = phase_of(unit);
	if (program->phase != HB_SERVICE_PHASE_ENDED || !program->incarnation)
		program->incarnation = unit->invocation;
}
