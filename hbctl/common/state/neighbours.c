// SPDX-License-Identifier: GPL-2.0
/* Read a neighbour table. Before Linux 7.4, its sysctls exist only in the first
 * network namespace, but netlink tells its limit in each.
 */
#include <stdlib.h>
#include <string.h>
#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>

#include "base/array.h"
#include "state/neighbours.h"

/* Only the first message is about the table, and the others about devices. */
static void table_take(struct nlmsghdr *nlh, void *arg)
{
	struct hb_neighbours *table = arg;
	struct nlattr *tb[NDTA_MAX + 1];
	struct ndt_config config = { };
	struct ndt_stats stats = { };

	if (nlmsg_parse(nlh, sizeof(struct ndtmsg), tb, NDTA_MAX, NULL) ||
	    !tb[NDTA_THRESH3])
		return;
	nla_memcpy(&config, tb[NDTA_CONFIG], sizeof(config));
	nla_memcpy(&stats, tb[NDTA_STATS], sizeof(stats));
	table->limit = nla_get_u32(tb[NDTA_THRESH3]);
	table->used = config.ndtc_entries;
	table->was_full = stats.ndts_table_fulls;
}

static void entry_take(struct nlmsghdr *nlh, void *arg)
{
	const struct ndmsg *info = nlmsg_data(nlh);
	struct nlattr *dst = nlmsg_find_attr(nlh, sizeof(*info), NDA_DST);
	struct hb_neighbours *table = arg;
	struct hb_neighbour *entry;

	if (!dst)
		return;
	entry = hb_append(table->v, table->n);
	entry->addr.len = nla_memcpy(entry->addr.bytes, dst,
				     sizeof(entry->addr.bytes));
	entry->addr.ifindex = info->ndm_ifindex;
	entry->exempt = info->ndm_state & NUD_PERMANENT ||
			info->ndm_flags & NTF_EXT_LEARNED;
	if (entry->exempt && table->used)
		table->used--;
}

static void dump(int type, void *header, size_t size, hb_rtnl_take *take,
		 struct hb_neighbours *table)
{
	struct nl_msg *msg = nlmsg_alloc_simple(type, NLM_F_DUMP);

	if (msg && !nlmsg_append(msg, header, size, NLMSG_ALIGNTO))
		hb_rtnl_ask(msg, take, table);
	nlmsg_free(msg);
}

/* An address without the number of a device equals those on all devices. */
static int by_address(const void *a, const void *b)
{
	const struct hb_addr *x = a, *y = b;
	int order = memcmp(x->bytes, y->bytes, x->len);

	if (order || !x->ifindex || !y->ifindex)
		return order;
	return (x->ifindex > y->ifindex) - (x->ifindex < y->ifindex);
}

void hb_neighbours_read(struct hb_neighbours *table, unsigned int len)
{
	int family = len == 4 ? AF_INET : AF_INET6;
	struct ndtmsg limits = { .ndtm_family = family };
	struct ndmsg entries = { .ndm_family = family };

	*table = (struct hb_neighbours){
		.sysctl = len == 4 ? "net.ipv4.neigh.default.gc_thresh3" :
				     "net.ipv6.neigh.default.gc_thresh3",
	};
	dump(RTM_GETNEIGHTBL, &limits, sizeof(limits), table_take, table);
	if (table->limit)
		dump(RTM_GETNEIGH, &entries, sizeof(entries), entry_take,
		     table);
	if (table->n)
		qsort(table->v, table->n, sizeof(*table->v), by_address);
}

const struct hb_neighbour *hb_neighbour_find(const struct hb_neighbours *table,
					     const struct hb_addr *addr)
{
	return table->n ? bsearch(addr, table->v, table->n, sizeof(*table->v),
				  by_address) : NULL;
}
