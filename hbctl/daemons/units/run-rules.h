/* SPDX-License-Identifier: GPL-2.0 */
/* The rules for the unit that the holder of a group runs */
#ifndef HB_UNITS_RUN_RULES_H
#define HB_UNITS_RUN_RULES_H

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

/* What systemd does with the unit. The first two are idle: the unit has no
 * process and no job, and waits for no restart.
 */
enum run_unit {
	UNIT_INACTIVE,
	UNIT_FAILED,
	UNIT_STARTING,	/* a command of its start runs */
	UNIT_ACTIVE,
	UNIT_STOPPING,	/* somebody has requested that */
	UNIT_DOWN,	/* any other state */
};

/* The Check of the group, since the unit has last become active */
enum run_check {
	CHECK_GOOD,	/* also if the group has none */
	CHECK_PENDING,	/* it has not passed yet */
	CHECK_FAILED,
};

/* What hb makes of the unit */
enum run_state {
	RUN_UNSEEN,	/* systemd has not answered yet */
	RUN_FOREIGN,	/* it ran without a lease when hb came */
	RUN_OFF,	/* it has not been started under this lease */
	RUN_COMING,	/* it has been started, but does not work at present */
	RUN_WORKING,
	RUN_ENDING,	/* hb or the fence ends it, which is no failure */
	RUN_FAILING,	/* hb ends it, because it has failed */
};

/**
 * struct run_facts - what the kernel and systemd say; the kernel's is the later
 * @lease: the lease of this node
 * @holds: this node is the holder
 * @recalled: the kernel wants the lease back
 * @leaving: hb is about to stop on this node
 * @standby: another member is a candidate
 * @fits: the unit exists, and the fence can stop its work
 * @unit: its state
 * @troubled: systemd has noted a failure or a timeout since its last start
 * @notifies: it can ask systemd for more time
 * @check: its Check
 * @populated: the cgroup of the fence has a process
 * @empty: it is known to have none
 * @restarts: how often it has ended with a restart to follow
 * @stop_us: its TimeoutStopSec
 * @changed_ns: when it has last ceased to be active, or has begun a start; or 0
 *	unless it is activating or deactivating
 */
struct run_facts {
	enum hb_lease_state lease;
	bool holds, recalled, leaving, standby, fits;
	enum run_unit unit;
	bool troubled, notifies;
	enum run_check check;
	bool populated, empty;
	__u32 restarts;
	__u64 stop_us, changed_ns;
};

/**
 * struct run_memory - what has happened; times are of CLOCK_MONOTONIC, or 0
 * @state: the present state
 * @unit: the last &run_facts.unit, but the stop after a failure is UNIT_DOWN
 * @demoted: it has failed here, and has not worked for a minute since
 * @restarts: the last &run_facts.restarts
 * @seen_ns: when these facts came
 * @up_ns: when the unit was last active or excused, or has got its lease
 * @pause_ns: since when it has had the lease without working
 * @ran_ns: for how long it has worked in all
 * @empty_ns: since when it has been active without a process in the fence
 * @ends: how often it has ended since the last rest
 * @ends_ns: @ran_ns at its last two ends, the earlier one first
 * @rests_ns: this node is no candidate until this time
 * @grace_us: in RUN_FAILING, the unit has at most so long to stop
 * @fenced_ns: since when the lease has been expired
 * @step: the last step other than RUN_WAIT
 * @repeat_ns: that step is not repeated before this time
 */
struct run_memory {
	enum run_state state;
	enum run_unit unit;
	bool demoted;
	__u32 restarts, ends;
	__u64 seen_ns, up_ns, pause_ns, ran_ns, empty_ns, ends_ns[2];
	__u64 rests_ns, grace_us, fenced_ns;
	enum run_step step;
	__u64 repeat_ns;
};

static inline bool run_is_idle(const struct run_facts *f)
{
	return f->unit <= UNIT_FAILED;
}

/* From the properties ActiveState and SubState, and whether it has a job */
enum run_unit run_unit_of(const char *active, const char *sub, bool job);
/* Count an end of the unit, or a refusal of its lease. */
void run_count_end(struct run_memory *m, __u64 now);
/* Take new facts. The kernel must get the candidacy before the step. */
enum run_step run_decide(struct run_memory *m, const struct run_facts *f,
			 __u64 now);
enum hb_candidacy run_candidacy(const struct run_memory *m,
				const struct run_facts *f, __u64 now);
/* Whether systemd may start the unit */
bool run_is_wanted(const struct run_memory *m, const struct run_facts *f,
		   __u64 now);
/* How long after a recall the kernel should fence the unit */
__u64 run_stop_us(const struct run_memory *m, const struct run_facts *f);

#endif
