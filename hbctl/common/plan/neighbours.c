// SPDX-License-Identifier: GPL-2.0
/* Do the neighbour tables have room for the peers on this machine's links? */
#include <stdlib.h>

#include "base/array.h"
#include "plan/reviewer.h"
#include "state/neighbours.h"

/* The addresses of one IP version to which a node has paths */
struct targets {
	struct target {
		struct hb_addr addr;
		bool single_hop;
	} *v;
	size_t n;
};

static struct targets targets_of(const struct hb_node_spec *spec,
				 unsigned int len)
{
	struct targets all = { };

	hb_for_each(peer, spec->peers, spec->n_peers)
		hb_for_each(to, peer->paths.v, peer->paths.n)
			if (to->len == len)
				*hb_append(all.v, all.n) = (struct target){
					*to, peer->router &&
					     !peer->tuning.multihop.val,
				};
	return all;
}

/* The peers behind a gateway share its entry. */
static size_t count_needed(const struct targets *all,
			   const struct hb_neighbours *table)
{
	const struct hb_neighbour *entry;
	struct hb_net net;
	size_t n = 0;

	hb_net_read(&net);
	hb_for_each(to, all->v, all->n) {
		entry = hb_neighbour_find(table, &to->addr);
		n += (!entry || !entry->exempt) &&
		     (to->single_hop || hb_net_near(&net, &to->addr, 0));
	}
	hb_net_free(&net);
	return n;
}

static void version_review(const struct hb_node_spec *spec, unsigned int len)
{
	struct targets all = targets_of(spec, len);
	struct hb_neighbours table = { };
	size_t needed = 0;

	if (all.n)
		hb_neighbours_read(&table, len);
	if (hb_table_is_crowded(all.n, table.limit))
		needed = count_needed(&all, &table);
	if (hb_table_is_crowded(needed, table.limit))
		hb_warn("node %s has %zu neighbours, but the neighbour table of this machine takes only %zu, for all programs and containers; raise the sysctl %s to %zu",
			spec->self->name, needed, table.limit, table.sysctl,
			2 * needed);
	free(table.v);
	free(all.v);
}

void hb_review_neighbours(struct hb_review *r)
{
	if (!r->spec->self)
		return;
	hb_review_topic(r, HB_CAUSE_NEIGHBOURS, HB_WARNING);
	version_review(r->spec, 4);
	version_review(r->spec, 16);
}
