/* SPDX-License-Identifier: GPL-2.0 */
/* The parts of hbctl doctor, and how they tell what they find */
#ifndef HB_CLI_DOCTOR_H
#define HB_CLI_DOCTOR_H

#include "cli/health.h"

/**
 * struct hb_doctor - an examination
 * @hb: the session
 * @n: number of problems so far
 * @check: name of the finding that waits for its remedy, or NULL for a note
 * @cause: the word of its advice, or NULL
 * @problem: what is wrong
 */
struct hb_doctor {
	struct hb *hb;
	unsigned int n;
	const char *check;
	const char *cause;
	char problem[4 * HB_ADVICE_SIZE];
};

/* finding.c: begin a finding, and print it with what to do. Without a @check it
 * is a note: information, and no problem.
 */
void __printf(3, 4) hb_problem(struct hb_doctor *doc, const char *check,
			       const char *fmt, ...);
void __printf(2, 3) hb_remedy(struct hb_doctor *doc, const char *fmt, ...);

/* symptoms.c: what the other commands show too */
void hb_doctor_symptoms(struct hb_doctor *doc, const struct hb_health *health);
/* @health is NULL if the module has not answered. */
void hb_doctor_machine(struct hb_doctor *doc, const struct hb_health *health);
void hb_doctor_node(struct hb_doctor *doc, struct hb_health *health);
void hb_doctor_flaps(struct hb_doctor *doc, const struct hb_list *peers);
void hb_doctor_groups(struct hb_doctor *doc, const struct hb_groups *groups);
void hb_doctor_nexthops(struct hb_doctor *doc);
void hb_doctor_devices(struct hb_doctor *doc, const struct hb_net *net,
		       const struct hb_list *peers);
void hb_doctor_failover(struct hb_doctor *doc, const struct hb_net *net,
			const struct hb_list *peers);
void hb_doctor_tables(struct hb_doctor *doc, const struct hb_health *health);

#endif
