// SPDX-License-Identifier: GPL-2.0
/* The kernel judges a step only from a list that it has, and it forgets that
 * list with a reboot, a reload of the module or the removal of the group.
 */
#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/file.h"
#include "plan/steps.h"

#define FORCE	"run 'hbctl apply --force'"

/* Returns the number of @members, or 0 if this node has no vote with them. */
static size_t voters_of(const struct hb_rec *group, const struct hb_list *all,
			const char **members)
{
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	size_t n = 0;

	if (!hb_group_elects(group) ||
	    hb_uint(group, HB_A_GROUP_ADDRESS_DRY_RUN))
		return 0;
	hb_for_each(member, all->v, all->n)
		if (hb_member_is_in(*member, name) && n < HB_MEMBERS_MAX)
			members[n++] = hb_str(*member, HB_A_MEMBER_NAME);
	/* The group can change between the two lists of the kernel. */
	return n == hb_uint(group, HB_A_GROUP_MEMBERS) ? n : 0;
}

static void group_recall(struct hb_accepted *a, const struct hb_rec *group,
			 const struct hb_list *all)
{
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	const char *members[HB_MEMBERS_MAX];
	size_t n = voters_of(group, all, members);

	if (!n)
		return;
	hb_lists_set(&a->last, name, members, n);
	if (!hb_uint(group, HB_A_GROUP_UNSETTLED))
		hb_accepted_settle(a, name);
}

/* With another name, this node is a new member, and has accepted nothing. */
void hb_steps_recall(struct hb_accepted *a, const struct hb_plan *plan)
{
	const struct hb_groups *groups = &plan->now->groups;
	const char *self = plan->spec->self->name;

	hb_accepted_read(a, HB_STORE_FOLDER, self);
	hb_for_each(group, groups->list.v, groups->list.n)
		if (!strcmp(hb_str(plan->now->node.v[0], HB_A_NODE_NAME), self))
			group_recall(a, *group, &groups->members);
}

char *hb_steps_settled(const struct hb_rec *node,
		       const struct hb_groups *groups)
{
	const char *members[HB_MEMBERS_MAX];
	struct hb_draft draft;
	size_t n;

	fprintf(hb_draft_open(&draft), HB_SETTLED_HEAD "%s\n",
		hb_str(node, HB_A_NODE_NAME));
	hb_for_each(group, groups->list.v, groups->list.n) {
		n = voters_of(*group, &groups->members, members);
		if (n && !hb_uint(*group, HB_A_GROUP_UNSETTLED))
			hb_list_print(draft.fp, hb_str(*group, HB_A_GROUP_NAME),
				      members, n);
	}
	if (fclose(draft.fp))
		hb_need(NULL);
	return draft.text;
}

void hb_steps_settle(char *text)
{
	const char *node = strsep(&text, "\n") + strlen(HB_SETTLED_HEAD);
	int err = *text ? hb_settled_store(HB_STORE_FOLDER, node, text) : 0;

	if (err)
		hb_warn(HB_SETTLED_FAILS, HB_STORE_FOLDER, strerror(err));
}

bool hb_steps_may_keep_off(const struct hb_groups *running)
{
	char *pattern = hb_accepted_path(HB_STORE_FOLDER, "*");
	size_t node_at = strlen(pattern) - 1;
	struct hb_accepted a;
	glob_t files = { };
	bool may = false;

	glob(pattern, 0, NULL, &files);
	for (size_t i = 0; i < files.gl_pathc; i++) {
		hb_accepted_read(&a, HB_STORE_FOLDER,
				 files.gl_pathv[i] + node_at);
		may |= a.last.damaged;
		hb_for_each(group, a.last.v, a.last.n)
			may |= !hb_group_find(running, group->name);
		hb_accepted_free(&a);
	}
	globfree(&files);
	free(pattern);
	return may;
}

bool hb_steps_keep_off(struct hb_accepted *a, struct hb_node_spec *spec,
		       const struct hb_groups *running)
{
	size_t all = spec->n_groups;
	char *why;

	spec->n_groups = 0;
	hb_for_each(group, spec->groups, all) {
		why = hb_group_find(running, group->name) ? NULL :
		      hb_accepted_refusal(a, group, FORCE, false);
		if (why)
			hb_warn_at(&group->floats->at, HB_STAYS_OFF,
				   group->name, why);
		else
			spec->groups[spec->n_groups++] = *group;
		free(why);
	}
	return spec->n_groups < all;
}

int hb_steps_check(struct hb_accepted *a, const struct hb_plan *plan,
		   const struct hb_groups *running)
{
	int code = 0;
	char *why;

	hb_for_each(group, plan->spec->groups, plan->spec->n_groups) {
		why = hb_accepted_refusal(a, group, FORCE,
					  hb_group_find(running, group->name));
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
	char *why;

	hb_for_each(group, plan->spec->groups, plan->spec->n_groups) {
		why = hb_accepted_refusal(a, group, FORCE, false);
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
		    const struct hb_groups *running, bool taken)
{
	const struct hb_rec *group;
	int err;

	hb_for_each(spec, plan->spec->groups, plan->spec->n_groups) {
		group = hb_group_find(running, spec->name);
		if (taken)
			hb_accepted_take(a, spec);
		else if (group && hb_uint(group, HB_A_GROUP_UNSETTLED))
			hb_accepted_refuse(a, spec);
	}
	err = hb_accepted_write(a);
	if (err)
		hb_warn("%s: %s; without this record, the next start cannot tell whether the Nodes of a group have changed safely",
			HB_TEXT(a->last.path), strerror(err));
}
