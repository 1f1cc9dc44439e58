// SPDX-License-Identifier: GPL-2.0
/* What the kernel says about each peer, and which jobs follow from that. There
 * is no leader: all observers would write, one after the other, and each first
 * reads what the others have done.
 */
#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "integrations/kube/controller.h"
#include "integrations/safety/judge.h"
#include "integrations/safety/turn.h"

#define TURN_NS		(200 * NS_PER_MS)
/* For work that somebody else has probably done, or that can wait */
#define SLOW_TURN_NS	(2 * NS_PER_SEC)
/* When to judge again, because a reason to wait can end without an event */
#define UNSURE_NS	(10 * NS_PER_MS)
#define WITHHELD_NS	NS_PER_SEC

static struct remote *remote_find(const struct controller *ctrl,
				  const char *name)
{
	for_each_remote(remote, ctrl)
		if (!strcmp(remote->name, name))
			return remote;
	return NULL;
}

static struct remote *remote_need(struct controller *ctrl, const char *name)
{
	struct remote *remote = remote_find(ctrl, name);

	if (remote)
		return remote;
	remote = hb_need(calloc(1, sizeof(*remote)));
	snprintf(remote->name, sizeof(remote->name), "%s", name);
	remote->marks = (struct job){ ctrl, remote->name, remote };
	remote->takeover = remote->marks;
	remote->unmark = remote->marks;
	remote->next = ctrl->remotes;
	ctrl->remotes = remote;
	return remote;
}

static void remotes_prune(struct controller *ctrl)
{
	struct remote **link = &ctrl->remotes, *remote;

	while ((remote = *link)) {
		if (hb_peer_list_find(ctrl->peers, remote->name)) {
			link = &remote->next;
			continue;
		}
		job_stop(&remote->marks);
		job_stop(&remote->takeover);
		job_stop(&remote->unmark);
		*link = remote->next;
		free(remote);
	}
}

void remotes_touch(struct controller *ctrl, const char *name)
{
	for_each_remote(remote, ctrl)
		if (!name || !strcmp(remote->name, name))
			remote->state = REMOTE_ALIVE;
}

static unsigned int turn_in(const struct hb_group *group, const char *self,
			    const char *name)
{
	const struct hb_member *other = NULL;
	unsigned int turn = 0;

	while ((other = hb_group_next_member(group, other)))
		turn += hb_member_state_id(other) == HB_MEMBER_STATE_UP &&
			rule_speaks_first(hb_ring_hash(hb_member_name(other)),
					  hb_ring_hash(self),
					  hb_ring_hash(name));
	return turn;
}

/* Fills in @remote->turn and @death->isolated_in. The group of a ring judges
 * only its subject. Returns whether a quorum misses the node.
 */
static bool groups_ask(const struct controller *ctrl, struct remote *remote,
		       struct death *death)
{
	bool confirmed = false, observed = false, its;
	const struct hb_member *member;
	const struct hb_group *group;

	remote->turn = 0;
	for (size_t i = 0; i < hb_group_list_size(ctrl->groups); i++) {
		group = hb_group_list_at(ctrl->groups, i);
		member = hb_group_find_member(group, remote->name);
		its = !strcmp(hb_group_subject(group), remote->name);
		if (member &&
		    hb_group_state_id(group) == HB_GROUP_STATE_ISOLATED)
			death->isolated_in = hb_group_name(group);
		if (!member || (*hb_group_subject(group) && !its))
			continue;
		confirmed |= hb_member_state_id(member) >=
			     HB_MEMBER_STATE_CONFIRMED;
		if (!observed)
			remote->turn = turn_in(group, ctrl->self,
					       remote->name);
		observed |= its;
	}
	return confirmed;
}

static struct witness witness_of(const struct controller *ctrl,
				 const struct hb_peer *peer)
{
	const struct remote *its = remote_find(ctrl, hb_peer_name(peer));

	if (!peer_is_node(peer))
		return (struct witness){ };
	return (struct witness){
		.up = hb_peer_state_id(peer) == HB_STATE_UP,
		.down = hb_peer_state_id(peer) == HB_STATE_DOWN,
		.withheld = its && its->state == REMOTE_WITHHELD,
		.silence = hb_peer_silence_ns(peer),
		.interval = hb_peer_interval_us(peer) * NS_PER_US,
		.acted_at = its ? its->acted_ns : 0,
	};
}

/* The judge of hb-act, and then its limit for the whole cluster. A quorum says
 * more than this machine's link or lateness, and the kubelet's Lease more than
 * its TCP connections.
 */
static struct decision judge(const struct controller *ctrl,
			     const struct remote *remote, struct death death,
			     size_t index)
{
	size_t n = hb_peer_list_size(ctrl->peers);
	const struct hb_peer *dead = hb_peer_list_at(ctrl->peers, index);
	struct witness *peers = hb_need(calloc(n, sizeof(*peers)));
	struct decision decision;

	for (size_t i = 0; i < n; i++)
		peers[i] = witness_of(ctrl,
				      hb_peer_list_at(ctrl->peers, i));
	death.history = (struct history){
		ctrl->daemon->now_ns, remote->held_ns,
		ctrl->cluster.action_limit.val,
	};
	death.peers = peers;
	death.n_peers = n;
	death.dead = &peers[index];
	death.panic = hb_peer_reason_id(dead) == HB_REASON_PANIC;
	death.tcp_ms = TCP_NONE;
	decision = judge_death(&death);
	free(peers);
	if (decision.verdict != VERDICT_GO ||
	    marked_find(ctrl, remote->name))
		return decision;
	return judge_reported(&(struct reported_death){
		death.history, .tcp_ms = TCP_NONE,
		.died = rule_deaths(ctrl->deaths, ctrl->n_deaths, remote->name,
				    clock_ms()),
	});
}

static void decision_take(struct controller *ctrl, struct remote *remote,
			  struct decision decision)
{
	struct daemon *daemon = ctrl->daemon;

	if (decision.verdict == VERDICT_UNSURE) {
		daemon_wake_at(daemon, hb_deadline(UNSURE_NS));
		return;
	}
	if (decision.verdict == VERDICT_GO) {
		remote->state = REMOTE_ALLOWED;
		return;
	}
	if (decision.verdict == VERDICT_HOLD)
		remote->held_ns = daemon->now_ns;
	if (remote->state != REMOTE_WITHHELD)
		events_log(remote->name, "no marks: %s", decision.why);
	remote->state = REMOTE_WITHHELD;
	daemon_wake_at(daemon, hb_deadline(WITHHELD_NS));
}

static void servers_avoid(struct controller *ctrl, const struct hb_peer *peer)
{
	const struct hb_path *path = NULL;
	union {
		struct sockaddr_storage any;
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
	} sa;
	char text[INET6_ADDRSTRLEN];

	while ((path = hb_peer_next_path(peer, path)))
		if (hb_path_address(path, &sa.any) >= 0 &&
		    inet_ntop(sa.any.ss_family, sa.any.ss_family == AF_INET ?
			      (void *)&sa.v4.sin_addr :
			      (void *)&sa.v6.sin6_addr,
			      text, sizeof(text)))
			kube_avoid(&ctrl->kube, text);
}

static void death_begin(struct controller *ctrl, struct remote *remote,
			const struct hb_peer *peer)
{
	job_stop(&remote->marks);
	remote->state = REMOTE_DOWN;
	remote->overdue = false;
	remote->due_ns = 0;
	*remote->writer = 0;
	/* What the kubelet did before this death proves nothing. */
	remote->unmark_ns = 0;
	remote->silence = (struct silence){
		clock_ms() - hb_peer_silence_ns(peer) / NS_PER_MS,
		hb_peer_detect_us(peer) / 1000,
	};
	servers_avoid(ctrl, peer);
}

/* The pods end with the machine, but Kubernetes notices that no sooner than a
 * death. After any other goodbye, they run on.
 */
static bool is_stopping(const struct controller *ctrl,
			const struct hb_peer *peer)
{
	const struct hb_cluster *cluster = &ctrl->cluster;
	const struct hb_node_section *node =
		hb_cluster_find(cluster, hb_peer_name(peer));
	enum hb_reason reason = hb_peer_reason_id(peer);

	return hb_peer_state_id(peer) == HB_STATE_LEFT &&
	       (node ? &node->own : &cluster->defaults)->act_on_leave.val &&
	       (reason == HB_REASON_REBOOT || reason == HB_REASON_SHUTDOWN ||
		reason == HB_REASON_SUSPEND);
}

/* Each death waits a moment for its quorum. In a large ring, a distant observer
 * never hears that quorum, but sees the marks.
 */
static void quorum_await(struct controller *ctrl, struct remote *remote)
{
	const struct hb_member *member;
	const struct hb_group *group;

	if (remote->overdue)
		return;
	if (!rule_is_late(&remote->silence)) {
		daemon_wake_at(ctrl->daemon, hb_deadline(WITHHELD_NS));
		return;
	}
	remote->overdue = true;
	if (marked_find(ctrl, remote->name))
		return;
	for (size_t i = 0; i < hb_group_list_size(ctrl->groups); i++) {
		group = hb_group_list_at(ctrl->groups, i);
		member = hb_group_find_member(group, remote->name);
		if (member && !strcmp(hb_group_subject(group), remote->name))
			events_log(remote->name,
				   "no marks yet: its death waits for a quorum, and has %u of %u votes",
				   hb_member_votes(member),
				   hb_group_quorum(group));
	}
}

/* A peer that was never heard is not down, since it may only lack hb. Returns
 * whether its marks are due.
 */
static bool death_tend(struct controller *ctrl, struct remote *remote,
		       size_t index)
{
	const struct hb_peer *peer = hb_peer_list_at(ctrl->peers, index);
	const struct kube_node *mark = marked_find(ctrl, remote->name);
	bool stops = is_stopping(ctrl, peer);
	struct death death = { };
	bool confirmed = groups_ask(ctrl, remote, &death) || stops;

	if (hb_peer_state_id(peer) == HB_STATE_UP)
		remote->held_ns = 0;
	if (hb_peer_state_id(peer) != HB_STATE_DOWN && !stops) {
		remote->state = REMOTE_ALIVE;
		return false;
	}
	if (remote->state == REMOTE_ALIVE)
		death_begin(ctrl, remote, peer);
	/* No event tells of the end of a maintenance. */
	if (hb_peer_excused(peer) && !stops) {
		daemon_wake_at(ctrl->daemon, hb_deadline(WITHHELD_NS));
		return false;
	}
	if (remote->state == REMOTE_DONE)
		return false;
	remote->silence.now_ms = clock_ms();
	decision_take(ctrl, remote, judge(ctrl, remote, death, index));
	if (remote->state == REMOTE_ALLOWED && !confirmed)
		quorum_await(ctrl, remote);
	if (remote->state != REMOTE_ALLOWED || !confirmed) {
		remote->due_ns = 0;
		return false;
	}
	remote->due_ns = remote->due_ns ?: ctrl->daemon->now_ns;
	remote->acted_ns = remote->due_ns;
	if (mark && !remote->marks.step &&
	    rule_progress(mark, &remote->silence) == DEATH_OVER)
		remote->state = REMOTE_DONE;
	return remote->state != REMOTE_DONE;
}

/* From the last heartbeat of a member until its fence is done */
static __u64 fence_wait_ns(const struct hb_group *group)
{
	return NS_PER_US * (hb_group_lease_time_us(group) +
			    hb_group_fence_time_us(group));
}

/* A dry run has no takeover, so this tells when one would have come. The kernel
 * no longer names the lease by then.
 */
static __u64 dry_takeover(struct controller *ctrl, struct remote *remote,
			  const struct hb_group *group,
			  const struct hb_member *member)
{
	const struct hb_peer *peer = hb_peer_list_find(ctrl->peers,
						       hb_member_name(member));
	__u64 wait_ns = fence_wait_ns(group);

	if (hb_member_lease(member) ||
	    hb_member_state_id(member) == HB_MEMBER_STATE_UP)
		remote->lease = hb_member_lease(member);
	if (hb_member_state_id(member) < HB_MEMBER_STATE_CONFIRMED)
		return 0;
	if (hb_peer_silence_ns(peer) >= wait_ns)
		return remote->lease;
	daemon_wake_at(ctrl->daemon,
		       hb_deadline(wait_ns - hb_peer_silence_ns(peer)));
	return 0;
}

/* Fills in @remote->fence. Returns false if the node was heard after it. */
static bool fence_read(const struct controller *ctrl, struct remote *remote,
		       const struct hb_group *group,
		       const struct hb_member *member)
{
	const struct hb_peer *peer = hb_peer_list_find(ctrl->peers,
						       remote->name);
	__u64 silence_ns = hb_peer_silence_ns(peer);

	remote->fence = (struct fence){
		clock_ms() - silence_ns / NS_PER_MS +
			fence_wait_ns(group) / NS_PER_MS,
		.reset = hb_group_fence_id(group) != HB_FENCE_CGROUP,
		.dry = hb_group_dry_run(group) || ctrl->cluster.dry_run.val,
	};
	return hb_member_state_id(member) == HB_MEMBER_STATE_TAKEOVER ||
	       silence_ns >= fence_wait_ns(group);
}

/* The kernel keeps the number, so a lost event does no harm. No safety rule
 * applies, because the pods are dead already. Returns whether work is left.
 */
static bool takeover_tend(struct controller *ctrl, struct remote *remote)
{
	const struct hb_group_section *section = ctrl->own.section;
	const char *name = section ? section->name : "";
	const struct kube_node *mark = marked_find(ctrl, remote->name);
	const struct hb_group *group =
		hb_group_list_find(ctrl->groups, name);
	const struct hb_member *member =
		group ? hb_group_find_member(group, remote->name) : NULL;
	__u64 ended = member ? hb_member_ended_lease(member) : 0, turn_ns;

	if (member && hb_group_dry_run(group))
		ended = dry_takeover(ctrl, remote, group, member);
	/* A node that is back finishes its own takeover. */
	if (ended && !fence_read(ctrl, remote, group, member))
		remote->used = ended;
	if (ended != remote->ended || !ended || ended == remote->used) {
		job_stop(&remote->takeover);
		remote->ended = ended;
		remote->ended_ns = ctrl->daemon->now_ns;
		remote->deleted_ns = 0;
	}
	if (!ended || ended == remote->used)
		return false;
	turn_ns = TURN_NS;
	/* Another member has begun the takeover, and will probably end it. */
	if (mark && mark->mark == KUBE_FENCED && !remote->deleted_ns &&
	    !remote->takeover.restarts)
		turn_ns = SLOW_TURN_NS;
	if (job_run(&remote->takeover, takeover_steps, remote->ended_ns +
		    turn_ns * turn_in(group, ctrl->self, remote->name)))
		remote->used = ended;
	return ended != remote->used;
}

/* A kubelet that returns tells Kubernetes, so no request is needed before. */
static void unmark_tend(struct controller *ctrl, struct remote *remote)
{
	const struct kube_node *mark = marked_find(ctrl, remote->name);
	bool wanted = mark && mark->mark != KUBE_FENCED && !mark->missed;

	/* The watch can tell of this job's write before its reply does. */
	if (!mark && remote->renewed_ms && remote->unmark.reason) {
		wanted = true;
	} else if (!wanted || !remote->unmark_ns ||
		   remote->unmark_ms != mark->down_ms) {
		job_stop(&remote->unmark);
		remote->renewed_ms = 0;
		remote->unmark_ms = mark ? mark->down_ms : 0;
		remote->unmark_ns = ctrl->daemon->now_ns;
	}
	if (wanted)
		job_run(&remote->unmark, unmark_steps, remote->unmark_ns +
			remote->turn * SLOW_TURN_NS);
}

/* A dry run has no takeover, so it times the silence of a member itself. */
static bool may_take_over(const struct controller *ctrl,
			  const struct remote *remote)
{
	const struct hb_member *member;
	const struct hb_group *group;
	__u64 ended;

	for (size_t i = 0; i < hb_group_list_size(ctrl->groups); i++) {
		group = hb_group_list_at(ctrl->groups, i);
		member = hb_group_find_member(group, remote->name);
		ended = member ? hb_member_ended_lease(member) : 0;
		if (member && hb_group_dry_run(group) &&
		    hb_member_state_id(member) >= HB_MEMBER_STATE_CONFIRMED)
			ended = hb_member_lease(member) ?: remote->lease;
		if (ended && ended != remote->used)
			return true;
	}
	return false;
}

bool remotes_need_peers(const struct controller *ctrl)
{
	for_each_remote(remote, ctrl)
		if ((remote->state != REMOTE_ALIVE &&
		     remote->state != REMOTE_DONE) ||
		    may_take_over(ctrl, remote))
			return true;
	return false;
}

void remotes_tend(struct controller *ctrl)
{
	const struct hb_peer *peer;
	struct remote *remote;
	bool due;

	remotes_prune(ctrl);
	for (size_t i = 0; i < hb_peer_list_size(ctrl->peers); i++) {
		peer = hb_peer_list_at(ctrl->peers, i);
		if (!peer_is_node(peer))
			continue;
		remote = remote_need(ctrl, hb_peer_name(peer));
		due = death_tend(ctrl, remote, i);
		if (takeover_tend(ctrl, remote) || !due)
			job_stop(&remote->marks);
		else if (job_run(&remote->marks, marks_steps,
				 remote->due_ns + remote->turn * TURN_NS))
			remote->state = REMOTE_DONE;
		unmark_tend(ctrl, remote);
	}
}
