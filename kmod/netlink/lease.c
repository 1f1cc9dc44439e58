// SPDX-License-Identifier: GPL-2.0
/* Requests that begin, end and recall a lease. */
#include <linux/pid_namespace.h>
#include <net/genetlink.h>

#include "floating/floating.h"
#include "group/lease.h"
#include "netlink/change.h"
#include "node/family.h"

static int hb_nl_request_lease(struct genl_info *info, struct hb_group *group)
{
	const struct nlattr *lease = info->attrs[HB_A_GROUP_LEASE];
	const struct nlattr *fd = info->attrs[HB_A_GROUP_WATCHDOG_FD];
	const struct nlattr *name = info->attrs[HB_A_GROUP_NAME];
	u64 number = lease ? nla_get_uint(lease) : 0;

	if (group->q.elects && lease)
		return hb_nl_refuse(info->extack, lease, -EINVAL,
				    "this group runs a unit, so only hb-units requests its lease");
	if (!group->q.elects && !number)
		return hb_nl_refuse(info->extack, lease ?: name, -EINVAL,
				    "a lease needs a number, 1 or higher");
	if (group->q.terms.quorum == group->q.terms.n)
		return hb_nl_refuse(info->extack, name, -EINVAL,
				    "the quorum needs all members, so nobody could take over: add a member");
	/* The machine is about to suspend or to reboot. */
	if (group->hn->asleep)
		return hb_nl_refuse(info->extack, name, -EAGAIN,
				    "this node is about to stop");
	/* The lease would begin, and end before the next heartbeat. */
	if (hb_lease_lacks(group, hb_members_slow(group)))
		return hb_nl_refuse(info->extack, name, -EAGAIN,
				    "the intervals of too many members are above half of the lease time");
	return hb_lease_request(group, number, fd ? nla_get_u32(fd) : -1,
				info->extack);
}

static int hb_nl_may_fence(struct sk_buff *skb, struct genl_info *info,
			   const struct hb_group *group)
{
	const struct nlattr *name = info->attrs[HB_A_GROUP_NAME];
	enum hb_fence fence = group->q.terms.fence;

	if (!fence)
		return 0;
	if (!netlink_capable(skb, fence == HB_FENCE_CGROUP ? CAP_KILL :
							     CAP_SYS_BOOT))
		return hb_nl_refuse(info->extack, name, -EPERM,
				    "a cgroup fence needs CAP_KILL, and other fences need CAP_SYS_BOOT");
	if (group->fencer.overrun == HB_OVERRUN_RESET &&
	    !netlink_capable(skb, CAP_SYS_BOOT))
		return hb_nl_refuse(info->extack, name, -EPERM,
				    "a fence that resets the machine after an overrun needs CAP_SYS_BOOT");
	/* There, both capabilities concern only the container. */
	if (task_active_pid_ns(current) != &init_pid_ns)
		return hb_nl_refuse(info->extack, name, -EPERM,
				    "a fence acts on the host, so it is refused in a PID namespace");
	return 0;
}

/* The members decide by the views which changes they may make, so they hear of
 * each request at once.
 */
static int hb_nl_lease_locked(struct sk_buff *skb, struct genl_info *info,
			      struct hb_net *hn)
{
	const struct nlattr *name = info->attrs[HB_A_GROUP_NAME];
	struct hb_group *group = hb_group_find(&hn->groups, nla_data(name));
	int err = 0;

	if (!group)
		return hb_nl_refuse(info->extack, name, -ENOENT,
				    "this node has no such group");
	if (info->genlhdr->cmd == HB_CMD_LEASE_RECALL)
		hb_lease_recall(group);
	else if (info->genlhdr->cmd == HB_CMD_LEASE_DEL)
		err = hb_nl_may_fence(skb, info, group) ?:
		      hb_lease_release(group, info->extack);
	else
		err = hb_nl_may_fence(skb, info, group) ?:
		      hb_nl_request_lease(info, group);
	if (!err && group->q.elects)
		hb_floating_step_all(hn);
	if (!err)
		hb_members_hasten(group);
	return err;
}

int hb_nl_lease_new_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct hb_net *hn = hb_net_of(genl_info_net(info));
	struct hb_nl_attrs attrs = hb_nl_attrs_of(info);
	int err = hb_nl_need_group_name(&attrs);

	if (err)
		return err;
	mutex_lock(&hn->lock);
	err = hb_nl_lease_locked(skb, info, hn);
	mutex_unlock(&hn->lock);
	return err;
}

int hb_nl_lease_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	return hb_nl_lease_new_doit(skb, info);
}

int hb_nl_lease_recall_doit(struct sk_buff *skb, struct genl_info *info)
{
	return hb_nl_lease_new_doit(skb, info);
}
