/* SPDX-License-Identifier: GPL-2.0 */
/* Run a child with a timeout, and leave none of its processes behind. */
#ifndef HB_STATE_CHILD_H
#define HB_STATE_CHILD_H

#include <signal.h>
#include <linux/types.h>

/* Bytes at the end of the output that are kept */
#define HB_OUTPUT_MAX	240

enum hb_ending {
	HB_ENDING_EXIT,
	HB_ENDING_SIGNAL,
	HB_ENDING_TIMEOUT,
	HB_ENDING_INTERRUPTED,
	HB_ENDING_STUCK,	/* a killed process of an earlier run is left */
	HB_ENDING_UNSTARTED,
};

/* @number: the exit code or the signal. @output: one line, or why not begun. */
struct hb_outcome {
	enum hb_ending ending;
	int number;
	char output[HB_OUTPUT_MAX + 1];
};

/**
 * struct hb_runner - of a process that has no other children
 * @exec: becomes the program in the child, in which signals are still blocked
 * @arg: its argument
 * @keeps_output: the output goes into the outcome, and not to standard error
 * @signals: a signalfd, from hb_runner_open()
 */
struct hb_runner {
	void (*exec)(const void *arg);
	const void *arg;
	bool keeps_output;
	int signals;
};

/* Call this once. It blocks SIGCHLD and @stops, each of which interrupts a run.
 * Returns 0 or an errno.
 */
int hb_runner_open(struct hb_runner *runner, const sigset_t *stops);
/* The times are of CLOCK_MONOTONIC, and 0 is never. */
void hb_runner_run(const struct hb_runner *runner, __u64 until_ns,
		   struct hb_outcome *outcome);
/* Kill what the runs have left. Returns whether all has ended by this time. */
bool hb_runner_clear(const struct hb_runner *runner, __u64 until_ns);
/* In the child: print @what with errno, and exit. */
void __attribute__((__noreturn__)) hb_child_fail(const char *what);

static inline bool hb_outcome_is_good(const struct hb_outcome *outcome)
{
	return outcome->ending == HB_ENDING_EXIT && !outcome->number;
}

#endif
