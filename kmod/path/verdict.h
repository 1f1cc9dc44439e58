/* SPDX-License-Identifier: GPL-2.0 */
/* Is a silent path dead? */
#ifndef _HB_VERDICT_H
#define _HB_VERDICT_H

#include "path/path.h"

/**
 * enum hb_verdict - what the end of a detection time means
 * @HB_VERDICT_WAIT: nothing yet; the path will be judged again
 * @HB_VERDICT_EXCUSED: this node stood still, so it listens longer
 * @HB_VERDICT_STUCK: a CPU of this node does not answer; reported once
 * @HB_VERDICT_SILENT: the path is silent, and nothing here is the cause
 */
enum hb_verdict {
	HB_VERDICT_WAIT,
	HB_VERDICT_EXCUSED,
	HB_VERDICT_STUCK,
	HB_VERDICT_SILENT,
};

/**
 * struct hb_evidence - what is known of a silence, or of another event
 * @late_ns: how late this node noticed, or for how long it stood still
 * @postponed_ns: by how much own stalls have moved the deadline before that
 * @cpu: CPU that does not answer
 * @cpu_known: there is such a CPU
 * @strict: the verdict makes no allowance for stalls
 * @diagnostic: 1 + the enum hb_bfd_diagnostic that a BFD peer gave, or 0
 * @blame: where the time was spent, if that is known
 */
struct hb_evidence {
	u64 late_ns;
	u64 postponed_ns;
	int cpu;
	bool cpu_known;
	bool strict;
	u8 diagnostic;
	struct hb_parts blame;
};

/**
 * hb_verdict_watch() - the silence of a path counts from now on
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: BH disabled.
 */
void hb_verdict_watch(struct hb_path *path, u64 now);

/**
 * hb_verdict_due() - the detection timer has expired
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 * @ev: filled
 *
 * Context: softirq.
 * Return: the verdict.
 */
enum hb_verdict hb_verdict_due(struct hb_path *path, u64 now,
			       struct hb_evidence *ev);

/**
 * hb_verdict_schedule() - arm the detection timer if the deadline is near
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 *
 * The deadline is near if it comes before the next heartbeat of this node. So a
 * healthy path usually has one timer. Call this function after the next
 * heartbeat has moved to a later time, or the deadline to an earlier time.
 *
 * Context: BH disabled.
 */
void hb_verdict_schedule(struct hb_path *path, u64 now);

#endif /* _HB_VERDICT_H */
