// SPDX-License-Identifier: GPL-2.0
/* A new floating address is on this machine already. If it has floated here
 * before, a network manager or keepalived has left it, and two machines answer
 * until hb takes it. Otherwise it may be the machine's own, and must stay.
 */
#include "base/text.h"
#include "plan/floated.h"
#include "state/peers.h"
#include "state/way.h"

#define HAS_ALREADY	"this machine has the address already: %s is on %s, "

/* The kernel looks after it already, even if this node has left. */
static bool has_gate(const struct hb_plan *plan, const struct hb_addr *addr)
{
	const struct hb_list *groups = &plan->now->groups.list;
	struct hb_addr each;

	hb_for_each(group, groups->v, groups->n) {
		if (hb_uint(*group, HB_A_GROUP_ADDRESS_DRY_RUN))
			continue;
		hb_for_each_nested(rec, *group, HB_A_GROUP_ADDRESS) {
			each = hb_floating_of(rec);
			if (hb_addr_same(&each, addr))
				return true;
		}
	}
	return false;
}

/* Without an own address of the file on this machine, routing chooses. */
static bool would_send_from(const struct hb_peer_spec *peer,
			    const struct hb_net *net,
			    const struct hb_addr *addr)
{
	struct hb_addr from;

	for (unsigned int i = 0; i < peer->paths.n; i++) {
		from = peer->local[i];
		if (!hb_net_own(net, &from, 0))
			from = hb_net_route(&peer->paths.v[i], NULL);
		if (hb_addr_same(&from, addr))
			return true;
	}
	return false;
}

static bool sends_from(const struct hb_rec *peer, const struct hb_addr *addr)
{
	struct hb_addr from;

	hb_for_each_path(path, peer) {
		from = hb_addr_of(path, HB_A_PATH_LOCAL4, HB_A_PATH_LOCAL6);
		if (!from.len && hb_uint(path, HB_A_PATH_STATE) == HB_STATE_UP)
			from = hb_addr_of(path, HB_A_PATH_SOURCE4,
					  HB_A_PATH_SOURCE6);
		if (hb_addr_same(&from, addr))
			return true;
	}
	return false;
}

/* The name of a peer whose heartbeats come from @addr, or NULL */
static const char *user_of(const struct hb_plan *plan, const struct hb_net *net,
			   const struct hb_addr *addr)
{
	hb_for_each(wanted, plan->spec->peers, plan->spec->n_peers)
		if (would_send_from(wanted, net, addr))
			return wanted->node->name;
	hb_for_each(peer, plan->now->peers.v, plan->now->peers.n)
		if (hb_peer_is_owned(*peer) && sends_from(*peer, addr))
			return hb_str(*peer, HB_A_PEER_NAME);
	return NULL;
}

static int address_check(struct hb_plan *plan, const struct hb_net *net,
			 const struct hb_addr *addr)
{
	const struct hb_own *own = hb_net_own(net, addr, 0);
	const char *dev, *user, *text, *why = NULL;
	struct hb_addr bare = *addr;
	char buf[HB_ADDR_SIZE];

	if (!own || has_gate(plan, addr))
		return 0;
	*bare.dev = 0;
	text = hb_addr_text(&bare, buf);
	dev = hb_net_link(net, own->addr.ifindex)->name;
	user = user_of(plan, net, addr);
	if (user)
		return hb_fail_at(&addr->at, HB_EXIT_KERNEL,
				  HAS_ALREADY
				  "and the heartbeats to %s come from it; correct the Address, or give these heartbeats another source",
				  text, HB_TEXT(dev), HB_TEXT(user));
	if (!hb_floated_has(plan, addr))
		why = "it has not been a virtual IP here before";
	if (why)
		return hb_fail_at(&addr->at, HB_EXIT_KERNEL,
				  HAS_ALREADY
				  "and %s; correct the Address, or else remove it from the settings of the network, and run 'ip address del %s/%u dev %s'",
				  text, HB_TEXT(dev), why, text, own->prefix,
				  HB_TEXT(dev));
	hb_warn_at(&addr->at,
		   "hb takes the virtual IP %s off %s; remove it from the settings of the network, because this machine answers for it until hb has started",
		   text, HB_TEXT(dev));
	*hb_append(plan->reclaimed, plan->n_reclaimed) = *addr;
	return 0;
}

int hb_plan_reclaim(struct hb_plan *plan)
{
	struct hb_net net = { };
	int code = 0;

	plan->n_reclaimed = 0;
	hb_for_each(group, plan->spec->groups, plan->spec->n_groups) {
		if (!group->floats || group->floats->address_dry_run.val ||
		    (!net.n_links && hb_net_read(&net)))
			continue;
		hb_for_each(addr, group->floats->addresses.v,
			    group->floats->addresses.n)
			code = code ?: address_check(plan, &net, addr);
	}
	hb_net_free(&net);
	return code;
}
