// SPDX-License-Identifier: GPL-2.0
/* The addresses that an action may hit. Several nodes can share an address, and
 * the private address of a node at another site can belong to anybody here.
 */
#include <stdlib.h>

#include "base/array.h"
#include "integrations/act/act.h"
#include "state/peers.h"
#include "state/way.h"

/* In a ring, this node needs no section. */
static struct hb_contact contact_of(const struct act *act,
				    const struct hb_node_section *v)
{
	static const struct hb_node_section outsider;

	return hb_site_contact(act->self ?: &outsider, v);
}

/* A node without a section has the port of the cluster. */
static bool is_in_roster(struct act *act, const struct node *node,
			 const struct hb_addr *addr)
{
	const struct hb_roster *roster;
	struct hb_addr its;

	if (node->service || !act->cluster.members.engine ||
	    contact_of(act, node->section).port ==
	    act->cluster.defaults.port.val)
		return false;
	roster = members_roster(act);
	hb_for_each(listed, roster->v, roster->n)
		if (!hb_parse_addr(listed->address, &its) &&
		    hb_addr_same(&its, addr) &&
		    !hb_cluster_find(&act->cluster, listed->name))
			return true;
	return false;
}

/* A service shares an address only with the services on the same port. */
static bool may_share(const struct node *node, const struct node *other)
{
	return other->host != node->host &&
	       node_port(other) == node_port(node) &&
	       !other->service == !node->service;
}

/* Only the kernel knows where a worker is, and only while it has the peer. */
static bool is_heard_at(const struct node *host, const struct hb_addr *addr)
{
	return host->heard_at.len && host->round == host->act->round &&
	       hb_addr_same(&host->heard_at, addr);
}

/* After a boot, a monitor has its workers as peers before it has a roster. They
 * run the services that name no nodes.
 */
static bool has_stranger(const struct node *node, const struct hb_addr *addr)
{
	const struct act *act = node->act;

	return (!node->service || !node->service->nodes.text) &&
	       hb_addr_among(addr, act->strangers, act->n_strangers);
}

/* This round may not have come to the return of a worker yet. */
static bool is_away(const struct node *node)
{
	return node_is_gone(node) && node->up_round != node->act->round;
}

static bool is_shared(const struct node *node, const struct hb_addr *addr,
		      enum scope scope)
{
	struct act *act = node->act;
	struct hb_contact its;

	for_each_node(other, act) {
		if (!may_share(node, other) ||
		    (scope == SCOPE_NOW && is_away(other)))
			continue;
		if (is_heard_at(other->host, addr))
			return true;
		if (other->host->member)
			continue;
		its = contact_of(act, other->section);
		if (hb_addr_among(addr, its.v, its.n))
			return true;
	}
	return node->host->displaced || has_stranger(node, addr) ||
	       is_in_roster(act, node, addr);
}

static bool has_worker(const struct node *node, const struct hb_addr *addr)
{
	for_each_node(other, node->act)
		if (may_share(node, other) && is_heard_at(other->host, addr))
			return true;
	return has_stranger(node, addr);
}

struct selector addresses_find(const struct node *node, enum scope scope)
{
	struct selector sel = {
		.port = node_port(node), .round = node->act->round,
	};
	struct hb_contact all = contact_of(node->act, node->section);
	unsigned int i;

	/* The address of a roaming node may be the router of a whole site. */
	if (hb_node_roams(node->section))
		return sel;
	for (i = 0; i < all.n; i++) {
		if (scope == SCOPE_ALL || !is_shared(node, &all.v[i], scope)) {
			sel.addresses.v[sel.addresses.n++] = all.v[i];
			continue;
		}
		sel.spared = &all.v[i];
		if (has_worker(node, &all.v[i]))
			sel.workers.v[sel.workers.n++] = all.v[i];
	}
	return sel;
}

void addresses_follow(struct act *act, const struct hb_list *peers)
{
	const struct hb_rec *peer, *path;
	struct node *node;

	free(act->strangers);
	act->strangers = NULL;
	act->n_strangers = 0;
	for (size_t i = 0; i < peers->n; i++) {
		peer = peers->v[i];
		path = hb_nested(peer, HB_A_PEER_PATH, NULL);
		if (!path || !hb_path_roams(path) || hb_peer_is_owned(peer))
			continue;
		node = members_need(act, hb_str(peer, HB_A_PEER_NAME));
		if (!node) {
			*hb_append(act->strangers, act->n_strangers) =
				hb_path_to(path);
			continue;
		}
		node->heard_at = hb_path_to(path);
		node->round = act->round;
		if (hb_uint(peer, HB_A_PEER_STATE) == HB_STATE_UP)
			node->up_round = act->round;
	}
}

/* The name can come after the start of hb-act, and it matters only for sites.
 */
int addresses_find_self(struct act *act)
{
	struct hb_list node = { };
	bool sites = false;
	size_t i;
	int code;

	for (i = 0; i < act->cluster.n_nodes; i++)
		sites |= act->cluster.nodes[i].external.n > 0;
	if (!sites)
		return 0;
	hb_request(act->daemon->conn, HB_CMD_NODE_GET);
	code = hb_request_send(act->daemon->conn, &node, "node", NULL);
	if (!code)
		act->self = hb_cluster_find(&act->cluster,
					    hb_str(node.v[0], HB_A_NODE_NAME));
	hb_list_free(&node);
	return code;
}
