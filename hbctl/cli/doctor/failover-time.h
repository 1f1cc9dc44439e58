/* SPDX-License-Identifier: GPL-2.0 */
/* How long a bond or a bridge needs to replace a port that has failed */
#ifndef HBCTL_FAILOVER_H
#define HBCTL_FAILOVER_H

#include "state/net.h"

/* What notices the failure */
enum hb_monitor {
	HB_MONITOR_PROMPT,	/* the kernel at once, or hb cannot tell */
	HB_MONITOR_NONE,
	HB_MONITOR_MII,
	HB_MONITOR_ARP,
	HB_MONITOR_LACP,
	HB_MONITOR_STP,
};

/**
 * struct hb_failover - the failover of one device
 * @monitor: what it depends on
 * @ms: the longest time that it takes
 * @settings: those that give this time, as ip-link(8) names them
 */
struct hb_failover {
	enum hb_monitor monitor;
	__u64 ms;
	char settings[64];
};

struct hb_failover hb_failover_read(const struct hb_link *link);

#endif
