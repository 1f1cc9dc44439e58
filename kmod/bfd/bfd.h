/* SPDX-License-Identifier: GPL-2.0 */
/* BFD as a protocol of paths: RFC 5880, 5881 and 5883. */
#ifndef _HB_BFD_H
#define _HB_BFD_H

#include "path/protocol.h"

/* The two differ in their port, and in whether a gateway may carry packets. */
extern const struct hb_protocol_ops hb_bfd;
extern const struct hb_protocol_ops hb_bfd_multihop;

/**
 * hb_bfd_open_port() - listen for a kind of BFD if a path needs it
 * @hn: the namespace
 * @protocol: hb_bfd or hb_bfd_multihop
 *
 * Context: process, under the namespace's lock.
 * Return: 0 or a negative error; -EADDRINUSE if a program has the port.
 */
int hb_bfd_open_port(struct hb_net *hn, const struct hb_protocol_ops *protocol);

/**
 * hb_bfd_close_ports() - give up the ports that no path needs
 * @hn: the namespace
 *
 * Context: process, under the namespace's lock; may wait for a grace period.
 */
void hb_bfd_close_ports(struct hb_net *hn);

#endif /* _HB_BFD_H */
