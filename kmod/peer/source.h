/* SPDX-License-Identifier: GPL-2.0 */
/* A path without a session finds out whether another source would work. */
#ifndef _HB_SOURCE_H
#define _HB_SOURCE_H

#include "path/protocol.h"

struct sk_buff;

/* A trial has a discriminator of its own, so its answer begins no session. */
static inline u64 hb_source_trial_id(const struct hb_path *path)
{
	return ~path->session.mine;
}

/**
 * hb_source_due() - decide whether a trial goes before a question
 * @path: a native path without a session
 * @fx: has the question, if there is one; gets @fx->trial
 * @now: the time
 *
 * Context: BH disabled, under the peer's lock.
 */
void hb_source_due(struct hb_path *path, struct hb_effects *fx, u64 now);

/**
 * hb_source_try() - send a copy of a question from the other source
 * @fx: has the question and @fx->trial
 *
 * Context: under RCU with BH disabled, without the peer's lock.
 */
void hb_source_try(struct hb_effects *fx);

/**
 * hb_source_hear() - change the source if only the other one works
 * @path: a native path without a session
 * @pdu: an authentic packet of the peer
 * @skb: where it came from
 *
 * Context: softirq, under the peer's lock.
 */
void hb_source_hear(struct hb_path *path, const struct hb_pdu *pdu,
		    const struct sk_buff *skb);

#endif /* _HB_SOURCE_H */
