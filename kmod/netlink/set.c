// SPDX-License-Identifier: GPL-2.0
/* Requests that change something. */
#include <linux/sched.h>
#include <net/genetlink.h>

#include "bfd/bfd.h"
#include "floating/leave.h"
#include "group/lease.h"
#include "netlink/change.h"
#include "node/family.h"
#include "peer/engine.h"
#include "peer/maintenance.h"
#include "peer/native.h"
#include "peer/vrf.h"
#include "service/services.h"

/* The table of a request ends with the last attribute of its operation. */
static bool hb_nl_is_forced(struct genl_info *info, int type)
{
	return nlmsg_find_attr(info->nlhdr, GENL_HDRLEN, type);
}

static int hb_nl_change_one(struct genl_info *info, enum hb_change_op op)
{
	struct hb_nl_attrs attrs = hb_nl_attrs_of(info);
	struct hb_change c;
	int err;

	hb_change_begin(&c, hb_net_of(genl_info_net(info)));
	c.force = hb_nl_is_forced(info, HB_A_PEER_FORCE);
	err = hb_change_end(&c, hb_change_peer(&c, &attrs, op), info->extack);
	hb_nl_wipe_keys(&attrs, HB_A_PEER_KEY);
	return err;
}

int hb_nl_peer_new_doit(struct sk_buff *skb, struct genl_info *info)
{
	return hb_nl_change_one(info, HB_CHANGE_NEW);
}

int hb_nl_path_new_doit(struct sk_buff *skb, struct genl_info *info)
{
	return hb_nl_change_one(info, HB_CHANGE_PATH_NEW);
}

int hb_nl_path_set_doit(struct sk_buff *skb, struct genl_info *info)
{
	return hb_nl_change_one(info, HB_CHANGE_PATH_SET);
}

int hb_nl_path_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	return hb_nl_change_one(info, HB_CHANGE_PATH_DEL);
}

/* Nothing of this can fail, so it is all or nothing. */
static void hb_nl_switch_all(struct hb_net *hn, bool enabled, u8 reason,
			     struct netlink_ext_ack *extack)
{
	struct hb_peer_cfg cfg;
	struct hb_peer *peer;
	unsigned long i;

	if (!enabled && hb_leases_need_node(hn))
		NL_SET_ERR_MSG(extack,
			       "a lease needs this node, so its holder will be fenced");
	if (!enabled) {
		hb_floating_stop_all(hn);
		hb_maintenance_claim(hn, 0);
	}
	xa_for_each(&hn->index, i, peer) {
		/* The peers of another program are no part of the cluster. */
		if (reason == HB_REASON_LEAVE && peer->cfg.owner)
			continue;
		if (reason == HB_REASON_LEAVE)
			atomic64_set(&hn->left_until_ns, U64_MAX);
		cfg = peer->cfg;
		cfg.enabled = enabled;
		hb_engine_configure(peer, &cfg, reason);
		cond_resched();
	}
	hb_change_follow_peers(hn);
	/* A machine that shuts down still runs its NAT, and keeps its gate. */
	if (reason == HB_REASON_LEAVE)
		hb_floating_leave_all(hn);
	hn->generation++;
}

/* The first attribute of a request that is neither of these types, or NULL */
static const struct nlattr *hb_nl_other(struct genl_info *info, int a, int b)
{
	const struct nlattr *attr;
	int rem;

	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rem) {
		if (nla_type(attr) != a && nla_type(attr) != b)
			return attr;
	}
	return NULL;
}

static int hb_nl_check_all(struct genl_info *info)
{
	const struct nlattr *other = hb_nl_other(info, HB_A_PEER_ALL,
						 HB_A_PEER_ENABLED);

	if (other)
		return hb_nl_refuse(info->extack, other, -EINVAL,
				    "all goes with enabled, and with nothing else");
	if (!info->attrs[HB_A_PEER_ENABLED]) {
		NL_SET_ERR_MSG(info->extack, "all goes with enabled, 0 or 1");
		NL_SET_ERR_ATTR_MISS(info->extack, NULL, HB_A_PEER_ENABLED);
		return -EINVAL;
	}
	return 0;
}

int hb_nl_peer_set_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct hb_net *hn = hb_net_of(genl_info_net(info));
	struct hb_nl_attrs attrs = hb_nl_attrs_of(info);
	u32 on;
	int err;

	if (!info->attrs[HB_A_PEER_ALL])
		return hb_nl_change_one(info, HB_CHANGE_SET);
	err = hb_nl_check_all(info);
	if (!err) {
		mutex_lock(&hn->lock);
		on = nla_get_u32(info->attrs[HB_A_PEER_ENABLED]);
		hb_nl_switch_all(hn, on, HB_REASON_ADMIN, info->extack);
		mutex_unlock(&hn->lock);
	}
	hb_nl_wipe_keys(&attrs, HB_A_PEER_KEY);
	return err;
}

int hb_nl_peer_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct hb_net *hn = hb_net_of(genl_info_net(info));
	struct hb_nl_attrs attrs = hb_nl_attrs_of(info);
	int err = 0;

	if (!info->attrs[HB_A_PEER_NAME] == !info->attrs[HB_A_PEER_ALL]) {
		NL_SET_ERR_MSG(info->extack, "say either name or all");
		hb_nl_blame(&attrs, info->attrs[HB_A_PEER_ALL], HB_A_PEER_NAME);
		return -EINVAL;
	}
	if (info->attrs[HB_A_PEER_NAME])
		return hb_nl_change_one(info, HB_CHANGE_DEL);
	mutex_lock(&hn->lock);
	if (!info->attrs[HB_A_PEER_FORCE] && hb_leases_need_node(hn))
		err = hb_nl_refuse(info->extack, info->attrs[HB_A_PEER_ALL],
				   -EBUSY,
				   "a lease needs this node, so a healthy leader would be fenced: release the lease, or force the change");
	if (!err) {
		hb_maintenance_claim(hn, 0);
		hb_engine_del_all(hn, HB_REASON_GOODBYE);
	}
	hb_change_follow_peers(hn);
	hb_bfd_close_ports(hn);
	mutex_unlock(&hn->lock);
	return err;
}

static int hb_nl_check_leave(struct hb_net *hn, struct genl_info *info,
			     u32 reason)
{
	const struct nlattr *other = hb_nl_other(info, HB_A_NODE_LEAVE,
						 HB_A_NODE_LEAVE_REASON);

	if (other)
		return hb_nl_refuse(info->extack, other, -EINVAL,
				    "leave goes with leave-reason only");
	if (reason != HB_REASON_LEAVE && reason != HB_REASON_REBOOT &&
	    reason != HB_REASON_SHUTDOWN)
		return hb_nl_refuse(info->extack,
				    info->attrs[HB_A_NODE_LEAVE_REASON],
				    -EINVAL,
				    "a node leaves with reason leave, reboot or shutdown");
	if (!*hn->name)
		return hb_nl_refuse(info->extack,
				    info->attrs[HB_A_NODE_LEAVE] ?:
				    info->attrs[HB_A_NODE_LEAVE_REASON],
				    -EINVAL,
				    "the node has no name, so it is in no cluster");
	/* A reboot goes on anyway, so the fence must stop the application. */
	if (reason == HB_REASON_LEAVE && hb_leases_are_held(hn, false))
		return hb_nl_refuse(info->extack,
				    info->attrs[HB_A_NODE_LEAVE] ?:
				    info->attrs[HB_A_NODE_LEAVE_REASON],
				    -EBUSY,
				    "this node holds a lease, and would be fenced: release the lease first");
	return 0;
}

static int hb_nl_leave(struct genl_info *info)
{
	const struct nlattr *attr = info->attrs[HB_A_NODE_LEAVE_REASON];
	u32 reason = attr ? nla_get_u32(attr) : HB_REASON_LEAVE;
	struct hb_net *hn = hb_net_of(genl_info_net(info));
	int err;

	mutex_lock(&hn->lock);
	err = hb_nl_check_leave(hn, info, reason);
	if (!err)
		hb_nl_switch_all(hn, false, reason, info->extack);
	mutex_unlock(&hn->lock);
	return err;
}

int hb_nl_node_set_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct hb_nl_attrs attrs = hb_nl_attrs_of(info);
	struct hb_change c;
	int err;

	if (info->attrs[HB_A_NODE_LEAVE] ||
	    info->attrs[HB_A_NODE_LEAVE_REASON]) {
		err = hb_nl_leave(info);
	} else {
		hb_change_begin(&c, hb_net_of(genl_info_net(info)));
		err = hb_change_end(&c, hb_change_node(&c, &attrs),
				    info->extack);
	}
	hb_nl_wipe_keys(&attrs, HB_A_NODE_KEY);
	return err;
}

static bool hb_nl_node_is_used(struct hb_net *hn)
{
	unsigned int i;

	for (i = 0; hn->services && i < HB_SERVICES_MAX; i++) {
		if (hn->services->slot[i].name_len)
			return true;
	}
	return !xa_empty(&hn->index) || !list_empty(&hn->groups);
}

/* The events stay, because their readers may still need the last ones. */
static void hb_nl_node_forget(struct hb_net *hn)
{
	hb_vrf_close(hn, hb_native.listener);
	hb_sock_use(&hn->listener[hb_native.listener], &(struct hb_socks) {});
	hn->port = 0;
	memset(hn->name, 0, sizeof(hn->name));
	WRITE_ONCE(hn->id, 0);
	hb_maintenance_set_own(hn, 0);
	hb_maintenance_report_absent(hn, true);
	WRITE_ONCE(hn->strict, false);
	memzero_explicit(&hn->secrets, sizeof(hn->secrets));
	hn->generation++;
}

int hb_nl_node_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *name = info->attrs[HB_A_NODE_NAME];
	struct hb_net *hn = hb_net_of(genl_info_net(info));
	int err = 0;

	if (!name) {
		NL_SET_ERR_MSG(info->extack, "say which node");
		NL_SET_ERR_ATTR_MISS(info->extack, NULL, HB_A_NODE_NAME);
		return -EINVAL;
	}
	mutex_lock(&hn->lock);
	if (!*hn->name || !hb_nl_is_name(name, hn->name))
		err = hb_nl_refuse(info->extack, name, -ENOENT,
				   "this is not the name of this node");
	else if (hb_nl_node_is_used(hn))
		err = hb_nl_refuse(info->extack, name, -EBUSY,
				   "the node has a peer, a group or a service: delete these first");
	else
		hb_nl_node_forget(hn);
	mutex_unlock(&hn->lock);
	return err;
}

/* One part of a transaction */
static int hb_nl_change_nest(struct hb_change *c, const struct nlattr *nest,
			     struct netlink_ext_ack *extack)
{
	static const u8 ops[] = {
		[HB_A_CHANGE_PEER_NEW] = HB_CHANGE_NEW,
		[HB_A_CHANGE_PEER_SET] = HB_CHANGE_SET,
		[HB_A_CHANGE_PEER_DEL] = HB_CHANGE_DEL,
	};
	bool node = nla_type(nest) == HB_A_CHANGE_NODE;
	int n_attrs = node ? ARRAY_SIZE(hb_node_change_nl_policy) :
			     ARRAY_SIZE(hb_peer_change_nl_policy);
	struct nlattr *tb[HB_A_PEER_MAX + 1] = {};
	struct hb_nl_attrs attrs = {
		.tb = tb,
		.head = nla_data(nest),
		.len = nla_len(nest),
		.nest = nest,
		.extack = extack,
	};
	int err;

	BUILD_BUG_ON((int)HB_A_NODE_MAX > (int)HB_A_PEER_MAX);
	err = nla_parse_nested(tb, n_attrs - 1, nest,
			       node ? hb_node_change_nl_policy :
				      hb_peer_change_nl_policy, extack);
	if (err)
		return err;
	return node ? hb_change_node(c, &attrs) :
		      hb_change_peer(c, &attrs, ops[nla_type(nest)]);
}

static void hb_nl_wipe_nest(const struct nlattr *nest)
{
	struct hb_nl_attrs attrs = {
		.head = nla_data(nest),
		.len = nla_len(nest),
	};

	hb_nl_wipe_keys(&attrs, nla_type(nest) == HB_A_CHANGE_NODE ?
				HB_A_NODE_KEY : HB_A_PEER_KEY);
}

int hb_nl_change_doit(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *attr, *node = info->attrs[HB_A_CHANGE_NODE];
	struct hb_change c;
	int rem, err = 0;

	hb_change_begin(&c, hb_net_of(genl_info_net(info)));
	c.force = info->attrs[HB_A_CHANGE_FORCE];
	c.check_only = info->attrs[HB_A_CHANGE_CHECK_ONLY];
	/* The node comes first, because its peers depend on its keys. */
	if (node)
		err = hb_nl_change_nest(&c, node, info->extack);
	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rem) {
		if (err)
			break;
		if (nla_type(attr) == HB_A_CHANGE_FORCE ||
		    nla_type(attr) == HB_A_CHANGE_CHECK_ONLY)
			continue;
		if (nla_type(attr) == HB_A_CHANGE_SERVICES) {
			err = hb_change_services(&c, attr, info->extack);
		} else if (nla_type(attr) == HB_A_CHANGE_GROUPS) {
			err = hb_change_groups(&c, attr, info->extack);
		} else if (nla_type(attr) != HB_A_CHANGE_NODE) {
			err = hb_nl_change_nest(&c, attr, info->extack);
		} else if (attr != node) {
			NL_SET_ERR_MSG_ATTR(info->extack, attr,
					    "a request names the node once");
			err = -EINVAL;
		}
		cond_resched();
	}
	err = hb_change_end(&c, err, info->extack);
	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rem)
		hb_nl_wipe_nest(attr);
	return err;
}
