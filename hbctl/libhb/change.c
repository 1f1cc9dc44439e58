// SPDX-License-Identifier: LGPL-2.1-or-later
/* Changes that the kernel carries out completely or not at all */
#include <stdio.h>
#include <stdlib.h>

#include "config.h"

/* @op: HB_A_CHANGE_PEER_... */
struct step {
	struct step *next;
	unsigned int op;
	struct hb_peer_config peer;
};

/**
 * struct hb_change - a transaction
 * @name: the name of the node, or ""
 * @node: its other settings
 * @n_keys: number of @keys, or 0 if the keys of the node stay
 * @keys: the first one signs
 * @steps: the changes of peers
 * @tail: the end of this list
 * @groups: replace the groups of the node, unless this is NULL
 * @n_groups: number of @groups
 * @force: even if a lease ends
 */
struct hb_change {
	char name[HB_NAME_MAX + 1];
	struct hb_values node;
	size_t n_keys;
	__u8 keys[HB_KEY_SLOTS][HB_KEY_LEN];
	struct step *steps, **tail;
	struct hb_group_config *groups;
	size_t n_groups;
	bool force;
};

struct hb_change *hb_change_new(void)
{
	struct hb_change *change = calloc(1, sizeof(*change));

	if (change)
		change->tail = &change->steps;
	return change;
}

void hb_change_free(struct hb_change *change)
{
	struct step *step;

	if (!change)
		return;
	while ((step = change->steps)) {
		change->steps = step->next;
		explicit_bzero(step, sizeof(*step));
		free(step);
	}
	free(change->groups);
	explicit_bzero(change->keys, sizeof(change->keys));
	free(change);
}

int hb_change_set_node(struct hb_change *change, const char *name,
		       unsigned int port)
{
	int err = hb_name_copy(change->name, sizeof(change->name), name);

	if (!err && port)
		hb_values_set(&change->node, HB_A_NODE_PORT, port);
	return err;
}

int hb_change_set_keys(struct hb_change *change, const void *keys, size_t size)
{
	if (!size || size % HB_KEY_LEN || size > sizeof(change->keys))
		return -EINVAL;
	memcpy(change->keys, keys, size);
	change->n_keys = size / HB_KEY_LEN;
	hb_values_set(&change->node, HB_A_NODE_KEY_SEND, 1);
	return 0;
}

void hb_change_set_report_absent(struct hb_change *change, bool report)
{
	hb_values_set(&change->node, HB_A_NODE_REPORT_ABSENT, report);
}

void hb_change_set_strict(struct hb_change *change, bool strict)
{
	hb_values_set(&change->node, HB_A_NODE_STRICT, strict);
}

static int step_add(struct hb_change *change, unsigned int op,
		    const struct hb_peer_config *peer)
{
	struct step *step = malloc(sizeof(*step));

	if (!step)
		return -ENOMEM;
	*step = (struct step){ .op = op, .peer = *peer };
	*change->tail = step;
	change->tail = &step->next;
	return 0;
}

int hb_change_add_peer(struct hb_change *change,
		       const struct hb_peer_config *config)
{
	return step_add(change, HB_A_CHANGE_PEER_NEW, config);
}

int hb_change_set_peer(struct hb_change *change,
		       const struct hb_peer_config *config)
{
	return step_add(change, HB_A_CHANGE_PEER_SET, config);
}

int hb_change_del_peer(struct hb_change *change, const char *peer)
{
	struct hb_peer_config config = { };

	return hb_name_copy(config.name, sizeof(config.name), peer) ?:
	       step_add(change, HB_A_CHANGE_PEER_DEL, &config);
}

int hb_change_set_groups(struct hb_change *change,
			 struct hb_group_config *const *configs, size_t n)
{
	struct hb_group_config *groups = calloc(n ?: 1, sizeof(*groups));

	if (!groups)
		return -ENOMEM;
	for (size_t i = 0; i < n; i++)
		groups[i] = *configs[i];
	free(change->groups);
	change->groups = groups;
	change->n_groups = n;
	return 0;
}

void hb_change_set_force(struct hb_change *change, bool force)
{
	change->force = force;
}

/* A slot without a secret becomes empty. */
void hb_put_keys(struct hb_conn *conn, unsigned int attr, const void *keys,
		 size_t n)
{
	for (size_t i = 0; i < HB_KEY_SLOTS; i++) {
		hb_nest_begin(conn, attr);
		hb_put_uint(conn, HB_A_KEY_SLOT, i + 1);
		if (i < n)
			hb_put_data(conn, HB_A_KEY_SECRET,
				    (const __u8 *)keys + i * HB_KEY_LEN,
				    HB_KEY_LEN);
		hb_nest_end(conn);
	}
}

static void node_put(struct hb_conn *conn, const struct hb_change *change)
{
	hb_nest_begin(conn, HB_A_CHANGE_NODE);
	if (*change->name)
		hb_put_str(conn, HB_A_NODE_NAME, change->name);
	if (change->n_keys)
		hb_put_keys(conn, HB_A_NODE_KEY, change->keys, change->n_keys);
	hb_values_put(conn, &change->node);
	hb_nest_end(conn);
}

/* The kernel names the part that it refused by its number. */
static void blame(struct hb_error *error, const struct step *step, size_t i)
{
	char text[sizeof(error->text)];

	for (; step && i; i--)
		step = step->next;
	if (!step || !error->attr)
		return;
	snprintf(text, sizeof(text), "peer %s: %.150s", step->peer.name,
		 *error->text ? error->text : strerror(error->code));
	memcpy(error->text, text, sizeof(text));
}

int hb_commit(struct hb_conn *conn, const struct hb_change *change)
{
	bool has_node = *change->name || change->n_keys ||
			change->node.v[HB_A_NODE_REPORT_ABSENT].set ||
			change->node.v[HB_A_NODE_STRICT].set;
	int err;

	hb_request(conn, HB_CMD_CHANGE);
	if (has_node)
		node_put(conn, change);
	for (const struct step *step = change->steps; step; step = step->next) {
		hb_nest_begin(conn, step->op);
		hb_peer_config_put(conn, &step->peer);
		hb_nest_end(conn);
	}
	if (change->groups) {
		hb_nest_begin(conn, HB_A_CHANGE_GROUPS);
		for (size_t i = 0; i < change->n_groups; i++) {
			hb_nest_begin(conn, HB_A_GROUPS_GROUP);
			hb_group_config_put(conn, &change->groups[i]);
			hb_nest_end(conn);
		}
		hb_nest_end(conn);
	}
	if (change->force)
		hb_put_flag(conn, HB_A_CHANGE_FORCE);
	err = hb_send(conn, NULL);
	if (err && *conn->error.path && conn->error.item >= has_node)
		blame(&conn->error, change->steps, conn->error.item - has_node);
	return err;
}
