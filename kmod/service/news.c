// SPDX-License-Identifier: GPL-2.0
/* The services of peers, and news about the services of this node. */
#include <linux/sched.h>
#include <linux/slab.h>
#include <linux/timekeeping.h>

#include "node/charge.h"
#include "node/event.h"
#include "path/pace.h"
#include "peer/engine.h"
#include "service/news.h"
#include "service/services.h"
#include "upcall.h"

/* The lowest number of a peer */
#define HB_NEWS_FIRST	1
/* Number of peers that are told without a break */
#define HB_NEWS_PEERS	32
/* So long may subscribers have the CPU before the acknowledgment leaves. The
 * peer cannot send its next heartbeat within twice this time.
 */
#define HB_NEWS_YIELD_NS	(HB_INTERVAL_MIN_US * NSEC_PER_USEC / 2)

static void hb_news_report(struct hb_peer *peer, struct hb_effects *fx,
			   const struct hb_service *service, u8 from)
{
	hb_service_log_event(peer->hn, peer->name, peer->id, service, from);
	fx->flush = true;
}

static bool hb_news_is_same(const struct hb_service *a,
			    const struct hb_service *b)
{
	return a->name_len == b->name_len &&
	       !memcmp(a->name, b->name, a->name_len);
}

/* What this node knows of a service. It may have had another number. */
static struct hb_service **hb_news_find(struct hb_peer_services *heard,
					const struct hb_service *service)
{
	unsigned int i;

	for (i = 0; i < HB_SERVICES_MAX; i++) {
		if (heard->slot[i] && hb_news_is_same(heard->slot[i], service))
			return &heard->slot[i];
	}
	return NULL;
}

static void hb_news_remove(struct hb_peer *peer, struct hb_effects *fx,
			   unsigned int slot, u64 since_ns)
{
	struct hb_service *old = peer->services->slot[slot];
	u8 from = old->state;

	old->state = HB_SERVICE_STATE_NONE;
	old->reason = HB_SERVICE_REASON_NONE;
	old->since_ns = since_ns;
	hb_news_report(peer, fx, old, from);
	peer->services->slot[slot] = NULL;
	kfree(old);
}

/* Returns false without memory. */
static bool hb_news_take(struct hb_peer *peer, struct hb_effects *fx,
			 const struct hb_service *now)
{
	struct hb_service **old, *service = peer->services->slot[now->slot];
	u8 from = HB_SERVICE_STATE_NONE;

	/* Another service has this number now, or none: the old one is gone. */
	if (service && !hb_news_is_same(service, now))
		hb_news_remove(peer, fx, now->slot, now->since_ns);
	if (!now->state)
		return true;
	old = hb_news_find(peer->services, now);
	if (old) {
		service = *old;
		from = service->state;
		*old = NULL;
	} else {
		service = hb_charge_zalloc(peer->hn, sizeof(*service));
		if (!service)
			return false;
	}
	*service = *now;
	peer->services->slot[now->slot] = service;
	hb_news_report(peer, fx, service, from);
	return true;
}

/* Returns false if the peer has to tell all its services again. */
static bool hb_news_take_all(struct hb_peer *peer, struct hb_effects *fx,
			     struct hb_news *news, u64 now)
{
	struct hb_service service;

	if (!peer->services)
		peer->services = hb_charge_zalloc(peer->hn,
						  sizeof(*peer->services));
	if (!peer->services || news->after > peer->services->changes)
		return false;
	while (hb_news_next(news, now, &service)) {
		if (service.change <= peer->services->changes)
			continue;
		if (!hb_news_take(peer, fx, &service))
			return false;
		peer->services->changes = service.change;
	}
	return true;
}

/* After one change that is new here, the subscribers go first. Any other letter
 * may be full or repeated, so its sender waits for the acknowledgment. Ballots
 * do not wait either, because the answer to them leaves in the same heartbeat.
 */
static bool hb_news_answer_can_wait(const struct hb_path *path,
				    const struct hb_pdu *pdu, u64 after,
				    u64 known)
{
	return !path->news_lost && !pdu->ballots && after == known &&
	       path->peer->services->changes == known + 1;
}

void hb_news_hear(struct hb_path *path, struct hb_effects *fx,
		  const struct hb_pdu *pdu, u64 now)
{
	const struct hb_peer_services *heard = path->peer->services;
	u64 known = heard ? heard->changes : 0;
	struct hb_news news;

	if (!hb_news_read(pdu->news, pdu->news_len, &news)) {
		hb_stats_add(path->hn->counters, HB_A_STATS_RX_BAD_SERVICES);
		return;
	}
	path->news_lost = !hb_news_take_all(path->peer, fx, &news, now);
	if (hb_news_answer_can_wait(path, pdu, news.after, known))
		now += HB_NEWS_YIELD_NS;
	/* The peer may have more, and waits until it knows that these came. */
	hb_pace_hasten(path, now);
}

void hb_news_attach(struct hb_path *path, struct hb_effects *fx, u64 now)
{
	struct hb_services *services = READ_ONCE(path->hn->services);
	struct hb_known *known = &path->peer->known;
	struct hb_told *told = &path->told;
	u64 changes, last;
	size_t room;

	if (!fx->path)
		return;
	if (told->seq && path->remote.heard_seq >= told->seq) {
		known->heard = max(known->heard, told->last);
		told->seq = 0;
		told->agreed = true;
	}
	changes = atomic64_read(&services->changes);
	/* The peer begins to listen. */
	if (!known->heard && !known->from)
		known->from = changes;
	if (told->agreed && known->heard == changes)
		return;
	fx->letter = kmalloc(sizeof(*fx->letter), GFP_ATOMIC | __GFP_NOWARN);
	if (!fx->letter) {
		told->seq = 0;
		return;
	}
	room = HB_WIRE_NEWS_MAX - READ_ONCE(path->hn->views_len);
	hb_news_begin(fx->letter, known->heard);
	last = hb_services_write(services, known->heard, known->from, now,
				 fx->letter, room);
	if (told->seq)
		return;
	told->last = last;
	told->seq = fx->pdu.seq;
}

void hb_news_continue(struct hb_path *path, u64 now)
{
	const struct hb_told *told = &path->told;

	if (path->remote.heard_seq >= told->seq &&
	    told->last < atomic64_read(&path->hn->services->changes))
		hb_pace_hasten(path, now);
}

void hb_news_forget(struct hb_peer *peer)
{
	unsigned int i;

	if (!peer->services)
		return;
	for (i = 0; i < HB_SERVICES_MAX; i++)
		kfree(peer->services->slot[i]);
	kfree(peer->services);
	peer->services = NULL;
}

void hb_news_end(struct hb_peer *peer, struct hb_effects *fx, u64 now)
{
	unsigned int i;

	for (i = 0; peer->services && i < HB_SERVICES_MAX; i++) {
		if (peer->services->slot[i])
			hb_news_remove(peer, fx, i, now);
	}
	hb_news_forget(peer);
	hb_news_retell(peer);
}

void hb_news_retell(struct hb_peer *peer)
{
	struct hb_path *path;

	peer->known = (struct hb_known) {};
	hb_for_each_path(path, peer)
		path->told = (struct hb_told) {};
}

static void hb_news_tell(struct hb_peer *peer, u64 now)
{
	struct hb_path *path;

	if (hb_peer_is_bfd(peer)) {
		hb_engine_follow_service(peer);
		return;
	}
	spin_lock_bh(&peer->lock);
	if (!peer->dead) {
		hb_for_each_path(path, peer)
			hb_pace_hasten(path, now);
	}
	spin_unlock_bh(&peer->lock);
}

/* Returns the number of the next peer, or 0 if all were told. */
static unsigned long hb_news_spread_from(struct hb_net *hn, unsigned long first)
{
	unsigned int left = HB_NEWS_PEERS;
	u64 now = ktime_get_ns();
	struct hb_peer *peer;
	unsigned long i;

	if (first == HB_NEWS_FIRST)
		hb_upcall_services_changed(hn);
	rcu_read_lock();
	xa_for_each_start(&hn->index, i, peer, first) {
		if (!left--)
			break;
		hb_news_tell(peer, now);
	}
	local_bh_disable();
	hb_event_flush(hn);
	local_bh_enable();
	rcu_read_unlock();
	return peer ? i : 0;
}

bool hb_news_spread_part(struct hb_net *hn, bool changed, unsigned long *untold)
{
	unsigned long next = changed ? HB_NEWS_FIRST : *untold;

	if (!next)
		return false;
	*untold = 0;
	spin_unlock(&hn->services->lock);
	next = hb_news_spread_from(hn, next);
	spin_lock(&hn->services->lock);
	/* The timer may have run on another CPU meanwhile. */
	*untold = min_not_zero(*untold, next);
	return next;
}

void hb_news_spread(struct hb_net *hn)
{
	unsigned long next = HB_NEWS_FIRST;

	while ((next = hb_news_spread_from(hn, next)))
		cond_resched();
}
