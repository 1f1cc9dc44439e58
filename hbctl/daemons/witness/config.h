/* SPDX-License-Identifier: GPL-2.0 */
/* What the cluster file means for a witness. The headers of cluster/ and those
 * of the module share names, so this file includes neither.
 */
#ifndef HB_WITNESS_CONFIG_H
#define HB_WITNESS_CONFIG_H

#include <net/if.h>
#include <netinet/in.h>
#include <linux/hb.h>
#include <linux/types.h>

/* An IPv4 address is mapped to IPv6. @dev is for a link-local address. */
struct config_address {
	struct in6_addr addr;
	char dev[IF_NAMESIZE];
};

/* The first key signs. @floor_us and @ceiling_us are 0 unless the detection is
 * adaptive.
 */
struct config_peer {
	const char *name;
	struct config_address address[HB_PATHS_MAX];
	unsigned int n_addresses;
	__u16 port;
	unsigned char key[HB_KEY_SLOTS][HB_KEY_LEN];
	unsigned int n_keys;
	__u32 interval_us;
	__u8 multiplier;
	__u64 floor_us, ceiling_us;
};

struct config_member {
	const char *name, *token;
	unsigned int rank;
};

/* @val: the settings, by HB_A_GROUP_... @service and @run can be NULL.
 * @unsettled: the members have changed, and config_settle() has yet to come
 */
struct config_group {
	const char *name, *service, *run;
	__u64 val[HB_A_GROUP_MAX + 1];
	struct config_member member[HB_MEMBERS_MAX];
	unsigned int n_members;
	bool unsettled;
	struct in6_addr address[HB_ADDRESSES_MAX];
	unsigned int n_addresses;
};

/* @source: @address, or all zeros if routing is to choose the source
 * @unused: the further addresses of the node in the file
 */
struct config {
	const char *name;
	struct in6_addr address, source;
	struct in6_addr unused[HB_PATHS_MAX];
	unsigned int n_unused;
	__u16 port;
	struct config_peer *peers;
	size_t n_peers;
	struct config_group *groups;
	size_t n_groups;
};

/* Read @file, or the default file for NULL, and the keys that the node @name
 * needs. Returns an exit code, and prints why a witness cannot be that node.
 * @config lacks the groups whose members have changed too much, or too soon,
 * since the last start.
 */
int config_read(struct config *config, const char *name, const char *file);
/* Store the members of these groups for the next start. A failure is a warning.
 */
void config_store(void);
/* Store in the background that the members of @group have settled. */
void config_settle(struct config_group *group);
/* Remove the stored members of the node @name. Returns an exit code. */
int config_forget(const char *name);

#endif
