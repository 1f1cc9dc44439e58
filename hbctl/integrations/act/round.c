// SPDX-License-Identifier: GPL-2.0
/* A round: read the peers and services, and show each node what it is now. */
#include <stdlib.h>

#include "integrations/act/act.h"
#include "state/peers.h"
#include "state/services.h"

/* No event tells of the end of a maintenance. */
#define LOOK_NS		NS_PER_SEC

static enum observed observed_of(const struct node *node, bool up, bool down)
{
	bool act_on_leave = node->service ? node->service->act_on_leave.val :
					    node->section->own.act_on_leave.val;

	if (up || down)
		return up ? SEEN_UP : SEEN_DOWN;
	return node->away && act_on_leave ? SEEN_AWAY : SEEN_OTHER;
}

/* Nobody has planned a goodbye for a device, and a renewal of DHCP takes it
 * back within milliseconds. So it gets as much time as a pulled cable.
 */
static bool may_return_soon(const struct act *act, const struct hb_rec *peer)
{
	__u64 detect_ns = NS_PER_US * hb_uint(peer, HB_A_PEER_DETECT_US);
	__u64 since_ns = hb_uint(peer, HB_A_PEER_SINCE_NS);

	if (hb_uint(peer, HB_A_PEER_STATE) != HB_STATE_LEFT ||
	    hb_uint(peer, HB_A_PEER_REASON) != HB_REASON_DEVICE ||
	    hb_peer_in_maintenance((const struct hb_peer *)peer) ||
	    since_ns >= detect_ns)
		return false;
	daemon_wake_at(act->daemon, hb_deadline(detect_ns - since_ns));
	return true;
}

/* Some peers are not enough for the judge, so the round then begins again. */
static void peer_judge(struct node *node, const struct view *view, size_t index,
		       bool recalled)
{
	if (!view->whole) {
		node->act->reads.current = false;
		return;
	}
	node_sentence(node, recalled ? facts_judge_recalled(node, view, index) :
				       facts_judge_peer(node, view, index));
	node->due = node->state != NODE_DEAD;
}

static void peer_take(struct act *act, const struct view *view, size_t index)
{
	const struct hb_rec *peer = view->peers.v[index];
	struct node *node = view->nodes[index];
	enum hb_state state = hb_uint(peer, HB_A_PEER_STATE);
	enum hb_reason reason = hb_uint(peer, HB_A_PEER_REASON);
	bool excused = hb_peer_is_excused(peer);
	bool down = state == HB_STATE_DOWN && !excused;

	act->reads.has_outsiders |= !node;
	if (!node || node->service)
		return;
	node->round = act->round;
	if (state == HB_STATE_UP)
		node->up_round = act->round;
	/* A peer that gets other neighbours in a ring lives on. */
	if (act->cluster.ring.val && reason == HB_REASON_GOODBYE)
		return;
	if (may_return_soon(act, peer)) {
		node_left(node, true);
		node->due = true;
		return;
	}
	routes_see(node, peer);
	node_left(node, state == HB_STATE_LEFT);
	node->away = node->left || excused;
	node->cut_off = reason == HB_REASON_DEVICE ||
			reason == HB_REASON_MAINTENANCE ||
			reason == HB_REASON_SUSPEND;
	if (deaths_recall(node, state))
		peer_judge(node, view, index, true);
	else if (node_see(node, observed_of(node, state == HB_STATE_UP, down)))
		peer_judge(node, view, index, false);
	deaths_see(node, state);
	if (excused && node->state != NODE_DEAD) {
		node->due = true;
		daemon_wake_at(act->daemon, hb_deadline(LOOK_NS));
	}
}

static int peers_read(struct act *act, struct view *view)
{
	struct hb_conn *conn = act->daemon->conn;
	int code;

	if (!view->whole)
		return hb_peers_read_named(conn, "peers", view->names,
					   view->n_names, &view->peers);
	code = hb_list_read(conn, HB_CMD_PEER_GET, "peers", NULL, &view->peers);
	act->reads.n_peers = view->peers.n;
	act->reads.has_outsiders = false;
	return code;
}

static void nodes_find(struct act *act, struct view *view)
{
	const struct hb_rec *peer;

	view->nodes = hb_need(calloc(view->peers.n + 1, sizeof(struct node *)));
	for (size_t i = 0; i < view->peers.n; i++) {
		peer = view->peers.v[i];
		if (!hb_peer_is_owned(peer))
			view->nodes[i] =
				members_need(act, hb_str(peer, HB_A_PEER_NAME));
	}
}

static int peers_take(struct act *act, struct view *view)
{
	int code = peers_read(act, view) ?: addresses_find_self(act);

	if (!code && (act->cluster.n_groups || act->cluster.ring.val))
		code = hb_groups_read(act->daemon->conn, "groups",
				      &view->groups);
	if (code)
		return code;
	nodes_find(act, view);
	if (view->whole)
		addresses_follow(act, &view->peers);
	for (size_t i = 0; i < view->peers.n; i++)
		if (!hb_peer_is_owned(view->peers.v[i]))
			peer_take(act, view, i);
	holder_take(act, &view->groups);
	return 0;
}

static void service_take(struct act *act, const struct hb_rec *service)
{
	enum hb_service_state state = hb_uint(service, HB_A_SERVICE_STATE);
	struct node *node;
	char name[sizeof(node->name)];

	snprintf(name, sizeof(name), "%s:%s",
		 hb_str(service, HB_A_SERVICE_NODE),
		 hb_str(service, HB_A_SERVICE_NAME));
	node = table_find(act, name);
	if (!node || !node->service)
		return;
	node->round = act->round;
	node_left(node, state == HB_SERVICE_STATE_STOPPED);
	node->away = node->left || state == HB_SERVICE_STATE_MAINTENANCE ||
		     (state == HB_SERVICE_STATE_UNKNOWN && node->host->away);
	if (node_see(node, observed_of(node, state == HB_SERVICE_STATE_UP,
				       hb_service_is_down(service))))
		node_sentence(node, facts_judge_service(node));
}

static void silence_note(struct node *node)
{
	const struct act *act = node->act;

	if (node->round == act->round || node->host->up_round != act->round)
		node->unknown_ns = 0;
	else if (!node->unknown_ns)
		node->unknown_ns = act->daemon->now_ns;
}

static int services_take(struct act *act, const struct view *view)
{
	struct hb_conn *conn = act->daemon->conn;
	struct hb_list services = { };
	size_t i;
	int code;

	for_each_node(node, act)
		if (node->service && state_rules[node->host->state].dead)
			node_see(node, SEEN_ORPHAN);
	code = view->whole ? hb_services_read(conn, "services", &services) :
			     hb_services_read_of(conn, "services", view->names,
						 view->n_names, &services);
	for (i = 0; !code && i < services.n; i++)
		service_take(act, services.v[i]);
	hb_list_free(&services);
	for_each_node(node, act)
		if (!code && node->service)
			silence_note(node);
	return code;
}

static int view_take(struct act *act, struct view *view)
{
	int code = peers_take(act, view);

	if (code || !act->reads.current)
		return code;
	news_take(act);
	code = act->cluster.n_services ? services_take(act, view) : 0;
	if (!code)
		jobs_tend(act);
	deaths_save(act);
	return code;
}

/* An incomplete list decides nothing, because each peer is a witness. */
int round_run(struct act *act)
{
	int code;

	do {
		struct view view = { };

		reads_plan(act, &view);
		code = view_take(act, &view);
		free(view.names);
		free(view.nodes);
		hb_list_free(&view.peers);
		hb_groups_free(&view.groups);
	} while (!code && !act->reads.current);
	act->reads.current = !code;
	return code;
}
