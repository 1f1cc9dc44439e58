// SPDX-License-Identifier: GPL-2.0
/* The last gasp: frames that stand ready to tell the peers of a panic.
 *
 * A panic stops the other CPUs wherever they are, with whatever they hold, and
 * may have been raised with any lock held on this one. So nothing is made or
 * looked up then. For each path with a session a worker keeps HB_GASPS copies
 * of a complete, signed frame, with a sequence number that no beat reaches, and
 * replaces them when they would come out differently: when told, or within a
 * second. The panic notifier hands them to the devices.
 *
 * What it reads, and why that is safe:
 *
 * - The list of gasps. Entries are immutable from their publication on, but for
 *   the pointers to the frames, which are taken by exchange; they are added and
 *   removed as RCU asks for, so a writer that was stopped half way leaves a
 *   list that can be walked. They are freed after a grace period, and there is
 *   none while this CPU has interrupts off, as panic() has it.
 * - The device of a gasp, of which it holds a reference. It is read as the
 *   network layer reads it: is it up, has it a carrier, how many queues.
 * - The lock of a transmit queue, by trylock only: one that a stopped CPU holds
 *   is passed by for the next queue. Not the queueing discipline, which has a
 *   lock without such a choice. Nor is the limit on queued bytes (BQL) asked,
 *   at which a card under load mostly is: no interrupt would lift it now.
 *
 * Some drivers take locks of their own in ndo_start_xmit(). So frames are made
 * only for the devices that gasp-safe.c knows, unless gasp_all is set.
 * Devices made of software (tunnels, VLANs, bonds, veth) would queue, or take
 * locks of their own, and kernels with PREEMPT_RT have locks there that sleep:
 * no frames are made for these, so their peers find out by timeout.
 */
#include <linux/delay.h>
#include <linux/etherdevice.h>
#include <linux/hardirq.h>
#include <linux/if_arp.h>
#include <linux/moduleparam.h>
#include <linux/netdevice.h>
#include <linux/rculist.h>
#include <linux/rtnetlink.h>
#include <linux/skbuff.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <linux/workqueue.h>
#include <net/dst.h>
#include <net/ip.h>
#include <net/neighbour.h>

#include "path/tx.h"
#include "peer/gasp-safe.h"
#include "node/charge.h"
#include "peer/gasp.h"
#include "peer/native.h"
#include "peer/peer.h"

static bool hb_gasp_wanted = true;
module_param_named(gasp, hb_gasp_wanted, bool, 0644);
MODULE_PARM_DESC(gasp, "tell peers of a panic");

static bool hb_gasp_all;
module_param_named(gasp_all, hb_gasp_all, bool, 0644);
MODULE_PARM_DESC(gasp_all,
		 "tell of a panic also through drivers that may hang in it");

/* How often it is sent: nobody acknowledges it. */
#define HB_GASPS		3
/* Time from one copy to the next, which the last one has to leave the device
 * before whatever the machine does after a panic
 */
#define HB_GASP_GAP_US		1000
/* Changes are gathered for so long. */
#define HB_GASP_SOON		msecs_to_jiffies(10)
/* And looked for so often, if nobody tells */
#define HB_GASP_LOOK		HZ

/* In hb_net.index: the frames of this peer must be made again. */
#define HB_GASP_STALE		XA_MARK_1

/* Numbers of beats count up from 1. */
#define HB_GASP_SEQ		BIT_ULL(63)

/**
 * struct hb_gasp - the frames of a path
 * @list: in hb_gasps
 * @path: whose &hb_path.gasp this is
 * @dev: device that they leave by
 * @tracker: of the reference to @dev
 * @safe: what hb_gasp_is_safe() said of @dev
 * @frame: the copies; who sends one takes it out
 * @rcu: frees it
 */
struct hb_gasp {
	struct list_head list;
	struct hb_path *path;
	struct net_device *dev;
	netdevice_tracker tracker;
	bool safe;
	struct sk_buff *frame[HB_GASPS];
	struct rcu_head rcu;
};

static LIST_HEAD(hb_gasps);			/* read under RCU */
static DEFINE_SPINLOCK(hb_gasp_lock);		/* protects writes to the list
						 * and all hb_path.gasp
						 */
static bool hb_gasp_closed;

static void hb_gasp_work(struct work_struct *work);
/* Two of them, so that a change neither waits for the look nor puts it off */
static DECLARE_DELAYED_WORK(hb_gasp_soon, hb_gasp_work);
static DECLARE_DELAYED_WORK(hb_gasp_look, hb_gasp_work);

/* What is made of software would queue, or take locks. */
static bool hb_gasp_possible(const struct net_device *dev)
{
	return READ_ONCE(hb_gasp_wanted) && !IS_ENABLED(CONFIG_PREEMPT_RT) &&
	       netif_running(dev) && dev->dev.parent &&
	       !(dev->priv_flags & IFF_NO_QUEUE);
}

static bool hb_gasp_stays_safe(const struct hb_gasp *old,
			       const struct net_device *dev)
{
	return (old && old->dev == dev && old->safe) || hb_gasp_is_safe(dev);
}

bool hb_gasp_is_ready(const struct hb_path *path)
{
	return READ_ONCE(path->gasp);
}

static void hb_gasp_free(struct hb_gasp *gasp)
{
	unsigned int i;

	for (i = 0; i < HB_GASPS; i++)
		consume_skb(gasp->frame[i]);
	netdev_put(gasp->dev, &gasp->tracker);
	kfree(gasp);
}

static void hb_gasp_free_rcu(struct rcu_head *rcu)
{
	hb_gasp_free(container_of(rcu, struct hb_gasp, rcu));
}

static void hb_gasp_drop_locked(struct hb_gasp *gasp)
{
	lockdep_assert_held(&hb_gasp_lock);
	list_del_rcu(&gasp->list);
	WRITE_ONCE(gasp->path->gasp, NULL);
	this_cpu_dec(gasp->path->hn->counters->v[HB_A_STATS_GASPS_READY]);
	call_rcu(&gasp->rcu, hb_gasp_free_rcu);
}

void hb_gasp_drop(struct hb_path *path)
{
	spin_lock_bh(&hb_gasp_lock);
	if (path->gasp)
		hb_gasp_drop_locked(path->gasp);
	spin_unlock_bh(&hb_gasp_lock);
}

void hb_gasp_drop_device(const struct net_device *dev)
{
	struct hb_gasp *gasp, *next;

	spin_lock_bh(&hb_gasp_lock);
	list_for_each_entry_safe(gasp, next, &hb_gasps, list) {
		if (gasp->dev == dev)
			hb_gasp_drop_locked(gasp);
	}
	spin_unlock_bh(&hb_gasp_lock);
}

static struct hb_gasp *hb_gasp_new(struct hb_path *path,
				   const struct sk_buff *frame, bool safe)
{
	struct hb_gasp *gasp = kzalloc(sizeof(*gasp), HB_CHARGE_GFP);
	unsigned int i;

	if (!gasp)
		return NULL;
	gasp->path = path;
	gasp->dev = frame->dev;
	gasp->safe = safe;
	netdev_hold(gasp->dev, &gasp->tracker, GFP_ATOMIC);
	for (i = 0; i < HB_GASPS; i++) {
		gasp->frame[i] = skb_copy_expand(frame,
						 LL_RESERVED_SPACE(gasp->dev),
						 gasp->dev->needed_tailroom,
						 HB_CHARGE_GFP);
		if (!gasp->frame[i]) {
			hb_gasp_free(gasp);
			return NULL;
		}
	}
	return gasp;
}

/* What a device leaves behind is dropped when it is down, so none may be added
 * after that.
 */
static void hb_gasp_publish(struct hb_path *path, struct hb_gasp *gasp)
{
	spin_lock(&hb_gasp_lock);
	if (path->gasp)
		hb_gasp_drop_locked(path->gasp);
	if (netif_running(gasp->dev)) {
		WRITE_ONCE(path->gasp, gasp);
		list_add_tail_rcu(&gasp->list, &hb_gasps);
		hb_stats_add(path->hn->counters, HB_A_STATS_GASPS_READY);
		gasp = NULL;
	}
	spin_unlock(&hb_gasp_lock);
	if (gasp)
		hb_gasp_free(gasp);
}

/* The same as long as nothing changes; false if there is no session to tell. */
static bool hb_gasp_compose(struct hb_path *path, struct hb_pdu *pdu)
{
	bool live;

	spin_lock(&path->peer->lock);
	live = hb_session_live(&path->session);
	*pdu = (struct hb_pdu) {
		.type = HB_WIRE_GOODBYE,
		.reason = HB_REASON_PANIC,
		.src = path->hn->id,
		.dst = path->peer_id,
		.session = path->session.mine,
		.echo = path->session.theirs,
		.seq = HB_GASP_SEQ,
		.incarnation = path->hn->incarnation,
		.interval_us = hb_path_announced_us(path),
		.min_rx_us = path->policy->interval_us,
		.multiplier = path->policy->multiplier,
		.hold_us = HB_WIRE_HOLD_NONE,
	};
	spin_unlock(&path->peer->lock);
	return live;
}

/* The hardware address of the next hop. A device without an Ethernet header, a
 * neighbour that was not found yet, or a route that encrypts or encapsulates
 * has none that could be written in advance.
 */
static bool hb_gasp_resolve(struct dst_entry *dst, const void *daddr,
			    u8 mac[MAX_ADDR_LEN])
{
	struct net_device *dev = dst->dev;
	struct neighbour *neigh;
	bool valid;

	if (dst_xfrm(dst) || dst->lwtstate || dev->type != ARPHRD_ETHER ||
	    dev->addr_len != ETH_ALEN)
		return false;
	neigh = dst_neigh_lookup(dst, daddr);
	if (!neigh)
		return false;
	valid = READ_ONCE(neigh->nud_state) & NUD_VALID;
	neigh_ha_snapshot(mac, neigh, dev);
	neigh_release(neigh);
	return valid;
}

/* The complete frame. Nothing is left to the network layer or the device. */
static struct sk_buff *hb_gasp_frame(struct hb_effects *fx,
				     const struct hb_way *way, const u8 *mac)
{
	struct sk_buff *skb = hb_native_write(fx);

	if (!skb)
		return NULL;
	hb_tx_push(skb, way);
	skb->dev = way->dst->dev;
	skb->protocol = htons(ETH_P_IPV6);
	if (way->to.family == AF_INET) {
		skb->protocol = htons(ETH_P_IP);
		ip_send_check(ip_hdr(skb));
	}
	if (skb_checksum_help(skb) ||
	    dev_hard_header(skb, skb->dev, ntohs(skb->protocol), mac, NULL,
			    skb->len) < 0) {
		kfree_skb(skb);
		return NULL;
	}
	skb_reset_mac_header(skb);
	return skb;
}

static bool hb_gasp_is(const struct hb_gasp *gasp, const struct sk_buff *frame)
{
	const struct sk_buff *skb;

	if (!gasp || gasp->dev != frame->dev)
		return false;
	/* A panic has sent the frames. */
	skb = gasp->frame[0];
	return skb && skb->len == frame->len &&
	       !memcmp(skb->data, frame->data, frame->len);
}

/* Only the worker makes gasps and the namespace's lock keeps the path, so the
 * gasp that is looked at here can be dropped, but not freed, under RCU.
 */
static void hb_gasp_refresh_way(struct hb_path *path, const struct hb_way *way)
{
	const struct hb_gasp *old = READ_ONCE(path->gasp);
	struct hb_effects fx = { .path = path };
	struct net_device *dev = way->dst->dev;
	struct hb_gasp *gasp = NULL;
	struct sk_buff *frame;
	u8 mac[MAX_ADDR_LEN];
	bool safe;

	if (!hb_gasp_compose(path, &fx.pdu) || !hb_gasp_possible(dev) ||
	    !hb_gasp_resolve(way->dst, &way->to.v6, mac))
		goto drop;
	safe = hb_gasp_stays_safe(old, dev);
	if (!safe && !READ_ONCE(hb_gasp_all))
		goto drop;
	/* Without memory, the old frames stay. */
	frame = hb_gasp_frame(&fx, way, mac);
	if (frame && !hb_gasp_is(old, frame))
		gasp = hb_gasp_new(path, frame, safe);
	if (gasp)
		hb_gasp_publish(path, gasp);
	consume_skb(frame);
	return;

drop:
	hb_gasp_drop(path);
}

static void hb_gasp_refresh(struct hb_path *path)
{
	struct hb_way way;

	local_bh_disable();
	rcu_read_lock();
	if (hb_path_find_way(path, &way)) {
		hb_gasp_drop(path);
	} else {
		hb_gasp_refresh_way(path, &way);
		dst_release(way.dst);
	}
	rcu_read_unlock();
	local_bh_enable();
}

static void hb_gasp_refresh_peer(struct hb_peer *peer)
{
	struct hb_path *path;

	hb_for_each_path(path, peer) {
		if (!hb_path_is_bfd(path))
			hb_gasp_refresh(path);
	}
	cond_resched();
}

static void hb_gasp_refresh_node(struct hb_net *hn, unsigned long always)
{
	struct mem_cgroup *before = set_active_memcg(hn->memcg);
	struct hb_peer *peer;
	unsigned long i;

	xa_for_each_marked(&hn->index, i, peer, HB_GASP_STALE) {
		xa_lock_bh(&hn->index);
		__xa_clear_mark(&hn->index, i, HB_GASP_STALE);
		xa_unlock_bh(&hn->index);
		hb_gasp_refresh_peer(peer);
	}
	if (always || READ_ONCE(hn->gasps_stale)) {
		/* A change from now on is seen, or sets the flag again. */
		smp_store_mb(hn->gasps_stale, false);
		xa_for_each(&hn->index, i, peer)
			hb_gasp_refresh_peer(peer);
	}
	set_active_memcg(before);
}

static void hb_gasp_work(struct work_struct *work)
{
	hb_nets_each(hb_gasp_refresh_node, work == &hb_gasp_look.work);
	if (work == &hb_gasp_look.work && !READ_ONCE(hb_gasp_closed))
		schedule_delayed_work(&hb_gasp_look, HB_GASP_LOOK);
}

static void hb_gasp_schedule(void)
{
	if (!READ_ONCE(hb_gasp_closed))
		schedule_delayed_work(&hb_gasp_soon, HB_GASP_SOON);
}

void hb_gasp_stale(struct hb_peer *peer)
{
	struct xarray *index = &peer->hn->index;

	xa_lock_bh(index);
	__xa_set_mark(index, peer->index, HB_GASP_STALE);
	xa_unlock_bh(index);
	hb_gasp_schedule();
}

void hb_gasp_all_stale(struct hb_net *hn)
{
	WRITE_ONCE(hn->gasps_stale, true);
	hb_gasp_schedule();
}

static bool hb_gasp_try(struct sk_buff *skb, struct net_device *dev,
			unsigned int queue)
{
	struct netdev_queue *txq = netdev_get_tx_queue(dev, queue);
	bool sent = false;

	/* On arm64 and s390x, sparse misreads __netif_tx_trylock(). */
	if (!spin_trylock(&txq->_xmit_lock))
		return false;
	if (!netif_xmit_frozen_or_drv_stopped(txq)) {
		skb_set_queue_mapping(skb, queue);
		sent = netdev_start_xmit(skb, dev, txq, false) == NETDEV_TX_OK;
	}
	spin_unlock(&txq->_xmit_lock);
	return sent;
}

static void hb_gasp_send(struct hb_gasp *gasp, unsigned int copy)
{
	struct sk_buff *skb = xchg(&gasp->frame[copy], NULL);
	struct net_device *dev = gasp->dev;
	unsigned int queue;

	if (!skb || !netif_running(dev) || !netif_carrier_ok(dev) ||
	    !netif_device_present(dev))
		return;
	for (queue = 0; queue < dev->real_num_tx_queues; queue++) {
		if (hb_gasp_try(skb, dev, queue))
			return;
	}
}

/* Any context, interrupts off; takes no lock and no memory.
 *
 * The driver may be what has crashed, and may crash again here. Outside of an
 * interrupt, an oops would only kill the task, and nobody would finish the
 * panic. So this counts as an interrupt, where an oops is a second panic. That
 * one calls the notifiers again, and hb then leaves the drivers alone.
 */
static int hb_gasp_panic(struct notifier_block *nb, unsigned long event,
			 void *message)
{
	static bool sending;
	struct hb_gasp *gasp;
	unsigned int copy;

	if (list_empty(&hb_gasps) || READ_ONCE(sending))
		return NOTIFY_DONE;
	WRITE_ONCE(sending, true);
	__irq_enter_raw();
	rcu_read_lock();
	for (copy = 0; copy < HB_GASPS; copy++) {
		list_for_each_entry_rcu(gasp, &hb_gasps, list)
			hb_gasp_send(gasp, copy);
		udelay(HB_GASP_GAP_US);
	}
	rcu_read_unlock();
	__irq_exit_raw();
	WRITE_ONCE(sending, false);
	return NOTIFY_DONE;
}

static struct notifier_block hb_gasp_panic_nb = {
	.notifier_call = hb_gasp_panic,
	.priority = INT_MAX,
};

int hb_gasp_init(void)
{
	int err;

	err = atomic_notifier_chain_register(&panic_notifier_list,
					     &hb_gasp_panic_nb);
	if (!err)
		schedule_delayed_work(&hb_gasp_look, HB_GASP_LOOK);
	return err;
}

void hb_gasp_exit(void)
{
	atomic_notifier_chain_unregister(&panic_notifier_list,
					 &hb_gasp_panic_nb);
	WRITE_ONCE(hb_gasp_closed, true);
	/* Receivers that saw it open schedule before this returns. */
	synchronize_net();
	cancel_delayed_work_sync(&hb_gasp_soon);
	cancel_delayed_work_sync(&hb_gasp_look);
}
