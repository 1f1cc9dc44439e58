// SPDX-License-Identifier: GPL-2.0
/* hb-kube: take the pods of a dead node out of their Services, and move them
 * after a takeover. Kubernetes' own detection goes on, so without this process
 * everything takes as long as it does without hb.
 */
#include <string.h>

#include "daemons/kube/bridge.h"
#include "runtime/file.h"
#include "runtime/status.h"

#define STOP_NS		(10 * NS_PER_SEC)

static int kernel_read(struct bridge *bridge)
{
	struct daemon *daemon = bridge->daemon;
	struct hb_node *node;
	int err = hb_get_node(daemon->conn, &node);

	if (err)
		return daemon_fail(daemon, err, "node");
	/* The name decides about the group, and so about the rights. */
	if (strcmp(bridge->self, hb_node_name(node)) != 0) {
		snprintf(bridge->self, sizeof(bridge->self), "%s",
			 hb_node_name(node));
		job_stop(&bridge->own.job);
		own_touch(bridge);
		bridge->trial.at_ns = 0;
	}
	hb_node_free(node);
	hb_peer_list_free(bridge->peers);
	hb_group_list_free(bridge->groups);
	bridge->groups = NULL;
	err = hb_get_peers(daemon->conn, &bridge->peers) ?:
	      hb_get_groups(daemon->conn, &bridge->groups);
	if (err)
		return daemon_fail(daemon, err, "peers");
	bridge->n_nodes = 0;
	for (size_t i = 0; i < hb_peer_list_size(bridge->peers); i++)
		bridge->n_nodes +=
			peer_is_node(hb_peer_list_at(bridge->peers, i));
	return 0;
}

static void stop_tend(struct bridge *bridge, bool busy)
{
	struct daemon *daemon = bridge->daemon;
	bool free = own_is_free(bridge);

	daemon_wake_at(daemon, bridge->stop_ns);
	if ((busy || !free) && daemon->now_ns < bridge->stop_ns)
		return;
	if (bridge->reloads)
		daemon_restart(daemon);
	if (!free)
		hb_warn("the lease of this node stays armed, because its Node still has the number");
	daemon_exit(daemon, free && !bridge->reloads ? 0 : HB_EXIT_KERNEL);
}

static int bridge_round(struct daemon *daemon)
{
	struct bridge *bridge = daemon->data;
	int code = kernel_read(bridge);
	bool busy;

	if (code || daemon->option)
		return code ?: gate_round(bridge);
	own_tend(bridge);
	subjects_tend(bridge);
	trial_tend(bridge);
	busy = events_tend(bridge);
	faults_publish(bridge);
	daemon->starting = !bridge->trial.ended;
	/* No event tells of new peers that are not heard. */
	if (bridge->n_nodes < 2)
		daemon_wake_at(daemon, hb_deadline(NS_PER_SEC));
	if (bridge->stop_ns)
		stop_tend(bridge, busy);
	return 0;
}

/* The others may have marked this node while it did not hear them. */
static void bridge_event(struct daemon *daemon, const struct hb_event *event)
{
	struct bridge *bridge = daemon->data;

	if (event && hb_event_type_id(event) != HB_EVENT_TYPE_STATE)
		return;
	subjects_touch(bridge, event ? hb_event_peer(event) : NULL);
	if (!event || hb_event_state_id(event) == HB_STATE_UP)
		own_touch(bridge);
}

static int bridge_start(struct daemon *daemon)
{
	struct bridge *bridge = daemon->data;
	struct hb_cluster *cluster = &bridge->cluster;
	int code = hb_cluster_start(cluster, daemon->words[0] ?:
				    HB_CLUSTER_FILE);

	bridge->daemon = daemon;
	bridge->own.job = (struct job){ bridge, bridge->self, &bridge->own };
	if (code)
		return code;
	status_trying(true);
	daemon_file_loaded(cluster, cluster->dry_run.val);
	if (cluster->members.engine != HB_ENGINE_KUBERNETES ||
	    (daemon->option && gate_is_idle(cluster))) {
		daemon_exit(daemon, 0);
	} else if (!daemon->option) {
		kube_init(&bridge->kube, daemon->loop, cluster->members.place);
		marked_open(bridge);
	}
	return 0;
}

/* A planned end disarms the fence. A gate that is stopped must not open. */
static void bridge_stop(struct daemon *daemon)
{
	struct bridge *bridge = daemon->data;

	if (daemon->option)
		daemon_exit(daemon, HB_EXIT_KERNEL);
	bridge->reloads = false;
	bridge->stop_ns = bridge->stop_ns ?: hb_deadline(STOP_NS);
	daemon_wake(daemon);
}

/* The new file may no longer name the group or the cluster of the lease. */
static void bridge_reload(struct daemon *daemon)
{
	struct bridge *bridge = daemon->data;

	if (daemon->option || bridge->stop_ns ||
	    !daemon_file_is_right(bridge->cluster.file))
		return;
	bridge_stop(daemon);
	bridge->reloads = true;
}

int main(int argc, char **argv)
{
	static const struct daemon_ops ops = {
		.name = "hb-kube", .usage = "[--wait] [FILE]",
		.option = "--wait", .most = 1,
		.start = bridge_start, .event = bridge_event,
		.round = bridge_round, .reload = bridge_reload,
		.stop = bridge_stop,
	};
	static struct bridge bridge;

	return daemon_main(&ops, &bridge, argc, argv);
}
