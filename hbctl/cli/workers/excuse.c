// SPDX-License-Identifier: GPL-2.0
/* Why a living worker may be silent: it is in maintenance, or this machine has
 * lost its carrier or its address towards it. hb has no event for these.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <net/if.h>
#include <linux/rtnetlink.h>
#include <sys/param.h>
#include <netlink/socket.h>

#include "base/array.h"
#include "cli/workers/workers.h"

static bool is_plugged(const struct hb_link *link)
{
	return link->flags & IFF_UP && link->has_carrier;
}

static const struct hb_link *link_of(const struct excuses *x,
				     const struct hb_rec *path,
				     unsigned int attr)
{
	return hb_net_link(&x->net, hb_uint(path, attr));
}

static struct way way_of(const struct excuses *x, const struct hb_link *link,
			 bool ip6)
{
	if (!link->index)
		return (struct way){ };
	return x->ways[2 * (link - x->net.links) + ip6];
}

static bool has_address(const struct hb_net *net, const struct hb_link *link,
			bool ip6)
{
	hb_for_each(own, net->own, net->n_own)
		if (own->addr.ifindex == link->index &&
		    own->addr.len == (ip6 ? 16 : 4) &&
		    !hb_addr_is_link_local(&own->addr))
			return true;
	return false;
}

/* @x still has the last reading, if there was one. */
static struct way way_read(const struct excuses *x, const struct hb_net *net,
			   const struct hb_link *link, bool ip6)
{
	struct way old = way_of(x, hb_net_link(&x->net, link->index), ip6), way;
	bool has = has_address(net, link, ip6);

	way.had_address = has || old.had_address;
	way.works = is_plugged(link) && (has || !way.had_address);
	way.since_ns = old.works || !x->ways ? old.since_ns :
					       hb_clock_ns(CLOCK_MONOTONIC);
	return way;
}

void excuses_read_devices(struct workers *ws)
{
	struct excuses *x = &ws->excuses;
	struct hb_net net;
	struct way *ways;

	hb_rtnl_drain(x->sk);
	/* A change that disturbs the list makes the socket readable again. */
	if (hb_net_read(&net))
		return;
	ways = hb_need(calloc(2 * net.n_links + 1, sizeof(*ways)));
	for (size_t i = 0; i < 2 * net.n_links; i++)
		ways[i] = way_read(x, &net, &net.links[i / 2], i % 2);
	hb_net_free(&x->net);
	free(x->ways);
	x->net = net;
	x->ways = ways;
}

int excuses_open(struct workers *ws)
{
	ws->excuses.sk = hb_rtnl_open(RTMGRP_LINK | RTMGRP_IPV4_IFADDR |
				      RTMGRP_IPV6_IFADDR);
	if (!ws->excuses.sk)
		return hb_fail(HB_EXIT_KERNEL, "cannot watch the devices: %s",
			       strerror(errno));
	excuses_read_devices(ws);
	return 0;
}

void excuses_close(struct workers *ws)
{
	struct excuses *x = &ws->excuses;

	nl_socket_free(x->sk);
	hb_net_free(&x->net);
	free(x->ways);
	hb_list_free(&x->peers);
}

void excuse_note_device(struct workers *ws, struct hb_entry *e,
			const struct hb_rec *peer)
{
	const struct hb_link *link;

	hb_for_each_path(path, peer) {
		link = link_of(&ws->excuses, path, HB_A_PATH_IN_IFINDEX);
		if (!link->index || !strcmp(e->dev, link->name))
			continue;
		memcpy(e->dev, link->name, sizeof(e->dev));
		entry_mark_unsaved(ws, e);
	}
}

void excuses_prepare(struct workers *ws, size_t n, __u64 now)
{
	struct excuses *x = &ws->excuses;
	struct hb_entry *e;

	if (x->peers.n && now - x->peers_ns < NS_PER_SEC)
		return;
	if (x->peers.n) {
		TAILQ_FOREACH(e, &ws->all, all)
			e->peer = NULL;
		hb_list_free(&x->peers);
	}
	if (hb_peers_are_few(n, ws->n))
		return;
	hb_request(ws->hb->conn, HB_CMD_PEER_GET);
	/* Without this list, each worker asks for its own peer. */
	if (hb_send(ws->hb->conn, &x->peers) < 0)
		return;
	x->peers_ns = now;
	hb_for_each(peer, x->peers.v, x->peers.n) {
		e = entry_find(ws, hb_str(*peer, HB_A_PEER_NAME));
		if (e)
			e->peer = *peer;
	}
}

static struct worker_excuse link_excuse(const struct excuses *x,
					const struct hb_link *link, bool ip6)
{
	struct way way = way_of(x, link, ip6);

	return (struct worker_excuse){
		.lasts = !way.works, .ended_ns = way.since_ns,
	};
}

/* A silence counts from when the first of several ways has worked. */
static void excuse_limit(struct worker_excuse *all, struct worker_excuse one)
{
	if (!one.lasts && (all->lasts || one.ended_ns < all->ended_ns))
		*all = one;
}

/* The kernel has not heard the worker, as after a reboot of the monitor. One
 * that was never heard at all can be behind any device.
 */
static struct worker_excuse device_excuse(const struct excuses *x,
					  const char *dev, bool ip6)
{
	struct worker_excuse all = { .lasts = true };

	hb_for_each(link, x->net.links, x->net.n_links)
		if (*dev ? !strcmp(link->name, dev) :
			   !(link->flags & IFF_LOOPBACK))
			excuse_limit(&all, link_excuse(x, link, ip6));
	return all;
}

/* If a device goes down, the default route can lead over another one. So the
 * device of the last heartbeat counts too. A missing route alone is no excuse,
 * because a routing daemon withdraws the route to a dead worker.
 */
static struct worker_excuse path_excuse(const struct excuses *x,
					const struct hb_rec *path,
					const char *dev, bool is_only_path)
{
	const struct hb_link *in = link_of(x, path, HB_A_PATH_IN_IFINDEX);
	const struct hb_link *out = link_of(x, path, HB_A_PATH_OUT_IFINDEX);
	bool ip6 = path->tb[HB_A_PATH_ADDR6];
	struct way way = way_of(x, out, ip6);
	struct worker_excuse excuse = { };

	if (in->index)
		excuse = link_excuse(x, in, ip6);
	else if (is_only_path)
		excuse = device_excuse(x, dev, ip6);
	else
		excuse.lasts = !out->index;
	if (out->index) {
		excuse.lasts |= !way.works;
		excuse.ended_ns = MAX(excuse.ended_ns, way.since_ns);
	}
	return excuse;
}

/* Whether no other worker with jobs was last heard on its device */
static bool has_own_device(const struct workers *ws, const struct hb_entry *e)
{
	const struct hb_entry *other;

	TAILQ_FOREACH(other, &ws->all, all)
		if (other != e && other->is_busy && !strcmp(other->dev, e->dev))
			return false;
	return *e->dev;
}

/* A worker takes a device of its own with it, such as a tap. But a device
 * without a carrier can also have a pulled cable, so that gets the time of a
 * doubt that all share.
 */
static bool has_taken_device(const struct workers *ws, const struct hb_entry *e,
			     const struct hb_rec *peer)
{
	const struct hb_net *net = &ws->excuses.net;

	hb_for_each(link, net->links, net->n_links)
		if (!strcmp(link->name, e->dev) &&
		    hb_uint(peer, HB_A_PEER_SINCE_NS) <
		    ws->settings.shared_grace_ns)
			return false;
	return has_own_device(ws, e);
}

static struct worker_excuse peer_excuse(struct workers *ws, struct hb_entry *e,
					const struct hb_rec *peer)
{
	const struct hb_rec *first = hb_nested(peer, HB_A_PEER_PATH, NULL);
	bool has_one_path = !hb_nested(peer, HB_A_PEER_PATH, first);
	struct worker_excuse all = { .lasts = true };

	excuse_note_device(ws, e, peer);
	if (hb_uint(peer, HB_A_PEER_MAINTENANCE_US) ||
	    hb_uint(peer, HB_A_PEER_REMOTE_MAINTENANCE))
		return all;
	hb_for_each_path(path, peer)
		excuse_limit(&all, path_excuse(&ws->excuses, path, e->dev,
					       has_one_path));
	if (all.lasts && has_taken_device(ws, e, peer))
		all = device_excuse(&ws->excuses, "",
				    first && first->tb[HB_A_PATH_ADDR6]);
	all.ended_ns = MAX(all.ended_ns, ws->excuses.stalled_ns);
	return all;
}

/* A kernel that does not answer is the monitor's own trouble. */
struct worker_excuse excuse_find(struct workers *ws, struct hb_entry *e)
{
	struct worker_excuse excuse = { };
	struct hb_list peers = { };

	if (e->worker.node == NODE_UP || e->worker.node == NODE_MISSING)
		return excuse;
	if (e->peer)
		return peer_excuse(ws, e, e->peer);
	hb_request(ws->hb->conn, HB_CMD_PEER_GET);
	hb_put_str(ws->hb->conn, HB_A_PEER_NAME, e->name);
	excuse.lasts = true;
	if (!hb_send(ws->hb->conn, &peers))
		excuse = peer_excuse(ws, e, peers.v[0]);
	hb_list_free(&peers);
	return excuse;
}
