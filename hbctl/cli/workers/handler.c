// SPDX-License-Identifier: GPL-2.0
/* Which handlers run: one at a time for each worker, in the order of its
 * verdicts, and again after a failure.
 */
#include <errno.h>
#include <string.h>
#include <sys/param.h>
#include <sys/wait.h>

#include "cli/workers/workers.h"
#include "state/process.h"

/* The pause after a failure begins at a second, and doubles this often. */
#define DOUBLINGS	4

void handler_queue(struct workers *ws, struct hb_entry *e)
{
	if (e->is_waiting || e->is_running || e->retry_ns ||
	    STAILQ_EMPTY(&e->notices))
		return;
	TAILQ_INSERT_TAIL(&ws->waiting, e, waiting);
	e->is_waiting = true;
}

static void retry_plan(struct workers *ws, struct hb_entry *e)
{
	e->retry_ns = hb_deadline(NS_PER_SEC << MIN(e->failures, DOUBLINGS));
	e->failures++;
	timer_update(ws, e);
}

/* A handler that cannot pause a dead worker, or make it ready, must not keep
 * its jobs from being given away.
 */
static void outdated_drop(struct hb_entry *e)
{
	struct notice *notice, *next;

	for (notice = STAILQ_FIRST(&e->notices); notice; notice = next) {
		next = STAILQ_NEXT(notice, link);
		if (next && notice->verdict.state != WORKER_LOST)
			notice_drop(e, notice);
	}
}

static void handler_start(struct workers *ws, struct hb_entry *e, size_t place)
{
	pid_t pid;

	if (e->failures)
		outdated_drop(e);
	pid = guard_start(ws, e);
	if (pid < 0) {
		hb_warn("cannot start the handler for %s: %s; it will be tried again",
			e->name, strerror(errno));
		retry_plan(ws, e);
		return;
	}
	e->is_running = true;
	ws->running[place].pid = pid;
	ws->running[place].entry = e;
}

void handlers_start(struct workers *ws)
{
	struct hb_entry *e;

	for (size_t i = 0; i < HANDLERS_MAX; i++) {
		while (!ws->running[i].entry && !TAILQ_EMPTY(&ws->waiting)) {
			e = TAILQ_FIRST(&ws->waiting);
			TAILQ_REMOVE(&ws->waiting, e, waiting);
			e->is_waiting = false;
			handler_start(ws, e, i);
		}
	}
}

static void handler_end(struct workers *ws, size_t place, int status)
{
	struct hb_entry *e = ws->running[place].entry;

	ws->running[place].entry = NULL;
	e->is_running = false;
	if (WIFSIGNALED(status)) {
		hb_warn("the process that watched the handler for %s was killed; it will be tried again",
			e->name);
		hb_process_kill_session(ws->running[place].pid);
	}
	if (status) {
		retry_plan(ws, e);
		return;
	}
	e->failures = 0;
	notice_drop(e, STAILQ_FIRST(&e->notices));
	store_touch(ws);
	handler_queue(ws, e);
	entry_retire(ws, e);
}

static void reap(struct workers *ws, int options)
{
	int status;

	for (size_t i = 0; i < HANDLERS_MAX; i++)
		if (ws->running[i].entry &&
		    waitpid(ws->running[i].pid, &status, options) > 0)
			handler_end(ws, i, status);
}

void handlers_reap(struct workers *ws)
{
	reap(ws, WNOHANG);
}

void handlers_stop(struct workers *ws)
{
	for (size_t i = 0; i < HANDLERS_MAX; i++)
		if (ws->running[i].entry)
			kill(ws->running[i].pid, SIGTERM);
	reap(ws, 0);
}
