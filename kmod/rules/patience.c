// SPDX-License-Identifier: GPL-2.0
/* More time for a peer whose heartbeats a queue holds back.
 *
 * An ordinary run: a backup fills the link, and heartbeats wait in its queue
 * for longer than the detection time. That is one false alarm. The next session
 * shows how long the wait is, so the path gets this much extra time, and the
 * next burst causes no alarm. The extra time fades when the gaps have ended.
 */
#include "rules/patience.h"

static u64 hb_patience_period_ns(const struct hb_arrival *beat)
{
	return HB_PATIENCE_PERIOD_NS + HB_PATIENCE_TIMES * beat->detect_ns;
}

static void hb_patience_set(struct hb_patience *p,
			    const struct hb_arrival *beat, u64 extra_ns)
{
	p->extra_ns = extra_ns;
	p->seen_ns = 0;
	p->until_ns = beat->now + hb_patience_period_ns(beat);
}

/* A period without any heartbeat has seen nothing. */
static void hb_patience_age(struct hb_patience *p,
			    const struct hb_arrival *beat)
{
	if (beat->now > p->until_ns + hb_patience_period_ns(beat))
		hb_patience_set(p, beat, 0);
	else if (beat->now > p->until_ns)
		hb_patience_set(p, beat, p->seen_ns);
}

static void hb_patience_see(struct hb_patience *p,
			    const struct hb_arrival *beat, u64 gap_ns)
{
	if (gap_ns > p->extra_ns)
		hb_patience_set(p, beat, gap_ns);
	else if (gap_ns > p->seen_ns)
		p->seen_ns = gap_ns;
}

/* A gap that the longest extra time would not have bridged was an outage. */
void hb_patience_too_late(struct hb_patience *p, const struct hb_arrival *beat)
{
	if (beat->tx_ns >= beat->detect_ns ||
	    beat->rx_ns > (1 + HB_PATIENCE_TIMES) * beat->detect_ns)
		return;
	hb_patience_age(p, beat);
	if (!p->extra_ns)
		p->since_ns = beat->now;
	hb_patience_see(p, beat, beat->rx_ns);
	p->wronged = true;
}

/* The gap that the wait of a heartbeat has caused, or 0 if the detection time
 * has ample room for it. A lost heartbeat adds as much to both of the times.
 */
static u64 hb_patience_gap_ns(const struct hb_arrival *beat)
{
	u64 gap = beat->rx_ns - beat->tx_ns + beat->interval_ns;

	if (beat->rx_ns <= beat->tx_ns + beat->interval_ns / 2 ||
	    gap <= beat->detect_ns / 2)
		return 0;
	return gap;
}

void hb_patience_hear(struct hb_patience *p, const struct hb_arrival *beat,
		      bool first)
{
	bool wronged = p->wronged;

	p->wronged = false;
	hb_patience_age(p, beat);
	if (p->extra_ns && (wronged || !first))
		hb_patience_see(p, beat, wronged ? beat->rx_ns :
						   hb_patience_gap_ns(beat));
}
