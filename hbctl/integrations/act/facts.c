// SPDX-License-Identifier: GPL-2.0
/* Turn what the kernel and the table know into facts for the judge. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "advice/advice.h"
#include "integrations/act/act.h"
#include "state/peers.h"

/* A default route can lead elsewhere while the device is down. */
static bool has_lost_its_way(const struct hb_rec *path)
{
	return (path->tb[HB_A_PATH_OBSTACLE] &&
		hb_uint(path, HB_A_PATH_OBSTACLE) == HB_OBSTACLE_NO_ROUTE) ||
	       hb_path_is_switched_off(path);
}

/* This machine can't reach the node, because its own device is down. */
static bool is_unplugged(const struct hb_rec *dead)
{
	const struct hb_rec *path = NULL;
	bool unplugged = false;
	enum hb_reason reason;

	while ((path = hb_nested(dead, HB_A_PEER_PATH, path))) {
		reason = hb_uint(path, HB_A_PATH_REASON);
		/* The peer also says DEVICE when its own device goes down. */
		unplugged = reason == HB_REASON_CARRIER ||
			    (path->tb[HB_A_PATH_IFNAME] &&
			     !path->tb[HB_A_PATH_IFINDEX]) ||
			    (reason == HB_REASON_DEVICE &&
			     has_lost_its_way(path));
		if (!unplugged)
			break;
	}
	return unplugged;
}

/* A group with the node, in which this machine misses most members, or NULL */
static const char *isolated_in(const struct hb_groups *groups, const char *node)
{
	const struct hb_list *list = &groups->list;
	const char *name;
	size_t i;

	for (i = 0; i < list->n; i++) {
		name = hb_str(list->v[i], HB_A_GROUP_NAME);
		if (hb_uint(list->v[i], HB_A_GROUP_STATE) ==
		    HB_GROUP_STATE_ISOLATED &&
		    hb_member_find(&groups->members, name, node))
			return name;
	}
	return NULL;
}

static struct witness witness_of(const struct hb_rec *peer,
				 const struct node *node)
{
	enum hb_state state = hb_uint(peer, HB_A_PEER_STATE);

	return (struct witness){
		.up = state == HB_STATE_UP,
		.down = state == HB_STATE_DOWN,
		.withheld = node && node->withheld,
		.silence = hb_uint(peer, HB_A_PEER_SILENCE_NS),
		.interval = hb_peer_interval_ns(peer),
		.acted_at = node ? node->acted_ns : 0,
	};
}

/* A router that is up does not show that this machine reaches the nodes behind
 * it, and the nodes that fall silent with a router do not acquit it.
 */
static bool is_witness(const struct hb_rec *peer, const struct hb_rec *dead)
{
	return hb_peer_is_bfd(peer) == hb_peer_is_bfd(dead) &&
	       !hb_peer_is_owned(peer);
}

static struct history history_of(const struct node *node)
{
	return (struct history){
		.now = node->act->daemon->now_ns,
		.held_at = node->held_ns,
		.limit = node->act->cluster.action_limit.val,
	};
}

struct decision facts_judge_peer(const struct node *node,
				 const struct view *view, size_t index)
{
	struct witness *peers = hb_need(calloc(view->peers.n, sizeof(*peers)));
	const struct hb_rec *dead = view->peers.v[index];
	struct death death = {
		.history = history_of(node),
		.peers = peers,
		.n_peers = view->peers.n,
		.dead = &peers[index],
		.panic = hb_uint(dead, HB_A_PEER_REASON) == HB_REASON_PANIC,
		.router = hb_peer_is_bfd(dead),
		.told = hb_uint(dead, HB_A_PEER_REASON) ==
			HB_REASON_REMOTE_DOWN,
		.heard_again = hb_uint(dead, HB_A_PEER_HELD_US),
		.unplugged = is_unplugged(dead),
		.isolated_in = isolated_in(&view->groups, node->name),
		.detect = NS_PER_US * hb_uint(dead, HB_A_PEER_DETECT_US),
		.since = hb_uint(dead, HB_A_PEER_SINCE_NS),
		.late = node->late_ns,
		.port = node->section->own.port.val,
		.tcp_ms = TCP_UNASKED,
	};
	struct decision decision;
	struct selector sel;
	size_t i;

	for (i = 0; i < view->peers.n; i++)
		if (is_witness(view->peers.v[i], dead))
			peers[i] = witness_of(view->peers.v[i], view->nodes[i]);
	decision = judge_death(&death);
	if (decision.verdict == VERDICT_ASK_TCP) {
		/* TCP from a shared address can be from the other node. */
		sel = addresses_find(node, SCOPE_LASTING);
		death.tcp_ms = tcp_silence(&sel);
		decision = judge_death(&death);
	}
	free(peers);
	return decision;
}

static bool is_heard_by_a_member(const struct hb_groups *groups,
				 const char *node)
{
	hb_for_each(member, groups->members.v, groups->members.n)
		if (!strcmp(hb_str(*member, HB_A_MEMBER_NAME), node) &&
		    hb_uint(*member, HB_A_MEMBER_HEARD_BY))
			return true;
	return false;
}

/* What another peer shows about the network of this machine */
static void third_add(struct recalled_death *death, const struct hb_rec *peer,
		      const struct node *node)
{
	enum hb_state state = hb_uint(peer, HB_A_PEER_STATE);

	if (state == HB_STATE_UP)
		death->hearing = MAX(death->hearing,
				     hb_uint(peer, HB_A_PEER_SINCE_NS));
	death->has_third |= state == HB_STATE_UP ||
			    (state != HB_STATE_ADMIN_DOWN &&
			     !(node && node->recorded));
	death->acted += node && judge_is_recent(&death->history,
						node->acted_ns);
}

struct decision facts_judge_recalled(const struct node *node,
				     const struct view *view, size_t index)
{
	const struct hb_rec *dead = view->peers.v[index];
	struct recalled_death death = {
		.history = history_of(node),
		.unheard = hb_uint(dead, HB_A_PEER_SINCE_NS),
		.return_within = NS_PER_US *
				 MIN(hb_uint(dead, HB_A_PEER_RETURN_WITHIN_US),
				     UINT64_MAX / NS_PER_US),
		.excused = hb_peer_in_maintenance((const struct hb_peer *)dead),
		.heard_by_member = is_heard_by_a_member(&view->groups,
							node->name),
		.unplugged = is_unplugged(dead),
		.isolated_in = isolated_in(&view->groups, node->name),
		.tcp_ms = TCP_UNASKED,
	};
	struct decision decision;
	struct selector sel;

	for (size_t i = 0; i < view->peers.n; i++)
		if (i != index && is_witness(view->peers.v[i], dead))
			third_add(&death, view->peers.v[i], view->nodes[i]);
	decision = judge_recalled(&death);
	if (decision.verdict != VERDICT_ASK_TCP)
		return decision;
	sel = addresses_find(node, SCOPE_LASTING);
	death.tcp_ms = tcp_silence(&sel);
	return judge_recalled(&death);
}

struct decision facts_judge_member(const struct node *node,
				   const struct hb_listed *listed)
{
	const struct hb_roster *roster = &node->act->roster;
	struct reported_death death = {
		.history = history_of(node),
		.since = listed->since_ns,
		.tcp_ms = TCP_UNASKED,
	};
	struct decision decision;
	const struct node *other;
	struct selector sel;

	hb_for_each(each, roster->v, roster->n) {
		if (each->state != HB_ROSTER_DOWN)
			continue;
		other = table_find(node->act, each->name);
		death.died += judge_is_together(each->since_ns, death.since) ||
			      (other && each->seated &&
			       judge_is_recent(&death.history,
					       other->acted_ns));
	}
	/* A roll call tells of old deaths all at once. They have no seat. */
	if (!listed->seated && !node->held_ns)
		death.died = 1;
	decision = judge_reported(&death);
	if (decision.verdict != VERDICT_ASK_TCP)
		return decision;
	sel = addresses_find(node, SCOPE_LASTING);
	death.tcp_ms = tcp_silence(&sel);
	return judge_reported(&death);
}

struct decision facts_judge_service(const struct node *node)
{
	struct history history = history_of(node);
	unsigned int failed = 1;

	for_each_node(other, node->act)
		failed += other != node && other->service == node->service &&
			  judge_is_recent(&history, other->acted_ns);
	return judge_service(&history, failed);
}
