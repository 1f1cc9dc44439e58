// SPDX-License-Identifier: GPL-2.0
/* What the kernel would answer about a group, see answers.h. */
#include <linux/netlink.h>
#include <stdlib.h>

#include "answers.h"

#define RECS	(HB_MEMBERS_MAX + 8)

const char *const names[NODES] = {
	"Web", "web", "web-1", "web-1.a", "web-10", "web-100",
};

struct answers answers;

static struct hb_rec *members[RECS], *peers[RECS], *last;
static struct {
	struct nlattr head;
	char data[16];
} attrs[RECS * 20];
static unsigned int n_attrs;

static void set_data(struct hb_rec *rec, unsigned int attr, const void *data,
		     size_t len)
{
	attrs[n_attrs].head.nla_len = NLA_HDRLEN + len;
	memcpy(attrs[n_attrs].data, data, len);
	rec->tb[attr] = &attrs[n_attrs++].head;
}

void set(struct hb_rec *rec, unsigned int attr, unsigned long long value)
{
	set_data(rec, attr, &value, sizeof(value));
}

void set_name(struct hb_rec *rec, unsigned int attr, const char *name)
{
	set_data(rec, attr, name, strlen(name) + 1);
}

static struct hb_rec *rec_new(const struct hb_set *of)
{
	last = calloc(1, sizeof(*last) + (of->max + 1) * sizeof(void *));
	last->set = of;
	return last;
}

static void list_free(struct hb_list *list)
{
	while (list->n)
		free(list->v[--list->n]);
}

void answers_free(void)
{
	free(answers.group);
	list_free(&answers.groups.members);
	list_free(&answers.peers);
	answers = (struct answers){ .groups.members.v = members,
				    .peers.v = peers };
	n_attrs = 0;
}

struct hb_rec *group_add(void)
{
	answers_free();
	answers.group = rec_new(hb_operations[HB_CMD_GROUP_GET].set);
	set_name(last, HB_A_GROUP_NAME, GROUP);
	return last;
}

struct hb_rec *member_add(const char *group, const char *name)
{
	members[answers.groups.members.n++] =
		rec_new(hb_operations[HB_CMD_MEMBER_GET].set);
	set_name(last, HB_A_MEMBER_NAME, name);
	set_name(last, HB_A_MEMBER_GROUP, group);
	set(last, HB_A_MEMBER_STATE, HB_MEMBER_STATE_UP);
	return last;
}

struct hb_rec *peer_add(const char *name)
{
	peers[answers.peers.n++] = rec_new(hb_operations[HB_CMD_PEER_GET].set);
	set_name(last, HB_A_PEER_NAME, name);
	return last;
}

static void put(unsigned int attr, unsigned long long value)
{
	set(last, attr, value);
}

void forecast_read(struct hb_forecast *f, int node)
{
	const struct machine *m = &machines[node];
	int holder = cluster_holder(node);

	group_add();
	put(HB_A_GROUP_ADDRESS, 0);
	put(HB_A_GROUP_QUORUM, __builtin_popcount(m->list) / 2 + 1);
	put(HB_A_GROUP_ALLOW_SPLIT_BRAIN, m->alone);
	if (holder != NO_NODE)
		set_name(last, HB_A_GROUP_HOLDER, names[holder]);
	for (int i = 0; i < NODES; i++) {
		if (!(m->list & BIT(i)))
			continue;
		member_add(GROUP, names[i]);
		if (!machines[i].list)
			put(HB_A_MEMBER_STATE, HB_MEMBER_STATE_CONFIRMED);
		cluster_describe(node, i, put);
	}
	hb_forecast_read(f, answers.group, &answers.groups, &answers.peers,
			 names[node]);
}
