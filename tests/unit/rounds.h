/* SPDX-License-Identifier: GPL-2.0 */
/* A group with floating addresses in which nothing is random. All clocks show
 * the same time and ballots take none, so a test can look at a limit to the
 * nanosecond. The letters are those of hb-leases.rst.
 */
#ifndef _HB_ROUNDS_H
#define _HB_ROUNDS_H

#include "rules/backing.h"

#include "small.h"

#define L		(2000 * MS)
#define S		(2041 * MS)
#define M		(5101 * MS)
#define BOOT		(1000000 * MS)

/**
 * struct hb_rounds_node - a node; its rank is its number plus one
 * @b: its rules
 * @member: for @b
 * @list: its members, or 0 while it is off
 * @reaches: the nodes that get its ballots
 * @next: when its rules want the next step
 */
struct hb_rounds_node {
	struct hb_backing b;
	struct hb_backer member[NODES];
	u8 list, reaches;
	u64 next;
};

/* A copy of this is a state to which a test can return. */
extern struct hb_rounds {
	struct kunit *test;
	struct hb_rounds_node node[NODES];
	u64 now;
} hb_rounds;

#define NOW		(hb_rounds.now)
#define NODE(_node)	(&hb_rounds.node[_node])
#define RULES(_node)	(&NODE(_node)->b)
#define OWN(_node)	hb_backing_own(RULES(_node))

/* These nodes boot at the time BOOT, each with all of them in its list. */
void hb_rounds_begin(struct kunit *test, u8 nodes);
/* The same, and the first of them has just got the lease. */
void hb_rounds_settle(struct kunit *test, u8 nodes);
void hb_rounds_boot(u8 node, u8 list);
/* What hb_backing_check() says to a new list */
int hb_rounds_check(u8 node, u8 list);
/* The same, and the node takes the list if it may. */
int hb_rounds_apply(u8 node, u8 list);
/* Only the nodes on the same side hear each other. */
void hb_rounds_split(u8 side);

/* One step, or one ballot. Each step fails the test if two nodes hold. */
void hb_rounds_step(u8 node);
struct hb_ballot hb_rounds_tell(u8 from, u8 to);
void hb_rounds_hear(u8 from, u8 to, const struct hb_ballot *ballot);
/* At this time, all nodes talk until none has news. */
void hb_rounds_talk(u64 now);
/* They also talk before that, as often as a lease needs it. */
void hb_rounds_run(u64 until);
/* The nodes whose gates are open at this time */
u8 hb_rounds_holders(u64 now);

#endif /* _HB_ROUNDS_H */
