/* SPDX-License-Identifier: GPL-2.0 */
/* HTTP and TLS in an event loop. No function waits, not even for a name server.
 * Only the loop runs the callbacks, and they may start and cancel any transfer.
 * Without memory, the program ends.
 */
#ifndef HB_CLIENTS_HTTP_H
#define HB_CLIENTS_HTTP_H

#include <netinet/in.h>
#include <systemd/sd-event.h>

#include "base/tls.h"

/* The connections that stay open between transfers */
struct http;

enum http_failure {
	HTTP_ANSWERED,		/* with any status */
	HTTP_UNREACHED,		/* no connection, or it has ended */
	HTTP_LATE,
	HTTP_NO_NAME,		/* the host has no address */
	HTTP_BAD_URL,
	HTTP_BAD_CA,		/* its file is unusable */
	HTTP_BAD_CERT,		/* the same for @cert or @key */
	HTTP_UNTRUSTED,		/* the certificate of the server */
	HTTP_NO_TLS,		/* the handshake has failed otherwise */
	HTTP_NO_HTTP,		/* the server speaks something else */
	HTTP_TOO_LONG,
};

/**
 * struct http_request - what to send; http_start() copies all of it
 * @url: where to; http or https
 * @socket: a Unix socket that replaces the host, or NULL
 * @body: what to POST, or NULL for a GET
 * @header: one more line of the header, or NULL
 * @tls: whom to trust, and who this end is
 * @timeout_ms: limit for the whole transfer, or 0
 * @connect_ms: a shorter limit for a new connection, or 0
 * @line: makes the transfer a stream, and gets each line of the reply. A stream
 *	has its own connection, which ends 4 s after the other host dies.
 * @done: the transfer has ended. @error is NULL if the server has answered with
 *	any status, and then @body is its answer.
 * @data: the argument for both callbacks
 * @method: instead of GET or POST, or NULL
 * @headers: further lines of the header and then NULL, or NULL
 * @place: HOST:PORT to connect to instead of that in @url, or NULL
 * @most_mib: the limit for the reply or a line, or 0 for REPLY_MAX_MIB
 */
struct http_request {
	const char *url, *socket, *body, *header;
	struct http_tls tls;
	long timeout_ms, connect_ms;
	void (*line)(void *data, const char *line);
	void (*done)(void *data, const char *error, const char *body);
	void *data;
	const char *method, *const *headers, *place;
	size_t most_mib;
};

/**
 * struct http_transfer - one transfer after the other; all zeros at first
 * @failure: the kind of the last error
 * @status: the status of the last reply or the present stream, such as 200
 * @own_address: this end of the last connection
 * @running: NULL unless a transfer runs
 * @retry_s: the Retry-After of the last reply, or 0
 * @after_tls: the last transfer has made a new connection with TLS
 */
struct http_transfer {
	enum http_failure failure;
	long status;
	char own_address[INET6_ADDRSTRLEN];
	struct http_running *running;
	long long retry_s;
	bool after_tls;
};

struct http *http_new(sd_event *loop);
/* Cancels what @transfer did before. */
void http_start(struct http *http, struct http_transfer *transfer,
		const struct http_request *request);
/* No callback follows, and what has not left this machine yet never will. */
void http_cancel(struct http_transfer *transfer);

#endif
