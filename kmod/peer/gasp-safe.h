/* SPDX-License-Identifier: GPL-2.0 */
/* Which devices can send in a panic without the risk of a hang? */
#ifndef _HB_GASP_SAFE_H
#define _HB_GASP_SAFE_H

#include <linux/types.h>

struct net_device;

/**
 * hb_gasp_is_safe() - does a device send without waiting for another CPU?
 * @dev: a device that is up
 *
 * This can search the symbols of a module, so remember a positive answer.
 *
 * Context: under RCU.
 * Return: true if this is known.
 */
bool hb_gasp_is_safe(const struct net_device *dev);

#endif /* _HB_GASP_SAFE_H */
