// SPDX-License-Identifier: GPL-2.0
/* hbctl group: what the members of each group say about each other. */
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "cli/health/groups.h"
#include "cli/line.h"
#include "cli/losses.h"
#include "plan/apply.h"
#include "print/fmt.h"
#include "state/runs.h"

static const struct hb_field group_line[] = {
	{ HB_A_GROUP_NAME, "group" },
	{ HB_A_GROUP_STATE, "state" },
	{ HB_A_GROUP_PRESENT, "present" },
	{ HB_A_GROUP_MEMBERS, "of" },
	{ HB_A_GROUP_QUORUM, "needed" },
	{ HB_A_GROUP_LEASE_TIME_US, "lease-time" },
	{ HB_A_GROUP_FENCE, "fence" },
	{ HB_A_GROUP_FENCE_TARGET, "" },
	{ HB_A_GROUP_FENCE_TIME_US, "within" },
	{ HB_A_GROUP_DRY_RUN, "dry-run" },
	{ HB_A_GROUP_LEASE_STATE, "lease" },
	{ }
};

/* For a group that has only addresses */
static const struct hb_field address_line[] = {
	{ HB_A_GROUP_NAME, "group" },
	{ HB_A_GROUP_STATE, "state" },
	{ HB_A_GROUP_PRESENT, "present" },
	{ HB_A_GROUP_MEMBERS, "of" },
	{ HB_A_GROUP_QUORUM, "needed" },
	{ HB_A_GROUP_LEASE_TIME_US, "lease-time" },
	{ }
};

/* Two members that may hold alone need no quorum. */
static const struct hb_field pair_line[] = {
	{ HB_A_GROUP_NAME, "group" },
	{ HB_A_GROUP_PRESENT, "present" },
	{ HB_A_GROUP_MEMBERS, "of" },
	{ HB_A_GROUP_LEASE_TIME_US, "lease-time" },
	{ HB_A_GROUP_ALLOW_SPLIT_BRAIN, "allow-split-brain" },
	{ }
};

static const struct hb_field *fields_of(const struct hb_out *out,
					const struct hb_rec *group)
{
	if (out->json || !group->tb[HB_A_GROUP_ADDRESS] ||
	    hb_uint(group, HB_A_GROUP_FENCE) != HB_FENCE_EVENT ||
	    hb_uint(group, HB_A_GROUP_LEASE_STATE) != HB_LEASE_STATE_NONE)
		return group_line;
	return hb_uint(group, HB_A_GROUP_ALLOW_SPLIT_BRAIN) ? pair_line :
							      address_line;
}

/* The verdict has said so if the member lacks the group. */
static void candidacy_print(const struct hb_forecast *f,
			    const struct hb_rec *member)
{
	enum hb_candidacy candidacy = hb_uint(member, HB_A_MEMBER_CANDIDACY);

	if (!member->tb[HB_A_MEMBER_CANDIDACY] ||
	    hb_uint(member, HB_A_MEMBER_DIFFERENCE) == HB_DIFFERENCE_NO_GROUP)
		return;
	if (candidacy == HB_CANDIDACY_CANDIDATE && f->holder != HB_NO_MEMBER &&
	    member != f->v[f->holder].rec &&
	    hb_forecast_successor(f) == HB_NO_MEMBER)
		printf("; would lack a quorum without %s",
		       HB_NAME_OF(f, f->holder));
	else
		printf("; %s", HB_CANDIDACY(f->group, member));
}

static void members_print(struct hb_out *out, const struct hb_list *members,
			  const struct hb_forecast *f)
{
	static const struct hb_field all[] = { { } };
	const struct hb_rec *group = f->group;
	size_t i, width = 0;

	for (i = 0; i < members->n; i++)
		width = MAX(width,
			    strlen(hb_str(members->v[i], HB_A_MEMBER_NAME)));
	hb_out_array(out, "member");
	for (i = 0; i < members->n; i++) {
		if (!hb_member_is_in(members->v[i],
				     hb_str(group, HB_A_GROUP_NAME)))
			continue;
		if (out->json) {
			hb_out_rec(out, NULL, members->v[i], all);
			continue;
		}
		printf("  %-*s  ", (int)width,
		       HB_ATTR(members->v[i], HB_A_MEMBER_NAME));
		if (hb_group_judges(group, members->v[i]))
			hb_verdict_print(stdout, f, members->v[i]);
		else
			printf("observer");
		candidacy_print(f, members->v[i]);
		putchar('\n');
	}
	hb_out_array_end(out);
}

/* Only the holder knows this. */
static void pause_print(const struct hb_rec *group)
{
	struct hb_run_note note = { };

	if (group->tb[HB_A_GROUP_RUN])
		note = hb_run_note_read(hb_str(group, HB_A_GROUP_RUN));
	if (note.pause_ns)
		printf("  it is %s, and has not worked for %s\n",
		       HB_TEXT(note.word),
		       HB_SECONDS(hb_clock_ns(CLOCK_MONOTONIC) -
				  note.pause_ns));
}

static void addresses_print(struct hb_out *out, const struct hb_forecast *f)
{
	__u64 drops = hb_uint(f->group, HB_A_GROUP_GATE_DROPS);
	int next = hb_forecast_successor(f);

	if (out->json && next != HB_NO_MEMBER)
		hb_out_str(out, "successor", NULL,
			   hb_str(f->v[next].rec, HB_A_MEMBER_NAME));
	if (out->json)
		return;
	hb_out_line_end(out);
	hb_holder_print(stdout, "  ", f);
	pause_print(f->group);
	if (drops)
		printf("  packets dropped here without the lease: %llu\n",
		       drops);
}

static void group_print(struct hb *hb, const struct hb_rec *group)
{
	const struct hb_list *members = &hb->groups.members;
	struct hb_out *out = &hb->out;
	struct hb_forecast f;

	hb_forecast_of(hb, group, &f);
	hb_out_obj(out, NULL);
	hb_out_attrs(out, group, fields_of(out, group));
	addresses_print(out, &f);
	members_print(out, members, &f);
	if (!out->json && hb_group_lacks_most(group, &hb->groups))
		puts("If the other members are off for good, see "
		     HB_LOST_MEMBERS ".");
	if (!out->json && hb_uint(group, HB_A_GROUP_CHANGING)) {
		hb_change_print(stdout, &f);
		putchar('\n');
	}
	hb_out_obj_end(out);
}

static void groups_print(struct hb *hb, const char *only)
{
	const char *name;

	hb->out.style = HB_STYLE_LINE;
	hb_out_array(&hb->out, NULL);
	hb_for_each(group, hb->groups.list.v, hb->groups.list.n) {
		name = hb_str(*group, HB_A_GROUP_NAME);
		if (only ? !strcmp(only, name) : *name != '@')
			group_print(hb, *group);
	}
	hb_out_array_end(&hb->out);
}

/* Other objects have the verb "show", but a group can have that name too. */
static bool begins_with_verb(const struct hb *hb, int argc, char **argv)
{
	return argc && !strcasecmp(hb_habit_verb(argv[0]), "show") &&
	       (argc > 1 || !hb_group_find(&hb->groups, argv[0]));
}

/* Only the forecast for addresses needs the node and the members' peers. */
static int groups_read(struct hb *hb)
{
	int code = hb_read(hb, HB_GROUPS, "group", NULL);

	hb_for_each(group, hb->groups.list.v, code ? 0 : hb->groups.list.n)
		if (hb_group_elects(*group))
			return hb_read(hb, HB_NODE, "group", NULL) ?:
			       hb_read_members(hb, "group");
	return code;
}

/* Without further words, these verbs are the name of a group. */
static int words_refuse(char **argv)
{
	const char *verb = hb_habit_verb(argv[0]);

	if (!strcasecmp(verb, "move"))
		return hb_fail(HB_EXIT_USAGE,
			       "there is no command 'group move'; run 'hbctl move GROUP [NODE]'");
	if (!strcasecmp(verb, "add") || !strcasecmp(verb, "set") ||
	    !strcasecmp(verb, "del"))
		return hb_fail(HB_EXIT_USAGE,
			       "groups come from the cluster file; edit [Group NAME] in /etc/hb/hb.conf, and run 'hbctl apply'");
	return hb_extra_word(argv[1]);
}

/* [show] [GROUP] */
int hb_group(struct hb *hb, int argc, char **argv)
{
	int code, verb;

	if (argc > 1 && !begins_with_verb(hb, argc, argv))
		return words_refuse(argv);
	if (argc > 2)
		return hb_extra_word(argv[2]);
	code = groups_read(hb);
	verb = begins_with_verb(hb, argc, argv);
	if (!code && (argc == verb || !hb_group_find(&hb->groups, argv[verb])))
		hb_plan_warn_off(&hb->groups);
	if (!code && argc > verb && !hb_group_need(&hb->groups, argv[verb]))
		code = HB_EXIT_NOSUCH;
	if (!code)
		groups_print(hb, argc > verb ? argv[verb] : NULL);
	return code;
}
