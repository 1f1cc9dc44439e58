/* SPDX-License-Identifier: GPL-2.0 */
/* The commands of 'hbctl monitor --exec' */
#ifndef HB_CLI_EXEC_H
#define HB_CLI_EXEC_H

#include "base/helper.h"
#include "cli/cmd.h"

/* The variables of a command; exec.c has their names. */
enum hb_variable {
	HB_VAR_EVENT, HB_VAR_PEER, HB_VAR_FROM, HB_VAR_STATE, HB_VAR_REASON,
	HB_VAR_SERVICE, HB_VAR_SERVICE_STATE, HB_VAR_SERVICE_INCARNATION,
	HB_VAR_SERVICE_PHASE, HB_VAR_GROUP, HB_VAR_LEASE, HB_VAR_QUORUM,
	HB_VAR_SEQ, HB_VAR_INCARNATION, HB_VAR_BLAME, HB_VARIABLES
};

/* One run of the command */
struct hb_call {
	char v[HB_VARIABLES][HB_NAME_MAX + 1];
};

/* These return an exit code, and do nothing without --exec. */
int hb_exec_open(struct hb_helper *queues, struct hb *hb);
int hb_exec_event(const struct hb_helper *queues, const struct hb_rec *event);
int hb_exec_snapshot(const struct hb_helper *queues, const char *peer,
		     const char *state, const char *reason,
		     const char *incarnation);

/* queues.c: run the @command for each call that arrives at @sk, until the other
 * side has ended and nothing waits.
 */
void hb_queues_run(int sk, const char *command);
/* exec.c: in the process of a command */
void hb_call_export(const struct hb_call *call);

#endif
