// SPDX-License-Identifier: GPL-2.0
/* Warn when a command takes floating addresses from all nodes. The command
 * keeps its effect, because a machine that stops cannot be refused.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/losses.h"
#include "print/fmt.h"

/* A node without groups is spared all further requests. */
static int groups_read(struct hb *hb, const char *verb)
{
	int code = hb_read(hb, HB_GROUPS, verb, NULL);

	if (code || !hb->groups.list.n || hb->node.n)
		return code;
	return hb_read(hb, HB_NODE, verb, NULL);
}

int hb_forecasts_read(struct hb *hb, const char *verb)
{
	int code = groups_read(hb, verb);

	return code || !hb->groups.list.n ? code : hb_read_members(hb, verb);
}

void hb_forecast_of(const struct hb *hb, const struct hb_rec *group,
		    struct hb_forecast *f)
{
	hb_forecast_read(f, group, &hb->groups, &hb->peers, hb->node.n ?
			 hb_str(hb->node.v[0], HB_A_NODE_NAME) : "");
}

/* Returns the members that need no explanation. */
static __u64 step_take(struct hb_forecast *f, enum hb_step step,
		       const char *name)
{
	int member = step == HB_STEP_PEER ? hb_forecast_find(f, name) :
					    HB_NO_MEMBER;

	hb_forecast_keep_leader(f);
	if (step == HB_STEP_STOP)
		return HB_MEMBER(f->self);
	if (member != HB_NO_MEMBER && member != f->self)
		hb_forecast_separate(f, member);
	if (step == HB_STEP_MAINTENANCE ||
	    (step == HB_STEP_SERVICE &&
	     !strcmp(hb_str(f->group, HB_A_GROUP_SERVICE), name) &&
	     !hb_uint(f->group, HB_A_GROUP_SERVICE_OPTIONAL)))
		f->v[f->self].can_hold = false;
	return 0;
}

static void useless_move_foresee(struct hb_symptoms *losses,
				 const struct hb_forecast *f, int next)
{
	if (!hb_forecast_is_unfit(f, next) ||
	    hb_forecast_is_unfit(f, f->holder))
		return;
	hb_symptoms_add(losses, HB_WARNING, HB_PROBLEM_FLOATING, "", "",
			"from now on nobody serves %s of group %s, because it goes to %s, and %s",
			HB_FMT(hb_addresses_text, f->group),
			HB_ATTR(f->group, HB_A_GROUP_NAME),
			HB_NAME_OF(f, next),
			HB_FMT(hb_demotion_text, f->group, f->v[next].rec));
}

/* People begin a maintenance to silence alerts, and then lack a standby. */
static void abstention_foresee(struct hb_symptoms *losses,
			       const struct hb_forecast *f)
{
	if (f->self == HB_NO_MEMBER ||
	    !hb_uint(f->v[f->self].rec, HB_A_MEMBER_RANK))
		return;
	hb_symptoms_add(losses, HB_WARNING, HB_PROBLEM_FLOATING, "", "",
			"during the maintenance, this node will not take over %s of group %s, even if no other node can",
			HB_FMT(hb_addresses_text, f->group),
			HB_ATTR(f->group, HB_A_GROUP_NAME));
}

static void group_foresee(struct hb_symptoms *losses, struct hb_forecast *f,
			  enum hb_step step, const char *name)
{
	__u64 lost;
	char *why;
	int next;

	if (f->self == HB_NO_MEMBER || f->holder == HB_NO_MEMBER ||
	    hb_forecast_holder(f, 0) == HB_NO_MEMBER)
		return;
	lost = step_take(f, step, name);
	next = hb_forecast_holder(f, lost);
	if (next != HB_NO_MEMBER) {
		useless_move_foresee(losses, f, next);
		return;
	}
	why = hb_forecast_why(f, lost, NULL);
	hb_symptoms_add(losses, HB_WARNING, HB_PROBLEM_FLOATING, "", "",
			"from now on %snobody holds %s of group %s, because %s",
			hb_partner_lives(f) ? "perhaps " : "",
			HB_FMT(hb_addresses_text, f->group),
			HB_ATTR(f->group, HB_A_GROUP_NAME), why);
	free(why);
}

/* An error is left to the command's own request. Returns the number of groups.
 */
static size_t groups_peek(struct hb *hb,
			  int (*reader)(struct hb *hb, const char *verb))
{
	struct hb_listener silent = { };
	int code;

	hb_listen(&silent);
	code = reader(hb, "group");
	hb_unlisten(&silent);
	return code ? 0 : hb->groups.list.n;
}

struct hb_symptoms hb_losses_foresee(struct hb *hb, enum hb_step step,
				     const char *name)
{
	struct hb_symptoms losses = { };
	size_t n = groups_peek(hb, hb_forecasts_read);
	struct hb_forecast f;

	hb_for_each(group, hb->groups.list.v, n) {
		if (!hb_group_floats(*group))
			continue;
		hb_forecast_of(hb, *group, &f);
		group_foresee(&losses, &f, step, name);
		if (step == HB_STEP_MAINTENANCE)
			abstention_foresee(&losses, &f);
	}
	hb_forget(hb);
	return losses;
}

int hb_losses_warn(struct hb_symptoms *losses, int code)
{
	hb_for_each_symptom(loss, losses)
		if (!code)
			hb_warn("%s", loss->what);
	hb_symptoms_free(losses);
	return code;
}

struct hb_held hb_holders_note(struct hb *hb, const char *peer)
{
	size_t n = groups_peek(hb, groups_read);
	struct hb_held held = { };

	hb_for_each(group, hb->groups.list.v, n)
		if (hb->node.n &&
		    (!peer || hb_member_find(&hb->groups.members,
					     hb_str(*group, HB_A_GROUP_NAME),
					     peer)))
			hb_held_add(&held, *group, &hb->groups,
				    hb_str(hb->node.v[0], HB_A_NODE_NAME));
	hb_forget(hb);
	return held;
}

int hb_holders_check(struct hb *hb, struct hb_held *held, int code)
{
	if (code || !held->n)
		return code;
	hb_forget(hb);
	if (!hb_read(hb, HB_NODE, "node show", NULL))
		hb_held_are_lost(held, hb->conn,
				 hb_str(hb->node.v[0], HB_A_NODE_NAME),
				 "'hbctl apply' goes back to the cluster file");
	return 0;
}

static bool is_stopped(const struct hb *hb, const struct hb_rec *group)
{
	struct hb_forecast f;

	hb_forecast_of(hb, group, &f);
	return f.self != HB_NO_MEMBER &&
	       hb_uint(f.v[f.self].rec, HB_A_MEMBER_CANDIDACY) ==
	       HB_CANDIDACY_STOPPED;
}

/* A stopped node hears nobody, whether the others live or not. */
static void lost_members_hint(const struct hb *hb, const struct hb_rec *group)
{
	if (is_stopped(hb, group))
		hb_warn("hb is stopped on this node; six seconds after a stop, the members of group %s can change without a quorum",
			HB_ATTR(group, HB_A_GROUP_NAME));
	else
		hb_warn("%s; if the others are off for good, %s says how 'hbctl apply --force' brings %s up",
			HB_FMT(hb_heard_text, group, &hb->groups),
			HB_LOST_MEMBERS, HB_FMT(hb_addresses_text, group));
}

/* A request would load the module. */
int hb_lost_members_hint(struct hb *hb, int code)
{
	size_t n;

	if ((code != HB_EXIT_KERNEL && code != HB_EXIT_USAGE) ||
	    access("/sys/module/hb", F_OK))
		return code;
	hb_forget(hb);
	n = groups_peek(hb, hb_forecasts_read);
	hb_for_each(group, hb->groups.list.v, n)
		if (hb_group_lacks_most(*group, &hb->groups))
			lost_members_hint(hb, *group);
	return code;
}
