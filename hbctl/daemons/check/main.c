// SPDX-License-Identifier: GPL-2.0
/* hb-check: run the Check of one service, and tell the kernel its results.
 *
 * The kernel keeps the state and its deadline, so the end of this process moves
 * nothing. Unlike the other daemons, it takes no priority, because its tests
 * would inherit it. The name of the service is in a variable, where "pgrep -f"
 * does not look.
 */
#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/text.h"
#include "base/typed.h"
#include "cluster/command.h"
#include "daemons/check/rules.h"
#include "daemons/check/user.h"
#include "state/checks.h"
#include "state/child.h"
#include "state/runs.h"
#include "state/services.h"

/* @last: the result that the journal has; at first, a success is no news
 * @program: the run that @streak belongs to, or 0 while no program runs
 */
struct checker {
	const char *name;
	struct hb_conn *conn;
	struct hb_check check;
	char **words;
	struct user user;
	struct hb_runner runner;
	struct streak streak;
	struct hb_outcome last;
	__u64 program;
};

static __u64 timeout_ns(const struct checker *c)
{
	return c->check.timeout_us * NS_PER_US;
}

static void result_log(const struct checker *c, struct hb_outcome *result)
{
	char text[4 * HB_OUTPUT_MAX + 8];
	const char *said = hb_fmt_text(hb_typed_trim(result->output), text,
				       sizeof(text));
	const char *colon = *said ? ": " : "";

	if (hb_outcome_is_good(result))
		hb_warn("the test of %s passes again", c->name);
	else if (result->ending == HB_ENDING_EXIT)
		hb_warn("the test of %s exits with %d%s%s", c->name,
			result->number, colon, said);
	else if (result->ending == HB_ENDING_SIGNAL)
		hb_warn("the test of %s is killed by signal %d%s%s", c->name,
			result->number, colon, said);
	else if (result->ending == HB_ENDING_TIMEOUT)
		hb_warn("the test of %s times out after %s%s%s", c->name,
			HB_DURATION(timeout_ns(c)), colon, said);
	else if (result->ending == HB_ENDING_STUCK)
		hb_warn("the test of %s cannot start, because a killed process of the last one has not ended",
			c->name);
	else
		hb_warn("the test of %s cannot start: %s", c->name, said);
}

static enum hb_service_reason reason_of(const struct hb_outcome *result)
{
	switch (result->ending) {
	case HB_ENDING_SIGNAL:
		return HB_SERVICE_REASON_KILLED;
	case HB_ENDING_TIMEOUT:
	case HB_ENDING_STUCK:
		return HB_SERVICE_REASON_SILENT;
	default:
		return HB_SERVICE_REASON_ERROR;
	}
}

/* Returns 0 or a negative errno. */
static int verdict_send(const struct checker *c, enum verdict verdict)
{
	if (verdict == VERDICT_NONE)
		return 0;
	hb_request(c->conn, HB_CMD_SERVICE_SET);
	hb_put_str(c->conn, HB_A_SERVICE_NAME, c->name);
	hb_put_flag(c->conn, HB_A_SERVICE_RENEW);
	if (verdict == VERDICT_UP)
		hb_put_uint(c->conn, HB_A_SERVICE_STATE, HB_SERVICE_STATE_UP);
	if (verdict == VERDICT_FAILED) {
		hb_put_uint(c->conn, HB_A_SERVICE_STATE,
			    HB_SERVICE_STATE_FAILED);
		hb_put_uint(c->conn, HB_A_SERVICE_REASON, reason_of(&c->last));
	}
	return hb_send(c->conn, NULL);
}

/* systemd lets its services ignore SIGPIPE, which breaks pipes in scripts. */
static void test_exec(const void *arg)
{
	const struct checker *c = arg;
	sigset_t none;

	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	signal(SIGPIPE, SIG_DFL);
	sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ });
	if (user_become(&c->user))
		hb_child_fail(c->user.name);
	execvp(*c->words, c->words);
	hb_child_fail(*c->words);
}

static void test_rest(const struct checker *c, __u64 until_ns)
{
	hb_runner_clear(&c->runner, until_ns);
	while (hb_time_left(until_ns))
		poll(NULL, 0, hb_time_left(until_ns));
}

static enum verdict test_take(struct checker *c)
{
	const struct hb_check *check = &c->check;
	struct hb_outcome result = { HB_ENDING_UNSTARTED };
	__u64 until_ns = hb_deadline(timeout_ns(c));

	if (user_find(&c->user))
		hb_runner_run(&c->runner, until_ns, &result);
	else
		snprintf(result.output, sizeof(result.output),
			 "%s: this machine has no such user", c->user.name);
	if (result.ending != c->last.ending || result.number != c->last.number)
		result_log(c, &result);
	c->last = result;
	return rules_count(&c->streak, hb_outcome_is_good(&result),
			   check->failures,
			   hb_check_deadline_us(check->interval_us,
						check->timeout_us,
						check->failures),
			   hb_clock_ns(CLOCK_MONOTONIC) / NS_PER_US);
}

/* A request would load the module again. */
static bool has_module(void)
{
	return !access("/sys/module/hb", F_OK);
}

/* A number for the run of the service's Unit, or 0 while that unit is known not
 * to run. Without a Unit, the number never changes.
 */
static __u64 program_read(const struct checker *c)
{
	const struct hb_rec *service = NULL;
	struct hb_list all = { };
	__u64 number = 1, state;

	if (has_module() && !hb_services_get_of(c->conn, HB_OWN_NODE, 1, &all))
		service = hb_checked_service(&all, c->name);
	if (service && service->tb[HB_A_SERVICE_UNIT]) {
		state = hb_uint(service, HB_A_SERVICE_STATE);
		number = hb_uint(service, HB_A_SERVICE_INCARNATION) ?: 1;
		if (state == HB_SERVICE_STATE_STOPPED ||
		    state == HB_SERVICE_STATE_EXITED)
			number = 0;
	}
	hb_list_free(&all);
	return number;
}

/* Whether the same program has run since the last call. The unit of Run is
 * known by its start.
 */
static bool program_stays(struct checker *c)
{
	__u64 was = c->program;

	c->program = c->check.unit ? hb_run_note_read(c->check.unit).active_ns :
				     program_read(c);
	if (c->program != was)
		c->streak = (struct streak){ };
	return was && c->program == was;
}

/* A test counts only if one run of the program has lasted through all of it. */
static enum verdict program_test_take(struct checker *c)
{
	enum verdict verdict;

	program_stays(c);
	if (!c->program)
		return VERDICT_KEEP;
	verdict = test_take(c);
	return program_stays(c) ? verdict : VERDICT_KEEP;
}

/* hb-units stops the service with its unit, see daemons/units/run-check.c. But
 * it does not run everywhere, and leaves the state that a dead checker causes.
 * Returns 0 or a negative errno.
 */
static int unit_verdict_send(const struct checker *c, enum verdict verdict)
{
	const struct hb_rec *service;
	struct hb_list all = { };
	bool up = false;
	int err;

	err = hb_services_get_of(c->conn, HB_OWN_NODE, 1, &all);
	service = hb_checked_service(&all, c->name);
	if (service)
		up = hb_uint(service, HB_A_SERVICE_STATE) ==
		     HB_SERVICE_STATE_UP;
	if (service && !c->program &&
	    hb_uint(service, HB_A_SERVICE_REASON) ==
	    HB_SERVICE_REASON_NO_FOLLOWER)
		err = hb_service_set_stopped(c->conn, c->name);
	hb_list_free(&all);
	if (err < 0 && err != -EAGAIN)
		return err;
	return verdict_send(c, rules_for_unit(verdict, up));
}

/* "hbctl apply" restarts the checker, but that can fail or be interrupted. */
static bool is_outdated(const struct checker *c)
{
	struct hb_check applied;
	bool differs = !hb_check_read(c->name, &applied) &&
		       !hb_check_is_same(&applied, &c->check);

	hb_check_free(&applied);
	return differs;
}

/* Without the service, the work is done. "hbctl apply" starts the next checker.
 */
static int checker_run(struct checker *c)
{
	enum verdict verdict;
	__u64 next_ns;
	int err = 0;

	while (!err && has_module()) {
		if (is_outdated(c))
			return hb_fail(HB_EXIT_KERNEL,
				       "the Check of %s has changed, so it needs a restart",
				       c->name);
		next_ns = hb_deadline(c->check.interval_us * NS_PER_US);
		verdict = program_test_take(c);
		if (!has_module())
			break;
		err = c->check.unit ? unit_verdict_send(c, verdict) :
				      verdict_send(c, verdict);
		if (!err)
			test_rest(c, next_ns);
	}
	if (err && err != -ENOENT && err != -ENOPKG)
		return hb_request_fail(c->conn, "service", c->name);
	hb_warn("the kernel no longer has the check of %s", c->name);
	return 0;
}

static int checker_prepare(struct checker *c)
{
	int err = -hb_check_read(c->name, &c->check);
	sigset_t none;

	if (err && err != ENOENT)
		return hb_fail(err == EACCES ? HB_EXIT_PERM : HB_EXIT_KERNEL,
			       "cannot read the Check of service %s: %s",
			       HB_TEXT(c->name), strerror(err));
	if (err || hb_command_split(c->check.command, &c->words))
		return hb_fail(HB_EXIT_NOSUCH,
			       "no Check of service %s is applied; run 'hbctl apply'",
			       HB_TEXT(c->name));
	c->user.name = c->check.user;
	c->runner = (struct hb_runner){ test_exec, c, .keeps_output = true };
	c->conn = hb_need(hb_open());
	sigemptyset(&none);
	err = hb_runner_open(&c->runner, &none);
	return err ? hb_fail(HB_EXIT_KERNEL, "cannot follow processes: %s",
			     strerror(err)) : 0;
}

int main(int argc, char **argv)
{
	static struct checker c;

	if (argc == 2 && !strcmp(argv[1], "--version"))
		return printf("hb-check " HB_VERSION "\n") < 0;
	c.name = getenv("HB_SERVICE");
	if (argc > 1 || !c.name || strchr(c.name, '/'))
		return hb_fail(HB_EXIT_USAGE,
			       "usage: HB_SERVICE=NAME hb-check");
	return checker_prepare(&c) ?: checker_run(&c);
}
