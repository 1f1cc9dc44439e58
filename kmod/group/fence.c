// SPDX-License-Identifier: GPL-2.0
/* Carry out the fence when a lease ends, whatever else the machine does.
 *
 * An ordinary run: a lease begins, and each striker sleeps until its end. The
 * heartbeats have moved the end by then, so the striker sleeps again. When the
 * node is cut off, the end stays. The first striker that finds it in the past
 * ends the lease for good, and carries out the fence.
 */
#include <linux/math64.h>
#include <linux/reboot.h>
#include <linux/timekeeping.h>

#include "group/fence.h"

/* How long one CPU waits for another CPU, and for a lease that is to begin */
static u64 hb_fence_patience_ns(const struct hb_fencer *fencer)
{
	return max_t(u64, hb_fence_time_ns(fencer) / 8, HB_FENCE_SLACK_NS);
}

u64 hb_fence_alarm_ns(u64 raw_ns)
{
	u64 base = ktime_get_ns(), now = ktime_get_raw_ns();
	u64 left = raw_ns - min(raw_ns, now);

	return base + (left > HB_FENCE_SLACK_NS ? left - left / 8 : left);
}

/* When does the kernel reset the machine, whether or not the kill is done? */
static u64 hb_fence_reset_ns(const struct hb_fencer *fencer, u64 end)
{
	if (!hb_terms_fence(fencer->terms))
		return U64_MAX;
	if (fencer->terms->fence == HB_FENCE_REBOOT)
		return end + hb_fence_time_ns(fencer) / 2;
	if (fencer->overrun == HB_OVERRUN_RESET)
		return end + hb_fence_time_ns(fencer);
	return U64_MAX;
}

static void hb_fence_announce(const struct hb_fencer *fencer, u64 end, u64 now)
{
	pr_emerg("group %s: the lease expired %llu us ago; the machine resets\n",
		 fencer->name, div_u64(now - end, NSEC_PER_USEC));
}

static void hb_fence_check_time(struct hb_fencer *fencer, u64 end, u64 now)
{
	if (fencer->terms->fence && now >= end + hb_fence_time_ns(fencer))
		atomic64_cmpxchg(&fencer->overran_ns, 0, now);
	if (now < hb_fence_reset_ns(fencer, end))
		return;
	pr_emerg("group %s: the fence has overrun its time\n", fencer->name);
	hb_fence_announce(fencer, end, now);
	emergency_restart();
}

/* Each step can be repeated, also by two CPUs at once. */
static void hb_fence_strike(struct hb_fencer *fencer, u64 end)
{
	const struct hb_terms *terms = fencer->terms;
	struct hb_victims victims = {};
	u64 now;

	if (terms->fence == HB_FENCE_CGROUP && !terms->dry_run)
		hb_cgroup_ban(&fencer->cgroup, true);
	if (terms->fence == HB_FENCE_CGROUP || terms->fence == HB_FENCE_REBOOT)
		victims = hb_cgroup_kill(&fencer->cgroup, terms->dry_run,
					 hb_fence_reset_ns(fencer, end));
	now = ktime_get_raw_ns();
	if (hb_fence_resets(fencer)) {
		hb_fence_announce(fencer, end, now);
		if (terms->fence == HB_FENCE_REBOOT)
			emergency_restart();
	}
	if (atomic64_cmpxchg(&fencer->done_ns, 0, now))
		return;
	atomic_set(&fencer->processes, victims.processes);
	hb_fence_check_time(fencer, end, now);
}

/* A machine that still runs after the fence time has a watchdog that failed. */
static u64 hb_fence_await_reset(struct hb_fencer *fencer, u64 now)
{
	s64 end = -atomic64_read(&fencer->end_ns);

	if (!hb_fence_resets(fencer))
		return U64_MAX;
	if (now < end + hb_fence_time_ns(fencer))
		return end + hb_fence_time_ns(fencer);
	hb_fence_check_time(fencer, end, now);
	return U64_MAX;
}

/* The lease has ended. A second CPU repeats the work of one that may be stuck.
 * But both could wait for the same lock. So if the machine may be reset, one
 * striker stays free for that.
 */
static u64 hb_fence_work(struct hb_fencer *fencer, u64 end, bool striker)
{
	u64 now = ktime_get_raw_ns(), reset = hb_fence_reset_ns(fencer, end);
	s64 turn = atomic64_read(&fencer->turn_ns);

	if (reset != U64_MAX && atomic_read(&fencer->taken)) {
		if (!atomic64_read(&fencer->done_ns))
			hb_fence_check_time(fencer, end, now);
		return reset;
	}
	if ((s64)now < turn ||
	    !atomic64_try_cmpxchg(&fencer->turn_ns, &turn,
				  now + hb_fence_patience_ns(fencer)))
		return turn;
	if (striker)
		atomic_set(&fencer->taken, true);
	atomic64_cmpxchg(&fencer->begun_ns, 0, now);
	hb_fence_strike(fencer, end);
	return hb_fence_await_reset(fencer, ktime_get_raw_ns());
}

/* The clock is read before the end, so a pause in between fences nobody. */
static u64 hb_fence_look_busy(struct hb_fencer *fencer, bool striker)
{
	s64 now = ktime_get_raw_ns(), end;

	/* Pairs with hb_fence_forget(). */
	if (atomic64_read_acquire(&fencer->done_ns))
		return hb_fence_await_reset(fencer, now);
	end = atomic64_read(&fencer->end_ns);
	do {
		if (!end || end > now)
			return end ?: now + hb_fence_patience_ns(fencer);
	} while (end > 0 && !atomic64_try_cmpxchg(&fencer->end_ns, &end, -end));
	return hb_fence_work(fencer, abs(end), striker);
}

/* A CPU that stands still in here must not kill the processes of a later lease.
 * So the fence is not over before each CPU has left.
 */
u64 hb_fence_look(struct hb_fencer *fencer, bool striker)
{
	u64 next;

	/* Fully ordered; pairs with hb_fence_done_ns(). */
	atomic_inc_return(&fencer->busy);
	next = hb_fence_look_busy(fencer, striker);
	atomic_dec_return_release(&fencer->busy);
	return next;
}

u64 hb_fence_done_ns(const struct hb_fencer *fencer)
{
	u64 done = atomic64_read(&fencer->done_ns);

	/* A CPU is counted as busy, or it sees that the fence is done. */
	smp_mb();
	return atomic_read_acquire(&fencer->busy) ? 0 : done;
}

u64 hb_fence_move(struct hb_fencer *fencer, u64 end_ns)
{
	s64 old = atomic64_read(&fencer->end_ns);

	while (old >= 0 && !atomic64_try_cmpxchg(&fencer->end_ns, &old, end_ns))
		;
	return old < 0 ? -old : 0;
}

bool hb_fence_is_due(const struct hb_fencer *fencer)
{
	s64 end = atomic64_read(&fencer->end_ns);

	return end <= (s64)ktime_get_raw_ns();
}

void hb_fence_forget(struct hb_fencer *fencer)
{
	atomic64_set(&fencer->end_ns, 0);
	atomic64_set(&fencer->begun_ns, 0);
	atomic64_set(&fencer->turn_ns, 0);
	atomic64_set(&fencer->overran_ns, 0);
	atomic_set(&fencer->taken, false);
	/* Pairs with hb_fence_look_busy(). */
	atomic64_set_release(&fencer->done_ns, 0);
}
