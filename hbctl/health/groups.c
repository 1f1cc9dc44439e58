// SPDX-License-Identifier: GPL-2.0
/* Can the groups of this node decide, and would their fences act? */
#include <stdlib.h>

#include "health/groups.h"
#include "health/symptom.h"

#define SEE	"See 'hbctl group'."

/* A node that has stopped has a symptom already. */
static bool needs_quorum(const struct hb_health *health,
			 const struct hb_rec *group)
{
	return !health->idle && !hb_uint(group, HB_A_GROUP_ALLOW_SPLIT_BRAIN);
}

static const char *group_problem(const struct hb_health *health,
				 const struct hb_rec *group)
{
	enum hb_group_state state = hb_uint(group, HB_A_GROUP_STATE);

	if (needs_quorum(health, group) && state == HB_GROUP_STATE_ISOLATED)
		return "this node is isolated";
	if (needs_quorum(health, group) && state != HB_GROUP_STATE_QUORUM &&
	    !group->tb[HB_A_GROUP_SUBJECT])
		return "this node has no quorum";
	if (hb_uint(group, HB_A_GROUP_LEASE_STATE) > HB_LEASE_STATE_VALID)
		return hb_group_fences(group) ?
		       "this node is fenced until a new lease or a release" :
		       "the lease of this node has expired";
	return NULL;
}

static bool is_problem(const struct hb_groups *groups,
		       const struct hb_rec *member)
{
	enum hb_member_state state = hb_uint(member, HB_A_MEMBER_STATE);
	const struct hb_rec *group;

	group = hb_group_find(groups, hb_str(member, HB_A_MEMBER_GROUP));
	if (group && group->tb[HB_A_GROUP_SUBJECT])
		return hb_group_judges(group, member) &&
		       state > HB_MEMBER_STATE_UP;
	return state != HB_MEMBER_STATE_UP ||
	       hb_uint(member, HB_A_MEMBER_DIFFERENCE) ||
	       hb_uint(member, HB_A_MEMBER_ROLLED_BACK);
}

/* @member is NULL for a change of the group. */
#define RESTART_IT \
	"It has forgotten its promises, so restart hb-witness there, or reboot that machine."

static const char *remedy_of(const struct hb_rec *member)
{
	if (!member)
		return HB_SAME_FILE " Until then there may be no lease.";
	if (hb_uint(member, HB_A_MEMBER_ROLLED_BACK))
		return RESTART_IT;
	return SEE;
}

/* A group knows no goodbye and no maintenance, so its words differ from those
 * in the table of peers.
 */
static bool has_left(const struct hb_health *health,
		     const struct hb_rec *member)
{
	const struct hb_rec *peer;

	peer = hb_list_find(health->peers, HB_A_PEER_NAME,
			    hb_str(member, HB_A_MEMBER_NAME));
	return peer && hb_peer_group_state(peer) == HB_STATE_LEFT;
}

/* With a @member, its verdict; otherwise the change of @group */
static void words_add(struct hb_health *health, const struct hb_rec *group,
		      const struct hb_rec *member)
{
	const char *name = member ? HB_ATTR(member, HB_A_MEMBER_GROUP) :
				    HB_ATTR(group, HB_A_GROUP_NAME);
	bool planned = member && hb_member_is_excused(health, member) &&
		       hb_uint(member, HB_A_MEMBER_STATE) != HB_MEMBER_STATE_UP;
	char *text = NULL;
	size_t size;
	FILE *fp = hb_need(open_memstream(&text, &size));

	if (member) {
		fprintf(fp, "group %s: %s ", name,
			HB_ATTR(member, HB_A_MEMBER_NAME));
		hb_verdict_print(fp, member);
		if (has_left(health, member))
			fputs(" (it has left, so its vote is missing)", fp);
	} else {
		hb_change_print(fp, group, &health->groups->members);
	}
	fclose(fp);
	hb_symptom_add(health, planned ? HB_NOTE : HB_WARNING, HB_PROBLEM_GROUP,
		       name, remedy_of(member), "%s", (char *)hb_need(text));
	free(text);
}

static void group_examine(struct hb_health *health, const struct hb_rec *group)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);

	if (group_problem(health, group))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_GROUP, name, SEE,
			       "group %s: %s", name,
			       group_problem(health, group));
	if (hb_uint(group, HB_A_GROUP_CHANGING))
		words_add(health, group, NULL);
	if (hb_uint(group, HB_A_GROUP_DRY_RUN))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_DRY_RUN, name,
			       "After the trial, write DryRun=no in the group.",
			       "group %s has DryRun=yes, so its fence does nothing",
			       name);
}

void hb_groups_examine(struct hb_health *health)
{
	const struct hb_groups *groups = health->groups;
	struct hb_rec **rec;

	hb_for_each(rec, groups->list.v, groups->list.n)
		group_examine(health, *rec);
	hb_for_each(rec, groups->members.v, groups->members.n)
		if (!health->idle && is_problem(groups, *rec))
			words_add(health, NULL, *rec);
}
