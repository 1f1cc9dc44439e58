// SPDX-License-Identifier: GPL-2.0
/* The user of a test, with the groups and variables that systemd would give */
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/array.h"
#include "daemons/check/user.h"
#include "state/services.h"

/* For a number that has no entry, and so no group */
#define NOGROUP	65534

static void entry_take(struct user *user, const struct passwd *entry)
{
	setenv("HOME", entry->pw_dir, 1);
	setenv("USER", entry->pw_name, 1);
	setenv("LOGNAME", entry->pw_name, 1);
	user->gid = entry->pw_gid;
	user->n_groups = NGROUPS_MAX;
	user->groups = hb_need(calloc(NGROUPS_MAX, sizeof(*user->groups)));
	if (getgrouplist(entry->pw_name, entry->pw_gid, user->groups,
			 &user->n_groups) < 0)
		user->n_groups = NGROUPS_MAX;
}

bool user_find(struct user *user)
{
	struct hb_listener silent = { };
	const struct passwd *entry;
	__u64 uid = 0;

	if (user->found)
		return true;
	hb_listen(&silent);
	user->found = !*user->name || !hb_service_user(NULL, user->name, &uid);
	hb_unlisten(&silent);
	if (!user->found)
		return false;
	user->uid = uid;
	user->gid = uid ? NOGROUP : 0;
	entry = getpwnam(user->name) ?: getpwuid(user->uid);
	if (entry)
		entry_take(user, entry);
	return true;
}

int user_become(const struct user *user)
{
	if (!*user->name)
		return 0;
	return setgroups(user->n_groups, user->groups) ?: setgid(user->gid) ?:
	       setuid(user->uid);
}
