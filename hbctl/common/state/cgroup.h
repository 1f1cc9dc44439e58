/* SPDX-License-Identifier: GPL-2.0 */
/* The cgroups of version 2. Their paths have no slash in front. */
#ifndef HB_STATE_CGROUP_H
#define HB_STATE_CGROUP_H

#include <sys/types.h>

/* Both are false if the state of the cgroup cannot be read. */
bool hb_cgroup_is_populated(const char *cgroup);
bool hb_cgroup_is_empty(const char *cgroup);
/* Whether @cgroup is @outer, or lies below it */
bool hb_cgroup_is_within(const char *cgroup, const char *outer);
/* Returns false if the process is gone. */
bool hb_cgroup_of(pid_t pid, char *buf, size_t size);

#endif
