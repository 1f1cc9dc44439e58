/* SPDX-License-Identifier: GPL-2.0 */
/* Begin and end the lease of this node, and arm its fence. All functions run
 * in process context, under the namespace's lock.
 */
#ifndef _HB_LEASE_H
#define _HB_LEASE_H

#include "group/group.h"

struct netlink_ext_ack;

/**
 * hb_lease_request() - begin a lease, or give a valid lease a new number
 * @group: the group
 * @lease: number from the consensus engine
 * @fd: the caller's open watchdog, if the fence needs one and is not armed
 * @extack: says what is wrong
 *
 * Return: 0, an error of hb_quorum_check(), -ENOENT without the cgroup, -EBADF
 * without a watchdog, or -ENOMEM.
 */
int hb_lease_request(struct hb_group *group, u64 lease, int fd,
		     struct netlink_ext_ack *extack);

/**
 * hb_lease_release() - end a lease without a fence, and disarm the fence
 * @group: the group
 * @extack: says what is wrong
 *
 * Return: 0, or -EBUSY while the fence is at work.
 */
int hb_lease_release(struct hb_group *group, struct netlink_ext_ack *extack);

/**
 * hb_lease_end() - let a valid lease expire now, and wait for the timer
 * @group: the group
 */
void hb_lease_end(struct hb_group *group);

/**
 * hb_lease_abandon() - the namespace ends: fence a valid lease, and disarm
 * @group: the group
 */
void hb_lease_abandon(struct hb_group *group);

/**
 * hb_lease_is_held() - is a lease valid, or its fence at work?
 * @group: the group
 * @anywhere: also look at the members that this node hears
 *
 * Return: true if so.
 */
bool hb_lease_is_held(struct hb_group *group, bool anywhere);

/**
 * hb_leases_are_held() - does this node hold a lease in any group?
 * @hn: the namespace
 * @armed: count only leases with an armed fence
 *
 * Return: true if a lease is valid, or its fence is at work.
 */
bool hb_leases_are_held(struct hb_net *hn, bool armed);

#endif /* _HB_LEASE_H */
