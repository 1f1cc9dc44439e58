// SPDX-License-Identifier: GPL-2.0
/* Requests that change the groups of this node. */
#include <linux/rculist.h>
#include <net/genetlink.h>

#include "floating/floating.h"
#include "group/lease.h"
#include "netlink/change.h"
#include "node/family.h"
#include "peer/step.h"
#include "upcall.h"
#include "wire/view.h"

/* What an error about the whole group points to */
static const struct nlattr *hb_nl_whole(const struct hb_nl_attrs *attrs)
{
	return attrs->nest ?: attrs->tb[HB_A_GROUP_NAME];
}

static int hb_nl_parse_member(const struct nlattr *nest,
			      struct netlink_ext_ack *extack,
			      struct hb_member *member)
{
	const struct nlattr *name = nla_find_nested(nest, HB_A_MEMBER_NAME);
	const struct nlattr *token = nla_find_nested(nest, HB_A_MEMBER_TOKEN);

	if (!name)
		return hb_nl_refuse(extack, nest, -EINVAL, "name the member");
	strscpy(member->name, nla_data(name), sizeof(member->name));
	if (token)
		strscpy(member->token, nla_data(token), sizeof(member->token));
	return hb_nl_parse_name(name, extack);
}

static int hb_nl_parse_members(const struct hb_nl_attrs *attrs, u64 self,
			       struct hb_group *group)
{
	struct hb_terms *terms = &group->q.terms;
	const struct nlattr *attr;
	int i = 0, rem, err;

	nla_for_each_attr(attr, attrs->head, attrs->len, rem) {
		if (nla_type(attr) != HB_A_GROUP_MEMBER)
			continue;
		err = hb_nl_parse_member(attr, attrs->extack,
					 &group->member[i++]);
		if (err)
			return err;
	}
	hb_terms_set_members(terms, group->member);
	for (i = 0; i < terms->n; i++) {
		if (hb_group_member(group, group->member[i].id) != i)
			return hb_nl_refuse(attrs->extack, hb_nl_whole(attrs),
					    -EINVAL,
					    "a group names each member once");
	}
	i = hb_group_member(group, self);
	if (i < 0)
		return hb_nl_refuse(attrs->extack, hb_nl_whole(attrs), -EINVAL,
				    "this node must be a member of each of its groups");
	group->q.self = i;
	return 0;
}

/* The fence compares this text with the paths that the kernel prints. */
static bool hb_nl_is_cgroup(const char *path)
{
	do {
		if (!*path || *path == '/' || *path == '.')
			return false;
		path = strchrnul(path, '/');
	} while (*path++);
	return true;
}

static int hb_nl_check_fence(const struct hb_nl_attrs *attrs,
			     const struct hb_group *group)
{
	const struct hb_terms *terms = &group->q.terms;
	struct netlink_ext_ack *extack = attrs->extack;
	bool target = terms->fence == HB_FENCE_CGROUP ||
		      terms->fence == HB_FENCE_WATCHDOG;

	if (target != !!*group->target || (terms->fence && !terms->fence_us))
		return hb_nl_refuse(extack, hb_nl_whole(attrs), -EINVAL,
				    "a fence needs a fence time, and a target if it is a cgroup or a watchdog");
	if (terms->fence == HB_FENCE_CGROUP && !hb_nl_is_cgroup(group->target))
		return hb_nl_refuse(extack, attrs->tb[HB_A_GROUP_FENCE_TARGET],
				    -EINVAL,
				    "a cgroup is a plain path below /sys/fs/cgroup, as in db.slice");
	return 0;
}

static int hb_nl_parse_subject(const struct hb_nl_attrs *attrs,
			       struct hb_group *group)
{
	const struct nlattr *name = attrs->tb[HB_A_GROUP_SUBJECT];
	struct hb_terms *terms = &group->q.terms;
	int i;

	if (name ? terms->lease_us || terms->fence_us : !terms->lease_us)
		return hb_nl_refuse(attrs->extack, hb_nl_whole(attrs), -EINVAL,
				    "a group has either a lease time, or a subject and no fence");
	if (!name)
		return 0;
	i = hb_group_member(group, hb_auth_node_id(nla_data(name)));
	if (i < 0)
		return hb_nl_refuse(attrs->extack, name, -EINVAL,
				    "the subject must be a member");
	group->q.subject = i;
	terms->members += i;
	return 0;
}

static int hb_nl_parse_run(const struct hb_nl_attrs *attrs,
			   struct hb_group *group)
{
	const struct nlattr *run = attrs->tb[HB_A_GROUP_RUN];
	const struct hb_terms *terms = &group->q.terms;

	if (!run)
		return 0;
	if (strscpy(group->run, nla_data(run), sizeof(group->run)) < 1)
		return hb_nl_refuse(attrs->extack, run, -EINVAL,
				    "the name of a unit has 1 to 255 bytes");
	if (terms->fence != HB_FENCE_CGROUP || terms->dry_run)
		return hb_nl_refuse(attrs->extack, run, -EINVAL,
				    "run needs a cgroup fence, and no dry run");
	if (terms->fence_us >= min_t(u32, terms->lease_us,
				     HB_ADDRESS_LEASE_MAX_US))
		return hb_nl_refuse(attrs->extack, run, -EINVAL,
				    "with run, the fence time must be below the lease time and 5 seconds");
	group->q.elects = true;
	return 0;
}

static u32 hb_nl_u32(const struct nlattr *attr, u32 fallback)
{
	return attr ? nla_get_u32(attr) : fallback;
}

static int hb_nl_parse_terms(const struct hb_nl_attrs *attrs,
			     struct hb_group *group)
{
	struct hb_terms *terms = &group->q.terms;
	struct nlattr **tb = attrs->tb;

	terms->quorum = hb_nl_u32(tb[HB_A_GROUP_QUORUM], terms->n / 2 + 1);
	terms->lease_us = hb_nl_u32(tb[HB_A_GROUP_LEASE_TIME_US], 0);
	terms->fence = hb_nl_u32(tb[HB_A_GROUP_FENCE], HB_FENCE_EVENT);
	terms->fence_us = hb_nl_u32(tb[HB_A_GROUP_FENCE_TIME_US], 0);
	terms->dry_run = hb_nl_u32(tb[HB_A_GROUP_DRY_RUN], false);
	group->fencer.overrun = hb_nl_u32(tb[HB_A_GROUP_OVERRUN],
					  HB_OVERRUN_REPORT);
	if (tb[HB_A_GROUP_FENCE_TARGET])
		strscpy(group->target, nla_data(tb[HB_A_GROUP_FENCE_TARGET]),
			sizeof(group->target));
	if (2 * terms->quorum <= terms->n || terms->quorum > terms->n)
		return hb_nl_refuse(attrs->extack, tb[HB_A_GROUP_QUORUM],
				    -EINVAL,
				    "a quorum is more than half of the members, and at most all members");
	return hb_nl_parse_subject(attrs, group) ?:
	       hb_nl_check_fence(attrs, group) ?:
	       hb_nl_parse_run(attrs, group);
}

int hb_nl_need_group_name(const struct hb_nl_attrs *attrs)
{
	if (attrs->tb[HB_A_GROUP_NAME])
		return hb_nl_parse_name(attrs->tb[HB_A_GROUP_NAME],
					attrs->extack);
	NL_SET_ERR_MSG(attrs->extack, "name the group");
	hb_nl_blame(attrs, NULL, HB_A_GROUP_NAME);
	return -EINVAL;
}

static unsigned int hb_change_views_len(const struct hb_change *c)
{
	struct hb_group *group;
	struct hb_floating *f;
	unsigned int len = 0;

	list_for_each_entry(f, &c->floating, list)
		len += sizeof(struct hb_wire_ballot);
	list_for_each_entry(f, &c->hn->floating, list) {
		if (!hb_change_concerns(c, f->name))
			len += sizeof(struct hb_wire_ballot);
	}
	if (len)
		len += HB_WIRE_TLV_HDR_LEN;
	list_for_each_entry(group, &c->groups, list)
		len += hb_view_len(&group->q.terms);
	list_for_each_entry(group, &c->hn->groups, list) {
		if (!hb_change_concerns(c, group->name))
			len += hb_view_len(&group->q.terms);
	}
	return len;
}

/* Heartbeats name a group by its id. */
static bool hb_change_has_id(const struct hb_change *c, u32 id)
{
	struct hb_group *group;

	list_for_each_entry(group, &c->groups, list) {
		if (group->id == id)
			return true;
	}
	list_for_each_entry(group, &c->hn->groups, list) {
		if (group->id == id && !hb_change_concerns(c, group->name))
			return true;
	}
	return false;
}

static int hb_change_group(struct hb_change *c, const struct hb_nl_attrs *attrs)
{
	const struct nlattr *attr, *whole = hb_nl_whole(attrs);
	struct hb_group *group;
	int rem, err, n = 0;
	bool twice;

	nla_for_each_attr(attr, attrs->head, attrs->len, rem)
		n += nla_type(attr) == HB_A_GROUP_MEMBER;
	if (n < 2 || n > HB_MEMBERS_MAX)
		return hb_nl_refuse(attrs->extack, whole, -EINVAL,
				    "a group has 2 to 64 members");
	group = hb_group_new(c->hn, nla_data(attrs->tb[HB_A_GROUP_NAME]), n);
	if (!group)
		return -ENOMEM;
	twice = hb_change_has_id(c, group->id);
	list_add_tail(&group->list, &c->groups);
	if (twice)
		return hb_nl_refuse(attrs->extack, whole, -EINVAL,
				    "another group has this name, or a name with the same hash");
	err = hb_nl_parse_members(attrs, c->id, group) ?:
	      hb_nl_parse_terms(attrs, group) ?:
	      hb_change_floating(c, attrs, group);
	if (!err && hb_change_views_len(c) > HB_VIEWS_MAX)
		return hb_nl_refuse(attrs->extack, whole, -E2BIG,
				    "a heartbeat has room for 6 groups of 8 members, or 4 groups of 64; one with addresses counts twice");
	return err;
}

static bool hb_change_keeps(const struct hb_group *old,
			    const struct hb_group *new)
{
	return new && !hb_terms_compare(&old->q.terms, &new->q.terms) &&
	       old->q.self == new->q.self &&
	       !strcmp(old->target, new->target) &&
	       !strcmp(old->run, new->run) &&
	       old->fencer.overrun == new->fencer.overrun;
}

/* A member with other settings confirms no lease, so the holder would be
 * fenced.
 */
static int hb_change_check_leases(struct hb_change *c,
				  const struct nlattr *attr,
				  struct netlink_ext_ack *extack)
{
	struct hb_group *old;

	list_for_each_entry(old, &c->hn->groups, list) {
		if (!hb_change_concerns(c, old->name) ||
		    hb_change_keeps(old, hb_group_find(&c->groups, old->name)))
			continue;
		if (old->armed || hb_lease_is_held(old, true))
			return hb_nl_refuse(extack, attr, -EBUSY,
					    "a group can't change while a member holds a lease, or this node is fenced: release the lease first");
	}
	return 0;
}

int hb_change_groups(struct hb_change *c, const struct nlattr *list,
		     struct netlink_ext_ack *extack)
{
	struct nlattr *tb[ARRAY_SIZE(hb_group_change_nl_policy)];
	struct hb_nl_attrs attrs = { .tb = tb, .extack = extack };
	int rem, err;

	c->has_groups = true;
	nla_for_each_nested(attrs.nest, list, rem) {
		attrs.head = nla_data(attrs.nest);
		attrs.len = nla_len(attrs.nest);
		err = nla_parse_nested(tb, ARRAY_SIZE(tb) - 1, attrs.nest,
				       hb_group_change_nl_policy, extack) ?:
		      hb_nl_need_group_name(&attrs) ?:
		      hb_change_group(c, &attrs);
		if (err)
			return err;
	}
	return hb_change_check_leases(c, list, extack);
}

static int hb_change_one_group(struct hb_change *c,
			       const struct hb_nl_attrs *attrs, u8 cmd)
{
	const struct nlattr *name = attrs->tb[HB_A_GROUP_NAME];
	bool exists = hb_group_find(&c->hn->groups, nla_data(name));

	if (exists && cmd == HB_CMD_GROUP_NEW)
		return hb_nl_refuse(attrs->extack, name, -EEXIST,
				    "this node has a group with this name");
	if (!exists && cmd != HB_CMD_GROUP_NEW)
		return hb_nl_refuse(attrs->extack, name, -ENOENT,
				    "this node has no such group");
	c->has_groups = true;
	c->group = nla_data(name);
	return (cmd == HB_CMD_GROUP_DEL ? 0 : hb_change_group(c, attrs)) ?:
	       hb_change_check_leases(c, name, attrs->extack);
}

int hb_nl_group_new_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct hb_nl_attrs attrs = hb_nl_attrs_of(info);
	struct hb_change c;
	int err;

	hb_change_begin(&c, hb_net_of(genl_info_net(info)));
	err = hb_nl_need_group_name(&attrs) ?:
	      hb_change_one_group(&c, &attrs, info->genlhdr->cmd);
	return hb_change_end(&c, err, info->extack);
}

int hb_nl_group_set_doit(struct sk_buff *skb, struct genl_info *info)
{
	return hb_nl_group_new_doit(skb, info);
}

int hb_nl_group_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	return hb_nl_group_new_doit(skb, info);
}

/* Between the old group and the new @group, its members would seem to have
 * none, and so get strict verdicts.
 */
static void hb_change_keep_members(const struct hb_group *group)
{
	struct hb_peer *peer;
	unsigned int i;

	for (i = 0; i < group->q.terms.n; i++) {
		peer = hb_peer_find(group->hn, group->member[i].id);
		if (!peer)
			continue;
		spin_lock_bh(&peer->lock);
		peer->awaits_group = true;
		spin_unlock_bh(&peer->lock);
	}
}

static void hb_change_start_group(struct hb_group *group)
{
	struct hb_peer *peer;
	unsigned int i;

	hb_group_start(group);
	list_del(&group->list);
	list_add_tail_rcu(&group->list, &group->hn->groups);
	for (i = 0; i < group->q.terms.n; i++) {
		peer = hb_peer_find(group->hn, group->member[i].id);
		if (!peer)
			continue;
		spin_lock_bh(&peer->lock);
		peer->awaits_group = false;
		hb_upcall_peer_changed(peer, hb_peer_fell_silent(peer));
		spin_unlock_bh(&peer->lock);
	}
}

/* Later heartbeats may repeat fewer services than the last heartbeat had. */
static void hb_change_set_views_len(struct hb_net *hn, unsigned int len)
{
	struct hb_peer *peer;
	struct hb_path *path;
	unsigned long i;

	WRITE_ONCE(hn->views_len, len ? len + HB_WIRE_TLV_HDR_LEN : 0);
	xa_for_each(&hn->index, i, peer) {
		if (hb_peer_is_bfd(peer))
			continue;
		spin_lock_bh(&peer->lock);
		hb_for_each_path(path, peer)
			path->told.seq = 0;
		spin_unlock_bh(&peer->lock);
	}
}

void hb_change_use_groups(struct hb_change *c)
{
	struct hb_group *old, *new, *safe;
	unsigned int len = hb_change_views_len(c);

	/* A last release still needs the old room. */
	hb_change_use_floating(c);
	hb_change_set_views_len(c->hn, len);
	list_for_each_entry_safe(old, safe, &c->hn->groups, list) {
		if (!hb_change_concerns(c, old->name))
			continue;
		new = hb_group_find(&c->groups, old->name);
		if (hb_change_keeps(old, new)) {
			list_del(&new->list);
			kvfree(new);
			continue;
		}
		/* Only the number stays. The new fence has not acted, so no
		 * takeover may name an expired lease.
		 */
		if (new && !new->q.elects)
			new->q.lease = old->q.lease;
		if (new)
			hb_change_keep_members(new);
		hb_group_del(old, new ? HB_EVENT_TYPE_REPLACED :
					HB_EVENT_TYPE_REMOVED);
	}
	list_for_each_entry_safe(new, safe, &c->groups, list)
		hb_change_start_group(new);
}

void hb_change_forget_groups(struct hb_change *c)
{
	struct hb_group *group, *safe;

	list_for_each_entry_safe(group, safe, &c->groups, list)
		kvfree(group);
}
