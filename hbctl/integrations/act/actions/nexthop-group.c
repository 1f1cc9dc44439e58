// SPDX-License-Identifier: GPL-2.0
/* Read a nexthop, and replace a group. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <linux/nexthop.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>

#include "base/array.h"
#include "integrations/act/actions/nexthop-group.h"

bool nexthop_is_users(const struct nexthop *nexthop)
{
	return nexthop->n && nexthop->protocol != RTPROT_ZEBRA;
}

bool members_have(const struct member *members, size_t n, __u32 id)
{
	for (size_t i = 0; i < n; i++)
		if (members[i].id == id)
			return true;
	return false;
}

/* Older kernels leave garbage in the fields that they do not use, and refuse a
 * request that has it.
 */
static void members_clean(struct nexthop *group, const struct nlattr *flags)
{
	bool wide = flags && nla_get_u32(flags) & NHA_REPLY_WIDE;

	hb_for_each(member, group->members, group->n) {
		member->reserved = 0;
		if (!wide)
			member->weight_high = 0;
	}
}

static void nexthop_take(struct nlmsghdr *nlh, void *arg)
{
	const struct nhmsg *head = nlmsg_data(nlh);
	struct nlattr *tb[NHA_COUNTED + 1], *group;
	struct nexthop *nexthop = arg;
	struct hb_addr *gateway = &nexthop->gateway;

	if (nlmsg_parse(nlh, sizeof(*head), tb, NHA_COUNTED, NULL))
		return;
	nexthop->protocol = head->nh_protocol;
	if (tb[NHA_GROUP_TYPE])
		nexthop->type = nla_get_u16(tb[NHA_GROUP_TYPE]);
	nexthop->fdb = tb[NHA_FDB];
	nexthop->counted = tb[NHA_COUNTED] && nla_get_u32(tb[NHA_COUNTED]);
	gateway->ifindex = tb[NHA_OIF] ? nla_get_u32(tb[NHA_OIF]) : 0;
	if (tb[NHA_GATEWAY])
		gateway->len = nla_memcpy(gateway->bytes, tb[NHA_GATEWAY],
					  sizeof(gateway->bytes));
	group = tb[NHA_GROUP];
	if (!group)
		return;
	nexthop->n = nla_len(group) / sizeof(struct member);
	nexthop->members = hb_need(malloc(nla_len(group)));
	nla_memcpy(nexthop->members, group, nla_len(group));
	members_clean(nexthop, tb[NHA_REPLY_FLAGS]);
}

static struct nl_msg *request_new(int type, int flags, __u32 id, __u8 protocol,
				  size_t more)
{
	struct nl_msg *msg = hb_need(nlmsg_alloc_size(getpagesize() + more));
	struct nhmsg head = { .nh_protocol = protocol };

	nlmsg_put(msg, 0, 0, type, 0, flags);
	nlmsg_append(msg, &head, sizeof(head), NLMSG_ALIGNTO);
	nla_put_u32(msg, NHA_ID, id);
	return msg;
}

int nexthop_ask(__u32 id, hb_rtnl_take *take, void *arg)
{
	struct nl_msg *msg = request_new(RTM_GETNEXTHOP, 0, id, 0, 0);
	int err = hb_rtnl_ask(msg, take, arg);

	nlmsg_free(msg);
	return err;
}

int nexthop_read(__u32 id, struct nexthop *nexthop)
{
	*nexthop = (struct nexthop){ id };
	return nexthop_ask(id, nexthop_take, nexthop);
}

/* A resilient group keeps the buckets and timers that the request omits. */
int nexthop_replace(const struct nexthop *group, const struct member *members,
		    size_t n)
{
	size_t size = n * sizeof(*members);
	struct nl_msg *msg = request_new(RTM_NEWNEXTHOP,
					 NLM_F_REPLACE | NLM_F_ACK, group->id,
					 group->protocol, size);
	int err;

	nla_put(msg, NHA_GROUP, (int)size, members);
	nla_put_u16(msg, NHA_GROUP_TYPE, group->type);
	if (group->fdb)
		nla_put_flag(msg, NHA_FDB);
	if (group->counted)
		nla_put_u32(msg, NHA_COUNTED, true);
	err = hb_rtnl_ask(msg, nexthop_take, &(struct nexthop){ });
	nlmsg_free(msg);
	return err;
}
