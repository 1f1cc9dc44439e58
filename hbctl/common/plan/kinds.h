/* SPDX-License-Identifier: GPL-2.0 */
/* The table of daemons. "hbctl apply", its record and the health of a node know
 * of a daemon only what its row says.
 */
#ifndef HB_PLAN_KINDS_H
#define HB_PLAN_KINDS_H

#include "plan/loaded.h"
#include "plan/spec.h"

/* The record of plan/record.c has this order, so a new daemon comes last. */
enum hb_daemon_id {
	HB_DAEMON_ACT,
	HB_DAEMON_RING,
	HB_DAEMON_KUBE,
	HB_DAEMON_UNITS,
	HB_DAEMON_ETCD,
	HB_DAEMON_FRR,
	HB_DAEMON_KINDS,
};

enum hb_daemon_flag {
	/* It has work if units are linked to the targets of hb-act. */
	HB_FOR_TARGETS = 0x1,
	/* It has work if a service of this node follows a unit. */
	HB_FOR_UNITS = 0x2,
	/* It has work if the operator has enabled its unit. */
	HB_IF_ENABLED = 0x4,
	/* It has an instance for each group, as in "hb-etcd@db". */
	HB_PER_GROUP = 0x8,
	/* It works even if this node has no configuration. */
	HB_STANDS_ALONE = 0x10,
	/* Without work, its status does not count. */
	HB_QUIET_WITHOUT_WORK = 0x20,
	/* "hbctl apply" starts it, and it ends if the file has no work. */
	HB_ON_DEMAND = 0x40,
	/* Its faults are actions. Each "hbctl apply" lets it repeat and try
	 * them. A stop is how an operator halts them, so it stays stopped.
	 */
	HB_RUNS_ACTIONS = 0x80,
	/* It writes the roster of cluster/roster.h. */
	HB_WRITES_ROSTER = 0x100,
	/* It gives the pulse for the virtual IPs. */
	HB_GIVES_PULSE = 0x200,
};

/* The words after the name of a daemon, or of a fault; and the remedy */
struct hb_daemon_words {
	const char *what, *how;
};

/**
 * struct hb_daemon_kind - a daemon; only @name and @loss are necessary
 * @name: the name of its program, its unit and its status
 * @loss: what does not happen without it
 * @flags: the bits of enum hb_daemon_flag
 * @has_work: whether the cluster file gives it work on the node of @spec, or
 *	with NULL on any node
 * @settings: what it keeps of the cluster file; "hbctl apply" reloads it
 * @owner: it has work if a peer has this owner
 * @socket: it has work if another program listens at this path
 * @unready: the words for the time before it has begun its work
 * @uninstalled: the words for a missing daemon that has a package of its own
 * @fault: the subject of a fault that has a remedy of its own
 */
struct hb_daemon_kind {
	const char *name, *loss;
	unsigned int flags;
	bool (*has_work)(const struct hb_cluster *cluster,
			 const struct hb_node_spec *spec);
	hb_settings_fn *settings;
	const char *owner, *socket;
	struct hb_daemon_words unready, uninstalled, fault;
};

extern const struct hb_daemon_kind hb_daemon_kinds[HB_DAEMON_KINDS];

#define hb_for_each_daemon(kind)					\
	for (auto kind = hb_daemon_kinds;				\
	     (kind) < hb_daemon_kinds + HB_DAEMON_KINDS; (kind)++)

/* The row of this program, or NULL */
const struct hb_daemon_kind *hb_daemon_kind(const char *name);

#endif
