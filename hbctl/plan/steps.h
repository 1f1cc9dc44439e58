/* SPDX-License-Identifier: GPL-2.0 */
/* Let the members of a group take only safe steps, also across a start. */
#ifndef HB_PLAN_STEPS_H
#define HB_PLAN_STEPS_H

#include "cluster/accepted.h"
#include "plan/plan.h"

/* Read the record. For the groups that the kernel has, its lists are newer. */
void hb_steps_recall(struct hb_accepted *a, const struct hb_plan *plan);

/* Take the groups whose step is too large out of @spec, and warn of them. Those
 * of @running stay. Returns whether there was such a group.
 */
bool hb_steps_keep_off(struct hb_accepted *a, struct hb_node_spec *spec,
		       const struct hb_groups *running);
/* Refuse a step that is too large. Returns an exit code. */
int hb_steps_check(struct hb_accepted *a, const struct hb_plan *plan);

/* A group that a start keeps off. @runs: the kernel still has its last list. */
struct hb_group_off {
	char name[HB_NAME_MAX + 1];
	char why[4 * HB_FMT_SIZE];
	bool runs;
};

/* Prefers a group that is off already. Without any, @off keeps its zeros. */
void hb_steps_find_off(struct hb_accepted *a, const struct hb_plan *plan,
		       struct hb_group_off *off);

/* Store the record, with the lists of @plan if the kernel has @taken them. A
 * failure is a warning.
 */
void hb_steps_store(struct hb_accepted *a, const struct hb_plan *plan,
		    bool taken);

#endif
