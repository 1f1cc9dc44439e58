// SPDX-License-Identifier: GPL-2.0
/* Give the rules of the module their settings, the packets and the time. */
#include "wire/ballot.h"
#include "wire/view.h"
#include "witness.h"

u8 member_number(const struct group *g, u64 id)
{
	for (u8 i = 0; i < g->q.terms.n; i++)
		if (g->member[i].id == id)
			return i;
	return HB_NOBODY;
}

/* A witness acts on no verdict, and report.c reads the state instead. */
static void event_ignore(struct hb_quorum *q, u8 type, u8 member, u64 now)
{
}

static void terms_make(struct group *g, u64 self)
{
	const struct config_group *config = g->config;
	struct hb_member *member = g->member;

	g->q.terms = (struct hb_terms){
		.n = config->n_members,
		.quorum = config->val[HB_A_GROUP_QUORUM],
		.lease_us = config->val[HB_A_GROUP_LEASE_TIME_US],
		.fence_us = config->val[HB_A_GROUP_FENCE_TIME_US],
		.fence = config->val[HB_A_GROUP_FENCE],
		.dry_run = config->val[HB_A_GROUP_DRY_RUN],
	};
	for (unsigned int i = 0; i < config->n_members; i++, member++) {
		strscpy(member->name, config->member[i].name,
			sizeof(member->name));
		strscpy(member->token, config->member[i].token,
			sizeof(member->token));
	}
	hb_terms_set_members(&g->q.terms, g->member);
	g->q.self = member_number(g, self);
	g->q.voter = g->voter;
	g->q.report = event_ignore;
}

/* Its own rank stays 0, so the witness is never a candidate. */
static void ballot_make(struct group *g)
{
	const struct config_group *config = g->config;
	bool dry_run = config->val[HB_A_GROUP_ADDRESS_DRY_RUN];
	struct hb_ballot *own = &g->backer[g->q.self].says;
	unsigned int i;

	g->b.member = g->backer;
	g->b.terms = (struct hb_backing_terms){
		.self = g->q.self,
		.preempt_us = config->val[HB_A_GROUP_PREEMPT_US],
		.follows = config->val[HB_A_GROUP_FOLLOW_LEADER],
	};
	*own = hb_terms_begin_ballot(&g->q.terms);
	own->readiness.preempt_us = g->b.terms.preempt_us;
	for (i = 0; i < config->n_members; i++) {
		g->backer[i].id = g->member[i].id;
		g->key[i] = hb_terms_ballot_key(g->id, &g->member[i], dry_run);
		hb_terms_add_rank(own, hb_auth_node_id(config->member[i].name),
				  config->member[i].rank);
	}
	for (i = 0; i < config->n_addresses; i++)
		hb_terms_add_address(own, config->address[i].s6_addr);
	if (config->run) {
		g->b.terms.fence_us = g->q.terms.fence_us;
		hb_terms_add_program(own, config->run);
	}
	if (config->service)
		hb_terms_set_service(own, config->service,
				     config->val[HB_A_GROUP_SERVICE_OPTIONAL]);
}

void group_start(const struct witness *w, struct group *g,
		 const struct config_group *config)
{
	g->config = config;
	g->id = hb_auth_node_id(config->name);
	terms_make(g, w->id);
	hb_quorum_start(&g->q, system_random(), w->now);
	if (!group_floats(g))
		return;
	ballot_make(g);
	hb_backing_start(&g->b, system_random(), w->now);
	/* An answer can leave before the first round has taken its step. */
	hb_backing_step(&g->b, w->now);
}

void groups_contact(struct witness *w, const struct peer *p,
		    enum hb_contact contact)
{
	u8 i;

	for_each_group(g, w) {
		i = member_number(g, p->id);
		if (i != HB_NOBODY)
			hb_quorum_contact(&g->q, i, contact, w->now);
	}
}

static bool ballot_hear(struct group *g, u8 i, const struct hb_pdu *pdu,
			u64 now)
{
	struct hb_ballot ballot;

	g->no_ballot |= BIT_ULL(i);
	if (!hb_ballots_read(g->key[i], pdu, &ballot))
		return false;
	g->no_ballot &= ~BIT_ULL(i);
	hb_backing_hear(&g->b, i, &ballot, now);
	hb_backing_time(&g->b, i, pdu->hold_us, pdu->interval_us, now);
	hb_backing_step(&g->b, now);
	return hb_backing_is_urgent(&g->b, i, pdu->interval_us,
				    pdu->multiplier);
}

static void view_hear(struct group *g, u8 i, const struct hb_pdu *pdu, u64 now)
{
	struct hb_view view;
	bool found = hb_view_find(g->id, pdu->views, pdu->views_len, &view);

	hb_quorum_hear(&g->q, i, found ? &view : NULL, now);
}

bool groups_hear(struct witness *w, const struct hb_pdu *pdu)
{
	bool urgent = false;
	u8 i;

	for_each_group(g, w) {
		i = member_number(g, pdu->src);
		if (i == HB_NOBODY)
			continue;
		if (pdu->type == HB_WIRE_BEAT)
			view_hear(g, i, pdu, w->now);
		if (group_floats(g))
			urgent |= ballot_hear(g, i, pdu, w->now);
	}
	return urgent;
}

void groups_hear_question(struct witness *w, const struct hb_pdu *pdu)
{
	struct hb_ballot ballot;
	u8 i;

	for_each_group(g, w) {
		i = member_number(g, pdu->src);
		if (i == HB_NOBODY || !group_floats(g) ||
		    !hb_ballots_read(g->key[i], pdu, &ballot))
			continue;
		if (hb_backing_hear_question(&g->b, i, &ballot, w->now))
			hb_backing_step(&g->b, w->now);
	}
}

/* Reading the file has checked that views and ballots fit into HB_VIEWS_MAX. */
static void views_tell(struct witness *w, struct hb_pdu *pdu, u8 *buf)
{
	u8 views[HB_VIEWS_MAX], i;
	struct hb_view view;
	size_t len = 0;

	for_each_group(g, w) {
		i = member_number(g, pdu->dst);
		if (i == HB_NOBODY)
			continue;
		hb_quorum_tell(&g->q, i, w->now, &view);
		hb_view_write(g->id, &view, views + len);
		len += hb_view_len(&g->q.terms);
	}
	if (len)
		hb_wire_extend(pdu, buf, HB_WIRE_TLV_GROUPS, views, len);
}

static void ballots_tell(struct witness *w, struct hb_pdu *pdu, u8 *buf)
{
	struct hb_ballots all = { };
	struct hb_ballot ballot;
	u8 i;

	for_each_group(g, w) {
		i = member_number(g, pdu->dst);
		if (i == HB_NOBODY || !group_floats(g))
			continue;
		hb_backing_tell(&g->b, i, w->now, &ballot);
		hb_ballots_add(&all, g->key[g->q.self], &ballot);
	}
	hb_ballots_extend(&all, pdu, buf);
}

void groups_tell(struct witness *w, struct hb_pdu *pdu, u8 *buf)
{
	views_tell(w, pdu, buf);
	ballots_tell(w, pdu, buf);
}

u64 group_step(struct group *g, u64 now)
{
	u64 next = hb_quorum_step(&g->q, now);

	if (!group_floats(g))
		return next;
	return min(next, hb_backing_step(&g->b, now));
}
