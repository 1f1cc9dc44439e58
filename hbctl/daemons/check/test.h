/* SPDX-License-Identifier: GPL-2.0 */
/* Run one test, and leave none of its processes behind. */
#ifndef HB_CHECK_TEST_H
#define HB_CHECK_TEST_H

#include "daemons/check/user.h"

/* Bytes at the end of the output that are kept */
#define OUTPUT_MAX	240

enum ending {
	ENDING_EXIT,
	ENDING_SIGNAL,
	ENDING_TIMEOUT,
	ENDING_STUCK,	/* a killed process of an earlier test has not ended */
	ENDING_UNSTARTED,
};

/* @number: the exit code or the signal. @output: one line, or why not begun. */
struct result {
	enum ending ending;
	int number;
	char output[OUTPUT_MAX + 1];
};

/* @children: a signalfd for SIGCHLD */
struct tester {
	char **words;
	struct user user;
	__u64 timeout_ns;
	int children;
};

/* Call this once. Returns 0 or an errno. */
int test_prepare(struct tester *tester);
void test_run(struct tester *tester, struct result *result);
/* Wait until this time of CLOCK_MONOTONIC. */
void test_rest(struct tester *tester, __u64 until_ns);

#endif
