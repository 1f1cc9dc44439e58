// SPDX-License-Identifier: GPL-2.0
/* Attributes of requests: names, keys and paths. */
#include <linux/ctype.h>
#include <linux/inetdevice.h>
#include <linux/netdevice.h>
#include <net/genetlink.h>
#include <net/ipv6.h>

#include "node/family.h"
#include "netlink/netlink.h"

void hb_nl_blame(const struct hb_nl_attrs *attrs, const struct nlattr *attr,
		 int missing)
{
	if (attr)
		NL_SET_BAD_ATTR(attrs->extack, attr);
	else
		NL_SET_ERR_ATTR_MISS(attrs->extack, attrs->nest, missing);
}

struct hb_nl_attrs hb_nl_attrs_of(struct genl_info *info)
{
	return (struct hb_nl_attrs) {
		.tb = info->attrs,
		.head = nlmsg_attrdata(info->nlhdr, GENL_HDRLEN),
		.len = nlmsg_attrlen(info->nlhdr, GENL_HDRLEN),
		.extack = info->extack,
	};
}

int hb_nl_parse_name(const struct nlattr *attr, struct netlink_ext_ack *extack)
{
	const char *name = nla_data(attr);

	if (!*name)
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "a name has 1 to 63 bytes");
	for (; *name; name++) {
		if (!isascii(*name) ||
		    !(isalnum(*name) || strchr("._-:@", *name)))
			return hb_nl_refuse(extack, attr, -EINVAL,
					    "a name has letters, digits and ._-:@ only");
	}
	return 0;
}

int hb_nl_copy_name(const struct nlattr *attr, struct netlink_ext_ack *extack,
		    const char **name)
{
	const char *given = attr ? nla_data(attr) : NULL;

	if (!given)
		return 0;
	if (*given && hb_nl_parse_name(attr, extack))
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "an owner or a service has letters, digits and ._-:@ only");
	*name = *given ? kstrdup(given, GFP_KERNEL_ACCOUNT) : NULL;
	return *given && !*name ? -ENOMEM : 0;
}

int hb_nl_parse_bfd_key(const struct nlattr *attr,
			struct netlink_ext_ack *extack, struct hb_bfd_key *key)
{
	struct nlattr *tb[HB_A_BFD_KEY_MAX + 1];
	const struct nlattr *secret;
	int err;

	err = nla_parse_nested(tb, HB_A_BFD_KEY_MAX, attr, hb_bfd_key_nl_policy,
			       extack);
	if (err)
		return err;
	secret = tb[HB_A_BFD_KEY_SECRET];
	if (!secret || !nla_len(secret))
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "a key of BFD has a secret of 1 to 20 bytes");
	key->id = tb[HB_A_BFD_KEY_ID] ? nla_get_u32(tb[HB_A_BFD_KEY_ID]) : 0;
	key->len = nla_memcpy(key->secret, secret, sizeof(key->secret));
	return 0;
}

static int hb_nl_parse_key(const struct nlattr *attr,
			   struct netlink_ext_ack *extack,
			   struct hb_key_change *change)
{
	struct nlattr *tb[HB_A_KEY_MAX + 1];
	unsigned int slot = 0;
	int err;

	err = nla_parse_nested(tb, ARRAY_SIZE(hb_key_nl_policy) - 1, attr,
			       hb_key_nl_policy, extack);
	if (err)
		return err;
	if (tb[HB_A_KEY_SLOT])
		slot = nla_get_u32(tb[HB_A_KEY_SLOT]) - 1;
	if ((change->set | change->clear) & BIT(slot))
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "key slot is named twice");
	if (!tb[HB_A_KEY_SECRET]) {
		change->clear |= BIT(slot);
		return 0;
	}
	change->set |= BIT(slot);
	nla_memcpy(change->secret[slot], tb[HB_A_KEY_SECRET], HB_KEY_LEN);
	return 0;
}

int hb_nl_parse_keys(const struct hb_nl_attrs *attrs, int attrtype,
		     const struct nlattr *send, struct hb_key_change *change)
{
	const struct nlattr *attr;
	int rem, err;

	memset(change, 0, sizeof(*change));
	if (send)
		change->send = nla_get_u32(send);
	change->attr = send;
	nla_for_each_attr(attr, attrs->head, attrs->len, rem) {
		if (nla_type(attr) != attrtype)
			continue;
		if (!send)
			change->attr = attr;
		err = hb_nl_parse_key(attr, attrs->extack, change);
		if (err)
			return err;
	}
	return 0;
}

void hb_nl_wipe_keys(const struct hb_nl_attrs *attrs, int attrtype)
{
	int bfd = attrtype == HB_A_NODE_KEY ? HB_A_NODE_BFD_KEY :
					      HB_A_PEER_BFD_KEY;
	const struct nlattr *attr;
	struct nlattr *part;
	int rem, left;

	BUILD_BUG_ON((int)HB_A_NODE_KEY == (int)HB_A_PEER_KEY);
	BUILD_BUG_ON((int)HB_A_KEY_SECRET != (int)HB_A_BFD_KEY_SECRET);
	nla_for_each_attr(attr, attrs->head, attrs->len, rem) {
		if (nla_type(attr) != attrtype && nla_type(attr) != bfd)
			continue;
		nla_for_each_nested(part, attr, left) {
			if (nla_type(part) == HB_A_KEY_SECRET)
				memzero_explicit(nla_data(part), nla_len(part));
		}
	}
}

int hb_nl_check_slots(u8 set, u8 *send, const struct hb_key_change *change,
		      struct netlink_ext_ack *extack)
{
	u8 after = (set | change->set) & ~change->clear;

	if (change->send)
		*send = change->send - 1;
	else if (!set && after)
		*send = ffs(after) - 1;
	if (!after && change->send)
		return hb_nl_refuse(extack, change->attr, -EINVAL,
				    "key-send needs a key");
	if (!after || (after & BIT(*send)))
		return 0;
	if (change->send)
		return hb_nl_refuse(extack, change->attr, -EINVAL,
				    "key-send names an empty key slot, the other one holds the key");
	return hb_nl_refuse(extack, change->attr, -EINVAL,
			    "the key slot that is sent with can't be emptied: key-send has to name the other one");
}

static int hb_nl_check_addr4(const struct nlattr *attr,
			     struct netlink_ext_ack *extack)
{
	__be32 addr = nla_get_in_addr(attr);

	if (ipv4_is_zeronet(addr) || ipv4_is_multicast(addr) ||
	    ipv4_is_lbcast(addr))
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "address is not a unicast address");
	return 0;
}

static int hb_nl_check_addr6(const struct nlattr *attr, struct nlattr **tb,
			     struct netlink_ext_ack *extack)
{
	struct in6_addr addr = nla_get_in6_addr(attr);

	if (ipv6_addr_any(&addr) || ipv6_addr_is_multicast(&addr) ||
	    ipv6_addr_v4mapped(&addr))
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "address is not an IPv6 unicast address");
	if ((ipv6_addr_type(&addr) & IPV6_ADDR_LINKLOCAL) &&
	    !tb[HB_A_PATH_IFINDEX] && !tb[HB_A_PATH_IFNAME])
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "a link-local address needs a device");
	return 0;
}

static int hb_nl_parse_addr(const struct nlattr *nest, struct nlattr **tb,
			    bool has_ip6, struct netlink_ext_ack *extack,
			    struct hb_addr *to)
{
	const struct nlattr *addr4 = tb[HB_A_PATH_ADDR4];
	const struct nlattr *addr6 = tb[HB_A_PATH_ADDR6];

	if (addr4 && addr6)
		return hb_nl_refuse(extack, nest, -EINVAL,
				    "a path has one address, addr4 or addr6");
	if (addr4) {
		to->family = AF_INET;
		to->v4 = nla_get_in_addr(addr4);
		return hb_nl_check_addr4(addr4, extack);
	}
	if (!has_ip6)
		return hb_nl_refuse(extack, addr6, -EAFNOSUPPORT,
				    "this node has no IPv6");
	to->family = AF_INET6;
	to->v6 = nla_get_in6_addr(addr6);
	return hb_nl_check_addr6(addr6, tb, extack);
}

static bool hb_nl_is_loopback(u16 family, const struct in6_addr *addr)
{
	return family == AF_INET ? ipv4_is_loopback(addr->s6_addr32[0]) :
				   ipv6_addr_loopback(addr);
}

static int hb_nl_parse_local(struct nlattr **tb, struct netlink_ext_ack *extack,
			     struct hb_nl_path *path)
{
	const struct nlattr *local4 = tb[HB_A_PATH_LOCAL4];
	const struct nlattr *local6 = tb[HB_A_PATH_LOCAL6];
	const struct nlattr *attr = local4 ?: local6;
	u16 family = path->to.family;

	if (!attr)
		return 0;
	if ((local4 && family != AF_INET) || (local6 && family != AF_INET6))
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "local4 goes with addr4, and local6 with addr6");
	nla_memcpy(&path->local.v6, attr, sizeof(path->local.v6));
	if (hb_nl_is_loopback(family, &path->local.v6) &&
	    !hb_nl_is_loopback(family, &path->to.v6))
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "a loopback address reaches no other machine");
	return local4 ? hb_nl_check_addr4(attr, extack) :
			hb_nl_check_addr6(attr, tb, extack);
}

static int hb_nl_parse_device(struct nlattr **tb, struct net *net,
			      struct netlink_ext_ack *extack,
			      struct hb_nl_path *path)
{
	const struct nlattr *ifindex = tb[HB_A_PATH_IFINDEX];
	const struct nlattr *ifname = tb[HB_A_PATH_IFNAME];
	struct net_device *dev;

	if (ifindex && ifname)
		return hb_nl_refuse(extack, ifname, -EINVAL,
				    "a path has one device, ifindex or ifname");
	if (ifname && !dev_valid_name(nla_data(ifname)))
		return hb_nl_refuse(extack, ifname, -EINVAL,
				    "the name of a device has 1 to 15 bytes, and no space, slash or colon");
	if (ifname) {
		strscpy_pad(path->local.dev, nla_data(ifname), IFNAMSIZ);
		rcu_read_lock();
		dev = dev_get_by_name_rcu(net, path->local.dev);
		path->to.ifindex = dev ? dev->ifindex : HB_DEVICE_MISSING;
		rcu_read_unlock();
	}
	if (!ifindex)
		return 0;
	path->to.ifindex = nla_get_u32(ifindex);
	rcu_read_lock();
	dev = dev_get_by_index_rcu(net, path->to.ifindex);
	if (dev)
		strscpy_pad(path->local.dev, dev->name, IFNAMSIZ);
	rcu_read_unlock();
	if (!dev)
		return hb_nl_refuse(extack, ifindex, -ENODEV,
				    "there is no such device");
	return 0;
}

static int hb_nl_check_settable(struct nlattr **tb,
				struct netlink_ext_ack *extack)
{
	int type;

	for (type = HB_A_PATH_IFINDEX + 1; type <= HB_A_PATH_MAX; type++) {
		if (type >= HB_A_PATH_IFNAME && type <= HB_A_PATH_LOCAL6)
			continue;
		if (tb[type] && type != HB_A_PATH_ANY_ADDRESS)
			return hb_nl_refuse(extack, tb[type], -EINVAL,
					    "this attribute of a path is only in replies");
	}
	return 0;
}

static int hb_nl_check_any(struct nlattr **tb, struct netlink_ext_ack *extack)
{
	int type;

	for (type = HB_A_PATH_INDEX + 1; type <= HB_A_PATH_LOCAL6; type++) {
		if (tb[type])
			return hb_nl_refuse(extack, tb[type], -EINVAL,
					    "a path to any address has no address, port, device or local address");
	}
	return 0;
}

int hb_nl_parse_path(const struct nlattr *attr, struct net *net, u16 port,
		     bool has_ip6, struct netlink_ext_ack *extack,
		     struct hb_nl_path *path)
{
	struct nlattr *tb[HB_A_PATH_MAX + 1];
	int err;

	memset(path, 0, sizeof(*path));
	path->attr = attr;
	err = nla_parse_nested(tb, HB_A_PATH_MAX, attr, hb_path_nl_policy,
			       extack) ?:
	      hb_nl_check_settable(tb, extack);
	if (err)
		return err;
	if (tb[HB_A_PATH_INDEX]) {
		path->has_index = true;
		path->index = nla_get_u32(tb[HB_A_PATH_INDEX]);
	}
	if (tb[HB_A_PATH_ANY_ADDRESS] &&
	    nla_get_u32(tb[HB_A_PATH_ANY_ADDRESS])) {
		path->has_addr = true;
		return hb_nl_check_any(tb, extack);
	}
	path->to.port = htons(tb[HB_A_PATH_PORT] ?
			      nla_get_u16(tb[HB_A_PATH_PORT]) : port);
	path->has_addr = tb[HB_A_PATH_ADDR4] || tb[HB_A_PATH_ADDR6];
	if (path->has_addr)
		err = hb_nl_parse_addr(attr, tb, has_ip6, extack, &path->to);
	return err ?: hb_nl_parse_local(tb, extack, path) ?:
		      hb_nl_parse_device(tb, net, extack, path);
}
