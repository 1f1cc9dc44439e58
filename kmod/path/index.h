/* SPDX-License-Identifier: GPL-2.0 */
/* Which paths does a device or an address concern? */
#ifndef _HB_INDEX_H
#define _HB_INDEX_H

#include "path/route.h"

struct hb_path;

typedef void hb_index_fn(struct hb_path *path, struct net_device *dev,
			 const void *what);

/**
 * hb_index_add() - let the notifiers find a path
 * @path: the path
 *
 * Context: BH disabled.
 */
void hb_index_add(struct hb_path *path);

/**
 * hb_index_del() - from the next grace period on, no notifier has the path
 * @path: the path, which need not have been added
 *
 * Context: process.
 */
void hb_index_del(struct hb_path *path);

/**
 * hb_index_update() - the name, the device or the source may have changed
 * @route: the route of a path
 *
 * Context: BH disabled, under the lock of @route.
 */
void hb_index_update(struct hb_route *route);

/**
 * hb_index_pin() - keep a path with a device, wherever its route leads
 * @path: the path
 * @dev: the device, or NULL to end this
 *
 * Context: BH disabled.
 * Return: false if the path stays with the device that it is pinned to.
 */
bool hb_index_pin(struct hb_path *path, const struct net_device *dev);

/**
 * hb_index_by_device() - visit the paths that use a device
 * @used: the device of their last route, or the one that their name has led to
 *	since then
 * @fn: called for each path, with BH disabled and under RCU
 * @dev: handed to @fn; the paths are those of its namespace
 * @what: handed to @fn
 *
 * Context: process; may sleep.
 */
void hb_index_by_device(const struct net_device *used, hb_index_fn *fn,
			struct net_device *dev, const void *what);

/**
 * hb_index_by_name() - visit the paths that ask for the name of a device
 * @fn: the callback, as above; a few other paths may be among them
 * @dev: the device
 * @what: handed to @fn
 *
 * Context: process; may sleep.
 */
void hb_index_by_name(hb_index_fn *fn, struct net_device *dev,
		      const void *what);

/**
 * hb_index_some_unnamed() - visit a bounded number of paths that name no device
 * @fn: the callback, as above
 * @dev: handed to @fn; the paths are those of its namespace
 *
 * Context: process; may sleep.
 */
void hb_index_some_unnamed(hb_index_fn *fn, struct net_device *dev);

/**
 * hb_index_by_source() - visit the paths that last sent from an address
 * @addr: the address
 * @fn: the callback, as above; a few other paths may be among them
 * @dev: the device that has the address
 * @what: handed to @fn
 *
 * Context: process; does not sleep, because the notifier of IPv6 must not.
 */
void hb_index_by_source(const struct hb_addr *addr, hb_index_fn *fn,
			struct net_device *dev, const void *what);

#endif /* _HB_INDEX_H */
