// SPDX-License-Identifier: GPL-2.0
/* The start, one round and the end of a witness */
#include "witness.h"

/* A flood must not keep heartbeats and verdicts waiting. A socket of the usual
 * size holds fewer packets than this.
 */
#define ROUND_PACKETS	1024

static int id_order(const void *va, const void *vb)
{
	const struct peer *a = va, *b = vb;

	return (a->id > b->id) - (a->id < b->id);
}

static struct peer *peer_find(const struct witness *w, u64 id)
{
	return bsearch(&(struct peer){ .id = id }, w->peers, w->config->n_peers,
		       sizeof(*w->peers), id_order);
}

static void peer_start(struct witness *w, struct peer *p,
		       const struct config_peer *config)
{
	p->config = config;
	p->id = hb_auth_node_id(config->name);
	p->asking_ns = w->now;
	p->due_ns = w->now;
	for (unsigned int i = 0; i < config->n_keys; i++)
		hb_auth_set_key(&p->keys, i, config->key[i], w->id, p->id);
	hb_session_init(&p->session, system_random);
	groups_contact(w, p, HB_CONTACT_AWAITED);
}

void witness_start(struct witness *w, const struct config *config)
{
	*w = (struct witness){
		.config = config,
		.id = hb_auth_node_id(config->name),
		.incarnation = system_random() ?: 1,
		.now = system_now(),
		.peers = hb_need(calloc(config->n_peers, sizeof(*w->peers))),
		.groups = hb_need(calloc(config->n_groups, sizeof(*w->groups))),
	};
	for (size_t i = 0; i < config->n_groups; i++)
		group_start(w, &w->groups[i], &config->groups[i]);
	for (size_t i = 0; i < config->n_peers; i++)
		peer_start(w, &w->peers[i], &config->peers[i]);
	qsort(w->peers, config->n_peers, sizeof(*w->peers), id_order);
	report_start(w);
}

static int authenticate(const struct peer *p, const struct hb_pdu *pdu,
			const u8 *buf)
{
	if (!(pdu->flags & HB_WIRE_F_TAG))
		return HB_A_STATS_RX_DROP_UNSIGNED;
	if (!hb_auth_verify(&p->keys, buf, pdu->length))
		return HB_A_STATS_RX_DROP_TAG;
	return 0;
}

/* There is one session for each peer, so two paths would take it from each
 * other all the time.
 */
static bool is_unused(const struct config *config, const struct in6_addr *addr)
{
	for (unsigned int i = 0; i < config->n_unused; i++)
		if (IN6_ARE_ADDR_EQUAL(addr, &config->unused[i]))
			return true;
	return false;
}

/* Nothing but the log changes before the tag is verified. */
static void packet_take(struct witness *w, const u8 *buf, size_t len,
			const struct route *from)
{
	struct peer *p = NULL;
	struct hb_pdu pdu;
	int drop = hb_wire_decode(buf, len, &pdu);

	if (is_unused(w->config, &from->local))
		return;
	if (!drop && pdu.dst != w->id)
		drop = HB_A_STATS_RX_DROP_DESTINATION;
	if (!drop) {
		p = peer_find(w, pdu.src);
		drop = p ? authenticate(p, &pdu, buf) : HB_A_STATS_RX_DROP_PEER;
	}
	if (!drop)
		drop = peer_hear(w, p, &pdu, from);
	if (drop)
		report_drop(w, drop, p, from);
}

/* The process can stop between any two lines, so the order matters twice. A
 * promise counts from the reading after its packet, because an earlier time
 * would cut it short. A verdict has the reading before the socket was found
 * empty, so a heartbeat that waits there is no silence. All else only gets more
 * careful with an old reading.
 */
static void socket_empty(struct witness *w)
{
	u8 buf[HB_WIRE_MAX_LEN + 1];
	struct route from;
	ssize_t len;

	w->now = system_now();
	for (int i = 0; i < ROUND_PACKETS; i++) {
		len = system_receive(buf, sizeof(buf), &from);
		if (len < 0)
			break;
		w->now = system_now();
		packet_take(w, buf, len, &from);
	}
}

static void ballots_hasten(struct witness *w, struct group *g)
{
	g->b.send_now = false;
	for_each_peer(p, w)
		if (member_number(g, p->id) != HB_NOBODY)
			peer_hasten_ballot(p, w->now);
}

u64 witness_round(struct witness *w)
{
	u64 next = U64_MAX;

	socket_empty(w);
	for_each_peer(p, w)
		next = min(next, peer_judge(w, p));
	for_each_group(g, w) {
		next = min(next, group_step(g, w->now));
		if (g->b.send_now)
			ballots_hasten(w, g);
	}
	for_each_peer(p, w) {
		peer_send_due(w, p);
		next = min(next, p->due_ns);
	}
	return min(next, report_changes(w));
}

void witness_leave(struct witness *w)
{
	w->now = system_now();
	for_each_peer(p, w)
		peer_say_goodbye(w, p);
}
