// SPDX-License-Identifier: GPL-2.0
/* A maintenance switches off all alarms and actions for a node. That is fine as
 * long as it ends by itself, because then nobody can forget it.
 */
#include <sys/param.h>

#include "cli/health/symptom.h"

#define NO_END		(~0ULL)
#define US_PER_HOUR	(3600 * 1000000ULL)
/* A longer one is as easy to forget as an endless one. */
#define LONGEST_US	(7 * 24 * US_PER_HOUR)

static __u64 left_us(const struct hb_rec *peer)
{
	return MAX(hb_uint(peer, HB_A_PEER_MAINTENANCE_US),
		   hb_uint(peer, HB_A_PEER_REMOTE_MAINTENANCE_US));
}

bool hb_maintenance_covers(const struct hb_rec *peer)
{
	return left_us(peer) || hb_uint(peer, HB_A_PEER_REMOTE_MAINTENANCE);
}

enum hb_level hb_link_level(const struct hb_rec *peer)
{
	return peer && hb_maintenance_covers(peer) ? HB_NOTE : HB_WARNING;
}

void hb_maintenance_add(struct hb_health *health, const struct hb_rec *peer,
			__u64 us)
{
	const char *name = peer ? HB_ATTR(peer, HB_A_PEER_NAME) : "";
	char how[HB_ADVICE_SIZE], when[HB_FMT_SIZE + 16] = " without an end";
	bool endless = us > LONGEST_US;

	if (!peer)
		snprintf(how, sizeof(how),
			 "'hbctl node maintenance end' ends it.");
	else if (hb_uint(peer, HB_A_PEER_REMOTE_MAINTENANCE) &&
		 hb_uint(peer, HB_A_PEER_STATE) == HB_STATE_UP)
		snprintf(how, sizeof(how),
			 "'hbctl node maintenance end' on %s ends it.", name);
	else
		snprintf(how, sizeof(how),
			 "'hbctl peer maintenance %s end' ends it.", name);
	if (!us)
		*when = 0;
	else if (us < NO_END / NS_PER_US)
		snprintf(when, sizeof(when), " for %s",
			 HB_SECONDS(us * NS_PER_US - 1));
	hb_symptom_add(health, endless ? HB_WARNING : HB_NOTE,
		       endless ? HB_PROBLEM_ENDLESS : HB_PROBLEM_MAINTENANCE,
		       name, how,
		       "%s is in maintenance%s, so its death raises no alarm",
		       peer ? name : "this node", when);
}

void hb_maintenance_examine(struct hb_health *health, const struct hb_rec *peer)
{
	if (hb_maintenance_covers(peer))
		hb_maintenance_add(health, peer, left_us(peer));
}
