// SPDX-License-Identifier: GPL-2.0
/* What the machine tells us about its addresses. ifdown removes them before it
 * sets the device down, and the routes go with them. So this is the last moment
 * at which a path can say goodbye.
 */
#include <linux/inetdevice.h>
#include <net/addrconf.h>

#include "addresses.h"
#include "path/index.h"
#include "peer/engine.h"

/**
 * struct hb_gone - an address that a device loses
 * @addr: the address
 * @last: the device has no other one of its kind
 */
struct hb_gone {
	struct hb_addr addr;
	bool last;
};

/* Each link can have the same link-local address. */
static bool hb_addresses_is_elsewhere(const struct hb_path *path,
				      const struct net_device *dev,
				      const struct hb_addr *addr)
{
	/* A request may move the path meanwhile, and then it looks again. */
	int ifindex = data_race(path->route.to.ifindex);

	return addr->family == AF_INET6 && ifindex && ifindex != dev->ifindex &&
	       ipv6_addr_type(&addr->v6) & IPV6_ADDR_LINKLOCAL;
}

static void hb_addresses_tell_path(struct hb_path *path, struct net_device *dev,
				   const void *what)
{
	const struct hb_gone *gone = what;

	if (hb_addresses_is_elsewhere(path, dev, &gone->addr) ||
	    !hb_route_part(&path->route, &gone->addr, gone->last))
		return;
	hb_engine_lose_address(path);
	hb_route_doubt(&path->route);
}

/* An address that moves to a bridge is often added there first. The table of
 * local routes would still have the one that goes.
 */
static bool hb_addresses_has4(struct net *net, __be32 addr)
{
	struct net_device *dev;
	bool has = false;

	rcu_read_lock();
	for_each_netdev_rcu(net, dev)
		has |= hb_device_has4(dev, addr);
	rcu_read_unlock();
	return has;
}

static int hb_addresses_tell4(struct notifier_block *nb, unsigned long event,
			      void *info)
{
	const struct in_ifaddr *ifa = info;
	struct net_device *dev = ifa->ifa_dev->dev;
	struct hb_gone gone = {
		.addr.family = AF_INET,
		.last = !rcu_access_pointer(ifa->ifa_dev->ifa_list),
	};

	gone.addr.v4 = ifa->ifa_local;
	if (event == NETDEV_DOWN &&
	    !xa_empty(&hb_net_of(dev_net(dev))->index) &&
	    !hb_addresses_has4(dev_net(dev), ifa->ifa_local))
		hb_index_by_source(&gone.addr, hb_addresses_tell_path, dev,
				   &gone);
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
	struct hb_gone gone = { .addr.family = AF_INET6, .addr.v6 = ifa->addr };
	struct net_device *dev = ifa->idev->dev;

	if (!IS_ENABLED(CONFIG_IPV6) || event != NETDEV_DOWN ||
	    ipv6_chk_addr(dev_net(dev), &ifa->addr, dev, 0))
		return NOTIFY_DONE;
	gone.last = hb_addresses_is_last6(ifa);
	hb_index_by_source(&gone.addr, hb_addresses_tell_path, dev, &gone);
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
