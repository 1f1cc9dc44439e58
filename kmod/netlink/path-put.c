// SPDX-License-Identifier: GPL-2.0
/* A path in a reply: its settings, its state, and what keeps it from working.
 */
#include <net/dst.h>
#include <net/genetlink.h>
#include <net/ipv6.h>

#include "netlink/netlink.h"

static int hb_nl_put_lateness(struct sk_buff *skb,
			      const struct hb_lateness *late)
{
	struct nlattr *nest = nla_nest_start(skb, HB_A_PATH_LATENESS);

	if (!nest ||
	    nla_put_uint(skb, HB_A_LATENESS_PEER_COUNT,
			 late->count[HB_BLAME_PEER]) ||
	    nla_put_uint(skb, HB_A_LATENESS_NETWORK_COUNT,
			 late->count[HB_BLAME_NETWORK]) ||
	    nla_put_uint(skb, HB_A_LATENESS_LOCAL_COUNT,
			 late->count[HB_BLAME_LOCAL]) ||
	    nla_put_u32(skb, HB_A_LATENESS_BLAME, late->last.most) ||
	    nla_put_uint(skb, HB_A_LATENESS_PEER_NS, late->last.peer_ns) ||
	    nla_put_uint(skb, HB_A_LATENESS_NETWORK_NS,
			 late->last.network_ns) ||
	    nla_put_uint(skb, HB_A_LATENESS_LOCAL_NS, late->last.local_ns))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int hb_nl_put_addr(struct sk_buff *skb, const struct hb_addr *to)
{
	int err;

	if (to->family == AF_INET)
		err = nla_put_in_addr(skb, HB_A_PATH_ADDR4, to->v4);
	else
		err = nla_put_in6_addr(skb, HB_A_PATH_ADDR6, &to->v6);
	if (err || nla_put_u16(skb, HB_A_PATH_PORT, ntohs(to->port)) ||
	    (to->ifindex && nla_put_u32(skb, HB_A_PATH_IFINDEX, to->ifindex)))
		return -EMSGSIZE;
	return 0;
}

/* The kernel keeps packets that come over a VRF from sockets outside of it. */
static bool hb_nl_is_in_vrf(const struct hb_net *hn, int ifindex)
{
#ifdef CONFIG_NET_L3_MASTER_DEV
	const struct net_device *dev;

	if (READ_ONCE(hn->net->ipv4.sysctl_udp_l3mdev_accept))
		return false;
	dev = dev_get_by_index_rcu(hn->net, ifindex);
	return dev && (netif_is_l3_slave(dev) || netif_is_l3_master(dev));
#else
	return false;
#endif
}

/* What keeps a path from working? Returns -1 if nothing tells. */
static int hb_nl_obstacle(struct hb_path *path, u64 since)
{
	const struct hb_addr *to = &path->route.to;
	struct in6_addr addr = to->v6;
	struct hb_way way;
	int obstacle = -1;

	rcu_read_lock();
	if (hb_path_find_way(path, &way))
		obstacle = HB_OBSTACLE_NO_ROUTE;
	else
		dst_release(way.dst);
	if (to->ifindex && hb_nl_is_in_vrf(path->hn, to->ifindex))
		obstacle = HB_OBSTACLE_VRF;
	rcu_read_unlock();
	if (obstacle >= 0)
		return obstacle;
	if (to->family == AF_INET)
		ipv6_addr_set_v4mapped(to->v4, &addr);
	return hb_refused_why(path->hn, &addr, to->port, since);
}

/* A path of a peer that is off, or has left, has no state of its own. */
static int hb_nl_put_path_state(struct sk_buff *skb, struct hb_path *path,
				u64 now)
{
	const struct hb_peer *peer = path->peer;
	bool own = peer->state != HB_STATE_ADMIN_DOWN &&
		   peer->state != HB_STATE_LEFT;
	u64 since = own ? path->since_ns : peer->since_ns;
	u8 state = own ? path->state : peer->state;
	int obstacle = -1;

	if (state == HB_STATE_INIT || state == HB_STATE_DOWN)
		obstacle = hb_nl_obstacle(path, since);
	if (nla_put_u32(skb, HB_A_PATH_STATE, state) ||
	    nla_put_u32(skb, HB_A_PATH_REASON,
			own ? path->reason : peer->reason) ||
	    nla_put_uint(skb, HB_A_PATH_SINCE_NS, now - since) ||
	    (obstacle >= 0 && nla_put_u32(skb, HB_A_PATH_OBSTACLE, obstacle)))
		return -EMSGSIZE;
	return 0;
}

static int hb_nl_put_path_remote(struct sk_buff *skb,
				 const struct hb_path *path, u64 now)
{
	const struct hb_remote *remote = &path->remote;

	/* Nothing was ever heard. */
	if (!path->rx_ns)
		return 0;
	if (nla_put_uint(skb, HB_A_PATH_REMOTE_INTERVAL_US,
			 remote->interval_us) ||
	    nla_put_uint(skb, HB_A_PATH_REMOTE_MULTIPLIER,
			 remote->multiplier) ||
	    nla_put_uint(skb, HB_A_PATH_REMOTE_DEFECT, remote->defect) ||
	    nla_put_uint(skb, HB_A_PATH_ONE_WAY, path->one_way) ||
	    nla_put_uint(skb, HB_A_PATH_SILENCE_NS, now - path->rx_ns) ||
	    (path->rtt_ns &&
	     nla_put_uint(skb, HB_A_PATH_RTT_NS, path->rtt_ns)) ||
	    nla_put_uint(skb, HB_A_PATH_REMOTE_STALLED_US,
			 remote->stalled_us) ||
	    nla_put_uint(skb, HB_A_PATH_RX_BEATS, path->stats.rx) ||
	    nla_put_uint(skb, HB_A_PATH_RX_LOST, path->stats.lost))
		return -EMSGSIZE;
	return hb_nl_put_lateness(skb, &path->lateness);
}

/* Whoever knows the discriminators can speak for a peer without a key. */
static int hb_nl_put_session(struct sk_buff *skb, const struct hb_session *s)
{
	if (!hb_session_live(s))
		return 0;
	if (nla_put_uint(skb, HB_A_PATH_SESSION, s->mine) ||
	    nla_put_uint(skb, HB_A_PATH_REMOTE_SESSION, s->theirs))
		return -EMSGSIZE;
	return 0;
}

int hb_nl_put_path(struct sk_buff *skb, struct hb_path *path, bool admin)
{
	struct nlattr *nest = nla_nest_start(skb, HB_A_PEER_PATH);
	u64 now = ktime_get_ns();

	if (!nest || nla_put_u32(skb, HB_A_PATH_INDEX, path->index) ||
	    hb_nl_put_addr(skb, &path->route.to) ||
	    hb_nl_put_path_state(skb, path, now) ||
	    nla_put_uint(skb, HB_A_PATH_TX_INTERVAL_US,
			 div_u64(path->tx_interval_ns, NSEC_PER_USEC)) ||
	    (admin && hb_nl_put_session(skb, &path->session)) ||
	    hb_nl_put_path_remote(skb, path, now))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}
