/* SPDX-License-Identifier: GPL-2.0 */
/* A thread that multicasts to crowds. Any user can subscribe thousands of
 * sockets, and a multicast visits them all without a break.
 */
#ifndef _HB_CROWD_H
#define _HB_CROWD_H

#include <linux/kthread.h>

#include "node/node.h"

/* A multicast that takes longer has met a crowd, perhaps in another namespace:
 * the kernel has one list for the listeners of all.
 */
#define HB_CROWD_NS	(200 * NSEC_PER_USEC)

/**
 * hb_crowd_init() - start the thread
 *
 * Context: process.
 * Return: 0 or a negative error.
 */
int hb_crowd_init(void);

/**
 * hb_crowd_exit() - end the thread
 *
 * Context: process, after the last namespace has ended.
 */
void hb_crowd_exit(void);

/**
 * hb_crowd_is_possible() - may a namespace have many listeners?
 * @hn: the namespace
 *
 * Context: any.
 * Return: true if it or the machine has many netlink sockets, of whatever kind.
 */
bool hb_crowd_is_possible(const struct hb_net *hn);

/**
 * hb_crowd_queue() - let the thread do a work
 * @work: the work
 *
 * Context: any.
 */
void hb_crowd_queue(struct kthread_work *work);

/**
 * hb_crowd_rest() - keep the thread within its share of the CPU
 * @start_ns: when the work began that ends with this call
 *
 * Context: a work of hb_crowd_queue(), under no lock; may sleep.
 */
void hb_crowd_rest(u64 start_ns);

#endif /* _HB_CROWD_H */
