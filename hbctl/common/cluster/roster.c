// SPDX-License-Identifier: GPL-2.0
/* The roster as a file */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/message.h"
#include "base/text.h"
#include "cluster/cluster.h"

const char *const hb_roster_states[] = { "down", "suspect", "left", "up" };

const char *hb_roster_path(void)
{
	return getenv("HB_MEMBERS") ?: "/run/hb/members";
}

/* Each node begins with its name. */
static int by_name(const void *a, const void *b)
{
	return strverscmp(a, b);
}

struct hb_listed *hb_roster_find(const struct hb_roster *roster,
				 const char *name)
{
	if (!roster->n)
		return NULL;
	return bsearch(name, roster->v, roster->n, sizeof(*roster->v), by_name);
}

/* NOLINTBEGIN(*-to-number-*): hb-ring has written the numbers. */
/* NAME ADDRESS STATE SINCE SEATED */
static bool line_read(FILE *fp, struct hb_roster *roster)
{
	struct hb_listed node = { };
	struct hb_addr addr;
	char state[8];
	int seated;

	if (fscanf(fp, "%63s %45s %7s %llu %d\n", node.name, node.address,
		   state, &node.since_ns, &seated) != 5 ||
	    hb_name_refuse(node.name) || strchr(node.address, '%') ||
	    hb_parse_addr(node.address, &addr))
		return false;
	node.seated = seated;
	while (strcmp(hb_roster_states[node.state], state) != 0)
		if (++node.state == HB_ROSTER_STATES)
			return false;
	*hb_append(roster->v, roster->n) = node;
	return true;
}

static bool file_read(struct hb_roster *roster, const char *path)
{
	FILE *fp = fopen(path, "re");
	bool ok;

	*roster = (struct hb_roster){ };
	if (!fp)
		return false;
	ok = fscanf(fp, "self %63s %llu\n", roster->self,
		    &roster->written_ns) == 2;
	while (ok && !feof(fp))
		ok = line_read(fp, roster);
	fclose(fp);
	if (!ok) {
		free(roster->v);
		*roster = (struct hb_roster){ };
	} else if (roster->n) {
		qsort(roster->v, roster->n, sizeof(*roster->v), by_name);
	}
	return ok;
}

/* NOLINTEND(*-to-number-*) */

bool hb_roster_read(struct hb_roster *roster)
{
	return file_read(roster, hb_roster_path());
}

/* Network namespaces share the folder, and copies of a disk share its files. */
static char *copy_path(const char *self)
{
	return hb_printed(HB_STORE_FOLDER "/members.%s", self);
}

void hb_roster_recall(struct hb_roster *roster,
		      const struct hb_cluster *cluster)
{
	const struct hb_node_section *self;
	struct hb_listener silent = { };
	char *path;

	if (hb_roster_read(roster) || !hb_is_pool(cluster))
		return;
	hb_listen(&silent);
	self = hb_cluster_self(cluster);
	hb_unlisten(&silent);
	if (!self || !hb_is_monitor(cluster, self->name))
		return;
	path = copy_path(self->name);
	file_read(roster, path);
	free(path);
	/* Its times are those of an earlier boot. */
	hb_for_each(listed, roster->v, roster->n)
		listed->since_ns = hb_clock_ns(CLOCK_MONOTONIC);
}

bool hb_roster_is_stale(const struct hb_roster *roster)
{
	return hb_clock_ns(CLOCK_MONOTONIC) >
	       roster->written_ns + 2 * HB_ROSTER_FRESH_S * NS_PER_SEC;
}

void hb_roster_read_fresh(struct hb_roster *roster)
{
	if (hb_roster_read(roster) && hb_roster_is_stale(roster))
		roster->n = 0;
}

static void draft_make(struct hb_draft *draft, const struct hb_roster *roster)
{
	FILE *fp = hb_draft_open(draft);
	const struct hb_listed *v;

	fprintf(fp, "self %s %llu\n", roster->self, roster->written_ns);
	for (v = roster->v; v < roster->v + roster->n; v++)
		fprintf(fp, "%s %s %s %llu %d\n", v->name, v->address,
			hb_roster_states[v->state], v->since_ns, v->seated);
}

int hb_roster_store(const struct hb_roster *roster)
{
	char *path = copy_path(roster->self);
	struct hb_draft draft;
	int err;

	draft_make(&draft, roster);
	err = hb_file_store(path, &draft);
	free(path);
	return err;
}

int hb_roster_write(struct hb_roster *roster)
{
	struct hb_draft draft;
	int err;

	roster->written_ns = hb_clock_ns(CLOCK_MONOTONIC);
	draft_make(&draft, roster);
	err = hb_file_replace(hb_roster_path(), &draft, NULL);
	return err ? hb_fail(HB_EXIT_KERNEL, "%s: %s", hb_roster_path(),
			     strerror(err)) : 0;
}

void hb_roster_remove(void)
{
	unlink(hb_roster_path());
}

static int by_problem(const void *va, const void *vb)
{
	const struct hb_listed *a = va, *b = vb;

	return (int)a->state - (int)b->state ?: by_name(a, b);
}

void hb_roster_rank(struct hb_roster *roster)
{
	if (roster->n)
		qsort(roster->v, roster->n, sizeof(*roster->v), by_problem);
}

bool hb_roster_matches(const struct hb_listed *node, const char *text)
{
	return strcasestr(node->name, text) || !strcmp(node->address, text) ||
	       !strcmp(hb_roster_states[node->state], text);
}

void hb_roster_summary(const struct hb_roster *roster, char *buf, size_t size)
{
	size_t i, count[HB_ROSTER_STATES] = { }, len;

	for (i = 0; i < roster->n; i++)
		count[roster->v[i].state]++;
	snprintf(buf, size, "%s%zu nodes",
		 hb_roster_is_stale(roster) ? "OUTDATED, see hb-ring: " : "",
		 roster->n);
	for (i = 0; i < HB_ROSTER_STATES; i++) {
		len = strlen(buf);
		if (count[i])
			snprintf(buf + len, size - len, ", %zu %s", count[i],
				 hb_roster_states[i]);
	}
}
