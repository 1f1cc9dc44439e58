// SPDX-License-Identifier: GPL-2.0
/* Patroni's keys call a replica "running" although its postmaster hangs or its
 * watchdog is missing. A kill of the primary would then end the service.
 *
 * So a replica that fails puts a mark into etcd, and the primary does not count
 * it as a candidate. Only a failure is written, so a replica with an older
 * hb-etcd, or one that may not ask or write, counts by Patroni's keys alone. A
 * mark can only take a lease away, so safety does not depend on it.
 */
#include <errno.h>
#include <string.h>
#include <unistd.h>
#include <arpa/inet.h>

#include "base/array.h"
#include "base/file.h"
#include "integrations/clients/reply.h"
#include "integrations/etcd/key.h"
#include "integrations/etcd/proof.h"

/* Less than the 5 seconds after which a replica reads Patroni's keys again */
#define PERIOD_NS	(4 * NS_PER_SEC)
/* Patroni waits as long for the other members in its leader race. */
#define ANSWER_MS	2000
/* Patroni logs a traceback for each client that lacks a certificate. */
#define REFUSED_NS	(3600 * NS_PER_SEC)
/* The mark outlasts a failed write, but not the daemon that has set it. */
#define MARK_TTL_S	20
/* The code of an SSLRequest in the protocol of PostgreSQL */
#define SSL_REQUEST	80877103

#define SILENT_DATABASE	"its PostgreSQL does not answer"

void proof_init(struct proof *proof, struct daemon *daemon,
		const struct etcd *etcd, const char *group, const char *key,
		const char *self)
{
	*proof = (struct proof){
		.daemon = daemon,
		.etcd = { etcd->http, proof, etcd->settings },
		.key = patroni_fits(key) ? patroni_mark_key(key, self) : NULL,
		.note = hb_printed("/run/hb/patroni-api.%s", group),
	};
}

/* The next questions repeat a write that has failed. */
static void on_marked(void *, const json_t *)
{
}

static void on_unmarked(void *data, const json_t *)
{
	struct proof *proof = data;

	proof->marked = false;
}

static void on_granted(void *data, const json_t *reply)
{
	json_t *lease = json_object_get(reply, "ID");
	struct proof *proof = data;

	if (!lease || !proof->failure)
		return;
	proof->marked = true;
	etcd_call(&proof->etcd, "kv/put",
		  json_pack("{s:o,s:o,s:O}", "key", etcd_encode(proof->key),
			    "value", etcd_encode(proof->failure),
			    "lease", lease),
		  KEY_TIMEOUT_MS, on_marked);
}

static bool is_asking(const struct proof *proof)
{
	return proof->api.running || proof->postmaster;
}

static void conclude(struct proof *proof)
{
	struct etcd *etcd = &proof->etcd;

	if (is_asking(proof))
		return;
	if (proof->found && proof->found != proof->failure)
		hb_warn("this replica could not take over: %s", proof->found);
	proof->failure = proof->found;
	if (proof->failure)
		etcd_call(etcd, "lease/grant",
			  json_pack("{s:i}", "TTL", MARK_TTL_S),
			  KEY_TIMEOUT_MS, on_granted);
	else if (proof->marked)
		etcd_call(etcd, "kv/deleterange",
			  json_pack("{s:o}", "key", etcd_encode(proof->key)),
			  KEY_TIMEOUT_MS, on_unmarked);
}

/* With TLS 1.3, the refusal comes after this end has finished its handshake. */
static bool wants_certificate(const struct http_transfer *api)
{
	return api->failure == HTTP_NO_TLS ||
	       (api->failure == HTTP_UNREACHED && api->after_tls &&
		!api->status);
}

static void reached_note(struct proof *proof)
{
	struct hb_draft draft;

	if (proof->reached)
		return;
	proof->reached = true;
	fprintf(hb_draft_open(&draft), "%s\n", proof->url);
	hb_file_replace(proof->note, &draft, NULL);
}

static bool was_reached(const struct proof *proof)
{
	char url[PATRONI_URL_SIZE + 1];

	return !strcmp(hb_file_line(proof->note, url, sizeof(url)), proof->url);
}

/* A promotion waits for the replay, and the replay can wait for a long query.
 * One answer proves nothing, because the WAL may only just have arrived.
 */
static bool replay_stands_still(struct proof *proof, const json_t *reply)
{
	const json_t *xlog = json_object_get(reply, "xlog");
	json_int_t before = proof->unreplayed, received, replayed;

	received = json_integer_value(json_object_get(xlog,
						      "received_location"));
	replayed = json_integer_value(json_object_get(xlog,
						      "replayed_location"));
	proof->unreplayed = replayed < received ? replayed : 0;
	return before && proof->unreplayed == before;
}

/* Any status is an answer. The URL is meant for the other members, and NAT or a
 * firewall can hide it from this machine. So only a new silence counts.
 */
static void on_api(void *data, const char *error, const char *body)
{
	bool too_dense;
	json_t *reply = reply_load(body, strlen(body), 0, &too_dense);
	struct proof *proof = data;

	if (too_dense || proof->api.failure == HTTP_TOO_LONG)
		hb_warn("Patroni: %s", error ?: REPLY_TOO_DENSE);
	if (proof->api.status)
		reached_note(proof);
	else if (wants_certificate(&proof->api))
		proof->api_ns = hb_deadline(REFUSED_NS);
	else if (proof->reached && !proof->found)
		proof->found = "its Patroni does not answer";
	if (replay_stands_still(proof, reply) && !proof->found)
		proof->found = "it does not replay the WAL that it has";
	if (json_is_true(json_object_get(reply, "watchdog_failed")))
		proof->found = "its Patroni lacks a required watchdog";
	json_decref(reply);
	conclude(proof);
}

/* The request has no secret, so any certificate will do. */
static void api_ask(struct proof *proof, const char *url)
{
	const struct http_request request = {
		.url = url, .tls.trust_all = true, .timeout_ms = ANSWER_MS,
		.done = on_api, .data = proof,
	};

	if (strcmp(url, proof->url) != 0) {
		snprintf(proof->url, sizeof(proof->url), "%s", url);
		proof->reached = was_reached(proof);
		proof->api_ns = 0;
	}
	if (*url && proof->daemon->now_ns >= proof->api_ns)
		http_start(proof->etcd.http, &proof->api, &request);
}

static int postmaster_end(struct proof *proof)
{
	proof->postmaster = sd_event_source_disable_unref(proof->postmaster);
	proof->timer = sd_event_source_disable_unref(proof->timer);
	conclude(proof);
	return 0;
}

/* PostgreSQL would log a connection that ends with unread data. */
static int on_postmaster(sd_event_source *, int fd, uint32_t, void *data)
{
	char answer[256];

	if (recv(fd, answer, sizeof(answer), 0) < 0 && errno == EAGAIN)
		return 0;
	return postmaster_end(data);
}

static int on_postmaster_late(sd_event_source *, uint64_t, void *data)
{
	struct proof *proof = data;

	proof->found = SILENT_DATABASE;
	return postmaster_end(proof);
}

/* The postmaster has to start a process to answer this startup packet. Unlike
 * a login, it needs no user and no free slot, and leaves no error in the log.
 */
static void postmaster_ask(struct proof *proof, struct database *db)
{
	const uint32_t packet[] = { htonl(8), htonl(SSL_REQUEST) };
	int fd = database_connect(db);

	/* So many connections wait that the kernel takes no more. */
	if (fd == -EAGAIN)
		proof->found = SILENT_DATABASE;
	if (fd < 0)
		return;
	if (send(fd, packet, sizeof(packet), MSG_NOSIGNAL) < 0) {
		close(fd);
		return;
	}
	daemon_must(sd_event_add_io(proof->daemon->loop, &proof->postmaster, fd,
				    EPOLLIN, on_postmaster, proof));
	daemon_must(sd_event_source_set_io_fd_own(proof->postmaster, true));
	daemon_timer(proof->daemon, &proof->timer,
		     hb_deadline(ANSWER_MS * NS_PER_MS), on_postmaster_late,
		     proof);
}

void proof_run(struct proof *proof, const struct patroni *patroni,
	       struct database *db)
{
	if (is_asking(proof) || proof->etcd.call.running ||
	    proof->daemon->now_ns < proof->next_ns)
		return;
	proof->next_ns = hb_deadline(PERIOD_NS);
	proof->found = NULL;
	if (patroni->found && patroni->replica) {
		postmaster_ask(proof, db);
		api_ask(proof, patroni->api_url);
	}
	conclude(proof);
}
