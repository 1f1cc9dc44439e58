/* SPDX-License-Identifier: GPL-2.0 */
/* What the kernel would answer about a group, and the forecast from that */
#ifndef HB_TESTS_ANSWERS_H
#define HB_TESTS_ANSWERS_H

#include "forecast/forecast.h"

#include "cluster.h"

#define BIT(node)	(1U << (node))
#define GROUP		"web"

/* Each name begins with an earlier one, or differs from it only in its case. */
extern const char *const names[NODES];

/* The records last until answers_free(). */
extern struct answers {
	struct hb_rec *group;
	struct hb_groups groups;
	struct hb_list peers;
} answers;

void answers_free(void);
/* These begin a record. The group comes first, and frees all earlier records. */
struct hb_rec *group_add(void);
struct hb_rec *member_add(const char *group, const char *name);
struct hb_rec *peer_add(const char *name);
void set(struct hb_rec *rec, unsigned int attr, unsigned long long value);
void set_name(struct hb_rec *rec, unsigned int attr, const char *name);

/* The forecast on a node of the simulated group */
void forecast_read(struct hb_forecast *f, int node);

#endif
