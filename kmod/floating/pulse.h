/* SPDX-License-Identifier: GPL-2.0 */
/* Do the processes of this node run? One of them gives the kernel a pulse. */
#ifndef _HB_PULSE_H
#define _HB_PULSE_H

#include "node/node.h"

/**
 * hb_pulse_init() - notice when the socket of a pulse is closed
 *
 * Context: process, after the namespaces are registered.
 */
void hb_pulse_init(void);

/**
 * hb_pulse_exit() - end that
 *
 * Context: process.
 */
void hb_pulse_exit(void);

/**
 * hb_pulse_take() - the current thread gives a pulse, and owes the next one
 * @hn: the namespace
 * @portid: its netlink socket
 *
 * Context: process.
 */
void hb_pulse_take(struct hb_net *hn, u32 portid);

/**
 * hb_pulse_due_ns() - from when on do the processes count as hung?
 * @hn: the namespace
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: with BH disabled.
 * Return: the time, which may have passed; or U64_MAX if nobody owes a pulse.
 */
u64 hb_pulse_due_ns(struct hb_net *hn, u64 now);

#endif /* _HB_PULSE_H */
