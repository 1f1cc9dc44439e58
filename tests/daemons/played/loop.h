/* SPDX-License-Identifier: GPL-2.0 */
/* Virtual time for the code of a daemon. loop.c replaces the clock, sd-event
 * and runtime/. Time passes only while a test waits, and work takes none.
 */
#ifndef HB_TESTS_PLAYED_LOOP_H
#define HB_TESTS_PLAYED_LOOP_H

#include "runtime/daemon.h"

/* A function that a test plays ignores most of its arguments, and no header
 * declares one that the linker's --wrap puts in the place of another.
 */
#pragma GCC diagnostic ignored "-Wunused-parameter"
#pragma GCC diagnostic ignored "-Wmissing-prototypes"

/* What all clocks show */
extern __u64 played_ns;
/* For when the daemon has asked for its next round */
extern __u64 played_wake_ns;
extern struct daemon played_daemon;
/* The daemon's exit code, or -1 while it runs */
extern int played_exit;

/* The main() of a daemon. It returns after the start, before the first round. */
int daemon_entry(int argc, char **argv);
const struct daemon_ops *played_ops(void);

/* Run one callback or round that is due by then, or else go there and fail. */
bool played_step(__u64 until_ns);
void played_pass(long ms);
/* Whether the messages since the last call have this text */
bool played_said(const char *text);

/* Wait for a condition. Gives the rounded milliseconds, or -1 after @most. */
#define MS_WITHIN(most, condition) ({					\
	__u64 from_ns = played_ns;					\
	bool met;							\
									\
	while (!(met = (condition)) &&					\
	       played_step(from_ns + (most) * NS_PER_MS))		\
		;							\
	met ? (long)((played_ns - from_ns + 500000) / NS_PER_MS) : -1L;	\
})
#define MS_UNTIL(condition)	MS_WITHIN(600000, condition)

#endif
