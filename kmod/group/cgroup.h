/* SPDX-License-Identifier: GPL-2.0 */
/* Stop the processes of a cgroup. A name is a path below /sys/fs/cgroup, with
 * no slash at its ends. hb uses names, because systemd recreates cgroups.
 */
#ifndef _HB_CGROUP_H
#define _HB_CGROUP_H

#include <linux/list.h>
#include <linux/types.h>

struct cgroup;

/**
 * struct hb_cgroup - the target of a fence; its owner serialises all changes
 * @name: the cgroup, or "" for all processes of the machine
 * @level: number of parts in @name
 * @known: the cgroup that had this name at hb_cgroup_prepare(), or NULL; RCU
 * @list: in the list that execve() looks at, while there is @known
 * @banned: no program may start in the cgroup; written in any context
 */
struct hb_cgroup {
	const char *name;
	int level;
	struct cgroup __rcu *known;
	struct list_head list;
	bool banned;
};

/**
 * hb_cgroup_prepare() - look up the name, and prepare for a ban
 * @target: the target, perhaps prepared already
 *
 * Context: process.
 * Return: false if the cgroup does not exist.
 */
bool hb_cgroup_prepare(struct hb_cgroup *target);

/**
 * hb_cgroup_forget() - undo hb_cgroup_prepare(), if any, and lift the ban
 * @target: the target; may be freed after a grace period
 *
 * Context: process.
 */
void hb_cgroup_forget(struct hb_cgroup *target);

/**
 * hb_cgroup_exit() - take hb out of execve()
 *
 * Context: the end of the module.
 */
void hb_cgroup_exit(void);

/**
 * hb_cgroup_ban() - let execve() fail with ECANCELED in and below a cgroup
 * @target: a prepared target
 * @on: false lifts the ban, if there is one
 *
 * Context: any.
 */
void hb_cgroup_ban(struct hb_cgroup *target, bool on);

/**
 * struct hb_victims - what a visit of all processes has found
 * @processes: number of processes in the cgroup
 * @threads: number of their threads
 */
struct hb_victims {
	unsigned int processes;
	unsigned int threads;
};

/**
 * hb_cgroup_kill() - send SIGKILL to all processes in and below a cgroup
 * @target: the target
 * @dry_run: only count the processes
 * @give_up_ns: a long visit ends early at this time of CLOCK_MONOTONIC_RAW
 *
 * A process with this signal never returns to user space. It needs no CPU time
 * for that. The call takes time for each process of the machine.
 *
 * Context: any; with PREEMPT_RT, no hard interrupt.
 * Return: what was found.
 */
struct hb_victims hb_cgroup_kill(const struct hb_cgroup *target, bool dry_run,
				 u64 give_up_ns);

#endif /* _HB_CGROUP_H */
