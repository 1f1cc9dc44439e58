// SPDX-License-Identifier: GPL-2.0
/* A peer without a fixed address. At first its path leads nowhere. The peer
 * asks for a session, and the answer goes back to the sender of the question.
 * Anybody can replay a question, so the path does not take that address. Then
 * the peer's first heartbeat proves it, and each later one can move it.
 */
#include <linux/timekeeping.h>

#include "path/clues.h"
#include "path/tx.h"
#include "peer/gasp.h"
#include "peer/native.h"
#include "peer/origin.h"
#include "peer/roam.h"
#include "peer/rx.h"

/* Where a reply has to go. Only a link-local address or a VRF needs a device.
 */
static struct hb_addr hb_roam_sender(struct net *net, const struct sk_buff *skb)
{
	struct hb_addr from = { .port = hb_rx_port(skb), .v6 = {} };
	bool on_link = false;

	if (ip_hdr(skb)->version == 4) {
		from.family = AF_INET;
		from.v4 = ip_hdr(skb)->saddr;
	} else {
		from.family = AF_INET6;
		from.v6 = ipv6_hdr(skb)->saddr;
		on_link = ipv6_addr_type(&from.v6) & IPV6_ADDR_LINKLOCAL;
	}
	from.ifindex = hb_scope(net, on_link, hb_rx_device(skb));
	return from;
}

static void hb_roam_note_rival(struct hb_path *path, const struct hb_pdu *pdu,
			       const struct hb_addr *from)
{
	struct in6_addr addr = hb_addr_mapped(from);

	hb_clues_sender(path, &addr, from->port);
	hb_clues_other_life(path, pdu, path->rx_ns, ktime_get_ns());
}

/* NAT lets only packets from the address that the peer sends to pass. The first
 * address comes with the peer's own event, and a new port is no news.
 */
static void hb_roam_move(struct hb_path *path, struct hb_effects *fx,
			 const struct hb_addr *to,
			 const struct in6_addr *source)
{
	bool moved = path->route.to.family &&
		     !ipv6_addr_equal(&path->route.to.v6, &to->v6);

	hb_route_lead(&path->route, to, &(struct hb_local) {});
	hb_route_hold_source(&path->route, source);
	hb_clues_moved(path);
	hb_gasp_stale(path->peer);
	if (moved)
		hb_report_address(path, HB_REASON_MOVED, ktime_get_ns());
	fx->flush |= moved;
}

int hb_roam_hear(struct hb_path *path, struct hb_effects *fx,
		 const struct hb_pdu *pdu, const struct sk_buff *skb)
{
	struct hb_addr from = hb_roam_sender(path->hn->net, skb);
	bool known = hb_addr_equal(&from, &path->route.to);
	struct in6_addr source = hb_rx_receiver(skb);
	const struct hb_session was = path->session;
	int drop;

	if (!from.port || ipv6_addr_any(&from.v6))
		return HB_A_STATS_RX_DROP_ADDRESS;
	if (!known && hb_session_is_rival(&was, path->peer->incarnation, pdu)) {
		hb_roam_note_rival(path, pdu, &from);
		return HB_A_STATS_RX_DROP_ADDRESS;
	}
	path->rx_ifindex = hb_rx_device(skb);
	/* The peer's lock keeps the held source, too. */
	fx->elsewhere = !known || !ipv6_addr_equal(&source, &path->route.from);
	drop = hb_hear(path, fx, pdu);
	if (hb_session_moves(&path->session, &was, pdu)) {
		hb_drain_note(&path->drain, skb);
		if (fx->elsewhere)
			hb_roam_move(path, fx, &from, &source);
	}
	/* Only the answer to a question leaves the path. */
	if (pdu->echo || !fx->path)
		fx->elsewhere = false;
	return drop;
}

/* The path does not lead to this address, so only a clue can name it. */
static void hb_roam_note_unanswered(struct hb_path *path,
				    const struct hb_addr *to, bool unrouted)
{
	struct in6_addr addr = hb_addr_mapped(to);

	spin_lock(&path->peer->lock);
	hb_clues_sender(path, &addr, to->port);
	if (unrouted)
		hb_clues_unrouted(path, ktime_get_ns());
	spin_unlock(&path->peer->lock);
}

void hb_roam_answer(struct hb_effects *fx, const struct sk_buff *skb)
{
	struct hb_local local = { .v6 = hb_rx_receiver(skb) };
	struct hb_path *path = fx->path;
	enum hb_tx_result result;
	struct sk_buff *answer;
	struct hb_addr to;

	to = hb_roam_sender(path->hn->net, skb);
	answer = hb_native_write(fx);
	result = answer ? hb_tx_send_to(path, &to, &local, answer) :
			  HB_TX_FAILED;
	if (result)
		hb_step_unsent(path->peer, path, result);
	if (result && answer)
		hb_roam_note_unanswered(path, &to, result == HB_TX_FAILED);
	fx->path = NULL;
}
