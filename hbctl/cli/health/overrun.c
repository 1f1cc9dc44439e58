// SPDX-License-Identifier: GPL-2.0
/* Has a fence of this node overrun its time? The counter stays until the module
 * is unloaded, so the event tells whether that is recent.
 */
#include "cli/health/symptom.h"

#define RECENT_NS (24ULL * 3600 * NS_PER_SEC)
#define HOW \
	"Check the data of the application. Then raise FenceTime, or set Overrun=reset."

static const struct hb_rec *last_overrun(const struct hb_list *pages)
{
	const struct hb_rec *event = NULL, *last = NULL;
	size_t i;

	for (i = 0; i < pages->n; i++)
		while ((event = hb_nested(pages->v[i], HB_A_EVENTS_EVENT,
					  event)))
			if (hb_uint(event, HB_A_EVENT_TYPE) ==
			    HB_EVENT_TYPE_FENCE_OVERRUN)
				last = event;
	return last;
}

void hb_overrun_examine(struct hb_health *health)
{
	struct hb_conn *conn = health->conn;
	struct hb_list stats = { };
	const struct hb_rec *event;
	bool any;
	__u64 age;

	hb_request(conn, HB_CMD_STATS_GET);
	any = !hb_send(conn, &stats) && stats.n &&
	      hb_uint(stats.v[0], HB_A_STATS_FENCE_OVERRUNS);
	hb_list_free(&stats);
	if (!any)
		return;
	event = last_overrun(hb_health_events(health));
	if (event) {
		age = hb_clock_ns(CLOCK_MONOTONIC) -
		      hb_uint(event, HB_A_EVENT_MONOTONIC_NS);
		hb_symptom_add(health, age < RECENT_NS ? HB_WARNING : HB_REMARK,
			       HB_PROBLEM_OVERRUN,
			       HB_ATTR(event, HB_A_EVENT_GROUP), HOW,
			       "group %s: the fence overran its FenceTime %s ago, so two leaders may have worked at once",
			       HB_ATTR(event, HB_A_EVENT_GROUP),
			       HB_SECONDS(age));
	} else {
		hb_symptom_add(health, HB_REMARK, HB_PROBLEM_OVERRUN, "", HOW,
			       "a fence has overrun its FenceTime");
	}
}
