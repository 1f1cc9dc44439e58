// SPDX-License-Identifier: GPL-2.0
/* hbctl apply */
#include <string.h>

#include "cli/losses.h"
#include "plan/apply.h"
#include "plan/review.h"

static int file_check(struct hb *hb, const char *file, bool syntax)
{
	struct hb_symptoms found;
	int code = hb_plan_check(file, syntax ? HB_REVIEW_SYNTAX :
						HB_REVIEW_KEYS, &found);

	if (!code && !syntax)
		hb_plan_warn_refusals(hb->conn, file, &found);
	hb_symptoms_free(&found);
	return code;
}

int hb_apply(struct hb *hb, int argc, char **argv)
{
	const char *file = argc ? argv[0] : HB_CLUSTER_FILE;
	bool diff = hb->opts.given & HB_OPT_DIFF;
	bool syntax = hb->opts.given & HB_OPT_SYNTAX;
	unsigned int flags = HB_APPLY_DAEMONS;

	flags |= diff ? HB_APPLY_DIFF : HB_APPLY_RECALL | HB_APPLY_LOOK;
	if (hb->opts.given & HB_OPT_ASSERT_HOLDER)
		flags |= HB_APPLY_ASSERT;
	if (!strcmp(file, HB_CLUSTER_FILE))
		flags |= HB_APPLY_UNITS;
	if (hb->opts.given & HB_OPT_FORCE)
		flags |= HB_APPLY_FORCE;
	if (!(hb->opts.given & (HB_OPT_CHECK | HB_OPT_SYNTAX)))
		return hb_lost_members_hint(hb, hb_plan_apply(hb->conn, file,
							      NULL, flags));
	if (diff)
		return hb_fail(HB_EXIT_USAGE, "say either %s or --diff",
			       syntax ? "--syntax" : "--check");
	return file_check(hb, file, syntax);
}
