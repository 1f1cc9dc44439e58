// SPDX-License-Identifier: GPL-2.0
/* An overloaded or lossy network serves few clients, but its paths can all be
 * up at the moment of a check. They lose many heartbeats, or fail and return.
 * The second needs a search through all events, so only a holder looks for it.
 */
#include <string.h>

#include "cli/health/symptom.h"
#include "state/way.h"

#define LATELY_NS	(60 * NS_PER_SEC)
#define OFTEN		3
/* A path that has been up for so long has recovered. */
#define CALM_NS		(10 * NS_PER_SEC)
#define HOW \
	"Look for an overloaded port or a bad cable at both ends. 'hbctl path' shows the losses."

/* The event of a peer concerns the path that was heard last. But when a peer
 * comes up, its paths can come up without events of their own.
 */
static bool concerns(const struct hb_rec *event, const struct hb_rec *peer,
		     const struct hb_rec *path)
{
	__u64 type = hb_uint(event, HB_A_EVENT_TYPE);

	if ((type != HB_EVENT_TYPE_PATH && type != HB_EVENT_TYPE_STATE) ||
	    strcmp(hb_str(event, HB_A_EVENT_PEER),
		   hb_str(peer, HB_A_PEER_NAME)) != 0)
		return false;
	if (type == HB_EVENT_TYPE_STATE &&
	    hb_uint(event, HB_A_EVENT_TO) == HB_STATE_UP)
		return true;
	return hb_uint(event, HB_A_EVENT_PATH) ==
	       hb_uint(path, HB_A_PATH_INDEX);
}

/* A path that fails before its peer does has two events for one failure. */
static unsigned int failures_count(struct hb_health *health,
				   const struct hb_rec *peer,
				   const struct hb_rec *path)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC), to, at;
	const struct hb_list *pages;
	bool was_up = true;
	unsigned int n = 0;

	if (hb_uint(path, HB_A_PATH_SINCE_NS) >= CALM_NS)
		return 0;
	pages = hb_health_events(health);
	for (size_t i = 0; i < pages->n; i++) {
		hb_for_each_nested(event, pages->v[i], HB_A_EVENTS_EVENT) {
			if (!concerns(event, peer, path))
				continue;
			to = hb_uint(event, HB_A_EVENT_TO);
			at = hb_uint(event, HB_A_EVENT_MONOTONIC_NS);
			if (was_up && to == HB_STATE_DOWN &&
			    now < at + LATELY_NS)
				n++;
			was_up = to == HB_STATE_UP;
		}
	}
	return n;
}

void hb_losses_examine(struct hb_health *health, const struct hb_rec *peer)
{
	hb_for_each_path(path, peer)
		if (hb_uint(path, HB_A_PATH_STATE) == HB_STATE_UP &&
		    hb_uint(path, HB_A_PATH_LOSSY))
			hb_symptom_add(health, hb_link_level(peer),
				       HB_PROBLEM_LOSSY,
				       HB_ATTR(peer, HB_A_PEER_NAME), HOW,
				       "the path to %s at %s loses more than a tenth of its heartbeats",
				       HB_ATTR(peer, HB_A_PEER_NAME),
				       HB_FMT(hb_fmt_path, path));
}

/* Behind a gateway, the fault can be anywhere, as on the line to a cloud. */
static bool is_in_network(const struct hb_rec *path, unsigned int ifindex)
{
	struct hb_way way = hb_way_of(path);

	return way.out == ifindex && hb_way_is_direct(&way);
}

void hb_lossy_examine(struct hb_health *health, const struct hb_rec *group,
		      const struct hb_rec *address)
{
	unsigned int ifindex = hb_uint(address, HB_A_ADDRESS_IFINDEX);
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	struct hb_addr addr = hb_floating_of(address);
	unsigned int n;

	hb_for_each(peer, health->peers->v, ifindex ? health->peers->n : 0) {
		if (hb_maintenance_covers(*peer) ||
		    !hb_member_find(&health->groups->members,
				    hb_str(group, HB_A_GROUP_NAME),
				    hb_str(*peer, HB_A_PEER_NAME)))
			continue;
		hb_for_each_path(path, *peer) {
			if (hb_uint(path, HB_A_PATH_STATE) != HB_STATE_UP ||
			    !is_in_network(path, ifindex))
				continue;
			n = failures_count(health, *peer, path);
			if (n < OFTEN)
				continue;
			hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FLOATING,
				       name, HOW,
				       "group %s: the path to %s has failed %u times within a minute, so clients may not reach %s",
				       name, HB_ATTR(*peer, HB_A_PEER_NAME), n,
				       HB_FLOATING(&addr));
			return;
		}
	}
}
