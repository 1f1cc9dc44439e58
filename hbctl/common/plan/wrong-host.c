// SPDX-License-Identifier: GPL-2.0
/* What this machine lacks of the node that it should be */
#include <string.h>

#include "plan/plan.h"
#include "state/peers.h"

/* Whether a path names the device @dev, or any for NULL, and has or lacks
 * it. A path keeps a device that was renamed.
 */
static bool has_path(const struct hb_list *peers, const char *dev, bool has)
{
	const char *name;
	size_t i;

	for (i = 0; i < peers->n; i++) {
		hb_for_each_path(path, peers->v[i]) {
			name = hb_str(path, HB_A_PATH_IFNAME);
			if (*name && (!dev || !strcmp(name, dev)) &&
			    !!path->tb[HB_A_PATH_IFINDEX] == has)
				return true;
		}
	}
	return false;
}

/* A router does not use the address of this node's section. */
static bool is_node_up(const struct hb_rec *peer)
{
	return hb_uint(peer, HB_A_PEER_STATE) == HB_STATE_UP &&
	       !hb_peer_is_bfd(peer) && !hb_peer_is_owned(peer);
}

/* Whether a peer is up on paths that stay */
static bool is_proven(const struct hb_plan *plan)
{
	size_t up = 0;

	hb_for_each(peer, plan->now->peers.v, plan->now->peers.n)
		up += is_node_up(*peer);
	hb_for_each(change, plan->peers, plan->n_peers)
		up -= change->from && change->paths && is_node_up(change->from);
	return up;
}

/* Behind NAT this is normal, and a peer that is up proves that it works. A node
 * without peers needs no address.
 */
bool hb_plan_is_wrong_host(const struct hb_plan *plan, char *buf, size_t size)
{
	const struct hb_node_section *self = plan->spec->self;
	const struct hb_list *peers = &plan->now->peers;

	if (is_proven(plan))
		return false;
	/* A missing device explains a missing address. */
	if (plan->spec->n_peers == plan->spec->n_routers ||
	    has_path(peers, NULL, false) || !hb_node_is_elsewhere(self))
		return false;
	snprintf(buf, size, "node %s has the address %s%s", self->name,
		 HB_ADDR(self->addresses.v),
		 self->addresses.n > 1 ?
		 " and others, but this machine has none of them" :
		 ", but this machine does not");
	return true;
}

/* The devices that have had their warning, or need none */
struct seen {
	const char *v[4 * HB_PATHS_MAX];
	unsigned int n;
};

static bool is_new(const struct seen *seen, const char *dev)
{
	for (unsigned int i = 0; i < seen->n; i++)
		if (!strcmp(seen->v[i], dev))
			return false;
	return *dev && seen->n < ARRAY_SIZE(seen->v);
}

static void device_look(const struct hb_plan *plan, struct seen *seen,
			const struct hb_addr *to)
{
	seen->v[seen->n++] = to->dev;
	if (!if_nametoindex(to->dev) &&
	    !has_path(&plan->now->peers, to->dev, true))
		hb_warn_device(HB_AT(to->at.file, to->at.line), to->dev);
}

void hb_plan_warn_devices(const struct hb_plan *plan,
			  const struct hb_cluster *cluster)
{
	const struct hb_node_section *self = plan->spec->self;
	struct seen seen = { };
	struct hb_contact at;

	hb_for_each_node(node, cluster) {
		at = hb_site_contact(self, node);
		hb_for_each(to, at.v, at.n)
			if (is_new(&seen, to->dev) &&
			    hb_pair_is_linked(cluster, self, node))
				device_look(plan, &seen, to);
	}
	hb_for_each(peer, plan->spec->peers, plan->spec->n_peers)
		hb_for_each(to, peer->paths.v, peer->paths.n)
			if (peer->router && is_new(&seen, to->dev))
				device_look(plan, &seen, to);
}
