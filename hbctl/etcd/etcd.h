/* SPDX-License-Identifier: GPL-2.0 */
/* etcd 3.4 and later, through its JSON gateway. The variables of etcdctl say
 * how to connect. Functions that return bool print why they fail.
 */
#ifndef HB_ETCD_H
#define HB_ETCD_H

#include <stdbool.h>
#include <linux/types.h>

bool etcd_open(void);
/* @revision becomes the last change of the key, or 0 for any other value. */
bool etcd_holds(const char *key, const char *value, __u64 *revision);
/* In one transaction: delete the key if it has this value and revision. */
bool etcd_remove(const char *key, const char *value, __u64 revision,
		 bool *removed);

#endif
