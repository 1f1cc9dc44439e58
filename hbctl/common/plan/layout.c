// SPDX-License-Identifier: GPL-2.0
/* A holder can lose the clients' network and keep its carrier, as a bridge
 * does. It then lets go in two cases: its lease ends, or a candidate proves the
 * cut. The rules are those of hb_floating_survey(), hb_choice_cut_proven_ns()
 * and hb_choice_for_ailment() in the module.
 */
#include <string.h>

#include "plan/layout.h"

void hb_layout_add_device(struct hb_layout *layout, unsigned int device)
{
	if (device && layout->n_devices < ARRAY_SIZE(layout->device) &&
	    !(hb_net_link(layout->net, device)->flags & IFF_LOOPBACK))
		layout->device[layout->n_devices++] = device;
}

void hb_layout_add_member(struct hb_layout *layout, bool may_hold)
{
	layout->member[layout->n++] = (struct hb_layout_member){ may_hold };
}

static bool has_address(const struct hb_layout *layout, unsigned int device)
{
	for (unsigned int i = 0; i < layout->n_devices; i++)
		if (layout->device[i] == device)
			return true;
	return false;
}

static bool is_tunnel(const struct hb_link *link)
{
	static const char * const kinds[] = {
		"wireguard", "tun", "ovpn", "ovpn-dco", "xfrm", "vti", "vti6",
		"ipip", "sit", "ip6tnl", "gre", "ip6gre", "gretap", "ip6gretap",
		"vxlan", "geneve",
	};

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (!strcmp(link->kind, kinds[i]))
			return true;
	return false;
}

/* The device of the default route, or 0. The addresses are for documentation,
 * so no other route should lead there.
 */
static unsigned int default_device(void)
{
	const struct hb_addr far4 = { .len = 4, .bytes = { 203, 0, 113, 254 } };
	const struct hb_addr far6 = {
		.len = 16, .bytes = { 0x3f, 0xff, [15] = 1 },
	};

	return hb_net_route(&far4, NULL).ifindex ?:
	       hb_net_route(&far6, NULL).ifindex;
}

/* A tunnel fails with the network that carries it. Unless the tunnel is bound
 * to a device, this takes the network of the default route.
 */
static bool is_detour(const struct hb_layout *layout, unsigned int device)
{
	const struct hb_link *link = hb_net_link(layout->net, device);

	if (is_tunnel(link) && link->lower && !link->lower_ns)
		device = link->lower;
	else if (is_tunnel(link))
		device = default_device();
	return device && !has_address(layout, device) &&
	       !is_tunnel(hb_net_link(layout->net, device));
}

void hb_layout_add_path(struct hb_layout *layout, unsigned int device)
{
	struct hb_layout_member *member = &layout->member[layout->n - 1];

	if (has_address(layout, device))
		member->beside = true;
	else if (is_detour(layout, device))
		member->detour = device;
}

/* The device by which the holder would go on hearing enough members, or 0. One
 * of a pair holds anyway, but its partner takes over when it hears nothing.
 */
static unsigned int lease_detour(const struct hb_layout *layout)
{
	unsigned int needed = layout->pair ? 2 : layout->quorum;
	unsigned int heard = 1, device = 0;

	hb_for_each(member, layout->member, layout->n) {
		heard += member->detour != 0;
		device = device ?: member->detour;
	}
	return heard >= needed ? device : 0;
}

/* A candidate needs paths to the holder in the clients' network, to miss it,
 * and in another one, to tell it. Next to a leader, nobody is a candidate.
 */
static bool can_prove_cut(const struct hb_layout *layout)
{
	hb_for_each(member, layout->member, layout->n)
		if (member->may_hold && member->beside && member->detour)
			return !layout->follows;
	return false;
}

static bool has_successor(const struct hb_layout *layout)
{
	hb_for_each(member, layout->member, layout->n)
		if (member->may_hold)
			return true;
	return false;
}

bool hb_layout_prevents_failover(const struct hb_layout *layout,
				 struct hb_layout_words *words)
{
	unsigned int detour = lease_detour(layout);
	const char *clients;

	if (!layout->n_devices || !detour || !has_successor(layout) ||
	    can_prove_cut(layout))
		return false;
	clients = hb_net_link(layout->net, layout->device[0])->name;
	hb_fmt_printf(words->fault, sizeof(words->fault),
		      "group %s would not fail over if this node lost the network of %s but not its carrier, because heartbeats also pass on %s",
		      layout->group, HB_TEXT(clients),
		      HB_TEXT(hb_net_link(layout->net, detour)->name));
	hb_fmt_printf(words->cure, sizeof(words->cure),
		      "give the members only addresses that %s leads to%s",
		      HB_TEXT(clients), layout->follows ? "" :
		      ", or have all Holders in both networks");
	return true;
}
