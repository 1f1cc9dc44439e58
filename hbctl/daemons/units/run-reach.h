/* SPDX-License-Identifier: GPL-2.0 */
/* Work of a unit that a fence cannot stop */
#ifndef HB_UNITS_RUN_REACH_H
#define HB_UNITS_RUN_REACH_H

/* Whether a command line has a "docker run" whose container would be outside
 * the cgroup @fence. @root is the cgroup of systemd.
 */
bool run_starts_loose_container(const char *line, const char *root,
				const char *fence);
/* Whether a file system is on a block device, and only for one node at a time.
 * The arguments are What and Type of systemd.mount(5).
 */
bool run_is_exclusive_disk(const char *what, const char *type);
/* Whether a command line mounts such a file system */
bool run_mounts_exclusive_disk(const char *line);

#endif
