// SPDX-License-Identifier: GPL-2.0
/* The states and intervals of a BFD session. Pure: no clock, no lock, no skb.
 *
 * An ordinary run: both ends begin in Down, and send at most once a second. The
 * end that first hears Down goes to Init. The other one hears Init and goes Up,
 * and its Up takes the first one Up too. Each end then asks for its short
 * interval with a Poll, which a Final confirms. When the detection time passes
 * without a packet, the session is Down again.
 */
#include "wire/bfd-session.h"

static void hb_bfd_session_forget(struct hb_bfd_session *s)
{
	s->remote.state = HB_BFD_STATE_DOWN;
	s->remote.diag = HB_BFD_DIAGNOSTIC_NONE;
	s->remote.flags = 0;
	s->remote.mine = 0;
	s->remote.rx_us = 1;
}

void hb_bfd_session_init(struct hb_bfd_session *s, u32 mine)
{
	*s = (struct hb_bfd_session) {
		.mine = mine,
		.state = HB_BFD_STATE_DOWN,
	};
	hb_bfd_session_forget(s);
}

/* Announces the intervals that the state and the terms call for. While the
 * session is up, a change that could end it waits for the Final: slower sending
 * and a shorter detection time. Returns whether there is a change.
 */
static bool hb_bfd_session_announce(struct hb_bfd_session *s)
{
	struct hb_bfd_times want = s->terms.times;

	if (!hb_bfd_session_is_up(s))
		want.tx_us = max(want.tx_us, HB_BFD_SLOW_US);
	if (want.tx_us == s->told.tx_us && want.rx_us == s->told.rx_us)
		return false;
	/* The first intervals are no change. */
	s->polling = s->told.tx_us;
	s->told = want;
	if (hb_bfd_session_is_up(s)) {
		want.tx_us = min(want.tx_us, s->used.tx_us);
		want.rx_us = max(want.rx_us, s->used.rx_us);
	}
	s->used = want;
	return true;
}

/* A Final does not say which Poll it answers. So the next Poll begins after a
 * packet without it (section 6.8.3).
 */
static bool hb_bfd_session_catch_up(struct hb_bfd_session *s)
{
	if (hb_bfd_session_is_up(s) && (s->polling || s->settling))
		return false;
	return hb_bfd_session_announce(s);
}

static bool hb_bfd_session_enter(struct hb_bfd_session *s,
				 enum hb_bfd_state state,
				 enum hb_bfd_diagnostic diag)
{
	s->state = state;
	s->diag = diag;
	s->used = s->told;
	hb_bfd_session_announce(s);
	return true;
}

bool hb_bfd_session_set(struct hb_bfd_session *s,
			const struct hb_bfd_terms *terms)
{
	bool other = terms->multiplier != s->terms.multiplier ||
		     terms->independent != s->terms.independent;
	bool changed;

	s->terms = *terms;
	changed = hb_bfd_session_catch_up(s);
	/* No periodic packet would make up for a lost one (section 6.6). */
	s->polling |= other && hb_bfd_session_in_demand(s);
	return changed || other;
}

static enum hb_bfd_state hb_bfd_session_next(enum hb_bfd_state ours,
					     enum hb_bfd_state theirs)
{
	switch (theirs) {
	case HB_BFD_STATE_ADMIN_DOWN:
		return HB_BFD_STATE_DOWN;
	case HB_BFD_STATE_DOWN:
		return ours == HB_BFD_STATE_UP ? HB_BFD_STATE_DOWN :
						 HB_BFD_STATE_INIT;
	case HB_BFD_STATE_INIT:
		return HB_BFD_STATE_UP;
	default:
		return ours == HB_BFD_STATE_DOWN ? ours : HB_BFD_STATE_UP;
	}
}

bool hb_bfd_session_hear(struct hb_bfd_session *s, const struct hb_bfd_pdu *pdu)
{
	enum hb_bfd_state next = s->state;

	if (!s->held)
		next = hb_bfd_session_next(s->state, pdu->state);
	s->remote = *pdu;
	if (!(pdu->flags & HB_BFD_F_FINAL)) {
		s->settling = false;
	} else if (s->polling) {
		s->polling = false;
		s->settling = true;
		s->used = s->told;
	}
	if (next == s->state)
		return hb_bfd_session_catch_up(s);
	if (next == HB_BFD_STATE_DOWN)
		return hb_bfd_session_enter(s, next,
					    HB_BFD_DIAGNOSTIC_NEIGHBOR_DOWN);
	/* In Init, the peer can still learn why the session had ended. */
	return hb_bfd_session_enter(s, next, next == HB_BFD_STATE_INIT ?
				    s->diag : HB_BFD_DIAGNOSTIC_NONE);
}

bool hb_bfd_session_expire(struct hb_bfd_session *s)
{
	hb_bfd_session_forget(s);
	return s->state > HB_BFD_STATE_DOWN &&
	       hb_bfd_session_enter(s, HB_BFD_STATE_DOWN,
				    HB_BFD_DIAGNOSTIC_EXPIRED);
}

bool hb_bfd_session_force(struct hb_bfd_session *s, enum hb_bfd_state state,
			  enum hb_bfd_diagnostic diag, bool held)
{
	/* A peer that waits in Init would say so only within a second. */
	s->polling |= s->held && !held && s->remote.mine;
	s->held = held;
	return (state != s->state || diag != s->diag) &&
	       hb_bfd_session_enter(s, state, diag);
}

/* A host that does not forward would lose echoes, so hb asks for none. */
void hb_bfd_session_say(const struct hb_bfd_session *s, bool final,
			struct hb_bfd_pdu *pdu)
{
	*pdu = (struct hb_bfd_pdu) {
		.state = s->state,
		.diag = s->diag,
		.flags = s->terms.independent ? HB_BFD_F_INDEPENDENT : 0,
		.multiplier = s->terms.multiplier,
		.mine = s->mine,
		.yours = s->remote.mine,
		.tx_us = s->told.tx_us,
		.rx_us = s->told.rx_us,
	};
	if (final)
		pdu->flags |= HB_BFD_F_FINAL;
	else if (s->polling)
		pdu->flags |= HB_BFD_F_POLL;
}
