// SPDX-License-Identifier: GPL-2.0
/* Sessions that go on when their device goes down. */
#include <net/ip6_route.h>
#include <net/ip_fib.h>
#include <net/l3mdev.h>
#include <net/route.h>

#include "path/beat.h"
#include "peer/detour.h"

/* This runs for each path under RTNL, and a trunk can have thousands of VLANs.
 */
#define HB_DETOUR_DEVICES	32

/* Does a route lead there over this device? A default route promises nothing.
 */
static bool hb_detour_leads4(const struct net_device *dev, __be32 to)
{
	struct flowi4 fl4 = {
		.flowi4_oif = dev->ifindex,
		.flowi4_iif = LOOPBACK_IFINDEX,
		.daddr = to,
	};
	struct fib_result res;

	return !fib_lookup(dev_net(dev), &fl4, &res, 0) && res.prefixlen;
}

static bool hb_detour_leads6(const struct net_device *dev,
			     const struct in6_addr *to)
{
	struct flowi6 fl6 = { .flowi6_oif = dev->ifindex, .daddr = *to };
	struct dst_entry *dst;
	bool leads;

	if (!IS_ENABLED(CONFIG_IPV6))
		return false;
	dst = ip6_route_output_flags(dev_net(dev), NULL, &fl6,
				     RT6_LOOKUP_F_IFACE);
	leads = !dst->error && dst->dev == dev &&
		container_of(dst, struct rt6_info, dst)->rt6i_dst.plen;
	dst_release(dst);
	return leads;
}

static bool hb_detour_has_second_link(const struct hb_way *way)
{
	struct net_device *dev, *out = way->dst->dev;
	int vrf = l3mdev_master_ifindex_rcu(out);
	unsigned int left = HB_DETOUR_DEVICES;

	for_each_netdev_rcu(dev_net(out), dev) {
		if (!left--)
			break;
		if (dev == out || dev->flags & IFF_LOOPBACK ||
		    netif_is_l3_master(dev) ||
		    l3mdev_master_ifindex_rcu(dev) != vrf)
			continue;
		if (way->to.family == AF_INET ?
		    hb_detour_leads4(dev, way->to.v4) :
		    hb_detour_leads6(dev, &way->to.v6))
			return true;
	}
	return false;
}

/* A routing daemon finds another gateway only when the device is down. But a
 * peer on the link is lost with it, unless the other route is there already.
 */
static bool hb_detour_is_possible(struct hb_path *path)
{
	struct hb_way way;
	bool possible;

	if (hb_path_find_way(path, &way))
		return false;
	if (way.to.family == AF_INET)
		possible = container_of(way.dst, struct rtable,
					dst)->rt_uses_gateway;
	else
		possible = container_of(way.dst, struct rt6_info,
					dst)->rt6i_flags & RTF_GATEWAY;
	possible = possible || hb_detour_has_second_link(&way);
	dst_release(way.dst);
	return possible;
}

/* If there is no other route, no goodbye can leave later. So it leaves now, and
 * holds only if silence follows.
 */
bool hb_detour_warn(struct hb_path *path, struct hb_effects *fx, u64 now)
{
	if (!hb_session_live(&path->session) || !hb_detour_is_possible(path))
		return false;
	hb_beat_send(path, fx, HB_WIRE_GOODBYE, now);
	fx->pdu.reason = HB_REASON_DEVICE;
	fx->pdu.flags |= HB_WIRE_F_DETOUR;
	fx->again = HB_GOODBYES - 1;
	hb_stats_add(path->hn->counters, HB_A_STATS_TX_GOODBYES);
	path->detour_seq = HB_DETOUR_SOON;
	return true;
}

bool hb_detour_begin(struct hb_path *path, struct hb_effects *fx, u64 now)
{
	int named = path->route.to.ifindex;

	if (named && !netif_index_is_l3_master(path->hn->net, named))
		return false;
	return path->protocol->detour(path, fx, now);
}

void hb_detour_watch(struct hb_path *path, u64 now)
{
	if (path->detour_seq == HB_DETOUR_SOON)
		path->detour_seq = path->tx_seq;
}

bool hb_detour_is_unproven(const struct hb_path *path)
{
	return path->detour_seq && path->remote.heard_seq <= path->detour_seq &&
	       hb_session_live(&path->session);
}
