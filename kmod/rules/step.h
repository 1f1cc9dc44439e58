/* SPDX-License-Identifier: GPL-2.0 */
/* The step from one list of members to the next. The module judges it while a
 * group runs, and hbctl and hb-witness judge it at a start. So this file needs
 * nothing of the kernel.
 */
#ifndef _HB_RULES_STEP_H
#define _HB_RULES_STEP_H

#include <linux/types.h>

/**
 * hb_step_is_safe() - do all quorums of two lists have a member in common?
 * @from: number of members in the old list
 * @to: number of members in the new list
 * @kept: number of members in both lists
 *
 * Context: any.
 * Return: false if the lists differ by more than one member.
 */
static inline bool hb_step_is_safe(unsigned int from, unsigned int to,
				   unsigned int kept)
{
	return (from - kept) + (to - kept) <= 1;
}

#endif /* _HB_RULES_STEP_H */
