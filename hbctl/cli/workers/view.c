// SPDX-License-Identifier: GPL-2.0
/* Publish the view that views.c reads. A change appends one line, and the
 * file is only written anew when it has grown to several times its size.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/text.h"
#include "cli/workers/views.h"
#include "cli/workers/workers.h"
#include "state/daemons.h"

#define RENEW_NS	(HB_DAEMON_HANGS_S * NS_PER_SEC / 3)
#define WORKER_LINE	"worker %s %s %s %llu %llu %llu\n"
#define ALIVE_LINE	"alive %llu\n"

static bool is_shown(const struct hb_entry *e)
{
	return !e->is_skipped && e->worker.verdict.state != WORKER_NEW;
}

static const char *line_text(const struct hb_entry *e, char *buf, size_t size)
{
	const struct worker_verdict *v = &e->worker.verdict;

	return hb_fmt_printf(buf, size, WORKER_LINE, e->name,
			     worker_state_name(v->state),
			     *v->reason ? v->reason : HB_VIEW_EMPTY,
			     v->incarnation, v->program, e->tried_ns);
}

/* A view that lacks a change must not look current. */
static void view_fail(struct view *view, int err)
{
	if (!view->has_warned)
		hb_warn("%s: %s; until it can be written, 'hbctl workers show' and 'hbctl check' do not see this command",
			view->path, strerror(err));
	view->has_warned = true;
	unlink(view->path);
	if (view->fd >= 0)
		close(view->fd);
	view->fd = -1;
}

static __printf(2, 3) void line_add(struct view *view, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	if (view->fd >= 0 && vdprintf(view->fd, fmt, args) < 0)
		view_fail(view, errno);
	va_end(args);
	view->lines++;
}

void view_forget(struct workers *ws, const struct hb_entry *e)
{
	line_add(&ws->view, "gone %s\n", e->name);
}

void view_note(struct workers *ws, const struct hb_entry *e)
{
	if (ws->view.fd < 0)
		return;
	if (is_shown(e))
		line_add(&ws->view, "%s", HB_FMT(line_text, e));
	else
		view_forget(ws, e);
}

static void view_write(struct workers *ws, __u64 now)
{
	struct view *view = &ws->view;
	const struct hb_entry *e;
	struct hb_draft draft;
	FILE *fp = hb_draft_open(&draft);
	int fd, err;

	fprintf(fp, "file %s\nservice %s\n" ALIVE_LINE, view->file,
		ws->settings.service ?: HB_VIEW_EMPTY, now);
	TAILQ_FOREACH(e, &ws->all, all)
		if (is_shown(e))
			fputs(HB_FMT(line_text, e), fp);
	err = hb_file_replace(view->path, &draft, &fd);
	if (err) {
		view_fail(view, err);
		return;
	}
	if (view->fd >= 0)
		close(view->fd);
	view->fd = fd;
	view->lines = 0;
	view->has_warned = false;
}

/* While the disk hangs, the state file's lock keeps no second command away. */
static bool may_publish(const struct view *view)
{
	pid_t pid;
	FILE *fp = hb_locked_open(view->path, &pid);

	if (fp)
		fclose(fp);
	if (!mkdir(HB_VIEWS_FOLDER, 0755))
		chmod(HB_VIEWS_FOLDER, 0755);
	return !fp && !access(HB_VIEWS_FOLDER, W_OK);
}

static void view_name(struct workers *ws)
{
	ws->view.file = hb_view_file(ws->settings.state_file);
	ws->view.path = hb_view_path(ws->settings.state_file);
}

void view_renew(struct workers *ws, __u64 now)
{
	struct view *view = &ws->view;

	if (!ws->settings.state_file || now < view->due_ns)
		return;
	if (!view->path) {
		/* The first view must have all workers. */
		if (ws->kernel.is_connected && ws->kernel.needs_peers)
			return;
		view_name(ws);
	}
	view->due_ns = now + RENEW_NS;
	if (view->fd < 0 ? may_publish(view) : log_is_long(ws, view->lines))
		view_write(ws, now);
	else
		line_add(view, ALIVE_LINE, now);
}

/* /run is empty after a boot, so no earlier view tells of this failure. */
void view_leave(struct workers *ws)
{
	struct view *view = &ws->view;

	view_name(ws);
	if (may_publish(view))
		view_write(ws, hb_clock_ns(CLOCK_MONOTONIC));
	view_close(ws, false);
}

void view_close(struct workers *ws, bool is_clean)
{
	struct view *view = &ws->view;

	if (view->fd >= 0 && is_clean)
		unlink(view->path);
	if (view->fd >= 0)
		close(view->fd);
	view->fd = -1;
	free(view->file);
	free(view->path);
}
