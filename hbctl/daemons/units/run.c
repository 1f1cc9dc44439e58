// SPDX-License-Identifier: GPL-2.0
/* Run the unit of each group with Run while this node has its lease.
 *
 * The kernel chooses the holder, and fences it. This file only carries facts
 * and steps between the kernel, systemd and run-rules.c. It keeps nothing that
 * safety needs, so the daemon can restart while a unit runs.
 *
 * The guard of a unit lets systemd start it only with the permit. That comes
 * after the lease, and goes before the release. If the lease expires between
 * the two, the kernel's ban on new programs holds until the release.
 */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-daemon.h>

#include "base/array.h"
#include "daemons/units/run-check.h"
#include "daemons/units/run-pam.h"
#include "daemons/units/run-unit.h"
#include "runtime/status.h"
#include "state/cgroup.h"
#include "state/groups.h"
#include "state/runs.h"

#define REPORT_NS	NS_PER_SEC

#define for_each_run(run, all) \
	for (auto run = run_next(all, (all)->v); (run); \
	     (run) = run_next(all, (run) + 1))

/* The first entry from @run on that is in use, or NULL */
static struct run *run_next(struct runs *all, struct run *run)
{
	while (run < all->v + RUNS_MAX && !*run->group)
		run++;
	return run < all->v + RUNS_MAX ? run : NULL;
}

static int on_root(sd_bus_message *msg, void *data, sd_bus_error *error)
{
	struct runs *all = data;
	const char *root;

	systemd_expect(msg, NULL, error);
	daemon_must(sd_bus_message_read(msg, "v", "s", &root));
	TEXT_SET(all->root, root);
	return 0;
}

static void run_drop(struct run *run)
{
	hb_permit_withdraw(run->unit);
	hb_run_note_write(run->unit, &(struct hb_run_note){ });
	run_unit_free(run);
	*run = (struct run){ };
}

/* Until systemd answers, a valid lease shows that the unit runs. */
static void run_begin(struct runs *all, struct run *run,
		      const struct hb_rec *group)
{
	bool valid = hb_uint(group, HB_A_GROUP_LEASE_STATE) ==
		     HB_LEASE_STATE_VALID;

	*run = (struct run){
		.all = all,
		.facts.stop_us = hb_uint(group, HB_A_GROUP_STOP_TIME_US),
		.stale = true,
		.facts.fits = true,
		.facts.unit = valid ? UNIT_ACTIVE : UNIT_INACTIVE,
	};
	TEXT_SET(run->group, hb_str(group, HB_A_GROUP_NAME));
	TEXT_SET(run->unit, hb_str(group, HB_A_GROUP_RUN));
	TEXT_SET(run->fence, hb_str(group, HB_A_GROUP_FENCE_TARGET));
	daemon_must(sd_bus_call_method_async(all->systemd->bus, NULL, SYSTEMD,
					     SYSTEMD_OBJECT, SYSTEMD_PROPERTIES,
					     "Get", on_root, all, "ss",
					     SYSTEMD_MANAGER, "ControlGroup"));
}

static bool run_is_of(const struct run *run, const struct hb_rec *group)
{
	return group && !strcmp(run->group, hb_str(group, HB_A_GROUP_NAME)) &&
	       !strcmp(run->unit, hb_str(group, HB_A_GROUP_RUN)) &&
	       !strcmp(run->fence, hb_str(group, HB_A_GROUP_FENCE_TARGET));
}

static void runs_add(struct runs *all, const struct hb_rec *group)
{
	struct run *unused = NULL;

	hb_for_each(run, all->v, RUNS_MAX) {
		if (run_is_of(run, group))
			return;
		if (!*run->group)
			unused = run;
	}
	if (unused)
		run_begin(all, unused, group);
}

/* An operator may have removed the group meanwhile. */
static int run_report(const struct run *run, __u64 now)
{
	struct hb_conn *conn = run->all->daemon->conn;
	int err;

	hb_request(conn, HB_CMD_PROGRAM_SET);
	hb_put_str(conn, HB_A_GROUP_NAME, run->group);
	hb_put_uint(conn, HB_A_GROUP_CANDIDACY,
		    run_candidacy(&run->memory, &run->facts, now));
	hb_put_uint(conn, HB_A_GROUP_FAILED, run->memory.demoted);
	hb_put_uint(conn, HB_A_GROUP_STOP_TIME_US,
		    run_stop_us(&run->memory, &run->facts));
	err = hb_send(conn, NULL);
	return hb_request_result(conn, err == -ENOENT ? 0 : err, "group",
				 run->group);
}

/* The unit starts in a later round, whose group cannot change any more. */
static void lease_ask(struct run *run, unsigned int cmd, __u64 now)
{
	struct hb_conn *conn = run->all->daemon->conn;
	int err;

	hb_request(conn, cmd);
	hb_put_str(conn, HB_A_GROUP_NAME, run->group);
	err = hb_send(conn, NULL);
	if (!err || err == -EAGAIN || err == -EBUSY)
		return;
	hb_request_fail(conn, "lease", run->group);
	run_count_end(&run->memory, now);
	/* Somebody may have stopped the slice. */
	if (err == -ENOENT && *run->slice)
		run_job_add(run, "StartUnit", run->slice);
}

static void unit_kill(struct run *run, const char *unit)
{
	daemon_must(systemd_call(run->all->systemd, "KillUnit", NULL, NULL,
				 "ssi", unit, "all", SIGKILL));
}

/* A socket or a timer would start the unit again, without a lease. */
static void triggers_stop(struct run *run)
{
	for (size_t i = 0; i < run->triggers.n; i++)
		run_job_add(run, "StopUnit", run->triggers.v[i]);
}

static void unit_stop(struct run *run)
{
	triggers_stop(run);
	run_job_add(run, "StopUnit", run->unit);
}

static void step_take(struct run *run, enum run_step step, __u64 now)
{
	switch (step) {
	case RUN_WAIT:
		return;
	case RUN_REQUEST:
		lease_ask(run, HB_CMD_LEASE_NEW, now);
		return;
	case RUN_RELEASE:
		triggers_stop(run);
		lease_ask(run, HB_CMD_LEASE_DEL, now);
		return;
	case RUN_START:
		run_job_add(run, "StartUnit", run->unit);
		break;
	case RUN_STOP:
		unit_stop(run);
		break;
	case RUN_KILL:
		/* A stop would cancel a start that only waits for its guard. */
		if (!run_is_idle(&run->facts))
			unit_stop(run);
		unit_kill(run, run->unit);
		/* A container is not in the cgroup of its unit. */
		if (*run->slice)
			unit_kill(run, run->slice);
		break;
	case RUN_RESET:
		daemon_must(systemd_call(run->all->systemd, "ResetFailedUnit",
					 run_on_command, NULL, "s", run->unit));
		break;
	}
	run->stale = true;
}

/* @last: the step before, which is repeated without a word */
static void step_log(struct run *run, enum run_step step, enum run_step last)
{
	bool rests = run->memory.rests_ns > run->all->daemon->now_ns;
	const char *unit = HB_TEXT(run->unit);

	if (rests && !run->told_rest)
		hb_warn("group %s: %s fails here, so this node gives way",
			run->group, unit);
	run->told_rest = rests;
	if (step == RUN_START)
		printf("group %s: starting %s\n", run->group, unit);
	else if (step == RUN_STOP && step != last)
		printf("group %s: stopping %s\n", run->group, unit);
	else if (step == RUN_KILL && step != last)
		hb_warn("group %s: killing %s, because this node is not the holder",
			run->group, unit);
}

/* A foreign unit is outside the fence only until it has stopped. */
static void fault_tell(struct run *run)
{
	const char *fault = run->memory.state > RUN_FOREIGN ?
			    run_unit_fault(run) : "";
	char text[2 * FAULT_SIZE];

	snprintf(text, sizeof(text),
		 "group %s: this node cannot start %s, which %s",
		 run->group, HB_TEXT(run->unit), fault);
	if (*fault && strcmp(fault, run->told) != 0)
		hb_warn("%s", text);
	TEXT_SET(run->told, fault);
	status_fault(HB_FAULT_UNFIT, run->unit, *fault ? text : NULL);
}

static const char *pause_word(const struct run *run)
{
	if (run->memory.state >= RUN_ENDING ||
	    run->memory.unit == UNIT_STOPPING)
		return "stopping";
	if (run->facts.check == CHECK_FAILED)
		return "failing its Check";
	return run->memory.unit == UNIT_DOWN ? "down" : "starting";
}

static void note_write(const struct run *run)
{
	enum run_state state = run->memory.state;
	struct hb_run_note note = { run->memory.pause_ns };

	if (run->facts.unit == UNIT_ACTIVE &&
	    (state == RUN_COMING || state == RUN_WORKING))
		note.active_ns = run->active_ns;
	note.guard_undone = run->guard_undone;
	TEXT_SET(note.word, note.pause_ns ? pause_word(run) : "");
	hb_run_note_write(run->unit, &note);
}

/* Returns false if the permit has just gone. Somebody may have used it since
 * systemd's last answer, so only the next one shows that the unit is idle.
 */
static bool permit_update(struct run *run, __u64 now)
{
	int err;

	if (run_is_wanted(&run->memory, &run->facts, now)) {
		run_pam_link();
		err = hb_permit_give(run->unit);
		if (err)
			hb_warn("group %s: cannot let %s start, because of /run/hb-units: %s",
				run->group, HB_TEXT(run->unit), strerror(err));
		return true;
	}
	if (!hb_permit_withdraw(run->unit))
		return true;
	run_unit_doubt(run);
	return false;
}

static bool has_standby(const struct run *run, const struct hb_list *members,
			const char *self)
{
	hb_for_each(member, members->v, members->n)
		if (hb_member_is_in(*member, run->group) &&
		    strcmp(hb_str(*member, HB_A_MEMBER_NAME), self) != 0 &&
		    (*member)->tb[HB_A_MEMBER_CANDIDACY] &&
		    hb_uint(*member, HB_A_MEMBER_CANDIDACY) ==
		    HB_CANDIDACY_CANDIDATE)
			return true;
	return false;
}

static void kernel_take(struct run *run, const struct hb_groups *groups,
			const char *self)
{
	const struct hb_rec *group = hb_group_find(groups, run->group);
	bool holds = hb_uint(group, HB_A_GROUP_HOLDS);
	struct run_facts *f = &run->facts;

	/* A disk may have been unmounted just after systemd's last answer. */
	run->stale |= run->has_disk && holds && !f->holds;
	f->lease = hb_uint(group, HB_A_GROUP_LEASE_STATE);
	f->holds = holds;
	f->recalled = hb_uint(group, HB_A_GROUP_RECALLED);
	f->leaving = run->all->leaving;
	f->standby = has_standby(run, &groups->members, self);
	f->populated = *run->slice && hb_cgroup_is_populated(run->fence);
	f->empty = hb_cgroup_is_empty(run->fence);
}

/* A member that has never been among the Holders keeps its own unit. */
static bool is_concerned(const struct run *run, const struct hb_list *members,
			 const char *self)
{
	const struct hb_rec *own = hb_member_find(members, run->group, self);

	return run->memory.state != RUN_UNSEEN ||
	       run->facts.lease != HB_LEASE_STATE_NONE ||
	       (own && hb_uint(own, HB_A_MEMBER_RANK)) ||
	       hb_guard_is_stored(run->unit);
}

/* No change of the unit tells that a disk has been mounted or unmounted. */
static bool doubts_disks(const struct run *run, __u64 now)
{
	return run->has_disk && run_is_idle(&run->facts) && !run->question &&
	       (*run->disk || run->facts.holds) &&
	       now >= run->answered_ns + REPORT_NS;
}

/* systemd's last answer still holds. */
static int run_step(struct run *run, __u64 now)
{
	enum run_step step, last = run->memory.step;
	int code = run_check_take(run);

	if (code)
		return code;
	run->facts.fits = run_unit_fits(run);
	step = run_decide(&run->memory, &run->facts, now);
	if (!permit_update(run, now) && step == RUN_RELEASE)
		step = RUN_WAIT;
	step_log(run, step, last);
	note_write(run);
	code = run_report(run, now);
	if (!code)
		step_take(run, step, now);
	return code;
}

static int run_round(struct run *run)
{
	struct daemon *daemon = run->all->daemon;
	struct run_facts *f = &run->facts;
	__u64 now = daemon->now_ns;
	int code = 0;

	run->stale |= doubts_disks(run, now);
	if (!run->stale && !run->question) {
		code = run_step(run, now);
	} else {
		permit_update(run, now);
		/* If systemd hangs, a unit that runs goes on. */
		if (!run_is_idle(f) && !f->empty &&
		    f->lease == HB_LEASE_STATE_VALID)
			code = run_report(run, now);
	}
	fault_tell(run);
	run_unit_refresh(run);
	if (run->memory.repeat_ns > now)
		daemon_wake_at(daemon, run->memory.repeat_ns);
	return code;
}

static int runs_turn(struct runs *all, const struct hb_groups *groups)
{
	struct daemon *daemon = all->daemon;
	struct hb_node *node;
	int err = hb_get_node(daemon->conn, &node), code = 0;

	if (err)
		return daemon_fail(daemon, err, "node");
	for_each_run(run, all) {
		kernel_take(run, groups, hb_node_name(node));
		if (is_concerned(run, &groups->members, hb_node_name(node)))
			code = code ?: run_round(run);
		else
			code = code ?: run_check_take(run);
		daemon_wake_at(daemon, daemon->now_ns + REPORT_NS);
	}
	status_faults_publish();
	hb_node_free(node);
	return code;
}

/* systemd waits as long as the kernel does. */
static void runs_leave(struct runs *all)
{
	bool done = true;

	for_each_run(run, all) {
		done &= run->facts.lease == HB_LEASE_STATE_NONE;
		if (run->facts.lease == HB_LEASE_STATE_VALID)
			sd_notify(0, "EXTEND_TIMEOUT_USEC=10000000");
	}
	if (done)
		daemon_exit(all->daemon, 0);
}

/* Most nodes have no such group, and read nothing for the events of peers. */
int runs_round(struct runs *all)
{
	struct hb_groups groups = { };
	int code;

	if (!all->look && !run_next(all, all->v))
		return 0;
	code = hb_groups_read(all->daemon->conn, "groups", &groups);
	if (code) {
		hb_groups_free(&groups);
		return code;
	}
	all->look = false;
	for_each_run(run, all)
		if (!run_is_of(run, hb_group_find(&groups, run->group)))
			run_drop(run);
	hb_for_each(group, groups.list.v, groups.list.n)
		if ((*group)->tb[HB_A_GROUP_RUN])
			runs_add(all, *group);
	code = runs_turn(all, &groups);
	if (!code && all->leaving)
		runs_leave(all);
	hb_groups_free(&groups);
	return code;
}

void runs_reloaded(struct runs *all)
{
	for_each_run(run, all) {
		run->stale = true;
		run->searched = false;
		names_free(&run->booted);
		*run->escape = 0;
	}
}

static int on_jobs(sd_bus_message *msg, void *data, sd_bus_error *error)
{
	struct runs *all = data;
	const char *unit, *type;

	systemd_expect(msg, NULL, error);
	daemon_must(sd_bus_message_enter_container(msg, 'a', "(usssoo)"));
	while (daemon_must(sd_bus_message_read(msg, "(usssoo)", NULL, &unit,
					       &type, NULL, NULL, NULL)))
		if (!strcmp(unit, "hb.service") &&
		    (!strcmp(type, "stop") || !strcmp(type, "restart")))
			all->leaving = true;
	if (all->leaving)
		daemon_wake(all->daemon);
	else
		daemon_exit(all->daemon, 0);
	return 0;
}

/* systemd does not tell a unit why it stops, but it shows what is queued. */
void runs_stop(struct runs *all)
{
	if (run_next(all, all->v))
		daemon_must(systemd_call(all->systemd, "ListJobs", on_jobs, all,
					 ""));
	else
		daemon_exit(all->daemon, 0);
}
