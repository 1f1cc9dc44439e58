/* SPDX-License-Identifier: GPL-2.0 */
/* A member whose paths on the device of an address are down asks its neighbours
 * there, to find out whether it is the one that is cut off.
 */
#ifndef _HB_INQUIRY_H
#define _HB_INQUIRY_H

#include "floating/gate.h"

/* The gateway, and the most recent clients */
#define HB_INQUIRY_KNOWN	4

struct hb_floating;

/* Addresses, with IPv4 mapped to IPv6. There is room for two besides the known
 * neighbours: the last one to answer, and the one that another member asks.
 */
struct hb_inquiry_list {
	unsigned int n;
	struct in6_addr v[HB_INQUIRY_KNOWN + 2];
};

/**
 * struct hb_inquiry - the questions on one device; under &hb_floating.lock
 * @ifindex: the device, or 0 while all paths work
 * @rounds: rounds of questions since the last answer
 * @ask_ns: time of the next round, on CLOCK_MONOTONIC
 * @search_ns: when it may search for neighbours again; the same clock
 * @answerer: the last neighbour that has answered, or all zeros
 * @known: the neighbours that the last successful search has found
 */
struct hb_inquiry {
	int ifindex;
	unsigned int rounds;
	u64 ask_ns;
	u64 search_ns;
	struct in6_addr answerer;
	struct hb_inquiry_list known;
};

/**
 * hb_inquiry_aim() - begin to ask on a device, go on, or stop
 * @f: the addresses; a step must follow
 * @ifindex: the first device on which all paths are down, or 0
 *
 * Context: their thread, under their lock.
 */
void hb_inquiry_aim(struct hb_floating *f, int ifindex);

/**
 * hb_inquiry_round() - judge the answers and ask again, if it is time
 * @f: the addresses
 *
 * Context: their thread, without their lock.
 * Return: the time of the next round on CLOCK_MONOTONIC, or KTIME_MAX.
 */
u64 hb_inquiry_round(struct hb_floating *f);

/**
 * hb_inquiry_hear() - see &hb_gate.answered
 * @gate: the gate of a group
 * @who: the neighbour
 *
 * Context: under RCU.
 */
void hb_inquiry_hear(struct hb_gate *gate, const struct in6_addr *who);

#endif /* _HB_INQUIRY_H */
