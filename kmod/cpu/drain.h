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
 * @brief_ns: how long to wait for what probably holds no packet of the peer: a
 *	card that never runs empty, or a silent CPU with packets of others. More
 *	than 10 ms means 10 ms.
 * @dev: device to the peer, or NULL; the devices below it count, too
 */
struct hb_drain_query {
	u64 deadline;
	int rx_cpu;
	u64 brief_ns;
	struct net_device *dev;
};

/**
 * struct hb_drain - how far CPUs and threads have read; all 0 at first
 * @since: the CPUs have to read what had arrived by then. A later deadline
 *	begins anew.
 * @ran_ns: low bits of how long the next thread had run when it was looked at
 *	first, or 0
 * @threads: number of threads that are done
 * @hops: how often the CPUs were asked again
 * @passed: after @since, a beat may have moved to a CPU that had answered
 * @holder: 1 + a CPU in whose backlog a packet of the path was found, or 0
 * @first_cpu: CPU that took the last packet of the path from the card
 * @hash: flow hash of this packet, by which the kernel steers it to CPUs, or 0
 */
struct hb_drain {
	u64 since;
	u32 ran_ns;
	u16 threads;
	u8 hops;
	bool passed;
	u16 holder;
	u16 first_cpu;
	u32 hash;
};

/**
 * hb_drain_note() - a packet in the session of the path was accepted
 * @drain: of the path
 * @skb: the packet
 *
 * Context: serialised with hb_drain_done().
 */
static inline void hb_drain_note(struct hb_drain *drain,
				 const struct sk_buff *skb)
{
	drain->hash = skb->hash;
	drain->first_cpu = compat_alloc_cpu(skb);
}

/**
 * hb_drain_done() - have all queues been read that a beat may wait in?
 * @drain: what was found out so far
 * @query: what is asked for
 * @cpu: set to a CPU that has to be waited for
 *
 * This asks the CPUs that can hold a packet of the peer. Call again a little
 * later. Threads, and each answer of a CPU, are waited for during one second at
 * most. A CPU that has not answered an earlier question for so long is not
 * waited for.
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
