/* SPDX-License-Identifier: GPL-2.0 */
/* The health of this node, for the commands that show it */
#ifndef HB_CLI_HEALTH_H
#define HB_CLI_HEALTH_H

#include "base/array.h"
#include "cli/cmd.h"
#include "cli/health/health.h"

/* Read the rest after the peers, and examine the first @some peers, or the
 * whole node for 0. Returns an exit code. Without an error, call
 * hb_health_free().
 */
int hb_health_read(struct hb *hb, const char *verb, unsigned int flags,
		   size_t some, struct hb_health *health);
/* Fails if the kernel has not told all that was asked for @health. */
int hb_health_result(const struct hb_health *health, const char *verb);

typedef bool hb_symptom_test(const struct hb_symptom *symptom);
typedef void hb_symptom_fn(void *arg, const char *what,
			   const struct hb_symptom *symptom);

/* Whether neither the table of peers nor the advice below it says the same */
hb_symptom_test hb_symptom_is_extra;
/* Call @print for the symptoms that pass @test. After ten of one kind, @what
 * only counts the rest.
 */
void hb_symptoms_print(const struct hb_health *health, hb_symptom_test *test,
		       hb_symptom_fn *print, void *arg);
/* What ends @text as a sentence */
const char *hb_full_stop(const char *text);
/* Each symptom as a sentence, with its remedy below it */
void hb_remedies_print(const struct hb_symptoms *all);
void hb_health_json(struct hb_out *out, const char *key,
		    const struct hb_health *health);

/* peer-show.c: a sentence for each problem of the network */
void hb_advice_print(struct hb *hb, const struct hb_exam *exam, bool hint);

#endif
