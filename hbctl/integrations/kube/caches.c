// SPDX-License-Identifier: GPL-2.0
/* A kubelet takes its first list of pods from the cache of an API server. One
 * that has lost etcd still answers, and lists pods that have moved. So a fenced
 * worker sends the same request to each server before its kubelet may start.
 */
#include <string.h>

#include "base/array.h"
#include "integrations/kube/controller.h"

#define RETRY_NS	(2 * NS_PER_SEC)

static bool may_move(const struct pod *pod)
{
	return rule_must_go(pod, true) && !pod->failed;
}

static void on_pod(void *data, const json_t *object)
{
	struct job *job = data;
	struct own *own = job->owner;
	struct pod pod;

	if (!pod_of(object, &pod) || !may_move(&pod))
		return;
	hb_for_each(fresh, job->pods, job->n_pods)
		if (!strcmp(fresh->uid, pod.uid) && may_move(fresh))
			return;
	snprintf(own->obstacle, sizeof(own->obstacle),
		 "the API server %.64s still lists the old pod %s/%.80s, so the kubelet could start it; repair or stop that server",
		 kube_place(&job->ctrl->kube, own->server) ?: "?", pod.space,
		 pod.name);
}

/* A server that is down must not keep the kubelet from the others. */
static void on_listed(void *data, const struct kube_reply *)
{
	struct job *job = data;

	daemon_wake(job->ctrl->daemon);
}

enum flow caches_compare(struct job *job)
{
	struct own *own = job->owner;
	char path[160];

	if (*own->obstacle)
		return job_later(job, RETRY_NS);
	if (!kube_place(&job->ctrl->kube, ++own->server))
		return FLOW_NEXT;
	job_pods_path(job, path, sizeof(path));
	job_ask(job, (struct kube_request){
		.path = path, .item = on_pod, .cached = true,
		.only = own->server, .done = on_listed,
	});
	return FLOW_STAY;
}
