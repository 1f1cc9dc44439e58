/* SPDX-License-Identifier: GPL-2.0 */
/* The health checks as they were last applied. "hbctl apply" writes them, and
 * hb-check reads them, so a later mistake in the cluster file ends no check.
 * Each network namespace has its own, which only root can read, because a
 * command may contain a password. Nothing here prints.
 */
#ifndef HB_STATE_CHECKS_H
#define HB_STATE_CHECKS_H

#include <glob.h>
#include <linux/types.h>

/* Without a check, @command is NULL. An empty @command runs nothing, and an
 * empty @user is root. @unit is the Run of the group that has the service, or
 * NULL.
 */
struct hb_check {
	char *command, *user, *unit;
	__u64 interval_us, timeout_us, failures;
};

/* These return 0 or a negative errno. A failure to read leaves only zeros. */
int hb_check_read(const char *service, struct hb_check *check);
int hb_check_write(const char *service, const struct hb_check *check);
void hb_check_remove(const char *service);
/* After removals, and after an apply that was killed */
void hb_checks_tidy(void);
void hb_check_free(struct hb_check *check);
bool hb_check_is_same(const struct hb_check *a, const struct hb_check *b);

/* Whether this node has a check; every user can ask. */
bool hb_checks_exist(void);
/* The names of their services. The result needs globfree(). */
glob_t hb_checks_list(void);
/* The service that checks the unit of a group, or NULL. Needs free(). */
char *hb_check_of_unit(const char *unit);

#endif
