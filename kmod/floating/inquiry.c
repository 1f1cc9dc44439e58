// SPDX-License-Identifier: GPL-2.0
/* Two members that lose each other in the clients' network cannot tell which of
 * them is cut off. Silence proves nothing, because a network can be quiet. So
 * each one asks other machines there, with ARP or neighbour solicitations.
 *
 * An ordinary run, in which the holder A is cut off, and still hears B on a
 * direct link:
 *
 *  1. The paths on the device go down on both. Each asks its gateway and its
 *     most recent neighbours.
 *  2. A standby may know nobody. So A's ballots name the neighbours that it
 *     asks, in turn, and B asks these too. A client that has merely left then
 *     demotes both, and nothing moves.
 *  3. Nobody answers A, which demotes it. B gets an answer, and goes on asking
 *     only that neighbour. rules/choice.c does the rest.
 */
#include <linux/if_arp.h>
#include <net/arp.h>
#include <net/ip6_route.h>
#include <net/ndisc.h>
#include <net/route.h>

#include "floating/announce.h"
#include "floating/floating.h"
#include "floating/members.h"

/* The paths have just failed, so the first round may already demote. A late
 * answer undoes that long before anything moves.
 */
#define HB_INQUIRY_FIRST_NS	(100 * NSEC_PER_MSEC)
#define HB_INQUIRY_PERIOD_NS	(250 * NSEC_PER_MSEC)
/* For a fault that lasts. This must stay below HB_PATHS_RETURN_NS. */
#define HB_INQUIRY_SLOW_NS	(1000 * NSEC_PER_MSEC)
/* A search walks the neighbours of all namespaces. */
#define HB_INQUIRY_SEARCH_NS	(4ULL * NSEC_PER_SEC)
/* Rounds without an answer, after which it asks more than the last answerer,
 * forgets that answer, and slows down
 */
#define HB_INQUIRY_WIDEN	1
#define HB_INQUIRY_TRIES	4
#define HB_INQUIRY_FAST		24
/* The members are among the most recent neighbours, but do not count. */
#define HB_INQUIRY_RECENT	16

/* The most recent neighbours on a device, the youngest first */
struct hb_inquiry_search {
	const struct net_device *dev;
	unsigned int n;
	struct {
		struct in6_addr addr;
		unsigned long age;
	} v[HB_INQUIRY_RECENT + 1];
};

static void hb_inquiry_add(struct hb_inquiry_list *list,
			   const struct in6_addr *addr)
{
	unsigned int i;

	for (i = 0; i < list->n; i++) {
		if (ipv6_addr_equal(&list->v[i], addr))
			return;
	}
	if (!ipv6_addr_any(addr))
		list->v[list->n++] = *addr;
}

static void hb_inquiry_note(struct hb_inquiry_search *s,
			    const struct in6_addr *addr, unsigned long age)
{
	unsigned int i;

	for (i = s->n; i && s->v[i - 1].age > age; i--)
		s->v[i] = s->v[i - 1];
	s->v[i].addr = *addr;
	s->v[i].age = age;
	s->n = min_t(unsigned int, s->n + 1, HB_INQUIRY_RECENT);
}

static void hb_inquiry_note_neighbour(struct neighbour *it, void *data)
{
	struct hb_inquiry_search *s = data;
	u8 state = READ_ONCE(it->nud_state);
	struct in6_addr addr;

	if (it->dev != s->dev || !(state & NUD_VALID) || state & NUD_NOARP)
		return;
	if (it->tbl->family == AF_INET)
		ipv6_addr_set_v4mapped(*(__be32 *)it->primary_key, &addr);
	else
		addr = *(struct in6_addr *)it->primary_key;
	hb_inquiry_note(s, &addr, min(jiffies - READ_ONCE(it->confirmed),
				      jiffies - READ_ONCE(it->used)));
}

/* Only a default route should lead to an address for documentation. */
static void hb_inquiry_search4(struct hb_inquiry_search *s)
{
	struct flowi4 fl4 = {
		.flowi4_oif = s->dev->ifindex, .daddr = htonl(0xcb0071fe),
	};
	struct rtable *rt = ip_route_output_key(dev_net(s->dev), &fl4);
	struct in6_addr gateway;

	if (!IS_ERR(rt)) {
		ipv6_addr_set_v4mapped(rt->rt_gw4, &gateway);
		if (rt->dst.dev == s->dev && rt->rt_gw_family == AF_INET)
			hb_inquiry_note(s, &gateway, 0);
		ip_rt_put(rt);
	}
	neigh_for_each(arp_table(dev_net(s->dev)), hb_inquiry_note_neighbour,
		       s);
}

static void hb_inquiry_search6(struct hb_inquiry_search *s)
{
	struct flowi6 fl6 = { .flowi6_oif = s->dev->ifindex };
	const struct rt6_info *rt;
	struct dst_entry *dst;

	if (!IS_ENABLED(CONFIG_IPV6) || !__in6_dev_get(s->dev))
		return;
	ipv6_addr_set(&fl6.daddr, htonl(0x3fff0000), 0, 0, htonl(1));
	dst = ip6_route_output_flags(dev_net(s->dev), NULL, &fl6,
				     RT6_LOOKUP_F_IFACE);
	rt = container_of(dst, struct rt6_info, dst);
	if (!dst->error && dst->dev == s->dev && rt->rt6i_flags & RTF_GATEWAY)
		hb_inquiry_note(s, &rt->rt6i_gateway, 0);
	dst_release(dst);
	neigh_for_each(nd_table(dev_net(s->dev)), hb_inquiry_note_neighbour, s);
}

/* The gate hears answers only in the families of its addresses. */
static bool hb_inquiry_hears(const struct hb_gate *gate, bool ip4)
{
	const struct hb_gate_address *each;

	hb_for_each_address(each, gate) {
		if (ipv6_addr_v4mapped(&each->addr) == ip4)
			return true;
	}
	return false;
}

static bool hb_inquiry_is_ours(struct hb_floating *f,
			       const struct in6_addr *addr)
{
	u8 i;

	for (i = 0; i < hb_backing_own(&f->b)->n; i++) {
		if (hb_member_is_at(f->hn, f->b.member[i].id, addr))
			return true;
	}
	return hb_floating_has(f->hn, addr);
}

static noinline void hb_inquiry_search(struct hb_floating *f,
				       const struct net_device *dev,
				       struct hb_inquiry_list *found)
{
	struct hb_inquiry_search s = { .dev = dev };
	unsigned int i;

	if (hb_inquiry_hears(&f->gate, true))
		hb_inquiry_search4(&s);
	if (hb_inquiry_hears(&f->gate, false))
		hb_inquiry_search6(&s);
	for (i = 0; i < s.n && found->n < HB_INQUIRY_KNOWN; i++) {
		if (!hb_inquiry_is_ours(f, &s.v[i].addr))
			hb_inquiry_add(found, &s.v[i].addr);
	}
}

static void hb_inquiry_conclude(struct hb_floating *f, enum hb_ask_result what)
{
	struct hb_standing *own = &hb_backing_own(&f->b)->standing;

	f->b.send_now |= own->neighbours != what;
	own->neighbours = what;
}

void hb_inquiry_aim(struct hb_floating *f, int ifindex)
{
	lockdep_assert_held(&f->lock);
	/* A dry run has no gate, and so would hear no answer. */
	if (f->installer.dry_run)
		ifindex = 0;
	WRITE_ONCE(f->gate.asks_on, ifindex);
	if (ifindex == f->inquiry.ifindex)
		return;
	f->inquiry = (struct hb_inquiry) { .ifindex = ifindex };
	hb_backing_own(&f->b)->standing.asks = false;
	hb_inquiry_conclude(f, HB_ASK_RESULT_UNASKED);
}

/* Only the holder knows the clients, so its neighbour comes first. */
static void hb_inquiry_add_named(const struct hb_backing *b,
				 struct hb_inquiry_list *list)
{
	struct in6_addr named = {};
	const struct hb_ballot *says;
	u8 i;

	for (i = 0; i < hb_backing_own(b)->n; i++) {
		says = &b->member[i].says;
		if (i != b->terms.self && says->standing.asks &&
		    (says->holds || ipv6_addr_any(&named)))
			memcpy(&named, says->standing.neighbour, sizeof(named));
	}
	hb_inquiry_add(list, &named);
}

/* Fills @list with the neighbours of this round, and names one of them. */
static void hb_inquiry_choose(struct hb_floating *f,
			      struct hb_inquiry_list *list)
{
	struct hb_standing *own = &hb_backing_own(&f->b)->standing;
	const struct hb_inquiry *q = &f->inquiry;
	bool all = own->neighbours != HB_ASK_RESULT_ANSWER ||
		   q->rounds >= HB_INQUIRY_WIDEN;

	if (all)
		*list = q->known;
	hb_inquiry_add(list, &q->answerer);
	own->asks = list->n;
	if (own->asks)
		memcpy(own->neighbour, &list->v[q->rounds % list->n],
		       sizeof(own->neighbour));
	if (all)
		hb_inquiry_add_named(&f->b, list);
}

/* It counts its rounds and not the time, so its own pause convicts nobody. */
static void hb_inquiry_count(struct hb_floating *f, bool asks, u64 now)
{
	enum hb_ask_result was = hb_backing_own(&f->b)->standing.neighbours;
	u64 period = HB_INQUIRY_PERIOD_NS;
	struct hb_inquiry *q = &f->inquiry;

	if (!asks) {
		q->rounds = 0;
		hb_inquiry_conclude(f, HB_ASK_RESULT_UNASKED);
	} else if (q->rounds >= (was ? HB_INQUIRY_TRIES : 1)) {
		hb_inquiry_conclude(f, HB_ASK_RESULT_SILENT);
	} else if (!was) {
		period = HB_INQUIRY_FIRST_NS;
	}
	q->rounds += asks;
	if (q->rounds > HB_INQUIRY_FAST)
		period = HB_INQUIRY_SLOW_NS;
	q->ask_ns = now + period;
}

/* A machine that is cut off forgets its neighbours. So this one keeps what it
 * has found, unless it has been connected since.
 */
static bool hb_inquiry_must_search(struct hb_floating *f, u64 now)
{
	struct hb_inquiry *q = &f->inquiry;
	bool must = !q->known.n;

	if (hb_backing_own(&f->b)->standing.neighbours == HB_ASK_RESULT_ANSWER)
		must = q->rounds >= HB_INQUIRY_WIDEN;
	if (!must || now < q->search_ns)
		return false;
	q->search_ns = now + HB_INQUIRY_SEARCH_NS;
	return true;
}

static u64 hb_inquiry_round_on(struct hb_floating *f, struct net_device *dev)
{
	struct hb_inquiry_list found = {}, list = {};
	struct hb_inquiry *q = &f->inquiry;
	u64 next, now = ktime_get_ns();
	bool searches;

	spin_lock(&f->lock);
	next = q->ask_ns;
	searches = now >= next && hb_inquiry_must_search(f, now);
	spin_unlock(&f->lock);
	if (now < next)
		return next;
	if (searches)
		hb_inquiry_search(f, dev, &found);
	spin_lock(&f->lock);
	if (found.n)
		q->known = found;
	hb_inquiry_choose(f, &list);
	hb_inquiry_count(f, list.n, now);
	hb_floating_step_locked(f);
	next = q->ask_ns;
	spin_unlock(&f->lock);
	while (list.n)
		hb_announce_ask(dev, &list.v[--list.n]);
	return next;
}

u64 hb_inquiry_round(struct hb_floating *f)
{
	struct net_device *dev;
	u64 next = KTIME_MAX;

	local_bh_disable();
	rcu_read_lock();
	dev = dev_get_by_index_rcu(f->hn->net, READ_ONCE(f->gate.asks_on));
	if (dev && dev->type == ARPHRD_ETHER && !(dev->flags & IFF_NOARP))
		next = hb_inquiry_round_on(f, dev);
	rcu_read_unlock();
	local_bh_enable();
	return next;
}

/* Any neighbour counts, also one that the kernel has asked for itself. */
void hb_inquiry_hear(struct hb_gate *gate, const struct in6_addr *who)
{
	struct hb_floating *f = container_of(gate, struct hb_floating, gate);

	spin_lock_bh(&f->lock);
	if (f->inquiry.ifindex) {
		f->inquiry.rounds = 0;
		f->inquiry.answerer = *who;
		hb_inquiry_conclude(f, HB_ASK_RESULT_ANSWER);
		hb_floating_step_locked(f);
	}
	spin_unlock_bh(&f->lock);
}
