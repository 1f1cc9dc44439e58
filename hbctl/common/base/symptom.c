// SPDX-License-Identifier: GPL-2.0
/* Lists of symptoms, and their words */
#include <stdlib.h>
#include <string.h>

#include "base/symptom.h"

#define WORD(id, word, check)	word,
#define CHECK(id, word, check)	check,
#define CAUSE(id, word)		word,

const char *const hb_cause_words[] = { "", HB_CAUSES(CAUSE) };
const char *const hb_problem_words[] = { HB_PROBLEMS(WORD) };
const char *const hb_problem_checks[] = { HB_PROBLEMS(CHECK) };
const char *const hb_level_words[] = {
	"remark", "note", "warning", "critical",
};

struct hb_symptom *hb_symptoms_add(struct hb_symptoms *all, enum hb_level level,
				   enum hb_problem problem, const char *subject,
				   const char *how, const char *fmt, ...)
{
	struct hb_symptom symptom = {
		level, problem, .subject = (char *)subject, .how = (char *)how,
	}, *copy;
	va_list args;

	va_start(args, fmt);
	symptom.what = hb_vprinted(fmt, args);
	va_end(args);
	copy = hb_symptoms_copy(all, &symptom);
	free(symptom.what);
	return copy;
}

struct hb_symptom *hb_symptoms_copy(struct hb_symptoms *all,
				    const struct hb_symptom *symptom)
{
	struct hb_symptom *copy = hb_append(all->v, all->n);

	*copy = *symptom;
	copy->subject = hb_need(strdup(symptom->subject ?: ""));
	copy->what = hb_need(strdup(symptom->what));
	copy->how = hb_need(strdup(symptom->how ?: ""));
	copy->order = all->n;
	return copy;
}

enum hb_level hb_symptoms_level(const struct hb_symptoms *all)
{
	enum hb_level level = HB_NOTE;

	hb_for_each_symptom(symptom, all)
		if (symptom->level > level)
			level = symptom->level;
	return level;
}

const struct hb_symptom *hb_symptoms_find(const struct hb_symptoms *all,
					  enum hb_problem problem)
{
	hb_for_each_symptom(symptom, all)
		if (symptom->problem == problem)
			return symptom;
	return NULL;
}

void hb_symptoms_free(struct hb_symptoms *all)
{
	hb_for_each_symptom(symptom, all) {
		free(symptom->subject);
		free(symptom->what);
		free(symptom->how);
	}
	free(all->v);
	*all = (struct hb_symptoms){ };
}
