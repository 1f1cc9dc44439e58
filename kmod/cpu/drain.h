/* SPDX-License-Identifier: GPL-2.0 */
/* Has everything that had arrived by a certain time been heard? */
#ifndef _HB_DRAIN_H
#define _HB_DRAIN_H

#include <linux/skbuff.h>
#include <linux/types.h>

/**
 * struct hb_drain_query - what may still be unread
 * @deadline: what had arrived by then, CLOCK_MONOTONIC in ns
 * @rx_cpu: CPU that heard the peer last
 * @patience_ns: how long to wait for a CPU that does not hear the peer; less
 *	than 100 ms means 100 ms, and more than 1 s means 1 s
 * @dev: device to the peer, or NULL; the devices below it count, too
 */
struct hb_drain_query {
	u64 deadline;
	int rx_cpu;
	u64 patience_ns;
	struct net_device *dev;
};

/**
 * struct hb_trail - how the last packet of a path went through this machine
 * @hash: its flow hash, by which the kernel steers packets to CPUs, or 0
 * @first_cpu: CPU that took it from the card
 */
struct hb_trail {
	u32 hash;
	u16 first_cpu;
};

/**
 * struct hb_drain - how far CPUs and threads have read; all 0 at first
 * @deadline: that of the query
 * @since: the CPUs have to read what had arrived by then
 * @ran_ns: how long the next thread had run when it was looked at first, or 0
 * @threads: number of threads that are done
 * @hops: how often the CPUs were asked again
 * @trail: where to look
 */
struct hb_drain {
	u64 deadline;
	u64 since;
	u64 ran_ns;
	unsigned int threads;
	unsigned int hops;
	struct hb_trail trail;
};

/**
 * hb_drain_note() - a packet of the path was accepted
 * @drain: of the path
 * @skb: the packet
 *
 * Context: serialised with hb_drain_done().
 */
static inline void hb_drain_note(struct hb_drain *drain,
				 const struct sk_buff *skb)
{
	drain->trail.hash = skb->hash;
	drain->trail.first_cpu = skb->alloc_cpu;
}

/**
 * hb_drain_done() - have all queues been read that a beat may wait in?
 * @drain: what was found out so far
 * @query: what is asked for
 * @cpu: set to a CPU that has to be waited for
 *
 * This asks the CPUs that have yet to read their queues. Call again a little
 * later. Threads, and the CPU that hears the peer, are waited for during one
 * second at most. A CPU that has not answered an earlier question for so long
 * is not waited for.
 *
 * Context: softirq, under RCU.
 * Return: true if nothing has to be waited for.
 */
bool hb_drain_done(struct hb_drain *drain, const struct hb_drain_query *query,
		   int *cpu);

/**
 * hb_drain_cpu_ran() - has a CPU run since a certain time?
 * @cpu: the CPU
 * @since: CLOCK_MONOTONIC in ns
 *
 * This asks the CPU. Call again a little later.
 *
 * Context: softirq.
 * Return: true if it has run, or has not answered for one second.
 */
bool hb_drain_cpu_ran(int cpu, u64 since);

/**
 * hb_drain_init() - prepare
 *
 * Context: process.
 */
void hb_drain_init(void);

/**
 * hb_drain_exit() - wait for CPUs that were asked
 *
 * Nobody asks any more. Context: process.
 */
void hb_drain_exit(void);

#endif /* _HB_DRAIN_H */
