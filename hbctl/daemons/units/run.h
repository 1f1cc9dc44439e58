/* SPDX-License-Identifier: GPL-2.0 */
/* Run the unit of each group with Run while this node has its lease. */
#ifndef HB_UNITS_RUN_H
#define HB_UNITS_RUN_H

#include <limits.h>

#include "clients/systemd.h"
#include "daemons/units/run-rules.h"
#include "runtime/daemon.h"

/* No more groups with a holder fit into a heartbeat. */
#define RUNS_MAX	3

/**
 * struct run - a group with Run
 * @all: the list that it is in
 * @group: name of the group, or "" if this entry is free
 * @unit: its unit
 * @fence: the cgroup of its fence
 * @id: the main name of the unit, under which systemd announces changes
 * @slice: the slice of the unit, or "" if it does not fit
 * @triggers: the sockets, timers and paths that start it, or NULL
 * @stop_us: its TimeoutStopSec
 * @main: its main process, or 0
 * @escaped: that has left the fence since systemd last read its units
 * @question: systemd has not yet answered for the unit
 * @match: the subscription to its changes
 * @stale: it may have changed since the last answer
 * @facts: the facts for the rules
 * @memory: their memory
 * @told_rest_ns: the rest that the journal has
 */
struct run {
	struct runs *all;
	char group[HB_NAME_MAX + 1];
	char unit[HB_UNIT_MAX + 1];
	char fence[HB_FENCE_TARGET_MAX + 1];
	char id[HB_UNIT_MAX + 1];
	char slice[HB_UNIT_MAX + 1];
	char **triggers;
	uint64_t stop_us;
	uint32_t main;
	bool escaped;
	sd_bus_slot *question, *match;
	bool stale;
	struct run_facts facts;
	struct run_memory memory;
	__u64 told_rest_ns;
};

/**
 * struct runs - the groups of this node that have Run
 * @daemon: the runtime; the caller sets this
 * @systemd: the connection; likewise
 * @look: the groups may have changed; likewise
 * @leaving: hb.service stops
 * @root: the cgroup below which systemd puts its slices
 * @v: the groups
 */
struct runs {
	struct daemon *daemon;
	struct systemd *systemd;
	bool look;
	bool leaving;
	char root[PATH_MAX];
	struct run v[RUNS_MAX];
};

/* One round. Returns 0 or an exit code. */
int runs_round(struct runs *all);
/* systemd has reloaded its units. */
void runs_reloaded(struct runs *all);
/* End the daemon. If hb.service stops too, the units stop first. */
void runs_stop(struct runs *all);

#endif
