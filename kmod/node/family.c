// SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause)
/* Do not edit directly, auto-generated from: */
/*	Documentation/netlink/specs/hb.yaml */
/* YNL-GEN kernel source */
/* To regenerate run: make regen */

#include <net/netlink.h>
#include <net/genetlink.h>

#include "family.h"

#include <uapi/linux/hb.h>

/* Integer value ranges */
static const struct netlink_range_validation hb_a_path_ifindex_range = {
	.min	= 1ULL,
	.max	= S32_MAX,
};

static const struct netlink_range_validation hb_a_peer_interval_us_range = {
	.min	= HB_INTERVAL_MIN_US,
	.max	= HB_INTERVAL_MAX_US,
};

static const struct netlink_range_validation hb_a_peer_hold_up_us_range = {
	.max	= HB_HOLD_UP_MAX_US,
};

static const struct netlink_range_validation hb_a_peer_rx_interval_us_range = {
	.max	= HB_INTERVAL_MAX_US,
};

static const struct netlink_range_validation hb_a_service_detect_us_range = {
	.min	= HB_SERVICE_DETECT_MIN_US,
	.max	= HB_SERVICE_DETECT_MAX_US,
};

static const struct netlink_range_validation hb_a_service_deadline_us_range = {
	.min	= HB_SERVICE_DETECT_MIN_US,
	.max	= HB_SERVICE_DETECT_MAX_US,
};

static const struct netlink_range_validation hb_a_group_lease_time_us_range = {
	.min	= HB_GROUP_TIME_MIN_US,
	.max	= HB_GROUP_TIME_MAX_US,
};

static const struct netlink_range_validation hb_a_group_fence_time_us_range = {
	.min	= HB_GROUP_TIME_MIN_US,
	.max	= HB_GROUP_TIME_MAX_US,
};

static const struct netlink_range_validation hb_a_group_preempt_us_range = {
	.min	= HB_GROUP_TIME_MIN_US,
	.max	= HB_GROUP_TIME_MAX_US,
};

/* Common nested types */
const struct nla_policy hb_address_nl_policy[HB_A_ADDRESS_RECLAIM + 1] = {
	[HB_A_ADDRESS_ADDR4] = { .type = NLA_BE32, },
	[HB_A_ADDRESS_ADDR6] = NLA_POLICY_EXACT_LEN(16),
	[HB_A_ADDRESS_PREFIX_LEN] = NLA_POLICY_RANGE(NLA_U32, 1, 128),
	[HB_A_ADDRESS_IFNAME] = { .type = NLA_NUL_STRING, .len = HB_IFNAME_MAX, },
	[HB_A_ADDRESS_IFINDEX] = { .type = NLA_U32, },
	[HB_A_ADDRESS_RIVAL] = NLA_POLICY_EXACT_LEN(6),
	[HB_A_ADDRESS_RECLAIM] = { .type = NLA_FLAG, },
};

const struct nla_policy hb_bfd_key_nl_policy[HB_A_BFD_KEY_SECRET + 1] = {
	[HB_A_BFD_KEY_ID] = NLA_POLICY_MAX(NLA_U32, 255),
	[HB_A_BFD_KEY_SECRET] = NLA_POLICY_MAX_LEN(HB_BFD_SECRET_MAX),
};

const struct nla_policy hb_group_change_nl_policy[HB_A_GROUP_RUN + 1] = {
	[HB_A_GROUP_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_MEMBER] = NLA_POLICY_NESTED(hb_member_change_nl_policy),
	[HB_A_GROUP_QUORUM] = NLA_POLICY_RANGE(NLA_U32, 2, HB_MEMBERS_MAX),
	[HB_A_GROUP_LEASE_TIME_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_group_lease_time_us_range),
	[HB_A_GROUP_FENCE] = NLA_POLICY_MAX(NLA_U32, 3),
	[HB_A_GROUP_FENCE_TIME_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_group_fence_time_us_range),
	[HB_A_GROUP_FENCE_TARGET] = { .type = NLA_NUL_STRING, .len = HB_FENCE_TARGET_MAX, },
	[HB_A_GROUP_DRY_RUN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_SUBJECT] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_OVERRUN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_ADDRESS] = NLA_POLICY_NESTED(hb_address_nl_policy),
	[HB_A_GROUP_SERVICE] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_PREEMPT_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_group_preempt_us_range),
	[HB_A_GROUP_ADDRESS_DRY_RUN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_ALLOW_SPLIT_BRAIN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_FOLLOW_LEADER] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_SERVICE_OPTIONAL] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_RUN] = { .type = NLA_NUL_STRING, .len = HB_UNIT_MAX, },
};

const struct nla_policy hb_groups_nl_policy[HB_A_GROUPS_GROUP + 1] = {
	[HB_A_GROUPS_GROUP] = NLA_POLICY_NESTED(hb_group_change_nl_policy),
};

const struct nla_policy hb_key_nl_policy[HB_A_KEY_SECRET + 1] = {
	[HB_A_KEY_SLOT] = NLA_POLICY_RANGE(NLA_U32, 1, HB_KEY_SLOTS),
	[HB_A_KEY_SECRET] = NLA_POLICY_EXACT_LEN(HB_KEY_LEN),
};

const struct nla_policy hb_lateness_nl_policy[HB_A_LATENESS_LOCAL_NS + 1] = {
	[HB_A_LATENESS_PEER_COUNT] = { .type = NLA_UINT, },
	[HB_A_LATENESS_NETWORK_COUNT] = { .type = NLA_UINT, },
	[HB_A_LATENESS_LOCAL_COUNT] = { .type = NLA_UINT, },
	[HB_A_LATENESS_BLAME] = NLA_POLICY_MAX(NLA_U32, 3),
	[HB_A_LATENESS_PEER_NS] = { .type = NLA_UINT, },
	[HB_A_LATENESS_NETWORK_NS] = { .type = NLA_UINT, },
	[HB_A_LATENESS_LOCAL_NS] = { .type = NLA_UINT, },
};

const struct nla_policy hb_member_change_nl_policy[HB_A_MEMBER_RANK + 1] = {
	[HB_A_MEMBER_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_MEMBER_TOKEN] = { .type = NLA_NUL_STRING, .len = HB_TOKEN_MAX, },
	[HB_A_MEMBER_RANK] = NLA_POLICY_RANGE(NLA_U32, 1, HB_MEMBERS_MAX),
};

const struct nla_policy hb_node_change_nl_policy[HB_A_NODE_STRICT + 1] = {
	[HB_A_NODE_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_NODE_PORT] = NLA_POLICY_MIN(NLA_U16, 1),
	[HB_A_NODE_KEY] = NLA_POLICY_NESTED(hb_key_nl_policy),
	[HB_A_NODE_KEY_SEND] = NLA_POLICY_RANGE(NLA_U32, 1, HB_KEY_SLOTS),
	[HB_A_NODE_MAINTENANCE_US] = { .type = NLA_UINT, },
	[HB_A_NODE_REPORT_ABSENT] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_NODE_STRICT] = NLA_POLICY_MAX(NLA_U32, 1),
};

const struct nla_policy hb_path_nl_policy[HB_A_PATH_ANY_ADDRESS + 1] = {
	[HB_A_PATH_INDEX] = NLA_POLICY_MAX(NLA_U32, HB_PATH_INDEX_MAX),
	[HB_A_PATH_ADDR4] = { .type = NLA_BE32, },
	[HB_A_PATH_ADDR6] = NLA_POLICY_EXACT_LEN(16),
	[HB_A_PATH_PORT] = NLA_POLICY_MIN(NLA_U16, 1),
	[HB_A_PATH_IFINDEX] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_path_ifindex_range),
	[HB_A_PATH_STATE] = NLA_POLICY_MAX(NLA_U32, 4),
	[HB_A_PATH_REASON] = NLA_POLICY_MAX(NLA_U32, 23),
	[HB_A_PATH_SINCE_NS] = { .type = NLA_UINT, },
	[HB_A_PATH_OBSTACLE] = NLA_POLICY_MAX(NLA_U32, 18),
	[HB_A_PATH_TX_INTERVAL_US] = { .type = NLA_UINT, },
	[HB_A_PATH_REMOTE_INTERVAL_US] = { .type = NLA_UINT, },
	[HB_A_PATH_REMOTE_MULTIPLIER] = { .type = NLA_UINT, },
	[HB_A_PATH_REMOTE_DEFECT] = { .type = NLA_UINT, },
	[HB_A_PATH_ONE_WAY] = { .type = NLA_UINT, },
	[HB_A_PATH_SESSION] = { .type = NLA_UINT, },
	[HB_A_PATH_REMOTE_SESSION] = { .type = NLA_UINT, },
	[HB_A_PATH_SILENCE_NS] = { .type = NLA_UINT, },
	[HB_A_PATH_RTT_NS] = { .type = NLA_UINT, },
	[HB_A_PATH_REMOTE_STALLED_US] = { .type = NLA_UINT, },
	[HB_A_PATH_RX_BEATS] = { .type = NLA_UINT, },
	[HB_A_PATH_RX_LOST] = { .type = NLA_UINT, },
	[HB_A_PATH_LATENESS] = NLA_POLICY_NESTED(hb_lateness_nl_policy),
	[HB_A_PATH_IFNAME] = { .type = NLA_NUL_STRING, .len = HB_IFNAME_MAX, },
	[HB_A_PATH_LOCAL4] = { .type = NLA_BE32, },
	[HB_A_PATH_LOCAL6] = NLA_POLICY_EXACT_LEN(16),
	[HB_A_PATH_SOURCE4] = { .type = NLA_BE32, },
	[HB_A_PATH_SOURCE6] = NLA_POLICY_EXACT_LEN(16),
	[HB_A_PATH_OUT_IFINDEX] = { .type = NLA_U32, },
	[HB_A_PATH_IN_IFINDEX] = { .type = NLA_U32, },
	[HB_A_PATH_FROM4] = { .type = NLA_BE32, },
	[HB_A_PATH_FROM6] = NLA_POLICY_EXACT_LEN(16),
	[HB_A_PATH_FROM_PORT] = { .type = NLA_U16, },
	[HB_A_PATH_FROM_NS] = { .type = NLA_UINT, },
	[HB_A_PATH_TX_REFUSED_NS] = { .type = NLA_UINT, },
	[HB_A_PATH_GASP] = { .type = NLA_UINT, },
	[HB_A_PATH_EXTRA_US] = { .type = NLA_UINT, },
	[HB_A_PATH_BFD_STATE] = NLA_POLICY_MAX(NLA_U32, 3),
	[HB_A_PATH_DIAGNOSTIC] = NLA_POLICY_MAX(NLA_U32, 10),
	[HB_A_PATH_REMOTE_BFD_STATE] = NLA_POLICY_MAX(NLA_U32, 3),
	[HB_A_PATH_REMOTE_DIAGNOSTIC] = NLA_POLICY_MAX(NLA_U32, 10),
	[HB_A_PATH_REMOTE_RX_INTERVAL_US] = { .type = NLA_UINT, },
	[HB_A_PATH_REMOTE_ECHO_US] = { .type = NLA_UINT, },
	[HB_A_PATH_REMOTE_DEMAND] = { .type = NLA_UINT, },
	[HB_A_PATH_REMOTE_C_BIT] = { .type = NLA_UINT, },
	[HB_A_PATH_POLLING] = { .type = NLA_UINT, },
	[HB_A_PATH_SOURCE_PORT] = { .type = NLA_U16, },
	[HB_A_PATH_EXTRA_SINCE_NS] = { .type = NLA_UINT, },
	[HB_A_PATH_LOSSY] = { .type = NLA_U32, },
	[HB_A_PATH_ANY_ADDRESS] = NLA_POLICY_MAX(NLA_U32, 1),
};

const struct nla_policy hb_peer_change_nl_policy[HB_A_PEER_BFD_KEY_SEND + 1] = {
	[HB_A_PEER_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_PATH] = NLA_POLICY_NESTED(hb_path_nl_policy),
	[HB_A_PEER_INTERVAL_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_peer_interval_us_range),
	[HB_A_PEER_MULTIPLIER] = NLA_POLICY_RANGE(NLA_U32, 1, 255),
	[HB_A_PEER_ENABLED] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_AUTH] = NLA_POLICY_MAX(NLA_U32, 2),
	[HB_A_PEER_KEY] = NLA_POLICY_NESTED(hb_key_nl_policy),
	[HB_A_PEER_KEY_SEND] = NLA_POLICY_RANGE(NLA_U32, 1, HB_KEY_SLOTS),
	[HB_A_PEER_DETECT] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_FLOOR_US] = { .type = NLA_UINT, },
	[HB_A_PEER_CEILING_US] = { .type = NLA_UINT, },
	[HB_A_PEER_HOLD_UP_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_peer_hold_up_us_range),
	[HB_A_PEER_RETURN_WITHIN_US] = { .type = NLA_UINT, },
	[HB_A_PEER_MAINTENANCE_US] = { .type = NLA_UINT, },
	[HB_A_PEER_DEVICE_RETURN_US] = { .type = NLA_UINT, },
	[HB_A_PEER_PROTOCOL] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_OWNER] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_RX_INTERVAL_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_peer_rx_interval_us_range),
	[HB_A_PEER_MULTIHOP] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_MIN_TTL] = NLA_POLICY_MAX(NLA_U32, 255),
	[HB_A_PEER_PASSIVE] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_C_BIT] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_SERVICE] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_WITHDRAW] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_BFD_AUTH] = NLA_POLICY_MAX(NLA_U32, 5),
	[HB_A_PEER_BFD_KEY] = NLA_POLICY_NESTED(hb_bfd_key_nl_policy),
	[HB_A_PEER_BFD_KEY_SEND] = NLA_POLICY_MAX(NLA_U32, 255),
};

const struct nla_policy hb_service_change_nl_policy[HB_A_SERVICE_DEADLINE_US + 1] = {
	[HB_A_SERVICE_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_SERVICE_USER] = { .type = NLA_U32, },
	[HB_A_SERVICE_DETECT_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_service_detect_us_range),
	[HB_A_SERVICE_UNIT] = { .type = NLA_NUL_STRING, .len = HB_UNIT_MAX, },
	[HB_A_SERVICE_DEADLINE_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_service_deadline_us_range),
};

const struct nla_policy hb_services_nl_policy[HB_A_SERVICES_SERVICE + 1] = {
	[HB_A_SERVICES_SERVICE] = NLA_POLICY_NESTED(hb_service_change_nl_policy),
};

/* HB_CMD_NODE_GET - do */
static const struct nla_policy hb_node_get_nl_policy[HB_A_NODE_BFD_KEY + 1] = {
	[HB_A_NODE_KEY] = NLA_POLICY_NESTED(hb_key_nl_policy),
	[HB_A_NODE_KEY_PEER] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_NODE_BFD_KEY] = NLA_POLICY_NESTED(hb_bfd_key_nl_policy),
};

/* HB_CMD_NODE_SET - do */
static const struct nla_policy hb_node_set_nl_policy[HB_A_NODE_STRICT + 1] = {
	[HB_A_NODE_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_NODE_PORT] = NLA_POLICY_MIN(NLA_U16, 1),
	[HB_A_NODE_KEY] = NLA_POLICY_NESTED(hb_key_nl_policy),
	[HB_A_NODE_KEY_SEND] = NLA_POLICY_RANGE(NLA_U32, 1, HB_KEY_SLOTS),
	[HB_A_NODE_MAINTENANCE_US] = { .type = NLA_UINT, },
	[HB_A_NODE_LEAVE] = { .type = NLA_FLAG, },
	[HB_A_NODE_LEAVE_REASON] = NLA_POLICY_MAX(NLA_U32, 23),
	[HB_A_NODE_CLAIM_US] = { .type = NLA_UINT, },
	[HB_A_NODE_REPORT_ABSENT] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_NODE_STRICT] = NLA_POLICY_MAX(NLA_U32, 1),
};

/* HB_CMD_PEER_NEW - do */
static const struct nla_policy hb_peer_new_nl_policy[HB_A_PEER_BFD_KEY_SEND + 1] = {
	[HB_A_PEER_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_PATH] = NLA_POLICY_NESTED(hb_path_nl_policy),
	[HB_A_PEER_INTERVAL_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_peer_interval_us_range),
	[HB_A_PEER_MULTIPLIER] = NLA_POLICY_RANGE(NLA_U32, 1, 255),
	[HB_A_PEER_ENABLED] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_AUTH] = NLA_POLICY_MAX(NLA_U32, 2),
	[HB_A_PEER_KEY] = NLA_POLICY_NESTED(hb_key_nl_policy),
	[HB_A_PEER_KEY_SEND] = NLA_POLICY_RANGE(NLA_U32, 1, HB_KEY_SLOTS),
	[HB_A_PEER_DETECT] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_FLOOR_US] = { .type = NLA_UINT, },
	[HB_A_PEER_CEILING_US] = { .type = NLA_UINT, },
	[HB_A_PEER_HOLD_UP_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_peer_hold_up_us_range),
	[HB_A_PEER_RETURN_WITHIN_US] = { .type = NLA_UINT, },
	[HB_A_PEER_MAINTENANCE_US] = { .type = NLA_UINT, },
	[HB_A_PEER_DEVICE_RETURN_US] = { .type = NLA_UINT, },
	[HB_A_PEER_PROTOCOL] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_OWNER] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_RX_INTERVAL_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_peer_rx_interval_us_range),
	[HB_A_PEER_MULTIHOP] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_MIN_TTL] = NLA_POLICY_MAX(NLA_U32, 255),
	[HB_A_PEER_PASSIVE] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_C_BIT] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_SERVICE] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_WITHDRAW] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_BFD_AUTH] = NLA_POLICY_MAX(NLA_U32, 5),
	[HB_A_PEER_BFD_KEY] = NLA_POLICY_NESTED(hb_bfd_key_nl_policy),
	[HB_A_PEER_BFD_KEY_SEND] = NLA_POLICY_MAX(NLA_U32, 255),
};

/* HB_CMD_PEER_SET - do */
static const struct nla_policy hb_peer_set_nl_policy[HB_A_PEER_BFD_KEY_SEND + 1] = {
	[HB_A_PEER_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_ALL] = { .type = NLA_FLAG, },
	[HB_A_PEER_PATH] = NLA_POLICY_NESTED(hb_path_nl_policy),
	[HB_A_PEER_INTERVAL_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_peer_interval_us_range),
	[HB_A_PEER_MULTIPLIER] = NLA_POLICY_RANGE(NLA_U32, 1, 255),
	[HB_A_PEER_ENABLED] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_AUTH] = NLA_POLICY_MAX(NLA_U32, 2),
	[HB_A_PEER_KEY] = NLA_POLICY_NESTED(hb_key_nl_policy),
	[HB_A_PEER_KEY_SEND] = NLA_POLICY_RANGE(NLA_U32, 1, HB_KEY_SLOTS),
	[HB_A_PEER_DETECT] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_FLOOR_US] = { .type = NLA_UINT, },
	[HB_A_PEER_CEILING_US] = { .type = NLA_UINT, },
	[HB_A_PEER_HOLD_UP_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_peer_hold_up_us_range),
	[HB_A_PEER_RETURN_WITHIN_US] = { .type = NLA_UINT, },
	[HB_A_PEER_MAINTENANCE_US] = { .type = NLA_UINT, },
	[HB_A_PEER_DEVICE_RETURN_US] = { .type = NLA_UINT, },
	[HB_A_PEER_FORCE] = { .type = NLA_FLAG, },
	[HB_A_PEER_PROTOCOL] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_OWNER] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_RX_INTERVAL_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_peer_rx_interval_us_range),
	[HB_A_PEER_MULTIHOP] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_MIN_TTL] = NLA_POLICY_MAX(NLA_U32, 255),
	[HB_A_PEER_PASSIVE] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_C_BIT] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_SERVICE] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_WITHDRAW] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_PEER_BFD_AUTH] = NLA_POLICY_MAX(NLA_U32, 5),
	[HB_A_PEER_BFD_KEY] = NLA_POLICY_NESTED(hb_bfd_key_nl_policy),
	[HB_A_PEER_BFD_KEY_SEND] = NLA_POLICY_MAX(NLA_U32, 255),
};

/* HB_CMD_PEER_DEL - do */
static const struct nla_policy hb_peer_del_nl_policy[HB_A_PEER_FORCE + 1] = {
	[HB_A_PEER_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_ALL] = { .type = NLA_FLAG, },
	[HB_A_PEER_FORCE] = { .type = NLA_FLAG, },
};

/* HB_CMD_PEER_GET - dump */
static const struct nla_policy hb_peer_get_nl_policy[HB_A_PEER_NAME + 1] = {
	[HB_A_PEER_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
};

/* HB_CMD_PATH_NEW - do */
static const struct nla_policy hb_path_new_nl_policy[HB_A_PEER_PATH + 1] = {
	[HB_A_PEER_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_PATH] = NLA_POLICY_NESTED(hb_path_nl_policy),
};

/* HB_CMD_PATH_SET - do */
static const struct nla_policy hb_path_set_nl_policy[HB_A_PEER_PATH + 1] = {
	[HB_A_PEER_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_PATH] = NLA_POLICY_NESTED(hb_path_nl_policy),
};

/* HB_CMD_PATH_DEL - do */
static const struct nla_policy hb_path_del_nl_policy[HB_A_PEER_FORCE + 1] = {
	[HB_A_PEER_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_PEER_PATH] = NLA_POLICY_NESTED(hb_path_nl_policy),
	[HB_A_PEER_FORCE] = { .type = NLA_FLAG, },
};

/* HB_CMD_PATH_GET - dump */
static const struct nla_policy hb_path_get_nl_policy[HB_A_PEER_NAME + 1] = {
	[HB_A_PEER_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
};

/* HB_CMD_CHANGE - do */
static const struct nla_policy hb_change_nl_policy[HB_A_CHANGE_CHECK_ONLY + 1] = {
	[HB_A_CHANGE_NODE] = NLA_POLICY_NESTED(hb_node_change_nl_policy),
	[HB_A_CHANGE_PEER_NEW] = NLA_POLICY_NESTED(hb_peer_change_nl_policy),
	[HB_A_CHANGE_PEER_SET] = NLA_POLICY_NESTED(hb_peer_change_nl_policy),
	[HB_A_CHANGE_PEER_DEL] = NLA_POLICY_NESTED(hb_peer_change_nl_policy),
	[HB_A_CHANGE_SERVICES] = NLA_POLICY_NESTED(hb_services_nl_policy),
	[HB_A_CHANGE_GROUPS] = NLA_POLICY_NESTED(hb_groups_nl_policy),
	[HB_A_CHANGE_FORCE] = { .type = NLA_FLAG, },
	[HB_A_CHANGE_CHECK_ONLY] = { .type = NLA_FLAG, },
};

/* HB_CMD_EVENT_GET - dump */
static const struct nla_policy hb_event_get_nl_policy[HB_A_EVENTS_SINCE + 1] = {
	[HB_A_EVENTS_SINCE] = { .type = NLA_UINT, },
};

/* HB_CMD_PATH_STATS_GET - dump */
static const struct nla_policy hb_path_stats_get_nl_policy[HB_A_PATH_STATS_PEER + 1] = {
	[HB_A_PATH_STATS_PEER] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
};

/* HB_CMD_SERVICE_NEW - do */
static const struct nla_policy hb_service_new_nl_policy[HB_A_SERVICE_DEADLINE_US + 1] = {
	[HB_A_SERVICE_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_SERVICE_STATE] = NLA_POLICY_MAX(NLA_U32, 7),
	[HB_A_SERVICE_USER] = { .type = NLA_U32, },
	[HB_A_SERVICE_DETECT_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_service_detect_us_range),
	[HB_A_SERVICE_UNIT] = { .type = NLA_NUL_STRING, .len = HB_UNIT_MAX, },
	[HB_A_SERVICE_DEADLINE_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_service_deadline_us_range),
};

/* HB_CMD_SERVICE_SET - do */
static const struct nla_policy hb_service_set_nl_policy[HB_A_SERVICE_PHASE + 1] = {
	[HB_A_SERVICE_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_SERVICE_STATE] = NLA_POLICY_MAX(NLA_U32, 7),
	[HB_A_SERVICE_REASON] = NLA_POLICY_MAX(NLA_U32, 8),
	[HB_A_SERVICE_UNIT] = { .type = NLA_NUL_STRING, .len = HB_UNIT_MAX, },
	[HB_A_SERVICE_RENEW] = { .type = NLA_FLAG, },
	[HB_A_SERVICE_INCARNATION] = { .type = NLA_UINT, },
	[HB_A_SERVICE_PHASE] = NLA_POLICY_MAX(NLA_U32, 3),
};

/* HB_CMD_SERVICE_DEL - do */
static const struct nla_policy hb_service_del_nl_policy[HB_A_SERVICE_NAME + 1] = {
	[HB_A_SERVICE_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
};

/* HB_CMD_SERVICE_GET - dump */
static const struct nla_policy hb_service_get_nl_policy[HB_A_SERVICE_OF_NODE + 1] = {
	[HB_A_SERVICE_OF_NODE] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
};

/* HB_CMD_LEASE_NEW - do */
static const struct nla_policy hb_lease_new_nl_policy[HB_A_GROUP_WATCHDOG_FD + 1] = {
	[HB_A_GROUP_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_LEASE] = { .type = NLA_UINT, },
	[HB_A_GROUP_WATCHDOG_FD] = { .type = NLA_U32, },
};

/* HB_CMD_LEASE_DEL - do */
static const struct nla_policy hb_lease_del_nl_policy[HB_A_GROUP_NAME + 1] = {
	[HB_A_GROUP_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
};

/* HB_CMD_GROUP_NEW - do */
static const struct nla_policy hb_group_new_nl_policy[HB_A_GROUP_RUN + 1] = {
	[HB_A_GROUP_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_MEMBER] = NLA_POLICY_NESTED(hb_member_change_nl_policy),
	[HB_A_GROUP_QUORUM] = NLA_POLICY_RANGE(NLA_U32, 2, HB_MEMBERS_MAX),
	[HB_A_GROUP_LEASE_TIME_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_group_lease_time_us_range),
	[HB_A_GROUP_FENCE] = NLA_POLICY_MAX(NLA_U32, 3),
	[HB_A_GROUP_FENCE_TIME_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_group_fence_time_us_range),
	[HB_A_GROUP_FENCE_TARGET] = { .type = NLA_NUL_STRING, .len = HB_FENCE_TARGET_MAX, },
	[HB_A_GROUP_DRY_RUN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_SUBJECT] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_OVERRUN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_ADDRESS] = NLA_POLICY_NESTED(hb_address_nl_policy),
	[HB_A_GROUP_SERVICE] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_PREEMPT_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_group_preempt_us_range),
	[HB_A_GROUP_ADDRESS_DRY_RUN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_ALLOW_SPLIT_BRAIN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_FOLLOW_LEADER] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_SERVICE_OPTIONAL] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_RUN] = { .type = NLA_NUL_STRING, .len = HB_UNIT_MAX, },
};

/* HB_CMD_GROUP_SET - do */
static const struct nla_policy hb_group_set_nl_policy[HB_A_GROUP_RUN + 1] = {
	[HB_A_GROUP_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_MEMBER] = NLA_POLICY_NESTED(hb_member_change_nl_policy),
	[HB_A_GROUP_QUORUM] = NLA_POLICY_RANGE(NLA_U32, 2, HB_MEMBERS_MAX),
	[HB_A_GROUP_LEASE_TIME_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_group_lease_time_us_range),
	[HB_A_GROUP_FENCE] = NLA_POLICY_MAX(NLA_U32, 3),
	[HB_A_GROUP_FENCE_TIME_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_group_fence_time_us_range),
	[HB_A_GROUP_FENCE_TARGET] = { .type = NLA_NUL_STRING, .len = HB_FENCE_TARGET_MAX, },
	[HB_A_GROUP_DRY_RUN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_SUBJECT] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_OVERRUN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_ADDRESS] = NLA_POLICY_NESTED(hb_address_nl_policy),
	[HB_A_GROUP_SERVICE] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_PREEMPT_US] = NLA_POLICY_FULL_RANGE(NLA_U32, &hb_a_group_preempt_us_range),
	[HB_A_GROUP_ADDRESS_DRY_RUN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_ALLOW_SPLIT_BRAIN] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_FOLLOW_LEADER] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_SERVICE_OPTIONAL] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_RUN] = { .type = NLA_NUL_STRING, .len = HB_UNIT_MAX, },
};

/* HB_CMD_GROUP_DEL - do */
static const struct nla_policy hb_group_del_nl_policy[HB_A_GROUP_NAME + 1] = {
	[HB_A_GROUP_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
};

/* HB_CMD_LEASE_RECALL - do */
static const struct nla_policy hb_lease_recall_nl_policy[HB_A_GROUP_NAME + 1] = {
	[HB_A_GROUP_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
};

/* HB_CMD_ADDRESS_MOVE - do */
static const struct nla_policy hb_address_move_nl_policy[HB_A_GROUP_FORCE + 1] = {
	[HB_A_GROUP_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_HOLDER] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_YIELDS] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_FORCE] = { .type = NLA_FLAG, },
};

/* HB_CMD_LEADERSHIP_SET - do */
static const struct nla_policy hb_leadership_set_nl_policy[HB_A_GROUP_LEADERSHIP + 1] = {
	[HB_A_GROUP_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_LEADERSHIP] = { .type = NLA_UINT, },
};

/* HB_CMD_NODE_DEL - do */
static const struct nla_policy hb_node_del_nl_policy[HB_A_NODE_NAME + 1] = {
	[HB_A_NODE_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
};

/* HB_CMD_PROGRAM_SET - do */
static const struct nla_policy hb_program_set_nl_policy[HB_A_GROUP_STOP_TIME_US + 1] = {
	[HB_A_GROUP_NAME] = { .type = NLA_NUL_STRING, .len = HB_NAME_MAX, },
	[HB_A_GROUP_CANDIDACY] = NLA_POLICY_MAX(NLA_U32, 17),
	[HB_A_GROUP_FAILED] = NLA_POLICY_MAX(NLA_U32, 1),
	[HB_A_GROUP_STOP_TIME_US] = { .type = NLA_UINT, },
};

/* Ops table for hb */
static const struct genl_split_ops hb_nl_ops[] = {
	{
		.cmd		= HB_CMD_NODE_GET,
		.doit		= hb_nl_node_get_doit,
		.policy		= hb_node_get_nl_policy,
		.maxattr	= HB_A_NODE_BFD_KEY,
		.flags		= GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_NODE_SET,
		.doit		= hb_nl_node_set_doit,
		.policy		= hb_node_set_nl_policy,
		.maxattr	= HB_A_NODE_STRICT,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_PEER_NEW,
		.doit		= hb_nl_peer_new_doit,
		.policy		= hb_peer_new_nl_policy,
		.maxattr	= HB_A_PEER_BFD_KEY_SEND,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_PEER_SET,
		.doit		= hb_nl_peer_set_doit,
		.policy		= hb_peer_set_nl_policy,
		.maxattr	= HB_A_PEER_BFD_KEY_SEND,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_PEER_DEL,
		.doit		= hb_nl_peer_del_doit,
		.policy		= hb_peer_del_nl_policy,
		.maxattr	= HB_A_PEER_FORCE,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_PEER_GET,
		.dumpit		= hb_nl_peer_get_dumpit,
		.policy		= hb_peer_get_nl_policy,
		.maxattr	= HB_A_PEER_NAME,
		.flags		= GENL_CMD_CAP_DUMP,
	},
	{
		.cmd		= HB_CMD_PATH_NEW,
		.doit		= hb_nl_path_new_doit,
		.policy		= hb_path_new_nl_policy,
		.maxattr	= HB_A_PEER_PATH,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_PATH_SET,
		.doit		= hb_nl_path_set_doit,
		.policy		= hb_path_set_nl_policy,
		.maxattr	= HB_A_PEER_PATH,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_PATH_DEL,
		.doit		= hb_nl_path_del_doit,
		.policy		= hb_path_del_nl_policy,
		.maxattr	= HB_A_PEER_FORCE,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_PATH_GET,
		.dumpit		= hb_nl_path_get_dumpit,
		.policy		= hb_path_get_nl_policy,
		.maxattr	= HB_A_PEER_NAME,
		.flags		= GENL_CMD_CAP_DUMP,
	},
	{
		.cmd		= HB_CMD_CHANGE,
		.doit		= hb_nl_change_doit,
		.policy		= hb_change_nl_policy,
		.maxattr	= HB_A_CHANGE_CHECK_ONLY,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_EVENT_GET,
		.dumpit		= hb_nl_event_get_dumpit,
		.policy		= hb_event_get_nl_policy,
		.maxattr	= HB_A_EVENTS_SINCE,
		.flags		= GENL_CMD_CAP_DUMP,
	},
	{
		.cmd	= HB_CMD_STATS_GET,
		.doit	= hb_nl_stats_get_doit,
		.flags	= GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_PATH_STATS_GET,
		.dumpit		= hb_nl_path_stats_get_dumpit,
		.policy		= hb_path_stats_get_nl_policy,
		.maxattr	= HB_A_PATH_STATS_PEER,
		.flags		= GENL_CMD_CAP_DUMP,
	},
	{
		.cmd		= HB_CMD_SERVICE_NEW,
		.doit		= hb_nl_service_new_doit,
		.policy		= hb_service_new_nl_policy,
		.maxattr	= HB_A_SERVICE_DEADLINE_US,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_SERVICE_SET,
		.doit		= hb_nl_service_set_doit,
		.policy		= hb_service_set_nl_policy,
		.maxattr	= HB_A_SERVICE_PHASE,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_SERVICE_DEL,
		.doit		= hb_nl_service_del_doit,
		.policy		= hb_service_del_nl_policy,
		.maxattr	= HB_A_SERVICE_NAME,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_SERVICE_GET,
		.dumpit		= hb_nl_service_get_dumpit,
		.policy		= hb_service_get_nl_policy,
		.maxattr	= HB_A_SERVICE_OF_NODE,
		.flags		= GENL_CMD_CAP_DUMP,
	},
	{
		.cmd	= HB_CMD_GROUP_GET,
		.dumpit	= hb_nl_group_get_dumpit,
		.flags	= GENL_CMD_CAP_DUMP,
	},
	{
		.cmd	= HB_CMD_MEMBER_GET,
		.dumpit	= hb_nl_member_get_dumpit,
		.flags	= GENL_CMD_CAP_DUMP,
	},
	{
		.cmd		= HB_CMD_LEASE_NEW,
		.doit		= hb_nl_lease_new_doit,
		.policy		= hb_lease_new_nl_policy,
		.maxattr	= HB_A_GROUP_WATCHDOG_FD,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_LEASE_DEL,
		.doit		= hb_nl_lease_del_doit,
		.policy		= hb_lease_del_nl_policy,
		.maxattr	= HB_A_GROUP_NAME,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_GROUP_NEW,
		.doit		= hb_nl_group_new_doit,
		.policy		= hb_group_new_nl_policy,
		.maxattr	= HB_A_GROUP_RUN,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_GROUP_SET,
		.doit		= hb_nl_group_set_doit,
		.policy		= hb_group_set_nl_policy,
		.maxattr	= HB_A_GROUP_RUN,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_GROUP_DEL,
		.doit		= hb_nl_group_del_doit,
		.policy		= hb_group_del_nl_policy,
		.maxattr	= HB_A_GROUP_NAME,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd	= HB_CMD_MODULE_GET,
		.doit	= hb_nl_module_get_doit,
		.flags	= GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_LEASE_RECALL,
		.doit		= hb_nl_lease_recall_doit,
		.policy		= hb_lease_recall_nl_policy,
		.maxattr	= HB_A_GROUP_NAME,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_ADDRESS_MOVE,
		.doit		= hb_nl_address_move_doit,
		.policy		= hb_address_move_nl_policy,
		.maxattr	= HB_A_GROUP_FORCE,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_LEADERSHIP_SET,
		.doit		= hb_nl_leadership_set_doit,
		.policy		= hb_leadership_set_nl_policy,
		.maxattr	= HB_A_GROUP_LEADERSHIP,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_NODE_DEL,
		.doit		= hb_nl_node_del_doit,
		.policy		= hb_node_del_nl_policy,
		.maxattr	= HB_A_NODE_NAME,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd		= HB_CMD_PROGRAM_SET,
		.doit		= hb_nl_program_set_doit,
		.policy		= hb_program_set_nl_policy,
		.maxattr	= HB_A_GROUP_STOP_TIME_US,
		.flags		= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
	{
		.cmd	= HB_CMD_PULSE,
		.doit	= hb_nl_pulse_doit,
		.flags	= GENL_ADMIN_PERM | GENL_CMD_CAP_DO,
	},
};

static const struct genl_multicast_group hb_nl_mcgrps[] = {
	[HB_NLGRP_EVENTS] = { "events", },
};

struct genl_family hb_nl_family __ro_after_init = {
	.name		= HB_FAMILY_NAME,
	.version	= HB_FAMILY_VERSION,
	.netnsok	= true,
	.parallel_ops	= true,
	.module		= THIS_MODULE,
	.split_ops	= hb_nl_ops,
	.n_split_ops	= ARRAY_SIZE(hb_nl_ops),
	.mcgrps		= hb_nl_mcgrps,
	.n_mcgrps	= ARRAY_SIZE(hb_nl_mcgrps),
};
