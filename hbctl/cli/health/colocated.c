// SPDX-License-Identifier: GPL-2.0
/* Are two members of a group on one machine, such as a server and the witness?
 * The forecast counts them as two, but one failure takes both votes.
 */
#include "cli/health/symptom.h"
#include "state/way.h"

/* The way of the first path to a member that is up, or else all zeros */
static struct hb_way way_to(const struct hb_health *health,
			    const struct hb_rec *member)
{
	const struct hb_rec *peer = hb_member_peer(health, member);

	if (!peer)
		return (struct hb_way){ };
	hb_for_each_path(path, peer)
		if (hb_uint(path, HB_A_PATH_STATE) == HB_STATE_UP)
			return hb_way_of(path);
	return (struct hb_way){ };
}

static bool is_reached_at(const struct hb_health *health,
			  const struct hb_rec *member, const struct hb_way *way)
{
	const struct hb_rec *peer = hb_member_peer(health, member);
	struct hb_addr to;

	if (!peer)
		return false;
	hb_for_each_path(path, peer) {
		to = hb_path_to(path);
		if (hb_addr_same(&to, &way->to) &&
		    hb_way_of(path).out == way->out)
			return true;
	}
	return false;
}

/* The other member on the machine of member @i, or HB_NO_MEMBER. Behind a
 * gateway, one address can stand for a whole site.
 */
static int companion_of(const struct hb_health *health,
			const struct hb_forecast *f, int i)
{
	struct hb_way way = way_to(health, f->v[i].rec);

	if (!way.to.len)
		return HB_NO_MEMBER;
	if (way.out == HB_LOOPBACK_IFINDEX)
		return f->self;
	for (int j = 0; j < f->n; j++)
		if (j != i && is_reached_at(health, f->v[j].rec, &way) &&
		    hb_way_is_direct(&way))
			return j;
	return HB_NO_MEMBER;
}

void hb_colocated_examine(struct hb_health *health, const struct hb_forecast *f)
{
	const char *name = HB_ATTR(f->group, HB_A_GROUP_NAME);
	int other;

	if (f->n >= (int)f->quorum + 2 || (int)f->quorum == f->n)
		return;
	for (int i = 0; i < f->n; i++) {
		other = companion_of(health, f, i);
		if (other == HB_NO_MEMBER)
			continue;
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_NO_FAILOVER, name,
			       "Move one of them to another machine.",
			       "group %s: %s and %s are on one machine, so its death would end the quorum",
			       name, HB_NAME_OF(f, i), HB_NAME_OF(f, other));
		return;
	}
}
