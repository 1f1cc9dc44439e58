// SPDX-License-Identifier: GPL-2.0
/* A round reads only the peers that are due, and the others stay in the table
 * as they were. A peer is due after an event, and while something can change
 * without an event.
 *
 * An ordinary run: the first round reads all peers. A peer dies, so a round
 * reads all peers again, because only their present silences tell a failed
 * switch from single deaths. The rounds that keep its actions in force read no
 * peer. It returns, and a round reads that peer alone.
 */
#include "base/array.h"
#include "integrations/act/act.h"
#include "state/peers.h"

void reads_note(struct act *act, const struct hb_event *event)
{
	struct node *node = NULL;

	if (event && hb_event_type_id(event) != HB_EVENT_TYPE_STATE &&
	    hb_event_type_id(event) != HB_EVENT_TYPE_SERVICE)
		return;
	if (event && hb_event_state_id(event) != HB_STATE_DOWN)
		node = table_find(act, hb_event_peer(event));
	if (node)
		node->host->due = true;
	else
		act->reads.current = false;
}

/* No event tells of a path that is new, gone or still unheard. */
static bool follows_paths(const struct node *node)
{
	for_each_job(job, node)
		if (job_kind(job)->trigger == TRIGGER_NOT_UP)
			return true;
	return false;
}

/* An action on a fixed address spares the workers behind that address, and no
 * event tells that a worker has moved.
 */
static bool needs_workers(const struct node *node)
{
	if (!node->act->roams || hb_node_roams(node->section))
		return false;
	for_each_job(job, node)
		if (job->down || job->in_force || node->host->due)
			return true;
	return false;
}

/* A new roster can name a peer that the table lacks, or start an action. */
static bool roster_has_changed(struct act *act)
{
	__u64 last_ns = act->reads.roster_ns;

	if (!act->cluster.members.engine ||
	    (!act->roams && !act->reads.has_outsiders))
		return false;
	act->reads.roster_ns = members_roster(act)->written_ns;
	return act->reads.roster_ns != last_ns;
}

static void stamp_renew(const struct act *act, __u64 *round)
{
	if (*round + 1 == act->round)
		*round = act->round;
}

/* What the last round has seen of the node holds in this round too. */
static void node_keep(struct node *node)
{
	stamp_renew(node->act, &node->round);
	stamp_renew(node->act, &node->up_round);
	stamp_renew(node->act, &node->routes_round);
}

void reads_plan(struct act *act, struct view *view)
{
	act->round++;
	view->whole = roster_has_changed(act) || !act->reads.current;
	for_each_node(node, act)
		node->host->due |= node->withheld ||
				   (node->routes_round + 1 == act->round &&
				    follows_paths(node));
	for_each_node(node, act) {
		view->whole |= needs_workers(node);
		if (node->due)
			*hb_append(view->names, view->n_names) = node->name;
	}
	view->whole |= !hb_peers_are_few(view->n_names, act->reads.n_peers);
	for_each_node(node, act)
		if (!view->whole && !node->host->due)
			node_keep(node);
	for_each_node(node, act)
		node->due = false;
	act->reads.current = true;
}
