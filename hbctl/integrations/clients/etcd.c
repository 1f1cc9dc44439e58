// SPDX-License-Identifier: GPL-2.0
/* Endpoints, logins and the encoding of etcd's JSON gateway */
#include <resolv.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/message.h"
#include "integrations/clients/etcd.h"
#include "integrations/clients/outcome.h"
#include "integrations/clients/reply.h"

/* A login costs etcd a password hash, which is slow on purpose. If it timed
 * out, the next one would begin while etcd still works on the last.
 */
#define LOGIN_MS	5000
#define LOGIN_NS	(5 * NS_PER_SEC)
/* The default of etcdctl */
#define SLOW_MS		5000
/* The pause after another error that the next try would get too */
#define PAUSE_NS	NS_PER_SEC
#define QUIET_NS	(60 * NS_PER_SEC)

void etcd_init(struct etcd *etcd, struct http *http, void *data)
{
	*etcd = (struct etcd){ http, data };
	etcdctl_read(&etcd->settings);
}

void etcd_rewind(struct etcd *etcd)
{
	etcd->at = 0;
}

void etcd_skip(struct etcd *etcd)
{
	etcd->at = (etcd->at + 1) % etcd->settings.n;
}

void etcd_forgive(struct etcd *etcd)
{
	*etcd->trouble = 0;
	etcd->failures = 0;
	etcd->unfit = false;
	etcd->resume_ns = 0;
}

/* @how has the callbacks and the time limits. */
static void post(struct etcd *etcd, const char *path, const json_t *request,
		 struct http_request how)
{
	const struct etcd_endpoint *to = &etcd->settings.endpoints[etcd->at];
	const char *token = etcd->settings.token ?: etcd->token;
	char *body = json_dumps(request, 0), *url, *header = NULL;

	if (asprintf(&url, "%s/v3/%s", to->url, path) < 0 ||
	    (token && asprintf(&header, "Authorization: %s", token) < 0))
		hb_need(NULL);
	how.url = url;
	how.socket = to->socket;
	/* etcd refuses this, but would take an empty body for a request. */
	how.body = body ?: "?";
	how.header = header;
	how.tls = etcd->settings.tls;
	how.data = etcd;
	http_start(etcd->http, how.line ? &etcd->stream : &etcd->call, &how);
	free(header);
	free(url);
	free(body);
}

static void token_drop(struct etcd *etcd)
{
	free(etcd->token);
	etcd->token = NULL;
	etcd->open = false;
}

/* One line for each endpoint, and one for a refused login. Requests that work
 * can alternate with those that are denied.
 */
static void failure_say(struct etcd *etcd, enum outcome_kind kind,
			const char *text)
{
	if (kind != OUTCOME_DENIED) {
		if (!*etcd->trouble ||
		    (kind < OUTCOME_DENIED && etcd->told > OUTCOME_DENIED))
			hb_warn("%s", text);
		etcd->failing = true;
	} else if (hb_clock_ns(CLOCK_MONOTONIC) >= etcd->quiet_ns) {
		hb_warn("%s", text);
		etcd->quiet_ns = hb_deadline(QUIET_NS);
	}
}

/* Only an error of one endpoint is worth a try at the next. */
static void failure_note(struct etcd *etcd, const struct outcome *outcome)
{
	const char *name = etcd->settings.endpoints[etcd->at].name;
	bool of_all = outcome->kind < OUTCOME_UNFIT;
	char text[sizeof(etcd->trouble)];

	snprintf(text, sizeof(text), "etcd at %s: %s", HB_TEXT(name),
		 outcome->why);
	failure_say(etcd, outcome->kind, text);
	etcd->failures++;
	etcd->unfit |= outcome->kind == OUTCOME_UNFIT;
	if (of_all || etcd->failures % etcd->settings.n == 0) {
		/* The text stays, although it can tell how long a try took. */
		if (!*etcd->trouble || etcd->told != outcome->kind)
			memcpy(etcd->trouble, text, sizeof(text));
		etcd->told = outcome->kind;
		if (outcome->kind == OUTCOME_DENIED || (!of_all && etcd->unfit))
			etcd->resume_ns = hb_deadline(PAUSE_NS);
		else if (of_all)
			etcd->resume_ns = hb_deadline(LOGIN_NS);
		etcd->unfit = false;
	}
	if (!of_all)
		etcd_skip(etcd);
}

static void call_end(struct etcd *etcd, const struct outcome *outcome)
{
	const char *name = etcd->settings.endpoints[etcd->at].name;

	if (outcome->reply) {
		if (etcd->failing)
			hb_warn("etcd at %s answers", HB_TEXT(name));
		etcd->failing = false;
		etcd_forgive(etcd);
	} else {
		failure_note(etcd, outcome);
	}
	json_decref(etcd->request);
	etcd->request = NULL;
	etcd->answer(etcd->data, outcome->reply);
}

static bool can_log_in(const struct etcd *etcd)
{
	return etcd->settings.user && !etcd->settings.token;
}

static bool must_log_in(const struct etcd *etcd)
{
	return can_log_in(etcd) && !etcd->token && !etcd->open;
}

static void call_send(struct etcd *etcd);

static struct outcome call_outcome(const struct etcd *etcd, const char *error,
				   const char *body)
{
	return outcome_of(&etcd->settings, &etcd->settings.endpoints[etcd->at],
			  &etcd->call, error, body);
}

/* Without authentication, etcdctl goes on too. That is how operators switch it
 * on without an outage.
 */
static void login_take(void *data, const char *error, const char *body)
{
	struct etcd *etcd = data;
	struct outcome outcome = call_outcome(etcd, error, body);
	const char *token = json_string_value(json_object_get(outcome.reply,
							      "token"));

	if (token && !strpbrk(token, "\r\n"))
		etcd->token = hb_need(strdup(token));
	else
		etcd->open = outcome.kind <= OUTCOME_OPEN;
	if (outcome.kind == OUTCOME_PASSWORD)
		etcd->whole_name = !etcd->whole_name;
	if (must_log_in(etcd))
		call_end(etcd, &outcome);
	else
		call_send(etcd);
	json_decref(outcome.reply);
}

static void call_take(void *data, const char *error, const char *body)
{
	struct etcd *etcd = data;
	struct outcome outcome = call_outcome(etcd, error, body);

	/* A token expires after five minutes. A new or restored etcd answers
	 * nothing, because it waits for the log entry that made the token.
	 */
	if (outcome.kind == OUTCOME_TOKEN ||
	    (etcd->call.failure == HTTP_LATE && *etcd->trouble &&
	     !hb_time_left(etcd->login_ns + LOGIN_NS)))
		token_drop(etcd);
	if (outcome.kind == OUTCOME_TOKEN && can_log_in(etcd) && !etcd->renewed)
		call_send(etcd);
	else
		call_end(etcd, &outcome);
	json_decref(outcome.reply);
}

/* Next to a password, NAME:PASSWORD is all name for etcdctl, but the files of
 * some users mean both by it. So logins that fail try each reading in turn.
 */
static json_t *login_of(const struct etcd *etcd)
{
	const char *user = etcd->settings.user, *colon = strchr(user, ':');
	const char *password = etcd->settings.password;

	if (!colon || (password && etcd->whole_name))
		return json_pack("{s:s,s:s}", "name", user, "password",
				 password ?: "");
	return json_pack("{s:s%,s:s}", "name", user, (size_t)(colon - user),
			 "password", colon + 1);
}

static void call_send(struct etcd *etcd)
{
	struct http_request how = { .timeout_ms = etcd->timeout_ms,
				    .done = call_take };
	json_t *login;

	etcd->sent_ns = hb_clock_ns(CLOCK_MONOTONIC);
	if (etcd->slow) {
		how.connect_ms = etcd->timeout_ms;
		how.timeout_ms = MAX(etcd->timeout_ms, SLOW_MS);
	}
	if (!must_log_in(etcd)) {
		post(etcd, etcd->path, etcd->request, how);
		return;
	}
	etcd->renewed = true;
	etcd->login_ns = etcd->sent_ns;
	how.connect_ms = etcd->timeout_ms;
	how.timeout_ms = MAX(etcd->timeout_ms, LOGIN_MS);
	how.done = login_take;
	login = login_of(etcd);
	post(etcd, "auth/authenticate", login, how);
	json_decref(login);
}

void etcd_call(struct etcd *etcd, const char *path, json_t *request,
	       long timeout_ms, etcd_reply_fn *answer)
{
	json_decref(etcd->request);
	etcd->path = path;
	etcd->request = request;
	etcd->timeout_ms = MAX(timeout_ms, etcd->settings.timeout_ms);
	etcd->renewed = false;
	etcd->answer = answer;
	call_send(etcd);
}

static void stream_take(void *data, const char *line)
{
	bool too_dense;
	json_t *reply = reply_load(line, strlen(line), 0, &too_dense);
	const json_t *result = json_object_get(reply, "result");
	struct etcd *etcd = data;

	/* A member that stops sends an error as its last line. */
	if (!json_is_object(result)) {
		if (too_dense)
			hb_warn("etcd: " REPLY_TOO_DENSE);
		else
			hb_warn("etcd ends the stream: %s",
				HB_TEXT(outcome_message(reply) ?: line));
		http_cancel(&etcd->stream);
		result = NULL;
	}
	etcd->take(etcd->data, result);
	json_decref(reply);
}

static void stream_end(void *data, const char *error, const char *)
{
	struct etcd *etcd = data;

	if (etcd->stream.failure == HTTP_TOO_LONG)
		hb_warn("etcd: %s", error);
	etcd->take(etcd->data, NULL);
}

void etcd_stream(struct etcd *etcd, const char *path, json_t *request,
		 etcd_reply_fn *take)
{
	etcd->take = take;
	post(etcd, path, request,
	     (struct http_request){ .line = stream_take, .done = stream_end });
	json_decref(request);
}

json_t *etcd_encode(const char *text)
{
	char buf[2048];
	int len = b64_ntop((const u_char *)text, strlen(text), buf,
			   sizeof(buf));

	return len < 0 ? NULL : json_string(buf);
}

void etcd_decode(const json_t *item, char *buf, size_t size)
{
	int len = b64_pton(json_string_value(item) ?: "", (u_char *)buf,
			   size - 1);

	buf[len < 0 || memchr(buf, 0, len) ? 0 : len] = 0;
}

__u64 etcd_number(const json_t *object, const char *key)
{
	return strtoull(json_string_value(json_object_get(object, key)) ?: "",
			NULL, 10);
}
