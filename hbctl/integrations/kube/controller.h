/* SPDX-License-Identifier: GPL-2.0 */
/* hb-kube tells Kubernetes what the kernel knows. It has these objects:
 *
 * A Node carries all that the daemons tell each other. Each write fails if the
 * Node has changed since it was read. Its label hb/down has four states:
 *
 *	none	the node lives, or its marks were taken back
 *	marking	an observer has claimed the death, and counts for ActionLimit
 *	marked	its pods are not ready and it has the taint hb/down, unless that
 *		count was too high
 *	fenced	its lease has ended, and its pods are being deleted. They are
 *		gone when the annotation hb/lease is gone too.
 *
 * A pod is ready, suspended by hb, failed by hb, or deleted: struct pod.
 * A remote is another node, in a state of enum remote_state.
 * This node takes the steps of enum own_step.
 * A job is a series of requests about one Node, and has one step at a time.
 * The controller owns all of them, and tends each in every round.
 *
 * Each file calls only the files that follow it here, job.c, and the rules.
 */
#ifndef HB_KUBE_CONTROLLER_H
#define HB_KUBE_CONTROLLER_H

#include "cluster/cluster.h"
#include "integrations/clients/kube-watch.h"
#include "integrations/kube/job.h"
#include "integrations/kube/rules.h"
#include "runtime/daemon.h"

/* Any state returns to the first when the peer is heard again. */
enum remote_state {
	REMOTE_ALIVE,		/* or never heard, or it has only stopped hb */
	REMOTE_DOWN,		/* dead, and not judged yet */
	REMOTE_WITHHELD,	/* the safety rules hold its marks back */
	REMOTE_ALLOWED,		/* they allow them, once a quorum agrees */
	REMOTE_DONE,		/* nothing is left to write about this death */
};

/**
 * struct remote - another node; times with _ns are of CLOCK_MONOTONIC
 * @next: the next node in the list of all
 * @name: the name of the peer and of its Node
 * @turn: how many others write about it before this node
 * @state: how far its death is handled
 * @silence: the silence of its last death
 * @overdue: that death was late, and still had no quorum
 * @due_ns: the time since which the marks for this death are allowed and
 *	confirmed, or 0
 * @writer: the other node that has begun to write the marks
 * @writer_ns: the time since which @writer is known
 * @held_ns: when the safety rules last held its marks back
 * @acted_ns: when they last allowed them
 * @lease: in a dry run, the number of its last lease, or 0
 * @ended: the number of its last lease that has ended, or 0
 * @ended_ns: the time since which @ended is known
 * @fence: what has killed the pods of the lease @ended
 * @deleted_ns: the time since which these pods are deleted, or 0
 * @stateful: the last list of these pods had one of a StatefulSet
 * @used: the last such lease whose takeover is over
 * @unmark_ms: the marks that the next fields are about
 * @unmark_ns: the time since which these marks are known
 * @renewed_ms: the first time that the kubelet's Lease showed after them, or 0
 * @marks: takes the pods out of their Services
 * @takeover: deletes them
 * @unmark: takes the marks back if the kubelet lives
 */
struct remote {
	struct remote *next;
	char name[HB_NAME_MAX + 1];
	unsigned int turn;
	enum remote_state state;
	struct silence silence;
	bool overdue;
	char writer[HB_NAME_MAX + 1];
	__u64 due_ns, writer_ns, held_ns, acted_ns;
	__u64 lease, ended, ended_ns, deleted_ns, used;
	struct fence fence;
	bool stateful;
	__u64 unmark_ms, unmark_ns, renewed_ms;
	struct job marks, takeover, unmark;
};

/**
 * struct own - this node
 * @is: what it knows of itself
 * @section: the section of its group with MovePods, or NULL
 * @group: the name of the group of its lease, or ""
 * @due: its Node must be read
 * @stale: the Node must be read once more, because something has happened
 *	during the job
 * @job: does this, and all that follows
 * @written: the last number that it has written
 * @cgroup: the path of the cgroup that its fence kills, or ""
 * @cgroup_ns: the time until which the cgroup of the fence may be missing
 * @second_ns: when to look for marks on pods that have come late, or 0
 * @look_ns: when a member of that group reads its Node again
 * @server: the last one whose cache was compared with the pods
 * @resets: the fence of its group stops the whole machine
 * @restarted: systemd has been asked to restart the kubelet
 * @obstacle: why it holds no lease, or ""
 */
struct own {
	struct own_status is;
	const struct hb_group_section *section;
	char group[HB_NAME_MAX + 1];
	char cgroup[sizeof("/sys/fs/cgroup/") + HB_FENCE_TARGET_MAX];
	bool due, stale;
	struct job job;
	__u64 written, cgroup_ns, second_ns, look_ns;
	size_t server;
	bool resets, restarted;
	char obstacle[KUBE_WHY_SIZE];
};

/**
 * struct trial - whether the API would take all requests
 * @call: asks for one right
 * @next: the number of the right that @call asks for
 * @at_ns: when
 * @stamp: the stamp of the kubeconfig with which it asks
 * @ended: there has been a result
 * @fault: what the result shows to be wrong, or ""
 * @note: what the result shows could be better, or ""
 */
struct trial {
	struct kube_call call;
	size_t next;
	__u64 at_ns, stamp;
	bool ended;
	char fault[KUBE_WHY_SIZE];
	char note[KUBE_WHY_SIZE];
};

/**
 * struct outbox - the Events that the API has not taken yet
 * @queue: their bodies
 * @call: sends the first
 * @failures: how often the first Event could not be sent
 * @retry_ns: when to send it again
 */
struct outbox {
	json_t *queue;
	struct kube_call call;
	unsigned int failures;
	__u64 retry_ns;
};

/**
 * struct controller - the daemon
 * @daemon: its runtime
 * @cluster: the file
 * @kube: its client
 * @self: the name of this node
 * @peers: the peers as the kernel had them in the last round that needed them
 * @current: no peer has changed its state since then
 * @n_nodes: how many of @peers are nodes
 * @groups: the groups as the kernel has them in this round
 * @watch: the watch of the Nodes with hb's marks
 * @marked: the Nodes that @watch has found
 * @n_marked: the number of these Nodes
 * @deaths: the Nodes that were marked in the last minute, also if their marks
 *	are gone
 * @n_deaths: the number of these deaths
 * @trouble: why @watch fails, or ""
 * @remotes: the first one
 * @own: the Node and the lease of this machine
 * @trial: whether the API would take all requests
 * @outbox: the Events that the API has not taken yet
 * @stop_ns: when to end at the latest, or 0
 * @reloads: it starts again instead
 * @placeholder: the cgroup that "hb-kube --wait" has made, or ""
 */
struct controller {
	struct daemon *daemon;
	struct hb_cluster cluster;
	struct kube kube;
	char self[HB_NAME_MAX + 1];
	struct hb_peer_list *peers;
	bool current;
	size_t n_nodes;
	struct hb_group_list *groups;
	struct kube_watch watch;
	struct kube_node *marked;
	size_t n_marked;
	struct kube_node *deaths;
	size_t n_deaths;
	char trouble[KUBE_WHY_SIZE];
	struct remote *remotes;
	struct own own;
	struct trial trial;
	struct outbox outbox;
	__u64 stop_ns;
	bool reloads;
	char placeholder[sizeof("/sys/fs/cgroup/") + HB_FENCE_TARGET_MAX];
};

#define for_each_remote(remote, ctrl) \
	for (auto remote = (ctrl)->remotes; (remote); \
	     (remote) = (remote)->next)

static inline __u64 clock_ms(void)
{
	return hb_clock_ns(CLOCK_REALTIME) / NS_PER_MS;
}

/* Routers and the sessions of other programs are no Nodes, and have no say. */
static inline bool peer_is_node(const struct hb_peer *peer)
{
	return hb_peer_protocol_id(peer) != HB_PROTOCOL_BFD &&
	       !*hb_peer_owner(peer);
}

/* faults.c: tell the journal and hbctl what keeps the daemon from its work. */
void faults_publish(const struct controller *ctrl);

/* remotes.c: decide for each peer which of its jobs may run. */
void remotes_tend(struct controller *ctrl);
/* Does a death or a takeover need the present silences of the peers? */
bool remotes_need_peers(const struct controller *ctrl);
/* The state of this peer has changed, or of any for NULL. */
void remotes_touch(struct controller *ctrl, const char *name);

/* own.c: this node's return, and its lease */
void own_tend(struct controller *ctrl);
/* Whether the daemon can end without leaving a fence armed */
bool own_is_free(const struct controller *ctrl);

/* reconcile.c and takeover.c: the steps of the jobs of a remote */
extern const step_t marks_steps[], unmark_steps[], takeover_steps[];

/* caches.c: a step of this node's job, after a list of its pods */
enum flow caches_compare(struct job *job);

/* strays.c: the first two steps of this node's job, which set is.strays */
enum flow strays_list(struct job *job);
enum flow strays_judge(struct job *job);

/* marked.c: follow the Nodes with hb's marks. */
void marked_open(struct controller *ctrl);
const struct kube_node *marked_find(const struct controller *ctrl,
				    const char *name);
/* Count this Node for ActionLimit, for a minute after it has got its marks. */
void marked_count(struct controller *ctrl, const struct kube_node *node);
/* Read this node's own Node soon. */
static inline void own_touch(struct controller *ctrl)
{
	ctrl->own.due = true;
	ctrl->own.stale = ctrl->own.job.step;
}

/* trial.c */
void trial_tend(struct controller *ctrl);

/* kubelet.c: the kubelet of a member starts only with a lease. */
const struct hb_group_section *kubelet_group(const struct controller *ctrl);
/* Whether "hb-kube --wait" has no need to ask the kernel */
bool kubelet_may_start(const struct hb_cluster *cluster);
/* A round of "hb-kube --wait". Returns an exit code. */
int kubelet_wait_round(struct controller *ctrl);
void kubelet_wait_end(struct controller *ctrl);
bool kubelet_has_drop_in(const char *unit);
bool kubelet_waits(void);
/* Returns 0 or a negative errno, and does not wait. */
int kubelet_restart(struct daemon *daemon, const char *unit);

/* events.c: a line in the journal, and the same as an Event of the Node */
void __printf(2, 3) events_log(const char *node, const char *fmt, ...);
void __printf(4, 5) events_post(struct controller *ctrl, const char *node,
				const char *reason, const char *fmt, ...);
/* Returns whether Events are under way. */
bool events_tend(struct controller *ctrl);

#endif
