// SPDX-License-Identifier: GPL-2.0
/* What the witness says to a peer, when, and where to. It keeps the pace of the
 * module, with the numbers and the budgets of rules/pace.h.
 */
#include <errno.h>

#include "rules/pace.h"
#include "rules/silence.h"
#include "witness.h"

/* Packets to a dead neighbour wait for seconds in the one send buffer. So that
 * heartbeats always find room, the others leave only below so many percent.
 */
#define QUESTIONS_BACKLOG	25
#define ANSWERS_BACKLOG		50

static u32 interval_us(const struct peer *p)
{
	return max(p->config->interval_us, p->last.min_rx_us);
}

static u64 interval_ns(const struct peer *p)
{
	return (u64)interval_us(p) * NSEC_PER_USEC;
}

static struct hb_pdu header_make(const struct witness *w, struct peer *p,
				 u8 type)
{
	const struct hb_session *s = &p->session;
	u64 now = w->now;
	struct hb_pdu pdu = {
		.type = type,
		.flags = HB_WIRE_F_TAG,
		.src = w->id,
		.dst = p->id,
		.session = s->mine,
		.echo = s->theirs,
		.seq = ++p->seq,
		.incarnation = w->incarnation,
		.interval_us = interval_us(p),
		.min_rx_us = p->config->interval_us,
		.stalled_us = now < w->stalled_until_ns ? w->stalled_us : 0,
		.multiplier = p->config->multiplier,
		.heard_seq = s->rx_seq,
		.hold_us = min_t(u64, (now - p->heard_ns) / NSEC_PER_USEC,
				 HB_WIRE_HOLD_NONE),
		.sent_us = now / NSEC_PER_USEC,
	};

	p->sent_ns = now;
	if (hb_session_live(s))
		return pdu;
	pdu.flags |= HB_WIRE_F_DEFECT;
	pdu.hold_us = HB_WIRE_HOLD_NONE;
	pdu.ended = s->ended_mine;
	return pdu;
}

/* Returns 0, or a negative errno. */
static int packet_send(struct witness *w, const struct peer *p,
		       struct hb_pdu pdu, const struct route *to)
{
	u8 buf[HB_WIRE_MAX_LEN];

	hb_wire_encode(&pdu, buf);
	groups_tell(w, &pdu, buf);
	hb_auth_sign(&p->keys, buf, pdu.length);
	return system_send(buf, pdu.length, to);
}

static int beat_send(struct witness *w, struct peer *p, const struct route *to)
{
	return packet_send(w, p, header_make(w, p, HB_WIRE_BEAT), to);
}

static struct route route_of_file(const struct witness *w, const struct peer *p,
				  unsigned int i)
{
	const struct config_address *address = &p->config->address[i];
	const struct in6_addr *source = &w->config->source;
	struct route route = { .remote = {
		.sin6_family = AF_INET6,
		.sin6_port = htons(p->config->port),
		.sin6_addr = address->addr,
		.sin6_scope_id = *address->dev ? if_nametoindex(address->dev) :
						 0,
	} };

	if (IN6_IS_ADDR_V4MAPPED(source) ==
	    IN6_IS_ADDR_V4MAPPED(&address->addr))
		route.local = *source;
	return route;
}

/* A second copy of this witness gets no packets, so only its questions at the
 * addresses of the file let the servers see it, if they arrive. A peer behind
 * NAT is reached only where it was last heard. It is no error if at least one
 * question can leave.
 */
static int questions_send(struct witness *w, struct peer *p)
{
	const struct sockaddr_in6 *last = &p->route.remote;
	int err = -ENOENT, each;
	struct route to;

	if (last->sin6_port)
		err = beat_send(w, p, &p->route);
	for (unsigned int i = 0; i < p->config->n_addresses; i++) {
		to = route_of_file(w, p, i);
		if (to.remote.sin6_port == last->sin6_port &&
		    IN6_ARE_ADDR_EQUAL(&to.remote.sin6_addr, &last->sin6_addr))
			continue;
		each = beat_send(w, p, &to);
		if (err)
			err = each;
	}
	return err;
}

static bool asks_slowly(const struct peer *p, u64 now)
{
	return !hb_session_live(&p->session) &&
	       now - p->asking_ns >= HB_PACE_EAGER_NS &&
	       interval_ns(p) < HB_PACE_SLOW_NS;
}

static u64 gap_ns(const struct peer *p, u64 now)
{
	u32 dice = jhash_2words(p->session.mine, p->seq, 0);
	struct hb_window gap;

	if (asks_slowly(p, now))
		return HB_PACE_SLOW_NS;
	gap = hb_pace_gap(interval_ns(p), p->config->multiplier,
			  p->last.multiplier);
	return gap.from + dice % (gap.until - gap.from);
}

static void stall_note(struct witness *w, u64 late, u64 now)
{
	u32 late_us = min_t(u64, late / NSEC_PER_USEC, U32_MAX);

	if (now < w->stalled_until_ns)
		late_us = max(late_us, w->stalled_us);
	w->stalled_us = late_us;
	w->stalled_until_ns = now + HB_SILENCE_TOLD_NS;
}

/* The next heartbeat counts from when this one was due, so lateness does not
 * add up.
 */
void peer_send_due(struct witness *w, struct peer *p)
{
	u64 now = w->now, late = now - p->due_ns, gap;

	if (now < p->due_ns)
		return;
	if (late > interval_ns(p) / 2)
		stall_note(w, late, now);
	if (hb_session_live(&p->session))
		p->send_error = beat_send(w, p, &p->route);
	else if (system_backlog() < QUESTIONS_BACKLOG)
		p->send_error = questions_send(w, p);
	gap = gap_ns(p, now);
	p->due_ns = now + gap - (late < gap ? late : 0);
}

/* A peer behind NAT depends on answers, so replays get only a part of them. */
bool peer_answer(struct witness *w, struct peer *p, u64 asker, bool is_new,
		 const struct route *to)
{
	u64 reserve = is_new ? 0 : interval_ns(p) / 2;
	struct hb_pdu pdu;

	if (!hb_pace_pay_answer(&p->answers_ns, interval_ns(p), reserve,
				w->now) || system_backlog() >= ANSWERS_BACKLOG)
		return false;
	pdu = header_make(w, p, HB_WIRE_BEAT);
	/* What was heard in another session acknowledges nothing. */
	if (asker != p->session.theirs) {
		pdu.heard_seq = 0;
		pdu.hold_us = HB_WIRE_HOLD_NONE;
	}
	pdu.session = hb_session_answer(&p->session, asker);
	pdu.echo = asker;
	pdu.ended = 0;
	p->answer_error = packet_send(w, p, pdu, to);
	return true;
}

void peer_say_goodbye(struct witness *w, struct peer *p)
{
	struct hb_pdu pdu;

	if (!hb_session_live(&p->session))
		return;
	pdu = header_make(w, p, HB_WIRE_GOODBYE);
	pdu.reason = HB_REASON_LEAVE;
	for (int i = 0; i < HB_GOODBYES; i++)
		packet_send(w, p, pdu, &p->route);
}

/* After the answer to a lone question, nothing more comes for a round trip. If
 * that is long, the session would end before its first heartbeat. So the
 * witness asks anew, and accepts only the answers to questions at full rate.
 */
void peer_wake(struct peer *p, u64 now)
{
	if (asks_slowly(p, now) && now - p->sent_ns > interval_ns(p) / 2)
		hb_session_renew(&p->session);
	p->asking_ns = now;
	if (p->due_ns > now + interval_ns(p))
		p->due_ns = now;
}

void peer_hasten_ballot(struct peer *p, u64 now)
{
	if (!hb_session_live(&p->session) || p->due_ns <= now ||
	    !hb_pace_affords_ballot(&p->ballots_ns, interval_ns(p), now))
		return;
	p->ballots_ns += interval_ns(p);
	p->due_ns = now;
}

void peer_hasten_backing(struct peer *p, u64 now)
{
	if (now - p->backed_ns < interval_ns(p) / 2)
		return;
	p->backed_ns = now;
	p->due_ns = min(p->due_ns, now);
}
