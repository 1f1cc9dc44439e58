// SPDX-License-Identifier: GPL-2.0
/* Could the ring confirm one more death? hb-kube marks nothing without that. A
 * node that is switched off stays a member, and its vote is missing.
 */
#include <string.h>

#include "cli/health/symptom.h"

/* Each node answers for its own death. The group around a peer has the nodes
 * that this peer hears, and so whose votes it could count. Of these, only the
 * peers of this node are present here, and this node itself.
 */
static bool could_confirm(const struct hb_health *health,
			  const struct hb_rec *group)
{
	const struct hb_rec *peer;

	peer = hb_list_find(health->peers, HB_A_PEER_NAME,
			    hb_str(group, HB_A_GROUP_SUBJECT));
	return peer && hb_uint(peer, HB_A_PEER_STATE) == HB_STATE_UP &&
	       hb_uint(group, HB_A_GROUP_PRESENT) >
	       hb_uint(group, HB_A_GROUP_QUORUM);
}

void hb_ring_examine(struct hb_health *health, const struct hb_machine *machine)
{
	const struct hb_list *groups = &health->groups->list;
	const struct hb_rec *own;

	if (!machine->needs.of[HB_DAEMON_KUBE].work || !health->node)
		return;
	own = hb_list_find(groups, HB_A_GROUP_SUBJECT,
			   hb_str(health->node, HB_A_NODE_NAME));
	/* hb-kube itself tells of fewer than three nodes. */
	if (!own || hb_uint(own, HB_A_GROUP_MEMBERS) < 3)
		return;
	hb_for_each(group, groups->v, groups->n)
		if (could_confirm(health, *group))
			return;
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_GROUP, "ring",
		       "Start the missing nodes. If one stays off for long, delete its Node.",
		       "only %llu of %llu nodes of the ring are up here, so no quorum could confirm one more death",
		       hb_uint(own, HB_A_GROUP_PRESENT),
		       hb_uint(own, HB_A_GROUP_MEMBERS));
}
