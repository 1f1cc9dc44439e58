/* SPDX-License-Identifier: GPL-2.0 */
/* From the results of the tests to what the kernel hears */
#ifndef HB_CHECK_RULES_H
#define HB_CHECK_RULES_H

#include <linux/types.h>

/**
 * struct streak - the last tests of one checker; it begins as zeros
 * @passed: successes in a row
 * @failed: failures in a row
 * @has_passed: there was a success, so @failed is the whole number
 * @ended_us: when the last test ended
 */
struct streak {
	__u64 passed, failed;
	bool has_passed;
	__u64 ended_us;
};

enum verdict {
	VERDICT_NONE,	/* the kernel hears nothing */
	VERDICT_KEEP,	/* the state stays, and the deadline begins anew */
	VERDICT_UP,
	VERDICT_FAILED,
};

/* Count a test that has ended at @now_us. @failures is CheckFailures. */
enum verdict rules_count(struct streak *streak, bool passed, __u64 failures,
			 __u64 deadline_us, __u64 now_us);
/* The verdict for the unit of a group with Run, whose service is @up or not */
enum verdict rules_for_unit(enum verdict verdict, bool up);

#endif
