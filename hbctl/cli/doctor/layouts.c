// SPDX-License-Identifier: GPL-2.0
/* Groups whose addresses would stay here without the clients' network */
#include <ctype.h>

#include "cli/doctor/doctor.h"
#include "plan/layout.h"

static void members_add(struct hb_layout *layout, struct hb_health *health,
			const char *group)
{
	const struct hb_rec *member;

	hb_for_each(peer, health->peers->v, health->peers->n) {
		member = hb_member_find(&health->groups->members, group,
					hb_str(*peer, HB_A_PEER_NAME));
		if (!member || layout->n == ARRAY_SIZE(layout->member))
			continue;
		hb_layout_add_member(layout, hb_uint(member, HB_A_MEMBER_RANK));
		hb_for_each_path(path, *peer)
			if (!hb_path_is_spare(&health->exam, path))
				hb_layout_add_path(layout, hb_way_of(path).out);
	}
}

/* Only a note, because the operator may accept this for a second network. */
static void check_layout(struct hb_doctor *doc, struct hb_health *health,
			 const struct hb_rec *group)
{
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	struct hb_layout layout = {
		.net = &health->exam.net,
		.group = HB_ATTR(group, HB_A_GROUP_NAME),
		.quorum = hb_uint(group, HB_A_GROUP_QUORUM),
		.pair = hb_uint(group, HB_A_GROUP_ALLOW_SPLIT_BRAIN),
		.follows = hb_uint(group, HB_A_GROUP_FOLLOW_LEADER),
	};
	struct hb_layout_words words;
	const struct hb_rec *self;

	self = hb_member_find(&health->groups->members, name,
			      hb_str(health->node, HB_A_NODE_NAME));
	if (!self || !hb_uint(self, HB_A_MEMBER_RANK))
		return;
	hb_for_each_nested(address, group, HB_A_GROUP_ADDRESS)
		hb_layout_add_device(&layout,
				     hb_uint(address, HB_A_ADDRESS_IFINDEX));
	members_add(&layout, health, name);
	if (!hb_layout_prevents_failover(&layout, &words))
		return;
	*words.fault = (char)toupper(*words.fault);
	*words.cure = (char)toupper(*words.cure);
	hb_doctor_note(doc, HB_PROBLEM_CARRIER_ONLY, HB_HOW("%s.", words.cure),
		       "%s", words.fault);
}

void hb_doctor_layouts(struct hb_doctor *doc, struct hb_health *health)
{
	if (!health->node)
		return;
	hb_for_each(group, health->groups->list.v, health->groups->list.n)
		check_layout(doc, health, *group);
}
