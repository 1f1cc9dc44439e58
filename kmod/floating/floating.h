/* SPDX-License-Identifier: GPL-2.0 */
/* The floating addresses of a group: the rules of rules/backing.c with a clock,
 * a lock, a gate and a thread.
 */
#ifndef _HB_FLOATING_H
#define _HB_FLOATING_H

#include "floating/inquiry.h"
#include "floating/install.h"
#include "floating/move.h"
#include "group/group.h"
#include "rules/backing.h"
#include "rules/pair.h"
#include "rules/program.h"

/* A member: its name, its rank in the settings here, and the key of its
 * ballots
 */
struct hb_floating_member {
	char name[HB_NAME_MAX + 1];
	u8 rank;
	u32 key;
};

/**
 * struct hb_floating - the addresses of a group; new settings make a new one
 * @list: entry in &hb_net.floating
 * @rcu: frees it
 * @hn: the namespace
 * @name: name of the group
 * @service: must be up on a candidate, or ""
 * @service_optional: without @service, this node is only demoted
 * @runs: the holder runs a program
 * @gate: the addresses; &hb_gate.until_ns is written under @lock
 * @installer: the thread, which has its own lock
 * @lock: protects all that follows but the settings of the members. Taken in
 *	softirq, under a peer's lock, and before the locks of its group,
 *	of services and of events.
 * @dead: removed or replaced; it says nothing, and arms no timer
 * @stopped: this node has left, or is about to
 * @device_candidacy: what the installer has last found on the devices
 * @move: the last move
 * @inquiry: the questions to the neighbours, while paths are down
 * @timer: takes the next step, and sends what a step has noted
 * @b: the rules
 * @pair: those for a silent partner, with AllowSplitBrain
 * @program: those for the program, with @runs
 * @member: the members, in the same order as in the group
 */
struct hb_floating {
	struct list_head list;
	struct rcu_head rcu;
	struct hb_net *hn;
	char name[HB_NAME_MAX + 1];
	char service[HB_NAME_MAX + 1];
	bool service_optional;
	bool runs;
	struct hb_gate gate;
	struct hb_installer installer;

	spinlock_t lock;	/* protects all that follows but settings */
	bool dead;
	bool stopped;
	enum hb_candidacy device_candidacy;
	struct hb_move move;
	struct hb_inquiry inquiry;
	struct hb_timer timer;
	struct hb_backing b;
	struct hb_pair pair;
	struct hb_program program;
	struct hb_floating_member member[];
};

/**
 * hb_floating_new() - allocate one without addresses and ranks
 * @group: has its settings
 * @dry_run: it only reports the holder
 *
 * Context: process.
 * Return: the result, or NULL.
 */
struct hb_floating *hb_floating_new(const struct hb_group *group, bool dry_run);

/**
 * hb_floating_prepare() - do all that can fail, but change no packet yet
 * @f: has its settings
 *
 * Context: process.
 * Return: 0, or an error of hb_gate_register() or hb_install_init().
 */
int hb_floating_prepare(struct hb_floating *f);

/**
 * hb_floating_free() - delete the addresses, then remove the gate, and free it
 * @f: the addresses; in no list, and dead or never started
 *
 * Context: process; may wait for RTNL.
 */
void hb_floating_free(struct hb_floating *f);

/**
 * hb_floating_start() - close the gate, and take part
 * @f: prepared, and in no list
 * @old: what it replaces, or NULL; is freed
 *
 * The lease and the promises of @old go on, and so do its addresses in @f.
 *
 * Context: process, under the namespace's lock.
 */
void hb_floating_start(struct hb_floating *f, struct hb_floating *old);

/**
 * hb_floating_del() - remove it from its namespace, and free it
 * @f: stopped
 *
 * Context: process, under the namespace's lock.
 */
void hb_floating_del(struct hb_floating *f);

/**
 * hb_floating_find() - look up the addresses of a group
 * @list: list of &struct hb_floating
 * @name: name of the group
 *
 * Context: process, under the namespace's lock.
 * Return: the result, or NULL.
 */
struct hb_floating *hb_floating_find(struct list_head *list, const char *name);

/**
 * hb_floating_step_locked() - decide, and move the gate
 * @f: the addresses
 *
 * Context: under their lock.
 */
void hb_floating_step_locked(struct hb_floating *f);

/**
 * hb_floating_stop() - release the addresses and stay no candidate, or end that
 * @f: the addresses
 * @stopped: which of the two
 *
 * The gate is closed on return, and the next packets carry the release. A
 * program is fenced first.
 *
 * Context: process, under the namespace's lock.
 */
void hb_floating_stop(struct hb_floating *f, bool stopped);

/**
 * hb_floating_stop_all() - hb_floating_stop() before this node says goodbye
 * @hn: the namespace
 *
 * Context: process, under the namespace's lock.
 */
void hb_floating_stop_all(struct hb_net *hn);

/**
 * hb_floating_restart_all() - begin a new life after a suspend
 * @hn: the namespace
 *
 * Context: process, under the namespace's lock.
 */
void hb_floating_restart_all(struct hb_net *hn);

/**
 * hb_floating_step_all() - a service or the pulse of this node has changed
 * @hn: the namespace
 *
 * Context: process or softirq; under no lock of ours but the namespace's.
 */
void hb_floating_step_all(struct hb_net *hn);

/**
 * hb_floating_device_changed() - a device has changed
 * @dev: the device
 * @event: NETDEV_...
 *
 * Context: any but hard interrupt.
 */
void hb_floating_device_changed(struct net_device *dev, unsigned long event);

/**
 * hb_floating_address_changed() - a device has got an address, or lost it
 * @dev: the device
 * @addr: any address; an IPv4 address is mapped to IPv6
 *
 * Context: any but hard interrupt.
 */
void hb_floating_address_changed(struct net_device *dev,
				 const struct in6_addr *addr);

/**
 * hb_floating_path_changed() - a path to a peer has changed, come or gone
 * @hn: the namespace
 * @id: identity of the peer
 *
 * Context: any but hard interrupt.
 */
void hb_floating_path_changed(struct hb_net *hn, u64 id);

/**
 * hb_floating_has() - does an address float?
 * @hn: the namespace
 * @addr: any address; an IPv4 address is mapped to IPv6
 *
 * Context: any.
 * Return: true if a gate looks after it.
 */
bool hb_floating_has(struct hb_net *hn, const struct in6_addr *addr);

/**
 * hb_floating_hear() - take the ballots of a packet
 * @hn: the namespace
 * @pdu: a heartbeat or a goodbye of a session
 *
 * Context: softirq, under RCU and the peer's lock.
 * Return: true if the next heartbeat on this path should leave at once.
 */
bool hb_floating_hear(struct hb_net *hn, const struct hb_pdu *pdu);

/**
 * hb_floating_hear_question() - take the releases in a question
 * @hn: the namespace
 * @pdu: an authentic question, which may be a replay
 *
 * Context: softirq, under RCU and the peer's lock.
 */
void hb_floating_hear_question(struct hb_net *hn, const struct hb_pdu *pdu);

/**
 * hb_floating_tell() - add the ballots of all groups with the receiver
 * @hn: the namespace
 * @pdu: a packet that leaves now
 * @buf: its bytes, not signed yet; room for HB_WIRE_MAX_LEN bytes
 *
 * Context: under RCU, with BH disabled.
 */
void hb_floating_tell(struct hb_net *hn, struct hb_pdu *pdu, u8 *buf);

#endif /* _HB_FLOATING_H */
