/* SPDX-License-Identifier: GPL-2.0 */
/* Stop the processes of a cgroup. A name is a path below /sys/fs/cgroup, with
 * no slash at its ends. hb uses names, because systemd recreates cgroups.
 */
#ifndef _HB_CGROUP_H
#define _HB_CGROUP_H

#include <linux/list.h>
#include <linux/types.h>

/**
 * struct hb_ban - no program may start in a cgroup
 * @list: in the list of all bans, or empty
 * @name: the cgroup
 */
struct hb_ban {
	struct list_head list;
	const char *name;
};

/**
 * hb_cgroup_prepare() - check a name, and prepare for bans
 * @name: the cgroup
 *
 * Context: process.
 * Return: false if the cgroup does not exist.
 */
bool hb_cgroup_prepare(const char *name);

/**
 * hb_cgroup_exit() - undo all calls of hb_cgroup_prepare()
 *
 * Context: the end of the module.
 */
void hb_cgroup_exit(void);

/**
 * hb_cgroup_ban() - let execve() fail with EPERM in and below a cgroup
 * @ban: the ban
 * @on: false lifts the ban, if there is one
 *
 * Context: softirq or process.
 */
void hb_cgroup_ban(struct hb_ban *ban, bool on);

/**
 * hb_cgroup_kill() - send SIGKILL to all processes in and below a cgroup
 * @name: the cgroup, or "" for all processes of the machine
 * @dry_run: only count the processes
 *
 * A process with this signal never returns to user space. It needs no CPU time
 * for that. The call takes time for each thread of the machine.
 *
 * Context: softirq or process.
 * Return: number of processes.
 */
unsigned int hb_cgroup_kill(const char *name, bool dry_run);

#endif /* _HB_CGROUP_H */
