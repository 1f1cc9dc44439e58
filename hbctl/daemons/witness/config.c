// SPDX-License-Identifier: GPL-2.0
/* Read the servers' cluster file. They accept what only a member with the
 * module can do, so such lines must not cost the votes that are possible.
 */
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/text.h"
#include "cluster/accepted.h"
#include "cluster/key.h"
#include "config.h"

#define refuse(at, ...)	hb_fail_at(at, HB_EXIT_USAGE, __VA_ARGS__)

#define FORCE	"run 'hb-witness --force %s', and restart the witness"

/* The names in struct config point into it. */
static struct hb_cluster cluster;
static struct hb_accepted accepted;

/* systemd sets the variable for StateDirectory=. */
static const char *state_folder(void)
{
	return getenv("STATE_DIRECTORY") ?: "/var/lib/hb-witness";
}

static struct in6_addr mapped(const struct hb_addr *addr)
{
	struct in6_addr v6 = { .s6_addr = { [10] = 0xff, 0xff } };

	memcpy(v6.s6_addr + sizeof(v6) - addr->len, addr->bytes, addr->len);
	return v6;
}

static int self_check(const struct hb_node_section *self)
{
	if (cluster.ring.val)
		return refuse(&cluster.at,
			      "hb-witness cannot be part of a ring; give %s the module",
			      self->name);
	if (self->addresses.n > 1 || self->external.n > 1)
		hb_warn_at(&self->at,
			   "hb-witness has one path to each node, so give %s one Address, and at most one ExternalAddress",
			   self->name);
	if (!self->n_groups)
		return refuse(&self->at,
			      "%s is in no group, so it has nothing to vote on; add it to the Nodes of a [Group]",
			      self->name);
	return 0;
}

/* Returns whether the group is meant for a witness, and warns if it is not. */
static bool group_fits(const struct hb_node_section *self,
		       const struct hb_group_spec *spec)
{
	for (size_t i = 0; i < spec->n; i++) {
		if (spec->member[i] != self || !hb_group_rank(spec, i))
			continue;
		hb_warn_at(&spec->floats->at,
			   "%s could %s of group %s, but hb-witness only votes; write Holders= with the servers alone, on all nodes",
			   self->name, spec->floats->run ? "run the unit" :
			   "hold the Address", spec->name);
		return false;
	}
	if (!spec->val[HB_A_GROUP_ALLOW_SPLIT_BRAIN])
		return true;
	hb_warn_at(&spec->floats->at,
		   "group %s has AllowSplitBrain, so it needs no vote; remove that line, and give the group two servers and the witness",
		   spec->name);
	return false;
}

static void group_add(struct config *config, const struct hb_group_spec *spec)
{
	struct config_group *group = hb_append(config->groups,
					       config->n_groups);

	group->name = hb_cluster_printf(&cluster, "%s", spec->name);
	group->unsettled = spec->floats &&
			   !spec->val[HB_A_GROUP_ADDRESS_DRY_RUN] &&
			   !hb_accepted_is_settled(&accepted, spec->name);
	memcpy(group->val, spec->val, sizeof(group->val));
	for (size_t i = 0; i < spec->n; i++)
		group->member[group->n_members++] = (struct config_member){
			spec->member[i]->name, hb_group_token(spec, i),
			hb_group_rank(spec, i),
		};
	if (!spec->floats)
		return;
	group->service = spec->floats->service;
	group->run = spec->floats->run;
	hb_for_each(addr, spec->floats->addresses.v, spec->floats->addresses.n)
		group->address[group->n_addresses++] = mapped(addr);
}

static bool step_is_safe(const struct hb_node_section *self,
			 const struct hb_group_spec *spec)
{
	const char *force = HB_PRINTF(FORCE, self->name);
	char *why = hb_accepted_refusal(&accepted, spec, force, false);

	if (!why)
		return true;
	hb_warn_at(&spec->floats->at, HB_STAYS_OFF, spec->name, why);
	free(why);
	return false;
}

/* If no group fits, the name is probably that of a server, and a second copy of
 * a member could give two holders.
 */
static int groups_add(struct config *config, const struct hb_node_section *self)
{
	struct hb_group_spec specs[HB_GROUP_SPECS_MAX];
	size_t n = hb_groups_of(&cluster, self, specs);
	bool any_fits = false;

	hb_accepted_read(&accepted, state_folder(), self->name);
	for (size_t i = 0; i < n; i++) {
		if (group_fits(self, &specs[i]))
			any_fits = true;
		if (!step_is_safe(self, &specs[i]))
			continue;
		hb_accepted_take(&accepted, &specs[i]);
		group_add(config, &specs[i]);
	}
	if (any_fits)
		return 0;
	return refuse(&self->at, "no group has %s as a witness", self->name);
}

static int keys_read(struct hb_key_files *files, struct config_peer *peer)
{
	int code = 0;

	hb_keys_locate(&cluster, files);
	peer->n_keys = files->n;
	for (unsigned int i = 0; !code && i < files->n; i++)
		code = hb_key_read(&files->at[i], files->path[i], peer->key[i]);
	return code;
}

/* A witness with a [Pair] for each server never opens the cluster's key. That
 * key is read only once, because it can be a pipe.
 */
static int peer_keys_read(struct config_peer *peer, const char *self,
			  struct config_peer *common)
{
	struct hb_pair_section *pair = hb_pair_find(&cluster, self, peer->name);
	int code = 0;

	if (pair)
		return keys_read(&pair->keys, peer);
	if (!common->n_keys)
		code = keys_read(&cluster.keys, common);
	memcpy(peer->key, common->key, sizeof(peer->key));
	peer->n_keys = common->n_keys;
	return code;
}

static void peer_fill(struct config_peer *peer, const struct hb_contact *at,
		      const struct hb_tuning *tuning)
{
	for (unsigned int i = 0; i < at->n; i++) {
		peer->address[i].addr = mapped(&at->v[i]);
		if (hb_addr_is_link_local(&at->v[i]))
			memcpy(peer->address[i].dev, at->v[i].dev, IF_NAMESIZE);
	}
	peer->n_addresses = at->n;
	peer->port = at->port;
	peer->interval_us = tuning->interval.val;
	peer->multiplier = tuning->multiplier.val;
	peer->floor_us = tuning->floor.val;
	peer->ceiling_us = tuning->ceiling.val;
}

static int peers_add(struct config *config, const struct hb_node_section *self)
{
	struct config_peer *peer, common = { };
	struct hb_tuning tuning;
	struct hb_contact at;
	int code = 0;

	/* A list that grew would leave copies of keys behind. */
	config->peers = hb_need(calloc(cluster.n_nodes, sizeof(*peer)));
	hb_for_each_node(node, &cluster) {
		if (code || !hb_pair_is_linked(&cluster, self, node))
			continue;
		if (hb_node_roams(node)) {
			hb_warn_at(&node->at,
				   "hb-witness cannot watch %s, which has Address=any; give both a Watch without the other one",
				   node->name);
			continue;
		}
		peer = &config->peers[config->n_peers++];
		peer->name = node->name;
		at = hb_site_contact(self, node);
		tuning = hb_pair_tuning(self, node);
		peer_fill(peer, &at, &tuning);
		code = peer_keys_read(peer, self->name, &common);
	}
	explicit_bzero(&common, sizeof(common));
	return code;
}

static int name_refuse(const char *name)
{
	char names[HB_FMT_SIZE] = "";
	size_t len = 0;

	hb_for_each_node(node, &cluster)
		if (len < sizeof(names))
			len += snprintf(names + len, sizeof(names) - len, " %s",
					node->name);
	return refuse(HB_AT(cluster.file), "there is no [Node %s], but only:%s",
		      HB_TEXT(name), names);
}

int config_read(struct config *config, const char *name, const char *file)
{
	int code = hb_cluster_start(&cluster, file ?: HB_CLUSTER_FILE);
	const struct hb_node_section *self;

	if (code)
		return code;
	self = hb_cluster_find(&cluster, name);
	if (!self)
		return name_refuse(name);
	code = self_check(self) ?: hb_peers_check(&cluster, self);
	if (code)
		return code;
	*config = (struct config){
		.name = self->name, .port = self->own.port.val,
		.address = mapped(self->addresses.v),
	};
	if (!self->own.source_by_routing.val)
		config->source = config->address;
	for (unsigned int i = 1; i < self->addresses.n; i++)
		if (!hb_addr_same(&self->addresses.v[i], self->addresses.v))
			config->unused[config->n_unused++] =
				mapped(&self->addresses.v[i]);
	return groups_add(config, self) ?: peers_add(config, self);
}

void config_store(void)
{
	int err = hb_accepted_write(&accepted);

	if (err)
		hb_warn("cannot store the Nodes of its groups in %s: %s; it votes, but its next start cannot tell whether they have changed safely",
			HB_TEXT(accepted.last.path), strerror(err));
}

/* The lock protects @accepted and its files after the start. */
static void *settled_store(void *group)
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	const char *name = ((const struct config_group *)group)->name;
	int err;

	pthread_mutex_lock(&lock);
	hb_accepted_settle(&accepted, name);
	err = hb_accepted_write(&accepted);
	if (err)
		hb_warn(HB_SETTLED_FAILS, HB_TEXT(state_folder()),
			strerror(err));
	else
		hb_warn("the new Nodes of group %s have settled", name);
	pthread_mutex_unlock(&lock);
	return NULL;
}

/* No vote may wait for the disk. */
void config_settle(struct config_group *group)
{
	pthread_t thread;
	int err = pthread_create(&thread, NULL, settled_store, group);

	group->unsettled = false;
	if (err)
		hb_warn(HB_SETTLED_FAILS, HB_TEXT(state_folder()),
			strerror(err));
	else
		pthread_detach(thread);
}

int config_forget(const char *name)
{
	char *path = hb_accepted_path(state_folder(), name);
	const char *why = hb_name_refuse(name);
	int code = 0;

	if (why)
		code = hb_fail(HB_EXIT_USAGE, "node %s %s", HB_TEXT(name), why);
	else if (unlink(path))
		code = hb_file_fail(NULL, path);
	else
		printf("The next start of %s accepts any Nodes.\n", name);
	free(path);
	return code;
}
