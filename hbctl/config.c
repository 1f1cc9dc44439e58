// SPDX-License-Identifier: GPL-2.0
/* Print the present configuration as a cluster file. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <arpa/inet.h>
#include <netinet/in.h>

#include "cfg.h"
#include "cmd.h"
#include "fmt.h"
#include "group.h"
#include "reach.h"

/* A time in the largest unit that expresses it exactly */
static void print_time(__u64 us)
{
	static const struct {
		const char *name;
		__u64 us;
	} units[] = {
		{ "h", 3600000000 }, { "m", 60000000 }, { "s", 1000000 },
		{ "ms", 1000 }, { "us", 1 },
	};
	unsigned int i = us ? 0 : 2;

	while (us % units[i].us)
		i++;
	printf("%llu%s", us / units[i].us, units[i].name);
}

static __u64 word_of(const struct hb_rec *peer, enum hb_word word)
{
	const struct hb_rec *path = hb_nested(peer, HB_A_PEER_PATH, NULL);

	if (word == HB_WORD_PORT)
		return path ? hb_uint(path, HB_A_PATH_PORT) : 0;
	return hb_uint(peer, hb_cfg_attr(word));
}

static void print_word(enum hb_word word, __u64 val)
{
	const struct hb_set *set = hb_operations[HB_CMD_PEER_GET].set;
	const struct hb_attr *attr = &set->attrs[hb_cfg_attr(word)];
	char text[HB_FMT_SIZE];

	if (val == hb_cfg_default(word))
		return;
	printf("%s=", hb_cfg_key_name(word));
	if (attr->kind == HB_KIND_US) {
		print_time(val);
	} else {
		hb_fmt_uint(attr, val, text, sizeof(text));
		fputs(text, stdout);
	}
	putchar('\n');
}

static bool is_common(const struct hb_list *peers, enum hb_word word)
{
	size_t i;

	for (i = 1; i < peers->n; i++)
		if (word_of(peers->v[i], word) != word_of(peers->v[0], word))
			return false;
	return peers->n;
}

/* Settings that all peers share belong to the cluster, the others to a node. */
static void print_words(const struct hb_list *peers, const struct hb_rec *peer)
{
	const struct hb_rec *first = peers->n ? peers->v[0] : NULL;
	unsigned int word;

	for (word = 0; word < HB_WORD_INTEGERS && first; word++) {
		if (!hb_cfg_key_name(word) ||
		    (word != HB_WORD_PORT && !hb_cfg_attr(word)))
			continue;
		if (is_common(peers, word) == !peer)
			print_word(word, word_of(peer ? peer : first, word));
	}
}

/* The address that a path uses at this end. Other nodes need a device for a
 * link-local address: theirs probably has the same name.
 */
static void own_address(const struct hb_rec *path, char *buf, size_t size)
{
	struct sockaddr_in6 sa;
	int fd = hb_reach_connect(path, &sa);
	size_t len;

	*buf = 0;
	if (fd < 0)
		return;
	inet_ntop(sa.sin6_family,
		  sa.sin6_family == AF_INET ?
			  (void *)&((struct sockaddr_in *)&sa)->sin_addr :
			  (void *)&sa.sin6_addr,
		  buf, size);
	close(fd);
	if (sa.sin6_family == AF_INET6 &&
	    IN6_IS_ADDR_LINKLOCAL(&sa.sin6_addr)) {
		len = strlen(buf);
		buf[len++] = '%';
		hb_fmt_attr(path, HB_A_PATH_IFINDEX, buf + len, size - len);
	}
}

static void print_self(const struct hb_rec *node, const struct hb_list *peers)
{
	char text[HB_PATHS_MAX][HB_FMT_SIZE];
	__u64 port = hb_uint(node, HB_A_NODE_PORT);
	const struct hb_rec *path = NULL;
	unsigned int n = 0, j;
	size_t i;

	hb_fmt_attr(node, HB_A_NODE_NAME, text[0], sizeof(text[0]));
	printf("\n[Node %s]\n", text[0]);
	if (port != (is_common(peers, HB_WORD_PORT) ?
		     word_of(peers->v[0], HB_WORD_PORT) : HB_DEFAULT_PORT))
		printf("Port=%llu\n", port);
	for (i = 0; i < peers->n; i++) {
		while ((path = hb_nested(peers->v[i], HB_A_PEER_PATH, path))) {
			if (n == HB_PATHS_MAX)
				return;
			own_address(path, text[n], sizeof(text[n]));
			for (j = 0; strcmp(text[j], text[n]); j++)
				;
			if (j == n && *text[n])
				printf("Address=%s\n", text[n++]);
		}
	}
	if (!n)
		puts("# Address= is unknown, because there is no peer.");
}

static void print_peer(const struct hb_rec *peer, const struct hb_list *peers)
{
	const struct hb_rec *path = NULL;
	char text[HB_FMT_SIZE];

	hb_fmt_attr(peer, HB_A_PEER_NAME, text, sizeof(text));
	printf("\n[Node %s]\n", text);
	if (hb_uint(peer, HB_A_PEER_AUTH) != HB_AUTH_NODE_KEY)
		puts("# This peer does not use the key of the node.");
	while ((path = hb_nested(peer, HB_A_PEER_PATH, path))) {
		hb_fmt_path(path, text, sizeof(text));
		printf("Address=%s\n", text);
	}
	print_words(peers, peer);
}

static void print_attr(const struct hb_rec *rec, unsigned int attr,
		       const char *before, const char *after)
{
	char text[HB_FMT_SIZE];

	hb_fmt_attr(rec, attr, text, sizeof(text));
	if (*text)
		printf("%s%s%s\n", before, text, after);
}

static void print_time_attr(const struct hb_rec *rec, unsigned int attr,
			    const char *before)
{
	if (!rec->tb[attr])
		return;
	fputs(before, stdout);
	print_time(hb_uint(rec, attr));
	putchar('\n');
}

/* The kernel knows the settings only for the services of this node. */
static void print_service(const struct hb_rec *service)
{
	print_attr(service, HB_A_SERVICE_NAME, "\n[Service ", "]");
	print_attr(service, HB_A_SERVICE_NODE, "Nodes=", "");
	print_attr(service, HB_A_SERVICE_UNIT, "Unit=", "");
	print_attr(service, HB_A_SERVICE_USER, "User=", "");
	print_time_attr(service, HB_A_SERVICE_DETECT_US, "Detect=");
}

static void print_group(const struct hb_rec *group,
			const struct hb_list *members)
{
	const char *before = "Nodes=";
	char text[HB_FMT_SIZE] = " ";
	size_t i;

	if (group->tb[HB_A_GROUP_SUBJECT])
		return;
	print_attr(group, HB_A_GROUP_NAME, "\n[Group ", "]");
	for (i = 0; i < members->n; i++) {
		if (strcmp(hb_str(members->v[i], HB_A_MEMBER_GROUP),
			   hb_str(group, HB_A_GROUP_NAME)))
			continue;
		hb_fmt_attr(members->v[i], HB_A_MEMBER_NAME, text + 1,
			    sizeof(text) - 1);
		printf("%s%s", before, text + 1);
		before = " ";
	}
	print_attr(group, HB_A_GROUP_QUORUM, "\nQuorum=", "");
	print_time_attr(group, HB_A_GROUP_LEASE_TIME_US, "LeaseTime=");
	hb_fmt_attr(group, HB_A_GROUP_FENCE_TARGET, text + 1, sizeof(text) - 1);
	print_attr(group, HB_A_GROUP_FENCE, "Fence=", text[1] ? text : "");
	print_time_attr(group, HB_A_GROUP_FENCE_TIME_US, "FenceTime=");
	print_attr(group, HB_A_GROUP_DRY_RUN, "DryRun=", "");
}

int hb_config(struct hb *hb, int argc, char **argv)
{
	struct hb_list node = { }, peers = { }, services = { };
	struct hb_groups groups = { };
	size_t i;
	int code;

	if (argc)
		return hb_extra_word(argv[0]);
	hb_request(hb->conn, HB_CMD_NODE_GET);
	code = hb_ask(hb, &node, "config", NULL);
	if (!code)
		code = hb_list_read(hb, HB_CMD_PEER_GET, "config", NULL,
				    &peers);
	if (!code)
		code = hb_services_read(hb, "config", &services) ?:
		       hb_groups_read(hb, "config", &groups);
	hb_list_keep(&services, HB_A_SERVICE_LISTED, 1);
	if (!code && !node.v[0]->tb[HB_A_NODE_NAME])
		code = hb_fail(HB_EXIT_NOSUCH, "the node has no name yet");
	if (!code) {
		puts("# Do not replace the cluster file with this. It lacks");
		puts("# key files, actions, and what only other nodes need.");
		puts("[Cluster]\nKey=/etc/hb/key");
		print_words(&peers, NULL);
		print_self(node.v[0], &peers);
		for (i = 0; i < peers.n; i++)
			print_peer(peers.v[i], &peers);
		for (i = 0; i < services.n; i++)
			print_service(services.v[i]);
		for (i = 0; i < groups.list.n; i++)
			print_group(groups.list.v[i], &groups.members);
	}
	hb_groups_free(&groups);
	hb_list_free(&services);
	hb_list_free(&peers);
	hb_list_free(&node);
	return code;
}
