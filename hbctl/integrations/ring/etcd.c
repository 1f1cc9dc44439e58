// SPDX-License-Identifier: GPL-2.0
/* Members and news in etcd; etcd_keys.c explains the keys. One request is under
 * way at a time, so that etcd gets the news in order.
 */
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <sys/param.h>

#include "base/message.h"
#include "integrations/ring/engine.h"
#include "integrations/ring/etcd_keys.h"
#include "integrations/ring/identity.h"

#define DAY_S		(24 * 3600L)
#define TIMEOUT_MS	5000
/* After this time, a call goes to the next endpoint. */
#define SHORT_MS	2000
/* The pause after a start that etcd has refused; it doubles each time. */
#define PATIENCE_NS	(5 * NS_PER_SEC)
#define PATIENCE_MAX_NS	(60 * NS_PER_SEC)

struct store;
/* Takes a reply, or NULL, and may make the next call. False ends hb-ring. */
typedef bool step_fn(struct store *store, const json_t *reply);

/**
 * struct store - this node's session with etcd
 * @engine: the engine for which it works
 * @etcd: the client
 * @keys: what it has read
 * @name: the name under which this node registers
 * @address: the address under which this node registers
 * @borrowed: @address seems to be that of another machine
 * @lease: keeps the key of this node
 * @news_lease: keeps its news
 * @day: when @news_lease was granted
 * @news: a request that waits for this lease
 * @path: the call that is under way
 * @request: the arguments of the call, or NULL without one
 * @then: gets the reply to the call
 * @tries: endpoints that the search for a living one may still try
 * @retry: begins the start again
 * @patience_ns: the pause before @retry
 * @watch_ns: when the watch began
 * @brief: watches in a row that have ended at once
 * @lost: the watch has ended
 * @gap: the watch has ended because etcd no longer has the changes that it
 *	needs
 * @tend: the key of this node needs a sign of life
 */
struct store {
	struct engine *engine;
	struct etcd etcd;
	struct keys keys;
	char name[256], address[HB_ADDR_SIZE];
	bool borrowed;
	json_t *lease, *news_lease;
	time_t day;
	json_t *news;
	const char *path;
	json_t *request;
	step_fn *then;
	size_t tries;
	sd_event_source *retry;
	__u64 patience_ns, watch_ns;
	size_t brief;
	bool lost, gap, tend;
};

static etcd_reply_fn probe_take;
static void proceed(struct store *store);

static void fail(struct store *store)
{
	daemon_exit(store->engine->daemon, EXIT_FAILURE);
}

static json_t *key_of(const struct store *store, const char *folder,
		      const char *name)
{
	char key[512];

	snprintf(key, sizeof(key), "%s%s%s", store->keys.prefix, folder, name);
	return etcd_encode(key);
}

/* All keys below the prefix. The character after the slash is 0. */
static json_t *range_of(const struct store *store)
{
	return json_pack("{s:o,s:o}", "key", key_of(store, "/", ""),
			 "range_end", key_of(store, "0", ""));
}

/* Search for an endpoint that answers. This also renews an old token. */
static void probe(struct store *store, size_t tries)
{
	store->tries = tries;
	etcd_call(&store->etcd, "kv/range",
		  json_pack("{s:o}", "key",
			    key_of(store, "/members/", store->name)),
		  TIMEOUT_MS, probe_take);
}

static void probe_all(struct store *store)
{
	probe(store, MAX(store->etcd.settings.n, 2));
}

static int on_retry(sd_event_source *, uint64_t, void *store)
{
	probe_all(store);
	return 0;
}

/* No other endpoint would answer differently. */
static bool is_refused(const struct etcd *etcd)
{
	return *etcd->trouble && etcd->told < OUTCOME_UNFIT;
}

/* If the start fails, hb-ring stays to show the cause. It tries less and less
 * often, because the logins of thousands of nodes would overload etcd.
 */
static void give_up(struct store *store)
{
	struct engine *engine = store->engine;

	if (engine->nodes->complete || !*store->etcd.trouble) {
		fail(store);
		return;
	}
	if (!store->patience_ns || store->etcd.told == OUTCOME_DOWN)
		store->patience_ns = PATIENCE_NS;
	else
		store->patience_ns = MIN(2 * store->patience_ns,
					 PATIENCE_MAX_NS);
	engine_fault(engine, store->etcd.trouble);
	daemon_timer(engine->daemon, &store->retry,
		     hb_deadline(store->patience_ns), on_retry, store);
}

static void call_take(void *data, const json_t *reply)
{
	struct store *store = data;

	json_decref(store->request);
	store->request = NULL;
	if (store->then(store, reply))
		proceed(store);
	else if (reply)
		fail(store);
	else
		give_up(store);
}

/* The watch must not stay at an endpoint that fails. */
static void watched_take(void *store, const json_t *reply)
{
	if (reply)
		call_take(store, reply);
	else
		probe_all(store);
}

static bool call(struct store *store, const char *path, json_t *request,
		 step_fn *then)
{
	bool watching = store->engine->nodes->complete;

	store->path = path;
	store->request = request;
	store->then = then;
	etcd_call(&store->etcd, path, json_incref(request),
		  watching ? SHORT_MS : TIMEOUT_MS,
		  watching ? watched_take : call_take);
	return true;
}

static json_t *pair_of(json_t *key, const char *value)
{
	return json_pack("{s:o,s:o}", "key", key, "value", etcd_encode(value));
}

static bool put(struct store *store, json_t *pair, json_t *lease, step_fn *then)
{
	json_object_set(pair, "lease", lease);
	return call(store, "kv/put", pair, then);
}

/* Keep the ID of a lease. */
static bool keep(json_t **lease, const json_t *object, const char *key)
{
	json_decref(*lease);
	*lease = json_incref(json_object_get(object, key));
	return *lease;
}

static bool grant_keep(json_t **lease, const json_t *reply)
{
	if (!keep(lease, reply, "ID") && reply)
		hb_warn("etcd has granted a lease without an ID");
	return *lease;
}

/* The key of this node is gone, or another machine has written it. */
static bool own_key_check(struct store *store)
{
	const struct keys *keys = &store->keys;
	bool ours = !strcmp(keys->own_address, store->address);
	char why[3 * HB_FMT_SIZE];

	if (!*keys->own_address)
		return !hb_fail(1, "etcd has removed this node");
	if (!ours)
		snprintf(why, sizeof(why),
			 "the machine at %s registers as %s too; give each its own host name or HB_NAME",
			 HB_TEXT(keys->own_address), store->name);
	else if (store->borrowed)
		snprintf(why, sizeof(why),
			 "HB_ADDRESS %s belongs to another machine; is the file a copy of that machine's?",
			 store->address);
	engine_trouble(store->engine, !ours || store->borrowed ? why : NULL);
	return true;
}

/* etcd cancels a watch if it has compacted the changes since the last one. */
static void watch_take(void *data, const json_t *result)
{
	const json_t *reason = json_object_get(result, "cancel_reason");
	struct store *store = data;

	keys_change(&store->keys, result);
	store->lost = !result;
	if (json_is_true(json_object_get(result, "canceled"))) {
		http_cancel(&store->etcd.stream);
		store->gap = etcd_number(result, "compact_revision");
		store->lost = !store->gap;
		if (store->lost)
			hb_warn("etcd has canceled the watch: %s",
				HB_TEXT(json_string_value(reason) ?: ""));
	}
	if (own_key_check(store))
		proceed(store);
	else
		fail(store);
}

static void watch_open(struct store *store)
{
	json_t *range = range_of(store);

	json_object_set_new(range, "start_revision",
			    json_integer((json_int_t)store->keys.revision + 1));
	etcd_stream(&store->etcd, "watch",
		    json_pack("{s:o}", "create_request", range), watch_take);
	store->watch_ns = hb_clock_ns(CLOCK_MONOTONIC);
	store->lost = false;
	store->gap = false;
}

/* The steps of the start, from the last to the first */

static bool listed(struct store *store, const json_t *reply)
{
	if (!reply)
		return false;
	keys_list(&store->keys, reply);
	watch_open(store);
	return own_key_check(store);
}

static bool list(struct store *store)
{
	return call(store, "kv/range", range_of(store), listed);
}

static bool registered(struct store *store, const json_t *reply)
{
	return reply && list(store);
}

static bool granted(struct store *store, const json_t *reply)
{
	return grant_keep(&store->lease, reply) &&
	       put(store, pair_of(key_of(store, "/members/", store->name),
				  store->address), store->lease, registered);
}

static bool is_alive(struct store *, const json_t *reply)
{
	bool alive = etcd_number(json_object_get(reply, "result"), "TTL");

	if (reply && !alive)
		hb_warn("etcd has removed this node");
	return alive;
}

static bool revived(struct store *store, const json_t *reply)
{
	if (is_alive(store, reply))
		return registered(store, reply);
	return call(store, "lease/grant",
		    json_pack("{s:i}", "TTL", 3 * ENGINE_TEND_S), granted);
}

static bool keep_alive(struct store *store, step_fn *then)
{
	return call(store, "lease/keepalive",
		    json_pack("{s:O}", "ID", store->lease), then);
}

/* All nodes restart after an outage of etcd, and each write reaches each node.
 * So a key from before stays.
 */
static bool join(struct store *store, const json_t *reply)
{
	const json_t *pair = json_array_get(json_object_get(reply, "kvs"), 0);
	char old[64], *address = store->address;

	if (identity_address(address, store->etcd.call.own_address))
		return false;
	store->borrowed = identity_is_a_neighbour(address);
	etcd_decode(json_object_get(pair, "value"), old, sizeof(old));
	if (keep(&store->lease, pair, "lease") && !strcmp(old, address))
		return keep_alive(store, revived);
	return revived(store, NULL);
}

static void probe_take(void *data, const json_t *reply)
{
	struct store *store = data;

	if (!reply && store->tries > 1 && !is_refused(&store->etcd)) {
		probe(store, store->tries - 1);
	} else if (reply && store->engine->nodes->complete) {
		watch_open(store);
		if (store->request)
			etcd_call(&store->etcd, store->path,
				  json_incref(store->request), TIMEOUT_MS,
				  call_take);
		proceed(store);
	} else if (!reply) {
		give_up(store);
	} else if (!join(store, reply)) {
		fail(store);
	}
}

/* A member that stops can still answer a call, and then end the new watch. */
static void watch_mend(struct store *store)
{
	bool brief = hb_time_left(store->watch_ns + NS_PER_SEC);

	store->brief = brief ? store->brief + 1 : 0;
	if (store->brief > store->etcd.settings.n + 2) {
		hb_warn("etcd ends each watch at once");
		fail(store);
	} else if (store->gap) {
		store->gap = false;
		list(store);
	} else {
		hb_warn("the connection to etcd has ended");
		etcd_skip(&store->etcd);
		probe_all(store);
	}
}

/* Do what has waited for the last call. */
static void proceed(struct store *store)
{
	engine_heard(store->engine);
	if (store->etcd.call.running)
		return;
	if (store->lost || store->gap) {
		watch_mend(store);
	} else if (store->tend) {
		store->tend = false;
		keep_alive(store, is_alive);
	}
}

static void etcd_open(struct engine *engine, const char *place)
{
	struct http *http = http_new(engine->daemon->loop);
	struct store *store = engine->own;

	store->engine = engine;
	store->keys = (struct keys){ engine->nodes, place, store->name };
	etcd_init(&store->etcd, http, store);
	if (identity_name(store->name, sizeof(store->name))) {
		fail(store);
		return;
	}
	nodes_self(engine->nodes, store->name);
	probe_all(store);
}

/* This also notices an etcd that hangs, which the watch does not. */
static void etcd_tend(struct engine *engine)
{
	struct store *store = engine->own;

	/* The next hb-ring registers the new address. */
	if (hb_is_pool(engine->nodes->cluster) &&
	    identity_has_moved(store->address)) {
		hb_warn("this machine no longer has the address %s",
			store->address);
		fail(store);
		return;
	}
	store->tend = true;
	proceed(store);
}

static bool news_stored(struct store *, const json_t *reply)
{
	return reply;
}

static bool news_granted(struct store *store, const json_t *reply)
{
	return grant_keep(&store->news_lease, reply) &&
	       put(store, store->news, store->news_lease, news_stored);
}

/* etcd deletes news after one to two days, because names come and go. */
static bool news_put(struct store *store, const char *folder, const char *name,
		     const char *value)
{
	time_t day = time(NULL) / DAY_S;

	if (store->etcd.call.running)
		return false;
	store->news = pair_of(key_of(store, folder, name), value);
	if (store->news_lease && store->day == day)
		return put(store, store->news, store->news_lease, news_stored);
	store->day = day;
	return call(store, "lease/grant",
		    json_pack("{s:i}", "TTL", (int)(2 * DAY_S)), news_granted);
}

static bool etcd_publish(struct engine *engine, const char *name,
			 enum hb_roster_state state)
{
	return news_put(engine->own,
			state == HB_ROSTER_SUSPECT ? "/weak/" : "/news/", name,
			hb_roster_states[state]);
}

static bool etcd_call_roll(struct engine *engine, const char *text)
{
	return news_put(engine->own, "/absent", "", text);
}

const struct engine_ops etcd_engine = {
	"etcd", sizeof(struct store), etcd_open, etcd_tend, etcd_publish,
	etcd_call_roll,
};
