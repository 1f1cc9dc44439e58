// SPDX-License-Identifier: GPL-2.0
/* Did this machine, or one of its CPUs, not run for a while? Each CPU tells how
 * late it runs our timers. If one CPU stood still, this excuses only the
 * silence of peers that this CPU hears. If no CPU ran, it excuses all.
 */
#include <linux/atomic.h>
#include <linux/bitops.h>
#include <linux/minmax.h>
#include <linux/moduleparam.h>
#include <linux/percpu.h>
#include <linux/smp.h>
#include <linux/time64.h>

#include "cpu/stall.h"

static bool stall_guard = true;
module_param(stall_guard, bool, 0644);
MODULE_PARM_DESC(stall_guard,
		 "judge nobody by the time in which this node stood still");

/* A shorter lateness loses no beats. */
#define HB_STALL_NOTED_NS	(250 * NSEC_PER_USEC)
/* A stall that began so much later than another CPU ran is that CPU's too. */
#define HB_STALL_SLACK_NS	(50 * NSEC_PER_USEC)
/* Stalls are sorted by powers of two: from 131 us to 9 min and more. */
#define HB_STALL_CLASS_MIN	17
#define HB_STALL_CLASSES	23

/**
 * struct hb_stall_last - the last stall of a class
 * @end_ns: as in &struct hb_stall
 * @len_ns: likewise
 */
struct hb_stall_last {
	atomic64_t end_ns;
	atomic64_t len_ns;
};

/**
 * struct hb_stall_cpu - what is known of a CPU
 * @seen_ns: when the CPU ran our timers last; only this CPU uses it
 * @ran_ns: when it did so last without a stall
 * @ran_late_ns: how late it was then
 * @newest_ns: end of the last stall, of whatever length
 * @last: the last stall of each class, so that a short stall does not hide a
 *	long one. Any CPU writes; the two fields of a stall may be of two stalls
 *	of the same class.
 */
struct hb_stall_cpu {
	u64 seen_ns;
	atomic64_t ran_ns;
	atomic64_t ran_late_ns;
	atomic64_t newest_ns;
	struct hb_stall_last last[HB_STALL_CLASSES];
};

static DEFINE_PER_CPU_ALIGNED(struct hb_stall_cpu, hb_stall_cpu);

bool hb_stall_is_guarded(void)
{
	return READ_ONCE(stall_guard);
}

static unsigned int hb_stall_class(u64 len)
{
	return clamp(fls64(len), HB_STALL_CLASS_MIN + 1,
		     HB_STALL_CLASS_MIN + HB_STALL_CLASSES) -
	       HB_STALL_CLASS_MIN - 1;
}

/* Did a CPU run within a time? It did if it ran our timers, and was not late by
 * much of that time itself.
 */
static bool hb_stall_ran(int cpu, u64 began, u64 len)
{
	const struct hb_stall_cpu *sc = per_cpu_ptr(&hb_stall_cpu, cpu);

	return atomic64_read(&sc->ran_ns) > began + HB_STALL_SLACK_NS &&
	       atomic64_read(&sc->ran_late_ns) <=
	       max(len / 4, HB_STALL_SLACK_NS);
}

/* Did another CPU run while this one did not? */
static bool hb_stall_is_local(u64 began, u64 len)
{
	int cpu, self = smp_processor_id();

	for_each_online_cpu(cpu) {
		if (cpu != self && hb_stall_ran(cpu, began, len))
			return true;
	}
	return false;
}

/* Many timers tell of one stall, the first one of most of it. But the CPU can
 * stop again between two of these timers. So of a stall that overlaps a known
 * one, that part is new in which this CPU was @absent.
 */
static void hb_stall_set(int cpu, u64 end, u64 len, u64 absent)
{
	struct hb_stall_cpu *sc = per_cpu_ptr(&hb_stall_cpu, cpu);
	unsigned int i, class;
	u64 known = 0;

	for (i = hb_stall_class(len); i < HB_STALL_CLASSES; i++)
		known = max_t(u64, known, atomic64_read(&sc->last[i].end_ns));
	if (end - len < known)
		len = min(absent, end - min(end, known));
	if (len <= HB_STALL_NOTED_NS)
		return;
	class = hb_stall_class(len);
	atomic64_set(&sc->last[class].len_ns, len);
	atomic64_set(&sc->last[class].end_ns, end);
	atomic64_set(&sc->newest_ns, end);
}

static noinline void hb_stall_record(u64 now, u64 late, u64 absent)
{
	int cpu;

	if (!hb_stall_is_guarded())
		return;
	if (hb_stall_is_local(now - late, late)) {
		hb_stall_set(smp_processor_id(), now, late, absent);
		return;
	}
	for_each_online_cpu(cpu)
		hb_stall_set(cpu, now, late, absent);
}

void hb_stall_note(u64 now, u64 late_ns)
{
	struct hb_stall_cpu *sc = this_cpu_ptr(&hb_stall_cpu);

	if (late_ns <= HB_STALL_NOTED_NS) {
		atomic64_set(&sc->ran_late_ns, late_ns);
		atomic64_set(&sc->ran_ns, now);
	} else {
		hb_stall_record(now, late_ns, now - min(now, sc->seen_ns));
	}
	sc->seen_ns = now;
}

void hb_stall_catch_up(u64 now)
{
	u64 seen = this_cpu_read(hb_stall_cpu.seen_ns);

	if (now > seen + HB_STALL_NOTED_NS)
		hb_stall_note(now, now - seen);
}

bool hb_stall_since(int cpu, u64 since, u64 guard, struct hb_stall *stall)
{
	const struct hb_stall_cpu *sc = per_cpu_ptr(&hb_stall_cpu, cpu);
	unsigned int i;
	u64 end, len;

	*stall = (struct hb_stall) {};
	if (atomic64_read(&sc->newest_ns) <= since)
		return false;
	for (i = hb_stall_class(guard); i < HB_STALL_CLASSES; i++) {
		end = atomic64_read(&sc->last[i].end_ns);
		len = atomic64_read(&sc->last[i].len_ns);
		if (len > guard && end > max(since, stall->end_ns))
			*stall = (struct hb_stall) { end, len };
	}
	return stall->end_ns;
}
