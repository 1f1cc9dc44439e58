/* SPDX-License-Identifier: GPL-2.0 */
/* What rules/backing.c and rules/choice.c ask of each other */
#ifndef _HB_CHOICE_H
#define _HB_CHOICE_H

#include <linux/minmax.h>
#include <linux/time64.h>

#include "rules/backing.h"

/* Paths that have been down ask once a second, so they return one by one. */
#define HB_PATHS_RETURN_NS	(1500000ULL * NSEC_PER_USEC)

#define hb_for_each_member(i, b) \
	for ((i) = 0; (i) < hb_backing_own(b)->n; (i)++)

/* The earlier one of @next and @at, unless @at has passed */
static inline u64 hb_backing_sooner(u64 next, u64 at, u64 now)
{
	return at > now ? min(next, at) : next;
}

/* The choice asks the lease. None of these functions changes anything. */

/* After this time, each lease has ended on every clock. */
u64 hb_backing_longest_ns(void);
/* The lease time in the settings of this member */
u64 hb_backing_lease_ns(const struct hb_backing *b);
/* The lease time between this member and another one. Two nodes use the longer
 * one of their intervals, so they need the longer one of their lease times.
 */
u32 hb_backing_grant_us(const struct hb_backing *b, u8 member);
/* When does the last ballot of a member stop counting? */
u64 hb_backing_silent_ns(const struct hb_backing *b, u8 member);
/* Has a quorum answered the ballots of this member within a lease time? */
bool hb_backing_has_quorum(const struct hb_backing *b, u64 now);

/* The lease asks the choice. A step calls the last four in this order. */

/* See &hb_standing.holder_age_us. */
u32 hb_choice_holder_age_us(const struct hb_backing *b, u64 now);
/* Note what has changed, before @ballot replaces the last one of its sender. */
void hb_choice_hear(struct hb_backing *b, u8 member,
		    const struct hb_ballot *ballot, u64 now);
/* Put the candidacy and the rank of this member into its ballot. */
void hb_choice_step_own(struct hb_backing *b, u64 now);
/* Returns true if this member has named a successor, and must release now. */
bool hb_choice_hands_over(struct hb_backing *b, u64 now);
/* The member that should hold, or HB_NOBODY */
u8 hb_choice_choose(const struct hb_backing *b, u64 now);
/* When can one of these answers change without a new fact? U64_MAX is never. */
u64 hb_choice_next(const struct hb_backing *b, u64 now);

#endif /* _HB_CHOICE_H */
