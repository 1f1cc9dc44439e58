// SPDX-License-Identifier: GPL-2.0
// Links: daemons/units/rules.c
/* The states of hb-units(8), including those that are hard to cause */
#include <signal.h>
#include <stdio.h>

#include "daemons/units/rules.h"
#include "tests/daemons/check.h"

static bool tells(struct unit_facts unit, struct report wanted)
{
	const struct report *report = rules_report(&unit);

	return report && report->state == wanted.state &&
	       report->reason == wanted.reason;
}

#define TELLS(state, reason, ...)					\
	CHECK(tells((struct unit_facts){ { __VA_ARGS__ } },		\
		    (struct report)IS(state, reason)))

TEST(each_state_of_a_unit)
{
	TELLS(UNKNOWN, NO_UNIT, "not-found", "inactive", "dead");
	TELLS(UNKNOWN, NO_PROCESS, "loaded", "active", "exited");
	TELLS(UP, NONE, "not-found", "active", "running");
	TELLS(UP, NONE, "loaded", "refreshing", "mounting");
	TELLS(FROZEN, SILENT, "loaded", "deactivating", "", "watchdog");
	TELLS(FAILED, SILENT, "loaded", "failed", "failed", "watchdog");
	TELLS(EXITED, KILLED, "loaded", "failed", "failed", "oom-kill");
	TELLS(FAILED, NONE, "loaded", "failed", "failed", "timeout");
	TELLS(EXITED, NONE, "loaded", "inactive", "dead", "success", "yes");
	TELLS(STOPPED, NONE, "loaded", "inactive", "dead", "signal");
	TELLS(STOPPED, NONE, "loaded", "a-later-state", "", "success");
}

TEST(a_failure_lasts_while_the_unit_starts)
{
	struct unit_facts unit = { { "loaded", "activating" }, .down = true };
	struct unit_facts waits = { { "loaded", "inactive" }, 7, true };

	CHECK(!rules_report(&unit) && !rules_report(&waits));
	unit.down = false;
	waits.job = 0;
	CHECK(rules_report(&unit) && rules_report(&waits));
}

/* It has ended with an exit code, a microsecond after it ceased to be active. */
static const struct unit_facts failed = {
	{ "loaded", "failed", "failed", "exit-code" },
	.status = 1, .began_us = 100, .left_us = 200, .exited_us = 201,
};

static bool has_stopped(struct unit_facts unit)
{
	if (tells(unit, (struct report)IS(STOPPED, NONE)))
		return true;
	CHECK(tells(unit, (struct report)IS(EXITED, ERROR)));
	return false;
}

TEST(a_job_excuses_only_its_own_stop_and_no_later_start)
{
	struct unit_facts unit = failed;

	for (unit.asked_us = 199; unit.asked_us <= 201; unit.asked_us++)
		CHECK(has_stopped(unit) == (unit.asked_us == 200));
	unit.asked_us = 200;
	for (unit.began_us = 199; unit.began_us <= 201; unit.began_us++)
		CHECK(has_stopped(unit) == (unit.began_us <= 200));
}

TEST(without_a_job_only_a_later_exit_for_sigterm_is_a_stop)
{
	struct unit_facts unit = failed;

	for (unit.status = 0; unit.status < 256; unit.status++)
		CHECK(has_stopped(unit) == (unit.status == 128 + SIGTERM));
	unit.status = 128 + SIGTERM;
	for (unit.exited_us = 199; unit.exited_us <= 201; unit.exited_us++)
		CHECK(has_stopped(unit) == (unit.exited_us > 200));
}

/* The kernel knows the incarnation 1, and systemd tells of the invocation 2. */
static bool follows(const char *active, const char *sub, uint64_t incarnation,
		    enum hb_service_phase phase)
{
	struct unit_facts unit = { .invocation = 2 };
	struct program program = { 1 };

	snprintf(unit.value[ACTIVE], sizeof(*unit.value), "%s", active);
	snprintf(unit.value[SUB], sizeof(*unit.value), "%s", sub);
	rules_follow(&unit, &program);
	return program.incarnation == incarnation && program.phase == phase;
}

TEST(an_end_belongs_to_the_incarnation_that_ran)
{
	struct unit_facts unit = { { "loaded", "failed" }, .invocation = 2 };
	struct program unknown = { };

	CHECK(follows("activating", "start-pre", 2, HB_SERVICE_PHASE_RUNNING));
	CHECK(follows("reloading", "reload", 2, HB_SERVICE_PHASE_RUNNING));
	CHECK(follows("deactivating", "stop", 2, HB_SERVICE_PHASE_STOPPING));
	CHECK(follows("inactive", "dead", 1, HB_SERVICE_PHASE_ENDED));
	CHECK(follows("failed", "failed", 1, HB_SERVICE_PHASE_ENDED));
	CHECK(follows("maintenance", "cleaning", 1, HB_SERVICE_PHASE_ENDED));
	CHECK(follows("activating", "auto-restart", 1, HB_SERVICE_PHASE_ENDED));
	CHECK(follows("activating", "auto-restart-queued", 1,
		      HB_SERVICE_PHASE_ENDED));
	rules_follow(&unit, &unknown);
	CHECK(unknown.incarnation == 2);
}
