// SPDX-License-Identifier: GPL-2.0
/* What a request does to the paths of a peer. */
#include <net/ipv6.h>

#include "bfd/bfd.h"
#include "netlink/change.h"
#include "peer/engine.h"
#include "peer/native.h"

static const struct hb_protocol_ops *
hb_change_protocol(const struct hb_peer_next *next)
{
	if (!hb_peer_is_bfd(next->peer))
		return &hb_native;
	return next->cfg.bfd.multihop ? &hb_bfd_multihop : &hb_bfd;
}

/* A path that there is, as if the request had named it */
static struct hb_nl_path hb_change_describe(const struct hb_path *path)
{
	struct hb_nl_path is = {
		.has_index = true,
		.has_addr = true,
		.index = path->index,
		.local = path->route.local,
	};

	if (path->roams)
		return is;
	/* The path follows its device without the namespace's lock. */
	spin_lock_bh(&path->peer->lock);
	is.to = path->route.to;
	spin_unlock_bh(&path->peer->lock);
	return is;
}

static unsigned int hb_change_keep_paths(const struct hb_peer *peer,
					 struct hb_nl_path *want)
{
	struct hb_path *path;
	unsigned int n = 0;

	hb_for_each_path(path, peer)
		want[n++] = hb_change_describe(path);
	return n;
}

static bool hb_change_same_address(const struct hb_addr *a,
				   const struct hb_addr *b)
{
	return a->family == b->family && a->port == b->port &&
	       ipv6_addr_equal(&a->v6, &b->v6);
}

/* A device can have several names. */
static bool hb_change_same_device(const struct hb_nl_path *a,
				  const struct hb_nl_path *b)
{
	return !strcmp(a->local.dev, b->local.dev) ||
	       (a->to.ifindex > 0 && a->to.ifindex == b->to.ifindex);
}

/* Do both lead to one address over one device, and if @exactly, from one? */
static bool hb_change_is_alike(const struct hb_nl_path *a,
			       const struct hb_nl_path *b, bool exactly)
{
	return hb_change_same_address(&a->to, &b->to) &&
	       hb_change_same_device(a, b) &&
	       (!exactly || ipv6_addr_equal(&a->local.v6, &b->local.v6));
}

/* Returns the numbers that are used afterwards, one bit each. */
static u8 hb_change_number_alike(const struct hb_peer *peer,
				 struct hb_nl_path *want, unsigned int n,
				 u8 used, bool exactly)
{
	struct hb_nl_path is;
	struct hb_path *path;
	unsigned int i;

	hb_for_each_path(path, peer) {
		is = hb_change_describe(path);
		for (i = 0; i < n && !(used & BIT(is.index)); i++) {
			if (want[i].has_index ||
			    !hb_change_is_alike(&is, &want[i], exactly))
				continue;
			want[i].has_index = true;
			want[i].index = is.index;
			used |= BIT(is.index);
		}
	}
	return used;
}

/* Gives a number to each path that the request does not number: that of the
 * path that leads there already, or else that of a path that is left, which
 * gets another address, or else a free one.
 */
static void hb_change_number_paths(const struct hb_peer *peer,
				   struct hb_nl_path *want, unsigned int n)
{
	struct hb_path *path;
	u8 old = 0, used = 0;
	unsigned int i;

	for (i = 0; i < n; i++) {
		if (want[i].has_index)
			used |= BIT(want[i].index);
	}
	used = hb_change_number_alike(peer, want, n, used, true);
	used = hb_change_number_alike(peer, want, n, used, false);
	hb_for_each_path(path, peer)
		old |= BIT(path->index);
	for (i = 0; i < n; i++) {
		if (want[i].has_index)
			continue;
		want[i].index = ffs((old & ~used) ?: ~used) - 1;
		used |= BIT(want[i].index);
	}
}

/* The path that stays for a request, or NULL. BFD knows a session by its
 * address and its port, so another one needs a new path.
 */
static struct hb_path *hb_change_find_path(const struct hb_peer *peer,
					   const struct hb_nl_path *want)
{
	struct hb_path *path;

	hb_for_each_path(path, peer) {
		if (path->index == want->index &&
		    (!hb_path_is_bfd(path) ||
		     hb_change_same_address(&path->route.to, &want->to)))
			return path;
	}
	return NULL;
}

static int hb_change_take_paths(struct hb_peer_next *next,
				struct hb_nl_path *want, unsigned int n)
{
	struct hb_path *path;
	unsigned int i;

	hb_change_number_paths(next->peer, want, n);
	for (i = 0; i < n; i++) {
		path = hb_change_find_path(next->peer, &want[i]) ?:
		       hb_path_new(next->peer, hb_change_protocol(next),
				   &want[i].to, &want[i].local, want[i].index);
		if (!path)
			return -ENOMEM;
		next->path[i] = (struct hb_path_next) {
			path, want[i].to, want[i].local, want[i].attr
		};
		next->npaths++;
	}
	return 0;
}

/* A path without a device also takes what comes in over the device of the other
 * path. A path without a local address may use that of the other one.
 */
static bool hb_change_is_same(const struct hb_nl_path *a,
			      const struct hb_nl_path *b)
{
	if (a->has_index && b->has_index && a->index == b->index)
		return true;
	return hb_change_same_address(&a->to, &b->to) &&
	       (!a->to.ifindex || !b->to.ifindex ||
		hb_change_same_device(a, b)) &&
	       (ipv6_addr_any(&a->local.v6) || ipv6_addr_any(&b->local.v6) ||
		ipv6_addr_equal(&a->local.v6, &b->local.v6));
}

static int hb_change_check_paths(const struct hb_nl_attrs *attrs,
				 const struct hb_nl_path *want, unsigned int n)
{
	unsigned int i, j;

	for (i = 0; i < n; i++) {
		if (!want[i].has_addr)
			return hb_nl_refuse(attrs->extack, want[i].attr,
					    -EINVAL,
					    "a path has one address, addr4 or addr6");
		if (!want[i].to.family && n > 1)
			return hb_nl_refuse(attrs->extack,
					    want[i].attr ?: want[n - 1].attr,
					    -EINVAL,
					    "a peer without a fixed address has only one path");
		for (j = 0; j < i; j++) {
			if (!hb_change_is_same(&want[i], &want[j]))
				continue;
			return hb_nl_refuse(attrs->extack,
					    want[i].attr ?: want[j].attr,
					    -EINVAL,
					    "two paths can't be the same");
		}
	}
	return 0;
}

/* Reads all paths of a request into @want. */
static int hb_change_parse_paths(const struct hb_change *c,
				 const struct hb_peer_next *next,
				 const struct hb_nl_attrs *attrs,
				 struct hb_nl_path *want, unsigned int *n)
{
	u16 fixed = hb_change_protocol(next)->port;
	const struct nlattr *attr;
	int rem, err;

	nla_for_each_attr(attr, attrs->head, attrs->len, rem) {
		if (nla_type(attr) != HB_A_PEER_PATH)
			continue;
		if (*n == HB_PATHS_MAX)
			return hb_nl_refuse(attrs->extack, attr, -E2BIG,
					    "a peer has at most 8 paths");
		err = hb_nl_parse_path(attr, c->hn->net, fixed ?: c->port,
				       c->has_ip6, attrs->extack, &want[*n]);
		if (err)
			return err;
		if (fixed && want[*n].has_addr && !want[*n].to.family)
			return hb_nl_refuse(attrs->extack, attr, -EINVAL,
					    "a BFD peer needs a fixed address");
		if (fixed && want[*n].to.port != htons(fixed))
			return hb_nl_refuse(attrs->extack, attr, -EINVAL,
					    "BFD has port 3784, or 4784 with multihop");
		++*n;
	}
	return 0;
}

/* Which of the paths does a request mean? By number, or else by address */
static int hb_change_which_path(const struct hb_nl_attrs *attrs,
				const struct hb_nl_path *want, unsigned int n,
				const struct hb_nl_path *one)
{
	unsigned int i;

	for (i = 0; i < n; i++) {
		if (one->has_index ? one->index == want[i].index :
				     hb_change_is_alike(one, &want[i], true))
			return i;
	}
	for (i = 0; i < n && !one->has_index; i++) {
		if (hb_change_is_alike(one, &want[i], false))
			return i;
	}
	return hb_nl_refuse(attrs->extack, one->attr, -ENOENT,
			    "there is no such path");
}

/* A request about one path: makes it a list of all paths. */
static int hb_change_one_path(const struct hb_change *c,
			      const struct hb_peer_next *next,
			      const struct hb_nl_attrs *attrs,
			      struct hb_nl_path *want, unsigned int *n)
{
	struct hb_nl_path one[HB_PATHS_MAX + 1];
	unsigned int given = 0;
	int i, err;

	err = hb_change_parse_paths(c, next, attrs, one, &given);
	if (err)
		return err;
	if (given != 1) {
		NL_SET_ERR_MSG(attrs->extack, "name one path");
		hb_nl_blame(attrs, attrs->tb[HB_A_PEER_PATH], HB_A_PEER_PATH);
		return -EINVAL;
	}
	*n = hb_change_keep_paths(next->peer, want);
	if (next->op == HB_CHANGE_PATH_NEW) {
		if (*n == HB_PATHS_MAX)
			return hb_nl_refuse(attrs->extack, one->attr, -E2BIG,
					    "a peer has at most 8 paths");
		want[(*n)++] = *one;
		return 0;
	}
	i = hb_change_which_path(attrs, want, *n, one);
	if (i < 0)
		return i;
	if (next->op == HB_CHANGE_PATH_SET) {
		one->has_index = true;
		one->index = want[i].index;
		want[i] = *one;
		return 0;
	}
	if (*n == 1)
		return hb_nl_refuse(attrs->extack, one->attr, -EINVAL,
				    "a peer needs 1 path: delete the peer instead");
	want[i] = want[--*n];
	return 0;
}

/* With another kind of hop, the same paths lead to another port. */
static unsigned int hb_change_rehop_paths(const struct hb_peer_next *next,
					  struct hb_nl_path *want)
{
	unsigned int i, n = hb_change_keep_paths(next->peer, want);

	for (i = 0; i < n; i++)
		want[i].to.port = htons(hb_change_protocol(next)->port);
	return n;
}

int hb_change_paths(const struct hb_change *c, struct hb_peer_next *next,
		    const struct hb_nl_attrs *attrs)
{
	struct hb_nl_path want[HB_PATHS_MAX];
	unsigned int n = 0;
	int err;

	if (next->op == HB_CHANGE_NEW && !attrs->tb[HB_A_PEER_PATH]) {
		NL_SET_ERR_MSG(attrs->extack, "a new peer needs 1 path");
		hb_nl_blame(attrs, NULL, HB_A_PEER_PATH);
		return -EINVAL;
	}
	if (next->op >= HB_CHANGE_PATH_NEW)
		err = hb_change_one_path(c, next, attrs, want, &n);
	else
		err = hb_change_parse_paths(c, next, attrs, want, &n);
	if (!n && next->cfg.bfd.multihop != next->peer->cfg.bfd.multihop)
		n = hb_change_rehop_paths(next, want);
	return err ?: hb_change_check_paths(attrs, want, n) ?:
		      hb_change_take_paths(next, want, n);
}

static bool hb_change_moves(const struct hb_path_next *next)
{
	const struct hb_route *route = &next->path->route;

	if (next->path->roams)
		return next->to.family;
	return !hb_change_same_address(&route->to, &next->to) ||
	       memcmp(&route->local, &next->local, sizeof(next->local));
}

const struct hb_path_next *hb_change_path_next(const struct hb_peer_next *next,
					       const struct hb_path *path)
{
	unsigned int i;

	for (i = 0; i < next->npaths; i++) {
		if (next->path[i].path == path)
			return &next->path[i];
	}
	return NULL;
}

/* The event of a new peer stands for its paths too. */
static void hb_change_use_path(const struct hb_peer_next *next,
			       const struct hb_path_next *its)
{
	if (hb_change_is_new(its->path)) {
		hb_engine_add_path(next->peer, its->path);
		if (next->op != HB_CHANGE_NEW)
			hb_engine_report_address(its->path, HB_REASON_ADDED);
	} else if (hb_change_moves(its)) {
		hb_engine_move_path(its->path, &its->to, &its->local);
		hb_engine_report_address(its->path, HB_REASON_MOVED);
	}
}

void hb_change_use_paths(struct hb_peer_next *next)
{
	struct hb_path *path, *safe;
	unsigned int i;

	if (!next->npaths)
		return;
	for (i = 0; i < next->npaths; i++)
		hb_change_use_path(next, &next->path[i]);
	list_for_each_entry_safe(path, safe, &next->peer->paths, list) {
		if (hb_change_path_next(next, path))
			continue;
		hb_engine_report_address(path, HB_REASON_REMOVED);
		hb_engine_del_path(path);
	}
}

void hb_change_forget_paths(struct hb_peer_next *next)
{
	unsigned int i;

	for (i = 0; i < next->npaths; i++) {
		if (hb_change_is_new(next->path[i].path))
			hb_path_free(next->path[i].path);
	}
}
