// SPDX-License-Identifier: GPL-2.0
/* More time for a peer whose heartbeats a queue holds back. */
#include "rules/patience.h"

static void hb_patience_renew(struct hb_patience *p,
			      const struct hb_arrival *beat, bool grow)
{
	if (grow && beat->rx_ns > p->extra_ns)
		p->extra_ns = beat->rx_ns;
	p->until_ns = beat->now + HB_PATIENCE_CALM_NS +
		      HB_PATIENCE_TIMES * beat->detect_ns;
}

void hb_patience_too_late(struct hb_patience *p, const struct hb_arrival *beat)
{
	if (beat->tx_ns < beat->detect_ns)
		hb_patience_renew(p, beat, true);
}

/* A lost heartbeat renews nothing, because the next one is not held back. */
void hb_patience_hear(struct hb_patience *p, const struct hb_arrival *beat,
		      bool first)
{
	if (beat->now > p->until_ns)
		p->extra_ns = 0;
	else if (first || beat->rx_ns > beat->tx_ns + beat->interval_ns / 2)
		hb_patience_renew(p, beat, first);
}
