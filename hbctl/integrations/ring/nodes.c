// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/message.h"
#include "base/text.h"
#include "integrations/clients/reply.h"
#include "integrations/ring/nodes.h"

static int by_name(const void *name, const void *node)
{
	return strverscmp(name, ((const struct node *)node)->listed.name);
}

struct node *nodes_find(const struct nodes *nodes, const char *name)
{
	if (!nodes->n)
		return NULL;
	return bsearch(name, nodes->v, nodes->n, sizeof(*nodes->v), by_name);
}

static struct node *nodes_add(struct nodes *nodes, const char *name)
{
	struct node *node = hb_append(nodes->v, nodes->n);

	for (; node > nodes->v && by_name(name, node - 1) < 0; node--)
		*node = node[-1];
	*node = (struct node){ };
	snprintf(node->listed.name, sizeof(node->listed.name), "%s", name);
	return node;
}

static void ring_changed(struct nodes *nodes)
{
	nodes->backlog.unsaved = true;
	nodes->backlog.unapplied = true;
}

/* An engine can forget a dead node, and old news. */
void nodes_recall(struct nodes *nodes, const struct hb_cluster *cluster,
		  bool lossy)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);
	struct hb_roster roster;
	struct node *node;

	*nodes = (struct nodes){ cluster };
	ring_changed(nodes);
	hb_roster_recall(&roster, cluster);
	hb_for_each(old, roster.v, roster.n) {
		node = nodes_add(nodes, old->name);
		node->listed = *old;
		node->logged = old->state;
		node->said = (struct reported){
			HB_ROSTER_SUSPECT, old->seated ? now : old->since_ns,
			old->state == HB_ROSTER_SUSPECT ? NO_NEWS : old->state,
			now, .recalled = lossy,
		};
	}
	free(roster.v);
}

struct hb_roster nodes_roster(const struct nodes *nodes)
{
	struct hb_roster roster = { };

	memcpy(roster.self, nodes->self, sizeof(roster.self));
	roster.v = hb_need(calloc(nodes->n + 1, sizeof(*roster.v)));
	for (; roster.n < nodes->n; roster.n++)
		roster.v[roster.n] = nodes->v[roster.n].listed;
	return roster;
}

void nodes_self(struct nodes *nodes, const char *host)
{
	if (*nodes->host)
		return;
	snprintf(nodes->host, sizeof(nodes->host), "%s", host);
	snprintf(nodes->self, sizeof(nodes->self), "%s", host);
}

/* An engine calls a member by its host name, and a section of the file can have
 * another form of that name. The address proves that both are one machine.
 * Returns NULL if hb cannot use the member.
 */
static const char *name_of(struct nodes *nodes, const char *host,
			   const char *address, struct hb_addr *addr)
{
	const struct hb_node_section *section;
	char text[HB_FMT_SIZE];

	if (*host && !hb_name_refuse(host) && !strchr(address, '%') &&
	    !hb_parse_addr(address, addr) && !hb_address_refuse(addr)) {
		section = hb_cluster_host(nodes->cluster, host, addr);
		if (section && !strcmp(host, nodes->host))
			snprintf(nodes->self, sizeof(nodes->self), "%s",
				 section->name);
		return section ? section->name : host;
	}
	hb_fmt_text(host, text, sizeof(text));
	if (!nodes->warned)
		hb_warn("hb cannot use the name or address of member '%s', and ignores such members",
			text);
	nodes->warned = true;
	return NULL;
}

/* The node that the engine has reported under this name, or NULL */
static struct node *reported_as(const struct nodes *nodes, const char *host)
{
	struct node *named = nodes_find(nodes, host);

	if (named && !strcmp(named->host, host))
		return named;
	hb_for_each(node, nodes->v, nodes->n)
		if (!strcmp(node->host, host))
			return node;
	return named;
}

/* Single changes can add more members than any list may have. */
static bool has_room(struct nodes *nodes)
{
	bool was_full = nodes->full;

	nodes->full = nodes->n >= REPLY_MEMBERS_MAX;
	if (nodes->full && !was_full)
		hb_warn("the cluster %s, so this node ignores new ones",
			REPLY_EXCEEDS(REPLY_MEMBERS_MAX, "members"));
	return !nodes->full;
}

/* The node with this name and address, which may be new, or NULL */
static struct node *reported_at(struct nodes *nodes, const char *host,
				const char *address, enum hb_roster_state state)
{
	char plain[HB_ADDR_SIZE];
	struct hb_addr addr;
	const char *name = name_of(nodes, host, address, &addr);
	struct node *node;

	if (!name)
		return NULL;
	node = nodes_find(nodes, name);
	if (!node && !has_room(nodes))
		return NULL;
	if (!node) {
		node = nodes_add(nodes, name);
		node->listed.state = state;
		/* Handlers can remember a death that the roster forgot. */
		node->said.news = nodes->complete ? NO_NEWS : HB_ROSTER_UP;
		node->logged = nodes->complete ? NO_NEWS : state;
	}
	/* The roster has no room for other forms. */
	if (strcmp(node->listed.address, hb_addr_text(&addr, plain)) != 0) {
		snprintf(node->listed.address, sizeof(node->listed.address),
			 "%.45s", plain);
		ring_changed(nodes);
	}
	return node;
}

void nodes_member(struct nodes *nodes, const char *host, const char *address,
		  enum hb_roster_state state)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);
	bool pool = hb_is_pool(nodes->cluster), lost_seat;
	struct node *node;

	/* Nobody joins a pool by leaving the engine. */
	if (pool && state == HB_ROSTER_LEFT && *host)
		address = NULL;
	node = address ? reported_at(nodes, host, address, state) :
			 reported_as(nodes, host);
	if (!node)
		return;
	snprintf(node->host, sizeof(node->host), "%s", host);
	lost_seat = !node->listed.seated && node->listed.since_ns;
	if (pool)
		rule_pool_member(&node->said, state, lost_seat, now);
	else
		rule_member(&node->said, state, lost_seat, now);
}

struct report report_of(const char *host, const char *address,
			enum hb_roster_state state)
{
	struct report report = { .state = state };

	memcpy(report.host, host, strnlen(host, sizeof(report.host) - 1));
	memcpy(report.address, address,
	       strnlen(address, sizeof(report.address) - 1));
	return report;
}

/* A report begins with its name. */
static int by_host(const void *a, const void *b)
{
	return strverscmp(a, b);
}

/* In another order, each new node would move many others. */
void nodes_list(struct nodes *nodes, struct report *v, size_t n)
{
	if (n)
		qsort(v, n, sizeof(*v), by_host);
	hb_for_each(report, v, n)
		nodes_member(nodes, report->host, report->address,
			     report->state);
}

void nodes_miss(struct nodes *nodes, const struct report *v, size_t n,
		bool with_dead)
{
	hb_for_each(node, nodes->v, nodes->n) {
		if (n && bsearch(node->host, v, n, sizeof(*v), by_host))
			continue;
		if (node->said.engine == HB_ROSTER_UP)
			rule_member(&node->said, HB_ROSTER_SUSPECT, false,
				    hb_clock_ns(CLOCK_MONOTONIC));
		node->said.unlisted = with_dead;
	}
}

void nodes_news(struct nodes *nodes, const char *name, const char *state,
		__u64 order)
{
	struct node *node = nodes_find(nodes, name);
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);
	unsigned int i;

	for (i = 0; node && i < HB_ROSTER_STATES; i++)
		if (!strcmp(hb_roster_states[i], state) &&
		    rule_news(&node->said, i, order, now) &&
		    i == HB_ROSTER_DOWN)
			nodes->death_ns = now;
}

/* After a reboot, an engine may not list the nodes that have died before. */
static void absence_take(struct nodes *nodes, const char *name,
			 const char *address, struct absence told)
{
	struct node *node = nodes_find(nodes, name);

	if (!node && told.state != HB_ROSTER_LEFT) {
		nodes_member(nodes, name, address, HB_ROSTER_SUSPECT);
		node = nodes_find(nodes, name);
	}
	if (node)
		rule_roll_heard(&node->said, told, nodes->roll_ns);
}

void nodes_roll(struct nodes *nodes, const char *text)
{
	char state[8], order[24], name[HB_NAME_MAX + 1], address[46];
	struct absence told;
	int len;

	if (!nodes->complete)
		return;
	nodes->roll_ns = hb_clock_ns(CLOCK_MONOTONIC);
	while (sscanf(text, "%7s %23s %63s %45s%n", state, order, name, address,
		      &len) == 4 && !hb_parse_uint(order, &told.order)) {
		text += len;
		for (told.state = 0; told.state < HB_ROSTER_UP; told.state++)
			if (!strcmp(hb_roster_states[told.state], state))
				absence_take(nodes, name, address, told);
	}
}

static void state_set(struct nodes *nodes, struct node *node,
		      enum hb_roster_state state, __u64 now)
{
	/* Even a short death gets its line. */
	if (node->listed.state == HB_ROSTER_DOWN &&
	    node->logged != HB_ROSTER_DOWN)
		journal_log(nodes, HB_ROSTER_DOWN);
	node->listed.state = state;
	node->listed.since_ns = now;
	nodes->backlog.unsaved = true;
	nodes->backlog.first_ns = nodes->backlog.first_ns ?: now;
	nodes->backlog.last_ns = now;
}

static struct roster_entry entry_of(const struct nodes *nodes,
				    const struct node *node, __u64 now)
{
	bool is_self = !strcmp(node->listed.name, nodes->self);

	if (hb_is_pool(nodes->cluster))
		return rule_pool_entry(&node->said, is_self || node->heard,
				       now);
	return rule_entry(&node->said, is_self, node->listed.seated, now);
}

__u64 nodes_settle(struct nodes *nodes, __u64 now)
{
	struct node *kept = nodes->v;
	__u64 wake_ns = NEVER;
	struct roster_entry is;

	hb_for_each(node, nodes->v, nodes->n) {
		is = entry_of(nodes, node, now);
		if (is.seated != node->listed.seated)
			ring_changed(nodes);
		node->listed.seated = is.seated;
		node->said.news = is.news;
		if (is.state != node->listed.state || !node->listed.since_ns)
			state_set(nodes, node, is.state, now);
		wake_ns = MIN(wake_ns, is.wake_ns);
	}
	hb_for_each(node, nodes->v, nodes->n)
		if (!rule_is_forgotten(&node->said, &node->listed, now))
			*kept++ = *node;
	nodes->n = kept - nodes->v;
	return wake_ns;
}
