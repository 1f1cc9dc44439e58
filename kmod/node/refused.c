// SPDX-License-Identifier: GPL-2.0
/* Why were packets from an address refused lately? The last few addresses are
 * enough: a node that is refused tries again and again. In a flood, only the
 * first packets of a jiffy are remembered, and nobody waits for the lock.
 */
#include <linux/jiffies.h>
#include <linux/timekeeping.h>
#include <net/ipv6.h>

#include "node/node.h"

static int hb_refused_scope(struct hb_net *hn, const struct in6_addr *addr,
			    int ifindex)
{
	bool link_local = ipv6_addr_v4mapped(addr) ?
			  ipv4_is_linklocal_169(addr->s6_addr32[3]) :
			  ipv6_addr_type(addr) & IPV6_ADDR_LINKLOCAL;

	return hb_scope(hn->net, link_local, ifindex);
}

static bool hb_refused_is_by(const struct hb_refusal *by,
			     const struct in6_addr *addr, __be16 port,
			     int scope)
{
	return by->port == port && by->scope == scope &&
	       ipv6_addr_equal(&by->addr, addr);
}

void hb_refused(struct hb_net *hn, const struct in6_addr *addr, __be16 port,
		int ifindex, u8 obstacle)
{
	struct hb_refusals *r = &hn->refusals;
	unsigned long now = jiffies;
	unsigned int i, at = 0;
	int scope;

	if (READ_ONCE(r->full) == now || !spin_trylock(&r->lock))
		return;
	scope = hb_refused_scope(hn, addr, ifindex);
	for (i = 0; i < HB_REFUSALS; i++) {
		if (hb_refused_is_by(&r->by[i], addr, port, scope)) {
			at = i;
			break;
		}
		if (r->by[i].when_ns < r->by[at].when_ns)
			at = i;
	}
	r->by[at] = (struct hb_refusal) {
		.addr = *addr,
		.scope = scope,
		.port = port,
		.obstacle = obstacle,
		.when_ns = ktime_get_ns(),
	};
	/* The answers to a batch of heartbeats all come in one jiffy. */
	r->n = r->last == now ? r->n + 1 : 1;
	r->last = now;
	if (r->n == HB_REFUSALS)
		WRITE_ONCE(r->full, now);
	spin_unlock(&r->lock);
}

int hb_refused_why(struct hb_net *hn, const struct in6_addr *addr, __be16 port,
		   int ifindex, u64 since)
{
	int scope = hb_refused_scope(hn, addr, ifindex);
	struct hb_refusals *r = &hn->refusals;
	int i, obstacle = -1;

	spin_lock_bh(&r->lock);
	for (i = 0; i < HB_REFUSALS; i++) {
		if (hb_refused_is_by(&r->by[i], addr, port, scope) &&
		    r->by[i].when_ns > since)
			obstacle = r->by[i].obstacle;
	}
	spin_unlock_bh(&r->lock);
	return obstacle;
}
