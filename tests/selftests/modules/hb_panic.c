// SPDX-License-Identifier: GPL-2.0
/* For tests: `echo 1 > /sys/module/hb_panic/parameters/tell` calls what hb does
 * in a panic. After `echo DEVICE > .../spoil`, the driver of this device
 * crashes if it has to send in a panic. After `echo 1 > .../wedge`, the list of
 * network namespaces is locked for ever. Only a reboot undoes these two.
 * `echo ADDRESS > .../reboot` tells the notifier at this address of a reboot.
 */
#include <linux/irqflags.h>
#include <linux/limits.h>
#include <linux/module.h>
#include <linux/netdevice.h>
#include <linux/reboot.h>
#include <linux/rtnetlink.h>
#include <linux/stop_machine.h>

static int hb_panic_stop(struct notifier_block *nb, unsigned long event,
			 void *message)
{
	return NOTIFY_STOP;
}

/* Right after hb, which was loaded before, so that nobody else is told */
static struct notifier_block hb_panic_nb = {
	.notifier_call = hb_panic_stop,
	.priority = INT_MAX,
};

static int hb_panic_notify(void *unused)
{
	atomic_notifier_call_chain(&panic_notifier_list, 0, "test");
	return 0;
}

/* As in a panic, interrupts are off and the other CPUs stand still. One of them
 * could otherwise lock a queue of the device, and hb would leave out a copy.
 */
static int hb_panic_tell(const char *val, const struct kernel_param *kp)
{
	return stop_machine(hb_panic_notify, NULL, NULL);
}

static const struct kernel_param_ops hb_panic_ops = {
	.set = hb_panic_tell,
};

module_param_cb(tell, &hb_panic_ops, NULL, 0200);
MODULE_PARM_DESC(tell, "anything");

/* The real drivers, by the number of the device */
static const struct net_device_ops *hb_panic_drivers[16];

static netdev_tx_t hb_panic_xmit(struct sk_buff *skb, struct net_device *dev)
{
	/* A page fault */
	if (irqs_disabled())
		WRITE_ONCE(*(int *)ZERO_SIZE_PTR, 0);
	return hb_panic_drivers[dev->ifindex]->ndo_start_xmit(skb, dev);
}

static const struct net_device_ops hb_panic_spoiled = {
	.ndo_start_xmit = hb_panic_xmit,
};

static int hb_panic_spoil(const char *val, const struct kernel_param *kp)
{
	struct net_device *dev;
	char name[IFNAMSIZ];

	if (sscanf(val, "%15s", name) != 1)
		return -EINVAL;
	dev = dev_get_by_name(&init_net, name);
	if (!dev)
		return -ENODEV;
	if (dev->ifindex >= ARRAY_SIZE(hb_panic_drivers) ||
	    hb_panic_drivers[dev->ifindex]) {
		dev_put(dev);
		return -EINVAL;
	}
	__module_get(THIS_MODULE);
	hb_panic_drivers[dev->ifindex] = dev->netdev_ops;
	/* Senders see the real driver. */
	smp_store_release(&dev->netdev_ops, &hb_panic_spoiled);
	dev_put(dev);
	return 0;
}

static const struct kernel_param_ops hb_panic_spoil_ops = {
	.set = hb_panic_spoil,
};

module_param_cb(spoil, &hb_panic_spoil_ops, NULL, 0200);
MODULE_PARM_DESC(spoil, "a network device");

/* As a task does that has an oops while it holds the lock */
static int hb_panic_wedge(const char *val, const struct kernel_param *kp)
{
	down_write(&net_rwsem);
	return 0;
}

static const struct kernel_param_ops hb_panic_wedge_ops = {
	.set = hb_panic_wedge,
};

module_param_cb(wedge, &hb_panic_wedge_ops, NULL, 0200);
MODULE_PARM_DESC(wedge, "anything");

/* The kernel exports its list of these notifiers to no module. */
static int hb_panic_reboot(const char *val, const struct kernel_param *kp)
{
	struct notifier_block *nb;
	unsigned long address;
	int err = kstrtoul(val, 16, &address);

	if (err)
		return err;
	nb = (struct notifier_block *)address;
	nb->notifier_call(nb, SYS_RESTART, NULL);
	return 0;
}

static const struct kernel_param_ops hb_panic_reboot_ops = {
	.set = hb_panic_reboot,
};

module_param_cb(reboot, &hb_panic_reboot_ops, NULL, 0200);
MODULE_PARM_DESC(reboot, "the address of a notifier, from /proc/kallsyms");

static int __init hb_panic_init(void)
{
	return atomic_notifier_chain_register(&panic_notifier_list,
					      &hb_panic_nb);
}

static void __exit hb_panic_exit(void)
{
	atomic_notifier_chain_unregister(&panic_notifier_list, &hb_panic_nb);
}

module_init(hb_panic_init);
module_exit(hb_panic_exit);

MODULE_DESCRIPTION("Calls what hb does in a panic");
MODULE_LICENSE("GPL");
