/* SPDX-License-Identifier: GPL-2.0 */
/* What the floating addresses of a group need of the peers of its members */
#ifndef _HB_FLOATING_MEMBERS_H
#define _HB_FLOATING_MEMBERS_H

#include "node/node.h"

/* The paths to a member on one device */
enum hb_reach {
	HB_REACH_UNKNOWN,	/* none but spares, or the member is unheard */
	HB_REACH_DOWN,
	HB_REACH_LOST,		/* down, and one of them has worked */
	HB_REACH_UP,
};

/* Send the next heartbeats at once, within their budget. Softirq, no lock. */
void hb_member_hasten(struct hb_net *hn, u64 id);
/* Look at the paths on a device. Process, without the group's lock. */
enum hb_reach hb_member_reach(struct hb_net *hn, u64 id, int ifindex);
/* Has this node's firewall refused the last packet on each path? Likewise. */
bool hb_member_is_refused(struct hb_net *hn, u64 id);
/* Does a path to the member lead to this address? Likewise. */
bool hb_member_is_at(struct hb_net *hn, u64 id, const struct in6_addr *addr);

#endif /* _HB_FLOATING_MEMBERS_H */
