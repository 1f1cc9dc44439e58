// SPDX-License-Identifier: GPL-2.0
/* BFD packets in: RFC 5880, section 6.8.6. A packet that fails a check changes
 * only a counter, and the hint for the operator.
 */
#include <net/inet_sock.h>

#include "bfd/claim.h"
#include "bfd/hear.h"
#include "bfd/say.h"
#include "bfd/stall.h"
#include "bfd/table.h"
#include "bfd/tunnel.h"
#include "node/trace.h"
#include "path/tx.h"
#include "peer/life.h"
#include "peer/maintenance.h"
#include "peer/origin.h"
#include "peer/sock.h"
#include "rules/fsm.h"

/* A packet from another link has lost some of this (RFC 5881, section 5). */
#define HB_BFD_TTL	255
/* No router boots faster. */
#define HB_BFD_BOOT_NS	(30ULL * NSEC_PER_SEC)

/**
 * struct hb_bfd_arrival - a packet that is well formed
 * @skb: the packet, from its UDP header on
 * @packet: its payload
 * @pdu: what it says
 * @now: when it came, CLOCK_MONOTONIC in ns
 */
struct hb_bfd_arrival {
	const struct sk_buff *skb;
	const struct hb_bfd_packet *packet;
	struct hb_bfd_pdu pdu;
	u64 now;
};

/* Returns @drop. */
static noinline int hb_bfd_refuse(struct hb_path *path,
				  enum hb_obstacle obstacle, int drop)
{
	hb_refused(path->hn, &path->bfd.addr, htons(path->protocol->port),
		   hb_tx_link(path), obstacle);
	return drop;
}

static noinline int hb_bfd_check_auth(struct hb_path *path,
				      const struct hb_bfd_arrival *in)
{
	static const struct {
		enum hb_obstacle obstacle;
		u8 drop;
	} refusals[] = {
		[HB_BFD_UNSIGNED] = { HB_OBSTACLE_UNSIGNED,
				      HB_A_STATS_RX_DROP_UNSIGNED },
		[HB_BFD_SIGNED] = { HB_OBSTACLE_SIGNED,
				    HB_A_STATS_RX_DROP_SIGNED },
		[HB_BFD_OTHER_TYPE] = { HB_OBSTACLE_AUTH_TYPE,
					HB_A_STATS_RX_DROP_TAG },
		[HB_BFD_OTHER_ID] = { HB_OBSTACLE_KEY_ID,
				      HB_A_STATS_RX_DROP_TAG },
		[HB_BFD_OTHER_KEY] = { HB_OBSTACLE_KEY,
				       HB_A_STATS_RX_DROP_TAG },
	};
	struct hb_bfd_path *bfd = &path->bfd;
	enum hb_bfd_proof proof;

	/* A peer that has restarted counts from another number. */
	if (bfd->seqs.rx_known &&
	    in->now - bfd->heard_ns >= 2 * hb_detect_fixed_ns(path))
		bfd->seqs.rx_known = false;
	proof = hb_bfd_verify(path->peer->cfg.bfd.keys, &bfd->seqs, in->packet);
	if (proof == HB_BFD_AUTHENTIC)
		return 0;
	if (proof == HB_BFD_REPLAYED)
		return HB_A_STATS_RX_DROP_REPLAY;
	return hb_bfd_refuse(path, refusals[proof].obstacle,
			     refusals[proof].drop);
}

static __always_inline int hb_bfd_authenticate(struct hb_path *path,
					       const struct hb_bfd_arrival *in)
{
	if (!path->peer->cfg.bfd.keys && !(in->pdu.flags & HB_BFD_F_AUTH))
		return 0;
	return hb_bfd_check_auth(path, in);
}

static u8 hb_bfd_ttl(const struct sk_buff *skb)
{
	return ip_hdr(skb)->version == 4 ? ip_hdr(skb)->ttl :
					   ipv6_hdr(skb)->hop_limit;
}

/* A known discriminator counts from any address, but not from another link. */
static int hb_bfd_admit(struct hb_path *path, const struct hb_bfd_arrival *in)
{
	const struct hb_peer *peer = path->peer;
	u8 min_ttl = peer->cfg.bfd.min_ttl;

	if (peer->dead || path->removed || !path->bfd.begun)
		return HB_A_STATS_RX_DROP_PEER;
	if (!hb_rx_fits(in->skb, path, true))
		return HB_A_STATS_RX_DROP_ADDRESS;
	if (!min_ttl && path->route.on_link)
		min_ttl = HB_BFD_TTL;
	if (hb_bfd_ttl(in->skb) < min_ttl)
		return hb_bfd_refuse(path, HB_OBSTACLE_TTL,
				     HB_A_STATS_RX_DROP_TTL);
	if (path->hushed || READ_ONCE(peer->hn->asleep))
		return HB_A_STATS_RX_DROP_ENDED;
	return 0;
}

static bool hb_bfd_has_lost_us(const struct hb_bfd_pdu *pdu)
{
	return pdu->diag == HB_BFD_DIAGNOSTIC_EXPIRED ||
	       pdu->diag == HB_BFD_DIAGNOSTIC_NEIGHBOR_DOWN;
}

/* BFD has no incarnations. But a peer that has restarted is not up, and has no
 * reason to be down. BIRD forgets this reason in Init. Then the discriminator
 * has to tell: a daemon draws a new one when it starts, and a router that
 * numbers its sessions has to boot first.
 */
static bool hb_bfd_had_lived(const struct hb_path *path,
			     const struct hb_bfd_arrival *in)
{
	const struct hb_bfd_pdu *pdu = &in->pdu;

	return pdu->mine == path->bfd.suspected &&
	       (pdu->state == HB_BFD_STATE_UP || hb_bfd_has_lost_us(pdu) ||
		(pdu->state == HB_BFD_STATE_INIT &&
		 in->now - path->rx_ns < HB_BFD_BOOT_NS));
}

/* The first packet after a timeout */
static void hb_bfd_step_return(struct hb_path *path, struct hb_effects *fx,
			       const struct hb_bfd_arrival *in)
{
	struct hb_fact fact = {
		.event = HB_FSM_RETURN, .now = in->now, .path = path,
	};

	hb_clues_blame(path, &fact.ev.blame);
	if (hb_bfd_had_lived(path, in))
		hb_step(path->peer, fx, &fact);
	path->bfd.suspected = 0;
}

static void hb_bfd_step_up(struct hb_path *path, struct hb_effects *fx, u64 now)
{
	const struct hb_fact fact = {
		.event = HB_FSM_SESSION, .now = now, .path = path,
	};

	/* A new session alone does not show that a verdict was wrong. */
	path->peer->returned = true;
	path->cut_off = false;
	path->bfd.spared_ns = 0;
	hb_step(path->peer, fx, &fact);
	hb_verdict_watch(path, now);
}

/* Does the peer keep the session down for a reason that no stall here explains?
 */
static bool hb_bfd_has_own_reason(const struct hb_bfd_pdu *pdu)
{
	return pdu->state == HB_BFD_STATE_ADMIN_DOWN ||
	       (pdu->state == HB_BFD_STATE_DOWN && pdu->diag &&
		!hb_bfd_has_lost_us(pdu));
}

/* The peer has ended the session, or gives a reason of its own against one. */
static void hb_bfd_step_down(struct hb_path *path, struct hb_effects *fx,
			     const struct hb_bfd_arrival *in)
{
	bool admin = in->pdu.state == HB_BFD_STATE_ADMIN_DOWN;
	struct hb_fact fact = {
		.event = admin ? HB_FSM_GOODBYE : HB_FSM_EXPIRED,
		.reason = admin ? HB_REASON_ADMIN : HB_REASON_REMOTE_DOWN,
		.now = in->now,
		.path = path,
		.ev.diagnostic = 1 + hb_bfd_diagnostic(in->pdu.diag),
	};

	if (!hb_bfd_has_own_reason(&in->pdu) &&
	    hb_bfd_stall_excuses(path, fx, &fact))
		return;
	hb_path_end(path, in->now);
	if (!hb_peer_is_heard(path->peer))
		hb_maintenance_excuse(path->peer, &fact);
	hb_step_lost(path->peer, fx, &fact);
}

/* What a packet means for the peer, unless the session simply stays up */
static void hb_bfd_step(struct hb_path *path, struct hb_effects *fx,
			const struct hb_bfd_arrival *in, bool was_up,
			enum hb_bfd_state remote_was)
{
	if (path->peer->state == HB_STATE_ADMIN_DOWN)
		return;
	if (path->bfd.suspected)
		hb_bfd_step_return(path, fx, in);
	if (hb_bfd_session_is_up(&path->bfd.session))
		hb_bfd_step_up(path, fx, in->now);
	else if (was_up || (in->pdu.state == HB_BFD_STATE_ADMIN_DOWN &&
			    remote_was != HB_BFD_STATE_ADMIN_DOWN) ||
		 (path->bfd.spared_ns && path->watched &&
		  hb_bfd_has_own_reason(&in->pdu)))
		hb_bfd_step_down(path, fx, in);
}

static __always_inline void hb_bfd_live(struct hb_path *path,
					struct hb_effects *fx,
					const struct hb_bfd_arrival *in)
{
	/* A heartbeat only changes the state of a peer that is held. */
	if (unlikely(path->peer->state == HB_STATE_DOWN))
		hb_step(path->peer, fx, &(struct hb_fact) {
			.event = HB_FSM_BEAT, .now = in->now, .path = path,
		});
	hb_life_take(path, fx, in->now);
	hb_drain_note(&path->drain, in->skb);
	/* A peer that is up hears us, so the neighbour needs no probe. */
	path->reached = true;
}

/* Returns whether the detection time has changed. */
static bool hb_bfd_learn(struct hb_path *path)
{
	const struct hb_bfd_session *s = &path->bfd.session;
	u32 interval_us = hb_bfd_session_rx_us(s);

	if (path->remote.interval_us == interval_us &&
	    path->remote.multiplier == s->remote.multiplier)
		return false;
	path->remote.interval_us = interval_us;
	path->remote.multiplier = s->remote.multiplier;
	return true;
}

/* A peer that was told Down polls at once, and a Final would take it on to Init
 * within microseconds. BIRD then misses that it was down, and keeps its BGP
 * session. Section 6.8.7 allows a limit for Finals, up to our interval.
 */
static bool hb_bfd_answers_polls(const struct hb_path *path, u64 now)
{
	const struct hb_bfd_session *s = &path->bfd.session;

	if (s->state == HB_BFD_STATE_ADMIN_DOWN)
		return false;
	return !s->held || now - path->peer->since_ns >=
			   (u64)HB_BFD_SLOW_US * NSEC_PER_USEC;
}

/* A Poll gets its Final at once, and so does the peer get a change. */
static void hb_bfd_answer(struct hb_path *path, struct hb_effects *fx,
			  const struct hb_bfd_arrival *in, bool changed)
{
	struct hb_bfd_path *bfd = &path->bfd;
	bool final = in->pdu.flags & HB_BFD_F_POLL &&
		     hb_bfd_answers_polls(path, in->now);
	u64 interval_ns = (u64)hb_bfd_session_tx_us(&bfd->session) *
			  NSEC_PER_USEC;

	if (final || changed)
		hb_bfd_say(path, fx, final, in->now);
	if (fx->path) {
		path->stats.tx++;
		hb_stats_add(path->hn->counters, HB_A_STATS_TX_ANSWERS);
	}
	/* Each plan is a new draw, and the first of many is too early. */
	if (bfd->next_ns && (changed || interval_ns != path->tx_interval_ns))
		hb_bfd_plan(path, in->now);
}

static __always_inline void hb_bfd_accept(struct hb_path *path,
					  const struct hb_bfd_arrival *in)
{
	trace_hb_rx(path->peer_id, 0, in->pdu.mine, in->pdu.yours);
	path->rx_ifindex = hb_rx_device(in->skb);
}

static void hb_bfd_hear_fresh(struct hb_path *path, struct hb_effects *fx,
			      const struct hb_bfd_arrival *in,
			      enum hb_bfd_claim claim)
{
	struct hb_bfd_session *s = &path->bfd.session;
	bool was_up = hb_bfd_session_is_up(s), changed, sooner;
	enum hb_bfd_state remote_was;

	hb_bfd_accept(path, in);
	changed = hb_bfd_age(path, in->now);
	changed |= hb_bfd_claim_take(path, in->skb, &in->pdu, claim, in->now);
	remote_was = s->remote.state;
	changed |= hb_bfd_session_hear(s, &in->pdu);
	path->bfd.heard_ns = in->now;
	/* The step comes first: it reports by what was known before. */
	if (was_up && hb_bfd_session_is_up(s))
		hb_hist_add(&path->stats.gap, in->now - path->rx_ns);
	else
		hb_bfd_step(path, fx, in, was_up, remote_was);
	sooner = hb_bfd_learn(path);
	if (hb_bfd_session_is_up(s)) {
		hb_bfd_live(path, fx, in);
	} else {
		path->stats.rx++;
		hb_stats_add(path->hn->counters, HB_A_STATS_RX_ASKS);
	}
	hb_bfd_answer(path, fx, in, changed);
	if (sooner)
		hb_verdict_schedule(path, in->now);
}

/* Another session has other sequence numbers, so this comes before the
 * authentication.
 */
static noinline int hb_bfd_hear_other(struct hb_path *path,
				      struct hb_effects *fx,
				      const struct hb_bfd_arrival *in)
{
	enum hb_bfd_claim claim = hb_bfd_claim_of(path, in->skb);
	int drop;

	if (hb_bfd_is_foreign(path, in->skb, &in->pdu, claim))
		return HB_A_STATS_RX_DROP_ADDRESS;
	if (hb_path_is_parting(path))
		return HB_A_STATS_RX_DROP_ENDED;
	drop = hb_bfd_authenticate(path, in);
	/* Only a packet with the right digest counts as a replay. */
	if (drop == HB_A_STATS_RX_DROP_REPLAY &&
	    hb_bfd_displaces(path, &in->pdu, claim)) {
		path->bfd.seqs.rx_known = false;
		drop = hb_bfd_authenticate(path, in);
	}
	if (!drop)
		hb_bfd_hear_fresh(path, fx, in, claim);
	return drop;
}

/* Nearly all packets repeat the one before, and are only a sign of life.
 * Returns the counter of a drop, or 0.
 */
static int hb_bfd_hear(struct hb_path *path, struct hb_effects *fx,
		       const struct hb_bfd_arrival *in)
{
	int drop;

	if (unlikely(!hb_bfd_session_repeats(&path->bfd.session, &in->pdu)))
		return hb_bfd_hear_other(path, fx, in);
	drop = hb_bfd_authenticate(path, in);
	if (drop)
		return drop;
	hb_bfd_accept(path, in);
	path->bfd.heard_ns = in->now;
	hb_hist_add(&path->stats.gap, in->now - path->rx_ns);
	hb_bfd_live(path, fx, in);
	return 0;
}

/* If the link may have more than two ends, the sender may be a stranger, so its
 * packet must not count. A passive session then calls the peer's own address
 * once. Only the peer can answer with our discriminator. The same holds for a
 * peer that has used its own address until now, see hb_bfd_is_foreign().
 */
static struct hb_path *hb_bfd_guess_by_link(struct hb_net *hn,
					    const struct sk_buff *skb)
{
	struct hb_path *path = hb_bfd_find_link(hn, skb);
	bool alone;

	if (!path)
		return NULL;
	spin_lock(&path->peer->lock);
	alone = hb_tunnel_ends_at(hn->net, &path->route.to);
	if ((!alone || path->bfd.claim != HB_BFD_CLAIM_NONE) &&
	    !hb_bfd_session_may_send(&path->bfd.session))
		path->bfd.probe = true;
	spin_unlock(&path->peer->lock);
	return alone ? path : NULL;
}

/* The session of a packet without our discriminator */
static noinline struct hb_path *
hb_bfd_guess(struct hb_net *hn, const struct sk_buff *skb,
	     enum hb_listener_id listener)
{
	enum hb_listener_id other = listener == HB_LISTENER_BFD ?
				    HB_LISTENER_BFD_MULTIHOP : HB_LISTENER_BFD;
	struct hb_path *path = hb_bfd_find_sender(hn, skb, listener);

	if (!path && listener == HB_LISTENER_BFD)
		path = hb_bfd_guess_by_link(hn, skb);
	/* The caller refuses this one, and tells the operator why. */
	return path ?: hb_bfd_find_sender(hn, skb, other);
}

static int hb_bfd_deliver(struct hb_net *hn, struct hb_bfd_arrival *in,
			  enum hb_listener_id listener)
{
	struct hb_effects fx __uninitialized;
	struct hb_path *path;
	int drop;

	path = in->pdu.yours ? hb_bfd_find(hn, in->pdu.yours) :
			       hb_bfd_guess(hn, in->skb, listener);
	if (!path)
		return in->pdu.yours ? HB_A_STATS_RX_DROP_ECHO :
				       HB_A_STATS_RX_DROP_PEER;
	hb_effects_init(&fx);
	spin_lock(&path->peer->lock);
	in->now = ktime_get_ns();
	drop = path->protocol->listener == listener ? hb_bfd_admit(path, in) :
	       hb_bfd_refuse(path, HB_OBSTACLE_HOPS,
			     HB_A_STATS_RX_DROP_ADDRESS);
	drop = drop ?: hb_bfd_hear(path, &fx, in);
	if (drop)
		path->stats.dropped++;
	spin_unlock(&path->peer->lock);
	hb_step_apply(path->peer, &fx);
	return drop;
}

static int hb_bfd_read(struct hb_net *hn, struct sk_buff *skb,
		       enum hb_listener_id listener)
{
	unsigned int most = sizeof(struct udphdr) +
			    sizeof(struct hb_bfd_packet);
	struct hb_bfd_arrival in __uninitialized;
	int drop;

	if (skb->len < sizeof(struct udphdr) ||
	    !pskb_may_pull(skb, min(skb->len, most)))
		return HB_A_STATS_RX_DROP_SIZE;
	in.skb = skb;
	in.packet = (void *)(skb->data + sizeof(struct udphdr));
	drop = hb_bfd_decode(in.packet, skb->len - sizeof(struct udphdr),
			     &in.pdu);
	return drop ?: hb_bfd_deliver(hn, &in, listener);
}

int hb_bfd_receive(struct sock *sk, struct sk_buff *skb)
{
	struct hb_net *hn = rcu_dereference_sk_user_data(sk);
	enum hb_listener_id listener = inet_sk(sk)->inet_num == HB_BFD_PORT ?
				       HB_LISTENER_BFD :
				       HB_LISTENER_BFD_MULTIHOP;

	return hb_sock_consume(hn, skb,
			       hn ? hb_bfd_read(hn, skb, listener) : 0);
}
