/* SPDX-License-Identifier: GPL-2.0 */
/* A node that has left the cluster leaves the floating addresses alone. */
#ifndef _HB_LEAVE_H
#define _HB_LEAVE_H

#include "floating/floating.h"

/**
 * hb_floating_leave_all() - delete the addresses, and lift their gates soon
 * @hn: the namespace; only its stopped addresses are concerned
 *
 * Context: process, under the namespace's lock; may wait for RTNL.
 */
void hb_floating_leave_all(struct hb_net *hn);

/**
 * hb_floating_return() - restore the gate after a leave, and clear the devices
 * @f: the addresses, which are still stopped if this node has left
 *
 * Context: process, under the namespace's lock; may wait for RTNL.
 */
void hb_floating_return(struct hb_floating *f);

#endif /* _HB_LEAVE_H */
