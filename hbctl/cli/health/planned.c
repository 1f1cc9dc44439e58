// SPDX-License-Identifier: GPL-2.0
/* Planned work pages nobody. Who is away on purpose, and which symptoms only
 * follow from that?
 *
 * A reboot has three parts, and each has its own sign: the node yields while
 * its servers stop, it has left with the reason reboot, and it is back but does
 * not vote yet. starts.c knows the third one.
 */
#include <string.h>
#include <sys/param.h>

#include "cli/health/symptom.h"
#include "state/services.h"

bool hb_member_is_self(const struct hb_health *health,
		       const struct hb_rec *member)
{
	return health->node && !strcmp(hb_str(member, HB_A_MEMBER_NAME),
				       hb_str(health->node, HB_A_NODE_NAME));
}

static bool is_in_maintenance(const struct hb_health *health)
{
	return health->node && hb_uint(health->node, HB_A_NODE_MAINTENANCE_US);
}

const struct hb_rec *hb_member_peer(const struct hb_health *health,
				    const struct hb_rec *member)
{
	return hb_list_find(health->peers, HB_A_PEER_NAME,
			    hb_str(member, HB_A_MEMBER_NAME));
}

static bool has_forgotten_yield(const struct hb_rec *member)
{
	return hb_uint(member, HB_A_MEMBER_YIELDS_SINCE_NS) >= HB_GRACE_NS;
}

bool hb_peer_is_away_on_purpose(const struct hb_rec *peer)
{
	return hb_maintenance_covers(peer) || hb_peer_reboots(peer);
}

/* The start of this node has a symptom of its own, so nothing else warns. */
bool hb_member_is_excused(const struct hb_health *health,
			  const struct hb_rec *member)
{
	const struct hb_rec *peer = hb_member_peer(health, member);

	if (hb_uint(member, HB_A_MEMBER_YIELDS) && !has_forgotten_yield(member))
		return true;
	if (hb_member_is_self(health, member))
		return is_in_maintenance(health) || hb_member_waits(member);
	if (!peer || hb_member_restarts_too_often(health, member))
		return false;
	return hb_peer_is_away_on_purpose(peer) ||
	       hb_member_has_returned(health, member);
}

bool hb_member_is_serviced(const struct hb_health *health,
			   const struct hb_rec *group,
			   const struct hb_rec *member)
{
	const struct hb_rec *service;

	service = hb_service_find(health->services,
				  hb_str(member, HB_A_MEMBER_NAME),
				  hb_str(group, HB_A_GROUP_SERVICE));
	return service &&
	       (hb_uint(member, HB_A_MEMBER_CANDIDACY) ==
		HB_CANDIDACY_SERVICE ||
		hb_demotion_of(member) == HB_DEMOTION_SERVICE) &&
	       hb_uint(service, HB_A_SERVICE_STATE) ==
	       HB_SERVICE_STATE_MAINTENANCE;
}

static bool has_yield_symptom(const struct hb_health *health, const char *name)
{
	hb_for_each_symptom(symptom, &health->found)
		if (symptom->problem == HB_PROBLEM_YIELD &&
		    !strcmp(symptom->subject, name))
			return true;
	return false;
}

/* A claim to stop is a maintenance with a yield, and both end together. */
static bool has_maintenance(const struct hb_health *health,
			    const struct hb_rec *member)
{
	const struct hb_rec *peer = hb_member_peer(health, member);

	if (hb_member_is_self(health, member))
		return is_in_maintenance(health);
	return peer && hb_maintenance_covers(peer);
}

/* A yield has no end, but it blocks ok-to-stop on the others, and Preempt. */
void hb_yields_examine(struct hb_health *health)
{
	const struct hb_list *members = &health->groups->members;
	char how[HB_ADVICE_SIZE];

	hb_for_each(member, members->v, members->n) {
		const char *name = HB_ATTR(*member, HB_A_MEMBER_NAME);
		__u64 ns = hb_uint(*member, HB_A_MEMBER_YIELDS_SINCE_NS);

		if (!hb_uint(*member, HB_A_MEMBER_YIELDS) ||
		    has_maintenance(health, *member) ||
		    has_yield_symptom(health, name))
			continue;
		snprintf(how, sizeof(how),
			 "'hbctl node yield end' on %s ends that.", name);
		if (has_forgotten_yield(*member))
			hb_symptom_add(health, HB_WARNING, HB_PROBLEM_YIELD,
				       name, how,
				       "%s has yielded for %s without stopping, so the others count on it less",
				       name, HB_SECONDS(ns));
		else
			hb_symptom_add(health, HB_NOTE, HB_PROBLEM_YIELD, name,
				       how, "%s yields, as before a reboot",
				       name);
	}
}

/* Most nodes are down for this one. A fence that has fired is never planned. */
static bool is_harmlessly_isolated(const struct hb_health *health)
{
	size_t nodes = 0, missed = 0;

	hb_for_each(rec, health->groups->list.v, health->groups->list.n)
		if (hb_uint(*rec, HB_A_GROUP_LEASE_STATE) >
		    HB_LEASE_STATE_VALID)
			return false;
	hb_for_each(rec, health->peers->v, health->peers->n) {
		if (hb_peer_is_bfd(*rec))
			continue;
		nodes++;
		missed += hb_peer_group_state(*rec) == HB_STATE_DOWN;
	}
	return !nodes || 2 * missed > nodes;
}

/* A node with a quorum would hear of a holder. One of a pair needs none, and
 * would hold by itself if it were not in maintenance.
 */
static bool is_surely_vacant(const struct hb_health *health, const char *name)
{
	const struct hb_rec *group = hb_group_find(health->groups, name);

	if (!group || group->tb[HB_A_GROUP_HOLDER])
		return false;
	return hb_uint(group, HB_A_GROUP_STATE) == HB_GROUP_STATE_QUORUM ||
	       hb_uint(group, HB_A_GROUP_ALLOW_SPLIT_BRAIN);
}

static bool follows_from_maintenance(const struct hb_health *health,
				     const struct hb_symptom *symptom,
				     bool isolated)
{
	switch (symptom->problem) {
	case HB_PROBLEM_NETWORK:
		return strcmp(symptom->subject, hb_cause_words[HB_CAUSE_TWIN]);
	case HB_PROBLEM_PEER_SILENT:
	case HB_PROBLEM_LOSSY:
		return true;
	case HB_PROBLEM_FLOATING:
		return isolated && !is_surely_vacant(health, symptom->subject);
	case HB_PROBLEM_ALONE:
	case HB_PROBLEM_GROUP:
	case HB_PROBLEM_MEMBER_DOWN:
	case HB_PROBLEM_NO_FAILOVER:
	case HB_PROBLEM_PEER_AWAY:
	case HB_PROBLEM_PEER_DOWN:
	case HB_PROBLEM_UNREACHABLE:
		return isolated;
	default:
		return false;
	}
}

void hb_maintenance_excuse(struct hb_health *health)
{
	bool isolated;

	if (!is_in_maintenance(health))
		return;
	isolated = is_harmlessly_isolated(health);
	hb_for_each_symptom(symptom, &health->found)
		if (follows_from_maintenance(health, symptom, isolated))
			symptom->level = MIN(symptom->level, HB_NOTE);
}
