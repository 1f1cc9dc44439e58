// SPDX-License-Identifier: GPL-2.0
/* Packets in. Cheap checks come first, and nothing changes any state before the
 * tag is verified.
 */
#include <linux/inetdevice.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/skbuff.h>
#include <linux/udp.h>
#include <net/addrconf.h>
#include <net/ip.h>
#include <net/ipv6.h>
#include <net/sock.h>

#include "path/clues.h"
#include "path/detect.h"
#include "path/tx.h"
#include "peer/rx.h"

/* An IPv4 address is mapped to IPv6. */
static struct in6_addr hb_rx_sender(const struct sk_buff *skb)
{
	struct in6_addr from;

	if (ip_hdr(skb)->version != 4)
		return ipv6_hdr(skb)->saddr;
	ipv6_addr_set_v4mapped(ip_hdr(skb)->saddr, &from);
	return from;
}

static __be16 hb_rx_port(const struct sk_buff *skb)
{
	return ((const struct udphdr *)skb->data)->source;
}

static bool hb_rx_is_to(const struct sk_buff *skb, const struct hb_local *local)
{
	if (ip_hdr(skb)->version == 4)
		return ip_hdr(skb)->daddr == local->v4;
	return ipv6_addr_equal(&ipv6_hdr(skb)->daddr, &local->v6);
}

static bool hb_rx_is_from(const struct sk_buff *skb, const struct hb_addr *addr)
{
	if (ip_hdr(skb)->version == 4)
		return addr->family == AF_INET &&
		       ip_hdr(skb)->saddr == addr->v4;
	return addr->family == AF_INET6 &&
	       ipv6_addr_equal(&ipv6_hdr(skb)->saddr, &addr->v6);
}

/* The device on which a packet came in, even if that is part of a VRF */
static int hb_rx_device(const struct sk_buff *skb)
{
	int port = ip_hdr(skb)->version == 4 ? inet_sdif(skb) : inet6_sdif(skb);

	return port ?: skb->dev->ifindex;
}

/* Did a packet come in over a device, perhaps in a VRF? */
static bool hb_rx_came_over(const struct sk_buff *skb, int ifindex)
{
	return ifindex == skb->dev->ifindex || ifindex == skb->skb_iif ||
	       ifindex == hb_rx_device(skb);
}

/* May a packet have come on this path? A key proves who has sent it, whatever
 * its address is. Without a key, only the address does.
 */
static bool hb_rx_fits(const struct sk_buff *skb, const struct hb_path *path,
		       bool authenticated)
{
	int ifindex = path->route.to.ifindex;

	if (ifindex && !hb_rx_came_over(skb, ifindex))
		return false;
	return authenticated || hb_rx_is_from(skb, &path->route.to);
}

/* Does the peer go on sending in the session of a path? Then it asks on another
 * path, and an answer would move the session there.
 */
static bool hb_rx_is_busy(const struct hb_peer *peer,
			  const struct hb_path *path, const struct hb_pdu *pdu)
{
	return hb_session_live(&path->session) &&
	       pdu->session != path->session.theirs &&
	       pdu->incarnation == peer->incarnation &&
	       ktime_get_ns() - path->rx_ns < 3 * hb_detect_guard_ns(path);
}

/* How likely is it that an answer on this path takes the network on which the
 * packet came? The earlier a sign is tested, the more it weighs.
 */
static unsigned int hb_rx_rank(const struct sk_buff *skb, struct hb_path *path)
{
	const struct net_device *dev = hb_tx_device(path);
	struct in6_addr to = hb_addr_mapped(&path->route.to);
	struct in6_addr from = hb_rx_sender(skb);
	unsigned int rank = !!dev;

	rank = rank << 1 | (dev && hb_rx_came_over(skb, dev->ifindex));
	rank = rank << 1 | hb_rx_is_to(skb, &path->route.local);
	rank = rank << 1 | (hb_rx_port(skb) == path->route.to.port);
	/* The number of leading bits that both addresses share, 0 to 128 */
	return rank << 8 | ipv6_addr_diff(&from, &to);
}

/* Did a packet go to an address of the device on which it came? */
static bool hb_rx_is_to_device(const struct sk_buff *skb,
			       const struct net_device *dev)
{
	const struct in_device *in_dev = __in_dev_get_rcu(dev);
	const struct in_ifaddr *ifa;

	if (!hb_rx_came_over(skb, dev->ifindex))
		return false;
	if (ip_hdr(skb)->version != 4)
		return IS_ENABLED(CONFIG_IPV6) &&
		       ipv6_chk_addr(dev_net(dev), &ipv6_hdr(skb)->daddr, dev, 1);
	if (!in_dev)
		return false;
	in_dev_for_each_ifa_rcu(ifa, in_dev) {
		if (ifa->ifa_local == ip_hdr(skb)->daddr)
			return true;
	}
	return false;
}

/* The device of the path on whose network a packet came, or NULL. A peer that
 * lacks its address there sends from that of another network.
 */
static const struct net_device *hb_rx_network(struct hb_peer *peer,
					      const struct sk_buff *skb)
{
	const struct net_device *dev;
	struct hb_path *path;

	hb_for_each_path(path, peer) {
		dev = hb_tx_device(path);
		if (dev && hb_rx_is_to_device(skb, dev))
			return dev;
	}
	return NULL;
}

/* A question belongs to a path that leads to its sender. If there is none, the
 * sender may have another address. Then any path will do, and the best rank
 * wins. A busy path has to wait until the peer has left its old session.
 */
static struct hb_path *hb_rx_guess_path(struct hb_peer *peer,
					const struct sk_buff *skb,
					const struct hb_pdu *pdu,
					bool authenticated)
{
	const struct net_device *dev = authenticated && peer->npaths > 1 ?
				       hb_rx_network(peer, skb) : NULL;
	struct hb_path *path, *found = NULL;
	unsigned int rank, best = 0;
	bool from, leads = false;

	hb_for_each_path(path, peer) {
		if (!hb_rx_fits(skb, path, authenticated))
			continue;
		if (hb_session_knows(&path->session, pdu))
			return path;
		if (dev && hb_tx_device(path) != dev)
			continue;
		from = hb_rx_is_from(skb, &path->route.to);
		if (from && !leads)
			found = NULL;
		leads |= from;
		if (from != leads || hb_rx_is_busy(peer, path, pdu))
			continue;
		rank = hb_rx_rank(skb, path);
		if (!found || rank > best) {
			found = path;
			best = rank;
		}
	}
	return found;
}

/* Which path did a packet come on? A discriminator of ours says so. */
static struct hb_path *hb_rx_path(struct hb_peer *peer,
				  const struct sk_buff *skb,
				  const struct hb_pdu *pdu, bool authenticated)
{
	struct hb_path *path;

	hb_for_each_path(path, peer) {
		if (pdu->echo == path->session.mine &&
		    hb_rx_fits(skb, path, authenticated))
			return path;
	}
	return hb_rx_guess_path(peer, skb, pdu, authenticated);
}

static noinline void hb_rx_note_sender(const struct sk_buff *skb,
				       struct hb_path *path)
{
	struct in6_addr from = hb_rx_sender(skb);

	hb_clues_sender(path, &from, hb_rx_port(skb));
}

/* For the operator: from where, and over which device, does the peer send? */
static void hb_rx_note(const struct sk_buff *skb, struct hb_path *path)
{
	path->rx_ifindex = hb_rx_device(skb);
	path->rx_elsewhere = !hb_rx_is_from(skb, &path->route.to) ||
			     hb_rx_port(skb) != path->route.to.port;
	if (unlikely(path->rx_elsewhere))
		hb_rx_note_sender(skb, path);
}

/* A packet that fits no path explains why a peer is not heard. While the peer
 * is heard, such a packet only comes from a network that this node lacks.
 */
static noinline void hb_rx_note_stray(const struct sk_buff *skb,
				      struct hb_peer *peer)
{
	struct hb_path *path, *found = NULL;
	unsigned int rank, best = 0;

	if (hb_peer_is_heard(peer))
		return;
	hb_for_each_path(path, peer) {
		rank = hb_rx_is_from(skb, &path->route.to) ?
		       UINT_MAX : hb_rx_rank(skb, path);
		if (!found || rank > best) {
			found = path;
			best = rank;
		}
	}
	if (found)
		hb_rx_note(skb, found);
}

static int hb_rx_authenticate(const struct hb_keys *keys,
			      const struct hb_pdu *pdu, const u8 *buf)
{
	bool tag = pdu->flags & HB_WIRE_F_TAG;

	if (!keys)
		return tag ? HB_A_STATS_RX_DROP_SIGNED : 0;
	if (!tag)
		return HB_A_STATS_RX_DROP_UNSIGNED;
	return hb_auth_verify(&keys->auth, buf, pdu->length) ? 0 :
		HB_A_STATS_RX_DROP_TAG;
}

static __always_inline int hb_rx_peer(struct hb_peer *peer,
				      const struct sk_buff *skb,
				      const struct hb_pdu *pdu, const u8 *buf)
{
	const struct hb_keys *keys = rcu_dereference(peer->keys);
	struct hb_path *path = NULL, *first;
	struct hb_effects fx __uninitialized;
	int drop;

	hb_effects_init(&fx);
	drop = hb_rx_authenticate(keys, pdu, buf);
	spin_lock(&peer->lock);
	if (!drop) {
		path = hb_rx_path(peer, skb, pdu, keys);
		if (path) {
			hb_rx_note(skb, path);
			drop = hb_hear(path, &fx, pdu);
			/* A question may have come another way. */
			if (!drop && pdu->echo == path->session.mine)
				hb_drain_note(&path->drain, skb);
		} else {
			hb_rx_note_stray(skb, peer);
			drop = HB_A_STATS_RX_DROP_ADDRESS;
		}
	}
	/* A peer that a request is adding has no path yet. */
	first = list_first_entry_or_null(&peer->paths, struct hb_path, list);
	if (drop && first)
		(path ?: first)->stats.dropped++;
	spin_unlock(&peer->lock);
	hb_step_apply(peer, &fx);
	return drop;
}

static __always_inline int hb_rx_packet(struct hb_net *hn, struct sk_buff *skb)
{
	unsigned int len = skb->len - sizeof(struct udphdr);
	struct hb_pdu pdu __uninitialized;
	struct hb_peer *peer;
	const u8 *buf;
	int drop;

	if (skb->len < sizeof(struct udphdr) || len > HB_WIRE_MAX_LEN ||
	    !pskb_may_pull(skb, skb->len))
		return HB_A_STATS_RX_DROP_SIZE;
	/* Nobody writes to the head of a packet under way, so what is checked
	 * is what is used.
	 */
	buf = skb->data + sizeof(struct udphdr);
	drop = hb_wire_decode(buf, len, &pdu);
	if (drop)
		return drop;
	if (pdu.dst != READ_ONCE(hn->id))
		return HB_A_STATS_RX_DROP_DESTINATION;
	peer = hb_peer_find(hn, pdu.src);
	if (!peer)
		return HB_A_STATS_RX_DROP_PEER;
	return hb_rx_peer(peer, skb, &pdu, buf);
}

/* Remember what an operator can do something about. */
static void hb_rx_explain(struct hb_net *hn, const struct sk_buff *skb,
			  int drop)
{
	struct in6_addr from;
	u8 obstacle;

	switch (drop) {
	case HB_A_STATS_RX_DROP_VERSION:
		obstacle = HB_OBSTACLE_VERSION;
		break;
	case HB_A_STATS_RX_DROP_DESTINATION:
		obstacle = HB_OBSTACLE_OTHER_NAME;
		break;
	case HB_A_STATS_RX_DROP_PEER:
		obstacle = HB_OBSTACLE_UNKNOWN_NAME;
		break;
	case HB_A_STATS_RX_DROP_UNSIGNED:
		obstacle = HB_OBSTACLE_UNSIGNED;
		break;
	case HB_A_STATS_RX_DROP_SIGNED:
		obstacle = HB_OBSTACLE_SIGNED;
		break;
	case HB_A_STATS_RX_DROP_TAG:
		obstacle = HB_OBSTACLE_KEY;
		break;
	default:
		return;
	}
	from = hb_rx_sender(skb);
	hb_refused(hn, &from, hb_rx_port(skb), obstacle);
}

int hb_rx(struct sock *sk, struct sk_buff *skb)
{
	struct hb_net *hn = rcu_dereference_sk_user_data(sk);
	int drop = hn ? hb_rx_packet(hn, skb) : 0;

	if (drop) {
		hb_stats_add(hn->counters, drop);
		hb_rx_explain(hn, skb, drop);
	}
	if (hn && !drop)
		napi_consume_skb(skb, 1);
	else
		kfree_skb(skb);
	return 0;
}
