/* SPDX-License-Identifier: GPL-2.0 */
/* A group with floating addresses, in simulated time. The rules and the wire
 * format of the module run on nodes whose clocks drift.
 */
#ifndef _HB_FLOATS_H
#define _HB_FLOATS_H

#include <kunit/test.h>
#include <linux/bitops.h>
#include <linux/prandom.h>

#include "wire/ballot.h"

#ifndef HB_SEEDS
#define HB_SEEDS	100
#endif

#define MS		1000000ULL
#define TICK		(2 * MS)
#define INTERVAL	(50 * MS)
#define STORM		(30000 * MS)
/* For the longest lease, and a few ballots */
#define CALM		(6000 * MS)
#define NODES		6
#define FLIGHTS		512
#define LISTS		64

/**
 * struct hb_float_node - a node; its times are on its clock, except for @paused
 * @b: its rules
 * @member: for @b
 * @clock: the time
 * @speed: what the clock adds in a tick
 * @paused: until when
 * @next: its next step
 * @beat: its next ballot to each node
 * @list: number of its list of members
 * @candidacy: what its machine says
 * @cut: nodes that do not hear it
 * @asks: nodes that get only questions from it
 * @delay: how late its ballots are
 * @runs: it is in its list
 */
struct hb_float_node {
	struct hb_backing b;
	struct hb_backer member[NODES];
	u64 clock, speed, paused, next, delay;
	u64 beat[NODES];
	u8 list, cut, asks;
	enum hb_candidacy candidacy;
	bool runs;
};

struct hb_float_flight {
	u64 at;
	u32 hold_us;
	u8 from, to;
	bool asks;
	u16 length;
	u8 packet[sizeof(struct hb_wire_hdr) + 128];
};

/* @list: sets of nodes; each differs from the one before by one node */
extern struct hb_float_world {
	struct kunit *test;
	struct rnd_state rnd;
	struct hb_float_node node[NODES], spare;
	struct hb_float_flight flight[FLIGHTS];
	u8 list[LISTS];
	unsigned int seed, flights, lists, loss, late;
	unsigned int tenures, steps, questions, vacant, holder;
	u64 now;
} hb_float;

#define fl	hb_float

#define HB_FLOAT_CHECK(_ok, _what) do {					\
	bool __ok = _ok;						\
									\
	if (!__ok)							\
		KUNIT_FAIL(fl.test, "seed %u at %llu ms: %s", fl.seed,	\
			   fl.now / MS, _what);				\
	KUNIT_ASSERT_TRUE(fl.test, __ok);				\
} while (0)

/* A random number */
u32 hb_float_below(u32 n);
/* The clock may repeat the times of the last life. */
void hb_float_boot(u8 i, u8 list);
/* As `hbctl apply` with this list, and with a random timing and rank */
int hb_float_apply(u8 i, u8 list);
/* Time passes, with attacks in a @storm. Two holders fail the test. */
void hb_float_pass(u64 time, bool storm);
/* A calm cluster with the last list, whose nodes all start at once */
void hb_float_begin(u8 members);
/* Nobody holds the addresses for at most so long, and then somebody does. */
void hb_float_expect(u64 outage, const char *what);
/* In a group of the first nodes, a node's number is that of its member. */
void hb_float_move(u8 to);

#endif /* _HB_FLOATS_H */
