// SPDX-License-Identifier: GPL-2.0
/* Packets out: find the route, and hand the packet to the network layer. This
 * file uses only functions of the kernel image, so hb.ko needs no other module.
 */
#include <linux/netdevice.h>
#include <linux/pkt_sched.h>
#include <linux/skbuff.h>
#include <linux/udp.h>
#include <net/ip.h>
#include <net/ip6_checksum.h>
#include <net/ip6_route.h>
#include <net/neighbour.h>
#include <net/route.h>
#include <net/udp.h>

#include "path/tx.h"
#include "upcall.h"

/* CS6, network control (RFC 4594, section 3.1): a heartbeat that waits behind
 * bulk data is a false death.
 */
#define HB_TX_TOS	0xc0
/* As RFC 5881, section 5, sends */
#define HB_TX_TTL	255
#define HB_TX_HEADROOM	(LL_MAX_HEADER + sizeof(struct ipv6hdr) + \
			 sizeof(struct udphdr))
#define HB_TX_SIZE(_len) (SKB_DATA_ALIGN(HB_TX_HEADROOM + (_len)) + \
			  SKB_DATA_ALIGN(sizeof(struct skb_shared_info)))

/* From the caches of the receive softirq, to which hb_rx() gives back. */
struct sk_buff *hb_tx_alloc(size_t len)
{
	void *data = napi_alloc_frag(HB_TX_SIZE(len));
	struct sk_buff *skb;

	if (!data)
		return NULL;
	skb = napi_build_skb(data, HB_TX_SIZE(len));
	if (!skb) {
		skb_free_frag(data);
		return NULL;
	}
	skb_reserve(skb, HB_TX_HEADROOM);
	skb->priority = TC_PRIO_CONTROL;
	return skb;
}

static void hb_tx_push_ip4(struct sk_buff *skb, const struct hb_way *way)
{
	u16 len = skb->len;
	struct iphdr *iph = __skb_push(skb, sizeof(*iph));

	/* A heartbeat is never fragmented, so it needs no number for its
	 * fragments (RFC 6864).
	 */
	*iph = (struct iphdr) {
		.version = 4,
		.ihl = sizeof(*iph) / 4,
		.tos = HB_TX_TOS,
		.tot_len = htons(sizeof(*iph) + len),
		.frag_off = htons(IP_DF),
		.ttl = HB_TX_TTL,
		.protocol = IPPROTO_UDP,
		.saddr = way->saddr4,
		.daddr = way->to.v4,
	};
}

static void hb_tx_push_ip6(struct sk_buff *skb, const struct hb_way *way)
{
	u16 len = skb->len;
	struct ipv6hdr *ip6h = __skb_push(skb, sizeof(*ip6h));

	*ip6h = (struct ipv6hdr) {
		.payload_len = htons(len),
		.nexthdr = IPPROTO_UDP,
		.hop_limit = HB_TX_TTL,
		.saddr = way->saddr6,
		.daddr = way->to.v6,
	};
	ip6_flow_hdr(ip6h, HB_TX_TOS, 0);
}

void hb_tx_push(struct sk_buff *skb, const struct hb_way *way)
{
	struct udphdr *uh = __skb_push(skb, sizeof(*uh));

	skb_reset_transport_header(skb);
	uh->source = way->sport;
	uh->dest = way->to.port;
	uh->len = htons(skb->len);
	skb->ip_summed = CHECKSUM_PARTIAL;
	skb->csum_start = skb->transport_header;
	skb->csum_offset = offsetof(struct udphdr, check);
	if (way->to.family == AF_INET) {
		uh->check = ~udp_v4_check(skb->len, way->saddr4, way->to.v4, 0);
		hb_tx_push_ip4(skb, way);
	} else if (IS_ENABLED(CONFIG_IPV6)) {
		uh->check = ~udp_v6_check(skb->len, &way->saddr6, &way->to.v6,
					  0);
		hb_tx_push_ip6(skb, way);
	}
	skb_reset_network_header(skb);
}

/* The kernel forgets its neighbours when a link goes down. It asks at the next
 * packet, when the link is still down, and then only once a second. The
 * question takes its source address from @skb.
 */
static noinline void hb_tx_solicit(const struct hb_way *way,
				   struct sk_buff *skb)
{
	const void *to = &way->to.v6;
	struct neighbour *neigh;

	if (way->to.family == AF_INET)
		to = &way->to.v4;
	neigh = dst_neigh_lookup(way->dst, to);
	if (!neigh)
		return;
	if (READ_ONCE(neigh->nud_state) == NUD_INCOMPLETE &&
	    neigh->ops->solicit)
		neigh->ops->solicit(neigh, skb);
	neigh_release(neigh);
}

static __always_inline enum hb_tx_result
hb_tx_out(struct net *net, const struct hb_way *way, struct sk_buff *skb)
{
	int err = 0;

	if (way->to.family == AF_INET)
		err = ip_local_out(net, way->sk, skb);
	else if (IS_ENABLED(CONFIG_IPV6))
		err = ip6_local_out(net, way->sk, skb);
	if (likely(!net_xmit_eval(err)))
		return HB_TX_SENT;
	if (hb_upcall_is_gated(err))
		return HB_TX_GATED;
	return err == -EPERM ? HB_TX_REFUSED : HB_TX_DROPPED;
}

enum hb_tx_result hb_tx_send(const struct hb_effects *fx, struct sk_buff *skb)
{
	struct hb_way way __uninitialized;
	struct hb_path *path = fx->path;
	int err;

	err = hb_path_find_way(path, &way);
	if (err) {
		kfree_skb(skb);
		return HB_TX_FAILED;
	}
	skb_dst_set(skb, way.dst);
	skb_set_dst_pending_confirm(skb, fx->confirm);
	hb_tx_push(skb, &way);
	if (unlikely(fx->solicit))
		hb_tx_solicit(&way, skb);
	return hb_tx_out(path->hn->net, &way, skb);
}

int hb_tx_find_way(const struct hb_path *path, const struct hb_addr *to,
		   const struct hb_local *local, struct hb_way *way)
{
	const struct hb_listener *listener;
	struct hb_route route = {};
	int err;

	listener = &path->hn->listener[path->protocol->listener];
	hb_route_init(&route, to, local);
	err = hb_route_find(&route, listener, way);
	hb_route_drop(&route);
	return err;
}

enum hb_tx_result hb_tx_send_to(const struct hb_path *path,
				const struct hb_addr *to,
				const struct hb_local *local,
				struct sk_buff *skb)
{
	struct hb_way way;

	if (hb_tx_find_way(path, to, local, &way)) {
		kfree_skb(skb);
		return HB_TX_FAILED;
	}
	skb_dst_set(skb, way.dst);
	hb_tx_push(skb, &way);
	return hb_tx_out(path->hn->net, &way, skb);
}

struct net_device *hb_tx_device(struct hb_path *path)
{
	struct net_device *dev;
	struct hb_way way;

	RCU_LOCKDEP_WARN(!rcu_read_lock_held(), "the device can go");
	if (hb_path_find_way(path, &way))
		return NULL;
	dev = way.dst->dev;
	dst_release(way.dst);
	return dev;
}

/* The routes over a device can go with its carrier, so the last one counts. */
bool hb_tx_is_unplugged(struct hb_path *path)
{
	struct hb_route *route = &path->route;
	const struct net_device *dev;
	bool unplugged;

	if (route->to.ifindex == HB_DEVICE_MISSING)
		return true;
	rcu_read_lock();
	dev = hb_tx_device(path);
	if (!dev) {
		spin_lock(&route->lock);
		dev = dev_get_by_index_rcu(path->hn->net, route->device);
		spin_unlock(&route->lock);
	}
	unplugged = dev && !(netif_running(dev) && netif_carrier_ok(dev));
	rcu_read_unlock();
	return unplugged;
}
