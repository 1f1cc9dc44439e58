// SPDX-License-Identifier: GPL-2.0
/* An hb-kube that would write nothing after a death must not look healthy. */
#include <string.h>

#include "daemons/kube/bridge.h"
#include "runtime/status.h"

/* The rest of a message can tell how long a try took. */
#define SAME	60
#define NO_LIMIT \
	"ActionLimit=0 withholds the marks at every death; for no limit, write the number of nodes"
#define TOO_FEW \
	"it knows fewer than three nodes, so no quorum can confirm a death"
#define NO_NODE \
	"Kubernetes has no Node with the name of this node; a section [Node] must have exactly the name of its Node"

static const char *api_fault(const struct bridge *bridge)
{
	const struct subject *subject;

	if (*bridge->trouble)
		return bridge->trouble;
	if (*bridge->trial.fault)
		return bridge->trial.fault;
	for_each_subject(subject, bridge) {
		if (*subject->takeover.fault)
			return subject->takeover.fault;
		if (*subject->marks.fault)
			return subject->marks.fault;
		if (*subject->sweep.fault)
			return subject->sweep.fault;
	}
	return bridge->own.job.fault;
}

static const char *ring_fault(const struct bridge *bridge)
{
	if (!bridge->cluster.action_limit.val)
		return NO_LIMIT;
	if (!hb_group_list_size(bridge->groups) || bridge->n_nodes < 2)
		return TOO_FEW;
	if (bridge->own.job.missing)
		return NO_NODE;
	return "";
}

void faults_publish(const struct bridge *bridge)
{
	const struct hb_fault all[] = {
		{ HB_FAULT_FAILED, "kubernetes", api_fault(bridge) },
		{ HB_FAULT_UNFIT, "members", ring_fault(bridge) },
		{ HB_FAULT_FAILED, "lease", bridge->own.obstacle },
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
	status_trying(!bridge->trial.ended);
}
