// SPDX-License-Identifier: GPL-2.0
/* The group of floats.h. In a storm, an attacker cuts any set of directions,
 * ends sessions, loses, delays and repeats ballots, and pauses and restarts
 * nodes. An operator moves the addresses, and rolls out new timings, ranks and
 * members.
 */
#include <linux/math64.h>
#include <linux/string.h>

#include "floats.h"

struct hb_float_world hb_float;

u32 hb_float_below(u32 n)
{
	return prandom_u32_state(&fl.rnd) % n;
}

static u64 hb_float_id(u8 node)
{
	return 0x9e3779b97f4a7c15ULL * (node + 1) * (node + 7);
}

static void hb_float_configure(struct hb_float_node *into, u8 self, u8 list)
{
	u8 i, n = 0;

	memset(into->member, 0, sizeof(into->member));
	into->b = (struct hb_backing) { .member = into->member };
	for (i = 0; i < NODES; i++) {
		if (i == self)
			into->b.terms.self = n;
		if (fl.list[list] & BIT(i))
			into->member[n++].id = hb_float_id(i);
	}
	*hb_backing_own(&into->b) = (struct hb_ballot) {
		.n = n,
		.quorum = n / 2 + 1,
		.rank = 1 + hb_float_below(3),
		.lease_us = 150000 + 100000 * hb_float_below(4),
	};
}

void hb_float_boot(u8 i, u8 list)
{
	struct hb_float_node *node = &fl.node[i];
	u64 life;

	prandom_bytes_state(&fl.rnd, &life, sizeof(life));
	hb_float_configure(node, i, list);
	node->list = list;
	node->runs = true;
	node->clock = 1000 * MS;
	node->next = 0;
	memset(node->beat, 0, sizeof(node->beat));
	hb_backing_start(&node->b, life, node->clock);
}

int hb_float_apply(u8 i, u8 list)
{
	struct hb_float_node *node = &fl.node[i], *new = &fl.spare;
	int err;

	if (!(fl.list[list] & BIT(i))) {
		node->runs = false;
		node->b.lease_ns = 0;
		return 0;
	}
	if (!node->runs) {
		hb_float_boot(i, list);
		return 0;
	}
	hb_float_configure(new, i, list);
	err = hb_backing_check(&new->b, &node->b, node->clock);
	if (err)
		return err;
	hb_backing_inherit(&new->b, &node->b, node->clock);
	memcpy(node->member, new->member, sizeof(node->member));
	node->b = new->b;
	node->b.member = node->member;
	fl.steps += node->list != list;
	node->list = list;
	node->next = hb_backing_step(&node->b, node->clock);
	return 0;
}

static void hb_float_write(struct hb_float_flight *flight,
			   const struct hb_ballot *ballot)
{
	struct hb_pdu pdu = {
		.type = HB_WIRE_BEAT, .multiplier = 3, .session = 1, .seq = 1,
		.interval_us = INTERVAL / 1000, .min_rx_us = INTERVAL / 1000,
	};
	struct hb_ballots all;

	all.n = 0;
	all.standings_len = 0;
	hb_wire_encode(&pdu, flight->packet);
	hb_ballots_add(&all, 7, ballot);
	hb_ballots_extend(&all, &pdu, flight->packet);
	flight->length = pdu.length;
}

static void hb_float_send(u8 from, u8 to)
{
	struct hb_float_flight *flight = &fl.flight[fl.flights];
	struct hb_float_node *node = &fl.node[from];
	u8 member = hb_backing_find(&node->b, hb_float_id(to));
	struct hb_ballot ballot;

	node->beat[to] = node->clock + INTERVAL - TICK * hb_float_below(4);
	if (member == HB_NOBODY)
		return;
	hb_backing_tell(&node->b, member, node->clock, &ballot);
	if (node->cut & BIT(to) || hb_float_below(100) < fl.loss ||
	    fl.flights == FLIGHTS)
		return;
	flight->from = from;
	hb_float_write(flight, &ballot);
	flight->to = to;
	flight->asks = node->asks & BIT(to);
	flight->hold_us = div_u64(node->clock - node->member[member].heard_ns,
				  1000);
	flight->at = fl.now + node->delay;
	if (hb_float_below(100) < fl.late)
		flight->at += hb_float_below(800) * MS;
	fl.flights++;
}

static void hb_float_hear(struct hb_float_node *node, u8 member,
			  const struct hb_ballot *ballot,
			  const struct hb_float_flight *flight)
{
	if (flight->asks) {
		fl.questions += hb_backing_hear_question(&node->b, member,
							 ballot, node->clock);
		return;
	}
	hb_backing_hear(&node->b, member, ballot, node->clock);
	hb_backing_time(&node->b, member, flight->hold_us, INTERVAL / 1000,
			node->clock);
}

static void hb_float_deliver(struct hb_float_flight *flight)
{
	struct hb_float_node *node = &fl.node[flight->to];
	struct hb_ballot ballot;
	struct hb_pdu pdu;
	u8 member;

	if (flight->at > fl.now || node->paused > fl.now)
		return;
	member = node->runs ?
		 hb_backing_find(&node->b, hb_float_id(flight->from)) :
		 HB_NOBODY;
	if (member != HB_NOBODY &&
	    !hb_wire_decode(flight->packet, flight->length, &pdu) &&
	    hb_ballots_read(7, &pdu, &ballot)) {
		hb_float_hear(node, member, &ballot, flight);
		node->next = hb_backing_step(&node->b, node->clock);
	}
	if (fl.late && !hb_float_below(10))
		flight->at = fl.now + hb_float_below(800) * MS;
	else
		*flight = fl.flight[--fl.flights];
}

static void hb_float_run(u8 i)
{
	struct hb_float_node *node = &fl.node[i];
	bool send_now;
	u8 to;

	if (node->clock >= node->next ||
	    node->b.machine_candidacy != node->candidacy) {
		node->b.machine_candidacy = node->candidacy;
		node->next = hb_backing_step(&node->b, node->clock);
	}
	send_now = node->b.send_now;
	node->b.send_now = false;
	for (to = 0; to < NODES; to++) {
		if (to != i && (send_now || node->clock >= node->beat[to]))
			hb_float_send(i, to);
	}
}

/* The gates look at the clocks, whether their nodes run or not. */
static void hb_float_observe(void)
{
	unsigned int i, holder = NODES;

	for (i = 0; i < NODES; i++) {
		if (fl.node[i].clock >= fl.node[i].b.lease_ns)
			continue;
		if (holder != NODES)
			HB_FLOAT_CHECK(false, "two nodes hold the addresses");
		holder = i;
	}
	fl.tenures += holder != NODES && holder != fl.holder;
	fl.vacant += holder == NODES;
	fl.holder = holder;
}

/* The next list comes out as soon as one old member has this one. */
static void hb_float_operate(u8 one)
{
	struct hb_float_node *node = &fl.node[one];
	u8 i, last = fl.lists - 1;
	bool accepted = false;
	u64 next;

	next = fl.list[last] ^ BIT(one);
	for (i = 0; i < NODES; i++)
		accepted |= fl.node[i].runs && fl.node[i].list == last &&
			    fl.list[last - !!last] & BIT(i);
	if (accepted && hweight64(next) >= 3 && fl.lists < LISTS &&
	    !hb_float_below(3))
		fl.list[fl.lists++] = next;
	else if (node->runs && hb_float_below(4))
		hb_float_apply(one, min_t(u8, node->list + 1, last));
	else
		hb_float_apply(one, last);
}

static void hb_float_attack(void)
{
	u8 i, one = hb_float_below(NODES), side = hb_float_below(256);
	struct hb_float_node *node = &fl.node[one];
	unsigned int kind = hb_float_below(24);

	for (i = 0; i < NODES; i++) {
		if (kind < 4)
			fl.node[i].asks = kind || i != fl.holder ? 0 : side;
		if (kind < 4)
			fl.node[i].cut = 0;
		else if (kind == 4)
			fl.node[i].cut = side & BIT(i) ? ~side : side;
		else if (kind == 5 && i == fl.holder)
			fl.node[i].cut = side;
		else if (kind == 6 && i == fl.holder)
			fl.node[i].candidacy = HB_CANDIDACY_SERVICE;
		else if (kind < 9)
			fl.node[i].candidacy = HB_CANDIDACY_CANDIDATE;
	}
	if (kind == 8 && node->runs) {
		node->b.demoted = side & 1;
		hb_backing_survey(&node->b, side & 2, side >> 2, node->clock);
		hb_backing_own(&node->b)->standing = (struct hb_standing) {
			.hangs = side >= 224,
			.idle = side & 4,
			.neighbours = side & 2 ? side % 3 : 0,
		};
		node->next = 0;
	}
	if (kind == 9)
		node->cut = side;
	if (kind == 10)
		node->paused = max(node->paused,
				   fl.now + hb_float_below(900) * MS);
	if (kind == 11 && node->runs && fl.seed & 1 && !hb_float_below(4))
		hb_float_boot(one, node->list);
	if (kind == 12) {
		fl.loss = hb_float_below(2) * hb_float_below(60);
		fl.late = hb_float_below(2) * hb_float_below(60);
	}
	if ((kind == 13 || kind == 14) && node->runs &&
	    hb_backing_move(&node->b, hb_float_below(NODES), node->clock))
		node->next = 0;
	if (kind > 14)
		hb_float_operate(one);
}

void hb_float_pass(u64 time, bool storm)
{
	unsigned int i;

	for (time += fl.now; fl.now < time; ) {
		fl.now += TICK;
		for (i = 0; i < NODES; i++)
			fl.node[i].clock += fl.node[i].speed;
		if (storm && !hb_float_below(25))
			hb_float_attack();
		for (i = fl.flights; i--; )
			hb_float_deliver(&fl.flight[i]);
		for (i = 0; i < NODES; i++) {
			if (fl.node[i].runs && fl.node[i].paused <= fl.now)
				hb_float_run(i);
		}
		hb_float_observe();
	}
}

void hb_float_begin(u8 members)
{
	u8 i;

	prandom_seed_state(&fl.rnd, fl.seed);
	memset(fl.node, 0, sizeof(fl.node));
	fl.flights = 0;
	fl.loss = 0;
	fl.late = 0;
	fl.lists = 1;
	fl.list[0] = members;
	for (i = 0; i < NODES; i++) {
		fl.node[i].speed = TICK + hb_float_below(2) * (TICK / 50);
		hb_float_apply(i, 0);
	}
	hb_float_pass(CALM, false);
	HB_FLOAT_CHECK(fl.holder != NODES, "nobody holds after a start");
}

void hb_float_expect(u64 outage, const char *what)
{
	fl.vacant = 0;
	hb_float_pass(1500 * MS, false);
	HB_FLOAT_CHECK(fl.holder != NODES && fl.vacant * TICK <= outage, what);
}

void hb_float_move(u8 to)
{
	hb_backing_move(&fl.node[to].b, to, fl.node[to].clock);
	fl.node[to].next = 0;
	hb_float_expect(6 * TICK, "a move is slow");
	HB_FLOAT_CHECK(fl.holder == to, "a move goes elsewhere");
}
