/* SPDX-License-Identifier: GPL-2.0 */
/* Does a link have only two ends? */
#ifndef _HB_BFD_TUNNEL_H
#define _HB_BFD_TUNNEL_H

#include "node/node.h"

/**
 * hb_tunnel_is() - may a link have only two ends?
 * @net: the namespace
 * @ifindex: the device
 *
 * Context: any.
 * Return: true if the device calls itself point-to-point.
 */
bool hb_tunnel_is(struct net *net, int ifindex);

/**
 * hb_tunnel_ends_at() - is a peer the only other machine on its device?
 * @net: the namespace
 * @peer: its address and device
 *
 * Context: any.
 * Return: true if the device or its addresses prove this.
 */
bool hb_tunnel_ends_at(struct net *net, const struct hb_addr *peer);

#endif /* _HB_BFD_TUNNEL_H */
