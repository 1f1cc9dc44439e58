// SPDX-License-Identifier: GPL-2.0
/* Who must hear of a death? This node observes its neighbours in the ring. */
#include <string.h>

#include "base/array.h"
#include "integrations/ring/engine.h"
#include "state/peers.h"

static unsigned int turn_of(const struct hb_list *members, const char *group,
			    const char *self, const char *subject)
{
	const struct hb_rec *member;
	unsigned int turn = 0;
	__u64 other;
	size_t i;

	for (i = 0; i < members->n; i++) {
		member = members->v[i];
		if (!hb_member_is_in(member, group) ||
		    hb_uint(member, HB_A_MEMBER_STATE) != HB_MEMBER_STATE_UP)
			continue;
		other = hb_ring_hash(hb_str(member, HB_A_MEMBER_NAME));
		turn += rule_speaks_first(other, hb_ring_hash(self),
					  hb_ring_hash(subject));
	}
	return turn;
}

static void observe(struct engine *engine, const struct hb_list *members,
		    const struct hb_rec *group, const struct hb_rec *peer)
{
	const char *subject = hb_str(group, HB_A_GROUP_SUBJECT);
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	const struct hb_rec *member = hb_member_find(members, name, subject);
	const struct nodes *nodes = engine->nodes;
	const struct node *self = nodes_find(nodes, nodes->self);
	struct node *node = nodes_find(nodes, subject);
	__u64 now = engine->daemon->now_ns;
	struct pending *pending;
	struct observed seen;

	if (!node || !member)
		return;
	seen = (struct observed){
		.member = hb_uint(member, HB_A_MEMBER_STATE),
		.members = hb_uint(group, HB_A_GROUP_MEMBERS),
		.quorum = hb_uint(group, HB_A_GROUP_QUORUM),
		.heard_by = hb_uint(member, HB_A_MEMBER_HEARD_BY),
		.peer = hb_uint(peer, HB_A_PEER_STATE),
		.reason = hb_uint(peer, HB_A_PEER_REASON),
		.age_ns = hb_uint(peer, HB_A_PEER_SINCE_NS),
		.interval_ns = hb_peer_interval_ns(peer),
		.turn = turn_of(members, name, nodes->self, subject),
		.self_up = self && self->listed.state == HB_ROSTER_UP,
		.death_ns = nodes->death_ns,
	};
	pending = &node->pending;
	*pending = rule_pending(*pending, &node->said, &seen, now);
	if (pending->at_ns && pending->at_ns <= now &&
	    engine->ops->publish(engine, subject, pending->state))
		*pending = rule_published(*pending, &node->said,
					  engine->ops->lossy, now);
	daemon_wake_at(engine->daemon, pending->wake_ns);
	if (pending->at_ns > now)
		daemon_wake_at(engine->daemon, pending->at_ns);
}

void observe_all(struct engine *engine, const struct hb_groups *groups,
		 const struct hb_list *peers)
{
	hb_for_each(group, groups->list.v, groups->list.n)
		hb_for_each(peer, peers->v, peers->n)
			if (!strcmp(hb_str(*peer, HB_A_PEER_NAME),
				    hb_str(*group, HB_A_GROUP_SUBJECT)))
				observe(engine, &groups->members, *group,
					*peer);
}
