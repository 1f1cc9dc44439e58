// SPDX-License-Identifier: GPL-2.0
/* Which paths does a device or an address concern? A trunk that goes down takes
 * all its VLANs along, under RTNL. So an event must not visit the other paths.
 *
 * Each tree is sorted by key, and then by the place of the path in memory. So a
 * walk can go on after any change, and holds no lock during a visit.
 */
#include <linux/jhash.h>
#include <linux/netdevice.h>
#include <linux/rbtree.h>
#include <net/ipv6.h>

#include "path/index.h"
#include "path/path.h"

/* The key of the empty name, and how many such paths one event may visit */
#define HB_INDEX_UNNAMED	1
#define HB_INDEX_UNNAMED_MAX	64

static struct hb_path *hb_index_path(struct rb_node *node, enum hb_index_id id)
{
	return container_of(node - id, struct hb_path, route.entry.node[0]);
}

static bool hb_index_is_after(const struct hb_path *path, enum hb_index_id id,
			      u32 key, unsigned long place)
{
	u32 own = path->route.entry.key[id];

	return own != key ? own > key : (unsigned long)path > place;
}

static void hb_index_insert(struct rb_root *root, struct hb_path *path,
			    enum hb_index_id id)
{
	struct hb_index_entry *entry = &path->route.entry;
	struct rb_node **link = &root->rb_node, *parent = NULL;

	while (*link) {
		parent = *link;
		if (hb_index_is_after(hb_index_path(parent, id), id,
				      entry->key[id], (unsigned long)path))
			link = &parent->rb_left;
		else
			link = &parent->rb_right;
	}
	rb_link_node(&entry->node[id], parent, link);
	rb_insert_color(&entry->node[id], root);
}

static void hb_index_move(struct hb_route *route, enum hb_index_id id, u32 key)
{
	struct hb_path *path = container_of(route, struct hb_path, route);
	struct hb_path_index *index = &path->hn->path_index;
	struct hb_index_entry *entry = &route->entry;

	lockdep_assert_held(&route->lock);
	if (!entry->listed)
		key = 0;
	if (key == entry->key[id])
		return;
	spin_lock(&index->lock);
	if (entry->key[id])
		rb_erase(&entry->node[id], &index->root[id]);
	entry->key[id] = key;
	if (key)
		hb_index_insert(&index->root[id], path, id);
	spin_unlock(&index->lock);
}

static u32 hb_index_name_key(const char *name)
{
	if (!*name)
		return HB_INDEX_UNNAMED;
	return max_t(u32, jhash(name, strlen(name), 0), HB_INDEX_UNNAMED + 1);
}

/* The VLANs of a trunk all have the same link-local address. */
static u32 hb_index_source_key(u16 family, const struct in6_addr *addr,
			       int ifindex)
{
	if (family == AF_INET)
		return (__force u32)addr->s6_addr32[0];
	if (!(ipv6_addr_type(addr) & IPV6_ADDR_LINKLOCAL))
		ifindex = 0;
	return __ipv6_addr_jhash(addr, ifindex) ?: 1;
}

void hb_index_update(struct hb_route *route)
{
	hb_index_move(route, HB_INDEX_NAME,
		      hb_index_name_key(route->local.dev));
	hb_index_move(route, HB_INDEX_DEVICE,
		      route->entry.pinned ?: route->device);
	hb_index_move(route, HB_INDEX_SOURCE,
		      hb_index_source_key(route->to.family, &route->saddr6,
					  route->device));
}

static void hb_index_list(struct hb_route *route, bool listed)
{
	spin_lock_bh(&route->lock);
	route->entry.listed = listed;
	hb_index_update(route);
	spin_unlock_bh(&route->lock);
}

void hb_index_add(struct hb_path *path)
{
	hb_index_list(&path->route, true);
}

void hb_index_del(struct hb_path *path)
{
	hb_index_list(&path->route, false);
}

bool hb_index_pin(struct hb_path *path, const struct net_device *dev)
{
	struct hb_route *route = &path->route;
	bool done;

	spin_lock(&route->lock);
	done = !dev || !route->entry.pinned;
	if (done) {
		route->entry.pinned = dev ? dev->ifindex : 0;
		hb_index_update(route);
	}
	spin_unlock(&route->lock);
	return done;
}

/* The first path with this key behind a place in memory, or NULL. Under RCU. */
static struct hb_path *hb_index_next(struct hb_path_index *index,
				     enum hb_index_id id, u32 key,
				     unsigned long place)
{
	struct hb_path *path, *next = NULL;
	struct rb_node *node;

	spin_lock(&index->lock);
	for (node = index->root[id].rb_node; node; ) {
		path = hb_index_path(node, id);
		if (hb_index_is_after(path, id, key, place)) {
			next = path;
			node = node->rb_left;
		} else {
			node = node->rb_right;
		}
	}
	if (next && next->route.entry.key[id] != key)
		next = NULL;
	spin_unlock(&index->lock);
	return next;
}

static void hb_index_walk(enum hb_index_id id, u32 key, unsigned int most,
			  hb_index_fn *fn, struct net_device *dev,
			  const void *what)
{
	struct hb_path_index *index = &hb_net_of(dev_net(dev))->path_index;
	unsigned long place = 0;
	struct hb_path *path;

	do {
		rcu_read_lock();
		local_bh_disable();
		path = hb_index_next(index, id, key, place);
		if (path)
			fn(path, dev, what);
		place = (unsigned long)path;
		local_bh_enable();
		rcu_read_unlock();
		if (id != HB_INDEX_SOURCE)
			cond_resched();
	} while (place && --most);
}

void hb_index_by_device(const struct net_device *used, hb_index_fn *fn,
			struct net_device *dev, const void *what)
{
	if (net_eq(dev_net(used), dev_net(dev)))
		hb_index_walk(HB_INDEX_DEVICE, used->ifindex, UINT_MAX, fn, dev,
			      what);
}

void hb_index_by_name(hb_index_fn *fn, struct net_device *dev, const void *what)
{
	hb_index_walk(HB_INDEX_NAME, hb_index_name_key(dev->name), UINT_MAX, fn,
		      dev, what);
}

void hb_index_some_unnamed(hb_index_fn *fn, struct net_device *dev)
{
	hb_index_walk(HB_INDEX_NAME, HB_INDEX_UNNAMED, HB_INDEX_UNNAMED_MAX, fn,
		      dev, NULL);
}

void hb_index_by_source(const struct hb_addr *addr, hb_index_fn *fn,
			struct net_device *dev, const void *what)
{
	hb_index_walk(HB_INDEX_SOURCE,
		      hb_index_source_key(addr->family, &addr->v6,
					  dev->ifindex),
		      UINT_MAX, fn, dev, what);
}
