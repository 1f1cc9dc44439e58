// SPDX-License-Identifier: GPL-2.0
/* A view has these lines, of which the last one about a worker counts:
 *
 *	file STATE-FILE
 *	service SERVICE
 *	alive TIME
 *	worker NAME STATE REASON INCARNATION SERVICE-INCARNATION TIME
 *	gone NAME
 *
 * Times are nanoseconds of CLOCK_MONOTONIC. The command holds a write lock on
 * the file, and removes the file when it is stopped. So a view without a lock
 * tells of a crash.
 */
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/text.h"
#include "cli/workers/views.h"
#include "state/cookie.h"
#include "state/daemons.h"
#include "state/process.h"

#define PREFIX		HB_VIEWS_FOLDER "/workers.%llu."
#define VIEW_MAX	(1024UL * 1024 * 1024)
#define GONE		HB_VIEW_STATES
#define FNV_BASIS	0xcbf29ce484222325ULL
#define FNV_PRIME	0x100000001b3ULL

const char *const hb_view_states[] = { "ready", "paused", "lost" };

/* realpath() would wait for the disk of the file. */
static char *absolute(const char *path)
{
	char *folder = *path == '/' ? NULL : getcwd(NULL, 0), *whole;

	while (!strncmp(path, "./", 2))
		path += 2;
	whole = hb_printed("%s%s%s", folder ?: "",
			   folder && folder[1] ? "/" : "", path);
	free(folder);
	return whole;
}

char *hb_view_file(const char *state_file)
{
	char *whole = absolute(state_file);
	char *text = hb_printed("%s", HB_TEXT(whole));

	free(whole);
	return text;
}

char *hb_view_path(const char *state_file)
{
	char *whole = absolute(state_file);
	__u64 hash = FNV_BASIS;

	for (const char *c = whole; *c; c++)
		hash = (hash ^ (unsigned char)*c) * FNV_PRIME;
	free(whole);
	return hb_printed(PREFIX "%016llx", hb_netns_cookie(), hash);
}

static const char *word_take(char **line)
{
	const char *word = strsep(line, " ");

	return word && strcmp(word, HB_VIEW_EMPTY) != 0 ? word : "";
}

static __u64 number_take(char **line)
{
	return strtoull(word_take(line), NULL, 10);
}

static void worker_take(struct hb_view *view, char *line)
{
	struct hb_view_worker *w = hb_append(view->v, view->n);
	const char *state;

	w->name = strsep(&line, " ");
	state = word_take(&line);
	while (w->state < GONE && strcmp(state, hb_view_states[w->state]) != 0)
		w->state++;
	w->reason = word_take(&line);
	w->incarnation = number_take(&line);
	w->program = number_take(&line);
	w->tried_ns = number_take(&line);
}

/* Returns the last sign of life. The last line can be unfinished. */
static __u64 lines_take(struct hb_view *view)
{
	char *rest = view->text, *line, *key;
	__u64 alive_ns = 0;

	while ((line = strsep(&rest, "\n")) && rest) {
		key = strsep(&line, " ");
		if (!line)
			continue;
		if (!strcmp(key, "file"))
			view->file = line;
		else if (!strcmp(key, "service"))
			view->service = word_take(&line);
		else if (!strcmp(key, "alive"))
			alive_ns = number_take(&line);
		else if (!strcmp(key, "worker") || !strcmp(key, "gone"))
			worker_take(view, line);
	}
	return alive_ns;
}

/* The names point into the text, so their addresses tell the order of lines. */
static int by_name(const void *va, const void *vb)
{
	const struct hb_view_worker *a = va, *b = vb;

	return strverscmp(a->name, b->name) ?:
	       (a->name > b->name) - (a->name < b->name);
}

static void outdated_drop(struct hb_view *view)
{
	struct hb_view_worker *v = view->v;
	size_t n = view->n;

	if (n)
		qsort(v, n, sizeof(*v), by_name);
	view->n = 0;
	for (size_t i = 0; i < n; i++)
		if (v[i].state != GONE &&
		    (i + 1 == n || strcmp(v[i].name, v[i + 1].name) != 0))
			v[view->n++] = v[i];
}

/* The lock comes first, because a command that stops removes its file first. */
static void view_read(struct hb_views *all, const char *path)
{
	pid_t pid = 0;
	FILE *locked = hb_locked_open(path, &pid);
	struct hb_view view = { .file = "", .service = "" };
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC), alive_ns;
	size_t size;

	view.fault = locked ? NULL : "has crashed";
	if (locked)
		fclose(locked);
	view.text = hb_file_read(path, VIEW_MAX, &size);
	if (!view.text)
		return;
	view.path = hb_printed("%s", path);
	alive_ns = lines_take(&view);
	outdated_drop(&view);
	if (!view.fault && (now > alive_ns + HB_DAEMON_HANGS_S * NS_PER_SEC ||
			    (pid && hb_process_is_stopped(pid))))
		view.fault = "hangs";
	*hb_append(all->v, all->n) = view;
}

struct hb_views hb_views_read(void)
{
	char *pattern = hb_printed(PREFIX "*", hb_netns_cookie());
	struct hb_views all = { };
	glob_t found = { };

	glob(pattern, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		view_read(&all, found.gl_pathv[i]);
	globfree(&found);
	free(pattern);
	return all;
}

void hb_views_free(struct hb_views *all)
{
	hb_for_each(view, all->v, all->n) {
		free(view->path);
		free(view->v);
		free(view->text);
	}
	free(all->v);
}
