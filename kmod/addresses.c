// SPDX-License-Identifier: GPL-2.0
/* What the machine tells us about its addresses. ifdown removes them before it
 * sets the device down, and the routes go with them. So this is the last moment
 * at which a path can say goodbye.
 */
#include <linux/inetdevice.h>
#include <net/addrconf.h>

#include "addresses.h"
#include "peer/engine.h"

static void hb_addresses_gone(struct net_device *dev,
			      const struct hb_addr *gone, bool last)
{
	struct hb_net *hn = hb_net_of(dev_net(dev));
	struct hb_peer *peer;
	struct hb_path *path;
	unsigned long i;

	rcu_read_lock();
	xa_for_each(&hn->index, i, peer) {
		list_for_each_entry_rcu(path, &peer->paths, list) {
			local_bh_disable();
			if (hb_route_part(&path->route, gone, last)) {
				hb_engine_lose_address(path);
				hb_route_doubt(&path->route);
			}
			local_bh_enable();
		}
	}
	rcu_read_unlock();
}

/* An address that moves to a bridge is often added there first. The table of
 * local routes would still have the one that goes.
 */
static bool hb_addresses_has4(struct net *net, __be32 addr)
{
	const struct in_ifaddr *ifa;
	struct net_device *dev;
	struct in_device *in;
	bool has = false;

	rcu_read_lock();
	for_each_netdev_rcu(net, dev) {
		in = __in_dev_get_rcu(dev);
		if (!in)
			continue;
		in_dev_for_each_ifa_rcu(ifa, in)
			has |= ifa->ifa_local == addr;
	}
	rcu_read_unlock();
	return has;
}

static int hb_addresses_tell4(struct notifier_block *nb, unsigned long event,
			      void *info)
{
	const struct in_ifaddr *ifa = info;
	struct net_device *dev = ifa->ifa_dev->dev;
	struct hb_addr gone = { .family = AF_INET };

	gone.v4 = ifa->ifa_local;
	if (event == NETDEV_DOWN &&
	    !xa_empty(&hb_net_of(dev_net(dev))->index) &&
	    !hb_addresses_has4(dev_net(dev), gone.v4))
		hb_addresses_gone(dev, &gone,
				  !rcu_access_pointer(ifa->ifa_dev->ifa_list));
	return NOTIFY_DONE;
}

static bool hb_addresses_is_last6(const struct inet6_ifaddr *ifa)
{
	const struct inet6_ifaddr *other;
	bool last = true;

	read_lock_bh(&ifa->idev->lock);
	list_for_each_entry(other, &ifa->idev->addr_list, if_list)
		last &= other == ifa || other->scope != ifa->scope;
	read_unlock_bh(&ifa->idev->lock);
	return last;
}

static int hb_addresses_tell6(struct notifier_block *nb, unsigned long event,
			      void *info)
{
	const struct inet6_ifaddr *ifa = info;
	struct hb_addr gone = { .family = AF_INET6, .v6 = ifa->addr };
	struct net_device *dev = ifa->idev->dev;

	if (IS_ENABLED(CONFIG_IPV6) && event == NETDEV_DOWN &&
	    !ipv6_chk_addr(dev_net(dev), &ifa->addr, dev, 0))
		hb_addresses_gone(dev, &gone, hb_addresses_is_last6(ifa));
	return NOTIFY_DONE;
}

/* Before the routes hear of it */
static struct notifier_block hb_addresses_nb4 = {
	.notifier_call = hb_addresses_tell4,
	.priority = INT_MAX,
};

static struct notifier_block hb_addresses_nb6 = {
	.notifier_call = hb_addresses_tell6,
	.priority = INT_MAX,
};

int hb_addresses_init(void)
{
	int err;

	err = register_inetaddr_notifier(&hb_addresses_nb4);
	if (err)
		return err;
	err = register_inet6addr_notifier(&hb_addresses_nb6);
	if (err)
		unregister_inetaddr_notifier(&hb_addresses_nb4);
	return err;
}

void hb_addresses_exit(void)
{
	unregister_inet6addr_notifier(&hb_addresses_nb6);
	unregister_inetaddr_notifier(&hb_addresses_nb4);
}
