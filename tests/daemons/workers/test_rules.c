// SPDX-License-Identifier: GPL-2.0
/* When a worker is ready, paused or lost */
// Links: cli/workers/rules.c
#include <string.h>

#include "cli/workers/rules.h"
#include "tests/daemons/check.h"

#define S	1000000000ULL
#define GRACE	(5 * S)
#define SESSION	(3 * S)
#define LIFE	7

static struct worker w;
static __u64 now = 100 * S;
/* The verdicts since the last call of told() */
static char story[256];

static void note(bool changed)
{
	size_t len = strlen(story);

	if (changed)
		snprintf(story + len, sizeof(story) - len, "%s%s%s%s",
			 len ? ", " : "", worker_state_name(w.verdict.state),
			 *w.verdict.reason ? " " : "", w.verdict.reason);
}

static bool told(const char *want)
{
	bool is_same;

	note(worker_settle(&w, now));
	is_same = !strcmp(story, want);
	if (!is_same)
		printf("# told: %s\n", story);
	*story = 0;
	return is_same;
}

static void node(enum hb_state state, enum hb_reason reason, __u64 life)
{
	const struct node_fact fact = { state, reason, "why", life };

	note(worker_hear_node(&w, &fact));
}

#define NODE(state, reason)	node(HB_STATE_##state, HB_REASON_##reason, LIFE)

static void service(enum hb_service_state from, enum hb_service_state to,
		    __u64 change)
{
	const struct service_fact fact = { from, to, change };

	note(worker_hear_service(&w, &fact));
}

/* The next event of the service, and a snapshot of it */
#define EVENT(to)	service(w.service, HB_SERVICE_STATE_##to, w.change + 1)
#define SNAPSHOT(to, change) \
	service(HB_SERVICE_STATE_NONE, HB_SERVICE_STATE_##to, change)

static void pass_with(__u64 ns, struct worker_excuse excuse)
{
	now += ns;
	note(worker_expire(&w, &excuse, now));
}

static void pass(__u64 ns)
{
	pass_with(ns, (struct worker_excuse){ });
}

static bool is_lost_after(__u64 ns)
{
	pass(ns - 1);
	if (!told(""))
		return false;
	pass(1);
	*story = 0;
	return w.verdict.state == WORKER_LOST;
}

static void begin(void)
{
	w = (struct worker){
		.needs_service = true, .grace_ns = GRACE, .session_ns = SESSION,
	};
}

static void begin_ready(void)
{
	begin();
	NODE(UP, NONE);
	SNAPSHOT(UP, 2);
	CHECK(told("ready"));
}

TEST(ready_needs_the_node_and_a_named_service)
{
	begin();
	NODE(UP, NONE);
	CHECK(told("paused service-missing"));
	SNAPSHOT(STOPPED, 1);
	CHECK(told(""));
	EVENT(UP);
	CHECK(told("ready"));
	begin();
	w.needs_service = false;
	NODE(UP, NONE);
	CHECK(told("ready") && w.verdict.incarnation == LIFE);
}

TEST(each_reason_is_an_end_a_doubt_or_an_excuse)
{
	for (unsigned int reason = 1; reason <= HB_REASON_ABSENT; reason++) {
		begin_ready();
		node(HB_STATE_LEFT, reason, LIFE);
		if (reason == HB_REASON_SHUTDOWN || reason == HB_REASON_REBOOT ||
		    reason == HB_REASON_PANIC || reason == HB_REASON_NAMESPACE)
			CHECK(told("lost why"));
		else if (reason == HB_REASON_MAINTENANCE)
			CHECK(told("paused why") && !w.due_ns);
		else if (reason != HB_REASON_ABSENT)
			CHECK(told("paused why") && is_lost_after(GRACE));
	}
}

TEST(a_certain_end_counts_in_maintenance)
{
	begin_ready();
	EVENT(MAINTENANCE);
	CHECK(told("paused service-maintenance") && !w.due_ns);
	NODE(DOWN, PANIC);
	CHECK(told("lost why"));
	begin_ready();
	NODE(LEFT, MAINTENANCE);
	CHECK(told("paused why"));
	NODE(ADMIN_DOWN, REMOVED);
	CHECK(told("lost removed"));
}

TEST(a_dead_node_is_lost_during_the_maintenance_of_its_service)
{
	begin_ready();
	EVENT(MAINTENANCE);
	NODE(DOWN, TIMEOUT);
	CHECK(told("paused why") && is_lost_after(GRACE));
}

TEST(each_doubt_of_a_service_has_a_grace)
{
	static const enum hb_service_state doubts[] = {
		HB_SERVICE_STATE_FROZEN, HB_SERVICE_STATE_STOPPED,
		HB_SERVICE_STATE_FAILED, HB_SERVICE_STATE_UNKNOWN,
		HB_SERVICE_STATE_NONE,
	};

	for (size_t i = 0; i < sizeof(doubts) / sizeof(*doubts); i++) {
		begin_ready();
		service(w.service, doubts[i], 3);
		CHECK(worker_settle(&w, now) && is_lost_after(GRACE));
	}
}

TEST(each_blip_has_its_own_grace)
{
	begin_ready();
	for (int i = 0; i < 3; i++) {
		NODE(DOWN, TIMEOUT);
		CHECK(told(i ? "" : "paused why"));
		pass(GRACE - 1);
		/* Nobody settles between this return and the next timeout. */
		NODE(UP, NONE);
	}
	CHECK(told("ready"));
}

TEST(a_second_doubt_does_not_prolong_the_first)
{
	begin_ready();
	EVENT(FROZEN);
	CHECK(told("paused service-frozen"));
	pass(2 * S);
	NODE(DOWN, TIMEOUT);
	CHECK(told("") && is_lost_after(GRACE - 2 * S));
}

TEST(lost_is_told_once_and_ends_only_with_ready)
{
	begin_ready();
	EVENT(EXITED);
	NODE(LEFT, SHUTDOWN);
	CHECK(told("lost service-exited"));
	node(HB_STATE_UP, HB_REASON_NONE, LIFE + 1);
	SNAPSHOT(STOPPED, 1);
	CHECK(told("") && !w.due_ns);
	EVENT(UP);
	CHECK(told("ready"));
}

TEST(another_incarnation_is_lost_before_it_is_ready)
{
	begin_ready();
	node(HB_STATE_UP, HB_REASON_NONE, LIFE + 1);
	CHECK(w.verdict.incarnation == LIFE);
	CHECK(told("lost restart, ready") && w.verdict.incarnation == LIFE + 1);
}

TEST(a_service_that_restarts_is_lost_before_it_is_ready)
{
	begin_ready();
	EVENT(STOPPED);
	EVENT(UP);
	CHECK(told("lost service-restart, ready"));
	EVENT(FAILED);
	EVENT(MAINTENANCE);
	EVENT(UP);
	CHECK(told("lost service-restart, ready"));
	EVENT(UP);
	CHECK(told("lost service-restart, ready"));
	EVENT(FROZEN);
	EVENT(UP);
	EVENT(UNKNOWN);
	EVENT(UP);
	CHECK(told(""));
}

TEST(without_events_the_change_number_decides)
{
	begin_ready();
	worker_forget(&w, NODE_UNSEEN, "no-module");
	CHECK(told("paused no-module"));
	NODE(UP, NONE);
	SNAPSHOT(UP, 2);
	CHECK(told("ready"));
	SNAPSHOT(UP, 4);
	CHECK(told("lost service-restart, ready"));
	w.has_gap = true;
	service(HB_SERVICE_STATE_FROZEN, HB_SERVICE_STATE_UP, 9);
	CHECK(told("lost service-restart, ready"));
	EVENT(FROZEN);
	CHECK(told("paused service-frozen"));
}

TEST(the_monitors_trouble_ends_the_grace)
{
	static const enum hb_reason stops[] = {
		HB_REASON_ADMIN, HB_REASON_LEAVE, HB_REASON_SHUTDOWN,
		HB_REASON_REBOOT, HB_REASON_SUSPEND,
	};

	for (size_t i = 0; i < sizeof(stops) / sizeof(*stops); i++) {
		begin_ready();
		NODE(DOWN, TIMEOUT);
		CHECK(told("paused why"));
		node(HB_STATE_ADMIN_DOWN, stops[i], LIFE);
		pass(100 * S);
		CHECK(told(""));
		NODE(INIT, ADMIN);
		CHECK(told("") && is_lost_after(SESSION + GRACE));
	}
}

TEST(a_worker_that_is_no_peer_after_a_boot_gets_time)
{
	begin_ready();
	worker_forget(&w, NODE_UNSEEN, "no-node");
	CHECK(told("paused no-node") && !w.due_ns);
	worker_forget(&w, NODE_MISSING, "missing");
	CHECK(told(""));
	pass(S);
	worker_forget(&w, NODE_MISSING, "missing");
	CHECK(told("") && is_lost_after(SESSION + GRACE - S));
}

TEST(report_absent_changes_nothing)
{
	begin();
	node(HB_STATE_INIT, HB_REASON_ADDED, 0);
	CHECK(told("paused init"));
	node(HB_STATE_DOWN, HB_REASON_ABSENT, 0);
	CHECK(told("") && is_lost_after(SESSION + GRACE));
}

TEST(the_grace_begins_again_after_an_excuse)
{
	begin_ready();
	NODE(DOWN, TIMEOUT);
	CHECK(told("paused why"));
	pass_with(GRACE, (struct worker_excuse){ .ended_ns = now + 2 * S });
	CHECK(told("") && w.due_ns == now + 2 * S);
	for (int i = 0; i < 3; i++)
		pass_with(GRACE, (struct worker_excuse){ .lasts = true });
	pass(S);
	CHECK(told("") && is_lost_after(GRACE));
}

TEST(a_short_grace_leaves_time_for_a_session_after_an_excuse)
{
	begin_ready();
	w.grace_ns = S;
	NODE(DOWN, TIMEOUT);
	CHECK(told("paused why"));
	pass_with(S, (struct worker_excuse){ .lasts = true });
	pass(S);
	CHECK(told("") && is_lost_after(SESSION));
}

TEST(no_excuse_covers_the_service_of_a_node_that_is_heard)
{
	begin_ready();
	EVENT(FROZEN);
	CHECK(told("paused service-frozen"));
	pass_with(GRACE, (struct worker_excuse){ true, now + S });
	CHECK(told("lost service-frozen"));
}

/* Services with an incarnation */

#define STOP	(90 * S)
#define OLD	21
#define NEW	22

static void program(enum hb_service_state to, __u64 number,
		    enum hb_service_phase phase)
{
	const struct service_fact fact = {
		w.service, to, w.change + 1, number, phase,
	};

	note(worker_hear_service(&w, &fact));
}

#define PROGRAM(to, number, phase) \
	program(HB_SERVICE_STATE_##to, number, HB_SERVICE_PHASE_##phase)

static void begin_numbered(void)
{
	begin();
	NODE(UP, NONE);
	PROGRAM(UP, OLD, RUNNING);
	CHECK(told("ready") && w.verdict.program == OLD);
}

TEST(lost_names_the_old_program_and_ready_the_new_one)
{
	begin_numbered();
	PROGRAM(UP, NEW, RUNNING);
	CHECK(w.verdict.program == OLD);
	CHECK(told("lost service-restart, ready") && w.verdict.program == NEW);
}

TEST(the_same_program_keeps_its_jobs)
{
	begin_numbered();
	PROGRAM(FAILED, OLD, RUNNING);
	CHECK(told("paused service-failed"));
	PROGRAM(UP, OLD, RUNNING);
	CHECK(told("ready"));
	w.has_gap = true;
	w.change += 5;
	PROGRAM(UP, OLD, RUNNING);
	CHECK(told(""));
}

static void module_reload(void)
{
	NODE(LEFT, UNLOAD);
	CHECK(told("paused why"));
	node(HB_STATE_UP, HB_REASON_NONE, LIFE + 1);
	PROGRAM(STOPPED, 0, RUNNING);
	CHECK(told(""));
}

TEST(after_a_reload_the_program_decides)
{
	begin_numbered();
	module_reload();
	PROGRAM(UP, OLD, RUNNING);
	CHECK(told("ready") && w.verdict.incarnation == LIFE + 1);
	for (__u64 number = 0; number <= NEW; number += NEW) {
		begin_numbered();
		module_reload();
		PROGRAM(UP, number, RUNNING);
		CHECK(w.verdict.incarnation == LIFE && w.verdict.program == OLD);
		CHECK(told("lost restart, ready") && w.verdict.program == number);
	}
	begin_numbered();
	module_reload();
	PROGRAM(MAINTENANCE, 0, RUNNING);
	CHECK(told("") && is_lost_after(GRACE) && w.verdict.program == OLD);
}

TEST(a_maintenance_hides_no_restart_and_no_end)
{
	begin_numbered();
	PROGRAM(MAINTENANCE, OLD, RUNNING);
	CHECK(told("paused service-maintenance") && !worker_due_ns(&w));
	PROGRAM(MAINTENANCE, NEW, RUNNING);
	CHECK(told("lost service-restart") && w.verdict.program == OLD);
	PROGRAM(UP, NEW, RUNNING);
	CHECK(told("ready"));
	PROGRAM(MAINTENANCE, NEW, ENDED);
	CHECK(told("lost service-stopped") && w.verdict.program == NEW);
}

TEST(a_unit_keeps_its_jobs_until_it_has_ended)
{
	begin_numbered();
	PROGRAM(STOPPED, OLD, STOPPING);
	CHECK(told("paused service-stopped") && !worker_due_ns(&w));
	PROGRAM(STOPPED, OLD, ENDED);
	CHECK(told("lost service-stopped"));
	begin_numbered();
	PROGRAM(EXITED, OLD, STOPPING);
	CHECK(told("paused service-exited"));
	PROGRAM(EXITED, OLD, ENDED);
	CHECK(told("lost service-exited"));
}

TEST(an_end_that_nobody_tells_has_a_limit)
{
	begin_numbered();
	PROGRAM(STOPPED, OLD, LEAVING);
	CHECK(told("paused service-stopped") && is_lost_after(STOP));
	begin_numbered();
	w.grace_ns = 2 * STOP;
	PROGRAM(MAINTENANCE, OLD, LEAVING);
	CHECK(told("paused service-maintenance") && is_lost_after(2 * STOP));
	begin_numbered();
	PROGRAM(UNKNOWN, OLD, STOPPING);
	CHECK(told("paused service-unknown") && is_lost_after(STOP));
	begin_numbered();
	PROGRAM(FROZEN, OLD, STOPPING);
	CHECK(told("paused service-frozen") && is_lost_after(GRACE));
}

TEST(a_power_loss_during_a_stop_gets_the_grace)
{
	begin_numbered();
	PROGRAM(STOPPED, OLD, LEAVING);
	CHECK(told("paused service-stopped") && !worker_is_doubted(&w));
	NODE(DOWN, TIMEOUT);
	CHECK(told("") && is_lost_after(GRACE));
}

TEST(a_program_can_outlive_the_goodbye_but_not_the_boot)
{
	begin_numbered();
	NODE(LEFT, REBOOT);
	CHECK(told("paused why") && !worker_is_doubted(&w));
	NODE(DOWN, OVERDUE);
	CHECK(told("") && is_lost_after(STOP));
	begin_numbered();
	NODE(LEFT, SHUTDOWN);
	CHECK(told("paused why"));
	node(HB_STATE_UP, HB_REASON_NONE, LIFE + 1);
	CHECK(told("lost restart") && w.verdict.program == OLD);
}

TEST(a_shared_doubt_loses_nobody_until_its_time_is_over)
{
	struct worker_excuse shared = { .shared_ns = now + 20 * S };

	begin_numbered();
	NODE(DOWN, TIMEOUT);
	CHECK(told("paused why") && worker_is_doubted(&w));
	pass_with(GRACE, shared);
	pass_with(15 * S - 1, shared);
	CHECK(told(""));
	pass_with(1, shared);
	CHECK(told("lost why"));
}

TEST(who_stays_away_after_a_shared_doubt_gets_the_grace)
{
	begin_numbered();
	PROGRAM(FROZEN, OLD, RUNNING);
	CHECK(told("paused service-frozen"));
	pass_with(GRACE, (struct worker_excuse){ .shared_ns = now + 300 * S });
	pass_with(S, (struct worker_excuse){ .returned_ns = now + S });
	CHECK(told("") && is_lost_after(GRACE));
}

TEST(so_does_the_last_to_return_from_a_short_one)
{
	begin_numbered();
	NODE(DOWN, TIMEOUT);
	CHECK(told("paused why"));
	pass_with(GRACE, (struct worker_excuse){ .returned_ns = now + 4 * S });
	CHECK(told("") && is_lost_after(4 * S));
}

TEST(a_removal_after_the_goodbye_ends_no_program)
{
	begin_numbered();
	NODE(LEFT, SHUTDOWN);
	CHECK(told("paused why"));
	NODE(ADMIN_DOWN, REMOVED);
	worker_forget(&w, NODE_MISSING, "missing");
	CHECK(told("") && is_lost_after(STOP));
}
