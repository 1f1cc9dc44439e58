// SPDX-License-Identifier: GPL-2.0
/* Where a path leads, and the route there, kept from one packet to the next. */
#include <linux/inetdevice.h>
#include <linux/rtnetlink.h>
#include <net/addrconf.h>
#include <net/dst.h>
#include <net/inet_sock.h>
#include <net/ip6_fib.h>
#include <net/ip6_route.h>
#include <net/route.h>

#include "path/index.h"
#include "path/route.h"
#include "upcall.h"

void hb_route_init(struct hb_route *route, const struct hb_addr *to,
		   const struct hb_local *local)
{
	spin_lock_init(&route->lock);
	route->to = *to;
	route->local = *local;
	route->from = local->v6;
	route->device = max(to->ifindex, 0);
}

void hb_route_drop(struct hb_route *route)
{
	dst_release(route->dst);
	route->dst = NULL;
}

void hb_route_doubt(struct hb_route *route)
{
	spin_lock(&route->lock);
	hb_route_drop(route);
	spin_unlock(&route->lock);
}

static u32 hb_route_cookie6(struct dst_entry *dst)
{
	return rt6_get_cookie(container_of(dst, struct rt6_info, dst));
}

void hb_route_forget(struct hb_route *route)
{
	spin_lock(&route->lock);
	hb_route_drop(route);
	route->has_source = false;
	spin_unlock(&route->lock);
}

bool hb_route_part(struct hb_route *route, const struct hb_addr *gone,
		   bool last)
{
	bool did;

	spin_lock(&route->lock);
	did = route->to.family == gone->family &&
	      ipv6_addr_equal(&route->saddr6, &gone->v6) &&
	      (last || ipv6_addr_equal(&route->from, &gone->v6));
	spin_unlock(&route->lock);
	return did;
}

void hb_route_lead(struct hb_route *route, const struct hb_addr *to,
		   const struct hb_local *local)
{
	spin_lock(&route->lock);
	hb_route_drop(route);
	route->has_source = false;
	if (!hb_addr_equal(&route->to, to) ||
	    !ipv6_addr_equal(&route->local.v6, &local->v6))
		route->from = local->v6;
	if (to->ifindex > 0 && to->ifindex != route->to.ifindex)
		route->device = to->ifindex;
	route->to = *to;
	route->local = *local;
	hb_index_update(route);
	spin_unlock(&route->lock);
}

void hb_route_hold_source(struct hb_route *route, const struct in6_addr *source)
{
	spin_lock(&route->lock);
	if (!ipv6_addr_equal(&route->from, source) &&
	    !ipv6_addr_equal(&route->saddr6, source))
		hb_route_drop(route);
	route->from = *source;
	spin_unlock(&route->lock);
}

/* A port of a bridge or a bond hands all that it receives to its master. Only a
 * port that has kept an address can be meant itself.
 */
static struct net_device *hb_route_climb(struct net_device *dev)
{
	struct net_device *master;
	struct in_device *in;

	while (dev && (master = netdev_master_upper_dev_get_rcu(dev))) {
		in = __in_dev_get_rcu(dev);
		if (netif_is_l3_master(master) ||
		    (in && rcu_access_pointer(in->ifa_list)))
			break;
		dev = master;
	}
	return dev;
}

struct net_device *hb_route_follow(struct hb_route *route, struct net *net)
{
	struct net_device *dev = dev_get_by_name_rcu(net, route->local.dev);
	int ifindex;

	if (!dev && route->to.ifindex != HB_DEVICE_MISSING)
		dev = dev_get_by_index_rcu(net, route->to.ifindex);
	dev = hb_route_climb(dev);
	ifindex = dev ? dev->ifindex : HB_DEVICE_MISSING;
	if (ifindex == route->to.ifindex)
		return dev;
	spin_lock(&route->lock);
	hb_route_drop(route);
	route->has_source = false;
	route->to.ifindex = ifindex;
	route->device = max(ifindex, 0);
	hb_index_update(route);
	spin_unlock(&route->lock);
	return dev;
}

/* May a packet leave from this address? Unlike IPv4, the lookup of a route does
 * not check that. The device selects the VRF, and the link of a link-local
 * address.
 */
static bool hb_route_has6(struct net *net, const struct in6_addr *addr,
			  int ifindex)
{
	bool on_link = ipv6_addr_type(addr) & IPV6_ADDR_LINKLOCAL;

	return IS_ENABLED(CONFIG_IPV6) &&
	       ipv6_chk_addr_and_flags(net, addr,
				       dev_get_by_index_rcu(net, ifindex),
				       !on_link, 0, IFA_F_TENTATIVE);
}

/* Whoever made a route marks it as obsolete when it changes. So does an address
 * that goes, and an IPv4 address that comes, but not every IPv6 address.
 */
static bool hb_route_is_stale(const struct hb_route *route)
{
	struct dst_entry *dst = route->dst;

	if (READ_ONCE(dst->obsolete) && !dst->ops->check(dst, route->cookie))
		return true;
	return route->to.family == AF_INET6 &&
	       !ipv6_addr_equal(&route->saddr6, &route->from) &&
	       !ipv6_addr_any(&route->from) &&
	       hb_route_has6(dev_net(dst->dev), &route->from,
			     route->to.ifindex);
}

/* Without a cached route, the source of @way is the preferred one. */
static void hb_route_get(struct hb_route *route, struct hb_way *way)
{
	spin_lock(&route->lock);
	if (route->dst && hb_route_is_stale(route))
		hb_route_drop(route);
	way->to = route->to;
	way->dst = dst_clone(route->dst);
	way->saddr6 = route->dst ? route->saddr6 : route->from;
	spin_unlock(&route->lock);
}

/* The kernel's lookup knows no VRFs, and falls back on the local routes, which
 * outlive an address.
 */
static bool hb_route_has4(struct net *net, __be32 addr, int ifindex)
{
	struct net_device *dev = dev_get_by_index_rcu(net, ifindex);

	if (dev && hb_device_has4(dev, addr))
		return true;
	dev = __ip_dev_find(net, addr, false);
	return dev && hb_device_has4(dev, addr) &&
	       hb_scope(net, false, dev->ifindex) ==
		       hb_scope(net, false, ifindex);
}

/* Is the last source an address of a device in the VRF of the path? */
static bool hb_route_finds_source(const struct hb_route *route, struct net *net)
{
	lockdep_assert_held(&route->lock);
	if (route->to.family == AF_INET)
		return hb_route_has4(net, route->saddr4, route->device);
	return hb_route_has6(net, &route->saddr6, route->to.ifindex);
}

/* The kernel removes an address before it calls the notifier, but holds the
 * RTNL all this time.
 */
static bool hb_route_is_parting(const struct hb_route *route, struct net *net)
{
	return route->has_source && rtnl_is_locked() &&
	       !hb_route_finds_source(route, net);
}

/* Only the last source can say goodbye, and the notifier finds a path by it.
 * While that address goes, this gives it to @way, and returns true.
 */
static bool hb_route_pin_parting(struct hb_route *route, struct hb_way *way)
{
	bool parting;

	spin_lock(&route->lock);
	parting = hb_addr_equal(&route->to, &way->to) &&
		  hb_route_is_parting(route, sock_net(way->sk));
	if (parting)
		way->saddr6 = route->saddr6;
	spin_unlock(&route->lock);
	return parting;
}

/* If an address has changed since, the route is only good for one packet. So is
 * one from a removed address: IPv6 takes that out of its routes only after the
 * notifier, and does not mark them as obsolete then.
 */
static void hb_route_keep(struct hb_route *route, const struct hb_way *way,
			  const struct in6_addr *local, u32 cookie)
{
	struct net *net = sock_net(way->sk);
	int device = way->dst->dev->ifindex;
	struct dst_entry *old = NULL;
	bool moved;

	spin_lock(&route->lock);
	if (hb_addr_equal(&route->to, &way->to) &&
	    ipv6_addr_equal(&route->from, local) &&
	    !hb_route_is_parting(route, net)) {
		moved = route->device != device ||
			!ipv6_addr_equal(&route->saddr6, &way->saddr6);
		old = route->dst;
		route->dst = NULL;
		route->saddr6 = way->saddr6;
		route->cookie = cookie;
		route->device = device;
		route->has_source = hb_route_finds_source(route, net);
		if (route->has_source || way->to.family == AF_INET)
			route->dst = dst_clone(way->dst);
		if (moved && route->entry.listed)
			hb_index_update(route);
	}
	spin_unlock(&route->lock);
	dst_release(old);
}

/* A source that is only held can go for good, so routing may replace it. */
static bool hb_route_may_stand_in(struct hb_route *route)
{
	bool may;

	if (!route->only_local)
		return true;
	spin_lock(&route->lock);
	may = ipv6_addr_any(&route->local.v6);
	spin_unlock(&route->lock);
	return may;
}

/* The gate would cut off a node whose heartbeats came from such an address. */
static bool hb_route_floats4(struct net *net, __be32 saddr)
{
	struct in6_addr mapped;

	ipv6_addr_set_v4mapped(saddr, &mapped);
	return hb_upcall_is_floating(hb_net_of(net), &mapped);
}

static bool hb_route_has_gateway4(const struct rtable *rt, __be32 to)
{
	return rt->rt_uses_gateway &&
	       (rt->rt_gw_family != AF_INET || rt->rt_gw4 != to);
}

/* A lookup that finds nothing in a VRF goes on in the main table. A neighbour
 * there with the same address would take the packets for its own session.
 */
static bool hb_route_leaves_vrf(const struct hb_route *route,
				const struct hb_way *way,
				const struct dst_entry *dst)
{
	return route->on_link &&
	       netif_index_is_l3_master(sock_net(way->sk), way->to.ifindex) &&
	       l3mdev_master_ifindex_rcu(dst->dev) != way->to.ifindex;
}

static int hb_route_ask4_in(const struct hb_route *route, struct hb_way *way,
			    __be32 saddr, u8 flags, u8 scope)
{
	struct flowi4 fl4 = {
		.flowi4_oif = way->to.ifindex,
		.flowi4_proto = IPPROTO_UDP,
		.flowi4_scope = scope,
		.flowi4_flags = flags,
		.saddr = saddr,
		.daddr = way->to.v4,
		.fl4_dport = way->to.port,
		.fl4_sport = way->sport,
	};
	struct rtable *rt;

	compat_keep_scope(&fl4);
	rt = ip_route_output_flow(sock_net(way->sk), &fl4, way->sk);
	if (IS_ERR(rt))
		return PTR_ERR(rt);
	if ((route->on_link && hb_route_has_gateway4(rt, way->to.v4)) ||
	    hb_route_leaves_vrf(route, way, &rt->dst) ||
	    hb_route_floats4(sock_net(way->sk), fl4.saddr)) {
		ip_rt_put(rt);
		return -ENETUNREACH;
	}
	way->dst = &rt->dst;
	way->saddr4 = fl4.saddr;
	return 0;
}

/* The route of a routing daemon to a neighbour may lack the scope of a link. */
static int hb_route_ask4(const struct hb_route *route, struct hb_way *way,
			 __be32 saddr, u8 flags)
{
	if (route->on_link &&
	    !hb_route_ask4_in(route, way, saddr, flags, RT_SCOPE_LINK))
		return 0;
	return hb_route_ask4_in(route, way, saddr, flags, RT_SCOPE_UNIVERSE);
}

/* IPv4 has no route from an address that this machine lacks, unless the flag
 * allows any source.
 */
static noinline int hb_route_look4(struct hb_route *route, struct hb_way *way)
{
	struct in6_addr local = way->saddr6;
	int err;

	if (hb_route_pin_parting(route, way) &&
	    !hb_route_ask4(route, way, way->saddr4, FLOWI_FLAG_ANYSRC))
		return 0;
	way->saddr6 = local;
	err = hb_route_ask4(route, way, way->saddr4, 0);
	if (err && way->saddr4 && hb_route_may_stand_in(route))
		err = hb_route_ask4(route, way, 0, 0);
	if (!err)
		hb_route_keep(route, way, &local, 0);
	return err;
}

/* With a source address, IPv6 takes the device only as a preference. */
static struct dst_entry *hb_route_ask6(struct net *net, struct sock *sk,
				       struct flowi6 *fl6)
{
	struct dst_entry *dst;
	int err;

	if (!fl6->flowi6_oif || ipv6_addr_any(&fl6->saddr))
		return ip6_dst_lookup_flow(net, sk, fl6, NULL);
	dst = ip6_route_output_flags(net, sk, fl6, RT6_LOOKUP_F_IFACE);
	err = dst->error;
	if (!err)
		return xfrm_lookup_route(net, dst, flowi6_to_flowi(fl6), sk, 0);
	dst_release(dst);
	return ERR_PTR(err);
}

static bool hb_route_has_gateway6(struct dst_entry *dst,
				  const struct in6_addr *to)
{
	const struct rt6_info *rt = container_of(dst, struct rt6_info, dst);

	return rt->rt6i_flags & RTF_GATEWAY &&
	       !ipv6_addr_equal(&rt->rt6i_gateway, to);
}

static noinline int hb_route_look6(struct hb_route *route, struct hb_way *way)
{
	struct flowi6 fl6 = {
		.flowi6_oif = way->to.ifindex,
		.flowi6_proto = IPPROTO_UDP,
		.daddr = way->to.v6,
		.fl6_dport = way->to.port,
		.fl6_sport = way->sport,
	};
	struct in6_addr local = way->saddr6;
	struct net *net = sock_net(way->sk);
	struct dst_entry *dst;
	bool parting;

	if (!IS_ENABLED(CONFIG_IPV6))
		return -EAFNOSUPPORT;
	parting = hb_route_pin_parting(route, way);
	if (parting || hb_route_has6(net, &local, way->to.ifindex))
		fl6.saddr = way->saddr6;
	else if (!hb_route_may_stand_in(route))
		return -ENETUNREACH;
	dst = hb_route_ask6(net, way->sk, &fl6);
	/* Routes can be for certain sources only. */
	if (IS_ERR(dst) && ipv6_addr_equal(&fl6.saddr, &local) &&
	    hb_route_may_stand_in(route)) {
		fl6.saddr = in6addr_any;
		dst = hb_route_ask6(net, way->sk, &fl6);
	}
	if (IS_ERR(dst))
		return PTR_ERR(dst);
	if ((route->on_link && hb_route_has_gateway6(dst, &way->to.v6)) ||
	    hb_route_leaves_vrf(route, way, dst) ||
	    hb_upcall_is_floating(hb_net_of(net), &fl6.saddr)) {
		dst_release(dst);
		return -ENETUNREACH;
	}
	way->dst = dst;
	way->saddr6 = fl6.saddr;
	if (!parting)
		hb_route_keep(route, way, &local, hb_route_cookie6(dst));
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
	way->sport = route->sport ?: inet_sk(way->sk)->inet_sport;
	if (way->dst)
		return 0;
	if (!way->to.family)
		return -EDESTADDRREQ;
	if (way->to.ifindex == HB_DEVICE_MISSING)
		return -ENODEV;
	return ip4 ? hb_route_look4(route, way) : hb_route_look6(route, way);
}

bool hb_device_has4(const struct net_device *dev, __be32 addr)
{
	const struct in_device *in_dev = __in_dev_get_rcu(dev);
	const struct in_ifaddr *ifa;

	if (!in_dev)
		return false;
	in_dev_for_each_ifa_rcu(ifa, in_dev) {
		if (ifa->ifa_local == addr)
			return true;
	}
	return false;
}
