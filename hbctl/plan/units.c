// SPDX-License-Identifier: GPL-2.0
/* Without hb.service, a node has no actions, and says no goodbye. */
#include <stdlib.h>
#include <unistd.h>

#include "base/systemctl.h"
#include "plan/daemons.h"
#include "state/daemons.h"
#include "state/process.h"
#include "state/unit.h"

static bool runs(const char *name)
{
	struct hb_daemon daemon;

	hb_daemon_read(&daemon, name, NULL);
	hb_daemon_free(&daemon);
	return daemon.runs;
}

static bool has_actions(const struct hb_cluster *cluster)
{
	const struct hb_service_section *service;
	const struct hb_node_section *node;
	bool has = cluster->actions.n;

	hb_for_each_node(node, cluster)
		has |= node->actions.n > 0;
	for (size_t i = 0; i < cluster->n_routers; i++)
		has |= cluster->routers[i].node.actions.n > 0;
	hb_for_each(service, cluster->services, cluster->n_services)
		has |= service->actions.n > 0;
	return has;
}

static int enabled_start(const char *unit)
{
	return hb_unit_is_enabled(unit, HB_UNIT_NOW) ? hb_unit_start(unit) : 0;
}

/* A stopped hb-act stays stopped, because this is how an operator stops all
 * actions in an emergency. hb-ring ends by itself without an engine.
 */
int hb_units_start(const struct hb_cluster *cluster)
{
	bool inside = hb_process_is_in_unit("hb.service");

	if (getenv("HB_DAEMONS") || access("/run/systemd/system", F_OK) ||
	    !hb_process_is_here(1))
		return 0;
	if (!inside && !hb_unit_is_active("hb.service") &&
	    hb_unit_is_enabled("hb.service", HB_UNIT_NOW))
		return hb_unit_start("hb.service") ?:
		       enabled_start("hb-act.service");
	if (!inside && has_actions(cluster) && !runs("hb-act"))
		hb_warn("hb-act does not run, so no action will; start it with 'systemctl start hb-act'");
	if (cluster->members.engine && !runs("hb-ring")) {
		int code = enabled_start("hb-ring.service");

		if (code)
			return code;
	}
	if (cluster->members.engine == HB_ENGINE_KUBERNETES && !runs("hb-kube"))
		return enabled_start("hb-kube.service");
	return 0;
}
