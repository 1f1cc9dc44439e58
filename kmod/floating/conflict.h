/* SPDX-License-Identifier: GPL-2.0 */
/* Does another machine answer for an address that this node holds? */
#ifndef _HB_CONFLICT_H
#define _HB_CONFLICT_H

#include "floating/floating.h"

/**
 * hb_conflict_step() - judge what the gate has overheard, and report a conflict
 * @f: the addresses
 * @now: CLOCK_MONOTONIC_RAW in ns
 *
 * Context: under their lock.
 */
void hb_conflict_step(struct hb_floating *f, u64 now);

/**
 * hb_conflict_inherit() - keep what is known of an address under new settings
 * @new: the address in the new settings
 * @old: the same address in the old ones
 *
 * Context: under the lock of the old settings.
 */
void hb_conflict_inherit(struct hb_gate_address *new,
			 const struct hb_gate_address *old);

#endif /* _HB_CONFLICT_H */
