/* SPDX-License-Identifier: GPL-2.0 */
/* A group whose members run the module's rules, in simulated time. The rules
 * and hbctl have different headers, so only plain types pass here.
 */
#ifndef HB_TESTS_CLUSTER_H
#define HB_TESTS_CLUSTER_H

#include <stdbool.h>

#define NODES		6
#define LEASE_MS	250
#define NO_NODE		(-1)

/**
 * struct machine - the settings and the state of a node; sets are bits
 * @list: its members; 0 while it is off
 * @rank: its place among the Holders of its file, or 0
 * @candidacy: what its machine says; enum hb_candidacy
 * @demoted: it lacks an optional service
 * @yields: it is about to stop
 * @alone: AllowSplitBrain
 * @cut: the nodes with which it has no connection
 * @far: those to which a round trip is longer than a lease
 */
struct machine {
	unsigned int list, rank, candidacy;
	bool demoted, yields, alone;
	unsigned int cut, far;
};

/* A change counts at once, but a new list or rank only after cluster_boot(). */
extern struct machine machines[NODES];

void cluster_reset(void);
void cluster_boot(int node);
/* Let the wait after a boot pass, without packets. */
void cluster_skip_wait(void);
/* Returns the node that has held for the whole time, or NO_NODE. */
int cluster_run(unsigned int ms);

/* The holder as far as @node knows, or NO_NODE */
int cluster_holder(int node);
/* Calls @put for each attribute that the module of @node has for a member. */
void cluster_describe(int node, int member,
		      void (*put)(unsigned int attr, unsigned long long value));

#endif
