// SPDX-License-Identifier: GPL-2.0
/* What the kernel says about each peer, and which jobs follow from that. There
 * is no leader: all observers would write, one after the other, and each first
 * reads what the others have done.
 */
#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "daemons/kube/bridge.h"
#include "safety/judge.h"
#include "safety/turn.h"

#define TURN_NS		(200 * NS_PER_MS)
/* For work that somebody else has probably done, or that can wait */
#define SLOW_TURN_NS	(2 * NS_PER_SEC)
/* When to judge again, because a reason to wait can end without an event */
#define UNSURE_NS	(10 * NS_PER_MS)
#define WITHHELD_NS	NS_PER_SEC

static struct subject *subject_find(const struct bridge *bridge,
				    const char *name)
{
	struct subject *subject;

	for_each_subject(subject, bridge)
		if (!strcmp(subject->name, name))
			break;
	return subject;
}

static struct subject *subject_need(struct bridge *bridge, const char *name)
{
	struct subject *subject = subject_find(bridge, name);

	if (subject)
		return subject;
	subject = hb_need(calloc(1, sizeof(*subject)));
	snprintf(subject->name, sizeof(subject->name), "%s", name);
	subject->marks = (struct job){ bridge, subject->name, subject };
	subject->takeover = subject->marks;
	subject->sweep = subject->marks;
	subject->next = bridge->subjects;
	bridge->subjects = subject;
	return subject;
}

static void subjects_prune(struct bridge *bridge)
{
	struct subject **link = &bridge->subjects, *subject;

	while ((subject = *link)) {
		if (hb_peer_list_find(bridge->peers, subject->name)) {
			link = &subject->next;
			continue;
		}
		job_stop(&subject->marks);
		job_stop(&subject->takeover);
		job_stop(&subject->sweep);
		*link = subject->next;
		free(subject);
	}
}

void subjects_touch(struct bridge *bridge, const char *name)
{
	struct subject *subject;

	for_each_subject(subject, bridge)
		if (!name || !strcmp(subject->name, name))
			subject->down = false;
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

/* Fills in @subject->turn and @death->isolated_in. The group of a ring judges
 * only its subject. Returns whether a quorum misses the node.
 */
static bool groups_ask(const struct bridge *bridge, struct subject *subject,
		       struct death *death)
{
	bool confirmed = false, observed = false, its;
	const struct hb_member *member;
	const struct hb_group *group;

	subject->turn = 0;
	for (size_t i = 0; i < hb_group_list_size(bridge->groups); i++) {
		group = hb_group_list_at(bridge->groups, i);
		member = hb_group_find_member(group, subject->name);
		its = !strcmp(hb_group_subject(group), subject->name);
		if (member &&
		    hb_group_state_id(group) == HB_GROUP_STATE_ISOLATED)
			death->isolated_in = hb_group_name(group);
		if (!member || (*hb_group_subject(group) && !its))
			continue;
		confirmed |= hb_member_state_id(member) >=
			     HB_MEMBER_STATE_CONFIRMED;
		if (!observed)
			subject->turn = turn_in(group, bridge->self,
						subject->name);
		observed |= its;
	}
	return confirmed;
}

static struct witness witness_of(const struct bridge *bridge,
				 const struct hb_peer *peer)
{
	const struct subject *its = subject_find(bridge, hb_peer_name(peer));

	if (!peer_is_node(peer))
		return (struct witness){ };
	return (struct witness){
		.up = hb_peer_state_id(peer) == HB_STATE_UP,
		.down = hb_peer_state_id(peer) == HB_STATE_DOWN,
		.withheld = its && its->withheld,
		.silence = hb_peer_silence_ns(peer),
		.interval = hb_peer_interval_us(peer) * NS_PER_US,
		.acted_at = its ? its->acted_ns : 0,
	};
}

/* The judge of hb-act, and then its limit for the whole cluster. A quorum says
 * more than this machine's link or lateness, and the kubelet's Lease more than
 * its TCP connections.
 */
static struct decision judge(const struct bridge *bridge,
			     const struct subject *subject, struct death death,
			     size_t index)
{
	size_t n = hb_peer_list_size(bridge->peers);
	const struct hb_peer *dead = hb_peer_list_at(bridge->peers, index);
	struct witness *peers = hb_need(calloc(n, sizeof(*peers)));
	struct decision decision;

	for (size_t i = 0; i < n; i++)
		peers[i] = witness_of(bridge,
				      hb_peer_list_at(bridge->peers, i));
	death.history = (struct history){
		bridge->daemon->now_ns, subject->held_ns,
		bridge->cluster.action_limit.val,
	};
	death.peers = peers;
	death.n_peers = n;
	death.dead = &peers[index];
	death.panic = hb_peer_reason_id(dead) == HB_REASON_PANIC;
	death.tcp_ms = TCP_NONE;
	decision = judge_death(&death);
	free(peers);
	if (decision.verdict != VERDICT_GO ||
	    marked_find(bridge, subject->name))
		return decision;
	return judge_hearsay(&(struct hearsay){
		death.history, .tcp_ms = TCP_NONE,
		.died = rule_crowd(bridge->marked, bridge->n_marked,
				   subject->name, clock_ms()),
	});
}

static void sentence(struct bridge *bridge, struct subject *subject,
		     struct decision decision)
{
	struct daemon *daemon = bridge->daemon;

	if (decision.verdict == VERDICT_UNSURE) {
		daemon_wake_at(daemon, hb_deadline(UNSURE_NS));
		return;
	}
	subject->judged = decision.verdict == VERDICT_GO;
	if (decision.verdict == VERDICT_HOLD)
		subject->held_ns = daemon->now_ns;
	if (!subject->judged && !subject->withheld)
		events_log(subject->name, "no marks: %s", decision.why);
	subject->withheld = !subject->judged;
	if (subject->withheld)
		daemon_wake_at(daemon, hb_deadline(WITHHELD_NS));
}

static void servers_avoid(struct bridge *bridge, const struct hb_peer *peer)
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
			kube_avoid(&bridge->kube, text);
}

static void death_begin(struct bridge *bridge, struct subject *subject,
			const struct hb_peer *peer)
{
	job_stop(&subject->marks);
	subject->judged = false;
	subject->withheld = false;
	subject->over = false;
	subject->due_ns = 0;
	*subject->writer = 0;
	/* What the kubelet did before this death proves nothing. */
	subject->swept_ns = 0;
	subject->silence = (struct silence){
		clock_ms() - hb_peer_silence_ns(peer) / NS_PER_MS,
		hb_peer_detect_us(peer) / 1000,
	};
	servers_avoid(bridge, peer);
}

/* The pods end with the machine, but Kubernetes notices that no sooner than a
 * death. After any other goodbye, they run on.
 */
static bool is_stopping(const struct bridge *bridge, const struct hb_peer *peer)
{
	const struct hb_cluster *cluster = &bridge->cluster;
	const struct hb_node_section *node =
		hb_cluster_find(cluster, hb_peer_name(peer));
	unsigned int reason = hb_peer_reason_id(peer);

	return hb_peer_state_id(peer) == HB_STATE_LEFT &&
	       (node ? &node->own : &cluster->defaults)->act_on_leave.val &&
	       (reason == HB_REASON_REBOOT || reason == HB_REASON_SHUTDOWN ||
		reason == HB_REASON_SUSPEND);
}

/* A peer that was never heard is not down, since it may only lack hb. Returns
 * whether its marks are due.
 */
static bool death_tend(struct bridge *bridge, struct subject *subject,
		       size_t index)
{
	const struct hb_peer *peer = hb_peer_list_at(bridge->peers, index);
	const struct kube_node *mark = marked_find(bridge, subject->name);
	bool was_down = subject->down, confirmed;
	struct death death = { };

	subject->stops = is_stopping(bridge, peer);
	confirmed = groups_ask(bridge, subject, &death) || subject->stops;
	subject->down = hb_peer_state_id(peer) == HB_STATE_DOWN ||
			subject->stops;
	if (hb_peer_state_id(peer) == HB_STATE_UP)
		subject->held_ns = 0;
	if (!subject->down)
		return false;
	if (!was_down)
		death_begin(bridge, subject, peer);
	/* No event tells of the end of a maintenance. */
	if (hb_peer_excused(peer) && !subject->stops) {
		daemon_wake_at(bridge->daemon, hb_deadline(WITHHELD_NS));
		return false;
	}
	if (subject->over)
		return false;
	subject->silence.now_ms = clock_ms();
	sentence(bridge, subject, judge(bridge, subject, death, index));
	if (!subject->judged || !confirmed) {
		subject->due_ns = 0;
		return false;
	}
	subject->due_ns = subject->due_ns ?: bridge->daemon->now_ns;
	subject->acted_ns = subject->due_ns;
	subject->over = mark && !subject->marks.step &&
			rule_progress(mark, &subject->silence) == DEATH_OVER;
	return !subject->over;
}

/* A dry run has no takeover, so this tells when one would have come. The kernel
 * no longer names the lease by then.
 */
static __u64 dry_takeover(struct bridge *bridge, struct subject *subject,
			  const struct hb_group *group,
			  const struct hb_member *member)
{
	const struct hb_peer *peer = hb_peer_list_find(bridge->peers,
						       hb_member_name(member));
	__u64 wait_ns = NS_PER_US * (hb_group_lease_time_us(group) +
				     hb_group_fence_time_us(group));

	if (hb_member_lease(member) ||
	    hb_member_state_id(member) == HB_MEMBER_STATE_UP)
		subject->lease = hb_member_lease(member);
	if (hb_member_state_id(member) < HB_MEMBER_STATE_CONFIRMED)
		return 0;
	if (hb_peer_silence_ns(peer) >= wait_ns)
		return subject->lease;
	daemon_wake_at(bridge->daemon,
		       hb_deadline(wait_ns - hb_peer_silence_ns(peer)));
	return 0;
}

/* The kernel keeps the number, so a lost event does no harm. No safety rule
 * applies, because the pods are dead already. Returns whether work is left.
 */
static bool takeover_tend(struct bridge *bridge, struct subject *subject)
{
	const struct hb_group_section *section = bridge->own.section;
	const char *name = section ? section->name : "";
	const struct kube_node *mark = marked_find(bridge, subject->name);
	const struct hb_group *group =
		hb_group_list_find(bridge->groups, name);
	const struct hb_member *member =
		group ? hb_group_find_member(group, subject->name) : NULL;
	__u64 ended = member ? hb_member_ended_lease(member) : 0, turn_ns;

	if (member && hb_group_dry_run(group))
		ended = dry_takeover(bridge, subject, group, member);
	if (ended != subject->ended || !ended || ended == subject->moved) {
		job_stop(&subject->takeover);
		subject->ended = ended;
		subject->ended_ns = bridge->daemon->now_ns;
	}
	if (!ended || ended == subject->moved)
		return false;
	subject->reset = hb_group_fence_id(group) != HB_FENCE_CGROUP;
	subject->dry = hb_group_dry_run(group) || bridge->cluster.dry_run.val;
	turn_ns = mark && mark->mark == KUBE_FENCED &&
		  !subject->takeover.restarts ? SLOW_TURN_NS : TURN_NS;
	if (job_run(&subject->takeover, takeover_steps, subject->ended_ns +
		    turn_ns * turn_in(group, bridge->self, subject->name)))
		subject->moved = ended;
	return ended != subject->moved;
}

/* A kubelet that returns tells Kubernetes, so no request is needed before. */
static void sweep_tend(struct bridge *bridge, struct subject *subject)
{
	const struct kube_node *mark = marked_find(bridge, subject->name);
	bool wanted = mark && mark->mark != KUBE_FENCED && !mark->missed;

	/* The watch can tell of this job's write before its reply does. */
	if (!mark && subject->lives && subject->sweep.reason) {
		wanted = true;
	} else if (!wanted || !subject->swept_ns ||
		   subject->swept_ms != mark->down_ms) {
		job_stop(&subject->sweep);
		*subject->renewal = 0;
		subject->lives = false;
		subject->swept_ms = mark ? mark->down_ms : 0;
		subject->swept_ns = bridge->daemon->now_ns;
	}
	if (wanted)
		job_run(&subject->sweep, sweep_steps, subject->swept_ns +
			subject->turn * SLOW_TURN_NS);
}

void subjects_tend(struct bridge *bridge)
{
	const struct hb_peer *peer;
	struct subject *subject;
	bool due;

	subjects_prune(bridge);
	for (size_t i = 0; i < hb_peer_list_size(bridge->peers); i++) {
		peer = hb_peer_list_at(bridge->peers, i);
		if (!peer_is_node(peer))
			continue;
		subject = subject_need(bridge, hb_peer_name(peer));
		due = death_tend(bridge, subject, i);
		if (takeover_tend(bridge, subject) || !due)
			job_stop(&subject->marks);
		else
			subject->over = job_run(&subject->marks, marks_steps,
						subject->due_ns +
						subject->turn * TURN_NS);
		sweep_tend(bridge, subject);
	}
}
