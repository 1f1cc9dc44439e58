// SPDX-License-Identifier: GPL-2.0
/* The symptoms of health/, as findings of doctor */
#include <unistd.h>

#include "cli/doctor/doctor.h"
#include "cluster/cluster.h"

/* doctor has printed the advice, which says more than the state. */
static bool has_advice(const struct hb_exam *exam, const struct hb_rec *peer)
{
	hb_for_each_symptom(advice, &exam->found)
		if (advice->peer == peer && advice->level != HB_REMARK)
			return true;
	return false;
}

/* Without a file, doctor has begun with the missing configuration. */
static bool is_unsaid(const struct hb_symptom *symptom)
{
	return symptom->problem != HB_PROBLEM_NETWORK &&
	       (symptom->problem != HB_PROBLEM_UNCONFIGURED ||
		!access(HB_CLUSTER_FILE, F_OK));
}

void hb_doctor_symptoms(struct hb_doctor *doc, const struct hb_health *health)
{
	hb_for_each_symptom(symptom, &health->found) {
		if (!is_unsaid(symptom) ||
		    (symptom->peer &&
		     (symptom->level < HB_WARNING ||
		      has_advice(&health->exam, symptom->peer))))
			continue;
		hb_symptoms_copy(&doc->found, symptom);
	}
}
