/* SPDX-License-Identifier: GPL-2.0 */
/* From where has a packet come? Its data begins with the UDP header. */
#ifndef _HB_ORIGIN_H
#define _HB_ORIGIN_H

#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/skbuff.h>
#include <linux/udp.h>
#include <net/ip.h>
#include <net/ipv6.h>
#include <net/route.h>

#include "path/path.h"

/* An IPv4 address is mapped to IPv6. */
static inline struct in6_addr hb_rx_sender(const struct sk_buff *skb)
{
	struct in6_addr from;

	if (ip_hdr(skb)->version != 4)
		return ipv6_hdr(skb)->saddr;
	ipv6_addr_set_v4mapped(ip_hdr(skb)->saddr, &from);
	return from;
}

/* In the form of &struct hb_local */
static inline struct in6_addr hb_rx_receiver(const struct sk_buff *skb)
{
	if (ip_hdr(skb)->version != 4)
		return ipv6_hdr(skb)->daddr;
	return (struct in6_addr) { .s6_addr32[0] = ip_hdr(skb)->daddr };
}

static inline __be16 hb_rx_port(const struct sk_buff *skb)
{
	return ((const struct udphdr *)skb->data)->source;
}

static inline bool hb_rx_is_to(const struct sk_buff *skb,
			       const struct hb_local *local)
{
	if (ip_hdr(skb)->version == 4)
		return ip_hdr(skb)->daddr == local->v4;
	return ipv6_addr_equal(&ipv6_hdr(skb)->daddr, &local->v6);
}

static inline bool hb_rx_is_from(const struct sk_buff *skb,
				 const struct hb_addr *addr)
{
	if (ip_hdr(skb)->version == 4)
		return addr->family == AF_INET &&
		       ip_hdr(skb)->saddr == addr->v4;
	return addr->family == AF_INET6 &&
	       ipv6_addr_equal(&ipv6_hdr(skb)->saddr, &addr->v6);
}

/* Did a packet come from the address and the port to which a path sends? */
static inline bool hb_rx_is_direct(const struct sk_buff *skb,
				   const struct hb_path *path)
{
	return hb_rx_is_from(skb, &path->route.to) &&
	       hb_rx_port(skb) == path->route.to.port;
}

/* The device on which a packet came in, even if that is part of a VRF */
static inline int hb_rx_device(const struct sk_buff *skb)
{
	int port = ip_hdr(skb)->version == 4 ? inet_sdif(skb) : inet6_sdif(skb);

	return port ?: skb->dev->ifindex;
}

/* The same for an ICMP error. If this machine has made it, this is the device
 * of the address that it went to.
 */
static inline int hb_rx_link(const struct sk_buff *skb)
{
	if (skb->protocol != htons(ETH_P_IP))
		return IP6CB(skb)->iif;
	return inet_sdif(skb) ?: inet_iif(skb);
}

/* Did a packet come in over a device, perhaps in a VRF? */
static inline bool hb_rx_came_over(const struct sk_buff *skb, int ifindex)
{
	return ifindex == skb->dev->ifindex || ifindex == skb->skb_iif ||
	       ifindex == hb_rx_device(skb);
}

/* May a packet have come on this path? A key proves who has sent it, whatever
 * its address is. Without a key, only the address does.
 */
static inline bool hb_rx_fits(const struct sk_buff *skb,
			      const struct hb_path *path, bool authenticated)
{
	int ifindex = path->route.to.ifindex;

	if (ifindex && !hb_rx_came_over(skb, ifindex) && !path->roams)
		return false;
	return authenticated || hb_rx_is_from(skb, &path->route.to);
}

#endif /* _HB_ORIGIN_H */
