/* SPDX-License-Identifier: GPL-2.0 */
/* May a death have consequences? The judge takes facts and returns a decision,
 * and does nothing else. All times are in nanoseconds, and points in time of
 * CLOCK_MONOTONIC.
 */
#ifndef HB_SAFETY_JUDGE_H
#define HB_SAFETY_JUDGE_H

#include <stddef.h>
#include <linux/types.h>

/**
 * struct witness - a peer
 * @up: its state is up
 * @down: its state is down
 * @withheld: its own actions wait
 * @silence: the time since its last heartbeat
 * @interval: the interval of its heartbeats
 * @acted_at: when the daemon handled its last death, or 0
 */
struct witness {
	bool up, down, withheld;
	__u64 silence, interval, acted_at;
};

/**
 * struct history - what holds for the death of a node and of a service
 * @now: the time
 * @held_at: when its actions were last withheld, or 0
 * @limit: ActionLimit
 */
struct history {
	__u64 now, held_at, limit;
};

#define TCP_NONE	(-1)
#define TCP_UNASKED	(-2)

/**
 * struct death - the facts about a peer that is down
 * @history: the time, the limit and the last hold
 * @peers: all peers; one that is all zeros has no say
 * @n_peers: their number
 * @dead: the one of them that is to be judged
 * @panic: it has announced this
 * @router: it speaks BFD
 * @told: it has said that the session is down, so no silence was judged
 * @heard_again: it is down only because of HoldUp
 * @unplugged: this machine has no link to it
 * @isolated_in: one of its groups in which this machine is isolated, or NULL
 * @detect: its detection time
 * @since: the age of the verdict
 * @late: how late this machine was with the verdict
 * @port: the port of its heartbeats
 * @tcp_ms: the time since it last sent anything over TCP, or TCP_NONE or
 *	TCP_UNASKED
 */
struct death {
	struct history history;
	const struct witness *peers;
	size_t n_peers;
	const struct witness *dead;
	bool panic, router, told, heard_again, unplugged;
	const char *isolated_in;
	__u64 detect, since, late, port;
	long long tcp_ms;
};

/**
 * struct reported_death - a node whose observers have found it dead
 * @history: the time, the limit and the last hold
 * @since: when the news came
 * @died: the nodes that count for the limit, including this one
 * @tcp_ms: the TCP silence, as for a peer
 */
struct reported_death {
	struct history history;
	__u64 since;
	unsigned int died;
	long long tcp_ms;
};

/**
 * struct recalled_death - a peer that died before this machine booted
 * @history: the time, the limit and the last hold
 * @unheard: for how long this node has been asking the peer in vain
 * @hearing: the longest time for which another node has been up, or 0
 * @return_within: ReturnWithin
 * @has_third: there is another node that is neither disabled nor known as dead
 * @excused: the peer is in maintenance
 * @heard_by_member: a member of one of its groups hears it
 * @unplugged: as for a peer that is down
 * @isolated_in: likewise
 * @acted: the other nodes that count for the limit
 * @tcp_ms: the TCP silence, as for a peer that is down
 */
struct recalled_death {
	struct history history;
	__u64 unheard, hearing, return_within;
	bool has_third, excused, heard_by_member, unplugged;
	const char *isolated_in;
	unsigned int acted;
	long long tcp_ms;
};

enum verdict {
	VERDICT_GO,
	VERDICT_HOLD,
	VERDICT_SETTLE,		/* the node gets more time to be heard */
	VERDICT_UNSURE,		/* the next heartbeats of other nodes decide */
	VERDICT_ASK_TCP,	/* only the expensive @tcp_ms is missing */
};

/* @why: only for VERDICT_HOLD and VERDICT_SETTLE */
struct decision {
	enum verdict verdict;
	char why[160];
};

struct decision judge_death(const struct death *death);
struct decision judge_reported(const struct reported_death *death);
struct decision judge_recalled(const struct recalled_death *death);
/* Do two pieces of news tell of one failure? */
bool judge_is_together(__u64 a, __u64 b);
/* @failed: the nodes on which the service has a recent death, including this
 * one
 */
struct decision judge_service(const struct history *history,
			      unsigned int failed);
/* Does a death still count for the limit? */
bool judge_is_recent(const struct history *history, __u64 acted_at);

#endif
