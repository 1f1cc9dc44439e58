// SPDX-License-Identifier: GPL-2.0
/* The part of a change that concerns BFD: settings, keys, sessions, ports. */
#include <linux/netdevice.h>
#include <linux/slab.h>
#include <net/ipv6.h>

#include "bfd/bfd.h"
#include "bfd/table.h"
#include "group/group.h"
#include "netlink/change.h"

/* Keys */

static int hb_change_read_bfd_keys(const struct hb_nl_attrs *attrs,
				   struct hb_bfd_keyring *keys)
{
	const struct nlattr *attr;
	struct hb_bfd_key *key;
	int rem, err;

	memzero_explicit(keys->key, sizeof(keys->key));
	keys->n = 0;
	nla_for_each_attr(attr, attrs->head, attrs->len, rem) {
		if (nla_type(attr) != HB_A_PEER_BFD_KEY)
			continue;
		if (keys->n == HB_BFD_KEYS_MAX)
			return hb_nl_refuse(attrs->extack, attr, -E2BIG,
					    "a BFD peer has at most 8 keys");
		key = &keys->key[keys->n];
		err = hb_nl_parse_bfd_key(attr, attrs->extack, key);
		if (err)
			return err;
		if (hb_bfd_key_find(keys, key->id))
			return hb_nl_refuse(attrs->extack, attr, -EINVAL,
					    "two keys can't have one id");
		keys->n++;
	}
	return 0;
}

/* @keys begins as a copy of the old keys, with the new type. */
static int hb_change_fill_bfd_keys(const struct hb_nl_attrs *attrs,
				   struct hb_bfd_keyring *keys)
{
	const struct nlattr *send = attrs->tb[HB_A_PEER_BFD_KEY_SEND];
	const struct nlattr *list = attrs->tb[HB_A_PEER_BFD_KEY];
	const struct nlattr *type = attrs->tb[HB_A_PEER_BFD_AUTH];
	u8 id = send ? nla_get_u32(send) : keys->key[keys->send].id;
	bool chosen = send || keys->n;
	const struct hb_bfd_key *key;
	int err;

	err = list ? hb_change_read_bfd_keys(attrs, keys) : 0;
	if (err)
		return err;
	if (!keys->n)
		return hb_nl_refuse(attrs->extack, type, -ENOKEY,
				    "this type of authentication needs a key");
	for (key = keys->key; key < keys->key + keys->n; key++) {
		if (key->len > hb_bfd_secret_max(keys->type))
			return hb_nl_refuse(attrs->extack, list ?: type,
					    -EINVAL,
					    "a password or a key for MD5 has at most 16 bytes");
	}
	key = chosen ? hb_bfd_key_find(keys, id) : NULL;
	if (send && !key)
		return hb_nl_refuse(attrs->extack, send, -EINVAL,
				    "bfd-key-send names no key of the peer");
	keys->send = key ? key - keys->key : 0;
	return 0;
}

static int hb_change_bfd_keys(struct hb_bfd_cfg *cfg,
			      const struct hb_nl_attrs *attrs)
{
	const struct nlattr *given = attrs->tb[HB_A_PEER_BFD_KEY] ?:
				     attrs->tb[HB_A_PEER_BFD_KEY_SEND];
	const struct nlattr *attr = attrs->tb[HB_A_PEER_BFD_AUTH];
	enum hb_bfd_auth type = cfg->keys ? cfg->keys->type : HB_BFD_AUTH_NONE;
	struct hb_bfd_keyring *keys;

	if (!attr && !given)
		return 0;
	if (attr)
		type = nla_get_u32(attr);
	if (type == HB_BFD_AUTH_NONE) {
		cfg->keys = NULL;
		if (!given)
			return 0;
		return hb_nl_refuse(attrs->extack, given, -EINVAL,
				    "a key of BFD needs a type of authentication");
	}
	keys = kzalloc(sizeof(*keys), GFP_KERNEL_ACCOUNT);
	if (!keys)
		return -ENOMEM;
	if (cfg->keys)
		*keys = *cfg->keys;
	keys->type = type;
	cfg->keys = keys;
	return hb_change_fill_bfd_keys(attrs, keys);
}

/* Settings */

static int hb_change_refuse_bfd(const struct hb_nl_attrs *attrs)
{
	int type;

	for (type = HB_A_PEER_RX_INTERVAL_US; type <= HB_A_PEER_BFD_KEY_SEND;
	     type++) {
		if (attrs->tb[type])
			return hb_nl_refuse(attrs->extack, attrs->tb[type],
					    -EINVAL,
					    "only a peer with protocol bfd has this setting");
	}
	return 0;
}

/* A request may repeat the auth that a reply would show. */
static int hb_change_refuse_native(const struct hb_peer_cfg *cfg,
				   const struct hb_nl_attrs *attrs)
{
	struct nlattr **tb = attrs->tb;
	const struct nlattr *key = tb[HB_A_PEER_KEY] ?: tb[HB_A_PEER_KEY_SEND];
	const struct nlattr *auth = tb[HB_A_PEER_AUTH];

	if (key || (auth && nla_get_u32(auth) != (cfg->bfd.keys ?
						  HB_AUTH_PEER_KEY :
						  HB_AUTH_NONE)))
		return hb_nl_refuse(attrs->extack, key ?: auth, -EINVAL,
				    "a BFD peer can't use the keys of hb's own protocol: give it a type of BFD and a key");
	if (cfg->policy.detect != HB_DETECT_FIXED)
		return hb_nl_refuse(attrs->extack, tb[HB_A_PEER_DETECT],
				    -EINVAL,
				    "BFD has no adaptive detection, because the peer decides the detection time");
	return 0;
}

static bool hb_change_flag(const struct nlattr *attr, bool old)
{
	return attr ? nla_get_u32(attr) : old;
}

static void hb_change_parse_bfd(struct nlattr **tb, struct hb_bfd_cfg *bfd)
{
	if (tb[HB_A_PEER_RX_INTERVAL_US])
		bfd->rx_interval_us = nla_get_u32(tb[HB_A_PEER_RX_INTERVAL_US]);
	if (tb[HB_A_PEER_MIN_TTL])
		bfd->min_ttl = nla_get_u32(tb[HB_A_PEER_MIN_TTL]);
	bfd->multihop = hb_change_flag(tb[HB_A_PEER_MULTIHOP], bfd->multihop);
	bfd->passive = hb_change_flag(tb[HB_A_PEER_PASSIVE], bfd->passive);
	bfd->independent = hb_change_flag(tb[HB_A_PEER_C_BIT],
					  bfd->independent);
	bfd->withdraw = hb_change_flag(tb[HB_A_PEER_WITHDRAW], bfd->withdraw);
}

int hb_change_bfd(struct hb_peer_next *next, const struct hb_nl_attrs *attrs)
{
	const struct nlattr *protocol = attrs->tb[HB_A_PEER_PROTOCOL];
	struct hb_peer_cfg *cfg = &next->cfg;

	if (protocol && nla_get_u32(protocol) != next->peer->protocol)
		return hb_nl_refuse(attrs->extack, protocol, -EINVAL,
				    "the protocol of a peer can't change: delete the peer first");
	if (!hb_peer_is_bfd(next->peer))
		return hb_change_refuse_bfd(attrs);
	hb_change_parse_bfd(attrs->tb, &cfg->bfd);
	cfg->auth = HB_AUTH_NONE;
	cfg->policy.rx_interval_us = cfg->bfd.rx_interval_us ?:
				     cfg->policy.interval_us;
	if (cfg->policy.rx_interval_us < HB_INTERVAL_MIN_US)
		return hb_nl_refuse(attrs->extack,
				    attrs->tb[HB_A_PEER_RX_INTERVAL_US],
				    -ERANGE, "rx-interval is at least 100 us");
	return hb_nl_copy_name(attrs->tb[HB_A_PEER_SERVICE], attrs->extack,
			       &cfg->bfd.service) ?:
	       hb_change_bfd_keys(&cfg->bfd, attrs) ?:
	       hb_change_refuse_native(cfg, attrs);
}

/* The whole change */

static bool hb_change_is_in_vrf(struct net *net, const char *name)
{
	const struct net_device *dev = dev_get_by_name_rcu(net, name);

	return dev && (netif_is_l3_slave(dev) || netif_is_l3_master(dev));
}

/* Could the router take both for one session? A path without a device may use
 * any device outside of VRFs, and one without a local address any address.
 */
static bool hb_change_overlaps(struct net *net, const struct hb_local *a,
			       const struct hb_local *b)
{
	if (!ipv6_addr_any(&a->v6) && !ipv6_addr_any(&b->v6) &&
	    !ipv6_addr_equal(&a->v6, &b->v6))
		return false;
	if (*a->dev && *b->dev)
		return !strcmp(a->dev, b->dev);
	return !hb_change_is_in_vrf(net, *a->dev ? a->dev : b->dev);
}

static bool hb_change_collides(struct hb_path *other, const void *local)
{
	const struct hb_peer_next *next = other->peer->next;
	const struct hb_local *its = &other->route.local;
	const struct hb_path_next *stays;

	if (next && next->op == HB_CHANGE_DEL)
		return false;
	if (next && next->npaths) {
		stays = hb_change_path_next(next, other);
		if (!stays)
			return false;
		its = &stays->local;
	}
	return hb_change_overlaps(other->hn->net, its, local);
}

static int hb_change_check_sessions(const struct hb_change *c,
				    struct netlink_ext_ack *extack)
{
	const struct hb_peer_next *next;
	const struct hb_path_next *p;

	list_for_each_entry(next, &c->peers, list) {
		for (p = next->path; p < next->path + next->npaths; p++) {
			if (!hb_path_is_bfd(p->path) ||
			    !hb_bfd_any_beside(p->path, hb_change_collides,
					       &p->local))
				continue;
			return hb_nl_refuse(extack, p->attr, -EEXIST,
					    "another peer has a BFD session with this address, and a router keeps only one");
		}
	}
	return 0;
}

static int hb_change_check_groups(const struct hb_change *c,
				  struct netlink_ext_ack *extack)
{
	if (!hb_change_has_member(c, hb_peer_is_bfd))
		return 0;
	NL_SET_ERR_MSG(extack,
		       "a BFD peer can't be a member of a group, because BFD carries no votes");
	return -EINVAL;
}

static int hb_change_open_ports(struct hb_net *hn,
				struct netlink_ext_ack *extack)
{
	int err = hb_bfd_open_port(hn, &hb_bfd);

	if (err == -EADDRINUSE)
		NL_SET_ERR_MSG(extack,
			       "UDP port 3784 is in use: switch off BFD in FRR, BIRD or whichever program has it");
	if (err)
		return err;
	err = hb_bfd_open_port(hn, &hb_bfd_multihop);
	if (err == -EADDRINUSE)
		NL_SET_ERR_MSG(extack,
			       "UDP port 4784 is in use: switch off BFD in FRR, BIRD or whichever program has it");
	return err;
}

int hb_change_check_bfd(const struct hb_change *c,
			struct netlink_ext_ack *extack)
{
	if (!c->hn->bfd)
		return 0;
	return hb_change_check_groups(c, extack) ?:
	       hb_change_check_sessions(c, extack) ?:
	       hb_change_open_ports(c->hn, extack);
}
