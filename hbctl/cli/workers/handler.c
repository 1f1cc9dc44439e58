// SPDX-License-Identifier: GPL-2.0
/* Which handlers run: one at a time for each worker, in the order of its
 * verdicts, losses before other workers' states, and again after a failure.
 */
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>

#include "cli/workers/workers.h"

/* The pause after a failure begins at a second, and doubles this often. */
#define DOUBLINGS	4
#define STOP_NS		(3 * NS_PER_SEC)

/* A handler that is slow, or cannot pause a dead worker, must not keep its jobs
 * from being given away. Returns whether the first notice is another one now.
 */
static bool outdated_drop(struct hb_entry *e)
{
	struct notice *notice = STAILQ_FIRST(&e->notices), *next;
	bool is_new = false;

	if (e->is_running)
		notice = STAILQ_NEXT(notice, link);
	for (; notice; notice = next) {
		next = STAILQ_NEXT(notice, link);
		if (!next || !next->is_printed ||
		    notice->verdict.state == WORKER_LOST)
			continue;
		is_new |= notice == STAILQ_FIRST(&e->notices);
		notice_drop(e, notice);
	}
	return is_new;
}

static bool is_lost_next(const struct hb_entry *e)
{
	return STAILQ_FIRST(&e->notices)->verdict.state == WORKER_LOST;
}

static void queue_leave(struct hb_entry *e)
{
	if (e->queue)
		TAILQ_REMOVE(e->queue, e, waiting);
	e->queue = NULL;
}

void handler_queue(struct workers *ws, struct hb_entry *e)
{
	enum queue queue = QUEUE_OTHERS;

	if (outdated_drop(e) && is_lost_next(e)) {
		e->failures = 0;
		e->retry_ns = 0;
		queue_leave(e);
	}
	if (e->queue || e->is_running || e->retry_ns ||
	    STAILQ_EMPTY(&e->notices))
		return;
	if (is_lost_next(e))
		queue = e->failures ? QUEUE_LOST_AGAIN : QUEUE_LOST;
	e->queue = &ws->waiting[queue];
	TAILQ_INSERT_TAIL(e->queue, e, waiting);
}

/* Losses whose handlers keep hanging leave half of the places to others. */
static struct hb_entry *next_find(const struct workers *ws)
{
	struct hb_entry *again = TAILQ_FIRST(&ws->waiting[QUEUE_LOST_AGAIN]);
	size_t repeated = 0;

	for (size_t i = 0; again && i < HANDLERS_MAX; i++)
		repeated += ws->running[i] && ws->running[i]->failures &&
			    is_lost_next(ws->running[i]);
	return TAILQ_FIRST(&ws->waiting[QUEUE_LOST]) ?:
	       (repeated < HANDLERS_MAX / 2 ? again : NULL) ?:
	       TAILQ_FIRST(&ws->waiting[QUEUE_OTHERS]) ?: again;
}

static void handler_start(struct workers *ws, struct hb_entry *e,
			  unsigned int place)
{
	struct order order = {
		.place = place, .verdict = STAILQ_FIRST(&e->notices)->verdict,
	};

	queue_leave(e);
	e->is_running = true;
	ws->running[place] = e;
	memcpy(order.name, e->name, sizeof(order.name));
	hb_helper_send(ws->starter.sk, &order, sizeof(order));
	if (e->tried_ns)
		return;
	e->tried_ns = hb_clock_ns(CLOCK_MONOTONIC);
	view_note(ws, e);
}

void handlers_start(struct workers *ws)
{
	struct hb_entry *e;

	for (unsigned int i = 0; i < HANDLERS_MAX; i++) {
		if (ws->running[i])
			continue;
		e = next_find(ws);
		if (!e)
			return;
		handler_start(ws, e, i);
	}
}

static void handler_end(struct workers *ws, const struct result *result)
{
	struct hb_entry *e = ws->running[result->place];

	ws->running[result->place] = NULL;
	e->is_running = false;
	if (result->is_good) {
		e->failures = 0;
		e->tried_ns = 0;
		notice_done(ws, e);
		view_note(ws, e);
	} else {
		e->retry_ns = hb_deadline(NS_PER_SEC <<
					  MIN(e->failures, DOUBLINGS));
		e->failures++;
	}
	handler_queue(ws, e);
	timer_update(ws, e);
	entry_retire(ws, e);
}

/* Returns false if the starter has ended. */
static bool results_read(struct workers *ws, __u64 until_ns)
{
	struct result result;
	int ret;

	while ((ret = hb_helper_receive(ws->starter.sk, &result, sizeof(result),
					until_ns)) > 0)
		handler_end(ws, &result);
	return !ret;
}

int handlers_reap(struct workers *ws)
{
	if (ws->starter.sk < 0 ||
	    results_read(ws, hb_clock_ns(CLOCK_MONOTONIC)))
		return 0;
	return hb_helper_fail(&ws->starter);
}

void handlers_lock(struct workers *ws)
{
	const struct order order = { .place = ORDER_LOCK };

	if (ws->starter.sk >= 0)
		hb_helper_send(ws->starter.sk, &order, sizeof(order));
}

/* A handler that hangs on a disk cannot be killed. */
void handlers_stop(struct workers *ws)
{
	if (!shutdown(ws->starter.sk, SHUT_WR))
		results_read(ws, hb_deadline(STOP_NS));
}
