// SPDX-License-Identifier: GPL-2.0
/* The part of a change that concerns one peer: its settings and its keys. */
#include <linux/slab.h>

#include "netlink/change.h"
#include "peer/engine.h"
#include "peer/maintenance.h"

/* The longest that a fixed detection time can be */
#define HB_CHANGE_DETECT_MAX_US	((u64)HB_INTERVAL_MAX_US * U8_MAX)

/* Settings of a peer */

static void hb_change_parse_return(struct nlattr **tb, struct hb_peer_cfg *cfg)
{
	const struct nlattr *reboot = tb[HB_A_PEER_RETURN_WITHIN_US];
	const struct nlattr *device = tb[HB_A_PEER_DEVICE_RETURN_US];

	if (reboot)
		cfg->return_within_us = nla_get_uint(reboot);
	if (device)
		cfg->device_return_us = nla_get_uint(device);
}

static void hb_change_parse_cfg(struct nlattr **tb, struct hb_peer_cfg *cfg)
{
	struct hb_policy *policy = &cfg->policy;

	if (tb[HB_A_PEER_INTERVAL_US])
		policy->interval_us = nla_get_u32(tb[HB_A_PEER_INTERVAL_US]);
	policy->rx_interval_us = policy->interval_us;
	if (tb[HB_A_PEER_MULTIPLIER])
		policy->multiplier = nla_get_u32(tb[HB_A_PEER_MULTIPLIER]);
	if (tb[HB_A_PEER_DETECT])
		policy->detect = nla_get_u32(tb[HB_A_PEER_DETECT]);
	if (tb[HB_A_PEER_FLOOR_US])
		policy->floor_us = nla_get_uint(tb[HB_A_PEER_FLOOR_US]);
	if (tb[HB_A_PEER_CEILING_US])
		policy->ceiling_us = nla_get_uint(tb[HB_A_PEER_CEILING_US]);
	if (tb[HB_A_PEER_ENABLED])
		cfg->enabled = nla_get_u32(tb[HB_A_PEER_ENABLED]);
	if (tb[HB_A_PEER_HOLD_UP_US])
		cfg->hold_up_us = nla_get_u32(tb[HB_A_PEER_HOLD_UP_US]);
	hb_change_parse_return(tb, cfg);
	if (tb[HB_A_PEER_AUTH])
		cfg->auth = nla_get_u32(tb[HB_A_PEER_AUTH]);
	else if (tb[HB_A_PEER_KEY])
		cfg->auth = HB_AUTH_PEER_KEY;
}

/* A bound of 0 is one that was not given. A new interval, multiplier or floor
 * can conflict with a bound that was given before, and is to blame then.
 */
static int hb_change_check_detect(const struct hb_nl_attrs *attrs,
				  const struct hb_policy *policy)
{
	u64 fixed = (u64)policy->interval_us * policy->multiplier;
	struct nlattr **tb = attrs->tb;
	struct nlattr *timing = tb[HB_A_PEER_INTERVAL_US] ?:
				tb[HB_A_PEER_MULTIPLIER];
	struct nlattr *floor = tb[HB_A_PEER_FLOOR_US] ?: timing;
	struct nlattr *ceiling = tb[HB_A_PEER_CEILING_US] ?: floor;

	if (policy->floor_us && policy->floor_us < policy->interval_us)
		return hb_nl_refuse(attrs->extack, floor, -EINVAL,
				    "floor is at least 1 interval");
	if (policy->ceiling_us &&
	    policy->ceiling_us < (policy->floor_us ?: fixed))
		return hb_nl_refuse(attrs->extack, ceiling, -EINVAL,
				    "ceiling is at least the floor, which is the fixed detection time unless given");
	if (max(policy->floor_us, policy->ceiling_us) >
	    HB_CHANGE_DETECT_MAX_US) {
		if (policy->floor_us > HB_CHANGE_DETECT_MAX_US)
			ceiling = floor;
		return hb_nl_refuse(attrs->extack, ceiling, -ERANGE,
				    "floor and ceiling are at most 15300 s");
	}
	return 0;
}

/* Keys in the request go with auth peer-key only. */
static int hb_change_check_auth(const struct hb_change *c,
				const struct hb_nl_attrs *attrs,
				enum hb_auth auth)
{
	const struct nlattr *key = attrs->tb[HB_A_PEER_KEY];
	const struct nlattr *send = attrs->tb[HB_A_PEER_KEY_SEND];

	if (auth == HB_AUTH_NODE_KEY && !c->secrets.set) {
		NL_SET_ERR_MSG(attrs->extack,
			       "the node has no key: run 'hbctl node set key-file FILE' with the same key on all nodes; 'hbctl key generate FILE' makes one");
		hb_nl_blame(attrs, attrs->tb[HB_A_PEER_AUTH], HB_A_PEER_KEY);
		return -ENOKEY;
	}
	if (auth != HB_AUTH_PEER_KEY && (key || send))
		return hb_nl_refuse(attrs->extack, key ?: send, -EINVAL,
				    "a key of the peer's own goes with auth peer-key");
	return 0;
}

static int hb_change_own_keys(const struct hb_change *c,
			      const struct hb_peer *peer,
			      const struct hb_nl_attrs *attrs,
			      const struct hb_key_change *change,
			      struct hb_keyring *auth)
{
	unsigned int slot;
	int err;

	err = hb_nl_check_slots(auth->set, &auth->send, change, attrs->extack);
	if (err)
		return err;
	for (slot = 0; slot < HB_KEY_SLOTS; slot++) {
		if (change->set & BIT(slot))
			hb_auth_set_key(auth, slot, change->secret[slot], c->id,
					peer->id);
		if (change->clear & BIT(slot))
			memzero_explicit(&auth->key[slot],
					 sizeof(auth->key[slot]));
	}
	auth->set &= ~change->clear;
	if (!auth->set) {
		NL_SET_ERR_MSG(attrs->extack, "auth peer-key needs a key");
		hb_nl_blame(attrs, change->attr, HB_A_PEER_KEY);
		return -ENOKEY;
	}
	return 0;
}

/* Makes the keys that the peer will have; none for auth none. */
static int hb_change_make_keys(const struct hb_change *c,
			       struct hb_peer_next *next,
			       const struct hb_nl_attrs *attrs,
			       const struct hb_key_change *change)
{
	const struct hb_peer *peer = next->peer;
	const struct hb_keys *old;

	old = rcu_dereference_protected(peer->keys,
					lockdep_is_held(&c->hn->lock));
	kfree_sensitive(next->keys);
	next->keys = NULL;
	if (next->cfg.auth == HB_AUTH_NONE)
		return 0;
	if (next->cfg.auth == HB_AUTH_NODE_KEY) {
		next->keys = hb_change_node_keys(c, peer);
		return next->keys ? 0 : -ENOMEM;
	}
	next->keys = kzalloc(sizeof(*next->keys), GFP_KERNEL_ACCOUNT);
	if (!next->keys)
		return -ENOMEM;
	if (peer->cfg.auth == HB_AUTH_PEER_KEY && old)
		next->keys->auth = old->auth;
	return hb_change_own_keys(c, peer, attrs, change, &next->keys->auth);
}

static int hb_change_keys(const struct hb_change *c, struct hb_peer_next *next,
			  const struct hb_nl_attrs *attrs)
{
	struct hb_key_change change;
	int err;

	err = hb_nl_parse_keys(attrs, HB_A_PEER_KEY,
			       attrs->tb[HB_A_PEER_KEY_SEND], &change) ?:
	      hb_change_check_auth(c, attrs, next->cfg.auth) ?:
	      hb_change_make_keys(c, next, attrs, &change);
	memzero_explicit(&change, sizeof(change));
	return err;
}

/* Peers */

static int hb_change_check_new(const struct hb_change *c,
			       const struct hb_nl_attrs *attrs)
{
	const struct nlattr *name = attrs->tb[HB_A_PEER_NAME];

	if (!*c->name)
		return hb_nl_refuse(attrs->extack, name, -EINVAL,
				    "name this node first: hbctl node set name NAME");
	if (hb_nl_is_name(name, c->name))
		return hb_nl_refuse(attrs->extack, name, -EINVAL,
				    "a node can't be its own peer");
	return hb_nl_parse_name(name, attrs->extack);
}

static struct hb_peer_cfg hb_change_defaults(const struct hb_peer *peer)
{
	struct hb_peer_cfg cfg = {
		.policy.interval_us = HB_DEFAULT_INTERVAL_US,
		.policy.multiplier = HB_DEFAULT_MULTIPLIER,
		.enabled = true,
		.auth = HB_AUTH_NODE_KEY,
		.return_within_us = HB_DEFAULT_RETURN_WITHIN_US,
		.device_return_us = HB_DEFAULT_DEVICE_RETURN_US,
	};

	if (hb_peer_is_bfd(peer)) {
		cfg.policy.interval_us = HB_BFD_DEFAULT_INTERVAL_US;
		cfg.policy.multiplier = HB_BFD_DEFAULT_MULTIPLIER;
		cfg.bfd.independent = true;
	}
	return cfg;
}

static int hb_change_add_peer(struct hb_change *c,
			      const struct hb_nl_attrs *attrs,
			      struct hb_peer_next **next)
{
	const struct nlattr *name = attrs->tb[HB_A_PEER_NAME];
	const struct nlattr *protocol = attrs->tb[HB_A_PEER_PROTOCOL];
	struct hb_peer *peer;
	int err;

	err = hb_change_check_new(c, attrs);
	if (err)
		return err;
	peer = hb_peer_new(c->hn, nla_data(name), protocol ?
			   nla_get_u32(protocol) : HB_PROTOCOL_NATIVE);
	if (!peer)
		return -ENOMEM;
	err = hb_peer_add(peer);
	if (err == -EEXIST)
		NL_SET_ERR_MSG_ATTR(attrs->extack, name,
				    "there is a peer with this name or its id");
	if (err) {
		hb_peer_free(peer);
		return err;
	}
	*next = hb_change_next(c, peer, HB_CHANGE_NEW);
	if (!*next) {
		hb_peer_del(peer);
		hb_peer_free(peer);
		return -ENOMEM;
	}
	(*next)->cfg = hb_change_defaults(peer);
	return 0;
}

static int hb_change_find_peer(struct hb_change *c,
			       const struct hb_nl_attrs *attrs,
			       enum hb_change_op op, struct hb_peer_next **next)
{
	const struct nlattr *name = attrs->tb[HB_A_PEER_NAME];
	struct hb_peer *peer;

	peer = hb_nl_peer_named(c->hn, name);
	if (!peer)
		return hb_nl_refuse(attrs->extack, name, -ENOENT,
				    "there is no such peer");
	if (peer->next && peer->next->op != HB_CHANGE_KEYS)
		return hb_nl_refuse(attrs->extack, name, -EINVAL,
				    "a request names each peer once");
	*next = peer->next ?: hb_change_next(c, peer, op);
	if (!*next)
		return -ENOMEM;
	(*next)->op = op;
	return 0;
}

int hb_change_peer(struct hb_change *c, const struct hb_nl_attrs *attrs,
		   enum hb_change_op op)
{
	struct hb_peer_next *next;
	int err;

	if (!attrs->tb[HB_A_PEER_NAME]) {
		NL_SET_ERR_MSG(attrs->extack, "name the peer");
		hb_nl_blame(attrs, NULL, HB_A_PEER_NAME);
		return -EINVAL;
	}
	if (op == HB_CHANGE_NEW)
		err = hb_change_add_peer(c, attrs, &next);
	else
		err = hb_change_find_peer(c, attrs, op, &next);
	if (err || op == HB_CHANGE_DEL)
		return err;
	/* These requests have no other attributes. */
	if (op >= HB_CHANGE_PATH_NEW)
		return hb_change_paths(c, next, attrs);
	hb_change_parse_cfg(attrs->tb, &next->cfg);
	next->maintenance = attrs->tb[HB_A_PEER_MAINTENANCE_US];
	return hb_nl_copy_name(attrs->tb[HB_A_PEER_OWNER], attrs->extack,
			       &next->cfg.owner) ?:
	       hb_change_bfd(next, attrs) ?:
	       hb_change_check_detect(attrs, &next->cfg.policy) ?:
	       hb_change_paths(c, next, attrs) ?:
	       hb_change_keys(c, next, attrs);
}

void hb_change_use_peer(struct hb_peer_next *next)
{
	struct hb_peer *peer = next->peer;
	const struct hb_peer_cfg old = peer->cfg;

	peer->next = NULL;
	if (next->op == HB_CHANGE_DEL) {
		kfree_sensitive(next->keys);
		hb_engine_del(peer, HB_REASON_GOODBYE);
		return;
	}
	hb_change_use_paths(next);
	if (next->op >= HB_CHANGE_PATH_NEW)
		return;
	hb_peer_set_keys(peer, next->keys);
	if (next->op == HB_CHANGE_KEYS)
		return;
	if (next->op == HB_CHANGE_NEW)
		hb_engine_start(peer, &next->cfg);
	else
		hb_engine_configure(peer, &next->cfg, HB_REASON_ADMIN);
	hb_peer_cfg_drop(&old, &next->cfg);
	if (next->maintenance)
		hb_maintenance_set(peer, nla_get_uint(next->maintenance));
}
