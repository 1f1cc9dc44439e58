// SPDX-License-Identifier: GPL-2.0
/* Notice the packets of peers that the firewall of this node drops. They never
 * reach the socket, so a blocked peer would look like a dead one. The
 * tracepoint for dropped packets costs nothing for those that pass, unlike a
 * hook in netfilter.
 *
 * A probe runs in any context, and without preemption even on PREEMPT_RT, so
 * it takes no lock. The packet may not have been checked yet.
 */
#include <net/sock.h>
#include <trace/events/skb.h>

#include "bfd/table.h"
#include "filtered.h"
#include "peer/origin.h"
#include "peer/peer.h"

struct hb_filtered_head {
	struct udphdr udp;
	struct hb_wire_hdr hb;
} __packed;

/* Where the UDP header of a packet begins, or -1 */
static int hb_filtered_offset(const struct sk_buff *skb)
{
	int at = skb_network_offset(skb), left = skb_headlen(skb) - at;

	if (at < 0)
		return -1;
	if (skb->protocol == htons(ETH_P_IP) &&
	    left >= (int)sizeof(struct iphdr) && ip_hdr(skb)->version == 4 &&
	    ip_hdr(skb)->protocol == IPPROTO_UDP)
		return at + ip_hdrlen(skb);
	if (skb->protocol == htons(ETH_P_IPV6) &&
	    left >= (int)sizeof(struct ipv6hdr) &&
	    ipv6_hdr(skb)->nexthdr == IPPROTO_UDP)
		return at + sizeof(struct ipv6hdr);
	return -1;
}

/* The peer that has sent a packet to this node. The tag is not checked, because
 * the result is only a hint. A socket has its node until the namespace ends.
 */
static struct hb_peer *hb_filtered_peer(const struct sk_buff *skb, int at)
{
	struct hb_net *hn = hb_net_of(dev_net(skb->dev));
	const struct hb_filtered_head *head;
	struct hb_filtered_head copy;
	struct sock *sk;

	sk = rcu_dereference(hn->listener[HB_LISTENER_NATIVE].sock4);
	if (!sk || !rcu_dereference_sk_user_data(sk))
		return NULL;
	head = skb_header_pointer(skb, at, sizeof(copy), &copy);
	if (!head || head->udp.dest != inet_sk(sk)->inet_sport ||
	    be64_to_cpu(head->hb.dst) != READ_ONCE(hn->id))
		return NULL;
	return hb_peer_find(hn, be64_to_cpu(head->hb.src));
}

/* Behind NAT, the only path of a peer need not lead to the sender. */
static void hb_filtered_note(struct hb_peer *peer, const struct sk_buff *skb)
{
	/* A request may change the paths meanwhile, which costs one hint. */
	bool only = data_race(peer->npaths) == 1;
	struct hb_path *path;

	list_for_each_entry_rcu(path, &peer->paths, list) {
		/* The same holds for a new address. */
		if (only || data_race(hb_rx_fits(skb, path, false)))
			WRITE_ONCE(path->filtered_ns, ktime_get_ns());
	}
}

/* The same for BFD. The namespace has tables once it listens for it. */
static void hb_filtered_note_bfd(const struct sk_buff *skb, int at)
{
	struct hb_net *hn = hb_net_of(dev_net(skb->dev));
	const struct udphdr *udp;
	enum hb_listener_id id;
	struct hb_path *path;
	struct udphdr copy;
	struct sock *sk;

	udp = skb_header_pointer(skb, at, sizeof(copy), &copy);
	for (id = HB_LISTENER_BFD; udp && id < HB_LISTENERS; id++) {
		sk = rcu_dereference(hn->listener[id].sock4);
		if (!sk || !rcu_dereference_sk_user_data(sk) ||
		    udp->dest != inet_sk(sk)->inet_sport)
			continue;
		path = hb_bfd_find_sender(hn, skb, id);
		if (path)
			WRITE_ONCE(path->filtered_ns, ktime_get_ns());
	}
}

static void hb_filtered_probe(void *data, struct sk_buff *skb, void *location,
			      enum skb_drop_reason reason HB_DROP_SOCKET)
{
	struct hb_peer *peer;
	int at;

	if (reason != SKB_DROP_REASON_NETFILTER_DROP || !skb->dev ||
	    !skb->skb_iif)
		return;
	at = hb_filtered_offset(skb);
	if (at < 0)
		return;
	rcu_read_lock();
	peer = hb_filtered_peer(skb, at);
	if (peer)
		hb_filtered_note(peer, skb);
	else
		hb_filtered_note_bfd(skb, at);
	rcu_read_unlock();
}

static bool hb_filtered_on;

void hb_filtered_init(void)
{
	hb_filtered_on = !register_trace_kfree_skb(hb_filtered_probe, NULL);
}

void hb_filtered_exit(void)
{
	if (!hb_filtered_on)
		return;
	unregister_trace_kfree_skb(hb_filtered_probe, NULL);
	tracepoint_synchronize_unregister();
}
