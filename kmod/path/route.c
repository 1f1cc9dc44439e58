// SPDX-License-Identifier: GPL-2.0
/* Where a path leads, and the route there, kept from one packet to the next. */
#include <net/dst.h>
#include <net/inet_sock.h>
#include <net/ip6_fib.h>
#include <net/ip6_route.h>
#include <net/route.h>

#include "path/route.h"

void hb_route_init(struct hb_route *route, const struct hb_addr *to)
{
	spin_lock_init(&route->lock);
	route->to = *to;
}

void hb_route_drop(struct hb_route *route)
{
	dst_release(route->dst);
	route->dst = NULL;
}

void hb_route_lead(struct hb_route *route, const struct hb_addr *to)
{
	spin_lock(&route->lock);
	hb_route_drop(route);
	route->to = *to;
	spin_unlock(&route->lock);
}

/* Whoever made a route marks it as obsolete when it changes. */
static void hb_route_get(struct hb_route *route, struct hb_way *way)
{
	struct dst_entry *dst;

	spin_lock(&route->lock);
	dst = route->dst;
	if (dst && READ_ONCE(dst->obsolete) &&
	    !dst->ops->check(dst, route->cookie))
		hb_route_drop(route);
	way->to = route->to;
	way->dst = dst_clone(route->dst);
	way->saddr6 = route->saddr6;
	spin_unlock(&route->lock);
}

/* If the address has changed since, the route is only good for one packet. */
static void hb_route_keep(struct hb_route *route, const struct hb_way *way,
			  u32 cookie)
{
	struct dst_entry *old = NULL;

	spin_lock(&route->lock);
	if (hb_addr_equal(&route->to, &way->to)) {
		old = route->dst;
		route->dst = dst_clone(way->dst);
		route->saddr6 = way->saddr6;
		route->cookie = cookie;
	}
	spin_unlock(&route->lock);
	dst_release(old);
}

static noinline int hb_route_look4(struct hb_route *route, struct hb_way *way)
{
	struct flowi4 fl4 = {
		.flowi4_oif = way->to.ifindex,
		.flowi4_proto = IPPROTO_UDP,
		.daddr = way->to.v4,
		.fl4_dport = way->to.port,
		.fl4_sport = inet_sk(way->sk)->inet_sport,
	};
	struct rtable *rt;

	rt = ip_route_output_flow(sock_net(way->sk), &fl4, way->sk);
	if (IS_ERR(rt))
		return PTR_ERR(rt);
	way->dst = &rt->dst;
	way->saddr4 = fl4.saddr;
	hb_route_keep(route, way, 0);
	return 0;
}

static noinline int hb_route_look6(struct hb_route *route, struct hb_way *way)
{
	struct flowi6 fl6 = {
		.flowi6_oif = way->to.ifindex,
		.flowi6_proto = IPPROTO_UDP,
		.daddr = way->to.v6,
		.fl6_dport = way->to.port,
		.fl6_sport = inet_sk(way->sk)->inet_sport,
	};
	struct dst_entry *dst;

	if (!IS_ENABLED(CONFIG_IPV6))
		return -EAFNOSUPPORT;
	dst = ip6_dst_lookup_flow(sock_net(way->sk), way->sk, &fl6, NULL);
	if (IS_ERR(dst))
		return PTR_ERR(dst);
	way->dst = dst;
	way->saddr6 = fl6.saddr;
	hb_route_keep(route, way,
		      rt6_get_cookie(container_of(dst, struct rt6_info, dst)));
	return 0;
}

int hb_route_find(struct hb_route *route, const struct hb_listener *listener,
		  struct hb_way *way)
{
	bool ip4;

	hb_route_get(route, way);
	ip4 = way->to.family == AF_INET;
	way->sk = ip4 ? rcu_dereference(listener->sock4) :
			rcu_dereference(listener->sock6);
	/* A cached route outlives the sockets of its namespace. */
	if (!way->sk) {
		dst_release(way->dst);
		return -ENOTCONN;
	}
	if (way->dst)
		return 0;
	return ip4 ? hb_route_look4(route, way) : hb_route_look6(route, way);
}
