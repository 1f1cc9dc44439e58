// SPDX-License-Identifier: GPL-2.0
/* The kept events are many, so only a symptom that needs them reads them. */
#include <sys/param.h>

#include "cli/health/symptom.h"

const struct hb_list *hb_health_events(struct hb_health *health)
{
	int err;

	if (!health->events.n && !health->err) {
		hb_request(health->conn, HB_CMD_EVENT_GET);
		hb_put_uint(health->conn, HB_A_EVENTS_SINCE, 0);
		err = hb_send(health->conn, &health->events);
		health->err = MIN(err, 0);
	}
	return &health->events;
}
