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
 * without a watchdog, -ETIME if the fence could be late, or -ENOMEM.
 */
int hb_lease_request(struct hb_group *group, u64 lease, int fd,
		     struct netlink_ext_ack *extack);

/**
 * hb_lease_release() - end a lease without a fence, and disarm the fence
 * @group: the group
 * @extack: says what is wrong
 *
 * The valid lease of a program gets its fence first. If that finds a process,
 * the lease stays expired, and the fence armed.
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

/**
 * hb_lease_recall() - ask all members to give their leases back
 * @group: the group, which is to change
 */
void hb_lease_recall(struct hb_group *group);

/**
 * hb_lease_carriers() - between whom and this node do heartbeats carry a lease?
 * @group: the group
 *
 * Return: all members if this node holds a valid lease, or else the holders.
 */
u64 hb_lease_carriers(struct hb_group *group);

/**
 * hb_lease_lacks() - would a new lease rest on members that cannot keep it?
 * @group: the group
 * @weak: these members, one bit each
 *
 * Return: true if some of them confirm now, and too few others do.
 */
bool hb_lease_lacks(struct hb_group *group, u64 weak);

/**
 * hb_lease_needs() - would a valid lease end if this node lost some members?
 * @group: the group
 * @lost: the members, one bit each
 *
 * Return: true if so, whoever holds the lease.
 */
bool hb_lease_needs(struct hb_group *group, u64 lost);

/**
 * hb_leases_need_node() - would a valid lease end if this node stopped?
 * @hn: the namespace
 *
 * Return: true if so, in any group.
 */
bool hb_leases_need_node(struct hb_net *hn);

#endif /* _HB_LEASE_H */
