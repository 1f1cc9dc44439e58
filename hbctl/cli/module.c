// SPDX-License-Identifier: GPL-2.0
/* hbctl module reload: replace the loaded module with the installed one.
 *
 * The command first checks all that it can foresee, because a node without a
 * module is out of its cluster. Then it claims the right to stop, unloads the
 * module, loads it, and applies the cluster file. The module's goodbye ends the
 * claim. If the module stays, the command ends the claim itself, because the
 * claim would hide a death of this node.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/remedy.h"
#include "cli/claim.h"
#include "cli/health/health.h"
#include "plan/apply.h"
#include "plan/review.h"
#include "print/fmt.h"
#include "state/process.h"

#define VERB		"module reload"
#define DEVICE		"/dev/hb/service"
/* The kernel's own choice. The PATH of root may lack the folder. */
#define MODPROBE	"/sbin/modprobe"
#define ANSWER_NS	(60 * NS_PER_SEC)
#define POLL_NS		(100 * NS_PER_MS)
/* Any request keeps the module for a moment. */
#define BUSY_NS		(3 * NS_PER_SEC)
/* The module must go while the claim lasts. */
#define UNIT_STOP_NS	(HB_CLAIM_US * NS_PER_US * 4 / 5)

static bool is_forced(const struct hb *hb)
{
	return hb->opts.given & HB_OPT_FORCE;
}

static bool has_file(void)
{
	return !access(HB_CLUSTER_FILE, F_OK);
}

static int disk_check(void)
{
	char version[HB_VERSION_SIZE], file[1024], remedy[HB_ADVICE_SIZE];
	struct utsname name;

	uname(&name);
	if (!hb_module_find(name.release, file, sizeof(file)))
		return hb_fail(HB_EXIT_ABSENT,
			       "%s: no module hb is installed for this kernel. %s",
			       VERB, hb_module_remedy(remedy, sizeof(remedy)));
	if (hb_installed_version(version) &&
	    strverscmp(version, HB_VERSION) < 0)
		return hb_fail(HB_EXIT_ABSENT,
			       "%s: the installed module %s is older than this hbctl; first install the module of %s",
			       VERB, HB_TEXT(version), HB_VERSION);
	return 0;
}

/* A module that is too old tells nothing, and --force needs no answer. */
static int node_read(struct hb *hb)
{
	unsigned int parts = HB_NODE | HB_PEERS | HB_SERVICES | HB_GROUPS;
	struct hb_listener silent = { };
	int code;

	hb_forget(hb);
	if (!is_forced(hb))
		return hb_read(hb, parts, VERB, NULL);
	hb_listen(&silent);
	code = hb_read(hb, parts, VERB, NULL);
	hb_unlisten(&silent);
	if (code)
		hb_forget(hb);
	return 0;
}

/* A start leaves out a group whose members have changed too much. */
static int members_check(const struct hb *hb)
{
	struct hb_listener silent = { };
	struct hb_examined found;

	hb_listen(&silent);
	hb_plan_examine(hb->conn, HB_CLUSTER_FILE, 0, &found);
	hb_unlisten(&silent);
	if (!found.off.runs)
		return 0;
	return hb_fail(HB_EXIT_KERNEL,
		       VERB ": group %s would stay off, because %s",
		       found.off.name, found.off.why);
}

/* The owner of a peer, such as hb-frr, adds its peer again. */
static int file_check(const struct hb *hb)
{
	struct hb_symptoms found;
	int code;

	if (has_file()) {
		code = hb_plan_check(HB_CLUSTER_FILE, HB_REVIEW_KEYS, &found);
		hb_symptoms_free(&found);
		return code ?: hb_plan_check_spec(HB_CLUSTER_FILE) ?:
		       members_check(hb);
	}
	hb_for_each(peer, hb->peers.v, hb->peers.n)
		if (!hb_peer_is_owned(*peer))
			return hb_fail(HB_EXIT_KERNEL,
				       "%s: there is no %s, so this node would lose its peers; 'hbctl config' prints such a file",
				       VERB, HB_CLUSTER_FILE);
	return 0;
}

static void process_name(void *arg, pid_t pid, const char *name)
{
	const struct hb *hb = arg;

	hb_for_each(service, hb->services.v, hb->services.n) {
		if (hb_uint(*service, HB_A_SERVICE_PID) != (__u64)pid)
			continue;
		hb_warn("process %d (%s) reports for the service %s", pid,
			HB_TEXT(name), HB_ATTR(*service, HB_A_SERVICE_NAME));
		return;
	}
	hb_warn("process %d (%s) has " DEVICE " open", pid, HB_TEXT(name));
}

static bool is_armed(const struct hb_rec *group)
{
	return hb_uint(group, HB_A_GROUP_FENCE) &&
	       !hb_uint(group, HB_A_GROUP_DRY_RUN) &&
	       hb_uint(group, HB_A_GROUP_LEASE_STATE) != HB_LEASE_STATE_NONE;
}

/* Print what keeps the module, and return whether there is anything. The lease
 * of a unit counts only with @units, because a claim moves the unit.
 */
static bool keepers_name(struct hb *hb, bool units)
{
	bool found = hb_process_each_with_file(DEVICE, process_name, hb);
	bool runs;

	hb_for_each(group, hb->groups.list.v, hb->groups.list.n) {
		runs = (*group)->tb[HB_A_GROUP_RUN];
		if (!is_armed(*group) || (runs && !units))
			continue;
		hb_warn("the fence of the group %s is armed; %s",
			HB_ATTR(*group, HB_A_GROUP_NAME), runs ?
			"its unit has to stop here first" :
			"switch the application over, or on a Kubernetes worker run 'systemctl stop hb-kube'");
		found = true;
	}
	return found;
}

static int keepers_check(struct hb *hb)
{
	if (!keepers_name(hb, is_forced(hb)))
		return 0;
	return hb_fail(HB_EXIT_KERNEL,
		       VERB ": this keeps the module loaded, so end it first");
}

static int claim_take(struct hb *hb)
{
	if (is_forced(hb))
		return 0;
	if (!(hb->opts.given & HB_OPT_TIMEOUT))
		hb->opts.duration_ns = ANSWER_NS;
	hb->opts.given |= HB_OPT_CLAIM | HB_OPT_TIMEOUT;
	return hb_ok_to_stop(hb, 0, NULL);
}

static __u64 claim_left_us(const struct hb *hb)
{
	return hb->node.n ? hb_uint(hb->node.v[0], HB_A_NODE_CLAIM_US) : 0;
}

/* A claim that the operator had made before lasts until @end_ns. */
static void claim_end(struct hb *hb, __u64 end_ns)
{
	__u64 us = hb_time_left(end_ns) * (NS_PER_MS / NS_PER_US);

	if (is_forced(hb) || node_read(hb) || claim_left_us(hb) <= us)
		return;
	if (!hb_claim_set(hb, us))
		puts("The old module stays, and the claim is taken back.");
}

static bool unit_has_lease(const struct hb *hb)
{
	hb_for_each(group, hb->groups.list.v, hb->groups.list.n)
		if ((*group)->tb[HB_A_GROUP_RUN] && is_armed(*group))
			return true;
	return false;
}

static int busy_fail(struct hb *hb)
{
	return hb_fail(HB_EXIT_KERNEL, VERB ": the module is in use%s",
		       keepers_name(hb, true) ? "" :
		       ", perhaps by a fence or a process of another namespace");
}

static int unload(struct hb *hb)
{
	__u64 latest = hb_deadline(UNIT_STOP_NS), end = hb_deadline(BUSY_NS);
	int code;

	for (__u64 ns = 0; hb_claim_pause(ns); ns = POLL_NS) {
		if (!syscall(SYS_delete_module, "hb", O_NONBLOCK))
			return 0;
		if (errno != EWOULDBLOCK)
			return hb_fail(hb_error_exit(errno),
				       VERB ": cannot unload the module: %s",
				       strerror(errno));
		code = node_read(hb);
		if (code)
			return code;
		if (unit_has_lease(hb) && hb_time_left(latest))
			end = hb_deadline(BUSY_NS);
		if (!hb_time_left(end))
			return busy_fail(hb);
	}
	return hb_fail(HB_EXIT_KERNEL, VERB " was interrupted");
}

/* Unlike a request, modprobe says why it fails, and ignores a blacklist. */
static bool modprobe(void)
{
	char *const argv[] = { MODPROBE, "hb", NULL };
	int status;
	pid_t pid;

	fflush(stdout);
	return !posix_spawn(&pid, *argv, NULL, NULL, argv, environ) &&
	       waitpid(pid, &status, 0) == pid && !status;
}

/* As at a boot, the others need this node's vote even if it lacks a device. */
static int load(struct hb *hb)
{
	char remedy[HB_ADVICE_SIZE], version[HB_VERSION_SIZE];
	int code;

	if (!modprobe())
		return hb_fail(HB_EXIT_ABSENT,
			       "%s: this node has no module now. %s Then run 'hbctl apply'.",
			       VERB, hb_module_remedy(remedy, sizeof(remedy)));
	printf("The module hb %s is loaded.\n",
	       HB_TEXT(hb_file_line("/sys/module/hb/version", version,
				    sizeof(version))));
	hb_forget(hb);
	hb_close(hb->conn);
	hb->conn = hb_need(hb_open());
	if (!has_file())
		return 0;
	code = hb_plan_apply(hb->conn, HB_CLUSTER_FILE, NULL, HB_APPLY_BOOT |
			     HB_APPLY_DAEMONS | HB_APPLY_UNITS);
	if (code)
		hb_warn("correct this, and run 'hbctl apply'");
	return code;
}

static int replace(struct hb *hb)
{
	__u64 had_until = hb_clock_ns(CLOCK_MONOTONIC) +
			  claim_left_us(hb) * NS_PER_US;
	int code = claim_take(hb);

	if (code)
		return code;
	code = unload(hb);
	if (!code)
		return load(hb);
	claim_end(hb, had_until);
	return code;
}

/* Signals wait. A lost login must not leave the node without a module. */
int hb_module_reload(struct hb *hb, int, char **)
{
	sigset_t all, before;
	int code;

	if (is_forced(hb) && hb->opts.given & HB_OPT_TIMEOUT)
		return hb_fail(HB_EXIT_USAGE,
			       "say either --timeout or --force");
	if (geteuid())
		return hb_fail(HB_EXIT_PERM, VERB ": only root may do this");
	code = disk_check() ?: node_read(hb) ?: file_check(hb) ?:
	       keepers_check(hb);
	if (code)
		return code;
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, &before);
	code = replace(hb);
	fflush(stdout);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return code;
}
