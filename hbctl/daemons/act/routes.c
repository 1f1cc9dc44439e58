// SPDX-License-Identifier: GPL-2.0
/* Actions on routes follow the peer at once. The judge asks whether this
 * machine is the problem, but a route that loses packets is bad whoever is to
 * blame, and with two gateways, no majority can tell. A wrong action costs
 * little here: a group keeps its last member, and BIRD connects again by
 * itself.
 */
#include "daemons/act/act.h"

/* A gateway that has never been heard is asked once a second. */
#define UNHEARD_NS	(5 * NS_PER_SEC)

/* Other goodbyes only end the heartbeats, and BGP has its own. */
static bool is_silent(const struct node *node, const struct hb_rec *peer)
{
	__u64 reason = hb_uint(peer, HB_A_PEER_REASON);

	if (hb_uint(peer, HB_A_PEER_STATE) != HB_STATE_LEFT)
		return hb_uint(peer, HB_A_PEER_STATE) == HB_STATE_DOWN;
	return node->section->own.act_on_leave.val ||
	       reason == HB_REASON_MAINTENANCE || reason == HB_REASON_REBOOT ||
	       reason == HB_REASON_SHUTDOWN || reason == HB_REASON_SUSPEND;
}

/* Nothing else watches a static route (RFC 5882, sections 3.2 and 5). A peer
 * that this node has disabled tells nothing.
 */
static bool is_in_doubt(const struct node *node, const struct hb_rec *peer)
{
	__u64 state = hb_uint(peer, HB_A_PEER_STATE);
	__u64 since_ns = hb_uint(peer, HB_A_PEER_SINCE_NS);

	if (state != HB_STATE_INIT)
		return state == HB_STATE_DOWN || state == HB_STATE_LEFT;
	if (since_ns < UNHEARD_NS)
		daemon_wake_at(node->act->daemon,
			       hb_deadline(UNHEARD_NS - since_ns));
	return since_ns >= UNHEARD_NS;
}

/* The last hb-act may have done it already. */
static bool is_done(const struct job *job, bool down)
{
	return job->down == down &&
	       (job->routed || (job_kind(job)->once &&
				!state_rules[job->node->state].unfinished));
}

void routes_see(struct node *node, const struct hb_rec *peer)
{
	__u64 state = hb_uint(peer, HB_A_PEER_STATE);
	bool up = state == HB_STATE_UP, started = false;
	struct job *job;

	node->routes_round = node->act->round;
	node->routes_cause = up ? "up" : state == HB_STATE_DOWN ? "down" :
			     state == HB_STATE_INIT ? "unheard" : "away";
	for_each_job(job, node) {
		bool down = job_is_routed(job) &&
			    node->act->cluster.action_limit.val &&
			    (job_kind(job)->trigger == TRIGGER_SILENT ?
			     is_silent(node, peer) : is_in_doubt(node, peer));

		if (!job_is_routed(job) || (!up && !down))
			continue;
		if (!is_done(job, down)) {
			job_start(job, down);
			started = true;
		}
		job->routed = true;
	}
	if (started)
		mark_busy_update(node);
}
