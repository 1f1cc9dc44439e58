/* SPDX-License-Identifier: GPL-2.0 */
/* Patroni under a fence: set it up, and check each link of the chain */
#ifndef HB_CLI_PATRONI_H
#define HB_CLI_PATRONI_H

#include "base/systemctl.h"
#include "cli/health/patroni.h"
#include "cluster/cluster.h"

#define HB_PATRONI_RULES	"hb-patroni-rules.service"
#define HB_PATRONI_SETUP	"Run 'hbctl patroni setup'."

/* chain.c: whether the units and the machine fit the cluster file */
void hb_patroni_check_files(struct hb_conn *conn, struct hb_symptoms *found);
/* Whether a Patroni of this node has a fault that can lose commits */
void hb_patroni_check_versions(const struct hb_groups *groups,
			       struct hb_symptoms *found);

/* units.c. An int is an exit code, and the error has been printed. The first
 * tells whether an action of the file needs HB_PATRONI_RULES.
 */
bool hb_patroni_needs_rules(const struct hb_cluster *cluster);
/* Write the drop-ins, or return HB_EXIT_FOUND if they are different. */
int hb_patroni_drop_ins(struct hb_conn *conn, const struct hb_cluster *cluster,
			const struct hb_group_section *group, bool write);

#endif
