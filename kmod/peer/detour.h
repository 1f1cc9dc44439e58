/* SPDX-License-Identifier: GPL-2.0 */
/* A session that names no device can outlive the one that it uses, if there is
 * another route. A goodbye would make a router drop its routes all the same,
 * and a node count as absent. So the session goes on, and counts as cut off
 * only if it then falls silent. Callers hold the peer's lock.
 */
#ifndef _HB_DETOUR_H
#define _HB_DETOUR_H

#include "path/detect.h"
#include "path/protocol.h"

/* The device is not down yet. */
#define HB_DETOUR_SOON	U64_MAX

/**
 * hb_detour_begin() - the device that a path uses goes down
 * @path: the path
 * @fx: a warning for the peer is noted here
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: BH disabled, under RCU.
 * Return: true if the session goes on.
 */
bool hb_detour_begin(struct hb_path *path, struct hb_effects *fx, u64 now);

/**
 * hb_detour_watch() - a device is down, so later packets take another way
 * @path: the path
 * @now: CLOCK_MONOTONIC in ns
 */
void hb_detour_watch(struct hb_path *path, u64 now);

/* Has a session not worked since it lost its device? That explains a silence.
 * BFD acknowledges nothing, so there it is enough that the peer was heard.
 */
static inline bool hb_detour_is_unproven(const struct hb_path *path)
{
	if (hb_path_is_bfd(path))
		return path->rx_ns < path->bfd.detour_ns &&
		       hb_bfd_session_is_up(&path->bfd.session);
	return path->detour_seq && path->remote.heard_seq <= path->detour_seq &&
	       hb_session_live(&path->session);
}

/* Does a silence stand for a goodbye, because the peer has warned of it? Its
 * device may still have carried heartbeats for a while.
 */
static inline bool hb_detour_was_told(const struct hb_path *path)
{
	return !hb_path_is_bfd(path) && path->warned_ns &&
	       path->rx_ns < path->warned_ns + hb_detect_ns(path) &&
	       hb_session_live(&path->session);
}

#endif /* _HB_DETOUR_H */
