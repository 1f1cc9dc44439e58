// SPDX-License-Identifier: GPL-2.0
/* Take a node from one state to the next. The node is busy from the first
 * change to the last, so that the next hb-act repeats an unfinished step.
 */
#include "integrations/act/act.h"

/* When to judge again, because a reason to wait can end without an event */
#define UNSURE_NS	(10 * NS_PER_MS)
#define WITHHELD_NS	NS_PER_SEC

static void node_become(struct node *node, enum node_state state)
{
	bool alive = state == NODE_ALIVE;

	node->state = state;
	mark_set(node, MARK_BUSY, true);
	jobs_run(node);
	/* The checks of a service that is still frozen have to pause again. */
	if (alive && node->next && node->next->host == node)
		node->act->keep_ns = 0;
	mark_set(node, MARK_ALIVE, alive);
	mark_set(node, MARK_DEAD, !alive);
	target_want(node, TARGET_UP, alive);
	target_want(node, TARGET_DOWN, !alive);
	targets_send(node->act);
	mark_set(node, MARK_OUT, false);
	mark_busy_update(node);
}

/* The node is away on purpose. Its targets still tell this from a death. */
static void node_take_out(struct node *node)
{
	node->state = NODE_OUT;
	mark_set(node, MARK_BUSY, true);
	mark_set(node, MARK_OUT, true);
	jobs_run(node);
	mark_busy_update(node);
}

void node_left(struct node *node, bool left)
{
	if (node->left == left)
		return;
	node->left = left;
	mark_set(node, MARK_BUSY, true);
	mark_set(node, MARK_LEFT, left);
	target_want(node, TARGET_LEFT, left);
	targets_send(node->act);
	mark_busy_update(node);
}

bool node_see(struct node *node, enum observed seen)
{
	enum step step = state_rules[node->state].step[seen];

	if (step == STEP_JUDGE)
		return true;
	node->withheld = false;
	if (seen == SEEN_UP && node->held_ns) {
		node->held_ns = 0;
		mark_set(node, MARK_HELD, false);
	}
	if (step == STEP_OUT)
		node_take_out(node);
	else if (step != STEP_NONE)
		node_become(node, step == STEP_ACT ? NODE_DEAD : NODE_ALIVE);
	return false;
}

static bool has_changed_routes(const struct node *node)
{
	for_each_job(job, node)
		if (job_is_routed(job) && job->down)
			return true;
	return false;
}

void node_sentence(struct node *node, struct decision decision)
{
	struct daemon *daemon = node->act->daemon;

	if (decision.verdict == VERDICT_GO) {
		node->withheld = false;
		node->acted_ns = daemon->now_ns;
		node_become(node, NODE_DEAD);
		return;
	}
	if (decision.verdict == VERDICT_UNSURE) {
		daemon_wake_at(daemon, hb_deadline(UNSURE_NS));
		return;
	}
	if (decision.verdict == VERDICT_HOLD) {
		/* A doubt after the wait of a boot is news for the journal. */
		node->withheld &= node->held_ns != 0;
		node->held_ns = daemon->now_ns;
		mark_set(node, MARK_HELD, true);
	}
	if (!node->withheld)
		journal_say(JOURNAL_WITHHELD, node->name,
			    "no %sactions for %s: %s",
			    has_changed_routes(node) ? "other " : "",
			    node->name, decision.why);
	node->withheld = true;
	daemon_wake_at(daemon, hb_deadline(WITHHELD_NS));
}
