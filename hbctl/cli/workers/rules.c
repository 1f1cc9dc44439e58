// SPDX-License-Identifier: GPL-2.0
/* When a worker is ready, paused or lost.
 *
 * A worker's node and service come up, and worker_settle() makes it ready. Then
 * it loses its power. After the timeout, worker_settle() pauses it, and starts
 * the grace. At its end, worker_expire() finds no excuse, and the worker is
 * lost. It stays lost until it is ready again.
 *
 * A certain end counts as soon as its fact is heard, because even an old one
 * has cost jobs. Ready and paused describe the present, so they wait until all
 * facts are in.
 */
#include <stdio.h>
#include <sys/param.h>

#include "cli/workers/rules.h"

/* No event tells when an excuse ends, so it is checked this often. */
#define EXCUSE_CHECK_NS	1000000000ULL

const char *worker_state_name(enum worker_state state)
{
	static const char *const names[] = { "new", "ready", "paused", "lost" };

	return names[state];
}

static bool verdict_give(struct worker *w, enum worker_state state,
			 const char *reason)
{
	if (w->verdict.state == state)
		return false;
	w->verdict.state = state;
	w->verdict.incarnation = w->incarnation;
	snprintf(w->verdict.reason, sizeof(w->verdict.reason), "%s", reason);
	return true;
}

static void grace_cancel(struct worker *w)
{
	w->due_ns = 0;
	w->was_excused = false;
}

static bool lose(struct worker *w, const char *reason)
{
	grace_cancel(w);
	w->has_jobs = false;
	w->has_stopped = false;
	return verdict_give(w, WORKER_LOST, reason);
}

static bool is_fit(const struct worker *w)
{
	return w->node == NODE_UP &&
	       (!w->needs_service || w->service == HB_SERVICE_STATE_UP);
}

/* Whether the grace runs */
static bool is_in_doubt(const struct worker *w)
{
	if (w->node == NODE_UP)
		return !is_fit(w) && w->service != HB_SERVICE_STATE_MAINTENANCE;
	return w->node != NODE_UNSEEN && w->node != NODE_EXCUSED;
}

static const char *doubt_reason(const struct worker *w)
{
	if (w->node != NODE_UP)
		return w->node_reason;
	switch (w->service) {
	case HB_SERVICE_STATE_NONE:
		return "service-missing";
	case HB_SERVICE_STATE_FROZEN:
		return "service-frozen";
	case HB_SERVICE_STATE_FAILED:
		return "service-failed";
	case HB_SERVICE_STATE_STOPPED:
		return "service-stopped";
	case HB_SERVICE_STATE_MAINTENANCE:
		return "service-maintenance";
	default:
		return "service-unknown";
	}
}

static void node_set(struct worker *w, enum worker_node node,
		     const char *reason)
{
	/* A peer that begins anew gets the time for a session. */
	if (node == NODE_INIT && w->node != NODE_INIT)
		grace_cancel(w);
	w->node = node;
	snprintf(w->node_reason, sizeof(w->node_reason), "%s", reason);
	if (!is_in_doubt(w))
		grace_cancel(w);
}

/* The reason of admin-down is about the monitor, even if it is "shutdown". */
static void node_set_unwatched(struct worker *w, enum hb_reason reason)
{
	if (reason == HB_REASON_REMOVED)
		node_set(w, NODE_ENDED, "removed");
	else if (reason == HB_REASON_ADMIN)
		node_set(w, NODE_EXCUSED, "disabled");
	else
		node_set(w, NODE_EXCUSED, "monitor-stopped");
}

static void node_set_gone(struct worker *w, const struct node_fact *fact)
{
	switch (fact->reason) {
	case HB_REASON_SHUTDOWN:
	case HB_REASON_REBOOT:
	case HB_REASON_PANIC:
	case HB_REASON_NAMESPACE:
		node_set(w, NODE_ENDED, fact->word);
		break;
	case HB_REASON_MAINTENANCE:
		node_set(w, NODE_EXCUSED, fact->word);
		break;
	case HB_REASON_ABSENT:
		/* This only repeats that the peer is still in init or left. */
		break;
	default:
		node_set(w, NODE_SILENT, fact->word);
	}
}

bool worker_hear_node(struct worker *w, const struct node_fact *fact)
{
	bool changed = false;

	if (fact->incarnation) {
		if (w->incarnation && w->incarnation != fact->incarnation)
			changed = lose(w, "restart");
		w->incarnation = fact->incarnation;
	}
	if (fact->state == HB_STATE_UP)
		node_set(w, NODE_UP, "");
	else if (fact->state == HB_STATE_INIT)
		node_set(w, NODE_INIT, "init");
	else if (fact->state == HB_STATE_ADMIN_DOWN)
		node_set_unwatched(w, fact->reason);
	else
		node_set_gone(w, fact);
	if (w->node == NODE_ENDED)
		changed |= lose(w, w->node_reason);
	return changed;
}

/* After a stop or a failure, no event tells whether the process is a new one.
 * Changes that nobody saw may have been a restart too. A node that has skipped
 * changes can tell of one from up to up.
 */
static bool has_restarted(const struct worker *w,
			  const struct service_fact *fact)
{
	bool is_seamless = !w->has_gap && fact->from != HB_SERVICE_STATE_NONE;

	if (!w->has_jobs)
		return false;
	if (!is_seamless && w->change && fact->change &&
	    w->change != fact->change)
		return true;
	return fact->to == HB_SERVICE_STATE_UP &&
	       (w->has_stopped || fact->from == HB_SERVICE_STATE_UP);
}

bool worker_hear_service(struct worker *w, const struct service_fact *fact)
{
	bool restarted = has_restarted(w, fact);

	w->service = fact->to;
	w->change = fact->change ?: w->change;
	w->has_gap = false;
	if (fact->to == HB_SERVICE_STATE_EXITED)
		return lose(w, "service-exited");
	if (restarted)
		return lose(w, "service-restart");
	if (fact->to == HB_SERVICE_STATE_STOPPED ||
	    fact->to == HB_SERVICE_STATE_FAILED)
		w->has_stopped = w->has_jobs;
	if (!is_in_doubt(w))
		grace_cancel(w);
	return false;
}

void worker_forget(struct worker *w, enum worker_node node, const char *reason)
{
	w->service = HB_SERVICE_STATE_NONE;
	if (w->node != node)
		grace_cancel(w);
	node_set(w, node, reason);
}

bool worker_settle(struct worker *w, __u64 now)
{
	if (is_fit(w)) {
		w->has_jobs = true;
		return verdict_give(w, WORKER_READY, "");
	}
	if (w->verdict.state == WORKER_LOST)
		return false;
	if (is_in_doubt(w) && !w->due_ns) {
		w->due_ns = now + w->grace_ns;
		if (w->node == NODE_INIT || w->node == NODE_MISSING)
			w->due_ns += w->session_ns;
	}
	return verdict_give(w, WORKER_PAUSED, doubt_reason(w));
}

/* The grace begins again after an excuse. A short one would end before a living
 * worker is heard.
 */
bool worker_expire(struct worker *w, const struct worker_excuse *excuse,
		   __u64 now)
{
	__u64 again_ns = MAX(w->grace_ns, w->session_ns);
	bool is_silent = w->node != NODE_UP;

	if (!w->due_ns || now < w->due_ns)
		return false;
	if (is_silent && excuse->lasts) {
		w->was_excused = true;
		w->due_ns = now + EXCUSE_CHECK_NS;
		return false;
	}
	if (w->was_excused)
		w->due_ns = now + again_ns;
	else if (is_silent && excuse->ended_ns)
		w->due_ns = excuse->ended_ns + again_ns;
	w->was_excused = false;
	return now >= w->due_ns && lose(w, doubt_reason(w));
}
