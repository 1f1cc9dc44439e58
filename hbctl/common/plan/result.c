// SPDX-License-Identifier: GPL-2.0
/* Do the floating addresses still have a holder after a change? Too many
 * settings can keep members from hearing each other to foresee them all.
 *
 * A lease time after the change, no earlier backing counts. So a holder that
 * has stayed, and that hears this node, proves the change harmless. Otherwise,
 * this node looks twice more, because an election or the end of a session may
 * be under way.
 *
 * One of a pair holds also if it hears nobody, so its partner has to be heard.
 */
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/text.h"
#include "forecast/forecast.h"
#include "plan/result.h"
#include "plan/silenced.h"

#define LOOKS		3
/* For the handshakes of new paths, if the lease is very short */
#define LOOK_MIN_US	100000

static void partner_note(struct hb_held_group *it, const struct hb_rec *group,
			 const struct hb_groups *groups, const char *self)
{
	const struct hb_list no_peers = { };
	struct hb_forecast f;

	hb_forecast_read(&f, group, groups, &no_peers, self);
	if (f.alone && f.n == 2 && (f.v[!f.self].backs || f.v[!f.self].waits))
		snprintf(it->partner, sizeof(it->partner), "%s",
			 hb_str(f.v[!f.self].rec, HB_A_MEMBER_NAME));
}

static void group_add(struct hb_held *held, const struct hb_rec *group,
		      const struct hb_groups *groups, const char *self,
		      bool blames)
{
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	const struct hb_rec *own = hb_member_find(&groups->members, name, self);
	struct hb_held_group *it = &held->v[held->n];

	if (!hb_group_floats(group) || !own ||
	    hb_uint(own, HB_A_MEMBER_CANDIDACY) == HB_CANDIDACY_STOPPED ||
	    held->n == ARRAY_SIZE(held->v))
		return;
	*it = (struct hb_held_group){
		.lease_us = hb_uint(group, HB_A_GROUP_LEASE_TIME_US),
		.holders = hb_uint(group, HB_A_GROUP_HOLDER_CHANGES),
		.blames = blames,
	};
	snprintf(it->name, sizeof(it->name), "%s", name);
	partner_note(it, group, groups, self);
	held->n++;
}

void hb_held_add(struct hb_held *held, const struct hb_rec *group,
		 const struct hb_groups *groups, const char *self)
{
	if (group->tb[HB_A_GROUP_HOLDER])
		group_add(held, group, groups, self, true);
}

static bool is_own_goodbye(const struct hb_rec *event)
{
	enum hb_reason reason = hb_uint(event, HB_A_EVENT_REASON);

	return hb_uint(event, HB_A_EVENT_TYPE) == HB_EVENT_TYPE_STATE &&
	       hb_uint(event, HB_A_EVENT_TO) == HB_STATE_ADMIN_DOWN &&
	       (reason == HB_REASON_LEAVE || reason == HB_REASON_REBOOT ||
		reason == HB_REASON_SHUTDOWN);
}

/* The number of holders outlasts a stop of hb, so the events have to tell
 * whether all of them came before it.
 */
static bool had_holder_since_start(struct hb_conn *conn,
				   const struct hb_rec *group)
{
	const char *name = hb_str(group, HB_A_GROUP_NAME);
	struct hb_list pages = { };
	bool had = true;

	if (!hb_uint(group, HB_A_GROUP_HOLDER_CHANGES))
		return false;
	hb_request(conn, HB_CMD_EVENT_GET);
	hb_put_uint(conn, HB_A_EVENTS_SINCE, 0);
	/* In doubt, the command expects a holder, and so warns without one. */
	if (hb_send(conn, &pages) < 0)
		return true;
	for (size_t i = 0; i < pages.n; i++) {
		hb_for_each_nested(event, pages.v[i], HB_A_EVENTS_EVENT) {
			if (is_own_goodbye(event))
				had = false;
			if (hb_uint(event, HB_A_EVENT_TYPE) ==
			    HB_EVENT_TYPE_HOLDER &&
			    !strcmp(hb_str(event, HB_A_EVENT_GROUP), name))
				had = true;
		}
	}
	hb_list_free(&pages);
	return had;
}

void hb_held_expect(struct hb_held *held, struct hb_conn *conn,
		    const struct hb_rec *group, const struct hb_groups *groups,
		    const char *self)
{
	for (size_t i = 0; i < held->n; i++)
		if (!strcmp(held->v[i].name, hb_str(group, HB_A_GROUP_NAME)))
			return;
	if (group->tb[HB_A_GROUP_HOLDER] ||
	    hb_living_partner(groups, hb_str(group, HB_A_GROUP_NAME)) ||
	    had_holder_since_start(conn, group))
		group_add(held, group, groups, self, false);
}

/* Of two members, the longer lease time counts. That of another is unknown. */
static __u64 lease_us(const struct hb_held_group *it,
		      const struct hb_groups *groups)
{
	const struct hb_rec *group = hb_group_find(groups, it->name);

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

#define LOSS \
	"nobody %s %s of group %s, as far as this node knows, because %s"

/* The Ansible playbook knows a loss by this change from the first words. */
static void loss_warn(const struct hb_held_group *it,
		      const struct hb_forecast *f, const char *way_back)
{
	char *why = hb_forecast_why(f, 0, NULL);
	char *loss = hb_printed(LOSS,
				f->holder == HB_NO_MEMBER ? "holds" : "keeps",
				HB_FMT(hb_addresses_text, f->group),
				HB_ATTR(f->group, HB_A_GROUP_NAME), why);

	if (it->blames)
		hb_warn("since this change, %s; %s", loss, way_back);
	else
		hb_warn("%s", loss);
	free(loss);
	free(why);
}

#define SILENCE \
	"this node does not hear %s, its partner in group %s, so both may hold %s"

/* Was the partner in a pair heard before, or is it known not to be dead? */
static bool is_silenced(const struct hb_held_group *it, struct hb_conn *conn,
			const struct hb_forecast *f)
{
	int partner = hb_unheard_partner(f);
	const char *name;

	if (partner == HB_NO_MEMBER)
		return false;
	name = hb_str(f->v[partner].rec, HB_A_MEMBER_NAME);
	if (!strcmp(name, it->partner))
		return true;
	return hb_partner_lives(f) || hb_silenced_is_noted(conn, name);
}

static void silence_warn(const struct hb_held_group *it, struct hb_conn *conn,
			 const struct hb_forecast *f, const char *way_back)
{
	const struct hb_rec *partner = f->v[hb_unheard_partner(f)].rec;
	char *silence = hb_printed(SILENCE, HB_ATTR(partner, HB_A_MEMBER_NAME),
				   HB_ATTR(f->group, HB_A_GROUP_NAME),
				   HB_FMT(hb_addresses_text, f->group));

	if (it->blames && *it->partner) {
		hb_silenced_note(conn, it->partner);
		hb_warn("since this change, %s; %s", silence, way_back);
	} else {
		hb_warn("%s", silence);
	}
	free(silence);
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
	if (it->moves || f->self == HB_NO_MEMBER)
		return it->moves;
	if (*it->partner && f->n == 2 &&
	    !(f->v[f->self].backers & HB_MEMBER(!f->self)))
		return true;
	return !(f->v[f->self].backers & HB_MEMBER(f->holder));
}

/* Keep the groups whose result is open. The last look has a @way_back. */
static void look(struct hb_held *held, struct hb_conn *conn,
		 const struct hb_groups *groups, const char *self,
		 const char *way_back)
{
	const struct hb_list no_peers = { };
	const struct hb_rec *group;
	struct hb_forecast f;
	size_t open = 0;
	bool silenced;

	for (size_t i = 0; i < held->n; i++) {
		group = hb_group_find(groups, held->v[i].name);
		if (!group || !hb_group_floats(group))
			continue;
		hb_forecast_read(&f, group, groups, &no_peers, self);
		silenced = is_silenced(&held->v[i], conn, &f);
		if (!is_open(&held->v[i], &f, way_back) && !silenced)
			continue;
		if (way_back && silenced)
			silence_warn(&held->v[i], conn, &f, way_back);
		else if (way_back)
			loss_warn(&held->v[i], &f, way_back);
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
		look(held, conn, &groups, self, i == LOOKS ? way_back : NULL);
	}
	hb_groups_free(&groups);
	return held->n;
}
