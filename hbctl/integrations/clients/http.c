// SPDX-License-Identifier: GPL-2.0
/* libcurl's multi interface, driven by sd-event */
#include <curl/curl.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/array.h"
#include "base/clock.h"
#include "integrations/clients/http.h"
#include "integrations/clients/reply.h"

/* An older libcurl waits for the name server when a transfer ends during its
 * lookup. So a timer of this file replaces libcurl's timeouts meanwhile, and a
 * transfer that nobody wants any more stays until the lookup is over.
 */
#define LOOKUPS_BLOCK	(!CURL_AT_LEAST_VERSION(7, 87, 0))

struct http {
	sd_event *loop;
	sd_event_source *timer;
	CURLM *multi;
};

/* libcurl forbids its callbacks to start or cancel a transfer. So they only
 * collect @text and @result, and the event @deliver passes these on. A canceled
 * transfer has no @deliver. @lookup is the timer of a lookup that would block.
 */
struct http_running {
	struct http *http;
	struct http_request request;
	CURL *easy;
	struct curl_slist *header, *place;
	sd_event_source *deliver, *lookup;
	__u64 start_ns;
	char *text;
	size_t room, len, taken;
	bool ended, full;
	CURLcode result;
	char error[CURL_ERROR_SIZE];
};

/* What this file asks of libcurl and sd-event fails only without memory. */
static void must(bool ok)
{
	if (!ok)
		hb_need(NULL);
}

static void running_free(struct http_running *run)
{
	if (!run)
		return;
	run->deliver = sd_event_source_disable_unref(run->deliver);
	if (run->lookup) {
		sd_event_source_set_enabled(run->lookup, SD_EVENT_OFF);
		return;
	}
	curl_multi_remove_handle(run->http->multi, run->easy);
	curl_easy_cleanup(run->easy);
	curl_slist_free_all(run->header);
	curl_slist_free_all(run->place);
	free(run->text);
	free(run);
}

void http_cancel(struct http_transfer *transfer)
{
	running_free(transfer->running);
	transfer->running = NULL;
}

static enum http_failure failure_of(CURLcode result)
{
	switch (result) {
	case CURLE_OK:
		return HTTP_ANSWERED;
	case CURLE_OPERATION_TIMEDOUT:
		return HTTP_LATE;
	case CURLE_COULDNT_RESOLVE_HOST:
		return HTTP_NO_NAME;
	case CURLE_URL_MALFORMAT:
		return HTTP_BAD_URL;
	case CURLE_SSL_CACERT_BADFILE:
		return HTTP_BAD_CA;
	case CURLE_SSL_CERTPROBLEM:
	case CURLE_BAD_FUNCTION_ARGUMENT:
		return HTTP_BAD_CERT;
	case CURLE_PEER_FAILED_VERIFICATION:
		return HTTP_UNTRUSTED;
	case CURLE_SSL_CONNECT_ERROR:
		return HTTP_NO_TLS;
	case CURLE_UNSUPPORTED_PROTOCOL:
	case CURLE_WEIRD_SERVER_REPLY:
		return HTTP_NO_HTTP;
	default:
		return HTTP_UNREACHED;
	}
}

static const char *error_of(struct http_running *run)
{
	if (run->full)
		snprintf(run->error, sizeof(run->error),
			 "%s exceeds hb's limit of %zu MiB",
			 run->request.line ? "a line of the watch" :
					     "the reply",
			 run->request.most_mib);
	return *run->error ? run->error : curl_easy_strerror(run->result);
}

static void finish(struct http_transfer *transfer)
{
	struct http_running *run = transfer->running;
	const char *error = error_of(run);
	curl_off_t retry_s = 0, tls_us = 0;
	char *address = NULL;
	long connects = 0;

	curl_easy_getinfo(run->easy, CURLINFO_RETRY_AFTER, &retry_s);
	transfer->retry_s = retry_s;
	curl_easy_getinfo(run->easy, CURLINFO_APPCONNECT_TIME_T, &tls_us);
	curl_easy_getinfo(run->easy, CURLINFO_NUM_CONNECTS, &connects);
	transfer->after_tls = tls_us && connects;
	curl_easy_getinfo(run->easy, CURLINFO_RESPONSE_CODE, &transfer->status);
	curl_easy_getinfo(run->easy, CURLINFO_LOCAL_IP, &address);
	snprintf(transfer->own_address, sizeof(transfer->own_address), "%s",
		 address ?: "");
	transfer->failure = run->full ? HTTP_TOO_LONG : failure_of(run->result);
	transfer->running = NULL;
	run->request.done(run->request.data, run->result ? error : NULL,
			  run->text ?: "");
	running_free(run);
}

/* One callback each time, because it can end the transfer. */
static int deliver(sd_event_source *source, void *data)
{
	struct http_transfer *transfer = data;
	struct http_running *run = transfer->running;
	char *line = run->text ? run->text + run->taken : NULL;
	char *end = NULL;

	if (line && run->request.line)
		end = memchr(line, '\n', run->len - run->taken);
	if (end) {
		*end = 0;
		curl_easy_getinfo(run->easy, CURLINFO_RESPONSE_CODE,
				  &transfer->status);
		run->taken = end + 1 - run->text;
		sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
		run->request.line(run->request.data, line);
	} else if (run->ended) {
		finish(transfer);
	}
	return 0;
}

static size_t collect(char *bytes, size_t one, size_t n, void *data)
{
	struct http_running *run = data;
	char *text;

	run->full = run->len - run->taken + n > run->request.most_mib << 20;
	if (run->full)
		return 0;
	run->len -= run->taken;
	text = hb_text_grow(run->text, &run->room, run->len + one * n + 1);
	if (run->taken)
		memmove(text, text + run->taken, run->len);
	memcpy(text + run->len, bytes, n);
	run->len += n;
	text[run->len] = 0;
	run->text = text;
	run->taken = 0;
	/* Otherwise each piece of a long line would cause a search in it. */
	if (memchr(bytes, '\n', n))
		sd_event_source_set_enabled(run->deliver, SD_EVENT_ONESHOT);
	return n;
}

static void running_end(struct http_running *run, CURLcode result)
{
	run->ended = true;
	run->result = result;
	if (run->deliver)
		sd_event_source_set_enabled(run->deliver, SD_EVENT_ONESHOT);
	else
		running_free(run);
}

static void limit(CURL *easy, long timeout_ms, long connect_ms)
{
	curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, timeout_ms);
	curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, connect_ms);
}

static int lookup_late(sd_event_source *, uint64_t, void *data)
{
	struct http_running *run = data;

	snprintf(run->error, sizeof(run->error), "Resolving timed out");
	running_end(run, CURLE_OPERATION_TIMEDOUT);
	return 0;
}

static int lookup_begin(void *, void *, void *data)
{
	struct http_running *run = data;
	long ms = run->request.connect_ms ?: run->request.timeout_ms;
	__u64 at = run->start_ns + ms * NS_PER_MS;

	limit(run->easy, 0, 0);
	must(sd_event_add_time(run->http->loop, &run->lookup, CLOCK_MONOTONIC,
			       ms ? at / NS_PER_US : UINT64_MAX, 1,
			       lookup_late, run) >= 0);
	return 0;
}

static void lookup_end(struct http_running *run)
{
	if (run->lookup)
		limit(run->easy, run->request.timeout_ms,
		      run->request.connect_ms);
	run->lookup = sd_event_source_disable_unref(run->lookup);
}

static int advance(struct http *http, curl_socket_t fd, int events)
{
	struct http_running *run;
	CURLMsg *msg;
	int n;

	curl_multi_socket_action(http->multi, fd, events, &n);
	while ((msg = curl_multi_info_read(http->multi, &n))) {
		curl_easy_getinfo(msg->easy_handle, CURLINFO_PRIVATE, &run);
		lookup_end(run);
		running_end(run, run->ended ? run->result : msg->data.result);
	}
	return 0;
}

static int socket_ready(sd_event_source *, int fd, uint32_t events, void *http)
{
	return advance(http, fd, (events & ~EPOLLOUT ? CURL_CSELECT_IN : 0) |
				 (events & EPOLLOUT ? CURL_CSELECT_OUT : 0));
}

static int socket_watch(CURL *, curl_socket_t fd, int what, void *data,
			void *old)
{
	uint32_t events = (what & CURL_POLL_IN ? EPOLLIN : 0) |
			  (what & CURL_POLL_OUT ? EPOLLOUT : 0);
	sd_event_source *source = NULL;
	struct http *http = data;

	sd_event_source_disable_unref(old);
	must(!events || sd_event_add_io(http->loop, &source, fd, events,
					socket_ready, http) >= 0);
	curl_multi_assign(http->multi, fd, source);
	return 0;
}

static int timer_due(sd_event_source *, uint64_t, void *http)
{
	return advance(http, CURL_SOCKET_TIMEOUT, 0);
}

static int timer_set(CURLM *, long ms, void *data)
{
	__u64 at = hb_clock_ns(CLOCK_MONOTONIC) + ms * NS_PER_MS;
	struct http *http = data;

	sd_event_source_set_time(http->timer, ms > 0 ? at / NS_PER_US + 1 : 0);
	sd_event_source_set_enabled(http->timer,
				    ms < 0 ? SD_EVENT_OFF : SD_EVENT_ONESHOT);
	return 0;
}

struct http *http_new(sd_event *loop)
{
	struct http *http = hb_need(calloc(1, sizeof(*http)));

	http->loop = loop;
	http->multi = hb_need(curl_multi_init());
	must(sd_event_add_time(loop, &http->timer, CLOCK_MONOTONIC, UINT64_MAX,
			       1, timer_due, http) >= 0);
	curl_multi_setopt(http->multi, CURLMOPT_SOCKETFUNCTION, socket_watch);
	curl_multi_setopt(http->multi, CURLMOPT_SOCKETDATA, http);
	curl_multi_setopt(http->multi, CURLMOPT_TIMERFUNCTION, timer_set);
	curl_multi_setopt(http->multi, CURLMOPT_TIMERDATA, http);
	return http;
}

/* The kernel would go on sending a request after its timeout. If the other host
 * returned, it would then take an outdated request for the latest.
 */
static int socket_prepare(void *data, curl_socket_t fd, curlsocktype)
{
	const struct linger discard = { .l_onoff = 1 };
	const int on = 1, probes = 3;
	struct http_running *run = data;

	lookup_end(run);
	if (!run->deliver || run->ended)
		return CURL_SOCKOPT_ERROR;
	setsockopt(fd, SOL_SOCKET, SO_LINGER, &discard, sizeof(discard));
	if (!run->request.line)
		return CURL_SOCKOPT_OK;
	setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &on, sizeof(on));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &on, sizeof(on));
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof(probes));
	return CURL_SOCKOPT_OK;
}

static void configure_pem(CURL *easy, CURLoption option, const char *pem)
{
	struct curl_blob blob = {
		(void *)pem, pem ? strlen(pem) : 0, CURL_BLOB_COPY
	};

	if (pem)
		curl_easy_setopt(easy, option, &blob);
}

#if CURL_AT_LEAST_VERSION(7, 77, 0)
static void configure_authority(CURL *easy, const struct http_tls *tls)
{
	configure_pem(easy, CURLOPT_CAINFO_BLOB, tls->ca_pem);
	curl_easy_setopt(easy, CURLOPT_CAINFO, tls->ca);
}
#else
/* This libcurl reads authorities only from files. It reuses a connection for
 * the same name, so each text keeps its file for ever.
 */
static const char *file_of(const char *pem)
{
	static struct authority {
		struct authority *next;
		char *pem, file[32];
	} *all;
	struct authority *each;
	int fd;

	for (each = all; each; each = each->next)
		if (!strcmp(each->pem, pem))
			return each->file;
	fd = memfd_create("authority", MFD_CLOEXEC);
	must(fd >= 0 && write(fd, pem, strlen(pem)) == (ssize_t)strlen(pem));
	each = hb_need(malloc(sizeof(*each)));
	*each = (struct authority){ all, hb_need(strdup(pem)) };
	snprintf(each->file, sizeof(each->file), "/proc/self/fd/%d", fd);
	all = each;
	return each->file;
}

static void configure_authority(CURL *easy, const struct http_tls *tls)
{
	curl_easy_setopt(easy, CURLOPT_CAINFO,
			 tls->ca_pem ? file_of(tls->ca_pem) : tls->ca);
}
#endif

static void configure_tls(CURL *easy, const struct http_tls *tls)
{
	curl_easy_setopt(easy, CURLOPT_SSLCERT, tls->cert);
	curl_easy_setopt(easy, CURLOPT_SSLKEY, tls->key);
	/* Otherwise OpenSSL would ask for the password on the terminal. */
	curl_easy_setopt(easy, CURLOPT_KEYPASSWD, "");
	configure_pem(easy, CURLOPT_SSLCERT_BLOB, tls->cert_pem);
	configure_pem(easy, CURLOPT_SSLKEY_BLOB, tls->key_pem);
	if (tls->ca || tls->ca_pem) {
		configure_authority(easy, tls);
		/* libcurl can have the system's folder built in. */
		curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
	}
	if (tls->trust_all) {
		curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 0L);
		curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L);
	}
}

static void configure(struct http_running *run, const struct http_request *req)
{
	long stream = !!req->line;
	CURL *easy = run->easy;

	curl_easy_setopt(easy, CURLOPT_PRIVATE, run);
	curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, run->error);
	curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, collect);
	curl_easy_setopt(easy, CURLOPT_WRITEDATA, run);
	curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, socket_prepare);
	curl_easy_setopt(easy, CURLOPT_SOCKOPTDATA, run);
	curl_easy_setopt(easy, CURLOPT_FRESH_CONNECT, stream);
	curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, stream);
	limit(easy, req->timeout_ms, req->connect_ms);
	curl_easy_setopt(easy, CURLOPT_HTTPHEADER, run->header);
	curl_easy_setopt(easy, CURLOPT_CONNECT_TO, run->place);
	curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, req->method);
	/* HTTP/2 would keep the connection of a canceled request. */
	curl_easy_setopt(easy, CURLOPT_HTTP_VERSION,
			 (long)CURL_HTTP_VERSION_1_1);
	curl_easy_setopt(easy, CURLOPT_RESOLVER_START_DATA, run);
	curl_easy_setopt(easy, CURLOPT_RESOLVER_START_FUNCTION,
			 LOOKUPS_BLOCK ? lookup_begin : NULL);
#if !LOOKUPS_BLOCK
	/* Let the thread of a canceled lookup end by itself. */
	curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);
#endif
#if CURL_AT_LEAST_VERSION(7, 85, 0)
	curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
#else
	curl_easy_setopt(easy, CURLOPT_PROTOCOLS,
			 (long)(CURLPROTO_HTTP | CURLPROTO_HTTPS));
#endif
	curl_easy_setopt(easy, CURLOPT_UNIX_SOCKET_PATH, req->socket);
	configure_tls(easy, &req->tls);
	must(!curl_easy_setopt(easy, CURLOPT_PROXY, "") &&
	     !curl_easy_setopt(easy, CURLOPT_URL, req->url));
	if (req->body)
		must(!curl_easy_setopt(easy, CURLOPT_COPYPOSTFIELDS,
				       req->body));
}

static void lists_make(struct http_running *run, const struct http_request *req)
{
	char *place;

	if (req->header)
		run->header = hb_need(curl_slist_append(NULL, req->header));
	for (const char *const *line = req->headers; line && *line; line++)
		run->header = hb_need(curl_slist_append(run->header, *line));
	if (!req->place)
		return;
	must(asprintf(&place, "::%s", req->place) >= 0);
	run->place = hb_need(curl_slist_append(NULL, place));
	free(place);
}

void http_start(struct http *http, struct http_transfer *transfer,
		const struct http_request *request)
{
	struct http_running *run = hb_need(malloc(sizeof(*run)));

	http_cancel(transfer);
	transfer->running = run;
	*run = (struct http_running){ http, *request };
	run->request.most_mib = request->most_mib ?: REPLY_MAX_MIB;
	run->start_ns = hb_clock_ns(CLOCK_MONOTONIC);
	run->easy = hb_need(curl_easy_init());
	lists_make(run, request);
	configure(run, request);
	must(sd_event_add_defer(http->loop, &run->deliver, deliver,
				transfer) >= 0);
	must(!curl_multi_add_handle(http->multi, run->easy));
}
