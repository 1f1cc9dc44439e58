// SPDX-License-Identifier: GPL-2.0
/* What an authentic packet of a peer does, and what its silence does */
#include "witness.h"

static struct hb_est_cfg bounds_of(const struct peer *p)
{
	const struct config_peer *config = p->config;
	u64 interval_us = max(p->last.interval_us, config->interval_us);
	struct hb_est_cfg cfg = { .interval_ns = interval_us * NSEC_PER_USEC };

	cfg.fixed_ns = cfg.interval_ns * config->multiplier;
	cfg.floor_ns = max(config->floor_us * NSEC_PER_USEC, cfg.interval_ns);
	cfg.ceiling_ns = max(config->ceiling_us * NSEC_PER_USEC, cfg.floor_ns);
	return cfg;
}

static u64 detect_ns(const struct peer *p)
{
	struct hb_est_cfg cfg = bounds_of(p);

	if (!p->config->ceiling_us)
		return cfg.fixed_ns;
	return hb_est_detect_ns(&p->est, &cfg);
}

static void session_end(struct witness *w, struct peer *p,
			enum hb_contact contact)
{
	hb_session_end(&p->session);
	p->last = (struct hb_pdu){ };
	p->asking_ns = w->now;
	groups_contact(w, p, contact);
}

/* A peer that tells of its own stalls gets up to twice the time. */
u64 peer_judge(struct witness *w, struct peer *p)
{
	u64 stalled = (u64)p->last.stalled_us * NSEC_PER_USEC;
	u64 detect = detect_ns(p);
	u64 deadline = p->heard_ns + detect + min(stalled, detect);

	if (!hb_session_live(&p->session))
		return U64_MAX;
	if (w->now < deadline)
		return deadline;
	session_end(w, p, p->warned ? HB_CONTACT_AWAITED : HB_CONTACT_SILENT);
	return U64_MAX;
}

/* Nobody can replay a heartbeat that the session takes for new, so only this
 * function may change where the witness sends.
 */
static void heartbeat_take(struct witness *w, struct peer *p,
			   const struct hb_pdu *pdu, const struct route *from)
{
	bool usual = pdu->session == p->last.session;
	u64 now = w->now;
	struct hb_est_cfg cfg;

	if (!usual) {
		hb_est_session(&p->est);
		/* The peer judges the witness from now on. */
		p->due_ns = now;
	}
	usual = usual && now - p->heard_ns < detect_ns(p);
	p->route = *from;
	p->last = *pdu;
	p->heard_ns = now;
	p->warned = pdu->flags & HB_WIRE_F_MAINTENANCE;
	p->left = false;
	cfg = bounds_of(p);
	if (p->config->ceiling_us)
		hb_est_hear(&p->est, &cfg, pdu->sent_us, now, usual);
	if (groups_hear(w, pdu))
		peer_hasten_backing(p, now);
}

/* A goodbye carries the release of a holder. One with the flag for a detour
 * counts only if the peer then falls silent.
 */
static void goodbye_take(struct witness *w, struct peer *p,
			 const struct hb_pdu *pdu)
{
	groups_hear(w, pdu);
	if (pdu->flags & HB_WIRE_F_DETOUR && pdu->session == p->last.session) {
		p->warned = true;
		return;
	}
	p->left = true;
	session_end(w, p, HB_CONTACT_AWAITED);
}

/* Nothing proves that a question is new, but a second copy of one is not. */
static bool question_is_new(struct peer *p, const struct hb_pdu *pdu)
{
	hb_for_each(known, p->askers, ASKERS_MAX) {
		if (known->session != pdu->session)
			continue;
		if (pdu->seq <= known->seq)
			return false;
		known->seq = pdu->seq;
		return true;
	}
	memmove(p->askers + 1, p->askers,
		sizeof(p->askers) - sizeof(*p->askers));
	*p->askers = (struct asker){ pdu->session, pdu->seq };
	return true;
}

static int question_take(struct witness *w, struct peer *p,
			 const struct hb_pdu *pdu, const struct route *from)
{
	bool is_new;

	if (pdu->type != HB_WIRE_BEAT)
		return HB_A_STATS_RX_DROP_ECHO;
	is_new = question_is_new(p, pdu);
	if (is_new) {
		p->asked_ns = w->now;
		p->asked_from = from->remote;
		groups_hear_question(w, pdu);
	}
	if (!peer_answer(w, p, pdu->session, is_new, from))
		return HB_A_STATS_RX_DROP_ANSWER_LIMIT;
	return 0;
}

/* The peer lives in a session that the witness has ended. */
static void late_packet_take(struct witness *w, struct peer *p,
			     const struct hb_pdu *pdu)
{
	struct hb_est_cfg cfg = bounds_of(p);

	if (hb_session_live(&p->session))
		return;
	if (pdu->type != HB_WIRE_BEAT)
		goodbye_take(w, p, pdu);
	else if (p->config->ceiling_us && !p->left)
		hb_est_wronged(&p->est, &cfg, w->now - p->heard_ns);
}

int peer_hear(struct witness *w, struct peer *p, const struct hb_pdu *pdu,
	      const struct route *from)
{
	if (!hb_session_live(&p->session))
		peer_wake(p, w->now);
	switch (hb_session_hear(&p->session, pdu)) {
	case HB_HEARD_NEW:
	case HB_HEARD_LIFE:
		if (pdu->type == HB_WIRE_BEAT)
			heartbeat_take(w, p, pdu, from);
		else
			goodbye_take(w, p, pdu);
		return 0;
	case HB_HEARD_ASK:
		return question_take(w, p, pdu, from);
	case HB_HEARD_ENDED:
		late_packet_take(w, p, pdu);
		return HB_A_STATS_RX_DROP_ENDED;
	case HB_HEARD_BAD_ECHO:
		return HB_A_STATS_RX_DROP_ECHO;
	case HB_HEARD_BAD_SESSION:
		return HB_A_STATS_RX_DROP_SESSION;
	case HB_HEARD_REPLAY:
		break;
	}
	return HB_A_STATS_RX_DROP_REPLAY;
}
