/* SPDX-License-Identifier: GPL-2.0 */
/* The members that a node has last accepted for each group with a holder. This
 * record survives a reboot, so a start takes no step that a running node
 * refuses. hbctl and hb-witness share this code. Nothing here prints.
 */
#ifndef HB_CLUSTER_ACCEPTED_H
#define HB_CLUSTER_ACCEPTED_H

#include "cluster/groups.h"

/**
 * struct hb_accepted - the record of one node; zeros accept all, and store none
 * @path: its file
 * @exists: the file is there
 * @damaged: the file cannot be read whole, so any group may have been in it
 * @blocks: @damaged keeps a group off, so the file has to stay as it is
 * @changed: @v differs from the file
 * @v: the groups
 * @v.name: the name of a group
 * @v.members: the names of its members, with a blank before each and at the end
 * @n: number of groups
 */
struct hb_accepted {
	char *path;
	bool exists, damaged, blocks, changed;
	struct hb_accepted_group {
		char *name, *members;
	} *v;
	size_t n;
};

/* Returns the name of the file, which needs free(). */
char *hb_accepted_path(const char *folder, const char *node);
void hb_accepted_read(struct hb_accepted *a, const char *folder,
		      const char *node);
void hb_accepted_free(struct hb_accepted *a);

/* Why the node must not start @spec, and the safe way; or NULL. @force names
 * the command that overrides this. The result needs free().
 */
char *hb_accepted_refusal(struct hb_accepted *a,
			  const struct hb_group_spec *spec, const char *force);
/* A format that takes the name of the group, and that text */
#define HB_STAYS_OFF	"group %s stays off on this node, because %s"

/* The node votes with these members from now on. */
void hb_accepted_set(struct hb_accepted *a, const char *group,
		     const char *const *members, size_t n);
/* The same, unless @spec has no holder, or only that of a dry run */
void hb_accepted_take(struct hb_accepted *a, const struct hb_group_spec *spec);
/* Store what has changed, and make the folder. Returns 0 or an errno. */
int hb_accepted_write(const struct hb_accepted *a);

#endif
