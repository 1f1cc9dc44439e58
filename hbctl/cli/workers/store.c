// SPDX-License-Identifier: GPL-2.0
/* The state file, with which the next command continues:
 *
 *	hbctl-workers 1
 *	monitor INCARNATION SEQ SERVICE
 *	worker NAME FLAGS INCARNATION CHANGE DEVICE
 *	lost NAME INCARNATION REASON
 *	end LINES
 *
 * Each "lost" follows its worker, and is a verdict that the scheduler has yet
 * to get. Ready and paused are not kept, because each start tells them anew. A
 * slash stands for an empty text, because no name has one.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "base/array.h"
#include "base/file.h"
#include "base/text.h"
#include "cli/workers/workers.h"
#include "cluster/cluster.h"

#define HEAD		"hbctl-workers 1"
#define EMPTY		"/"
#define WORDS_MAX	6
/* What is no verdict is saved this late, and so is a file that was refused. */
#define LAZY_NS		NS_PER_SEC

enum {
	FLAG_LOST = 0x1,
	FLAG_HAS_JOBS = 0x2,
	FLAG_HAS_STOPPED = 0x4,
	FLAG_HAS_GAP = 0x8,
	FLAG_WAS_PEER = 0x10,
	FLAGS_END = 0x20,
};

static unsigned int flags_of(const struct hb_entry *e)
{
	const struct worker *w = &e->worker;

	return (w->verdict.state == WORKER_LOST ? FLAG_LOST : 0) |
	       (w->has_jobs ? FLAG_HAS_JOBS : 0) |
	       (w->has_stopped ? FLAG_HAS_STOPPED : 0) |
	       (w->has_gap ? FLAG_HAS_GAP : 0) |
	       (e->was_peer ? FLAG_WAS_PEER : 0);
}

static const char *word_of(const char *text)
{
	return *text ? text : EMPTY;
}

/* Returns the number of lines. */
static size_t entry_write(FILE *fp, const struct hb_entry *e)
{
	const struct notice *notice;
	size_t lines = 1;

	if (e->is_skipped && STAILQ_EMPTY(&e->notices))
		return 0;
	fprintf(fp, "worker %s %u %llu %llu %s\n", e->name, flags_of(e),
		e->worker.incarnation, e->worker.change, word_of(e->dev));
	STAILQ_FOREACH(notice, &e->notices, link) {
		if (notice->verdict.state != WORKER_LOST)
			continue;
		fprintf(fp, "lost %s %llu %s\n", e->name,
			notice->verdict.incarnation,
			word_of(notice->verdict.reason));
		lines++;
	}
	return lines;
}

static void content_write(FILE *fp, const struct workers *ws)
{
	const struct hb_entry *e;
	size_t lines = 2;

	fprintf(fp, HEAD "\nmonitor %llu %llu %s\n", ws->kernel.incarnation,
		ws->kernel.seq, ws->settings.service ?: EMPTY);
	TAILQ_FOREACH(e, &ws->all, all)
		lines += entry_write(fp, e);
	fprintf(fp, "end %zu\n", lines);
}

/* Returns 0 or an errno. */
static int file_write(const struct workers *ws)
{
	mode_t mask = umask(0);
	struct hb_draft draft;

	umask(mask);
	content_write(hb_draft_open(&draft), ws);
	draft.mode = 0666 & ~mask;
	return hb_file_replace(ws->settings.state_file, &draft, NULL);
}

/* A full disk must not keep the scheduler from hearing of a death. */
static void save(struct workers *ws)
{
	struct store *s = &ws->store;
	int err = file_write(ws);

	if (err && !s->has_failed)
		hb_warn("%s: %s; until it can be written, a crash can lose changes",
			HB_TEXT(ws->settings.state_file), strerror(err));
	s->has_failed = err;
	s->is_urgent = false;
	s->due_ns = 0;
	if (err)
		store_touch(ws);
}

void store_touch(struct workers *ws)
{
	if (ws->store.lock >= 0 && !ws->store.due_ns)
		ws->store.due_ns = hb_deadline(LAZY_NS);
}

void store_save_if_due(struct workers *ws, __u64 now)
{
	const struct store *s = &ws->store;

	if (s->lock >= 0 && (s->is_urgent || (s->due_ns && s->due_ns <= now)))
		save(ws);
}

/**
 * struct reader - progress in the file
 * @lines: the number of lines before this one
 * @is_same_service: the change numbers are those of the present service
 * @has_ended: the last line has been read
 */
struct reader {
	struct workers *ws;
	unsigned int lines;
	bool is_same_service, has_ended;
};

static bool text_read(const char *word, char *text, size_t size)
{
	return (size_t)snprintf(text, size, "%s",
				strcmp(word, EMPTY) ? word : "") < size;
}

static bool monitor_read(struct reader *r, char **words)
{
	struct workers *ws = r->ws;

	r->is_same_service = !strcmp(words[3], ws->settings.service ?: EMPTY);
	return !hb_parse_uint(words[1], &ws->kernel.incarnation) &&
	       !hb_parse_uint(words[2], &ws->kernel.seq);
}

static bool worker_read(struct reader *r, char **words)
{
	struct worker *w;
	struct hb_entry *e;
	__u64 flags;

	if (hb_name_refuse(words[1]) || entry_find(r->ws, words[1]) ||
	    hb_parse_uint(words[2], &flags) || flags >= FLAGS_END)
		return false;
	e = entry_add(r->ws, words[1]);
	w = &e->worker;
	if (hb_parse_uint(words[3], &w->incarnation) ||
	    hb_parse_uint(words[4], &w->change))
		return false;
	w->verdict.state = flags & FLAG_LOST ? WORKER_LOST : WORKER_NEW;
	w->has_jobs = flags & FLAG_HAS_JOBS;
	w->has_stopped = flags & FLAG_HAS_STOPPED && r->is_same_service;
	w->has_gap = flags & FLAG_HAS_GAP;
	e->was_peer = flags & FLAG_WAS_PEER;
	if (!r->is_same_service)
		w->change = 0;
	return text_read(words[5], e->dev, sizeof(e->dev));
}

static bool lost_read(struct reader *r, char **words)
{
	struct worker_verdict lost = { .state = WORKER_LOST };
	struct hb_entry *e = entry_find(r->ws, words[1]);

	if (!e || hb_parse_uint(words[2], &lost.incarnation) ||
	    hb_name_refuse(strcmp(words[3], EMPTY) ? words[3] : "") ||
	    !text_read(words[3], lost.reason, sizeof(lost.reason)))
		return false;
	notice_add(e, &lost);
	entry_touch(r->ws, e, false);
	return true;
}

static bool end_read(struct reader *r, char **words)
{
	__u64 lines;

	r->has_ended = true;
	return !hb_parse_uint(words[1], &lines) && lines == r->lines;
}

static bool line_read(struct reader *r, char *line)
{
	char *words[WORDS_MAX];
	size_t n = 0;

	if (!r->lines)
		return !strcmp(line, HEAD);
	while (line && n < WORDS_MAX) {
		words[n] = strsep(&line, " ");
		if (!*words[n++])
			return false;
	}
	if (line || r->has_ended)
		return false;
	if (r->lines == 1)
		return n == 4 && !strcmp(words[0], "monitor") &&
		       monitor_read(r, words);
	if (n == 6 && !strcmp(words[0], "worker"))
		return worker_read(r, words);
	if (n == 4 && !strcmp(words[0], "lost"))
		return lost_read(r, words);
	return n == 2 && !strcmp(words[0], "end") && end_read(r, words);
}

static int content_read(struct workers *ws, FILE *fp)
{
	const char *path = ws->settings.state_file;
	struct reader r = { .ws = ws };
	bool is_whole = true;
	char line[256], *end;

	while (is_whole && fgets(line, sizeof(line), fp)) {
		end = strchr(line, '\n');
		if (end)
			*end = 0;
		is_whole = end && line_read(&r, line);
		r.lines += is_whole;
	}
	if (ferror(fp))
		return hb_file_fail(NULL, path);
	if (is_whole && r.has_ended)
		return 0;
	return hb_fail(HB_EXIT_KERNEL,
		       "%s: line %u is %s, so this state file is damaged; delete it to start afresh, and give away the jobs of workers that have restarted or were removed meanwhile",
		       HB_TEXT(path), r.lines + 1,
		       is_whole ? "missing" : "wrong");
}

static int file_read(struct workers *ws)
{
	const char *path = ws->settings.state_file;
	FILE *fp = fopen(path, "re");
	int code;

	if (!fp)
		return errno == ENOENT ? 0 : hb_file_fail(NULL, path);
	code = content_read(ws, fp);
	fclose(fp);
	return code;
}

/* The first lock belongs to this process alone. The guards of its handlers
 * inherit the second, so after a crash it lasts until all of them are dead.
 */
static int lock_take(const char *path, int fd)
{
	struct flock own = { .l_type = F_WRLCK };

	if (fcntl(fd, F_SETLK, &own))
		return errno != EAGAIN && errno != EACCES ?
		       hb_file_fail(NULL, path) :
		       hb_file_refuse(NULL, HB_EXIT_KERNEL, path,
				      "another 'hbctl workers' uses this state file");
	if (!flock(fd, LOCK_EX | LOCK_NB))
		return 0;
	hb_warn("waiting until the handlers of the last 'hbctl workers' are dead");
	return flock(fd, LOCK_EX) ? hb_file_fail(NULL, path) : 0;
}

int store_open(struct workers *ws)
{
	const char *path = ws->settings.state_file;
	char *lock;
	int fd, code;

	if (!path)
		return 0;
	lock = hb_printed("%s.lock", path);
	fd = open(lock, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	code = fd < 0 ? hb_file_fail(NULL, lock) :
			lock_take(path, fd) ?: file_read(ws);
	free(lock);
	if (!code) {
		errno = file_write(ws);
		code = errno ? hb_file_fail(NULL, path) : 0;
	}
	if (!code)
		ws->store.lock = fd;
	else if (fd >= 0)
		close(fd);
	return code;
}

void store_close(struct workers *ws)
{
	if (ws->store.lock < 0)
		return;
	if (ws->store.due_ns)
		save(ws);
	close(ws->store.lock);
}
