/* SPDX-License-Identifier: GPL-2.0 */
/* What runs in a cgroup, or in those below it */
#ifndef HB_ETCD_CGROUP_H
#define HB_ETCD_CGROUP_H

#include <sys/types.h>

typedef bool cgroup_match_fn(pid_t pid, void *data);

bool cgroup_has(const char *cgroup, pid_t pid);
/* Calls @match for each process, until it returns true. */
bool cgroup_search(const char *cgroup, cgroup_match_fn *match, void *data);
bool cgroup_runs(const char *cgroup, const char *program);

#endif
