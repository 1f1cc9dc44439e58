/* SPDX-License-Identifier: GPL-2.0 */
/* BFD packets in. */
#ifndef _HB_BFD_HEAR_H
#define _HB_BFD_HEAR_H

struct sk_buff;
struct sock;

/* The operation receive of hb_bfd and hb_bfd_multihop; as hb_rx() */
int hb_bfd_receive(struct sock *sk, struct sk_buff *skb);

#endif /* _HB_BFD_HEAR_H */
