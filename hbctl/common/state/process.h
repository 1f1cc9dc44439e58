/* SPDX-License-Identifier: GPL-2.0 */
/* The processes of this network namespace. This needs no privileges. */
#ifndef HB_STATE_PROCESS_H
#define HB_STATE_PROCESS_H

#include <sys/types.h>

typedef void hb_process_fn(void *arg, pid_t pid, const char *name);

/* The number of the namespace, as in "lsns" */
unsigned long long hb_process_netns(void);
bool hb_process_is_here(pid_t pid);
/* Whether a program of this name runs */
bool hb_process_exists(const char *name);
/* Call @take for each process of any namespace that has @path open, as far as
 * this user can see. Returns whether there is such a process.
 */
bool hb_process_each_with_file(const char *path, hb_process_fn *take,
			       void *arg);
/* Send SIGKILL to the children of this process. */
void hb_process_kill_children(void);
/* Likewise to all processes of a session */
void hb_process_kill_session(pid_t session);
/* The main process of a daemon of hb, or 0. It belongs to root and has no
 * option. Its first word is @instance, unless that is NULL.
 */
pid_t hb_process_daemon(const char *name, const char *instance);
/* Whether a mask in /proc/PID/status, such as "SigBlk", has the signal */
bool hb_process_has_signal(pid_t pid, const char *mask, int number);
/* As by SIGSTOP */
bool hb_process_is_stopped(pid_t pid);
/* Whether this process belongs to a unit of systemd */
bool hb_process_is_in_unit(const char *unit);

#endif
