// SPDX-License-Identifier: GPL-2.0
/* The table of daemons */
#include <string.h>

#include "plan/kinds.h"
#include "state/daemons.h"

static bool has_actions(const struct hb_cluster *cluster,
			const struct hb_node_spec *spec)
{
	bool has = cluster->actions.n;

	hb_for_each(service, cluster->services, cluster->n_services)
		has |= service->actions.n > 0;
	if (spec) {
		hb_for_each(peer, spec->peers, spec->n_peers)
			has |= peer->node->actions.n > 0;
		return has;
	}
	hb_for_each_node(node, cluster)
		has |= node->actions.n > 0;
	hb_for_each_router(router, cluster)
		has |= router->node.actions.n > 0;
	return has;
}

static bool has_engine(const struct hb_cluster *cluster,
		       const struct hb_node_spec *)
{
	return cluster->members.engine;
}

static bool has_kubernetes(const struct hb_cluster *cluster,
			   const struct hb_node_spec *)
{
	return cluster->members.engine == HB_ENGINE_KUBERNETES;
}

const struct hb_daemon_kind hb_daemon_kinds[] = {
	[HB_DAEMON_ACT] = {
		"hb-act", "no action follows a death",
		HB_RUNS_ACTIONS | HB_FOR_TARGETS | HB_GIVES_PULSE, has_actions,
		hb_act_settings,
	},
	[HB_DAEMON_RING] = {
		"hb-ring",
		"the ring does not follow its members, and deaths are not passed on",
		HB_ON_DEMAND | HB_QUIET_WITHOUT_WORK | HB_WRITES_ROSTER,
		has_engine, hb_ring_settings,
		.unready = {
			"knows no members yet",
			"'journalctl -u hb-ring' says whether its engine answers.",
		},
	},
	[HB_DAEMON_KUBE] = {
		"hb-kube",
		"Kubernetes does not learn of a death from this node",
		HB_ON_DEMAND, has_kubernetes, hb_kube_settings,
		.unready = {
			"has not reached Kubernetes yet",
			"'journalctl -u hb-kube' says whether the API answers.",
		},
		.uninstalled = {
			"is not installed", "Install the package hb-kube.",
		},
	},
	[HB_DAEMON_UNITS] = {
		"hb-units", "no node learns what becomes of the units here",
		HB_FOR_UNITS | HB_QUIET_WITHOUT_WORK,
	},
	[HB_DAEMON_ETCD] = {
		"hb-etcd",
		"this node has no fast failover, and nothing arms or disarms its fence",
		HB_PER_GROUP | HB_IF_ENABLED,
	},
	[HB_DAEMON_FRR] = {
		"hb-frr", "FRR learns of no failure",
		HB_STANDS_ALONE | HB_IF_ENABLED,
		.owner = HB_FRR_OWNER, .socket = HB_FRR_SOCKET_PATH,
		.uninstalled = {
			"does not run",
			"Install hb-frr, or remove --dplaneaddr from /etc/frr/daemons and restart FRR.",
		},
		.fault = {
			"bfdd",
			"See 'systemctl status frr'. /etc/frr/daemons needs bfdd=yes, and --dplaneaddr in bfdd_options.",
		},
	},
};

const struct hb_daemon_kind *hb_daemon_kind(const char *name)
{
	hb_for_each_daemon(kind)
		if (!strcmp(kind->name, name))
			return kind;
	return NULL;
}
