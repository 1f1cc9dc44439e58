// SPDX-License-Identifier: GPL-2.0
/* Tell bfdd the states of its requests. Nothing is queued: a request remembers
 * what bfdd has heard, so a bfdd that does not read costs no memory.
 */
#include <sys/param.h>

#include "daemons/frr/frr.h"

#define RETRY_NS	(10 * NS_PER_MS)
#define AT_ONCE		(CONN_WRITE_MAX / DPLANE_STATE_LEN)
/* A verdict waits for at most this number of repeated states. As many after
 * each RETRY_NS are enough for all peers of a node in a second.
 */
#define REPEATS		(2 * AT_ONCE)

/* The states of one write */
struct batch {
	struct request *requests[AT_ONCE];
	struct dplane_state states[AT_ONCE];
	size_t n;
};

/* Returns false if the request needs no message now. */
static bool state_choose(const struct request *request,
			 struct dplane_state *state)
{
	const struct session *session = request->session;

	*state = request->reported;
	state->state = HB_BFD_STATE_DOWN;
	state->discriminator = 0;
	if (request->failed)
		return true;
	if (!request->unsupported && (!session || !session->known))
		return false;
	if (session)
		*state = session->state;
	/* A new peer is no failure of the router (RFC 5882, section 3.3). */
	if (!request->params.enabled ||
	    (session && session->fresh &&
	     request->reported.state == HB_BFD_STATE_UP))
		state->state = HB_BFD_STATE_ADMIN_DOWN;
	else if (request->provisional_ns && state->state == HB_BFD_STATE_UP)
		state->state = HB_BFD_STATE_INIT;
	return request->due || !state_same(state, &request->reported);
}

static bool batch_send(struct frr *frr, struct batch *batch)
{
	unsigned char data[AT_ONCE][DPLANE_STATE_LEN];
	size_t i, n = batch->n;

	for (i = 0; i < n; i++)
		dplane_write_state(data[i], batch->requests[i]->lid,
				   &batch->states[i]);
	if (n && !conns_notify(&frr->conns, data, n * sizeof(*data))) {
		daemon_wake_at(frr->daemon, hb_deadline(RETRY_NS));
		return false;
	}
	for (i = 0; i < n; i++) {
		batch->requests[i]->reported = batch->states[i];
		batch->requests[i]->due = batch->requests[i]->failed;
		batch->requests[i]->repeat = false;
		batch->requests[i]->failed = false;
	}
	batch->n = 0;
	return true;
}

void states_report(struct frr *frr)
{
	bool lost = frr->conns.states_lost;
	struct batch batch;

	batch.n = 0;
	frr->conns.states_lost = false;
	for_each_request(request, frr)
		request->due |= lost;
	for_each_request(request, frr) {
		if (request->deleted ||
		    !state_choose(request, &batch.states[batch.n]))
			continue;
		batch.requests[batch.n++] = request;
		if (batch.n == AT_ONCE && !batch_send(frr, &batch))
			return;
	}
	batch_send(frr, &batch);
}

/* The longer bfdd has read nothing, the later comes the next look. */
void states_repeat(struct frr *frr)
{
	size_t room = conns_are_idle(&frr->conns) ? REPEATS : 0;
	__u64 busy_ns = frr->daemon->now_ns - frr->conns.read_ns;

	for_each_request(request, frr) {
		if (!request->repeat)
			continue;
		if (!room--) {
			daemon_wake_at(frr->daemon,
				       hb_deadline(MAX(RETRY_NS, busy_ns)));
			return;
		}
		request->repeat = false;
		request->due = true;
	}
}

/* The routers have heard AdminDown too. */
void states_revoke(struct frr *frr)
{
	for_each_session(session, frr) {
		session->state.state = HB_BFD_STATE_ADMIN_DOWN;
		session->known = true;
	}
	states_report(frr);
}
