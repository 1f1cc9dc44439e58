// SPDX-License-Identifier: GPL-2.0
/* Compute the failover time of a bond or a bridge from its settings. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <net/if.h>
#include <linux/if_bonding.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>

#include "cli/doctor/failover-time.h"
#include "libhb/uapi.h"

/* The short and the long timeout of IEEE 802.1AX */
#define LACP_FAST_MS	3000
#define LACP_SLOW_MS	90000
/* With another state, a program runs the protocol, usually the rapid one. */
#define KERNEL_STP	1

/* A number of one or four bytes in @nest, or 0 */
static __u32 setting(struct nlattr *nest, int type)
{
	struct nlattr *nla = nla_find(nla_data(nest), nla_len(nest), type);

	if (!nla)
		return 0;
	return nla_len(nla) == 1 ? nla_get_u8(nla) : nla_get_u32(nla);
}

/* The bond allows half an interval more than the missed ones, and looks only
 * once in an interval.
 */
static void arp_take(struct nlattr *data, struct hb_failover *out)
{
	__u32 interval = setting(data, IFLA_BOND_ARP_INTERVAL);
	__u32 missed = setting(data, IFLA_BOND_MISSED_MAX) ?: 2;

	out->monitor = HB_MONITOR_ARP;
	out->ms = (2ULL * missed + 3) * interval / 2;
	snprintf(out->settings, sizeof(out->settings),
		 "arp_interval %u, arp_missed_max %u", interval, missed);
}

static void mii_take(struct nlattr *data, struct hb_failover *out)
{
	__u32 interval = setting(data, IFLA_BOND_MIIMON);
	__u32 delay = setting(data, IFLA_BOND_DOWNDELAY);

	out->monitor = interval ? HB_MONITOR_MII : HB_MONITOR_NONE;
	out->ms = interval ? (__u64)interval + delay : UINT32_MAX;
	snprintf(out->settings, sizeof(out->settings),
		 "miimon %u, downdelay %u", interval, delay);
}

static void lacp_take(struct nlattr *data, struct hb_failover *out)
{
	bool fast = setting(data, IFLA_BOND_AD_LACP_RATE);

	out->monitor = HB_MONITOR_LACP;
	out->ms = fast ? LACP_FAST_MS : LACP_SLOW_MS;
	snprintf(out->settings, sizeof(out->settings), "LACP with lacp_rate %s",
		 fast ? "fast" : "slow");
}

/* Round robin, XOR and LACP skip a port without a link at once, whatever miimon
 * says.
 */
static void bond_take(struct nlattr *data, struct hb_failover *out)
{
	__u32 mode = setting(data, IFLA_BOND_MODE);

	if (mode == BOND_MODE_BROADCAST)
		return;
	if (mode == BOND_MODE_8023AD)
		lacp_take(data, out);
	else if (setting(data, IFLA_BOND_ARP_INTERVAL))
		arp_take(data, out);
	else if (mode != BOND_MODE_ROUNDROBIN && mode != BOND_MODE_XOR)
		mii_take(data, out);
}

/* A blocked port listens and then learns. If the failure is elsewhere, it first
 * waits until the last BPDU from there is too old.
 */
static void bridge_take(struct nlattr *data, struct hb_failover *out)
{
	__u32 delay = setting(data, IFLA_BR_FORWARD_DELAY);
	__u32 age = setting(data, IFLA_BR_MAX_AGE);

	if (setting(data, IFLA_BR_STP_STATE) != KERNEL_STP)
		return;
	out->monitor = HB_MONITOR_STP;
	out->ms = (2ULL * delay + age) * 1000 / sysconf(_SC_CLK_TCK);
	snprintf(out->settings, sizeof(out->settings),
		 "STP with forward_delay %u, max_age %u", delay, age);
}

static void link_take(struct nlmsghdr *nlh, void *out)
{
	struct nlattr *info = nlmsg_find_attr(nlh, sizeof(struct ifinfomsg),
					      IFLA_LINKINFO);
	struct nlattr *tb[IFLA_INFO_MAX + 1];

	if (!info || nla_parse_nested(tb, IFLA_INFO_MAX, info, NULL) ||
	    !tb[IFLA_INFO_KIND] || !tb[IFLA_INFO_DATA])
		return;
	if (!nla_strcmp(tb[IFLA_INFO_KIND], "bond"))
		bond_take(tb[IFLA_INFO_DATA], out);
	else if (!nla_strcmp(tb[IFLA_INFO_KIND], "bridge"))
		bridge_take(tb[IFLA_INFO_DATA], out);
}

struct hb_failover hb_failover_read(const struct hb_link *link)
{
	struct nl_msg *msg = nlmsg_alloc_simple(RTM_GETLINK, 0);
	struct ifinfomsg header = { .ifi_index = (int)link->index };
	struct hb_failover failover = { };

	if (msg && !nlmsg_append(msg, &header, sizeof(header), NLMSG_ALIGNTO))
		hb_rtnl_ask(msg, link_take, &failover);
	nlmsg_free(msg);
	return failover;
}
