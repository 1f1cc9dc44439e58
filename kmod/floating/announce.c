// SPDX-License-Identifier: GPL-2.0
/* Tell the neighbours where a floating address is, or ask for an address. */
#include <linux/etherdevice.h>
#include <linux/inetdevice.h>
#include <net/addrconf.h>
#include <net/arp.h>
#include <net/ip6_checksum.h>
#include <net/ndisc.h>

#include "floating/announce.h"

/* With the credit, a minute has fewer than two rounds a second. */
#define HB_ANNOUNCE_PRICE_NS	(600ULL * NSEC_PER_MSEC)
#define HB_ANNOUNCE_CREDIT_NS	(15 * HB_ANNOUNCE_PRICE_NS)
/* Repeats leave this part of the credit to the first announcements. */
#define HB_ANNOUNCE_RESERVE_NS	(5 * HB_ANNOUNCE_PRICE_NS)

/* A solicitation without a source ends before the option. */
struct hb_announce_msg {
	struct icmp6hdr icmp;
	struct in6_addr target;
	struct nd_opt_hdr option;
	u8 lladdr[ETH_ALEN];
};

/* With @asker, this is a solicitation from that address. */
static void hb_announce_fill6(struct sk_buff *skb, const struct in6_addr *addr,
			      const struct in6_addr *asker)
{
	struct ipv6hdr *ip = skb_put_zero(skb, sizeof(*ip));
	const struct inet6_dev *in6 = __in6_dev_get(skb->dev);
	struct hb_announce_msg msg = { .target = *addr };
	size_t len = sizeof(msg);

	memcpy(msg.lladdr, skb->dev->dev_addr, ETH_ALEN);
	if (asker) {
		if (ipv6_addr_any(asker))
			len = offsetof(struct hb_announce_msg, option);
		msg.icmp.icmp6_type = NDISC_NEIGHBOUR_SOLICITATION;
		msg.option = (struct nd_opt_hdr) { ND_OPT_SOURCE_LL_ADDR, 1 };
		ip->saddr = *asker;
		addrconf_addr_solict_mult(addr, &ip->daddr);
	} else {
		msg.icmp.icmp6_type = NDISC_NEIGHBOUR_ADVERTISEMENT;
		msg.icmp.icmp6_override = 1;
		/* Without this flag, hosts would drop their routes over us. */
		msg.icmp.icmp6_router = in6 && READ_ONCE(in6->cnf.forwarding);
		msg.option = (struct nd_opt_hdr) { ND_OPT_TARGET_LL_ADDR, 1 };
		ip->saddr = *addr;
		ipv6_addr_set(&ip->daddr, htonl(0xff020000), 0, 0, htonl(1));
	}
	ip->version = 6;
	ip->payload_len = htons(len);
	ip->nexthdr = IPPROTO_ICMPV6;
	ip->hop_limit = 255;
	msg.icmp.icmp6_cksum = csum_ipv6_magic(&ip->saddr, &ip->daddr, len,
					       IPPROTO_ICMPV6,
					       csum_partial(&msg, len, 0));
	skb_put_data(skb, &msg, len);
}

/* The kernel's own function sends only for an address that is ready, and
 * modules reach it in other ways on each kernel.
 */
static void hb_announce6(struct net_device *dev, const struct hb_gate *gate,
			 const struct in6_addr *addr,
			 const struct in6_addr *asker)
{
	struct sk_buff *skb;
	u8 to[ETH_ALEN];

	if (dev->type != ARPHRD_ETHER)
		return;
	skb = alloc_skb(LL_RESERVED_SPACE(dev) + sizeof(struct ipv6hdr) +
			sizeof(struct hb_announce_msg) + dev->needed_tailroom,
			GFP_ATOMIC);
	if (!skb)
		return;
	skb->dev = dev;
	skb->protocol = htons(ETH_P_IPV6);
	skb_reserve(skb, LL_RESERVED_SPACE(dev));
	skb_reset_network_header(skb);
	hb_announce_fill6(skb, addr, asker);
	ipv6_eth_mc_map(&ipv6_hdr(skb)->daddr, to);
	if (dev_hard_header(skb, dev, ETH_P_IPV6, to, NULL, skb->len) >= 0 &&
	    (asker || hb_gate_is_open(gate)))
		dev_queue_xmit(skb);
	else
		kfree_skb(skb);
}

/* A takeover never waits, because the clients would wait with it. */
u64 hb_announce_pay(u64 *paid_ns, enum hb_announce_kind kind, u64 now)
{
	u64 credit = HB_ANNOUNCE_CREDIT_NS;

	if (kind == HB_ANNOUNCE_REPEAT)
		credit -= HB_ANNOUNCE_RESERVE_NS;
	if (kind != HB_ANNOUNCE_TAKEOVER && *paid_ns > now + credit)
		return *paid_ns - credit;
	*paid_ns = clamp(*paid_ns, now, now + credit) + HB_ANNOUNCE_PRICE_NS;
	return now;
}

void hb_announce(struct net *net, const struct hb_gate *gate,
		 const struct hb_gate_address *address, bool probe)
{
	static const struct in6_addr nobody;
	__be32 addr4 = address->addr.s6_addr32[3];
	struct net_device *dev;

	local_bh_disable();
	rcu_read_lock();
	dev = dev_get_by_index_rcu(net, READ_ONCE(address->ifindex));
	/* The gate has a hook in the way of ARP. */
	if (dev && ipv6_addr_v4mapped(&address->addr))
		arp_send(ARPOP_REQUEST, ETH_P_ARP, addr4, dev,
			 probe ? 0 : addr4, NULL, dev->dev_addr, NULL);
	else if (dev)
		hb_announce6(dev, gate, &address->addr, probe ? &nobody : NULL);
	rcu_read_unlock();
	local_bh_enable();
}

/* These frames bypass the gate, so they come from the link-local address. For a
 * global neighbour, the kernel may choose a floating address as the source.
 */
static void hb_announce_ask6(struct net_device *dev,
			     const struct in6_addr *whom)
{
	struct in6_addr to, own;

	addrconf_addr_solict_mult(whom, &to);
	if (IS_ENABLED(CONFIG_IPV6) &&
	    !ipv6_dev_get_saddr(dev_net(dev), dev, &to, 0, &own))
		hb_announce6(dev, NULL, whom, &own);
}

void hb_announce_ask(struct net_device *dev, const struct in6_addr *whom)
{
	__be32 whom4 = whom->s6_addr32[3];

	if (ipv6_addr_v4mapped(whom))
		arp_send(ARPOP_REQUEST, ETH_P_ARP, whom4, dev,
			 inet_select_addr(dev, whom4, RT_SCOPE_LINK), NULL,
			 dev->dev_addr, NULL);
	else
		hb_announce_ask6(dev, whom);
}
