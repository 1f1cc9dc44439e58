// SPDX-License-Identifier: GPL-2.0
/* Would the floating addresses still have a holder after this plan? Only the
 * settings of this node change, so the others stay as they have told.
 */
#include <stdlib.h>
#include <string.h>

#include "base/systemctl.h"
#include "base/text.h"
#include "forecast/forecast.h"
#include "plan/device.h"
#include "state/services.h"

#define WHY_SIZE	(3 * HB_FMT_SIZE)

/**
 * struct step - a group before and after the plan
 * @plan: the plan
 * @spec: the group afterwards, or NULL if this node leaves it
 * @f: the forecast for afterwards
 * @newcomer: the member that the plan adds, or NULL
 * @own: why this node could no longer hold, or ""
 */
struct step {
	const struct hb_plan *plan;
	const struct hb_group_spec *spec;
	struct hb_forecast f;
	const char *newcomer;
	char own[WHY_SIZE];
};

static bool devices_run(struct step *s)
{
	const struct hb_floating_addrs *all = &s->spec->floats->addresses;
	struct hb_device device;
	struct hb_net net;

	if (hb_net_read(&net))
		return true;
	hb_for_each(addr, all->v, all->n) {
		device = hb_device_choose(s->plan, &net, addr);
		if (device.state != HB_DEVICE_RUNS && !*s->own)
			hb_fmt_printf(s->own, sizeof(s->own),
				      "this node has no working device for %s",
				      HB_FLOATING(addr));
	}
	hb_net_free(&net);
	return !*s->own;
}

static const struct hb_service_spec *service_of(const struct hb_node_spec *spec,
						const char *name)
{
	hb_for_each(each, spec->services, spec->n_services)
		if (!strcmp(each->section->name, name))
			return each;
	return NULL;
}

/* As in the kernel, a service keeps its state, unless it gets another unit or
 * loses its deadline. A new check begins as unknown.
 */
static enum hb_service_state state_after(const struct hb_service_spec *next,
					 const struct hb_rec *now)
{
	enum hb_service_state state = now ? hb_uint(now, HB_A_SERVICE_STATE) :
					    HB_SERVICE_STATE_STOPPED;

	if (next->deadline_us && next->unit && !hb_unit_is_active(next->unit))
		return HB_SERVICE_STATE_STOPPED;
	if (next->deadline_us)
		return state == HB_SERVICE_STATE_STOPPED ?
		       HB_SERVICE_STATE_UNKNOWN : state;
	if (now && !now->tb[HB_A_SERVICE_DEADLINE_US] &&
	    !strcmp(hb_str(now, HB_A_SERVICE_UNIT), next->unit ?: ""))
		return state;
	return next->unit && hb_unit_is_active(next->unit) ?
	       HB_SERVICE_STATE_UP : HB_SERVICE_STATE_STOPPED;
}

static bool would_be_up(const struct step *s, const struct hb_list *services,
			const char *name)
{
	const struct hb_node_spec *spec = s->plan->spec;
	const struct hb_service_spec *next = service_of(spec, name);
	enum hb_service_state state;

	if (!next)
		return false;
	state = state_after(next,
			    hb_service_find(services, spec->self->name, name));
	if (state == HB_SERVICE_STATE_UNKNOWN)
		return s->f.holder == s->f.self;
	return state == HB_SERVICE_STATE_UP;
}

static bool service_runs(struct step *s, struct hb_conn *conn)
{
	const struct hb_group_section *group = s->spec->floats;
	struct hb_list services = { };

	if (!group->service || group->service_optional.val)
		return true;
	if (!hb_services_read(conn, "apply", &services) &&
	    !would_be_up(s, &services, group->service))
		hb_fmt_printf(s->own, sizeof(s->own),
			      "the service %s is not up on this node",
			      HB_TEXT(group->service));
	hb_list_free(&services);
	return !*s->own;
}

/* No file changes these reasons. */
static bool stays_unfit(const struct hb_rec *self)
{
	switch (hb_uint(self, HB_A_MEMBER_CANDIDACY)) {
	case HB_CANDIDACY_STARTING:
	case HB_CANDIDACY_MAINTENANCE:
	case HB_CANDIDACY_IN_USE:
		return true;
	default:
		return false;
	}
}

static void candidacy_change(struct step *s, struct hb_conn *conn)
{
	struct hb_forecast_member *self = &s->f.v[s->f.self];

	self->rank = hb_plan_own_rank(s->plan, s->spec);
	if (!self->rank && self->can_hold)
		strcpy(s->own, "this node would not be among the Holders");
	self->can_hold = self->rank && !stays_unfit(self->rec) &&
			 devices_run(s) && service_runs(s, conn);
	if (!s->spec->val[HB_A_GROUP_FOLLOW_LEADER])
		self->replica = false;
}

static void members_change(struct step *s)
{
	struct hb_forecast_member *self = &s->f.v[s->f.self];
	const char *name;
	int i;

	self->members = s->spec->n;
	self->quorum = s->spec->val[HB_A_GROUP_QUORUM];
	self->list = 0;
	for (size_t at = 0; at < s->spec->n; at++) {
		name = s->spec->member[at]->name;
		i = hb_forecast_find(&s->f, name);
		if (i == HB_NO_MEMBER)
			s->newcomer = name;
		else
			self->list |= HB_MEMBER(i);
	}
	s->f.alone = s->spec->val[HB_A_GROUP_ALLOW_SPLIT_BRAIN];
}

static void step_take(struct step *s, struct hb_conn *conn)
{
	if (s->spec) {
		members_change(s);
		candidacy_change(s, conn);
	} else {
		strcpy(s->own, "this node would no longer be a member");
		s->f.v[s->f.self].can_hold = false;
		s->f.v[s->f.self].list = 0;
	}
	hb_forecast_keep_leader(&s->f);
}

/* This node hears a new member only afterwards, so it cannot know. */
static bool depends_on_newcomer(const struct step *s)
{
	struct hb_forecast hopeful = s->f;

	hopeful.v[hopeful.self].extra_backers = !!s->newcomer;
	return hb_forecast_holder(&hopeful, 0) != HB_NO_MEMBER;
}

static const char *safe_order(const struct step *s, char *buf, size_t size)
{
	const struct hb_forecast *f = &s->f;

	if (f->holder != f->self)
		return hb_fmt_printf(buf, size,
				     "apply the file on the holder %s first",
				     HB_NAME_OF(f, f->holder));
	return "correct that, or apply the file on a successor first";
}

static int loss_tell(const struct step *s, struct hb_conn *conn, bool force)
{
	const struct hb_forecast *f = &s->f;
	char *others, *text;
	int code;

	/* If the kernel refuses the plan too, its reason comes first. */
	code = force ? 0 : hb_plan_rehearse(conn, s->plan, 0);
	if (code)
		return code;
	others = hb_forecast_why(f, *s->own ? HB_MEMBER(f->self) : 0, NULL);
	text = hb_printed("nobody would %s %s of group %s, because %s%s%s",
			  hb_hold_verb(f->group),
			  HB_FMT(hb_addresses_text, f->group),
			  HB_ATTR(f->group, HB_A_GROUP_NAME), s->own,
			  *s->own ? ", and " : "", others);
	if (force)
		hb_warn("the change is forced, although %s", text);
	else
		code = hb_fail(HB_EXIT_KERNEL, "%s; %s, or add --force", text,
			       HB_FMT(safe_order, s));
	free(text);
	free(others);
	return code;
}

/* Whoever removes the addresses, or begins a dry run, means to lose them. */
static bool is_meant(const struct hb_cluster *cluster, const char *name)
{
	hb_for_each(group, cluster->groups, cluster->n_groups)
		if (!strcmp(group->name, name))
			return !hb_section_elects(group) ||
			       group->address_dry_run.val;
	return true;
}

/* Other members may have begun theirs a moment ago, so no forecast can tell. */
static void dry_run_warn(const struct hb_rec *group)
{
	if (group->tb[HB_A_GROUP_HOLDER])
		hb_warn("with AddressDryRun, this node has no vote for %s of group %s, so perhaps nobody holds it then",
			HB_FMT(hb_addresses_text, group),
			HB_ATTR(group, HB_A_GROUP_NAME));
}

static int group_check(struct step *s, struct hb_conn *conn,
		       const struct hb_rec *group, bool force)
{
	const struct hb_present *now = s->plan->now;

	hb_forecast_read(&s->f, group, &now->groups, &now->peers,
			 s->plan->spec->self->name);
	/* A node that boots, or that has left, refuses nothing. */
	if (s->f.self == HB_NO_MEMBER || s->f.holder == HB_NO_MEMBER ||
	    !s->f.v[s->f.self].backs ||
	    hb_forecast_holder(&s->f, 0) == HB_NO_MEMBER)
		return 0;
	step_take(s, conn);
	if (hb_forecast_holder(&s->f, 0) != HB_NO_MEMBER)
		return 0;
	if (!depends_on_newcomer(s))
		return loss_tell(s, conn, force);
	hb_warn("%s of group %s needs the new member %s from now on, so nobody holds it until that one has run with this file for 5 seconds",
		HB_FMT(hb_addresses_text, group),
		HB_ATTR(group, HB_A_GROUP_NAME), s->newcomer);
	return 0;
}

int hb_plan_check_holders(struct hb_conn *conn, const struct hb_plan *plan,
			  const struct hb_cluster *cluster, bool force)
{
	const struct hb_list *groups = &plan->now->groups.list;
	const char *name;
	struct step s;
	int code = 0;

	hb_for_each(group, groups->v, groups->n) {
		name = hb_str(*group, HB_A_GROUP_NAME);
		if (code || plan->spec->early || !hb_group_floats(*group))
			continue;
		s = (struct step){ plan, hb_spec_group(plan->spec, name) };
		if (!is_meant(cluster, name))
			code = group_check(&s, conn, *group, force);
		else if (s.spec && s.spec->floats)
			dry_run_warn(*group);
	}
	return code;
}
