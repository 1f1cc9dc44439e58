/* SPDX-License-Identifier: GPL-2.0 */
/* A thread keeps floating addresses on their devices while the gate is open. */
#ifndef _HB_INSTALL_H
#define _HB_INSTALL_H

#include <linux/completion.h>
#include <linux/mutex.h>
#include <linux/wait.h>

#include "floating/link.h"

enum hb_install_flag {
	HB_INSTALL_LOOK,	/* the gate, an address or a path has changed */
	HB_INSTALL_SEARCH,	/* another device may suit or have an address */
	HB_INSTALL_ANNOUNCE,	/* neighbours may know another card */
	HB_INSTALL_JOINED,	/* the addresses are the group's */
	HB_INSTALL_ELSEWHERE,	/* another member held since the last round */
	HB_INSTALL_BARE,	/* no subnet has an own address of this node */
	HB_INSTALL_QUIET,	/* a later holder is to keep the clients */
};

/**
 * struct hb_installer - the thread of a group
 * @net: the namespace
 * @gate: the addresses
 * @dry_run: only look at the devices
 * @report: takes the result of each look at the devices, in process context
 * @survey: looks at the paths on the chosen devices, under @lock; returns when
 *	to look again, on CLOCK_MONOTONIC
 * @hail: asks a silent partner whether it holds too, and then returns true
 * @thread: the thread
 * @runs: it has begun, so it will delete the addresses at its end
 * @wait: there it waits for @flags
 * @flags: enum hb_install_flag; atomic
 * @lock: protects all that follows, and serialises the work on the addresses;
 *	taken under the namespace's lock, and before RTNL
 * @left: this node has left, so the thread touches no address, and is silent
 * @scope: the devices that this look considers
 * @holds: the addresses were installed at the last look
 * @hailed: the next round is paid for, and @hail has asked for it
 * @probed_ns: when the first probes have had their time, or 0 before them
 * @retry_ns: when to try again after the kernel has refused an address
 * @announce_ns: when to announce or probe next
 * @gap_ns: time from that announcement to the one after it
 * @paid_ns: the budget of the announcements
 */
struct hb_installer {
	struct net *net;
	struct hb_gate *gate;
	bool dry_run;
	void (*report)(struct hb_installer *in, enum hb_candidacy candidacy);
	u64 (*survey)(struct hb_installer *in);
	bool (*hail)(struct hb_installer *in);
	struct task_struct *thread;
	struct completion runs;
	wait_queue_head_t wait;
	unsigned long flags;

	struct mutex lock;	/* protects all that follows */
	bool left;
	enum hb_link_scope scope;
	bool holds;
	bool hailed;
	u64 probed_ns;
	u64 retry_ns;
	u64 announce_ns;
	u64 gap_ns;
	u64 paid_ns;
};

/**
 * hb_install_init() - make the thread, which does not run yet
 * @in: has the fields up to &hb_installer.hail
 * @name: name of the group
 *
 * Context: process.
 * Return: 0, or an error of kthread_create().
 */
int hb_install_init(struct hb_installer *in, const char *name);

/**
 * hb_install_start() - let the thread run
 * @in: the thread
 *
 * Context: process.
 */
void hb_install_start(struct hb_installer *in);

/**
 * hb_install_exit() - delete the addresses that are not handed over, and end
 * @in: a thread that never ran deletes nothing, nor one whose node has left
 *
 * Context: process; may wait for RTNL.
 */
void hb_install_exit(struct hb_installer *in);

/**
 * hb_install_remove_all() - delete the addresses that are not handed over
 * @in: the thread
 *
 * Context: process, with CAP_NET_ADMIN, under &hb_installer.lock.
 * Return: false if a device still has one of them.
 */
bool hb_install_remove_all(struct hb_installer *in);

/**
 * hb_install_wake() - let the thread look again
 * @in: the thread
 * @flag: why
 *
 * Context: any but hard interrupt.
 */
void hb_install_wake(struct hb_installer *in, enum hb_install_flag flag);

/**
 * hb_install_look() - do now what the thread would do
 * @in: the thread
 *
 * Context: process, with CAP_NET_ADMIN; may wait for RTNL.
 * Return: when to look again, on CLOCK_MONOTONIC.
 */
u64 hb_install_look(struct hb_installer *in);

#endif /* _HB_INSTALL_H */
