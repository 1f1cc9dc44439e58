// SPDX-License-Identifier: GPL-2.0
/* What 'hbctl monitor --exec' tells its command. A helper has the queues, so
 * the monitor waits for no command, and can end without dropping one.
 */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>
#include <sys/socket.h>

#include "cli/exec.h"
#include "print/fmt.h"

#define OF(name)	HB_A_EVENT_##name

/* An event has @attr, or else @of_service. */
static const struct {
	const char *name;
	unsigned int attr, of_service;
} variables[] = {
	[HB_VAR_EVENT] = { "HB_EVENT", OF(TYPE) },
	[HB_VAR_PEER] = { "HB_PEER", OF(PEER) },
	[HB_VAR_FROM] = { "HB_FROM", OF(FROM), OF(SERVICE_FROM) },
	[HB_VAR_STATE] = { "HB_STATE", OF(TO) },
	[HB_VAR_REASON] = { "HB_REASON", OF(REASON), OF(SERVICE_REASON) },
	[HB_VAR_SERVICE] = { "HB_SERVICE", OF(SERVICE) },
	[HB_VAR_SERVICE_STATE] = { "HB_SERVICE_STATE", OF(SERVICE_TO) },
	[HB_VAR_SERVICE_INCARNATION] = {
		"HB_SERVICE_INCARNATION", OF(SERVICE_INCARNATION)
	},
	[HB_VAR_SERVICE_PHASE] = { "HB_SERVICE_PHASE", OF(SERVICE_PHASE) },
	[HB_VAR_GROUP] = { "HB_GROUP", OF(GROUP) },
	[HB_VAR_LEASE] = { "HB_LEASE", OF(LEASE) },
	[HB_VAR_QUORUM] = { "HB_QUORUM", OF(QUORUM) },
	[HB_VAR_SEQ] = { "HB_SEQ", OF(SEQ) },
	[HB_VAR_INCARNATION] = { "HB_INCARNATION", OF(INCARNATION) },
	[HB_VAR_BLAME] = { "HB_BLAME", OF(BLAME) },
};

/* @output: the monitor's standard output, which the commands share */
struct start {
	struct hb *hb;
	int output;
};

void hb_call_export(const struct hb_call *call)
{
	for (unsigned int i = 0; i < HB_VARIABLES; i++)
		setenv(variables[i].name, call->v[i], 1);
}

/* Without the monitor's priority, load could fill the socket, and so stop the
 * monitor.
 */
static void helper_run(void *data, int sk)
{
	const struct start *start = data;

	dup2(start->output, STDOUT_FILENO);
	close(start->output);
	hb_subscriber_protect(start->hb);
	hb_close(start->hb->conn);
	hb_queues_run(sk, start->hb->opts.exec);
}

int hb_exec_open(struct hb_helper *queues, struct hb *hb)
{
	struct start start = { hb };
	int code;

	*queues = (struct hb_helper){
		"hbctl-exec", helper_run, -1, .outlives = true,
	};
	if (!hb->opts.exec)
		return 0;
	start.output = dup(STDOUT_FILENO);
	code = hb_helper_start(queues, &start);
	close(start.output);
	return code;
}

static int call_send(const struct hb_helper *queues, const struct hb_call *call)
{
	while (send(queues->sk, call, sizeof(*call), MSG_NOSIGNAL) < 0)
		if (errno != EINTR)
			return hb_helper_fail(queues);
	return 0;
}

int hb_exec_event(const struct hb_helper *queues, const struct hb_rec *event)
{
	struct hb_call call;

	if (queues->sk < 0)
		return 0;
	call = (struct hb_call){ };
	for (unsigned int i = 0; i < HB_VARIABLES; i++) {
		char *text = call.v[i];

		hb_fmt_attr(event, variables[i].attr, text, sizeof(*call.v));
		if (!*text && variables[i].of_service)
			hb_fmt_attr(event, variables[i].of_service, text,
				    sizeof(*call.v));
	}
	return call_send(queues, &call);
}

static void call_set(struct hb_call *call, enum hb_variable i, const char *text)
{
	snprintf(call->v[i], sizeof(*call->v), "%s", text);
}

int hb_exec_snapshot(const struct hb_helper *queues, const char *peer,
		     const char *state, const char *reason,
		     const char *incarnation)
{
	struct hb_call call = { .v[HB_VAR_EVENT] = "snapshot" };

	if (queues->sk < 0)
		return 0;
	call_set(&call, HB_VAR_PEER, peer);
	call_set(&call, HB_VAR_STATE, state);
	call_set(&call, HB_VAR_REASON, reason);
	call_set(&call, HB_VAR_INCARNATION, incarnation);
	return call_send(queues, &call);
}
