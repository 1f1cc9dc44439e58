// SPDX-License-Identifier: GPL-2.0
/* Take a gateway out of a group of nexthops, and put it back. The group is
 * replaced and never empty, because its routes would go with its last member.
 */
#include <errno.h>
#include <stdlib.h>

#include "base/array.h"
#include "integrations/act/actions/action.h"
#include "integrations/act/actions/nexthop-rescue.h"
#include "runtime/daemon.h"

/* By then, each action has had its first trial. */
#define CLAIM_NS	(5 * NS_PER_SEC)

static struct absences absences;
/* Why they could not be saved, or 0 */
static int save_err;

#define for_each_absence(one) \
	hb_for_each(one, absences.v, absences.n)

static __u32 group_of(const struct task *task)
{
	__u64 id = 0;

	hb_parse_uint(task->arg[0], &id);
	return id;
}

static bool is_for(const struct absence *one, const struct task *task)
{
	return one->group == group_of(task) && !strcmp(one->name, task->name);
}

/* The members stay out, and this hb-act still knows their weights. */
static void notes_save(void)
{
	int err = absences_save(&absences);

	if (err && err != save_err)
		hb_warn("cannot save the weights of nexthops in /run/hb: %s",
			strerror(err));
	save_err = err;
}

/* Routers on several links can have one link-local address. */
static bool is_among(const struct hb_addrs *addresses,
		     const struct hb_addr *gateway)
{
	const struct hb_addr *addr;

	for (addr = addresses->v; addr < addresses->v + addresses->n; addr++)
		if (hb_addr_same(addr, gateway) &&
		    (!*addr->dev ||
		     if_nametoindex(addr->dev) == gateway->ifindex))
			return true;
	return false;
}

static bool is_on_dead_path(const struct task *task, __u32 id)
{
	struct nexthop nexthop;

	if (!task->dead_paths.n || nexthop_read(id, &nexthop))
		return false;
	free(nexthop.members);
	return is_among(&task->dead_paths, &nexthop.gateway);
}

/* Returns whether this is new. Somebody may have set the group anew. */
static bool absence_note(const struct task *task, struct member member,
			 size_t place)
{
	struct absence *added;
	bool same;

	for_each_absence(one) {
		if (!is_for(one, task) || one->member.id != member.id)
			continue;
		same = !memcmp(&one->member, &member, sizeof(member));
		one->member = member;
		one->over = false;
		return !same;
	}
	added = hb_append(absences.v, absences.n);
	*added = (struct absence){ group_of(task), member, place };
	added->claimed = true;
	snprintf(added->name, sizeof(added->name), "%s", task->name);
	return true;
}

/* A member that is out can get another gateway, or the node another address. */
static bool absence_end(const struct task *task, __u32 id)
{
	for_each_absence(one)
		if (is_for(one, task) && one->member.id == id)
			return one->over = true;
	return false;
}

/* Returns whether the group has the node, be it in or out, or has had it. */
static bool gateway_find(const struct task *task, const struct nexthop *group)
{
	struct member *members = absences_room(&absences, group);
	size_t n = absences_undo(&absences, group, members);
	bool found = false, changed = false;
	bool acts = task->purpose != PURPOSE_TRY;
	struct nexthop nexthop;
	size_t i, others = 0;

	for (i = 0; i < n; i++) {
		if (nexthop_read(members[i].id, &nexthop))
			continue;
		free(nexthop.members);
		if (!is_among(&task->sel.addresses, &nexthop.gateway)) {
			members[others++] = members[i];
			continue;
		}
		found = true;
		changed |= acts && absence_note(task, members[i], i);
	}
	if (changed)
		notes_save();
	for (i = 0; acts && i < others; i++)
		found |= absence_end(task, members[i].id);
	free(members);
	return found;
}

/* Nothing is left of a nexthop that the operator has deleted. */
static void lost_forget(__u32 group)
{
	struct nexthop nexthop;

	for_each_absence(one) {
		if (one->group != group || !one->over)
			continue;
		if (nexthop_read(one->member.id, &nexthop) == -ENOENT ||
		    nexthop.n) {
			hb_warn("nexthop %u of %s no longer exists, so it cannot return to group %u",
				one->member.id, one->name, group);
			one->group = 0;
		}
		free(nexthop.members);
	}
}

static enum outcome group_fail(struct task *task, __u32 id, int err)
{
	return task_fail(task, "nexthop group %u: %s", id, strerror(-err));
}

/* A member that had to stay as the last one leaves when another returns. */
static enum outcome group_update(struct task *task, const struct nexthop *group)
{
	struct member *members = absences_room(&absences, group);
	enum outcome outcome = OUTCOME_NONE;
	size_t n;
	int err;

	lost_forget(group->id);
	n = absences_apply(&absences, group, members);
	if (!n) {
		outcome = task_end(task, OUTCOME_IDLE,
				   "it stays in nexthop group %u, which has no other member that works",
				   group->id);
	} else if (n != group->n ||
		   memcmp(members, group->members, n * sizeof(*members)) != 0) {
		err = group->n ? nexthop_replace(group, members, n) :
				 rescue_group(group->id, members, n);
		outcome = err ? group_fail(task, group->id, err) : OUTCOME_DONE;
	}
	free(members);
	return outcome;
}

/* OUTCOME_NONE means that the group is fit. Its members need free(). */
static enum outcome group_open(struct task *task, __u32 id,
			       struct nexthop *group)
{
	int err = nexthop_read(id, group);

	if (err == -ENOENT)
		return task_end(task, OUTCOME_IDLE,
				"there is no nexthop group %u here", id);
	if (err)
		return group_fail(task, id, err);
	if (!group->n)
		return task_fail(task,
				 "nexthop %u is not a group; see 'ip nexthop show groups'",
				 id);
	if (!nexthop_is_users(group))
		return task_fail(task,
				 "nexthop group %u belongs to FRR, which would restore it; use hb-frr instead",
				 id);
	return OUTCOME_NONE;
}

/* After a failure, the notes stay for the next try. */
static void absences_settle(enum outcome outcome)
{
	bool any = false;

	for_each_absence(one) {
		one->over &= outcome != OUTCOME_FAILED || !one->group;
		any |= one->over;
	}
	if (any)
		notes_save();
}

static enum outcome gateway_take_out(struct task *task)
{
	struct nexthop group;
	enum outcome outcome = group_open(task, group_of(task), &group);

	if (outcome == OUTCOME_NONE && !gateway_find(task, &group))
		outcome = task_end(task, OUTCOME_IDLE,
				   "no member of nexthop group %u has an address of %s as its gateway",
				   group.id, task->node);
	if (outcome == OUTCOME_NONE && task->purpose != PURPOSE_TRY)
		outcome = group_update(task, &group);
	free(group.members);
	absences_settle(outcome);
	return outcome;
}

/* A lost member has to wait for its carrier, if an action is there to wait. */
static enum outcome gateway_put_back(struct task *task, __u32 id)
{
	enum outcome outcome = OUTCOME_NONE;
	struct nexthop group;
	bool any = false;
	int err;

	for_each_absence(one) {
		one->over = one->group == id &&
			    !strcmp(one->name, task->name) &&
			    !is_on_dead_path(task, one->member.id) &&
			    !(task->job && rescue_awaits(id, one->member.id));
		any |= one->over;
	}
	if (!any)
		return OUTCOME_NONE;
	err = nexthop_read(id, &group);
	if (err && err != -ENOENT)
		outcome = group_fail(task, id, err);
	else if (err ? rescue_has_group(id) : nexthop_is_users(&group))
		outcome = group_update(task, &group);
	free(group.members);
	absences_settle(outcome);
	return outcome;
}

static enum outcome lost_make(struct task *task, struct recipe *recipe)
{
	int err = rescue_member(recipe);

	if (!err)
		hb_warn("nexthop %u of %s is made again, because the kernel had deleted it with the carrier of %s",
			recipe->member.id, task->name, recipe->carrier.dev);
	if (!err || err == -EEXIST || err == -ENETDOWN)
		return OUTCOME_NONE;
	return task_fail(task, "cannot make nexthop %u again: %s",
			 recipe->member.id, strerror(-err));
}

static bool recipe_is_among(const struct hb_addrs *addresses,
			    struct recipe *recipe)
{
	struct hb_addr gateway = recipe_gateway(recipe);

	gateway.ifindex = recipe_carrier(recipe).index;
	return is_among(addresses, &gateway);
}

static struct recipe *lost_next(const struct task *task, size_t *at)
{
	struct recipe *recipe;

	while ((recipe = rescue_next_lost(group_of(task), at)))
		if (recipe_is_among(&task->sel.addresses, recipe))
			break;
	return recipe;
}

/* A member that the kernel has deleted is out like any other. */
static enum outcome lost_tend(struct task *task)
{
	enum outcome outcome = OUTCOME_NONE;
	struct recipe *recipe;
	size_t at = 0;

	while ((recipe = lost_next(task, &at))) {
		if (!task->down &&
		    !recipe_is_among(&task->dead_paths, recipe) &&
		    lost_make(task, recipe) == OUTCOME_FAILED)
			outcome = OUTCOME_FAILED;
		if (absence_note(task, recipe->member, recipe->place))
			notes_save();
	}
	return outcome;
}

/* The look comes second, so that nothing delays the end of a dead gateway. */
static enum outcome gateway_tend_down(struct task *task)
{
	enum outcome outcome = gateway_take_out(task);

	if (task->purpose != PURPOSE_TRY) {
		rescue_look(group_of(task), &absences,
			    outcome == OUTCOME_DONE ? 0 : task->sel.round);
		lost_tend(task);
	}
	if (outcome == OUTCOME_IDLE && lost_next(task, &(size_t){ 0 }))
		return OUTCOME_NONE;
	task->holds = outcome == OUTCOME_DONE || outcome == OUTCOME_NONE;
	return outcome;
}

/* A group that lacks such a member, or needs it as its last, is no fault. */
static enum outcome paths_take_out(struct task *task)
{
	struct task paths = *task;
	enum outcome outcome;

	if (!task->dead_paths.n)
		return OUTCOME_NONE;
	paths.sel.addresses = task->dead_paths;
	outcome = gateway_take_out(&paths);
	memcpy(task->why, paths.why, sizeof(task->why));
	return outcome == OUTCOME_IDLE ? OUTCOME_NONE : outcome;
}

static enum outcome gateway_tend_up(struct task *task)
{
	enum outcome lost, outcome, paths = paths_take_out(task);
	__u32 id = group_of(task);

	rescue_look(id, &absences, paths == OUTCOME_DONE ? 0 : task->sel.round);
	lost = lost_tend(task);
	outcome = gateway_put_back(task, id);
	if (outcome == OUTCOME_DONE)
		rescue_look(id, &absences, 0);
	if (lost == OUTCOME_FAILED || paths == OUTCOME_FAILED)
		return OUTCOME_FAILED;
	return paths == OUTCOME_DONE && outcome != OUTCOME_FAILED ? paths :
								    outcome;
}

static enum outcome nexthop_run(struct task *task)
{
	for_each_absence(one)
		one->claimed |= is_for(one, task);
	if (save_err)
		notes_save();
	if (task->down || task->purpose == PURPOSE_TRY)
		return gateway_tend_down(task);
	return gateway_tend_up(task);
}

/* The file has lost an action or a node whose gateway is out. */
static int on_unclaimed(sd_event_source *, uint64_t, void *)
{
	for (size_t i = 0; i < absences.n;) {
		struct absence one = absences.v[i++];
		struct task task = { .name = one.name };

		if (one.claimed)
			continue;
		absences.v[i - 1].claimed = true;
		hb_warn("%s returns to nexthop group %u, because no action keeps it out",
			one.name, one.group);
		if (gateway_put_back(&task, one.group) == OUTCOME_FAILED)
			hb_warn("%s", task.why);
		i = 0;
	}
	rescue_prune();
	return 0;
}

static void nexthop_resume(struct daemon *daemon)
{
	static sd_event_source *timer;

	absences_load(&absences);
	if (rescue_resume(daemon) || absences.n)
		daemon_timer(daemon, &timer, hb_deadline(CLAIM_NS),
			     on_unclaimed, NULL);
}

const struct action_ops nexthop_action = {
	.run = {
		[PURPOSE_ACT] = nexthop_run,
		[PURPOSE_KEEP] = nexthop_run,
		[PURPOSE_TRY] = nexthop_run,
	},
	.resume = nexthop_resume,
	.trigger = TRIGGER_NOT_UP,
	.kept_undone = true,
};
