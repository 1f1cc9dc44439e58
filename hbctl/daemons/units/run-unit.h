/* SPDX-License-Identifier: GPL-2.0 */
/* What systemd knows about the unit of a group, and whether hb can run it */
#ifndef HB_UNITS_RUN_UNIT_H
#define HB_UNITS_RUN_UNIT_H

#include "daemons/units/run.h"

/* Ask systemd if the facts are stale, and no question is open. */
void run_unit_refresh(struct run *run);
/* Take no answer to an earlier question. */
void run_unit_doubt(struct run *run);
void run_unit_free(struct run *run);
/* Why this node cannot start the unit, or "" */
const char *run_unit_fault(const struct run *run);
/* Whether the rules may count on the fence, with the present lease */
bool run_unit_fits(struct run *run);
/* Queue a job for any unit. Its next properties show what has come of it. */
void run_job_add(struct run *run, const char *method, const char *unit);
/* A handler that logs a refusal by systemd */
int run_on_command(sd_bus_message *reply, void *data, sd_bus_error *error);

#endif
