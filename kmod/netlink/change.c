// SPDX-License-Identifier: GPL-2.0
/* A request changes everything that it names, or nothing. */
#include <linux/sched.h>
#include <linux/slab.h>

#include "bfd/bfd.h"
#include "netlink/change.h"
#include "peer/gasp.h"
#include "peer/maintenance.h"
#include "peer/native.h"
#include "service/news.h"

void hb_change_begin(struct hb_change *c, struct hb_net *hn)
{
	struct hb_listener *listener = &hn->listener[hb_native.listener];

	mutex_lock(&hn->lock);
	*c = (struct hb_change) {
		.hn = hn,
		.name = hn->name,
		.id = hn->id,
		.port = hn->port,
		.has_ip6 = rcu_access_pointer(listener->sock6),
		.secrets = hn->secrets,
		.report_absent = hn->report_absent,
		.strict = hn->strict,
	};
	INIT_LIST_HEAD(&c->peers);
	INIT_LIST_HEAD(&c->groups);
	INIT_LIST_HEAD(&c->floating);
}

struct hb_peer_next *hb_change_next(struct hb_change *c, struct hb_peer *peer,
				    enum hb_change_op op)
{
	struct hb_peer_next *next = kzalloc(sizeof(*next), GFP_KERNEL);

	if (!next)
		return NULL;
	next->peer = peer;
	next->op = op;
	next->cfg = peer->cfg;
	peer->next = next;
	list_add_tail(&next->list, &c->peers);
	return next;
}

static void hb_change_use(struct hb_change *c)
{
	struct hb_peer_next *next, *safe;

	hb_change_use_node(c);
	if (c->services)
		hb_change_use_services(c);
	/* Before the peers, so that their first heartbeats have views */
	if (c->has_groups)
		hb_change_use_groups(c);
	WRITE_ONCE(c->hn->strict, c->strict);
	list_for_each_entry_safe(next, safe, &c->peers, list) {
		hb_gasp_stale(next->peer);
		hb_change_use_peer(next);
		kfree(next);
		cond_resched();
	}
	/* After the peers, so that their new times count */
	if (c->report_absent && !c->hn->report_absent)
		hb_maintenance_report_absent(c->hn, true);
	/* After the peers, because a session may have given up its service. */
	if (c->services)
		hb_news_spread(c->hn);
	hb_change_follow_peers(c->hn);
	c->hn->generation++;
	if (c->loses_member)
		hb_change_tell_members(c);
}

static void hb_change_forget(struct hb_change *c)
{
	struct hb_peer_next *next, *safe;

	hb_sock_free(&c->socks);
	hb_change_forget_groups(c);
	hb_change_forget_floating(c);
	list_for_each_entry_safe(next, safe, &c->peers, list) {
		hb_change_forget_paths(next);
		kfree_sensitive(next->keys);
		hb_peer_cfg_drop(&next->cfg, &next->peer->cfg);
		next->peer->next = NULL;
		if (next->op == HB_CHANGE_NEW) {
			hb_peer_del(next->peer);
			hb_peer_free(next->peer);
		}
		kfree(next);
	}
}

int hb_change_end(struct hb_change *c, int err, struct netlink_ext_ack *extack)
{
	err = err ?: hb_change_check(c, extack);
	if (err || c->check_only)
		hb_change_forget(c);
	else
		hb_change_use(c);
	hb_bfd_close_ports(c->hn);
	mutex_unlock(&c->hn->lock);
	kvfree(c->services);
	memzero_explicit(&c->secrets, sizeof(c->secrets));
	return err;
}
