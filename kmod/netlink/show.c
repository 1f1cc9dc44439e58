// SPDX-License-Identifier: GPL-2.0
/* Dumps of peers and paths. A dump goes on by number, never by pointer, so it
 * survives any change between two of its messages and marks that there was one.
 */
#include <net/genetlink.h>
#include <net/ipv6.h>
#include <net/sock.h>

#include "netlink/netlink.h"
#include "node/family.h"
#include "path/detect.h"
#include "peer/step.h"

/**
 * struct hb_nl_cursor - where a dump of peers goes on
 * @index: number of the first peer that was not sent yet
 * @path: number of the first path of this peer that was not sent yet
 * @done: the one peer that was asked for was sent
 */
struct hb_nl_cursor {
	unsigned long index;
	unsigned int path;
	bool done;
};

/**
 * struct hb_nl_dump - what a dump of peers needs to know of its command
 * @cmd: the command
 * @name: the peer that is wanted, or NULL
 * @admin: who asks could change the peer
 * @put: puts a peer into a message, under its lock; NULL for statistics
 */
struct hb_nl_dump {
	int cmd;
	const struct nlattr *name;
	bool admin;
	int (*put)(struct sk_buff *skb, struct hb_peer *peer, bool admin);
};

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

static int hb_nl_put_path(struct sk_buff *skb, struct hb_path *path, bool admin)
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

static int hb_nl_put_paths(struct sk_buff *skb, struct hb_peer *peer,
			   bool admin)
{
	struct hb_path *path;

	if (nla_put_string(skb, HB_A_PEER_NAME, peer->name))
		return -EMSGSIZE;
	hb_for_each_path(path, peer) {
		if (hb_nl_put_path(skb, path, admin))
			return -EMSGSIZE;
	}
	return 0;
}

static u64 hb_nl_detect_ns(const struct hb_peer *peer)
{
	const struct hb_path *path;
	u64 detect = 0;

	hb_for_each_path(path, peer)
		detect = max(detect, hb_detect_ns(path));
	return detect;
}

static int hb_nl_put_auth(struct sk_buff *skb, const struct hb_peer *peer)
{
	const struct hb_keys *keys;

	keys = rcu_dereference_protected(peer->keys,
					 lockdep_is_held(&peer->hn->lock));
	if (nla_put_u32(skb, HB_A_PEER_AUTH, peer->cfg.auth))
		return -EMSGSIZE;
	if (!keys)
		return 0;
	if (nla_put_uint(skb, HB_A_PEER_KEYS_SET, keys->auth.set) ||
	    nla_put_u32(skb, HB_A_PEER_KEY_SEND, keys->auth.send + 1))
		return -EMSGSIZE;
	return 0;
}

static int hb_nl_put_cfg(struct sk_buff *skb, const struct hb_peer *peer)
{
	const struct hb_peer_cfg *cfg = &peer->cfg;
	const struct hb_policy *policy = &cfg->policy;
	struct hb_est_cfg est;

	if (nla_put_uint(skb, HB_A_PEER_ID, peer->id) ||
	    nla_put_u32(skb, HB_A_PEER_INTERVAL_US, policy->interval_us) ||
	    nla_put_u32(skb, HB_A_PEER_MULTIPLIER, policy->multiplier) ||
	    nla_put_u32(skb, HB_A_PEER_DETECT, policy->detect) ||
	    nla_put_u32(skb, HB_A_PEER_ENABLED, cfg->enabled) ||
	    nla_put_u32(skb, HB_A_PEER_HOLD_UP_US, cfg->hold_up_us) ||
	    nla_put_uint(skb, HB_A_PEER_RETURN_WITHIN_US,
			 cfg->return_within_us) ||
	    hb_nl_put_maintenance(skb, HB_A_PEER_MAINTENANCE_US,
				  peer->maintenance_ns))
		return -EMSGSIZE;
	hb_detect_bounds(hb_peer_last(peer), &est);
	if (policy->detect == HB_DETECT_ADAPTIVE &&
	    (nla_put_uint(skb, HB_A_PEER_FLOOR_US,
			  div_u64(est.floor_ns, NSEC_PER_USEC)) ||
	     nla_put_uint(skb, HB_A_PEER_CEILING_US,
			  div_u64(est.ceiling_ns, NSEC_PER_USEC))))
		return -EMSGSIZE;
	return hb_nl_put_auth(skb, peer);
}

static int hb_nl_put_state(struct sk_buff *skb, const struct hb_peer *peer,
			   u64 now)
{
	u64 held = hb_step_held_ns(peer, now), rx = hb_peer_last(peer)->rx_ns;

	if (nla_put_u32(skb, HB_A_PEER_STATE, peer->state) ||
	    nla_put_u32(skb, HB_A_PEER_REASON, peer->reason) ||
	    nla_put_uint(skb, HB_A_PEER_SINCE_NS, now - peer->since_ns) ||
	    nla_put_uint(skb, HB_A_PEER_DETECT_US,
			 div_u64(hb_nl_detect_ns(peer), NSEC_PER_USEC)) ||
	    nla_put_uint(skb, HB_A_PEER_UPS, peer->ups) ||
	    nla_put_uint(skb, HB_A_PEER_DOWNS, peer->downs) ||
	    nla_put_uint(skb, HB_A_PEER_MISTAKES, peer->qos.sum.mistakes))
		return -EMSGSIZE;
	/* Nothing was ever heard. */
	if (!rx)
		return 0;
	if (nla_put_uint(skb, HB_A_PEER_REMOTE_MAINTENANCE,
			 peer->remote_maintenance_ns > now) ||
	    nla_put_uint(skb, HB_A_PEER_REMOTE_INCARNATION,
			 peer->incarnation) ||
	    nla_put_uint(skb, HB_A_PEER_SILENCE_NS, now - rx) ||
	    (held && nla_put_uint(skb, HB_A_PEER_HELD_US,
				  div_u64(held, NSEC_PER_USEC))))
		return -EMSGSIZE;
	return 0;
}

static int hb_nl_put_peer(struct sk_buff *skb, struct hb_peer *peer, bool admin)
{
	struct hb_qos_sum qos = {};
	u64 now = ktime_get_ns();

	lockdep_assert_held(&peer->lock);
	hb_qos_add(&qos, &peer->qos, now);
	if (hb_nl_put_paths(skb, peer, admin) || hb_nl_put_cfg(skb, peer) ||
	    hb_nl_put_state(skb, peer, now) ||
	    hb_nl_put_qos(skb, HB_A_PEER_QOS, &qos))
		return -EMSGSIZE;
	return 0;
}

static int hb_nl_dump_message(struct sk_buff *skb, struct netlink_callback *cb,
			      const struct hb_nl_dump *dump,
			      struct hb_peer *peer, struct hb_path *path)
{
	void *hdr = genlmsg_put(skb, NETLINK_CB(cb->skb).portid,
				cb->nlh->nlmsg_seq, &hb_nl_family, NLM_F_MULTI,
				dump->cmd);
	int err;

	if (!hdr)
		return -EMSGSIZE;
	genl_dump_check_consistent(cb, hdr);
	spin_lock_bh(&peer->lock);
	err = path ? hb_nl_put_path_stats(skb, path, peer->name) :
		     dump->put(skb, peer, dump->admin);
	spin_unlock_bh(&peer->lock);
	if (err)
		genlmsg_cancel(skb, hdr);
	else
		genlmsg_end(skb, hdr);
	return err;
}

/* The statistics have a message for each path, because histograms are long. */
static int hb_nl_dump_one(struct sk_buff *skb, struct netlink_callback *cb,
			  const struct hb_nl_dump *dump, struct hb_peer *peer)
{
	struct hb_nl_cursor *cursor = (void *)cb->ctx;
	struct hb_path *path;

	if (dump->put)
		return hb_nl_dump_message(skb, cb, dump, peer, NULL);
	hb_for_each_path(path, peer) {
		if (path->index < cursor->path)
			continue;
		if (hb_nl_dump_message(skb, cb, dump, peer, path))
			return -EMSGSIZE;
		cursor->path = path->index + 1;
	}
	cursor->path = 0;
	return 0;
}

static int hb_nl_dump_named(struct sk_buff *skb, struct netlink_callback *cb,
			    const struct hb_nl_dump *dump, struct hb_net *hn)
{
	struct hb_nl_cursor *cursor = (void *)cb->ctx;
	struct hb_peer *peer;

	if (cursor->done)
		return 0;
	peer = hb_peer_find(hn, hb_auth_node_id(nla_data(dump->name)));
	if (!peer || !hb_nl_is_name(dump->name, peer->name))
		return hb_nl_refuse(cb->extack, dump->name, -ENOENT,
				    "there is no such peer");
	if (hb_nl_dump_one(skb, cb, dump, peer))
		return skb->len ?: -EMSGSIZE;
	cursor->done = true;
	return skb->len;
}

static int hb_nl_dump_all(struct sk_buff *skb, struct netlink_callback *cb,
			  const struct hb_nl_dump *dump, struct hb_net *hn)
{
	struct hb_nl_cursor *cursor = (void *)cb->ctx;
	unsigned long index = cursor->index;
	struct hb_peer *peer;

	while ((peer = xa_find(&hn->index, &cursor->index, ULONG_MAX,
			       XA_PRESENT))) {
		/* The peer whose paths were sent may have gone. */
		if (cursor->index != index)
			cursor->path = 0;
		if (hb_nl_dump_one(skb, cb, dump, peer))
			return skb->len ?: -EMSGSIZE;
		index = ++cursor->index;
	}
	return skb->len;
}

static int hb_nl_dump_peers(struct sk_buff *skb, struct netlink_callback *cb,
			    const struct hb_nl_dump *dump)
{
	struct hb_net *hn = hb_net_of(sock_net(cb->skb->sk));
	int ret;

	BUILD_BUG_ON(sizeof(struct hb_nl_cursor) > sizeof(cb->ctx));
	mutex_lock(&hn->lock);
	cb->seq = hn->generation;
	if (dump->name)
		ret = hb_nl_dump_named(skb, cb, dump, hn);
	else
		ret = hb_nl_dump_all(skb, cb, dump, hn);
	mutex_unlock(&hn->lock);
	return ret;
}

int hb_nl_peer_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct hb_nl_dump dump = {
		.cmd = HB_CMD_PEER_GET,
		.name = genl_info_dump(cb)->attrs[HB_A_PEER_NAME],
		.admin = netlink_net_capable(cb->skb, CAP_NET_ADMIN),
		.put = hb_nl_put_peer,
	};

	return hb_nl_dump_peers(skb, cb, &dump);
}

int hb_nl_path_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct hb_nl_dump dump = {
		.cmd = HB_CMD_PATH_GET,
		.name = genl_info_dump(cb)->attrs[HB_A_PEER_NAME],
		.admin = netlink_net_capable(cb->skb, CAP_NET_ADMIN),
		.put = hb_nl_put_paths,
	};

	return hb_nl_dump_peers(skb, cb, &dump);
}

int hb_nl_path_stats_get_dumpit(struct sk_buff *skb,
				struct netlink_callback *cb)
{
	struct hb_nl_dump dump = {
		.cmd = HB_CMD_PATH_STATS_GET,
		.name = genl_info_dump(cb)->attrs[HB_A_PATH_STATS_PEER],
	};

	return hb_nl_dump_peers(skb, cb, &dump);
}
