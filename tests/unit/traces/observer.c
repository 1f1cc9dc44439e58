// SPDX-License-Identifier: GPL-2.0
/* Calls the module's rules as kmod/peer/hear.c and kmod/path/verdict.c do. */
#include "observer.h"
#include "rules/blame.h"

/* The timer of a heartbeat runs a little after the queue was read. */
#define TIMERS_LATER_NS	MS

static bool is_hb(const struct observer *o)
{
	return o->rule < RULE_PLAIN;
}

/* What the node knows of its stalls at a time */
struct known {
	const struct trace *trace;
	u64 now;
};

static bool find_stall(const void *stalls, u64 since, u64 guard,
		       struct hb_stall *stall)
{
	const struct known *known = stalls;

	*stall = trace_stall_above(known->trace, since, known->now, guard);
	return stall->end_ns;
}

static void count_longest(const struct observer *o, struct hb_silence *s,
			  const struct hb_stall *last, u64 now)
{
	const struct known known = { o->trace, now };

	hb_silence_count_longest(s, &o->terms, last, find_stall, &known);
}

/* Each own heartbeat of a path that has missed one counts the last stall. */
static void count_stalls(const struct observer *o, struct hb_silence *s,
			 u64 until)
{
	const struct trace *t = o->trace;
	u64 missed = s->observed_ns + 3 * t->interval_ns / 2, since;
	struct hb_stall stall;

	for (size_t i = trace_tick_after(t, missed - 1);
	     i < t->n_ticks && t->ticks[i] <= until; i++) {
		since = hb_silence_since_ns(s, o->terms.heard_ns);
		stall = trace_stall(t, since, t->ticks[i]);
		count_longest(o, s, &stall, t->ticks[i]);
		hb_silence_count(s, &o->terms, &stall);
	}
}

/* The drain lets a verdict wait for the CPU that hears the path. */
u64 observer_verdict(const struct observer *o)
{
	const struct trace *t = o->trace;
	struct hb_silence s = o->silence;
	struct hb_stall stall;
	u64 due, now, since;

	if (!is_hb(o))
		return trace_runs(t, o->terms.heard_ns + o->detect_ns);
	do {
		due = s.observed_ns + hb_silence_wait_ns(&s, &o->terms);
		now = trace_runs(t, due);
		count_stalls(o, &s, now);
		since = hb_silence_since_ns(&s, o->terms.heard_ns);
		stall = trace_stall(t, since, now);
		if (now - due > t->interval_ns / 2 &&
		    max(stall.end_ns, since) < now)
			stall = (struct hb_stall) { now, now - due };
		count_longest(o, &s, &stall, now);
	} while (hb_silence_excuse(&s, &o->terms, &stall, now));
	return now;
}

static bool is_wrong(const struct observer *o, const struct beat *beat)
{
	if (beat->at - o->terms.heard_ns <= o->terms.detect_ns)
		return false;
	return o->rule == RULE_PLAIN || observer_verdict(o) < beat->at;
}

static u64 local_ns(const struct observer *o, const struct beat *beat)
{
	return trace_stall(o->trace, beat[-1].at,
			   beat->at + TIMERS_LATER_NS).len_ns;
}

/* What a plain peer would tell. A member tells what the capped rule needs. */
static u64 tell_ns(struct observer *o, const struct beat *beat)
{
	if (o->rule == RULE_MEMBER || o->rule == RULE_CAPPED)
		return beat->told_ns;
	if (!beat->told_ns) {
		o->peer = (struct hb_own_stalls) {};
		return 0;
	}
	if (beat->late_ns)
		hb_own_stalls_note(&o->peer, beat->late_ns,
				   HB_SILENCE_LONG_NS, beat->sent);
	/* The trace knows better when the peer's last stall was. */
	o->peer.until_ns = beat->sent + HB_SILENCE_TOLD_NS;
	return min(beat->told_ns,
		   (u64)hb_own_stalls_us(&o->peer, beat->sent) * NSEC_PER_USEC);
}

static void learn_pause(struct observer *o, const struct beat *beat, bool wrong)
{
	const struct hb_gap gap = {
		.rx_ns = beat->at - beat[-1].at,
		.tx_ns = beat->sent - beat[-1].sent,
		.lost = beat->seq - beat[-1].seq - 1,
		.interval_ns = o->trace->interval_ns,
		.local_ns = local_ns(o, beat),
	};
	struct hb_late_beat late = {
		.now = beat->at,
		.interval_ns = gap.interval_ns,
		.told_ns = o->terms.told_ns,
		.local_ns = gap.local_ns,
		.lost_ns = gap.lost * gap.interval_ns,
		.first = wrong,
	};

	late.late_ns = wrong ? hb_blame_gap(&gap).peer_ns :
			       gap.rx_ns - gap.interval_ns;
	if (hb_blame_late(gap.rx_ns, gap.interval_ns))
		hb_silence_learn(&o->silence, &late, o->detect_ns);
}

static void learn_queue(struct observer *o, const struct beat *beat, bool wrong)
{
	struct hb_arrival arrival = {
		.now = beat->at,
		.rx_ns = beat->at - beat[-1].at,
		.tx_ns = beat->sent - beat[-1].sent,
		.interval_ns = o->trace->interval_ns,
		.detect_ns = o->terms.detect_ns,
	};

	if (wrong)
		hb_patience_too_late(&o->patience, &arrival);
	arrival.rx_ns -= min(arrival.rx_ns, local_ns(o, beat));
	if (o->patience.extra_ns)
		hb_patience_hear(&o->patience, &arrival, wrong);
}

/* With the default floor and ceiling */
static u64 adapt(struct observer *o, const struct beat *beat, bool wrong)
{
	const struct hb_est_cfg cfg = {
		.interval_ns = o->trace->interval_ns,
		.fixed_ns = o->detect_ns,
		.floor_ns = o->detect_ns,
		.ceiling_ns = 10 * o->detect_ns,
	};
	u64 gap = beat->at - o->terms.heard_ns;

	if (wrong) {
		hb_est_wronged(&o->est, &cfg, gap);
		hb_est_session(&o->est);
	}
	hb_est_hear(&o->est, &cfg, beat->sent / NSEC_PER_USEC, beat->at,
		    gap < o->terms.detect_ns && !local_ns(o, beat));
	return hb_est_detect_ns(&o->est, &cfg);
}

bool observer_hear(struct observer *o, const struct beat *beat)
{
	bool first = beat == o->trace->beats;
	bool wrong = !first && is_wrong(o, beat);
	u64 detect = o->detect_ns;

	o->terms.told_ns = tell_ns(o, beat);
	if (is_hb(o) && !first) {
		learn_pause(o, beat, wrong);
		learn_queue(o, beat, wrong);
	}
	if (is_hb(o) && o->adaptive)
		detect = adapt(o, beat, wrong);
	o->silence.observed_ns = beat->at;
	o->terms.heard_ns = beat->at;
	o->terms.interval_ns = o->trace->interval_ns;
	o->terms.detect_ns = detect;
	o->terms.fixed_ns = o->detect_ns;
	o->terms.queue_ns = hb_patience_ns(&o->patience, detect);
	o->terms.learns = o->rule == RULE_LEARNING;
	o->terms.listens = o->rule != RULE_CAPPED;
	return wrong;
}
