// SPDX-License-Identifier: GPL-2.0
/* etcd through its JSON gateway. libcurl brings HTTP and TLS. */
#include <curl/curl.h>
#include <jansson.h>
#include <resolv.h>
#include <stdlib.h>
#include <string.h>

#include "../cmd.h"
#include "etcd.h"

/* For each endpoint. etcd needs this long to elect a new leader. */
#define TIMEOUT_MS	1000L

static CURL *curl;
static const char *endpoints, *endpoint;
static struct curl_slist *token;
static char error[CURL_ERROR_SIZE];

static void set_from_env(int option, const char *name)
{
	if (getenv(name))
		curl_easy_setopt(curl, option, getenv(name));
}

bool etcd_open(void)
{
	endpoints = getenv("ETCDCTL_ENDPOINTS") ?: "127.0.0.1:2379";
	endpoint = endpoints;
	curl = curl_easy_init();
	if (!curl)
		return !hb_fail(1, "out of memory");
	curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, TIMEOUT_MS);
	curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error);
	curl_easy_setopt(curl, CURLOPT_PROXY, "");
	if (getenv("ETCDCTL_CACERT") || getenv("ETCDCTL_CERT"))
		curl_easy_setopt(curl, CURLOPT_DEFAULT_PROTOCOL, "https");
	set_from_env(CURLOPT_CAINFO, "ETCDCTL_CACERT");
	set_from_env(CURLOPT_SSLCERT, "ETCDCTL_CERT");
	set_from_env(CURLOPT_SSLKEY, "ETCDCTL_KEY");
	return true;
}

/* Each good reply has a header. */
static json_t *reply_read(const char *text)
{
	json_t *reply = json_loads(text, 0, NULL);

	if (json_object_get(reply, "header"))
		return reply;
	snprintf(error, sizeof(error), "%s",
		 json_string_value(json_object_get(reply, "message")) ?: text);
	json_decref(reply);
	return NULL;
}

static json_t *post(const char *path, const json_t *request)
{
	char *body = json_dumps(request, 0), *text = NULL, url[512];
	size_t len = strcspn(endpoint, ","), size;
	FILE *fp = open_memstream(&text, &size);
	json_t *reply = NULL;

	len -= len && endpoint[len - 1] == '/';
	snprintf(url, sizeof(url), "%.*s/v3/%s", (int)len, endpoint, path);
	curl_easy_setopt(curl, CURLOPT_URL, url);
	curl_easy_setopt(curl, CURLOPT_HTTPHEADER, token);
	curl_easy_setopt(curl, CURLOPT_POSTFIELDS, body);
	curl_easy_setopt(curl, CURLOPT_WRITEDATA, fp);
	if (body && fp && !curl_easy_perform(curl) && !fflush(fp))
		reply = reply_read(text);
	if (fp)
		fclose(fp);
	free(text);
	free(body);
	return reply;
}

/* ETCDCTL_USER is NAME:PASSWORD. */
static bool log_in(void)
{
	const char *user = getenv("ETCDCTL_USER"), *colon;
	json_t *request, *reply;
	char header[2048];

	if (!user || token)
		return true;
	colon = strchrnul(user, ':');
	request = json_pack("{s:s%,s:s}", "name", user, (size_t)(colon - user),
			    "password", colon + !!*colon);
	reply = post("auth/authenticate", request);
	json_decref(request);
	snprintf(header, sizeof(header), "Authorization: %s",
		 json_string_value(json_object_get(reply, "token")) ?: "");
	if (reply)
		token = curl_slist_append(NULL, header);
	json_decref(reply);
	return token;
}

/* Frees @request. After an error, the next call tries the next endpoint. */
static json_t *call(const char *path, json_t *request)
{
	json_t *reply = log_in() ? post(path, request) : NULL;
	size_t len = strcspn(endpoint, ",");
	static bool failing;

	json_decref(request);
	if (reply && failing)
		hb_warn("etcd at %.*s answers", (int)len, endpoint);
	else if (!reply && !failing)
		hb_warn("etcd at %.*s: %s", (int)len, endpoint, error);
	failing = !reply;
	if (failing) {
		endpoint = endpoint[len] ? endpoint + len + 1 : endpoints;
		curl_slist_free_all(token);
		token = NULL;
	}
	return reply;
}

static json_t *base64(const char *text)
{
	char buf[2048];
	int len = b64_ntop((const u_char *)text, strlen(text), buf,
			   sizeof(buf));

	return len < 0 ? NULL : json_string(buf);
}

bool etcd_holds(const char *key, const char *value, __u64 *revision)
{
	json_t *reply, *pair, *want = base64(value);
	const char *number;
	bool ok;

	reply = call("kv/range", json_pack("{s:o}", "key", base64(key)));
	pair = json_array_get(json_object_get(reply, "kvs"), 0);
	number = json_string_value(json_object_get(pair, "mod_revision"));
	*revision = 0;
	if (number && json_equal(json_object_get(pair, "value"), want))
		*revision = strtoull(number, NULL, 10);
	ok = reply && want;
	json_decref(want);
	json_decref(reply);
	return ok;
}

bool etcd_remove(const char *key, const char *value, __u64 revision,
		 bool *removed)
{
	json_t *reply, *name, *number;
	bool ok;

	name = json_pack("{s:o,s:s,s:o}", "key", base64(key), "target", "VALUE",
			 "value", base64(value));
	number = json_pack("{s:o,s:s,s:o}", "key", base64(key), "target", "MOD",
			   "mod_revision", json_sprintf("%llu", revision));
	reply = call("kv/txn",
		     json_pack("{s:[o,o],s:[{s:{s:o}}]}", "compare", name,
			       number, "success", "request_delete_range", "key",
			       base64(key)));
	*removed = json_is_true(json_object_get(reply, "succeeded"));
	ok = reply;
	json_decref(reply);
	return ok;
}
