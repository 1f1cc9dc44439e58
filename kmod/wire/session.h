/* SPDX-License-Identifier: GPL-2.0 */
/* Which packets count as life: discriminators, echo, candidates, sequence.
 * Pure: no clock, no lock, no skb.
 */
#ifndef _HB_SESSION_H
#define _HB_SESSION_H

#include <linux/siphash.h>
#include <linux/types.h>

#include "wire/packet.h"

/**
 * struct hb_session - one side of the session with a peer
 * @mine: our discriminator, never 0
 * @theirs: the peer's, 0 while no session is live
 * @rx_seq: highest sequence number heard in the session
 * @ended_mine: our discriminator of the session that ended last, or 0
 * @ended_theirs: the peer's in that session
 * @ended_seq: highest sequence number heard in that session
 * @offered: last candidate that was sent during the live session, or 0
 * @answer_key: makes the candidates, drawn anew when one was taken
 * @random: source of random numbers
 *
 * A discriminator that was drawn at random and comes back proves that the
 * packet was made after the draw, whatever an attacker has on record.
 */
struct hb_session {
	u64 mine;
	u64 theirs;
	u64 rx_seq;
	u64 ended_mine;
	u64 ended_theirs;
	u64 ended_seq;
	u64 offered;
	siphash_key_t answer_key;
	u64 (*random)(void);
};

/**
 * enum hb_heard - what an authentic packet means
 * @HB_HEARD_LIFE: the peer is alive
 * @HB_HEARD_NEW: the peer is alive, in a new session
 * @HB_HEARD_ASK: the peer knows no session; answer it
 * @HB_HEARD_ENDED: life in a session that has ended
 * @HB_HEARD_BAD_ECHO: echoes a discriminator that is not ours of now
 * @HB_HEARD_BAD_SESSION: echoes ours, but is not the peer's live session
 * @HB_HEARD_REPLAY: sequence number does not rise
 */
enum hb_heard {
	HB_HEARD_LIFE,
	HB_HEARD_NEW,
	HB_HEARD_ASK,
	HB_HEARD_ENDED,
	HB_HEARD_BAD_ECHO,
	HB_HEARD_BAD_SESSION,
	HB_HEARD_REPLAY,
};

/**
 * hb_session_init() - begin with no session
 * @s: zeroed
 * @random: called from the context of the other functions
 *
 * Context: any.
 */
void hb_session_init(struct hb_session *s, u64 (*random)(void));

/**
 * hb_session_live() - is there a session?
 * @s: the session
 *
 * Return: true from HB_HEARD_NEW to hb_session_end().
 */
static inline bool hb_session_live(const struct hb_session *s)
{
	return s->theirs;
}

/**
 * hb_session_moves() - does a packet say where a roaming peer is?
 * @s: the session after hb_session_hear()
 * @was: the session before
 * @pdu: the packet
 *
 * Return: true for a heartbeat that the session has accepted as new. Nobody can
 * replay such a packet.
 */
static inline bool hb_session_moves(const struct hb_session *s,
				    const struct hb_session *was,
				    const struct hb_pdu *pdu)
{
	return pdu->type == HB_WIRE_BEAT && hb_session_live(s) &&
	       (s->theirs != was->theirs || s->rx_seq != was->rx_seq);
}

/**
 * hb_session_is_rival() - does another life ask while the session lives?
 * @s: the session
 * @incarnation: of the peer in this session
 * @pdu: the packet
 *
 * Return: true if so. From another address, this may be a clone of a roaming
 * peer, and an answer would let it replace the living one.
 */
static inline bool hb_session_is_rival(const struct hb_session *s,
				       u64 incarnation,
				       const struct hb_pdu *pdu)
{
	return !pdu->echo && hb_session_live(s) &&
	       pdu->incarnation != incarnation;
}

/**
 * hb_session_knows() - does a packet echo a discriminator of this session?
 * @s: the session
 * @pdu: the packet
 *
 * Context: caller serialises.
 * Return: true for the live session, for the last one and for an answer.
 */
bool hb_session_knows(const struct hb_session *s, const struct hb_pdu *pdu);

/**
 * hb_session_hear() - judge an authentic packet
 * @s: the session
 * @pdu: the packet, of this peer, meant for us, its tag verified
 *
 * Context: caller serialises.
 * Return: what it means; only HB_HEARD_LIFE, _NEW and _ENDED have changed @s.
 */
enum hb_heard hb_session_hear(struct hb_session *s, const struct hb_pdu *pdu);

/**
 * hb_session_answer() - discriminator that answers an asking peer
 * @s: the session
 * @theirs: discriminator that the asker sent
 *
 * With no live session this is our own discriminator, so that two sides that
 * ask at once agree; the same if the asker belongs to the live one and has
 * not taken it yet. With a live one of another it is a candidate: a keyed hash
 * of the asker's, which takes no memory that a replayed question could occupy.
 * The live session goes on until a packet comes back that carries @theirs and
 * echoes the candidate.
 *
 * Context: caller serialises.
 * Return: what to send as session, never 0.
 */
u64 hb_session_answer(struct hb_session *s, u64 theirs);

/**
 * hb_session_end() - end the live session, if any
 * @s: the session
 *
 * What is still heard of it gives HB_HEARD_ENDED. If a candidate was offered,
 * it becomes our discriminator, so that the asker gets the same answer as
 * before. The asker accepts the first answer. On a slow network, many more are
 * under way by then, and they are its only signs of life for a round trip.
 *
 * Context: caller serialises.
 */
void hb_session_end(struct hb_session *s);

/**
 * hb_session_renew() - accept no answer to the questions so far
 * @s: no session is live
 *
 * Context: caller serialises.
 */
void hb_session_renew(struct hb_session *s);

/**
 * hb_session_forget() - the peer has begun a new life
 * @s: the session
 *
 * Ends the live session, if any. What was asked and answered so far proves
 * nothing any more.
 *
 * Context: caller serialises.
 */
void hb_session_forget(struct hb_session *s);

#endif /* _HB_SESSION_H */
