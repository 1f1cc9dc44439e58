// SPDX-License-Identifier: GPL-2.0
/* Which device would the module give a floating address? --check must know
 * without the module. The rules are those of kmod/floating/link.c, and the test
 * hbctl_and_the_module_agree_on_the_device compares the two.
 */
#include "plan/device.h"
#include "plan/subnet.h"

#define NO_SUBNET \
	"no device of this machine has an address in its subnet; leave this node out of Holders, or correct the address; name a device, as in 10.0.0.100/24%eth0, only if that is in the clients' network"

enum fit { FIT_NONE, FIT_HOST, FIT_BESIDE, FIT_SUBNET };

static bool floats(const struct hb_plan *plan, const struct hb_addr *addr)
{
	const struct hb_list *groups = &plan->now->groups.list;
	struct hb_addr each;

	hb_for_each(group, groups->v, groups->n) {
		hb_for_each_nested(rec, *group, HB_A_GROUP_ADDRESS) {
			each = hb_floating_of(rec);
			if (hb_addr_same(&each, addr))
				return true;
		}
	}
	return false;
}

static unsigned int fit_of(const struct hb_own *own, const struct hb_link *link,
			   const struct hb_addr *addr)
{
	if (own->prefix == 8U * addr->len)
		return link->flags & IFF_NOARP ? FIT_NONE : FIT_HOST;
	if (hb_addr_common(&own->addr, addr) < own->prefix)
		return FIT_BESIDE;
	return FIT_SUBNET + own->prefix;
}

static struct hb_device device_of(const struct hb_link *link,
				  const struct hb_addr *addr)
{
	if (addr->len == 16 && !link->has_ip6)
		return (struct hb_device){ HB_DEVICE_UNFIT };
	return (struct hb_device){
		link->flags & IFF_UP && link->has_carrier ? HB_DEVICE_RUNS :
							    HB_DEVICE_DOWN,
		link,
	};
}

static struct hb_device by_subnet(const struct hb_plan *plan,
				  const struct hb_net *net,
				  const struct hb_addr *addr)
{
	struct hb_device its, best = { HB_DEVICE_MISSING };
	unsigned int score, most = 0;
	const struct hb_link *link;

	hb_for_each(own, net->own, net->n_own) {
		link = hb_net_link(net, own->addr.ifindex);
		if (link->flags & IFF_LOOPBACK ||
		    !hb_own_is_in_subnet(own, addr))
			continue;
		if (!best.link)
			best.state = HB_DEVICE_UNFIT;
		its = device_of(link, addr);
		score = 2 * fit_of(own, link, addr);
		if (!score || !its.link || floats(plan, &own->addr) ||
		    hb_addr_same(&own->addr, addr))
			continue;
		score += its.state == HB_DEVICE_RUNS;
		if (score > most) {
			most = score;
			best = its;
		}
	}
	return best;
}

struct hb_device hb_device_choose(const struct hb_plan *plan,
				  const struct hb_net *net,
				  const struct hb_addr *addr)
{
	unsigned int index;

	if (!*addr->dev)
		return by_subnet(plan, net, addr);
	index = if_nametoindex(addr->dev);
	if (!index)
		return (struct hb_device){ HB_DEVICE_MISSING };
	return device_of(hb_net_link(net, index), addr);
}

const char *hb_device_words(struct hb_device device, const struct hb_addr *addr)
{
	if (device.state == HB_DEVICE_DOWN)
		return "its device is down, or has no carrier";
	if (!*addr->dev)
		return NO_SUBNET;
	return device.state == HB_DEVICE_UNFIT ?
	       "IPv6 is switched off on its device" :
	       "this machine has no such device";
}
