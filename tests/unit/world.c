// SPDX-License-Identifier: GPL-2.0
/* Two nodes, a bad network and an attacker, see world.h. */
#include <linux/minmax.h>
#include <linux/prandom.h>
#include <linux/string.h>

#include "world.h"

#define HB_WORLD_CHECK(_w, _true) do {					\
	if (!(_true) && !*(_w)->wrong)					\
		(_w)->wrong = #_true;					\
} while (0)

/* The address of the attacker, who drops what he gets */
#define HB_WORLD_ELSEWHERE	(~0U)

static struct rnd_state hb_world_rnd;

static u64 hb_world_random(void)
{
	return (u64)prandom_u32_state(&hb_world_rnd) << 32 |
	       prandom_u32_state(&hb_world_rnd);
}

/* Packets that are under way stay there. */
static void hb_world_restart(struct hb_world *w, unsigned int who)
{
	struct hb_world_node *node = &w->node[who];

	memset(&node->session, 0, sizeof(node->session));
	hb_session_init(&node->session, hb_world_random);
	node->seq = 0;
	node->silent = 0;
	node->born = w->sent;
	node->peer_born = 0;
}

void hb_world_init(struct hb_world *w)
{
	memset(w, 0, offsetof(struct hb_world, packet));
	w->wrong = "";
	w->address = 1;
	prandom_seed_state(&hb_world_rnd, 1);
	hb_world_restart(w, 0);
	hb_world_restart(w, 1);
}

static void hb_world_lose(struct hb_world *w, unsigned int to, unsigned int nth)
{
	struct hb_world_node *node = &w->node[to];

	node->flying--;
	memmove(&node->flight[nth], &node->flight[nth + 1],
		(node->flying - nth) * sizeof(node->flight[0]));
}

/* A packet of B reaches A only if A is at @address. */
static void hb_world_send(struct hb_world *w, unsigned int from, u64 session,
			  u64 echo, unsigned int address)
{
	struct hb_world_node *node = &w->node[from], *peer = &w->node[!from];

	if (peer->flying == HB_WORLD_FLIGHT)
		hb_world_lose(w, !from, 0);
	w->packet[w->sent] = (struct hb_world_packet) {
		.pdu.type = HB_WIRE_BEAT,
		.pdu.incarnation = node->born,
		.pdu.session = session,
		.pdu.echo = echo,
		.pdu.seq = ++node->seq,
		.to = !from,
		.born = node->born,
		.from = w->address,
	};
	if (!from || !w->roams || address == w->address)
		peer->flight[peer->flying++] = w->sent;
	w->sent++;
}

static void hb_world_beat(struct hb_world *w, unsigned int from)
{
	struct hb_session *s = &w->node[from].session;

	hb_world_send(w, from, s->mine, s->theirs, w->known);
}

static void hb_world_tick(struct hb_world *w, unsigned int from)
{
	if (++w->node[from].silent > HB_WORLD_SILENT)
		hb_session_end(&w->node[from].session);
	hb_world_beat(w, from);
}

static bool hb_world_means_life(enum hb_heard heard)
{
	return heard == HB_HEARD_LIFE || heard == HB_HEARD_NEW;
}

/* Must the packet mean nothing to node @to? The node accepted it before, or it
 * is older than this life of the node, or the node sent it.
 */
static bool hb_world_stale(const struct hb_world *w, unsigned int nr,
			   unsigned int to)
{
	const struct hb_world_packet *packet = &w->packet[nr];

	return packet->heard || packet->to != to || nr < w->node[to].born;
}

static void hb_world_check_life(struct hb_world *w, unsigned int nr,
				unsigned int to, const struct hb_session *was)
{
	const struct hb_session *s = &w->node[to].session;
	const struct hb_world_packet *packet = &w->packet[nr];

	HB_WORLD_CHECK(w, !hb_world_stale(w, nr, to));
	/* After a life of the peer its earlier lives are over. */
	HB_WORLD_CHECK(w, packet->born >= w->node[to].peer_born);
	HB_WORLD_CHECK(w, s->mine == packet->pdu.echo);
	HB_WORLD_CHECK(w, s->theirs == packet->pdu.session);
	HB_WORLD_CHECK(w, s->rx_seq == packet->pdu.seq);
	HB_WORLD_CHECK(w, s->mine != was->ended_mine);
}

static enum hb_heard hb_world_judge(struct hb_world *w, unsigned int nr,
				    unsigned int to)
{
	const struct hb_pdu *pdu = &w->packet[nr].pdu;
	struct hb_session *s = &w->node[to].session;
	struct hb_session was = *s;
	enum hb_heard heard = hb_session_hear(s, pdu);

	if (hb_world_means_life(heard))
		hb_world_check_life(w, nr, to, &was);
	if (hb_session_moves(s, &was, pdu))
		HB_WORLD_CHECK(w, !hb_world_stale(w, nr, to));
	if (heard == HB_HEARD_LIFE)
		HB_WORLD_CHECK(w, s->rx_seq > was.rx_seq);
	if (heard == HB_HEARD_ENDED) {
		HB_WORLD_CHECK(w, !hb_world_stale(w, nr, to));
		was.ended_seq = pdu->seq;
	}
	if (!hb_world_means_life(heard))
		HB_WORLD_CHECK(w, !memcmp(s, &was, sizeof(was)));
	return heard;
}

/* B follows A. Only a life that has asked from the known address may replace
 * a living one.
 */
static void hb_world_follow(struct hb_world *w, unsigned int nr,
			    unsigned int from, const struct hb_session *was)
{
	const struct hb_world_packet *packet = &w->packet[nr];

	if (!packet->pdu.echo && from == w->known)
		w->welcome = max(w->welcome, packet->born);
	if (!hb_session_moves(&w->node[1].session, was, &packet->pdu))
		return;
	if (hb_session_live(was) && packet->born != w->node[1].peer_born)
		HB_WORLD_CHECK(w, packet->born <= w->welcome);
	w->known = from;
}

static void hb_world_hear_from(struct hb_world *w, unsigned int nr,
			       unsigned int to, unsigned int from)
{
	struct hb_world_packet *packet = &w->packet[nr];
	struct hb_world_node *node = &w->node[to];
	const struct hb_session was = node->session;
	u64 theirs = packet->pdu.session;
	enum hb_heard heard;

	if (!w->roams)
		from = w->address;
	if (to && from != w->known && w->roams &&
	    hb_session_is_rival(&was, node->peer_born, &packet->pdu))
		return;
	heard = hb_world_judge(w, nr, to);
	if (to)
		hb_world_follow(w, nr, from, &was);
	w->heard[heard]++;
	if (node->logged < HB_WORLD_LOG)
		node->log[node->logged++] = HB_WORLD_LETTERS[heard];
	packet->heard |= packet->to == to;
	if (hb_world_means_life(heard)) {
		node->silent = 0;
		node->peer_born = packet->born;
	}
	if (heard == HB_HEARD_ASK)
		hb_world_send(w, to, hb_session_answer(&node->session, theirs),
			      theirs, from);
}

void hb_world_hear(struct hb_world *w, unsigned int nr, unsigned int to)
{
	hb_world_hear_from(w, nr, to, w->packet[nr].from);
}

void hb_world_replay_all(struct hb_world *w)
{
	unsigned int nr, to;

	for (nr = 0; nr < w->sent; nr++)
		for (to = 0; to < 2; to++)
			if (hb_world_stale(w, nr, to))
				hb_world_judge(w, nr, to);
}

bool hb_world_matched(const struct hb_world *w)
{
	const struct hb_session *a = &w->node[0].session;
	const struct hb_session *b = &w->node[1].session;

	return hb_session_live(a) && hb_session_live(b) &&
	       a->mine == b->theirs && b->mine == a->theirs;
}

static void hb_world_deliver(struct hb_world *w, unsigned int to,
			     unsigned int nth)
{
	unsigned int nr = w->node[to].flight[nth];

	hb_world_lose(w, to, nth);
	hb_world_hear(w, nr, to);
}

static void hb_world_deliver_all(struct hb_world *w)
{
	unsigned int to;

	while (w->node[0].flying || w->node[1].flying)
		for (to = 0; to < 2; to++)
			if (w->node[to].flying)
				hb_world_deliver(w, to, 0);
}

static void hb_world_settle(struct hb_world *w)
{
	unsigned int ticks;

	hb_world_deliver_all(w);
	for (ticks = 0; !hb_world_matched(w) && ticks < 10; ticks++) {
		hb_world_tick(w, 0);
		hb_world_tick(w, 1);
		hb_world_deliver_all(w);
	}
	HB_WORLD_CHECK(w, ticks <= HB_WORLD_SETTLED);
	if (!w->roams)
		return;
	/* One heartbeat takes the address back from a copy that came first. */
	hb_world_beat(w, 0);
	hb_world_deliver_all(w);
	HB_WORLD_CHECK(w, w->known == w->address);
}

/* What the network does with a packet under way to node @to */
static void hb_world_carry(struct hb_world *w, unsigned int to, u8 what)
{
	struct hb_world_node *node = &w->node[to];

	if (!node->flying)
		return;
	if (strchr("<>", what))
		hb_world_deliver(w, to, 0);
	else if (strchr("{}", what))
		hb_world_deliver(w, to, node->flying - 1);
	else if (strchr("()", what))
		hb_world_lose(w, to, 0);
	else
		hb_world_hear(w, node->flight[0], to);
}

/* The attacker finds old packets too: from 192 on in steps of 8. */
static void hb_world_replay(struct hb_world *w, unsigned int back)
{
	bool elsewhere = back % 2;
	unsigned int nr;

	if (!w->sent)
		return;
	back = back < 64 ? back : (back - 56) * 8;
	nr = w->sent - 1 - back % w->sent;
	hb_world_hear_from(w, nr, w->packet[nr].to,
			   elsewhere ? HB_WORLD_ELSEWHERE : w->packet[nr].from);
}

static void hb_world_move(struct hb_world *w)
{
	w->roams = true;
	w->address++;
}

void hb_world_step(struct hb_world *w, u8 what)
{
	static const char letters[] = "abtuABxy<>{}()-+";
	const char *at = what ? strchr(letters, what) : NULL;
	unsigned int who = at ? (at - letters) % 2 : 0;

	/* No step sends more packets than that. */
	if (w->sent + 4 * HB_WORLD_FLIGHT > HB_WORLD_PACKETS)
		return;
	if (what >= 128)
		hb_world_replay(w, what - 128);
	else if (what == 's')
		hb_world_settle(w);
	else if (what == 'm')
		hb_world_move(w);
	else if (!at)
		return;
	else if (strchr("ab", what))
		hb_world_beat(w, who);
	else if (strchr("tu", what))
		hb_world_tick(w, who);
	else if (strchr("AB", what))
		hb_world_restart(w, who);
	else if (strchr("xy", what))
		hb_session_end(&w->node[who].session);
	else
		hb_world_carry(w, who, what);
}
