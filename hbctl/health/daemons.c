// SPDX-License-Identifier: GPL-2.0
/* Do the daemons run that this node needs, with the settings of the file, and
 * would their actions work?
 */
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>

#include "cluster/roster.h"
#include "health/patroni.h"
#include "health/symptom.h"
#include "state/daemons.h"
#include "state/port.h"
#include "state/unit.h"

#define FRR_UNIT	"hb-frr.service"
#define NO_HB_FRR \
	"Install hb-frr, or remove --dplaneaddr from /etc/frr/daemons and restart FRR."

/**
 * struct duty - what a daemon has to do here
 * @name: of the program
 * @group: the instance of hb-etcd, or NULL
 * @needed: it has work on this node
 * @digest: of the settings that it should have, or NULL
 * @loss: what does not happen without it
 * @remedy: for a daemon that does not run, if a start is none; or NULL
 */
struct duty {
	const char *name, *group;
	bool needed;
	const char *digest, *loss, *remedy;
};

static void action_add(struct hb_health *health, const struct hb_symptom *fault)
{
	bool idle = fault->level == HB_REMARK;
	bool unfit = fault->cause == hb_fault_kinds[HB_FAULT_UNFIT];

	hb_symptom_add(health, fault->level, HB_PROBLEM_ACTION, fault->subject,
		       idle ?
		       "That is right if its program belongs on other nodes." :
		       "Correct the action or its program. 'journalctl -u hb-act' has more.",
		       "Action=%s %s: %s", fault->subject,
		       idle ? "does nothing on this node" :
		       unfit ? "cannot work" : "fails", fault->what);
}

/* The other daemons have no actions, but name the program that fails them. */
static void fault_add(struct hb_health *health, const struct hb_symptom *fault,
		      const char *name)
{
	char how[3 * HB_FMT_SIZE];

	snprintf(how, sizeof(how), "'journalctl -u %s' has more.", name);
	if (!strcmp(fault->subject, "bfdd"))
		snprintf(how, sizeof(how),
			 "See 'systemctl status frr'. /etc/frr/daemons needs bfdd=yes, and --dplaneaddr in bfdd_options.");
	hb_symptom_add(health, fault->level,
		       HB_PROBLEM_DAEMON, name, how, "%s%s: %s", name,
		       hb_fault_effect(fault), fault->what);
}

static bool is_outdated(const struct duty *duty, const struct hb_daemon *daemon)
{
	return duty->digest && strlen(duty->digest) > 1 && *daemon->digest &&
	       !strcmp(daemon->file, HB_CLUSTER_FILE) &&
	       strcmp(duty->digest, daemon->digest) != 0;
}

static void status_examine(struct hb_health *health, const struct duty *duty,
			   const struct hb_daemon *daemon, const char *name)
{
	const struct hb_symptom *fault;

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
	else if (is_outdated(duty, daemon))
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
		if (strcmp(duty->name, "hb-act") != 0)
			fault_add(health, fault, name);
		else
			action_add(health, fault);
	if (daemon->reports && !daemon->ready && !daemon->faults.n &&
	    !strcmp(duty->name, "hb-ring"))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, name,
			       "'journalctl -u hb-ring' says whether its engine answers.",
			       "hb-ring knows no members yet");
	if (daemon->reports && !daemon->ready && !daemon->faults.n &&
	    !strcmp(duty->name, "hb-kube"))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, name,
			       "'journalctl -u hb-kube' says whether the API answers.",
			       "hb-kube has not reached Kubernetes yet");
	if (*daemon->exposed)
		hb_symptom_add(health, HB_REMARK, HB_PROBLEM_DAEMON, name,
			       "The unit of the package allows this, but a container may not.",
			       "%s can be late under load: %s", name,
			       daemon->exposed);
}

/* Returns whether the daemon works. */
static bool duty_examine(struct hb_health *health,
			 const struct hb_machine *machine,
			 const struct duty *duty)
{
	char name[2 * HB_FMT_SIZE], how[3 * sizeof(name)];
	struct hb_daemon daemon;
	bool works;

	snprintf(name, sizeof(name), "%s%s%s", duty->name,
		 duty->group ? "@" : "", HB_TEXT(duty->group ?: ""));
	hb_daemon_read(&daemon, duty->name, duty->group);
	works = daemon.runs && !daemon.hangs;
	snprintf(how, sizeof(how), machine->systemd ?
		 "See 'journalctl -u %s', then run 'systemctl restart %s'." :
		 "Start %s again; 'man %s' says how.", name,
		 machine->systemd ? name : duty->name);
	if (duty->remedy && !daemon.runs)
		snprintf(how, sizeof(how), "%s", duty->remedy);
	if (daemon.hangs || (duty->needed && !daemon.runs))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, name, how,
			       "%s %s, so %s", name,
			       daemon.hangs ? "hangs" : "does not run",
			       duty->loss);
	status_examine(health, duty, &daemon, name);
	hb_daemon_free(&daemon);
	if (duty->needed && !duty->group && machine->managed &&
	    machine->systemd) {
		snprintf(name, sizeof(name), "%s.service", duty->name);
		hb_unit_examine(health, name);
	}
	return works;
}

static bool has_units(const struct hb_list *services)
{
	struct hb_rec **service;

	hb_for_each(service, services->v, services->n)
		if (*hb_str(*service, HB_A_SERVICE_UNIT))
			return true;
	return false;
}

static void ring_examine(struct hb_health *health,
			 const struct hb_machine *machine)
{
	const struct duty ring = {
		"hb-ring", NULL, true, machine->needs.ring,
		"the ring does not follow its members, and deaths are not passed on",
	};
	struct hb_roster roster;

	if (!duty_examine(health, machine, &ring) || !hb_roster_read(&roster))
		return;
	free(roster.v);
	if (hb_roster_is_stale(&roster))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, ring.name,
			       "'journalctl -u hb-ring' says whether its engine answers.",
			       "the list of members of hb-ring is outdated");
}

static void kube_examine(struct hb_health *health,
			 const struct hb_machine *machine)
{
	const struct duty kube = {
		"hb-kube", NULL, *machine->needs.kube, machine->needs.kube,
		"Kubernetes does not learn of a death from this node",
	};

	if (kube.needed && machine->systemd &&
	    !hb_unit_is_installed("hb-kube.service"))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, kube.name,
			       "Install the package hb-kube.",
			       "hb-kube is not installed, so %s", kube.loss);
	else
		duty_examine(health, machine, &kube);
}

/* The check of Patroni says by itself that hb-etcd does not run. */
static void etcd_examine(struct hb_health *health,
			 const struct hb_machine *machine, const char *group)
{
	bool patroni = machine->systemd && hb_patroni_is_set_up(group);
	struct duty etcd = {
		"hb-etcd", group,
		.loss = "this node has no fence and no fast failover",
	};
	char unit[HB_FMT_SIZE];

	snprintf(unit, sizeof(unit), HB_ETCD_UNIT, group);
	etcd.needed = machine->systemd && !patroni &&
		      hb_unit_is_enabled(unit, HB_UNIT_AT_BOOT);
	duty_examine(health, machine, &etcd);
}

/* A removed package leaves the link that has enabled its unit. */
void hb_frr_examine(struct hb_health *health, const struct hb_machine *machine)
{
	bool installed = machine->systemd && hb_unit_is_installed(FRR_UNIT);
	struct duty frr = {
		"hb-frr", NULL,
		hb_list_find(health->peers, HB_A_PEER_OWNER, HB_FRR_OWNER) ||
		(installed && hb_unit_is_enabled(FRR_UNIT, HB_UNIT_AT_BOOT)) ||
		hb_socket_is_listed(HB_FRR_SOCKET_PATH),
		.loss = "FRR learns of no failure",
	};

	if (machine->systemd && !installed)
		frr.remedy = NO_HB_FRR;
	health->has_frr = duty_examine(health, machine, &frr) || frr.needed;
	/* With a cluster file, duty_examine() has done this. */
	if (frr.needed && installed && !machine->managed)
		hb_unit_examine(health, FRR_UNIT);
}

/* A daemon that cannot write its status looks like one without faults. */
static void room_examine(struct hb_health *health)
{
	struct statvfs fs;

	if (statvfs("/run/hb", &fs) ||
	    ((fs.f_bfree || !fs.f_blocks) && (fs.f_ffree || !fs.f_files)))
		return;
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DAEMON, "/run",
		       "Delete files there. 'df /run' and 'df -i /run' show what is used.",
		       "/run is full, so the daemons cannot save their work or report their faults");
}

void hb_daemons_examine(struct hb_health *health,
			const struct hb_machine *machine)
{
	const struct hb_list *groups = &health->groups->list;
	const struct duty act = {
		"hb-act", NULL,
		machine->needs.acts ||
		(machine->managed && machine->systemd && hb_targets_are_used()),
		machine->needs.act, "no action follows a death",
	}, units = {
		"hb-units", NULL, true,
		.loss = "no node learns what becomes of the units here",
	};
	struct hb_rec **group;

	if (act.needed || machine->needs.rings || groups->n)
		room_examine(health);
	duty_examine(health, machine, &act);
	if (machine->managed && machine->systemd)
		hb_targets_examine(health);
	if (has_units(health->services))
		duty_examine(health, machine, &units);
	if (machine->needs.rings)
		ring_examine(health, machine);
	kube_examine(health, machine);
	hb_for_each(group, groups->v, groups->n)
		if (!(*group)->tb[HB_A_GROUP_SUBJECT])
			etcd_examine(health, machine,
				     hb_str(*group, HB_A_GROUP_NAME));
}
