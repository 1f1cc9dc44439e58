/* SPDX-License-Identifier: GPL-2.0 */
/* A member that only votes. The module's own files decide what a packet proves
 * and what was promised. The files here give them packets and the time.
 *
 * An ordinary run, with the servers A and B:
 *
 *  1. The witness binds its port, and asks A and B for a session. It backs
 *     nobody for 5.1 seconds, because an earlier life may have promised more.
 *  2. A's heartbeats claim the addresses. The witness's heartbeats back A, and
 *     each is a promise to back nobody else for a little more than a lease.
 *  3. A falls silent. When the last promise has ended, the witness backs B.
 *
 * A holder counts each backing on its own clock, from its own ballot. So a
 * witness that runs late is as harmless as a slow network, provided that it
 * reads the clock after it has received a packet.
 */
#ifndef HB_WITNESS_H
#define HB_WITNESS_H

#include "base/array.h"
#include "config.h"
#include "rules/estimator.h"
#include "system.h"
#include "wire/auth.h"
#include "wire/session.h"
#include "wire/terms.h"

/* A state for the log. @code has been true since @since_ns, and @told is the
 * code in the last line.
 */
struct topic {
	unsigned int code, told;
	u64 since_ns;
};

/* The highest number in the questions with one discriminator */
struct asker {
	u64 session, seq;
};

#define ASKERS_MAX	8

/**
 * struct peer - a node with which the witness exchanges heartbeats
 * @config: its settings
 * @id: its identity on the wire
 * @keys: the keys of the pair
 * @session: which packets count as life
 * @route: of the last heartbeat that @session has taken for new, or all zeros
 * @last: the header of that heartbeat, or all zeros without a session
 * @est: for adaptive detection
 * @warned: it has announced that it may fall silent
 * @seq: number of the last packet to it
 * @heard_ns: when @last arrived
 * @sent_ns: when the last packet to it left
 * @due_ns: when the next heartbeat or question leaves
 * @asking_ns: since when the witness has asked without a sign of life
 * @answers_ns: answers are paid for until this time
 * @ballots_ns: the same for heartbeats that carry a changed ballot early
 * @backed_ns: when a backing last left early because the lease is short
 * @askers: its last discriminators in questions, the newest one first
 * @asked_ns: when its last question arrived, or 0
 * @refused_ns: when a packet with its name last lacked its tag, or 0
 * @asked_from: where that came from
 * @left: the last session has ended with a goodbye
 * @send_error: negative errno if the last question could not leave, or 0
 * @answer_error: the same for the last answer
 * @topic: whether it is heard, for the log
 */
struct peer {
	const struct config_peer *config;
	u64 id;
	struct hb_keyring keys;
	struct hb_session session;
	struct route route;
	struct hb_pdu last;
	struct hb_est est;
	bool warned;
	u64 seq;
	u64 heard_ns, sent_ns, due_ns, asking_ns;
	u64 answers_ns, ballots_ns, backed_ns;
	struct asker askers[ASKERS_MAX];
	u64 asked_ns, refused_ns;
	struct sockaddr_in6 asked_from;
	bool left;
	int send_error, answer_error;
	struct topic topic;
};

/**
 * struct group - a group, with its members in the order of their names
 * @config: its settings
 * @id: hash of its name
 * @q: votes against silent members, and confirmations of leases
 * @b: backings for its addresses, if it has any
 * @member: names and tokens
 * @voter: for @q
 * @backer: for @b
 * @key: finds the ballots of each member
 * @no_ballot: members whose last heartbeat had no ballot with that key
 * @vote: whom the witness backs, for the log
 * @agreement: how the settings of each member differ, for the log
 */
struct group {
	const struct config_group *config;
	u32 id;
	struct hb_quorum q;
	struct hb_backing b;
	struct hb_member member[HB_MEMBERS_MAX];
	struct hb_voter voter[HB_MEMBERS_MAX];
	struct hb_backer backer[HB_MEMBERS_MAX];
	u32 key[HB_MEMBERS_MAX];
	u64 no_ballot;
	struct topic vote, agreement[HB_MEMBERS_MAX];
};

/* The log remembers so many kinds of dropped packets. */
#define DROPS_MAX	16

/* @reason: HB_A_STATS_RX_DROP_... @peer can be NULL. */
struct drop {
	int reason;
	const struct peer *peer;
	struct in6_addr from;
	u64 last_ns;
};

/**
 * struct witness - all state of the program
 * @config: its settings
 * @id: its identity on the wire
 * @incarnation: random number of this life
 * @now: the last reading of the clock, which only witness.c takes
 * @peers: in the order of their ids
 * @groups: as in @config
 * @stalled_us: how late this process has lately been, which heartbeats tell
 * @stalled_until_ns: they tell it until this time
 * @drops: what the log has said about dropped packets
 */
struct witness {
	const struct config *config;
	u64 id, incarnation, now;
	struct peer *peers;
	struct group *groups;
	u32 stalled_us;
	u64 stalled_until_ns;
	struct drop drops[DROPS_MAX];
};

#define for_each_peer(p, w)	hb_for_each(p, (w)->peers, (w)->config->n_peers)
#define for_each_group(g, w) \
	hb_for_each(g, (w)->groups, (w)->config->n_groups)

static inline bool group_floats(const struct group *g)
{
	return g->config->n_addresses || g->config->run;
}

/* witness.c: begin a life. Call this after the port is bound, because the port
 * shows that the last life on this machine has ended.
 */
void witness_start(struct witness *w, const struct config *config);
/* Take the packets that wait, decide, and send what is due. Returns the latest
 * time for the next round.
 */
u64 witness_round(struct witness *w);
void witness_leave(struct witness *w);

/* hear.c: take an authentic packet. Returns HB_A_STATS_RX_DROP_... or 0. */
int peer_hear(struct witness *w, struct peer *p, const struct hb_pdu *pdu,
	      const struct route *from);
/* End the session if the peer is silent. Returns the time for the next call. */
u64 peer_judge(struct witness *w, struct peer *p);

/* send.c: send the heartbeat or the questions if they are due. */
void peer_send_due(struct witness *w, struct peer *p);
/* Returns false if the peer has had its share of answers. */
bool peer_answer(struct witness *w, struct peer *p, u64 asker, bool is_new,
		 const struct route *to);
void peer_say_goodbye(struct witness *w, struct peer *p);
/* Reasons to send early: a peer without a session has shown life, a ballot has
 * changed, or a lease is too short to wait for the next heartbeat.
 */
void peer_wake(struct peer *p, u64 now);
void peer_hasten_ballot(struct peer *p, u64 now);
void peer_hasten_backing(struct peer *p, u64 now);

/* groups.c */
void group_start(const struct witness *w, struct group *g,
		 const struct config_group *config);
/* The number of the member with this id, or HB_NOBODY */
u8 member_number(const struct group *g, u64 id);
void groups_contact(struct witness *w, const struct peer *p,
		    enum hb_contact contact);
/* Returns whether the peer needs its backing at once. */
bool groups_hear(struct witness *w, const struct hb_pdu *pdu);
/* Take the release of a holder that hears nobody, and so only asks. */
void groups_hear_question(struct witness *w, const struct hb_pdu *pdu);
/* Add the views and ballots to a packet. */
void groups_tell(struct witness *w, struct hb_pdu *pdu, u8 *buf);
/* Returns the time for the next call. */
u64 group_step(struct group *g, u64 now);

/* report.c: log what has changed. Returns the time for the next call. */
u64 report_changes(struct witness *w);
void report_start(const struct witness *w);
void report_drop(struct witness *w, int reason, struct peer *p,
		 const struct route *from);

#endif
