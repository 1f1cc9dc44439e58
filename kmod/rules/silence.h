/* SPDX-License-Identifier: GPL-2.0 */
/* How long may a path be silent, if this node or its peer stalls?
 * Pure: no clock, no lock. All times are CLOCK_MONOTONIC in ns.
 */
#ifndef _HB_SILENCE_H
#define _HB_SILENCE_H

#include <linux/limits.h>
#include <linux/time64.h>
#include <linux/types.h>

/* Stalls add at most so many detection times to the wait. */
#define HB_SILENCE_TIMES	10
/* Own stalls put a verdict off at most so often, so a node that keeps stalling
 * still finds a dead peer. Each time, the CPU that hears the peer has run, has
 * read its queue and has found no heartbeat.
 */
#define HB_SILENCE_EXCUSES	10
/* A pause is remembered for at most this time, and for at least half of it. */
#define HB_SILENCE_MEMORY_NS	(8ULL * NSEC_PER_SEC)
/* Short stalls keep a long one alive for at most this time, which adds only one
 * detection time. A stall that has lost heartbeats is remembered as long.
 */
#define HB_SILENCE_LONG_NS	(48ULL * NSEC_PER_SEC)
/* The capped rule raises more false alarms if short stalls do not keep a long
 * one alive.
 */
#define HB_SILENCE_FOREVER_NS	(U64_MAX / 4)
/* Heartbeats tell of stalls until there was none for so long. */
#define HB_SILENCE_TOLD_NS	(2ULL * NSEC_PER_SEC)

/**
 * struct hb_stall - a time in which a CPU did not run our timers
 * @end_ns: when it was over; 0 if there was none
 * @len_ns: how long it was
 */
struct hb_stall {
	u64 end_ns;
	u64 len_ns;
};

/**
 * struct hb_longest - the longest of the recent pauses
 * @since_ns: when the present half of the time for remembering began
 * @newer_us: the longest pause of this half
 * @older_us: the longest one of the half before
 */
struct hb_longest {
	u64 since_ns;
	u32 newer_us;
	u32 older_us;
};

/**
 * struct hb_own_stalls - what a node tells its peer of its late heartbeats
 * @until_ns: it tells nothing after this time
 * @told_us: what it tells until then
 * @recent: the stalls since it has last told nothing
 */
struct hb_own_stalls {
	u64 until_ns;
	u32 told_us;
	struct hb_longest recent;
};

/**
 * struct hb_silence - what stalls have done to the deadline of a path
 * @observed_ns: the wait counts from here: the last heartbeat, or a later time
 *	if the verdict was put off
 * @excused_ns: end of the last own stall that was allowed for
 * @listening_ns: it is as if this node had listened without a stall since this
 *	time, or since @observed_ns if that is later
 * @lossy_ns: until this time, own stalls are expected to lose heartbeats
 * @harmless_ns: until this time, they are known to keep them in a queue
 * @pauses: by how much stalls of either node have delayed heartbeats
 * @excuses: how often a stall has put the verdict off; a heartbeat clears this
 */
struct hb_silence {
	u64 observed_ns;
	u64 excused_ns;
	u64 listening_ns;
	u64 lossy_ns;
	u64 harmless_ns;
	struct hb_longest pauses;
	u8 excuses;
};

/**
 * struct hb_silence_terms - what else decides how long a silence may last
 * @heard_ns: when the last heartbeat came
 * @interval_ns: the interval in force
 * @detect_ns: the detection time in force
 * @fixed_ns: the detection time without adaption
 * @told_ns: the stall that the last heartbeat has told of
 * @queue_ns: the extra time of rules/patience.h
 * @learns: pauses add to the wait, as in the learning rule
 * @listens: an own stall adds its length, and does not begin the wait again
 */
struct hb_silence_terms {
	u64 heard_ns;
	u64 interval_ns;
	u64 detect_ns;
	u64 fixed_ns;
	u64 told_ns;
	u64 queue_ns;
	bool learns;
	bool listens;
};

/**
 * struct hb_late_beat - a heartbeat that has come late
 * @now: when it came
 * @late_ns: by how much
 * @interval_ns: the interval that it tells of
 * @told_ns: the stall that it tells of
 * @local_ns: the last stall of this node since the heartbeat before, or 0
 * @lost_ns: the intervals of the heartbeats that are missing between the two
 * @first: it begins a session, so the verdict on the last one may be wrong
 */
struct hb_late_beat {
	u64 now;
	u64 late_ns;
	u64 interval_ns;
	u64 told_ns;
	u64 local_ns;
	u64 lost_ns;
	bool first;
};

/**
 * hb_own_stalls_note() - a heartbeat of this node leaves late
 * @own: the stalls that the path tells of
 * @late_ns: how late
 * @memory_ns: for how long shorter stalls keep a longer one alive
 * @now: the time
 */
void hb_own_stalls_note(struct hb_own_stalls *own, u64 late_ns, u64 memory_ns,
			u64 now);

/**
 * hb_own_stalls_us() - the stall that a heartbeat tells of
 * @own: the stalls that the path tells of
 * @now: the time
 *
 * Return: microseconds, or 0.
 */
static inline u32 hb_own_stalls_us(const struct hb_own_stalls *own, u64 now)
{
	return now < own->until_ns ? own->told_us : 0;
}

/**
 * hb_silence_is_wary() - can a pause be remembered?
 * @s: the silence
 * @heard_ns: when the last heartbeat came
 *
 * Return: false if no pause adds to the wait.
 */
static inline bool hb_silence_is_wary(const struct hb_silence *s, u64 heard_ns)
{
	return heard_ns - s->pauses.since_ns < HB_SILENCE_MEMORY_NS;
}

/**
 * hb_silence_learn() - remember what stalls have done to a heartbeat
 * @s: the silence that it ends
 * @beat: the heartbeat
 * @fixed_ns: the detection time without adaption
 */
void hb_silence_learn(struct hb_silence *s, const struct hb_late_beat *beat,
		      u64 fixed_ns);

/**
 * hb_silence_wait_ns() - the time from &hb_silence.observed_ns to the deadline
 * @s: the silence
 * @terms: its terms
 *
 * Return: the detection time, and at most HB_SILENCE_TIMES more of them.
 */
u64 hb_silence_wait_ns(const struct hb_silence *s,
		       const struct hb_silence_terms *terms);

/**
 * hb_silence_since_ns() - which own stalls are news?
 * @s: the silence
 * @heard_ns: when the last heartbeat came
 *
 * Return: those that have ended after this time.
 */
static inline u64 hb_silence_since_ns(const struct hb_silence *s, u64 heard_ns)
{
	return s->excused_ns > heard_ns ? s->excused_ns : heard_ns;
}

/**
 * hb_silence_count() - this node has not listened during a stall
 * @s: the silence, whose deadline stays as it is
 * @terms: its terms
 * @stall: the last own stall that is news, or all 0
 */
void hb_silence_count(struct hb_silence *s,
		      const struct hb_silence_terms *terms,
		      const struct hb_stall *stall);

/* Finds the last own stall that has ended after @since and is longer than
 * @guard. Returns false if there is none.
 */
typedef bool hb_stall_find_fn(const void *stalls, u64 since, u64 guard,
			      struct hb_stall *stall);

/**
 * hb_silence_count_longest() - count the longest stall before the last one
 * @s: the silence
 * @terms: its terms
 * @last: the last own stall that is news, or all 0; the caller counts it next
 * @find: searches @stalls
 * @stalls: what this node knows of its stalls
 *
 * Once the last stall is counted, no earlier one is news. So the longest of
 * those has to count first.
 */
static inline void
hb_silence_count_longest(struct hb_silence *s,
			 const struct hb_silence_terms *terms,
			 const struct hb_stall *last, hb_stall_find_fn *find,
			 const void *stalls)
{
	u64 since = hb_silence_since_ns(s, terms->heard_ns);
	struct hb_stall longest = *last, longer;

	if (!last->end_ns)
		return;
	while (find(stalls, since, longest.len_ns, &longer))
		longest = longer;
	if (longest.end_ns < last->end_ns)
		hb_silence_count(s, terms, &longest);
}

/**
 * hb_silence_excuse() - the deadline has passed; do own stalls put it off?
 * @s: the silence
 * @terms: its terms
 * @stall: the last own stall that is news, or all 0
 * @now: the time
 *
 * Return: true if the deadline is now in the future.
 */
bool hb_silence_excuse(struct hb_silence *s,
		       const struct hb_silence_terms *terms,
		       const struct hb_stall *stall, u64 now);

#endif /* _HB_SILENCE_H */
