// SPDX-License-Identifier: GPL-2.0
/* In a ring, most nodes are no peers of this one. The roster tells what their
 * observers have confirmed.
 */
#include <string.h>

#include "integrations/act/act.h"

#define LOOK_NS		NS_PER_SEC
#define LAG_NS		(60 * NS_PER_SEC)

#define for_each_of_host(each, node) \
	for (auto each = (node); (each) && (each)->host == (node); \
	     (each) = (each)->next)

static bool has_actions(const struct node *host)
{
	for_each_of_host(each, host)
		if (each->n_jobs)
			return true;
	return false;
}

/* A machine that is built anew often gets the address of a dead one. */
static bool is_displaced(const struct hb_roster *roster,
			 const struct node *node)
{
	const char *address = HB_ADDR(node->member->addresses.v);

	hb_for_each(listed, roster->v, roster->n)
		if (listed->state == HB_ROSTER_UP &&
		    !strcmp(listed->address, address) &&
		    strcmp(listed->name, node->name) != 0)
			return true;
	return false;
}

/* An action must not stay on an address that the member no longer has. */
static void member_update(const struct hb_roster *roster, struct node *node)
{
	const struct hb_listed *listed = hb_roster_find(roster, node->name);
	struct hb_node_section now = *node->member;

	node->displaced = (node_is_gone(node) || !listed ||
			   listed->state != HB_ROSTER_UP) &&
			  is_displaced(roster, node);
	if (listed)
		hb_member_address(&node->act->cluster, listed, &now.addresses);
	if (!node->displaced &&
	    hb_addr_same(now.addresses.v, node->member->addresses.v))
		return;
	for_each_of_host(each, node)
		jobs_release(each);
	node->member->addresses = now.addresses;
}

static void addresses_take(struct act *act)
{
	if (!act->roster_is_new)
		return;
	act->roster_is_new = false;
	for_each_node(node, act)
		if (node->member)
			member_update(&act->roster, node);
}

/* Without an engine, only a dead node can return between other neighbours. */
static bool waits_for_return(const struct node *node)
{
	return node_is_gone(node) ||
	       (node->act->cluster.members.engine &&
		(node->left || node->held_ns));
}

/* The kernel is faster than the news, so the roster can still call a peer up
 * that has only just died. The roster never lags behind its own news.
 */
static bool lags(const struct hb_roster *roster, const struct hb_listed *listed,
		 const struct node *node)
{
	return node->round && listed->since_ns < node->acted_ns &&
	       roster->written_ns < node->acted_ns + LAG_NS;
}

static void returns_take(struct act *act)
{
	const struct hb_roster *roster;
	const struct hb_listed *listed;

	for_each_node(node, act) {
		if (node->service || node->router ||
		    node->round == act->round ||
		    !waits_for_return(node))
			continue;
		if (!act->roster_is_watched)
			daemon_wake_at(act->daemon, hb_deadline(LOOK_NS));
		roster = members_roster(act);
		listed = hb_roster_find(roster, node->name);
		if (!listed || listed->state != HB_ROSTER_UP ||
		    lags(roster, listed, node) || hb_roster_is_stale(roster))
			continue;
		addresses_take(act);
		for_each_of_host(each, node) {
			node_left(each, false);
			node_see(each, SEEN_UP);
		}
	}
}

static void absence_take(struct act *act, const struct hb_listed *listed)
{
	bool left = listed->state == HB_ROSTER_LEFT;
	struct node *node = members_need(act, listed->name);

	if (!node || node->service || node->router ||
	    node->round == act->round || !has_actions(node))
		return;
	node_left(node, left);
	node->away = left;
	if (left) {
		node_see(node, node->section->own.act_on_leave.val ?
			 SEEN_AWAY : SEEN_OTHER);
		return;
	}
	if (node->member && !node_is_gone(node))
		member_update(&act->roster, node);
	if (node_see(node, SEEN_DOWN))
		node_sentence(node, facts_judge_member(node, listed));
}

static bool is_wanted(const struct act *act)
{
	const struct node *node;
	bool wanted = act->cluster.actions.n;

	hb_for_each(service, act->cluster.services, act->cluster.n_services)
		wanted |= service->actions.n > 0;
	for (node = act->nodes; node && !wanted; node = node->next)
		wanted = node->n_jobs;
	return wanted && act->cluster.members.engine;
}

/* Without actions, nothing needs the roster, and reading it takes time. */
void news_take(struct act *act)
{
	const struct hb_roster *roster;

	returns_take(act);
	if (!is_wanted(act))
		return;
	if (!act->roster_is_watched)
		daemon_wake_at(act->daemon, hb_deadline(LOOK_NS));
	roster = members_roster(act);
	if (hb_roster_is_stale(roster))
		return;
	addresses_take(act);
	/* A worker has nothing to do with the other workers. */
	if (hb_is_pool(&act->cluster) &&
	    !hb_is_monitor(&act->cluster, roster->self))
		return;
	hb_for_each(listed, roster->v, roster->n)
		if ((listed->state == HB_ROSTER_DOWN ||
		     listed->state == HB_ROSTER_LEFT) &&
		    strcmp(listed->name, roster->self) != 0)
			absence_take(act, listed);
}
