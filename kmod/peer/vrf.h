/* SPDX-License-Identifier: GPL-2.0 */
/* Sockets for the devices of paths that are in a VRF. */
#ifndef _HB_VRF_H
#define _HB_VRF_H

#include "node/node.h"
#include "path/protocol.h"

/**
 * hb_vrf_init() - begin without such sockets
 * @hn: the namespace
 *
 * Context: process.
 */
void hb_vrf_init(struct hb_net *hn);

/**
 * hb_vrf_exit() - close all such sockets for good
 * @hn: the namespace, a grace period after its last peer has gone
 *
 * Context: process, without the namespace's lock; may wait for a grace period.
 */
void hb_vrf_exit(struct hb_net *hn);

/**
 * hb_vrf_follow() - find the device of a path, and listen in its VRF soon
 * @path: the path; nothing is done unless it names a device
 *
 * Context: BH disabled, under the peer's lock.
 */
void hb_vrf_follow(struct hb_path *path);

/**
 * hb_vrf_tidy() - close the sockets soon that no path needs any more
 * @hn: the namespace, in which a path or the port has changed
 *
 * Context: under the namespace's lock.
 */
void hb_vrf_tidy(struct hb_net *hn);

/**
 * hb_vrf_close() - close the sockets of a listener now, to free its port
 * @hn: the namespace
 * @listener: the listener; no path uses it
 *
 * Context: process, under the namespace's lock; may wait for a grace period.
 */
void hb_vrf_close(struct hb_net *hn, enum hb_listener_id listener);

/**
 * hb_vrf_is_deaf() - does a VRF keep the packets of a path from hb?
 * @path: the path
 *
 * Context: under RCU and the peer's lock.
 * Return: true if its device needs sockets of its own, and has none.
 */
bool hb_vrf_is_deaf(const struct hb_path *path);

#endif /* _HB_VRF_H */
