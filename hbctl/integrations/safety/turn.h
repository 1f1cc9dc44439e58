/* SPDX-License-Identifier: GPL-2.0 */
/* The observers of a node report its death one after the other. */
#ifndef HB_SAFETY_TURN_H
#define HB_SAFETY_TURN_H

#include <linux/types.h>
#include <sys/param.h>

/* Whether @other speaks before @self. The numbers are places in the ring. The
 * nearest observer hears most of the others.
 */
static inline bool rule_speaks_first(__u64 other, __u64 self, __u64 subject)
{
	other -= subject;
	self -= subject;
	return other && MIN(other, -other) < MIN(self, -self);
}

#endif
