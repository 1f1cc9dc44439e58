// SPDX-License-Identifier: GPL-2.0
/* The marks on another Node and its pods, and their removal.
 *
 * Nothing here touches the condition Ready of a Node. Kubernetes marks the pods
 * only if it changes that condition itself, so its own detection would stop
 * working.
 */
#include <string.h>

#include "base/array.h"
#include "integrations/kube/controller.h"

#define WAIT_NS		(200 * NS_PER_MS)
#define LOOK_NS		(2 * NS_PER_SEC)

/* The marks. The label comes first, so that it tells of all marks on pods. */

/* A writer that is no peer of this node counts as alive. */
static bool must_wait(struct job *job, struct remote *remote)
{
	const struct controller *ctrl = job->ctrl;
	const char *writer = job->node.down_by;
	const struct hb_peer *peer = hb_peer_list_find(ctrl->peers, writer);
	__u64 now = ctrl->daemon->now_ns;

	if (strcmp(remote->writer, writer) != 0) {
		memcpy(remote->writer, writer, sizeof(remote->writer));
		remote->writer_ns = now;
	}
	return (!peer || hb_peer_state_id(peer) == HB_STATE_UP) &&
	       now < remote->writer_ns + rule_patience_ns(remote->turn);
}

/* Returns how many pods are to be marked. */
static size_t pods_choose(struct job *job)
{
	size_t ignored = 0;

	hb_for_each(pod, job->pods, job->n_pods)
		ignored += pod->ready && pod->ignored;
	if (ignored && !job->restarts && !job->failures)
		events_log(job->name,
			   "%zu pod%s left to Kubernetes, because of IgnorePods",
			   ignored, ignored > 1 ? "s" : "");
	return job_choose_pods(job, POD_SUSPEND, false);
}

static enum flow marks_tell(struct job *job)
{
	events_log(job->name,
		   "dry run: would keep new pods away, and mark %zu as not ready",
		   pods_choose(job));
	return FLOW_DONE;
}

static enum flow marks_claim(struct job *job)
{
	static const step_t dry[] = {
		job_list_cached_pods, marks_tell, NULL
	};
	struct remote *remote = job->owner;
	const struct silence *silence = &remote->silence;
	enum progress progress = rule_progress(&job->node, silence);
	const struct hb_peer *peer = hb_peer_list_find(job->ctrl->peers,
						       job->name);
	const char *self = job->ctrl->self;
	struct kube_node new = job->node;

	if (job->missing)
		events_log(job->name, "Kubernetes has no Node of this name");
	if (job->missing || progress == DEATH_OVER)
		return FLOW_DONE;
	if (progress == DEATH_NEW &&
	    rule_has_renewed(silence, job->renewed_ms)) {
		events_log(job->name,
			   "no marks: its kubelet has renewed its Lease since the last heartbeat");
		return FLOW_DONE;
	}
	if (job->ctrl->cluster.dry_run.val)
		return job_switch(job, dry);
	if (progress == DEATH_NEW && hb_peer_state_id(peer) == HB_STATE_LEFT)
		return job_write_node(job, node_marking(new, self, clock_ms()),
				      REASON_LOST,
				      "its machine has said goodbye");
	if (progress == DEATH_NEW)
		return job_write_node(job, node_marking(new, self, clock_ms()),
				      REASON_LOST,
				      "a quorum has confirmed its death after %s of silence",
				      HB_DURATION((silence->now_ms -
						   silence->heard_ms) *
						  NS_PER_MS));
	if (!strcmp(new.down_by, self))
		return FLOW_NEXT;
	if (must_wait(job, remote))
		return job_later(job, (remote->turn + 1) * WAIT_NS);
	memcpy(new.down_by, self, sizeof(new.down_by));
	return job_write_node(job, new, "WriterChanged",
			      "%s has not finished the marks, so %s goes on",
			      job->node.down_by, self);
}

/* Marks that are in time wait for no further request. */
static enum flow lease_read_if_late(struct job *job)
{
	const struct remote *remote = job->owner;

	job->renewed_ms = 0;
	return rule_is_late(&remote->silence) ? job_read_lease(job) : FLOW_NEXT;
}

static void on_other(void *data, const json_t *object)
{
	struct job *job = data;
	struct kube_node other;

	if (kube_node_of(object, &other))
		marked_count(job->ctrl, &other);
}

static void on_counted(void *job, const struct kube_reply *reply)
{
	job_answered(job, reply);
}

/* In a large ring, no node sees all deaths. Each writer counts after its own
 * write, so the last one of many sees all the others. A server answers this
 * from its cache, but with a limit it could read all Nodes from etcd.
 */
static enum flow deaths_list(struct job *job)
{
	char path[192];

	snprintf(path, sizeof(path),
		 "%s?labelSelector=%s&resourceVersionMatch=NotOlderThan&resourceVersion=%s",
		 KUBE_NODES, KUBE_DOWN, job->node.version);
	return job_ask(job, (struct kube_request){
		.path = path, .item = on_other, .done = on_counted,
	});
}

static unsigned int deaths_count(const struct job *job)
{
	return rule_deaths(job->ctrl->deaths, job->ctrl->n_deaths, job->name,
			   job->node.down_ms);
}

static enum flow marks_withhold(struct job *job)
{
	struct kube_node new = job->node;

	new.mark = KUBE_MARKED;
	return job_write_node(job, new, REASON_WITHHELD,
			      "%u nodes died within a minute, and ActionLimit is %llu, so it is left to Kubernetes",
			      deaths_count(job),
			      job->ctrl->cluster.action_limit.val);
}

static enum flow deaths_judge(struct job *job)
{
	static const step_t end[] = { marks_withhold, NULL };

	if (deaths_count(job) > job->ctrl->cluster.action_limit.val)
		return job_switch(job, end);
	return job_list_cached_pods(job);
}

/* A Node that Kubernetes misses has a taint already. So the dead nodes of a
 * mass failure get none later, when the limit has room again.
 */
static enum flow marks_end(struct job *job)
{
	struct kube_node new = job->node;

	new.mark = KUBE_MARKED;
	new.tainted |= !new.missed;
	return job_write_node(job, new, NULL, "its marks are complete");
}

static enum flow ready_choose(struct job *job)
{
	pods_choose(job);
	return FLOW_NEXT;
}

const step_t marks_steps[] = {
	lease_read_if_late, job_read_node, marks_claim, deaths_list,
	deaths_judge, ready_choose, job_change_pods, marks_end, NULL
};

/* The unmarking. Only a change of the Lease counts, so no clock matters. */

static bool kubelet_lives(const struct job *job)
{
	const struct remote *remote = job->owner;

	return remote->renewed_ms && job->renewed_ms &&
	       job->renewed_ms != remote->renewed_ms;
}

static enum flow unmark_begin(struct job *job)
{
	const struct remote *remote = job->owner;

	if (!job->node.mark || job->node.mark == KUBE_FENCED ||
	    job->node.down_ms != remote->unmark_ms)
		return job_later(job, LOOK_NS);
	return rule_restores(&job->node, NULL) ? job_list_pods(job) : FLOW_NEXT;
}

static enum flow suspended_choose(struct job *job)
{
	job_choose_pods(job, POD_RESUME, false);
	return FLOW_NEXT;
}

static enum flow unmark_end(struct job *job)
{
	return job_write_node(job, node_back(job->node, clock_ms()),
			      "KubeletAlive",
			      "its kubelet has renewed its Lease, so its marks are removed; run 'hbctl doctor' there");
}

/* After a renewal, one more pause lets the kubelet tell of a reboot. */
static enum flow unmark_pause(struct job *job)
{
	struct remote *remote = job->owner;
	unsigned int turn = kubelet_lives(job) ? 0 : remote->turn;

	/* A Lease that was missing has changed when it appears. */
	remote->renewed_ms = remote->renewed_ms ?: job->renewed_ms ?: 1;
	return job_later(job, (turn + 1) * LOOK_NS);
}

static enum flow lease_follow(struct job *job)
{
	static const step_t undo[] = {
		job_read_node, unmark_begin, suspended_choose, job_change_pods,
		unmark_end, unmark_pause, NULL
	};

	return kubelet_lives(job) ? job_switch(job, undo) : job_read_lease(job);
}

const step_t unmark_steps[] = { lease_follow, unmark_pause, NULL };
