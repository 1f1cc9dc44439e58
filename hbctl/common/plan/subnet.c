// SPDX-License-Identifier: GPL-2.0
/* Would the clients of a floating address reach it on the device that it names?
 * Only the addresses of the machines tell where a subnet is. If no candidate
 * has one there, as on an uplink, the name has to be trusted.
 */
#include <string.h>

#include "base/array.h"
#include "base/text.h"
#include "plan/subnet.h"

void hb_subnet_users_add(struct hb_subnet_users *users,
			 const struct hb_addr *addr, const char *holder)
{
	*hb_append(users->v, users->n) = (struct hb_subnet_user){
		*addr, holder
	};
}

void hb_subnet_users_add_floating(struct hb_subnet_users *users,
				  const struct hb_groups *groups)
{
	struct hb_addr addr;

	hb_for_each(group, groups->list.v, groups->list.n) {
		hb_for_each_nested(rec, *group, HB_A_GROUP_ADDRESS) {
			addr = hb_floating_of(rec);
			hb_subnet_users_add(users, &addr, NULL);
		}
	}
}

static bool has_prefix(const struct hb_addr *addr)
{
	return addr->prefix < 8 * addr->len;
}

bool hb_own_is_in_subnet(const struct hb_own *own, const struct hb_addr *addr)
{
	return own->addr.len == addr->len &&
	       hb_addr_common(&own->addr, addr) >=
	       (has_prefix(addr) ? addr->prefix : own->prefix);
}

static bool floats(const struct hb_subnet_users *users,
		   const struct hb_addr *addr)
{
	hb_for_each(user, users->v, users->n)
		if (!user->holder && hb_addr_same(&user->addr, addr))
			return true;
	return false;
}

/* A macvlan or an ipvlan is in the network of its card, unlike a VLAN. */
static unsigned int card_of(const struct hb_link *link)
{
	bool shares = !strcmp(link->kind, "macvlan") ||
		      !strcmp(link->kind, "ipvlan");

	return shares && !link->lower_ns ? link->lower : link->index;
}

/* The device of this machine that is in the subnet, if possible @named */
static const struct hb_link *link_in_subnet(const struct hb_net *net,
					    const struct hb_subnet_users *users,
					    const struct hb_addr *addr,
					    const struct hb_link *named)
{
	const struct hb_link *link, *found = NULL;

	hb_for_each(own, net->own, net->n_own) {
		link = hb_net_link(net, own->addr.ifindex);
		if (floats(users, &own->addr))
			continue;
		if (card_of(link) == card_of(named) &&
		    (hb_own_is_in_subnet(own, addr) ||
		     hb_own_is_near(own, addr)))
			return named;
		if (hb_own_is_in_subnet(own, addr) &&
		    !(link->flags & (IFF_LOOPBACK | IFF_NOARP)))
			found = link;
	}
	return found;
}

/* Of another node, the prefix is unknown. So the usual one stands in. */
static const char *holder_in_subnet(const struct hb_subnet_users *users,
				    const struct hb_addr *addr)
{
	unsigned int usual = addr->len == 4 ? 24 : 64;

	hb_for_each(user, users->v, users->n)
		if (user->holder && hb_addr_common(&user->addr, addr) >=
				    (has_prefix(addr) ? addr->prefix : usual))
			return user->holder;
	return NULL;
}

bool hb_subnet_doubt(const struct hb_net *net,
		     const struct hb_subnet_users *users,
		     const struct hb_addr *addr, char *buf, size_t size)
{
	const struct hb_link *named, *link;
	const char *holder;

	named = hb_net_link(net, *addr->dev ? if_nametoindex(addr->dev) : 0);
	if (!named->index || named->flags & IFF_LOOPBACK)
		return false;
	link = link_in_subnet(net, users, addr, named);
	holder = link ? NULL : holder_in_subnet(users, addr);
	if (holder)
		hb_fmt_printf(buf, size,
			      "clients may not reach %s on this node, because it has no address in that subnet, unlike %s",
			      HB_FLOATING(addr), HB_TEXT(holder));
	else if (link && link != named)
		hb_fmt_printf(buf, size,
			      "clients may not reach %s on this node, because that subnet is on %s here",
			      HB_FLOATING(addr), HB_TEXT(link->name));
	return holder || (link && link != named);
}
