// SPDX-License-Identifier: GPL-2.0
/* What systemd knows about the unit of a group, and whether hb can run it
 *
 * A question begins with the unit. If a start may follow, it goes on through
 * the units that only this start would start, in search of a disk. D-Bus limits
 * the open calls, so it asks for one unit after the other.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/slice.h"
#include "base/text.h"
#include "daemons/units/run-reach.h"
#include "daemons/units/run-unit.h"
#include "state/cgroup.h"
#include "state/runs.h"

#define PAGE_CACHE \
	"but a fence does not stop the page cache; mount a local disk at boot, and give a shared one a cluster file system"
#define LOOP \
	"so it would run in a loop; leader.rst shows how to run the job of a timer"

int run_on_command(sd_bus_message *reply, void *, sd_bus_error *)
{
	const sd_bus_error *refusal = sd_bus_message_get_error(reply);

	if (refusal)
		hb_warn("systemd: %s", HB_TEXT(refusal->message ?: ""));
	return 0;
}

void run_job_add(struct run *run, const char *method, const char *unit)
{
	daemon_must(systemd_call(run->all->systemd, method, run_on_command,
				 NULL, "ss", unit, "replace"));
}

static int on_change(sd_bus_message *, void *data, sd_bus_error *)
{
	struct run *run = data;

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
					     SYSTEMD ".Unit", "Ref",
					     run_on_command, NULL, ""));
	free(path);
	run->stale = true;
}

/* The kernel grants a lease only if the cgroup of the slice exists. After a
 * change of Slice, a unit keeps its old cgroup until that is empty.
 */
static void slice_take(struct run *run, const struct properties *p)
{
	char *cgroup = hb_slice_cgroup(run->all->root, p->slice);

	*run->misfit = 0;
	if (strcmp(p->load, "loaded") != 0)
		FAULT_SET(run->misfit, "is %s", HB_TEXT(p->load));
	else if (!hb_cgroup_is_within(cgroup, run->fence))
		FAULT_SET(run->misfit,
			  "would run in the cgroup %s, outside the fence %s; correct its Slice, or omit Fence and run 'hbctl apply'",
			  HB_TEXT(cgroup), HB_TEXT(run->fence));
	else if (*p->cgroup && !hb_cgroup_is_within(p->cgroup + 1, run->fence))
		FAULT_SET(run->misfit,
			  "still has the cgroup %s, outside the fence; end the processes there, and run 'systemctl daemon-reload'",
			  HB_TEXT(p->cgroup + 1));
	if (!*run->misfit && strcmp(run->slice, p->slice) != 0)
		run_job_add(run, "StartUnit", p->slice);
	TEXT_SET(run->slice, *run->misfit ? "" : p->slice);
	free(cgroup);
}

static bool mounts_a_disk(const struct names *lines)
{
	for (size_t i = 0; i < lines->n; i++)
		if (run_mounts_exclusive_disk(lines->v[i]))
			return true;
	return false;
}

static void commands_take(struct run *run, const struct properties *p)
{
	*run->refusal = 0;
	run->oneshot = !strcmp(p->type, "oneshot");
	if (run->oneshot && !p->remains)
		FAULT_SET(run->refusal, "has Type=oneshot, " LOOP);
	if (mounts_a_disk(&p->before) || mounts_a_disk(&p->commands))
		FAULT_SET(run->refusal, "mounts a block device, " PAGE_CACHE);
	for (size_t i = 0; i < p->commands.n; i++)
		if (run_starts_loose_container(p->commands.v[i], run->all->root,
					       run->fence))
			FAULT_SET(run->refusal,
				  "starts a container that the fence cannot kill; add --cgroup-parent=%s to its 'docker run'",
				  HB_TEXT(basename(run->fence)));
}

static bool is_of_kind(const char *unit, const char *kind)
{
	return !strcmp(strrchr(unit, '.') ?: "", kind);
}

static void needs_add(struct run *run, const struct properties *p)
{
	hb_for_each(name, p->needs.v, p->needs.n)
		if (!is_of_kind(*name, ".slice") &&
		    !is_of_kind(*name, ".device") &&
		    strcmp(*name, "-.mount") != 0 &&
		    !names_have(&run->booted, *name) &&
		    !names_have(&run->needs, *name))
			names_add(&run->needs, *name);
}

/* The state does not tell, because an enabled unit starts all that it needs
 * even if its guard then stops the unit itself.
 */
static bool starts_at_boot(const struct run *run, const struct properties *p)
{
	hb_for_each(name, p->users.v, p->users.n)
		if (is_of_kind(*name, ".target") &&
		    !names_have(&run->needs, *name))
			return true;
	return false;
}

static void need_take(struct run *run, const struct properties *p)
{
	bool disk = is_of_kind(p->id, ".mount") &&
		    run_is_exclusive_disk(p->what, p->type);
	bool at_boot = starts_at_boot(run, p);

	run->has_disk |= disk;
	if (disk && (!at_boot || strcmp(p->active, "active") != 0))
		FAULT_SET(run->found, "would mount %s with %s, " PAGE_CACHE,
			  HB_TEXT(p->what), HB_TEXT(p->id));
	if (!at_boot)
		needs_add(run, p);
}

static int on_need(sd_bus_message *msg, void *data, sd_bus_error *error);

static void need_ask(struct run *run)
{
	run->question = sd_bus_slot_unref(run->question);
	if (run->asked < run->needs.n) {
		properties_ask(run->all->systemd->bus, &run->question,
			       run->needs.v[run->asked++], on_need, run);
		return;
	}
	TEXT_SET(run->disk, run->found);
	run->searched = true;
	daemon_wake(run->all->daemon);
}

/* The last unit is a target of the boot, such as local-fs.target. As long as
 * that is among the needs, its disks look as if only this start mounted them.
 */
static void search_again(struct run *run)
{
	names_add(&run->booted, run->needs.v[run->asked - 1]);
	run->searched = false;
	run_unit_doubt(run);
	daemon_wake(run->all->daemon);
}

static int on_need(sd_bus_message *msg, void *data, sd_bus_error *)
{
	struct run *run = data;
	struct properties p;

	properties_read(&p, msg);
	if (is_of_kind(p.id, ".target") && starts_at_boot(run, &p)) {
		search_again(run);
	} else {
		need_take(run, &p);
		need_ask(run);
	}
	properties_free(&p);
	return 0;
}

/* The result of the last search holds while the unit runs. */
static void search_begin(struct run *run, const struct properties *p)
{
	names_free(&run->needs);
	run->asked = 0;
	if (run_is_idle(&run->facts) || !run->searched) {
		*run->found = 0;
		run->has_disk = false;
		needs_add(run, p);
	}
	need_ask(run);
}

static bool is_guarded(const struct run *run, const struct properties *p)
{
	char permit[PATH_MAX];

	snprintf(permit, sizeof(permit), HB_PERMITS_FOLDER "/%s", run->unit);
	return names_have(&p->paths, permit);
}

/* Without the lease, a start that still waits for other units ends at the
 * guard. To cancel that start would fail the upgrade of the unit's package.
 */
static bool ends_at_guard(const struct run *run, const struct properties *p)
{
	return run->facts.lease == HB_LEASE_STATE_NONE &&
	       (!strcmp(p->sub, "dead") || !strcmp(p->sub, "failed")) &&
	       is_guarded(run, p);
}

static void facts_take(struct run *run, const struct properties *p)
{
	struct run_facts *f = &run->facts;

	f->unit = run_unit_of(p->active, p->sub,
			      p->job && !ends_at_guard(run, p));
	f->troubled = strcmp(p->result, "success") != 0;
	f->notifies = strcmp(p->notify, "none") != 0;
	/* systemd counts a restart only when it begins. */
	f->restarts = p->restarts + !strcmp(p->sub, "auto-restart");
	f->stop_us = p->stop_us;
	/* The times of an inactive unit can be older than its lease. */
	f->changed_ns = strstr(p->active, "activating") ?
			MAX(p->left_us, p->began_us) * NS_PER_US : 0;
}

static int on_unit(sd_bus_message *msg, void *data, sd_bus_error *)
{
	struct run *run = data;
	struct properties p;

	properties_read(&p, msg);
	run->stale = false;
	run->answered_ns = hb_clock_ns(CLOCK_MONOTONIC);
	run->active_ns = p.entered_us * NS_PER_US;
	run->main = p.main;
	run->guard_undone = !strcmp(p.load, "loaded") && !is_guarded(run, &p) &&
			    hb_guard_is_loaded(run->unit);
	names_free(&run->triggers);
	run->triggers = p.triggers;
	p.triggers = (struct names){ };
	facts_take(run, &p);
	slice_take(run, &p);
	commands_take(run, &p);
	if (*p.id && strcmp(run->id, p.id) != 0)
		run_follow(run, p.id);
	search_begin(run, &p);
	properties_free(&p);
	return 0;
}

void run_unit_refresh(struct run *run)
{
	if (run->stale && !run->question)
		properties_ask(run->all->systemd->bus, &run->question,
			       run->unit, on_unit, run);
}

void run_unit_doubt(struct run *run)
{
	run->question = sd_bus_slot_unref(run->question);
	run->stale = true;
}

void run_unit_free(struct run *run)
{
	sd_bus_slot_unref(run->question);
	sd_bus_slot_unref(run->match);
	names_free(&run->triggers);
	names_free(&run->needs);
	names_free(&run->booted);
}

/* A login session, as with PAMName or su, takes a process to another slice. */
static void main_watch(struct run *run)
{
	char cgroup[PATH_MAX];

	if (run->main && !*run->misfit && !*run->escape &&
	    hb_cgroup_of((pid_t)run->main, cgroup, sizeof(cgroup)) &&
	    !hb_cgroup_is_within(cgroup, run->fence))
		FAULT_SET(run->escape,
			  "has moved to the cgroup %s, outside the fence; correct the unit, and run 'systemctl daemon-reload'",
			  HB_TEXT(cgroup));
}

/* With RemainAfterExit, only a run shows whether the unit starts a program. */
static void job_watch(struct run *run)
{
	const struct run_memory *m = &run->memory;

	run->had_process |= m->unit == UNIT_ACTIVE && !m->empty_ns;
	if (run->oneshot && !run->had_process && m->state == RUN_FAILING &&
	    m->empty_ns)
		FAULT_SET(run->escape,
			  "has Type=oneshot and has left no process, " LOOP);
}

/* A refusal concerns the start. A unit that runs already, as after an upgrade
 * of hb, is safe as long as no other node starts it.
 */
bool run_unit_fits(struct run *run)
{
	bool runs = run->facts.lease == HB_LEASE_STATE_VALID &&
		    !run_is_idle(&run->facts);

	main_watch(run);
	job_watch(run);
	return runs ? !*run->misfit && !*run->escape : !*run_unit_fault(run);
}

const char *run_unit_fault(const struct run *run)
{
	if (*run->misfit)
		return run->misfit;
	if (*run->escape)
		return run->escape;
	return *run->refusal ? run->refusal : run->disk;
}
