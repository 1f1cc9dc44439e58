// SPDX-License-Identifier: GPL-2.0
/* The part of a change that concerns this node: name, keys, port. */
#include <linux/random.h>
#include <linux/sched.h>
#include <linux/slab.h>
#include <linux/user_namespace.h>

#include "netlink/change.h"
#include "node/event.h"
#include "peer/engine.h"
#include "peer/maintenance.h"
#include "peer/native.h"
#include "service/services.h"

/* A BFD peer knows neither the name nor the port of this node. */
static bool hb_change_has_enabled(struct hb_net *hn)
{
	struct hb_peer *peer;
	unsigned long i;

	xa_for_each(&hn->index, i, peer) {
		if (peer->cfg.enabled && !hb_peer_is_bfd(peer))
			return true;
	}
	return false;
}

static int hb_change_check_fixed(const struct hb_change *c,
				 const struct hb_nl_attrs *attrs)
{
	const struct nlattr *name = attrs->tb[HB_A_NODE_NAME];
	const struct nlattr *port = attrs->tb[HB_A_NODE_PORT];

	if (!hb_change_has_enabled(c->hn))
		return 0;
	if (name && !hb_nl_is_name(name, c->hn->name))
		return hb_nl_refuse(attrs->extack, name, -EBUSY,
				    "name can't change while a peer is enabled");
	if (port && nla_get_u16(port) != c->hn->port)
		return hb_nl_refuse(attrs->extack, port, -EBUSY,
				    "port can't change while a peer is enabled");
	return 0;
}

static int hb_change_check_node(const struct hb_change *c,
				const struct hb_nl_attrs *attrs)
{
	const struct nlattr *name = attrs->tb[HB_A_NODE_NAME];
	int err;

	/* Its owner could choose what each heartbeat costs, with a firewall,
	 * and no cgroup limits the time in softirq.
	 */
	if (c->hn->net->user_ns != &init_user_ns)
		return hb_nl_refuse(attrs->extack, name, -EPERM,
				    "a user namespace can't have a node: run hb on the host");
	if (!name && !*c->name) {
		NL_SET_ERR_MSG(attrs->extack,
			       "name this node first: hbctl node set name NAME");
		hb_nl_blame(attrs, NULL, HB_A_NODE_NAME);
		return -EINVAL;
	}
	if (name) {
		err = hb_nl_parse_name(name, attrs->extack);
		if (err)
			return err;
	}
	return hb_change_check_fixed(c, attrs);
}

struct hb_keys *hb_change_node_keys(const struct hb_change *c,
				    const struct hb_peer *peer)
{
	struct hb_keys *keys = kzalloc(sizeof(*keys), GFP_KERNEL_ACCOUNT);
	unsigned int slot;

	if (!keys)
		return NULL;
	for (slot = 0; slot < HB_KEY_SLOTS; slot++) {
		if (c->secrets.set & BIT(slot))
			hb_auth_set_key(&keys->auth, slot,
					c->secrets.secret[slot], c->id,
					peer->id);
	}
	keys->auth.send = c->secrets.send;
	return keys;
}

/* Peers that use the keys of the node get new ones. */
static int hb_change_peer_keys(struct hb_change *c)
{
	struct hb_peer_next *next;
	struct hb_peer *peer;
	unsigned long i;

	xa_for_each(&c->hn->index, i, peer) {
		if (peer->cfg.auth != HB_AUTH_NODE_KEY)
			continue;
		next = hb_change_next(c, peer, HB_CHANGE_KEYS);
		if (!next)
			return -ENOMEM;
		next->keys = hb_change_node_keys(c, peer);
		if (!next->keys)
			return -ENOMEM;
		cond_resched();
	}
	return 0;
}

static int hb_change_secrets(struct hb_change *c,
			     const struct hb_nl_attrs *attrs,
			     const struct hb_key_change *change)
{
	struct hb_secrets *secrets = &c->secrets;
	unsigned int slot;
	int err;

	err = hb_nl_check_slots(secrets->set, &secrets->send, change,
				attrs->extack);
	if (err)
		return err;
	for (slot = 0; slot < HB_KEY_SLOTS; slot++) {
		if ((change->set | change->clear) & BIT(slot))
			memcpy(secrets->secret[slot], change->secret[slot],
			       HB_KEY_LEN);
	}
	secrets->set = (secrets->set | change->set) & ~change->clear;
	c->keys = change->attr;
	return change->attr || c->rename ? hb_change_peer_keys(c) : 0;
}

static int hb_change_port(struct hb_change *c, const struct hb_nl_attrs *attrs)
{
	const struct nlattr *attr = attrs->tb[HB_A_NODE_PORT];
	int err, family;

	if (!c->hn->events) {
		err = hb_event_ring_new(c->hn);
		if (err)
			return err;
	}
	c->port = c->port ?: HB_DEFAULT_PORT;
	if (attr)
		c->port = nla_get_u16(attr);
	if (c->port == c->hn->port)
		return 0;
	err = hb_sock_open(c->hn, &hb_native, c->port, &c->socks, &family);
	c->has_ip6 = c->socks.sk6;
	if (!err)
		return 0;
	if (family == AF_INET)
		NL_SET_ERR_MSG(attrs->extack,
			       "can't open the UDP port, 7694 unless given, over IPv4");
	else
		NL_SET_ERR_MSG(attrs->extack,
			       "can't open the UDP port, 7694 unless given, over IPv6");
	hb_nl_blame(attrs, attr, HB_A_NODE_PORT);
	return err;
}

int hb_change_node(struct hb_change *c, const struct hb_nl_attrs *attrs)
{
	const struct nlattr *absent = attrs->tb[HB_A_NODE_REPORT_ABSENT];
	const struct nlattr *strict = attrs->tb[HB_A_NODE_STRICT];
	const struct nlattr *name = attrs->tb[HB_A_NODE_NAME];
	struct hb_key_change change;
	int err;

	err = hb_change_check_node(c, attrs);
	if (err)
		return err;
	if (name && !hb_nl_is_name(name, c->name)) {
		c->rename = name;
		c->name = nla_data(name);
		c->id = hb_auth_node_id(c->name);
	}
	c->maintenance = attrs->tb[HB_A_NODE_MAINTENANCE_US];
	c->claim = attrs->tb[HB_A_NODE_CLAIM_US];
	if (absent)
		c->report_absent = nla_get_u32(absent);
	if (strict)
		c->strict = nla_get_u32(strict);
	err = hb_nl_parse_keys(attrs, HB_A_NODE_KEY,
			       attrs->tb[HB_A_NODE_KEY_SEND], &change) ?:
	      hb_change_secrets(c, attrs, &change) ?:
	      hb_change_port(c, attrs);
	memzero_explicit(&change, sizeof(change));
	return err;
}

static void hb_change_use_name(const struct hb_change *c)
{
	strscpy(c->hn->name, c->name, sizeof(c->hn->name));
	WRITE_ONCE(c->hn->id, c->id);
	c->hn->incarnation = get_random_u64();
}

/* The end of a process writes the name to an event, so this needs the lock. */
static void hb_change_use_name_with_services(const struct hb_change *c)
{
	struct hb_net *hn = c->hn;

	local_bh_disable();
	spin_lock(&hn->services->lock);
	hb_services_report_name_locked(hn, false);
	hb_change_use_name(c);
	hb_services_report_name_locked(hn, true);
	spin_unlock(&hn->services->lock);
	hb_event_flush(hn);
	local_bh_enable();
}

/* Routing rules can depend on the source port, so each path looks again. */
static void hb_change_use_port(struct hb_change *c)
{
	static const struct hb_addr none;
	struct hb_peer *peer;
	struct hb_path *path;
	unsigned long i;

	c->hn->port = c->port;
	hb_sock_use(&c->hn->listener[hb_native.listener], &c->socks);
	xa_for_each(&c->hn->index, i, peer) {
		hb_for_each_path(path, peer)
			hb_engine_move_path(path, path->roams ? &none :
					    &path->route.to,
					    &path->route.local);
	}
}

void hb_change_use_node(struct hb_change *c)
{
	struct hb_net *hn = c->hn;

	if (c->socks.sk4)
		hb_change_use_port(c);
	if (c->rename && hn->services)
		hb_change_use_name_with_services(c);
	else if (c->rename)
		hb_change_use_name(c);
	if (c->maintenance)
		hb_maintenance_set_own(hn, nla_get_uint(c->maintenance));
	if (c->claim)
		hb_maintenance_claim(hn, nla_get_uint(c->claim));
	if (!c->report_absent)
		hb_maintenance_report_absent(hn, false);
	hn->secrets = c->secrets;
}
