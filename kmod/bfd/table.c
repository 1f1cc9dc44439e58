// SPDX-License-Identifier: GPL-2.0
/* The BFD sessions of a namespace, by discriminator and by address. */
#include <linux/idr.h>
#include <linux/if_arp.h>
#include <linux/random.h>
#include <linux/rhashtable.h>
#include <linux/slab.h>

#include "bfd/table.h"
#include "peer/origin.h"

/* The source ports of RFC 5881, section 4. More sessions share them. */
#define HB_BFD_SPORT_MIN	49152
#define HB_BFD_SPORTS		16384

/**
 * struct hb_bfd_tables - written under the namespace's lock, read under RCU
 * @by_id: the paths by our discriminator
 * @by_addr: the paths by the address of their peer
 * @numbers: &hb_bfd_path.number of all paths
 * @users: number of paths, by enum hb_listener_id
 * @searched: jiffies of the last hb_bfd_find_link(); without a lock
 */
struct hb_bfd_tables {
	struct rhashtable by_id;
	struct rhltable by_addr;
	struct ida numbers;
	unsigned int users[HB_LISTENERS];
	unsigned long searched;
};

/* Our discriminators are random already. */
static u32 hb_bfd_hash_id(const void *id, u32 len, u32 seed)
{
	return *(const u32 *)id;
}

static int hb_bfd_id_differs(struct rhashtable_compare_arg *arg,
			     const void *obj)
{
	const struct hb_path *path = obj;

	return path->bfd.session.mine != *(const u32 *)arg->key;
}

static const struct rhashtable_params hb_bfd_id_params = {
	.hashfn = hb_bfd_hash_id,
	.obj_cmpfn = hb_bfd_id_differs,
	.key_len = sizeof(u32),
	.key_offset = offsetof(struct hb_path, bfd.session.mine),
	.head_offset = offsetof(struct hb_path, bfd.by_id),
	.automatic_shrinking = true,
};

static const struct rhashtable_params hb_bfd_addr_params = {
	.key_len = sizeof(struct in6_addr),
	.key_offset = offsetof(struct hb_path, bfd.addr),
	.head_offset = offsetof(struct hb_path, bfd.by_addr),
	.automatic_shrinking = true,
};

static int hb_bfd_tables_new(struct hb_net *hn)
{
	struct hb_bfd_tables *t = kzalloc(sizeof(*t), GFP_KERNEL_ACCOUNT);

	if (!t)
		return -ENOMEM;
	if (rhashtable_init(&t->by_id, &hb_bfd_id_params))
		goto err_free;
	if (rhltable_init(&t->by_addr, &hb_bfd_addr_params))
		goto err_ids;
	ida_init(&t->numbers);
	/* ORDER: softirq reads this only after a port was opened. */
	hn->bfd = t;
	return 0;

err_ids:
	rhashtable_destroy(&t->by_id);
err_free:
	kfree(t);
	return -ENOMEM;
}

void hb_bfd_tables_free(struct hb_net *hn)
{
	if (!hn->bfd)
		return;
	ida_destroy(&hn->bfd->numbers);
	rhltable_destroy(&hn->bfd->by_addr);
	rhashtable_destroy(&hn->bfd->by_id);
	kfree(hn->bfd);
}

static int hb_bfd_table_add_id(struct hb_bfd_tables *t, struct hb_path *path)
{
	int err;

	do {
		hb_bfd_session_init(&path->bfd.session, get_random_u32() ?: 1);
		err = rhashtable_lookup_insert_fast(&t->by_id, &path->bfd.by_id,
						    hb_bfd_id_params);
	} while (err == -EEXIST);
	return err;
}

int hb_bfd_table_add(struct hb_path *path)
{
	struct hb_bfd_path *bfd = &path->bfd;
	struct hb_bfd_tables *t;
	int err;

	lockdep_assert_held(&path->hn->lock);
	if (!path->hn->bfd && hb_bfd_tables_new(path->hn))
		return -ENOMEM;
	t = path->hn->bfd;
	bfd->number = ida_alloc(&t->numbers, GFP_KERNEL);
	if (bfd->number < 0)
		return bfd->number;
	path->route.sport = htons(HB_BFD_SPORT_MIN +
				  bfd->number % HB_BFD_SPORTS);
	bfd->addr = hb_addr_mapped(&path->route.to);
	err = hb_bfd_table_add_id(t, path);
	if (err)
		goto err_number;
	err = rhltable_insert(&t->by_addr, &bfd->by_addr, hb_bfd_addr_params);
	if (err)
		goto err_id;
	t->users[path->protocol->listener]++;
	return 0;

err_id:
	rhashtable_remove_fast(&t->by_id, &bfd->by_id, hb_bfd_id_params);
	/* The caller frees the path at once. */
	synchronize_net();
err_number:
	ida_free(&t->numbers, bfd->number);
	return err;
}

void hb_bfd_table_del(struct hb_path *path)
{
	struct hb_bfd_tables *t = path->hn->bfd;

	lockdep_assert_held(&path->hn->lock);
	t->users[path->protocol->listener]--;
	rhltable_remove(&t->by_addr, &path->bfd.by_addr, hb_bfd_addr_params);
	rhashtable_remove_fast(&t->by_id, &path->bfd.by_id, hb_bfd_id_params);
	ida_free(&t->numbers, path->bfd.number);
}

bool hb_bfd_table_uses(const struct hb_net *hn, u8 listener)
{
	return hn->bfd && hn->bfd->users[listener];
}

struct hb_path *hb_bfd_find(struct hb_net *hn, u32 mine)
{
	return rhashtable_lookup(&hn->bfd->by_id, &mine, hb_bfd_id_params);
}

/* How well does a packet from its peer fit a path? 0 if it does not. Multihop
 * knows a session by both addresses, and a single hop by the device.
 */
static int hb_bfd_fit(const struct hb_path *path, const struct sk_buff *skb)
{
	int ifindex = path->route.to.ifindex;
	bool to_local = hb_rx_is_to(skb, &path->route.local);

	if (ifindex ? !hb_rx_came_over(skb, ifindex) :
		      netif_is_l3_master(skb->dev))
		return 0;
	if (!path->route.on_link && !to_local &&
	    !ipv6_addr_any(&path->route.local.v6))
		return 0;
	return 1 + to_local + 2 * !!ifindex;
}

struct hb_path *hb_bfd_find_sender(struct hb_net *hn, const struct sk_buff *skb,
				   u8 listener)
{
	const struct in6_addr from = hb_rx_sender(skb);
	struct hb_path *path, *best = NULL;
	struct rhlist_head *list, *pos;
	int fit, most = 0;

	list = rhltable_lookup(&hn->bfd->by_addr, &from, hb_bfd_addr_params);
	rhl_for_each_entry_rcu(path, pos, list, bfd.by_addr) {
		if (path->protocol->listener != listener)
			continue;
		/* A request may move the path, which costs one packet. */
		fit = data_race(hb_bfd_fit(path, skb));
		if (fit > most) {
			most = fit;
			best = path;
		}
	}
	return best;
}

static bool hb_bfd_is_on_link(const struct hb_path *path,
			      const struct sk_buff *skb)
{
	return path->protocol->listener == HB_LISTENER_BFD &&
	       path->route.to.ifindex == hb_rx_device(skb) &&
	       ipv6_addr_v4mapped(&path->bfd.addr) ==
	       (ip_hdr(skb)->version == 4);
}

/* RFC 5881, section 6: on such a link, the peer may send from any address. That
 * is rare, and only its first packet needs this search. So there is no table,
 * and one search in a jiffy.
 */
struct hb_path *hb_bfd_find_link(struct hb_net *hn, const struct sk_buff *skb)
{
	unsigned long now = jiffies;
	struct net_device *dev;
	struct hb_peer *peer;
	struct hb_path *path;
	unsigned long i;

	dev = dev_get_by_index_rcu(hn->net, hb_rx_device(skb));
	if (!dev || !(dev->flags & IFF_POINTOPOINT) ||
	    READ_ONCE(hn->bfd->searched) == now)
		return NULL;
	WRITE_ONCE(hn->bfd->searched, now);
	xa_for_each(&hn->index, i, peer) {
		list_for_each_entry_rcu(path, &peer->paths, list) {
			/* As in hb_bfd_find_sender() */
			if (data_race(hb_bfd_is_on_link(path, skb)))
				return path;
		}
	}
	return NULL;
}

bool hb_bfd_any_beside(const struct hb_path *path,
		       bool (*fn)(struct hb_path *other, const void *arg),
		       const void *arg)
{
	struct rhlist_head *list, *pos;
	struct hb_path *other;
	bool any = false;

	rcu_read_lock();
	list = rhltable_lookup(&path->hn->bfd->by_addr, &path->bfd.addr,
			       hb_bfd_addr_params);
	rhl_for_each_entry_rcu(other, pos, list, bfd.by_addr)
		any |= other != path && other->protocol == path->protocol &&
		       fn(other, arg);
	rcu_read_unlock();
	return any;
}
