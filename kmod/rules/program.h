/* SPDX-License-Identifier: GPL-2.0 */
/* The program that the holder of a group runs, as its node sees it. Pure: no
 * clock, no lock. All times are ns on CLOCK_MONOTONIC_RAW.
 */
#ifndef _HB_PROGRAM_H
#define _HB_PROGRAM_H

#include "rules/backing.h"

/**
 * struct hb_program - what hb-units has reported, and how long a stop has taken
 * @reported_ns: time of the last report, or 0
 * @candidacy: what speaks against this node in that report
 * @failed: the unit has failed here, so all other candidates come first
 * @stop_us: how long the unit may take to stop
 * @recalled_ns: time since which it has had to stop, or 0
 */
struct hb_program {
	u64 reported_ns;
	enum hb_candidacy candidacy;
	bool failed;
	u64 stop_us;
	u64 recalled_ns;
};

/**
 * hb_program_candidacy() - could this node run the program?
 * @p: the program
 * @b: the election
 * @now: the time
 *
 * Return: enum hb_candidacy.
 */
enum hb_candidacy hb_program_candidacy(const struct hb_program *p,
				       const struct hb_backing *b, u64 now);

/**
 * hb_program_step() - when does the lease of the program end?
 * @p: the program
 * @b: the election, after hb_backing_step()
 * @recalled: a member wants to change the group
 * @alive: the members that another member hears
 * @now: the time
 *
 * Return: the time, which has passed if this node can have no such lease.
 */
u64 hb_program_step(struct hb_program *p, const struct hb_backing *b,
		    bool recalled, u64 alive, u64 now);

#endif /* _HB_PROGRAM_H */
