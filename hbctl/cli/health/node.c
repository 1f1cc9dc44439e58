// SPDX-License-Identifier: GPL-2.0
/* Does this node take part in the cluster at all? */
#include "cli/health/symptom.h"
#include "state/daemons.h"

#define START_UNIT \
	"'hbctl apply' starts it. If a start has failed, 'journalctl -u hb' says why."
#define ADD_PEERS \
	"Add the other nodes to the cluster file, or use 'hbctl peer add'."
#define ASK_NODES \
	"Check the network of this node, and run 'hbctl' on the others."
#define ASK_ROUTERS \
	"Check the network of this node, and the BFD sessions at its routers."
#define ASK_FRR \
	"'show bfd peers' in vtysh lists the sessions of FRR. Give a neighbour BFD there if it has none."

/**
 * struct census - the peers of this node
 * @own: those without an owner
 * @disabled: those of @own that are disabled
 * @nodes: those of @own that are no routers
 * @nodes_up: those of @nodes that are up
 * @nodes_away: those of @nodes that are away on purpose
 * @rebooting: those of @disabled that this node has just told of its reboot
 * @asked: the other ones of @own, if they are neither disabled nor withdrawn
 * @up: all that are up
 */
struct census {
	size_t own, disabled, nodes, nodes_up, nodes_away, rebooting, asked, up;
};

static struct census census_of(const struct hb_list *peers)
{
	struct census n = { };
	__u64 state;

	hb_for_each(peer, peers->v, peers->n) {
		state = hb_uint(*peer, HB_A_PEER_STATE);
		n.up += state == HB_STATE_UP;
		if (hb_peer_is_owned(*peer))
			continue;
		n.own++;
		n.disabled += state == HB_STATE_ADMIN_DOWN &&
			      !hb_peer_is_withdrawn(*peer);
		n.rebooting += state == HB_STATE_ADMIN_DOWN &&
			       hb_uint(*peer, HB_A_PEER_REASON) ==
			       HB_REASON_REBOOT &&
			       hb_uint(*peer, HB_A_PEER_SINCE_NS) < HB_GRACE_NS;
		if (hb_peer_is_bfd(*peer)) {
			n.asked += state != HB_STATE_ADMIN_DOWN;
		} else {
			n.nodes++;
			n.nodes_up += state == HB_STATE_UP;
			n.nodes_away += hb_peer_is_away_on_purpose(*peer);
		}
	}
	return n;
}

bool hb_peers_show_work(const struct hb_list *peers)
{
	struct census n = census_of(peers);

	return n.disabled < n.own;
}

bool hb_node_is_idle(const struct hb_health *health)
{
	struct census n = census_of(health->peers);

	return n.own ? n.disabled == n.own :
		       !health->node || !health->node->tb[HB_A_NODE_NAME];
}

static bool has_ring(const struct hb_machine *machine)
{
	return machine->needs.of[HB_DAEMON_RING].work;
}

/* Nothing else looks at the daemons of an idle node. */
static void unstarted_add(struct hb_health *health, enum hb_level level)
{
	struct hb_daemon ring;

	hb_daemon_read(&ring, hb_daemon_kinds[HB_DAEMON_RING].name, NULL);
	hb_symptom_add(health, level, HB_PROBLEM_STOPPED, "",
		       ring.faults.n ? "'journalctl -u hb-ring' has more." :
				       "'journalctl -u hb-ring' says why.",
		       "hb has not started on this node, because hb-ring knows no members%s%s",
		       ring.faults.n ? ": " : "",
		       ring.faults.n ? ring.faults.v->what : "");
	hb_daemon_free(&ring);
}

static void idle_examine(struct hb_health *health,
			 const struct hb_machine *machine, bool planned)
{
	if (has_ring(machine) && !health->peers->n)
		unstarted_add(health, planned ? HB_WARNING : HB_CRITICAL);
	else if (machine->managed || health->peers->n)
		hb_symptom_add(health, planned ? HB_NOTE : HB_CRITICAL,
			       HB_PROBLEM_STOPPED, "",
			       !machine->managed ?
			       "'hbctl peer enable all' starts it." :
			       machine->systemd ?
			       START_UNIT :
			       "'hbctl apply' starts it.",
			       "hb is stopped on this node, so it watches nobody, and nobody watches it");
	else if (machine->has_file)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_UNCONFIGURED, "",
			       "Give it a cluster file with 'hbctl apply FILE'.",
			       "not configured in this network namespace");
	else if (health->has_frr)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_NO_PEERS, "",
			       ASK_FRR, "this node has no peers");
	else
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_UNCONFIGURED, "",
			       HB_CONFIGURE, "not configured");
}

void hb_node_examine(struct hb_health *health, const struct hb_machine *machine)
{
	const struct hb_rec *node = health->node;
	__u64 us = node ? hb_uint(node, HB_A_NODE_MAINTENANCE_US) : 0;
	struct census n = census_of(health->peers);
	enum hb_level alone = n.nodes && n.nodes_away == n.nodes ? HB_NOTE :
								   HB_WARNING;

	if (health->idle)
		idle_examine(health, machine, us || n.rebooting);
	if (health->flags & HB_HEALTH_SOME)
		return;
	if (us)
		hb_maintenance_add(health, NULL, us);
	if (health->idle)
		return;
	if (!health->peers->n)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_NO_PEERS, "",
			       machine->managed ? ADD_PEERS :
			       health->has_frr ? ASK_FRR :
			       "Add them with 'hbctl peer add'.",
			       "this node has no peers");
	else if (has_ring(machine) && !n.nodes)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_NO_PEERS, "",
			       "'journalctl -u hb-ring' says why.",
			       "no other node is a peer, because hb-ring knows none");
	else if (!n.up && (n.nodes || n.asked))
		hb_symptom_add(health, alone, HB_PROBLEM_ALONE, "",
			       n.nodes ? ASK_NODES : ASK_ROUTERS,
			       "no peer is up, so nobody watches this node");
	else if (n.nodes && !n.nodes_up)
		hb_symptom_add(health, alone, HB_PROBLEM_ALONE, "",
			       ASK_NODES,
			       "no node of the cluster is up, so none watches this node");
}
