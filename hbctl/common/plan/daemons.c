// SPDX-License-Identifier: GPL-2.0
/* Compare the running daemons with the file, and let them load it. */
#include <errno.h>
#include <search.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "plan/daemons.h"
#include "plan/kinds.h"
#include "state/daemons.h"
#include "state/process.h"

#define PATIENCE_S	30
/* The trial of an action whose program hangs takes longer, and can wait. */
#define TRIAL_NS	NS_PER_SEC
#define POLL_US		2000

static int compare(const void *a, const void *b)
{
	return strcmp(a, b);
}

static void keep(void *)
{
}

static bool is_nodes(const char *line)
{
	return !strncmp(line, HB_LOADED_NODES, strlen(HB_LOADED_NODES));
}

/**
 * struct change - how two texts of struct hb_loaded differ
 * @settings: they differ in a line of a setting
 * @nodes: they differ in the line for the nodes
 */
struct change {
	bool settings, nodes;
};

/* Print the lines of @text that @other lacks. */
static void lines_print(const char *name, char sign, const char *text,
			const char *other, struct change *change)
{
	char *ours = hb_need(strdup(text)), *theirs = hb_need(strdup(other));
	char *rest = theirs, *line;
	void *set = NULL;

	while ((line = strsep(&rest, "\n")))
		hb_need(tsearch(line, &set, compare));
	rest = ours;
	while ((line = strsep(&rest, "\n"))) {
		if (tfind(line, &set, compare))
			continue;
		change->nodes |= is_nodes(line);
		change->settings |= !is_nodes(line);
		if (!is_nodes(line))
			printf("%c %s %s\n", sign, name, line);
	}
	tdestroy(set, keep);
	free(ours);
	free(theirs);
}

static struct change change_print(const char *name,
				  const struct hb_daemon *daemon,
				  const struct hb_loaded *wanted)
{
	struct change change = { };
	char *had;

	if (!*daemon->digest || !strcmp(daemon->digest, wanted->digest))
		return change;
	had = hb_daemon_settings(name);
	lines_print(name, '-', had ?: "", wanted->text, &change);
	lines_print(name, '+', wanted->text, had ?: "", &change);
	free(had);
	if (change.nodes) {
		printf("~ %s nodes and services\n", name);
	} else if (!change.settings) {
		printf("~ %s order of the actions\n", name);
		change.settings = true;
	}
	return change;
}

static int hup(const char *name, pid_t pid)
{
	if (!pid)
		return hb_fail(HB_EXIT_KERNEL,
			       "%s runs in another PID namespace, so it has not loaded the file",
			       name);
	if (!kill(pid, SIGHUP) || errno == ESRCH)
		return 0;
	return hb_fail(HB_EXIT_PERM, "%s has not loaded the file: %s", name,
		       strerror(errno));
}

static int silence_fail(const char *name)
{
	return hb_fail(HB_EXIT_KERNEL,
		       "%s hangs, and has not loaded the file; see 'systemctl status %s'",
		       name, name);
}

/* For a daemon that cannot confirm the reload in a status. The signal would end
 * a daemon that is only starting.
 */
static int unreported_reload(const char *name, pid_t pid)
{
	__u64 end = hb_deadline(PATIENCE_S * NS_PER_SEC);
	int code;

	if (!hb_process_has_signal(pid, "SigBlk", SIGHUP))
		return 0;
	code = hup(name, pid);
	while (!code && hb_process_has_signal(pid, "ShdPnd", SIGHUP)) {
		if (!hb_time_left(end))
			return silence_fail(name);
		usleep(POLL_US);
	}
	return code;
}

static void faults_print(const struct hb_daemon_kind *kind,
			 const struct hb_daemon *daemon)
{
	hb_for_each_symptom(fault, &daemon->faults) {
		if (fault->level == HB_REMARK)
			continue;
		if (fault->cause == HB_CAUSE_UNLOADABLE)
			hb_warn("%s: %s", fault->subject, fault->what);
		else if (kind->flags & HB_RUNS_ACTIONS)
			hb_warn("the action '%s' does not work: %s",
				fault->subject, fault->what);
		else
			hb_warn("%s%s: %s", kind->name, hb_fault_effect(fault),
				fault->what);
	}
}

/* A reload that began earlier can still report an older file, so only the right
 * digest or a refusal ends the wait. Returns HB_EXIT_AGAIN before that.
 */
static int reload_judge(const char *name, const struct hb_daemon *before,
			const struct hb_daemon *now, const char *digest)
{
	if (!now->runs)
		return hb_fail(HB_EXIT_KERNEL,
			       "%s has ended instead of loading the file; see 'journalctl -u %s'",
			       name, name);
	if (!now->reports)
		return 0;
	if (!*now->reading || !strcmp(now->reading, before->reading))
		return HB_EXIT_AGAIN;
	if (*now->refused)
		return hb_fail(HB_EXIT_KERNEL, "%s keeps its old settings: %s",
			       name, now->refused);
	return strcmp(now->digest, digest) ? HB_EXIT_AGAIN : 0;
}

static int reload_await(const struct hb_daemon_kind *kind,
			const struct hb_daemon *before, const char *digest)
{
	const char *name = kind->name;
	__u64 end = hb_deadline(PATIENCE_S * NS_PER_SEC), tried = 0;
	struct hb_daemon now;
	bool done = false;
	int code;

	while (!done) {
		usleep(POLL_US);
		hb_daemon_read(&now, name, NULL);
		code = reload_judge(name, before, &now, digest);
		if (!code && !tried)
			tried = hb_deadline(TRIAL_NS);
		if (code == HB_EXIT_AGAIN && !hb_time_left(end))
			code = silence_fail(name);
		/* The faults are complete only after the trial. */
		if (!code)
			done = !now.trying || !hb_time_left(tried);
		else
			done = code != HB_EXIT_AGAIN;
		if (done && !code)
			faults_print(kind, &now);
		hb_daemon_free(&now);
	}
	return code;
}

/* A daemon reads only its own file, because it would return to that file at its
 * next start.
 */
static void other_file_tell(const char *name, const struct hb_daemon *daemon,
			    struct change change)
{
	if (change.settings)
		hb_warn("%s reads %s, and keeps the settings of that file; copy this file there, and run 'hbctl apply'",
			name, daemon->file);
	else if (change.nodes)
		hb_warn("%s reads %s, and keeps the nodes and services of that file",
			name, daemon->file);
}

/* Only actions are worth a reload without a change. hb-ring would ask its
 * engine for all members again.
 */
static int reported_reload(const struct hb_cluster *cluster,
			   const struct hb_daemon_kind *kind,
			   const struct hb_daemon *daemon)
{
	const char *name = kind->name;
	struct hb_loaded wanted = hb_loaded_make(cluster, kind->settings);
	struct change change = change_print(name, daemon, &wanted);
	bool differs = change.settings || change.nodes;

	free(wanted.text);
	if (!*daemon->file)
		return unreported_reload(name, daemon->pid);
	if (!hb_file_is_same(daemon->file, cluster->file)) {
		other_file_tell(name, daemon, change);
		return 0;
	}
	if (!differs && !*daemon->refused &&
	    (!(kind->flags & HB_RUNS_ACTIONS) || daemon->hangs ||
	     !daemon->pid || kill(daemon->pid, 0)))
		return 0;
	if (kind->flags & HB_ON_DEMAND && !kind->has_work(cluster, NULL))
		return hup(name, daemon->pid);
	return hup(name, daemon->pid) ?:
	       reload_await(kind, daemon, wanted.digest);
}

/* A drop-in can give a daemon a file of its own. That is no reason for
 * hb.service to fail, and "systemctl reload hb" lets hb-act load that file.
 */
static bool is_on_its_own(const struct hb_cluster *cluster,
			  const struct hb_daemon *daemon)
{
	return *daemon->file && !hb_file_is_same(daemon->file, cluster->file) &&
	       hb_process_is_in_unit("hb.service");
}

static int own_file_reload(const struct hb_daemon_kind *kind,
			   const struct hb_daemon *daemon)
{
	hb_warn("%s reads %s, and has the settings of that file", kind->name,
		daemon->file);
	return kind->flags & HB_RUNS_ACTIONS ?
	       unreported_reload(kind->name, daemon->pid) : 0;
}

int hb_daemons_reload(const struct hb_cluster *cluster)
{
	struct hb_daemon daemon;
	int code, worst = 0;

	hb_for_each_daemon(kind) {
		if (!kind->settings)
			continue;
		hb_daemon_read(&daemon, kind->name, NULL);
		if (is_on_its_own(cluster, &daemon))
			code = own_file_reload(kind, &daemon);
		else if (daemon.reports)
			code = reported_reload(cluster, kind, &daemon);
		else
			code = daemon.runs ? unreported_reload(kind->name,
							       daemon.pid) : 0;
		worst = worst ?: code;
		hb_daemon_free(&daemon);
	}
	return worst;
}

int hb_daemons_diff(const struct hb_cluster *cluster)
{
	struct hb_loaded wanted;
	struct hb_daemon daemon;
	struct change change;
	int code = 0;

	hb_for_each_daemon(kind) {
		if (!kind->settings)
			continue;
		hb_daemon_read(&daemon, kind->name, NULL);
		if (daemon.reports) {
			wanted = hb_loaded_make(cluster, kind->settings);
			change = change_print(kind->name, &daemon, &wanted);
			if (change.settings || change.nodes)
				code = HB_EXIT_FOUND;
			free(wanted.text);
		}
		hb_daemon_free(&daemon);
	}
	return code;
}
