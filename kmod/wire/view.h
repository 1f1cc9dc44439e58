/* SPDX-License-Identifier: GPL-2.0 */
/* The views of groups in a packet. Pure: no clock, no lock, no skb. */
#ifndef _HB_WIRE_VIEW_H
#define _HB_WIRE_VIEW_H

#include "rules/quorum.h"
#include "wire/proto.h"

/**
 * hb_view_len() - length of a view
 * @terms: settings of the group
 *
 * Context: any.
 * Return: number of bytes, at most 64.
 */
size_t hb_view_len(const struct hb_terms *terms);

/**
 * hb_view_write() - write a view
 * @group: hash of the name of the group
 * @view: the view
 * @buf: hb_view_len() bytes
 *
 * Context: any.
 */
void hb_view_write(u32 group, const struct hb_view *view, u8 *buf);

/**
 * hb_view_find() - read the view of a group
 * @group: hash of the name of the group
 * @buf: value of the extension
 * @len: its length in bytes
 * @view: filled
 *
 * Context: any.
 * Return: false if there is no such view, or the bytes before its end are bad.
 */
bool hb_view_find(u32 group, const u8 *buf, size_t len, struct hb_view *view);

#endif /* _HB_WIRE_VIEW_H */
