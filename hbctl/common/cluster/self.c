// SPDX-License-Identifier: GPL-2.0
/* Which node of the cluster file is this machine? */
#include <ifaddrs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <netinet/in.h>

#include "base/text.h"
#include "cluster/cluster.h"

/* How a host name fits the name of a node. A later entry wins. The last two
 * entries must stay in this order, or a machine would become another node.
 */
enum fit {
	FIT_NONE,
	FIT_LABELS,		/* db.a.example and db.b.example */
	FIT_LABEL,		/* DB and db.example, in both directions */
	FIT_CASE,		/* DB.example and db.example */
	FIT_EXACT_LABEL,	/* the host db.example is the node db */
	FIT_EXACT,
};

/* The @n nodes that fit best so far. @v is the first, and none scores 0. */
struct choice {
	unsigned int score;
	const struct hb_node_section *v;
	size_t n;
	char names[256];
	bool is_cut;
};

static void choice_offer(struct choice *best, const struct hb_node_section *v,
			 unsigned int score)
{
	size_t len;

	if (!score || score < best->score)
		return;
	if (score > best->score)
		*best = (struct choice){ .score = score, .v = v };
	best->n++;
	if (best->is_cut)
		return;
	len = strlen(best->names);
	best->is_cut = len + strlen(v->name) + sizeof(", , ...") >
		       sizeof(best->names);
	snprintf(best->names + len, sizeof(best->names) - len, "%s%s",
		 len ? ", " : "", best->is_cut ? "..." : v->name);
}

static enum fit fit_of(const char *host, const char *name)
{
	size_t len = strcspn(host, ".");

	if (!strcmp(host, name))
		return FIT_EXACT;
	if (!strncmp(host, name, len) && !name[len])
		return FIT_EXACT_LABEL;
	if (!strcasecmp(host, name))
		return FIT_CASE;
	/* 10.0.0.1 is no form of 10.0.0.2. */
	if (len != strcspn(name, ".") ||
	    strncasecmp(host, name, len) != 0 ||
	    strspn(host, "0123456789") == len)
		return FIT_NONE;
	return host[len] && name[len] ? FIT_LABELS : FIT_LABEL;
}

const struct hb_node_section *hb_cluster_host(const struct hb_cluster *cluster,
					      const char *host,
					      const struct hb_addr *addr)
{
	const struct hb_node_section *named = hb_cluster_find(cluster, host);
	struct choice best = { };

	if (named)
		return named;
	hb_for_each_node(v, cluster)
		if (hb_addrs_have(&v->addresses, addr) ||
		    hb_addrs_have(&v->external, addr))
			choice_offer(&best, v, fit_of(host, v->name));
	return best.n == 1 ? best.v : NULL;
}

/* An address of this machine, and how many nodes have it */
struct local {
	struct hb_addr addr;
	size_t nodes;
};

struct locals {
	struct local *v;
	size_t n;
};

static int by_address(const void *va, const void *vb)
{
	const struct hb_addr *a = va, *b = vb;

	return a->len - b->len ?: memcmp(a->bytes, b->bytes, a->len);
}

/* The caller frees @all->v. Returns false if the addresses are unknown. */
static bool locals_read(struct locals *all)
{
	const struct sockaddr_in6 *sin6;
	const struct sockaddr_in *sin;
	struct ifaddrs *first, *ifa;
	struct hb_addr *addr;

	if (getifaddrs(&first))
		return false;
	for (ifa = first; ifa; ifa = ifa->ifa_next) {
		sin = (const void *)ifa->ifa_addr;
		sin6 = (const void *)ifa->ifa_addr;
		if (!sin ||
		    (sin->sin_family != AF_INET && sin->sin_family != AF_INET6))
			continue;
		addr = &hb_append(all->v, all->n)->addr;
		addr->len = sin->sin_family == AF_INET ? 4 : 16;
		memcpy(addr->bytes, addr->len == 4 ?
		       (const void *)&sin->sin_addr :
		       (const void *)&sin6->sin6_addr, addr->len);
	}
	freeifaddrs(first);
	if (all->n)
		qsort(all->v, all->n, sizeof(*all->v), by_address);
	return true;
}

static struct local *local_find(const struct locals *all,
				const struct hb_addr *addr)
{
	return all->n ? bsearch(addr, all->v, all->n, sizeof(*all->v),
				by_address) : NULL;
}

static void locals_count(const struct locals *all,
			 const struct hb_cluster *cluster)
{
	struct local *local;

	hb_for_each_node(v, cluster) {
		hb_for_each(addr, v->addresses.v, v->addresses.n) {
			local = local_find(all, addr);
			if (local && !hb_addr_among(addr, v->addresses.v,
						    addr - v->addresses.v))
				local->nodes++;
		}
	}
}

/* A machine that forwards ports also has the address of the nodes behind it. So
 * an address that only one node has counts more.
 */
static unsigned int address_score(const struct locals *all,
				  const struct hb_node_section *v)
{
	const struct local *local;
	unsigned int i, score = 0;

	for (i = 0; i < v->addresses.n && score < 2; i++) {
		local = local_find(all, &v->addresses.v[i]);
		if (local)
			score = local->nodes == 1 ? 2 : 1;
	}
	return score;
}

static void self_fail(const struct hb_cluster *cluster, const char *host,
		      const struct choice *named, const struct choice *found)
{
	const struct hb_place *at = HB_AT(cluster->file);
	const char *text = HB_TEXT(host);

	if (named->n)
		hb_fail_at(at, HB_EXIT_NOSUCH,
			   "the host name '%s' fits several nodes: %s; give this machine the full name of one",
			   text, named->names);
	else if (found->n)
		hb_fail_at(at, HB_EXIT_NOSUCH,
			   "this machine has addresses of several nodes (%s), and none is called '%s'",
			   found->names, text);
	else
		hb_fail_at(at, HB_EXIT_NOSUCH,
			   "no node has an address of this machine, and none is called '%s'; add this machine, or correct its Address",
			   text);
}

void hb_host_name(char name[HB_NAME_MAX + 1])
{
	memset(name, 0, HB_NAME_MAX + 1);
	gethostname(name, HB_NAME_MAX);
	if (!*name || hb_name_refuse(name))
		snprintf(name, HB_NAME_MAX + 1, "localhost");
}

/* An address proves more than a name, which copies of a machine share. */
const struct hb_node_section *hb_cluster_self(const struct hb_cluster *cluster)
{
	struct choice named = { }, found = { };
	char host[HB_NAME_MAX + 1] = "";
	struct locals all = { };
	size_t with_address = 0;
	unsigned int score;
	enum fit fit;

	/* A file with only routers fits every machine. */
	if (cluster->n_nodes == 1 && !cluster->nodes->addresses.n)
		return cluster->nodes;
	gethostname(host, sizeof(host) - 1);
	locals_read(&all);
	locals_count(&all, cluster);
	hb_for_each_node(v, cluster) {
		score = address_score(&all, v);
		fit = fit_of(host, v->name);
		with_address += !!score;
		choice_offer(&found, v, score);
		/* An address decides between names that fit equally well. */
		choice_offer(&named, v, fit ? 2 * fit + !!score : 0);
	}
	free(all.v);
	if (with_address != 1 && named.n == 1)
		return named.v;
	/* NAT or DHCP can give a roaming node the address of another one. */
	if (named.n == 1 && hb_node_roams(named.v) &&
	    fit_of(host, named.v->name) > FIT_LABELS)
		return named.v;
	if (found.n == 1)
		return found.v;
	self_fail(cluster, host, &named, &found);
	return NULL;
}

void hb_self_doubt(const struct hb_cluster *cluster,
		   const struct hb_node_section *self)
{
	char host[HB_NAME_MAX + 1] = "";
	struct choice named = { };

	gethostname(host, sizeof(host) - 1);
	hb_for_each_node(v, cluster)
		choice_offer(&named, v, fit_of(host, v->name));
	if (named.score > FIT_LABELS && named.score > fit_of(host, self->name))
		hb_warn_at(&self->at,
			   "this machine is node %s by its address, although its host name is that of node %s; see whether their addresses are swapped",
			   self->name, named.v->name);
}

unsigned int hb_machine_lacks(const struct hb_addrs *addrs)
{
	struct locals all = { };
	unsigned int lacks = 0;

	if (locals_read(&all))
		for (unsigned int i = 0; i < addrs->n; i++)
			if (!addrs->v[i].any && !local_find(&all, &addrs->v[i]))
				lacks |= 1U << i;
	free(all.v);
	return lacks;
}

bool hb_node_is_elsewhere(const struct hb_node_section *node)
{
	return hb_machine_lacks(&node->addresses) ==
	       (1U << node->addresses.n) - 1;
}
