// SPDX-License-Identifier: GPL-2.0
/* The files that hb keeps on a disk, except for the cluster file */
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "cli/workers/workers.h"
#include "cluster/accepted.h"
#include "cluster/key.h"
#include "plan/floated.h"
#include "open.h"

FILE *__real_fopen(const char *path, const char *mode);
FILE *__wrap_fopen(const char *path, const char *mode);
int __wrap_gethostname(char *name, size_t size);

/* The fixture's folder stands for the root, and its machine has a fixed name. */
FILE *__wrap_fopen(const char *path, const char *mode)
{
	return __real_fopen(path + (*path == '/'), mode);
}

int __wrap_gethostname(char *name, size_t size)
{
	snprintf(name, size, "monitor");
	return 0;
}

static void bytes_print(const unsigned char *bytes, size_t n)
{
	for (size_t i = 0; i < n; i++)
		printf("%02x", bytes[i]);
	putchar('\n');
}

int key_open(const char *file)
{
	unsigned char key[HB_KEY_LEN];
	int code = hb_key_read(NULL, file, key);

	if (!code)
		bytes_print(key, sizeof(key));
	return code;
}

int secret_open(const char *file)
{
	struct hb_bfd_key key;
	int code = hb_bfd_key_read(NULL, file, &key);

	if (!code)
		bytes_print(key.secret, key.len);
	return code;
}

static void floating_print(const struct hb_cluster *cluster)
{
	struct hb_node_spec spec = { .self = hb_cluster_self(cluster) };
	struct hb_plan plan = { .spec = &spec };

	hb_for_each(group, cluster->groups, cluster->n_groups)
		hb_for_each(addr, group->addresses.v, group->addresses.n)
			printf("floating %s accepted=%d\n", HB_ADDR(addr),
			       hb_floated_has(&plan, addr));
}

/* The time of a member's last change does not outlast a boot. */
static void members_print(const struct hb_cluster *cluster)
{
	struct hb_roster roster;

	hb_roster_recall(&roster, cluster);
	if (*roster.self)
		printf("self %s written=%llu\n", roster.self,
		       roster.written_ns);
	hb_for_each(node, roster.v, roster.n)
		printf("member %s %s %s seated=%d\n", node->name, node->address,
		       hb_roster_states[node->state], node->seated);
	free(roster.v);
}

static void groups_print(const char *folder)
{
	struct hb_accepted accepted;

	hb_accepted_read(&accepted, folder, "monitor");
	if (accepted.last.damaged || accepted.settled.damaged)
		puts("the groups are damaged");
	hb_for_each(group, accepted.last.v, accepted.last.n)
		printf("group %s accepted=<%s> settled=%d\n", group->name,
		       group->members,
		       hb_accepted_is_settled(&accepted, group->name));
	hb_accepted_free(&accepted);
}

int records_open(const char *file)
{
	struct hb_cluster cluster;
	int code = hb_cluster_read(&cluster, file);

	if (!code) {
		floating_print(&cluster);
		members_print(&cluster);
		groups_print("var/lib/hb");
	}
	hb_cluster_free(&cluster);
	return code;
}

int witness_open(const char *folder)
{
	groups_print(folder);
	return 0;
}

static void verdict_show(const char *head, const struct worker_verdict *v)
{
	printf("\t%s lost=%d incarnation=%llu reason=<%s>", head,
	       v->state == WORKER_LOST, v->incarnation, v->reason);
	if (v->program)
		printf(" program=%llu", v->program);
	putchar('\n');
}

static void worker_print(const struct hb_entry *e)
{
	const struct worker *w = &e->worker;
	const struct notice *notice;

	printf("worker %s incarnation=%llu change=%llu dev=<%s>\n", e->name,
	       w->incarnation, w->change, e->dev);
	printf("\tlost=%d has_jobs=%d has_stopped=%d has_gap=%d was_peer=%d\n",
	       w->verdict.state == WORKER_LOST, w->has_jobs, w->has_stopped,
	       w->has_gap, e->was_peer);
	if (w->program || w->former)
		printf("\tprogram=%llu former=%llu\n", w->program, w->former);
	if (w->verdict.incarnation)
		verdict_show("verdict", &w->verdict);
	STAILQ_FOREACH(notice, &e->notices, link)
		verdict_show("notice", &notice->verdict);
}

/* As "hbctl workers" begins */
static int state_open(const char *file, const char *service)
{
	static struct workers ws;
	const struct hb_entry *e;
	int code;

	ws.settings.service = service;
	ws.settings.state_file = file;
	table_init(&ws);
	code = record_read(&ws);
	printf("monitor incarnation=%llu seq=%llu\n", ws.kernel.incarnation,
	       ws.kernel.seq);
	TAILQ_FOREACH(e, &ws.all, all)
		worker_print(e);
	return code;
}

int workers_open(const char *file)
{
	return state_open(file, "jobs");
}

int other_service_open(const char *file)
{
	return state_open(file, "other");
}
