// SPDX-License-Identifier: GPL-2.0
/* Read how full the table of connection tracking is, and look for an entry. */
#include <stdio.h>
#include <stdlib.h>
#include <arpa/inet.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <netlink/attr.h>
#include <netlink/msg.h>

#include "base/file.h"
#include "base/text.h"
#include "state/conntrack.h"

#define SYSCTL		"/proc/sys/net/netfilter/nf_conntrack_"
#define STATS		"/proc/net/stat/nf_conntrack"
#define CT_GET		(NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET)

/* Columns of STATS, which has a line of names and then one for each CPU */
enum { INSERT_FAILED = 9, DROP, EARLY_DROP, COLUMNS };

static unsigned long number_in(const char *path)
{
	return strtoul(HB_FMT(hb_file_line, path), NULL, 10);
}

/* A clash of two new entries counts as a drop too, and as a failed insertion.
 */
static bool has_overflowed(FILE *stats)
{
	unsigned long v[COLUMNS];
	char line[512], *at;

	if (!fgets(line, sizeof(line), stats))
		return false;
	while ((at = fgets(line, sizeof(line), stats))) {
		for (size_t i = 0; i < COLUMNS; i++)
			v[i] = strtoul(at, &at, 16);
		if (v[EARLY_DROP] || v[DROP] > v[INSERT_FAILED])
			return true;
	}
	return false;
}

/* Some kernels have no STATS. */
struct hb_conntrack hb_conntrack_read(void)
{
	struct hb_conntrack table = {
		.used = number_in(SYSCTL "count"),
		.limit = number_in(SYSCTL "max"),
	};
	bool crowded = hb_table_is_crowded(table.used, table.limit);
	FILE *stats = fopen(STATS, "re");

	table.was_full = stats ? has_overflowed(stats) : crowded;
	table.is_full = table.was_full && crowded;
	if (stats)
		fclose(stats);
	return table;
}

static bool addresses_put(struct nl_msg *msg, const struct hb_way *way)
{
	struct nlattr *nest = nla_nest_start(msg, CTA_TUPLE_IP | NLA_F_NESTED);
	bool ip4 = way->to.len == 4;

	return nest &&
	       !nla_put(msg, ip4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC,
			way->source.len, way->source.bytes) &&
	       !nla_put(msg, ip4 ? CTA_IP_V4_DST : CTA_IP_V6_DST, way->to.len,
			way->to.bytes) &&
	       !nla_nest_end(msg, nest);
}

static bool ports_put(struct nl_msg *msg, const struct hb_rec *path)
{
	struct nlattr *nest = nla_nest_start(msg,
					     CTA_TUPLE_PROTO | NLA_F_NESTED);

	return nest && !nla_put_u8(msg, CTA_PROTO_NUM, IPPROTO_UDP) &&
	       !nla_put_u16(msg, CTA_PROTO_SRC_PORT,
			    htons(hb_uint(path, HB_A_PATH_SOURCE_PORT))) &&
	       !nla_put_u16(msg, CTA_PROTO_DST_PORT,
			    htons(hb_uint(path, HB_A_PATH_PORT))) &&
	       !nla_nest_end(msg, nest);
}

static void entry_take(struct nlmsghdr *, void *found)
{
	*(bool *)found = true;
}

bool hb_conntrack_has(const struct hb_way *way)
{
	struct nl_msg *msg = nlmsg_alloc_simple(CT_GET, NLM_F_ACK);
	struct nfgenmsg header = {
		.nfgen_family = way->to.len == 4 ? AF_INET : AF_INET6,
	};
	struct nlattr *tuple = NULL;
	bool found = false;

	if (msg && way->source.len &&
	    !nlmsg_append(msg, &header, sizeof(header), NLMSG_ALIGNTO))
		tuple = nla_nest_start(msg, CTA_TUPLE_ORIG | NLA_F_NESTED);
	if (tuple && addresses_put(msg, way) && ports_put(msg, way->path) &&
	    !nla_nest_end(msg, tuple))
		hb_netfilter_ask(msg, entry_take, &found);
	nlmsg_free(msg);
	return found;
}
