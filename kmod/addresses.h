/* SPDX-License-Identifier: GPL-2.0 */
/* What the machine tells us about its addresses. */
#ifndef _HB_ADDRESSES_H
#define _HB_ADDRESSES_H

/**
 * hb_addresses_init() - listen for addresses that go
 *
 * Context: process, after the namespaces are registered.
 * Return: 0 or a negative error.
 */
int hb_addresses_init(void);

/**
 * hb_addresses_exit() - listen no more
 *
 * Context: process.
 */
void hb_addresses_exit(void);

#endif /* _HB_ADDRESSES_H */
