// SPDX-License-Identifier: GPL-2.0
/* Would each group survive the next death? If only members that are away on
 * purpose are missing for that, the symptom is a note.
 */
#include <stdlib.h>

#include "cli/health/groups.h"
#include "cli/health/symptom.h"

#define PLANNED	"This ends with the planned work. 'hbctl ok-to-stop' tells when another node may stop."
#define FAILED	"Correct the cause, and run 'systemctl restart hb-units' there."

static const char *const remedies[] = {
	[HB_BLOCKER_START] = "Stop no other member until then.",
	[HB_BLOCKER_MEMBER] =
		"See 'hbctl group', and run 'hbctl' on that member, or read the log of its hb-witness.",
	[HB_BLOCKER_DISTANCE] =
		"'hbctl path' shows the round trips. LeaseTime must be at least a round trip and two intervals.",
	[HB_BLOCKER_HOLDERS] =
		"Add another member to Holders, on all members.",
};

static const char *self_of(const struct hb_health *health)
{
	return health->node ? hb_str(health->node, HB_A_NODE_NAME) : "";
}

void hb_health_forecast(const struct hb_health *health,
			const struct hb_rec *group, struct hb_forecast *f)
{
	hb_forecast_read(f, group, health->groups, health->peers,
			 self_of(health));
}

/* The group after all planned work */
static struct hb_forecast after_work(const struct hb_health *health,
				     const struct hb_forecast *now)
{
	struct hb_forecast later = *now;
	const struct hb_rec *member;
	__u64 away = 0, ranked = 0;

	for (int i = 0; i < now->n; i++) {
		member = now->v[i].rec;
		if (hb_member_is_excused(health, member) ||
		    hb_member_is_serviced(health, now->group, member))
			away |= HB_MEMBER(i);
		if (hb_uint(member, HB_A_MEMBER_RANK))
			ranked |= HB_MEMBER(i);
	}
	hb_forecast_restore(&later, away, ranked);
	return later;
}

static bool is_protected(const struct hb_forecast *f)
{
	return f->holder == HB_NO_MEMBER ||
	       (hb_forecast_critical(f) == HB_NO_MEMBER &&
		hb_forecast_standby(f) != HB_NO_MEMBER);
}

static void standby_examine(struct hb_health *health,
			    const struct hb_forecast *f, bool planned)
{
	const char *name = HB_ATTR(f->group, HB_A_GROUP_NAME);
	const char *how = "See 'hbctl service', and start it.";
	int next = hb_forecast_successor(f);

	if (is_protected(f))
		return;
	if (f->group->tb[HB_A_GROUP_RUN])
		how = FAILED;
	if (f->v[next].demotion == HB_DEMOTION_HANGS)
		how = HB_SEE_HANG;
	if (f->v[next].demotion == HB_DEMOTION_UNANSWERED)
		how = "Check its cable, its switch port and its VLAN.";
	hb_symptom_add(health, planned ? HB_NOTE : HB_WARNING,
		       HB_PROBLEM_NO_FAILOVER, name,
		       planned ? PLANNED : how,
		       "group %s: %s would take over %s, but %s",
		       name, HB_NAME_OF(f, next),
		       HB_FMT(hb_addresses_text, f->group),
		       HB_FMT(hb_demotion_text, f->group, f->v[next].rec));
}

static void addresses_examine(struct hb_health *health,
			      const struct hb_forecast *now,
			      const struct hb_forecast *later)
{
	const char *name = HB_ATTR(now->group, HB_A_GROUP_NAME);
	const char *addresses = HB_FMT(hb_addresses_text, now->group);
	bool planned = is_protected(later);
	const struct hb_forecast *f = planned ? now : later;
	enum hb_level level = planned ? HB_NOTE : HB_WARNING;
	int critical = hb_forecast_critical(f);
	enum hb_blocker worst;
	const char *how;
	char *why;

	if (critical == HB_NO_MEMBER) {
		standby_examine(health, f, planned);
		return;
	}
	why = hb_forecast_why(f, HB_MEMBER(critical), &worst);
	how = planned ? PLANNED : remedies[worst];
	if (critical == f->holder)
		hb_symptom_add(health, level, HB_PROBLEM_NO_FAILOVER, name, how,
			       "group %s: no other member could take over %s from %s, because %s",
			       name, addresses, HB_NAME_OF(f, critical), why);
	else
		hb_symptom_add(health, level, HB_PROBLEM_NO_FAILOVER, name, how,
			       "group %s: nobody would %s %s after the death of %s, because %s",
			       name, hb_hold_verb(f->group), addresses,
			       HB_NAME_OF(f, critical), why);
	free(why);
}

/* A group without its quorum has a symptom already. */
static void votes_examine(struct hb_health *health,
			  const struct hb_forecast *now,
			  const struct hb_forecast *later)
{
	const char *name = HB_ATTR(now->group, HB_A_GROUP_NAME);
	bool planned = hb_forecast_votes(later, 0) > later->quorum;
	char *why;

	if (hb_forecast_votes(now, 0) > now->quorum ||
	    hb_uint(now->group, HB_A_GROUP_STATE) != HB_GROUP_STATE_QUORUM)
		return;
	why = hb_forecast_why_no_votes(now, 0);
	hb_symptom_add(health, planned ? HB_NOTE : HB_WARNING,
		       HB_PROBLEM_NO_FAILOVER, name,
		       planned ? PLANNED : remedies[HB_BLOCKER_MEMBER],
		       "group %s: one more death would end the quorum, because %s",
		       name, why);
	free(why);
}

void hb_forecast_examine(struct hb_health *health)
{
	struct hb_forecast now, later;

	hb_for_each(group, health->groups->list.v, health->groups->list.n) {
		if ((*group)->tb[HB_A_GROUP_SUBJECT])
			continue;
		hb_health_forecast(health, *group, &now);
		hb_colocated_examine(health, &now);
		later = after_work(health, &now);
		if (hb_group_floats(*group))
			addresses_examine(health, &now, &later);
		/* A group that needs all members is meant to be so. */
		if (hb_group_needs_votes(&now) && (int)now.quorum < now.n)
			votes_examine(health, &now, &later);
	}
}
