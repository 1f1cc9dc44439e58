// SPDX-License-Identifier: GPL-2.0
/* The drop-ins that tie Patroni and hb-etcd to a group */
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/file.h"
#include "cli/patroni/patroni.h"
#include "state/request.h"

#define TEXT_MAX	8192

static bool have_rules(const struct hb_actions *actions)
{
	hb_for_each(action, actions->v, actions->n)
		if (action->arg[2] && !strcmp(action->arg[1], "hb_patroni"))
			return true;
	return false;
}

bool hb_patroni_needs_rules(const struct hb_cluster *cluster)
{
	hb_for_each_node(node, cluster)
		if (have_rules(&node->actions))
			return true;
	return have_rules(&cluster->actions);
}

static bool text_read(const char *path, char text[TEXT_MAX])
{
	FILE *fp = fopen(path, "re");

	if (!fp)
		return false;
	text[fread(text, 1, TEXT_MAX - 1, fp)] = 0;
	fclose(fp);
	return true;
}

static int patroni_print(FILE *out, const struct hb_group_section *group)
{
	const char *slice = strrchr(group->fence.target, '/');
	char text[TEXT_MAX], path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/patroni.conf", hb_data_folder());
	if (!text_read(path, text))
		return hb_file_fail(NULL, path);
	for (const char *c = text; *c; c++) {
		if (!strncmp(c, "@GROUP@", 7)) {
			fputs(group->name, out);
			c += 6;
		} else if (!strncmp(c, "@SLICE@", 7)) {
			fputs(slice ? slice + 1 : group->fence.target, out);
			c += 6;
		} else {
			fputc(*c, out);
		}
	}
	return 0;
}

/* [SCHEME://]HOST[:PORT], where an IPv6 address stands in brackets */
static bool is_local(const char *endpoint, const char *name,
		     const struct hb_node_section *self)
{
	const char *start = strstr(endpoint, "://");
	char host[HB_FMT_SIZE];
	struct hb_addr addr;

	start = start ? start + 3 : endpoint;
	snprintf(host, sizeof(host), "%.*s",
		 (int)strcspn(start + (*start == '['),
			      *start == '[' ? "]" : ":/"),
		 start + (*start == '['));
	if (!hb_parse_addr(host, &addr))
		return hb_addr_is_loopback(&addr) ||
		       (self && hb_addrs_have(&self->addresses, &addr));
	if (!strcmp(host, name) || !strcmp(host, "localhost"))
		return true;
	host[strcspn(host, ".")] = 0;
	return !strcmp(host, name);
}

/* The local endpoint comes first, because others can die with the leader. */
static void etcd_print(FILE *out, const struct hb_cluster *cluster,
		       const struct hb_group_section *group, const char *name)
{
	const struct hb_node_section *self = hb_cluster_find(cluster, name);
	const char *before = "\nEnvironment=ETCDCTL_ENDPOINTS=";
	char list[TEXT_MAX], *rest, *endpoint;

	fprintf(out,
		"# 'hbctl patroni setup' replaces this file.\n[Service]\nEnvironment=LEADER_KEY=%s",
		group->leader_key);
	for (int local = 1; local >= 0; local--) {
		snprintf(list, sizeof(list), "%s", group->etcd ?: "");
		for (rest = list; (endpoint = strtok_r(rest, ",", &rest));) {
			if (is_local(endpoint, name, self) != local)
				continue;
			fprintf(out, "%s%s", before, endpoint);
			before = ",";
		}
	}
	fputc('\n', out);
}

static int drop_in(const char *unit, const char *text, bool write)
{
	char path[PATH_MAX], folder[PATH_MAX], old[TEXT_MAX];
	struct hb_draft draft;

	snprintf(path, sizeof(path), HB_PATRONI_DROP_IN, unit);
	if (text_read(path, old) && !strcmp(old, text))
		return 0;
	if (!write)
		return HB_EXIT_FOUND;
	snprintf(folder, sizeof(folder), HB_PATRONI_FOLDER, unit);
	if (mkdir(folder, 0755) && errno != EEXIST)
		return hb_file_fail(NULL, folder);
	fputs(text, hb_draft_open(&draft));
	errno = hb_file_replace(path, &draft, NULL);
	if (errno)
		return hb_file_fail(NULL, path);
	printf("wrote %s\n", path);
	return 0;
}

int hb_patroni_drop_ins(struct hb_conn *conn, const struct hb_cluster *cluster,
			const struct hb_group_section *group, bool write)
{
	char patroni[TEXT_MAX] = "", etcd[TEXT_MAX] = "", unit[HB_FMT_SIZE];
	struct hb_node *node;
	FILE *out;
	int code;

	if (hb_get_node(conn, &node))
		return hb_request_fail(conn, "node", NULL);
	out = hb_need(fmemopen(etcd, sizeof(etcd) - 1, "w"));
	etcd_print(out, cluster, group, hb_node_name(node));
	fclose(out);
	hb_node_free(node);
	out = hb_need(fmemopen(patroni, sizeof(patroni) - 1, "w"));
	code = patroni_print(out, group);
	fclose(out);
	snprintf(unit, sizeof(unit), HB_ETCD_UNIT, group->name);
	return code ?: drop_in(group->patroni, patroni, write) ?:
	       drop_in(unit, etcd, write);
}
