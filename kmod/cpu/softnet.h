/* SPDX-License-Identifier: GPL-2.0 */
/* What waits in the receive queues of a CPU? Any CPU may look.
 *
 * A CPU polls cards, and it has a backlog. The backlog holds the packets of
 * software devices, and those that other CPUs have steered to this CPU (RPS).
 */
#ifndef _HB_SOFTNET_H
#define _HB_SOFTNET_H

#include <linux/types.h>

struct net_device;

/**
 * hb_softnet_polls() - does a CPU have a card to poll?
 * @cpu: the CPU; a card that it polls at this very moment is not seen
 *
 * Return: true if so. Nobody knows how many packets the card has.
 */
bool hb_softnet_polls(int cpu);

/**
 * hb_softnet_has_backlog() - do packets wait in the backlog of a CPU?
 * @cpu: the CPU
 *
 * Return: true if so.
 */
bool hb_softnet_has_backlog(int cpu);

/**
 * hb_softnet_is_reading() - has a CPU taken packets out of its backlog?
 * @cpu: the CPU
 *
 * Context: any.
 * Return: true if it is not done with them. No search finds such packets.
 */
bool hb_softnet_is_reading(int cpu);

/**
 * hb_softnet_mark() - mark the present end of the backlog of a CPU
 * @cpu: the CPU
 *
 * Return: a mark for hb_softnet_has_read().
 */
unsigned int hb_softnet_mark(int cpu);

/**
 * hb_softnet_has_read() - has a CPU read its backlog up to a mark?
 * @cpu: the CPU
 * @mark: result of hb_softnet_mark()
 *
 * Return: true if so, however many packets came later.
 */
bool hb_softnet_has_read(int cpu, unsigned int mark);

/**
 * hb_softnet_search() - was a packet of a flow steered to a CPU, and waits?
 * @cpu: the CPU
 * @hash: hash of the flow, or 0 if its packets had none
 * @dev: without a hash, every packet from this device counts; may be NULL
 *
 * This visits the whole backlog, except what the CPU has begun to read.
 *
 * Context: softirq.
 * Return: 1 if so, 0 if not, or a negative error if the backlog is locked or
 * too long to search.
 */
int hb_softnet_search(int cpu, u32 hash, const struct net_device *dev);

#endif /* _HB_SOFTNET_H */
