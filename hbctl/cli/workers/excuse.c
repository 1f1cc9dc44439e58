// SPDX-License-Identifier: GPL-2.0
/* Why a living worker may be silent: it is in maintenance, or this machine has
 * no carrier towards it. hb has no event for either.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <net/if.h>
#include <linux/rtnetlink.h>
#include <sys/param.h>
#include <sys/socket.h>

#include "base/array.h"
#include "cli/workers/workers.h"

/* A request for one peer costs as much as this many peers in a list of all. */
#define REQUEST_COST	4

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

static __u64 plugged_ns_of(const struct excuses *x, const struct hb_link *link)
{
	return link->index ? x->plugged_ns[link - x->net.links] : 0;
}

void excuses_read_devices(struct workers *ws)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC), *plugged_ns;
	struct excuses *x = &ws->excuses;
	const struct hb_link *old;
	struct hb_net net;

	while (recv(x->fd, NULL, 0, MSG_DONTWAIT) >= 0 || errno == ENOBUFS)
		;
	/* A change that disturbs the list makes the socket readable again. */
	if (hb_net_read(&net))
		return;
	plugged_ns = hb_need(calloc(net.n_links + 1, sizeof(*plugged_ns)));
	for (size_t i = 0; x->plugged_ns && i < net.n_links; i++) {
		old = hb_net_link(&x->net, net.links[i].index);
		plugged_ns[i] = is_plugged(old) ? plugged_ns_of(x, old) : now;
	}
	hb_net_free(&x->net);
	free(x->plugged_ns);
	x->net = net;
	x->plugged_ns = plugged_ns;
}

int excuses_open(struct workers *ws)
{
	const struct sockaddr_nl links = {
		.nl_family = AF_NETLINK, .nl_groups = RTMGRP_LINK,
	};
	int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);

	ws->excuses.fd = fd;
	if (fd < 0 || bind(fd, (const struct sockaddr *)&links, sizeof(links)))
		return hb_fail(HB_EXIT_KERNEL, "cannot watch the devices: %s",
			       strerror(errno));
	excuses_read_devices(ws);
	return 0;
}

void excuses_close(struct workers *ws)
{
	struct excuses *x = &ws->excuses;

	if (x->fd >= 0)
		close(x->fd);
	hb_net_free(&x->net);
	free(x->plugged_ns);
	hb_list_free(&x->peers);
}

void excuse_note_device(struct workers *ws, struct hb_entry *e,
			const struct hb_rec *peer)
{
	const struct hb_link *link;

	hb_for_each_path(path, peer) {
		link = link_of(&ws->excuses, path, HB_A_PATH_IN_IFINDEX);
		if (link->index)
			memcpy(e->dev, link->name, sizeof(e->dev));
	}
}

void excuses_prepare(struct workers *ws, size_t n, __u64 now)
{
	struct excuses *x = &ws->excuses;
	struct hb_rec **peer;
	struct hb_entry *e;

	if (x->peers.n && now - x->peers_ns < NS_PER_SEC)
		return;
	if (x->peers.n) {
		TAILQ_FOREACH(e, &ws->all, all)
			e->peer = NULL;
		hb_list_free(&x->peers);
	}
	if (n * REQUEST_COST <= ws->n)
		return;
	hb_request(ws->hb->conn, HB_CMD_PEER_GET);
	hb_send(ws->hb->conn, &x->peers);
	x->peers_ns = now;
	hb_for_each(peer, x->peers.v, x->peers.n) {
		e = entry_find(ws, hb_str(*peer, HB_A_PEER_NAME));
		if (e)
			e->peer = *peer;
	}
}

static struct worker_excuse link_excuse(const struct excuses *x,
					const struct hb_link *link)
{
	return (struct worker_excuse){
		.lasts = !is_plugged(link), .ended_ns = plugged_ns_of(x, link),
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
					  const char *dev)
{
	struct worker_excuse all = { .lasts = true };
	const struct hb_link *link;

	hb_for_each(link, x->net.links, x->net.n_links)
		if (*dev ? !strcmp(link->name, dev) :
			   !(link->flags & IFF_LOOPBACK))
			excuse_limit(&all, link_excuse(x, link));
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
	struct worker_excuse excuse = { };

	if (in->index)
		excuse = link_excuse(x, in);
	else if (is_only_path)
		excuse = device_excuse(x, dev);
	else
		excuse.lasts = !out->index;
	if (out->index) {
		excuse.lasts |= !is_plugged(out);
		excuse.ended_ns = MAX(excuse.ended_ns, plugged_ns_of(x, out));
	}
	return excuse;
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
	hb_send(ws->hb->conn, &peers);
	excuse.lasts = true;
	if (peers.n)
		excuse = peer_excuse(ws, e, peers.v[0]);
	hb_list_free(&peers);
	return excuse;
}
