/* SPDX-License-Identifier: GPL-2.0 */
/* How often a node may send to a peer, for the module and for hb-witness.
 * Pure: no clock, no lock. All times are in ns.
 */
#ifndef _HB_RULES_PACE_H
#define _HB_RULES_PACE_H

#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/time64.h>
#include <linux/types.h>

/* How often to ask a peer that does not answer, as in RFC 5880, 6.8.3 */
#define HB_PACE_SLOW_NS		NSEC_PER_SEC
/* A path without a session asks at full rate for so long. */
#define HB_PACE_EAGER_NS	(10ULL * NSEC_PER_SEC)
/* So many changed ballots can leave at once. A move needs about four. */
#define HB_PACE_BALLOTS_BURST	32
/* A peer may ask this often per interval, on average, and so often at once, and
 * be answered. A replayed question gets an answer too, hence the limit.
 */
#define HB_ANSWERS_PER_INTERVAL	8
/* How often a goodbye is sent, because nothing acknowledges it */
#define HB_GOODBYES		3

/**
 * struct hb_window - times in ns, any of which will do
 * @from: the first
 * @until: the last, no earlier than @from
 */
struct hb_window {
	u64 from;
	u64 until;
};

/**
 * hb_pace_gap() - the time from one heartbeat to the next
 * @interval_ns: the interval in force
 * @own: the multiplier of this node
 * @theirs: the multiplier of the peer, or 0
 *
 * Heartbeats are never late, so a detection time contains all of them. They
 * leave 4 to 8 % early. If only the last heartbeat of a detection time arrives,
 * this is how late it may be: 18 % of an interval with a multiplier of 3. The
 * random part keeps nodes out of step. If one side has a multiplier of 1, they
 * leave 10 to 25 % early. RFC 5880, section 6.8.7, allows up to 25 % for all.
 *
 * Return: the window from which the caller draws the time.
 */
static inline struct hb_window hb_pace_gap(u64 interval_ns, u8 own, u8 theirs)
{
	u64 percent = div_u64(interval_ns, 100);

	if (own == 1 || theirs == 1)
		return (struct hb_window) { 75 * percent, 90 * percent };
	return (struct hb_window) { 92 * percent, 96 * percent };
}

/**
 * hb_pace_credit_ns() - what is in a token bucket that fills with time
 * @paid_ns: the bucket is full at this time; the caller adds what it spends
 * @size_ns: how much the bucket holds
 * @now: the time
 *
 * The size follows the interval, which may have been longer when the last
 * packet was paid. So a debt beyond the present size is cancelled.
 *
 * Return: how much the caller may spend now.
 */
static inline u64 hb_pace_credit_ns(u64 *paid_ns, u64 size_ns, u64 now)
{
	u64 empty = now + size_ns;

	*paid_ns = clamp(*paid_ns, now, empty);
	return empty - *paid_ns;
}

/**
 * hb_pace_pay_answer() - may a question get an answer?
 * @paid_ns: the bucket for answers, which pays if so
 * @interval_ns: the interval in force
 * @reserve_ns: so much must stay in the bucket, which holds one interval
 * @now: the time
 *
 * Return: true if so.
 */
static inline bool hb_pace_pay_answer(u64 *paid_ns, u64 interval_ns,
				      u64 reserve_ns, u64 now)
{
	u64 price = div_u64(interval_ns, HB_ANSWERS_PER_INTERVAL);

	if (hb_pace_credit_ns(paid_ns, interval_ns, now) < price + reserve_ns)
		return false;
	*paid_ns += price;
	return true;
}

/**
 * hb_pace_affords_ballot() - may a changed ballot leave early?
 * @paid_ns: the bucket for ballots; if one leaves, the caller adds an interval
 * @interval_ns: the interval in force
 * @now: the time
 *
 * If a round trip is just below the lease, each ballot changes the next one.
 *
 * Return: true if so.
 */
static inline bool hb_pace_affords_ballot(u64 *paid_ns, u64 interval_ns,
					  u64 now)
{
	u64 size = HB_PACE_BALLOTS_BURST * interval_ns;

	return hb_pace_credit_ns(paid_ns, size, now) >= interval_ns;
}

#endif /* _HB_RULES_PACE_H */
