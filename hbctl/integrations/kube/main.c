// SPDX-License-Identifier: GPL-2.0
/* hb-kube: take the pods of a dead node out of their Services, and move them
 * after a takeover. Kubernetes' own detection goes on, so without this process
 * everything takes as long as it does without hb.
 */
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "integrations/kube/controller.h"
#include "runtime/file.h"
#include "runtime/status.h"

#define STOP_NS		(10 * NS_PER_SEC)
#define KEEPS_LEASE	"/run/hb/keeps-lease"

static int groups_read(struct controller *ctrl)
{
	hb_group_list_free(ctrl->groups);
	return hb_get_groups(ctrl->daemon->conn, &ctrl->groups);
}

/* The groups come last, so that they know of each death among the peers. */
static int peers_read(struct controller *ctrl)
{
	int err;

	hb_peer_list_free(ctrl->peers);
	err = hb_get_peers(ctrl->daemon->conn, &ctrl->peers) ?:
	      groups_read(ctrl);
	ctrl->current = true;
	ctrl->n_nodes = 0;
	for (size_t i = 0; !err && i < hb_peer_list_size(ctrl->peers); i++)
		ctrl->n_nodes +=
			peer_is_node(hb_peer_list_at(ctrl->peers, i));
	return err;
}

/* Silences grow without an event. They decide about a death, about a takeover,
 * and about a mark on the Node of this node.
 */
static bool needs_peers(const struct controller *ctrl)
{
	return !ctrl->current || ctrl->n_nodes < 2 || ctrl->daemon->option ||
	       ctrl->own.due || ctrl->own.job.node.mark ||
	       remotes_need_peers(ctrl);
}

static int kernel_read(struct controller *ctrl)
{
	struct daemon *daemon = ctrl->daemon;
	struct hb_node *node;
	int err = hb_get_node(daemon->conn, &node);

	if (err)
		return daemon_fail(daemon, err, "node");
	/* The name decides about the group, and so about the rights. */
	if (strcmp(ctrl->self, hb_node_name(node)) != 0) {
		snprintf(ctrl->self, sizeof(ctrl->self), "%s",
			 hb_node_name(node));
		job_stop(&ctrl->own.job);
		own_touch(ctrl);
		ctrl->trial.at_ns = 0;
	}
	hb_node_free(node);
	/* The groups can tell of a takeover before its event does. */
	if (!needs_peers(ctrl))
		err = groups_read(ctrl);
	if (!err && needs_peers(ctrl))
		err = peers_read(ctrl);
	ctrl->current &= !err;
	return err ? daemon_fail(daemon, err, "peers") : 0;
}

static void stop_tend(struct controller *ctrl, bool busy)
{
	struct daemon *daemon = ctrl->daemon;
	bool free = own_is_free(ctrl);

	daemon_wake_at(daemon, ctrl->stop_ns);
	if ((busy || !free) && daemon->now_ns < ctrl->stop_ns)
		return;
	if (ctrl->reloads)
		daemon_restart(daemon);
	if (!free)
		hb_warn("the lease of this node stays armed, because its Node still has the number");
	daemon_exit(daemon, free && !ctrl->reloads ? 0 : HB_EXIT_KERNEL);
}

static int controller_round(struct daemon *daemon)
{
	struct controller *ctrl = daemon->data;
	int code = kernel_read(ctrl);
	bool busy;

	if (code || daemon->option)
		return code ?: kubelet_wait_round(ctrl);
	own_tend(ctrl);
	remotes_tend(ctrl);
	trial_tend(ctrl);
	busy = events_tend(ctrl);
	faults_publish(ctrl);
	daemon->starting = !ctrl->trial.ended;
	/* No event tells of new peers that are not heard. */
	if (ctrl->n_nodes < 2)
		daemon_wake_at(daemon, hb_deadline(NS_PER_SEC));
	if (ctrl->stop_ns)
		stop_tend(ctrl, busy);
	return 0;
}

/* The others may have marked this node while it did not hear them. */
static void controller_event(struct daemon *daemon,
			     const struct hb_event *event)
{
	struct controller *ctrl = daemon->data;

	if (event && hb_event_type_id(event) != HB_EVENT_TYPE_STATE)
		return;
	ctrl->current = false;
	remotes_touch(ctrl, event ? hb_event_peer(event) : NULL);
	if (!event || hb_event_state_id(event) == HB_STATE_UP)
		own_touch(ctrl);
}

/* The pods end with the machine, so the number and the lease stay, and a
 * takeover follows. The unit sends this signal. With the file, hb.service
 * leaves the goodbye to the kernel, so that no slow shutdown is fenced.
 */
static int on_shutdown(sd_event_source *, const struct signalfd_siginfo *,
		       void *data)
{
	struct controller *ctrl = data;

	if (!own_is_free(ctrl) && !ctrl->own.is.dry &&
	    mknod(KEEPS_LEASE, S_IFREG | 0644, 0) && errno != EEXIST)
		hb_file_fail(NULL, KEEPS_LEASE);
	events_log(ctrl->self, "the machine stops, so its lease stays armed");
	daemon_exit(ctrl->daemon, 0);
	return 0;
}

static int controller_start(struct daemon *daemon)
{
	struct controller *ctrl = daemon->data;
	struct hb_cluster *cluster = &ctrl->cluster;
	int code = hb_cluster_start(cluster, daemon->words[0] ?:
				    HB_CLUSTER_FILE);

	ctrl->daemon = daemon;
	ctrl->own.job = (struct job){ ctrl, ctrl->self, &ctrl->own };
	if (code)
		return code;
	status_trying(true);
	daemon_file_loaded(cluster, cluster->dry_run.val);
	if (cluster->members.engine != HB_ENGINE_KUBERNETES ||
	    (daemon->option && kubelet_may_start(cluster))) {
		daemon_exit(daemon, 0);
	} else if (!daemon->option) {
		kube_init(&ctrl->kube, daemon->loop, cluster->members.place);
		marked_open(ctrl);
		daemon_signal(daemon, SIGUSR1, on_shutdown, ctrl);
		/* A soft reboot keeps /run. */
		unlink(KEEPS_LEASE);
	}
	return 0;
}

/* A planned end disarms the fence. A --wait that is stopped must fail. */
static void controller_stop(struct daemon *daemon)
{
	struct controller *ctrl = daemon->data;

	if (daemon->option)
		daemon_exit(daemon, hb_fail(HB_EXIT_KERNEL,
					    "a signal has ended the wait"));
	ctrl->reloads = false;
	ctrl->stop_ns = ctrl->stop_ns ?: hb_deadline(STOP_NS);
	daemon_wake(daemon);
}

/* The new file may no longer name the group or the cluster of the lease. */
static void controller_reload(struct daemon *daemon)
{
	struct controller *ctrl = daemon->data;

	if (daemon->option || ctrl->stop_ns ||
	    !daemon_file_is_right(ctrl->cluster.file))
		return;
	controller_stop(daemon);
	ctrl->reloads = true;
}

int main(int argc, char **argv)
{
	static const struct daemon_ops ops = {
		.name = "hb-kube", .usage = "[--wait] [FILE]",
		.option = "--wait", .most = 1,
		.start = controller_start, .event = controller_event,
		.round = controller_round, .reload = controller_reload,
		.stop = controller_stop,
	};
	static struct controller ctrl;
	int code = daemon_main(&ops, &ctrl, argc, argv);

	kubelet_wait_end(&ctrl);
	return code;
}
