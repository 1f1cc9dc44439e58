// SPDX-License-Identifier: GPL-2.0
/* What can be checked only when the whole change is known. */
#include "netlink/change.h"

static const struct hb_peer_cfg *hb_change_cfg(const struct hb_peer *peer)
{
	return peer->next ? &peer->next->cfg : &peer->cfg;
}

/* The keys of a peer depend on the names of both nodes. hb does not keep the
 * secret of a peer's own key, so it can't make that key again.
 */
static int hb_change_check_name(const struct hb_change *c,
				struct netlink_ext_ack *extack)
{
	struct hb_peer *peer;
	unsigned long i;

	if (!c->rename)
		return 0;
	if (!c->has_groups && !list_empty(&c->hn->groups))
		return hb_nl_refuse(extack, c->rename, -EBUSY,
				    "name can't change while the groups list the old name");
	xa_for_each(&c->hn->index, i, peer) {
		if (peer->next && (peer->next->op == HB_CHANGE_NEW ||
				   peer->next->op == HB_CHANGE_DEL))
			continue;
		if (peer->id == c->id)
			return hb_nl_refuse(extack, c->rename, -EEXIST,
					    "a peer has this name");
		if (hb_change_cfg(peer)->auth == HB_AUTH_PEER_KEY)
			return hb_nl_refuse(extack, c->rename, -EBUSY,
					    "name can't change while a peer has its own key");
	}
	return 0;
}

static int hb_change_check_last_key(const struct hb_change *c,
				    struct netlink_ext_ack *extack)
{
	struct hb_peer *peer;
	unsigned long i;

	if (!c->keys || c->secrets.set)
		return 0;
	xa_for_each(&c->hn->index, i, peer) {
		if (hb_change_cfg(peer)->auth != HB_AUTH_NODE_KEY ||
		    (peer->next && peer->next->op == HB_CHANGE_DEL))
			continue;
		return hb_nl_refuse(extack, c->keys, -EBUSY,
				    "a peer still uses the last key of the node");
	}
	return 0;
}

/* A path that roams is the only one of its peer. */
static bool hb_change_roams(const struct hb_peer *peer)
{
	const struct hb_peer_next *next = peer->next;

	if (next && next->op == HB_CHANGE_DEL)
		return false;
	if (next && next->npaths)
		return !next->path[0].to.family;
	return list_first_entry(&peer->paths, struct hb_path, list)->roams;
}

static int hb_change_check_roaming(const struct hb_change *c,
				   struct netlink_ext_ack *extack)
{
	const struct hb_peer_next *next;

	list_for_each_entry(next, &c->peers, list) {
		if (next->cfg.auth != HB_AUTH_NONE ||
		    !hb_change_roams(next->peer))
			continue;
		NL_SET_ERR_MSG(extack,
			       "a peer without a fixed address needs a key, because nothing else tells who sends");
		return -ENOKEY;
	}
	if (!hb_change_has_member(c, hb_change_roams))
		return 0;
	NL_SET_ERR_MSG(extack, "a member of a group needs a fixed address");
	return -EINVAL;
}

static bool hb_change_adapts(const struct hb_peer *peer)
{
	if (peer->next && peer->next->op == HB_CHANGE_DEL)
		return false;
	return !hb_peer_is_bfd(peer) &&
	       hb_change_cfg(peer)->policy.detect == HB_DETECT_ADAPTIVE;
}

/* A node that is strict already has to check only the peers that change. */
static bool hb_change_has_adaptive(const struct hb_change *c)
{
	const struct hb_peer_next *next;
	struct hb_peer *peer;
	unsigned long i;

	list_for_each_entry(next, &c->peers, list) {
		if (hb_change_adapts(next->peer))
			return true;
	}
	if (c->hn->strict)
		return false;
	xa_for_each(&c->hn->index, i, peer) {
		if (hb_change_adapts(peer))
			return true;
	}
	return false;
}

static int hb_change_check_strict(const struct hb_change *c,
				  struct netlink_ext_ack *extack)
{
	if (!c->strict || !hb_change_has_adaptive(c))
		return 0;
	NL_SET_ERR_MSG(extack,
		       "a strict node can't have a peer with adaptive detection");
	return -EINVAL;
}

int hb_change_check(struct hb_change *c, struct netlink_ext_ack *extack)
{
	return hb_change_check_name(c, extack) ?:
	       hb_change_check_last_key(c, extack) ?:
	       hb_change_check_roaming(c, extack) ?:
	       hb_change_check_strict(c, extack) ?:
	       hb_change_check_bfd(c, extack) ?:
	       hb_change_check_members(c, extack);
}
