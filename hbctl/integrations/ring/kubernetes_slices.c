// SPDX-License-Identifier: GPL-2.0
/* Each member writes one EndpointSlice about itself, which its Node owns. So
 * the list changes only when a node joins or leaves. The slices that Kubernetes
 * makes for a DaemonSet would not do: they list a pod that has no module, lose
 * one that is being replaced, and lack the nodes with the packages.
 *
 * A Node with marks stands in for its slice. It tells of the death, and stays a
 * member, because only its peers can take the marks back.
 */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/clock.h"
#include "integrations/ring/kubernetes_slices.h"

#define SLICES \
	"/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices"
#define SELECTOR \
	"labelSelector=" KUBE_SERVICE_NAME "%3D" KUBE_MEMBERS "&"
#define RETRY_NS	(5 * NS_PER_SEC)

static struct kube_node *cache_find(const struct slices_cache *cache,
				    const char *name)
{
	hb_for_each(node, cache->v, cache->n)
		if (!strcmp(node->name, name))
			return node;
	return NULL;
}

static const struct kube_node *member_find(const struct slices *slices,
					   const char *name)
{
	return cache_find(&slices->caches[SLICES_MARKED], name) ?:
	       cache_find(&slices->caches[SLICES_MEMBERS], name);
}

static void trouble_tell(const struct slices *slices)
{
	const char *why = *slices->trouble ? slices->trouble : NULL;

	hb_for_each(cache, slices->caches, SLICES_SOURCES)
		if (*cache->trouble)
			why = cache->trouble;
	slices->ops->trouble(slices->data, why);
}

/* What the slice of this machine should say, or NULL if it should have none */
static const struct kube_node *own_wanted(const struct slices *slices)
{
	const struct kube_node *node = cache_find(&slices->caches[SLICES_OWN],
						  slices->name);

	return node && *node->address && !node->ignored ? node : NULL;
}

static const struct kube_node *own_slice(const struct slices *slices)
{
	return cache_find(&slices->caches[SLICES_MEMBERS], slices->name);
}

static bool own_is_right(const struct slices *slices)
{
	const struct kube_node *node = own_wanted(slices);
	const struct kube_node *slice = own_slice(slices);

	if (!node || !slice)
		return !node && !slice;
	return !strcmp(node->uid, slice->uid) &&
	       !strcmp(node->address, slice->address) &&
	       !strcmp(node->address6, slice->address6);
}

static void own_write(struct slices *slices);

static int on_retry(sd_event_source *, uint64_t, void *slices)
{
	own_write(slices);
	return 0;
}

static void on_written(void *data, const struct kube_reply *reply)
{
	struct slices *slices = data;

	*slices->trouble = 0;
	if (reply->result > KUBE_CONFLICT)
		snprintf(slices->trouble, sizeof(slices->trouble),
			 "this node cannot write its EndpointSlice: %.*s",
			 (int)sizeof(slices->trouble) - 48, reply->why);
	trouble_tell(slices);
	kube_timer(slices->kube, &slices->timer, hb_deadline(RETRY_NS),
		   on_retry, slices);
}

/* The family of a slice cannot change, so such a slice is deleted first. */
static void own_write(struct slices *slices)
{
	struct kube_request request = { "DELETE", .done = on_written,
					.data = slices };
	const struct kube_node *node = own_wanted(slices);
	const struct kube_node *slice = own_slice(slices);
	char path[256];

	slices->timer = sd_event_source_disable_unref(slices->timer);
	if (own_is_right(slices)) {
		*slices->trouble = 0;
		trouble_tell(slices);
		return;
	}
	if (node && (!slice || !strchr(node->address, ':') ==
			       !strchr(slice->address, ':'))) {
		request.method = "PATCH";
		request.type = "application/apply-patch+yaml";
		request.body = hb_need(kube_slice_make(node));
	}
	snprintf(path, sizeof(path), SLICES "/" KUBE_MEMBERS "-%s%s",
		 slices->name,
		 request.body ? "?fieldManager=hb-ring&force=true" : "");
	request.path = path;
	kube_call(slices->kube, &slices->write, &request);
}

static void list_tell(struct slices *slices)
{
	const struct slices_cache *members = &slices->caches[SLICES_MEMBERS];
	const struct slices_cache *marked = &slices->caches[SLICES_MARKED];
	struct kube_node *v = NULL;
	size_t n = 0;

	for (size_t i = 0; i < marked->n; i++)
		*hb_append(v, n) = marked->v[i];
	hb_for_each(node, members->v, members->n)
		if (!cache_find(marked, node->name))
			*hb_append(v, n) = *node;
	slices->told = true;
	slices->ops->listed(slices->data, v, n);
	free(v);
}

/* Only the timer repeats a write, so two machines with one name cannot flood
 * the others. The first list waits for the slice of this node.
 */
static void reconcile(struct slices *slices)
{
	hb_for_each(cache, slices->caches, SLICES_SOURCES)
		if (!cache->listed)
			return;
	if (!slices->write.kube && !slices->timer)
		own_write(slices);
	if (!slices->told && (own_slice(slices) || !own_wanted(slices)))
		list_tell(slices);
}

static void on_listed(void *data, struct kube_node *v, size_t n)
{
	struct slices_cache *cache = data;

	cache->n = 0;
	free(cache->v);
	cache->v = NULL;
	for (size_t i = 0; i < n; i++)
		*hb_append(cache->v, cache->n) = v[i];
	cache->listed = true;
	if (cache->slices->told)
		list_tell(cache->slices);
	reconcile(cache->slices);
}

static void on_changed(void *data, const struct kube_node *node, bool gone)
{
	struct slices_cache *cache = data;
	struct kube_node *old = cache_find(cache, node->name);
	struct slices *slices = cache->slices;
	const struct kube_node *member;
	struct kube_node left = { };

	if (!gone)
		*(old ?: hb_append(cache->v, cache->n)) = *node;
	else if (old)
		*old = cache->v[--cache->n];
	member = member_find(slices, node->name);
	memcpy(left.name, node->name, sizeof(left.name));
	if (slices->told && cache != &slices->caches[SLICES_OWN])
		slices->ops->changed(slices->data, member ?: &left, !member);
	reconcile(slices);
}

static void on_trouble(void *data, const char *why)
{
	struct slices_cache *cache = data;

	snprintf(cache->trouble, sizeof(cache->trouble), "%s", why ?: "");
	trouble_tell(cache->slices);
}

void slices_start(struct slices *slices)
{
	const struct kube_watch_ops ops[] = {
		[SLICES_MEMBERS] = {
			SELECTOR, .collection = SLICES, .read = kube_slice_of,
		},
		[SLICES_MARKED] = { "labelSelector=" KUBE_DOWN "&" },
		[SLICES_OWN] = { slices->own_query },
	};

	snprintf(slices->own_query, sizeof(slices->own_query),
		 "fieldSelector=metadata.name%%3D%s&", slices->name);
	hb_for_each(cache, slices->caches, SLICES_SOURCES) {
		cache->slices = slices;
		cache->ops = ops[cache - slices->caches];
		cache->ops.listed = on_listed;
		cache->ops.changed = on_changed;
		cache->ops.trouble = on_trouble;
		cache->watch = (struct kube_watch){ slices->kube, &cache->ops,
						    cache };
		kube_watch_start(&cache->watch);
	}
}

void slices_list(struct slices *slices)
{
	kube_watch_list(&slices->caches[SLICES_OWN].watch);
}
