// SPDX-License-Identifier: GPL-2.0
/* Move the pods of a fenced node. If its Node still has the number after the
 * pods were listed, none of them has run under a later lease. Once the Node is
 * marked as fenced, its kubelet does not start before they have all failed.
 *
 * The job deletes what it finds, and looks again a moment later, because the
 * scheduler can have bound one more pod before the taint came.
 */
#include "base/array.h"
#include "integrations/kube/controller.h"

/* The taint out-of-service makes Kubernetes delete each pod that its cache has
 * for the Node. It does so slowly and by name, and a name can belong to a
 * replacement by then. So the taint waits until that cache has no pod of a
 * StatefulSet. The wait is bounded, because only this taint keeps a controller
 * from putting a pod that tolerates hb/down on the Node again.
 */
#define CACHE_NS	NS_PER_SEC
#define PATIENCE_NS	(5 * NS_PER_SEC)

#define VOLUMES_MOVE \
	"its pods move, and then the taint out-of-service frees their volumes"
#define VOLUMES_STAY	"pods with volumes stay, because of Fence=cgroup"

/* Without the number, no daemon of any version repeats this takeover. */
static enum flow takeover_end(struct job *job)
{
	const struct remote *remote = job->owner;
	struct kube_node new = job->node;

	new.lease = 0;
	new.out_of_service = remote->fence.reset;
	return job_write_node(job, new, NULL, "its takeover is over");
}

/* The fence was done when the kernel told of it. It was done sooner if this
 * node has heard the worker to the end, which only a majority must have.
 */
static const char *life_of(const struct job *job, bool sure)
{
	const struct remote *remote = job->owner;
	__u64 known_ns = job->ctrl->daemon->now_ns - remote->ended_ns;
	struct fence fence = remote->fence;

	if (sure)
		fence.ended_ms = clock_ms() - known_ns / NS_PER_MS;
	return rule_life(&fence, &job->node, job->renewed_ms, job->pods,
			 job->n_pods);
}

static enum flow takeover_drop(struct job *job)
{
	struct kube_node new = job->node;

	new.lease = 0;
	return job_write_node(job, new, "LeaseWithdrawn",
			      "lease %llu has ended, but since then %s, so no pod moves",
			      job->node.lease, life_of(job, true));
}

static enum flow life_judge(struct job *job)
{
	static const step_t drop[] = { takeover_drop, NULL };

	if (life_of(job, true))
		return job_switch(job, drop);
	if (!life_of(job, false))
		return FLOW_NEXT;
	if (!job->retry_ns)
		events_log(job->name,
			   "since its last heartbeat here, %s, so only a member that has heard it longer moves its pods",
			   life_of(job, false));
	return job_later(job, PATIENCE_NS);
}

static enum flow takeover_judge(struct job *job)
{
	const struct remote *remote = job->owner;

	if (remote->fence.dry) {
		events_log(job->name,
			   "dry run: its fence would have acted, and %zu pods would move",
			   job_choose_pods(job, POD_DELETE,
					   remote->fence.reset));
		return FLOW_DONE;
	}
	if (job->node.lease == remote->ended)
		return life_judge(job);
	if (job->node.mark != KUBE_FENCED)
		events_log(job->name,
			   "lease %llu has ended, but its Node lacks this number, so no pod moves",
			   remote->ended);
	return FLOW_DONE;
}

static enum flow takeover_claim(struct job *job)
{
	const struct remote *remote = job->owner;
	const char *effect = "its pods move";

	if (job->node.mark == KUBE_FENCED)
		return FLOW_NEXT;
	hb_for_each(pod, job->pods, job->n_pods)
		if (rule_must_go(pod, true) && !rule_must_go(pod, false))
			effect = remote->fence.reset ? VOLUMES_MOVE :
						       VOLUMES_STAY;
	return job_write_node(job, node_fenced(job->node, job->ctrl->self,
					       clock_ms()), REASON_FENCED,
			      "lease %llu has ended, and its fence has acted; %s",
			      remote->ended, effect);
}

static enum flow pods_choose(struct job *job)
{
	struct remote *remote = job->owner;

	remote->stateful = false;
	hb_for_each(pod, job->pods, job->n_pods)
		remote->stateful |= pod->stateful && !pod->stays;
	job_choose_pods(job, POD_DELETE, remote->fence.reset);
	return FLOW_NEXT;
}

static enum flow caches_await(struct job *job)
{
	struct remote *remote = job->owner;
	__u64 now = job->ctrl->daemon->now_ns;
	bool named = remote->stateful && remote->fence.reset;

	remote->deleted_ns = remote->deleted_ns ?: now;
	if (now < remote->deleted_ns + (named ? PATIENCE_NS : CACHE_NS))
		return job_later(job, CACHE_NS);
	return FLOW_NEXT;
}

const step_t takeover_steps[] = {
	job_list_pods, job_read_lease, job_read_node, takeover_judge,
	takeover_claim, pods_choose, job_change_pods, caches_await,
	takeover_end, NULL
};
