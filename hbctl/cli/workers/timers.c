// SPDX-License-Identifier: GPL-2.0
/* What time does to the workers: graces end, and failed handlers run again.
 * Only the entries with a time are visited, so the size of the pool costs
 * nothing.
 */
#include <sys/param.h>

#include "cli/workers/workers.h"

/* Times that are this close share one walk. */
#define TICK_NS		(50 * NS_PER_MS)

static __u64 due_of(const struct hb_entry *e)
{
	return e->is_skipped ? 0 : worker_due_ns(&e->worker);
}

void timer_update(struct workers *ws, struct hb_entry *e)
{
	__u64 due_ns = earlier(due_of(e), e->retry_ns);

	if (due_ns && !e->is_timed)
		TAILQ_INSERT_TAIL(&ws->timed, e, timed);
	else if (!due_ns && e->is_timed)
		TAILQ_REMOVE(&ws->timed, e, timed);
	e->is_timed = due_ns;
	ws->doubted -= e->is_doubted;
	e->is_doubted = !e->is_skipped && worker_is_doubted(&e->worker);
	ws->doubted += e->is_doubted;
	ws->due_ns = earlier(ws->due_ns, due_ns);
}

static void settle(struct workers *ws, __u64 now)
{
	struct hb_entry *e;

	TAILQ_FOREACH(e, &ws->touched, touched) {
		entry_touch(ws, e,
			    !e->is_skipped && worker_settle(&e->worker, now));
		timer_update(ws, e);
	}
}

static bool is_due(const struct hb_entry *e, __u64 at_ns)
{
	return due_of(e) && due_of(e) <= at_ns;
}

static void entry_expire(struct workers *ws, struct hb_entry *e, __u64 now)
{
	struct worker_excuse excuse;

	if (e->retry_ns && e->retry_ns <= now) {
		e->retry_ns = 0;
		handler_queue(ws, e);
	}
	/* The worker may have returned during a gap in the events. */
	if (is_due(e, now) && !ws->kernel.needs_peers) {
		excuse = excuse_find(ws, e);
		excuse.shared_ns = ws->shared_ns;
		excuse.returned_ns = ws->returned_ns;
		if (worker_expire(&e->worker, &excuse, now))
			entry_touch(ws, e, true);
	}
	timer_update(ws, e);
}

/* If most workers are in doubt together, the cause is hardly theirs. They
 * return one after the other, so the last ones get a new grace.
 */
static void shared_judge(struct workers *ws, __u64 now)
{
	const struct settings *s = &ws->settings;

	if (ws->doubted >= 2 && 2 * ws->doubted > ws->busy &&
	    s->shared_grace_ns > s->grace_ns) {
		ws->shared_ns = ws->shared_ns ?: now + s->shared_grace_ns;
		return;
	}
	if (now < ws->shared_ns)
		ws->returned_ns = now;
	ws->shared_ns = 0;
}

static void expire(struct workers *ws, __u64 now)
{
	struct hb_entry *e, *next;
	size_t silent = 0;

	TAILQ_FOREACH(e, &ws->timed, timed)
		silent += is_due(e, now + NS_PER_SEC) &&
			  e->worker.node != NODE_UP;
	excuses_prepare(ws, silent, now);
	ws->due_ns = 0;
	for (e = TAILQ_FIRST(&ws->timed); e; e = next) {
		next = TAILQ_NEXT(e, timed);
		entry_expire(ws, e, now);
	}
	if (ws->due_ns)
		ws->due_ns = MAX(ws->due_ns, now + TICK_NS);
}

void timers_run(struct workers *ws, __u64 now)
{
	settle(ws, now);
	shared_judge(ws, now);
	if (!ws->due_ns || now < ws->due_ns)
		return;
	expire(ws, now);
	shared_judge(ws, now);
}
