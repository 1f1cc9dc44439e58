/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Numbers of the kernel's interface that the headers of Linux 5.10 lack. They
 * never change. Most are enumerators, which #ifndef cannot see, so these macros
 * also hide those of newer headers.
 */
#ifndef LIBHB_UAPI_H
#define LIBHB_UAPI_H

#include <sys/socket.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/nexthop.h>
#include <linux/rtnetlink.h>

/* 5.12 */
#define NFT_TABLE_F_OWNER		2
/* 5.13 */
#define NHA_RES_GROUP			12
#define NHA_RES_GROUP_BUCKETS		1
#define NHA_RES_GROUP_IDLE_TIMER	2
#define NHA_RES_GROUP_UNBALANCED_TIMER	3
/* 5.14 */
#ifndef SO_NETNS_COOKIE
#define SO_NETNS_COOKIE			71
#endif
/* 5.17 */
#define IFLA_BOND_MISSED_MAX		30
/* 6.1 */
#define NLMSGERR_ATTR_MISS_TYPE		5
#define NLMSGERR_ATTR_MISS_NEST		6

#endif
