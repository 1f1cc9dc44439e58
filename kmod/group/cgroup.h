/* SPDX-License-Identifier: GPL-2.0 */
/* Stop the processes of a cgroup. A name is a path below /sys/fs/cgroup, with
 * no slash at its ends. hb uses names, because systemd recreates cgroups.
 */
#ifndef _HB_CGROUP_H
#define _HB_CGROUP_H

#include <linux/path.h>
#include <linux/types.h>

struct netlink_ext_ack;

/**
 * hb_cgroup_open() - find the root of all cgroups, and check a name
 * @root: filled on success; the caller calls path_put()
 * @name: a cgroup that the caller must be allowed to freeze
 * @extack: says what is wrong
 *
 * Context: process of the request.
 * Return: 0, -ENODEV without the root, or the error of opening the cgroup.
 */
int hb_cgroup_open(struct path *root, const char *name,
		   struct netlink_ext_ack *extack);

/**
 * hb_cgroup_freeze() - freeze or thaw a cgroup, with all that joins it later
 * @root: from hb_cgroup_open()
 * @name: the cgroup
 * @frozen: false thaws
 *
 * Context: process; waits for other changes of cgroups.
 * Return: 0 or a negative error; -ENOENT if the cgroup is gone.
 */
int hb_cgroup_freeze(const struct path *root, const char *name, bool frozen);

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
