// SPDX-License-Identifier: GPL-2.0
/* The rules of hb-check, which only decide
 *
 * An ordinary run: two tests pass, so the service is up. Two fail and one
 * passes, which changes nothing. Three fail in a row, so the service has failed
 * until two pass again.
 */
#include "cluster/command.h"
#include "daemons/check/rules.h"

enum verdict rules_count(struct streak *streak, bool passed, __u64 failures,
			 __u64 deadline_us, __u64 now_us)
{
	/* The kernel has failed the service meanwhile. */
	if (now_us >= streak->ended_us + deadline_us)
		streak->passed = 0;
	streak->ended_us = now_us;
	streak->passed = passed ? streak->passed + 1 : 0;
	streak->failed = passed ? 0 : streak->failed + 1;
	streak->has_passed |= passed;
	if (streak->passed >= HB_CHECK_SUCCESSES)
		return VERDICT_UP;
	if (streak->failed >= failures)
		return VERDICT_FAILED;
	/* Each new checker counts from 0. If its first failures renewed the
	 * deadline, a loop of restarts would keep a broken server up.
	 */
	return streak->has_passed ? VERDICT_KEEP : VERDICT_NONE;
}

/* A start can be a long recovery, so no failure counts before a success. */
enum verdict rules_for_unit(enum verdict verdict, bool up)
{
	return up || verdict == VERDICT_UP ? verdict : VERDICT_KEEP;
}
