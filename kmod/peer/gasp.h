/* SPDX-License-Identifier: GPL-2.0 */
/* The last gasp: frames that stand ready to tell the peers of a panic. */
#ifndef _HB_GASP_H
#define _HB_GASP_H

#include <linux/types.h>

struct hb_net;
struct hb_path;
struct hb_peer;
struct net_device;

/**
 * hb_gasp_init() - be told of panics, keep frames ready from now on
 *
 * Context: process, after the namespaces are registered.
 * Return: 0 or a negative error.
 */
int hb_gasp_init(void);

/**
 * hb_gasp_exit() - make no frames any more; those that are left stay until
 * their peers go
 *
 * Context: process, before the namespaces are unregistered.
 */
void hb_gasp_exit(void);

/**
 * hb_gasp_stale() - something changed that the frames of a peer are made from
 * @peer: the peer
 *
 * A session, a key, a path: the frames are made again within some milliseconds.
 * New routes and neighbours are looked for every second: in a large network
 * they change all the time, and rarely what a frame is made from.
 *
 * Context: process or softirq; with or without the peer's lock.
 */
void hb_gasp_stale(struct hb_peer *peer);

/**
 * hb_gasp_all_stale() - as hb_gasp_stale(), for all peers of a node
 * @hn: the namespace
 *
 * Context: any.
 */
void hb_gasp_all_stale(struct hb_net *hn);

/**
 * hb_gasp_is_ready() - would a panic be told on a path now?
 * @path: the path
 *
 * The frames of a new session are ready some milliseconds after it began.
 *
 * Context: any.
 * Return: true if frames stand ready.
 */
bool hb_gasp_is_ready(const struct hb_path *path);

/**
 * hb_gasp_drop() - forget the frames of a path
 * @path: the path
 *
 * Context: process, under the namespace's lock.
 */
void hb_gasp_drop(struct hb_path *path);

/**
 * hb_gasp_drop_device() - forget the frames that leave by a device
 * @dev: the device, which is down
 *
 * Context: process.
 */
void hb_gasp_drop_device(const struct net_device *dev);

#endif /* _HB_GASP_H */
