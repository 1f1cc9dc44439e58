// SPDX-License-Identifier: GPL-2.0
/* The keys that hb-ring and hb-etcd write to etcd */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "integrations/etcd/patroni.h"
#include "integrations/ring/etcd_keys.h"
#include "open.h"

/* The keys as etcd's gateway sends them. A line's number is its revision. */
static json_t *pairs_read(const char *file)
{
	FILE *fp = hb_need(fopen(file, "re"));
	json_t *pairs = json_array(), *revision;
	char line[1024], *value, *key;

	while (fgets(line, sizeof(line), fp)) {
		line[strcspn(line, "\n")] = 0;
		value = line;
		key = strsep(&value, " ");
		revision = json_sprintf("%zu", json_array_size(pairs) + 1);
		json_array_append_new(pairs,
				      json_pack("{s:o,s:o,s:o}",
						"key", etcd_encode(key), "value",
						etcd_encode(value ?: ""),
						"mod_revision", revision));
	}
	fclose(fp);
	return pairs;
}

static const char *state_word(enum hb_roster_state state)
{
	return state < HB_ROSTER_STATES ? hb_roster_states[state] : "none";
}

static void nodes_print(const char *title, const struct keys *keys)
{
	printf("%s: own_address=%s\n", title, keys->own_address);
	hb_for_each(node, keys->nodes->v, keys->nodes->n)
		printf("\t%s %s engine=%s news=%s order=%llu\n",
		       node->listed.name, node->listed.address,
		       state_word(node->said.engine),
		       state_word(node->said.news), node->said.order);
}

/* As after a gap in the watch, because the very first list doubts each death */
static void keys_read(const char *title, json_t *listed, json_t *watched)
{
	struct hb_cluster cluster = { };
	struct nodes nodes = { &cluster, .complete = true };
	struct keys keys = { &nodes, "/hb", "self" };
	json_t *reply = json_pack("{s:O*,s:[]}", "kvs", listed, "events"), *pair;

	for (size_t i = 0; (pair = json_array_get(watched, i)); i++)
		json_array_append_new(json_object_get(reply, "events"),
				      json_pack("{s:O}", "kv", pair));
	keys_list(&keys, reply);
	keys_change(&keys, reply);
	nodes_print(title, &keys);
	json_decref(reply);
	free(nodes.v);
}

/* Suspicions and roll calls count only in a watch, so both ways are needed. */
int ring_keys_open(const char *file)
{
	json_t *pairs = pairs_read(file);

	keys_read("listed", pairs, NULL);
	keys_read("watched", NULL, pairs);
	json_decref(pairs);
	return 0;
}

static json_t *question;

void __wrap_etcd_call(struct etcd *etcd, const char *path, json_t *request,
		      long timeout_ms, etcd_reply_fn *answer);
const struct hb_member *
__wrap_hb_group_find_member(const struct hb_group *group, const char *name);

/* Without the module there is no group, so no member is known to be dead. */
const struct hb_member *
__wrap_hb_group_find_member(const struct hb_group *group, const char *name)
{
	(void)group;
	(void)name;
	return NULL;
}

/* A mark counts only if hb-etcd asks for its key. */
void __wrap_etcd_call(struct etcd *etcd, const char *path, json_t *request,
		      long timeout_ms, etcd_reply_fn *answer)
{
	(void)etcd;
	(void)path;
	(void)timeout_ms;
	(void)answer;
	question = request;
}

static bool is_in(const json_t *range, const json_t *pair)
{
	char first[256] = "", end[256] = "", key[256] = "";

	etcd_decode(json_object_get(range, "key"), first, sizeof(first));
	etcd_decode(json_object_get(range, "range_end"), end, sizeof(end));
	etcd_decode(json_object_get(pair, "key"), key, sizeof(key));
	return !strcmp(key, first) ||
	       (strcmp(key, first) > 0 && strcmp(key, end) < 0);
}

static json_t *response_of(const json_t *request, const json_t *pairs)
{
	json_t *found = json_array(), *pair;

	for (size_t i = 0; (pair = json_array_get(pairs, i)); i++)
		if (is_in(json_object_get(request, "request_range"), pair))
			json_array_append(found, pair);
	return json_pack("{s:{s:o}}", "response_range", "kvs", found);
}

/* As the leader "self" of the Patroni cluster "db" reads them */
int patroni_keys_open(const char *file)
{
	json_t *pairs = pairs_read(file), *responses = json_array();
	json_t *reply = json_pack("{s:o}", "responses", responses), *requests;
	struct patroni patroni = { };

	patroni_ask(&patroni, NULL, "/service/db/leader", NULL);
	requests = json_object_get(question, "success");
	for (size_t i = 0; i < json_array_size(requests); i++)
		json_array_append_new(responses,
				      response_of(json_array_get(requests, i),
						  pairs));
	patroni_take(&patroni, reply, NULL, "self", 0);
	printf("found=%d marked=%d no_candidate=%d\n", patroni.found,
	       patroni.marked, patroni.no_candidate);
	json_decref(reply);
	json_decref(pairs);
	return 0;
}
