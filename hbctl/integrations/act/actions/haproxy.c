// SPDX-License-Identifier: GPL-2.0
/* Take the servers of a dead node out of HAProxy's rotation, and close their
 * connections. All tasks for one socket share their passes. So many deaths need
 * one connection, and a server stays down while any action covers it.
 */
#include <errno.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "integrations/act/actions/action.h"
#include "integrations/act/actions/haproxy-pass.h"
#include "state/process.h"

/* A search of all processes takes at most one part in so many of the time. */
#define SEARCH_SHARE	1000

/**
 * struct request - the last task of a job; it ends with an undo that succeeds
 * @task: the task
 * @waits: for each purpose, whether the job waits for its outcome
 * @fresh: no pass has seen that the action begins
 * @urgent: the fast path has not seen it either
 * @late: it came while the present pass was waiting for HAProxy
 * @next: a list of all
 */
struct request {
	struct task task;
	bool waits[PURPOSES], fresh, urgent, late;
	struct request *next;
};

/**
 * struct proxy - one socket
 * @pass: stands first, so that both have one address
 * @wrong: why the socket in the file is none, or NULL
 * @requests: the requests of all jobs
 * @tree: the same by job, for tsearch()
 * @round: the round of hb-act in which the present pass began
 * @again: begins the next pass
 * @next: a list of all
 */
struct proxy {
	struct pass pass;
	const char *wrong;
	struct request *requests;
	void *tree;
	__u64 round;
	sd_event_source *again;
	struct proxy *next;
};

/**
 * struct tally - what HAProxy has at the addresses of a task
 * @servers: that the task covers, in backends that are not disabled
 * @changed: those of them that have taken commands
 * @other: a server with another port, or NULL
 * @stuck: one that is down with a paused check, and that no note knows; or NULL
 * @held: one that hb-act keeps out, and that no check of its own could bring
 *	back; or NULL
 */
struct tally {
	unsigned int servers, changed;
	const struct haproxy_server *other, *stuck, *held;
};

#define for_each_request(request, proxy) \
	for (auto request = (proxy)->requests; (request); \
	     (request) = (request)->next)

static bool is_stuck(const struct haproxy_server *server)
{
	return !server->up && !server->maint && !server->check.runs &&
	       (server->check.paused || server->agent.paused);
}

static bool has_no_checks(const struct haproxy_server *server)
{
	return !server->check.runs && !server->agent.runs;
}

static bool is_held(const struct haproxy_server *server, unsigned int note)
{
	if (note & NOTE_FREE)
		return false;
	if (note & NOTE_MAINT)
		return server->forced;
	return (note & NOTE_DOWN) && server->sick && has_no_checks(server);
}

/* Count the servers of a task, and add @want to theirs. */
static struct tally servers_visit(struct pass *pass, const struct selector *sel,
				  unsigned int want)
{
	struct haproxy_server *server = NULL;
	struct pass_want *its;
	struct tally n = { };
	unsigned int note;

	hb_for_each(addr, sel->addresses.v, sel->addresses.n) {
		while ((server = haproxy_server_at(&pass->servers, addr,
						   server))) {
			if (sel->port && sel->port != server->port) {
				n.other = server;
				continue;
			}
			its = &pass->wants[server - pass->servers.v];
			its->flags |= want;
			if (want & WANT_DOWN)
				its->sel = sel;
			note = notes_get(&pass->notes, server->name);
			n.servers += !(note & NOTE_GONE);
			n.changed += (note & NOTE_CHANGED) &&
				     !(note & NOTE_FREE);
			if (!note && is_stuck(server))
				n.stuck = server;
			if (is_held(server, note))
				n.held = server;
		}
	}
	return n;
}

static unsigned int want_of(const struct request *request)
{
	const struct task *task = &request->task;

	if (!task->down)
		return WANT_BACK | (task->was_down ? WANT_UNDO : 0);
	return WANT_DOWN | (task->answers ? WANT_HOLD : 0) |
	       (request->fresh ? WANT_FRESH : 0) |
	       (task->heard ? WANT_HEARD : 0) |
	       (task->drains ? 0 : WANT_CUT);
}

/* Without WANT_UNDO, only a server that hb-act has taken out returns. */
static void workers_want(struct pass *pass, const struct selector *sel)
{
	const struct selector theirs = { sel->workers, .port = sel->port };

	servers_visit(pass, &theirs, WANT_BACK);
}

static void requests_want(struct pass *pass)
{
	for_each_request(request, (struct proxy *)pass) {
		servers_visit(pass, &request->task.sel, want_of(request));
		workers_want(pass, &request->task.sel);
		if (request->late)
			pass->steps = 0;
		request->fresh = false;
		request->urgent = false;
		request->late = false;
	}
}

static bool requests_fast_want(struct pass *pass)
{
	bool any = false;

	for_each_request(request, (struct proxy *)pass)
		any |= request->urgent;
	if (!any)
		return false;
	for_each_request(request, (struct proxy *)pass) {
		if (request->urgent)
			servers_visit(pass, &request->task.sel,
				      want_of(request));
		else if (request->task.down)
			servers_visit(pass, &request->task.sel, WANT_EARLIER);
		request->urgent = false;
	}
	return true;
}

static bool haproxy_runs(void)
{
	static __u64 next_ns;
	static bool runs;
	__u64 cost_ns;

	if (hb_clock_ns(CLOCK_MONOTONIC) < next_ns)
		return runs;
	cost_ns = hb_clock_ns(CLOCK_THREAD_CPUTIME_ID);
	runs = hb_process_exists("haproxy");
	cost_ns = hb_clock_ns(CLOCK_THREAD_CPUTIME_ID) - cost_ns;
	next_ns = hb_deadline(SEARCH_SHARE * (cost_ns + 1));
	return runs;
}

/* All nodes share the file, and some have no HAProxy. */
static enum outcome absence_judge(struct task *task)
{
	if (task->purpose == PURPOSE_TRY && haproxy_runs())
		return task_fail(task,
				 "HAProxy runs here, but does not listen on %s; see 'stats socket' in its configuration",
				 task->arg[0]);
	return task_end(task, OUTCOME_IDLE, "no HAProxy has the socket %s here",
			task->arg[0]);
}

static enum outcome miss_judge(struct task *task, struct tally n,
			       enum outcome outcome)
{
	if (!n.other)
		return task_end(task, outcome,
				"HAProxy has no server at the address of %s",
				task->node);
	if (!n.other->port)
		return task_end(task, outcome,
				"the server %s has no port in HAProxy, so it cannot match Port=%u",
				n.other->name, task->sel.port);
	return task_end(task, outcome,
			"HAProxy has the server %s on port %u, but none on Port=%u",
			n.other->name, n.other->port, task->sel.port);
}

/* An action in [Cluster] also covers nodes that are no servers. So a trial
 * fails only if the port is wrong, or if the socket serves no action at all.
 * An old state file brings back a pause that looks like one of the operator, so
 * the trial only reports it.
 */
static enum outcome success_judge(struct pass *pass, struct task *task,
				  bool serves)
{
	struct tally n = servers_visit(pass, &task->sel, 0);

	task->holds = false;
	if (n.held)
		task_hold(task, "send 'set server %s health up' to HAProxy",
			  n.held->name);
	if (n.held && n.held->forced)
		*task->why = 0;
	if (task->purpose == PURPOSE_TRY && !task->down && n.stuck)
		return task_fail(task,
				 "a server stays down because its check is paused, as after an old server-state-file; send 'enable %s %s', or use 'state maint'",
				 n.stuck->check.paused ? "health" : "agent",
				 n.stuck->name);
	if (task->purpose == PURPOSE_TRY)
		return n.servers || ((serves || task->sample) && !n.other) ?
		       OUTCOME_NONE : miss_judge(task, n, OUTCOME_FAILED);
	if (task->purpose == PURPOSE_ACT && task->down)
		return n.servers ? OUTCOME_DONE :
		       miss_judge(task, n, OUTCOME_IDLE);
	return n.changed ? OUTCOME_DONE : OUTCOME_NONE;
}

static bool is_absent(const struct pass *pass)
{
	return pass->err == ENOENT || pass->err == ECONNREFUSED;
}

static void request_report(struct pass *pass, struct request *request,
			   const char *why, bool serves)
{
	struct task *task = &request->task;
	enum outcome outcome;
	unsigned int i;

	/* An action that has only just run is not repeated. */
	request->waits[PURPOSE_KEEP] &= !request->waits[PURPOSE_ACT];
	for (i = 0; i < PURPOSES; i++) {
		if (!request->waits[i])
			continue;
		request->waits[i] = false;
		task->purpose = i;
		if (!why)
			outcome = success_judge(pass, task, serves);
		else if (is_absent(pass))
			outcome = absence_judge(task);
		else
			outcome = task_fail(task, "%s", why);
		task->report(task, outcome);
	}
}

static int by_job(const void *va, const void *vb)
{
	const struct request *a = va, *b = vb;

	return (a->task.job > b->task.job) - (a->task.job < b->task.job);
}

static void requests_prune(struct proxy *proxy)
{
	struct request **link = &proxy->requests, *request;

	while ((request = *link)) {
		if (request->task.down || request->late) {
			link = &request->next;
			continue;
		}
		*link = request->next;
		tdelete(request, &proxy->tree, by_job);
		free(request);
	}
}

static int on_again(sd_event_source *, uint64_t, void *data)
{
	struct proxy *proxy = data;

	for_each_request(request, proxy)
		request->late &= proxy->pass.runs;
	pass_begin(&proxy->pass);
	return 0;
}

/* An action that came during a failure gets a pass of its own. */
static void requests_end(struct pass *pass, const char *why)
{
	struct proxy *proxy = (struct proxy *)pass;
	bool serves = false, again = false;
	__u64 due_ns = 0;

	if (!why)
		due_ns = pass_due_ns(close_due_ns(&pass->notes), pass->spares,
				     hb_clock_ns(CLOCK_MONOTONIC));
	for_each_request(request, proxy)
		serves |= !why &&
			  servers_visit(pass, &request->task.sel, 0).servers;
	for_each_request(request, proxy) {
		request->late &= pass->err == ETIME;
		again |= request->late;
		if (!request->late)
			request_report(pass, request, why, serves);
	}
	requests_prune(proxy);
	if (again || due_ns)
		daemon_timer(pass->haproxy.daemon, &proxy->again,
			     again ? 0 : due_ns, on_again, proxy);
}

static struct proxy *proxy_need(struct daemon *daemon, const char *socket)
{
	static struct proxy *proxies;
	struct proxy *proxy;
	struct pass *pass;

	for (proxy = proxies; proxy; proxy = proxy->next)
		if (!strcmp(proxy->pass.notes.socket, socket))
			return proxy;
	proxy = hb_need(calloc(1, sizeof(*proxy)));
	proxy->next = proxies;
	proxies = proxy;
	pass = &proxy->pass;
	pass->haproxy.daemon = daemon;
	pass->want = requests_want;
	pass->fast_want = requests_fast_want;
	pass->ended = requests_end;
	notes_load(&pass->notes, socket);
	proxy->wrong = hb_socket_parse(pass->notes.socket,
				       &pass->haproxy.socket);
	return proxy;
}

static struct request *request_need(struct proxy *proxy, struct job *job)
{
	const struct request key = { .task.job = job };
	struct request **found = tfind(&key, &proxy->tree, by_job), *request;

	if (found)
		return *found;
	request = hb_need(malloc(sizeof(*request)));
	*request = (struct request){ .task.job = job, .next = proxy->requests };
	proxy->requests = request;
	hb_need(tsearch(request, &proxy->tree, by_job));
	return request;
}

static void task_submit(struct daemon *daemon, const struct task *task)
{
	bool is_undo = task->purpose == PURPOSE_ACT && !task->down;
	struct proxy *proxy = proxy_need(daemon, task->arg[0]);
	struct pass *pass = &proxy->pass;
	struct request *request;
	struct task wrong;

	if (proxy->wrong) {
		wrong = *task;
		task->report(&wrong, is_undo ? OUTCOME_NONE :
			     task_fail(&wrong, "the socket %s", proxy->wrong));
		return;
	}
	request = request_need(proxy, task->job);
	/* An action that is under way keeps its task. */
	if (task->purpose == PURPOSE_ACT || !request->waits[PURPOSE_ACT])
		request->task = *task;
	request->waits[task->purpose] = true;
	if (task->purpose == PURPOSE_ACT) {
		request->fresh = task->down;
		request->urgent = task->down;
		request->late = pass->runs && task->sel.round != proxy->round;
	}
	if (!pass->runs)
		proxy->round = task->sel.round;
	pass->dry_run = task->dry_run;
	pass_begin(pass);
}

static void socket_resume(const char *socket, void *data)
{
	struct proxy *proxy = proxy_need(data, socket);

	if (!proxy->wrong)
		pass_begin(&proxy->pass);
}

/* The file may have lost the action for which a check is still paused. */
static void sockets_resume(struct daemon *daemon)
{
	notes_list(socket_resume, daemon);
}

static int release_code;

static void release_end(struct pass *pass, const char *why)
{
	if (why && !is_absent(pass))
		release_code = hb_fail(HB_EXIT_KERNEL,
				       "checks may still be paused: %s", why);
}

static void release_want(struct pass *pass)
{
	for (size_t i = 0; i < pass->servers.n; i++)
		pass->wants[i].flags = WANT_RESUME;
}

static void socket_release(const char *socket, void *data)
{
	struct daemon *daemon = data;
	struct proxy *proxy = proxy_need(daemon, socket);

	if (proxy->wrong)
		return;
	proxy->pass.want = release_want;
	proxy->pass.ended = release_end;
	pass_begin(&proxy->pass);
	while (proxy->pass.runs)
		daemon_must(sd_event_run(daemon->loop, UINT64_MAX));
}

int haproxy_release(struct daemon *daemon)
{
	notes_list(socket_release, daemon);
	return release_code;
}

const struct action_ops haproxy_action = {
	.submit = task_submit,
	.resume = sockets_resume,
	.down = SCOPE_LASTING,
	.up = SCOPE_LASTING,
};
