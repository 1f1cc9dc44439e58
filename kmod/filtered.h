/* SPDX-License-Identifier: GPL-2.0 */
/* Notice the packets of peers that the firewall of this node drops. */
#ifndef _HB_FILTERED_H
#define _HB_FILTERED_H

/**
 * hb_filtered_init() - begin to notice them, if the kernel has tracepoints
 *
 * Context: process, after the namespaces are registered.
 */
void hb_filtered_init(void);

/**
 * hb_filtered_exit() - stop it
 *
 * Context: process, before the namespaces are unregistered; waits for a grace
 * period.
 */
void hb_filtered_exit(void);

#endif /* _HB_FILTERED_H */
