// SPDX-License-Identifier: GPL-2.0
/* The workers by their names, and the verdicts that wait for the scheduler */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "cli/workers/workers.h"

/* The kernel knows better as soon as the worker is a peer. */
#define SESSION_NS	(3 * NS_PER_SEC)

void table_init(struct workers *ws)
{
	TAILQ_INIT(&ws->all);
	TAILQ_INIT(&ws->timed);
	TAILQ_INIT(&ws->touched);
	TAILQ_INIT(&ws->unsaved);
	for (size_t i = 0; i < QUEUES; i++)
		TAILQ_INIT(&ws->waiting[i]);
	ws->view.fd = -1;
}

void table_free(struct workers *ws)
{
	while (!TAILQ_EMPTY(&ws->all))
		entry_free(ws, TAILQ_FIRST(&ws->all));
	table_mark_saved(ws);
}

void table_mark_saved(struct workers *ws)
{
	struct names *gone = &ws->store.gone;
	struct hb_entry *e;

	TAILQ_FOREACH(e, &ws->unsaved, unsaved)
		e->is_unsaved = false;
	TAILQ_INIT(&ws->unsaved);
	while (gone->n)
		free(gone->v[--gone->n]);
	free(gone->v);
	gone->v = NULL;
}

static int name_order(const void *a, const void *b)
{
	return strcmp(a, b);
}

struct hb_entry *entry_find(struct workers *ws, const char *name)
{
	struct hb_entry **found = tfind(name, &ws->by_name, name_order);

	return found ? *found : NULL;
}

struct hb_entry *entry_add(struct workers *ws, const char *name)
{
	struct hb_entry *e = hb_need(calloc(1, sizeof(*e)));

	snprintf(e->name, sizeof(e->name), "%s", name);
	e->worker.needs_service = ws->settings.service;
	e->worker.grace_ns = ws->settings.grace_ns;
	e->worker.session_ns = SESSION_NS;
	STAILQ_INIT(&e->notices);
	hb_need(tsearch(e, &ws->by_name, name_order));
	TAILQ_INSERT_TAIL(&ws->all, e, all);
	ws->n++;
	return e;
}

void entry_free(struct workers *ws, struct hb_entry *e)
{
	while (!STAILQ_EMPTY(&e->notices))
		notice_drop(e, STAILQ_FIRST(&e->notices));
	if (e->is_timed)
		TAILQ_REMOVE(&ws->timed, e, timed);
	if (e->is_touched)
		TAILQ_REMOVE(&ws->touched, e, touched);
	if (e->is_unsaved)
		TAILQ_REMOVE(&ws->unsaved, e, unsaved);
	ws->busy -= e->is_busy;
	ws->doubted -= e->is_doubted;
	tdelete(e, &ws->by_name, name_order);
	TAILQ_REMOVE(&ws->all, e, all);
	ws->n--;
	free(e);
}

void entry_retire(struct workers *ws, struct hb_entry *e)
{
	struct names *gone = &ws->store.gone;

	if (e->was_peer || e->is_touched || !STAILQ_EMPTY(&e->notices))
		return;
	if (!e->is_skipped && (e->worker.verdict.state != WORKER_LOST ||
			       e->worker.node == NODE_UNSEEN))
		return;
	if (ws->settings.state_file)
		*hb_append(gone->v, gone->n) = hb_printed("%s", e->name);
	view_forget(ws, e);
	entry_free(ws, e);
}

void entry_mark_unsaved(struct workers *ws, struct hb_entry *e)
{
	if (!e->is_unsaved)
		TAILQ_INSERT_TAIL(&ws->unsaved, e, unsaved);
	e->is_unsaved = true;
}

void entry_touch(struct workers *ws, struct hb_entry *e, bool changed)
{
	ws->busy -= e->is_busy;
	e->is_busy = e->worker.has_jobs && !e->is_skipped;
	ws->busy += e->is_busy;
	if (changed && !e->is_skipped) {
		notice_add(e, &e->worker.verdict);
		ws->store.is_urgent |= e->worker.verdict.state != WORKER_PAUSED;
	}
	entry_mark_unsaved(ws, e);
	if (!e->is_touched)
		TAILQ_INSERT_TAIL(&ws->touched, e, touched);
	e->is_touched = true;
}

void notice_add(struct hb_entry *e, const struct worker_verdict *verdict)
{
	struct notice *notice = hb_need(calloc(1, sizeof(*notice)));

	notice->verdict = *verdict;
	STAILQ_INSERT_TAIL(&e->notices, notice, link);
}

void notice_done(struct workers *ws, struct hb_entry *e)
{
	struct notice *notice = STAILQ_FIRST(&e->notices);

	if (notice->verdict.state == WORKER_LOST)
		entry_mark_unsaved(ws, e);
	notice_drop(e, notice);
}

void notice_drop(struct hb_entry *e, struct notice *notice)
{
	STAILQ_REMOVE(&e->notices, notice, notice, link);
	free(notice);
}
