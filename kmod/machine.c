// SPDX-License-Identifier: GPL-2.0
/* What the machine tells us: reboot, shutdown, suspend, changes of devices.
 * What an operator says comes over netlink, the end of a namespace to main.c.
 */
#include <linux/completion.h>
#include <linux/delay.h>
#include <linux/netdevice.h>
#include <linux/random.h>
#include <linux/reboot.h>
#include <linux/rtnetlink.h>
#include <linux/suspend.h>
#include <linux/timekeeping.h>
#include <linux/workqueue.h>

#include "floating/floating.h"
#include "group/lease.h"
#include "group/striker.h"
#include "peer/engine.h"
#include "peer/gasp.h"
#include "machine.h"
#include "netlink/change.h"
#include "peer/peer.h"
#include "path/index.h"
#include "path/tx.h"
#include "peer/maintenance.h"

/* How long a reboot waits for the goodbyes */
#define HB_MACHINE_GOODBYE_WAIT	(5 * HZ)

/* While we unregister, the kernel tells us of devices that go nowhere. */
static bool hb_machine_closed;

static void hb_machine_switch(struct hb_net *hn, bool asleep, u8 reason)
{
	struct hb_peer *peer;
	unsigned long i;

	WRITE_ONCE(hn->asleep, asleep);
	xa_for_each(&hn->index, i, peer)
		hb_engine_configure(peer, &peer->cfg, reason);
}

static void hb_machine_sleep(struct hb_net *hn, unsigned long reason)
{
	hb_floating_stop_all(hn);
	hb_maintenance_claim(hn, 0);
	hb_machine_switch(hn, true, reason);
}

/* The life that slept is over: an answer to what was asked in it proves
 * nothing now. All peers are paused, so nobody reads the incarnation. A node
 * that was made after the others went to sleep just lives on.
 */
static void hb_machine_wake(struct hb_net *hn, unsigned long reason)
{
	struct hb_group *group;

	if (!hn->asleep)
		return;
	/* The clock stood still, so old votes would count too long. */
	list_for_each_entry(group, &hn->groups, list) {
		hb_lease_end(group);
		hb_group_start(group);
	}
	hb_floating_restart_all(hn);
	if (*hn->name)
		hn->incarnation = get_random_u64();
	WRITE_ONCE(hn->woke_ns, ktime_get_ns());
	hb_machine_switch(hn, false, reason);
	hb_change_follow_peers(hn);
}

/* The application would sleep through the end of its lease, and work on. A
 * container without a fence has no say.
 */
static void hb_machine_suspend(struct hb_net *hn, unsigned long veto)
{
	if (hb_leases_are_held(hn, !net_eq(hn->net, &init_net)))
		*(bool *)veto = true;
	else if (!*(bool *)veto)
		hb_machine_sleep(hn, HB_REASON_SUSPEND);
}

static u8 hb_machine_end_reason;
static DECLARE_COMPLETION(hb_machine_left);

static void hb_machine_leave(struct work_struct *work)
{
	hb_strikers_allow_hotplug();
	hb_nets_each(hb_machine_sleep, hb_machine_end_reason);
	complete(&hb_machine_left);
}

static DECLARE_WORK(hb_machine_leave_work, hb_machine_leave);

/* The goodbyes need locks, which a task that has crashed or hangs may hold for
 * ever. So a worker says them, and the reboot waits only for a while.
 */
static int hb_machine_reboot(struct notifier_block *nb, unsigned long code,
			     void *cmd)
{
	hb_machine_end_reason = code == SYS_RESTART ? HB_REASON_REBOOT :
						      HB_REASON_SHUTDOWN;
	queue_work(system_highpri_wq, &hb_machine_leave_work);
	if (!wait_for_completion_timeout(&hb_machine_left,
					 HB_MACHINE_GOODBYE_WAIT))
		pr_warn("a lock is held, so some peers get no goodbye\n");
	msleep(HB_MACHINE_LEAVES_MS);
	return NOTIFY_DONE;
}

static int hb_machine_pm(struct notifier_block *nb, unsigned long event,
			 void *unused)
{
	bool veto = false;

	switch (event) {
	case PM_SUSPEND_PREPARE:
	case PM_HIBERNATION_PREPARE:
	case PM_RESTORE_PREPARE:
		hb_nets_each(hb_machine_suspend, (unsigned long)&veto);
		if (!veto)
			break;
		pr_warn("no suspend while this node holds a lease\n");
		fallthrough;
	case PM_POST_SUSPEND:
	case PM_POST_HIBERNATION:
	case PM_POST_RESTORE:
		hb_nets_each(hb_machine_wake, HB_REASON_SUSPEND);
		break;
	}
	return veto ? notifier_from_errno(-EBUSY) : NOTIFY_DONE;
}

/* The device below a VLAN or the like, or NULL. A bond, a bridge, HSR or the
 * card of a virtual machine has ports instead, and outlives each of them.
 */
static struct net_device *hb_machine_below(struct net_device *dev)
{
	struct list_head *iter = &dev->adj_list.lower;
	struct net_device *below = netdev_next_lower_dev_rcu(dev, &iter);

	if (!below || netdev_master_upper_dev_get_rcu(below) == dev ||
	    netdev_next_lower_dev_rcu(dev, &iter))
		return NULL;
	return below;
}

/* Do packets on this path leave over a device, perhaps over a VLAN on it? The
 * route tells, so that a path without a device of its own counts too.
 */
static bool hb_machine_leads_over(struct hb_path *path, struct net_device *dev)
{
	struct net_device *below = hb_tx_device(path);

	while (below && below != dev)
		below = hb_machine_below(below);
	return below;
}

static void hb_machine_tell_path(struct hb_path *path, struct net_device *dev,
				 const void *event)
{
	switch (*(const unsigned long *)event) {
	case NETDEV_GOING_DOWN:
		/* The device can still send, but a heartbeat after the goodbye
		 * would begin a session that can only end by timeout. So the
		 * path is quiet until the device is down. From then on the peer
		 * can be reached by another route, or not at all.
		 */
		if (hb_machine_leads_over(path, dev) && hb_index_pin(path, dev))
			hb_engine_hush(path, dev->ifindex);
		break;
	case NETDEV_DOWN:
		hb_index_pin(path, NULL);
		hb_engine_unhush(path, dev->ifindex);
		break;
	case NETDEV_CHANGE:
		if (hb_machine_leads_over(path, dev))
			hb_engine_set_carrier(path, netif_carrier_ok(dev));
		break;
	default:
		hb_engine_follow(path);
		break;
	}
}

/* A route can have moved to the device since the last packet of the path. The
 * lookup corrects the index.
 */
static void hb_machine_find_route(struct hb_path *path, struct net_device *dev,
				  const void *unused)
{
	hb_tx_device(path);
}

/* Tell the paths on @used, and on the VLANs and the like above it. The kernel
 * stacks at most MAX_NEST_DEV devices.
 */
static void hb_machine_tell_stack(struct net_device *used,
				  struct net_device *dev, unsigned long event)
{
	struct list_head *iter = &used->adj_list.upper;
	struct net_device *upper;
	bool stacked;

	ASSERT_RTNL();
	hb_index_by_device(used, hb_machine_tell_path, dev, &event);
	while ((upper = netdev_upper_get_next_dev_rcu(used, &iter))) {
		rcu_read_lock();
		stacked = hb_machine_below(upper) == used;
		rcu_read_unlock();
		if (stacked)
			hb_machine_tell_stack(upper, dev, event);
	}
}

/* A path that names a port uses its master, see hb_route_follow(). */
static void hb_machine_tell_port(struct netdev_notifier_changeupper_info *info)
{
	struct net_device *dev = info->info.dev, *used = info->upper_dev;
	const unsigned long event = NETDEV_CHANGEUPPER;

	if (!info->master)
		return;
	hb_index_by_name(hb_machine_tell_path, dev, &event);
	hb_index_by_device(dev, hb_machine_tell_path, dev, &event);
	for (; used && !info->linking; used = netdev_master_upper_dev_get(used))
		hb_index_by_device(used, hb_machine_tell_path, dev, &event);
}

static int hb_machine_netdev(struct notifier_block *nb, unsigned long event,
			     void *info)
{
	struct net_device *dev = netdev_notifier_info_to_dev(info);

	if (READ_ONCE(hb_machine_closed))
		return NOTIFY_DONE;
	hb_floating_device_changed(dev, event);
	switch (event) {
	case NETDEV_GOING_DOWN:
	case NETDEV_CHANGE:
		hb_index_some_unnamed(hb_machine_find_route, dev);
		hb_machine_tell_stack(dev, dev, event);
		break;
	case NETDEV_DOWN:
		hb_gasp_drop_device(dev);
		hb_index_by_device(dev, hb_machine_tell_path, dev, &event);
		break;
	case NETDEV_REGISTER:
	case NETDEV_UNREGISTER:
	case NETDEV_CHANGENAME:
		hb_index_by_name(hb_machine_tell_path, dev, &event);
		hb_index_by_device(dev, hb_machine_tell_path, dev, &event);
		break;
	case NETDEV_CHANGEUPPER:
		hb_machine_tell_port(info);
		break;
	case NETDEV_CHANGEADDR:
		hb_gasp_all_stale(hb_net_of(dev_net(dev)));
		break;
	}
	return NOTIFY_DONE;
}

/* All of them first, while everything that sends still works. */
static struct notifier_block hb_machine_reboot_nb = {
	.notifier_call = hb_machine_reboot,
	.priority = INT_MAX,
};

static struct notifier_block hb_machine_pm_nb = {
	.notifier_call = hb_machine_pm,
	.priority = INT_MAX,
};

static struct notifier_block hb_machine_netdev_nb = {
	.notifier_call = hb_machine_netdev,
	.priority = INT_MAX,
};

int hb_machine_init(void)
{
	int err;

	err = register_reboot_notifier(&hb_machine_reboot_nb);
	if (err)
		return err;
	err = register_pm_notifier(&hb_machine_pm_nb);
	if (err)
		goto err_reboot;
	err = register_netdevice_notifier(&hb_machine_netdev_nb);
	if (err)
		goto err_pm;
	return 0;

err_pm:
	unregister_pm_notifier(&hb_machine_pm_nb);
err_reboot:
	unregister_reboot_notifier(&hb_machine_reboot_nb);
	return err;
}

void hb_machine_exit(void)
{
	WRITE_ONCE(hb_machine_closed, true);
	unregister_netdevice_notifier(&hb_machine_netdev_nb);
	unregister_pm_notifier(&hb_machine_pm_nb);
	unregister_reboot_notifier(&hb_machine_reboot_nb);
	flush_work(&hb_machine_leave_work);
}
