// SPDX-License-Identifier: GPL-2.0
/* Does a link have only two ends? PPP has, and so have IPIP and GRE if they are
 * point-to-point. But WireGuard, ovpn and tun have this flag with any number of
 * machines. They have no type of link, and only their addresses can tell.
 */
#include <linux/if_arp.h>
#include <linux/inetdevice.h>
#include <net/addrconf.h>

#include "bfd/tunnel.h"

/* Each address has the peer as its other end, or in a subnet for two hosts. */
static bool hb_tunnel_names4(const struct net_device *dev, __be32 peer)
{
	const struct in_device *in_dev = __in_dev_get_rcu(dev);
	const struct in_ifaddr *ifa;
	bool named = false;

	if (!in_dev)
		return false;
	in_dev_for_each_ifa_rcu(ifa, in_dev) {
		if (ifa->ifa_prefixlen < 30 || !inet_ifa_match(peer, ifa))
			return false;
		named = true;
	}
	return named;
}

/* The kernel gives a link-local address to a device without being asked. */
static bool hb_tunnel_names6(const struct net_device *dev,
			     const struct in6_addr *peer)
{
	const struct inet6_dev *idev = __in6_dev_get(dev);
	const struct inet6_ifaddr *ifa;
	const struct in6_addr *end;
	bool named = false;

	if (!idev)
		return false;
	list_for_each_entry_rcu(ifa, &idev->addr_list, if_list) {
		end = ipv6_addr_any(&ifa->peer_addr) ? &ifa->addr :
						       &ifa->peer_addr;
		if (ifa->prefix_len >= 126 &&
		    ipv6_prefix_equal(end, peer, ifa->prefix_len))
			named = true;
		else if (ifa->scope != IFA_LINK)
			return false;
	}
	return named;
}

bool hb_tunnel_is(struct net *net, int ifindex)
{
	const struct net_device *dev;
	bool is;

	rcu_read_lock();
	dev = dev_get_by_index_rcu(net, ifindex);
	is = dev && dev->flags & IFF_POINTOPOINT;
	rcu_read_unlock();
	return is;
}

bool hb_tunnel_ends_at(struct net *net, const struct hb_addr *peer)
{
	const struct net_device *dev;
	bool ends;

	rcu_read_lock();
	dev = dev_get_by_index_rcu(net, peer->ifindex);
	if (!dev || !(dev->flags & IFF_POINTOPOINT))
		ends = false;
	else if (dev->type != ARPHRD_NONE)
		ends = true;
	else if (peer->family == AF_INET)
		ends = hb_tunnel_names4(dev, peer->v4);
	else
		ends = hb_tunnel_names6(dev, &peer->v6);
	rcu_read_unlock();
	return ends;
}
