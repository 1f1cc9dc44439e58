// SPDX-License-Identifier: GPL-2.0
/* The state file, with which the next command continues:
 *
 *	hbctl-workers 2
 *	monitor INCARNATION SEQ SERVICE
 *	gone NAME
 *	worker NAME FLAGS INCARNATION CHANGE DEVICE PROGRAM FORMER VERDICT
 *	lost NAME VERDICT
 *	end LINES
 *
 * A VERDICT is INCARNATION REASON PROGRAM, and that of a worker only counts if
 * the worker is lost. Each "lost" follows its worker, and is a verdict that the
 * scheduler has yet to get. Ready and paused are not kept, because each start
 * tells them anew. A slash stands for an empty text, because no name has one.
 *
 * More parts from "monitor" to "end" can follow, and replace the workers that
 * they name. LINES counts from the head of the file. A crash can tear the last
 * part, whose verdicts were then not told yet.
 *
 * Version 1 has one part. There, "worker" ends with DEVICE, and "lost" ends
 * with REASON.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/file.h"
#include "base/text.h"
#include "cli/workers/workers.h"
#include "cluster/cluster.h"

#define HEAD		"hbctl-workers 2"
#define HEAD_1		"hbctl-workers 1"
#define EMPTY		"/"
#define END		"\nend "
#define WORDS_MAX	11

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

static void verdict_write(FILE *fp, const struct worker_verdict *verdict)
{
	fprintf(fp, " %llu %s %llu\n", verdict->incarnation,
		word_of(verdict->reason), verdict->program);
}

/* Returns the number of lines. */
static size_t entry_write(FILE *fp, const struct hb_entry *e, bool is_whole)
{
	static const struct worker_verdict none = { };
	const struct worker *w = &e->worker;
	const struct notice *notice;
	size_t lines = 1;

	if (e->is_skipped && STAILQ_EMPTY(&e->notices)) {
		if (!is_whole)
			fprintf(fp, "gone %s\n", e->name);
		return !is_whole;
	}
	fprintf(fp, "worker %s %u %llu %llu %s %llu %llu", e->name, flags_of(e),
		w->incarnation, w->change, word_of(e->dev), w->program,
		w->former);
	verdict_write(fp, flags_of(e) & FLAG_LOST ? &w->verdict : &none);
	STAILQ_FOREACH(notice, &e->notices, link) {
		if (notice->verdict.state != WORKER_LOST)
			continue;
		fprintf(fp, "lost %s", e->name);
		verdict_write(fp, &notice->verdict);
		lines++;
	}
	return lines;
}

static size_t whole_write(FILE *fp, const struct workers *ws)
{
	const struct hb_entry *e;
	size_t lines = 0;

	TAILQ_FOREACH(e, &ws->all, all)
		lines += entry_write(fp, e, true);
	return lines;
}

static size_t changes_write(FILE *fp, const struct workers *ws)
{
	size_t lines = ws->store.gone.n;
	const struct hb_entry *e;

	hb_for_each(name, ws->store.gone.v, ws->store.gone.n)
		fprintf(fp, "gone %s\n", *name);
	TAILQ_FOREACH(e, &ws->unsaved, unsaved)
		lines += entry_write(fp, e, false);
	return lines;
}

size_t record_write(FILE *fp, struct workers *ws, size_t lines)
{
	fprintf(fp, "%smonitor %llu %llu %s\n", lines ? "" : HEAD "\n",
		ws->kernel.incarnation, ws->kernel.seq,
		ws->settings.service ?: EMPTY);
	lines += lines ? 1 + changes_write(fp, ws) : 2 + whole_write(fp, ws);
	fprintf(fp, "end %zu\n", lines);
	table_mark_saved(ws);
	return lines + 1;
}

/**
 * struct reader - progress in the file
 * @lines: the number of lines before this one
 * @parts: the number of parts that have ended
 * @is_version_1: the file has that version
 * @is_same_service: the numbers of programs and changes are those of the
 *	present service
 * @is_in_part: a part has begun, and has not ended
 */
struct reader {
	struct workers *ws;
	unsigned int lines, parts;
	bool is_version_1, is_same_service, is_in_part;
};

static bool text_read(const char *word, char *text, size_t size)
{
	return (size_t)snprintf(text, size, "%s",
				strcmp(word, EMPTY) ? word : "") < size;
}

static bool monitor_read(struct reader *r, char **words)
{
	struct workers *ws = r->ws;

	r->is_in_part = true;
	r->is_same_service = !strcmp(words[3], ws->settings.service ?: EMPTY);
	return !hb_parse_uint(words[1], &ws->kernel.incarnation) &&
	       !hb_parse_uint(words[2], &ws->kernel.seq);
}

/* A word that version 1 lacks is NULL. */
static bool number_read(const char *word, __u64 *number)
{
	return !word || !hb_parse_uint(word, number);
}

static bool verdict_read(char **words, struct worker_verdict *verdict)
{
	const char *reason = words[1] ?: EMPTY;

	return number_read(words[0], &verdict->incarnation) &&
	       !hb_name_refuse(strcmp(reason, EMPTY) ? reason : "") &&
	       text_read(reason, verdict->reason, sizeof(verdict->reason)) &&
	       number_read(words[2], &verdict->program);
}

static bool gone_read(struct reader *r, const char *name)
{
	struct hb_entry *e = entry_find(r->ws, name);

	if (e)
		entry_free(r->ws, e);
	return !hb_name_refuse(name) && (r->parts || !e);
}

static void flags_take(struct hb_entry *e, __u64 flags)
{
	struct worker *w = &e->worker;

	w->verdict.state = flags & FLAG_LOST ? WORKER_LOST : WORKER_NEW;
	w->has_jobs = flags & FLAG_HAS_JOBS;
	w->has_stopped = flags & FLAG_HAS_STOPPED;
	w->has_gap = flags & FLAG_HAS_GAP;
	e->was_peer = flags & FLAG_WAS_PEER;
}

static bool worker_read(struct reader *r, char **words)
{
	struct worker *w;
	struct hb_entry *e;
	__u64 flags;

	if (!gone_read(r, words[1]) || hb_parse_uint(words[2], &flags) ||
	    flags >= FLAGS_END)
		return false;
	e = entry_add(r->ws, words[1]);
	w = &e->worker;
	flags_take(e, flags);
	if (!number_read(words[3], &w->incarnation) ||
	    !number_read(words[4], &w->change) ||
	    !text_read(words[5], e->dev, sizeof(e->dev)) ||
	    !number_read(words[6], &w->program) ||
	    !number_read(words[7], &w->former))
		return false;
	/* Without a program, any restart of the node counts. */
	if (!r->is_same_service) {
		w->incarnation = w->former ?: w->incarnation;
		w->former = 0;
		w->program = 0;
		w->change = 0;
		w->has_stopped = false;
	}
	return verdict_read(words + 8, &w->verdict);
}

static bool lost_read(struct reader *r, char **words)
{
	struct worker_verdict lost = { .state = WORKER_LOST };
	struct hb_entry *e = entry_find(r->ws, words[1]);

	if (!e || !verdict_read(words + 2, &lost))
		return false;
	notice_add(e, &lost);
	entry_touch(r->ws, e, false);
	return true;
}

static bool end_read(struct reader *r, char **words)
{
	__u64 lines;

	r->is_in_part = false;
	r->parts++;
	return !hb_parse_uint(words[1], &lines) && lines == r->lines;
}

static bool words_read(struct reader *r, char **words, size_t n)
{
	if (!r->is_in_part)
		return n == 4 && !strcmp(words[0], "monitor") &&
		       !(r->is_version_1 && r->parts) && monitor_read(r, words);
	if (!strcmp(words[0], "worker"))
		return n == (r->is_version_1 ? 6 : 11) && worker_read(r, words);
	if (!strcmp(words[0], "lost"))
		return n == (r->is_version_1 ? 4 : 5) && lost_read(r, words);
	if (!strcmp(words[0], "gone"))
		return n == 2 && r->parts && gone_read(r, words[1]);
	return n == 2 && !strcmp(words[0], "end") && end_read(r, words);
}

static bool line_read(struct reader *r, char *line)
{
	char *words[WORDS_MAX] = { };
	size_t n = 0;

	if (!r->lines) {
		r->is_version_1 = !strcmp(line, HEAD_1);
		return r->is_version_1 || !strcmp(line, HEAD);
	}
	while (line && n < WORDS_MAX) {
		words[n] = strsep(&line, " ");
		if (!*words[n++])
			return false;
	}
	return !line && words_read(r, words, n);
}

/* The first byte behind the next part, or NULL if no part ends there */
static char *part_skip(char *text, const char *end)
{
	char *line = memmem(text, end - text, END, strlen(END));

	line = line ? memchr(line + 1, '\n', end - line - 1) : NULL;
	return line ? line + 1 : NULL;
}

/* Where the file ends without a torn part. That part lacks its end, or has
 * zeros for the blocks that a loss of power has kept from the disk.
 */
static char *torn_part_cut(char *text, char *end)
{
	char *last = text, *next;

	while ((next = part_skip(last, end)) && next < end)
		last = next;
	if (last > text && (!next || memchr(last, 0, end - last)))
		return last;
	return end;
}

static int content_read(struct workers *ws, char *line, const char *end)
{
	struct reader r = { .ws = ws };
	bool is_whole = true;
	size_t len;

	for (; is_whole && line < end; line += len + 1) {
		len = strcspn(line, "\n");
		is_whole = line[len];
		line[len] = 0;
		is_whole = is_whole && line_read(&r, line);
		r.lines += is_whole;
	}
	if (is_whole && r.parts && !r.is_in_part)
		return 0;
	return hb_fail(HB_EXIT_KERNEL,
		       "%s: line %u is %s, so this state file is damaged; delete it to start afresh, and give away the jobs of workers that have restarted or were removed meanwhile",
		       HB_TEXT(ws->settings.state_file), r.lines + 1,
		       is_whole ? "missing" : "wrong");
}

int record_read(struct workers *ws)
{
	const char *path = ws->settings.state_file;
	size_t size;
	char *text = hb_file_read(path, RECORD_MAX, &size);
	int code;

	if (!text)
		return errno == ENOENT ? 0 : hb_file_fail(NULL, path);
	code = content_read(ws, text, torn_part_cut(text, text + size));
	free(text);
	return code;
}
