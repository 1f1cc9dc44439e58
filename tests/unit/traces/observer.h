/* SPDX-License-Identifier: GPL-2.0 */
/* A node that hears the heartbeats of a trace, and judges by one rule. */
#ifndef _HB_OBSERVER_H
#define _HB_OBSERVER_H

#include "rules/estimator.h"
#include "rules/patience.h"
#include "trace.h"

enum rule {
	RULE_LEARNING,
	RULE_MEMBER,
	RULE_CAPPED,
	RULE_PLAIN,	/* a timeout */
	RULE_DRAINED,	/* a timeout of a node that reads its queue first */
	RULES
};

/* The caller sets the first four, and zeros the others. */
struct observer {
	const struct trace *trace;
	enum rule rule;
	bool adaptive;
	u64 detect_ns;
	struct hb_own_stalls peer;
	struct hb_silence silence;
	struct hb_silence_terms terms;
	struct hb_patience patience;
	struct hb_est est;
};

/* Takes the next heartbeat of the trace. Returns true after a false alarm. */
bool observer_hear(struct observer *o, const struct beat *beat);
/* When is the verdict, if no further heartbeat comes? */
u64 observer_verdict(const struct observer *o);

#endif /* _HB_OBSERVER_H */
