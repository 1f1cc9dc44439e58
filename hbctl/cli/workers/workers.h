/* SPDX-License-Identifier: GPL-2.0 */
/* hbctl workers. kernel.c turns events and snapshots into facts for rules.c,
 * and excuse.c says whether a silence counts. Each verdict waits in a queue of
 * table.c until store.c has saved it. Then it is printed, and handler.c runs
 * the user's command for it.
 */
#ifndef HBCTL_WORKERS_H
#define HBCTL_WORKERS_H

#include <signal.h>
#include <sys/queue.h>
#include <sys/types.h>

#include "base/clock.h"
#include "cli/cmd.h"
#include "cli/workers/rules.h"
#include "cluster/sections.h"
#include "state/net.h"

#define HANDLERS_MAX	64

/* A verdict that the scheduler has yet to get */
struct notice {
	STAILQ_ENTRY(notice) link;
	struct worker_verdict verdict;
	bool is_printed;
};

STAILQ_HEAD(notices, notice);

/**
 * struct hb_entry - a peer, or a worker that was one
 * @name: its name; first, so that tsearch() can compare it with a name
 * @worker: its state for the rules
 * @is_skipped: it is no worker
 * @was_peer: the present node of the monitor has had it as a peer
 * @dev: the device on which it was last heard, or ""
 * @peer: what the kernel has said of it in the last second, or NULL
 * @node_seq: number of the last event about its node
 * @service_seq: likewise about its service
 * @is_hidden: a snapshot had its service as unknown because of its node
 * @notices: its verdicts for the scheduler, the oldest first
 * @failures: how often in a row the handler has failed
 * @retry_ns: when to run the handler again, or 0
 * @is_running: a handler runs for the first notice
 * @is_busy: it counts in &workers.busy
 * @is_timed: it is in &workers.timed
 * @is_touched: it is in &workers.touched
 * @is_waiting: it is in &workers.waiting
 * @all: in &workers.all
 * @timed: in &workers.timed
 * @touched: in &workers.touched
 * @waiting: in &workers.waiting
 */
struct hb_entry {
	char name[HB_NAME_MAX + 1];
	struct worker worker;
	bool is_skipped, was_peer;
	char dev[IF_NAMESIZE];
	const struct hb_rec *peer;
	__u64 node_seq, service_seq;
	bool is_hidden;
	struct notices notices;
	unsigned int failures;
	__u64 retry_ns;
	bool is_running, is_busy, is_timed, is_touched, is_waiting;

	TAILQ_ENTRY(hb_entry) all, timed, touched, waiting;
};

TAILQ_HEAD(entries, hb_entry);

struct names {
	char **v;
	size_t n;
};

/* The words of the command. A text is NULL if its word is missing. */
struct settings {
	const char *service, *state_file, *handler;
	__u64 grace_ns, shared_grace_ns, handler_timeout_ns;
	struct names skip;
};

/**
 * struct kernel - how far the command has followed the module
 * @is_connected: it has subscribed to the events
 * @has_warned: it has said why it cannot
 * @incarnation: that of the monitor's node, or 0 without a node
 * @seq: number of the last event that it has handled
 * @needs_peers: the peers have to be read
 * @needs_services: likewise the services
 * @is_node_read: @incarnation is as new as the events at hand
 * @is_file_read: likewise @cluster
 * @has_blamed_file: it has said that the cluster file has a mistake
 * @cluster: the last cluster file that could be read, or NULL
 */
struct kernel {
	bool is_connected, has_warned;
	__u64 incarnation, seq;
	bool needs_peers, needs_services;
	bool is_node_read, is_file_read, has_blamed_file;
	struct hb_cluster *cluster;
};

/**
 * struct way - a device, for one version of IP
 * @had_address: it has had such an address, so it is not unnumbered
 * @works: it has a carrier, and has not lost its last address
 * @since_ns: when it last began to work, or 0
 */
struct way {
	bool had_address, works;
	__u64 since_ns;
};

/**
 * struct excuses - what tells whether a silence counts
 * @sk: becomes readable when a device or an address changes
 * @net: the devices
 * @ways: for each of them IPv4, and then IPv6
 * @stalled_ns: when the last long stall of this machine was reported, or 0
 * @peers: the records to which &hb_entry.peer points
 * @peers_ns: when they were read
 */
struct excuses {
	struct nl_sock *sk;
	struct hb_net net;
	struct way *ways;
	__u64 stalled_ns;
	struct hb_list peers;
	__u64 peers_ns;
};

/**
 * struct store - the state file
 * @lock: its lock file, or -1
 * @is_urgent: it lacks a verdict, which must not be told before it is saved
 * @due_ns: when to save what else it lacks, or 0
 * @has_failed: the last try to write it has failed
 */
struct store {
	int lock;
	bool is_urgent;
	__u64 due_ns;
	bool has_failed;
};

/**
 * struct workers - the command
 * @hb: its connection and its output
 * @settings: its words
 * @kernel: for kernel.c
 * @excuses: for excuse.c
 * @store: for store.c
 * @by_name: the entries, for tsearch()
 * @n: their number
 * @busy: the number of those with jobs
 * @all: the entries
 * @timed: those that wait for a time
 * @touched: those with new facts or new notices
 * @waiting: those whose handler may start
 * @running: the handlers that run; a free place has no entry
 * @due_ns: no grace ends and no handler is tried again before this time; or 0
 * @shared_ns: until when the doubt that most workers share loses nobody, or 0
 * @mask: the signal mask with which the command began
 */
struct workers {
	struct hb *hb;
	struct settings settings;
	struct kernel kernel;
	struct excuses excuses;
	struct store store;
	void *by_name;
	size_t n, busy;
	struct entries all, timed, touched, waiting;
	struct {
		pid_t pid;
		struct hb_entry *entry;
	} running[HANDLERS_MAX];
	__u64 due_ns, shared_ns;
	sigset_t mask;
};

/* The earlier of two times, of which 0 is never */
static inline __u64 earlier(__u64 a_ns, __u64 b_ns)
{
	return a_ns && (!b_ns || a_ns < b_ns) ? a_ns : b_ns;
}

/* The command and its guards block these signals, and wait for them. */
static inline void workers_signals(sigset_t *set)
{
	sigemptyset(set);
	sigaddset(set, SIGCHLD);
	sigaddset(set, SIGINT);
	sigaddset(set, SIGTERM);
}

/* table.c */
struct hb_entry *entry_find(struct workers *ws, const char *name);
struct hb_entry *entry_add(struct workers *ws, const char *name);
void entry_free(struct workers *ws, struct hb_entry *e);
/* Free @e if it is no peer any more, and the scheduler knows all about it. */
void entry_retire(struct workers *ws, struct hb_entry *e);
/* After a call of the rules, which has returned @changed */
void entry_touch(struct workers *ws, struct hb_entry *e, bool changed);
void notice_add(struct hb_entry *e, const struct worker_verdict *verdict);
void notice_drop(struct hb_entry *e, struct notice *notice);

/* timers.c. Call the first after a change of &hb_entry.retry_ns. */
void timer_update(struct workers *ws, struct hb_entry *e);
/* After the last fact: make workers ready or paused, and end what is due. */
void timers_run(struct workers *ws, __u64 now);

/* kernel.c */
void kernel_follow(struct workers *ws);
/* Whether kernel_follow() has work that no event will announce */
bool kernel_is_unsettled(const struct workers *ws);
void kernel_close(struct workers *ws);

/* excuse.c. The first function returns an exit code. */
int excuses_open(struct workers *ws);
void excuses_close(struct workers *ws);
void excuses_read_devices(struct workers *ws);
/* Remember the device on which this peer was last heard. */
void excuse_note_device(struct workers *ws, struct hb_entry *e,
			const struct hb_rec *peer);
/* Before excuse_find() is asked about so many workers within a second */
void excuses_prepare(struct workers *ws, size_t n, __u64 now);
struct worker_excuse excuse_find(struct workers *ws, struct hb_entry *e);

/* store.c. The first function returns an exit code. */
int store_open(struct workers *ws);
void store_close(struct workers *ws);
/* The file lacks something that can wait. */
void store_touch(struct workers *ws);
void store_save_if_due(struct workers *ws, __u64 now);

/* handler.c */
void handler_queue(struct workers *ws, struct hb_entry *e);
void handlers_start(struct workers *ws);
void handlers_reap(struct workers *ws);
void handlers_stop(struct workers *ws);

/* guard.c: run the handler for the first notice of @e in a new process, which
 * exits with 0 if the handler has succeeded. Returns as fork().
 */
pid_t guard_start(const struct workers *ws, const struct hb_entry *e);

#endif
