// SPDX-License-Identifier: GPL-2.0
/* Which members of a ring are dead? After a minute, such a member is nobody's
 * peer, so only the roster still knows it.
 */
#include <string.h>

#include "cli/health/symptom.h"

/* An engine often misses a living node for some seconds. */
#define SUSPECT_NS	(60 * NS_PER_SEC)
/* Each name is a series in Prometheus, so about this many nodes tell it. */
#define TELLERS		32
#define HOW \
	"Start it. If it is gone for good, 'man hb-ring' says how to remove it."

/* A peer has a symptom of its own, but is only init after a reboot here. */
static bool is_missing(const struct hb_health *health,
		       const struct hb_listed *listed, __u64 age_ns)
{
	const struct hb_rec *peer;

	if (listed->state != HB_ROSTER_DOWN &&
	    (listed->state != HB_ROSTER_SUSPECT || age_ns < SUSPECT_NS))
		return false;
	peer = hb_list_find(health->peers, HB_A_PEER_NAME, listed->name);
	return !peer || hb_uint(peer, HB_A_PEER_STATE) == HB_STATE_INIT;
}

/* A pool has no group around this node, and its monitors watch each member. */
static bool is_left_to_monitors(const struct hb_health *health,
				const struct hb_roster *roster,
				const struct hb_listed *listed)
{
	return listed->seated && listed->state == HB_ROSTER_SUSPECT &&
	       !hb_list_find(&health->groups->list, HB_A_GROUP_SUBJECT,
			     roster->self);
}

static __u64 shares_of(const struct hb_roster *roster)
{
	__u64 up = 0;

	hb_for_each(listed, roster->v, roster->n)
		up += listed->state == HB_ROSTER_UP;
	return up / TELLERS ?: 1;
}

static enum hb_level level_of(enum hb_roster_state state)
{
	return state == HB_ROSTER_DOWN ? HB_CRITICAL : HB_WARNING;
}

void hb_members_examine(struct hb_health *health,
			const struct hb_roster *roster)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC), shares = shares_of(roster);
	__u64 own = hb_ring_hash(roster->self) % shares;
	size_t unnamed[HB_ROSTER_STATES] = { };

	hb_for_each(listed, roster->v, roster->n) {
		if (!strcmp(listed->name, roster->self) ||
		    !is_missing(health, listed, now - listed->since_ns) ||
		    is_left_to_monitors(health, roster, listed))
			continue;
		if (hb_ring_hash(listed->name) % shares != own)
			unnamed[listed->state]++;
		else
			hb_symptom_add(health, level_of(listed->state),
				       HB_PROBLEM_MEMBER_DOWN, listed->name,
				       HOW, "member %s %s", listed->name,
				       hb_roster_states[listed->state]);
	}
	for (unsigned int state = 0; state < HB_ROSTER_STATES; state++)
		if (unnamed[state])
			hb_symptom_add(health, level_of(state),
				       HB_PROBLEM_MEMBER_DOWN, "",
				       "'hbctl members' names them.",
				       "%zu distant member%s %s",
				       unnamed[state],
				       unnamed[state] > 1 ? "s" : "",
				       hb_roster_states[state]);
}
