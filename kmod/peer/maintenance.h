/* SPDX-License-Identifier: GPL-2.0 */
/* Announced absences: a silence in a maintenance is no death, and a peer that
 * reboots is expected back.
 */
#ifndef _HB_MAINTENANCE_H
#define _HB_MAINTENANCE_H

#include "peer/step.h"

/**
 * hb_maintenance_until() - when does a maintenance end?
 * @us: how long it is to last from now on; 0 ends it, U64_MAX has no end
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: any.
 * Return: CLOCK_MONOTONIC in ns, U64_MAX for never, 0 for none.
 */
u64 hb_maintenance_until(u64 us, u64 now);

/**
 * hb_maintenance_set_own() - begin or end an ordinary maintenance of this node
 * @hn: the namespace
 * @us: its length, or 0; it replaces a claim too
 *
 * Context: process, under the namespace's lock.
 */
void hb_maintenance_set_own(struct hb_net *hn, u64 us);

/**
 * hb_maintenance_claim() - begin or end this node's claim to stop
 * @hn: the namespace
 * @us: its length, or 0
 *
 * End the claim before the node says goodbye, so that its peers wait for its
 * return only as long as without a claim.
 *
 * Context: process, under the namespace's lock.
 */
void hb_maintenance_claim(struct hb_net *hn, u64 us);

/**
 * hb_maintenance_claim_ns() - when does this node's claim end?
 * @hn: the namespace
 *
 * Context: process, under the namespace's lock.
 * Return: the time, or 0 if no claim outlasts the ordinary maintenance.
 */
u64 hb_maintenance_claim_ns(const struct hb_net *hn);

/**
 * hb_maintenance_told() - what a packet tells of the maintenance of its sender
 * @pdu: the packet
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: any.
 * Return: as hb_maintenance_until().
 */
u64 hb_maintenance_told(const struct hb_pdu *pdu, u64 now);

/**
 * hb_maintenance_set() - the operator begins or ends the maintenance of a peer
 * @peer: the peer
 * @us: how long from now on; 0 ends what the peer has announced, too
 *
 * Context: process.
 */
void hb_maintenance_set(struct hb_peer *peer, u64 us);

/**
 * hb_maintenance_report_absent() - report peers that stay in init or left?
 * @hn: the namespace
 * @on: if not, those that were reported stay down until they change
 *
 * Context: process, under the namespace's lock.
 */
void hb_maintenance_report_absent(struct hb_net *hn, bool on);

/**
 * hb_maintenance_own_device() - put off the verdict on a path that is cut off
 * @path: this node has said goodbye on it, because of its own device
 * @now: CLOCK_MONOTONIC in ns
 *
 * The peer waits a while for this node, so this node waits for the peer too.
 *
 * Context: under the peer's lock, whenever the deadline of the path has come.
 */
void hb_maintenance_own_device(struct hb_path *path, u64 now);

/**
 * hb_maintenance_excuse() - make a death in a maintenance a goodbye
 * @peer: the peer, before the step
 * @fact: what happened; changed for a death in a maintenance
 *
 * Context: under the peer's lock.
 */
void hb_maintenance_excuse(struct hb_peer *peer, struct hb_fact *fact);

/**
 * hb_maintenance_entered() - a peer has changed its state, or its settings
 * @peer: the peer; if it is absent, it is expected back from now on
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: under the peer's lock, BH disabled.
 */
void hb_maintenance_entered(struct hb_peer *peer, u64 now);

/**
 * hb_maintenance_due() - an absence may be over
 * @peer: the peer; if it has not returned, it is declared down
 * @fx: what is to be done without the lock is noted here
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: softirq, under the peer's lock.
 */
void hb_maintenance_due(struct hb_peer *peer, struct hb_effects *fx, u64 now);

#endif /* _HB_MAINTENANCE_H */
