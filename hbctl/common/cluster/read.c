// SPDX-License-Identifier: GPL-2.0
/* Read the cluster file and its drop-ins into their sections. No other file is
 * opened.
 */
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "base/typed.h"
#include "cluster/command.h"
#include "cluster/settings.h"

/**
 * struct reader - a place in the files
 * @block: the last one
 * @ini: the line
 * @common: the settings that [Cluster] has
 * @addresses: how many the node had from the same file when the block began
 * @unit: the Unit that the service had from the same file when the block began
 * @check: likewise, its Check
 */
struct reader {
	struct hb_block block;
	struct hb_ini ini;
	struct hb_given common;
	unsigned int addresses;
	const char *unit;
	const char *check;
};

static const char *const words[] = {
	"", "node", "service", "group", "pair", "router",
};

static int name_check(const struct hb_place *at, enum hb_section_kind kind,
		      const char *name)
{
	const char *why = hb_name_refuse(name);

	if (!*name)
		return hb_fail_at(at, HB_EXIT_USAGE,
				  "a %s needs a name, as in [%s web-1]",
				  words[kind], hb_section_kinds.v[kind]);
	if (why)
		return hb_fail_at(at, HB_EXIT_USAGE, "a %s %s, unlike '%s'",
				  words[kind], why, HB_TEXT(name));
	return 0;
}

/* The name of a pair has both nodes in the order of bytes. */
static int pair_name(struct hb_cluster *cluster, const struct hb_place *at,
		     char **name)
{
	const char *a = hb_typed_word(name, HB_BLANKS ",");
	const char *b = hb_typed_word(name, HB_BLANKS ",");

	if (!b || hb_typed_word(name, HB_BLANKS ",") || !strcmp(a, b))
		return hb_fail_at(at, HB_EXIT_USAGE,
				  "a pair names two nodes, as in [Pair web-1 web-2]");
	*name = strcmp(a, b) < 0 ? hb_cluster_printf(cluster, "%s %s", a, b) :
				   hb_cluster_printf(cluster, "%s %s", b, a);
	return name_check(at, HB_SECTION_NODE, a) ?:
	       name_check(at, HB_SECTION_NODE, b);
}

static void section_add(struct hb_cluster *cluster, enum hb_section_kind kind,
			const char *name, struct hb_place at)
{
	const char *blank = strchrnul(name, ' ');
	struct hb_node_section *node;

	if (kind == HB_SECTION_NODE) {
		node = hb_append(cluster->nodes, cluster->n_nodes);
		node->name = name;
		node->at = at;
	} else if (kind == HB_SECTION_ROUTER) {
		*hb_append(cluster->routers, cluster->n_routers) =
			(struct hb_router_section){ { name, at } };
	} else if (kind == HB_SECTION_SERVICE) {
		*hb_append(cluster->services, cluster->n_services) =
			(struct hb_service_section){ name, at };
	} else if (kind == HB_SECTION_GROUP) {
		*hb_append(cluster->groups, cluster->n_groups) =
			(struct hb_group_section){ name, at };
	} else {
		*hb_append(cluster->pairs, cluster->n_pairs) =
			(struct hb_pair_section){ name, at, {
				hb_cluster_printf(cluster, "%.*s",
						  (int)(blank - name), name),
				blank + 1,
			} };
	}
}

static void *section_at(const struct hb_cluster *cluster,
			enum hb_section_kind kind, size_t i)
{
	if (kind == HB_SECTION_NODE)
		return &cluster->nodes[i];
	if (kind == HB_SECTION_ROUTER)
		return &cluster->routers[i];
	if (kind == HB_SECTION_SERVICE)
		return &cluster->services[i];
	return kind == HB_SECTION_GROUP ? (void *)&cluster->groups[i] :
					  (void *)&cluster->pairs[i];
}

static int named_begin(struct hb_block *block, const struct hb_ini *ini)
{
	struct hb_place at = { block->at.file, ini->line, ini->val_col };
	struct hb_name_table *table = &block->cluster->names[block->kind];
	char *name = ini->name;
	struct hb_named *named;
	int code = block->kind == HB_SECTION_PAIR ?
		   pair_name(block->cluster, &at, &name) :
		   name_check(&at, block->kind, name);

	if (code)
		return code;
	named = hb_named_find(table, name);
	if (!named && table->n == HB_SECTIONS_MAX)
		return hb_fail_at(&at, HB_EXIT_USAGE,
				  "this is one %s too many; the limit is %u",
				  words[block->kind], HB_SECTIONS_MAX);
	if (!named) {
		named = hb_named_add(table, name);
		section_add(block->cluster, block->kind, name, block->at);
	}
	block->section = section_at(block->cluster, block->kind, named->index);
	block->ever = &named->given;
	return 0;
}

/* [Peer web-1] is nearer to Pair than to Node, but means a node. */
static int kind_find(const struct hb_place *at, const char *word, __u64 *kind)
{
	static const char *const nodes[] = {
		"Peer", "Host", "Server", "Member",
	};

	for (size_t i = 0; i < ARRAY_SIZE(nodes); i++)
		if (!strcasecmp(word, nodes[i]))
			return hb_fail_at(at, HB_EXIT_USAGE,
					  "unknown section '%s'; each machine is a [Node NAME]",
					  word);
	if (!strcasecmp(word, "BFD") || !strcasecmp(word, "Switch"))
		return hb_fail_at(at, HB_EXIT_USAGE,
				  "unknown section '%s'; whatever speaks BFD is a [Router NAME]",
				  word);
	if (strpbrk(word, ":.="))
		return hb_fail_at(at, HB_EXIT_USAGE,
				  "unknown section '%s'; a space comes before the name, as in [Node web-1]",
				  HB_TEXT(word));
	return hb_enum_word_at(at, &hb_section_kinds, word, kind);
}

static int block_begin(struct reader *r, const struct hb_place *at)
{
	struct hb_cluster *cluster = r->block.cluster;
	const struct hb_service_section *service;
	const struct hb_node_section *node;
	__u64 kind = 0;
	int code = kind_find(at, r->ini.section, &kind);

	if (code)
		return code;
	r->block = (struct hb_block){
		cluster, { at->file, at->line }, kind, cluster,
		.ever = &r->common,
	};
	r->addresses = 0;
	r->unit = NULL;
	r->check = NULL;
	if (kind == HB_SECTION_CLUSTER) {
		if (!cluster->at.line)
			cluster->at = r->block.at;
		return *r->ini.name ? hb_fail_at(at, HB_EXIT_USAGE,
						 "[Cluster] has no name") : 0;
	}
	code = named_begin(&r->block, &r->ini);
	node = r->block.section;
	if (!code && (kind == HB_SECTION_NODE || kind == HB_SECTION_ROUTER) &&
	    node->at.file == at->file)
		r->addresses = node->addresses.n;
	service = r->block.section;
	if (code || kind != HB_SECTION_SERVICE || service->at.file != at->file)
		return code;
	r->unit = service->unit;
	r->check = service->check;
	return 0;
}

/* Whoever copies a section and forgets its name would get one node for two
 * machines, which is up while either of them lives. Or a service would be gone.
 */
static int copy_check(struct reader *r)
{
	const struct hb_service_section *service = r->block.section;
	const struct hb_node_section *node = r->block.section;

	if (r->unit && !service->unit)
		r->unit = NULL;
	if (r->unit && strcmp(r->unit, service->unit) != 0)
		return hb_fail_at(&r->block.at, HB_EXIT_USAGE,
				  "service %s is in line %u too, with another Unit; give each service its own name",
				  service->name, service->at.line);
	if (r->check && !service->check)
		r->check = NULL;
	if (r->check && strcmp(r->check, service->check) != 0)
		return hb_fail_at(&r->block.at, HB_EXIT_USAGE,
				  "service %s is in line %u too, with another Check; give each service its own name",
				  service->name, service->at.line);
	if (r->addresses && !node->addresses.n)
		r->addresses = 0;
	if (!r->addresses || node->addresses.n == r->addresses)
		return 0;
	return hb_fail_at(&r->block.at, HB_EXIT_USAGE,
			  "%s %s is in line %u too, with another address; give each %s its own name, and write its addresses in one place",
			  words[r->block.kind], node->name, node->at.line,
			  words[r->block.kind]);
}

static int line_take(struct reader *r, const char *file, const char *why)
{
	struct hb_place at = { file, r->ini.line, r->ini.col };

	if (why)
		return hb_fail_at(&at, HB_EXIT_USAGE, "%s", why);
	if (!r->ini.key)
		return block_begin(r, &at);
	if (!r->block.section)
		return hb_fail_at(&at, HB_EXIT_USAGE,
				  "a setting needs a section before it: [Cluster] or [Node NAME]");
	return hb_setting_take(&r->block, &r->ini) ?: copy_check(r);
}

static int part_take(struct reader *r, const struct hb_file_part *part)
{
	const char *why;
	int code = 0;

	r->block.section = NULL;
	hb_ini_start(&r->ini, part->text);
	while (!code && hb_ini_next(&r->ini, &why))
		code = line_take(r, part->file, why);
	free(r->ini.literal);
	return code;
}

static void default_give(struct hb_value *value, __u64 val)
{
	if (!value->set)
		value->val = val;
}

/* A later line can change everything, so defaults come after the last one. */
static int sections_finish(struct hb_cluster *cluster)
{
	struct hb_node_options *common = &cluster->defaults;

	default_give(&common->port, HB_DEFAULT_PORT);
	default_give(&common->report_absent, true);
	default_give(&cluster->action_limit, HB_ACTION_LIMIT);
	hb_tuning_use_profile(&common->tuning, common->profile);
	hb_for_each_tunable(t)
		default_give(hb_tuned(&common->tuning, t), t->fallback);
	hb_for_each_node(node, cluster) {
		if (hb_addresses_finish(&node->addresses, &node->own.port,
					"Port") ||
		    hb_addresses_finish(&node->external, &node->external_port,
					"ExternalPort"))
			return HB_EXIT_USAGE;
		hb_list_finish(&node->watch);
		hb_node_inherit(cluster, node);
	}
	hb_list_finish(&cluster->monitors);
	hb_for_each(service, cluster->services, cluster->n_services) {
		hb_list_finish(&service->nodes);
		default_give(&service->act_on_leave, common->act_on_leave.val);
		default_give(&service->check_interval, HB_CHECK_TIME_US);
		default_give(&service->check_timeout, HB_CHECK_TIME_US);
		default_give(&service->check_failures, HB_CHECK_FAILURES);
	}
	hb_for_each(group, cluster->groups, cluster->n_groups) {
		hb_list_finish(&group->nodes);
		group->fence.target = group->fence.target ?: "";
	}
	hb_routers_finish(cluster);
	return 0;
}

static int cluster_read(struct hb_cluster *cluster, const char *file,
			bool drop_ins)
{
	struct reader r = { .block.cluster = cluster };
	int code;

	*cluster = (struct hb_cluster){ .file = file, .at.file = file };
	code = hb_parts_read(cluster, drop_ins);
	for (size_t i = 0; !code && i < cluster->n_parts; i++)
		code = part_take(&r, &cluster->parts[i]);
	return code ?: sections_finish(cluster) ?: hb_cluster_check(cluster);
}

int hb_cluster_read(struct hb_cluster *cluster, const char *file)
{
	return cluster_read(cluster, file, true);
}

bool hb_cluster_skip_drop_ins(struct hb_cluster *cluster)
{
	struct hb_listener silent = { };
	const char *file = cluster->file;
	int code;

	if (!cluster->can_skip_drop_ins)
		return false;
	hb_cluster_free(cluster);
	hb_listen(&silent);
	code = cluster_read(cluster, file, false);
	hb_unlisten(&silent);
	if (!code)
		hb_warn_at(HB_AT(file),
			   "this start uses none of the drop-ins, because they have this mistake; correct it, and run 'hbctl apply'");
	return !code;
}

int hb_cluster_start(struct hb_cluster *cluster, const char *file)
{
	int code = hb_cluster_read(cluster, file);

	return code && hb_cluster_skip_drop_ins(cluster) ? 0 : code;
}
