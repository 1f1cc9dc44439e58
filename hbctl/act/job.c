// SPDX-License-Identifier: GPL-2.0
/* HAProxy can hang, so that action runs in its own process and delays nothing
 * else. Starting a process would take longer than the other actions. While an
 * action runs, its node may change again: only the last change counts then. If
 * hb-act ends before its actions do, the next hb-act does them again.
 */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/wait.h>

#include "../event.h"
#include "../fmt.h"
#include "act.h"

/* Seconds until a process that hangs is ended */
#define PATIENCE	10
#define RETRY_NS	15000000000ULL

static int add(struct act_node *node, const struct hb_cfg *cfg)
{
	unsigned int i;
	void *jobs;

	jobs = reallocarray(node->jobs, node->n_jobs + cfg->n_actions,
			    sizeof(*node->jobs));
	if (!jobs && node->n_jobs + cfg->n_actions)
		return hb_fail(HB_EXIT_KERNEL, "out of memory");
	node->jobs = jobs;
	for (i = 0; i < cfg->n_actions; i++) {
		node->jobs[node->n_jobs++] = (struct act_job){
			.action = &cfg->actions[i],
		};
		if (cfg->actions[i].kind == HB_ACTION_NFTABLES)
			act_nftables_check(cfg->actions[i].arg, node);
	}
	return 0;
}

int act_jobs_init(struct act *act, struct act_node *node)
{
	if (node->service)
		return add(node, &node->service->cfg);
	return add(node, &act->cluster.cfg) ?: add(node, &node->member->cfg);
}

static int job_do(const struct act *act, const struct hb_action *action,
		  const struct act_node *node, bool down)
{
	switch (action->kind) {
	case HB_ACTION_TCP_ABORT:
		return down ? act_tcp_abort(act, node) : 0;
	case HB_ACTION_HAPROXY:
		return act_haproxy(action->arg[0], node, down);
	case HB_ACTION_TRACK_FILE:
		return act_track_file(action->arg[0], node->member->name, down);
	case HB_ACTION_NFTABLES:
		return act_nftables(action->arg, node, down);
	}
	return 0;
}

static const char *job_cause(const struct act_node *node,
			     const struct act_job *job)
{
	return !job->down ? "up" : node->out ? "away" : "down";
}

static void job_end(const struct act_node *node, struct act_job *job,
		    int status)
{
	const char *name = node->name;
	char text[HB_FMT_SIZE];

	job->pid = 0;
	if (status)
		job->retry_ns = hb_deadline(RETRY_NS);
	hb_action_text(job->action, text, sizeof(text));
	if (WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM)
		act_log(ACT_FAILED, name, "%s for %s: no end after 10 s", text,
			name);
	else if (status)
		act_log(ACT_FAILED, name, "%s for %s failed", text, name);
	else
		act_log(ACT_ACTION, name, "%s: %s because %s is %s", text,
			job->down ? "done" : "undone", name,
			job_cause(node, job));
}

static void job_fork(const struct act *act, const struct act_node *node,
		     struct act_job *job)
{
	sigset_t none;

	job->pid = fork();
	if (job->pid > 0)
		return;
	if (job->pid < 0) {
		job_end(node, job, W_EXITCODE(HB_EXIT_KERNEL, 0));
		return;
	}
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	alarm(PATIENCE);
	_exit(job_do(act, job->action, node, job->down));
}

static void job_start(const struct act *act, const struct act_node *node,
		      struct act_job *job)
{
	const char *name = node->name;
	char text[HB_FMT_SIZE];

	job->want = false;
	job->retry_ns = 0;
	job->down = job->want_down;
	/* All nodes share the file, and some have no HAProxy. */
	if (job->action->kind == HB_ACTION_HAPROXY &&
	    access(job->action->arg[0], F_OK)) {
		if (job->down)
			hb_warn("%s: no HAProxy has the socket %s here", name,
				job->action->arg[0]);
		return;
	}
	hb_action_text(job->action, text, sizeof(text));
	if (act->dry_run)
		act_log(ACT_ACTION, name, "dry run: %s because %s is %s", text,
			name, job_cause(node, job));
	else if (job->action->kind == HB_ACTION_HAPROXY)
		job_fork(act, node, job);
	else
		job_end(node, job,
			W_EXITCODE(job_do(act, job->action, node, job->down),
				   0));
}

void act_busy_update(const struct act_node *node)
{
	bool busy = node->redo || node->calls, retry = false;
	unsigned int i;

	for (i = 0; i < ACT_TARGETS; i++)
		busy |= node->wish[i] != ACT_KEEP;
	for (i = 0; i < node->n_jobs; i++) {
		busy |= node->jobs[i].pid;
		retry |= node->jobs[i].retry_ns;
	}
	if (!busy)
		act_mark(ACT_RETRY, node->name, retry);
	act_mark(ACT_BUSY, node->name, busy);
}

void act_jobs_run(const struct act *act, struct act_node *node, bool down)
{
	struct act_job *job;

	for (job = node->jobs; job != node->jobs + node->n_jobs; job++) {
		job->want = true;
		job->want_down = down;
		if (!job->pid)
			job_start(act, node, job);
	}
}

static void node_reap(const struct act *act, const struct act_node *node,
		      pid_t pid, int status)
{
	struct act_job *job;

	for (job = node->jobs; job != node->jobs + node->n_jobs; job++) {
		if (job->pid != pid)
			continue;
		job_end(node, job, status);
		if (job->want)
			job_start(act, node, job);
		act_busy_update(node);
		return;
	}
}

void act_jobs_reap(const struct act *act)
{
	size_t i;
	int status;
	pid_t pid;

	while ((pid = waitpid(-1, &status, WNOHANG)) > 0)
		for (i = 0; i < act->n; i++)
			node_reap(act, &act->nodes[i], pid, status);
}

bool act_jobs_retry(const struct act *act)
{
	const struct act_node *node;
	struct act_job *job;
	bool waits = false;
	unsigned int i;

	for (node = act->nodes; node < act->nodes + act->n; node++) {
		for (i = 0; i < node->n_jobs; i++) {
			job = &node->jobs[i];
			if (job->retry_ns && job->retry_ns <= act->now_ns) {
				job_start(act, node, job);
				act_busy_update(node);
			}
			waits |= job->retry_ns;
		}
	}
	return waits;
}
