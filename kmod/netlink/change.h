/* SPDX-License-Identifier: GPL-2.0 */
/* A request changes everything that it names, or nothing. It is read and
 * checked whole, and what it needs is allocated, before anything changes:
 *
 *	hb_change_begin(), hb_change_node(), hb_change_peer()...,
 *	hb_change_end()
 */
#ifndef _HB_CHANGE_H
#define _HB_CHANGE_H

#include "netlink/netlink.h"
#include "peer/sock.h"

struct hb_group;

/* What happens to a peer */
enum hb_change_op {
	HB_CHANGE_KEYS,		/* only keys: those of the node changed */
	HB_CHANGE_NEW,
	HB_CHANGE_SET,
	HB_CHANGE_DEL,
	HB_CHANGE_PATH_NEW,
	HB_CHANGE_PATH_SET,
	HB_CHANGE_PATH_DEL,
};

/**
 * struct hb_path_next - what a path will be
 * @path: the path; one that is in no list is new
 * @to: where it will lead; all zeros if it will roam
 * @local: where it will begin
 * @attr: the nest in the request, or NULL if the request does not name the path
 */
struct hb_path_next {
	struct hb_path *path;
	struct hb_addr to;
	struct hb_local local;
	const struct nlattr *attr;
};

/**
 * struct hb_peer_next - what a peer will be
 * @list: in &hb_change.peers
 * @peer: the peer; a new one is in the table already, admin-down
 * @op: what happens to it
 * @keys: its keys, or NULL for auth none
 * @cfg: what the operator decides
 * @maintenance: from now on, or NULL
 * @npaths: number of paths that it will have, or 0 if they stay as they are
 * @path: these paths
 */
struct hb_peer_next {
	struct list_head list;
	struct hb_peer *peer;
	enum hb_change_op op;
	struct hb_keys *keys;
	struct hb_peer_cfg cfg;
	const struct nlattr *maintenance;
	unsigned int npaths;
	struct hb_path_next path[HB_PATHS_MAX];
};

/**
 * struct hb_change - what a request will change
 * @hn: the namespace
 * @peers: struct hb_peer_next for each peer
 * @name: name of the node, as it will be
 * @id: identity of the node, as it will be; 0 without a name
 * @port: port of the node, as it will be
 * @has_ip6: the node will send over IPv6
 * @rename: where the request names the node anew, or NULL
 * @secrets: keys of the node, as they will be
 * @keys: where the request names a key of the node, or NULL
 * @socks: open if the port changes
 * @maintenance: of the node, or NULL
 * @claim: its claim to stop, or NULL
 * @report_absent: the node will report absent peers
 * @strict: the node will be strict
 * @services: the new list of services, or NULL
 * @has_groups: @groups replaces the groups of the node
 * @group: name of the only group that @groups replaces, or NULL
 * @groups: the new groups
 * @floating: the addresses of @groups
 * @force: the change may end a lease
 * @check_only: the change is checked, and then forgotten
 * @loses_member: the change takes a member of a group away
 */
struct hb_change {
	struct hb_net *hn;
	struct list_head peers;
	const char *name;
	u64 id;
	u16 port;
	bool has_ip6;
	const struct nlattr *rename;
	struct hb_secrets secrets;
	const struct nlattr *keys;
	struct hb_socks socks;
	const struct nlattr *maintenance;
	const struct nlattr *claim;
	bool report_absent;
	bool strict;
	struct hb_services_next *services;
	bool has_groups;
	const char *group;
	struct list_head groups;
	struct list_head floating;
	bool force;
	bool check_only;
	bool loses_member;
};

/**
 * hb_change_begin() - begin with what there is
 * @c: filled; holds secrets until hb_change_end()
 * @hn: the namespace, locked until hb_change_end()
 *
 * Context: process.
 */
void hb_change_begin(struct hb_change *c, struct hb_net *hn);

/**
 * hb_change_next() - add a peer to a change, with its present settings
 * @c: the change
 * @peer: a peer that the change does not concern yet
 * @op: what happens to the peer
 *
 * Context: process.
 * Return: what the peer will be, or NULL without memory.
 */
struct hb_peer_next *hb_change_next(struct hb_change *c, struct hb_peer *peer,
				    enum hb_change_op op);

/**
 * hb_change_node() - prepare a change of the node, before all others
 * @c: the change
 * @attrs: what the node will be
 *
 * Context: process.
 * Return: 0 or a negative error, with extack; then nothing may change.
 */
int hb_change_node(struct hb_change *c, const struct hb_nl_attrs *attrs);

/**
 * hb_change_node_keys() - derive a peer's keys from the node's new keys
 * @c: the change
 * @peer: the peer
 *
 * Context: process.
 * Return: the keys, or NULL without memory.
 */
struct hb_keys *hb_change_node_keys(const struct hb_change *c,
				    const struct hb_peer *peer);

/* The parts of hb_change_end() for the node and for a peer, after success */
void hb_change_use_node(struct hb_change *c);
void hb_change_use_peer(struct hb_peer_next *next);

/**
 * hb_change_peer() - prepare a change of a peer
 * @c: the change
 * @attrs: names the peer, and says what it will be
 * @op: what happens to the peer
 *
 * Context: process.
 * Return: 0 or a negative error, with extack; then nothing may change.
 */
int hb_change_peer(struct hb_change *c, const struct hb_nl_attrs *attrs,
		   enum hb_change_op op);

/**
 * hb_change_paths() - the part of hb_change_peer() for paths
 * @c: the change
 * @next: the peer
 * @attrs: lists all its paths, or names one
 *
 * Context: process.
 * Return: 0 or a negative error, with extack; then nothing may change.
 */
int hb_change_paths(const struct hb_change *c, struct hb_peer_next *next,
		    const struct hb_nl_attrs *attrs);

/**
 * hb_change_is_new() - does a change add this path?
 * @path: a path of &struct hb_peer_next
 *
 * Context: process.
 * Return: true if the peer does not have the path yet.
 */
static inline bool hb_change_is_new(const struct hb_path *path)
{
	return !path->list.next;
}

/**
 * hb_change_path_next() - what will become of a path?
 * @next: its peer, with a list of paths
 * @path: the path
 *
 * Context: process.
 * Return: its entry in the list, or NULL if it goes.
 */
const struct hb_path_next *hb_change_path_next(const struct hb_peer_next *next,
					       const struct hb_path *path);

/**
 * hb_change_bfd() - the part of hb_change_peer() for the settings of BFD
 * @next: the peer; if it speaks no BFD, such settings are refused
 * @attrs: says what it will be
 *
 * Context: process.
 * Return: 0 or a negative error, with extack; then nothing may change.
 */
int hb_change_bfd(struct hb_peer_next *next, const struct hb_nl_attrs *attrs);

/**
 * hb_change_check_bfd() - the part of hb_change_check() for BFD
 * @c: the change
 * @extack: says what is wrong
 *
 * This opens the ports. hb_change_end() closes them if nothing needs them.
 *
 * Context: process.
 * Return: 0 or a negative error, with extack; then nothing may change.
 */
int hb_change_check_bfd(const struct hb_change *c,
			struct netlink_ext_ack *extack);

/* The parts of hb_change_end() for paths, after success and after an error */
void hb_change_use_paths(struct hb_peer_next *next);
void hb_change_forget_paths(struct hb_peer_next *next);

/**
 * hb_change_services() - prepare a new list of services
 * @c: the change
 * @list: the nest HB_A_CHANGE_SERVICES, valid until hb_change_end()
 * @extack: says what is wrong
 *
 * Context: process.
 * Return: 0 or a negative error, with extack; then nothing may change.
 */
int hb_change_services(struct hb_change *c, const struct nlattr *list,
		       struct netlink_ext_ack *extack);

/**
 * hb_change_use_services() - the part of hb_change_end() for services
 * @c: the change, after hb_change_services()
 *
 * Follow up with hb_news_spread().
 *
 * Context: process.
 */
void hb_change_use_services(struct hb_change *c);

/**
 * hb_nl_need_group_name() - check that a request names a group
 * @attrs: the request
 *
 * Context: process.
 * Return: 0 or -EINVAL, with extack.
 */
int hb_nl_need_group_name(const struct hb_nl_attrs *attrs);

/**
 * hb_change_groups() - prepare a new list of groups
 * @c: the change
 * @list: the nest HB_A_CHANGE_GROUPS
 * @extack: says what is wrong
 *
 * Context: process.
 * Return: 0 or a negative error, with extack; then nothing may change.
 */
int hb_change_groups(struct hb_change *c, const struct nlattr *list,
		     struct netlink_ext_ack *extack);

/* The parts of hb_change_end() for groups, after success and after an error */
void hb_change_use_groups(struct hb_change *c);
void hb_change_forget_groups(struct hb_change *c);

/**
 * hb_change_floating() - prepare the addresses of a group, if it has any
 * @c: the change
 * @attrs: the request for the group
 * @group: the group, with its members and terms
 *
 * Context: process.
 * Return: 0 or an error.
 */
int hb_change_floating(struct hb_change *c, const struct hb_nl_attrs *attrs,
		       const struct hb_group *group);

/* The parts of hb_change_end() for addresses, after success and failure */
void hb_change_use_floating(struct hb_change *c);
void hb_change_forget_floating(struct hb_change *c);

/**
 * hb_change_follow_peers() - stop the addresses of groups without enabled peers
 * @hn: the namespace, whose peers may have changed
 *
 * The other addresses go on, also after a leave. Those that stop are deleted on
 * return.
 *
 * Context: process, under the namespace's lock.
 */
void hb_change_follow_peers(struct hb_net *hn);

/* A request about one group leaves the other groups alone. */
static inline bool hb_change_concerns(const struct hb_change *c,
				      const char *group)
{
	return !c->group || !strcmp(c->group, group);
}

/**
 * hb_change_check_members() - refuse a change that would end a valid lease
 * @c: the change
 * @extack: says what is wrong
 *
 * Context: process.
 * Return: 0 or -EBUSY.
 */
int hb_change_check_members(struct hb_change *c,
			    struct netlink_ext_ack *extack);

/* The part of hb_change_end() for a change that has taken a member away */
void hb_change_tell_members(struct hb_change *c);

/**
 * hb_members_slow() - whose heartbeats are too rare to keep a lease valid?
 * @group: the group
 *
 * Context: process, under the namespace's lock.
 * Return: the members, one bit each.
 */
u64 hb_members_slow(const struct hb_group *group);

/**
 * hb_members_hasten() - send the view of this node to all members at once
 * @group: the group
 *
 * Context: process, under the namespace's lock.
 */
void hb_members_hasten(const struct hb_group *group);

/**
 * hb_change_check() - the part of hb_change_end() that checks the whole
 * @c: the change
 * @extack: says what is wrong
 *
 * Context: process.
 * Return: 0 or a negative error, with extack; then nothing may change.
 */
int hb_change_check(struct hb_change *c, struct netlink_ext_ack *extack);

/**
 * hb_change_end() - carry out what was prepared, or forget it
 * @c: the change
 * @err: 0, or why nothing may change
 * @extack: says why the whole is impossible
 *
 * Context: process; unlocks the namespace.
 * Return: @err, or a negative error if the whole is impossible.
 */
int hb_change_end(struct hb_change *c, int err, struct netlink_ext_ack *extack);

/**
 * hb_change_has_member() - will a group have a member of some kind?
 * @c: the change
 * @is: says whether a peer is of this kind
 *
 * Context: process, under the namespace's lock.
 * Return: true if so after the change.
 */
bool hb_change_has_member(const struct hb_change *c,
			  bool (*is)(const struct hb_peer *peer));

#endif /* _HB_CHANGE_H */
