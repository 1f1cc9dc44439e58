// SPDX-License-Identifier: GPL-2.0
/* A path in a reply: its settings, its state, and what keeps it from working.
 */
#include <net/dst.h>
#include <net/genetlink.h>
#include <net/ipv6.h>

#include "netlink/netlink.h"
#include "path/clues.h"
#include "path/detect.h"
#include "path/tx.h"
#include "peer/gasp.h"
#include "peer/vrf.h"

static int hb_nl_put_lateness(struct sk_buff *skb,
			      const struct hb_lateness *late)
{
	struct nlattr *nest = nla_nest_start(skb, HB_A_PATH_LATENESS);

	if (!nest ||
	    nla_put_uint(skb, HB_A_LATENESS_PEER_COUNT,
			 late->count[HB_BLAME_PEER - 1]) ||
	    nla_put_uint(skb, HB_A_LATENESS_NETWORK_COUNT,
			 late->count[HB_BLAME_NETWORK - 1]) ||
	    nla_put_uint(skb, HB_A_LATENESS_LOCAL_COUNT,
			 late->count[HB_BLAME_LOCAL - 1]) ||
	    nla_put_u32(skb, HB_A_LATENESS_BLAME, late->last.most) ||
	    nla_put_uint(skb, HB_A_LATENESS_PEER_NS, late->last.peer_ns) ||
	    nla_put_uint(skb, HB_A_LATENESS_NETWORK_NS,
			 late->last.network_ns) ||
	    nla_put_uint(skb, HB_A_LATENESS_LOCAL_NS, late->last.local_ns))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* The attribute for IPv6 follows the one for IPv4. */
static int hb_nl_put_ip(struct sk_buff *skb, int attr4, u16 family,
			const struct in6_addr *addr)
{
	if (family == AF_INET)
		return nla_put_in_addr(skb, attr4, addr->s6_addr32[0]);
	return nla_put_in6_addr(skb, attr4 + 1, addr);
}

static int hb_nl_put_ends(struct sk_buff *skb, const struct hb_route *route)
{
	const struct hb_local *local = &route->local;
	const struct hb_addr *to = &route->to;

	if (!to->family)
		return 0;
	if (hb_nl_put_ip(skb, HB_A_PATH_ADDR4, to->family, &to->v6) ||
	    nla_put_u16(skb, HB_A_PATH_PORT, ntohs(to->port)) ||
	    (to->ifindex > 0 &&
	     nla_put_u32(skb, HB_A_PATH_IFINDEX, to->ifindex)) ||
	    (*local->dev &&
	     nla_put_string(skb, HB_A_PATH_IFNAME, local->dev)) ||
	    (!ipv6_addr_any(&local->v6) &&
	     hb_nl_put_ip(skb, HB_A_PATH_LOCAL4, to->family, &local->v6)))
		return -EMSGSIZE;
	return 0;
}

static int hb_nl_put_way(struct sk_buff *skb, struct hb_path *path,
			 bool *routed)
{
	struct hb_way way;
	int err = 0;

	rcu_read_lock();
	*routed = !hb_path_find_way(path, &way);
	if (*routed) {
		err = hb_nl_put_ip(skb, HB_A_PATH_SOURCE4, way.to.family,
				   &way.saddr6) ?:
		      nla_put_u32(skb, HB_A_PATH_OUT_IFINDEX,
				  way.dst->dev->ifindex);
		dst_release(way.dst);
	}
	rcu_read_unlock();
	return err;
}

static int hb_nl_put_sender(struct sk_buff *skb, const struct hb_clues *clues,
			    u64 now)
{
	const struct in6_addr *from = &clues->from;

	if (!clues->from_ns)
		return 0;
	if ((ipv6_addr_v4mapped(from) ?
	     nla_put_in_addr(skb, HB_A_PATH_FROM4, from->s6_addr32[3]) :
	     nla_put_in6_addr(skb, HB_A_PATH_FROM6, from)) ||
	    nla_put_u16(skb, HB_A_PATH_FROM_PORT, ntohs(clues->from_port)) ||
	    nla_put_uint(skb, HB_A_PATH_FROM_NS, now - clues->from_ns))
		return -EMSGSIZE;
	return 0;
}

static int hb_nl_put_patience(struct sk_buff *skb, const struct hb_path *path,
			      u64 now)
{
	u64 extra = hb_detect_queue_ns(path, hb_detect_ns(path));

	if (!extra)
		return 0;
	return nla_put_uint(skb, HB_A_PATH_EXTRA_US,
			    div_u64(extra, NSEC_PER_USEC)) ?:
	       nla_put_uint(skb, HB_A_PATH_EXTRA_SINCE_NS,
			    now - path->clues->patience.since_ns);
}

static int hb_nl_put_clues(struct sk_buff *skb, const struct hb_path *path,
			   u64 now)
{
	const struct hb_clues *clues = hb_clues_of(path);

	if ((path->rx_ifindex &&
	     nla_put_u32(skb, HB_A_PATH_IN_IFINDEX, path->rx_ifindex)) ||
	    (clues->refused_ns && nla_put_uint(skb, HB_A_PATH_TX_REFUSED_NS,
					       now - clues->refused_ns)))
		return -EMSGSIZE;
	return hb_nl_put_sender(skb, clues, now);
}

/* What keeps a path from working? Returns -1 if nothing tells. What this node
 * knows comes before what others claim.
 */
static int hb_nl_obstacle(struct hb_path *path, bool routed, u64 since, u64 now)
{
	const struct hb_addr *to = &path->route.to;
	struct in6_addr addr = hb_addr_mapped(to);
	int obstacle, link;
	u64 fresh;
	bool deaf;

	if (!to->family)
		return hb_clues_obstacle(path, now);
	rcu_read_lock();
	deaf = hb_vrf_is_deaf(path);
	link = hb_tx_link(path);
	rcu_read_unlock();
	if (deaf)
		return HB_OBSTACLE_VRF;
	if (!routed)
		return HB_OBSTACLE_NO_ROUTE;
	obstacle = hb_clues_obstacle(path, now);
	if (obstacle >= 0)
		return obstacle;
	obstacle = hb_refused_why(path->hn, &addr, to->port, link, since);
	if (obstacle != HB_OBSTACLE_PORT_CLOSED &&
	    obstacle != HB_OBSTACLE_UNREACHABLE)
		return obstacle;
	/* This node's own packets cause such errors for as long as they hold.
	 * The sender limits their rate, and ARP needs seconds to give up.
	 */
	fresh = 10ULL * NSEC_PER_SEC +
		3ULL * hb_detect_interval_us(path) * NSEC_PER_USEC;
	return hb_refused_why(path->hn, &addr, to->port, link,
			      now - min(now, fresh));
}

/* A path of a peer that is off, or has left, has no state of its own. */
static int hb_nl_put_path_state(struct sk_buff *skb, struct hb_path *path,
				bool routed, u64 now)
{
	const struct hb_peer *peer = path->peer;
	bool own = peer->state != HB_STATE_ADMIN_DOWN &&
		   peer->state != HB_STATE_LEFT;
	u64 since = own ? path->since_ns : peer->since_ns;
	enum hb_state state = own ? path->state : peer->state;
	int obstacle = -1;

	if (state == HB_STATE_INIT || state == HB_STATE_DOWN)
		obstacle = hb_nl_obstacle(path, routed, since, now);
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
	    nla_put_uint(skb, HB_A_PATH_RX_LOST, path->stats.lost) ||
	    (hb_path_is_lossy(&path->stats) &&
	     nla_put_u32(skb, HB_A_PATH_LOSSY, 1)))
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

static int hb_nl_put_protocol(struct sk_buff *skb, const struct hb_path *path,
			      bool admin, u64 now)
{
	if (hb_path_is_bfd(path))
		return hb_nl_put_bfd_path(skb, path, admin, now);
	if (admin && hb_nl_put_session(skb, &path->session))
		return -EMSGSIZE;
	return hb_nl_put_path_remote(skb, path, now);
}

int hb_nl_put_path(struct sk_buff *skb, struct hb_path *path, bool admin)
{
	struct nlattr *nest = nla_nest_start(skb, HB_A_PEER_PATH);
	u64 now = ktime_get_ns();
	bool routed;

	if (!nest || nla_put_u32(skb, HB_A_PATH_INDEX, path->index) ||
	    (path->roams && nla_put_u32(skb, HB_A_PATH_ANY_ADDRESS, 1)) ||
	    hb_nl_put_ends(skb, &path->route) ||
	    hb_nl_put_way(skb, path, &routed) ||
	    hb_nl_put_path_state(skb, path, routed, now) ||
	    nla_put_uint(skb, HB_A_PATH_TX_INTERVAL_US,
			 div_u64(path->tx_interval_ns, NSEC_PER_USEC)) ||
	    hb_nl_put_protocol(skb, path, admin, now) ||
	    hb_nl_put_clues(skb, path, now) ||
	    hb_nl_put_patience(skb, path, now) ||
	    nla_put_uint(skb, HB_A_PATH_GASP, hb_gasp_is_ready(path)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}
