/* SPDX-License-Identifier: GPL-2.0 */
/* More time for a peer whose heartbeats a queue holds back. A queue that has
 * caused one false alarm would cause more, because the bursts that fill it keep
 * coming. No gap behind a queue is longer than the wait in it, and the next
 * session shows this wait, because it needs a round trip to begin. From then
 * on, the extra time follows the gaps that the queue really causes.
 * Pure: no clock, no lock.
 */
#ifndef _HB_PATIENCE_H
#define _HB_PATIENCE_H

#include <linux/time64.h>
#include <linux/types.h>

/* The extra time is at most so many detection times. */
#define HB_PATIENCE_TIMES	10
/* A period lasts for the longest extra time, and this long. */
#define HB_PATIENCE_PERIOD_NS	(10ULL * NSEC_PER_SEC)

/**
 * struct hb_patience - how much longer a path may be silent
 * @extra_ns: this much, or 0; hb_patience_ns() limits it
 * @seen_ns: the longest gap of this period, and so @extra_ns of the next one
 * @until_ns: the first heartbeat after this time ends the period
 * @since_ns: when @extra_ns was 0 last
 * @wronged: a queue has caused the present silence
 */
struct hb_patience {
	u64 extra_ns;
	u64 seen_ns;
	u64 until_ns;
	u64 since_ns;
	bool wronged;
};

/**
 * struct hb_arrival - a heartbeat, compared with the last one that counted
 * @now: when it came, in ns
 * @rx_ns: time between their arrivals
 * @tx_ns: time between their departures
 * @interval_ns: the interval in force
 * @detect_ns: the detection time in force
 */
struct hb_arrival {
	u64 now;
	u64 rx_ns;
	u64 tx_ns;
	u64 interval_ns;
	u64 detect_ns;
};

/**
 * hb_patience_too_late() - a heartbeat comes after the peer's death
 * @p: the patience; it begins if the heartbeat was sent in time
 * @beat: the heartbeat
 */
void hb_patience_too_late(struct hb_patience *p, const struct hb_arrival *beat);

/**
 * hb_patience_hear() - a heartbeat counts as life
 * @p: the patience, which has begun
 * @beat: the heartbeat
 * @first: it ends a failure of the path
 */
void hb_patience_hear(struct hb_patience *p, const struct hb_arrival *beat,
		      bool first);

/**
 * hb_patience_ns() - the time to wait beyond the detection time
 * @p: the patience
 * @detect_ns: the detection time in force
 *
 * Return: ns.
 */
static inline u64 hb_patience_ns(const struct hb_patience *p, u64 detect_ns)
{
	u64 most = HB_PATIENCE_TIMES * detect_ns;

	return p->extra_ns < most ? p->extra_ns : most;
}

#endif /* _HB_PATIENCE_H */
