// SPDX-License-Identifier: GPL-2.0
/* The kernel gives a packet that comes in over a VRF only to a socket in this
 * VRF. So each device that a path names there gets sockets of its own. Other
 * devices of the VRF stay closed to hb. A device can enter a VRF at any time,
 * and the kernel tells this where hb cannot take the namespace's lock. So a
 * worker opens the sockets.
 */
#include <linux/netdevice.h>
#include <linux/rculist.h>
#include <linux/slab.h>

#include "peer/peer.h"
#include "peer/sock.h"
#include "peer/vrf.h"

/**
 * struct hb_vrf - the sockets of a device in a VRF
 * @list: entry in &hb_net.vrfs
 * @rcu: frees it
 * @socks: the sockets
 * @ifindex: the device; constant
 * @listener: the listener that they belong to; constant
 * @port: UDP port of the sockets
 * @needed: the worker has found a path that names the device
 */
struct hb_vrf {
	struct list_head list;
	struct rcu_head rcu;
	struct hb_socks socks;
	int ifindex;
	enum hb_listener_id listener;
	u16 port;
	bool needed;
};

static bool hb_vrf_hides(const struct net_device *dev)
{
#ifdef CONFIG_NET_L3_MASTER_DEV
	return dev && (netif_is_l3_slave(dev) || netif_is_l3_master(dev)) &&
	       !READ_ONCE(dev_net(dev)->ipv4.sysctl_udp_l3mdev_accept);
#else
	return false;
#endif
}

static struct hb_vrf *hb_vrf_find(const struct hb_path *path, int ifindex)
{
	struct hb_net *hn = path->hn;
	struct hb_vrf *vrf;

	list_for_each_entry_rcu(vrf, &hn->vrfs, list,
				lockdep_is_held(&hn->lock)) {
		if (vrf->ifindex == ifindex &&
		    vrf->listener == path->protocol->listener)
			return vrf;
	}
	return NULL;
}

bool hb_vrf_is_deaf(const struct hb_path *path)
{
	int ifindex = path->route.to.ifindex;

	return hb_vrf_hides(dev_get_by_index_rcu(path->hn->net, ifindex)) &&
	       !hb_vrf_find(path, ifindex);
}

void hb_vrf_follow(struct hb_path *path)
{
	struct hb_net *hn = path->hn;
	struct net_device *dev;

	if (!*path->route.local.dev)
		return;
	rcu_read_lock();
	dev = hb_route_follow(&path->route, hn->net);
	if (hb_vrf_hides(dev) && !hb_vrf_find(path, dev->ifindex))
		schedule_work(&hn->vrf_work);
	rcu_read_unlock();
}

void hb_vrf_tidy(struct hb_net *hn)
{
	if (!list_empty(&hn->vrfs))
		schedule_work(&hn->vrf_work);
}

/* The device of a path if it needs sockets, else 0 */
static int hb_vrf_device(struct hb_path *path)
{
	int ifindex;

	/* It names no device. Its answers go to the whole VRF. */
	if (path->roams)
		return 0;
	spin_lock_bh(&path->peer->lock);
	ifindex = path->route.to.ifindex;
	spin_unlock_bh(&path->peer->lock);
	rcu_read_lock();
	if (!hb_vrf_hides(dev_get_by_index_rcu(path->hn->net, ifindex)))
		ifindex = 0;
	rcu_read_unlock();
	return ifindex;
}

/* After a failure, the next question of the path tries again. */
static void hb_vrf_need(const struct hb_path *path, int ifindex)
{
	struct hb_vrf *vrf = hb_vrf_find(path, ifindex);
	struct hb_net *hn = path->hn;
	u16 port = path->protocol->port ?: hn->port;

	if (vrf && vrf->port == port) {
		vrf->needed = true;
		return;
	}
	vrf = kzalloc(sizeof(*vrf), GFP_KERNEL);
	if (!vrf ||
	    hb_sock_open_device(hn, path->protocol, ifindex, &vrf->socks)) {
		kfree(vrf);
		return;
	}
	vrf->ifindex = ifindex;
	vrf->listener = path->protocol->listener;
	vrf->port = port;
	vrf->needed = true;
	/* In front of the sockets for an older port */
	list_add_rcu(&vrf->list, &hn->vrfs);
}

/* Receivers use the namespace under RCU, and it may be about to end. */
static void hb_vrf_close_unneeded(struct hb_net *hn)
{
	struct hb_vrf *vrf, *safe;
	bool closed = false;

	list_for_each_entry_safe(vrf, safe, &hn->vrfs, list) {
		if (vrf->needed) {
			vrf->needed = false;
			continue;
		}
		list_del_rcu(&vrf->list);
		hb_sock_free(&vrf->socks);
		kfree_rcu(vrf, rcu);
		closed = true;
	}
	if (closed)
		synchronize_net();
}

void hb_vrf_close(struct hb_net *hn, enum hb_listener_id listener)
{
	struct hb_vrf *vrf;

	lockdep_assert_held(&hn->lock);
	list_for_each_entry(vrf, &hn->vrfs, list)
		vrf->needed = vrf->listener != listener;
	hb_vrf_close_unneeded(hn);
}

static void hb_vrf_work(struct work_struct *work)
{
	struct hb_net *hn = container_of(work, struct hb_net, vrf_work);
	struct hb_peer *peer;
	struct hb_path *path;
	unsigned long i;
	int ifindex;

	mutex_lock(&hn->lock);
	xa_for_each(&hn->index, i, peer) {
		hb_for_each_path(path, peer) {
			ifindex = hb_vrf_device(path);
			if (ifindex)
				hb_vrf_need(path, ifindex);
		}
		cond_resched();
	}
	hb_vrf_close_unneeded(hn);
	mutex_unlock(&hn->lock);
}

void hb_vrf_init(struct hb_net *hn)
{
	INIT_LIST_HEAD(&hn->vrfs);
	INIT_WORK(&hn->vrf_work, hb_vrf_work);
}

void hb_vrf_exit(struct hb_net *hn)
{
	cancel_work_sync(&hn->vrf_work);
	hb_vrf_close_unneeded(hn);
}
