/* SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause) */
/* Do not edit directly, auto-generated from: */
/*	Documentation/netlink/specs/hb.yaml */
/* YNL-GEN kernel header */
/* To regenerate run: make regen */

#ifndef _LINUX_HB_GEN_H
#define _LINUX_HB_GEN_H

#include <net/netlink.h>
#include <net/genetlink.h>

#include <uapi/linux/hb.h>

/* Common nested types */
extern const struct nla_policy hb_address_nl_policy[HB_A_ADDRESS_RECLAIM + 1];
extern const struct nla_policy hb_bfd_key_nl_policy[HB_A_BFD_KEY_SECRET + 1];
extern const struct nla_policy hb_group_change_nl_policy[HB_A_GROUP_RUN + 1];
extern const struct nla_policy hb_groups_nl_policy[HB_A_GROUPS_GROUP + 1];
extern const struct nla_policy hb_key_nl_policy[HB_A_KEY_SECRET + 1];
extern const struct nla_policy hb_lateness_nl_policy[HB_A_LATENESS_LOCAL_NS + 1];
extern const struct nla_policy hb_member_change_nl_policy[HB_A_MEMBER_RANK + 1];
extern const struct nla_policy hb_node_change_nl_policy[HB_A_NODE_STRICT + 1];
extern const struct nla_policy hb_path_nl_policy[HB_A_PATH_ANY_ADDRESS + 1];
extern const struct nla_policy hb_peer_change_nl_policy[HB_A_PEER_BFD_KEY_SEND + 1];
extern const struct nla_policy hb_service_change_nl_policy[HB_A_SERVICE_DEADLINE_US + 1];
extern const struct nla_policy hb_services_nl_policy[HB_A_SERVICES_SERVICE + 1];

int hb_nl_node_get_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_node_set_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_peer_new_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_peer_set_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_peer_del_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_peer_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb);
int hb_nl_path_new_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_path_set_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_path_del_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_path_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb);
int hb_nl_change_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_event_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb);
int hb_nl_stats_get_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_path_stats_get_dumpit(struct sk_buff *skb,
				struct netlink_callback *cb);
int hb_nl_service_new_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_service_set_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_service_del_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_service_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb);
int hb_nl_group_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb);
int hb_nl_member_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb);
int hb_nl_lease_new_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_lease_del_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_group_new_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_group_set_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_group_del_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_module_get_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_lease_recall_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_address_move_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_leadership_set_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_node_del_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_program_set_doit(struct sk_buff *skb, struct genl_info *info);
int hb_nl_pulse_doit(struct sk_buff *skb, struct genl_info *info);

enum {
	HB_NLGRP_EVENTS,
};

extern struct genl_family hb_nl_family;

#endif /* _LINUX_HB_GEN_H */
