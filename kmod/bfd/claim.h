/* SPDX-License-Identifier: GPL-2.0 */
/* Whose packet is it? Callers hold the peer's lock, in softirq. */
#ifndef _HB_BFD_CLAIM_H
#define _HB_BFD_CLAIM_H

#include "path/protocol.h"

/**
 * enum hb_bfd_claim - how well the addresses of a packet fit a path
 * @HB_BFD_CLAIM_NONE: it is not from the address of the peer
 * @HB_BFD_CLAIM_SENDER: it is, but not to the source of the path
 * @HB_BFD_CLAIM_ADOPTED: it is to a source that the peer has asked for
 * @HB_BFD_CLAIM_FULL: it is to the source that this node has chosen
 */
enum hb_bfd_claim {
	HB_BFD_CLAIM_NONE,
	HB_BFD_CLAIM_SENDER,
	HB_BFD_CLAIM_ADOPTED,
	HB_BFD_CLAIM_FULL,
};

/**
 * hb_bfd_claim_of() - compare the addresses of a packet with those of a path
 * @path: the path
 * @skb: the packet
 *
 * Return: how well they fit.
 */
enum hb_bfd_claim hb_bfd_claim_of(struct hb_path *path,
				  const struct sk_buff *skb);

/**
 * hb_bfd_is_foreign() - does a packet belong to another session?
 * @path: the path, which does not change
 * @skb: the packet; need not be authentic
 * @pdu: what it says
 * @claim: result of hb_bfd_claim_of()
 *
 * Return: true if the packet must be dropped.
 */
bool hb_bfd_is_foreign(const struct hb_path *path, const struct sk_buff *skb,
		       const struct hb_bfd_pdu *pdu, enum hb_bfd_claim claim);

/**
 * hb_bfd_claim_take() - note the addresses of the session, and choose a source
 * @path: the path, before its session hears the packet
 * @skb: an authentic packet that is not foreign
 * @pdu: what it says
 * @claim: result of hb_bfd_claim_of()
 * @now: CLOCK_MONOTONIC in ns
 *
 * Return: true if another source is to be tried at once.
 */
bool hb_bfd_claim_take(struct hb_path *path, const struct sk_buff *skb,
		       const struct hb_bfd_pdu *pdu, enum hb_bfd_claim claim,
		       u64 now);

/* Is this the packet of another session, which has better addresses? */
static inline bool hb_bfd_displaces(const struct hb_path *path,
				    const struct hb_bfd_pdu *pdu,
				    enum hb_bfd_claim claim)
{
	return pdu->mine != path->bfd.session.remote.mine &&
	       claim > path->bfd.claim;
}

#endif /* _HB_BFD_CLAIM_H */
