// SPDX-License-Identifier: GPL-2.0
/* How long may a path be silent, if this node or its peer stalls?
 *
 * The learning rule has two conditions, which run side by side. The peer was
 * silent for the detection time plus the longest recent pause, and this node
 * has listened for the detection time. An ordinary run, with 40 ms:
 *
 *  1. The host is busy, and a stall delays a heartbeat by 70 ms. So the wait is
 *     110 ms for the next seconds.
 *  2. The peer dies, and this node stands still for 30 ms of the silence.
 *  3. After 110 ms, this node has listened for 80 ms, so the peer is dead. A
 *     stall of 90 ms would have put the verdict off.
 *
 * The capped rule waits for at most two detection times, but begins this wait
 * again after an own stall. A member of a group must not wait for an estimate,
 * so it has this cap too, but listens as in the learning rule.
 *
 * tests/unit/traces replays recorded stalls against all of them, and so judges
 * a change of the numbers below.
 */
#include <linux/limits.h>
#include <linux/math64.h>
#include <linux/minmax.h>

#include "rules/silence.h"

/* A busy host also stops threads that carry packets, which neither node sees.
 * So stalls explain a delay of up to so many times their length.
 */
#define HB_SILENCE_UNSEEN	4
/* The host needs a while to catch up, so this part of a stall follows it. */
#define HB_SILENCE_AFTERMATH	4

static u32 hb_longest_us(const struct hb_longest *l, u64 memory_ns, u64 now)
{
	if (now >= l->since_ns + memory_ns)
		return 0;
	if (now >= l->since_ns + memory_ns / 2)
		return l->newer_us;
	return max(l->newer_us, l->older_us);
}

static void hb_longest_note(struct hb_longest *l, u64 len_ns, u64 memory_ns,
			    u64 now)
{
	u32 len_us = min_t(u64, div_u64(len_ns, NSEC_PER_USEC), U32_MAX);

	if (!hb_longest_us(l, memory_ns, now)) {
		*l = (struct hb_longest) { .since_ns = now };
	} else if (now >= l->since_ns + memory_ns / 2) {
		l->since_ns += memory_ns / 2;
		l->older_us = l->newer_us;
		l->newer_us = 0;
	}
	l->newer_us = max(l->newer_us, len_us);
}

void hb_own_stalls_note(struct hb_own_stalls *own, u64 late_ns, u64 memory_ns,
			u64 now)
{
	if (now >= own->until_ns)
		own->recent = (struct hb_longest) {};
	hb_longest_note(&own->recent, late_ns, memory_ns, now);
	own->told_us = hb_longest_us(&own->recent, memory_ns, now);
	own->until_ns = now + HB_SILENCE_TOLD_NS;
}

/* A new session can follow an outage, whose losses no stall explains. A single
 * heartbeat is often missing on a busy host, because the peer's next one has
 * overtaken it on another CPU.
 */
static void hb_silence_learn_losses(struct hb_silence *s,
				    const struct hb_late_beat *beat)
{
	if (beat->first)
		s->harmless_ns = 0;
	if (!beat->local_ns ||
	    (beat->first && beat->lost_ns > 2 * beat->local_ns))
		return;
	if (beat->lost_ns > beat->interval_ns)
		s->lossy_ns = beat->now + HB_SILENCE_LONG_NS;
	else if (beat->lost_ns)
		s->harmless_ns = 0;
	else if (!beat->first)
		s->harmless_ns = beat->now + HB_SILENCE_MEMORY_NS;
}

/* Own stalls say something of a peer only if it stalls too, as on one host. */
void hb_silence_learn(struct hb_silence *s, const struct hb_late_beat *beat,
		      u64 fixed_ns)
{
	u64 seen = beat->told_ns + min(beat->local_ns, beat->told_ns);
	u64 pause = min(beat->late_ns, HB_SILENCE_UNSEEN * seen);

	hb_silence_learn_losses(s, beat);
	/* The stalls of a long outage add up, but were no single pause. */
	if (beat->first)
		pause = min(pause, beat->told_ns);
	/* Even the longest wait would not outlast another such pause. */
	if (pause > HB_SILENCE_TIMES * fixed_ns)
		pause = fixed_ns;
	if (pause)
		hb_longest_note(&s->pauses, pause, HB_SILENCE_MEMORY_NS,
				beat->now);
}

/* The last heartbeat fixes the wait, so it does not shrink in a silence. An
 * adaptive detection time has grown by the same pauses, so they add to the
 * fixed one.
 */
u64 hb_silence_wait_ns(const struct hb_silence *s,
		       const struct hb_silence_terms *terms)
{
	u64 more = max(min(terms->told_ns, terms->detect_ns), terms->queue_ns);
	u64 base = min(terms->detect_ns, terms->fixed_ns), pause;

	if (!terms->learns)
		return terms->detect_ns + more;
	pause = hb_longest_us(&s->pauses, HB_SILENCE_MEMORY_NS,
			      terms->heard_ns);
	pause = min(pause * NSEC_PER_USEC, HB_SILENCE_TIMES * base);
	return max(terms->detect_ns + more, base + pause);
}

/* If stalls lose heartbeats, the time between them may be no listening. */
static bool hb_silence_listens(const struct hb_silence *s,
			       const struct hb_silence_terms *terms)
{
	return terms->listens && terms->heard_ns >= s->lossy_ns;
}

/* For how long must this node at least listen after a stall? A stall may have
 * swallowed the heartbeat that was due, so two more get their chance. If stalls
 * have lately swallowed none, only one gets it after each further stall. Only
 * a short stall shortens the capped wait: during a long one the peer ends the
 * session, and a new one takes a round trip.
 */
static u64 hb_silence_fresh_ns(const struct hb_silence *s,
			       const struct hb_silence_terms *terms, u64 len)
{
	u64 fresh = max(len / HB_SILENCE_AFTERMATH, terms->interval_ns);

	if (!terms->learns && len + terms->interval_ns >= terms->detect_ns)
		return terms->detect_ns;
	if (terms->heard_ns >= s->harmless_ns ||
	    s->listening_ns <= terms->heard_ns)
		fresh = max(fresh, 2 * terms->interval_ns);
	return min(fresh, terms->detect_ns);
}

void hb_silence_count(struct hb_silence *s,
		      const struct hb_silence_terms *terms,
		      const struct hb_stall *stall)
{
	u64 since = hb_silence_since_ns(s, terms->heard_ns);
	u64 len, more, from, until;

	if (!hb_silence_listens(s, terms) || !stall->end_ns)
		return;
	len = stall->len_ns;
	/* A stall shows only when a timer is due, so it has begun earlier. */
	if (terms->heard_ns >= s->harmless_ns)
		len += terms->interval_ns / 2;
	len = min(len, stall->end_ns - terms->heard_ns);
	s->excused_ns = stall->end_ns;
	/* A CPU reads its queue before its timers, so this stall was over. */
	if (len <= terms->interval_ns / 8)
		return;
	/* The stalls of two CPUs can overlap, and a moment counts only once. */
	more = min(len, stall->end_ns - since);
	from = clamp(max(s->listening_ns, s->observed_ns) + more,
		     terms->heard_ns + len, stall->end_ns);
	until = max(from + terms->detect_ns,
		    stall->end_ns + hb_silence_fresh_ns(s, terms, more));
	s->listening_ns = until - terms->detect_ns;
}

static bool hb_silence_listen_on(struct hb_silence *s,
				 const struct hb_silence_terms *terms,
				 const struct hb_stall *stall, u64 now)
{
	u64 until;

	hb_silence_count(s, terms, stall);
	until = s->listening_ns + terms->detect_ns;
	if (until <= now)
		return false;
	s->observed_ns = until - hb_silence_wait_ns(s, terms);
	s->excuses++;
	return true;
}

/* The wait begins again after the first stall. A further stall adds its length
 * and half an interval, but not what overlaps with the last one.
 */
static bool hb_silence_wait_again(struct hb_silence *s,
				  const struct hb_silence_terms *terms,
				  const struct hb_stall *stall, u64 now)
{
	u64 more;

	if (!stall->end_ns)
		return false;
	more = min(stall->len_ns, stall->end_ns - s->excused_ns) +
	       terms->interval_ns / 2;
	s->excused_ns = stall->end_ns;
	if (s->excuses)
		s->observed_ns = min(s->observed_ns + more, stall->end_ns);
	else
		s->observed_ns = stall->end_ns;
	s->excuses++;
	return s->observed_ns + hb_silence_wait_ns(s, terms) > now;
}

bool hb_silence_excuse(struct hb_silence *s,
		       const struct hb_silence_terms *terms,
		       const struct hb_stall *stall, u64 now)
{
	if (s->excuses >= HB_SILENCE_EXCUSES)
		return false;
	if (!hb_silence_listens(s, terms) &&
	    hb_silence_wait_again(s, terms, stall, now))
		return true;
	/* What was counted still holds if the rule has changed since. */
	return hb_silence_listen_on(s, terms, stall, now);
}
