// SPDX-License-Identifier: GPL-2.0
/* Servers, credentials, pages and pauses */
#include <curl/curl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/file.h"
#include "integrations/clients/kube.h"

/* A server that has died with a node must not delay the report of that death.
 * If all servers are too slow for this limit, it doubles for a while.
 */
#define TIMEOUT_MS	1000L
#define SLOW_MAX	4
#define SLOW_NS		(60 * NS_PER_SEC)
/* The same for a page of a list */
#define LIST_MS		3000L
#define PAUSES_MAX	10
#define PAUSE_MAX_S	60
#define SERVERS \
	"/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes"

void kube_init(struct kube *kube, sd_event *loop, const char *file)
{
	*kube = (struct kube){ loop, http_new(loop), file };
}

__u64 kube_random(__u64 limit)
{
	__u64 number = hb_clock_ns(CLOCK_REALTIME);

	if (getrandom(&number, sizeof(number), GRND_NONBLOCK) < 0)
		number /= NS_PER_US;
	return number % limit;
}

void kube_timer(struct kube *kube, sd_event_source **timer, __u64 at_ns,
		sd_event_time_handler_t handler, void *data)
{
	*timer = sd_event_source_disable_unref(*timer);
	if (sd_event_add_time(kube->loop, timer, CLOCK_MONOTONIC,
			      at_ns / NS_PER_US + 1, 1, handler, data) < 0)
		hb_need(NULL);
}

static size_t servers_count(const struct kube *kube)
{
	return MAX(kube->config.n + kube->n_found, 1);
}

/* NULL without a kubeconfig */
static const struct kube_server *server_at(const struct kube *kube, size_t at)
{
	if (!kube->config.n)
		return NULL;
	at %= servers_count(kube);
	return at < kube->config.n ? &kube->config.servers[at] :
				     &kube->found[at - kube->config.n];
}

const char *kube_place(const struct kube *kube, size_t number)
{
	if (!kube->config.n || number > servers_count(kube))
		return NULL;
	return server_at(kube, number - 1)->place;
}

static void config_renew(struct kube *kube)
{
	const struct stat *old = &kube->stamp;
	struct stat st = { };

	if (!stat(kube->file, &st) && kube->config.n &&
	    st.st_ino == old->st_ino && st.st_size == old->st_size &&
	    st.st_ctim.tv_sec == old->st_ctim.tv_sec &&
	    st.st_ctim.tv_nsec == old->st_ctim.tv_nsec)
		return;
	kube->stamp = st;
	kube->at = 0;
	kube->n_found = 0;
	kubeconfig_free(&kube->config);
	kubeconfig_read(&kube->config, kube->file, kube->flaw);
}

/* As with kubectl, no token travels without TLS. False is an error. */
static bool token_line(struct kube *kube, const char *url, char **line)
{
	const char *token = kube->config.token, *file = kube->config.token_file;
	char text[16384];

	if (strncmp(url, "https:", 6) != 0 || (!token && !file))
		return true;
	/* Only the file is rotated, so it comes first. */
	if (file && kubeconfig_is_token(hb_file_line(file, text, sizeof(text))))
		token = text;
	if (!token) {
		snprintf(kube->flaw, sizeof(kube->flaw),
			 "the tokenFile %.200s is missing, or has no token",
			 HB_TEXT(file));
		return false;
	}
	*line = hb_printed("Authorization: Bearer %s", token);
	return true;
}

/* A connection keeps its certificate, also after that has expired. libcurl
 * compares texts before it uses one again, but of a file only the name.
 */
static void certificate_load(struct http_tls *tls, char *text, size_t size)
{
	FILE *fp = tls->cert ? fopen(tls->cert, "re") : NULL;
	size_t len = fp ? fread(text, 1, size, fp) : 0;

	if (fp)
		fclose(fp);
	if (!len || len == size)
		return;
	text[len] = 0;
	tls->cert = NULL;
	tls->cert_pem = text;
}

const char *kube_send(struct kube *kube, struct http_transfer *transfer,
		      const char *path, const char *type,
		      struct http_request how)
{
	char content[96], certificate[32768], *token = NULL, *url;
	const char *const headers[] = {
		"User-Agent: hb/" HB_VERSION, "Accept: application/json",
		how.body ? content : NULL, NULL
	};
	const struct kube_server *server;

	config_renew(kube);
	server = server_at(kube, kube->at);
	if (!server || !token_line(kube, server->url, &token))
		return kube->flaw;
	snprintf(content, sizeof(content), "Content-Type: %s",
		 type ?: "application/json");
	if (!hb_time_left(kube->slow_ns))
		kube->slow = 0;
	url = hb_printed("%s%s", server->url, path);
	how.url = url;
	how.place = server->place;
	how.header = token;
	how.headers = headers;
	how.tls = kube->config.tls;
	certificate_load(&how.tls, certificate, sizeof(certificate));
	how.connect_ms = TIMEOUT_MS << kube->slow;
	if (!how.line)
		how.timeout_ms <<= kube->slow;
	http_start(kube->http, transfer, &how);
	free(url);
	free(token);
	return NULL;
}

static void server_skip(struct kube *kube)
{
	kube->at = (kube->at + 1) % servers_count(kube);
}

__u64 kube_note(struct kube *kube, size_t at,
		const struct http_transfer *transfer, struct kube_reply *reply)
{
	const struct kube_server *server = server_at(kube, at);
	char *why = hb_printed("Kubernetes at %s: %s",
			       server ? server->place : "?", reply->why);
	__u64 pause_s = MIN(MAX(transfer->retry_s, 1), PAUSE_MAX_S);

	hb_fmt_text(why, reply->why, sizeof(reply->why));
	free(why);
	/* A proxy can know other users than the servers behind it. */
	if (reply->result == KUBE_UNKNOWN_USER)
		kube->at = 0;
	/* Many requests fail together, and the first has moved on already. */
	if (reply->result == KUBE_FAILED && at == kube->at)
		server_skip(kube);
	if (reply->result != KUBE_THROTTLED)
		return 0;
	return hb_deadline(pause_s * NS_PER_SEC);
}

void kube_avoid(struct kube *kube, const char *address)
{
	char start[KUBE_PLACE_SIZE];

	snprintf(start, sizeof(start), strchr(address, ':') ? "[%s]:" : "%s:",
		 address);
	for (size_t i = 0; kube->config.n && i < servers_count(kube); i++)
		if (!strncmp(server_at(kube, kube->at)->place, start,
			     strlen(start)))
			server_skip(kube);
}

void kube_cancel(struct kube_call *call)
{
	http_cancel(&call->transfer);
	sd_event_source_disable_unref(call->timer);
	free(call->path);
	free(call->page);
	free(call->old_page);
	free(call->body);
	*call = (struct kube_call){ .resume_ns = call->resume_ns };
}

static void call_end(struct kube_call *call, struct kube_reply *reply)
{
	struct kube_request request = call->request;

	reply->unsure = call->unsure;
	kube_cancel(call);
	request.done(request.data, reply);
	json_decref(reply->body);
}

static int on_due(sd_event_source *source, uint64_t us, void *data);

static void try_plan(struct kube_call *call)
{
	kube_timer(call->kube, &call->timer, call->resume_ns, on_due, call);
}

static char *page_query(const char *token)
{
	char *escaped = hb_need(curl_easy_escape(NULL, token, 0));
	char *query = hb_printed("&continue=%s", escaped);

	curl_free(escaped);
	return query;
}

/* These two return why the list is of no use, or NULL. */
static const char *items_take(struct kube_call *call, const char *items,
			      struct kube_reply *item)
{
	if (!items)
		return "the reply is not a list";
	for (;;) {
		*item = kube_item_next(&items);
		if (!item->body)
			return item->result ? item->why : NULL;
		if (++call->objects <= REPLY_MEMBERS_MAX)
			call->request.item(call->request.data, item->body);
		json_decref(item->body);
		if (call->objects > REPLY_MEMBERS_MAX)
			return KUBE_TOO_MANY;
	}
}

/* Each token is compared with that of page 1, 2, 4, 8 and so on, whichever came
 * last. This finds a circle of any length.
 */
static const char *page_turn(struct kube_call *call, const char *token)
{
	free(call->page);
	call->page = *token ? page_query(token) : NULL;
	if (!call->page)
		return NULL;
	if (call->old_page && !strcmp(call->page, call->old_page))
		return "it repeats a continue token, so the list has no end";
	if (++call->pages == KUBE_PAGES_MAX)
		return "the list " REPLY_EXCEEDS(KUBE_PAGES_MAX, "pages");
	if (powerof2(call->pages)) {
		free(call->old_page);
		call->old_page = hb_need(strdup(call->page));
	}
	return NULL;
}

/* Returns whether another page follows. The caller has a part of the list by
 * now, so a failure ends the request. The next request gets another server.
 */
static bool page_take(struct kube_call *call, struct kube_reply *page)
{
	const char *token = KUBE_TEXT(page->body, "metadata", "continue");
	struct kube_reply item;
	const char *why = items_take(call, page->items, &item) ?:
			  page_turn(call, token);

	call->failures = 0;
	call->pauses = 0;
	if (!why)
		return call->page;
	json_decref(page->body);
	*page = (struct kube_reply){ KUBE_FAILED };
	snprintf(page->why, sizeof(page->why), "%s", why);
	if (!call->request.only)
		kube_note(call->kube, call->at, &call->transfer, page);
	return false;
}

/* Returns whether to try again. The first server is the one that the operator
 * knows, so its failure is told.
 */
static bool failure_take(struct kube_call *call, struct kube_reply *reply)
{
	struct kube *kube = call->kube;

	if (call->request.only)
		return false;
	call->resume_ns = kube_note(kube, call->at, &call->transfer, reply);
	if (reply->result == KUBE_THROTTLED)
		return ++call->pauses < PAUSES_MAX;
	if (reply->result != KUBE_FAILED)
		return false;
	if (!call->failures++ || !call->at)
		memcpy(call->why, reply->why, sizeof(call->why));
	if (call->failures < servers_count(kube))
		return true;
	memcpy(reply->why, call->why, sizeof(reply->why));
	if (call->transfer.retry_s > 0)
		call->resume_ns = hb_deadline(NS_PER_SEC *
					      MIN(call->transfer.retry_s,
						  PAUSE_MAX_S));
	if (call->transfer.failure == HTTP_LATE) {
		kube->slow = MIN(kube->slow + 1, SLOW_MAX);
		kube->slow_ns = hb_deadline(SLOW_NS);
	}
	return false;
}

static void try_end(void *data, const char *error, const char *body)
{
	struct kube_call *call = data;
	struct kube_reply reply = kube_reply_of(&call->transfer, error, body);

	/* A server that gives up, or its proxy, does not undo the request. */
	call->unsure |= error || call->transfer.status == 502 ||
			call->transfer.status == 504;
	if (reply.result ? failure_take(call, &reply) :
			   call->request.item && page_take(call, &reply)) {
		json_decref(reply.body);
		try_plan(call);
	} else {
		call_end(call, &reply);
	}
}

static int on_due(sd_event_source *, uint64_t, void *data)
{
	struct kube_call *call = data;
	const struct kube_request *request = &call->request;
	struct kube_reply reply = { KUBE_REFUSED };
	size_t usual = call->kube->at;
	const char *flaw;
	char *path;

	if (!hb_time_left(request->until_ns)) {
		call_end(call, &(struct kube_reply){ KUBE_EXPIRED });
		return 0;
	}
	path = hb_printed("%s%s", call->path, call->page ?:
			  request->cached ? "&resourceVersion=0" : "");
	if (request->only)
		call->kube->at = request->only - 1;
	flaw = kube_send(call->kube, &call->transfer, path, request->type,
			 (struct http_request){
		.method = request->method, .body = call->body,
		.timeout_ms = request->item ? LIST_MS : TIMEOUT_MS,
		.most_mib = request->item ? REPLY_PAGE_MAX_MIB : 0,
		.done = try_end, .data = call,
	});
	free(path);
	call->at = call->kube->at;
	if (request->only)
		call->kube->at = usual;
	if (flaw) {
		snprintf(reply.why, sizeof(reply.why), "%s", flaw);
		call_end(call, &reply);
	}
	return 0;
}

void kube_call(struct kube *kube, struct kube_call *call,
	       const struct kube_request *request)
{
	kube_cancel(call);
	call->kube = kube;
	call->request = *request;
	call->path = hb_need(strdup(request->path));
	if (request->body)
		call->body = hb_need(json_dumps(request->body, JSON_COMPACT));
	json_decref(request->body);
	try_plan(call);
}

/* A server that hangs must not be tried twice. Returns how many are left. */
static size_t known_drop(const struct kube *kube, struct kube_server *v,
			 size_t n)
{
	hb_for_each(known, kube->config.servers, kube->config.n)
		for (size_t i = n; i--;)
			if (!strcmp(v[i].place, known->place))
				v[i] = v[--n];
	return n;
}

/* Each node begins with another server, so that they share the load. */
static void on_found(void *data, const struct kube_reply *reply)
{
	struct kube *kube = data;
	const struct kube_server *used = server_at(kube, kube->at);
	struct kube_server *v, *mixed;
	size_t n = kube_servers_of(reply->body, &v), first;

	n = known_drop(kube, v, n);
	if (n && used) {
		mixed = hb_need(calloc(n, sizeof(*v)));
		first = kube_random(n);
		for (size_t i = 0; i < n; i++)
			if (!strcmp(v[i].place, used->place) &&
			    kube->at >= kube->config.n)
				first = i;
		for (size_t i = 0; i < n; i++)
			mixed[i] = v[(first + i) % n];
		free(kube->found);
		kube->found = mixed;
		kube->n_found = n;
		kube->at = MIN(kube->at, kube->config.n);
	}
	free(v);
}

void kube_search(struct kube *kube)
{
	kube_call(kube, &kube->search, &(struct kube_request){
		.path = SERVERS, .done = on_found, .data = kube,
	});
}
