// SPDX-License-Identifier: GPL-2.0
/* Dumps of the groups of this node, and of their members. */
#include <net/genetlink.h>
#include <net/sock.h>

#include "netlink/floating.h"
#include "node/family.h"

#define HB_NL_WITNESSES	8

/* Zero values are omitted. */
static int hb_nl_put_some(struct sk_buff *skb, int attr, u64 value)
{
	return value ? nla_put_uint(skb, attr, value) : 0;
}

/* Members with the new settings differ from those with the old ones. */
static bool hb_nl_is_changing(const struct hb_quorum *q, u64 now)
{
	return !hb_quorum_observes(q) &&
	       (hb_quorum_recalls(q, now) || q->says.alive & ~q->agreed);
}

static bool hb_nl_put_run(struct sk_buff *skb, const struct hb_group *group,
			  u64 now)
{
	const struct hb_quorum *q = &group->q;
	bool recalled = q->lease_state == HB_LEASE_STATE_VALID &&
			(q->stops || hb_quorum_recalls(q, now));

	if (!q->elects)
		return false;
	return nla_put_string(skb, HB_A_GROUP_RUN, group->run) ||
	       hb_nl_put_some(skb, HB_A_GROUP_RECALLED, recalled);
}

static bool hb_nl_put_group(struct sk_buff *skb, const struct hb_group *group,
			    u64 now)
{
	const struct hb_quorum *q = &group->q;
	u8 lease = hb_quorum_lease_state(q, now);

	return nla_put_string(skb, HB_A_GROUP_NAME, group->name) ||
	       nla_put_u32(skb, HB_A_GROUP_QUORUM, q->terms.quorum) ||
	       hb_nl_put_some(skb, HB_A_GROUP_LEASE_TIME_US,
			      q->terms.lease_us) ||
	       nla_put_u32(skb, HB_A_GROUP_FENCE, q->terms.fence) ||
	       hb_nl_put_some(skb, HB_A_GROUP_FENCE_TIME_US,
			      q->terms.fence_us) ||
	       (*group->target &&
		nla_put_string(skb, HB_A_GROUP_FENCE_TARGET, group->target)) ||
	       hb_nl_put_some(skb, HB_A_GROUP_DRY_RUN, q->terms.dry_run) ||
	       (hb_quorum_observes(q) &&
		nla_put_string(skb, HB_A_GROUP_SUBJECT,
			       group->member[q->subject].name)) ||
	       hb_nl_put_some(skb, HB_A_GROUP_OVERRUN, group->fencer.overrun) ||
	       hb_nl_put_some(skb, HB_A_GROUP_NEEDED,
			      hb_quorum_needs(q, U64_MAX, now)) ||
	       hb_nl_put_some(skb, HB_A_GROUP_CHANGING,
			      hb_nl_is_changing(q, now)) ||
	       hb_nl_put_some(skb, HB_A_GROUP_LEASE, q->lease) ||
	       hb_nl_put_run(skb, group, now) ||
	       ((!hb_quorum_observes(q) || q->subject == q->self) &&
		nla_put_u32(skb, HB_A_GROUP_STATE, q->state)) ||
	       nla_put_uint(skb, HB_A_GROUP_MEMBERS, q->terms.n) ||
	       nla_put_uint(skb, HB_A_GROUP_PRESENT,
			    hweight64(q->says.alive & q->agreed) + 1) ||
	       nla_put_u32(skb, HB_A_GROUP_LEASE_STATE, lease) ||
	       (lease == HB_LEASE_STATE_VALID &&
		nla_put_uint(skb, HB_A_GROUP_LEASE_LEFT_NS,
			     hb_quorum_safe_ns(q) - now));
}

static int hb_nl_put_witnesses(struct sk_buff *skb,
			       const struct hb_group *group, u64 set)
{
	struct nlattr *nest;
	unsigned int n;

	for (n = 0; set && n < HB_NL_WITNESSES; n++, set &= set - 1) {
		nest = nla_nest_start(skb, HB_A_MEMBER_WITNESS);
		if (!nest || nla_put_string(skb, HB_A_WITNESS_NAME,
					    group->member[__ffs64(set)].name))
			return -EMSGSIZE;
		nla_nest_end(skb, nest);
	}
	return 0;
}

static u64 hb_nl_member_lease(const struct hb_quorum *q, u8 i, u64 now)
{
	if (i == q->self)
		return hb_quorum_lease_state(q, now) == HB_LEASE_STATE_VALID ?
		       q->lease : 0;
	return q->says.alive & q->agreed & BIT_ULL(i) && q->voter[i].holds ?
	       q->voter[i].lease : 0;
}

static bool hb_nl_put_unconfirmed(struct sk_buff *skb,
				  const struct hb_quorum *q, u8 i, u64 now)
{
	return !hb_quorum_observes(q) &&
	       q->says.alive & q->agreed & BIT_ULL(i) &&
	       nla_put_u32(skb, HB_A_MEMBER_UNCONFIRMED,
			   q->voter[i].confirms_ns <= now);
}

/* For a lease time, all its heartbeats had stamps that it has used before. */
static bool hb_nl_is_rolled_back(const struct hb_quorum *q, u8 i)
{
	const struct hb_voter *voter = &q->voter[i];

	return !hb_quorum_observes(q) &&
	       q->says.alive & q->agreed & BIT_ULL(i) &&
	       voter->heard_ns - voter->stamp_ns >
	       (u64)q->terms.lease_us * NSEC_PER_USEC;
}

static bool hb_nl_put_member(struct sk_buff *skb, const struct hb_group *group,
			     u8 i, u64 now)
{
	const struct hb_quorum *q = &group->q;
	struct hb_opinion by;
	u8 state = hb_quorum_judge(q, i, now, &by);

	return nla_put_string(skb, HB_A_MEMBER_NAME, group->member[i].name) ||
	       nla_put_string(skb, HB_A_MEMBER_GROUP, group->name) ||
	       (*group->member[i].token &&
		nla_put_string(skb, HB_A_MEMBER_TOKEN,
			       group->member[i].token)) ||
	       nla_put_u32(skb, HB_A_MEMBER_STATE, state) ||
	       nla_put_u32(skb, HB_A_MEMBER_DIFFERENCE,
			   i == q->self ? 0 : q->voter[i].difference) ||
	       nla_put_uint(skb, HB_A_MEMBER_VOTES, hweight64(by.silent)) ||
	       nla_put_uint(skb, HB_A_MEMBER_HEARD_BY, hweight64(by.alive)) ||
	       nla_put_uint(skb, HB_A_MEMBER_MEMBERS, q->terms.n) ||
	       (state == HB_MEMBER_STATE_DISPUTED &&
		hb_nl_put_witnesses(skb, group, by.alive)) ||
	       hb_nl_put_some(skb, HB_A_MEMBER_LEASE,
			      hb_nl_member_lease(q, i, now)) ||
	       hb_nl_put_some(skb, HB_A_MEMBER_LEADS, q->elects &&
			      hb_quorum_holders(q, now) & BIT_ULL(i)) ||
	       hb_nl_put_unconfirmed(skb, q, i, now) ||
	       hb_nl_put_some(skb, HB_A_MEMBER_ROLLED_BACK,
			      hb_nl_is_rolled_back(q, i)) ||
	       hb_nl_put_some(skb, HB_A_MEMBER_ENDED_LEASE, q->voter[i].ended);
}

static int hb_nl_dump_one(struct sk_buff *skb, struct netlink_callback *cb,
			  u8 cmd, struct hb_group *group, u8 member)
{
	struct hb_floating *f = hb_floating_find(&group->hn->floating,
						 group->name);
	bool full;
	void *hdr;

	hdr = genlmsg_put(skb, NETLINK_CB(cb->skb).portid, cb->nlh->nlmsg_seq,
			  &hb_nl_family, NLM_F_MULTI, cmd);
	if (!hdr)
		return -EMSGSIZE;
	genl_dump_check_consistent(cb, hdr);
	spin_lock_bh(&group->lock);
	if (cmd == HB_CMD_GROUP_GET)
		full = hb_nl_put_group(skb, group, ktime_get_raw_ns());
	else
		full = hb_nl_put_member(skb, group, member, ktime_get_raw_ns());
	spin_unlock_bh(&group->lock);
	if (f && cmd == HB_CMD_GROUP_GET)
		full |= hb_nl_put_floating(skb, f);
	else if (f)
		full |= hb_nl_put_backer(skb, f, member);
	if (full) {
		genlmsg_cancel(skb, hdr);
		return -EMSGSIZE;
	}
	genlmsg_end(skb, hdr);
	return 0;
}

/* args[0] counts the messages that were sent. */
static int hb_nl_dump_groups(struct sk_buff *skb, struct netlink_callback *cb,
			     u8 cmd)
{
	struct hb_net *hn = hb_net_of(sock_net(cb->skb->sk));
	struct hb_group *group;
	unsigned int i, n;
	long seen = 0;

	mutex_lock(&hn->lock);
	cb->seq = hn->generation;
	list_for_each_entry(group, &hn->groups, list) {
		n = cmd == HB_CMD_GROUP_GET ? 1 : group->q.terms.n;
		for (i = 0; i < n; i++) {
			if (seen++ < cb->args[0])
				continue;
			if (hb_nl_dump_one(skb, cb, cmd, group, i))
				goto out;
			cb->args[0]++;
		}
	}
out:
	mutex_unlock(&hn->lock);
	return skb->len;
}

int hb_nl_group_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	return hb_nl_dump_groups(skb, cb, HB_CMD_GROUP_GET);
}

int hb_nl_member_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	return hb_nl_dump_groups(skb, cb, HB_CMD_MEMBER_GET);
}
