/* SPDX-License-Identifier: GPL-2.0 */
/* Something is wrong. The review of a file, the advice on the network, the
 * faults of daemons, the health of a node and doctor all say so with this type.
 */
#ifndef HB_BASE_SYMPTOM_H
#define HB_BASE_SYMPTOM_H

#include "base/array.h"

struct hb_rec;

enum hb_level {
	HB_REMARK,	/* can be right; only doctor and --check show it */
	HB_NOTE,	/* all commands show it, but the status stays OK */
	HB_WARNING,	/* hb protects less than it should */
	HB_CRITICAL,	/* something is dead, or hb cannot run */
};

/* The word for programs, and the key "check" of doctor. Among symptoms of one
 * level, this is the order. hb-health(7) explains each word.
 */
#define HB_PROBLEMS(X)							\
	X(STOPPED, "stopped", "stopped")				\
	X(UNCONFIGURED, "unconfigured", "config")			\
	X(NO_PEERS, "no-peers", "no-peers")				\
	X(FLOATING, "floating", "floating")				\
	X(CONFLICT, "conflict", "conflict")				\
	X(UNREACHABLE, "unreachable", "unreachable")			\
	X(PEER_DOWN, "peer-down", "peer")				\
	X(PEER_SILENT, "peer-silent", "peer")				\
	X(PEER_AWAY, "peer-away", "peer")				\
	X(MEMBER_DOWN, "member-down", "member")				\
	X(ALONE, "alone", "alone")					\
	X(ENDLESS, "endless-maintenance", "maintenance")		\
	X(MAINTENANCE, "maintenance", "maintenance")			\
	X(YIELD, "yield", "yield")					\
	X(FILE_OPEN, "file-open", "file")				\
	X(FILE_REFUSED, "file-refused", "file")				\
	X(FILE_DIFFERS, "file-differs", "file")				\
	X(FILE_MISSING, "file-missing", "file")				\
	X(FILE_UNFIT, "file-unfit", "file")				\
	X(ADDRESS, "address", "address")				\
	X(WORKERS, "workers", "workers")				\
	X(DAEMON, "daemon", "daemon")					\
	X(ACTION, "action", "action")					\
	X(KEPT_OUT, "kept-out", "kept-out")				\
	X(DRY_RUN, "dry-run", "dry-run")				\
	X(SERVICE, "service", "service")				\
	X(GROUP, "group", "group")					\
	X(NO_FAILOVER, "no-failover", "no-failover")			\
	X(OVERRUN, "overrun", "overrun")				\
	X(PATRONI, "patroni", "patroni")				\
	X(NOT_ENABLED, "not-enabled", "not-enabled")			\
	X(NEXT_KERNEL, "next-kernel", "next-kernel")			\
	X(OLD_MODULE, "old-module", "old-module")			\
	X(OLD_METRICS, "old-metrics", "old-metrics")			\
	X(EXTRA_TIME, "extra-time", "extra-time")			\
	X(LOSSY, "lossy-path", "lossy-path")				\
	X(CARRIER_ONLY, "carrier-only", "carrier-only")			\
	X(NETWORK, "network", "network")				\
	/* Only doctor looks for these. */				\
	X(MODULE, "module", "module")					\
	X(TIMERS, "timers", "timers")					\
	X(CLOCK, "clock", "clock")					\
	X(CPUS, "cpus", "cpus")						\
	X(PANIC, "panic", "panic")					\
	X(THREADS, "threads", "threads")				\
	X(PORT, "port", "port")						\
	X(QUEUE, "queue", "queue")					\
	X(FIREWALL, "firewall", "firewall")				\
	X(MOVES, "moves", "moves")					\
	X(MTU, "mtu", "mtu")

#define HB_PROBLEM_ID(id, word, check)	HB_PROBLEM_##id,
enum hb_problem { HB_PROBLEMS(HB_PROBLEM_ID) };

/* What is more exact than the problem. Programs read these words in JSON, in
 * metrics and in the status of a daemon, so a word never changes.
 */
#define HB_CAUSES(X)							\
	/* Advice; hb-health(7) explains each word. */			\
	X(ADDRESS_HERE, "address-here")					\
	X(ASYMMETRIC, "asymmetric")					\
	X(AUTH_TYPE, "auth-type")					\
	X(CARRIER, "carrier")						\
	X(CONNTRACK, "conntrack")					\
	X(CUT_OFF, "cut-off")						\
	X(DEVICE_DOWN, "device-down")					\
	X(FIREWALL, "firewall")						\
	X(FIREWALL_IN, "firewall-in")					\
	X(GATE, "gate")							\
	X(HOPS, "hops")							\
	X(KEY, "key")							\
	X(KEY_ID, "key-id")						\
	X(MTU, "mtu")							\
	X(MULTIHOP, "multihop")						\
	X(NEIGHBOURS, "neighbours")					\
	X(NO_DEVICE, "no-device")					\
	X(NO_ROUTE, "no-route")						\
	X(ONE_WAY, "one-way")						\
	X(OTHER_ADDRESS, "other-address")				\
	X(OTHER_DEVICE, "other-device")					\
	X(OTHER_NAME, "other-name")					\
	X(OWN_ADDRESS, "own-address")					\
	X(PORT_CLOSED, "port-closed")					\
	X(QUEUE, "queue")						\
	X(REFUSED, "refused")						\
	X(REMOTE_DOWN, "remote-down")					\
	X(RENAMED, "renamed")						\
	X(RP_FILTER, "rp-filter")					\
	X(SHARED, "shared")						\
	X(SIGNED, "signed")						\
	X(SILENCE, "silence")						\
	X(SLOWER, "slower")						\
	X(SOURCE, "source")						\
	X(SPARE, "spare")						\
	X(TTL, "ttl")							\
	X(TWIN, "twin")							\
	X(UNKNOWN_NAME, "unknown-name")					\
	X(UNREACHABLE, "unreachable")					\
	X(UNSIGNED, "unsigned")						\
	X(VERSION, "version")						\
	X(VRF, "vrf")							\
	X(WITHDRAWN, "withdrawn")					\
	/* Parts of the review of a file, besides key and neighbours */	\
	X(ACTION, "action")						\
	X(ADDRESS, "address")						\
	X(CHECK, "check")						\
	X(DEVICE, "device")						\
	X(DOUBT, "doubt")						\
	X(FENCE, "fence")						\
	X(FILE, "file")							\
	X(KUBECONFIG, "kubeconfig")					\
	X(SANDBOX, "sandbox")						\
	X(SELF, "self")							\
	X(UNIT, "unit")							\
	X(USER, "user")							\
	/* Faults of daemons */						\
	X(FAILED, "failed")						\
	X(UNFIT, "unfit")						\
	X(IDLE, "idle")							\
	X(UNLOADABLE, "unloadable")

#define HB_CAUSE_ID(id, word)	HB_CAUSE_##id,
enum hb_cause { HB_CAUSE_NONE, HB_CAUSES(HB_CAUSE_ID) };

extern const char *const hb_cause_words[];
extern const char *const hb_problem_words[], *const hb_problem_checks[];
extern const char *const hb_level_words[];

/**
 * struct hb_symptom - one thing that is wrong; its texts are fit to print
 * @level: how much it matters
 * @problem: its kind
 * @cause: what is more exact than @problem, or HB_CAUSE_NONE
 * @subject: the peer, daemon, group or the like, or "" for the node itself
 * @what: what is wrong, without a full stop
 * @how: what to do, in whole sentences, or "". An advice has a clause instead.
 * @peer: the peer whose state it tells or explains, or NULL
 * @path: the path of @peer that it concerns, or NULL
 * @more: the number of other peers or paths for which the same holds
 * @guess: a path has failed, and nothing tells why
 * @code: the exit code that it gives to "hbctl apply --check", or 0
 * @order: its place in the order in which the symptoms were found
 */
struct hb_symptom {
	enum hb_level level;
	enum hb_problem problem;
	enum hb_cause cause;
	char *subject, *what, *how;
	const struct hb_rec *peer, *path;
	unsigned int more;
	bool guess;
	int code;
	size_t order;
};

/* A list begins as zeros, and owns the texts. */
struct hb_symptoms {
	struct hb_symptom *v;
	size_t n;
};

/* The result lasts until the next call. */
__printf(6, 7) struct hb_symptom *
hb_symptoms_add(struct hb_symptoms *all, enum hb_level level,
		enum hb_problem problem, const char *subject, const char *how,
		const char *fmt, ...);
/* Add a copy. Its subject and its remedy can be NULL. */
struct hb_symptom *hb_symptoms_copy(struct hb_symptoms *all,
				    const struct hb_symptom *symptom);
/* The level of the worst one, and at least HB_NOTE */
enum hb_level hb_symptoms_level(const struct hb_symptoms *all);
/* The first symptom of this kind, or NULL */
const struct hb_symptom *hb_symptoms_find(const struct hb_symptoms *all,
					  enum hb_problem problem);
void hb_symptoms_free(struct hb_symptoms *all);

#define hb_for_each_symptom(symptom, all) \
	hb_for_each(symptom, (all)->v, (all)->n)

#endif
