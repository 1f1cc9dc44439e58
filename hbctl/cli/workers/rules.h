/* SPDX-License-Identifier: GPL-2.0 */
/* When a worker is ready, paused or lost. Pure: no clock, no kernel, no file.
 * Each function that returns bool says whether &worker.verdict has changed.
 */
#ifndef HBCTL_WORKERS_RULES_H
#define HBCTL_WORKERS_RULES_H

#include <linux/hb.h>
#include <linux/types.h>

#define WORKER_REASON_MAX	31

enum worker_state {
	WORKER_NEW,	/* the scheduler has not been told yet */
	WORKER_READY,
	WORKER_PAUSED,
	WORKER_LOST,
};

/* What the monitor knows of a worker's node */
enum worker_node {
	NODE_UNSEEN,	/* nothing, because it has no module or no node */
	NODE_MISSING,	/* it is no peer, but nobody saw its removal */
	NODE_INIT,
	NODE_UP,
	NODE_SILENT,	/* a timeout, or a goodbye that its jobs can survive */
	NODE_EXCUSED,	/* it is in maintenance, or is not watched */
	NODE_HALTING,	/* it shuts down, but its program may still run */
	NODE_ENDED,
};

/* The verdict is about the life @incarnation of the node, and about the
 * incarnation @program of its service. Each is 0 if it is unknown.
 */
struct worker_verdict {
	enum worker_state state;
	char reason[WORKER_REASON_MAX + 1];
	__u64 incarnation, program;
};

/**
 * struct worker - a worker
 * @verdict: what the scheduler has been told last
 * @needs_service: it is only ready while its service is up
 * @grace_ns: how long a doubt may last
 * @session_ns: how long it can take until a living worker has a session
 * @node: the state of its node
 * @node_reason: why, for a verdict
 * @incarnation: the last one that was heard, or 0
 * @former: if the node has restarted below a program with jobs, and has not yet
 *	told whether that program still runs: its incarnation before; else 0
 * @service: the state of its service
 * @program: the last incarnation of its service, or 0 if that has none
 * @phase: how far that program is with its end
 * @change: the last change number of the service, or 0
 * @has_gap: events of the service may have been missed since @change
 * @has_jobs: it has been ready since it was last lost
 * @has_stopped: since then its service has stopped or failed
 * @due_ns: when worker_expire() has to judge the present doubt, or 0
 * @was_excused: at the last such time, the silence had an excuse
 * @stop_ns: when a program that has announced its end counts as ended, or 0
 */
struct worker {
	struct worker_verdict verdict;
	bool needs_service;
	__u64 grace_ns, session_ns;
	enum worker_node node;
	char node_reason[WORKER_REASON_MAX + 1];
	__u64 incarnation, former;
	enum hb_service_state service;
	__u64 program;
	enum hb_service_phase phase;
	__u64 change;
	bool has_gap, has_jobs, has_stopped;
	__u64 due_ns;
	bool was_excused;
	__u64 stop_ns;
};

/* A peer in an event or a snapshot. @word is the name of @reason. */
struct node_fact {
	enum hb_state state;
	enum hb_reason reason;
	const char *word;
	__u64 incarnation;
};

/* A service in an event, or in a snapshot, where @from is none */
struct service_fact {
	enum hb_service_state from, to;
	__u64 change, program;
	enum hb_service_phase phase;
};

/**
 * struct worker_excuse - why a living worker may be silent
 * @lasts: it is in maintenance, or the monitor has no way to it
 * @ended_ns: when that way last came back, or a stall ended; or 0
 * @shared_ns: if most workers share the doubt: until when that loses nobody
 * @returned_ns: when most workers last ceased to be in doubt, or 0
 */
struct worker_excuse {
	bool lasts;
	__u64 ended_ns, shared_ns, returned_ns;
};

const char *worker_state_name(enum worker_state state);

/* Facts. They can only make a worker lost. */
bool worker_hear_node(struct worker *w, const struct node_fact *fact);
bool worker_hear_service(struct worker *w, const struct service_fact *fact);
/* The kernel knows neither the worker nor its service. */
void worker_forget(struct worker *w, enum worker_node node, const char *reason);

/* After the last fact that is known: make the worker ready or paused. */
bool worker_settle(struct worker *w, __u64 now);
/* When worker_expire() has work, or 0 */
__u64 worker_due_ns(const struct worker *w);
/* Whether it has jobs, and a doubt that nothing is known to explain */
bool worker_is_doubted(const struct worker *w);
/* At worker_due_ns(): lose the worker, or set a later time. */
bool worker_expire(struct worker *w, const struct worker_excuse *excuse,
		   __u64 now);

#endif
