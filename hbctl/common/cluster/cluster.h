/* SPDX-License-Identifier: GPL-2.0 */
/* The cluster file, and what it means for a node. Functions that return int
 * return an exit code, and print what is wrong.
 */
#ifndef HB_CLUSTER_CLUSTER_H
#define HB_CLUSTER_CLUSTER_H

#include "base/array.h"
#include "cluster/ini.h"
#include "cluster/sections.h"

#define HB_CLUSTER_FILE		"/etc/hb/hb.conf"
/* Bytes of the file with its drop-ins, sections of one kind, peers of a node */
#define HB_FILE_MAX		(128U << 20)
#define HB_SECTIONS_MAX		250000U
#define HB_PEERS_MAX		10000U
/* The longest detection time that the kernel takes */
#define HB_CEILING_MAX_US	((__u64)HB_INTERVAL_MAX_US * 255)

#define hb_for_each_node(node, cluster) \
	hb_for_each(node, (cluster)->nodes, (cluster)->n_nodes)
#define hb_for_each_router(router, cluster) \
	hb_for_each(router, (cluster)->routers, (cluster)->n_routers)

/* read.c: read and check a file. Call hb_cluster_free() even after an error. */
int hb_cluster_read(struct hb_cluster *cluster, const char *file);

/* Format 1 has no drop-ins, so their mistakes must not prevent a start.
 * After an error, this tries the file alone, and warns if that works.
 */
bool hb_cluster_skip_drop_ins(struct hb_cluster *cluster);
/* Both of these, for the start of a daemon */
int hb_cluster_start(struct hb_cluster *cluster, const char *file);

/* parts.c: whether @file is the one that the services read */
bool hb_cluster_is_default(const char *file);
/* Fill @cluster->parts. */
int hb_parts_read(struct hb_cluster *cluster, bool drop_ins);

/* check.c. An engine can name nodes that have no section. A file with sections
 * can work without any such node, so reading does not demand the second check.
 */
int hb_cluster_check(struct hb_cluster *cluster);
int hb_cluster_check_unlisted(const struct hb_cluster *cluster);
/* routers.c: after the last line, give the routers their defaults. A file that
 * has routers but no nodes gets this machine as its node, without an address.
 */
void hb_routers_finish(struct hb_cluster *cluster);
int hb_router_check(const struct hb_cluster *cluster,
		    const struct hb_router_section *router);
/* Refuse two equal sessions of @node, or for NULL of all nodes. */
int hb_sessions_check(const struct hb_cluster *cluster,
		      const struct hb_node_section *node);

/* doubt.c: warn of what is allowed, but probably a mistake. */
void hb_cluster_doubt(const struct hb_cluster *cluster);

/* strict.c: refuse what contradicts Strict. */
int hb_strict_check(const struct hb_cluster *cluster);
/* If @self is strict: name its exempt peers, and warn of an action. */
void hb_strict_warn_exempt(const struct hb_cluster *cluster,
			   const struct hb_node_section *self);
void hb_strict_doubt(const struct hb_cluster *cluster,
		     const struct hb_node_section *self);

/* cluster.c */
void hb_cluster_free(struct hb_cluster *cluster);
/* The node with exactly this name, or NULL */
const struct hb_node_section *hb_cluster_find(const struct hb_cluster *cluster,
					      const char *name);
const struct hb_router_section *hb_router_find(const struct hb_cluster *cluster,
					       const char *name);
/* The same for a service, whose @name can be NULL */
struct hb_service_section *hb_cluster_service(const struct hb_cluster *cluster,
					      const char *name);
/* A string that lasts as long as @cluster */
char *__printf(2, 3) hb_cluster_printf(struct hb_cluster *cluster,
				       const char *fmt, ...);
/* Fill in what a node takes from [Cluster]. */
void hb_node_inherit(const struct hb_cluster *cluster,
		     struct hb_node_section *node);
/* A list that the file lacks names all nodes. */
bool hb_list_names(const struct hb_node_list *list, const char *name);
/* The node number @i of a list that has been checked, or NULL after the last */
const struct hb_node_section *hb_list_node(const struct hb_cluster *cluster,
					   const struct hb_node_list *list,
					   size_t i);
void hb_list_forget(struct hb_node_list *list);

/* In a pool, the monitors watch all members of the engine. */
static inline bool hb_is_pool(const struct hb_cluster *cluster)
{
	return cluster->monitors.text;
}

bool hb_is_monitor(const struct hb_cluster *cluster, const char *name);
/* For qsort(), with two pointers to strings */
int hb_name_order(const void *a, const void *b);
/* Why no node can have this name or address, or NULL */
const char *hb_name_refuse(const char *name);
const char *hb_address_refuse(const struct hb_addr *addr);

/* ring.c: add the nodes of @roster, which must outlive @cluster, and seat all
 * nodes if there is a ring.
 */
void hb_ring_make(struct hb_cluster *cluster, const struct hb_roster *roster);
/* The address of a member without a section: the engine's, or any */
void hb_member_address(const struct hb_cluster *cluster,
		       const struct hb_listed *listed, struct hb_addrs *addrs);
/* Fill @near with a node and its observers. Returns their number. */
size_t hb_ring_around(const struct hb_cluster *cluster,
		      const struct hb_node_section *node,
		      const struct hb_node_section **near);

/* roster.c: read the roster. After a boot, a monitor takes its copy instead. */
void hb_roster_recall(struct hb_roster *roster,
		      const struct hb_cluster *cluster);

/* pairs.c: whether one node watches the other, or they share a group */
bool hb_pair_is_linked(const struct hb_cluster *cluster,
		       const struct hb_node_section *a,
		       const struct hb_node_section *b);
bool hb_pair_shares_group(const struct hb_node_section *a,
			  const struct hb_node_section *b);
/* Whether a node watches each other node, whatever their sections say */
bool hb_node_watches_all(const struct hb_cluster *cluster,
			 const struct hb_node_section *node);
/* Whether a pair of these nodes has the timing of @a */
bool hb_pair_follows(const struct hb_node_section *a,
		     const struct hb_node_section *b);
/* Warn if its routers give a node too many peers. */
void hb_peers_doubt(const struct hb_cluster *cluster);
/* Refuse @node, or any node for NULL, if it has too many peers. A ring must be
 * made before.
 */
int hb_peers_check(const struct hb_cluster *cluster,
		   const struct hb_node_section *node);
/* The section that gives two nodes their own keys, or NULL */
struct hb_pair_section *hb_pair_find(const struct hb_cluster *cluster,
				     const char *a, const char *b);
/* How @self watches @peer. All is set, except for what needs a feature of the
 * module and is not in the file.
 */
struct hb_tuning hb_pair_tuning(const struct hb_node_section *self,
				const struct hb_node_section *peer);

/* self.c: the node that this machine is. Prints an error and returns NULL if
 * the file does not tell.
 */
const struct hb_node_section *hb_cluster_self(const struct hb_cluster *cluster);
/* The name of a node that has only routers, and that nobody has named */
void hb_host_name(char name[HB_NAME_MAX + 1]);
/* The only node that a host name stands for, or NULL. If the name is not
 * exactly the node's, the node must have the address @addr.
 */
const struct hb_node_section *hb_cluster_host(const struct hb_cluster *cluster,
					      const char *host,
					      const struct hb_addr *addr);
/* Warn if this machine is @self, but has the host name of another node. */
void hb_self_doubt(const struct hb_cluster *cluster,
		   const struct hb_node_section *self);
/* A bit for each of the addresses that this machine is known to lack */
unsigned int hb_machine_lacks(const struct hb_addrs *addrs);
/* Whether this machine is known to have no address of the node */
bool hb_node_is_elsewhere(const struct hb_node_section *node);

/* site.c: the addresses and the UDP port at which one node reaches another */
struct hb_contact {
	const struct hb_addr *v;
	unsigned int n;
	__u64 port;
};

struct hb_contact hb_site_contact(const struct hb_node_section *from,
				  const struct hb_node_section *to);

struct hb_endpoint {
	const struct hb_node_section *node;
	bool external;
	const struct hb_addr *addr;
	__u64 port;
};

/* An address and a port must lead to one node. */
struct hb_clash {
	struct hb_endpoint later;
	struct hb_endpoint earlier;
};

/* An early clash between two nodes. Without one, the result is all zeros. */
struct hb_clash hb_site_clash(const struct hb_cluster *cluster);
int hb_site_check(const struct hb_node_section *node,
		  const struct hb_clash *clash);

#endif
