/* SPDX-License-Identifier: GPL-2.0 */
/* The life of a peer and its paths: added, started, changed, stopped. */
#ifndef _HB_ENGINE_H
#define _HB_ENGINE_H

#include "peer/peer.h"

/**
 * hb_engine_start() - a peer was added: begin to send, if it is enabled
 * @peer: the peer, in the table, with its paths
 * @cfg: what the operator decided
 *
 * Context: process, under the namespace's lock.
 */
void hb_engine_start(struct hb_peer *peer, const struct hb_peer_cfg *cfg);

/**
 * hb_engine_configure() - the operator has changed a peer, or the node sleeps
 * @peer: the peer
 * @cfg: what the operator decided
 * @reason: enum hb_reason of a peer that this enables or disables
 *
 * No change of timing ends a session. A shorter interval is used at once. A
 * longer interval is announced first, and used when the peer judges by it.
 * While the machine sleeps, all peers are admin-down. When that begins or ends,
 * this is called with what is configured already.
 *
 * Context: process, under the namespace's lock.
 */
void hb_engine_configure(struct hb_peer *peer, const struct hb_peer_cfg *cfg,
			 u8 reason);

/**
 * hb_engine_follow_service() - a service of this node has changed
 * @peer: if it stands for a service, it is admin-down unless this one is up
 *
 * Context: process or softirq, under RCU; under no lock of ours but the
 * namespace's.
 */
void hb_engine_follow_service(struct hb_peer *peer);

/**
 * hb_engine_add_path() - use another path from now on
 * @peer: the peer
 * @path: allocated by hb_path_new(); the peer owns it from now on
 *
 * Context: process, under the namespace's lock.
 */
void hb_engine_add_path(struct hb_peer *peer, struct hb_path *path);

/**
 * hb_engine_move_path() - a path leads to another address from now on
 * @path: the path, which keeps its session
 * @to: the address, or all zeros to let the path roam
 * @local: where the path begins
 *
 * Context: process, under the namespace's lock.
 */
void hb_engine_move_path(struct hb_path *path, const struct hb_addr *to,
			 const struct hb_local *local);

/**
 * hb_engine_report_address() - tell the subscribers what a request does to a
 *	path
 * @path: the path
 * @reason: see hb_report_address()
 *
 * Context: process, under the namespace's lock.
 */
void hb_engine_report_address(struct hb_path *path, u8 reason);

/**
 * hb_engine_follow() - a device came, went, or has another name or master
 * @path: the path; nothing is done unless it names a device
 *
 * Context: BH disabled, under RCU.
 */
void hb_engine_follow(struct hb_path *path);

/**
 * hb_engine_del_path() - say goodbye on a path, and free the path
 * @path: not the only path of its peer
 *
 * Context: process, under the namespace's lock; waits for timer callbacks.
 */
void hb_engine_del_path(struct hb_path *path);

/**
 * hb_engine_hush() - the device that a path uses goes down
 * @path: the path; the peer hears goodbye on it, and then nothing
 * @ifindex: the device
 *
 * Nothing is heard either, so that no session begins that has no future. Until
 * the device is down, the silence of the path counts for nothing. For a
 * session that may find another route, see peer/detour.h instead.
 *
 * Context: BH disabled, under RCU.
 */
void hb_engine_hush(struct hb_path *path, int ifindex);

/**
 * hb_engine_lose_address() - the address at which the peer finds us goes
 * @path: the path; the peer hears goodbye on it, as for its device
 *
 * Context: BH disabled, under RCU.
 */
void hb_engine_lose_address(struct hb_path *path);

/**
 * hb_engine_unhush() - that device is down: speak again, by another route
 * @path: the path
 * @ifindex: the device; if another device hushed the path, nothing is done
 *
 * Context: BH disabled, under RCU.
 */
void hb_engine_unhush(struct hb_path *path, int ifindex);

/**
 * hb_engine_set_carrier() - the carrier of the device that a path uses changed
 * @path: the path
 * @carrier: without a carrier, the path has failed until the peer is heard on
 *	it again
 *
 * Whether the peer is alive is decided as before, so a short loss is harmless.
 *
 * Context: BH disabled, under RCU.
 */
void hb_engine_set_carrier(struct hb_path *path, bool carrier);

/**
 * hb_engine_del() - say goodbye to a peer, and free it
 * @peer: the peer
 * @reason: enum hb_reason of the goodbye
 *
 * Softirq may still find the peer until a grace period has passed, but sees
 * that it is dead.
 *
 * Context: process, under the namespace's lock; waits for timer callbacks.
 */
void hb_engine_del(struct hb_peer *peer, u8 reason);

/**
 * hb_engine_del_all() - say goodbye to all peers of a namespace, and free them
 * @hn: the namespace, its lock held
 * @reason: enum hb_reason, for the peers
 *
 * Context: process; may sleep.
 */
void hb_engine_del_all(struct hb_net *hn, u8 reason);

#endif /* _HB_ENGINE_H */
