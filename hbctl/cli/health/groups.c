// SPDX-License-Identifier: GPL-2.0
/* Can the groups of this node decide, and would their fences act? */
#include <stdlib.h>

#include "cli/health/groups.h"
#include "cli/health/symptom.h"

#define SEE	"See 'hbctl group'."

/* A node that has stopped has a symptom already. */
static bool needs_quorum(const struct hb_health *health,
			 const struct hb_rec *group)
{
	return !health->idle && !hb_uint(group, HB_A_GROUP_ALLOW_SPLIT_BRAIN);
}

/* The state of a group counts only the members with the same settings. */
static bool has_quorum(const struct hb_forecast *f)
{
	unsigned int heard = 0;

	if (hb_uint(f->group, HB_A_GROUP_STATE) == HB_GROUP_STATE_QUORUM)
		return true;
	if (!hb_group_only_floats(f) || f->self == HB_NO_MEMBER ||
	    hb_uint(f->v[f->self].rec, HB_A_MEMBER_CANDIDACY) ==
	    HB_CANDIDACY_NO_QUORUM)
		return false;
	for (int i = 0; i < f->n; i++)
		heard += f->v[i].backs || f->v[i].waits;
	return heard >= f->quorum;
}

static const char *group_problem(const struct hb_health *health,
				 const struct hb_forecast *f)
{
	const struct hb_rec *group = f->group;
	enum hb_group_state state = hb_uint(group, HB_A_GROUP_STATE);

	if (needs_quorum(health, group) && state == HB_GROUP_STATE_ISOLATED)
		return "this node is isolated";
	if (needs_quorum(health, group) && !has_quorum(f) &&
	    !group->tb[HB_A_GROUP_SUBJECT])
		return "this node has no quorum";
	if (hb_uint(group, HB_A_GROUP_LEASE_STATE) > HB_LEASE_STATE_VALID)
		return hb_group_fences(group) ?
		       "this node is fenced until a new lease or a release" :
		       "the lease of this node has expired";
	return NULL;
}

static bool is_problem(const struct hb_rec *group, const struct hb_rec *member)
{
	enum hb_member_state state = hb_uint(member, HB_A_MEMBER_STATE);

	if (group->tb[HB_A_GROUP_SUBJECT])
		return hb_group_judges(group, member) &&
		       state > HB_MEMBER_STATE_UP;
	return state != HB_MEMBER_STATE_UP ||
	       hb_uint(member, HB_A_MEMBER_DIFFERENCE) ||
	       hb_uint(member, HB_A_MEMBER_ROLLED_BACK);
}

/* @member is NULL for a change of the group. */
#define RESTART_IT \
	"It has forgotten its promises, so restart hb-witness there, or reboot that machine."

static const char *remedy_of(const struct hb_forecast *f,
			     const struct hb_rec *member)
{
	if (!member && hb_group_only_floats(f))
		return HB_SAME_FILE;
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

/* With a @member, its verdict; otherwise the change of the group */
static void words_add(struct hb_health *health, const struct hb_rec *group,
		      const struct hb_rec *member)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	bool planned = member && hb_member_is_excused(health, member) &&
		       hb_uint(member, HB_A_MEMBER_STATE) != HB_MEMBER_STATE_UP;
	struct hb_forecast f;
	char *text = NULL;
	size_t size;
	FILE *fp = hb_need(open_memstream(&text, &size));

	hb_health_forecast(health, group, &f);
	if (member) {
		fprintf(fp, "group %s: %s ", name,
			HB_ATTR(member, HB_A_MEMBER_NAME));
		hb_verdict_print(fp, &f, member);
		if (has_left(health, member))
			fputs(" (it has left, so its vote is missing)", fp);
	} else {
		hb_change_print(fp, &f);
	}
	fclose(fp);
	hb_symptom_add(health, planned ? HB_NOTE : HB_WARNING, HB_PROBLEM_GROUP,
		       name, remedy_of(&f, member), "%s",
		       (char *)hb_need(text));
	free(text);
}

static void group_examine(struct hb_health *health, const struct hb_rec *group)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	struct hb_forecast f;
	const char *problem;

	hb_health_forecast(health, group, &f);
	problem = group_problem(health, &f);
	if (problem)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_GROUP, name, SEE,
			       "group %s: %s", name, problem);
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
	const struct hb_rec *group;

	hb_for_each(rec, groups->list.v, groups->list.n)
		group_examine(health, *rec);
	hb_for_each(rec, groups->members.v, groups->members.n) {
		group = hb_group_find(groups, hb_str(*rec, HB_A_MEMBER_GROUP));
		if (group && !health->idle && is_problem(group, *rec))
			words_add(health, group, *rec);
	}
}
