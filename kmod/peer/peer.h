/* SPDX-License-Identifier: GPL-2.0 */
/* The remote node: who it is, how it is authenticated, and what state it is in.
 * Its paths say how to reach it.
 */
#ifndef _HB_PEER_H
#define _HB_PEER_H

#include <linux/rcupdate.h>
#include <linux/rhashtable-types.h>
#include <linux/spinlock.h>

#include "path/detect.h"
#include "rules/damping.h"
#include "rules/qos.h"
#include "wire/auth.h"

struct hb_peer_services;

/**
 * struct hb_keys - what authenticates a peer; never changes, is replaced
 * @auth: the keys
 * @rcu: frees them
 */
struct hb_keys {
	struct hb_keyring auth;
	struct rcu_head rcu;
};

/**
 * struct hb_bfd_cfg - what the operator decides about a BFD peer only
 * @keys: what authenticates the peer, or NULL
 * @service: name of the service for which the sessions stand, or NULL
 * @rx_interval_us: as it was given; 0 follows the interval
 * @min_ttl: as it was given; 0 follows @multihop
 * @multihop: routers are in between
 * @passive: this node sends nothing until it hears the peer
 * @independent: the bit C
 * @withdraw: the sessions stay down, as for a service that has failed
 */
struct hb_bfd_cfg {
	const struct hb_bfd_keyring *keys;
	const char *service;
	u32 rx_interval_us;
	u8 min_ttl;
	bool multihop:1;
	bool passive:1;
	bool independent:1;
	bool withdraw:1;
};

/**
 * struct hb_peer_cfg - what the operator decides
 * @policy: about heartbeats
 * @enabled: false is admin-down
 * @auth: enum hb_auth; HB_AUTH_NONE for a BFD peer, which has @bfd.keys
 * @hold_up_us: time to be heard after a death, at most HB_HOLD_UP_MAX_US
 * @return_within_us: time to return from a reboot; 0 allows any time
 * @device_return_us: the same after its last path has said goodbye
 * @owner: name of the program that manages the peer, or NULL
 * @bfd: all 0 unless the peer speaks BFD
 *
 * What the pointers lead to never changes. Copies of the structure share it,
 * see hb_peer_cfg_drop().
 */
struct hb_peer_cfg {
	struct hb_policy policy;
	bool enabled;
	u8 auth;
	u32 hold_up_us;
	u64 return_within_us;
	u64 device_return_us;
	const char *owner;
	struct hb_bfd_cfg bfd;
};

/**
 * struct hb_peer - a node that this node watches
 * @node: in the table of the namespace
 * @hn: the namespace; outlives the peer
 * @rcu: frees the peer
 * @id: identity on the wire
 * @name: name
 * @name_len: length of @name
 * @protocol: enum hb_protocol; constant
 * @npaths: number of @paths; under the namespace's lock
 * @index: number in the namespace's index
 * @keys: what authenticates the peer, NULL for auth none; RCU, replaced under
 *	the namespace's lock
 * @next: what a request will change; under the namespace's lock
 * @paths: ways to reach the peer, by number; written under the namespace's lock
 *	and @lock, read under one of them or under RCU
 * @lock: protects all that follows, and all paths but their routes. Taken in
 *	softirq. Timers are armed and events are written to the ring under
 *	@lock. Nothing is sent, cancelled or multicast under @lock.
 * @dead: removed; nothing may be armed any more
 * @returned: the mistake of the last death was counted
 * @strict_verdict: its last timeout made no allowance for stalls
 * @awaits_group: a request is replacing its group, so it stays a member
 * @serves: the service of @cfg.bfd was up when its state was last known, and
 *	no session has been due to begin since
 * @state: enum hb_state
 * @reason: enum hb_reason of the last change
 * @cfg: what the operator decides
 * @since_ns: when @state changed last
 * @absent_ns: when the peer was reported down because it stays in @state, or 0.
 *	Only users see this, so that it causes no vote.
 * @incarnation: of the peer, as heard last
 * @former: incarnation before that one, or 0
 * @services: services of the peer, or NULL if it told none
 * @known: what the peer knows about the services of this node
 * @ups: times the peer came up
 * @downs: times the peer was declared down
 * @maintenance_ns: until when the operator excuses a silence, or 0
 * @remote_maintenance_ns: until when the peer itself does so, or 0
 * @absence_timer: ends an announced absence
 * @damping: how long to hold the peer down after a death
 * @qos: how well the detector did
 */
struct hb_peer {
	struct rhash_head node;
	struct hb_net *hn;
	struct rcu_head rcu;
	u64 id;
	char name[HB_NAME_MAX + 1];
	u8 name_len;
	u8 protocol;
	u8 npaths;
	u32 index;
	struct hb_keys __rcu *keys;
	struct hb_peer_next *next;
	struct list_head paths;

	spinlock_t lock;	/* protects all that follows, and the paths */
	bool dead;
	bool returned;
	bool strict_verdict;
	bool awaits_group;
	bool serves;
	u8 state;
	u8 reason;
	struct hb_peer_cfg cfg;
	u64 since_ns;
	u64 absent_ns;
	u64 incarnation;
	u64 former;
	struct hb_peer_services *services;
	struct hb_known known;
	u32 ups;
	u32 downs;
	u64 maintenance_ns;
	u64 remote_maintenance_ns;
	struct hb_timer absence_timer;
	struct hb_damping damping;
	struct hb_qos qos;
};

#define hb_for_each_path(_path, _peer) \
	list_for_each_entry(_path, &(_peer)->paths, list)

static inline bool hb_peer_is_bfd(const struct hb_peer *peer)
{
	return peer->protocol == HB_PROTOCOL_BFD;
}

/* The state that users see; under its lock */
static inline u8 hb_peer_shown_state(const struct hb_peer *peer)
{
	return peer->absent_ns ? HB_STATE_DOWN : peer->state;
}

/* As of the last look at its service; under its lock */
static inline bool hb_peer_is_withdrawn(const struct hb_peer *peer)
{
	return peer->cfg.bfd.withdraw || !peer->serves;
}

/**
 * hb_peer_is_heard() - does the silence of any path still count?
 * @peer: its lock is held
 *
 * Return: true if a path has not failed yet. When the last path fails, the peer
 * is dead.
 */
static inline bool hb_peer_is_heard(const struct hb_peer *peer)
{
	const struct hb_path *path;

	hb_for_each_path(path, peer) {
		if (path->watched)
			return true;
	}
	return false;
}

/**
 * hb_peer_last() - the path that was heard last
 * @peer: its lock is held
 *
 * Return: the path, or the first path if no path was ever heard.
 */
static inline struct hb_path *hb_peer_last(const struct hb_peer *peer)
{
	struct hb_path *path, *last;

	last = list_first_entry(&peer->paths, struct hb_path, list);
	hb_for_each_path(path, peer) {
		if (path->rx_ns > last->rx_ns)
			last = path;
	}
	return last;
}

/**
 * hb_peer_detect_ns() - the silence on all paths after which the peer is dead
 * @peer: its lock is held
 *
 * Return: the longest detection time of its paths in ns, with the extra time of
 * those that a verdict waits for, but without what stalls add.
 */
static inline u64 hb_peer_detect_ns(const struct hb_peer *peer)
{
	const struct hb_path *path;
	u64 detect, longest = 0;

	hb_for_each_path(path, peer) {
		detect = hb_detect_ns(path);
		if (path->watched)
			detect += hb_detect_queue_ns(path, detect);
		longest = max(longest, detect);
	}
	return longest;
}

/**
 * hb_peer_wait_ns() - as hb_peer_detect_ns(), but with what recent stalls add
 * @peer: its lock is held
 *
 * Return: ns.
 */
static inline u64 hb_peer_wait_ns(const struct hb_peer *peer)
{
	u64 longest = hb_peer_detect_ns(peer);
	const struct hb_path *path;

	hb_for_each_path(path, peer) {
		if (path->watched && peer->state == HB_STATE_UP)
			longest = max(longest, hb_detect_allowed_ns(path));
	}
	return longest;
}

/**
 * hb_peer_fell_silent() - was the peer declared down because of its silence?
 * @peer: its lock is held
 *
 * Return: true if so, whatever the cause may be.
 */
static inline bool hb_peer_fell_silent(const struct hb_peer *peer)
{
	return peer->state == HB_STATE_DOWN &&
	       (peer->reason == HB_REASON_TIMEOUT ||
		peer->reason == HB_REASON_REMOTE_DEFECT);
}

/**
 * hb_peer_cache_init() - make what peers and paths are allocated from
 *
 * Context: process, before there are namespaces.
 * Return: 0 or -ENOMEM.
 */
int hb_peer_cache_init(void);

/**
 * hb_peer_cache_exit() - free it
 *
 * Context: process, when the last peer has been freed.
 */
void hb_peer_cache_exit(void);

/**
 * hb_peer_table_init() - make the table of a namespace
 * @hn: the namespace
 *
 * Context: process.
 * Return: 0 or -ENOMEM.
 */
int hb_peer_table_init(struct hb_net *hn);

/**
 * hb_peer_table_free() - free the table of a namespace, which is empty
 * @hn: the namespace
 *
 * Context: process.
 */
void hb_peer_table_free(struct hb_net *hn);

/**
 * hb_peer_new() - allocate a peer without paths, which is in no table yet
 * @hn: its namespace
 * @name: its name
 * @protocol: enum hb_protocol
 *
 * Context: process.
 * Return: the peer, to be freed by hb_peer_free(), or NULL without memory.
 */
struct hb_peer *hb_peer_new(struct hb_net *hn, const char *name, u8 protocol);

/**
 * hb_peer_cfg_drop() - free what only one of two settings points to
 * @gone: the settings that are no longer used
 * @kept: those that stay
 *
 * Context: any.
 */
void hb_peer_cfg_drop(const struct hb_peer_cfg *gone,
		      const struct hb_peer_cfg *kept);

/**
 * hb_peer_free() - free a peer and its paths after a grace period
 * @peer: in no table, its timers stopped
 *
 * Context: under the namespace's lock. main.c waits for the grace periods
 * before the module goes.
 */
void hb_peer_free(struct hb_peer *peer);

/**
 * hb_peer_add() - put a peer into the table of its namespace
 * @peer: the peer, admin-down
 *
 * Context: process, under the namespace's lock.
 * Return: 0, -EEXIST or -ENOMEM.
 */
int hb_peer_add(struct hb_peer *peer);

/**
 * hb_peer_del() - take a peer out of the table of its namespace
 * @peer: softirq may use it until a grace period has passed
 *
 * Context: process, under the namespace's lock.
 */
void hb_peer_del(struct hb_peer *peer);

/**
 * hb_peer_find() - look up a peer
 * @hn: the namespace
 * @id: identity on the wire
 *
 * Context: any, under RCU or under the namespace's lock, which is how long the
 * peer may be used.
 * Return: the peer or NULL.
 */
struct hb_peer *hb_peer_find(struct hb_net *hn, u64 id);

/**
 * hb_peer_set_keys() - authenticate a peer with other keys from now on
 * @peer: the peer
 * @keys: allocated by the caller and owned by the peer from now on, or NULL
 *
 * Context: process, under the namespace's lock.
 */
void hb_peer_set_keys(struct hb_peer *peer, struct hb_keys *keys);

/**
 * hb_path_new() - allocate a path that does not belong to its peer yet
 * @peer: the peer
 * @protocol: what the path speaks
 * @to: where the path leads; all zeros for a path that roams
 * @local: where it begins
 * @index: number of the path
 *
 * Context: process, under the namespace's lock.
 * Return: the path, to be freed by hb_path_free(), or NULL without memory.
 */
struct hb_path *hb_path_new(struct hb_peer *peer,
			    const struct hb_protocol_ops *protocol,
			    const struct hb_addr *to,
			    const struct hb_local *local, u8 index);

/**
 * hb_path_free() - free a path after a grace period
 * @path: in no list, its timers stopped
 *
 * Context: under the namespace's lock.
 */
void hb_path_free(struct hb_path *path);

#endif /* _HB_PEER_H */
