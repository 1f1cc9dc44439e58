// SPDX-License-Identifier: GPL-2.0
/* Does this machine keep a peer with Address=any from being heard? The path of
 * such a peer has no address before its first session, and an old one after a
 * move. So the module also tells whose question it could not answer.
 */
#include "advice/advice.h"

/* The sender of such a question, which is empty if there was none lately */
static struct hb_addr unanswered(const struct hb_rec *path)
{
	if (!hb_is_fresh(path->parent, path, HB_A_PATH_FROM_NS))
		return (struct hb_addr){ };
	return hb_addr_of(path, HB_A_PATH_FROM4, HB_A_PATH_FROM6);
}

static const struct hb_node_section *own_section(struct hb_exam *exam)
{
	const struct hb_rec *node = hb_exam_node(exam);

	if (!node)
		return NULL;
	return hb_cluster_find(hb_exam_cluster(exam),
			       hb_str(node, HB_A_NODE_NAME));
}

/* A peer that was never heard can call any Address of this node, or without a
 * cluster file any address of this machine. So a device that works goes first.
 */
static const struct hb_link *called_link(struct hb_exam *exam)
{
	const struct hb_node_section *self = own_section(exam);
	const struct hb_net *net = &exam->net;
	const struct hb_link *link = hb_net_link(net, 0);

	hb_for_each(own, net->own, net->n_own) {
		if (self ? !hb_addrs_have(&self->addresses, &own->addr) :
			   hb_addr_is_loopback(&own->addr))
			continue;
		link = hb_net_link(net, own->addr.ifindex);
		if (link->flags & IFF_UP && link->has_carrier)
			break;
	}
	return link;
}

const struct hb_link *hb_roam_link(struct hb_exam *exam,
				   const struct hb_way *way)
{
	return way->in ? hb_net_link(&exam->net, way->in) : called_link(exam);
}

/* The module knows of a carrier only if the path had a route when it went. */
bool hb_roam_by_carrier(const struct hb_link *link, struct hb_symptom *advice)
{
	if (!link->index || link->has_carrier)
		return false;
	hb_advise(advice, HB_CAUSE_CARRIER, "this machine has no link on %s",
		  HB_TEXT(link->name));
	return hb_advise_how(advice, "check its cable");
}

bool hb_roam_by_route(const struct hb_way *way, struct hb_symptom *advice)
{
	struct hb_addr from = unanswered(way->path);

	if (!from.len)
		return false;
	hb_advise(advice, HB_CAUSE_NO_ROUTE,
		  "the peer sends from %s, but this node has no route to that address",
		  HB_ADDR(&from));
	return hb_advise_how(advice, "see 'ip route'");
}

/* With a full table, the kernel does not even answer ARP. So the question of a
 * new neighbour may never arrive.
 */
bool hb_roam_by_neighbours(struct hb_exam *exam, const struct hb_way *way,
			   struct hb_symptom *advice)
{
	struct hb_way back = { way->path, unanswered(way->path) };

	if (back.to.len) {
		back.out = hb_net_route(&back.to, NULL).ifindex;
		return hb_neighbours_explain(exam, &back, advice);
	}
	if (way->to.len)
		return hb_neighbours_explain(exam, way, advice);
	return hb_neighbours_are_full(exam, advice);
}
