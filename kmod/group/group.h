/* SPDX-License-Identifier: GPL-2.0 */
/* The groups of a node: the rules of rules/quorum.c with a clock and a lock. */
#ifndef _HB_GROUP_H
#define _HB_GROUP_H

#include <linux/completion.h>
#include <linux/spinlock.h>

#include "cpu/timer.h"
#include "group/fence.h"
#include "group/watchdog.h"
#include "node/node.h"
#include "rules/quorum.h"
#include "wire/packet.h"
#include "wire/terms.h"

struct hb_peer;

/**
 * struct hb_group - a group; new settings make a new group
 * @list: in &hb_net.groups
 * @rcu: frees the group
 * @hn: the namespace
 * @id: hash of @name
 * @name: name
 * @target: cgroup or watchdog of the fence, or ""
 * @run: the unit that the holder runs, or ""
 * @armed: the fence keeps the module loaded; under the namespace's lock
 * @watchdog: the watchdog of an armed fence; likewise
 * @fencer: the fence, which needs no lock
 * @struck: the fence was carried out and reported
 * @lock: protects all that follows, except for the constant terms and members.
 *	Taken in softirq, under a peer's lock. Events are written under @lock.
 * @dead: removed; the group says nothing and arms no timer
 * @mute: heartbeats omit the view; also read without @lock
 * @woken: @timer is due
 * @overran: the overrun of this fence was reported
 * @released: a release has caused this fence, which is news only if it kills
 * @timer: takes the next step
 * @q: votes and lease
 * @member: the members, by name
 */
struct hb_group {
	struct list_head list;
	struct rcu_head rcu;
	struct hb_net *hn;
	u32 id;
	char name[HB_NAME_MAX + 1];
	char target[HB_FENCE_TARGET_MAX + 1];
	char run[HB_UNIT_MAX + 1];
	bool armed;
	struct hb_watchdog watchdog;
	struct hb_fencer fencer;
	struct completion struck;

	spinlock_t lock;	/* protects all that follows but the members */
	bool dead;
	bool mute;
	bool woken;
	bool overran;
	bool released;
	struct hb_timer timer;
	struct hb_quorum q;
	struct hb_member member[];
};

/**
 * hb_group_new() - allocate a group without settings
 * @hn: the namespace
 * @name: name of the group
 * @n: number of members, at most HB_MEMBERS_MAX
 *
 * Context: process.
 * Return: the group, or NULL. kvfree() frees a group that was never added.
 */
struct hb_group *hb_group_new(struct hb_net *hn, const char *name,
			      unsigned int n);

/**
 * hb_group_find() - look up a group
 * @groups: a list of groups
 * @name: name of the group
 *
 * Context: process, under the namespace's lock.
 * Return: the group or NULL.
 */
struct hb_group *hb_group_find(struct list_head *groups, const char *name);

/**
 * hb_group_member() - look up a member
 * @group: the group
 * @id: identity of a node on the wire
 *
 * Context: any.
 * Return: number of the member, or -1.
 */
int hb_group_member(const struct hb_group *group, u64 id);

/**
 * hb_group_start() - begin a new life, in which the group listens to nobody yet
 * @group: has its settings, and no valid lease
 *
 * Context: process, under the namespace's lock.
 */
void hb_group_start(struct hb_group *group);

/**
 * hb_group_del() - remove a group, and free it after a grace period
 * @group: in the list of its namespace, not armed
 * @type: its last event, HB_EVENT_TYPE_REMOVED or HB_EVENT_TYPE_REPLACED
 *
 * Context: process, under the namespace's lock.
 */
void hb_group_del(struct hb_group *group, enum hb_event_type type);

/**
 * hb_group_wake_locked() - let the timer take a step and send the events
 * @group: the group
 *
 * Context: under the group's lock.
 */
void hb_group_wake_locked(struct hb_group *group);

/**
 * hb_group_move_fence_locked() - tell the fence when a valid lease ends
 * @group: the group
 * @end_ns: the end, or 0 to give the lease up
 *
 * If the fence has begun, the lease has lapsed, whatever the members confirm.
 *
 * Context: under the group's lock.
 */
void hb_group_move_fence_locked(struct hb_group *group, u64 end_ns);

/**
 * hb_group_elect_locked() - give a group with a program the result of a step
 * @group: the group
 * @end_ns: its lease ends at this time, and the fence begins
 * @stops: the holder wants the lease back
 *
 * Context: under the group's lock.
 */
void hb_group_elect_locked(struct hb_group *group, u64 end_ns, bool stops);

/**
 * hb_groups_have() - is a peer a member of a group of this node?
 * @hn: the namespace
 * @id: identity of the peer on the wire
 *
 * Context: any.
 * Return: true if so.
 */
bool hb_groups_have(struct hb_net *hn, u64 id);

/**
 * hb_groups_await() - could a heartbeat of a silent peer still save a lease?
 * @hn: the namespace
 * @id: identity of the peer
 *
 * Context: under the peer's lock.
 * Return: true if the peer is a member that was heard within a lease time.
 */
bool hb_groups_await(struct hb_net *hn, u64 id);

/**
 * hb_groups_lease_ns() - the shortest lease time of the groups with a peer
 * @hn: the namespace
 * @id: identity of the peer on the wire
 *
 * Context: any.
 * Return: ns, or U64_MAX if no such group has leases.
 */
u64 hb_groups_lease_ns(struct hb_net *hn, u64 id);

/**
 * hb_groups_contact() - tell all groups what the detector knows about a peer
 * @peer: the peer
 * @silent: the detection time has passed, unless a path is still heard
 *
 * Context: under the peer's lock.
 */
void hb_groups_contact(struct hb_peer *peer, bool silent);

/**
 * hb_groups_hear() - give all groups a heartbeat that counts as life
 * @hn: the namespace
 * @pdu: the heartbeat
 *
 * Context: softirq, under RCU and the peer's lock.
 */
void hb_groups_hear(struct hb_net *hn, const struct hb_pdu *pdu);

/**
 * hb_groups_tell() - add the views of all groups with the receiver
 * @hn: the namespace
 * @pdu: a heartbeat
 * @buf: its bytes, not signed yet; room for HB_WIRE_MAX_LEN bytes
 *
 * Context: under RCU, with BH disabled.
 */
void hb_groups_tell(struct hb_net *hn, struct hb_pdu *pdu, u8 *buf);

#endif /* _HB_GROUP_H */
