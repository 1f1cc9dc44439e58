/* SPDX-License-Identifier: GPL-2.0 */
/* The timers of a peer and of its paths. All callbacks run in softirq. */
#ifndef _HB_TICK_H
#define _HB_TICK_H

#include "peer/peer.h"

/**
 * hb_tick_init_path() - prepare the timers of a path
 * @path: the path
 *
 * Context: process.
 */
void hb_tick_init_path(struct hb_path *path);

/**
 * hb_tick_stop_path() - stop the timers of a path for good
 * @path: nobody arms its timers any more
 *
 * Context: process; waits for their callbacks.
 */
void hb_tick_stop_path(struct hb_path *path);

/**
 * hb_tick_init_peer() - prepare the timer of a peer
 * @peer: the peer
 *
 * Context: process.
 */
void hb_tick_init_peer(struct hb_peer *peer);

#endif /* _HB_TICK_H */
