// SPDX-License-Identifier: GPL-2.0
/* Is the client of a connection this node, or one of its containers? The kind
 * of a device does not tell, because a veth can also lead to a network. So the
 * other end of the veth must have the client's address itself.
 */
#include <linux/inetdevice.h>
#include <net/addrconf.h>

#include "floating/local.h"

struct hb_local_search {
	const union nf_inet_addr *client;
	u8 family;
};

static bool hb_local_has4(struct net_device *dev, __be32 addr)
{
	const struct in_device *in4 = __in_dev_get_rcu(dev);
	const struct in_ifaddr *ifa;

	if (!in4)
		return false;
	in_dev_for_each_ifa_rcu(ifa, in4) {
		if (ifa->ifa_local == addr)
			return true;
	}
	return false;
}

static bool hb_local_has6(struct net_device *dev, const struct in6_addr *addr)
{
	struct inet6_dev *in6 = __in6_dev_get(dev);
	const struct inet6_ifaddr *ifa;
	bool has = false;

	if (!in6)
		return false;
	read_lock_bh(&in6->lock);
	list_for_each_entry(ifa, &in6->addr_list, if_list)
		has |= ipv6_addr_equal(&ifa->addr, addr);
	read_unlock_bh(&in6->lock);
	return has;
}

static int hb_local_leads_to(struct net_device *dev,
			     struct netdev_nested_priv *priv)
{
	const struct hb_local_search *s = priv->data;
	struct net_device *peer = NULL;

	if (dev->netdev_ops->ndo_get_peer_dev)
		peer = dev->netdev_ops->ndo_get_peer_dev(dev);
	if (!peer)
		return false;
	if (s->family == NFPROTO_IPV6)
		return hb_local_has6(peer, &s->client->in6);
	return hb_local_has4(peer, s->client->ip);
}

bool hb_local_is_client(const struct sk_buff *skb,
			const struct nf_hook_state *state,
			enum ip_conntrack_dir dir,
			const union nf_inet_addr *client, int outside)
{
	struct hb_local_search s = { client, state->pf };
	struct netdev_nested_priv priv = { .data = &s };
	struct net_device *dev = state->out;

	/* This node has sent the question, or gets the answer. */
	if (dir == IP_CT_DIR_ORIGINAL ? !skb->skb_iif :
					state->hook == NF_INET_LOCAL_IN)
		return true;
	if (dir == IP_CT_DIR_ORIGINAL)
		dev = dev_get_by_index_rcu(state->net, skb->skb_iif);
	if (!dev)
		return false;
	if (dev->flags & IFF_LOOPBACK)
		return true;
	/* A node that is a container itself has its host at the other end. */
	if (dev->ifindex != outside && hb_local_leads_to(dev, &priv))
		return true;
	return netif_is_bridge_master(dev) &&
	       netdev_walk_all_lower_dev_rcu(dev, hb_local_leads_to, &priv);
}
