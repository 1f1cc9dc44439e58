/* SPDX-License-Identifier: GPL-2.0 */
/* hbctl ok-to-stop --claim: take the right to stop. */
#ifndef HB_CLI_CLAIM_H
#define HB_CLI_CLAIM_H

#include "base/symptom.h"
#include "cli/cmd.h"

/* Long enough for a shutdown to reach hb, and shorter than ReturnWithin */
#define HB_CLAIM_US	300000000

/* Reads @hb anew, and replaces @losses by what a stop of this node would cost.
 * Returns an exit code.
 */
typedef int hb_losses_fn(struct hb *hb, struct hb_symptoms *losses);

/* Call this when @find has just found nothing. The claim stands if @losses is
 * still empty afterwards, and the exit code is 0.
 */
int hb_claim(struct hb *hb, hb_losses_fn *find, struct hb_symptoms *losses);
/* Let the claim last for @us from now on. 0 ends it. */
int hb_claim_set(struct hb *hb, __u64 us);
/* Wait, and return false after a signal that asks hbctl to end. A signal that
 * is blocked stays pending, so that the caller can first take its claim back.
 */
bool hb_claim_pause(__u64 ns);

#endif
