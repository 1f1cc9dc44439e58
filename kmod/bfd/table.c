// SPDX-License-Identifier: GPL-2.0
/* The BFD sessions of a namespace, by discriminator and by address. */
#include <linux/idr.h>
#include <linux/jhash.h>
#include <linux/random.h>
#include <linux/rhashtable.h>
#include <linux/slab.h>

#include "bfd/table.h"
#include "bfd/tunnel.h"
#include "peer/origin.h"

/* The source ports of RFC 5881, section 4. More sessions share them. */
#define HB_BFD_SPORT_MIN	49152
#define HB_BFD_SPORTS		16384
/* A packet is compared with so many sessions with its sender. If there are
 * more, as with fe80::1 on each VLAN, it is looked up by its whole way.
 */
#define HB_BFD_COMPARED		8

/**
 * struct hb_bfd_tables - written under the namespace's lock, read under RCU
 * @by_id: the paths by our discriminator
 * @by_addr: the paths by the address of their peer
 * @by_way: the paths by &hb_bfd_path.way; also written under a peer's lock
 * @by_link: one path for each family and point-to-point device; likewise
 * @seed: seed of the hashes of ways; constant
 * @numbers: &hb_bfd_path.number of all paths
 * @users: number of paths, by enum hb_listener_id
 */
struct hb_bfd_tables {
	struct rhashtable by_id;
	struct rhltable by_addr;
	struct rhltable by_way;
	struct xarray by_link;
	u32 seed;
	struct ida numbers;
	unsigned int users[HB_LISTENERS];
};

/* Our discriminators are random already, and so are the hashes of ways. */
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

static const struct rhashtable_params hb_bfd_way_params = {
	.hashfn = hb_bfd_hash_id,
	.key_len = sizeof(u32),
	.key_offset = offsetof(struct hb_path, bfd.way),
	.head_offset = offsetof(struct hb_path, bfd.by_way),
	.automatic_shrinking = true,
};

/* Never 0 */
static u32 hb_bfd_hash_way(const struct hb_bfd_tables *t,
			   const struct in6_addr *peer,
			   const struct in6_addr *local, int ifindex)
{
	u32 hash = jhash(peer, sizeof(*peer), jhash_1word(ifindex, t->seed));

	return jhash(local, sizeof(*local), hash) ?: 1;
}

static unsigned long hb_bfd_link_index(int ifindex, bool ip4)
{
	return 2UL * ifindex + ip4;
}

static int hb_bfd_tables_new(struct hb_net *hn)
{
	struct hb_bfd_tables *t = kzalloc(sizeof(*t), GFP_KERNEL_ACCOUNT);

	if (!t)
		return -ENOMEM;
	if (rhashtable_init(&t->by_id, &hb_bfd_id_params))
		goto err_free;
	if (rhltable_init(&t->by_addr, &hb_bfd_addr_params))
		goto err_ids;
	if (rhltable_init(&t->by_way, &hb_bfd_way_params))
		goto err_addrs;
	xa_init_flags(&t->by_link, XA_FLAGS_LOCK_BH);
	t->seed = get_random_u32();
	ida_init(&t->numbers);
	/* ORDER: softirq reads this only after a port was opened. */
	hn->bfd = t;
	return 0;

err_addrs:
	rhltable_destroy(&t->by_addr);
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
	xa_destroy(&hn->bfd->by_link);
	rhltable_destroy(&hn->bfd->by_way);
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

/* A reader may follow the path into another chain, which costs one packet. */
static void hb_bfd_table_set_way(struct hb_path *path, u32 way)
{
	struct rhltable *by_way = &path->hn->bfd->by_way;
	struct hb_bfd_path *bfd = &path->bfd;

	if (bfd->way == way)
		return;
	if (bfd->way)
		rhltable_remove(by_way, &bfd->by_way, hb_bfd_way_params);
	WRITE_ONCE(bfd->way, way);
	if (way && rhltable_insert(by_way, &bfd->by_way, hb_bfd_way_params))
		WRITE_ONCE(bfd->way, 0);
}

static void hb_bfd_table_set_link(struct hb_path *path, int link)
{
	struct xarray *by_link = &path->hn->bfd->by_link;
	bool ip4 = ipv6_addr_v4mapped(&path->bfd.addr);
	struct hb_bfd_path *bfd = &path->bfd;

	if (bfd->link == link)
		return;
	if (bfd->link)
		xa_erase_bh(by_link, hb_bfd_link_index(bfd->link, ip4));
	bfd->link = link;
	if (link && xa_insert_bh(by_link, hb_bfd_link_index(link, ip4), path,
				 GFP_NOWAIT | __GFP_NOWARN))
		bfd->link = 0;
}

void hb_bfd_table_follow(struct hb_path *path)
{
	const struct hb_route *route = &path->route;
	int ifindex = route->to.ifindex;

	hb_bfd_table_set_way(path, hb_bfd_hash_way(path->hn->bfd,
						   &path->bfd.addr,
						   &route->local.v6, ifindex));
	if (!route->on_link || !hb_tunnel_is(path->hn->net, ifindex))
		ifindex = 0;
	hb_bfd_table_set_link(path, ifindex);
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
	hb_bfd_table_follow(path);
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
	hb_bfd_table_set_link(path, 0);
	hb_bfd_table_set_way(path, 0);
	rhltable_remove(&t->by_addr, &path->bfd.by_addr, hb_bfd_addr_params);
	rhashtable_remove_fast(&t->by_id, &path->bfd.by_id, hb_bfd_id_params);
	ida_free(&t->numbers, path->bfd.number);
}

bool hb_bfd_table_uses(const struct hb_net *hn, enum hb_listener_id listener)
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

/**
 * struct hb_bfd_search - for the session of a packet
 * @skb: the packet
 * @from: its sender
 * @listener: the listener of the port that it came to
 * @best: the first path that fits best so far, or NULL
 * @fit: how well
 */
struct hb_bfd_search {
	const struct sk_buff *skb;
	struct in6_addr from;
	enum hb_listener_id listener;
	struct hb_path *best;
	int fit;
};

static void hb_bfd_offer(struct hb_bfd_search *s, struct hb_path *path)
{
	int fit;

	if (path->protocol->listener != s->listener ||
	    !ipv6_addr_equal(&path->bfd.addr, &s->from))
		return;
	/* A request may move the path, which costs one packet. */
	fit = data_race(hb_bfd_fit(path, s->skb));
	if (fit > s->fit) {
		s->fit = fit;
		s->best = path;
	}
}

/* Offers the paths that have this local address, and a device that fits. */
static void hb_bfd_offer_ways(struct hb_bfd_tables *t, struct hb_bfd_search *s,
			      const struct in6_addr *local)
{
	const int devices[] = { hb_rx_device(s->skb), s->skb->dev->ifindex, 0 };
	struct rhlist_head *list, *pos;
	struct hb_path *path;
	unsigned int i;
	u32 way;

	for (i = 0; i < ARRAY_SIZE(devices); i++) {
		way = hb_bfd_hash_way(t, &s->from, local, devices[i]);
		list = rhltable_lookup(&t->by_way, &way, hb_bfd_way_params);
		rhl_for_each_entry_rcu(path, pos, list, bfd.by_way)
			hb_bfd_offer(s, path);
	}
}

struct hb_path *hb_bfd_find_sender(struct hb_net *hn, const struct sk_buff *skb,
				   enum hb_listener_id listener)
{
	struct hb_bfd_search s = { skb, hb_rx_sender(skb), listener };
	const struct in6_addr to = hb_rx_receiver(skb);
	unsigned int left = HB_BFD_COMPARED;
	struct rhlist_head *list, *pos;
	struct hb_path *path;

	list = rhltable_lookup(&hn->bfd->by_addr, &s.from, hb_bfd_addr_params);
	rhl_for_each_entry_rcu(path, pos, list, bfd.by_addr) {
		if (!left--) {
			hb_bfd_offer_ways(hn->bfd, &s, &to);
			hb_bfd_offer_ways(hn->bfd, &s, &in6addr_any);
			break;
		}
		hb_bfd_offer(&s, path);
	}
	return s.best;
}

/* RFC 5881, section 6: on such a link, the peer may send from any address. */
struct hb_path *hb_bfd_find_link(struct hb_net *hn, const struct sk_buff *skb)
{
	return xa_load(&hn->bfd->by_link,
		       hb_bfd_link_index(hb_rx_device(skb),
					 ip_hdr(skb)->version == 4));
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
