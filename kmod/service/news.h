/* SPDX-License-Identifier: GPL-2.0 */
/* The services of peers, and news about the services of this node. */
#ifndef _HB_SERVICE_NEWS_H
#define _HB_SERVICE_NEWS_H

#include "path/protocol.h"
#include "peer/peer.h"
#include "wire/services.h"

/**
 * struct hb_peer_services - the services of a peer, as it told them
 * @changes: number of the last change that this node knows
 * @slot: the services by their number, or NULL
 */
struct hb_peer_services {
	u64 changes;
	struct hb_service *slot[HB_SERVICES_MAX];
};

/**
 * hb_news_attach() - tell the peer of changed services with the heartbeat
 * @path: the path; its node has a table of services
 * @fx: a heartbeat is noted here
 * @now: CLOCK_MONOTONIC in ns
 *
 * Every heartbeat repeats the news until the peer has heard one of them.
 *
 * Context: BH disabled, under the peer's lock.
 */
void hb_news_attach(struct hb_path *path, struct hb_effects *fx, u64 now);

/**
 * hb_news_hear() - a heartbeat has news about the services of the peer
 * @path: the path that the heartbeat came on
 * @fx: what is to be done without the lock is noted here
 * @pdu: the heartbeat
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: softirq, under the peer's lock.
 */
void hb_news_hear(struct hb_path *path, struct hb_effects *fx,
		  const struct hb_pdu *pdu, u64 now);

/**
 * hb_news_continue() - send more news if the peer has heard the last ones
 * @path: the path that a heartbeat came on; the peer was told news on it
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: softirq, under the peer's lock.
 */
void hb_news_continue(struct hb_path *path, u64 now);

/**
 * hb_news_end() - the peer is deleted or has begun a new life: the services
 * that it had are gone
 * @peer: a native peer
 * @fx: what is to be done without the lock is noted here
 * @now: CLOCK_MONOTONIC in ns
 *
 * Context: BH disabled, under the peer's lock.
 */
void hb_news_end(struct hb_peer *peer, struct hb_effects *fx, u64 now);

/**
 * hb_news_forget() - free the services of a peer
 * @peer: the peer
 *
 * Context: under the peer's lock, or nobody uses the peer any more.
 */
void hb_news_forget(struct hb_peer *peer);

/**
 * hb_news_retell() - the peer knows nothing about the services of this node
 * @peer: the peer
 *
 * Context: under the peer's lock.
 */
void hb_news_retell(struct hb_peer *peer);

/**
 * hb_news_spread() - tell all peers and listeners of a change, at once
 * @hn: the node, after hb_services_set()
 *
 * BFD sessions that stand for a service are withdrawn or return.
 *
 * Context: process; may sleep. Under no lock of ours but the namespace's.
 */
void hb_news_spread(struct hb_net *hn);

/**
 * hb_news_spread_part() - do a short part of hb_news_spread(), in a timer
 * @hn: the node, which can have thousands of peers
 * @changed: a service has just changed, so begin with the first peer
 * @untold: number of the first peer that the timer has still to tell, or 0
 *
 * Context: softirq, under &hb_services.lock, which it drops meanwhile.
 * Return: whether the timer has to run again.
 */
bool hb_news_spread_part(struct hb_net *hn, bool changed,
			 unsigned long *untold);

#endif /* _HB_SERVICE_NEWS_H */
