// SPDX-License-Identifier: GPL-2.0
/* Peers and their paths: memory, keys, and the table that holds the peers. */
#include <linux/hash.h>
#include <linux/rhashtable.h>
#include <linux/slab.h>
#include <linux/string.h>

#include "path/index.h"
#include "peer/peer.h"
#include "upcall.h"

/* The id is a hash already, so jhash() and memcmp() would only cost time. */
static u32 hb_peer_hash(const void *id, u32 len, u32 seed)
{
	return hash_64(*(const u64 *)id ^ seed, 32);
}

static int hb_peer_differs(struct rhashtable_compare_arg *arg, const void *obj)
{
	const struct hb_peer *peer = obj;

	return peer->id != *(const u64 *)arg->key;
}

static const struct rhashtable_params hb_peer_params = {
	.hashfn = hb_peer_hash,
	.obj_cmpfn = hb_peer_differs,
	.key_len = sizeof_field(struct hb_peer, id),
	.key_offset = offsetof(struct hb_peer, id),
	.head_offset = offsetof(struct hb_peer, node),
	.automatic_shrinking = true,
};

/* Not kmalloc(), which rounds up to a power of two */
static struct kmem_cache *hb_peer_cache;
static struct kmem_cache *hb_path_cache;
static struct kmem_cache *hb_bfd_path_cache;

int hb_peer_cache_init(void)
{
	hb_peer_cache = KMEM_CACHE(hb_peer, SLAB_ACCOUNT);
	hb_path_cache = KMEM_CACHE(hb_path, SLAB_ACCOUNT);
	hb_bfd_path_cache = kmem_cache_create("hb_bfd_path",
					      offsetofend(struct hb_path, bfd),
					      __alignof__(struct hb_path),
					      SLAB_ACCOUNT, NULL);
	if (hb_peer_cache && hb_path_cache && hb_bfd_path_cache)
		return 0;
	hb_peer_cache_exit();
	return -ENOMEM;
}

void hb_peer_cache_exit(void)
{
	kmem_cache_destroy(hb_bfd_path_cache);
	kmem_cache_destroy(hb_path_cache);
	kmem_cache_destroy(hb_peer_cache);
}

int hb_peer_table_init(struct hb_net *hn)
{
	spin_lock_init(&hn->path_index.lock);
	xa_init_flags(&hn->index, XA_FLAGS_ALLOC1 | XA_FLAGS_LOCK_BH);
	return rhashtable_init(&hn->peers, &hb_peer_params);
}

void hb_peer_table_free(struct hb_net *hn)
{
	rhashtable_destroy(&hn->peers);
	xa_destroy(&hn->index);
}

static struct kmem_cache *
hb_path_cache_of(const struct hb_protocol_ops *protocol)
{
	return protocol->id == HB_PROTOCOL_BFD ? hb_bfd_path_cache :
						 hb_path_cache;
}

struct hb_path *hb_path_new(struct hb_peer *peer,
			    const struct hb_protocol_ops *protocol,
			    const struct hb_addr *to,
			    const struct hb_local *local, u8 index)
{
	struct kmem_cache *cache = hb_path_cache_of(protocol);
	struct hb_path *path = kmem_cache_zalloc(cache, GFP_KERNEL);

	if (!path)
		return NULL;
	path->peer = peer;
	path->hn = peer->hn;
	path->protocol = protocol;
	path->policy = &peer->cfg.policy;
	path->peer_id = peer->id;
	path->index = index;
	path->roams = !to->family;
	hb_route_init(&path->route, to, local);
	if (!protocol->init(path))
		return path;
	kmem_cache_free(cache, path);
	return NULL;
}

static void hb_path_free_rcu(struct rcu_head *rcu)
{
	struct hb_path *path = container_of(rcu, struct hb_path, rcu);

	hb_route_drop(&path->route);
	kfree(path->clues);
	if (!hb_path_is_bfd(path))
		memzero_explicit(&path->session, sizeof(path->session));
	kmem_cache_free(hb_path_cache_of(path->protocol), path);
}

void hb_path_free(struct hb_path *path)
{
	hb_index_del(path);
	if (path->protocol->release)
		path->protocol->release(path);
	call_rcu(&path->rcu, hb_path_free_rcu);
}

struct hb_peer *hb_peer_new(struct hb_net *hn, const char *name, u8 protocol)
{
	struct hb_peer *peer = kmem_cache_zalloc(hb_peer_cache, GFP_KERNEL);

	if (!peer)
		return NULL;
	peer->hn = hn;
	peer->id = hb_auth_node_id(name);
	strscpy(peer->name, name, sizeof(peer->name));
	peer->name_len = strlen(peer->name);
	peer->protocol = protocol;
	peer->state = HB_STATE_ADMIN_DOWN;
	INIT_LIST_HEAD(&peer->paths);
	spin_lock_init(&peer->lock);
	return peer;
}

void hb_peer_cfg_drop(const struct hb_peer_cfg *gone,
		      const struct hb_peer_cfg *kept)
{
	if (gone->owner != kept->owner)
		kfree(gone->owner);
	if (gone->bfd.service != kept->bfd.service)
		kfree(gone->bfd.service);
	if (gone->bfd.keys != kept->bfd.keys)
		kfree_sensitive(gone->bfd.keys);
}

static void hb_peer_free_rcu(struct rcu_head *rcu)
{
	struct hb_peer *peer = container_of(rcu, struct hb_peer, rcu);

	hb_peer_cfg_drop(&peer->cfg, &(struct hb_peer_cfg) {});
	hb_upcall_peer_freed(peer);
	kfree_sensitive(rcu_dereference_protected(peer->keys, true));
	kmem_cache_free(hb_peer_cache, peer);
}

void hb_peer_free(struct hb_peer *peer)
{
	struct hb_path *path, *next;

	list_for_each_entry_safe(path, next, &peer->paths, list)
		hb_path_free(path);
	call_rcu(&peer->rcu, hb_peer_free_rcu);
}

int hb_peer_add(struct hb_peer *peer)
{
	struct hb_net *hn = peer->hn;
	int err;

	lockdep_assert_held(&hn->lock);
	err = rhashtable_lookup_insert_fast(&hn->peers, &peer->node,
					    hb_peer_params);
	if (err)
		return err;
	err = xa_alloc_cyclic_bh(&hn->index, &peer->index, peer, xa_limit_31b,
				 &hn->index_next, GFP_KERNEL_ACCOUNT);
	if (err < 0) {
		rhashtable_remove_fast(&hn->peers, &peer->node, hb_peer_params);
		return err;
	}
	WRITE_ONCE(hn->npeers, hn->npeers + 1);
	hn->generation++;
	return 0;
}

void hb_peer_del(struct hb_peer *peer)
{
	struct hb_net *hn = peer->hn;

	lockdep_assert_held(&hn->lock);
	rhashtable_remove_fast(&hn->peers, &peer->node, hb_peer_params);
	xa_erase_bh(&hn->index, peer->index);
	WRITE_ONCE(hn->npeers, hn->npeers - 1);
	hn->generation++;
}

struct hb_peer *hb_peer_find(struct hb_net *hn, u64 id)
{
	return rhashtable_lookup_fast(&hn->peers, &id, hb_peer_params);
}

static void hb_keys_free_rcu(struct rcu_head *rcu)
{
	kfree_sensitive(container_of(rcu, struct hb_keys, rcu));
}

void hb_peer_set_keys(struct hb_peer *peer, struct hb_keys *keys)
{
	struct hb_keys *old;

	old = rcu_replace_pointer(peer->keys, keys,
				  lockdep_is_held(&peer->hn->lock));
	if (old)
		call_rcu(&old->rcu, hb_keys_free_rcu);
}
