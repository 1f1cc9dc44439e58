// SPDX-License-Identifier: GPL-2.0
/* A group with floating addresses in which nothing is random, see rounds.h. */
#include <linux/minmax.h>

#include "rounds.h"

/* A release, a claim, a backing and a lease need far fewer. */
#define MOST_ROUNDS	20

char hb_limit_story[64];
struct hb_rounds hb_rounds;

/* A list is known by the sum of the low halves. These sums wrap, that of the
 * first two nodes is 0, and the ids are not in the order of the nodes.
 */
static const u64 ids[NODES] = {
	0xffffffffffffffffULL, 0x0000000100000001ULL, 0x0000000080000000ULL,
	0x8000000080000004ULL, 0x0000000000000010ULL, 0x00000001ffffff00ULL,
};

static void hb_rounds_configure(struct hb_rounds_node *it, u8 node, u8 list)
{
	u8 i, n = 0;

	memset(it->member, 0, sizeof(it->member));
	hb_for_each_in(i, list)
		it->member[n++].id = ids[i];
	it->list = list;
	it->b = (struct hb_backing) {
		.member = it->member, .terms.self = hb_limit_number(list, node),
	};
	*hb_backing_own(&it->b) = (struct hb_ballot) {
		.n = n, .quorum = n / 2 + 1, .rank = node + 1,
		.lease_us = L / 1000,
	};
}

void hb_rounds_boot(u8 node, u8 list)
{
	struct hb_rounds_node *it = NODE(node);
	u64 life = (it->b.life + node + 1) * 0x9e3779b97f4a7c15ULL;

	hb_rounds_configure(it, node, list);
	hb_backing_start(&it->b, life, NOW);
	it->reaches = U8_MAX;
	it->next = 0;
}

void hb_rounds_begin(struct kunit *test, u8 nodes)
{
	u8 i;

	memset(&hb_rounds, 0, sizeof(hb_rounds));
	hb_rounds.test = test;
	NOW = BOOT;
	hb_for_each_in(i, nodes)
		hb_rounds_boot(i, nodes);
}

void hb_rounds_settle(struct kunit *test, u8 nodes)
{
	hb_rounds_begin(test, nodes);
	hb_rounds_talk(BOOT);
	hb_rounds_run(BOOT + M);
	HB_LIMIT_IS(hb_rounds_holders(NOW), nodes & -nodes);
}

static struct hb_rounds_node spare;

int hb_rounds_check(u8 node, u8 list)
{
	hb_rounds_configure(&spare, node, list);
	return hb_backing_check(&spare.b, RULES(node), NOW);
}

int hb_rounds_apply(u8 node, u8 list)
{
	struct hb_rounds_node *it = NODE(node);
	int err = hb_rounds_check(node, list);

	if (err)
		return err;
	hb_backing_inherit(&spare.b, &it->b, NOW);
	spare.b.member = it->member;
	spare.reaches = it->reaches;
	spare.next = 0;
	*it = spare;
	return 0;
}

void hb_rounds_split(u8 side)
{
	u8 i;

	for (i = 0; i < NODES; i++)
		NODE(i)->reaches = side & BIT(i) ? side : ~side;
}

u8 hb_rounds_holders(u64 now)
{
	u8 i, holders = 0;

	for (i = 0; i < NODES; i++)
		holders |= (now < RULES(i)->lease_ns) << i;
	return holders;
}

void hb_rounds_step(u8 node)
{
	struct kunit *test = hb_rounds.test;

	NODE(node)->next = hb_backing_step(RULES(node), NOW);
	/* A timer in the past would fire for ever. */
	HB_LIMIT_IS(NODE(node)->next > NOW, true);
	HB_LIMIT_IS(OWN(node)->holds, NOW < RULES(node)->lease_ns);
	if (OWN(node)->holds && !RULES(node)->terms.alone)
		HB_LIMIT_IS(hb_rounds_holders(NOW), BIT(node));
}

struct hb_ballot hb_rounds_tell(u8 from, u8 to)
{
	struct hb_ballot ballot;

	hb_backing_tell(RULES(from),
			hb_limit_number(NODE(from)->list, to), NOW,
			&ballot);
	return ballot;
}

static void hb_rounds_take(u8 from, u8 to, const struct hb_ballot *ballot)
{
	hb_backing_hear(RULES(to), hb_limit_number(NODE(to)->list, from),
			ballot, NOW);
}

void hb_rounds_hear(u8 from, u8 to, const struct hb_ballot *ballot)
{
	hb_rounds_take(from, to, ballot);
	hb_rounds_step(to);
}

/* One step follows all ballots, because the steps take most of the time. */
static void hb_rounds_listen(u8 to)
{
	struct hb_ballot ballot;
	u8 from;

	hb_for_each_in(from, NODE(to)->list & ~BIT(to)) {
		if (!(NODE(from)->list & NODE(from)->reaches &
		      BIT(to)))
			continue;
		ballot = hb_rounds_tell(from, to);
		hb_rounds_take(from, to, &ballot);
	}
	hb_rounds_step(to);
}

void hb_rounds_talk(u64 now)
{
	struct kunit *test = hb_rounds.test;
	u8 i, round, running = 0;
	bool news = true;

	NOW = now;
	for (i = 0; i < NODES; i++)
		running |= !!NODE(i)->list << i;
	hb_for_each_in(i, running) {
		if (now >= NODE(i)->next)
			hb_rounds_step(i);
	}
	/* The second round brings the answers to the first one. */
	for (round = 0; news || round < 2; round++) {
		HB_LIMIT_IS(round < MOST_ROUNDS, true);
		news = false;
		hb_for_each_in(i, running) {
			RULES(i)->send_now = false;
			hb_rounds_listen(i);
			news |= RULES(i)->send_now;
		}
	}
}

void hb_rounds_run(u64 until)
{
	while (until > NOW)
		hb_rounds_talk(min(until, NOW + L / 2));
}
