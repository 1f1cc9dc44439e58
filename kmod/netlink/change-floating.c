// SPDX-License-Identifier: GPL-2.0
/* The part of a change that concerns the floating addresses of groups */
#include <linux/delay.h>
#include <net/ipv6.h>

#include "floating/announce.h"
#include "floating/floating.h"
#include "floating/leave.h"
#include "floating/link.h"
#include "netlink/change.h"
#include "wire/auth.h"
#include "wire/terms.h"

/* For the heartbeats that carry a last release */
#define HB_CHANGE_RELEASE_US	(10UL * HB_INTERVAL_MIN_US)
#define HB_CHANGE_PROBE_MS	100

static bool hb_nl_can_float4(__be32 addr)
{
	return !ipv4_is_zeronet(addr) && !ipv4_is_loopback(addr) &&
	       !ipv4_is_multicast(addr) && !ipv4_is_lbcast(addr);
}

/* The gate does not tell devices apart, so a link-local address can't float. */
static bool hb_nl_can_float6(const struct in6_addr *addr)
{
	return (ipv6_addr_type(addr) & ~IPV6_ADDR_SITELOCAL) ==
	       IPV6_ADDR_UNICAST;
}

static int hb_nl_parse_address(const struct nlattr *nest,
			       struct netlink_ext_ack *extack,
			       struct hb_gate_address *address)
{
	const struct nlattr *v4 = nla_find_nested(nest, HB_A_ADDRESS_ADDR4);
	const struct nlattr *v6 = nla_find_nested(nest, HB_A_ADDRESS_ADDR6);
	const struct nlattr *dev = nla_find_nested(nest, HB_A_ADDRESS_IFNAME);
	const struct nlattr *len;
	u8 bits = v4 ? 32 : 128;

	len = nla_find_nested(nest, HB_A_ADDRESS_PREFIX_LEN);
	address->prefix_len = len ? nla_get_u32(len) : bits;
	if (!v4 == !v6 || address->prefix_len > bits)
		return hb_nl_refuse(extack, nest, -EINVAL,
				    "say either addr4 or addr6, and a prefix that is no longer");
	if (nla_find_nested(nest, HB_A_ADDRESS_IFINDEX))
		return hb_nl_refuse(extack, nest, -EINVAL,
				    "name the device with ifname, which outlasts its index");
	if (nla_find_nested(nest, HB_A_ADDRESS_RIVAL))
		return hb_nl_refuse(extack, nest, -EINVAL,
				    "only a reply names a rival");
	if (v4)
		ipv6_addr_set_v4mapped(nla_get_in_addr(v4), &address->addr);
	else
		address->addr = nla_get_in6_addr(v6);
	if (v4 ? !hb_nl_can_float4(nla_get_in_addr(v4)) :
		 !hb_nl_can_float6(&address->addr))
		return hb_nl_refuse(extack, nest, -EINVAL,
				    "a virtual IP must be a unicast address beyond the link");
	if (dev)
		strscpy(address->dev, nla_data(dev), sizeof(address->dev));
	return 0;
}

/* Each group has an election of its own, so an address that changed its group
 * in one step could have a holder in each.
 */
static bool hb_change_floats_elsewhere(struct list_head *list, const char *name,
				       const struct in6_addr *addr)
{
	struct hb_floating *f;

	list_for_each_entry(f, list, list) {
		if (strcmp(f->name, name) && hb_gate_find(&f->gate, addr))
			return true;
	}
	return false;
}

/* A node whose gates are lifted may have missed both steps. As at a boot, it
 * probes for the address before it holds.
 */
static bool hb_change_takes_from_group(const struct hb_change *c,
				       const char *name,
				       const struct in6_addr *addr)
{
	struct hb_floating *f;
	bool lifted = true;

	list_for_each_entry(f, &c->hn->floating, list)
		lifted &= hb_gate_is_lifted(&f->gate) &&
			  hb_change_concerns(c, f->name);
	return !lifted &&
	       hb_change_floats_elsewhere(&c->hn->floating, name, addr);
}

static int hb_change_add_address(struct hb_change *c, const struct nlattr *nest,
				 struct netlink_ext_ack *extack,
				 struct hb_floating *f)
{
	struct hb_gate_address *address = &f->gate.address[f->gate.n];
	const struct in6_addr *addr = &address->addr;
	int err;

	if (f->gate.n == HB_ADDRESSES_MAX)
		return hb_nl_refuse(extack, nest, -E2BIG,
				    "a group has at most 32 addresses");
	err = hb_nl_parse_address(nest, extack, address);
	if (err)
		return err;
	if (hb_gate_find(&f->gate, addr) ||
	    hb_change_floats_elsewhere(&c->floating, f->name, addr) ||
	    hb_change_takes_from_group(c, f->name, addr))
		return hb_nl_refuse(extack, nest, -EEXIST,
				    "a group has this address already: to give it another group, first remove it on all members");
	if (!f->installer.dry_run && !hb_floating_has(c->hn, addr) &&
	    !nla_find_nested(nest, HB_A_ADDRESS_RECLAIM) &&
	    hb_link_find(c->hn->net, address, HB_LINK_ALL).ifindex)
		return hb_nl_refuse(extack, nest, -EADDRNOTAVAIL,
				    "this machine has the address already, so it can't be a virtual IP");
	hb_terms_add_address(hb_backing_own(&f->b), addr->s6_addr);
	f->gate.n++;
	return 0;
}

/* The group has found each name. */
static void hb_nl_parse_rank(const struct nlattr *nest, struct hb_floating *f)
{
	const struct nlattr *name = nla_find_nested(nest, HB_A_MEMBER_NAME);
	const struct nlattr *rank = nla_find_nested(nest, HB_A_MEMBER_RANK);
	u8 i = hb_backing_find(&f->b, hb_auth_node_id(nla_data(name)));

	f->member[i].rank = rank ? nla_get_u32(rank) : 0;
	hb_terms_add_rank(hb_backing_own(&f->b), f->b.member[i].id,
			  f->member[i].rank);
}

static int hb_change_parse_lists(struct hb_change *c,
				 const struct hb_nl_attrs *attrs,
				 struct hb_floating *f)
{
	const struct nlattr *attr;
	int rem, err = 0;

	nla_for_each_attr(attr, attrs->head, attrs->len, rem) {
		if (!err && nla_type(attr) == HB_A_GROUP_ADDRESS)
			err = hb_change_add_address(c, attr, attrs->extack, f);
		else if (nla_type(attr) == HB_A_GROUP_MEMBER)
			hb_nl_parse_rank(attr, f);
	}
	hb_backing_own(&f->b)->rank = f->member[f->b.terms.self].rank;
	return err;
}

static u32 hb_nl_setting(const struct hb_nl_attrs *attrs, int type)
{
	return attrs->tb[type] ? nla_get_u32(attrs->tb[type]) : 0;
}

/* The attribute that gives a group a holder, or NULL */
static const struct nlattr *hb_nl_elects(const struct hb_nl_attrs *attrs)
{
	return attrs->tb[HB_A_GROUP_ADDRESS] ?: attrs->tb[HB_A_GROUP_RUN];
}

static int hb_nl_parse_backing(const struct hb_nl_attrs *attrs,
			       const struct hb_group *group,
			       struct hb_floating *f)
{
	const struct nlattr *service = attrs->tb[HB_A_GROUP_SERVICE];
	const struct nlattr *blame = hb_nl_elects(attrs);
	struct hb_ballot *own = hb_backing_own(&f->b);
	struct hb_backing_terms *terms = &f->b.terms;

	f->service_optional = hb_nl_setting(attrs, HB_A_GROUP_SERVICE_OPTIONAL);
	terms->preempt_us = hb_nl_setting(attrs, HB_A_GROUP_PREEMPT_US);
	own->readiness.preempt_us = terms->preempt_us;
	terms->alone = hb_nl_setting(attrs, HB_A_GROUP_ALLOW_SPLIT_BRAIN);
	terms->follows = hb_nl_setting(attrs, HB_A_GROUP_FOLLOW_LEADER);
	if (hb_quorum_observes(&group->q))
		return hb_nl_refuse(attrs->extack, blame, -EINVAL,
				    "a group with a subject has no addresses");
	if (f->runs && (terms->alone || terms->follows || service ||
			f->installer.dry_run))
		return hb_nl_refuse(attrs->extack, attrs->tb[HB_A_GROUP_RUN],
				    -EINVAL,
				    "run excludes allow-split-brain, follow-leader, service and address-dry-run");
	if (terms->alone ? group->q.terms.n != 2 : group->q.terms.n == 2)
		return hb_nl_refuse(attrs->extack, blame, -EINVAL,
				    "addresses need a third member, or else exactly two and allow-split-brain");
	if (terms->follows && (terms->alone || terms->preempt_us))
		return hb_nl_refuse(attrs->extack, blame, -EINVAL,
				    "follow-leader excludes allow-split-brain and preempt-us");
	if (f->service_optional && !service)
		return hb_nl_refuse(attrs->extack, blame, -EINVAL,
				    "service-optional needs a service");
	if (!service)
		return 0;
	strscpy(f->service, nla_data(service), sizeof(f->service));
	hb_terms_set_service(own, f->service, f->service_optional);
	return hb_nl_parse_name(service, attrs->extack);
}

/* With another name, or in another election, this node starts anew. */
static struct hb_floating *hb_change_old_floating(const struct hb_change *c,
						  const struct hb_floating *f)
{
	struct hb_floating *old = hb_floating_find(&c->hn->floating, f->name);

	return old && old->b.member[old->b.terms.self].id == c->id &&
	       old->installer.dry_run == f->installer.dry_run ? old : NULL;
}

static int hb_change_check_step(const struct hb_change *c,
				const struct hb_nl_attrs *attrs,
				const struct hb_floating *f)
{
	const struct nlattr *blame = hb_nl_elects(attrs);
	struct hb_floating *old = hb_floating_find(&c->hn->floating, f->name);
	int err;

	if (!old || old->installer.dry_run || c->force)
		return 0;
	/* Its promises have ended, so it starts anew, as at a boot. */
	if (hb_gate_is_lifted(&old->gate))
		return 0;
	spin_lock_bh(&old->lock);
	err = hb_backing_check(&f->b, &old->b, ktime_get_raw_ns());
	spin_unlock_bh(&old->lock);
	if (err == -ERANGE)
		return hb_nl_refuse(attrs->extack, blame, err,
				    "two nodes could hold the addresses: add or remove one member, on all members, and then the next one");
	if (err)
		return hb_nl_refuse(attrs->extack, blame, err,
				    "the members can change when more than half of them have had the present list for 5 seconds");
	return 0;
}

static int hb_change_prepare_floating(const struct hb_nl_attrs *attrs,
				      struct hb_floating *f)
{
	int err = hb_floating_prepare(f);

	if (err == -EOPNOTSUPP)
		return hb_nl_refuse(attrs->extack,
				    attrs->tb[HB_A_GROUP_ADDRESS], err,
				    "this kernel can't silence an address, because its netfilter lacks the hooks for ARP or IP");
	return err;
}

/* A holder with other addresses may have got the new settings already. */
static bool hb_change_holder_is_alike(struct hb_floating *old)
{
	const struct hb_backing *b = &old->b;
	bool alike;

	spin_lock_bh(&old->lock);
	alike = b->holder != HB_NOBODY &&
		b->member[b->holder].says.addresses ==
		hb_backing_own(b)->addresses;
	spin_unlock_bh(&old->lock);
	return alike;
}

/* A running group does not probe by itself, and would take a mistyped address
 * from its owner. The new gate hears the answer.
 */
static int hb_change_probe(const struct hb_change *c,
			   const struct hb_nl_attrs *attrs,
			   struct hb_floating *f)
{
	struct hb_floating *old = hb_change_old_floating(c, f);
	bool asked = false, answered = false;
	struct hb_gate_address *each;
	struct net *net = c->hn->net;
	struct hb_link link;

	if (!old || f->installer.dry_run || c->force)
		return 0;
	hb_for_each_address(each, &f->gate) {
		if (hb_gate_find(&old->gate, &each->addr))
			continue;
		link = hb_link_choose(net, &f->gate, each, HB_LINK_ALL);
		WRITE_ONCE(each->ifindex, link.ifindex);
		hb_announce(net, &f->gate, each, true);
		asked |= link.ifindex;
	}
	if (!asked)
		return 0;
	msleep(HB_CHANGE_PROBE_MS);
	hb_for_each_address(each, &f->gate)
		answered |= atomic64_read(&each->overheard_ns) &&
			    !hb_gate_find(&old->gate, &each->addr);
	if (answered && hb_change_holder_is_alike(old))
		return hb_nl_refuse(attrs->extack,
				    attrs->tb[HB_A_GROUP_ADDRESS], -EEXIST,
				    "another machine answers for a new address of the group");
	return 0;
}

static int hb_change_check_no_floating(const struct hb_nl_attrs *attrs)
{
	static const u8 types[] = {
		HB_A_GROUP_SERVICE, HB_A_GROUP_PREEMPT_US,
		HB_A_GROUP_ADDRESS_DRY_RUN, HB_A_GROUP_ALLOW_SPLIT_BRAIN,
		HB_A_GROUP_FOLLOW_LEADER, HB_A_GROUP_SERVICE_OPTIONAL,
	};
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(types); i++) {
		if (attrs->tb[types[i]])
			return hb_nl_refuse(attrs->extack, attrs->tb[types[i]],
					    -EINVAL,
					    "this setting needs an address");
	}
	return 0;
}

int hb_change_floating(struct hb_change *c, const struct hb_nl_attrs *attrs,
		       const struct hb_group *group)
{
	struct hb_floating *f;

	if (!hb_nl_elects(attrs))
		return hb_change_check_no_floating(attrs);
	f = hb_floating_new(group,
			    hb_nl_setting(attrs, HB_A_GROUP_ADDRESS_DRY_RUN));
	if (!f)
		return -ENOMEM;
	list_add_tail(&f->list, &c->floating);
	return hb_nl_parse_backing(attrs, group, f) ?:
	       hb_change_parse_lists(c, attrs, f) ?:
	       hb_change_check_step(c, attrs, f) ?:
	       hb_change_prepare_floating(attrs, f) ?:
	       hb_change_probe(c, attrs, f);
}

void hb_change_use_floating(struct hb_change *c)
{
	struct hb_floating *f, *new, *safe;

	list_for_each_entry_safe(f, safe, &c->hn->floating, list) {
		new = hb_floating_find(&c->floating, f->name);
		if (!hb_change_concerns(c, f->name) ||
		    (new && hb_change_old_floating(c, new)))
			continue;
		hb_floating_stop(f, true);
		usleep_range(HB_CHANGE_RELEASE_US, 2 * HB_CHANGE_RELEASE_US);
		hb_floating_del(f);
	}
	list_for_each_entry_safe(new, safe, &c->floating, list) {
		list_del(&new->list);
		hb_floating_start(new, hb_change_old_floating(c, new));
	}
}

void hb_change_forget_floating(struct hb_change *c)
{
	struct hb_floating *f, *safe;

	list_for_each_entry_safe(f, safe, &c->floating, list)
		hb_floating_free(f);
}

static bool hb_change_has_peers(struct hb_floating *f)
{
	struct hb_peer *peer;
	u8 i;

	for (i = 0; i < hb_backing_own(&f->b)->n; i++) {
		peer = hb_peer_find(f->hn, f->b.member[i].id);
		if (peer && peer->cfg.enabled)
			return !f->hn->asleep;
	}
	return false;
}

void hb_change_follow_peers(struct hb_net *hn)
{
	struct hb_floating *f;
	bool stopped;

	list_for_each_entry(f, &hn->floating, list) {
		stopped = !hb_change_has_peers(f);
		if (!stopped)
			hb_floating_return(f);
		hb_floating_stop(f, stopped);
		if (stopped)
			hb_install_look(&f->installer);
	}
}
