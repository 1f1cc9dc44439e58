// SPDX-License-Identifier: GPL-2.0
/* A group whose members run the module's rules, in simulated time */
#include "rules/backing.c" /* NOLINT(bugprone-suspicious-include) */

#include "cluster.h"

#define MS		1000000ULL
#define TICK_MS		5
#define INTERVAL_MS	50
#define FAR_MS		(LEASE_MS / 2 + TICK_MS)
#define FLIGHTS		4096

struct machine machines[NODES];

static struct node {
	struct hb_backing b;
	struct hb_backer member[NODES];
} nodes[NODES];

static struct flight {
	u64 at;
	u32 hold_us;
	int from, to;
	struct hb_ballot ballot;
} flights[FLIGHTS];

static unsigned int n_flights;
static u64 now;

static u64 id_of(int node)
{
	return 0x9e3779b97f4a7c15ULL * (node + 1) * (node + 7);
}

static u8 number_of(int node, int member)
{
	return hb_backing_find(&nodes[node].b, id_of(member));
}

void cluster_reset(void)
{
	memset(machines, 0, sizeof(machines));
	n_flights = 0;
	now = 1000 * MS;
}

void cluster_boot(int node)
{
	const struct machine *m = &machines[node];
	struct node *it = &nodes[node];
	u8 n = 0;

	*it = (struct node) { .b.member = it->member };
	it->b.terms.alone = m->alone;
	for (int i = 0; i < NODES; i++) {
		if (i == node)
			it->b.terms.self = n;
		if (m->list & BIT(i))
			it->member[n++].id = id_of(i);
	}
	*hb_backing_own(&it->b) = (struct hb_ballot) {
		.n = n,
		.quorum = n / 2 + 1,
		.rank = m->rank,
		.lease_us = LEASE_MS * 1000,
	};
	hb_backing_start(&it->b, id_of(node) * now, now);
}

void cluster_skip_wait(void)
{
	now += hb_backing_longest_ns();
}

static void ballot_send(int from, int to)
{
	struct flight *flight = &flights[n_flights];
	struct node *it = &nodes[from];
	u8 member = number_of(from, to);

	if (from == to || member == HB_NOBODY)
		return;
	*flight = (struct flight) {
		.at = now + (machines[from].far & BIT(to) ? FAR_MS * MS : 0),
		.hold_us = (now - it->member[member].heard_ns) / 1000,
		.from = from,
		.to = to,
	};
	hb_backing_tell(&it->b, member, now, &flight->ballot);
	n_flights += !(machines[from].cut & BIT(to));
	if (n_flights == FLIGHTS)
		abort();
}

static void ballot_deliver(const struct flight *flight)
{
	struct hb_backing *b = &nodes[flight->to].b;
	u8 member;

	if (!(machines[flight->to].list & BIT(flight->from)))
		return;
	member = number_of(flight->to, flight->from);
	hb_backing_hear(b, member, &flight->ballot, now);
	hb_backing_time(b, member, flight->hold_us, INTERVAL_MS * 1000, now);
	hb_backing_step(b, now);
}

static void node_tick(int node)
{
	const struct machine *m = &machines[node];
	struct hb_backing *b = &nodes[node].b;

	b->machine_candidacy = m->candidacy;
	b->demoted = m->demoted;
	b->yields = m->yields;
	hb_backing_step(b, now);
	if (!b->send_now &&
	    (now / MS / TICK_MS + node) % (INTERVAL_MS / TICK_MS))
		return;
	b->send_now = false;
	for (int to = 0; to < NODES; to++)
		ballot_send(node, to);
}

/* Returns the nodes that hold. */
static unsigned int tick(void)
{
	unsigned int holders = 0, kept = 0;

	now += TICK_MS * MS;
	for (unsigned int i = 0; i < n_flights; i++) {
		if (flights[i].at > now)
			flights[kept++] = flights[i];
		else
			ballot_deliver(&flights[i]);
	}
	n_flights = kept;
	for (int i = 0; i < NODES; i++) {
		if (!machines[i].list)
			continue;
		node_tick(i);
		holders |= (now < nodes[i].b.lease_ns) << i;
	}
	return holders;
}

int cluster_run(unsigned int ms)
{
	unsigned int always = ~0U;

	for (unsigned int i = 0; i < ms / TICK_MS; i++)
		always &= tick();
	return __builtin_ffs(always) - 1;
}

int cluster_holder(int node)
{
	u8 holder = nodes[node].b.holder;

	for (int i = 0; holder != HB_NOBODY && i < NODES; i++)
		if (number_of(node, i) == holder)
			return i;
	return NO_NODE;
}

/* As kmod/netlink/floating.c, which does not compile in user space */
void cluster_describe(int node, int member,
		      void (*put)(unsigned int attr, unsigned long long value))
{
	const struct hb_backing *b = &nodes[node].b;
	u8 number = number_of(node, member);
	enum hb_candidacy candidacy = hb_backing_candidacy(b, number, now);
	const struct hb_backer *it = &b->member[number];
	u64 omits = it->shared ? ~it->shared : 0;
	u64 backers = it->says.readiness.backers;

	put(HB_A_MEMBER_CANDIDACY, candidacy);
	if (candidacy == HB_CANDIDACY_UNHEARD)
		return;
	put(HB_A_MEMBER_ITS_RANK, it->says.rank & ~HB_RANK_DEMOTED);
	put(HB_A_MEMBER_ITS_MEMBERS, it->says.n);
	put(HB_A_MEMBER_ITS_QUORUM, it->says.quorum);
	put(HB_A_MEMBER_WAITS, it->says.waits);
	put(HB_A_MEMBER_DEMOTED, !!(it->says.rank & HB_RANK_DEMOTED));
	put(HB_A_MEMBER_YIELDS, it->says.yields);
	put(HB_A_MEMBER_OMITS, omits);
	put(HB_A_MEMBER_BACKER_COUNT, hweight64(backers));
	if (it->says.members == hb_backing_own(b)->members || omits)
		put(HB_A_MEMBER_BACKERS,
		    (backers & (omits - 1)) | (backers & ~(omits - 1)) << 1);
}
