// SPDX-License-Identifier: GPL-2.0
/* What other programs have, and the cluster file wants too */
#include <stdlib.h>
#include <string.h>

#include "plan/plan.h"
#include "print/fmt.h"
#include "state/peers.h"
#include "state/port.h"
#include "state/way.h"

/* hb-frr shares the session of a router that the file has. It can start first,
 * and the order of two starts must not decide whether the file is in force.
 */
#define SHARING_OWNER	"frr"

static bool is_in_vrf(const char *dev)
{
	const struct hb_link *link;
	struct hb_net net;
	bool is;

	hb_net_read(&net);
	link = hb_net_link(&net, if_nametoindex(dev));
	is = !strcmp(link->kind, "vrf") ||
	     !strcmp(hb_net_link(&net, link->master)->kind, "vrf");
	hb_net_free(&net);
	return is;
}

/* The rule of hb_change_overlaps() in the module */
static bool is_session(const struct hb_rec *path,
		       const struct hb_peer_spec *spec, unsigned int i)
{
	struct hb_addr local = hb_addr_of(path, HB_A_PATH_LOCAL4,
					  HB_A_PATH_LOCAL6);
	const struct hb_addr *addr = &spec->paths.v[i];
	struct hb_addr to = hb_path_to(path);

	if (!hb_addr_same(&to, addr) ||
	    hb_uint(path, HB_A_PATH_PORT) != spec->port.val ||
	    (local.len && spec->local[i].len &&
	     !hb_addr_same(&local, &spec->local[i])))
		return false;
	if (!*to.dev == !*addr->dev)
		return !strcmp(to.dev, addr->dev);
	return !is_in_vrf(*to.dev ? to.dev : addr->dev);
}

/* The router of the file that needs a session of @peer, or NULL */
static const struct hb_peer_spec *claimant(const struct hb_node_spec *spec,
					   const struct hb_rec *peer)
{
	if (!spec->n_routers || !hb_peer_is_bfd(peer))
		return NULL;
	hb_for_each(to, spec->peers, spec->n_peers)
		for (unsigned int i = 0; to->router && i < to->paths.n; i++)
			hb_for_each_path(path, peer)
				if (is_session(path, to, i))
					return to;
	return NULL;
}

static int by_name(const void *name, const void *peer)
{
	const struct hb_peer_spec *to = peer;

	return strverscmp(name, to->node->name);
}

/* The peer of the file that has the name of @peer, or NULL */
static const struct hb_peer_spec *namesake(const struct hb_node_spec *spec,
					   const struct hb_rec *peer)
{
	if (!spec->n_peers)
		return NULL;
	return bsearch(hb_str(peer, HB_A_PEER_NAME), spec->peers, spec->n_peers,
		       sizeof(*spec->peers), by_name);
}

static bool shares(const struct hb_rec *peer)
{
	return !strcmp(hb_str(peer, HB_A_PEER_OWNER), SHARING_OWNER);
}

bool hb_plan_displaces(const struct hb_plan *plan, const struct hb_rec *peer)
{
	return shares(peer) && claimant(plan->spec, peer);
}

static int owned_fail(const struct hb_peer_spec *to, const struct hb_rec *peer,
		      const char *what)
{
	return hb_fail_at(&to->node->at, HB_EXIT_KERNEL,
			  "the peer %s belongs to %s, and has this %s too; remove one of them",
			  HB_ATTR(peer, HB_A_PEER_NAME),
			  HB_ATTR(peer, HB_A_PEER_OWNER), what);
}

/* The module has a port while one of its paths uses it. */
static bool has_port(const struct hb_list *peers, __u64 port)
{
	for (size_t i = 0; i < peers->n; i++)
		hb_for_each_path(path, peers->v[i])
			if (hb_peer_is_bfd(peers->v[i]) &&
			    hb_uint(path, HB_A_PATH_PORT) == port)
				return true;
	return false;
}

static int port_check(const struct hb_plan *plan, unsigned int port)
{
	hb_for_each(to, plan->spec->peers, plan->spec->n_peers) {
		if (!to->router || to->port.val != port)
			continue;
		if (has_port(&plan->now->peers, port) ||
		    !hb_port_is_listed(port))
			break;
		return hb_fail_at(&to->node->at, HB_EXIT_KERNEL,
				  "router %s: another program has the UDP port %u, see 'ss -ulnp'; switch off BFD in FRR, BIRD or whichever it is",
				  to->node->name, port);
	}
	return 0;
}

int hb_plan_check_in_use(const struct hb_plan *plan)
{
	const struct hb_node_spec *spec = plan->spec;
	const struct hb_peer_spec *to;

	hb_for_each(peer, plan->now->peers.v, plan->now->peers.n) {
		to = hb_peer_is_owned(*peer) ? namesake(spec, *peer) : NULL;
		if (to)
			return owned_fail(to, *peer, "name");
	}
	hb_for_each(peer, plan->now->peers.v, plan->now->peers.n) {
		to = hb_peer_is_owned(*peer) && !shares(*peer) ?
		     claimant(spec, *peer) : NULL;
		if (to)
			return owned_fail(to, *peer, "BFD session");
	}
	return port_check(plan, HB_BFD_PORT) ?:
	       port_check(plan, HB_BFD_MULTIHOP_PORT);
}
