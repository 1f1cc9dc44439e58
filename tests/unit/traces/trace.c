// SPDX-License-Identifier: GPL-2.0
/* Reads a trace, and plays the timers from which hb knows of its own stalls. */
#include <err.h>
#include <sys/wait.h>
#include <unistd.h>

#include "trace.h"

#define UNIT_NS		100000
/* No time of a rule may be 0, or negative. */
#define START_NS	(100000 * MS)
/* The recorder's timers run every 2 ms, so a stop begins before it shows. */
#define UNSEEN_NS	MS
/* How late a timer is on a CPU that runs */
#define USUAL_NS	(MS / 5)
/* The shortest delay among so many neighbours is the path's own. */
#define NEIGHBOURS	300

void *array_grow(void *v, size_t n, size_t size)
{
	if (n & (n - 1))
		return v;
	v = reallocarray(v, n ? 2 * n : 1, size);
	if (!v)
		err(2, "memory");
	return v;
}

static void stalls_add(struct stalls *s, u64 end, u64 len)
{
	size_t i;

	s->v = array_grow(s->v, s->n, sizeof(*s->v));
	for (i = s->n++; i && s->v[i - 1].end_ns > end; i--)
		s->v[i] = s->v[i - 1];
	s->v[i] = (struct hb_stall) { end, len };
}

static size_t stalls_after(const struct stalls *s, u64 time)
{
	size_t low = 0, high = s->n, middle;

	while (low < high) {
		middle = (low + high) / 2;
		if (s->v[middle].end_ns <= time)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

size_t trace_tick_after(const struct trace *t, u64 time)
{
	size_t low = 0, high = t->n_ticks, middle;

	while (low < high) {
		middle = (low + high) / 2;
		if (t->ticks[middle] <= time)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static u64 cpu_runs(const struct stalls *stops, u64 due)
{
	size_t i = stalls_after(stops, due - 1);

	if (i < stops->n &&
	    stops->v[i].end_ns - stops->v[i].len_ns <= due + UNSEEN_NS)
		return stops->v[i].end_ns;
	return due + USUAL_NS;
}

u64 trace_runs(const struct trace *t, u64 due)
{
	return cpu_runs(&t->stops[t->home], due);
}

struct hb_stall trace_stall(const struct trace *t, u64 since, u64 now)
{
	size_t i = stalls_after(&t->noted, now);

	if (i && t->noted.v[i - 1].end_ns > since)
		return t->noted.v[i - 1];
	return (struct hb_stall) {};
}

/* kmod/cpu/stall.c keeps only the last stall for each power of two. */
struct hb_stall trace_stall_above(const struct trace *t, u64 since, u64 now,
				  u64 guard)
{
	const struct hb_stall *stall;
	u64 seen = 0, class;

	for (size_t i = stalls_after(&t->noted, now); i; i--) {
		stall = &t->noted.v[i - 1];
		if (stall->end_ns <= since)
			break;
		class = BIT_ULL(fls64(stall->len_ns));
		if (stall->len_ns > guard && !(seen & class))
			return *stall;
		seen |= class;
	}
	return (struct hb_stall) {};
}

/* Heartbeats leave 4 to 8 % early, see kmod/rules/pace.h. */
static u64 usual_gap_ns(const struct trace *t)
{
	return t->interval_ns * 94 / 100;
}

/* Many timers tell of one stall, the first one of most of it. */
static void note_stall(struct trace *t, u64 due, u64 now)
{
	if (now - due > t->interval_ns / 2 &&
	    !trace_stall(t, now - 1, now).end_ns)
		stalls_add(&t->noted, now, now - due);
}

/* The other CPU sends a heartbeat that is late by a quarter of the interval. */
static void play_own_timers(struct trace *t)
{
	u64 due = t->beats[0].at, owner, watcher, now;
	u64 grace = t->interval_ns / 4;

	while (due < t->beats[t->n_beats - 1].at) {
		owner = trace_runs(t, due);
		watcher = cpu_runs(&t->stops[!t->home], due + grace);
		note_stall(t, due, owner);
		if (owner - due > t->interval_ns / 2)
			note_stall(t, due + grace, watcher);
		now = min(owner, watcher);
		t->ticks = array_grow(t->ticks, t->n_ticks, sizeof(*t->ticks));
		t->ticks[t->n_ticks++] = now;
		if (now - due >= t->interval_ns * 92 / 100)
			due = now;
		due += usual_gap_ns(t);
	}
}

/* The peer's clock shows how late each of its heartbeats was. */
static void play_peer(struct trace *t)
{
	struct beat *b;
	u64 gap, late;

	for (b = t->beats + 1; b < t->beats + t->n_beats; b++) {
		gap = max(b->sent, b[-1].sent + usual_gap_ns(t)) - b[-1].sent;
		late = min(gap - usual_gap_ns(t), b->told_ns);
		if (b->told_ns > b[-1].told_ns)
			late = b->told_ns;
		if (late >= t->interval_ns / 2)
			b->late_ns = late;
	}
}

/* @next is the heartbeat that the lines so far describe. */
static bool take_line(struct trace *t, struct beat *next, const char *line)
{
	char *end;
	s64 step = strtoll(line + 1, &end, 10) * UNIT_NS;
	s64 value = strtoll(end, &end, 10);

	if (*end != '\n' || step < 0 || (value < 0 && line[0] != 'h'))
		return false;
	if (line[0] == 't') {
		t->interval_ns = step;
		t->begin = START_NS + value * UNIT_NS;
		return true;
	}
	next->at += step;
	next->sent += step;
	if (line[0] == 'h') {
		next->sent -= value * UNIT_NS;
		next->seq++;
		t->beats = array_grow(t->beats, t->n_beats, sizeof(*next));
		t->beats[t->n_beats++] = *next;
	} else if (line[0] == 's') {
		next->told_ns = value * UNIT_NS;
	} else if (line[0] == 'c' && value < 2) {
		next->cpu = (int)value;
	} else if (line[0] == 'p' || line[0] == 'q') {
		stalls_add(&t->stops[line[0] - 'p'], next->at, value * UNIT_NS);
	} else {
		return false;
	}
	return true;
}

static FILE *unpack(const char *path)
{
	int ends[2];
	pid_t child;

	if (pipe(ends))
		err(2, "pipe");
	child = fork();
	if (child < 0)
		err(2, "fork");
	if (!child) {
		dup2(ends[1], STDOUT_FILENO);
		close(ends[0]);
		execlp("xz", "xz", "-dcf", "--", path, NULL);
		err(2, "xz");
	}
	close(ends[1]);
	return fdopen(ends[0], "r");
}

void trace_read(struct trace *t, const char *path)
{
	struct beat next = { .at = START_NS, .sent = START_NS };
	FILE *file = unpack(path);
	char line[80];
	int status;

	*t = (struct trace) {};
	for (int number = 1; fgets(line, sizeof(line), file); number++) {
		if (!take_line(t, &next, line))
			errx(2, "%s: line %d is wrong", path, number);
	}
	fclose(file);
	if (wait(&status) < 0 || status)
		errx(2, "%s: cannot unpack it", path);
	if (!t->interval_ns || t->n_beats < 2)
		errx(2, "%s: no interval, or no heartbeats", path);
	t->home = t->beats[t->n_beats / 2].cpu;
	play_own_timers(t);
	play_peer(t);
}

static u64 waited_ns(const struct trace *t, size_t i)
{
	size_t each = i - min(i, (size_t)NEIGHBOURS);
	s64 own = (s64)(t->beats[i].at - t->beats[i].sent), least = own;

	for (; each < min(i + NEIGHBOURS, t->n_beats); each++)
		least = min(least,
			    (s64)(t->beats[each].at - t->beats[each].sent));
	return own - least;
}

static bool has_stood(const struct trace *t, u64 since, u64 until)
{
	const struct hb_stall *s = t->noted.v;

	for (size_t i = stalls_after(&t->noted, since);
	     i < t->noted.n && s[i].end_ns <= until + UNSEEN_NS; i++) {
		if (s[i].end_ns - s[i].len_ns < until)
			return true;
	}
	return false;
}

void trace_lose(struct trace *t)
{
	struct beat *kept = NULL, *b;
	size_t n = 0;
	u64 waited, late = 0;

	for (b = t->beats; b < t->beats + t->n_beats; b++) {
		/* The next heartbeat that arrives tells of the stall. */
		late = max(late, b->late_ns);
		waited = waited_ns(t, b - t->beats);
		if (n && waited >= t->interval_ns / 2 &&
		    has_stood(t, b->at - waited, b->at))
			continue;
		kept = array_grow(kept, n, sizeof(*kept));
		kept[n] = *b;
		kept[n++].late_ns = late;
		late = 0;
	}
	free(t->beats);
	t->beats = kept;
	t->n_beats = n;
}
