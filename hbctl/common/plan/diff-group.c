// SPDX-License-Identifier: GPL-2.0
/* Print what changes in a group, in the words of "hbctl group". */
#include "plan/plan.h"
#include "print/fmt.h"

void hb_diff_text(const char *label, const char *from, const char *to)
{
	if (strcmp(from, to) != 0)
		printf(" %s %s -> %s", label, *from ? HB_TEXT(from) : "none",
		       *to ? HB_TEXT(to) : "none");
}

void hb_diff_uint(const struct hb_attr *attr, __u64 from, __u64 to)
{
	bool optional = attr->kind == HB_KIND_US;

	hb_diff_text(HB_FMT(hb_fmt_label, attr),
		     from || !optional ? HB_FMT(hb_fmt_uint, attr, from) : "",
		     to || !optional ? HB_FMT(hb_fmt_uint, attr, to) : "");
}

/* @kind: HB_OF_ADDRESSES, or 0 for the other settings */
static void settings_print(const struct hb_rec *group,
			   const struct hb_group_spec *spec, unsigned int kind)
{
	const struct hb_attr *attr;
	const char *text;

	hb_for_each_group_setting(s) {
		if ((s->flags & HB_OF_ADDRESSES) != kind)
			continue;
		attr = &group->set->attrs[s->attr];
		text = hb_group_text(spec->floats, s);
		if (text)
			hb_diff_text(attr->name, hb_str(group, s->attr), text);
		else
			hb_diff_uint(attr, hb_uint(group, s->attr),
				     spec->val[s->attr]);
	}
}

static bool has_member(const struct hb_group_spec *spec, const char *name)
{
	for (size_t i = 0; i < spec->n; i++)
		if (!strcmp(spec->member[i]->name, name))
			return true;
	return false;
}

static void members_print(const struct hb_list *members,
			  const struct hb_group_spec *spec)
{
	const struct hb_rec *from;

	for (size_t i = 0; i < spec->n; i++) {
		from = hb_member_find(members, spec->name,
				      spec->member[i]->name);
		if (!from)
			printf(" +member %s", spec->member[i]->name);
		else if (strcmp(hb_str(from, HB_A_MEMBER_TOKEN),
				hb_group_token(spec, i)) != 0)
			printf(" machine of %s", spec->member[i]->name);
	}
	hb_for_each(old, members->v, members->n)
		if (hb_member_is_in(*old, spec->name) &&
		    !has_member(spec, hb_str(*old, HB_A_MEMBER_NAME)))
			printf(" -member %s", HB_ATTR(*old, HB_A_MEMBER_NAME));
}

static void ranks_print(const struct hb_list *members,
			const struct hb_group_spec *spec)
{
	const struct hb_node_list *holders = &spec->floats->holders;
	const struct hb_rec *from;
	bool differs = false;

	for (size_t i = 0; i < spec->n; i++) {
		from = hb_member_find(members, spec->name,
				      spec->member[i]->name);
		if (from || holders->text)
			differs |= hb_group_rank(spec, i) !=
				   (from ? hb_uint(from, HB_A_MEMBER_RANK) : 0);
	}
	if (!differs)
		return;
	fputs(holders->text ? " holders ->" : " holders -> all", stdout);
	for (size_t i = 0; i < holders->n; i++)
		printf("%c%s", i ? ',' : ' ', holders->v[i]);
}

static bool wants_address(const struct hb_floating_addrs *all,
			  const struct hb_addr *addr)
{
	hb_for_each(each, all->v, all->n)
		if (hb_floating_same(each, addr))
			return true;
	return false;
}

static void addresses_print(const struct hb_rec *group,
			    const struct hb_floating_addrs *all)
{
	struct hb_addr old;

	hb_for_each(each, all->v, all->n)
		if (hb_plan_address_is_new(group, each))
			printf(" +address %s", HB_FLOATING(each));
	hb_for_each_nested(rec, group, HB_A_GROUP_ADDRESS) {
		old = hb_floating_of(rec);
		if (!wants_address(all, &old))
			printf(" -address %s", HB_FLOATING(&old));
	}
}

void hb_diff_group(const struct hb_groups *now,
		   const struct hb_group_spec *spec)
{
	const struct hb_rec *group = hb_group_find(now, spec->name);
	const struct hb_group_section *floats = spec->floats;

	printf("~ group %s", spec->name);
	members_print(&now->members, spec);
	settings_print(group, spec, 0);
	hb_diff_text("fence-target", hb_str(group, HB_A_GROUP_FENCE_TARGET),
		     spec->target);
	addresses_print(group, floats ? &floats->addresses :
					&(struct hb_floating_addrs){ });
	if (floats) {
		ranks_print(&now->members, spec);
		settings_print(group, spec, HB_OF_ADDRESSES);
	}
	putchar('\n');
}
