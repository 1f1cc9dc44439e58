// SPDX-License-Identifier: GPL-2.0
/* The settings to which each line adds. A later block can repeat an entry
 * without an effect, as a drop-in does that was also copied into the file.
 */
#include <stdlib.h>
#include <string.h>

#include "base/typed.h"
#include "cluster/settings.h"

static bool is_of_earlier_block(const struct hb_line *line,
				const struct hb_place *at)
{
	return at->file != line->at.file || at->line < line->block->at.line;
}

static int parse_nodes(const struct hb_line *line, void *field)
{
	struct hb_node_list *list = field;
	char *rest = line->text, *name;

	list->text = line->text;
	*hb_append(list->lines, list->n_lines) = (struct hb_list_line){
		line->text, strlen(line->text), line->at,
	};
	while ((name = hb_typed_word(&rest, HB_BLANKS ",")))
		*hb_append(list->v, list->n) = name;
	return 0;
}

static void clear_nodes(void *field)
{
	hb_list_forget(field);
}

const struct hb_type hb_type_nodes = {
	parse_nodes, sizeof(struct hb_node_list), true, clear_nodes,
};

void hb_list_finish(struct hb_node_list *list)
{
	size_t n = 0;

	if (list->n)
		qsort(list->v, list->n, sizeof(*list->v), hb_name_order);
	for (size_t i = 0; i < list->n; i++)
		if (!n || strcmp(list->v[n - 1], list->v[i]) != 0)
			list->v[n++] = list->v[i];
	list->n = n;
}

static int address_read(const struct hb_line *line, const char *word,
			struct hb_addr *addr)
{
	bool any = line->block->kind == HB_SECTION_NODE &&
		   !strcmp(line->key, "Address") && hb_parse_any(word, addr);
	const char *why = any ? NULL : hb_parse_endpoint(word, addr);

	addr->at = line->at;
	addr->at.col += word - line->text;
	if (!strcasecmp(word, "dev") || !strcasecmp(word, "interface"))
		return hb_fail_at(&addr->at, HB_EXIT_USAGE, "%s",
				  HB_DEVICE_HINT);
	if (!strcasecmp(word, "netmask") || !strcasecmp(word, "label"))
		return hb_fail_at(&addr->at, HB_EXIT_USAGE,
				  "write no %s; an address is written as 10.0.0.100/24 or 10.0.0.100/24%%eth0",
				  word);
	return why ? hb_value_fail_at(&addr->at, line->key, word, why) : 0;
}

/* Whether it is unique depends on the ports, which can come later. */
static int address_add(const struct hb_line *line, struct hb_addrs *addrs,
		       const char *word)
{
	struct hb_addr addr = { };
	const char *why;

	if (address_read(line, word, &addr))
		return HB_EXIT_USAGE;
	why = addr.any ? NULL : hb_address_refuse(&addr);
	/* The device of its Address counts, see routers.c. */
	if (why && !(hb_addr_is_link_local(&addr) &&
		     !strcmp(line->key, "LocalAddress")))
		return hb_fail_at(&addr.at, HB_EXIT_USAGE, "this address %s",
				  why);
	hb_for_each(old, addrs->v, addrs->n)
		if (hb_addr_same(old, &addr) && !strcmp(old->dev, addr.dev) &&
		    old->port == addr.port &&
		    is_of_earlier_block(line, &old->at))
			return 0;
	if (addrs->n && (addr.any || addrs->v->any))
		return hb_fail_at(&addr.at, HB_EXIT_USAGE,
				  "'any' goes with no other Address; an empty Address= drops the earlier ones");
	if (addrs->n == HB_PATHS_MAX)
		return hb_fail_at(&addr.at, HB_EXIT_USAGE,
				  "a %s can have at most %u %saddresses",
				  line->block->kind == HB_SECTION_ROUTER ?
				  "router" : "node",
				  HB_PATHS_MAX,
				  *line->key == 'E' ? "external " : "");
	addrs->v[addrs->n++] = addr;
	return 0;
}

static int parse_addresses(const struct hb_line *line, void *field)
{
	struct hb_addrs *addrs = field, longer = *addrs;
	char *rest = line->text, *word;

	if (line->is_literal)
		return address_add(line, addrs, rest);
	while ((word = hb_typed_word(&rest, HB_BLANKS ",")))
		if (address_add(line, &longer, word))
			return HB_EXIT_USAGE;
	*addrs = longer;
	return 0;
}

const struct hb_type hb_type_addresses = {
	parse_addresses, sizeof(struct hb_addrs), true,
};

/* floating.c checks them when the whole file is known. */
static int floating_add(const struct hb_line *line,
			struct hb_floating_addrs *all, const char *word)
{
	struct hb_addr addr = { };

	if (address_read(line, word, &addr))
		return HB_EXIT_USAGE;
	addr.prefix = addr.prefix ?: 8 * addr.len;
	/* eth0:1 labels an address on the device eth0. */
	if (*addr.dev)
		*strchrnul(addr.dev + 1, ':') = 0;
	hb_for_each(old, all->v, all->n)
		if (hb_floating_same(old, &addr) &&
		    is_of_earlier_block(line, &old->at))
			return 0;
	if (all->n == HB_ADDRESSES_MAX)
		return hb_fail_at(&addr.at, HB_EXIT_USAGE,
				  "a group has at most %u addresses",
				  HB_ADDRESSES_MAX);
	*hb_append(all->v, all->n) = addr;
	return 0;
}

static int parse_floating(const struct hb_line *line, void *field)
{
	struct hb_floating_addrs *all = field;
	char *rest = line->text, *word;
	unsigned int before = all->n;
	int code = 0;

	while (!code && (word = hb_typed_word(&rest, HB_BLANKS ",")))
		code = floating_add(line, all, word);
	/* Only the count goes back, because the array may have moved. */
	if (code)
		all->n = before;
	return code;
}

static void clear_floating(void *field)
{
	free(((struct hb_floating_addrs *)field)->v);
}

const struct hb_type hb_type_floating = {
	parse_floating, sizeof(struct hb_floating_addrs), true, clear_floating,
};

int hb_addresses_finish(const struct hb_addrs *addrs, struct hb_value *port,
			const char *key)
{
	hb_for_each(addr, addrs->v, addrs->n) {
		if (!addr->port)
			continue;
		if (port->set && port->val != addr->port)
			return hb_fail_at(&addr->at, HB_EXIT_USAGE,
					  "this address has the port %u, but the node has %llu; all its addresses have one port, so use %s=",
					  addr->port, port->val, key);
		*port = (struct hb_value){ addr->port, true };
	}
	return 0;
}

static int parse_keys(const struct hb_line *line, void *field)
{
	struct hb_key_files *keys = field;

	for (unsigned int i = 0; i < keys->n; i++)
		if (!strcmp(keys->path[i], line->text) &&
		    is_of_earlier_block(line, &keys->at[i]))
			return 0;
	if (keys->n == HB_KEY_SLOTS)
		return hb_fail_at(&line->at, HB_EXIT_USAGE,
				  "a %s has at most %u keys; an empty Key= drops the earlier ones",
				  line->block->kind == HB_SECTION_PAIR ?
				  "pair" : "node", HB_KEY_SLOTS);
	keys->at[keys->n] = line->at;
	keys->literal[keys->n] = line->literal;
	keys->path[keys->n++] = line->text;
	return 0;
}

const struct hb_type hb_type_keys = {
	parse_keys, sizeof(struct hb_key_files), true,
};

#define NO_PATH \
	"write the id and the whole path of a file that contains the secret, as in Key=1:/etc/hb/router.key"
#define SAME_ID \
	"another key has this id; write the ids of the router, as in Key=2:/etc/hb/router.key"
#define TOO_MANY \
	"a router has at most 8 keys; an empty Key= drops the earlier ones"

/* [ID:]FILE. No error repeats the value, because it may be the secret. */
static int parse_bfd_keys(const struct hb_line *line, void *field)
{
	struct hb_bfd_key_file key = { line->text, line->at };
	const char *why = hb_parse_key_id(&key.path, &key.id);
	struct hb_bfd_key_files *keys = field;

	key.path = hb_typed_unquote(hb_typed_trim((char *)key.path));
	if (!why && *key.path != '/')
		why = NO_PATH;
	hb_for_each(old, keys->v, keys->n) {
		if (why || old->id != key.id)
			continue;
		if (!strcmp(old->path, key.path) &&
		    is_of_earlier_block(line, &old->at))
			return 0;
		why = SAME_ID;
	}
	if (!why && keys->n == HB_BFD_KEYS_MAX)
		why = TOO_MANY;
	if (why)
		return hb_fail_at(&line->at, HB_EXIT_USAGE, "%s", why);
	keys->v[keys->n++] = key;
	return 0;
}

const struct hb_type hb_type_bfd_keys = {
	parse_bfd_keys, sizeof(struct hb_bfd_key_files), true,
};

static int parse_actions(const struct hb_line *line, void *field)
{
	struct hb_actions *all = field;
	struct hb_action action;
	int code = hb_action_parse(&line->at, &action, line->text,
				   !line->is_literal);

	if (code)
		return code;
	hb_for_each(old, all->v, all->n)
		if (hb_action_same(old, &action) &&
		    is_of_earlier_block(line, &old->at))
			return 0;
	if (all->n == HB_ACTIONS_MAX)
		return hb_fail_at(&line->at, HB_EXIT_USAGE,
				  "a section has at most %u actions",
				  HB_ACTIONS_MAX);
	*hb_append(all->v, all->n) = action;
	return 0;
}

static void clear_actions(void *field)
{
	free(((struct hb_actions *)field)->v);
}

const struct hb_type hb_type_actions = {
	parse_actions, sizeof(struct hb_actions), true, clear_actions,
};
