// SPDX-License-Identifier: GPL-2.0
/* Which path does a packet belong to, if it echoes no present discriminator?
 * The answer to a question has to leave on the network on which it came.
 */
#include <net/addrconf.h>

#include "path/tx.h"
#include "peer/guess.h"
#include "peer/origin.h"
#include "peer/source.h"
#include "upcall.h"

/* So many refusals, with heartbeats between them, show a spare path. */
#define HB_RX_REFUSALS	3

/* How long a silence of this node may last. An adaptive detection time says
 * nothing about that of the peer. The last renewal of a lease can be two
 * intervals old when the silence begins.
 */
static u64 hb_rx_silence_max_ns(const struct hb_path *path)
{
	u64 lease = hb_upcall_lease_ns(path);
	u64 age = min(lease, 4 * hb_detect_guard_ns(path));

	return min3(hb_detect_ns(path), hb_detect_fixed_ns(path), lease - age);
}

/* A peer with more paths than this node asks on its spare one all the time, so
 * one lost heartbeat would move the session. It waits for half the longest
 * silence instead, as far as that leaves room for three questions and their
 * answers.
 */
static u64 hb_rx_busy_ns(const struct hb_path *path)
{
	u64 guard = hb_detect_guard_ns(path);
	u64 room = 6 * guard + path->rtt_ns;
	u64 most;

	if (path->rivalry < HB_RX_REFUSALS)
		return 3 * guard;
	most = hb_rx_silence_max_ns(path);
	if (most < room)
		return 3 * guard;
	return max(3 * guard, min(most / 2, most - room));
}

static void hb_rx_note_refusal(struct hb_path *path)
{
	if (path->rivalry < HB_RX_REFUSALS &&
	    path->rival_seq != (u8)path->rx_seq)
		path->rivalry++;
	path->rival_seq = path->rx_seq;
}

/* Does the peer go on sending in the session of a path? Then it asks on another
 * path, and an answer would move the session there. After a pause, old
 * heartbeats look fresh, so a question also names the session that has ended.
 */
static bool hb_rx_is_busy(const struct hb_peer *peer,
			  const struct hb_path *path, const struct hb_pdu *pdu)
{
	return hb_session_live(&path->session) &&
	       pdu->session != path->session.theirs &&
	       pdu->ended != (u32)path->session.theirs &&
	       pdu->incarnation == peer->incarnation &&
	       ktime_get_ns() - path->rx_ns < hb_rx_busy_ns(path);
}

/* A path that took a question from another address, because the right path did
 * not exist or had no device yet, gives way to its exact counterpart. Otherwise
 * the two paths would cross for good, and each would block the other's partner.
 * If a half match were enough, paths could displace each other in a circle.
 */
static bool hb_rx_gives_way(const struct sk_buff *skb,
			    const struct hb_path *path)
{
	const struct hb_local *local = &path->route.local;

	return path->crossed && hb_rx_is_direct(skb, path) &&
	       (ipv6_addr_any(&local->v6) || hb_rx_is_to(skb, local));
}

/* How likely is it that an answer on this path takes the network on which the
 * packet came? The earlier a sign is tested, the more it weighs.
 */
static unsigned int hb_rx_rank(const struct sk_buff *skb, struct hb_path *path)
{
	const struct net_device *dev = hb_tx_device(path);
	struct in6_addr to = hb_addr_mapped(&path->route.to);
	struct in6_addr from = hb_rx_sender(skb);
	unsigned int rank = !!dev;

	rank = rank << 1 | (dev && hb_rx_came_over(skb, dev->ifindex));
	rank = rank << 1 | hb_rx_is_to(skb, &path->route.local);
	rank = rank << 1 | (hb_rx_port(skb) == path->route.to.port);
	/* The number of leading bits that both addresses share, 0 to 128 */
	return rank << 8 | ipv6_addr_diff(&from, &to);
}

/**
 * struct hb_rx_best - the first path with the highest rank so far
 * @path: the path, or NULL
 * @rank: its rank
 */
struct hb_rx_best {
	struct hb_path *path;
	unsigned int rank;
};

static void hb_rx_offer(struct hb_rx_best *best, struct hb_path *path,
			unsigned int rank)
{
	if (!best->path || rank > best->rank)
		*best = (struct hb_rx_best) { path, rank };
}

/* Did a packet go to an address of the device on which it came? */
static bool hb_rx_is_to_device(const struct sk_buff *skb,
			       const struct net_device *dev)
{
	if (!hb_rx_came_over(skb, dev->ifindex))
		return false;
	if (ip_hdr(skb)->version == 4)
		return hb_device_has4(dev, ip_hdr(skb)->daddr);
	return IS_ENABLED(CONFIG_IPV6) &&
	       ipv6_chk_addr(dev_net(dev), &ipv6_hdr(skb)->daddr, dev, 1);
}

/* The device of the path on whose network a packet came, or NULL. A peer that
 * lacks its address there sends from that of another network.
 */
static const struct net_device *hb_rx_network(struct hb_peer *peer,
					      const struct sk_buff *skb)
{
	u16 family = ip_hdr(skb)->version == 4 ? AF_INET : AF_INET6;
	const struct net_device *dev;
	struct hb_path *path;

	hb_for_each_path(path, peer) {
		dev = hb_tx_device(path);
		if (dev && path->route.to.family == family &&
		    hb_rx_is_to_device(skb, dev))
			return dev;
	}
	return NULL;
}

/* A question belongs to a path that leads to its sender. If there is none, the
 * sender may have another address. Then any path will do, and the best rank
 * wins. A busy path has to wait until the peer has left its old session.
 */
struct hb_path *hb_rx_guess_path(struct hb_peer *peer,
				 const struct sk_buff *skb,
				 const struct hb_pdu *pdu, bool authenticated)
{
	const struct net_device *dev = authenticated && peer->npaths > 1 ?
				       hb_rx_network(peer, skb) : NULL;
	struct hb_rx_best best = {};
	struct hb_path *path;
	bool from, leads = false;

	hb_for_each_path(path, peer) {
		if (!hb_rx_fits(skb, path, authenticated))
			continue;
		if (hb_session_knows(&path->session, pdu) ||
		    pdu->echo == hb_source_trial_id(path))
			return path;
		if (dev && hb_tx_device(path) != dev)
			continue;
		from = hb_rx_is_from(skb, &path->route.to);
		if (from && !leads)
			best.path = NULL;
		leads |= from;
		if (from != leads)
			continue;
		if (hb_rx_is_busy(peer, path, pdu) &&
		    !hb_rx_gives_way(skb, path)) {
			hb_rx_note_refusal(path);
			continue;
		}
		hb_rx_offer(&best, path, hb_rx_rank(skb, path));
	}
	return best.path;
}

/* Anybody can replay a question, but then the peer's clock in it is old. */
static bool hb_rx_is_new(const struct hb_path *path, const struct hb_pdu *pdu)
{
	return (s32)(path->rx_sent_us - pdu->sent_us) < (s32)pdu->interval_us;
}

bool hb_rx_is_spare(const struct hb_peer *peer, const struct sk_buff *skb,
		    const struct hb_pdu *pdu, bool authenticated)
{
	const struct hb_path *path;

	if (pdu->type != HB_WIRE_BEAT || pdu->echo)
		return false;
	hb_for_each_path(path, peer) {
		if (hb_rx_fits(skb, path, authenticated) &&
		    hb_rx_is_busy(peer, path, pdu) && hb_rx_is_new(path, pdu))
			return true;
	}
	return false;
}

struct hb_path *hb_rx_nearest_path(struct hb_peer *peer,
				   const struct sk_buff *skb)
{
	struct hb_rx_best best = {};
	struct hb_path *path;

	hb_for_each_path(path, peer)
		hb_rx_offer(&best, path, hb_rx_is_from(skb, &path->route.to) ?
			    UINT_MAX : hb_rx_rank(skb, path));
	return best.path;
}
