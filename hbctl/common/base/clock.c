// SPDX-License-Identifier: GPL-2.0
/* The time, and deadlines */
#include <stdckdint.h>

#include "base/clock.h"

__u64 hb_clock_ns(clockid_t clock)
{
	struct timespec ts;

	clock_gettime(clock, &ts);
	return ts.tv_sec * NS_PER_SEC + ts.tv_nsec;
}

/* When a wait that begins now has to end; 0 is never. */
__u64 hb_deadline(__u64 duration_ns)
{
	__u64 deadline;

	if (!duration_ns)
		return 0;
	if (ckd_add(&deadline, hb_clock_ns(CLOCK_MONOTONIC), duration_ns))
		return ~0ULL;
	return deadline;
}

/* Milliseconds until @deadline for poll(2), -1 without one. */
int hb_time_left(__u64 deadline)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC), ms;

	if (!deadline)
		return -1;
	if (now >= deadline)
		return 0;
	ms = (deadline - now + 999999) / 1000000;
	return ms < 1000000 ? ms : 1000000;
}
