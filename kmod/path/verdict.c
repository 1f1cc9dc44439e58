// SPDX-License-Identifier: GPL-2.0
/* Is a silent path dead? Only if the silence is not ours: this node has run,
 * and has heard all that had arrived.
 */
#include "cpu/drain.h"
#include "cpu/stall.h"
#include "path/detect.h"
#include "path/tx.h"
#include "path/verdict.h"

/* How soon to look again whether queues were read, at first and at last */
#define HB_VERDICT_LOOK_MIN_NS	(10 * NSEC_PER_USEC)
#define HB_VERDICT_LOOK_MAX_NS	NSEC_PER_MSEC

static u64 hb_verdict_deadline(const struct hb_path *path)
{
	return path->silence.observed_ns + hb_detect_allowed_ns(path);
}

/* The last stall above @guard of the CPU that hears the path, or of this CPU */
static bool hb_verdict_stalled_for(const void *of_path, u64 since, u64 guard,
				   struct hb_stall *stall)
{
	const struct hb_path *path = of_path;
	int self = smp_processor_id();
	struct hb_stall other;

	hb_stall_since(self, since, guard, stall);
	if (path->rx_cpu != self &&
	    hb_stall_since(path->rx_cpu, since, guard, &other) &&
	    other.end_ns > stall->end_ns)
		*stall = other;
	return stall->end_ns;
}

static bool hb_verdict_stalled(const struct hb_path *path, u64 since,
			       struct hb_stall *stall)
{
	return hb_verdict_stalled_for(path, since, hb_detect_guard_ns(path),
				      stall);
}

static bool hb_verdict_new_stall(const struct hb_path *path,
				 struct hb_stall *stall)
{
	u64 since = hb_silence_since_ns(&path->silence, path->rx_ns);

	return hb_verdict_stalled(path, since, stall);
}

/* A CPU knows only its last stall, so a silent path counts each one in time. */
static noinline void hb_verdict_count_stall(struct hb_path *path)
{
	struct hb_silence_terms terms;
	struct hb_stall stall;

	if (!hb_verdict_new_stall(path, &stall))
		return;
	terms = hb_detect_terms(path);
	hb_silence_count_longest(&path->silence, &terms, &stall,
				 hb_verdict_stalled_for, path);
	hb_silence_count(&path->silence, &terms, &stall);
}

static bool hb_verdict_has_missed(const struct hb_path *path, u64 now)
{
	return now >= path->silence.observed_ns + 3 * hb_detect_guard_ns(path);
}

/* No wait is shorter than the detection time, which is cheaper to find. */
static bool hb_verdict_is_far(const struct hb_path *path)
{
	return path->silence.observed_ns + hb_detect_ns(path) >
	       hb_timer_deadline(&path->tx_timer);
}

/* The next heartbeat of this node would arm the timer in time. But on a busy
 * CPU it may be late, so a path that has missed a heartbeat does not rely on
 * it. A deadline that is past because it was brought forward is no lateness.
 */
void hb_verdict_schedule(struct hb_path *path, u64 now)
{
	u64 deadline;

	if (!path->watched)
		return;
	if (unlikely(hb_verdict_has_missed(path, now)))
		hb_verdict_count_stall(path);
	else if (hb_verdict_is_far(path))
		return;
	deadline = max(hb_verdict_deadline(path), now);
	if (!hb_timer_is_armed(&path->detect_timer) ||
	    deadline < hb_timer_deadline(&path->detect_timer))
		hb_timer_arm(&path->detect_timer, deadline);
}

void hb_verdict_watch(struct hb_path *path, u64 now)
{
	path->watched = true;
	path->silence.observed_ns = now;
	/* Earlier stalls excuse nothing. */
	path->silence.excused_ns = now;
	hb_path_trust(path);
	hb_verdict_schedule(path, now);
}

static bool hb_verdict_excused(struct hb_path *path, u64 now,
			       struct hb_evidence *ev)
{
	u64 observed = path->silence.observed_ns;
	struct hb_silence_terms terms;
	struct hb_stall stall;

	if (!hb_verdict_new_stall(path, &stall) &&
	    path->silence.listening_ns <= path->rx_ns)
		return false;
	terms = hb_detect_terms(path);
	hb_silence_count_longest(&path->silence, &terms, &stall,
				 hb_verdict_stalled_for, path);
	if (!hb_silence_excuse(&path->silence, &terms, &stall, now))
		return false;
	path->postponed_ns += path->silence.observed_ns - observed;
	/* The stall may have been counted before the deadline. */
	hb_verdict_stalled(path, path->rx_ns, &stall);
	ev->late_ns = stall.len_ns;
	return true;
}

/* Has this node heard everything that had arrived by the deadline? */
static bool hb_verdict_drained(struct hb_path *path, u64 deadline, int *cpu)
{
	struct hb_drain_query query = {
		.deadline = deadline,
		.rx_cpu = path->rx_cpu,
		.brief_ns = hb_detect_guard_ns(path) / 2,
	};
	bool done;

	rcu_read_lock();
	query.dev = hb_tx_device(path);
	done = hb_drain_done(&path->drain, &query, cpu);
	rcu_read_unlock();
	return done;
}

static enum hb_verdict hb_verdict_heard_all(struct hb_path *path, u64 now,
					    struct hb_evidence *ev)
{
	/* A request may have moved it since the caller has looked. */
	u64 deadline = min(hb_verdict_deadline(path), now);
	u64 waited = now - deadline;

	ev->late_ns = waited;
	if (hb_verdict_drained(path, deadline, &ev->cpu))
		return HB_VERDICT_SILENT;
	if (!path->draining)
		hb_stats_add(path->hn->counters, HB_A_STATS_DRAINS);
	path->draining = true;
	hb_timer_arm(&path->detect_timer,
		     now + clamp(waited / 2, HB_VERDICT_LOOK_MIN_NS,
				 HB_VERDICT_LOOK_MAX_NS));
	if (path->drain_told || waited <= hb_detect_guard_ns(path))
		return HB_VERDICT_WAIT;
	path->drain_told = true;
	ev->cpu_known = true;
	hb_stats_add(path->hn->counters, HB_A_STATS_DRAIN_TIMEOUTS);
	return HB_VERDICT_STUCK;
}

static void hb_verdict_find_blame(const struct hb_path *path, u64 now,
				  struct hb_evidence *ev)
{
	const struct hb_silence *s = &path->silence;
	struct hb_stall stall;

	ev->postponed_ns = path->postponed_ns;
	if (path->one_way)
		ev->blame.most = HB_BLAME_NETWORK;
	if ((ev->strict || s->excuses || s->listening_ns > path->rx_ns) &&
	    hb_verdict_stalled(path, path->rx_ns, &stall)) {
		ev->blame.local_ns = min(stall.len_ns, now - path->rx_ns);
		ev->blame.most = HB_BLAME_LOCAL;
	}
}

enum hb_verdict hb_verdict_due(struct hb_path *path, u64 now,
			       struct hb_evidence *ev)
{
	enum hb_verdict verdict;

	if (!path->watched)
		return HB_VERDICT_WAIT;
	/* While our own device goes down, the silence is ours. */
	if (path->hushed)
		path->silence.observed_ns = now;
	/* First, because a group can come meanwhile, without the peer's lock */
	ev->strict = hb_detect_is_strict(path);
	if (hb_verdict_deadline(path) > now) {
		hb_verdict_schedule(path, now);
		return HB_VERDICT_WAIT;
	}
	hb_stall_catch_up(now);
	if (!ev->strict && hb_verdict_excused(path, now, ev)) {
		hb_verdict_schedule(path, now);
		return HB_VERDICT_EXCUSED;
	}
	verdict = hb_verdict_heard_all(path, now, ev);
	if (verdict == HB_VERDICT_SILENT)
		hb_verdict_find_blame(path, now, ev);
	return verdict;
}
