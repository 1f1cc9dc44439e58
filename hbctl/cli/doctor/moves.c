// SPDX-License-Identifier: GPL-2.0
/* Floating addresses that move again and again. Each holder may be well at the
 * moment, so only the events tell.
 */
#include <string.h>

#include "base/clock.h"
#include "cli/doctor/doctor.h"
#include "forecast/forecast.h"

#define HOUR_NS		(3600 * NS_PER_SEC)
#define DAY_NS		(24 * HOUR_NS)
/* As for the alert HbAddressFlaps */
#define OFTEN		5

/**
 * struct moves - the new holders of a group
 * @day: their number in the last day
 * @unplanned: those of the last hour that no operator has caused
 * @last: the event of the last one
 */
struct moves {
	unsigned int day, unplanned;
	const struct hb_rec *last;
};

static void event_count(struct moves *moves, const struct hb_rec *event,
			const char *group)
{
	__u64 age_ns = hb_clock_ns(CLOCK_MONOTONIC) -
		       hb_uint(event, HB_A_EVENT_MONOTONIC_NS);

	if (hb_uint(event, HB_A_EVENT_TYPE) != HB_EVENT_TYPE_HOLDER ||
	    age_ns > DAY_NS ||
	    strcmp(hb_str(event, HB_A_EVENT_GROUP), group) != 0)
		return;
	moves->day++;
	moves->unplanned += age_ns < HOUR_NS &&
		!hb_move_is_planned(hb_uint(event, HB_A_EVENT_MOVE_REASON));
	moves->last = event;
}

static void group_check(struct hb_doctor *doc, const struct hb_rec *group,
			const struct hb_list *pages)
{
	struct moves moves = { };
	const char *reason;
	bool lately;

	for (size_t i = 0; i < pages->n; i++)
		hb_for_each_nested(event, pages->v[i], HB_A_EVENTS_EVENT)
			event_count(&moves, event,
				    hb_str(group, HB_A_GROUP_NAME));
	if (moves.day < OFTEN)
		return;
	lately = moves.unplanned >= OFTEN;
	reason = HB_ATTR(moves.last, HB_A_EVENT_MOVE_REASON);
	hb_symptoms_add(&doc->found, lately ? HB_WARNING : HB_REMARK,
			HB_PROBLEM_MOVES, "",
			"'hbctl events since yesterday | grep HOLDER' has the time and the reason of each move.",
			"Group %s has had %u new holders within %s; the reason of the last move is %s",
			HB_ATTR(group, HB_A_GROUP_NAME),
			lately ? moves.unplanned : moves.day,
			lately ? "an hour, without an operator" : "a day",
			*reason ? reason : "unknown");
}

void hb_doctor_moves(struct hb_doctor *doc, struct hb_health *health)
{
	const struct hb_list *groups = &health->groups->list;

	hb_for_each(group, groups->v, groups->n)
		if (hb_uint(*group, HB_A_GROUP_HOLDER_CHANGES) >= OFTEN)
			group_check(doc, *group, hb_health_events(health));
}
