// SPDX-License-Identifier: GPL-2.0
/* The settings of the cluster file: one table of key, type and field */
#include <assert.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "base/typed.h"
#include "cluster/group-settings.h"
#include "cluster/settings.h"

/**
 * struct setting - a key of the file
 * @key: its name
 * @type: the type of its value
 * @field: the offset of the field in each kind of section, or 0
 * @attr: type and limits, for hb_type_value
 */
struct setting {
	const char *key;
	const struct hb_type *type;
	size_t field[HB_SECTION_KINDS];
	const struct hb_attr *attr;
};

const struct hb_names hb_section_kinds = {
	"section", HB_SECTION_KINDS,
	(const char *const[]){
		"Cluster", "Node", "Service", "Group", "Pair", "Router",
	},
};

static const struct hb_names sources = {
	"source", 2, (const char *const[]){ "address", "routing" },
};

static const struct hb_names worker_addresses = {
	"worker address", 2, (const char *const[]){ "engine", "any" },
};

static const struct hb_attr number = { .kind = HB_KIND_UINT };
static const struct hb_attr port = {
	.kind = HB_KIND_UINT, .min = 1, .max = UINT16_MAX,
};

static const struct hb_attr failures = {
	.kind = HB_KIND_UINT, .min = 1, .max = 1000,
};

static const struct hb_attr profile = { .names = &hb_profiles };
static const struct hb_attr source = { .names = &sources };
static const struct hb_attr worker_address = { .names = &worker_addresses };
static const struct hb_attr service_time = {
	.kind = HB_KIND_US,
	.min = HB_SERVICE_DETECT_MIN_US, .max = HB_SERVICE_DETECT_MAX_US,
};

#define CLUSTER(name)	offsetof(struct hb_cluster, name)
#define NODE(name)	offsetof(struct hb_node_section, name)
#define SERVICE(name)	offsetof(struct hb_service_section, name)
#define GROUP(name)	offsetof(struct hb_group_section, name)
#define PAIR(name)	offsetof(struct hb_pair_section, name)
#define ROUTER(name) \
	[HB_SECTION_ROUTER] = offsetof(struct hb_router_section, name)

/* Messages list the keys in this order. */
static const struct setting settings[] = {
	{ "Port", &hb_type_value,
	  { CLUSTER(defaults.port), NODE(own.port), SERVICE(port) }, &port },
	/* setting_get() inserts the table of tuning.c here. */
	{ "Profile", &hb_type_value,
	  { CLUSTER(defaults.profile), NODE(own.profile) }, &profile },
	{ "DryRun", &hb_type_yes, { CLUSTER(dry_run) } },
	{ "ActionLimit", &hb_type_value, { CLUSTER(action_limit) }, &number },
	{ "ActOnLeave", &hb_type_yes,
	  { CLUSTER(defaults.act_on_leave), NODE(own.act_on_leave),
	    SERVICE(act_on_leave), ROUTER(node.own.act_on_leave) } },
	{ "Detect", &hb_type_value, { 0, 0, SERVICE(detect) }, &service_time },
	{ "Watch", &hb_type_ring, { CLUSTER(ring) } },
	{ "Members", &hb_type_members, { CLUSTER(members) } },
	{ "Monitors", &hb_type_nodes, { CLUSTER(monitors) } },
	{ "WorkerAddress", &hb_type_value, { CLUSTER(workers_roam) },
	  &worker_address },
	{ "EndpointSlices", &hb_type_yes, { CLUSTER(endpoint_slices) } },
	{ "IgnorePods", &hb_type_labels, { CLUSTER(ignore_pods) } },
	{ "ExternalPort", &hb_type_value, { 0, NODE(external_port) }, &port },
	{ "Source", &hb_type_value,
	  { CLUSTER(defaults.source_by_routing), NODE(own.source_by_routing),
	    ROUTER(node.own.source_by_routing) }, &source },
	{ "ReportAbsent", &hb_type_yes,
	  { CLUSTER(defaults.report_absent), NODE(own.report_absent) } },
	{ "Strict", &hb_type_yes,
	  { CLUSTER(defaults.strict), NODE(own.strict) } },
	{ "Address", &hb_type_addresses,
	  { 0, NODE(addresses), ROUTER(node.addresses) } },
	{ "Key", &hb_type_keys, { CLUSTER(keys), 0, 0, 0, PAIR(keys) } },
	{ "Watch", &hb_type_nodes, { 0, NODE(watch) } },
	{ "Action", &hb_type_actions,
	  { CLUSTER(actions), NODE(actions), SERVICE(actions),
	    ROUTER(node.actions) } },
	{ "Nodes", &hb_type_nodes,
	  { 0, 0, SERVICE(nodes), GROUP(nodes), ROUTER(nodes) } },
	{ "Unit", &hb_type_unit, { 0, 0, SERVICE(unit) } },
	/* Only the nodes with the service need to know this user. */
	{ "User", &hb_type_text, { 0, 0, SERVICE(user) } },
	{ "Check", &hb_type_command, { 0, 0, SERVICE(check) } },
	{ "CheckInterval", &hb_type_value, { 0, 0, SERVICE(check_interval) },
	  &service_time },
	{ "CheckTimeout", &hb_type_value, { 0, 0, SERVICE(check_timeout) },
	  &service_time },
	{ "CheckFailures", &hb_type_value, { 0, 0, SERVICE(check_failures) },
	  &failures },
	{ "Site", &hb_type_site, { 0, NODE(site) } },
	{ "ExternalAddress", &hb_type_addresses, { 0, NODE(external) } },
	{ "Machine", &hb_type_machine, { 0, NODE(machine) } },
	{ "Patroni", &hb_type_unit, { 0, 0, 0, GROUP(patroni) } },
	{ "LeaderKey", &hb_type_leader_key, { 0, 0, 0, GROUP(leader_key) } },
	{ "Etcd", &hb_type_plain, { 0, 0, 0, GROUP(etcd) } },
	{ "MovePods", &hb_type_unit, { 0, 0, 0, GROUP(move_pods) } },
	{ "Address", &hb_type_floating, { 0, 0, 0, GROUP(addresses) } },
	{ "Holders", &hb_type_nodes, { 0, 0, 0, GROUP(holders) } },
	{ "LocalAddress", &hb_type_addresses, { ROUTER(local) } },
	{ "Service", &hb_type_text, { ROUTER(service) } },
	{ "Key", &hb_type_bfd_keys, { ROUTER(keys) } },
	/* setting_get() appends the table of group-settings.c. */
};

#define FIRST_OF_GROUP	(ARRAY_SIZE(settings) + HB_TUNABLES)
#define SETTINGS	(FIRST_OF_GROUP + HB_GROUP_SETTINGS)
static_assert(SETTINGS <= HB_SETTINGS_MAX, "each setting needs a bit");

static bool given_has(const struct hb_given *given, size_t i)
{
	return given->bits[i / 64] & 1ULL << i % 64;
}

static void given_add(struct hb_given *given, size_t i)
{
	given->bits[i / 64] |= 1ULL << i % 64;
}

static void given_remove(struct hb_given *given, size_t i)
{
	given->bits[i / 64] &= ~(1ULL << i % 64);
}

static struct setting setting_of_group(const struct hb_group_setting *s)
{
	return (struct setting){
		s->key, s->type, { [HB_SECTION_GROUP] = s->offset }, s->limits,
	};
}

static struct setting setting_get(size_t i)
{
	const struct hb_tunable *t;
	struct setting setting;

	if (i >= FIRST_OF_GROUP)
		return setting_of_group(&hb_group_settings[i - FIRST_OF_GROUP]);
	if (!i || i > HB_TUNABLES)
		return settings[i ? i - HB_TUNABLES : 0];
	t = &hb_tunables[i - 1];
	setting = (struct setting){
		t->key, &hb_type_value, .attr = hb_tunable_attr(t),
	};
	/* A router begins with a node. */
	if (t->scope & HB_OF_ROUTER)
		setting.field[HB_SECTION_ROUTER] = NODE(own.tuning) + t->offset;
	if (!(t->scope & HB_OF_NODE))
		return setting;
	setting.field[HB_SECTION_NODE] = NODE(own.tuning) + t->offset;
	setting.field[HB_SECTION_CLUSTER] =
		CLUSTER(defaults.tuning) + t->offset;
	return setting;
}

static bool is_of(struct setting setting, enum hb_section_kind kind)
{
	return setting.key && setting.field[kind];
}

static bool is_named(size_t i, const char *key, enum hb_section_kind kind)
{
	struct setting setting = setting_get(i);

	return is_of(setting, kind) && !strcasecmp(setting.key, key);
}

/* The number of a setting, or SETTINGS. A large file repeats a few keys, so the
 * search first tries the last setting that began with the same letter.
 */
static size_t setting_find(const char *key, enum hb_section_kind kind)
{
	static size_t recent[32];
	size_t *i = &recent[(unsigned char)*key % ARRAY_SIZE(recent)];

	if (*i < SETTINGS && is_named(*i, key, kind))
		return *i;
	for (*i = 0; *i < SETTINGS && !is_named(*i, key, kind); ++*i)
		;
	return *i;
}

/* Other programs' words, for which a likeness of letters is a bad guide */
static const char *foreign_hint(const char *key)
{
	static const char *const hints[][2] = {
		{ " Host Hostname IP Addr Neighbor Neighbour ",
		  "write Address= below [Node NAME] or [Router NAME]" },
		{ " Device Dev Interface ", HB_DEVICE_HINT },
		{ " TxInterval MinTxInterval TransmitInterval ",
		  "Interval= says how often this node sends" },
		{ " MinRxInterval ReceiveInterval ",
		  "RxInterval= says how often a router may send" },
		{ " Timeout DetectionTime DeadTime ",
		  "a node is down after Interval x Multiplier, so set these" },
		{ " KeyFile AuthKey Secret Password ",
		  "Key= names the file with the key" },
		{ " Protocol BFD ", "a [Router NAME] speaks BFD" },
		{ " Priority ",
		  "the order in Holders= says which node a group prefers" },
		{ " Include ", "hb reads the files in hb.conf.d by itself" },
	};
	char word[HB_FMT_SIZE];

	snprintf(word, sizeof(word), " %s ", key);
	for (size_t i = 0; i < ARRAY_SIZE(hints); i++)
		if (strcasestr(hints[i][0], word))
			return hints[i][1];
	return NULL;
}

/* A line at the end of a file is in the last section, whatever was meant. */
static int key_fail(const struct hb_place *at, enum hb_section_kind kind,
		    const char *key)
{
	const char *hint = foreign_hint(key);
	char homes[128] = "";
	struct hb_guess guess;
	int len = 0;

	for (unsigned int home = 0; home < HB_SECTION_KINDS; home++)
		if (setting_find(key, home) < SETTINGS)
			len += sprintf(homes + len, "%s[%s]", len ? " or " : "",
				       hb_section_kinds.v[home]);
	if (kind == HB_SECTION_ROUTER && !strcasecmp(key, "Profile"))
		return hb_fail_at(at, HB_EXIT_USAGE,
				  "a Profile is only for nodes; give a router Interval and Multiplier");
	if (len)
		return hb_fail_at(at, HB_EXIT_USAGE,
				  "the setting '%s' belongs in %s, not in [%s]",
				  key, homes, hb_section_kinds.v[kind]);
	if (hint)
		return hb_fail_at(at, HB_EXIT_USAGE, "unknown setting '%s'; %s",
				  key, hint);
	hb_guess_start(&guess, key);
	for (size_t i = 0; i < SETTINGS; i++)
		if (is_of(setting_get(i), kind))
			hb_guess_try(&guess, setting_get(i).key);
	/* This can be a part of a command or a URL, and so have a password. */
	if (!guess.best && strpbrk(key, HB_BLANKS ":"))
		return hb_fail_at(at, HB_EXIT_USAGE,
				  "the text before = is not the name of a setting");
	return hb_guess_fail_at(at, &guess, "setting");
}

struct failure {
	struct hb_place at;
	char text[1024];
};

static void failure_keep(void *arg, int, const struct hb_place *at,
			 const char *text)
{
	struct failure *failure = arg;

	failure->at = *at;
	snprintf(failure->text, sizeof(failure->text), "%s", text);
}

static const char *hint_for(const char *value)
{
	size_t quotes = 0;

	for (const char *c = value; *c; c++) {
		quotes += *c == '"' || *c == '\'';
		if ((*c == '#' || *c == ';') &&
		    (c == value || (c[-1] != ' ' && c[-1] != '\t')))
			return "; a comment needs a space before its # or ;";
	}
	return quotes % 2 ? "; a quote lacks its partner" : "";
}

/* A value that is right only if its quotes, semicolons and so on are ordinary
 * characters keeps the meaning that it has in format 1 of hb.conf.
 */
static int parse_either_way(const struct hb_type *type, struct hb_line line,
			    void *field)
{
	struct hb_cluster *cluster = line.block->cluster;
	struct failure failure = { line.at };
	struct hb_listener listener = { failure_keep, &failure };
	const char *literal = line.literal;
	int code;

	hb_listen(&listener);
	code = type->parse(&line, field);
	if (code) {
		listener.take = NULL;
		line.text = hb_cluster_printf(cluster, "%s", literal);
		line.literal = NULL;
		line.is_literal = true;
		code = type->parse(&line, field);
		cluster->literal = line.at;
	}
	hb_unlisten(&listener);
	return code ? hb_fail_at(&failure.at, code, "%s%s", failure.text,
				 hint_for(literal)) : 0;
}

/* In the file itself, an empty value that has nothing to take back is rather a
 * gap in a template. An empty Nodes= would then mean all nodes.
 */
static int setting_reset(struct hb_block *block, const struct hb_line *line,
			 size_t i)
{
	struct setting setting = setting_get(i);
	void *field = (char *)block->section + setting.field[block->kind];

	if (!given_has(block->ever, i) &&
	    line->at.file == block->cluster->file)
		return hb_fail_at(&line->at, HB_EXIT_USAGE,
				  "'%s' needs a value", line->key);
	if (given_has(&block->given, i))
		block->cluster->emptied = line->at;
	if (setting.type->clear)
		setting.type->clear(field);
	memset(field, 0, setting.type->size);
	given_remove(&block->given, i);
	return 0;
}

#define LIST	"this is a list of Python or JSON; "

/* What a template has left behind, or NULL. A free text may begin like this. */
static const char *template_refuse(const struct hb_type *type, const char *text)
{
	if (type == &hb_type_keys || type == &hb_type_text ||
	    type == &hb_type_site || type == &hb_type_plain)
		return NULL;
	if (!strncmp(text, "{{", 2))
		return HB_INI_TEMPLATE;
	if (type == &hb_type_command || *text != '[' ||
	    !strpbrk(text, "'\"") || strchr(text, '%'))
		return NULL;
	if (type == &hb_type_actions)
		return LIST "each action needs a line of its own";
	return LIST "write only its words, in Ansible with | join(' ')";
}

int hb_setting_take(struct hb_block *block, const struct hb_ini *ini)
{
	const struct hb_place at = { block->at.file, ini->line, ini->col };
	size_t i = setting_find(ini->key, block->kind);
	struct setting setting;
	struct hb_line line;
	const char *why;
	void *field;

	if (i == SETTINGS)
		return key_fail(&at, block->kind, ini->key);
	setting = setting_get(i);
	field = (char *)block->section + setting.field[block->kind];
	line = (struct hb_line){
		block, setting.key, setting.attr, ini->val,
		.commented = ini->commented,
		.at = { at.file, at.line, ini->val_col },
	};
	why = template_refuse(setting.type, ini->val);
	if (why)
		return hb_fail_at(&line.at, HB_EXIT_USAGE, "%s", why);
	/* In format 1, User="" names a user. */
	if (!*ini->val && ini->literal && setting.type == &hb_type_text &&
	    !given_has(block->ever, i))
		line.text = hb_cluster_printf(block->cluster, "%s",
					      ini->literal);
	if (!*line.text)
		return setting_reset(block, &line, i);
	if (given_has(&block->given, i) && !setting.type->is_list)
		return hb_fail_at(&at, HB_EXIT_USAGE, "'%s' is there twice",
				  setting.key);
	given_add(&block->given, i);
	given_add(block->ever, i);
	/* Format 1 has no commands. */
	if (!ini->literal || setting.type == &hb_type_command)
		return setting.type->parse(&line, field);
	line.literal = hb_cluster_printf(block->cluster, "%s", ini->literal);
	return parse_either_way(setting.type, line, field);
}
