/* SPDX-License-Identifier: GPL-2.0 */
/* hb's own protocol. */
#ifndef _HB_NATIVE_H
#define _HB_NATIVE_H

#include "path/protocol.h"

extern const struct hb_protocol_ops hb_native;

/**
 * hb_native_write() - the signed packet that effects note
 * @fx: has a path; the flag of the tag and the length of its packet are set
 *
 * Context: under RCU, with BH disabled.
 * Return: the packet, or NULL without memory.
 */
struct sk_buff *hb_native_write(struct hb_effects *fx);

#endif /* _HB_NATIVE_H */
