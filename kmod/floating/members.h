/* SPDX-License-Identifier: GPL-2.0 */
/* What the floating addresses of a group need of the peers of its members */
#ifndef _HB_FLOATING_MEMBERS_H
#define _HB_FLOATING_MEMBERS_H

#include "floating/floating.h"

extern const struct hb_floating_peers hb_member_peers;

#endif /* _HB_FLOATING_MEMBERS_H */
