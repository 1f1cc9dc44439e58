/* SPDX-License-Identifier: GPL-2.0 */
/* Warn when a command takes floating addresses from all nodes. */
#ifndef HB_CLI_LOSSES_H
#define HB_CLI_LOSSES_H

#include "base/symptom.h"
#include "cli/cmd.h"
#include "forecast/forecast.h"
#include "plan/result.h"

/* What a command does to this node */
enum hb_step {
	HB_STEP_STOP,		/* it loses all peers */
	HB_STEP_PEER,		/* it loses the named peer */
	HB_STEP_MAINTENANCE,
	HB_STEP_SERVICE,	/* the named service is no longer up */
};

/* Read all that the forecasts need. Returns an exit code. */
int hb_forecasts_read(struct hb *hb, const char *verb);
void hb_forecast_of(const struct hb *hb, const struct hb_rec *group,
		    struct hb_forecast *f);

/* Call this before hb_request(). The list is empty if nothing would be lost. */
struct hb_symptoms hb_losses_foresee(struct hb *hb, enum hb_step step,
				     const char *name);
/* Print the losses if the command has succeeded, and free them. Returns @code.
 */
int hb_losses_warn(struct hb_symptoms *losses, int code);

/* For a command whose effect cannot be foreseen. Call the first one before
 * hb_request(), with the peer that changes, or NULL for the node. The second
 * one waits for about a lease if the command has succeeded. Returns @code.
 */
struct hb_held hb_holders_note(struct hb *hb, const char *peer);
int hb_holders_check(struct hb *hb, struct hb_held *held, int code);

/* After a refusal, name the way out if most members are gone. Returns @code. */
int hb_lost_members_hint(struct hb *hb, int code);

#endif
