/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Settings that wait for a request. They hold no pointers, so an assignment
 * copies them. The kernel checks the values.
 */
#ifndef LIBHB_CONFIG_H
#define LIBHB_CONFIG_H

#include <assert.h>
#include <errno.h>
#include <string.h>
#include <netinet/in.h>

#include "private.h"

/* Integers by the number of their attribute */
struct hb_values {
	struct {
		__u64 val;
		bool set;
	} v[HB_A_PEER_MAX + 1];
};

static_assert((int)HB_A_GROUP_MAX <= (int)HB_A_PEER_MAX &&
	      (int)HB_A_NODE_MAX <= (int)HB_A_PEER_MAX,
	      "a peer has the most attributes");

/* The family is 0 if there is no address. */
union hb_address {
	struct sockaddr_in in;
	struct sockaddr_in6 in6;
};

struct hb_peer_config {
	char name[HB_NAME_MAX + 1];
	struct hb_values values;
	unsigned int n_paths;
	struct hb_path_config {
		union hb_address address, local;
		char device[HB_IFNAME_MAX + 1];
	} paths[HB_PATHS_MAX];
	struct hb_name_config {
		char text[HB_NAME_MAX + 1];
		bool set;
	} owner, service;
	struct hb_bfd_keys bfd_keys;
};

struct hb_group_config {
	char name[HB_NAME_MAX + 1];
	char target[HB_FENCE_TARGET_MAX + 1];
	struct hb_values values;
	unsigned int n_members;
	struct hb_member_config {
		char name[HB_NAME_MAX + 1];
		char token[HB_TOKEN_MAX + 1];
	} members[HB_MEMBERS_MAX];
};

void hb_peer_config_put(struct hb_conn *conn,
			const struct hb_peer_config *config);
void hb_group_config_put(struct hb_conn *conn,
			 const struct hb_group_config *config);

/* A name that was cut off would mean another object. */
static inline int hb_name_copy(char *to, size_t size, const char *name)
{
	size_t len = strlen(name);

	if (!len || len >= size)
		return -EINVAL;
	memcpy(to, name, len + 1);
	return 0;
}

static inline void hb_values_set(struct hb_values *values, unsigned int attr,
				 __u64 val)
{
	values->v[attr].val = val;
	values->v[attr].set = true;
}

static inline void hb_values_put(struct hb_conn *conn,
				 const struct hb_values *values)
{
	for (unsigned int attr = 1; attr <= HB_A_PEER_MAX; attr++)
		if (values->v[attr].set)
			hb_put_uint(conn, attr, values->v[attr].val);
}

#endif
