/* SPDX-License-Identifier: GPL-2.0 */
/* Packets out: find the route, and hand the packet to the network layer. */
#ifndef _HB_TX_H
#define _HB_TX_H

#include <linux/netdevice.h>

#include "path/protocol.h"

struct sk_buff;

/**
 * enum hb_tx_result - what this machine did with a packet
 * @HB_TX_SENT: it has left, or waits in a queue
 * @HB_TX_FAILED: there is no route, or no memory
 * @HB_TX_REFUSED: a firewall has dropped it
 * @HB_TX_DROPPED: a device or its queue has dropped it
 * @HB_TX_GATED: NAT has given it a floating address that this node lacks
 */
enum hb_tx_result {
	HB_TX_SENT,
	HB_TX_FAILED,
	HB_TX_REFUSED,
	HB_TX_DROPPED,
	HB_TX_GATED,
};

/**
 * hb_tx_alloc() - a buffer for one packet
 * @len: length of the packet in bytes
 *
 * Context: BH disabled.
 * Return: an empty buffer with room for @len bytes, or NULL.
 */
struct sk_buff *hb_tx_alloc(size_t len);

/**
 * hb_tx_push() - put UDP and IP headers in front of a packet
 * @skb: the packet, from hb_tx_alloc()
 * @way: where it goes
 *
 * The checksums of UDP and IPv4 are left to whoever sends the packet.
 *
 * Context: under RCU.
 */
void hb_tx_push(struct sk_buff *skb, const struct hb_way *way);

/**
 * hb_tx_send() - send a packet on a path
 * @fx: names the path, and says what to do about the next hop
 * @skb: the packet, from hb_tx_alloc(); consumed
 *
 * Context: under RCU with BH disabled, without the peer's lock.
 * Return: what happened. What a queue drops later is not known here.
 */
enum hb_tx_result hb_tx_send(const struct hb_effects *fx, struct sk_buff *skb);

/**
 * hb_tx_find_way() - the way that a path would take between other addresses
 * @path: the path, which stays as it is
 * @to: where it would lead
 * @local: where it would begin
 * @way: filled; the caller releases @way->dst
 *
 * Context: as hb_route_find().
 * Return: as hb_route_find().
 */
int hb_tx_find_way(const struct hb_path *path, const struct hb_addr *to,
		   const struct hb_local *local, struct hb_way *way);

/**
 * hb_tx_send_to() - send a packet of a path to another address, just this once
 * @path: the path, which stays as it is
 * @to: where the packet goes
 * @local: where it comes from
 * @skb: the packet, from hb_tx_alloc(); consumed
 *
 * Context: as hb_tx_send().
 * Return: as hb_tx_send().
 */
enum hb_tx_result hb_tx_send_to(const struct hb_path *path,
				const struct hb_addr *to,
				const struct hb_local *local,
				struct sk_buff *skb);

/**
 * hb_tx_device() - which device do packets leave by?
 * @path: the path
 *
 * Context: under RCU with BH disabled; with or without the peer's lock.
 * Return: the device, to be used under RCU only, or NULL without a route.
 */
struct net_device *hb_tx_device(struct hb_path *path);

/**
 * hb_tx_is_unplugged() - does the device of a path lack a carrier?
 * @path: the path
 *
 * Context: BH disabled, under the peer's lock.
 * Return: true if so, or if the device is down or missing.
 */
bool hb_tx_is_unplugged(struct hb_path *path);

/**
 * hb_tx_link() - the device that a path names, or else the one that it uses
 * @path: the path
 *
 * Context: under RCU with BH disabled, under the peer's lock.
 * Return: its number, HB_DEVICE_MISSING, or 0 without a route.
 */
static inline int hb_tx_link(struct hb_path *path)
{
	const struct net_device *dev;

	if (path->route.to.ifindex)
		return path->route.to.ifindex;
	dev = hb_tx_device(path);
	return dev ? dev->ifindex : 0;
}

#endif /* _HB_TX_H */
