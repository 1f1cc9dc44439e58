/* SPDX-License-Identifier: GPL-2.0 */
/* Which path does a packet belong to, if it echoes no present discriminator? */
#ifndef _HB_GUESS_H
#define _HB_GUESS_H

#include "peer/peer.h"

struct sk_buff;

/**
 * hb_rx_guess_path() - the path that is to hear a packet
 * @peer: who has sent it; its lock is held
 * @skb: the packet
 * @pdu: what it says
 * @authenticated: a key proves who has sent it
 *
 * Context: softirq, under RCU.
 * Return: the path, or NULL if none may hear the packet now.
 */
struct hb_path *hb_rx_guess_path(struct hb_peer *peer,
				 const struct sk_buff *skb,
				 const struct hb_pdu *pdu, bool authenticated);

/**
 * hb_rx_is_spare() - can a packet be the question of a spare path of the peer?
 * @peer: who has sent it; its lock is held
 * @skb: the packet, which no path may hear
 * @pdu: what it says
 * @authenticated: a key proves who has sent it
 *
 * Context: softirq, under RCU.
 * Return: true if so. It gets no answer, but nothing is wrong with it.
 */
bool hb_rx_is_spare(const struct hb_peer *peer, const struct sk_buff *skb,
		    const struct hb_pdu *pdu, bool authenticated);

/**
 * hb_rx_nearest_path() - the path that a packet says most about
 * @peer: who has sent it; its lock is held, and it has a path
 * @skb: the packet, which no path may hear
 *
 * Context: softirq, under RCU.
 * Return: the path.
 */
struct hb_path *hb_rx_nearest_path(struct hb_peer *peer,
				   const struct sk_buff *skb);

#endif /* _HB_GUESS_H */
