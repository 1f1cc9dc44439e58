// SPDX-License-Identifier: GPL-2.0
/* What bfdd asks for. A message only changes the order, and the round acts on
 * it, because bfdd sends a new session first with its default intervals.
 */
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "daemons/frr/frr.h"

/* Even without a hold time, bgpd may replace an order. */
#define REPLACE_NS	(200 * NS_PER_MS)
#define PLACE_NS	NS_PER_SEC

static const char ambiguous[] =
	"several VRFs have its address or subnet, and FRR does not say which";

static int compare(const void *va, const void *vb)
{
	const struct order *a = va, *b = vb;

	return (a->lid > b->lid) - (a->lid < b->lid);
}

static struct order *order_find(const struct frr *frr, __u32 lid)
{
	struct order **found = tfind(&(struct order){ lid }, &frr->tree,
				     compare);

	return found ? *found : NULL;
}

static struct order *order_add(struct frr *frr, __u32 lid)
{
	struct order *order;

	if (frr->n_orders >= ORDERS_MAX) {
		if (!frr->overflow)
			hb_warn("sessions beyond %zu stay down", ORDERS_MAX);
		frr->overflow = true;
		return NULL;
	}
	order = hb_need(calloc(1, sizeof(*order)));
	order->lid = lid;
	order->rough = true;
	order->inherited = frr->links.inherited;
	order->told.state = HB_BFD_STATE_DOWN;
	order->next = frr->orders;
	frr->orders = order;
	frr->n_orders++;
	hb_need(tsearch(order, &frr->tree, compare));
	return order;
}

static void order_warn(const struct order *order,
		       const struct dplane_message *message)
{
	const struct way *way = &message->terms.way;

	if (message->unfit && message->unfit != order->unfit)
		journal_say(JOURNAL_REFUSAL, way, "stays down: %s",
			    message->unfit);
	else if (message->echo && !order->echo)
		journal_say(JOURNAL_LOSS, way,
			    "runs without echo-mode, which hb lacks; its intervals alone decide the detection time");
}

/* The way of an order never changes. But bfdd no longer names a device that has
 * been deleted once, even if it has come back.
 */
static void order_change(struct frr *frr, struct order *order,
			 const struct dplane_message *message)
{
	struct terms terms = message->terms;

	order_warn(order, message);
	if (!order->rough)
		terms.way = order->terms.way;
	if (message->unfit)
		session_leave(frr, order, 0);
	if (order->session && !terms_same(&terms, &order->terms)) {
		order->session->due_ns = 0;
		order->session->known = false;
	}
	order->terms = terms;
	order->unfit = message->unfit;
	order->echo = message->echo;
	/* bfdd may have set its state to Down. */
	order->due = true;
}

static void counters_answer(struct frr *frr, struct link *link,
			    const struct dplane_message *request)
{
	const struct order *order = order_find(frr, request->lid);
	unsigned char answer[DPLANE_COUNTERS_LEN];
	__u64 received = 0, sent = 0;

	if (order && order->session)
		peer_count(frr, order->session, &received, &sent);
	dplane_write_counters(answer, request, received, sent);
	link_answer(link, answer, sizeof(answer));
}

bool orders_take(struct link *link, const struct dplane_message *message)
{
	struct frr *frr = link->all->daemon->data;
	struct order *order = order_find(frr, message->lid);
	bool had = order && order->link == link;

	if (message->type == DPLANE_COUNTERS_REQUEST)
		counters_answer(frr, link, message);
	if (message->type == DPLANE_DELETE && order) {
		tdelete(order, &frr->tree, compare);
		order->deleted = true;
	}
	/* What a closing link brings comes again, and may have come already. */
	if (message->type != DPLANE_ADD || link->closing)
		return message->type == DPLANE_DELETE;
	order = order ?: order_add(frr, message->lid);
	if (!order)
		return false;
	order_change(frr, order, message);
	order->link = link;
	order->rough &= !link->listed || link->inherited || had;
	return had;
}

void orders_unlink(struct link *link)
{
	struct frr *frr = link->all->daemon->data;

	for_each_order(order, frr)
		if (order->link == link)
			order->link = NULL;
}

static void order_free(struct frr *frr, struct order **at)
{
	struct order *order = *at;

	session_leave(frr, order, MAX(frr->hold_ns,
				      frr->links.first ? REPLACE_NS : 0));
	if (!order->deleted)
		tdelete(order, &frr->tree, compare);
	*at = order->next;
	frr->n_orders--;
	frr->overflow &= frr->n_orders != 0;
	free(order);
}

/* A device or an address can come after the order. */
static void order_place(struct frr *frr, struct order *order)
{
	struct way way = order->terms.way;

	order->placed = vrf_place(frr, &way);
	if (!order->placed && vrf_is_ambiguous(frr, &way)) {
		if (!order->unfit)
			journal_say(JOURNAL_REFUSAL, &way, "stays down: %s",
				    ambiguous);
		order->unfit = ambiguous;
		session_leave(frr, order, 0);
		return;
	}
	order->unfit = NULL;
	if (!way_same(&way, &order->terms.way))
		session_leave(frr, order, 0);
	order->terms.way = way;
	if (!order->session)
		session_join(frr, order);
}

static bool needs_place(const struct order *order, bool again)
{
	if (order->unfit)
		return again && order->unfit == ambiguous;
	return !order->rough && (!order->session || (again && !order->placed));
}

void orders_tend(struct frr *frr)
{
	bool again = frr->place_ns <= frr->daemon->now_ns;
	struct order **at = &frr->orders;

	if (again)
		frr->place_ns = frr->daemon->now_ns + PLACE_NS;
	while (*at) {
		struct order *order = *at;

		if (order->deleted || (!order->link && !frr->links.renewing)) {
			order_free(frr, at);
			continue;
		}
		if (needs_place(order, again))
			order_place(frr, order);
		at = &order->next;
	}
}
