/* SPDX-License-Identifier: GPL-2.0 */
/* hbctl workers. kernel.c turns events and snapshots into facts for rules.c,
 * and excuse.c says whether a silence counts. Each verdict waits in a queue of
 * table.c until store.c has saved it. Then view.c publishes it, it is printed,
 * and handler.c has the user's command run for it. Two helpers do what can take
 * long: writer.c waits for the disk, and starter.c starts processes.
 */
#ifndef HBCTL_WORKERS_H
#define HBCTL_WORKERS_H

#include <errno.h>
#include <signal.h>
#include <sys/queue.h>
#include <sys/types.h>

#include "base/helper.h"
#include "cli/cmd.h"
#include "cli/workers/rules.h"
#include "cluster/sections.h"
#include "state/net.h"

#define HANDLERS_MAX	64
/* The largest state file that is read */
#define RECORD_MAX	(256UL << 20)

struct workers;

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
 * @tried_ns: since when the handler has been tried without success, or 0
 * @queue: the one of &workers.waiting in which it is, or NULL
 * @is_running: a handler runs for the first notice
 * @is_busy: it counts in &workers.busy
 * @is_doubted: it counts in &workers.doubted
 * @is_timed: it is in &workers.timed
 * @is_touched: it is in &workers.touched
 * @is_unsaved: it is in &workers.unsaved
 * @all: in &workers.all
 * @timed: in &workers.timed
 * @touched: in &workers.touched
 * @unsaved: in &workers.unsaved
 * @waiting: in @queue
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
	__u64 retry_ns, tried_ns;
	struct entries *queue;
	bool is_running, is_busy, is_doubted, is_timed, is_touched, is_unsaved;

	TAILQ_ENTRY(hb_entry) all, timed, touched, unsaved, waiting;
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

/* To the writer: save the first @size bytes of &store.text. */
struct request {
	size_t size;
	bool is_whole;
};

/* To the starter: run the handler in this place of &workers.running. */
struct order {
	unsigned int place;
	char name[HB_NAME_MAX + 1];
	struct worker_verdict verdict;
};

/* In the place of a place: the lock file is at hand now. */
#define ORDER_LOCK	HANDLERS_MAX

/* From the starter: the handler of an order has ended. */
struct result {
	unsigned int place;
	bool is_good;
};

enum queue { QUEUE_LOST, QUEUE_LOST_AGAIN, QUEUE_OTHERS, QUEUES };

/**
 * struct store - the state file
 * @writer: the process that writes it
 * @text: a file in memory, which belongs to the writer while that is asked; or
 *	NULL without a state file
 * @asked_ns: since when the writer owes an answer, or 0
 * @err: its last answer
 * @is_locked: this command has its lock
 * @is_read: the file has been read, and may be written
 * @is_late: the command has begun before that
 * @is_urgent: it lacks a verdict, which should not be told before it is saved
 * @due_ns: when to save what else it lacks, or 0
 * @lines: the number of its lines, or 0 if it has to be written anew
 * @whole: that number when it was last written anew
 * @seq: &kernel.seq as it has it
 * @gone: the workers that it has yet to forget
 * @has_warned: its present trouble has been logged
 */
struct store {
	struct hb_helper writer;
	FILE *text;
	__u64 asked_ns;
	int err;
	bool is_locked, is_read, is_late, is_urgent;
	__u64 due_ns;
	size_t lines, whole;
	__u64 seq;
	struct names gone;
	bool has_warned;
};

/**
 * struct view - what the command publishes
 * @file: the state file as the view names it
 * @path: the view's own file, or NULL before the first try
 * @fd: that file, with a lock; or -1
 * @lines: how many were appended to it
 * @due_ns: when it needs the next sign of life, or 0
 * @has_warned: it cannot be written, and that has been logged
 */
struct view {
	char *file, *path;
	int fd;
	size_t lines;
	__u64 due_ns;
	bool has_warned;
};

/**
 * struct workers - the command
 * @hb: its connection and its output
 * @settings: its words
 * @kernel: for kernel.c
 * @excuses: for excuse.c
 * @store: for store.c
 * @view: for view.c
 * @starter: for handler.c
 * @by_name: the entries, for tsearch()
 * @n: their number
 * @busy: the number of those with jobs
 * @doubted: the number of those among them that are in doubt
 * @all: the entries
 * @timed: those that wait for a time
 * @touched: those with new facts or new notices
 * @unsaved: those that may have changed since they were saved
 * @waiting: those whose handler may start
 * @running: those whose handler runs; a free place has NULL
 * @due_ns: no grace ends and no handler is tried again before this time; or 0
 * @shared_ns: until when the doubt that most workers share loses nobody, or 0
 * @returned_ns: when the last such doubt ended in time, or 0
 * @mask: the signal mask with which the command began
 */
struct workers {
	struct hb *hb;
	struct settings settings;
	struct kernel kernel;
	struct excuses excuses;
	struct store store;
	struct view view;
	struct hb_helper starter;
	void *by_name;
	size_t n, busy, doubted;
	struct entries all, timed, touched, unsaved, waiting[QUEUES];
	struct hb_entry *running[HANDLERS_MAX];
	__u64 due_ns, shared_ns, returned_ns;
	sigset_t mask;
};

/* The earlier of two times, of which 0 is never */
static inline __u64 earlier(__u64 a_ns, __u64 b_ns)
{
	return a_ns && (!b_ns || a_ns < b_ns) ? a_ns : b_ns;
}

/* Whether a file to which so many lines were appended should be written anew */
static inline bool log_is_long(const struct workers *ws, size_t lines)
{
	return lines > 4 * ws->n + 100;
}

static inline bool disk_is_full(int err)
{
	return err == ENOSPC || err == EDQUOT;
}

/* The command and its guards block these signals, and wait for them. */
static inline void workers_signals(sigset_t *set)
{
	sigemptyset(set);
	sigaddset(set, SIGCHLD);
	sigaddset(set, SIGINT);
	sigaddset(set, SIGTERM);
}

/* In a helper: a signal for all processes leaves the end to the command. */
static inline void workers_block(struct workers *ws, sigset_t *set)
{
	workers_signals(set);
	sigprocmask(SIG_BLOCK, set, &ws->mask);
}

/* table.c */
void table_init(struct workers *ws);
void table_free(struct workers *ws);
void table_mark_saved(struct workers *ws);
void entry_mark_unsaved(struct workers *ws, struct hb_entry *e);
struct hb_entry *entry_find(struct workers *ws, const char *name);
struct hb_entry *entry_add(struct workers *ws, const char *name);
void entry_free(struct workers *ws, struct hb_entry *e);
/* Free @e if it is no peer any more, and the scheduler knows all about it. */
void entry_retire(struct workers *ws, struct hb_entry *e);
/* After a call of the rules, which has returned @changed */
void entry_touch(struct workers *ws, struct hb_entry *e, bool changed);
void notice_add(struct hb_entry *e, const struct worker_verdict *verdict);
/* The scheduler has got the first notice. */
void notice_done(struct workers *ws, struct hb_entry *e);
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

/* record.c: append the changes to a file of so many lines, or with 0 write a
 * whole file. Returns the number of lines afterwards.
 */
size_t record_write(FILE *fp, struct workers *ws, size_t lines);

/* Below, each int is an exit code, unless a comment says otherwise. */
int record_read(struct workers *ws);
/* merge.c: as record_read(), but @ws has judged workers already */
int record_merge(struct workers *ws);

/* store.c */
int store_open(struct workers *ws);
/* Before verdicts are told */
int store_run(struct workers *ws, __u64 now);
/* Afterwards: save what could wait. Returns when to call this again, or 0. */
__u64 store_tend(struct workers *ws);
void store_close(struct workers *ws);

/* view.c */
void view_renew(struct workers *ws, __u64 now);
void view_note(struct workers *ws, const struct hb_entry *e);
void view_forget(struct workers *ws, const struct hb_entry *e);
/* Unless the end is clean, the view stays, and tells of a crash. */
void view_close(struct workers *ws, bool is_clean);
/* Instead of all these: the command cannot start. */
void view_leave(struct workers *ws);

/* show.c. Without a time, the verdict is an element of a list. */
void verdict_print(struct hb *hb, const char *name,
		   const struct worker_verdict *verdict, __u64 realtime_ns);
int views_show(struct hb *hb, const struct settings *s);

/* handler.c */
void handler_queue(struct workers *ws, struct hb_entry *e);
void handlers_start(struct workers *ws);
int handlers_reap(struct workers *ws);
/* Let further handlers wait for those that the last command has left. */
void handlers_lock(struct workers *ws);
void handlers_stop(struct workers *ws);

/* writer.c and starter.c. The first function returns as open(). */
int lock_file_open(const struct workers *ws);
void writer_run(void *ws, int sk);
void starter_run(void *ws, int sk);

/* guard.c: run a handler, in a new child of @parent */
int guard_run(const struct workers *ws, const struct order *order,
	      pid_t parent);

#endif
