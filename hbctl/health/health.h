/* SPDX-License-Identifier: GPL-2.0 */
/* Does hb protect this node? hbctl, top, check, doctor and the metrics all show
 * this one list of symptoms, so none of them can say OK while another knows
 * better. An examination needs no privileges, and prints nothing.
 */
#ifndef HB_HEALTH_HEALTH_H
#define HB_HEALTH_HEALTH_H

#include "advice/advice.h"
#include "state/groups.h"

/* The remedy for a node without any configuration */
#define HB_CONFIGURE \
	"Use 'hbctl node set' and 'hbctl peer add'. Or write a cluster file as in 'man hb.conf', and run 'hbctl apply'."

enum hb_level {
	HB_REMARK,	/* only doctor shows it */
	HB_NOTE,	/* all commands show it, but the status stays OK */
	HB_WARNING,
	HB_CRITICAL,
};

/* The word for programs, and the key "check" of doctor. Among symptoms of one
 * level, this is the order. Documentation/monitoring.rst explains each word.
 */
#define HB_PROBLEMS(X)							\
	X(STOPPED, "stopped", "stopped")				\
	X(UNCONFIGURED, "unconfigured", "config")			\
	X(NO_PEERS, "no-peers", "no-peers")				\
	X(PEER_DOWN, "peer-down", "peer")				\
	X(PEER_SILENT, "peer-silent", "peer")				\
	X(PEER_AWAY, "peer-away", "peer")				\
	X(ALONE, "alone", "alone")					\
	X(ENDLESS, "endless-maintenance", "maintenance")		\
	X(MAINTENANCE, "maintenance", "maintenance")			\
	X(FILE_REFUSED, "file-refused", "file")				\
	X(FILE_DIFFERS, "file-differs", "file")				\
	X(FILE_MISSING, "file-missing", "file")				\
	X(FILE_UNFIT, "file-unfit", "file")				\
	X(ADDRESS, "address", "address")				\
	X(DAEMON, "daemon", "daemon")					\
	X(ACTION, "action", "action")					\
	X(DRY_RUN, "dry-run", "dry-run")				\
	X(SERVICE, "service", "service")				\
	X(GROUP, "group", "group")					\
	X(OVERRUN, "overrun", "overrun")				\
	X(PATRONI, "patroni", "patroni")				\
	X(NOT_ENABLED, "not-enabled", "not-enabled")			\
	X(NEXT_KERNEL, "next-kernel", "next-kernel")			\
	X(OLD_MODULE, "old-module", "old-module")			\
	X(OLD_METRICS, "old-metrics", "old-metrics")			\
	X(EXTRA_TIME, "extra-time", "extra-time")			\
	X(NETWORK, "network", "network")

#define HB_PROBLEM_ID(id, word, check)	HB_PROBLEM_##id,
enum hb_problem { HB_PROBLEMS(HB_PROBLEM_ID) };

extern const char *const hb_problem_words[], *const hb_problem_checks[];
extern const char *const hb_level_words[];

/**
 * struct hb_symptom - one thing that is wrong; its texts are fit to print
 * @level: how much it matters
 * @problem: its kind
 * @subject: the peer, daemon, group or the like, or "" for the node itself
 * @what: what is wrong, without a full stop
 * @how: what to do, in whole sentences
 * @peer: the peer if @what only tells its state, as a table does too; or NULL
 * @order: in which it was found
 */
struct hb_symptom {
	enum hb_level level;
	enum hb_problem problem;
	char *subject, *what, *how;
	const struct hb_rec *peer;
	size_t order;
};

enum hb_health_flag {
	/* Only these peers and their services count, and a stop of hb. */
	HB_HEALTH_SOME = 0x1,
	/* Do not wait for evidence about the network. */
	HB_HEALTH_QUICK = 0x2,
	/* Read the cluster file even if nothing has changed. */
	HB_HEALTH_THOROUGH = 0x4,
	/* The caller renews the metrics, so their age does not count. */
	HB_HEALTH_METRICS = 0x8,
};

/**
 * struct hb_health - an examination
 * @conn: the module
 * @flags: HB_HEALTH_...
 * @node: as the kernel has it, or NULL if it has not told
 * @peers: all peers
 * @n_peers: how many of @peers count, from the first on
 * @services: of all nodes
 * @groups: of this node
 * @v: the symptoms, the worst first
 * @n: their number
 * @level: of the worst one, and at least HB_NOTE
 * @idle: hb is stopped or not configured, so the peers' states mean nothing
 * @has_frr: hb-frr runs or should run, so the node needs no cluster file
 * @exam: the advice on the network. Its warnings are symptoms too.
 *
 * The caller fills in the fields up to @groups, and keeps what they point to.
 */
struct hb_health {
	struct hb_conn *conn;
	unsigned int flags;
	const struct hb_rec *node;
	const struct hb_list *peers;
	size_t n_peers;
	const struct hb_list *services;
	const struct hb_groups *groups;

	struct hb_symptom *v;
	size_t n;
	enum hb_level level;
	bool idle, has_frr;
	struct hb_exam exam;
};

void hb_health_examine(struct hb_health *health);
/* The one part that works without the module. It needs no field of @health. */
void hb_next_kernel_examine(struct hb_health *health);
void hb_health_free(struct hb_health *health);
/* "ok", "warning" or "critical" */
const char *hb_health_word(const struct hb_health *health);
/* The first symptom of this kind, or NULL */
const struct hb_symptom *hb_health_find(const struct hb_health *health,
					enum hb_problem problem);

#endif
