// SPDX-License-Identifier: GPL-2.0
/* A share of each CPU for the timers of a namespace. */
#include <linux/mutex.h>
#include <linux/user_namespace.h>
#include <net/net_namespace.h>

#include "cpu/share.h"

/* A longer time counts as a pause of the machine, but only once in a while. */
#define HB_SHARE_COST_MAX_NS	(10 * NSEC_PER_MSEC)
#define HB_SHARE_EXCUSE_NS	(10LL * NSEC_PER_SEC)

/**
 * struct hb_share_owner - who has a share
 * @ns: the namespace, or NULL for all namespaces of @uid; only compared
 * @uid: the user
 * @users: number of network namespaces with this share
 */
struct hb_share_owner {
	const void *ns;
	kuid_t uid;
	unsigned int users;
};

/* Protects the owners */
static DEFINE_MUTEX(hb_shares_lock);
static struct hb_share_owner hb_share_owners[HB_SHARES];

/* Each container that root has made counts by itself. */
static struct hb_share_owner hb_share_owner_of(const struct net *net)
{
	const struct user_namespace *ns = net->user_ns;

	if (ns == &init_user_ns)
		return (struct hb_share_owner) { .ns = net };
	while (ns->parent != &init_user_ns)
		ns = ns->parent;
	return (struct hb_share_owner) {
		.ns = uid_eq(ns->owner, GLOBAL_ROOT_UID) ? ns : NULL,
		.uid = ns->owner,
	};
}

/* If all shares are taken, several owners have one. The first share stays with
 * the initial namespace alone.
 */
static u8 hb_share_find(const struct net *net, const struct hb_share_owner *who)
{
	bool trusted = net->user_ns == &init_user_ns;
	u8 id = trusted ? 1 : HB_SHARES_TRUSTED, best = id;
	const struct hb_share_owner *owner;

	if (net_eq(net, &init_net))
		return 0;
	for (; id < (trusted ? HB_SHARES_TRUSTED : HB_SHARES); id++) {
		owner = &hb_share_owners[id];
		if (owner->users && owner->ns == who->ns &&
		    uid_eq(owner->uid, who->uid))
			return id;
		if (owner->users < hb_share_owners[best].users)
			best = id;
	}
	return best;
}

u8 hb_share_get(struct net *net)
{
	struct hb_share_owner who = hb_share_owner_of(net);
	u8 id;

	mutex_lock(&hb_shares_lock);
	id = hb_share_find(net, &who);
	if (!hb_share_owners[id].users)
		hb_share_owners[id] = who;
	hb_share_owners[id].users++;
	mutex_unlock(&hb_shares_lock);
	return id;
}

void hb_share_put(u8 id)
{
	mutex_lock(&hb_shares_lock);
	hb_share_owners[id].users--;
	mutex_unlock(&hb_shares_lock);
}

bool hb_share_settle(struct hb_share *share, ktime_t now)
{
	s64 cost = max_t(s64, now - share->ran, 0);

	if (!share->unsettled)
		return false;
	share->unsettled = false;
	if (cost > HB_SHARE_COST_MAX_NS && now >= share->excused) {
		cost = HB_SHARE_COST_MAX_NS;
		share->excused = now + HB_SHARE_EXCUSE_NS;
	}
	share->used += cost;
	share->ran = now;
	if (share->used < HB_SHARE_SLICE_NS)
		return false;
	share->resume = now + 2 * share->used;
	return true;
}
