/* SPDX-License-Identifier: GPL-2.0 */
/* All that the detector tells the features above it, and all that it asks them.
 * In a node without groups and services, the answers are "no", and a call only
 * keeps the services that peers report. @now is CLOCK_MONOTONIC in ns.
 */
#ifndef _HB_UPCALL_H
#define _HB_UPCALL_H

#include <linux/types.h>

struct hb_effects;
struct hb_net;
struct hb_path;
struct hb_pdu;
struct hb_peer;
struct in6_addr;

/* What a peer has said; in softirq, under RCU and the peer's lock. A question
 * is authentic, but may be a replay.
 */
void hb_upcall_heard_beat(struct hb_path *path, struct hb_effects *fx,
			  const struct hb_pdu *pdu, u64 now);
void hb_upcall_heard_question(struct hb_path *path, const struct hb_pdu *pdu);
void hb_upcall_heard_goodbye(struct hb_path *path, const struct hb_pdu *pdu);

/* What has become of a peer; under its lock. It is @silent if its detection
 * time has passed. Its life ends when it restarts or is deleted.
 */
void hb_upcall_session_began(struct hb_path *path);
void hb_upcall_peer_changed(struct hb_peer *peer, bool silent);
void hb_upcall_life_ended(struct hb_peer *peer, struct hb_effects *fx, u64 now);

/* @fx notes a heartbeat, which may get a letter; under the peer's lock */
void hb_upcall_beat_noted(struct hb_path *path, struct hb_effects *fx, u64 now);
/* @buf has the packet of @fx, unsigned, in HB_WIRE_MAX_LEN bytes. It has room
 * for the letter, and for @views if they are wanted. Under RCU, BH disabled.
 */
void hb_upcall_packet_written(struct hb_effects *fx, u8 *buf, bool views);

/* A path has changed, come or gone; in any context but a hard interrupt */
void hb_upcall_path_changed(struct hb_peer *peer);
/* Nobody uses the peer any more. */
void hb_upcall_peer_freed(struct hb_peer *peer);
/* From service/news.c; under no lock of ours but the namespace's */
void hb_upcall_services_changed(struct hb_net *hn);

/* These answers change how the detector judges and sends. The first three are
 * about the peer of @path, under its lock: Is it in a group with this node?
 * Could its heartbeat still save a lease? What is the shortest lease time of
 * these groups? That is U64_MAX if they have no leases.
 */
bool hb_upcall_is_member(const struct hb_path *path);
bool hb_upcall_is_awaited(const struct hb_path *path);
u64 hb_upcall_lease_ns(const struct hb_path *path);
/* Can the address move to another node? IPv4 is mapped to IPv6. */
bool hb_upcall_is_floating(struct hb_net *hn, const struct in6_addr *addr);
/* Does this error of sending mean that the gate has dropped the packet? */
bool hb_upcall_is_gated(int err);
/* The enum hb_service_state of a service of this node; with BH disabled */
u8 hb_upcall_service_state(struct hb_net *hn, const char *name);

#endif /* _HB_UPCALL_H */
