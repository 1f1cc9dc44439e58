// SPDX-License-Identifier: GPL-2.0
/* What the members of a group say about each other, in words */
#include "base/parse.h"
#include "cli/health/groups.h"
#include "print/fmt.h"

static void attr_print(FILE *fp, const char *before, const struct hb_rec *rec,
		       unsigned int attr)
{
	const char *text = HB_ATTR(rec, attr);

	if (*text)
		fprintf(fp, "%s%s", before, text);
}

static void witnesses_print(FILE *fp, const struct hb_rec *member)
{
	__u64 left = hb_uint(member, HB_A_MEMBER_HEARD_BY);
	const struct hb_rec *witness = NULL;
	const char *before = "down for me, up for ";

	while ((witness = hb_nested(member, HB_A_MEMBER_WITNESS, witness))) {
		attr_print(fp, before, witness, HB_A_WITNESS_NAME);
		before = --left == 1 ? " and " : ", ";
	}
	if (left)
		fprintf(fp, " and %llu more", left);
}

bool hb_group_only_floats(const struct hb_forecast *f)
{
	return hb_group_elects(f->group) && !hb_group_needs_votes(f) &&
	       !hb_uint(f->group, HB_A_GROUP_FOLLOW_LEADER);
}

/* The vote for a holder outlasts most differences, unlike that for a lease. */
static bool keeps_its_vote(const struct hb_forecast *f,
			   const struct hb_rec *member)
{
	int i = hb_forecast_find(f, hb_str(member, HB_A_MEMBER_NAME));

	return i != HB_NO_MEMBER && hb_group_only_floats(f) &&
	       (f->v[i].backs || f->v[i].waits);
}

static void difference_print(FILE *fp, const struct hb_forecast *f,
			     const struct hb_rec *member)
{
	static const char *const settings[] = {
		[HB_DIFFERENCE_MEMBERS] = "Nodes",
		[HB_DIFFERENCE_QUORUM] = "Quorum",
		[HB_DIFFERENCE_FENCE] = "Fence",
		[HB_DIFFERENCE_DRY_RUN] = "DryRun",
		[HB_DIFFERENCE_LEASE_TIME] = "LeaseTime",
		[HB_DIFFERENCE_FENCE_TIME] = "FenceTime",
	};
	__u64 what = hb_uint(member, HB_A_MEMBER_DIFFERENCE);
	const char *effect = keeps_its_vote(f, member) ? "but" : "no vote:";

	if (what == HB_DIFFERENCE_NEVER_HEARD)
		fprintf(fp, ", never heard");
	else if (what == HB_DIFFERENCE_NO_GROUP)
		fprintf(fp, ", %s it has another hb.conf", effect);
	else if (what == HB_DIFFERENCE_MEMBERS && member->tb[HB_A_MEMBER_TOKEN])
		fprintf(fp, ", %s Nodes or Machine differs there", effect);
	else if (what)
		fprintf(fp, ", %s %s differs there", effect,
			what < ARRAY_SIZE(settings) ? settings[what] :
						      "a setting");
}

void hb_verdict_print(FILE *fp, const struct hb_forecast *f,
		      const struct hb_rec *member)
{
	enum hb_member_state state = hb_uint(member, HB_A_MEMBER_STATE);
	__u64 votes = hb_uint(member, HB_A_MEMBER_VOTES);
	__u64 n = hb_uint(member, HB_A_MEMBER_MEMBERS);

	if (state == HB_MEMBER_STATE_DISPUTED)
		witnesses_print(fp, member);
	else if (state == HB_MEMBER_STATE_SILENT && votes == 1)
		fputs("missed only by this node, which is not a quorum", fp);
	else if (state == HB_MEMBER_STATE_SILENT)
		fprintf(fp, "missed by %llu of %llu, which is not a quorum",
			votes, n);
	else if (state >= HB_MEMBER_STATE_CONFIRMED)
		fprintf(fp, "down, confirmed by %llu of %llu", votes, n);
	else
		attr_print(fp, "", member, HB_A_MEMBER_STATE);
	if (state == HB_MEMBER_STATE_UP && votes)
		fprintf(fp, ", but down for %llu of %llu", votes, n);
	if (state == HB_MEMBER_STATE_TAKEOVER) {
		fprintf(fp, ", safe to take over");
		attr_print(fp, " lease ", member, HB_A_MEMBER_ENDED_LEASE);
	}
	attr_print(fp, ", holds lease ", member, HB_A_MEMBER_LEASE);
	if (hb_uint(member, HB_A_MEMBER_LEADS))
		attr_print(fp, ", has the lease for ", f->group,
			   HB_A_GROUP_RUN);
	difference_print(fp, f, member);
	if (hb_uint(member, HB_A_MEMBER_ROLLED_BACK))
		fprintf(fp,
			", no vote: its clock has gone back, as after a rollback to a snapshot");
}

static bool differs(const struct hb_rec *member)
{
	__u64 what = hb_uint(member, HB_A_MEMBER_DIFFERENCE);

	return what && what != HB_DIFFERENCE_NEVER_HEARD &&
	       hb_uint(member, HB_A_MEMBER_STATE) == HB_MEMBER_STATE_UP;
}

/* hb-witness takes a new file only by a restart. */
static void restart_warn(FILE *fp, const struct hb_forecast *f)
{
	for (int i = 0; i < f->n; i++) {
		if (!differs(f->v[i].rec) || f->v[i].can_hold ||
		    !hb_forecast_needs(f, i))
			continue;
		fprintf(fp,
			", but do not restart %s now, because the holder needs its vote",
			HB_NAME_OF(f, i));
		return;
	}
}

/* No member knows whose file is the newer one. */
void hb_change_print(FILE *fp, const struct hb_forecast *f)
{
	unsigned int n = 0;

	attr_print(fp, "group ", f->group, HB_A_GROUP_NAME);
	fprintf(fp, " is changing");
	for (int i = 0; i < f->n; i++)
		if (differs(f->v[i].rec) && ++n <= 10)
			attr_print(fp, n > 1 ? ", " :
				   ": copy the file and apply it on ",
				   f->v[i].rec, HB_A_MEMBER_NAME);
	fputs(n ? ", or here if this node has the old file" :
		  ": a member has recalled the lease", fp);
	if (hb_group_floats(f->group))
		restart_warn(fp, f);
}
