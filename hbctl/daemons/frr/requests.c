// SPDX-License-Identifier: GPL-2.0
/* What bfdd asks for. A message only changes the request, and the round acts on
 * it, because bfdd sends a new session first with its default intervals.
 */
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "daemons/frr/frr.h"

/* Even without a hold time, bgpd may replace a request. */
#define REPLACE_NS	(200 * NS_PER_MS)
#define RESOLVE_NS	NS_PER_SEC

static const char ambiguous[] =
	"several VRFs have its address or subnet, and FRR does not say which";

static int compare(const void *va, const void *vb)
{
	const struct request *a = va, *b = vb;

	return (a->lid > b->lid) - (a->lid < b->lid);
}

static struct request *request_find(const struct frr *frr, __u32 lid)
{
	struct request **found = tfind(&(struct request){ lid }, &frr->tree,
				       compare);

	return found ? *found : NULL;
}

static struct request *request_add(struct frr *frr, __u32 lid)
{
	struct request *request;

	if (frr->n_requests >= REQUESTS_MAX) {
		if (!frr->overflow)
			hb_warn("sessions beyond %zu stay down", REQUESTS_MAX);
		frr->overflow = true;
		return NULL;
	}
	request = hb_need(calloc(1, sizeof(*request)));
	request->lid = lid;
	request->incomplete = true;
	request->inherited = frr->conns.inherited;
	request->reported.state = HB_BFD_STATE_DOWN;
	request->next = frr->requests;
	frr->requests = request;
	frr->n_requests++;
	hb_need(tsearch(request, &frr->tree, compare));
	return request;
}

static void request_warn(const struct request *request,
			 const struct dplane_message *message)
{
	const struct bfd_key *key = &message->params.key;

	if (message->unsupported &&
	    message->unsupported != request->unsupported)
		journal_say(JOURNAL_REFUSAL, key, "stays down: %s",
			    message->unsupported);
	else if (message->echo && !request->echo)
		journal_say(JOURNAL_LOSS, key,
			    "runs without echo-mode, which hb lacks; its intervals alone decide the detection time");
}

/* The key of a request never changes. But bfdd no longer names a device that
 * has been deleted once, even if it has come back.
 */
static void request_change(struct frr *frr, struct request *request,
			   const struct dplane_message *message)
{
	struct params params = message->params;

	request_warn(request, message);
	if (!request->incomplete)
		params.key = request->params.key;
	if (message->unsupported)
		session_leave(frr, request, 0);
	if (request->session && !params_same(&params, &request->params)) {
		request->session->due_ns = 0;
		request->session->known = false;
	}
	request->params = params;
	request->unsupported = message->unsupported;
	request->echo = message->echo;
	/* bfdd may have set its state to Down. */
	request->due = true;
}

static void counters_answer(struct frr *frr, struct conn *conn,
			    const struct dplane_message *message)
{
	const struct request *request = request_find(frr, message->lid);
	unsigned char answer[DPLANE_COUNTERS_LEN];
	__u64 received = 0, sent = 0;

	if (request && request->session)
		peer_count(frr, request->session, &received, &sent);
	dplane_write_counters(answer, message, received, sent);
	conn_answer(conn, answer, sizeof(answer));
}

bool requests_take(struct conn *conn, const struct dplane_message *message)
{
	struct frr *frr = conn->all->daemon->data;
	struct request *request = request_find(frr, message->lid);
	bool had = request && request->conn == conn;

	if (message->type == DPLANE_COUNTERS_REQUEST)
		counters_answer(frr, conn, message);
	if (message->type == DPLANE_DELETE && request) {
		tdelete(request, &frr->tree, compare);
		request->deleted = true;
	}
	/* What a closing connection brings comes again, and may have come
	 * already.
	 */
	if (message->type != DPLANE_ADD || conn->closing)
		return message->type == DPLANE_DELETE;
	request = request ?: request_add(frr, message->lid);
	if (!request)
		return false;
	request_change(frr, request, message);
	request->conn = conn;
	request->incomplete &= !conn->listed || conn->inherited || had;
	return had;
}

void requests_unlink(struct conn *conn)
{
	struct frr *frr = conn->all->daemon->data;

	for_each_request(request, frr)
		if (request->conn == conn)
			request->conn = NULL;
}

static void request_free(struct frr *frr, struct request **at)
{
	struct request *request = *at;

	session_leave(frr, request, MAX(frr->hold_ns,
					frr->conns.first ? REPLACE_NS : 0));
	if (!request->deleted)
		tdelete(request, &frr->tree, compare);
	*at = request->next;
	frr->n_requests--;
	frr->overflow &= frr->n_requests != 0;
	free(request);
}

/* A device or an address can come after the request. */
static void request_resolve(struct frr *frr, struct request *request)
{
	struct bfd_key key = request->params.key;

	request->vrf_known = vrf_resolve(frr, &key);
	if (!request->vrf_known && vrf_is_ambiguous(frr, &key)) {
		if (!request->unsupported)
			journal_say(JOURNAL_REFUSAL, &key, "stays down: %s",
				    ambiguous);
		request->unsupported = ambiguous;
		session_leave(frr, request, 0);
		return;
	}
	request->unsupported = NULL;
	if (!key_same(&key, &request->params.key))
		session_leave(frr, request, 0);
	request->params.key = key;
	if (!request->session)
		session_join(frr, request);
}

static bool needs_vrf(const struct request *request, bool again)
{
	if (request->unsupported)
		return again && request->unsupported == ambiguous;
	return !request->incomplete &&
	       (!request->session || (again && !request->vrf_known));
}

void requests_tend(struct frr *frr)
{
	bool again = frr->resolve_ns <= frr->daemon->now_ns;
	struct request **at = &frr->requests;

	if (again)
		frr->resolve_ns = frr->daemon->now_ns + RESOLVE_NS;
	while (*at) {
		struct request *request = *at;

		if (request->deleted ||
		    (!request->conn && !frr->conns.renewing)) {
			request_free(frr, at);
			continue;
		}
		if (needs_vrf(request, again))
			request_resolve(frr, request);
		at = &request->next;
	}
}
