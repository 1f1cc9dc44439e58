// SPDX-License-Identifier: GPL-2.0
/* Tell bfdd the states of its orders. Nothing is queued: an order remembers
 * what bfdd has heard, so a bfdd that does not read costs no memory.
 */
#include <sys/param.h>

#include "daemons/frr/frr.h"

#define RETRY_NS	(10 * NS_PER_MS)
#define AT_ONCE		(LINK_WRITE_MAX / DPLANE_STATE_LEN)
/* A verdict waits for at most this number of repeated states. As many after
 * each RETRY_NS are enough for all peers of a node in a second.
 */
#define REPEATS		(2 * AT_ONCE)

/* The states of one write */
struct batch {
	struct order *orders[AT_ONCE];
	struct dplane_state states[AT_ONCE];
	size_t n;
};

/* Returns false if the order needs no message now. */
static bool state_choose(const struct order *order, struct dplane_state *state)
{
	const struct session *session = order->session;

	*state = order->told;
	state->state = HB_BFD_STATE_DOWN;
	state->discriminator = 0;
	if (order->fell)
		return true;
	if (!order->unfit && (!session || !session->known))
		return false;
	if (session)
		*state = session->state;
	/* A new peer is no failure of the router (RFC 5882, section 3.3). */
	if (!order->terms.enabled ||
	    (session && session->fresh && order->told.state == HB_BFD_STATE_UP))
		state->state = HB_BFD_STATE_ADMIN_DOWN;
	else if (order->draft_ns && state->state == HB_BFD_STATE_UP)
		state->state = HB_BFD_STATE_INIT;
	return order->due || !state_same(state, &order->told);
}

static bool batch_send(struct frr *frr, struct batch *batch)
{
	unsigned char data[AT_ONCE][DPLANE_STATE_LEN];
	size_t i, n = batch->n;

	for (i = 0; i < n; i++)
		dplane_write_state(data[i], batch->orders[i]->lid,
				   &batch->states[i]);
	if (n && !links_say(&frr->links, data, n * sizeof(*data))) {
		daemon_wake_at(frr->daemon, hb_deadline(RETRY_NS));
		return false;
	}
	for (i = 0; i < n; i++) {
		batch->orders[i]->told = batch->states[i];
		batch->orders[i]->due = batch->orders[i]->fell;
		batch->orders[i]->repeat = false;
		batch->orders[i]->fell = false;
	}
	batch->n = 0;
	return true;
}

void states_tell(struct frr *frr)
{
	bool lost = frr->links.voice_lost;
	struct batch batch;

	batch.n = 0;
	frr->links.voice_lost = false;
	for_each_order(order, frr)
		order->due |= lost;
	for_each_order(order, frr) {
		if (order->deleted ||
		    !state_choose(order, &batch.states[batch.n]))
			continue;
		batch.orders[batch.n++] = order;
		if (batch.n == AT_ONCE && !batch_send(frr, &batch))
			return;
	}
	batch_send(frr, &batch);
}

/* The longer bfdd has read nothing, the later comes the next look. */
void states_repeat(struct frr *frr)
{
	size_t room = links_are_idle(&frr->links) ? REPEATS : 0;
	__u64 busy_ns = frr->daemon->now_ns - frr->links.read_ns;

	for_each_order(order, frr) {
		if (!order->repeat)
			continue;
		if (!room--) {
			daemon_wake_at(frr->daemon,
				       hb_deadline(MAX(RETRY_NS, busy_ns)));
			return;
		}
		order->repeat = false;
		order->due = true;
	}
}

/* The routers have heard AdminDown too. */
void states_revoke(struct frr *frr)
{
	for_each_session(session, frr) {
		session->state.state = HB_BFD_STATE_ADMIN_DOWN;
		session->known = true;
	}
	states_tell(frr);
}
