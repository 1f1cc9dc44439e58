// SPDX-License-Identifier: GPL-2.0
/* Who belongs to a pool? An ordinary life of a worker:
 *
 *  1. The engine lists it, so it gets a seat, and each monitor adds the peer.
 *  2. It crashes. The kernel of each monitor declares it down. The engine
 *     misses it, but it keeps its seat, and a roll call names it.
 *  3. It returns, and is later shut down. A monitor has heard its goodbye, and
 *     the engine misses it. So the monitor publishes that it has left.
 *  4. These news end its seat, and each monitor deletes the peer.
 */
#include <string.h>

#include "base/array.h"
#include "base/text.h"
#include "integrations/ring/engine.h"
#include "state/peers.h"

/* Such a machine would be its own only peer. */
int pool_check_self(const struct nodes *nodes)
{
	const struct node *self = nodes_find(nodes, nodes->self);
	const struct hb_cluster *cluster = nodes->cluster;
	struct hb_addr addr;

	if (hb_cluster_find(cluster, nodes->self) ||
	    hb_parse_addr(self->listed.address, &addr))
		return 0;
	hb_for_each_node(node, cluster)
		if (hb_is_monitor(cluster, node->name) &&
		    node->own.port.val == cluster->defaults.port.val &&
		    hb_addrs_have(&node->addresses, &addr))
			return hb_fail(HB_EXIT_KERNEL,
				       "this machine has the address of the monitor %s, but the engine calls it %s; name a monitor after its host",
				       node->name, nodes->self);
	return 0;
}

static bool sends_heartbeats(const struct hb_list *peers)
{
	hb_for_each(peer, peers->v, peers->n)
		if (hb_uint(*peer, HB_A_PEER_ENABLED) &&
		    !hb_peer_is_bfd(*peer) && !hb_peer_is_owned(*peer))
			return true;
	return false;
}

/* hb starts before the engine answers, so it takes the name of its last run.
 * The kernel changes a name only after the node has left. A node with a section
 * may hold a lease or an address, so only its operator makes it leave.
 */
int pool_drop_old_name(const struct nodes *nodes, struct hb_conn *conn,
		       const struct hb_list *peers)
{
	const struct hb_cluster *cluster = nodes->cluster;
	struct hb_list node = { };
	const char *old;
	int code;

	if (!hb_is_pool(cluster) || hb_cluster_find(cluster, nodes->self) ||
	    !sends_heartbeats(peers))
		return 0;
	hb_request(conn, HB_CMD_NODE_GET);
	code = hb_request_send(conn, &node, "node", NULL);
	old = code ? nodes->self : hb_str(node.v[0], HB_A_NODE_NAME);
	if (strcmp(old, nodes->self) != 0 && !hb_cluster_find(cluster, old)) {
		hb_warn("this worker is now called %s, so it leaves as %s",
			nodes->self, HB_TEXT(old));
		hb_request(conn, HB_CMD_NODE_SET);
		hb_put_uint(conn, HB_A_NODE_LEAVE_REASON, HB_REASON_LEAVE);
		code = hb_request_send(conn, NULL, "leave", NULL);
	}
	hb_list_free(&node);
	return code;
}

static void watch(struct engine *engine, struct node *node,
		  const struct hb_rec *peer)
{
	const struct watched seen = {
		.peer = hb_uint(peer, HB_A_PEER_STATE),
		.reason = hb_uint(peer, HB_A_PEER_REASON),
		.age_ns = hb_uint(peer, HB_A_PEER_SINCE_NS),
		.in_maintenance =
			hb_peer_in_maintenance((const struct hb_peer *)peer),
	};
	struct pending *pending = &node->pending;
	__u64 now = engine->daemon->now_ns;

	node->heard = seen.peer == HB_STATE_UP;
	*pending = rule_pool_pending(*pending, &node->said, &seen, now);
	if (pending->at_ns && pending->at_ns <= now &&
	    engine->ops->publish(engine, node->listed.name, pending->state))
		*pending = rule_published(*pending, &node->said, false, now);
	if (pending->at_ns > now)
		daemon_wake_at(engine->daemon, pending->at_ns);
}

void pool_watch(struct engine *engine, const struct hb_list *peers)
{
	struct nodes *nodes = engine->nodes;

	if (!hb_is_monitor(nodes->cluster, nodes->self))
		return;
	hb_for_each(node, nodes->v, nodes->n)
		node->heard = false;
	hb_for_each(peer, peers->v, peers->n) {
		auto node = nodes_find(nodes, hb_str(*peer, HB_A_PEER_NAME));

		if (node && !hb_peer_is_owned(*peer))
			watch(engine, node, *peer);
	}
}
