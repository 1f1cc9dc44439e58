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
#include "base/array.h"
#include "daemons/ring/engine.h"
#include "state/peers.h"

/* Such a machine would be its own only peer. */
int pool_check_self(const struct nodes *nodes)
{
	const struct node *self = nodes_find(nodes, nodes->self);
	const struct hb_cluster *cluster = nodes->cluster;
	const struct hb_node_section *node;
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
	struct hb_rec **peer;
	struct node *node;

	if (!hb_is_monitor(nodes->cluster, nodes->self))
		return;
	hb_for_each(node, nodes->v, nodes->n)
		node->heard = false;
	hb_for_each(peer, peers->v, peers->n) {
		node = nodes_find(nodes, hb_str(*peer, HB_A_PEER_NAME));
		if (node && !hb_peer_is_owned(*peer))
			watch(engine, node, *peer);
	}
}
