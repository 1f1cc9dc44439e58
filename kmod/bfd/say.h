/* SPDX-License-Identifier: GPL-2.0 */
/* What this node says to a BFD peer, and when. Callers hold the peer's lock,
 * and @now is CLOCK_MONOTONIC in ns.
 */
#ifndef _HB_BFD_SAY_H
#define _HB_BFD_SAY_H

#include "peer/peer.h"

/**
 * hb_bfd_say() - note a packet, if this node may send one
 * @path: the path
 * @fx: noted here
 * @final: the packet answers a Poll, and so moves no periodic packet
 * @now: the time
 */
void hb_bfd_say(struct hb_path *path, struct hb_effects *fx, bool final,
		u64 now);

/**
 * hb_bfd_plan() - a packet has left, or the interval may have changed
 * @path: its timer is armed for the next periodic packet, at once if that is
 *	overdue
 * @now: the time
 */
void hb_bfd_plan(struct hb_path *path, u64 now);

/**
 * hb_bfd_soon() - send the next packet at once, from the timer
 * @path: the path
 * @now: the time
 */
void hb_bfd_soon(struct hb_path *path, u64 now);

/**
 * hb_bfd_is_mute() - has this node sent nothing for the peer's detection time?
 * @path: the path
 * @now: the time
 *
 * Return: true if so.
 */
bool hb_bfd_is_mute(const struct hb_path *path, u64 now);

/**
 * hb_bfd_age() - forget a silent peer, unless the session is up
 * @path: the path. While it is up, only a verdict ends the session.
 * @now: the time
 *
 * Return: true if the session went from Init to Down.
 */
bool hb_bfd_age(struct hb_path *path, u64 now);

/* The operations of these names, see &struct hb_protocol_ops */
void hb_bfd_due(struct hb_path *path, struct hb_effects *fx, u64 now, u64 late);
struct sk_buff *hb_bfd_write(struct hb_effects *fx);

#endif /* _HB_BFD_SAY_H */
