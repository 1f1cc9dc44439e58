/* SPDX-License-Identifier: GPL-2.0 */
/* The BFD sessions of a namespace, by discriminator and by address. */
#ifndef _HB_BFD_TABLE_H
#define _HB_BFD_TABLE_H

#include "peer/peer.h"

struct sk_buff;

/**
 * hb_bfd_table_add() - give a new path its discriminator and its source port
 * @path: packets find it from now on, but wait for &hb_bfd_path.begun
 *
 * Context: process, under the namespace's lock.
 * Return: 0 or a negative error, without memory.
 */
int hb_bfd_table_add(struct hb_path *path);

/**
 * hb_bfd_table_follow() - the device or the local address may be another one
 * @path: a path in the tables. After a lack of memory, the next call tries
 *	again; until then, only a packet with our discriminator may find it.
 *
 * Context: under the peer's lock.
 */
void hb_bfd_table_follow(struct hb_path *path);

/**
 * hb_bfd_table_del() - undo hb_bfd_table_add()
 * @path: softirq may use it until a grace period has passed
 *
 * Context: process, under the namespace's lock.
 */
void hb_bfd_table_del(struct hb_path *path);

/**
 * hb_bfd_tables_free() - free the tables of a namespace, if it has any
 * @hn: the namespace, a grace period after its last peer has gone
 *
 * Context: process.
 */
void hb_bfd_tables_free(struct hb_net *hn);

/**
 * hb_bfd_table_uses() - does any path use a listener?
 * @hn: the namespace
 * @listener: the listener
 *
 * Context: under the namespace's lock.
 * Return: true if so.
 */
bool hb_bfd_table_uses(const struct hb_net *hn, enum hb_listener_id listener);

/**
 * hb_bfd_find() - look up a session by our discriminator
 * @hn: a namespace that listens for BFD
 * @mine: the discriminator
 *
 * Context: under RCU.
 * Return: the path or NULL.
 */
struct hb_path *hb_bfd_find(struct hb_net *hn, u32 mine);

/**
 * hb_bfd_find_sender() - look up a session by the addresses of a packet
 * @hn: a namespace that listens for BFD
 * @skb: the packet; only its device and its IP header are read
 * @listener: the listener of the port that it came to
 *
 * Context: any, under RCU; takes no lock.
 * Return: the path that fits best, or NULL.
 */
struct hb_path *hb_bfd_find_sender(struct hb_net *hn, const struct sk_buff *skb,
				   enum hb_listener_id listener);

/**
 * hb_bfd_find_link() - look up the session of a point-to-point device
 * @hn: a namespace that listens for BFD
 * @skb: a packet for a single hop, whose sender is no peer
 *
 * Context: softirq, under RCU.
 * Return: the path that names the device, or NULL.
 */
struct hb_path *hb_bfd_find_link(struct hb_net *hn, const struct sk_buff *skb);

/**
 * hb_bfd_any_beside() - is anything true of another path to the same address?
 * @path: a path in the tables
 * @fn: asked for each other path to this address and port
 * @arg: handed to @fn
 *
 * Context: under the namespace's lock; @fn runs under RCU.
 * Return: true if @fn has returned true.
 */
bool hb_bfd_any_beside(const struct hb_path *path,
		       bool (*fn)(struct hb_path *other, const void *arg),
		       const void *arg);

#endif /* _HB_BFD_TABLE_H */
