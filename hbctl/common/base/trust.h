/* SPDX-License-Identifier: GPL-2.0 */
/* Can others than root change what a path leads to? Nothing here prints. */
#ifndef HB_BASE_TRUST_H
#define HB_BASE_TRUST_H

#include <stddef.h>
#include <sys/types.h>

/* Whether others than root and @user can write @path, or a folder or link on
 * the way to it. @buf then names that file. What is missing does not count.
 */
bool hb_path_is_open(const char *path, uid_t user, char *buf, size_t size);
/* The same for a cluster file, its drop-ins and their folders, and only root */
bool hb_parts_are_open(const char *file, char *buf, size_t size);

#endif
