/* SPDX-License-Identifier: GPL-2.0 */
/* Keep two CPUs watching each armed fence. */
#ifndef _HB_STRIKER_H
#define _HB_STRIKER_H

#include "group/fence.h"

struct netlink_ext_ack;

/**
 * hb_fence_init() - prepare a zeroed fence
 * @fencer: the fence
 * @name: name of the group
 * @terms: settings of the group
 * @target: name of the cgroup, or ""
 *
 * The three may be filled later, and must live as long as @fencer.
 *
 * Context: process.
 */
void hb_fence_init(struct hb_fencer *fencer, const char *name,
		   const struct hb_terms *terms, const char *target);

/**
 * hb_fence_arm() - get ready for a lease
 * @fencer: the fence
 * @extack: says what is wrong
 *
 * Context: process, under the namespace's lock.
 * Return: 0, -ENOENT without the cgroup, -ETIME if this machine cannot keep the
 * fence time, or -ENOMEM. hb_fence_disarm() must follow in each case.
 */
int hb_fence_arm(struct hb_fencer *fencer, struct netlink_ext_ack *extack);

/**
 * hb_fence_disarm() - stop watching, and let programs start in the cgroup
 * @fencer: a fence without a valid lease; may be freed after a grace period
 *
 * Context: process, under the namespace's lock.
 */
void hb_fence_disarm(struct hb_fencer *fencer);

/**
 * hb_strikers_allow_hotplug() - let a reboot take CPUs offline
 *
 * kexec crashes on arm64 and RISC-V while a thread forbids that. So from now
 * on, the threads of all fences have SCHED_FIFO, and no CPU of their own.
 *
 * Context: process.
 */
void hb_strikers_allow_hotplug(void);

/**
 * hb_strikers_init() - begin to follow CPUs that come and go
 *
 * Context: process.
 * Return: 0 or a negative errno.
 */
int hb_strikers_init(void);

/**
 * hb_strikers_exit() - undo hb_strikers_init(); no fence is armed
 *
 * Context: process.
 */
void hb_strikers_exit(void);

#endif /* _HB_STRIKER_H */
