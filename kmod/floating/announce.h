/* SPDX-License-Identifier: GPL-2.0 */
/* Tell the neighbours where a floating address is, or ask for an address. */
#ifndef _HB_ANNOUNCE_H
#define _HB_ANNOUNCE_H

#include "floating/gate.h"

/* The later a kind, the more the clients need it. */
enum hb_announce_kind {
	HB_ANNOUNCE_REPEAT,
	HB_ANNOUNCE_FIRST,	/* the neighbours may know another card */
	HB_ANNOUNCE_TAKEOVER,	/* they do, because another member has held */
};

/**
 * hb_announce_pay() - take one round of announcements from the budget
 * @paid_ns: the budget; earlier rounds are paid for up to this time
 * @kind: what the round is for
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: any; the caller serialises the calls for one budget.
 * Return: @now if the round is paid for, or else when to ask again.
 */
u64 hb_announce_pay(u64 *paid_ns, enum hb_announce_kind kind, u64 now);

/**
 * hb_announce() - send a gratuitous ARP or an unsolicited advertisement
 * @net: the namespace
 * @gate: nothing is announced while it is closed
 * @address: one of its addresses
 * @probe: ask for the address instead, as in RFC 5227 and RFC 4862
 *
 * Context: process.
 */
void hb_announce(struct net *net, const struct hb_gate *gate,
		 const struct hb_gate_address *address, bool probe);

/**
 * hb_announce_ask() - ask a neighbour for its card, from an own address
 * @dev: an Ethernet device
 * @whom: the neighbour; an IPv4 address is mapped to IPv6
 *
 * Context: under RCU, with BH disabled.
 */
void hb_announce_ask(struct net_device *dev, const struct in6_addr *whom);

#endif /* _HB_ANNOUNCE_H */
