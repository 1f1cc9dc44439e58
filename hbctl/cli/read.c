// SPDX-License-Identifier: GPL-2.0
/* Read what the commands show. They show a list even if it may be incomplete.
 */
#include <stdlib.h>

#include "base/array.h"
#include "cli/cmd.h"

int hb_ask(struct hb *hb, struct hb_list *reply, const char *verb,
	   const char *name)
{
	int code = hb_tolerate(hb_request_send(hb->conn, reply, verb, name));

	if (!code)
		hb_request_warn(hb->conn, verb);
	else
		hb_name_hint(hb, name);
	return code;
}

static int one_read(struct hb *hb, unsigned int cmd, const char *verb,
		    struct hb_list *list)
{
	hb_request(hb->conn, cmd);
	return hb_ask(hb, list, verb, NULL);
}

/* Histograms are long; unless they are asked for, they are as good as absent. A
 * path that is new since the peers were read gets no counters.
 */
static void path_stats_join(struct hb *hb)
{
	struct hb_rec *path = NULL, **peer = hb->peers.v;
	size_t i = 0;

	hb_for_each(stats, hb->path_stats.v, hb->path_stats.n) {
		if (!(hb->opts.given & HB_OPT_HISTOGRAM)) {
			(*stats)->tb[HB_A_PATH_STATS_LATE] = NULL;
			(*stats)->tb[HB_A_PATH_STATS_GAP] = NULL;
			(*stats)->tb[HB_A_PATH_STATS_BURST] = NULL;
		}
		while (i < hb->peers.n && hb_peer_order(&peer[i], stats) < 0)
			i++;
		if (i == hb->peers.n || hb_peer_order(&peer[i], stats))
			continue;
		while ((path = hb_nested(peer[i], HB_A_PEER_PATH, path)))
			if (hb_uint(path, HB_A_PATH_INDEX) ==
			    hb_uint(*stats, HB_A_PATH_STATS_INDEX))
				path->stats = *stats;
	}
}

int hb_read(struct hb *hb, unsigned int parts, const char *verb,
	    const char *name)
{
	struct hb_conn *conn = hb->conn;
	int code = 0;

	if (hb->opts.given & HB_OPT_STATS)
		parts |= (parts & HB_NODE ? HB_STATS : 0) |
			 (parts & HB_PEERS ? HB_PATH_STATS : 0);
	if (parts & HB_NODE)
		code = one_read(hb, HB_CMD_NODE_GET, verb, &hb->node);
	if (!code && parts & HB_STATS)
		code = one_read(hb, HB_CMD_STATS_GET, "stats", &hb->stats);
	if (parts & HB_STATS && hb->node.n)
		hb->node.v[0]->stats = code ? NULL : hb->stats.v[0];
	if (!code && parts & HB_PEERS)
		code = hb_tolerate(hb_list_read(conn, HB_CMD_PEER_GET, verb,
						name, &hb->peers));
	if (!code && parts & HB_PATH_STATS)
		code = hb_tolerate(hb_list_read(conn, HB_CMD_PATH_STATS_GET,
						"stats peers", name,
						&hb->path_stats));
	if (code)
		hb_name_hint(hb, name);
	if (!code && parts & HB_PATH_STATS)
		path_stats_join(hb);
	if (!code && parts & HB_SERVICES)
		code = hb_tolerate(hb_services_read(conn, verb, &hb->services));
	if (!code && parts & HB_GROUPS)
		code = hb_tolerate(hb_groups_read(conn, verb, &hb->groups));
	return code;
}

static bool are_few(const struct hb *hb, size_t n)
{
	return hb->node.n &&
	       hb_peers_are_few(n, hb_uint(hb->node.v[0], HB_A_NODE_PEERS));
}

int hb_read_members(struct hb *hb, const char *verb)
{
	const struct hb_list *members = &hb->groups.members;
	const char **names = NULL, *name;
	size_t n = 0;
	int code;

	if (!are_few(hb, members->n))
		return hb_read(hb, HB_PEERS, verb, NULL);
	hb_for_each(member, members->v, members->n) {
		name = hb_str(*member, HB_A_MEMBER_NAME);
		*hb_append(names, n) = name;
	}
	code = hb_peers_read_named(hb->conn, verb, names, n, &hb->peers);
	free(names);
	return hb_tolerate(code);
}

int hb_read_services_of(struct hb *hb, const char *verb, const char *node)
{
	return hb_tolerate(hb_services_read_of(hb->conn, verb, &node, 1,
					       &hb->services));
}

int hb_read_services_of_peers(struct hb *hb, const char *verb, size_t n)
{
	const char **nodes;
	int code;

	if (!are_few(hb, n))
		return hb_read(hb, HB_SERVICES, verb, NULL);
	nodes = hb_need(calloc(n + 1, sizeof(*nodes)));
	for (size_t i = 0; i < n; i++)
		nodes[i] = hb_str(hb->peers.v[i], HB_A_PEER_NAME);
	nodes[n] = "";
	code = hb_services_read_of(hb->conn, verb, nodes, n + 1, &hb->services);
	free(nodes);
	return hb_tolerate(code);
}

void hb_forget(struct hb *hb)
{
	hb_list_free(&hb->node);
	hb_list_free(&hb->stats);
	hb_list_free(&hb->peers);
	hb_list_free(&hb->path_stats);
	hb_list_free(&hb->services);
	hb_groups_free(&hb->groups);
}
