// SPDX-License-Identifier: GPL-2.0
/* An hb-kube that would write nothing after a death must not look healthy. */
#include <string.h>

#include "integrations/kube/controller.h"
#include "runtime/status.h"

/* The rest of a message can tell how long a try took. */
#define SAME	60
#define NO_LIMIT \
	"ActionLimit=0 withholds the marks at every death; for no limit, write the number of nodes"
#define TOO_FEW \
	"it knows fewer than three nodes, so no quorum can confirm a death"
#define NO_NODE \
	"Kubernetes has no Node with the name of this node; a section [Node] must have exactly the name of its Node"

#define FENCED \
	"hb-kube keeps the Node %s out with its taints, because it was fenced (start hb there, or see 'A worker must run without hb now' in 'man hb-kube')"

static const char *api_fault(const struct controller *ctrl)
{
	if (*ctrl->trouble)
		return ctrl->trouble;
	if (*ctrl->trial.fault)
		return ctrl->trial.fault;
	for_each_remote(remote, ctrl) {
		if (*remote->takeover.fault)
			return remote->takeover.fault;
		if (*remote->marks.fault)
			return remote->marks.fault;
		if (*remote->unmark.fault)
			return remote->unmark.fault;
	}
	return ctrl->own.job.fault;
}

static const char *ring_fault(const struct controller *ctrl)
{
	if (!ctrl->cluster.action_limit.val)
		return NO_LIMIT;
	if (!hb_group_list_size(ctrl->groups) || ctrl->n_nodes < 2)
		return TOO_FEW;
	if (ctrl->own.job.missing)
		return NO_NODE;
	return "";
}

/* The journal gets it too, unless it has just been @said. */
static void fault_tell(enum hb_fault_kind kind, const char *subject,
		       const char *before, const char *why, char said[SAME])
{
	status_fault(kind, subject, why);
	if (*why && strncmp(said, why, SAME - 1) != 0)
		hb_warn("%s%s", before, why);
	snprintf(said, SAME, "%.*s", SAME - 1, why);
}

/* Other marks end when the kubelet renews its Lease. */
static void holds_tell(const struct controller *ctrl)
{
	char text[sizeof(FENCED) + HB_NAME_MAX];
	const struct kube_node *mark;

	for_each_remote(remote, ctrl) {
		mark = marked_find(ctrl, remote->name);
		if (!mark || mark->mark != KUBE_FENCED)
			continue;
		snprintf(text, sizeof(text), FENCED, remote->name);
		status_hold(remote->name, text);
	}
}

void faults_publish(const struct controller *ctrl)
{
	static char api[SAME], ring[SAME], lease[SAME], rights[SAME];

	fault_tell(HB_FAULT_FAILED, "kubernetes", "", api_fault(ctrl), api);
	fault_tell(HB_FAULT_UNFIT, "members", "", ring_fault(ctrl), ring);
	fault_tell(HB_FAULT_FAILED, "lease", "this node holds no lease: ",
		   ctrl->own.obstacle, lease);
	fault_tell(HB_FAULT_IDLE, "rights", "", ctrl->trial.note, rights);
	holds_tell(ctrl);
	status_faults_publish();
	status_trying(!ctrl->trial.ended);
}
