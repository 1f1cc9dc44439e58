// SPDX-License-Identifier: GPL-2.0
/* A router may try several sessions with this node, for example one to a
 * floating address, but a path has only one. It is the one whose addresses fit
 * best. The Down of any other one would end it every second.
 */
#include <net/dst.h>

#include "bfd/claim.h"
#include "peer/origin.h"

/* A packet that comes sooner may have left before our answer arrived. */
#define HB_BFD_TURN_NS	(HB_BFD_SLOW_US / 2 * NSEC_PER_USEC)

/* All zeros without a route */
static struct in6_addr hb_bfd_source(struct hb_path *path)
{
	struct hb_way way;

	if (hb_path_find_way(path, &way))
		return in6addr_any;
	dst_release(way.dst);
	return way.saddr6;
}

static bool hb_bfd_has_adopted(const struct hb_path *path)
{
	return !ipv6_addr_any(&path->bfd.chosen) &&
	       ipv6_addr_any(&path->route.local.v6);
}

enum hb_bfd_claim hb_bfd_claim_of(struct hb_path *path,
				  const struct sk_buff *skb)
{
	struct in6_addr to = hb_rx_receiver(skb), source;
	bool adopted = hb_bfd_has_adopted(path);

	if (!hb_rx_is_from(skb, &path->route.to))
		return HB_BFD_CLAIM_NONE;
	if (adopted && ipv6_addr_equal(&to, &path->bfd.chosen))
		return HB_BFD_CLAIM_FULL;
	source = hb_bfd_source(path);
	if (!ipv6_addr_equal(&to, &source))
		return HB_BFD_CLAIM_SENDER;
	return adopted ? HB_BFD_CLAIM_ADOPTED : HB_BFD_CLAIM_FULL;
}

bool hb_bfd_is_foreign(const struct hb_path *path, const struct sk_buff *skb,
		       const struct hb_bfd_pdu *pdu, enum hb_bfd_claim claim)
{
	const struct hb_local peer = { .v6 = path->route.to.v6 };
	const struct hb_bfd_session *s = &path->bfd.session;

	/* This node hears itself while it has the address of the peer. */
	if (pdu->mine == s->mine && hb_rx_is_to(skb, &peer))
		return true;
	/* Only the link fits, but the peer is known to use its own address. */
	if (!pdu->yours && claim == HB_BFD_CLAIM_NONE &&
	    path->bfd.claim != HB_BFD_CLAIM_NONE)
		return true;
	if (!s->remote.mine || pdu->mine == s->remote.mine)
		return false;
	/* A restart keeps both addresses. */
	return claim < path->bfd.claim ||
	       (hb_bfd_session_is_up(s) && claim < HB_BFD_CLAIM_ADOPTED);
}

/* Has the present source had its time? Several packets of the peer can come at
 * once, for example after they have waited for ARP.
 */
static bool hb_bfd_ends_turn(struct hb_bfd_path *bfd,
			     const struct hb_bfd_pdu *pdu, u64 now)
{
	if (bfd->session.state != HB_BFD_STATE_INIT) {
		bfd->turn_ns = now;
		bfd->turned = false;
		return false;
	}
	if (pdu->yours || pdu->state != HB_BFD_STATE_DOWN ||
	    now - bfd->turn_ns < HB_BFD_TURN_NS)
		return false;
	bfd->turn_ns = now;
	bfd->turned = true;
	return true;
}

/* FRR drops the packets of a session that come from another address than it
 * sends to, and so do the filters of many routers. Routing's choice comes
 * first. While the peer does not hear our answers, the two take turns,
 * unless the first one has worked before.
 */
static bool hb_bfd_choose_source(struct hb_path *path,
				 const struct sk_buff *skb,
				 const struct hb_bfd_pdu *pdu,
				 enum hb_bfd_claim claim, u64 now)
{
	bool unheard = hb_bfd_ends_turn(&path->bfd, pdu, now);
	bool had_adopted = hb_bfd_has_adopted(path);
	struct in6_addr to = hb_rx_receiver(skb);

	/* After a turn, the peer may have heard either source. */
	if (claim == HB_BFD_CLAIM_SENDER && pdu->state >= HB_BFD_STATE_INIT &&
	    !had_adopted && !path->bfd.turned)
		path->bfd.any_source = true;
	if (claim == HB_BFD_CLAIM_ADOPTED && !unheard)
		return false;
	if (claim == HB_BFD_CLAIM_SENDER && unheard && !path->bfd.any_source) {
		if (!had_adopted)
			path->bfd.chosen = hb_bfd_source(path);
		hb_route_hold_source(&path->route, &to);
		return true;
	}
	path->bfd.chosen = in6addr_any;
	hb_route_hold_source(&path->route,
			     claim == HB_BFD_CLAIM_FULL ? &to : &in6addr_any);
	return had_adopted;
}

bool hb_bfd_claim_take(struct hb_path *path, const struct sk_buff *skb,
		       const struct hb_bfd_pdu *pdu, enum hb_bfd_claim claim,
		       u64 now)
{
	const struct hb_bfd_session *s = &path->bfd.session;
	bool up = hb_bfd_session_is_up(s);

	/* A copy of a packet, sent from elsewhere, must not lower the rank. */
	if (!up || pdu->mine != s->remote.mine ||
	    pdu->state < HB_BFD_STATE_INIT)
		path->bfd.claim = claim;
	return !up && ipv6_addr_any(&path->route.local.v6) &&
	       hb_bfd_choose_source(path, skb, pdu, claim, now);
}
