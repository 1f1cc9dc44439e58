// SPDX-License-Identifier: GPL-2.0
/* What only doctor notes about groups, leases and fences */
#include "cli/doctor/doctor.h"

static bool has_tokens(const struct hb_list *members, const char *group)
{
	size_t i;

	for (i = 0; i < members->n; i++)
		if (hb_member_is_in(members->v[i], group) &&
		    !members->v[i]->tb[HB_A_MEMBER_TOKEN])
			return false;
	return true;
}

static void check_group(struct hb_doctor *doc, const struct hb_rec *group,
			const struct hb_list *members)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);

	if (hb_uint(group, HB_A_GROUP_NEEDED) &&
	    hb_uint(group, HB_A_GROUP_LEASE_STATE) != HB_LEASE_STATE_VALID)
		hb_doctor_note(doc, HB_PROBLEM_GROUP,
			       "Before a reboot, bring the other members back, or release the lease.",
			       "The lease of group %s ends if this node stops",
			       name);
	if (hb_group_fences(group) &&
	    !has_tokens(members, hb_str(group, HB_A_GROUP_NAME)))
		hb_doctor_note(doc, HB_PROBLEM_GROUP,
			       "Give each member the setting Machine, see 'man hb.conf'.",
			       "In group %s, a replaced machine that comes back would count as its successor",
			       name);
}

void hb_doctor_groups(struct hb_doctor *doc, const struct hb_groups *groups)
{
	size_t i;

	for (i = 0; i < groups->list.n; i++)
		check_group(doc, groups->list.v[i], &groups->members);
}
