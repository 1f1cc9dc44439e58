// SPDX-License-Identifier: GPL-2.0
/* The symptoms of health/, as findings of doctor */
#include <string.h>
#include <unistd.h>

#include "cli/doctor/doctor.h"
#include "cluster/cluster.h"

/* doctor has printed the advice, which says more than the state. */
static bool has_advice(const struct hb_exam *exam, const struct hb_rec *peer)
{
	const struct hb_advice *advice;

	hb_for_each(advice, exam->v, exam->n)
		if (advice->peer == peer && advice->grade != HB_GRADE_NOTE)
			return true;
	return false;
}

/* Without a file, doctor has begun with the missing configuration. */
static bool is_news(const struct hb_symptom *symptom)
{
	return symptom->problem != HB_PROBLEM_NETWORK &&
	       (symptom->problem != HB_PROBLEM_UNCONFIGURED ||
		!access(HB_CLUSTER_FILE, F_OK));
}

static bool is_question(const char *text)
{
	return *text && text[strlen(text) - 1] == '?';
}

void hb_doctor_symptoms(struct hb_doctor *doc, const struct hb_health *health)
{
	const struct hb_symptom *symptom;

	hb_for_each(symptom, health->v, health->n) {
		if (!is_news(symptom) ||
		    (symptom->peer &&
		     (symptom->level < HB_WARNING ||
		      has_advice(&health->exam, symptom->peer))))
			continue;
		hb_problem(doc, symptom->level < HB_WARNING ? NULL :
			   hb_problem_checks[symptom->problem], "%s%s",
			   symptom->what,
			   is_question(symptom->what) ? "" : ".");
		hb_remedy(doc, "%s", symptom->how);
	}
}
