// SPDX-License-Identifier: GPL-2.0
/* Run the actions of a node in the order of the file. An action that waits for
 * another program reports later, and delays nothing else. While it runs, its
 * node may change again: only the last change counts then.
 *
 * An ordinary run: a node dies, and each of its jobs gives its action a task.
 * "track-file" is done at once. "haproxy" reports when HAProxy has answered.
 * If it reports a failure, its job tries again later. When the node returns,
 * each job gives its action the task to undo.
 */
#include <string.h>

#include "integrations/act/act.h"

#define RETRY_NS	(15 * NS_PER_SEC)
#define KEEP_NS		NS_PER_SEC
#define TRY_NS		(15 * NS_PER_SEC)
/* The file reaches the nodes one after the other. */
#define COPY_NS		(10 * NS_PER_SEC)

#define ACTION_OPS(id, ...)	(&id##_action)
static const struct action_ops *const kinds[] = { HB_ACTIONS(ACTION_OPS) };

const struct action_ops *job_kind(const struct job *job)
{
	return kinds[job->action->kind];
}

bool job_is_routed(const struct job *job)
{
	return job_kind(job)->trigger != TRIGGER_JUDGED &&
	       job->node->routes_round == job->node->act->round &&
	       job->node->routes_cause;
}

static bool job_has_dead_paths(const struct job *job)
{
	return job_kind(job)->trigger == TRIGGER_NOT_UP && job_is_routed(job) &&
	       job->node->dead_paths.n;
}

static const char *job_result(const struct job *job, bool down)
{
	if (down)
		return "done";
	return job_has_dead_paths(job) ? "done in part" : "undone";
}

#define TEXT(job)	HB_FMT(job_text, job)

static const char *job_cause(const struct job *job)
{
	const struct node *node = job->node;

	if (job_has_dead_paths(job))
		return "up on only some paths";
	if (job_is_routed(job))
		return node->routes_cause;
	if (!job->down)
		return node_is_gone(node) ? "no longer at this address" : "up";
	return state_rules[node->state].dead ? "down" : "away";
}

static void job_fail(const struct task *task)
{
	const char *name = task->name, *why = task->why;
	struct job *job = task->job;

	job->retry_ns = hb_deadline(task->waited ? NS_PER_MS : RETRY_NS);
	daemon_wake_at(job->node->act->daemon, job->retry_ns);
	journal_say(JOURNAL_FAILED, name, "%s for %s failed: %s", TEXT(job),
		    name, why);
	fault_set(job, HB_FAULT_FAILED, why);
}

static void job_settle(struct job *job)
{
	job->in_force = job->down;
	fault_set(job, HB_FAULT_FAILED, NULL);
	if (!job->down)
		hold_set(job, NULL);
}

static void job_end(const struct task *task, enum outcome outcome)
{
	struct job *job = task->job;
	const char *name = task->name;
	bool waited = job->runs;

	job->runs = false;
	if (outcome == OUTCOME_FAILED)
		job_fail(task);
	else
		job_settle(job);
	if (outcome == OUTCOME_DONE && task->down && !job->down)
		journal_say(JOURNAL_ACTION, name,
			    "%s: done because %s was down", TEXT(job), name);
	else if (outcome == OUTCOME_DONE)
		journal_say(JOURNAL_ACTION, name, "%s: %s because %s is %s",
			    TEXT(job), job_result(job, job->down), name,
			    job_cause(job));
	if (outcome == OUTCOME_IDLE && job->down)
		hb_warn("%s: %s", name, task->why);
	if (waited)
		mark_busy_update(job->node);
}

/* A member that has left the ring is not expected back. */
static bool is_missed(const struct node *host)
{
	const struct act *act = host->act;
	const struct hb_listed *listed;

	if (host->round == act->round)
		return host->up_round != act->round && !host->router;
	listed = hb_roster_find(&act->roster, host->name);
	return listed && listed->state < HB_ROSTER_LEFT;
}

static void keep_end(const struct task *task, enum outcome outcome)
{
	struct job *job = task->job;
	bool holds = task->holds && job->down && outcome != OUTCOME_FAILED &&
		     is_missed(job->node->host);

	hold_set(job, holds ? task->why : NULL);
	if (outcome == OUTCOME_DONE)
		journal_say(JOURNAL_ACTION, task->name,
			    "%s: %s again because %s is still %s", TEXT(job),
			    job_result(job, task->down), task->name,
			    job_cause(job));
	if (outcome != OUTCOME_FAILED || job->retry_ns)
		return;
	job_fail(task);
	mark_busy_update(job->node);
}

static void trial_end(const struct task *task, enum outcome outcome)
{
	struct job *job = task->job;

	job->node->act->trials -= job->tries;
	job->tries = false;
	/* Only the nodes that have a router try its actions, so it is their
	 * routes that the file means.
	 */
	if (outcome == OUTCOME_IDLE && job->node->router &&
	    job_kind(job)->trigger != TRIGGER_JUDGED)
		outcome = OUTCOME_FAILED;
	fault_set(job, HB_FAULT_UNFIT,
		  outcome == OUTCOME_FAILED ? task->why : NULL);
	fault_set(job, HB_FAULT_IDLE,
		  outcome == OUTCOME_IDLE ? task->why : NULL);
	faults_touch(job->node->act);
}

static void task_report(const struct task *task, enum outcome outcome)
{
	if (task->purpose == PURPOSE_ACT)
		job_end(task, outcome);
	else if (task->purpose == PURPOSE_KEEP)
		keep_end(task, outcome);
	else
		trial_end(task, outcome);
}

/* Can the server still answer the requests that it has? */
static bool may_drain(const struct node *node)
{
	const struct node *host = node->host;

	return node->state == NODE_OUT &&
	       (host->up_round == node->act->round ||
		(host->left == 1 && !host->cut_off));
}

/* The search for shared addresses is slow, and only an action in force has
 * anything to spare. The address of a member that has moved is shared already.
 */
static struct task task_of(struct job *job, enum purpose purpose)
{
	const struct action_ops *kind = kinds[job->action->kind];
	const struct node *node = job->node;
	enum scope scope = job->down ? kind->down : kind->up;

	if (!job->down && (!job->in_force || node_is_gone(node)))
		scope = SCOPE_ALL;
	return (struct task){
		.purpose = purpose,
		.arg = job->action->arg,
		.name = node->name,
		.node = node->section->name,
		.down = job->down,
		.was_down = job->in_force,
		.answers = !state_rules[node->host->state].dead,
		.drains = may_drain(node),
		.heard = node->host->up_round == node->act->round,
		.dry_run = node->act->dry_run,
		.sample = node->act->cluster.members.engine,
		.sel = addresses_find(node, scope),
		.dead_paths = job_has_dead_paths(job) ? node->dead_paths :
							(struct hb_addrs){ },
		.job = job,
		.report = task_report,
	};
}

static void task_run(struct task *task)
{
	struct job *job = task->job;
	const struct action_ops *kind = kinds[job->action->kind];

	if (kind->submit)
		kind->submit(job->node->act->daemon, task);
	else
		task_report(task, kind->run[task->purpose] ?
			    kind->run[task->purpose](task) : OUTCOME_NONE);
}

/* A reload repeats all actions. One that ends connections must spare those of a
 * node that has returned without hb. The marks count whole seconds.
 */
static bool has_outlived(const struct task *task)
{
	const struct node *host = task->job->node->host;
	__u64 since_ns = host->acted_ns + NS_PER_SEC;
	__u64 now = host->act->daemon->now_ns;
	long long ms;

	if ((host->state != NODE_DEAD && host->state != NODE_DYING) ||
	    now <= since_ns)
		return false;
	ms = tcp_silence(&task->sel);
	return ms >= 0 && ms * NS_PER_MS < now - since_ns;
}

/* An action that needs no address also works for a node without one. */
static bool has_target(const struct task *task)
{
	const struct job *job = task->job;

	if (hb_node_roams(job->node->section))
		return !hb_action_needs_address(job->action);
	return task->sel.addresses.n;
}

static void spared_tell(const struct job *job, const struct hb_addr *addr)
{
	journal_say(JOURNAL_WITHHELD, job->node->name,
		    "%s for %s spares %s, because another node has this address too",
		    TEXT(job), job->node->name, HB_ADDR(addr));
}

void job_start(struct job *job, bool down)
{
	struct act *act = job->node->act;
	const char *name = job->node->name;
	struct task task;

	job->retry_ns = 0;
	job->down = down;
	if (!down && job_kind(job)->once) {
		job_settle(job);
		return;
	}
	task = task_of(job, PURPOSE_ACT);
	job->yields = task.sel.workers.n;
	if (task.sel.spared && down)
		spared_tell(job, task.sel.spared);
	if (hb_node_roams(job->node->section) && !has_target(&task)) {
		if (down)
			journal_say(JOURNAL_WITHHELD, name,
				    "%s skips %s, because it has no fixed address",
				    TEXT(job), name);
		return;
	}
	if (!has_target(&task) && down) {
		fault_set(job, HB_FAULT_FAILED, NULL);
		return;
	}
	if (down && job_kind(job)->cuts && has_outlived(&task)) {
		job_settle(job);
		return;
	}
	if (act->dry_run) {
		if (down || job->in_force || task.dead_paths.n)
			journal_say(JOURNAL_ACTION, name,
				    "dry run: %s because %s is %s", TEXT(job),
				    name, job_cause(job));
		job->in_force = down;
		return;
	}
	job->in_force |= down;
	job->runs = kinds[job->action->kind]->submit;
	task_run(&task);
}

void jobs_run(struct node *node)
{
	/* A reload repeats the steps of thousands of nodes in one round. */
	daemon_progress(node->act->daemon);
	for_each_job(job, node)
		if (!job_is_routed(job))
			job_start(job, node->state != NODE_ALIVE);
}

void jobs_release(struct node *node)
{
	for_each_job(job, node)
		if (job->in_force &&
		    hb_action_kinds[job->action->kind].by_address)
			job_start(job, false);
}

static bool job_is_undone(const struct job *job)
{
	const struct node *node = job->node;

	return !job->down && node->state == NODE_ALIVE &&
	       node->act->cluster.action_limit.val &&
	       (!job_is_routed(job) || node->up_round == node->act->round);
}

static bool job_is_kept(const struct job *job)
{
	const struct action_ops *kind = kinds[job->action->kind];

	return ((job->down && job->in_force) ||
		(kind->kept_undone && job_is_undone(job))) &&
	       !job->node->act->dry_run && !kind->once &&
	       (kind->submit || kind->run[PURPOSE_KEEP]);
}

/* A worker can boot or move behind the router of a node that has died. */
static void job_keep(struct job *job)
{
	struct task task = task_of(job, PURPOSE_KEEP);

	if (task.sel.workers.n && !job->yields)
		spared_tell(job, task.sel.workers.v);
	job->yields = task.sel.workers.n;
	if (has_target(&task) || job->yields)
		task_run(&task);
}

/* The actions of a node that this machine does not watch never run here. */
static bool is_watched(const struct node *node)
{
	const struct act *act = node->act;

	return node->round == act->round || node->host->round == act->round ||
	       (act->roster.n && act->cluster.members.engine &&
		strcmp(node->name, act->roster.self) != 0);
}

static bool is_unknown_there(const struct node *node)
{
	return node->unknown_ns &&
	       node->unknown_ns + COPY_NS < node->act->daemon->now_ns;
}

static void job_try(struct job *job)
{
	struct act *act = job->node->act;
	struct task task;

	if (job->tries)
		return;
	task = job->in_force || is_watched(job->node) ?
	       task_of(job, PURPOSE_TRY) : (struct task){ .job = job };
	job->tries = true;
	act->trials++;
	if (!act->cluster.action_limit.val)
		trial_end(&task, task_fail(&task, HB_NO_ACTION_ALLOWED));
	else if (is_unknown_there(job->node))
		trial_end(&task, task_fail(&task,
					   "%s does not report the service %s; copy the file there, and apply it",
					   job->node->host->name,
					   job->node->service->name));
	else if (task.report && has_target(&task))
		task_run(&task);
	else
		trial_end(&task, OUTCOME_NONE);
}

static void job_tend(struct job *job, bool keep, bool try)
{
	struct act *act = job->node->act;
	struct daemon *daemon = act->daemon;

	if (job->retry_ns > daemon->now_ns) {
		daemon_wake_at(daemon, job->retry_ns);
	} else if (job->retry_ns) {
		job_start(job, job->down);
		mark_busy_update(job->node);
	} else if (keep && !job->runs && job_is_kept(job)) {
		job_keep(job);
	}
	if (job_is_kept(job))
		daemon_wake_at(daemon, act->keep_ns);
	if (try)
		job_try(job);
	daemon_wake_at(daemon, act->try_ns);
}

void jobs_tend(struct act *act)
{
	__u64 now = act->daemon->now_ns;
	bool keep = act->keep_ns <= now, try = act->try_ns <= now;

	if (keep)
		act->keep_ns = now + KEEP_NS;
	if (try)
		act->try_ns = now + TRY_NS;
	for_each_node(node, act) {
		for_each_job(job, node)
			job_tend(job, keep, try);
		if (node->n_jobs && (keep || try))
			daemon_progress(act->daemon);
	}
	if (try)
		faults_touch(act);
}

void jobs_resume(struct act *act)
{
	size_t i;

	if (act->dry_run)
		return;
	for_each_node(node, act)
		for_each_job(job, node)
			if (job_is_kept(job) &&
			    kinds[job->action->kind]->submit)
				job_keep(job);
	for (i = 0; i < ARRAY_SIZE(kinds); i++)
		if (kinds[i]->resume)
			kinds[i]->resume(act->daemon);
}
