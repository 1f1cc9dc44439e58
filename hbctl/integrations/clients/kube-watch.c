// SPDX-License-Identifier: GPL-2.0
/* A watch goes on from the last version that it has seen, on any server. Only
 * if the servers have forgotten that version, all Nodes are listed again.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/clock.h"
#include "integrations/clients/kube-watch.h"

/* A page of real Nodes has about 1 MB of JSON. */
#define PAGE		100
/* The server ends a watch after one to two times this. If it has not done so
 * after the grace, it hangs.
 */
#define WATCH_S		300
#define GRACE_S		30
/* Nothing tells that a watch works, except that it does not end. */
#define LASTS_NS	(2 * NS_PER_SEC)
/* The pause doubles, because thousands of nodes wait for the same servers. */
#define PAUSE_NS	(250 * NS_PER_MS)
#define DOUBLINGS	6

static int on_due(sd_event_source *source, uint64_t us, void *data);

static void stop(struct kube_watch *watch)
{
	http_cancel(&watch->stream);
	kube_cancel(&watch->list);
	free(watch->v);
	watch->v = NULL;
	watch->n = 0;
}

static void go_on(struct kube_watch *watch)
{
	__u64 pause = PAUSE_NS << MIN(watch->failures, DOUBLINGS);

	stop(watch);
	pause = watch->failures ? pause / 2 + kube_random(pause) : 0;
	kube_timer(watch->kube, &watch->timer,
		   MAX(hb_deadline(pause), watch->resume_ns), on_due, watch);
}

/* The end of one connection is no trouble, since servers restart. */
static void fail(struct kube_watch *watch, const struct kube_reply *reply,
		 bool of_all)
{
	if (reply->result == KUBE_EXPIRED)
		*watch->version = 0;
	watch->failures++;
	go_on(watch);
	if (of_all ||
	    watch->failures > watch->kube->config.n + watch->kube->n_found)
		watch->ops->trouble(watch->data, reply->why);
}

static void stream_fail(struct kube_watch *watch, struct kube_reply *reply)
{
	bool of_all = reply->result == KUBE_REFUSED ||
		      reply->result == KUBE_UNKNOWN_USER || reply->too_large;

	watch->resume_ns = kube_note(watch->kube, watch->at, &watch->stream,
				     reply);
	fail(watch, reply, of_all);
}

static bool node_read(const struct kube_watch *watch, const json_t *object,
		      struct kube_node *node)
{
	return (watch->ops->read ?: kube_node_of)(object, node);
}

static void line_take(void *data, const char *line)
{
	struct kube_watch *watch = data;
	enum kube_change change;
	struct kube_reply reply;
	struct kube_node node;

	/* stream_end() gets this text too. */
	if (watch->stream.status != 200)
		return;
	reply = kube_line_of(line, &change);
	watch->known += (change == KUBE_ADDED) - (change == KUBE_DELETED);
	/* If a new list is as long, it fails too. */
	if (watch->known > REPLY_MEMBERS_MAX) {
		json_decref(reply.body);
		reply = (struct kube_reply){
			KUBE_EXPIRED, NULL, KUBE_TOO_MANY, .too_large = true,
		};
	}
	if (reply.result) {
		stream_fail(watch, &reply);
		return;
	}
	kube_word(watch->version, sizeof(watch->version),
		  KUBE_TEXT(reply.body, "metadata", "resourceVersion"));
	if (change != KUBE_BOOKMARK && node_read(watch, reply.body, &node))
		watch->ops->changed(watch->data, &node, change == KUBE_DELETED);
	json_decref(reply.body);
}

static void stream_end(void *data, const char *error, const char *body)
{
	struct kube_watch *watch = data;
	struct kube_reply reply;

	if (!error && watch->stream.status == 200) {
		if (watch->lasts) {
			go_on(watch);
			return;
		}
		error = "it ends each watch at once";
	}
	reply = kube_reply_of(&watch->stream, error, body);
	json_decref(reply.body);
	reply.result = reply.result ?: KUBE_FAILED;
	stream_fail(watch, &reply);
}

static int on_lasts(sd_event_source *, uint64_t, void *data)
{
	struct kube_watch *watch = data;

	watch->lasts = true;
	watch->failures = 0;
	kube_search(watch->kube);
	watch->ops->trouble(watch->data, NULL);
	return 0;
}

static void stream_open(struct kube_watch *watch)
{
	long seconds = WATCH_S + (long)kube_random(WATCH_S);
	struct kube_reply reply = { KUBE_REFUSED };
	struct kube *kube = watch->kube;
	const char *flaw;
	char path[384];

	snprintf(path, sizeof(path),
		 "%s?%swatch=1&allowWatchBookmarks=true&timeoutSeconds=%ld&resourceVersion=%s",
		 watch->ops->collection ?: KUBE_NODES, watch->ops->query,
		 seconds, watch->version);
	flaw = kube_send(kube, &watch->stream, path, NULL,
			 (struct http_request){
		.timeout_ms = (seconds + GRACE_S) * 1000,
		.line = line_take, .done = stream_end, .data = watch,
	});
	watch->at = kube->at;
	watch->lasts = false;
	kube_timer(kube, &watch->timer, hb_deadline(LASTS_NS << kube->slow),
		   on_lasts, watch);
	if (flaw) {
		snprintf(reply.why, sizeof(reply.why), "%s", flaw);
		fail(watch, &reply, true);
	}
}

static void item_take(void *data, const json_t *object)
{
	struct kube_watch *watch = data;
	struct kube_node node;

	if (node_read(watch, object, &node))
		*hb_append(watch->v, watch->n) = node;
}

static void list_end(void *data, const struct kube_reply *reply)
{
	static const struct kube_reply odd = {
		KUBE_FAILED, NULL, "the list of Nodes has no resourceVersion"
	};
	struct kube_watch *watch = data;

	if (reply->result) {
		fail(watch, reply, reply->result != KUBE_EXPIRED);
	} else if (!kube_word(watch->version, sizeof(watch->version),
			      KUBE_TEXT(reply->body, "metadata",
					"resourceVersion"))) {
		fail(watch, &odd, true);
	} else {
		watch->known = (long)watch->n;
		watch->ops->listed(watch->data, watch->v, watch->n);
		stop(watch);
		stream_open(watch);
	}
}

static int on_due(sd_event_source *, uint64_t, void *data)
{
	struct kube_watch *watch = data;
	char path[256];

	if (*watch->version) {
		stream_open(watch);
		return 0;
	}
	snprintf(path, sizeof(path), "%s?%slimit=%d",
		 watch->ops->collection ?: KUBE_NODES, watch->ops->query, PAGE);
	kube_call(watch->kube, &watch->list, &(struct kube_request){
		.path = path, .item = item_take, .done = list_end,
		.data = watch,
	});
	return 0;
}

void kube_watch_start(struct kube_watch *watch)
{
	watch->failures = 0;
	go_on(watch);
}

void kube_watch_list(struct kube_watch *watch)
{
	*watch->version = 0;
	kube_watch_start(watch);
}
