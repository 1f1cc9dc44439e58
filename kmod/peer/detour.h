/* SPDX-License-Identifier: GPL-2.0 */
/* A multihop session of BFD can outlive the device that it uses, if there is
 * another route. A goodbye would make the router drop its routes all the same.
 * So the session goes on, and counts as cut off only if the peer is not heard
 * again. Callers hold the peer's lock.
 */
#ifndef _HB_DETOUR_H
#define _HB_DETOUR_H

#include <net/l3mdev.h>

#include "path/protocol.h"

/* The device goes down. Returns whether the session may go on. */
static inline bool hb_detour_begin(struct hb_path *path)
{
	int named = path->route.to.ifindex;

	if (!hb_path_is_bfd(path) || path->route.on_link ||
	    !hb_bfd_session_is_up(&path->bfd.session) ||
	    (named && !netif_index_is_l3_master(path->hn->net, named)))
		return false;
	path->bfd.detour_ns = U64_MAX;
	return true;
}

/* A device is down, so later packets have come another way. */
static inline void hb_detour_watch(struct hb_path *path, u64 now)
{
	if (hb_path_is_bfd(path) && path->bfd.detour_ns == U64_MAX)
		path->bfd.detour_ns = now;
}

/* The path is silent. Returns whether that is because its device is gone. */
static inline bool hb_detour_has_failed(const struct hb_path *path)
{
	return hb_path_is_bfd(path) && path->rx_ns < path->bfd.detour_ns &&
	       hb_bfd_session_is_up(&path->bfd.session);
}

#endif /* _HB_DETOUR_H */
