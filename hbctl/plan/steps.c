// SPDX-License-Identifier: GPL-2.0
/* The kernel judges a step only from a list that it has, and it forgets that
 * list with a reboot, a reload of the module or the removal of the group.
 */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/file.h"
#include "plan/steps.h"

#define FORCE	"run 'hbctl apply --force'"

/* With another name, this node is a new member, and has accepted nothing. */
static bool votes_in(const struct hb_plan *plan, const struct hb_rec *group)
{
	return group && hb_group_elects(group) &&
	       !hb_uint(group, HB_A_GROUP_ADDRESS_DRY_RUN) &&
	       !strcmp(hb_str(plan->now->node.v[0], HB_A_NODE_NAME),
		       plan->spec->self->name);
}

static void group_recall(struct hb_accepted *a, const struct hb_rec *group,
			 const struct hb_list *all)
{
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	const char *members[HB_MEMBERS_MAX];
	struct hb_rec **member;
	size_t n = 0;

	hb_for_each(member, all->v, all->n)
		if (hb_member_is_in(*member, name) && n < HB_MEMBERS_MAX)
			members[n++] = hb_str(*member, HB_A_MEMBER_NAME);
	/* The group can change between the two lists of the kernel. */
	if (n == hb_uint(group, HB_A_GROUP_MEMBERS))
		hb_accepted_set(a, name, members, n);
}

void hb_steps_recall(struct hb_accepted *a, const struct hb_plan *plan)
{
	const struct hb_groups *groups = &plan->now->groups;
	struct hb_rec **group;

	hb_accepted_read(a, HB_STORE_FOLDER, plan->spec->self->name);
	hb_for_each(group, groups->list.v, groups->list.n)
		if (votes_in(plan, *group))
			group_recall(a, *group, &groups->members);
}

bool hb_steps_keep_off(struct hb_accepted *a, struct hb_node_spec *spec,
		       const struct hb_groups *running)
{
	size_t all = spec->n_groups;
	struct hb_group_spec *group;
	char *why;

	spec->n_groups = 0;
	hb_for_each(group, spec->groups, all) {
		why = hb_group_find(running, group->name) ? NULL :
		      hb_accepted_refusal(a, group, FORCE);
		if (why)
			hb_warn_at(&group->floats->at, HB_STAYS_OFF,
				   group->name, why);
		else
			spec->groups[spec->n_groups++] = *group;
		free(why);
	}
	return spec->n_groups < all;
}

int hb_steps_check(struct hb_accepted *a, const struct hb_plan *plan)
{
	const struct hb_group_spec *group;
	int code = 0;
	char *why;

	hb_for_each(group, plan->spec->groups, plan->spec->n_groups) {
		why = hb_accepted_refusal(a, group, FORCE);
		if (why)
			code = hb_fail_at(&group->floats->at, HB_EXIT_KERNEL,
					  "group %s: %s", group->name, why);
		free(why);
	}
	return code;
}

void hb_steps_find_off(struct hb_accepted *a, const struct hb_plan *plan,
		       struct hb_group_off *off)
{
	const struct hb_group_spec *group;
	char *why;

	hb_for_each(group, plan->spec->groups, plan->spec->n_groups) {
		why = hb_accepted_refusal(a, group, FORCE);
		if (why && (!*off->name || off->runs)) {
			hb_fmt_printf(off->name, sizeof(off->name), "%s",
				      group->name);
			hb_fmt_printf(off->why, sizeof(off->why), "%s", why);
			off->runs = hb_group_find(&plan->now->groups,
						  group->name);
		}
		free(why);
	}
}

void hb_steps_store(struct hb_accepted *a, const struct hb_plan *plan,
		    bool taken)
{
	int err;

	for (size_t i = 0; taken && i < plan->spec->n_groups; i++)
		hb_accepted_take(a, &plan->spec->groups[i]);
	err = hb_accepted_write(a);
	if (err)
		hb_warn("%s: %s; without this record, the next start cannot tell whether the Nodes of a group have changed safely",
			HB_TEXT(a->path), strerror(err));
}
