// SPDX-License-Identifier: GPL-2.0
/* Which devices can send in a panic without the risk of a hang?
 *
 * A CPU that a panic has stopped never releases its locks. A driver that waits
 * for such a lock keeps the machine from rebooting. So a transmit function is
 * safe if, for a small linear frame without offloads and time stamps, it
 *
 * - takes no lock, and relies on the lock of the queue, which hb only tries;
 * - has no loop that only another CPU or an interrupt can end;
 * - passes the frame to no other device, whose queueing discipline has a lock.
 *
 * The functions in the table, and what they call in their driver, were checked
 * against this in Linux 6.1, 6.12 and 7.3. In 5.10, a search of the same calls
 * found no further lock. These drivers fail the check:
 *
 * - vmxnet3, xen-netfront and gve share a lock with the completion of packets.
 * - hv_netvsc passes frames to a virtual function, which can come at any time.
 * - tg3 takes a lock for its registers on some boards, and bnxt_en does so on
 *   32-bit machines.
 * - igc allocates a frame and reads the clock if a queue has launch times.
 *
 * The table accepts two locks of the core kernel, which are held only briefly
 * and with interrupts off. virtio_net frees the descriptors of earlier packets,
 * and kfree() sometimes locks a list of slabs. e1000 and e1000e queue a work
 * after a fault of the chip, on the 82547 and beside a Management Engine.
 */
#include <linux/device.h>
#include <linux/dma-map-ops.h>
#include <linux/dma-mapping.h>
#include <linux/kernel.h>
#include <linux/netdevice.h>
#include <linux/string.h>

#include "peer/gasp-safe.h"

/* The name of the driver is not enough, because the port representors of ice
 * and bnxt_en have the same parent as the card, and call dev_queue_xmit().
 */
static const struct hb_gasp_driver {
	const char *name;	/* of the driver of the hardware */
	const char *xmit;	/* of ndo_start_xmit() */
} hb_gasp_drivers[] = {
#if BITS_PER_LONG == 64
	{ "bnxt_en",		"bnxt_start_xmit" },
#endif
	{ "e1000",		"e1000_xmit_frame" },
	{ "e1000e",		"e1000_xmit_frame" },
	{ "ena",		"ena_start_xmit" },
	{ "i40e",		"i40e_lan_xmit_frame" },
	{ "iavf",		"iavf_xmit_frame" },
	{ "ice",		"ice_start_xmit" },
	{ "igb",		"igb_xmit_frame" },
	{ "igbvf",		"igbvf_xmit_frame" },
	{ "ixgbe",		"ixgbe_xmit_frame" },
	{ "ixgbevf",		"ixgbevf_xmit_frame" },
	{ "mlx4_core",		"mlx4_en_xmit" },
	{ "mlx5_core",		"mlx5e_xmit" },
	{ "r8169",		"rtl8169_start_xmit" },
	/* virtio_net, where it notifies the host by a write to a register */
	{ "virtio-mmio",	"start_xmit" },
	{ "virtio-pci",		"start_xmit" },
};

/* The nearest parent that does DMA, or NULL */
static struct device *hb_gasp_hardware(const struct net_device *dev)
{
	struct device *parent = dev->dev.parent;

	while (parent && !parent->dma_mask)
		parent = parent->parent;
	return parent;
}

/* Each driver maps its frame for DMA. That takes locks if an IOMMU translates
 * the address, or if the frame goes through a bounce buffer. Both limit the
 * size of a mapping, which is all that the DMA API shows of them.
 */
static bool hb_gasp_maps_directly(struct device *hardware)
{
	return !get_dma_ops(hardware) &&
	       dma_opt_mapping_size(hardware) == SIZE_MAX;
}

/* A kernel without CONFIG_KALLSYMS prints a number, which matches no name. */
static bool hb_gasp_sends_with(const struct net_device *dev, const char *xmit)
{
	char symbol[32];

	snprintf(symbol, sizeof(symbol), "%ps",
		 dev->netdev_ops->ndo_start_xmit);
	/* The name of the module follows. */
	*strchrnul(symbol, ' ') = '\0';
	return !strcmp(symbol, xmit);
}

bool hb_gasp_is_safe(const struct net_device *dev)
{
	struct device *hardware = hb_gasp_hardware(dev);
	unsigned int i;

	if (!hardware || !hb_gasp_maps_directly(hardware))
		return false;
	for (i = 0; i < ARRAY_SIZE(hb_gasp_drivers); i++) {
		const struct hb_gasp_driver *driver = &hb_gasp_drivers[i];

		if (!strcmp(dev_driver_string(hardware), driver->name))
			return hb_gasp_sends_with(dev, driver->xmit);
	}
	return false;
}
