// SPDX-License-Identifier: GPL-2.0
/* A member does not vote for some seconds after its start, because it has
 * forgotten its promises. Who is in that wait, and who never gets beyond it?
 *
 * The member itself warns, so that a script which asks all nodes does not stop
 * the next one. The others warn only if the start is no part of a planned
 * reboot.
 */
#include <string.h>
#include <sys/param.h>

#include "../../../kmod/rules/drift.h"
#include "cli/health/symptom.h"

/* For the sessions of a node that has just come back */
#define RETURN_SLACK_NS	NS_PER_SEC

/**
 * struct history - what the events tell of a peer
 * @from: its state before the present one
 * @stay_ns: how long it was in that state, or 0 if no event tells
 * @life_ns: the last time from a return to the next goodbye, or ~0 if it has
 *	been up in another way since
 */
struct history {
	enum hb_state from;
	__u64 stay_ns, life_ns;
};

static void history_step(struct history *past, const struct hb_rec *event,
			 __u64 stay_ns)
{
	enum hb_state from = hb_uint(event, HB_A_EVENT_FROM);

	if (from == HB_STATE_UP) {
		past->life_ns = ~0ULL;
		if (past->from == HB_STATE_LEFT &&
		    hb_uint(event, HB_A_EVENT_TO) == HB_STATE_LEFT)
			past->life_ns = stay_ns;
	}
	past->from = from;
	past->stay_ns = stay_ns;
}

static struct history history_of(const struct hb_list *pages,
				 const struct hb_rec *peer)
{
	struct history past = { .from = HB_STATE_INIT, .life_ns = ~0ULL };
	const char *name = hb_str(peer, HB_A_PEER_NAME);
	__u64 ns, last_ns = 0;

	for (size_t i = 0; i < pages->n; i++) {
		hb_for_each_nested(event, pages->v[i], HB_A_EVENTS_EVENT) {
			if (hb_uint(event, HB_A_EVENT_TYPE) !=
			    HB_EVENT_TYPE_STATE ||
			    strcmp(hb_str(event, HB_A_EVENT_PEER), name) != 0)
				continue;
			ns = hb_uint(event, HB_A_EVENT_MONOTONIC_NS);
			history_step(&past, event, last_ns ? ns - last_ns : 0);
			last_ns = ns;
		}
	}
	return past;
}

static const struct hb_rec *group_of(const struct hb_health *health,
				     const struct hb_rec *member)
{
	return hb_group_find(health->groups, hb_str(member, HB_A_MEMBER_GROUP));
}

/* It lasts 2 % longer than the longest lease, because clocks can drift. */
static __u64 wait_ns(const struct hb_rec *group)
{
	__u64 us = hb_uint(group, HB_A_GROUP_LEASE_TIME_US);

	if (hb_group_elects(group))
		us = MAX(us, HB_ADDRESS_LEASE_MAX_US);
	return us * HB_QUORUM_DRIFT;
}

bool hb_member_waits(const struct hb_rec *member)
{
	return hb_uint(member, HB_A_MEMBER_WAITS) ||
	       hb_uint(member, HB_A_MEMBER_CANDIDACY) == HB_CANDIDACY_STARTING;
}

static bool has_come_within(const struct hb_rec *peer, __u64 ns)
{
	return hb_uint(peer, HB_A_PEER_STATE) == HB_STATE_UP &&
	       hb_uint(peer, HB_A_PEER_SINCE_NS) < ns;
}

/* Whether another member has just come, and does not vote yet */
static bool is_starting(const struct hb_health *health,
			const struct hb_rec *member)
{
	const struct hb_rec *peer, *group;

	if (!hb_member_waits(member) &&
	    !hb_uint(member, HB_A_MEMBER_UNCONFIRMED))
		return false;
	peer = hb_member_peer(health, member);
	group = group_of(health, member);
	return peer && group &&
	       has_come_within(peer, wait_ns(group) + RETURN_SLACK_NS);
}

static bool is_restarting(const struct hb_health *health,
			  const struct hb_rec *member)
{
	const struct hb_rec *peer = hb_member_peer(health, member);

	return peer && (hb_peer_reboots(peer) || is_starting(health, member));
}

/* A peer that is up no longer tells how it had gone. */
void hb_starts_read(struct hb_health *health)
{
	const struct hb_list *members = &health->groups->members;

	hb_for_each(member, members->v, members->n)
		if (is_restarting(health, *member))
			hb_health_events(health);
}

bool hb_member_has_returned(const struct hb_health *health,
			    const struct hb_rec *member)
{
	const struct hb_rec *peer = hb_member_peer(health, member);

	return is_starting(health, member) &&
	       history_of(&health->events, peer).from == HB_STATE_LEFT;
}

bool hb_member_restarts_too_often(const struct hb_health *health,
				  const struct hb_rec *member)
{
	const struct hb_rec *peer = hb_member_peer(health, member), *group;

	if (!is_restarting(health, member) || hb_maintenance_covers(peer))
		return false;
	group = group_of(health, member);
	return group &&
	       history_of(&health->events, peer).life_ns < wait_ns(group);
}

/* Whether this node has begun to ask for the peer within the last @ns */
static bool is_asked_within(struct hb_health *health, const struct hb_rec *peer,
			    __u64 ns)
{
	struct history past;

	if (!has_come_within(peer, ns))
		return false;
	past = history_of(hb_health_events(health), peer);
	return past.from == HB_STATE_INIT &&
	       past.stay_ns + hb_uint(peer, HB_A_PEER_SINCE_NS) < ns;
}

/* The module does not tell whether this node confirms leases yet. But it does
 * not if it has only just begun to ask for all members that it hears.
 */
static bool confirms_no_lease(struct hb_health *health,
			      const struct hb_rec *group)
{
	const struct hb_list *members = &health->groups->members;
	bool hears = false, leases = hb_group_fences(group);
	const struct hb_rec *peer;

	hb_for_each(member, members->v, members->n) {
		if (!hb_member_is_in(*member, hb_str(group, HB_A_GROUP_NAME)))
			continue;
		peer = hb_member_peer(health, *member);
		if (!peer || hb_uint(peer, HB_A_PEER_STATE) != HB_STATE_UP)
			continue;
		if (!is_asked_within(health, peer, wait_ns(group)))
			return false;
		hears = true;
		leases |= hb_uint(*member, HB_A_MEMBER_LEASE) != 0;
	}
	return hears && leases;
}

static void own_start_examine(struct hb_health *health,
			      const struct hb_rec *group,
			      const struct hb_rec *self)
{
	const char *name = HB_ATTR(group, HB_A_GROUP_NAME);
	bool planned = hb_uint(health->node, HB_A_NODE_MAINTENANCE_US);
	bool waits = hb_member_waits(self);

	if (!hb_group_elects(group))
		waits = confirms_no_lease(health, group);
	if (waits)
		hb_symptom_add(health, planned ? HB_NOTE : HB_WARNING,
			       HB_PROBLEM_GROUP, name,
			       "This ends by itself. Stop no other member until then.",
			       "group %s: this node is starting, and does not vote yet",
			       name);
}

static void loop_add(struct hb_health *health, const struct hb_rec *member)
{
	const char *name = HB_ATTR(member, HB_A_MEMBER_GROUP);

	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_GROUP, name,
		       "Find out what stops it so soon after its start, such as a health check.",
		       "group %s: %s restarts too often to vote", name,
		       HB_ATTR(member, HB_A_MEMBER_NAME));
}

/* The groups of a ring have no leases and no addresses. */
void hb_starts_examine(struct hb_health *health)
{
	const struct hb_list *members = &health->groups->members;
	const struct hb_rec *group;

	hb_for_each(member, members->v, members->n) {
		group = group_of(health, *member);
		if (!group || group->tb[HB_A_GROUP_SUBJECT])
			continue;
		if (hb_member_is_self(health, *member))
			own_start_examine(health, group, *member);
		else if (hb_member_restarts_too_often(health, *member))
			loop_add(health, *member);
	}
}
