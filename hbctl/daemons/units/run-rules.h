/* SPDX-License-Identifier: GPL-2.0 */
/* The rules for the unit that the holder of a group runs */
#ifndef HB_UNITS_RUN_RULES_H
#define HB_UNITS_RUN_RULES_H

#include <stdbool.h>
#include <linux/hb.h>
#include <linux/types.h>

enum run_step {
	RUN_WAIT,
	RUN_REQUEST,	/* the lease */
	RUN_START,
	RUN_STOP,
	RUN_KILL,	/* stop it without a grace */
	RUN_RESET,	/* let systemd forget a failure */
	RUN_RELEASE,
};

/**
 * struct run_facts - what the kernel and systemd say; the kernel's is the later
 * @lease: the lease of this node
 * @holds: this node is the holder
 * @recalled: the kernel wants the lease back
 * @leaving: hb is about to stop on this node
 * @fits: the unit exists, and its cgroup is inside the fence
 * @idle: it has no process and no job, and waits for no restart
 * @failed: it is idle, and systemd calls it failed
 * @active: it has started, and runs
 * @queued: its start waits for other units, or for its RestartSec
 * @populated: the cgroup of the fence has a process
 * @empty: it is known to have none
 * @restarts: how often it has ended with a restart to follow
 */
struct run_facts {
	enum hb_lease_state lease;
	bool holds, recalled, leaving;
	bool fits, idle, failed, active, queued, populated, empty;
	__u32 restarts;
};

/**
 * struct run_memory - what has happened; times are of CLOCK_MONOTONIC, or 0
 * @started: the unit was started under this lease, and its end is not counted
 * @stopped: hb has ended it, so that is no failure
 * @demoted: it has failed here, and has not run for a minute since
 * @restarts: the last &run_facts.restarts
 * @active: the last &run_facts.active
 * @seen_ns: when these facts came
 * @up_ns: when the unit was last active, or has got its lease
 * @ran_ns: for how long it has been active in all
 * @empty_ns: since when it has been active without a process in the fence
 * @ends: how often it has ended since the last rest
 * @ends_ns: @ran_ns at its last two ends, the earlier one first
 * @rests_ns: this node is no candidate until this time
 * @fenced_ns: since when the lease has been expired
 * @step: the last step other than RUN_WAIT
 * @repeat_ns: that step is not repeated before this time
 */
struct run_memory {
	bool started, stopped, demoted, active;
	__u32 restarts, ends;
	__u64 seen_ns, up_ns, ran_ns, empty_ns, ends_ns[2];
	__u64 rests_ns, fenced_ns;
	enum run_step step;
	__u64 repeat_ns;
};

/* Count an end of the unit, or a refusal of its lease. */
void run_count_end(struct run_memory *m, __u64 now);
/* Take new facts. The kernel must get the candidacy before the step. */
enum run_step run_decide(struct run_memory *m, const struct run_facts *f,
			 __u64 now);
enum hb_candidacy run_candidacy(const struct run_memory *m,
				const struct run_facts *f, __u64 now);
/* The cgroup of a slice, without a slash in front. The caller frees it. */
char *run_slice_cgroup(const char *root, const char *slice);

#endif
