// SPDX-License-Identifier: GPL-2.0
/* Do the floating addresses still have a holder after a change? Too many
 * settings can keep members from hearing each other to foresee them all.
 *
 * A lease time after the change, no earlier backing counts. So a holder that
 * has stayed, and that hears this node, proves the change harmless. Otherwise,
 * this node looks twice more, because an election or the end of a session may
 * be under way.
 */
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "forecast/forecast.h"
#include "plan/result.h"

#define LOOKS		3
/* For the handshakes of new paths, if the lease is very short */
#define LOOK_MIN_US	100000

void hb_held_add(struct hb_held *held, const struct hb_rec *group,
		 const struct hb_groups *groups, const char *self)
{
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	const struct hb_rec *own = hb_member_find(&groups->members, name, self);
	struct hb_held_group *it = &held->v[held->n];

	if (!hb_group_floats(group) || !group->tb[HB_A_GROUP_HOLDER] || !own ||
	    hb_uint(own, HB_A_MEMBER_CANDIDACY) == HB_CANDIDACY_STOPPED ||
	    held->n == ARRAY_SIZE(held->v))
		return;
	*it = (struct hb_held_group){
		.lease_us = hb_uint(group, HB_A_GROUP_LEASE_TIME_US),
		.holders = hb_uint(group, HB_A_GROUP_HOLDER_CHANGES),
	};
	snprintf(it->name, sizeof(it->name), "%s", name);
	held->n++;
}

/* Of two members, the longer lease time counts. That of another is unknown. */
static __u64 lease_us(const struct hb_held_group *it,
		      const struct hb_groups *groups)
{
	const struct hb_rec *group = hb_group_find(groups, it->name);
	struct hb_rec **member;

	if (!group || !hb_group_floats(group))
		return 0;
	hb_for_each(member, groups->members.v, groups->members.n)
		if (hb_member_is_in(*member, it->name) &&
		    hb_uint(*member, HB_A_MEMBER_DIFFERENCE) ==
		    HB_DIFFERENCE_LEASE_TIME &&
		    it->lease_us == hb_uint(group, HB_A_GROUP_LEASE_TIME_US))
			return HB_ADDRESS_LEASE_MAX_US;
	return MIN(MAX(it->lease_us, hb_uint(group, HB_A_GROUP_LEASE_TIME_US)),
		   HB_ADDRESS_LEASE_MAX_US);
}

/* Clocks can differ by 2 %. */
static void lease_await(const struct hb_held *held,
			const struct hb_groups *groups)
{
	__u64 us = LOOK_MIN_US;

	for (size_t i = 0; i < held->n; i++)
		us = MAX(us, lease_us(&held->v[i], groups));
	poll(NULL, 0, (int)((us + us / 16) / 1000));
}

static void loss_warn(const struct hb_forecast *f, const char *way_back)
{
	char *why = hb_forecast_why(f, 0, NULL);

	hb_warn("since this change, nobody %s %s of group %s, as far as this node knows, because %s; %s",
		f->holder == HB_NO_MEMBER ? "holds" : "keeps",
		HB_FMT(hb_addresses_text, f->group),
		HB_ATTR(f->group, HB_A_GROUP_NAME), why, way_back);
	free(why);
}

/* Returns whether the result is still open, or after the @last look bad. */
static bool is_open(struct hb_held_group *it, const struct hb_forecast *f,
		    bool last)
{
	__u64 holders = hb_uint(f->group, HB_A_GROUP_HOLDER_CHANGES);

	it->moves = holders == it->holders ? 0 : it->moves + 1;
	it->holders = holders;
	if (f->holder == HB_NO_MEMBER)
		return true;
	if (last)
		return it->moves > 1;
	return it->moves || (f->self != HB_NO_MEMBER &&
			     !(f->v[f->self].backers & HB_MEMBER(f->holder)));
}

/* Keep the groups whose result is open. The last look has a @way_back. */
static void look(struct hb_held *held, const struct hb_groups *groups,
		 const char *self, const char *way_back)
{
	const struct hb_list no_peers = { };
	const struct hb_rec *group;
	struct hb_forecast f;
	size_t open = 0;

	for (size_t i = 0; i < held->n; i++) {
		group = hb_group_find(groups, held->v[i].name);
		if (!group || !hb_group_floats(group))
			continue;
		hb_forecast_read(&f, group, groups, &no_peers, self);
		if (!is_open(&held->v[i], &f, way_back))
			continue;
		if (way_back)
			loss_warn(&f, way_back);
		held->v[open++] = held->v[i];
	}
	held->n = open;
}

/* The change is done, so an error here only ends the wait. */
static void groups_read_again(struct hb_conn *conn, struct hb_groups *groups)
{
	struct hb_listener silent = { };

	hb_groups_free(groups);
	hb_listen(&silent);
	hb_groups_read(conn, "group", groups);
	hb_unlisten(&silent);
}

bool hb_held_are_lost(struct hb_held *held, struct hb_conn *conn,
		      const char *self, const char *way_back)
{
	struct hb_groups groups = { };

	if (held->n)
		groups_read_again(conn, &groups);
	for (int i = 1; i <= LOOKS && held->n; i++) {
		lease_await(held, &groups);
		groups_read_again(conn, &groups);
		look(held, &groups, self, i == LOOKS ? way_back : NULL);
	}
	hb_groups_free(&groups);
	return held->n;
}
