// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "integrations/kube/controller.h"

/* The pause after an error doubles. Conflicts get one if they do not end. */
#define PAUSE_NS	(250 * NS_PER_MS)
#define DOUBLINGS	5
#define RESTARTS_MAX	8
/* What a takeover has read of a Node can be outdated by the worker's return.
 * So no request that has waited longer than this ends a pod.
 */
#define FRESH_NS	(3 * NS_PER_SEC)

static void pod_note(struct job *job, const struct pod *pod, bool sure)
{
	const char *doubt = sure ? "" : " (no reply)";
	size_t len = strlen(job->names);
	size_t need = strlen(pod->space) + strlen(pod->name) + strlen(doubt);

	job->changed++;
	if (job->names_cut)
		return;
	job->names_cut = len + need + sizeof(" / ...") > sizeof(job->names);
	if (job->names_cut)
		sprintf(job->names + len, " ...");
	else
		sprintf(job->names + len, " %s/%s%s", pod->space, pod->name,
			doubt);
}

static void pods_tell(struct job *job)
{
	static const char *const words[][2] = {
		[POD_SUSPEND] = { "PodsNotReady", "marked as not ready" },
		[POD_RESUME] = { "PodsReady", "marked as ready again" },
		[POD_FAIL] = { "PodsFailed", "marked as failed" },
		[POD_DELETE] = { "PodsDeleted", "deleted by force" },
		[POD_COLLECT] = { "PodsDeleted", "deleted by force" },
	};

	if (job->changed)
		events_post(job->ctrl, job->name, words[job->change][0],
			    "%zu pod%s %s:%s", job->changed,
			    job->changed > 1 ? "s" : "", words[job->change][1],
			    job->names);
	job->changed = 0;
	*job->names = 0;
	job->names_cut = false;
}

void job_drop_pods(struct job *job)
{
	free(job->pods);
	job->pods = NULL;
	job->n_pods = 0;
	job->next = 0;
}

static void try_end(struct job *job)
{
	kube_cancel(&job->call);
	for (size_t i = 0; i < JOB_WIDTH; i++) {
		if (job->lanes[i].call.transfer.running)
			pod_note(job, job->lanes[i].pod, false);
		kube_cancel(&job->lanes[i].call);
	}
	pods_tell(job);
	job_drop_pods(job);
	json_decref(job->taints);
	job->taints = NULL;
	job->step = NULL;
	job->result = KUBE_OK;
}

void job_stop(struct job *job)
{
	try_end(job);
	job->retry_ns = 0;
	job->restarts = 0;
	job->failures = 0;
	*job->fault = 0;
}

static bool is_conflict(enum kube_result result)
{
	return result == KUBE_CONFLICT || result == KUBE_EXPIRED;
}

bool job_answered(struct job *job, const struct kube_reply *reply)
{
	daemon_wake(job->ctrl->daemon);
	job->result = MAX(job->result, reply->result);
	if (reply->result && !is_conflict(reply->result))
		memcpy(job->fault, reply->why, sizeof(job->fault));
	return !reply->result;
}

static bool has_lanes(const struct job *job)
{
	for (size_t i = 0; i < JOB_WIDTH; i++)
		if (job->lanes[i].call.kube)
			return true;
	return false;
}

static enum flow back_off(struct job *job)
{
	job->retry_ns = hb_deadline(PAUSE_NS << MIN(job->failures, DOUBLINGS));
	job->failures++;
	return FLOW_LATER;
}

enum flow job_again(struct job *)
{
	return FLOW_AGAIN;
}

enum flow job_later(struct job *job, __u64 pause_ns)
{
	job->retry_ns = hb_deadline(pause_ns);
	job->restarts = 0;
	job->failures = 0;
	*job->fault = 0;
	return FLOW_LATER;
}

static enum flow step_take(struct job *job)
{
	enum flow flow;

	if (job->call.kube)
		return FLOW_STAY;
	/* A pod that is refused must not keep the others from their change. */
	if (job->result && *job->step != job_change_pods)
		return is_conflict(job->result) ? FLOW_AGAIN : back_off(job);
	if (!*job->step)
		return FLOW_DONE;
	flow = (*job->step)(job);
	if (flow == FLOW_NEXT)
		job->step++;
	return flow;
}

enum flow job_switch(struct job *job, const step_t *steps)
{
	job->step = steps;
	return (*steps)(job);
}

bool job_run(struct job *job, const step_t *steps, __u64 at_ns)
{
	struct daemon *daemon = job->ctrl->daemon;
	enum flow flow;

	at_ns = MAX(at_ns, job->retry_ns);
	if (!job->step && daemon->now_ns < at_ns) {
		daemon_wake_at(daemon, at_ns);
		return false;
	}
	job->step = job->step ?: steps;
	do
		flow = step_take(job);
	while (flow == FLOW_NEXT);
	if (flow == FLOW_STAY)
		return false;
	if (flow == FLOW_DONE) {
		job_stop(job);
		return true;
	}
	if (flow == FLOW_AGAIN && ++job->restarts > RESTARTS_MAX) {
		snprintf(job->fault, sizeof(job->fault),
			 "another program keeps changing Node %s or its pods",
			 job->name);
		back_off(job);
	}
	try_end(job);
	daemon_wake_at(daemon, job->retry_ns);
	return false;
}

enum flow job_ask(struct job *job, struct kube_request request)
{
	request.data = job;
	kube_call(&job->ctrl->kube, &job->call, &request);
	return FLOW_NEXT;
}

/* If the reply to a write is lost, the next reading shows its result. */
static void node_keep(struct job *job, const json_t *object)
{
	struct kube_node old = job->node;

	kube_node_of(object, &job->node);
	job->fresh_ns = hb_deadline(FRESH_NS);
	if (job->reason && node_shows(&job->node, &old, &job->meant))
		events_post(job->ctrl, job->name, job->reason, "%s",
			    job->message);
	job->reason = NULL;
	json_decref(job->taints);
	job->taints = json_deep_copy(KUBE_GET(object, "spec", "taints"));
}

static void on_read(void *data, const struct kube_reply *reply)
{
	static const struct kube_reply nothing;
	struct job *job = data;

	job->missing = reply->result == KUBE_MISSING;
	if (job_answered(job, job->missing ? &nothing : reply))
		node_keep(job, reply->body);
}

enum flow job_read_node(struct job *job)
{
	char path[128];

	snprintf(path, sizeof(path), KUBE_NODES "/%s", job->name);
	return job_ask(job, (struct kube_request){
		.path = path, .done = on_read,
	});
}

static void on_written(void *data, const struct kube_reply *reply)
{
	struct job *job = data;

	if (job_answered(job, reply))
		node_keep(job, reply->body);
	else if (!reply->unsure)
		job->reason = NULL;
}

static enum flow node_write(struct job *job, const char *part,
			    void (*done)(void *, const struct kube_reply *))
{
	char path[128];

	snprintf(path, sizeof(path), KUBE_NODES "/%s%s", job->name, part);
	return job_ask(job, (struct kube_request){
		"PATCH", path, KUBE_MERGE,
		hb_need(node_patch(&job->node, job->taints, &job->meant)),
		.done = done,
	});
}

/* An account can lack the right for the status. */
static void on_status_written(void *job, const struct kube_reply *reply)
{
	if (reply->result == KUBE_REFUSED)
		node_write(job, "", on_written);
	else
		on_written(job, reply);
}

/* The kubelet waits for the number, and a webhook for Nodes can wait for the
 * kubelet. So the number takes the way of the kubelet's own reports, which
 * changes annotations of the same object, but no taints.
 */
enum flow job_write_node(struct job *job, struct kube_node new,
			 const char *reason, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(job->message, sizeof(job->message), fmt, args);
	va_end(args);
	job->reason = reason;
	job->meant = new;
	if (new.lease != job->node.lease &&
	    new.out_of_service == job->node.out_of_service)
		return node_write(job, "/status", on_status_written);
	return node_write(job, "", on_written);
}

static void on_lease(void *data, const struct kube_reply *reply)
{
	struct job *job = data;

	daemon_wake(job->ctrl->daemon);
	if (reply->result == KUBE_MISSING || job_answered(job, reply))
		job->renewed_ms = lease_renewed_ms(reply->body);
}

enum flow job_read_lease(struct job *job)
{
	char path[160];

	snprintf(path, sizeof(path),
		 "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/%s",
		 job->name);
	return job_ask(job, (struct kube_request){
		.path = path, .done = on_lease,
	});
}

static void on_pod(void *data, const json_t *object)
{
	struct job *job = data;
	const char *labels = job->ctrl->cluster.ignore_pods ?: HB_IGNORE_PODS;
	struct pod pod;

	if (!pod_of(object, &pod))
		return;
	pod.ignored = pod_has_label(object, labels);
	*hb_append(job->pods, job->n_pods) = pod;
}

static void on_listed(void *job, const struct kube_reply *reply)
{
	job_answered(job, reply);
}

void job_pods_path(const struct job *job, char *path, size_t size)
{
	snprintf(path, size,
		 "/api/v1/pods?fieldSelector=spec.nodeName%%3D%s&limit=250",
		 job->name);
}

static enum flow pods_list(struct job *job, bool cached)
{
	char path[160];

	job_drop_pods(job);
	job_pods_path(job, path, sizeof(path));
	return job_ask(job, (struct kube_request){
		.path = path, .item = on_pod, .cached = cached,
		.done = on_listed,
	});
}

enum flow job_list_pods(struct job *job)
{
	return pods_list(job, false);
}

/* Without its cache, a server may have to read all pods of the cluster. After a
 * conflict, the cache may be the cause.
 */
enum flow job_list_cached_pods(struct job *job)
{
	return pods_list(job, !job->restarts);
}

/* Nothing but a deletion replaces the pod of a StatefulSet. */
static int by_urgency(const void *va, const void *vb)
{
	const struct pod *a = va, *b = vb;

	return b->stateful - a->stateful ?: strcmp(a->name, b->name);
}

static bool needs(const struct pod *pod, enum pod_change change, bool reset)
{
	switch (change) {
	case POD_SUSPEND:
		return pod->ready && !pod->ignored;
	case POD_RESUME:
		return pod->suspended;
	case POD_FAIL:
		return rule_must_go(pod, reset) && !pod->failed;
	case POD_DELETE:
		return rule_must_go(pod, reset);
	default:
		return pod->failed && !pod->deleted;
	}
}

size_t job_choose_pods(struct job *job, enum pod_change change, bool reset)
{
	size_t n = 0;

	hb_for_each(pod, job->pods, job->n_pods)
		if (needs(pod, change, reset))
			job->pods[n++] = *pod;
	if (n)
		qsort(job->pods, n, sizeof(*job->pods), by_urgency);
	job->n_pods = n;
	job->change = change;
	return n;
}

static void on_changed(void *data, const struct kube_reply *reply)
{
	const struct lane *lane = data;
	struct job *job = lane->job;
	bool gone = reply->result == KUBE_MISSING;
	/* The controller of a StatefulSet deletes a failed pod too. */
	bool done = !reply->result ||
		    (lane->failed && (gone || reply->result == KUBE_CONFLICT));

	daemon_wake(job->ctrl->daemon);
	if (!gone && !done)
		job_answered(job, reply);
	if (done || reply->unsure)
		pod_note(job, lane->pod, done);
}

/* Without a @patch for its status, the pod is deleted. */
static void lane_send(struct lane *lane, json_t *patch,
		      void (*done)(void *, const struct kube_reply *))
{
	const struct job *job = lane->job;
	const struct pod *pod = lane->pod;
	bool failed = pod->failed || lane->failed;
	char path[512];
	struct kube_request request = {
		"PATCH", path, KUBE_STRATEGIC, patch,
		.done = done, .data = lane,
	};

	snprintf(path, sizeof(path), "/api/v1/namespaces/%s/pods/%s%s",
		 pod->space, pod->name, patch ? "/status" : "");
	if (!patch) {
		request.method = "DELETE";
		request.type = NULL;
		request.body = hb_need(pod_deletion(pod, failed));
	}
	/* Unless it has failed, the pod can run again under a later lease. */
	if (job->change == POD_DELETE && !failed)
		request.until_ns = job->fresh_ns;
	kube_call(&job->ctrl->kube, &lane->call, &request);
}

/* A policy that refuses the phase must not keep the pod on its node. */
static void on_failed(void *data, const struct kube_reply *reply)
{
	struct lane *lane = data;

	lane->failed = !reply->result;
	if (lane->failed && lane->job->change == POD_FAIL)
		on_changed(lane, reply);
	else
		lane_send(lane, NULL, on_changed);
}

static void lane_start(struct job *job, struct lane *lane)
{
	const struct pod *pod = &job->pods[job->next++];
	bool ready = job->change == POD_RESUME;

	*lane = (struct lane){ job, pod };
	if (ready || job->change == POD_SUSPEND)
		lane_send(lane, hb_need(pod_patch(pod, ready, clock_ms())),
			  on_changed);
	else if (pod->failed)
		lane_send(lane, NULL, on_changed);
	else
		lane_send(lane, hb_need(pod_failure(pod, clock_ms())),
			  on_failed);
}

/* If the request before this step has failed, no pod changes. */
enum flow job_change_pods(struct job *job)
{
	if (!job->next && job->result)
		return FLOW_NEXT;
	for (size_t i = 0; i < JOB_WIDTH && job->next < job->n_pods; i++)
		if (!job->lanes[i].call.kube)
			lane_start(job, &job->lanes[i]);
	if (has_lanes(job))
		return FLOW_STAY;
	pods_tell(job);
	return FLOW_NEXT;
}
