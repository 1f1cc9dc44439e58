/* SPDX-License-Identifier: GPL-2.0 */
/* Is the client of a connection this node, or one of its containers? */
#ifndef _HB_LOCAL_H
#define _HB_LOCAL_H

#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tuple_common.h>

/**
 * hb_local_is_client() - does a packet come from, or go to, a local client?
 * @skb: the packet
 * @state: state of the hook LOCAL_IN or POST_ROUTING
 * @dir: IP_CT_DIR_ORIGINAL if the client has sent it
 * @client: the address of the client
 * @outside: a device behind which nothing is local, or 0
 *
 * Context: under RCU.
 * Return: true if the client is this node, or a container on it.
 */
bool hb_local_is_client(const struct sk_buff *skb,
			const struct nf_hook_state *state,
			enum ip_conntrack_dir dir,
			const union nf_inet_addr *client, int outside);

#endif /* _HB_LOCAL_H */
