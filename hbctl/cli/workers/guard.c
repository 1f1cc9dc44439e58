// SPDX-License-Identifier: GPL-2.0
/* A handler runs below a process of its own, its guard. The guard outlives a
 * crash of the command, and inherits the handler's orphans. So when the guard
 * of a failed handler has ended, nothing of that handler is left to overtake
 * the next one.
 */
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/prctl.h>

#include "base/protect.h"
#include "base/text.h"
#include "cli/workers/workers.h"
#include "state/child.h"

static void number_set(const char *name, __u64 number)
{
	char text[32] = "";

	if (number)
		snprintf(text, sizeof(text), "0x%016llx", number);
	setenv(name, text, 1);
}

static void environment_set(const struct workers *ws, const struct order *order)
{
	const struct worker_verdict *v = &order->verdict;

	setenv("HB_WORKER", order->name, 1);
	setenv("HB_STATE", worker_state_name(v->state), 1);
	setenv("HB_REASON", v->reason, 1);
	number_set("HB_INCARNATION", v->incarnation);
	setenv("HB_SERVICE", ws->settings.service ?: "", 1);
	number_set("HB_SERVICE_INCARNATION", v->program);
}

/* A policy that the operator gave to the command would be inherited. */
static void priority_drop(void)
{
	const struct sched_param none = { };
	int policy = sched_getscheduler(0);

	if (policy == SCHED_FIFO || policy == SCHED_RR)
		sched_setscheduler(0, SCHED_OTHER, &none);
}

static void shell_exec(const void *arg)
{
	const struct workers *ws = arg;

	prctl(PR_SET_PDEATHSIG, SIGKILL);
	sigprocmask(SIG_SETMASK, &ws->mask, NULL);
	hb_shell_exec(ws->settings.handler);
}

static const char *failure_text(const struct hb_outcome *outcome,
				__u64 timeout_ns, char *buf, size_t size)
{
	switch (outcome->ending) {
	case HB_ENDING_EXIT:
		return hb_fmt_printf(buf, size, "has failed with exit code %d",
				     outcome->number);
	case HB_ENDING_SIGNAL:
		return hb_fmt_printf(buf, size, "was killed by signal %d",
				     outcome->number);
	case HB_ENDING_TIMEOUT:
		return hb_fmt_printf(buf, size, "has not ended within %s",
				     HB_DURATION(timeout_ns));
	case HB_ENDING_INTERRUPTED:
		return "was interrupted";
	default:
		return hb_fmt_printf(buf, size, "cannot start: %s",
				     outcome->output);
	}
}

int guard_run(const struct workers *ws, const struct order *order, pid_t parent)
{
	__u64 timeout_ns = ws->settings.handler_timeout_ns;
	struct hb_outcome outcome = { HB_ENDING_UNSTARTED };
	struct hb_runner runner = { shell_exec, ws };
	sigset_t stops;
	int err;

	/* The reader of the log may have died with the command. */
	workers_signals(&stops);
	sigaddset(&stops, SIGPIPE);
	err = hb_runner_open(&runner, &stops);
	setsid();
	prctl(PR_SET_PDEATHSIG, SIGTERM);
	if (getppid() != parent)
		return EXIT_FAILURE;
	priority_drop();
	environment_set(ws, order);
	if (err)
		snprintf(outcome.output, HB_OUTPUT_MAX, "%s", strerror(err));
	else
		hb_runner_run(&runner, hb_deadline(timeout_ns), &outcome);
	if (hb_outcome_is_good(&outcome))
		return EXIT_SUCCESS;
	hb_warn("the handler for '%s %s' %s", order->name,
		worker_state_name(order->verdict.state),
		HB_FMT(failure_text, &outcome, timeout_ns));
	hb_runner_clear(&runner, 0);
	return EXIT_FAILURE;
}
