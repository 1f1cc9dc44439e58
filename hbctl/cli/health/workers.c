// SPDX-License-Identifier: GPL-2.0
/* Does the scheduler hear what "hbctl workers" has to tell? */
#include "base/text.h"
#include "cli/health/symptom.h"
#include "cli/workers/views.h"

#define HANDLER_NS	(60 * NS_PER_SEC)

static void handlers_examine(struct hb_health *health,
			     const struct hb_view *view)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);
	const struct hb_view_worker *first = NULL;
	size_t n = 0;

	hb_for_each(w, view->v, view->n) {
		if (!w->tried_ns || now < w->tried_ns + HANDLER_NS)
			continue;
		first = first ?: w;
		n++;
	}
	if (first)
		hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_WORKERS,
			       view->file,
			       "See the log of 'hbctl workers', and repair its handler.",
			       "the handler of 'hbctl workers' has not succeeded for a minute for %s%s",
			       HB_TEXT(first->name),
			       n > 1 ? HB_PRINTF(" and %zu more", n - 1) : "");
}

void hb_workers_examine(struct hb_health *health)
{
	struct hb_views all = hb_views_read();
	char how[HB_FMT_SIZE];

	hb_for_each(view, all.v, all.n) {
		if (!view->fault) {
			handlers_examine(health, view);
			continue;
		}
		hb_fmt_printf(how, sizeof(how),
			      "See its log, and restart it. If it is no longer needed, end it, and remove %s.",
			      view->path);
		hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_WORKERS,
			       view->file, how,
			       "'hbctl workers' with the state file %s %s, so the scheduler hears of no change",
			       view->file, view->fault);
	}
	hb_views_free(&all);
}
