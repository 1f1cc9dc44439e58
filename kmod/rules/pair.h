/* SPDX-License-Identifier: GPL-2.0 */
/* Does the silent partner in a pair with AllowSplitBrain still hold? Pure: no
 * clock, no lock. Times and calls are as in rules/backing.h.
 *
 * A set of devices has one bit for each device that has addresses of the group.
 */
#ifndef _HB_PAIR_H
#define _HB_PAIR_H

#include "rules/backing.h"

/**
 * struct hb_hail - what one of a pair says in the network of an address
 * @id: identity of the sender
 * @rank: as in its ballots, but worse for &hb_pair.refused_ns and
 *	&hb_pair.unfit, and 0 in %HB_PAIR_FORCED
 * @holds: it has a lease
 * @asks: it wants an answer
 * @answers: it has just got a hail that asks, on this device
 */
struct hb_hail {
	u64 id;
	u8 rank;
	bool holds;
	bool asks;
	bool answers;
};

/**
 * struct hb_spell - signs that have followed each other without a long gap
 * @first_ns: the first one
 * @last_ns: the last one, or 0
 */
struct hb_spell {
	u64 first_ns;
	u64 last_ns;
};

/**
 * enum hb_pair_state - may this node hold, by the answers of its partner?
 * @HB_PAIR_FREE: yes; the partner does not answer, has let go, or comes second
 * @HB_PAIR_WAITING: not before &hb_pair.tries have brought no answer. A holder
 *	does not wait, so it is free.
 * @HB_PAIR_OUTRANKED: no; the partner has just answered, and comes first. Only
 *	this state makes a holder let go.
 * @HB_PAIR_FORCED: yes, by command; it comes first until &hb_pair.forced_ns
 */
enum hb_pair_state {
	HB_PAIR_FREE,
	HB_PAIR_WAITING,
	HB_PAIR_OUTRANKED,
	HB_PAIR_FORCED,
};

/**
 * enum hb_pair_fallback - what it does about a holder that does not answer
 * @HB_PAIR_NO_FALLBACK: nothing, as it knows of none
 * @HB_PAIR_STANDS_IN: it holds too, because that one hails, but seems deaf
 * @HB_PAIR_GIVES_WAY: it defers while that one announces without any hail
 */
enum hb_pair_fallback {
	HB_PAIR_NO_FALLBACK,
	HB_PAIR_STANDS_IN,
	HB_PAIR_GIVES_WAY,
};

/**
 * struct hb_pair - what this node has found out since its partner's last ballot
 * @state: what the answers of the partner allow
 * @fallback: what its other signs of life ask for
 * @hails: all hails of the partner
 * @unanswered: those in which it has held, since its last answer
 * @announcements: rounds of them on all devices, from a machine without hails
 * @rival_ns: when the partner last said that it holds, unless it has let go
 * @ask_ns: a node that does not hold asks again at this time
 * @forced_ns: a force ends at this time at the latest
 * @refused_ns: until when @refused still counts for the rank, or 0
 * @answered: devices with an answer, until all have one
 * @announced: the same for announcements
 * @tries: questions that are left, while it is waiting
 * @unfit: its optional service is down, or it has no own address in the subnet
 *	of any floating one, and so no routes; the caller sets this
 * @refused: its firewall has refused the last packet on each path to the
 *	partner; the caller sets this
 * @said_holds: the last hail of this node has said that it holds
 * @rivalled: this node holds, and its partner's ballots show that it may have
 *	held too, but not yet that it has given way
 */
struct hb_pair {
	enum hb_pair_state state;
	enum hb_pair_fallback fallback;
	struct hb_spell hails;
	struct hb_spell unanswered;
	struct hb_spell announcements;
	u64 rival_ns;
	u64 ask_ns;
	u64 forced_ns;
	u64 refused_ns;
	u32 answered;
	u32 announced;
	u8 tries;
	bool unfit;
	bool refused;
	bool said_holds;
	bool rivalled;
};

/**
 * struct hb_pair_way - where something has arrived
 * @device: the set with that device
 * @all: the set of all devices
 */
struct hb_pair_way {
	u32 device;
	u32 all;
};

/**
 * hb_pair_hear() - take a hail of the partner
 * @p: the pair; a step must follow
 * @b: its group
 * @hail: the hail
 * @way: where it has arrived
 * @now: the time
 */
void hb_pair_hear(struct hb_pair *p, struct hb_backing *b,
		  const struct hb_hail *hail, struct hb_pair_way way, u64 now);

/**
 * hb_pair_wins() - does this ballot end a time in which both may have held?
 * @p: the pair
 * @b: its group, before hb_backing_hear() takes the ballot
 * @ballot: a ballot of the partner
 * @now: the time
 *
 * Return: true once for each such time, if this node is the one that stays.
 */
bool hb_pair_wins(struct hb_pair *p, const struct hb_backing *b,
		  const struct hb_ballot *ballot, u64 now);

/**
 * hb_pair_overhear() - take an announcement that no cache has sent
 * @p: the pair; a step must follow
 * @b: its group
 * @preferred: this node comes first in its own settings
 * @way: where it has arrived
 * @now: the time
 */
void hb_pair_overhear(struct hb_pair *p, struct hb_backing *b, bool preferred,
		      struct hb_pair_way way, u64 now);

/**
 * hb_pair_tell() - make a hail
 * @p: the pair
 * @b: its group, after a step
 * @heard: the hail that this one answers, or NULL
 *
 * Return: the hail.
 */
struct hb_hail hb_pair_tell(struct hb_pair *p, const struct hb_backing *b,
			    const struct hb_hail *heard);

/**
 * hb_pair_step() - set &hb_backing.defers, and demote a node that stands in
 * @p: the pair
 * @b: its group; hb_backing_step() must follow
 * @now: the time
 */
void hb_pair_step(struct hb_pair *p, struct hb_backing *b, u64 now);

/**
 * hb_pair_force() - take the addresses from a partner that only answers hails
 * @p: the pair; a step must follow
 * @b: its group, which defers to a partner that lives
 * @now: the time
 *
 * Return: 0; or -EBUSY if the partner does not hail, -ENOTCONN if this node
 * could not hold anyway, and -EPERM if it is demoted. Nothing has changed then.
 */
int hb_pair_force(struct hb_pair *p, const struct hb_backing *b, u64 now);

/**
 * hb_pair_inherit() - go on with other settings
 * @p: zeros; a step must follow
 * @b: any group, after hb_backing_inherit()
 * @old: what @p replaces
 */
void hb_pair_inherit(struct hb_pair *p, struct hb_backing *b,
		     const struct hb_pair *old);

/**
 * hb_pair_ask_ns() - when does a node that does not hold ask next?
 * @p: the pair
 * @b: its group, after a step
 *
 * A holder asks before its announcements instead.
 *
 * Return: the time, which may have passed; or U64_MAX.
 */
u64 hb_pair_ask_ns(const struct hb_pair *p, const struct hb_backing *b);

/**
 * hb_pair_ask() - begin the next period, if it is time
 * @p: the pair; a step must follow
 * @b: its group
 * @now: the time
 *
 * Return: true if the caller has to send a hail on all devices.
 */
bool hb_pair_ask(struct hb_pair *p, const struct hb_backing *b, u64 now);

/**
 * hb_pair_is_silent() - has the last ballot of the partner stopped counting?
 * @b: any group
 * @now: the time
 *
 * Return: true if so, and the group is a pair.
 */
bool hb_pair_is_silent(const struct hb_backing *b, u64 now);

/**
 * hb_pair_is_quiet() - should the holder stop repeating its announcements?
 * @p: the pair, after a step
 *
 * Return: true while both hold and know it, so that the later one keeps the
 * clients.
 */
bool hb_pair_is_quiet(const struct hb_pair *p);

/**
 * hb_pair_lives() - does the partner live, although it is silent?
 * @p: the pair
 * @b: its group, after a step
 * @now: the time
 *
 * Return: true if this node defers to it, or if its signs of life have lasted
 * for longer than a new session takes.
 */
bool hb_pair_lives(const struct hb_pair *p, const struct hb_backing *b,
		   u64 now);

/**
 * hb_pair_has_hailed() - has the partner hailed within half a lease?
 * @p: the pair
 * @b: its group
 * @now: the time
 *
 * Return: true if so. Its ballots have then not ended because it has died.
 */
bool hb_pair_has_hailed(const struct hb_pair *p, const struct hb_backing *b,
			u64 now);

/**
 * hb_pair_holds() - does a partner that lives hold?
 * @p: the pair, after a step
 *
 * Return: true if its last hail says so, or if this node gives way to its
 * announcements.
 */
bool hb_pair_holds(const struct hb_pair *p);

#endif /* _HB_PAIR_H */
