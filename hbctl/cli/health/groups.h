/* SPDX-License-Identifier: GPL-2.0 */
/* What a group and its members say, in words */
#ifndef HB_HEALTH_GROUPS_H
#define HB_HEALTH_GROUPS_H

#include <stdio.h>

#include "base/symptom.h"
#include "forecast/forecast.h"

/* Whether the votes of a group only elect the holder of its addresses */
bool hb_group_only_floats(const struct hb_forecast *f);
/* As in "down, confirmed by 4 of 5", for a member of the group @f */
void hb_verdict_print(FILE *fp, const struct hb_forecast *f,
		      const struct hb_rec *member);
/* For a group that is changing: who has to act, or that a recall goes on */
void hb_change_print(FILE *fp, const struct hb_forecast *f);
/* fences.c: whether any member holds a lease */
bool hb_group_has_lease(const struct hb_forecast *f);
/* Add a symptom for each two groups that fence the same processes */
void hb_shared_fences_check(const struct hb_groups *groups,
			    struct hb_symptoms *found);
/* floating.c: a line for each floating address of a group, with its holder */
void hb_holder_print(FILE *fp, const char *indent, const struct hb_forecast *f);

#endif
