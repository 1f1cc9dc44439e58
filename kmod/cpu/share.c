// SPDX-License-Identifier: GPL-2.0
/* A share of each CPU for the timers of a namespace. */
#include <linux/mutex.h>
#include <net/net_namespace.h>

#include "cpu/share.h"

/* Protects hb_share_users */
static DEFINE_MUTEX(hb_shares_lock);
/* Number of network namespaces with each share */
static unsigned int hb_share_users[HB_SHARES];

/* If all shares are taken, several namespaces have one. The first share stays
 * with the initial namespace alone.
 */
static u8 hb_share_find(const struct net *net)
{
	u8 id, best = 1;

	if (net_eq(net, &init_net))
		return 0;
	for (id = best; id < HB_SHARES; id++) {
		if (hb_share_users[id] < hb_share_users[best])
			best = id;
	}
	return best;
}

u8 hb_share_get(struct net *net)
{
	u8 id;

	mutex_lock(&hb_shares_lock);
	id = hb_share_find(net);
	hb_share_users[id]++;
	mutex_unlock(&hb_shares_lock);
	return id;
}

void hb_share_put(u8 id)
{
	mutex_lock(&hb_shares_lock);
	hb_share_users[id]--;
	mutex_unlock(&hb_shares_lock);
}
