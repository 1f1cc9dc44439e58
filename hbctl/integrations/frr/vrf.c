// SPDX-License-Identifier: GPL-2.0
/* The VRF of a session. If bfdd cannot be asked for it, then its device, its
 * local address or the subnet of its router belongs to one.
 */
#include <string.h>
#include <sys/stat.h>

#include "base/array.h"
#include "integrations/frr/frr.h"

/* Sessions come by the hundred, and a router has many devices to read. */
#define FRESH_NS	(100 * NS_PER_MS)

static bool is_vrf(const struct hb_link *link)
{
	return !strcmp(link->kind, "vrf");
}

/* Its name is empty for a device outside of VRFs. */
static const struct hb_link *vrf_of(const struct hb_net *net,
				    const struct hb_link *link)
{
	const struct hb_link *master = hb_net_link(net, link->master);

	if (is_vrf(link))
		return link;
	return is_vrf(master) ? master : hb_net_link(net, 0);
}

static const struct hb_link *by_device(const struct hb_net *net,
				       const char *dev)
{
	hb_for_each(link, net->links, net->n_links)
		if (!strcmp(link->name, dev))
			return vrf_of(net, link);
	return NULL;
}

static bool fits(const struct hb_own *own, const struct bfd_key *key)
{
	if (key->local.len)
		return hb_addr_same(&own->addr, &key->local);
	return hb_own_is_near(own, &key->peer);
}

/* If several VRFs fit, an address outside of VRFs counts, or none. */
static const struct hb_link *by_address(const struct hb_net *net,
					const struct bfd_key *key)
{
	const struct hb_link *found = NULL, *vrf;
	bool several = false;

	hb_for_each(own, net->own, net->n_own) {
		if (!fits(own, key))
			continue;
		vrf = vrf_of(net, hb_net_link(net, own->addr.ifindex));
		if (!vrf->index)
			return vrf;
		several |= found && found != vrf;
		found = vrf;
	}
	return several ? NULL : found;
}

/* A failure leaves no device, and is not repeated for each session. */
bool vrf_refresh(struct frr *frr)
{
	if (!frr->net_ns || frr->net_ns + FRESH_NS < frr->daemon->now_ns) {
		hb_net_free(&frr->net);
		hb_net_read(&frr->net);
		frr->net_ns = hb_clock_ns(CLOCK_MONOTONIC);
	}
	return frr->net.n_links;
}

static void key_put(struct bfd_key *key, const struct hb_link *vrf)
{
	memcpy(key->vrf, vrf->name, sizeof(key->vrf));
	if (!strcmp(key->dev, key->vrf))
		*key->dev = 0;
}

bool vrf_set(const struct frr *frr, struct bfd_key *key, const char *name)
{
	const struct hb_link *vrf = hb_net_link(&frr->net, 0);

	if (strcmp(name, "default") != 0) {
		vrf = by_device(&frr->net, name);
		if (!vrf || strcmp(vrf->name, name) != 0)
			return false;
	}
	key_put(key, vrf);
	return true;
}

/* zebra names its default VRF after its own namespace, if that has a name. */
bool vrf_is_namespace(const char *name)
{
	char path[sizeof("/run/netns/") + VTY_VRF_MAX];
	struct stat ours, theirs;

	snprintf(path, sizeof(path), "/run/netns/%s", name);
	return *name && !stat(path, &theirs) &&
	       !stat("/proc/self/ns/net", &ours) &&
	       ours.st_ino != theirs.st_ino;
}

bool vrf_guess(const struct frr *frr, struct bfd_key *key)
{
	const struct hb_link *vrf;

	if (key->multihop && !*key->dev && !key->local.len)
		return true;
	vrf = *key->dev ? by_device(&frr->net, key->dev) :
			  by_address(&frr->net, key);
	if (vrf)
		key_put(key, vrf);
	if (vrf || *key->dev)
		return true;
	hb_for_each(own, frr->net.own, frr->net.n_own)
		if (fits(own, key))
			return false;
	return true;
}

bool vrf_exists(const struct frr *frr)
{
	hb_for_each(link, frr->net.links, frr->net.n_links)
		if (is_vrf(link))
			return true;
	return false;
}
