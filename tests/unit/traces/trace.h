/* SPDX-License-Identifier: GPL-2.0 */
/* What one node has heard of a path that never failed, and when its two CPUs
 * stood still. README.md has the format. All times are in ns.
 */
#ifndef _HB_TRACE_H
#define _HB_TRACE_H

#include "rules/silence.h"

#define MS	1000000ULL

struct beat {
	u64 at;
	u64 sent;
	u64 seq;
	u64 told_ns;		/* for the capped rule */
	u64 late_ns;		/* how late it left, if that was a stall */
	int cpu;
};

/* Sorted by their ends */
struct stalls {
	struct hb_stall *v;
	size_t n;
};

struct trace {
	u64 interval_ns;
	u64 begin;		/* what comes earlier only teaches the rules */
	struct beat *beats;
	size_t n_beats;
	struct stalls stops[2];	/* what the recorder saw on each CPU */
	int home;		/* the CPU that hears the path */
	struct stalls noted;	/* what hb learns from its own timers */
	u64 *ticks;		/* when these timers run */
	size_t n_ticks;
};

/* Ends the program if the file is no trace. */
void trace_read(struct trace *t, const char *path);
/* Drops the heartbeats that have waited for a stall of the observer. */
void trace_lose(struct trace *t);
/* When does the CPU that hears the path run a timer? */
u64 trace_runs(const struct trace *t, u64 due);
/* The last stall that hb knows of at @now, if it has ended after @since */
struct hb_stall trace_stall(const struct trace *t, u64 since, u64 now);
/* The same among the stalls that are longer than @guard */
struct hb_stall trace_stall_above(const struct trace *t, u64 since, u64 now,
				  u64 guard);
/* The index of the first of @ticks after a time */
size_t trace_tick_after(const struct trace *t, u64 time);

/* Returns an array with room for element @n; call it for each element. */
void *array_grow(void *v, size_t n, size_t size);

#endif /* _HB_TRACE_H */
