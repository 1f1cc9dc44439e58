// SPDX-License-Identifier: GPL-2.0
/* Two sides of a BFD session. The bytes change their terms, hold them down, and
 * lose or forge packets. Each side always says what the RFC allows. Without a
 * forgery, no side sends more slowly than the other one expects. When the
 * trouble ends, the session comes up with the last terms.
 */
#include "wire/bfd-session.h"
#include "../lib/fuzz.h"

/* A handshake, and two Polls in each direction */
#define ROUNDS	6

/**
 * struct pair - both sides
 * @side: the sessions; only the second can be passive
 * @knows: a side has heard the other while both were up, and no forgery since
 * @forged: there was a forgery
 */
struct pair {
	struct hb_bfd_session side[2];
	bool knows[2];
	bool forged;
};

static bool both_up(const struct pair *p)
{
	return hb_bfd_session_is_up(p->side) &&
	       hb_bfd_session_is_up(p->side + 1);
}

static bool same(struct hb_bfd_times a, struct hb_bfd_times b)
{
	return a.tx_us == b.tx_us && a.rx_us == b.rx_us;
}

/* As it arrives */
static struct hb_bfd_pdu say(const struct hb_bfd_session *s, bool final)
{
	struct hb_bfd_packet packet;
	struct hb_bfd_pdu pdu;

	hb_bfd_session_say(s, final, &pdu);
	hb_bfd_encode(&pdu, &packet);
	FUZZ_CHECK(!hb_bfd_decode(&packet, HB_BFD_LEN, &pdu));
	FUZZ_CHECK(!(pdu.flags & HB_BFD_F_POLL && pdu.flags & HB_BFD_F_FINAL));
	FUZZ_CHECK(!(pdu.flags & HB_BFD_F_DEMAND) && !pdu.echo_us);
	FUZZ_CHECK(pdu.state == HB_BFD_STATE_UP || pdu.tx_us >= 1000000);
	return pdu;
}

static void check(struct pair *p)
{
	const struct hb_bfd_session *s;
	int i;

	if (!both_up(p) || p->forged)
		p->knows[0] = p->knows[1] = false;
	for (i = 0; i < 2; i++) {
		s = p->side + i;
		say(s, false);
		FUZZ_CHECK(s->used.tx_us <= s->told.tx_us);
		FUZZ_CHECK(s->used.rx_us >= s->told.rx_us);
		FUZZ_CHECK(same(s->used, s->told) ||
			   (s->polling && hb_bfd_session_is_up(s)));
		FUZZ_CHECK(!p->knows[0] || !p->knows[1] ||
			   hb_bfd_session_tx_us(s) <=
			   hb_bfd_session_rx_us(p->side + !i));
	}
}

/* The result tells the caller to send, so it must not miss a change. */
static void hear(struct hb_bfd_session *s, const struct hb_bfd_pdu *pdu)
{
	const struct hb_bfd_session was = *s;
	bool changed = hb_bfd_session_hear(s, pdu);

	FUZZ_CHECK(changed == (s->state != was.state ||
			       !same(s->told, was.told)));
	FUZZ_CHECK(same(s->told, was.told) || s->polling);
	FUZZ_CHECK(!was.held || s->state == was.state);
	if (!hb_bfd_session_is_up(s))
		return;
	FUZZ_CHECK(pdu->state >= HB_BFD_STATE_INIT);
	FUZZ_CHECK(was.state != HB_BFD_STATE_DOWN ||
		   pdu->state == HB_BFD_STATE_INIT);
}

static void deliver(struct pair *p, int to, const struct hb_bfd_pdu *pdu)
{
	hear(p->side + to, pdu);
	p->knows[to] = true;
	check(p);
}

/* A periodic packet, and perhaps its Final */
static void send(struct pair *p, int from, bool answered)
{
	struct hb_bfd_pdu pdu = say(p->side + from, false);

	if (!hb_bfd_session_may_send(p->side + from) ||
	    !hb_bfd_session_is_periodic(p->side + from))
		return;
	deliver(p, !from, &pdu);
	if (!answered || !(pdu.flags & HB_BFD_F_POLL) ||
	    p->side[!from].state == HB_BFD_STATE_ADMIN_DOWN)
		return;
	pdu = say(p->side + !from, true);
	deliver(p, from, &pdu);
}

static u32 interval(unsigned int bits)
{
	static const u32 us[] = { 100, 3300, 300000, 60000000 };

	return us[bits % ARRAY_SIZE(us)];
}

static void set(struct pair *p, int i, unsigned int bits)
{
	hb_bfd_session_set(p->side + i, &(struct hb_bfd_terms) {
		.times = { interval(bits), interval(bits >> 2) },
		.multiplier = 1 + (bits >> 4 & 3),
		.independent = bits & 0x40,
		.passive = i && bits & 0x80,
	});
}

static void forge(struct pair *p, int to, struct fuzz_in *in)
{
	struct hb_bfd_pdu pdu = { .multiplier = 1, .yours = 1 + to };

	pdu.state = fuzz_take(in, 1) % 4;
	pdu.flags = fuzz_take(in, 1) % 64;
	pdu.mine = 1 + fuzz_take(in, 1);
	pdu.tx_us = fuzz_take(in, 4);
	pdu.rx_us = fuzz_take(in, 4);
	p->forged = true;
	deliver(p, to, &pdu);
}

static void step(struct pair *p, struct fuzz_in *in)
{
	unsigned int byte = fuzz_take(in, 1), i = byte & 1;
	struct hb_bfd_session *s = p->side + i;

	switch (byte >> 1 & 15) {
	case 0:
		hb_bfd_session_expire(s);
		break;
	case 1:
		hb_bfd_session_force(s, byte & 0x20 ? HB_BFD_STATE_ADMIN_DOWN :
				     HB_BFD_STATE_DOWN, 7, byte & 0x60);
		break;
	case 2:
		forge(p, i, in);
		break;
	case 3 ... 5:
		set(p, i, fuzz_take(in, 1));
		break;
	default:
		send(p, i, byte & 0x60);
	}
	check(p);
}

/* A forgery can silence both sides for a detection time. */
static void recover(struct pair *p)
{
	struct hb_bfd_session *s;
	int i;

	for (s = p->side; s < p->side + 2; s++) {
		if (s->held)
			hb_bfd_session_force(s, HB_BFD_STATE_DOWN, 0, false);
		if (!hb_bfd_session_is_periodic(s))
			hb_bfd_session_expire(s);
	}
	check(p);
	for (i = 0; i < 2 * ROUNDS; i++)
		send(p, i & 1, true);
	FUZZ_CHECK(both_up(p));
	for (s = p->side; s < p->side + 2; s++)
		FUZZ_CHECK(!s->polling && same(s->used, s->terms.times));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz_in in = { data, size };
	struct pair p = {};
	int i;

	for (i = 0; i < 2; i++) {
		hb_bfd_session_init(p.side + i, 1 + i);
		set(&p, i, fuzz_take(&in, 1));
	}
	while (in.size)
		step(&p, &in);
	recover(&p);
	return 0;
}
