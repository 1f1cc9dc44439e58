// SPDX-License-Identifier: GPL-2.0
/* The local address of a path was chosen by the routes of that moment. A tunnel
 * that comes later takes the route, and its far end drops that source. So a
 * path without a session also tries the source that routing gives.
 *
 * An ordinary run:
 *
 *  1. The path asks from the address of eth0, but its route leaves by wg0. So
 *     it also sends a trial: a copy of a question, from the address of wg0.
 *  2. The peer answers the trials, but for a detection time no question. Now
 *     the path holds the address of wg0 as its source, and gets a session.
 *  3. wg0 goes, and so does the session. The path returns to its local address.
 *
 * The local address wins whenever it works, as one on a loopback device does.
 */
#include <linux/timekeeping.h>
#include <net/addrconf.h>

#include "path/detect.h"
#include "path/tx.h"
#include "peer/native.h"
#include "peer/origin.h"
#include "peer/peer.h"
#include "peer/source.h"
#include "rules/pace.h"

/* A trial costs lookups of routes, so only a lasting silence gets one. */
#define HB_SOURCE_WAIT_NS	HB_PACE_SLOW_NS
#define HB_SOURCE_GAP_NS	(HB_PACE_SLOW_NS / 2)

static bool hb_source_is_pinned(const struct hb_path *path)
{
	return !ipv6_addr_any(&path->route.local.v6);
}

/* The peer's lock keeps the held source, too. */
static bool hb_source_is_held(const struct hb_path *path)
{
	return !ipv6_addr_equal(&path->route.from, &path->route.local.v6);
}

static bool hb_source_is_on_device(const struct hb_way *way)
{
	const struct net_device *dev = way->dst->dev;

	if (way->to.family == AF_INET)
		return hb_device_has4(dev, way->saddr4);
	return IS_ENABLED(CONFIG_IPV6) &&
	       ipv6_chk_addr(dev_net(dev), &way->saddr6, dev, 1);
}

/* Does @other use this device, so that @path has to keep off it? Only IPv4 and
 * IPv6 may share a tunnel that has come late for both.
 */
static bool hb_source_is_taken(const struct hb_path *path,
			       struct hb_path *other,
			       const struct net_device *dev)
{
	struct hb_way way;
	bool taken;

	if (other->route.to.family != path->route.to.family &&
	    hb_source_is_held(other))
		return false;
	if (hb_path_find_way(other, &way))
		return false;
	taken = way.dst->dev == dev && (hb_session_live(&other->session) ||
					hb_source_is_on_device(&way));
	dst_release(way.dst);
	return taken;
}

/* Would a packet from the local address leave by a device that lacks it? */
static bool hb_source_is_foreign(const struct hb_path *path)
{
	const struct hb_route *route = &path->route;
	struct hb_way way;
	bool foreign;

	if (hb_tx_find_way(path, &route->to, &route->local, &way))
		return false;
	foreign = ipv6_addr_equal(&way.saddr6, &route->local.v6) &&
		  !hb_source_is_on_device(&way);
	dst_release(way.dst);
	return foreign;
}

/* Returns the source that routing gives if the path may use it, or else the
 * local address. When a network fails, its route often falls back on the device
 * of another path. A session there would hide that the network is gone.
 */
static struct in6_addr hb_source_routed(struct hb_path *path)
{
	const struct hb_route *route = &path->route;
	struct hb_path *other;
	struct hb_way way;

	if (!hb_source_is_foreign(path) ||
	    hb_tx_find_way(path, &route->to, &(struct hb_local) {}, &way))
		return route->local.v6;
	hb_for_each_path(other, path->peer) {
		if (other != path &&
		    hb_source_is_taken(path, other, way.dst->dev))
			way.saddr6 = route->local.v6;
	}
	dst_release(way.dst);
	return way.saddr6;
}

void hb_source_due(struct hb_path *path, struct hb_effects *fx, u64 now)
{
	struct hb_route *route = &path->route;
	struct in6_addr routed;

	if (!fx->path || !hb_source_is_pinned(path) ||
	    now < path->since_ns + HB_SOURCE_WAIT_NS ||
	    now < path->tried_ns + HB_SOURCE_GAP_NS)
		return;
	path->tried_ns = now;
	rcu_read_lock();
	routed = hb_source_routed(path);
	rcu_read_unlock();
	if (!ipv6_addr_equal(&route->from, &routed))
		hb_route_hold_source(route, &route->local.v6);
	fx->trial = !ipv6_addr_equal(&route->local.v6, &routed);
}

void hb_source_try(struct hb_effects *fx)
{
	struct hb_path *path = fx->path;
	u64 session = fx->pdu.session;
	struct hb_local local = {};
	struct sk_buff *skb;
	struct hb_addr to;

	spin_lock(&path->peer->lock);
	to = path->route.to;
	if (hb_source_is_held(path))
		local = path->route.local;
	fx->pdu.session = hb_source_trial_id(path);
	spin_unlock(&path->peer->lock);
	skb = hb_native_write(fx);
	fx->pdu.session = session;
	/* The question that follows reports what keeps packets from leaving. */
	if (skb)
		hb_tx_send_to(path, &to, &local, skb);
}

void hb_source_hear(struct hb_path *path, const struct hb_pdu *pdu,
		    const struct sk_buff *skb)
{
	bool answers = pdu->echo == hb_source_trial_id(path);
	struct hb_route *route = &path->route;
	struct hb_local other = route->local;
	u64 now = ktime_get_ns();
	bool asks_elsewhere;

	/* If both ends have the wrong source, no answer to a trial arrives. But
	 * the trials of the peer do, at the address that this end should use.
	 */
	asks_elsewhere = !pdu->echo && !hb_source_is_held(path) &&
			 !hb_rx_is_to(skb, &route->local);
	if (!hb_source_is_pinned(path) || !(answers || asks_elsewhere))
		return;
	if (path->other_works_ns <= path->rx_ns)
		path->other_works_ns = now;
	if (now - path->other_works_ns < hb_detect_fixed_ns(path))
		return;
	path->other_works_ns = 0;
	if (!hb_source_is_held(path))
		other.v6 = hb_source_routed(path);
	if (answers || hb_rx_is_to(skb, &other))
		hb_route_hold_source(route, &other.v6);
}
