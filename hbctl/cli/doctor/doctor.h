/* SPDX-License-Identifier: GPL-2.0 */
/* The parts of hbctl doctor, and how they tell what they find */
#ifndef HB_CLI_DOCTOR_H
#define HB_CLI_DOCTOR_H

#include "cli/health/show.h"

/* An examination. Its symptoms are printed in the order of @found. */
struct hb_doctor {
	struct hb *hb;
	struct hb_symptoms found;
};

/* Both take the remedy, and then the format of what is wrong. */
#define hb_doctor_problem(doc, problem, ...) \
	hb_symptoms_add(&(doc)->found, HB_WARNING, problem, "", __VA_ARGS__)
#define hb_doctor_note(doc, problem, ...) \
	hb_symptoms_add(&(doc)->found, HB_REMARK, problem, "", __VA_ARGS__)

/* A remedy with a format, until the end of the caller's block */
#define HB_HOW(...) \
	hb_fmt_printf((char[HB_ADVICE_SIZE]) { }, HB_ADVICE_SIZE, __VA_ARGS__)

/* symptoms.c: what the other commands show too */
void hb_doctor_symptoms(struct hb_doctor *doc, const struct hb_health *health);
/* @health is NULL if the module has not answered. */
void hb_doctor_machine(struct hb_doctor *doc, const struct hb_health *health);
void hb_doctor_kernel(struct hb_doctor *doc);
void hb_doctor_realtime(struct hb_doctor *doc);
void hb_doctor_node(struct hb_doctor *doc, struct hb_health *health);
void hb_doctor_flaps(struct hb_doctor *doc, struct hb_health *health);
void hb_doctor_groups(struct hb_doctor *doc, const struct hb_groups *groups);
void hb_doctor_layouts(struct hb_doctor *doc, struct hb_health *health);
void hb_doctor_moves(struct hb_doctor *doc, struct hb_health *health);
void hb_doctor_nexthops(struct hb_doctor *doc);
void hb_doctor_devices(struct hb_doctor *doc, const struct hb_net *net,
		       const struct hb_list *peers);
void hb_doctor_failover(struct hb_doctor *doc, const struct hb_net *net,
			const struct hb_list *peers);
void hb_doctor_tables(struct hb_doctor *doc, const struct hb_health *health);

#endif
