/* SPDX-License-Identifier: GPL-2.0 */
/* The UDP sockets of a namespace. */
#ifndef _HB_SOCK_H
#define _HB_SOCK_H

#include <linux/skbuff.h>

#include "node/node.h"

struct hb_protocol_ops;

/**
 * struct hb_socks - sockets that are open, but not used yet
 * @sk4: over IPv4
 * @sk6: over IPv6, or NULL if the kernel has no IPv6
 */
struct hb_socks {
	struct sock *sk4;
	struct sock *sk6;
};

/**
 * hb_sock_consume() - a protocol is done with a received packet
 * @hn: the namespace, or NULL if its socket is muted
 * @skb: the packet; freed here
 * @drop: the counter that says why the packet was dropped, or 0
 *
 * Context: softirq.
 * Return: 0, which tells UDP that the packet is gone.
 */
static __always_inline int hb_sock_consume(struct hb_net *hn,
					   struct sk_buff *skb, int drop)
{
	if (drop)
		hb_stats_add(hn->counters, drop);
	if (hn && !drop)
		napi_consume_skb(skb, 1);
	else
		kfree_skb(skb);
	return 0;
}

/**
 * hb_sock_open() - listen on a port over IPv4 and IPv6
 * @hn: the namespace, which receives packets from now on
 * @protocol: gets these packets
 * @port: UDP port
 * @socks: filled
 * @family: set to the family that has failed, after an error
 *
 * Follow up with hb_sock_use() or hb_sock_free().
 *
 * Context: process, under the namespace's lock.
 * Return: 0 or a negative error, when nothing is open.
 */
int hb_sock_open(struct hb_net *hn, const struct hb_protocol_ops *protocol,
		 u16 port, struct hb_socks *socks, int *family);

/**
 * hb_sock_open_device() - listen on a port for one device, too
 * @hn: the namespace, which listens for @protocol
 * @protocol: gets the packets
 * @ifindex: the device
 * @socks: filled; these sockets only receive
 *
 * Context: process, under the namespace's lock.
 * Return: 0 or a negative error, when nothing is open.
 */
int hb_sock_open_device(struct hb_net *hn,
			const struct hb_protocol_ops *protocol, int ifindex,
			struct hb_socks *socks);

/**
 * hb_sock_free() - close sockets that do not send
 * @socks: from hb_sock_open() or hb_sock_open_device()
 *
 * Context: process.
 */
void hb_sock_free(struct hb_socks *socks);

/**
 * hb_sock_use() - send and receive with these sockets, and with no others
 * @listener: no enabled peer uses it
 * @socks: from hb_sock_open(), or none; the namespace owns them from now on
 *
 * Context: process, under the namespace's lock.
 */
void hb_sock_use(struct hb_listener *listener, const struct hb_socks *socks);

/**
 * hb_sock_mute() - hear nothing any more
 * @hn: the namespace, whose peers have gone
 *
 * Context: process, a grace period before hb_sock_close().
 */
void hb_sock_mute(struct hb_net *hn);

/**
 * hb_sock_close() - close the sockets, if there are any
 * @hn: the namespace; nobody uses its sockets any more
 *
 * Context: process.
 */
void hb_sock_close(struct hb_net *hn);

#endif /* _HB_SOCK_H */
