/* SPDX-License-Identifier: GPL-2.0 */
/* A roaming peer has no fixed address. Its path leads to wherever its last
 * heartbeat came from.
 */
#ifndef _HB_ROAM_H
#define _HB_ROAM_H

#include "peer/step.h"

struct sk_buff;

/**
 * hb_roam_hear() - as hb_hear(), for a path that roams
 * @path: the path
 * @fx: what is to be done without the lock is noted here
 * @pdu: an authentic packet of the peer
 * @skb: where it came from
 *
 * Context: softirq, under the peer's lock.
 * Return: 0, or the counter for a packet that was dropped.
 */
int hb_roam_hear(struct hb_path *path, struct hb_effects *fx,
		 const struct hb_pdu *pdu, const struct sk_buff *skb);

/**
 * hb_roam_answer() - send an answer back to where its question came from
 * @fx: has the answer and @fx->elsewhere, and afterwards no packet any more
 * @skb: the question
 *
 * Context: softirq, without the peer's lock.
 */
void hb_roam_answer(struct hb_effects *fx, const struct sk_buff *skb);

#endif /* _HB_ROAM_H */
