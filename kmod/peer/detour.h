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

/* The three functions of &struct hb_protocol_ops, for hb's own protocol */
bool hb_detour_warn(struct hb_path *path, struct hb_effects *fx, u64 now);
void hb_detour_watch(struct hb_path *path, u64 now);
bool hb_detour_is_unproven(const struct hb_path *path);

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
