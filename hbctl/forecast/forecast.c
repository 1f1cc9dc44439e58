// SPDX-License-Identifier: GPL-2.0
/* The forecast. It follows the rules of kmod/rules/backing.c, but needs no
 * clock: it says where the group would settle.
 */
#include "forecast/forecast.h"

static unsigned int count(__u64 set)
{
	return __builtin_popcountll(set);
}

/* A member backs only a member whose list differs by at most one member. */
static __u64 backers_of(const struct hb_forecast *f, int candidate, __u64 lost)
{
	const struct hb_prospect *it = &f->v[candidate], *other;
	__u64 backers = 0;

	for (int i = 0; i < f->n; i++) {
		other = &f->v[i];
		if (other->backs && other->list & HB_MEMBER(candidate) &&
		    other->members <= it->members + 1 &&
		    it->members <= other->members + 1)
			backers |= HB_MEMBER(i);
	}
	return backers & it->backers & it->list & ~lost;
}

/* A member with another list counts only within a quorum of that list. */
static bool has_quorum(const struct hb_forecast *f, int candidate, __u64 lost)
{
	const struct hb_prospect *it = &f->v[candidate], *other;
	__u64 all = backers_of(f, candidate, lost), alike = all;
	bool others_count = true;

	for (int i = 0; i < f->n; i++) {
		other = &f->v[i];
		if (!(all & HB_MEMBER(i)) || other->members == it->members)
			continue;
		alike &= ~HB_MEMBER(i);
		others_count &= count(all & other->list) >= other->quorum;
	}
	return count(others_count ? all : alike) + it->strangers >= it->quorum;
}

static bool would_hold(const struct hb_forecast *f, int member, __u64 lost)
{
	const struct hb_prospect *it = &f->v[member];

	if (lost & HB_MEMBER(member) || !it->can_hold || !it->backs)
		return false;
	return f->alone || has_quorum(f, member, lost);
}

int hb_forecast_holder(const struct hb_forecast *f, __u64 lost)
{
	int best = HB_NO_MEMBER;

	if (f->holder != HB_NO_MEMBER && would_hold(f, f->holder, lost))
		return f->holder;
	for (int i = 0; i < f->n; i++)
		if (would_hold(f, i, lost) &&
		    (best == HB_NO_MEMBER || f->v[i].rank < f->v[best].rank))
			best = i;
	return best;
}

int hb_forecast_successor(const struct hb_forecast *f)
{
	if (f->holder == HB_NO_MEMBER)
		return HB_NO_MEMBER;
	return hb_forecast_holder(f, HB_MEMBER(f->holder));
}

int hb_forecast_critical(const struct hb_forecast *f)
{
	if (hb_forecast_successor(f) == HB_NO_MEMBER)
		return f->holder;
	for (int i = 0; i < f->n; i++)
		if (hb_forecast_holder(f, HB_MEMBER(i)) == HB_NO_MEMBER)
			return i;
	return HB_NO_MEMBER;
}

unsigned int hb_forecast_votes(const struct hb_forecast *f, __u64 lost)
{
	unsigned int votes = 0;

	for (int i = 0; i < f->n; i++)
		votes += f->v[i].votes && !(lost & HB_MEMBER(i));
	return votes;
}

void hb_forecast_restore(struct hb_forecast *f, __u64 some, __u64 ranked)
{
	struct hb_prospect *it;

	for (int i = 0; i < f->n; i++) {
		it = &f->v[i];
		it->backers |= some;
		if (!(some & HB_MEMBER(i)))
			continue;
		it->votes = true;
		it->backs = true;
		it->can_hold = ranked & HB_MEMBER(i);
		it->backers = ~0ULL;
	}
}

void hb_forecast_separate(struct hb_forecast *f, int member)
{
	f->v[member].backers &= ~HB_MEMBER(f->self);
	f->v[f->self].backers &= ~HB_MEMBER(member);
}

void hb_forecast_keep_leader(struct hb_forecast *f)
{
	for (int i = 0; i < f->n; i++)
		f->v[i].can_hold &= !f->v[i].replica;
}
