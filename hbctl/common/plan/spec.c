// SPDX-License-Identifier: GPL-2.0
/* Compute what this node should be. */
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/text.h"
#include "cluster/key.h"
#include "plan/checks.h"
#include "state/services.h"
#include "state/token.h"

void hb_spec_locate_keys(const struct hb_node_spec *spec,
			 struct hb_cluster *cluster)
{
	hb_keys_locate(cluster, &cluster->keys);
	hb_for_each(peer, spec->peers, spec->n_peers)
		if (peer->pair)
			hb_keys_locate(cluster, &peer->pair->keys);
}

/* Without @keys, the files stay closed. */
static int keys_take(const struct hb_key_files *files,
		     unsigned char (*keys)[HB_KEY_LEN])
{
	int code = 0;

	for (unsigned int i = 0; !code && i < files->n; i++)
		code = keys ? hb_key_read(&files->at[i], files->path[i],
					  keys[i]) :
			      hb_key_check(&files->at[i], files->path[i]);
	return code;
}

static int router_keys_check(const struct hb_router_section *router)
{
	int code = 0;

	hb_for_each(file, router->keys.v, router->keys.n)
		code = code ?: hb_bfd_key_check(&file->at, file->path);
	return code;
}

static int router_keys_read(struct hb_peer_spec *peer)
{
	const struct hb_bfd_key_files *files = &peer->router->keys;
	bool sha1 = peer->tuning.bfd_auth.val >= HB_BFD_AUTH_KEYED_SHA1;
	struct hb_bfd_key *key;
	int code;

	hb_for_each(file, files->v, files->n) {
		key = &peer->bfd_keys.v[peer->bfd_keys.n++];
		key->id = file->id;
		code = hb_bfd_key_read(&file->at, file->path, key);
		if (code)
			return code;
		if (!sha1 && key->len > 16)
			return hb_file_refuse(&file->at, HB_EXIT_USAGE,
					      file->path,
					      "has more than 16 bytes, which only SHA1 allows");
	}
	if (files->n)
		peer->tuning.bfd_key_send =
			(struct hb_value){ files->v->id, true };
	return 0;
}

int hb_spec_read_router_keys(struct hb_node_spec *spec)
{
	int code = 0;

	hb_for_each(peer, spec->peers, spec->n_peers)
		if (!code && peer->router)
			code = router_keys_read(peer);
	return code;
}

int hb_spec_check_keys(const struct hb_node_spec *spec,
		       struct hb_cluster *cluster)
{
	int code;

	hb_spec_locate_keys(spec, cluster);
	code = keys_take(&cluster->keys, NULL);
	hb_for_each(peer, spec->peers, spec->n_peers) {
		if (!code && peer->pair)
			code = keys_take(&peer->pair->keys, NULL);
		if (!code && peer->router)
			code = router_keys_check(peer->router);
	}
	return code;
}

int hb_spec_read_keys(struct hb_node_spec *spec, struct hb_cluster *cluster)
{
	int code;

	hb_spec_locate_keys(spec, cluster);
	spec->n_keys = cluster->keys.n;
	code = keys_take(&cluster->keys, spec->keys);
	hb_for_each(peer, spec->peers, spec->n_peers) {
		if (code || !peer->pair)
			continue;
		peer->n_keys = peer->pair->keys.n;
		code = keys_take(&peer->pair->keys, peer->keys);
	}
	return code ?: hb_spec_read_router_keys(spec);
}

int hb_spec_check_machine(const struct hb_node_section *self)
{
	char token[HB_TOKEN_LEN + 1];
	int code = self->machine ? hb_token_read(token) : 0;

	if (code || !self->machine || !strcmp(token, self->machine))
		return code;
	return hb_fail_at(&self->at, HB_EXIT_USAGE,
			  "node %s is another machine. If this one replaces it, write Machine=%s, and copy the file to all nodes",
			  self->name, token);
}

static void peer_make(struct hb_peer_spec *peer,
		      const struct hb_cluster *cluster,
		      const struct hb_node_section *self,
		      const struct hb_node_section *node)
{
	struct hb_contact at = hb_site_contact(self, node);

	peer->node = node;
	memcpy(peer->paths.v, at.v, at.n * sizeof(*at.v));
	peer->paths.n = at.n;
	peer->port = (struct hb_value){ at.port, !hb_node_roams(node) };
	peer->tuning = hb_pair_tuning(self, node);
	peer->pair = hb_pair_find(cluster, self->name, node->name);
	if (peer->pair)
		peer->tuning.auth.val = HB_AUTH_PEER_KEY;
}

static void router_add(struct hb_node_spec *spec,
		       const struct hb_router_section *router)
{
	struct hb_peer_spec *peer = hb_append(spec->peers, spec->n_peers);

	spec->n_routers++;
	peer->node = &router->node;
	peer->router = router;
	peer->paths = router->node.addresses;
	for (unsigned int i = 0; i < router->local.n; i++) {
		peer->local[i] = router->local.v[i];
		peer->local[i].dev[0] = 0;
	}
	peer->port = (struct hb_value){ router->node.own.port.val, true };
	peer->tuning = router->node.own.tuning;
	peer->service = router->service ?: "";
}

static int by_name(const void *va, const void *vb)
{
	const struct hb_peer_spec *a = va, *b = vb;

	return strverscmp(a->node->name, b->node->name);
}

void hb_spec_make(struct hb_node_spec *spec, const struct hb_cluster *cluster,
		  const struct hb_node_section *self)
{
	spec->self = self;
	spec->file = cluster->file;
	hb_for_each_router(router, cluster)
		if (hb_list_names(&router->nodes, self->name))
			router_add(spec, router);
	hb_for_each_node(node, cluster)
		if (!spec->early && hb_pair_is_linked(cluster, self, node))
			peer_make(hb_append(spec->peers, spec->n_peers),
				  cluster, self, node);
	hb_sort(spec->peers, spec->n_peers, sizeof(*spec->peers), by_name);
	hb_for_each(service, cluster->services, cluster->n_services)
		if (hb_list_names(&service->nodes, self->name))
			*hb_append(spec->services, spec->n_services) =
				(struct hb_service_spec){
					service, .unit = service->unit,
					.detect_us = service->detect.val,
				};
	if (!spec->early)
		spec->n_groups = hb_groups_of(cluster, self, spec->groups);
}

const char *hb_spec_find_devices(struct hb_peer_spec *peer)
{
	const char *missing = NULL;

	hb_for_each(path, peer->paths.v, peer->paths.n) {
		if (!*path->dev)
			continue;
		/* eth0:1 labels an address on the device eth0. */
		*strchrnul(path->dev + 1, ':') = 0;
		path->ifindex = if_nametoindex(path->dev);
		if (!path->ifindex && !missing)
			missing = path->dev;
	}
	return missing;
}

/* Only on request, because a router may expect the source of routing. */
static bool sends_from_address(const struct hb_router_section *router)
{
	const struct hb_value *by_routing = &router->node.own.source_by_routing;

	return by_routing->set && !by_routing->val && !router->local.n;
}

static void peer_fit(struct hb_peer_spec *peer,
		     const struct hb_node_section *self,
		     const struct hb_present *now, const struct hb_net *net)
{
	hb_spec_find_devices(peer);
	if (peer->router ? sends_from_address(peer->router) :
	    !self->own.source_by_routing.val && !hb_node_roams(self) &&
	    !hb_node_roams(peer->node))
		hb_source_choose(peer, self, net, now);
}

/* A directory of users can fail, but the node has to send heartbeats anyway. */
static void user_find(struct hb_service_spec *service,
		      const struct hb_present *now)
{
	const struct hb_service_section *section = service->section;
	const struct hb_rec *last = hb_list_find(&now->services,
						 HB_A_SERVICE_NAME,
						 section->name);

	/* The user of a Check runs the test, and does not report. */
	if (!section->user || section->check ||
	    !hb_service_user(&section->at, section->user, &service->user))
		return;
	hb_warn_at(&section->at, "service %s keeps its last user, or else root",
		   section->name);
	service->user = last ? hb_uint(last, HB_A_SERVICE_USER) : 0;
}

int hb_spec_fit(struct hb_node_spec *spec, const struct hb_present *now)
{
	struct hb_net net = { };
	size_t i;
	int err;

	for (i = 0; i < spec->n_services; i++)
		user_find(&spec->services[i], now);
	hb_checks_fit(spec, now);
	err = hb_net_read(&net);
	if (err)
		return hb_fail(HB_EXIT_KERNEL,
			       "cannot list the devices and addresses: %s",
			       strerror(-err));
	for (i = 0; i < spec->n_peers; i++)
		peer_fit(&spec->peers[i], spec->self, now, &net);
	hb_net_free(&net);
	return 0;
}

const struct hb_group_spec *hb_spec_group(const struct hb_node_spec *spec,
					  const char *name)
{
	for (size_t i = 0; i < spec->n_groups; i++)
		if (!strcmp(spec->groups[i].name, name))
			return &spec->groups[i];
	return NULL;
}

void hb_spec_free(struct hb_node_spec *spec)
{
	if (spec->peers)
		explicit_bzero(spec->peers,
			       spec->n_peers * sizeof(*spec->peers));
	free(spec->peers);
	for (size_t i = 0; i < spec->n_services; i++) {
		hb_check_free(&spec->services[i].check);
		hb_check_free(&spec->services[i].last_check);
	}
	free(spec->services);
	explicit_bzero(spec, sizeof(*spec));
}
