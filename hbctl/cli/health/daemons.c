// SPDX-License-Identifier: GPL-2.0
/* Do the daemons run that this node needs, with the settings of the file, and
 * would their actions work?
 */
#include <stdlib.h>
#include <string.h>

#include "base/systemctl.h"
#include "cli/health/patroni.h"
#include "cli/health/symptom.h"
#include "cluster/roster.h"
#include "state/daemons.h"
#include "state/port.h"
#include "state/unit.h"

#define CHANGING \
	"systemd is starting or stopping it, so look again in a moment."
#define NO_PULSE	"a hang of this machine moves no virtual IP"

/**
 * struct instance - a daemon of this node
 * @kind: its row in the table
 * @need: what the cluster file asks of it
 * @group: the group for HB_PER_GROUP, or else NULL
 * @loss: what does not happen without it
 * @name: its name, such as "hb-act" or "hb-etcd@db"
 * @unit: its systemd unit
 */
struct instance {
	const struct hb_daemon_kind *kind;
	const struct hb_need *need;
	const char *group, *loss;
	char name[2 * HB_FMT_SIZE], unit[2 * HB_FMT_SIZE];
};

static void action_add(struct hb_health *health, const struct hb_symptom *fault)
{
	bool idle = fault->level == HB_REMARK;
	bool unfit = fault->cause == HB_CAUSE_UNFIT;

	hb_symptom_add(health, fault->level, HB_PROBLEM_ACTION, fault->subject,
		       idle ?
		       "That is right if its program belongs on other nodes." :
		       "Correct the action or its program. 'journalctl -u hb-act' has more.",
		       "Action=%s %s: %s", fault->subject,
		       idle ? "does nothing on this node" :
		       unfit ? "cannot work" : "fails", fault->what);
}

static void unit_add(struct hb_health *health, const struct hb_symptom *fault)
{
	char how[2 * HB_FMT_SIZE];

	snprintf(how, sizeof(how),
		 "'systemd-analyze verify %s' names the mistake. Then run 'systemctl daemon-reload'.",
		 fault->subject);
	hb_symptom_add(health, fault->level, HB_PROBLEM_ACTION, fault->subject,
		       how,
		       "%s has a mistake in its file, so its target cannot start it",
		       fault->subject);
}

/* The other daemons have no actions, but name the program that fails them. */
static void fault_add(struct hb_health *health, const struct instance *it,
		      const struct hb_symptom *fault)
{
	const struct hb_daemon_words *own = &it->kind->fault;
	char how[3 * HB_FMT_SIZE];

	snprintf(how, sizeof(how), "'journalctl -u %s' has more.", it->name);
	hb_symptom_add(health, fault->level, HB_PROBLEM_DAEMON, it->name,
		       own->what && !strcmp(own->what, fault->subject) ?
		       own->how : how, "%s%s: %s", it->name,
		       hb_fault_effect(fault), fault->what);
}

static bool is_outdated(const struct instance *it,
			const struct hb_daemon *daemon)
{
	return *it->need->digest && *daemon->digest &&
	       !strcmp(daemon->file, HB_CLUSTER_FILE) &&
	       strcmp(it->need->digest, daemon->digest) != 0;
}

static void status_examine(struct hb_health *health, const struct instance *it,
			   const struct hb_daemon *daemon)
{
	const struct hb_daemon_words *unready = &it->kind->unready;
	const char *name = it->name;

	if (daemon->mute)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, name,
			       "See whether /run is full.",
			       "%s cannot write its status, so nobody learns of its faults",
			       name);
	if (*daemon->refused)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FILE_DIFFERS,
			       name, "Correct this, and run 'hbctl apply'.",
			       "%s has refused the file, and keeps its old settings: %s",
			       name, daemon->refused);
	else if (is_outdated(it, daemon))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FILE_DIFFERS,
			       name, "Run 'hbctl apply'.",
			       "%s does not do what " HB_CLUSTER_FILE " says",
			       name);
	if (daemon->dry_run)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DRY_RUN, name,
			       "After the trial, remove DryRun from [Cluster], and run 'hbctl apply'.",
			       "%s is in a dry run (DryRun=yes), so it only logs its actions",
			       name);
	hb_for_each_symptom(fault, &daemon->faults)
		if (fault->cause == HB_CAUSE_UNLOADABLE)
			unit_add(health, fault);
		else if (it->kind->flags & HB_RUNS_ACTIONS)
			action_add(health, fault);
		else
			fault_add(health, it, fault);
	hb_for_each_symptom(fault, &daemon->holds)
		hb_symptoms_copy(&health->found, fault);
	if (daemon->reports && !daemon->ready && !daemon->faults.n &&
	    unready->what)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, name,
			       unready->how, "%s %s", name, unready->what);
	if (*daemon->exposed)
		hb_symptom_add(health, HB_REMARK, HB_PROBLEM_DAEMON, name,
			       "The unit of the package allows this, but a container may not.",
			       "%s can be late under load: %s", name,
			       daemon->exposed);
}

static void absence_add(struct hb_health *health,
			const struct hb_machine *machine,
			const struct instance *it, bool hangs)
{
	bool has_unit = machine->systemd && hb_unit_is_installed(it->unit);
	char how[3 * sizeof(it->name)];
	struct hb_daemon_words words = {
		hangs ? "hangs" : "does not run", how,
	};

	snprintf(how, sizeof(how), has_unit ?
		 "See 'journalctl -u %s', then run 'systemctl restart %s'." :
		 "Start %s again; 'man %s' says how.", it->name,
		 has_unit ? it->name : it->kind->name);
	if (!hangs && it->kind->uninstalled.what && machine->systemd &&
	    !has_unit)
		words = it->kind->uninstalled;
	else if (!hangs && machine->systemd && hb_unit_is_changing(it->unit))
		words.how = CHANGING;
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, it->name,
		       words.how, "%s %s, so %s", it->name, words.what,
		       it->loss);
}

static void roster_examine(struct hb_health *health, const struct instance *it)
{
	struct hb_roster roster;

	if (!hb_roster_read(&roster))
		return;
	if (hb_roster_is_stale(&roster))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, it->name,
			       it->kind->unready.how,
			       "the list of members of %s is outdated",
			       it->name);
	else
		hb_members_examine(health, &roster);
	free(roster.v);
}

static bool has_units(const struct hb_health *health)
{
	const struct hb_groups *groups = health->groups;

	hb_for_each(rec, health->services->v, health->services->n)
		if (*hb_str(*rec, HB_A_SERVICE_UNIT))
			return true;
	hb_for_each(rec, groups->list.v, groups->list.n)
		if ((*rec)->tb[HB_A_GROUP_RUN] &&
		    hb_is_among_holders(health, *rec))
			return true;
	return false;
}

/* The check of Patroni says by itself that its hb-etcd does not run. */
static bool has_work(const struct hb_health *health,
		     const struct hb_machine *machine,
		     const struct instance *it)
{
	const struct hb_daemon_kind *kind = it->kind;

	return it->need->work ||
	       (kind->flags & HB_FOR_TARGETS && machine->managed &&
		machine->systemd && hb_targets_are_used()) ||
	       (kind->flags & HB_FOR_UNITS && has_units(health)) ||
	       (kind->flags & HB_IF_ENABLED && machine->systemd &&
		hb_unit_is_enabled(it->unit, HB_UNIT_AT_BOOT) &&
		!(it->group && hb_patroni_is_set_up(it->group))) ||
	       (kind->owner &&
		hb_list_find(health->peers, HB_A_PEER_OWNER, kind->owner)) ||
	       (kind->socket && hb_socket_is_listed(kind->socket));
}

/* A node without the units, as in a trial from a checkout, has chosen to run no
 * daemon.
 */
static bool owes_pulse(const struct hb_health *health,
		       const struct hb_machine *machine,
		       const struct instance *it)
{
	const struct hb_list *groups = &health->groups->list;

	if (!(it->kind->flags & HB_GIVES_PULSE) || !machine->managed ||
	    !machine->systemd)
		return false;
	hb_for_each(group, groups->v, groups->n)
		if ((*group)->tb[HB_A_GROUP_ADDRESS] &&
		    !(*group)->tb[HB_A_GROUP_RUN] &&
		    !hb_uint(*group, HB_A_GROUP_FOLLOW_LEADER) &&
		    hb_is_among_holders(health, *group))
			return hb_unit_is_installed(it->unit);
	return false;
}

/* Returns whether the daemon has work. */
static bool instance_examine(struct hb_health *health,
			     const struct hb_machine *machine,
			     const struct hb_daemon_kind *kind,
			     const char *group)
{
	struct instance it = {
		kind, &machine->needs.of[kind - hb_daemon_kinds], group,
		kind->loss,
	};
	bool alone = kind->flags & HB_STANDS_ALONE, needed, works;
	struct hb_daemon daemon;

	snprintf(it.name, sizeof(it.name), "%s%s%s", kind->name,
		 group ? "@" : "", HB_TEXT(group ?: ""));
	snprintf(it.unit, sizeof(it.unit), "%s%s%s.service", kind->name,
		 group ? "@" : "", group ?: "");
	needed = has_work(health, machine, &it);
	if (!needed && owes_pulse(health, machine, &it)) {
		needed = true;
		it.loss = NO_PULSE;
	}
	if (!needed && kind->flags & HB_QUIET_WITHOUT_WORK)
		return false;
	hb_daemon_read(&daemon, kind->name, group);
	works = daemon.runs && !daemon.hangs;
	if (daemon.hangs || (needed && !daemon.runs))
		absence_add(health, machine, &it, daemon.hangs);
	status_examine(health, &it, &daemon);
	hb_daemon_free(&daemon);
	if (needed && !group && machine->systemd && (machine->managed || alone))
		hb_unit_examine(health, it.unit);
	if (works && kind->flags & HB_WRITES_ROSTER)
		roster_examine(health, &it);
	health->has_frr |= alone && (works || needed);
	return needed;
}

/* A daemon that cannot write its status looks like one without faults. This can
 * be the cause of the other symptoms, so it comes first.
 */
static void room_examine(struct hb_health *health)
{
	if (!hb_run_is_full())
		return;
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, "/run",
		       "Delete files there. 'df /run' and 'df -i /run' show what is used.",
		       "/run is full, so the daemons cannot save their work or report their faults");
	health->found.v[health->found.n - 1].order = 0;
}

void hb_daemons_examine(struct hb_health *health,
			const struct hb_machine *machine)
{
	const struct hb_list *groups = &health->groups->list;
	bool writes = groups->n;

	hb_for_each_daemon(kind) {
		if (health->idle && !(kind->flags & HB_STANDS_ALONE))
			continue;
		if (!(kind->flags & HB_PER_GROUP)) {
			writes |= instance_examine(health, machine, kind, NULL);
			continue;
		}
		hb_for_each(group, groups->v, groups->n)
			if (!(*group)->tb[HB_A_GROUP_SUBJECT])
				instance_examine(health, machine, kind,
						 hb_str(*group,
							HB_A_GROUP_NAME));
	}
	if (writes && !health->idle)
		room_examine(health);
	if (machine->managed && machine->systemd && !health->idle)
		hb_targets_examine(health);
}
