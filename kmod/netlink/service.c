// SPDX-License-Identifier: GPL-2.0
/* Requests that change the services of this node. */
#include <net/genetlink.h>

#include "netlink/change.h"
#include "node/family.h"
#include "service/news.h"
#include "service/owner.h"
#include "service/services.h"

static int hb_nl_need_service_name(const struct hb_nl_attrs *attrs)
{
	if (attrs->tb[HB_A_SERVICE_NAME])
		return 0;
	NL_SET_ERR_MSG(attrs->extack, "name the service");
	hb_nl_blame(attrs, NULL, HB_A_SERVICE_NAME);
	return -EINVAL;
}

/* The number of the service that a request names, or a negative error */
static int hb_nl_find_service(struct genl_info *info, struct hb_net *hn)
{
	const struct nlattr *name = info->attrs[HB_A_SERVICE_NAME];
	struct hb_nl_attrs attrs = hb_nl_attrs_of(info);
	int slot, err = hb_nl_need_service_name(&attrs);

	if (err)
		return err;
	slot = *(char *)nla_data(name) ?
	       hb_services_find(hn, nla_data(name)) : -1;
	if (slot < 0)
		return hb_nl_refuse(info->extack, name, -ENOENT,
				    "this node has no such service");
	return slot;
}

static int hb_nl_check_service_state(const struct nlattr *attr,
				     struct netlink_ext_ack *extack)
{
	u32 state = attr ? nla_get_u32(attr) : HB_SERVICE_STATE_STOPPED;

	if (state == HB_SERVICE_STATE_NONE || state == HB_SERVICE_STATE_UNKNOWN)
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "a service is up, frozen, exited, failed, stopped or in maintenance");
	return state;
}

/* Whose process may report? Root may, unless the request says more. */
static int hb_nl_parse_service_user(const struct nlattr *attr, struct net *net,
				    struct netlink_ext_ack *extack,
				    kuid_t *user)
{
	*user = GLOBAL_ROOT_UID;
	if (!attr)
		return 0;
	*user = make_kuid(net->user_ns, nla_get_u32(attr));
	if (!uid_valid(*user))
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "this is not a user ID");
	return 0;
}

static int hb_nl_parse_service_unit(const struct hb_nl_attrs *attrs,
				    struct hb_served *served)
{
	const struct nlattr *unit = attrs->tb[HB_A_SERVICE_UNIT];

	if (!unit)
		return 0;
	if (served->by_process || attrs->tb[HB_A_SERVICE_STATE])
		return hb_nl_refuse(attrs->extack, unit, -EINVAL,
				    "systemd judges a unit: omit state, user and detect");
	if (strscpy(served->unit, nla_data(unit), sizeof(served->unit)) < 1)
		return hb_nl_refuse(attrs->extack, unit, -EINVAL,
				    "the name of a unit has 1 to 255 bytes");
	served->by_process = true;
	served->state = HB_SERVICE_STATE_UNKNOWN;
	served->reason = HB_SERVICE_REASON_NO_FOLLOWER;
	return 0;
}

static int hb_nl_parse_service_deadline(const struct hb_nl_attrs *attrs,
					struct hb_served *served)
{
	const struct nlattr *deadline = attrs->tb[HB_A_SERVICE_DEADLINE_US];

	if (!deadline)
		return 0;
	if ((served->by_process && !*served->unit) ||
	    attrs->tb[HB_A_SERVICE_STATE])
		return hb_nl_refuse(attrs->extack, deadline, -EINVAL,
				    "with a deadline, omit state, user and detect");
	served->deadline_us = nla_get_u32(deadline);
	served->by_process = true;
	served->check_state = HB_SERVICE_STATE_UNKNOWN;
	served->check_reason = HB_SERVICE_REASON_NO_FOLLOWER;
	return 0;
}

/* Fills @served with a new service. */
static int hb_nl_parse_service(const struct hb_nl_attrs *attrs, struct net *net,
			       struct hb_served *served)
{
	const struct nlattr *detect = attrs->tb[HB_A_SERVICE_DETECT_US];
	const struct nlattr *user = attrs->tb[HB_A_SERVICE_USER];
	int state = hb_nl_check_service_state(attrs->tb[HB_A_SERVICE_STATE],
					      attrs->extack);
	bool maintenance = state == HB_SERVICE_STATE_MAINTENANCE;

	if (state < 0)
		return state;
	if ((detect || user) && !maintenance &&
	    state != HB_SERVICE_STATE_STOPPED)
		return hb_nl_refuse(attrs->extack, detect ?: user, -EINVAL,
				    "with user or detect, a process gives the state");
	*served = (struct hb_served) {
		.detect_us = detect ? nla_get_u32(detect) : 0,
		.by_process = detect || user,
		.maintenance = maintenance,
		.state = maintenance ? HB_SERVICE_STATE_STOPPED : state,
	};
	return hb_nl_need_service_name(attrs) ?:
	       hb_nl_parse_name(attrs->tb[HB_A_SERVICE_NAME], attrs->extack) ?:
	       hb_nl_parse_service_user(user, net, attrs->extack,
					&served->user) ?:
	       hb_nl_parse_service_unit(attrs, served) ?:
	       hb_nl_parse_service_deadline(attrs, served);
}

/* Makes the table, unless the node has no name or no room for @attr. */
static int hb_nl_make_room(struct hb_net *hn, const char *node, bool full,
			   const struct nlattr *attr,
			   struct netlink_ext_ack *extack)
{
	if (!*node)
		return hb_nl_refuse(extack, attr, -EINVAL,
				    "name this node first: hbctl node set name NAME");
	if (full)
		return hb_nl_refuse(extack, attr, -E2BIG,
				    "a node has at most 64 services");
	return hb_services_new(hn);
}

int hb_nl_service_new_doit(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *name = info->attrs[HB_A_SERVICE_NAME];
	struct hb_net *hn = hb_net_of(genl_info_net(info));
	struct hb_nl_attrs attrs = hb_nl_attrs_of(info);
	struct hb_served served;
	bool full;
	int err;

	err = hb_nl_parse_service(&attrs, hn->net, &served);
	if (err)
		return err;
	mutex_lock(&hn->lock);
	full = hn->services && hb_services_find(hn, "") < 0;
	if (hb_services_find(hn, nla_data(name)) >= 0)
		err = hb_nl_refuse(info->extack, name, -EEXIST,
				   "this node has a service with this name");
	else
		err = hb_nl_make_room(hn, hn->name, full, name, info->extack);
	if (!err) {
		hb_services_add(hn, nla_data(name), &served);
		hb_news_spread(hn);
	}
	mutex_unlock(&hn->lock);
	return err;
}

/* The request has a state. */
static void hb_nl_report(struct genl_info *info, struct hb_net *hn, u8 slot)
{
	const struct nlattr *number = info->attrs[HB_A_SERVICE_INCARNATION];
	const struct nlattr *reason = info->attrs[HB_A_SERVICE_REASON];
	const struct nlattr *phase = info->attrs[HB_A_SERVICE_PHASE];
	const struct hb_report report = {
		.state = nla_get_u32(info->attrs[HB_A_SERVICE_STATE]),
		.reason = reason ? nla_get_u32(reason) : 0,
		.incarnation = number ? nla_get_uint(number) : 0,
		.phase = phase ? nla_get_u32(phase) : 0,
	};

	if (info->attrs[HB_A_SERVICE_RENEW])
		hb_services_report_check(hn, slot, &report);
	else
		hb_services_report(hn, slot, &report);
}

/* The follower names the unit, because the service may have a new one. */
static int hb_nl_report_unit(struct genl_info *info, struct hb_net *hn, u8 slot)
{
	const struct nlattr *reason = info->attrs[HB_A_SERVICE_REASON];
	const struct nlattr *attr = info->attrs[HB_A_SERVICE_STATE];
	const struct nlattr *unit = info->attrs[HB_A_SERVICE_UNIT];
	const char *own = hn->services->served[slot].unit;
	u32 state = nla_get_u32(attr);

	if (!unit || !*own || !hb_nl_is_name(unit, own))
		return hb_nl_refuse(info->extack, unit ?: reason, -ENOENT,
				    "a report names the unit of the service");
	if (!state || state == HB_SERVICE_STATE_MAINTENANCE)
		return hb_nl_refuse(info->extack, attr, -EINVAL,
				    "a unit is up, frozen, exited, failed, stopped or unknown");
	hb_nl_report(info, hn, slot);
	return 0;
}

/* Without a state, the service keeps the one that it has. */
static int hb_nl_renew_service(struct genl_info *info, struct hb_net *hn,
			       u8 slot)
{
	const struct nlattr *reason = info->attrs[HB_A_SERVICE_REASON];
	const struct nlattr *state = info->attrs[HB_A_SERVICE_STATE];
	const struct nlattr *renew = info->attrs[HB_A_SERVICE_RENEW];

	if (!hn->services->served[slot].deadline_us)
		return hb_nl_refuse(info->extack, renew, -ENOENT,
				    "this service has no deadline");
	if (info->attrs[HB_A_SERVICE_UNIT] || (reason && !state))
		return hb_nl_refuse(info->extack, renew, -EINVAL,
				    "a renewal has no unit, and a reason only with a state");
	if (state && nla_get_u32(state) != HB_SERVICE_STATE_UP &&
	    nla_get_u32(state) != HB_SERVICE_STATE_FAILED &&
	    nla_get_u32(state) != HB_SERVICE_STATE_STOPPED)
		return hb_nl_refuse(info->extack, state, -EINVAL,
				    "a renewal says up, failed or stopped");
	hb_deadline_renew(hn, slot);
	if (state)
		hb_nl_report(info, hn, slot);
	return 0;
}

static int hb_nl_set_service(struct genl_info *info, struct hb_net *hn, u8 slot)
{
	const struct nlattr *number = info->attrs[HB_A_SERVICE_INCARNATION];
	const struct nlattr *phase = info->attrs[HB_A_SERVICE_PHASE];
	const struct nlattr *attr = info->attrs[HB_A_SERVICE_STATE];
	int state;

	if (number ? !info->attrs[HB_A_SERVICE_UNIT] : !!phase)
		return hb_nl_refuse(info->extack, number ?: phase, -EINVAL,
				    "a phase needs an incarnation, and that needs the unit");
	if (info->attrs[HB_A_SERVICE_RENEW])
		return hb_nl_renew_service(info, hn, slot);
	if (!attr) {
		NL_SET_ERR_MSG(info->extack, "say the state of the service");
		NL_SET_ERR_ATTR_MISS(info->extack, NULL, HB_A_SERVICE_STATE);
		return -EINVAL;
	}
	if (info->attrs[HB_A_SERVICE_UNIT] || info->attrs[HB_A_SERVICE_REASON])
		return hb_nl_report_unit(info, hn, slot);
	state = hb_nl_check_service_state(attr, info->extack);
	if (state < 0)
		return state;
	if (hn->services->served[slot].by_process &&
	    state != HB_SERVICE_STATE_UP &&
	    state != HB_SERVICE_STATE_MAINTENANCE)
		return hb_nl_refuse(info->extack, attr, -EBUSY,
				    "processes report for this service: only a maintenance can begin, and end with state up");
	hb_services_set(hn, slot, state);
	return 0;
}

int hb_nl_service_set_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct hb_net *hn = hb_net_of(genl_info_net(info));
	int slot, err;
	u64 changes;

	mutex_lock(&hn->lock);
	changes = hn->services ? atomic64_read(&hn->services->changes) : 0;
	slot = hb_nl_find_service(info, hn);
	err = slot < 0 ? slot : hb_nl_set_service(info, hn, slot);
	/* Most renewals change nothing, and need not visit each peer. */
	if (!err && atomic64_read(&hn->services->changes) != changes)
		hb_news_spread(hn);
	mutex_unlock(&hn->lock);
	return err;
}

static void hb_nl_remove_service(struct hb_net *hn, u8 slot)
{
	hb_owner_dismiss(hn, slot);
	hb_services_set(hn, slot, HB_SERVICE_STATE_NONE);
}

int hb_nl_service_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct hb_net *hn = hb_net_of(genl_info_net(info));
	int slot;

	mutex_lock(&hn->lock);
	slot = hb_nl_find_service(info, hn);
	if (slot >= 0) {
		hb_nl_remove_service(hn, slot);
		hb_news_spread(hn);
	}
	mutex_unlock(&hn->lock);
	return min(slot, 0);
}

/* The list of the cluster file */

/**
 * struct hb_services_next - the services that a transaction lists
 * @gone: numbers of the services to remove, a bit each
 * @n: number of listed services
 * @name: their names, in the request
 * @served: their settings
 */
struct hb_services_next {
	u64 gone;
	unsigned int n;
	const char *name[HB_SERVICES_MAX];
	struct hb_served served[HB_SERVICES_MAX];
};

static int hb_change_service(struct hb_change *c, const struct nlattr *nest,
			     struct netlink_ext_ack *extack)
{
	struct hb_services_next *next = c->services;
	struct nlattr *tb[ARRAY_SIZE(hb_service_change_nl_policy)];
	struct hb_nl_attrs attrs = { .tb = tb, .nest = nest, .extack = extack };
	unsigned int i;
	int err;

	err = hb_nl_make_room(c->hn, c->name, next->n == HB_SERVICES_MAX, nest,
			      extack) ?:
	      nla_parse_nested(tb, ARRAY_SIZE(tb) - 1, nest,
			       hb_service_change_nl_policy, extack) ?:
	      hb_nl_parse_service(&attrs, c->hn->net, &next->served[next->n]);
	if (err)
		return err;
	for (i = 0; i < next->n; i++) {
		if (hb_nl_is_name(tb[HB_A_SERVICE_NAME], next->name[i]))
			return hb_nl_refuse(extack, nest, -EINVAL,
					    "a request names each service once");
	}
	next->served[next->n].listed = true;
	next->name[next->n++] = nla_data(tb[HB_A_SERVICE_NAME]);
	return 0;
}

/* A service that gets a deadline keeps its state, which is then bounded. So
 * does a service that keeps its unit. But the follower learns of a new unit
 * only from an event, which a service that is unknown already would not have.
 */
static bool hb_change_replaces_service(const struct hb_services *services,
				       u8 slot, const struct hb_served *next)
{
	const struct hb_served *old = &services->served[slot];

	if (next->deadline_us)
		return *next->unit && strcmp(old->unit, next->unit) &&
		       READ_ONCE(services->slot[slot].state) ==
		       HB_SERVICE_STATE_UNKNOWN;
	return strcmp(old->unit, next->unit) ||
	       (old->deadline_us && !*next->unit);
}

/* Finds the services that go. Returns how many services there will be. */
static unsigned int hb_change_count_services(struct hb_change *c)
{
	const struct hb_services *services = c->hn->services;
	struct hb_services_next *next = c->services;
	unsigned int i, count = next->n;
	u64 named = 0;
	int slot;

	for (i = 0; i < next->n; i++) {
		slot = hb_services_find(c->hn, next->name[i]);
		if (slot < 0)
			continue;
		named |= BIT_ULL(slot);
		if (hb_change_replaces_service(services, slot,
					       &next->served[i]))
			next->gone |= BIT_ULL(slot);
	}
	for (i = 0; services && i < HB_SERVICES_MAX; i++) {
		if (!services->slot[i].name_len || named & BIT_ULL(i))
			continue;
		if (services->served[i].listed)
			next->gone |= BIT_ULL(i);
		else
			count++;
	}
	return count;
}

int hb_change_services(struct hb_change *c, const struct nlattr *list,
		       struct netlink_ext_ack *extack)
{
	const struct nlattr *nest;
	int rem, err;

	if (c->services)
		return hb_nl_refuse(extack, list, -EINVAL,
				    "a request names each service once");
	c->services = kvzalloc(sizeof(*c->services), GFP_KERNEL_ACCOUNT);
	if (!c->services)
		return -ENOMEM;
	nla_for_each_nested(nest, list, rem) {
		err = hb_change_service(c, nest, extack);
		if (err)
			return err;
	}
	return hb_nl_make_room(c->hn, c->name,
			       hb_change_count_services(c) > HB_SERVICES_MAX,
			       list, extack);
}

static void hb_change_use_service(struct hb_net *hn, u8 slot,
				  const struct hb_served *next)
{
	struct hb_served *served = &hn->services->served[slot];
	bool retime = served->detect_us != next->detect_us;

	spin_lock_bh(&hn->services->lock);
	/* Without user and detection time, scripts may set the state again. */
	if (!served->owner && !next->by_process &&
	    (retime || !uid_eq(served->user, next->user)))
		served->by_process = false;
	served->detect_us = next->detect_us;
	served->user = next->user;
	served->listed = true;
	if (served->owner && retime)
		hb_owner_retime_locked(served->owner);
	/* Nobody could correct the state that a script has set. */
	if (next->by_process && !served->by_process) {
		served->by_process = true;
		served->state = HB_SERVICE_STATE_STOPPED;
		hb_services_update_locked(hn, slot);
	}
	spin_unlock_bh(&hn->services->lock);
}

/* The service gets a deadline, or another one, or loses it. The process or the
 * unit that has reported so far no longer counts, unless that unit stays.
 */
static void hb_change_use_deadline(struct hb_net *hn, u8 slot,
				   const struct hb_served *next)
{
	struct hb_served *served = &hn->services->served[slot], old;
	bool same_unit = !strcmp(served->unit, next->unit);

	if (served->deadline_us == next->deadline_us && served->listed &&
	    same_unit)
		return;
	hb_owner_dismiss(hn, slot);
	spin_lock_bh(&hn->services->lock);
	old = *served;
	*served = *next;
	served->maintenance = old.maintenance;
	if (same_unit && *next->unit) {
		served->state = old.state;
		served->reason = old.reason;
		served->incarnation = old.incarnation;
		served->phase = old.phase;
	}
	if (!old.deadline_us) {
		old.check_state = old.state;
		old.check_reason = old.reason;
	}
	if (old.check_state != HB_SERVICE_STATE_STOPPED) {
		served->check_state = old.check_state;
		served->check_reason = old.check_reason;
	}
	if (next->deadline_us)
		hb_deadline_renew_locked(hn, slot);
	hb_services_update_locked(hn, slot);
	spin_unlock_bh(&hn->services->lock);
}

void hb_change_use_services(struct hb_change *c)
{
	const struct hb_services_next *next = c->services;
	struct hb_net *hn = c->hn;
	unsigned int i;
	int slot;

	for (i = 0; i < HB_SERVICES_MAX; i++) {
		if (next->gone & BIT_ULL(i))
			hb_nl_remove_service(hn, i);
	}
	for (i = 0; i < next->n; i++) {
		slot = hb_services_find(hn, next->name[i]);
		if (slot < 0)
			hb_services_add(hn, next->name[i], &next->served[i]);
		else if (next->served[i].deadline_us ||
			 hn->services->served[slot].deadline_us)
			hb_change_use_deadline(hn, slot, &next->served[i]);
		else
			hb_change_use_service(hn, slot, &next->served[i]);
	}
}
