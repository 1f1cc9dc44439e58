// SPDX-License-Identifier: GPL-2.0
/* An hb-kube that would write nothing after a death must not look healthy. */
#include <string.h>

#include "daemons/kube/controller.h"
#include "runtime/status.h"

/* The rest of a message can tell how long a try took. */
#define SAME	60
#define NO_LIMIT \
	"ActionLimit=0 withholds the marks at every death; for no limit, write the number of nodes"
#define TOO_FEW \
	"it knows fewer than three nodes, so no quorum can confirm a death"
#define NO_NODE \
	"Kubernetes has no Node with the name of this node; a section [Node] must have exactly the name of its Node"

static const char *api_fault(const struct controller *ctrl)
{
	const struct remote *remote;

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

void faults_publish(const struct controller *ctrl)
{
	const struct hb_fault all[] = {
		{ HB_FAULT_FAILED, "kubernetes", api_fault(ctrl) },
		{ HB_FAULT_UNFIT, "members", ring_fault(ctrl) },
		{ HB_FAULT_FAILED, "lease", ctrl->own.obstacle },
	};
	static char said[ARRAY_SIZE(all)][SAME];
	struct hb_fault faults[ARRAY_SIZE(all)];
	size_t n = 0;

	for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
		if (*all[i].why)
			faults[n++] = all[i];
		if (*all[i].why && strncmp(said[i], all[i].why, SAME - 1) != 0)
			hb_warn("%s%s", strcmp(all[i].action, "lease") ? "" :
				"this node holds no lease: ", all[i].why);
		snprintf(said[i], SAME, "%.*s", SAME - 1, all[i].why);
	}
	status_faults(faults, n);
	status_trying(!ctrl->trial.ended);
}
