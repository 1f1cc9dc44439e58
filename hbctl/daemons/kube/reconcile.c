// SPDX-License-Identifier: GPL-2.0
/* What this node writes about another one.
 *
 * Nothing here touches the condition Ready of a Node. Kubernetes marks the pods
 * only if it changes that condition itself, so its own detection would stop
 * working.
 */
#include <string.h>

#include "base/array.h"
#include "daemons/kube/controller.h"

#define WAIT_NS		(200 * NS_PER_MS)
#define LOOK_NS		(2 * NS_PER_SEC)

/* The marks. The Node comes first, so that it tells of all marks on pods. */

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

static enum flow marks_tell(struct job *job)
{
	events_log(job->name,
		   "dry run: would keep new pods away, and mark %zu as not ready",
		   job_choose_pods(job, POD_SUSPEND, false));
	return FLOW_DONE;
}

static enum flow marks_begin(struct job *job)
{
	static const step_t dry[] = {
		job_list_cached_pods, marks_tell, NULL
	};
	struct remote *remote = job->owner;
	enum progress progress = rule_progress(&job->node, &remote->silence);
	const char *self = job->ctrl->self;
	struct kube_node new = job->node;

	if (job->missing)
		events_log(job->name, "Kubernetes has no Node of this name");
	if (job->missing || progress == DEATH_OVER)
		return FLOW_DONE;
	if (job->ctrl->cluster.dry_run.val)
		return job_switch(job, dry);
	if (progress == DEATH_NEW && remote->stops)
		return job_write_node(job, node_marking(new, self, clock_ms()),
				      REASON_LOST,
				      "its machine has said goodbye; the taint hb/down keeps new pods away");
	if (progress == DEATH_NEW)
		return job_write_node(job, node_marking(new, self, clock_ms()),
				      REASON_LOST,
				      "a quorum has confirmed its death after %s of silence; the taint hb/down keeps new pods away",
				      HB_DURATION((remote->silence.now_ms -
						   remote->silence.heard_ms) *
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

static void on_other(void *data, const json_t *object)
{
	struct job *job = data;
	struct remote *remote = job->owner;
	struct kube_node other;

	if (kube_node_of(object, &other))
		remote->crowd += rule_crowd(&other, 1, job->name,
					    job->node.down_ms) - 1;
}

static void on_counted(void *job, const struct kube_reply *reply)
{
	job_answered(job, reply);
}

/* In a large ring, no node sees all deaths. Each writer counts after its own
 * write, so the last one of a crowd sees all the others. A server answers this
 * from its cache, but with a limit it could read all Nodes from etcd.
 */
static enum flow crowd_count(struct job *job)
{
	struct remote *remote = job->owner;
	char path[192];

	snprintf(path, sizeof(path),
		 "%s?labelSelector=%s&resourceVersionMatch=NotOlderThan&resourceVersion=%s",
		 KUBE_NODES, KUBE_DOWN, job->node.version);
	remote->crowd = 1;
	return job_ask(job, (struct kube_request){
		.path = path, .item = on_other, .done = on_counted,
	});
}

static enum flow marks_end(struct job *job)
{
	const struct remote *remote = job->owner;
	__u64 limit = job->ctrl->cluster.action_limit.val;
	struct kube_node new = job->node;

	new.mark = KUBE_MARKED;
	return job_write_node(job, new,
			      remote->crowd > limit ? "MarksWithheld" : NULL,
			      "%u nodes died within a minute, and ActionLimit is %llu, so its pods are left to Kubernetes",
			      remote->crowd, limit);
}

static enum flow crowd_judge(struct job *job)
{
	static const step_t end[] = { marks_end, NULL };
	const struct remote *remote = job->owner;

	if (remote->crowd > job->ctrl->cluster.action_limit.val)
		return job_switch(job, end);
	return job_list_cached_pods(job);
}

static enum flow ready_choose(struct job *job)
{
	job_choose_pods(job, POD_SUSPEND, false);
	return FLOW_NEXT;
}

const step_t marks_steps[] = {
	job_read_node, marks_begin, crowd_count, crowd_judge, ready_choose,
	job_change_pods, marks_end, NULL
};

/* The takeover. If the Node still has the number after the pods were listed,
 * none of them has run under a later lease. Once the Node is marked as fenced,
 * its kubelet does not start before they are gone.
 */
static enum flow takeover_begin(struct job *job)
{
	const struct remote *remote = job->owner;
	const char *effect = "its pods move";
	const struct pod *pod;
	size_t kept = 0, n;

	hb_for_each(pod, job->pods, job->n_pods)
		kept += rule_must_go(pod, true);
	n = job_choose_pods(job, POD_DELETE, remote->reset);
	if (remote->dry)
		events_log(job->name,
			   "dry run: its fence would have acted, and %zu pods would move",
			   n);
	else if (job->node.lease != remote->ended)
		events_log(job->name,
			   "lease %llu has ended, but its Node lacks this number, so no pod moves",
			   remote->ended);
	if (remote->dry || job->node.lease != remote->ended)
		return FLOW_DONE;
	if (remote->reset)
		effect = "the taint out-of-service frees its volumes";
	else if (kept > n)
		effect = "pods with volumes stay, because of Fence=cgroup";
	if (job->node.mark == KUBE_FENCED)
		return n ? FLOW_NEXT : FLOW_DONE;
	return job_write_node(job, node_fenced(job->node, job->ctrl->self,
					       remote->reset, clock_ms()),
			      "NodeFenced",
			      "lease %llu has ended, and its fence has acted; %s",
			      remote->ended, effect);
}

/* The scheduler can have bound one more pod before the taint came. */
static enum flow takeover_repeat(struct job *job)
{
	(void)job;
	return FLOW_AGAIN;
}

const step_t takeover_steps[] = {
	job_list_pods, job_read_node, takeover_begin, job_change_pods,
	takeover_repeat, NULL
};

/* The unmarking. Only a change of the Lease counts, so no clock matters. */

static void on_lease(void *data, const struct kube_reply *reply)
{
	const char *time = KUBE_TEXT(reply->body, "spec", "renewTime");
	struct job *job = data;
	struct remote *remote = job->owner;
	char renewal[sizeof(remote->renewal)];

	daemon_wake(job->ctrl->daemon);
	if (reply->result != KUBE_MISSING && !job_answered(job, reply))
		return;
	snprintf(renewal, sizeof(renewal), "at %s", time);
	remote->lives = *remote->renewal && *time &&
			strcmp(remote->renewal, renewal) != 0;
	memcpy(remote->renewal, renewal, sizeof(renewal));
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
			      "its kubelet has renewed its Lease, so the taint hb/down is removed; run 'hbctl doctor' there");
}

/* After a renewal, one more pause lets the kubelet tell of a reboot. */
static enum flow unmark_pause(struct job *job)
{
	const struct remote *remote = job->owner;
	unsigned int turn = remote->lives ? 0 : remote->turn;

	return job_later(job, (turn + 1) * LOOK_NS);
}

static enum flow lease_read(struct job *job)
{
	static const step_t undo[] = {
		job_read_node, unmark_begin, suspended_choose, job_change_pods,
		unmark_end, unmark_pause, NULL
	};
	const struct remote *remote = job->owner;
	char path[160];

	if (remote->lives)
		return job_switch(job, undo);
	snprintf(path, sizeof(path),
		 "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/%s",
		 job->name);
	return job_ask(job, (struct kube_request){
		.path = path, .done = on_lease,
	});
}

const step_t unmark_steps[] = { lease_read, unmark_pause, NULL };
