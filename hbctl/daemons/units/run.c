// SPDX-License-Identifier: GPL-2.0
/* Run the unit of each group with Run while this node has its lease.
 *
 * The kernel chooses the holder, and fences it. This file only carries facts
 * and steps between the kernel, systemd and run-rules.c. It keeps nothing that
 * safety needs, so the daemon can restart while a unit runs.
 */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <systemd/sd-daemon.h>

#include "base/array.h"
#include "base/text.h"
#include "daemons/units/run.h"
#include "state/cgroup.h"
#include "state/groups.h"

#define REPORT_NS	NS_PER_SEC

#define for_each_run(run, all) \
	for ((run) = run_next(all, (all)->v); (run); \
	     (run) = run_next(all, (run) + 1))
#define TEXT_SET(field, text)	snprintf(field, sizeof(field), "%s", text)

/* The properties of a unit. The constant texts belong to systemd's answer. */
struct properties {
	const char *id, *load, *active, *sub, *slice, *cgroup;
	char **triggers;
	uint32_t job, restarts, main;
	uint64_t stop_us;
};

/* The first entry from @run on that is in use, or NULL */
static struct run *run_next(struct runs *all, struct run *run)
{
	while (run < all->v + RUNS_MAX && !*run->group)
		run++;
	return run < all->v + RUNS_MAX ? run : NULL;
}

static int names_read(sd_bus_message *msg, char ***names)
{
	daemon_must(sd_bus_message_enter_container(msg, 'v', "as"));
	daemon_must(sd_bus_message_read_strv(msg, names));
	return sd_bus_message_exit_container(msg);
}

static void names_free(char **names)
{
	for (char **name = names; name && *name; name++)
		free(*name);
	free(names);
}

static int property_read(struct properties *p, const char *name,
			 sd_bus_message *msg)
{
	if (!strcmp(name, "Id"))
		return sd_bus_message_read(msg, "v", "s", &p->id);
	if (!strcmp(name, "LoadState"))
		return sd_bus_message_read(msg, "v", "s", &p->load);
	if (!strcmp(name, "ActiveState"))
		return sd_bus_message_read(msg, "v", "s", &p->active);
	if (!strcmp(name, "SubState"))
		return sd_bus_message_read(msg, "v", "s", &p->sub);
	if (!strcmp(name, "Slice"))
		return sd_bus_message_read(msg, "v", "s", &p->slice);
	if (!strcmp(name, "ControlGroup"))
		return sd_bus_message_read(msg, "v", "s", &p->cgroup);
	if (!strcmp(name, "TriggeredBy"))
		return names_read(msg, &p->triggers);
	if (!strcmp(name, "Job"))
		return sd_bus_message_read(msg, "v", "(uo)", &p->job, NULL);
	if (!strcmp(name, "NRestarts"))
		return sd_bus_message_read(msg, "v", "u", &p->restarts);
	if (!strcmp(name, "MainPID"))
		return sd_bus_message_read(msg, "v", "u", &p->main);
	if (!strcmp(name, "TimeoutStopUSec"))
		return sd_bus_message_read(msg, "v", "t", &p->stop_us);
	return sd_bus_message_skip(msg, "v");
}

static void properties_read(struct properties *p, sd_bus_message *msg)
{
	const char *name;

	daemon_must(sd_bus_message_enter_container(msg, 'a', "{sv}"));
	while (daemon_must(sd_bus_message_enter_container(msg, 'e', "sv"))) {
		daemon_must(sd_bus_message_read(msg, "s", &name));
		daemon_must(property_read(p, name, msg));
		daemon_must(sd_bus_message_exit_container(msg));
	}
}

/* The unit's next properties show what has come of a command. */
static int on_command(sd_bus_message *reply, void *data, sd_bus_error *error)
{
	const sd_bus_error *refusal = sd_bus_message_get_error(reply);

	(void)data;
	(void)error;
	if (refusal)
		hb_warn("systemd: %s", HB_TEXT(refusal->message ?: ""));
	return 0;
}

static void job_add(struct run *run, const char *method, const char *unit)
{
	daemon_must(systemd_call(run->all->systemd, method, on_command, NULL,
				 "ss", unit, "replace"));
}

static int on_change(sd_bus_message *msg, void *data, sd_bus_error *error)
{
	struct run *run = data;

	(void)msg;
	(void)error;
	run->stale = true;
	daemon_wake(run->all->daemon);
	return 0;
}

/* Without the reference, systemd forgets an idle unit without a last word. */
static void run_follow(struct run *run, const char *id)
{
	sd_bus *bus = run->all->systemd->bus;
	char *path;

	TEXT_SET(run->id, id);
	run->match = sd_bus_slot_unref(run->match);
	daemon_must(sd_bus_path_encode(SYSTEMD_OBJECT "/unit", id, &path));
	daemon_must(sd_bus_match_signal_async(bus, &run->match, SYSTEMD, path,
					      SYSTEMD_PROPERTIES,
					      "PropertiesChanged", on_change,
					      systemd_expect, run));
	daemon_must(sd_bus_call_method_async(bus, NULL, SYSTEMD, path,
					     SYSTEMD ".Unit", "Ref", on_command,
					     NULL, ""));
	free(path);
	run->stale = true;
}

/* The kernel grants a lease only if the cgroup of the slice exists. After a
 * change of Slice, a unit keeps its old cgroup until that is empty.
 */
static void slice_take(struct run *run, const struct properties *p)
{
	char *cgroup = run_slice_cgroup(run->all->root, p->slice);
	bool loaded = !strcmp(p->load, "loaded");
	bool stays = *p->cgroup &&
		     !hb_cgroup_is_within(p->cgroup + 1, run->fence);
	bool fenced = hb_cgroup_is_within(cgroup, run->fence);
	bool fits = loaded && fenced && !stays;

	if (run->facts.fits && !loaded)
		hb_warn("group %s: this node cannot run %s, which is %s",
			run->group, HB_TEXT(run->unit), HB_TEXT(p->load));
	else if (run->facts.fits && !fenced)
		hb_warn("group %s: %s would run in the cgroup %s, outside the fence %s; correct its Slice",
			run->group, HB_TEXT(run->unit), HB_TEXT(cgroup),
			HB_TEXT(run->fence));
	else if (run->facts.fits && stays)
		hb_warn("group %s: %s still has the cgroup %s, outside the fence; end the processes there, and run 'systemctl daemon-reload'",
			run->group, HB_TEXT(run->unit), HB_TEXT(p->cgroup + 1));
	if (fits && strcmp(run->slice, p->slice) != 0)
		job_add(run, "StartUnit", p->slice);
	TEXT_SET(run->slice, fits ? p->slice : "");
	run->facts.fits = fits && !run->escaped;
	free(cgroup);
}

static int on_properties(sd_bus_message *msg, void *data, sd_bus_error *error)
{
	struct properties p = { "", "invalid", "inactive", "", "", "" };
	int err = sd_bus_message_get_errno(msg);
	struct run *run = data;
	bool inactive, restarts;

	if (err != EINVAL && err != EBADR) {
		systemd_expect(msg, NULL, error);
		properties_read(&p, msg);
	}
	inactive = !strcmp(p.active, "inactive");
	restarts = !strcmp(p.sub, "auto-restart");
	run->question = sd_bus_slot_unref(run->question);
	run->stale = false;
	run->stop_us = p.stop_us;
	run->main = p.main;
	names_free(run->triggers);
	run->triggers = p.triggers;
	run->facts.failed = !p.job && !strcmp(p.sub, "failed");
	run->facts.idle = run->facts.failed || (!p.job && inactive);
	run->facts.active = !strcmp(p.active, "active") ||
			    !strcmp(p.active, "reloading");
	run->facts.queued = restarts || (p.job && inactive);
	/* systemd counts a restart only when it begins. */
	run->facts.restarts = p.restarts + restarts;
	slice_take(run, &p);
	if (*p.id && strcmp(run->id, p.id) != 0)
		run_follow(run, p.id);
	daemon_wake(run->all->daemon);
	return 0;
}

/* systemd answers in order, so the answer comes after all earlier commands. */
static void run_ask(struct run *run)
{
	char *path;

	daemon_must(sd_bus_path_encode(SYSTEMD_OBJECT "/unit", run->unit,
				       &path));
	daemon_must(sd_bus_call_method_async(run->all->systemd->bus,
					     &run->question, SYSTEMD, path,
					     SYSTEMD_PROPERTIES, "GetAll",
					     on_properties, run, "s", ""));
	free(path);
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
	sd_bus_slot_unref(run->question);
	sd_bus_slot_unref(run->match);
	names_free(run->triggers);
	*run = (struct run){ };
}

/* Until systemd answers, a valid lease shows that the unit runs. */
static void run_begin(struct runs *all, struct run *run,
		      const struct hb_rec *group)
{
	*run = (struct run){
		.all = all,
		.stop_us = hb_uint(group, HB_A_GROUP_STOP_TIME_US),
		.stale = true,
		.facts.fits = true,
		.facts.idle = hb_uint(group, HB_A_GROUP_LEASE_STATE) !=
			      HB_LEASE_STATE_VALID,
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
	struct run *run, *unused = NULL;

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
	hb_put_uint(conn, HB_A_GROUP_STOP_TIME_US, run->stop_us);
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
		job_add(run, "StartUnit", run->slice);
}

static void unit_kill(struct run *run, const char *unit)
{
	daemon_must(systemd_call(run->all->systemd, "KillUnit", NULL, NULL,
				 "ssi", unit, "all", SIGKILL));
}

/* A socket or a timer would start the unit again, without a lease. */
static void triggers_stop(struct run *run)
{
	for (char **name = run->triggers; name && *name; name++)
		job_add(run, "StopUnit", *name);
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
		job_add(run, "StartUnit", run->unit);
		break;
	case RUN_STOP:
		triggers_stop(run);
		job_add(run, "StopUnit", run->unit);
		break;
	case RUN_KILL:
		triggers_stop(run);
		job_add(run, "StopUnit", run->unit);
		unit_kill(run, run->unit);
		/* A container is not in the cgroup of its unit. */
		if (*run->slice)
			unit_kill(run, run->slice);
		break;
	case RUN_RESET:
		daemon_must(systemd_call(run->all->systemd, "ResetFailedUnit",
					 on_command, NULL, "s", run->unit));
		break;
	}
	run->stale = true;
}

/* @last: the step before, which is repeated without a word */
static void step_log(struct run *run, enum run_step step, enum run_step last)
{
	const char *unit = HB_TEXT(run->unit);

	if (run->memory.rests_ns > run->told_rest_ns)
		hb_warn("group %s: %s fails here, so this node gives way",
			run->group, unit);
	run->told_rest_ns = run->memory.rests_ns;
	if (step == RUN_START)
		printf("group %s: starting %s\n", run->group, unit);
	else if (step == RUN_STOP && step != last)
		printf("group %s: stopping %s\n", run->group, unit);
	else if (step == RUN_KILL && step != last)
		hb_warn("group %s: killing %s, because this node is not the holder",
			run->group, unit);
}

/* A login session, as with PAMName or su, takes a process to another slice. */
static void main_watch(struct run *run)
{
	char cgroup[PATH_MAX];

	if (!run->main || !run->facts.fits ||
	    !hb_cgroup_of((pid_t)run->main, cgroup, sizeof(cgroup)) ||
	    hb_cgroup_is_within(cgroup, run->fence))
		return;
	hb_warn("group %s: %s has moved to the cgroup %s, outside the fence; correct the unit, and run 'systemctl daemon-reload'",
		run->group, HB_TEXT(run->unit), HB_TEXT(cgroup));
	run->escaped = true;
	run->facts.fits = false;
}

static int run_round(struct run *run, const struct hb_rec *group)
{
	struct daemon *daemon = run->all->daemon;
	enum run_step step = RUN_WAIT, last = run->memory.step;
	struct run_facts *f = &run->facts;
	bool known = !run->stale && !run->question;
	__u64 now = daemon->now_ns;
	int code = 0;

	f->lease = hb_uint(group, HB_A_GROUP_LEASE_STATE);
	f->holds = hb_uint(group, HB_A_GROUP_HOLDS);
	f->recalled = hb_uint(group, HB_A_GROUP_RECALLED);
	f->leaving = run->all->leaving;
	f->populated = *run->slice && hb_cgroup_is_populated(run->fence);
	f->empty = hb_cgroup_is_empty(run->fence);
	if (known) {
		main_watch(run);
		step = run_decide(&run->memory, f, now);
	}
	step_log(run, step, last);
	/* If systemd hangs, a unit that runs goes on, but none can start. */
	if (known || (!f->idle && !f->empty &&
		      f->lease == HB_LEASE_STATE_VALID))
		code = run_report(run, now);
	if (!code)
		step_take(run, step, now);
	if (run->stale && !run->question)
		run_ask(run);
	if (run->memory.repeat_ns > now)
		daemon_wake_at(daemon, run->memory.repeat_ns);
	daemon_wake_at(daemon, now + REPORT_NS);
	return code;
}

/* systemd waits as long as the kernel does. */
static void runs_leave(struct runs *all)
{
	struct run *run;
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
	struct hb_rec **group;
	struct run *run;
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
	for_each_run(run, all)
		code = code ?: run_round(run,
					 hb_group_find(&groups, run->group));
	if (!code && all->leaving)
		runs_leave(all);
	hb_groups_free(&groups);
	return code;
}

void runs_reloaded(struct runs *all)
{
	struct run *run;

	for_each_run(run, all) {
		run->stale = true;
		run->escaped = false;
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
