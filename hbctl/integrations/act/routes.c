// SPDX-License-Identifier: GPL-2.0
/* Actions on routes follow the peer at once. The judge asks whether this
 * machine is the problem, but a route that loses packets is bad whoever is to
 * blame, and with two gateways, no majority can tell. A wrong action costs
 * little here: a group keeps its last member, and BIRD connects again by
 * itself.
 */
#include "base/array.h"
#include "integrations/act/act.h"
#include "state/peers.h"
#include "state/way.h"

/* A gateway that has never been heard is asked once a second. */
#define UNHEARD_NS	(5 * NS_PER_SEC)

/* Other goodbyes only end the heartbeats, and BGP has its own. */
static bool is_silent(const struct node *node, const struct hb_rec *peer)
{
	enum hb_reason reason = hb_uint(peer, HB_A_PEER_REASON);

	if (hb_uint(peer, HB_A_PEER_STATE) != HB_STATE_LEFT)
		return hb_uint(peer, HB_A_PEER_STATE) == HB_STATE_DOWN;
	return node->section->own.act_on_leave.val ||
	       reason == HB_REASON_MAINTENANCE || reason == HB_REASON_REBOOT ||
	       reason == HB_REASON_SHUTDOWN || reason == HB_REASON_SUSPEND;
}

/* Nothing else watches a static route (RFC 5882, sections 3.2 and 5). A peer
 * that this node has disabled tells nothing.
 */
static bool is_in_doubt(const struct node *node, enum hb_state state,
			__u64 since_ns)
{
	if (state != HB_STATE_INIT)
		return state == HB_STATE_DOWN || state == HB_STATE_LEFT;
	if (since_ns < UNHEARD_NS)
		daemon_wake_at(node->act->daemon,
			       hb_deadline(UNHEARD_NS - since_ns));
	return since_ns >= UNHEARD_NS;
}

/* Several paths can lead to one address. */
static bool is_reached(const struct hb_rec *peer, const struct hb_addr *addr)
{
	struct hb_addr to;

	hb_for_each_path(path, peer) {
		to = hb_path_to(path);
		if (hb_uint(path, HB_A_PATH_STATE) == HB_STATE_UP &&
		    hb_addr_same(&to, addr) &&
		    (!*to.dev || !*addr->dev || !strcmp(to.dev, addr->dev)))
			return true;
	}
	return false;
}

/* Returns whether they have changed. */
static bool dead_paths_find(struct node *node, const struct hb_rec *peer,
			    bool wanted)
{
	struct hb_addrs *dead = &node->dead_paths;
	unsigned int before = dead->n;
	bool changed = false;
	struct hb_addr to;

	dead->n = 0;
	hb_for_each_path(path, peer) {
		if (!wanted || dead->n == ARRAY_SIZE(dead->v) ||
		    hb_path_roams(path) ||
		    !is_in_doubt(node, hb_uint(path, HB_A_PATH_STATE),
				 hb_uint(path, HB_A_PATH_SINCE_NS)))
			continue;
		to = hb_path_to(path);
		if (is_reached(peer, &to))
			continue;
		changed |= !hb_addr_same(&to, &dead->v[dead->n]) ||
			   strcmp(to.dev, dead->v[dead->n].dev) != 0;
		dead->v[dead->n++] = to;
	}
	return changed || dead->n != before;
}

/* The last hb-act may have done it already. */
static bool is_done(const struct job *job, bool down)
{
	return job->down == down &&
	       (job->routed || (job_kind(job)->once &&
				!state_rules[job->node->state].unfinished));
}

static const char *state_word(enum hb_state state)
{
	if (state == HB_STATE_UP)
		return "up";
	if (state == HB_STATE_DOWN)
		return "down";
	return state == HB_STATE_INIT ? "unheard" : "away";
}

void routes_see(struct node *node, const struct hb_rec *peer)
{
	enum hb_state state = hb_uint(peer, HB_A_PEER_STATE);
	__u64 since_ns = hb_uint(peer, HB_A_PEER_SINCE_NS);
	bool allowed = node->act->cluster.action_limit.val;
	bool up = state == HB_STATE_UP, started = false;
	bool changed = node->n_jobs &&
		       dead_paths_find(node, peer, up && allowed);

	node->routes_round = node->act->round;
	node->routes_cause = state_word(state);
	for_each_job(job, node) {
		bool follows_paths = job_kind(job)->trigger == TRIGGER_NOT_UP;
		bool down = job_is_routed(job) && allowed &&
			    (follows_paths ?
			     is_in_doubt(node, state, since_ns) :
			     is_silent(node, peer));

		if (!job_is_routed(job) || (!up && !down))
			continue;
		if (!is_done(job, down) || (changed && follows_paths)) {
			job_start(job, down);
			started = true;
		}
		job->routed = true;
	}
	if (started)
		mark_busy_update(node);
}
