// SPDX-License-Identifier: GPL-2.0
/* Would a change of the peers end a valid lease, here or at another member? The
 * fence would then hit a healthy leader.
 */
#include "group/lease.h"
#include "netlink/change.h"
#include "path/detect.h"
#include "path/pace.h"

/* A confirmation needs two intervals, and the third allows for a loss. */
#define HB_LEASE_INTERVALS	3

static struct hb_peer *hb_members_peer(const struct hb_group *group,
				       unsigned int member)
{
	return hb_peer_find(group->hn, group->member[member].id);
}

static bool hb_change_group_has(const struct hb_group *group,
				bool (*is)(const struct hb_peer *peer))
{
	const struct hb_peer *peer;
	unsigned int i;

	for (i = 0; i < group->q.terms.n; i++) {
		peer = hb_members_peer(group, i);
		if (peer && !(peer->next && peer->next->op == HB_CHANGE_DEL) &&
		    is(peer))
			return true;
	}
	return false;
}

bool hb_change_has_member(const struct hb_change *c,
			  bool (*is)(const struct hb_peer *peer))
{
	const struct hb_group *group;
	bool has = false;

	list_for_each_entry(group, &c->groups, list)
		has |= hb_change_group_has(group, is);
	list_for_each_entry(group, &c->hn->groups, list) {
		if (!c->has_groups ||
		    (c->group && strcmp(c->group, group->name)))
			has |= hb_change_group_has(group, is);
	}
	return has;
}

/* Both nodes use the longer one of their intervals. */
static bool hb_members_is_slow(const struct hb_group *group,
			       struct hb_peer *peer)
{
	u32 longest = hb_quorum_lease_us(&group->q) / 2;
	struct hb_path *path;
	bool slow = true;

	spin_lock_bh(&peer->lock);
	hb_for_each_path(path, peer)
		slow &= hb_detect_interval_us(path) > longest;
	spin_unlock_bh(&peer->lock);
	return slow;
}

u64 hb_members_slow(const struct hb_group *group)
{
	struct hb_peer *peer;
	unsigned int i;
	u64 slow = 0;

	for (i = 0; i < group->q.terms.n; i++) {
		peer = hb_members_peer(group, i);
		if (peer && hb_members_is_slow(group, peer))
			slow |= BIT_ULL(i);
	}
	return slow;
}

void hb_members_hasten(const struct hb_group *group)
{
	struct hb_peer *peer;
	struct hb_path *path;
	unsigned int i;

	for (i = 0; i < group->q.terms.n; i++) {
		peer = hb_members_peer(group, i);
		if (!peer)
			continue;
		spin_lock_bh(&peer->lock);
		hb_for_each_path(path, peer)
			hb_pace_hasten(path, ktime_get_ns());
		spin_unlock_bh(&peer->lock);
	}
}

/* Does a change delete all paths that work, and add none? */
static bool hb_change_cuts_paths(const struct hb_peer_next *next)
{
	const struct hb_path *path;
	bool cuts = next->npaths;
	unsigned int i;

	spin_lock_bh(&next->peer->lock);
	cuts &= hb_peer_is_heard(next->peer);
	for (i = 0; i < next->npaths; i++) {
		path = next->path[i].path;
		cuts &= !hb_change_is_new(path) && path->state != HB_STATE_UP;
	}
	spin_unlock_bh(&next->peer->lock);
	return cuts;
}

static bool hb_keys_have(const struct hb_keys *keys, const siphash_key_t *key)
{
	unsigned int slot;

	for (slot = 0; slot < HB_KEY_SLOTS; slot++) {
		if (keys->auth.set & BIT(slot) &&
		    !memcmp(&keys->auth.key[slot], key, sizeof(*key)))
			return true;
	}
	return false;
}

/* Each step of an orderly change keeps the key that has signed so far. */
static bool hb_change_cuts_keys(const struct hb_peer_next *next)
{
	const struct hb_peer *peer = next->peer;
	const struct hb_keys *old;

	if (next->op != HB_CHANGE_KEYS && next->op != HB_CHANGE_SET)
		return false;
	old = rcu_dereference_protected(peer->keys,
					lockdep_is_held(&peer->hn->lock));
	if (!old || !next->keys)
		return old || next->keys;
	return !hb_keys_have(next->keys, &old->auth.key[old->auth.send]);
}

static bool hb_change_loses(const struct hb_peer_next *next)
{
	return next->op == HB_CHANGE_DEL || hb_change_cuts_paths(next) ||
	       (next->peer->cfg.enabled && !next->cfg.enabled);
}

static bool hb_change_slows(const struct hb_peer_next *next,
			    const struct hb_group *group)
{
	u64 interval = next->cfg.policy.interval_us;

	return next->op != HB_CHANGE_NEW &&
	       interval > next->peer->cfg.policy.interval_us &&
	       interval * HB_LEASE_INTERVALS > hb_quorum_lease_us(&group->q);
}

/**
 * struct hb_harm - what a change does to the members of a group, one bit each
 * @lost: they get a goodbye, and no more heartbeats
 * @slowed: their interval becomes too long
 * @rekeyed: they lose the key that signs
 */
struct hb_harm {
	u64 lost;
	u64 slowed;
	u64 rekeyed;
};

static struct hb_harm hb_change_harm(const struct hb_group *group)
{
	struct hb_harm harm = {};
	struct hb_peer *peer;
	unsigned int i;

	for (i = 0; i < group->q.terms.n; i++) {
		peer = hb_members_peer(group, i);
		if (!peer || !peer->next)
			continue;
		harm.lost |= (u64)hb_change_loses(peer->next) << i;
		harm.slowed |= (u64)hb_change_slows(peer->next, group) << i;
		harm.rekeyed |= (u64)hb_change_cuts_keys(peer->next) << i;
	}
	return harm;
}

/* The others learn of a goodbye at once, but not of an interval or a key. So
 * these must not go wrong even if the lease would last with the other members.
 */
static int hb_change_check_group(struct hb_change *c, struct hb_group *group,
				 struct netlink_ext_ack *extack)
{
	struct hb_harm harm = hb_change_harm(group);
	u64 carriers = hb_lease_carriers(group);

	c->loses_member |= !!harm.lost;
	if (harm.slowed & carriers) {
		NL_SET_ERR_MSG(extack,
			       "an interval above a third of the lease time would get a healthy leader fenced: release the lease, or force the change");
		return -EBUSY;
	}
	if (harm.rekeyed & carriers) {
		NL_SET_ERR_MSG(extack,
			       "replacing the key in one step would get a healthy leader fenced: add the new key first, or force the change");
		return -EBUSY;
	}
	if (harm.lost &&
	    hb_lease_needs(group, harm.lost | hb_members_slow(group))) {
		NL_SET_ERR_MSG(extack,
			       "a lease needs this peer, so a healthy leader would be fenced: release the lease, or force the change");
		return -EBUSY;
	}
	return 0;
}

int hb_change_check_members(struct hb_change *c, struct netlink_ext_ack *extack)
{
	struct hb_group *group;
	int err;

	list_for_each_entry(group, &c->hn->groups, list) {
		if (hb_quorum_observes(&group->q))
			continue;
		err = hb_change_check_group(c, group, extack);
		if (err && !c->force)
			return err;
		if (err)
			NL_SET_ERR_MSG(extack,
				       "the change was forced, so a healthy leader may be fenced");
	}
	return 0;
}

/* The other members decide by this node's view whether the lease needs them. */
void hb_change_tell_members(struct hb_change *c)
{
	struct hb_group *group;

	list_for_each_entry(group, &c->hn->groups, list) {
		if (!hb_quorum_observes(&group->q))
			hb_members_hasten(group);
	}
}
