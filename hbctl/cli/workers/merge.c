// SPDX-License-Identifier: GPL-2.0
/* A state file that could only be read when the command had begun without it.
 * The scheduler still has to get its losses, and those that it reveals.
 */
#include <string.h>

#include "cli/workers/workers.h"

static bool is_same_run(const struct worker *old, const struct worker *w)
{
	if (old->program && w->verdict.program)
		return old->program == w->verdict.program;
	return old->incarnation == w->verdict.incarnation &&
	       old->change == w->change;
}

/* It has been ready or lost since, so only an earlier run can be left. */
static void run_end(struct hb_entry *e, const struct worker *present)
{
	const struct worker *old = &e->worker;
	struct worker_verdict lost = {
		WORKER_LOST, "service-restart", old->former ?: old->incarnation,
		old->program,
	};

	if (lost.incarnation != present->incarnation)
		snprintf(lost.reason, sizeof(lost.reason), "restart");
	if (old->has_jobs && !is_same_run(old, present))
		notice_add(e, &lost);
}

/* The rules judge it by the next snapshot, as after any gap in the events. */
static void past_restore(struct hb_entry *e, const struct hb_entry *old)
{
	struct worker *w = &e->worker;

	if (w->verdict.state == WORKER_NEW)
		w->verdict = old->worker.verdict;
	w->incarnation = old->worker.incarnation;
	w->former = old->worker.former;
	w->program = old->worker.program;
	w->change = old->worker.change;
	w->has_jobs = old->worker.has_jobs;
	w->has_stopped = old->worker.has_stopped;
	w->has_gap = true;
	if (!*e->dev)
		memcpy(e->dev, old->dev, sizeof(e->dev));
}

static void entry_merge(struct workers *ws, struct hb_entry *old)
{
	struct hb_entry *e = entry_find(ws, old->name) ?:
			     entry_add(ws, old->name);
	enum worker_state state = e->worker.verdict.state;

	if (e->worker.has_jobs || state == WORKER_LOST)
		run_end(old, &e->worker);
	else
		past_restore(e, old);
	e->was_peer |= old->was_peer;
	/* The scheduler must hear the present state last. */
	state = STAILQ_EMPTY(&old->notices) ? WORKER_NEW : state;
	STAILQ_CONCAT(&e->notices, &old->notices);
	entry_touch(ws, e, state == WORKER_READY || state == WORKER_PAUSED);
}

int record_merge(struct workers *ws)
{
	struct workers file = { .settings = ws->settings };
	struct hb_entry *old;
	int code;

	table_init(&file);
	code = record_read(&file);
	TAILQ_FOREACH(old, &file.all, all) {
		old->was_peer &= file.kernel.incarnation ==
				 ws->kernel.incarnation;
		if (!code)
			entry_merge(ws, old);
	}
	table_free(&file);
	ws->kernel.needs_peers = true;
	return code;
}
