/* SPDX-License-Identifier: GPL-2.0 */
/* The user of a test */
#ifndef HB_CHECK_USER_H
#define HB_CHECK_USER_H

#include <linux/types.h>
#include <sys/types.h>

/* @name: as in User=, or "" for root. The rest is valid once it is @found. */
struct user {
	const char *name;
	bool found;
	uid_t uid;
	gid_t gid, *groups;
	int n_groups;
};

/* After a success, it asks no more, because a directory of users can fail. */
bool user_find(struct user *user);
/* In the child. Returns 0, or -1 with errno. */
int user_become(const struct user *user);

#endif
