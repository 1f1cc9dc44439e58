// SPDX-License-Identifier: GPL-2.0
/* What the state file keeps, also if it is torn or read late */
// Links: cli/workers/record.c cli/workers/merge.c cli/workers/table.c common/base/array.c
// Links: common/base/file.c common/base/message.c common/base/parse.c common/base/text.c
// Links: cli/workers/view.c common/base/typed.c common/cluster/cluster.c
#include <string.h>
#include <sys/mman.h>

#include "base/array.h"
#include "cli/workers/workers.h"
#include "tests/daemons/check.h"

static struct workers ws, next;
static FILE *file;
static size_t lines;

static void begin(struct workers *w)
{
	static char path[32];

	file = file ?: fdopen(memfd_create("state", 0), "w");
	CHECK(file);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fileno(file));
	if (w->settings.service)
		table_free(w);
	*w = (struct workers){ .settings = { "job", path } };
	table_init(w);
}

static long save(void)
{
	lines = record_write(file, &ws, lines);
	CHECK(!fflush(file));
	return ftell(file);
}

static struct worker_verdict lost_of(__u64 n)
{
	struct worker_verdict lost = { WORKER_LOST, "", n, n + 1 };

	snprintf(lost.reason, sizeof(lost.reason), "why-%llu", n);
	return lost;
}

/* No two numbers are equal, and each bit of @n is one flag. */
static struct hb_entry *fill(const char *name, __u64 n)
{
	struct hb_entry *e = entry_find(&ws, name) ?: entry_add(&ws, name);
	struct worker *w = &e->worker;
	__u64 number = ~0ULL - 20 * n;
	struct worker_verdict lost;

	w->incarnation = number--;
	w->former = number--;
	w->program = number--;
	w->change = number--;
	w->verdict = n & 1 ? lost_of(number - 2) : (struct worker_verdict){ };
	w->has_jobs = n & 2;
	w->has_stopped = n & 4;
	w->has_gap = n & 8;
	e->was_peer = n & 16;
	snprintf(e->dev, sizeof(e->dev), "eth%llu", n);
	while (!STAILQ_EMPTY(&e->notices))
		notice_done(&ws, e);
	for (__u64 i = 0; i < n % 3; i++) {
		lost = lost_of(number - 4 - 2 * i);
		notice_add(e, &lost);
	}
	entry_mark_unsaved(&ws, e);
	return e;
}

static void verdict_compare(const struct worker_verdict *a,
			    const struct worker_verdict *b)
{
	CHECK(a->state == b->state && !strcmp(a->reason, b->reason));
	CHECK(a->incarnation == b->incarnation && a->program == b->program);
}

static void entry_compare(const struct hb_entry *e, const struct hb_entry *f)
{
	const struct worker *a = &e->worker, *b = &f->worker;
	const struct notice *x, *y = STAILQ_FIRST(&f->notices);

	verdict_compare(&a->verdict, &b->verdict);
	CHECK(a->incarnation == b->incarnation && a->former == b->former);
	CHECK(a->program == b->program && a->change == b->change);
	CHECK(a->has_jobs == b->has_jobs && a->has_stopped == b->has_stopped);
	CHECK(a->has_gap == b->has_gap && e->was_peer == f->was_peer);
	CHECK(!strcmp(e->dev, f->dev));
	STAILQ_FOREACH(x, &e->notices, link) {
		CHECK(y);
		verdict_compare(&x->verdict, &y->verdict);
		y = STAILQ_NEXT(y, link);
	}
	CHECK(!y);
}

static void compare(void)
{
	const struct hb_entry *e;

	begin(&next);
	CHECK(!record_read(&next) && next.n == ws.n);
	CHECK(next.kernel.incarnation == ws.kernel.incarnation);
	CHECK(next.kernel.seq == ws.kernel.seq);
	TAILQ_FOREACH(e, &ws.all, all) {
		CHECK(entry_find(&next, e->name));
		entry_compare(e, entry_find(&next, e->name));
	}
}

static void pool_fill(unsigned int n, unsigned int shift)
{
	char name[16];

	ws.kernel.incarnation = 1000 + shift;
	ws.kernel.seq = 2000 + shift;
	for (unsigned int i = 0; i < n; i++) {
		snprintf(name, sizeof(name), "w%u", i);
		fill(name, i + shift);
	}
}

TEST(each_field_returns_from_each_part)
{
	begin(&ws);
	for (unsigned int shift = 0; shift < 4; shift++) {
		pool_fill(32 - shift, 7 * shift);
		save();
		compare();
	}
}

TEST(a_change_costs_its_own_lines)
{
	size_t before;

	begin(&ws);
	pool_fill(1000, 0);
	save();
	before = lines;
	fill("w500", 1);
	save();
	CHECK(lines == before + 4);
	compare();
}

TEST(a_worker_that_is_gone_stays_gone)
{
	struct hb_entry *e;

	begin(&ws);
	pool_fill(4, 0);
	save();
	e = entry_find(&ws, "w3");
	e->worker.node = NODE_ENDED;
	entry_retire(&ws, e);
	e = fill("w0", 0);
	e->is_skipped = true;
	save();
	entry_free(&ws, e);
	CHECK(ws.n == 2);
	compare();
}

static void zero_write(long at)
{
	CHECK(pwrite(fileno(file), "", 1, at) == 1);
}

TEST(only_the_last_part_may_be_torn)
{
	long first, second;

	begin(&ws);
	pool_fill(2, 0);
	first = save();
	pool_fill(3, 1);
	second = save();
	pool_fill(4, 2);
	for (long size = save(); size >= first; size--) {
		CHECK(!ftruncate(fileno(file), size));
		begin(&next);
		CHECK(!record_read(&next));
		CHECK(next.n == 2UL + (size >= second) + (size == ftell(file)));
		CHECK(next.kernel.seq == 1998 + next.n);
	}
	CHECK(!ftruncate(fileno(file), first - 1));
	begin(&next);
	CHECK(record_read(&next));
}

TEST(only_the_last_part_may_have_a_hole)
{
	long first, second;

	begin(&ws);
	pool_fill(2, 0);
	first = save();
	pool_fill(3, 1);
	second = save();
	pool_fill(4, 2);
	save();
	zero_write(second + 40);
	begin(&next);
	CHECK(!record_read(&next) && next.n == 3);
	zero_write(first + 40);
	begin(&next);
	CHECK(record_read(&next));
}

/* The file has a worker with jobs for the program 5, and a loss that waits. */
static struct hb_entry *merged(enum worker_state state, __u64 program)
{
	struct hb_entry *e;

	begin(&ws);
	e = fill("w", 2 + 8);
	e->worker.program = 5;
	e->worker.incarnation = 9;
	e->worker.former = 0;
	save();
	begin(&next);
	e = entry_add(&next, "w");
	e->worker.verdict = (struct worker_verdict){ state, "", 9, program };
	e->worker.incarnation = 9;
	e->worker.program = program;
	e->worker.has_jobs = state == WORKER_READY;
	CHECK(!record_merge(&next) && next.kernel.needs_peers);
	verdict_compare(&STAILQ_FIRST(&e->notices)->verdict,
			&STAILQ_FIRST(&entry_find(&ws, "w")->notices)->verdict);
	notice_done(&next, e);
	return e;
}

static bool is_next(struct hb_entry *e, enum worker_state state, __u64 program)
{
	const struct notice *notice = STAILQ_FIRST(&e->notices);

	if (!notice || notice->verdict.state != state ||
	    notice->verdict.program != program)
		return false;
	notice_done(&next, e);
	return true;
}

TEST(a_late_file_spares_the_same_program)
{
	struct hb_entry *e = merged(WORKER_READY, 5);

	CHECK(is_next(e, WORKER_READY, 5) && STAILQ_EMPTY(&e->notices));
}

TEST(a_late_file_tells_of_an_earlier_program)
{
	struct hb_entry *e = merged(WORKER_READY, 6);

	CHECK(is_next(e, WORKER_LOST, 5) && is_next(e, WORKER_READY, 6));
	CHECK(e->worker.program == 6);
}

TEST(a_late_file_gives_a_paused_worker_its_past)
{
	struct hb_entry *e = merged(WORKER_PAUSED, 0);

	CHECK(e->worker.has_jobs && e->worker.program == 5 && next.busy == 1);
	CHECK(e->worker.verdict.state == WORKER_PAUSED && e->worker.has_gap);
}
