// SPDX-License-Identifier: GPL-2.0
/* hbctl workers show, and the line of a worker that the stream has too */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/text.h"
#include "cli/workers/views.h"
#include "cli/workers/workers.h"
#include "print/event.h"

static void number_print(struct hb_out *out, const char *key, const char *label,
			 __u64 number)
{
	char text[32];

	if (number)
		hb_out_str(out, key, label,
			   hb_fmt_id(number, text, sizeof(text)));
}

void verdict_print(struct hb *hb, const char *name,
		   const struct worker_verdict *verdict, __u64 realtime_ns)
{
	static const char *const heads[] = { NULL, "READY", "PAUSED", "LOST" };
	static const enum hb_state colors[] = {
		HB_STATE_INIT, HB_STATE_UP, HB_STATE_LEFT, HB_STATE_DOWN,
	};
	struct hb_out *out = &hb->out;

	hb_event_head(out, realtime_ns && !hb->opts.no_timestamp,
		      heads[verdict->state],
		      hb_out_state_color(colors[verdict->state]), realtime_ns);
	out->style = HB_STYLE_LINE;
	hb_out_obj(out, NULL);
	hb_out_str(out, "worker", "", name);
	hb_out_str(out, "state", NULL, worker_state_name(verdict->state));
	if (*verdict->reason)
		hb_out_str(out, "reason", "reason", verdict->reason);
	number_print(out, "incarnation", "incarnation", verdict->incarnation);
	number_print(out, "service_incarnation", "service-incarnation",
		     verdict->program);
	if (realtime_ns)
		hb_out_uint(out, "realtime_ns", NULL, realtime_ns);
	hb_out_obj_end(out);
	if (realtime_ns || !out->json)
		hb_out_line_end(out);
}

static void view_print(struct hb *hb, const struct hb_view *view)
{
	struct worker_verdict verdict;

	hb_out_array(&hb->out, NULL);
	hb_for_each(w, view->v, view->n) {
		verdict.state = WORKER_READY + w->state;
		snprintf(verdict.reason, sizeof(verdict.reason), "%s",
			 w->reason);
		verdict.incarnation = w->incarnation;
		verdict.program = w->program;
		verdict_print(hb, w->name, &verdict, 0);
	}
	hb_out_array_end(&hb->out);
}

static int view_show(struct hb *hb, const struct hb_view *view)
{
	if (!view)
		return hb_fail(HB_EXIT_KERNEL,
			       "no such 'hbctl workers' runs in this network namespace; it needs a state-file, and the right to write %s",
			       HB_VIEWS_FOLDER);
	if (view->fault)
		return hb_fail(HB_EXIT_KERNEL,
			       "'hbctl workers' with the state file %s %s, so its view is out of date",
			       view->file, view->fault);
	view_print(hb, view);
	return 0;
}

int views_show(struct hb *hb, const struct settings *s)
{
	char *path = s->state_file ? hb_view_path(s->state_file) : NULL;
	const struct hb_view *found = NULL;
	struct hb_views all = hb_views_read();
	int code = 0;

	hb_for_each(view, all.v, all.n) {
		if ((path && strcmp(path, view->path) != 0) ||
		    (s->service && strcmp(s->service, view->service) != 0))
			continue;
		if (found && !code)
			code = hb_fail(HB_EXIT_USAGE,
				       "there are several views; choose one, as with 'state-file %s' or 'state-file %s'",
				       found->file, view->file);
		found = view;
	}
	code = code ?: view_show(hb, found);
	hb_views_free(&all);
	free(path);
	return code;
}
