// SPDX-License-Identifier: GPL-2.0
/* Packets in. Cheap checks come first, and nothing changes any state before the
 * tag is verified.
 */
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/skbuff.h>
#include <linux/udp.h>
#include <net/ip.h>
#include <net/ipv6.h>
#include <net/sock.h>

#include "path/clues.h"
#include "peer/guess.h"
#include "peer/origin.h"
#include "peer/roam.h"
#include "peer/rx.h"
#include "peer/sock.h"
#include "peer/source.h"

/* Which path did a packet come on? A discriminator of ours says so. */
static struct hb_path *hb_rx_path(struct hb_peer *peer,
				  const struct sk_buff *skb,
				  const struct hb_pdu *pdu, bool authenticated)
{
	struct hb_path *path;

	hb_for_each_path(path, peer) {
		if (pdu->echo == path->session.mine &&
		    hb_rx_fits(skb, path, authenticated))
			return path;
	}
	return hb_rx_guess_path(peer, skb, pdu, authenticated);
}

static noinline void hb_rx_note_sender(const struct sk_buff *skb,
				       struct hb_path *path)
{
	struct in6_addr from = hb_rx_sender(skb);

	hb_clues_sender(path, &from, hb_rx_port(skb));
}

/* For the operator: from where, and over which device, does the peer send? */
static void hb_rx_note(const struct sk_buff *skb, struct hb_path *path)
{
	path->rx_ifindex = hb_rx_device(skb);
	path->rx_elsewhere = !hb_rx_is_direct(skb, path);
	if (unlikely(path->rx_elsewhere))
		hb_rx_note_sender(skb, path);
}

/* A packet that fits no path explains why a peer is not heard. While the peer
 * is heard, such a packet only comes from a network that this node lacks.
 */
static noinline void hb_rx_note_stray(const struct sk_buff *skb,
				      struct hb_peer *peer)
{
	struct hb_path *path;

	if (list_empty(&peer->paths) || hb_peer_is_heard(peer))
		return;
	path = hb_rx_nearest_path(peer, skb);
	if (!path->roams)
		hb_rx_note(skb, path);
}

/* hb_refused() explains by the address, which a roaming peer lacks. */
static void hb_rx_note_drop(struct hb_path *path, int drop)
{
	path->stats.dropped++;
	if (path->roams && drop == HB_A_STATS_RX_DROP_TAG)
		hb_clues_wrong_key(path, ktime_get_ns());
}

static int hb_rx_authenticate(const struct hb_keys *keys,
			      const struct hb_pdu *pdu, const u8 *buf)
{
	bool tag = pdu->flags & HB_WIRE_F_TAG;

	if (!keys)
		return tag ? HB_A_STATS_RX_DROP_SIGNED : 0;
	if (!tag)
		return HB_A_STATS_RX_DROP_UNSIGNED;
	return hb_auth_verify(&keys->auth, buf, pdu->length) ? 0 :
		HB_A_STATS_RX_DROP_TAG;
}

static __always_inline int hb_rx_peer(struct hb_peer *peer,
				      const struct sk_buff *skb,
				      const struct hb_pdu *pdu, const u8 *buf)
{
	const struct hb_keys *keys = rcu_dereference(peer->keys);
	struct hb_path *path = NULL, *first;
	struct hb_effects fx __uninitialized;
	int drop;

	hb_effects_init(&fx);
	drop = hb_rx_authenticate(keys, pdu, buf);
	spin_lock(&peer->lock);
	if (!drop) {
		path = hb_rx_path(peer, skb, pdu, keys);
		if (path && unlikely(path->roams)) {
			drop = hb_roam_hear(path, &fx, pdu, skb);
		} else if (path) {
			hb_rx_note(skb, path);
			if (unlikely(!hb_session_live(&path->session)))
				hb_source_hear(path, pdu, skb);
			drop = hb_hear(path, &fx, pdu);
			/* A question may have come another way. */
			if (!drop && pdu->echo == path->session.mine) {
				hb_drain_note(&path->drain, skb);
				path->crossed = path->rx_elsewhere;
			}
		} else if (hb_rx_is_spare(peer, skb, pdu, keys)) {
			hb_stats_add(peer->hn->counters, HB_A_STATS_RX_ASKS);
		} else {
			hb_rx_note_stray(skb, peer);
			drop = HB_A_STATS_RX_DROP_ADDRESS;
		}
	}
	/* A peer that a request is adding has no path yet. */
	first = list_first_entry_or_null(&peer->paths, struct hb_path, list);
	if (drop && first)
		hb_rx_note_drop(path ?: first, drop);
	spin_unlock(&peer->lock);
	if (unlikely(fx.elsewhere))
		hb_roam_answer(&fx, skb);
	hb_step_apply(peer, &fx);
	return drop;
}

static __always_inline int hb_rx_packet(struct hb_net *hn, struct sk_buff *skb)
{
	unsigned int len = skb->len - sizeof(struct udphdr);
	struct hb_pdu pdu __uninitialized;
	struct hb_peer *peer;
	const u8 *buf;
	int drop;

	if (skb->len < sizeof(struct udphdr) || len > HB_WIRE_MAX_LEN ||
	    !pskb_may_pull(skb, skb->len))
		return HB_A_STATS_RX_DROP_SIZE;
	/* Nobody writes to the head of a packet under way, so what is checked
	 * is what is used.
	 */
	buf = skb->data + sizeof(struct udphdr);
	drop = hb_wire_decode(buf, len, &pdu);
	if (drop)
		return drop;
	if (pdu.dst != READ_ONCE(hn->id))
		return HB_A_STATS_RX_DROP_DESTINATION;
	peer = hb_peer_find(hn, pdu.src);
	if (!peer || hb_peer_is_bfd(peer))
		return HB_A_STATS_RX_DROP_PEER;
	return hb_rx_peer(peer, skb, &pdu, buf);
}

/* Remember what an operator can do something about. */
static void hb_rx_explain(struct hb_net *hn, const struct sk_buff *skb,
			  int drop)
{
	struct in6_addr from;
	u8 obstacle;

	switch (drop) {
	case HB_A_STATS_RX_DROP_VERSION:
		obstacle = HB_OBSTACLE_VERSION;
		break;
	case HB_A_STATS_RX_DROP_DESTINATION:
		obstacle = HB_OBSTACLE_OTHER_NAME;
		break;
	case HB_A_STATS_RX_DROP_PEER:
		obstacle = HB_OBSTACLE_UNKNOWN_NAME;
		break;
	case HB_A_STATS_RX_DROP_UNSIGNED:
		obstacle = HB_OBSTACLE_UNSIGNED;
		break;
	case HB_A_STATS_RX_DROP_SIGNED:
		obstacle = HB_OBSTACLE_SIGNED;
		break;
	case HB_A_STATS_RX_DROP_TAG:
		obstacle = HB_OBSTACLE_KEY;
		break;
	default:
		return;
	}
	from = hb_rx_sender(skb);
	hb_refused(hn, &from, hb_rx_port(skb), hb_rx_device(skb), obstacle);
}

int hb_rx(struct sock *sk, struct sk_buff *skb)
{
	struct hb_net *hn = rcu_dereference_sk_user_data(sk);
	int drop = hn ? hb_rx_packet(hn, skb) : 0;

	if (drop)
		hb_rx_explain(hn, skb, drop);
	return hb_sock_consume(hn, skb, drop);
}
