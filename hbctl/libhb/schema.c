// SPDX-License-Identifier: LGPL-2.1-or-later
/* `make regen` generates this file from hb.yaml. */
#include "request.h"

static const struct hb_names state_names = {
	"state", 5, (const char *const[]){
	"init", "up", "down", "left", "admin-down"
} };

static const struct hb_names reason_names = {
	"reason", 24, (const char *const[]){
	"none", "timeout", "goodbye", "reboot", "panic", "restart",
	"path-deleted", "carrier", "remote-defect", "admin", "leave", "unload",
	"namespace", "device", "shutdown", "suspend", "maintenance", "overdue",
	"remote-down", "withdrawn", "added", "removed", "absent", "moved"
}, (const __u64[]){
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	0,
	HB_FEATURE_ADDRESS_EVENTS,
} };

static const struct hb_names obstacle_names = {
	"obstacle", 19, (const char *const[]){
	"no-route", "unreachable", "port-closed", "vrf", "key", "unsigned",
	"signed", "unknown-name", "other-name", "version", "firewall",
	"other-address", "twin", "firewall-in", "ttl", "auth-type", "key-id",
	"hops", "gate"
} };

static const struct hb_names auth_names = {
	"auth", 3, (const char *const[]){
	"none", "node-key", "peer-key"
} };

static const struct hb_names event_type_names = {
	"event-type", 24, (const char *const[]){
	"state", "mistake", "stall", "one-way", "two-way", "path", "service",
	"confirmed", "disputed", "takeover", "quorum", "isolated", "differs",
	"lease", "released", "expired", "fenced", "fence-overrun", "recall",
	"holder", "no-holder", "conflict", "removed", "replaced"
} };

static const struct hb_names detect_names = {
	"detect", 2, (const char *const[]){
	"fixed", "adaptive"
} };

static const struct hb_names blame_names = {
	"blame", 4, (const char *const[]){
	"unknown", "peer", "network", "local"
} };

static const struct hb_names service_state_names = {
	"service-state", 8, (const char *const[]){
	"none", "up", "frozen", "exited", "failed", "stopped", "maintenance",
	"unknown"
} };

static const struct hb_names service_reason_names = {
	"service-reason", 9, (const char *const[]){
	"none", "silent", "no-cpu", "error", "killed", "no-follower",
	"no-unit", "no-process", "closed"
} };

static const struct hb_names fence_names = {
	"fence", 4, (const char *const[]){
	"event", "cgroup", "watchdog", "reboot"
} };

static const struct hb_names overrun_names = {
	"overrun", 2, (const char *const[]){
	"report", "reset"
} };

static const struct hb_names group_state_names = {
	"group-state", 3, (const char *const[]){
	"no-quorum", "quorum", "isolated"
} };

static const struct hb_names quorum_change_names = {
	"quorum-change", 2, (const char *const[]){
	"lost", "gained"
} };

static const struct hb_names member_state_names = {
	"member-state", 6, (const char *const[]){
	"unknown", "up", "silent", "disputed", "confirmed", "takeover"
} };

static const struct hb_names difference_names = {
	"difference", 9, (const char *const[]){
	"none", "never-heard", "no-group", "members", "quorum", "fence",
	"dry-run", "lease-time", "fence-time"
} };

static const struct hb_names lease_state_names = {
	"lease-state", 4, (const char *const[]){
	"none", "valid", "fencing", "expired"
} };

static const struct hb_names protocol_names = {
	"protocol", 2, (const char *const[]){
	"native", "bfd"
} };

static const struct hb_names bfd_state_names = {
	"bfd-state", 4, (const char *const[]){
	"admin-down", "down", "init", "up"
} };

static const struct hb_names bfd_diagnostic_names = {
	"bfd-diagnostic", 11, (const char *const[]){
	"none", "expired", "echo-failed", "neighbor-down", "forwarding-reset",
	"path-down", "concatenated-down", "admin-down",
	"reverse-concatenated-down", "mis-connectivity", "other"
} };

static const struct hb_names bfd_auth_names = {
	"bfd-auth", 6, (const char *const[]){
	"none", "simple", "keyed-md5", "meticulous-md5", "keyed-sha1",
	"meticulous-sha1"
} };

static const struct hb_names candidacy_names = {
	"candidacy", 18, (const char *const[]){
	"candidate", "not-listed", "starting", "no-device", "no-link",
	"cannot-install", "service", "maintenance", "stopped", "not-leader",
	"in-use", "no-quorum", "unheard", "other-members", "cut-off",
	"no-follower", "no-unit", "unit-failed"
} };

static const struct hb_names move_reason_names = {
	"move-reason", 14, (const char *const[]){
	"unknown", "death", "link", "service", "command", "reboot", "preempt",
	"maintenance", "stop", "quorum", "leader", "settings", "split-brain",
	"hang"
} };

static const struct hb_names release_reason_names = {
	"release-reason", 7, (const char *const[]){
	"none", "command", "demoted", "preempt", "failed-move", "cut-off",
	"overload"
} };

static const struct hb_names ask_result_names = {
	"ask-result", 3, (const char *const[]){
	"unasked", "answer", "silent"
} };

static const struct hb_names service_phase_names = {
	"service-phase", 4, (const char *const[]){
	"running", "stopping", "leaving", "ended"
} };

static const struct hb_names feature_names = {
	"feature", 26, (const char *const[]){
	"base", "networks", "fences", "peer-keys", "bfd", "extra-since",
	"addresses", "removal", "forecast", "removal-events", "reclaim",
	"lossy", "override", "claims", "absent", "any-address",
	"change-numbers", "strict", "deadlines", "programs",
	"service-incarnations", "pulse", "stopped-renewals",
	"services-of-node", "checked-units", "address-events"
} };

static const struct hb_set key_set = {
	"key", 2, (const struct hb_attr[]){
	{ },
	{ "slot", HB_KIND_UINT, 4,
	  .min = 1, .max = HB_KEY_SLOTS },
	{ "secret", HB_KIND_NONE },
} };

static const struct hb_set qos_set = {
	"qos", 11, (const struct hb_attr[]){
	{ },
	{ "observed-ns", HB_KIND_NS },
	{ "detections", HB_KIND_UINT },
	{ "detection-min-ns", HB_KIND_NS },
	{ "detection-avg-ns", HB_KIND_NS },
	{ "detection-max-ns", HB_KIND_NS },
	{ "mistakes", HB_KIND_UINT },
	{ "recurrence-ns", HB_KIND_NS },
	{ "duration-avg-ns", HB_KIND_NS },
	{ "duration-max-ns", HB_KIND_NS },
	{ "accuracy-ppb", HB_KIND_PPB },
	{ "availability-ppb", HB_KIND_PPB },
} };

static const struct hb_set bfd_key_set = {
	"bfd-key", 2, (const struct hb_attr[]){
	{ },
	{ "id", HB_KIND_UINT, 4,
	  .min = 0, .max = 255 },
	{ "secret", HB_KIND_NONE },
} };

static const struct hb_set node_set = {
	"node", 18, (const struct hb_attr[]){
	{ },
	{ "name", HB_KIND_STRING },
	{ "port", HB_KIND_UINT, 2 },
	{ "key", HB_KIND_LIST, .nest = &key_set },
	{ "key-send", HB_KIND_UINT, 4,
	  .min = 1, .max = HB_KEY_SLOTS },
	{ "keys-set", HB_KIND_SLOTS },
	{ "id", HB_KIND_HEX },
	{ "incarnation", HB_KIND_HEX },
	{ "peers", HB_KIND_UINT },
	{ "maintenance-us", HB_KIND_US },
	{ "leave", HB_KIND_NONE },
	{ "qos", HB_KIND_NEST, .nest = &qos_set },
	{ "key-found", HB_KIND_SLOTS },
	{ "leave-reason", HB_KIND_ENUM, 4, .names = &reason_names },
	{ "key-peer", HB_KIND_STRING },
	{ "bfd-key", HB_KIND_NEST, .nest = &bfd_key_set },
	{ "claim-us", HB_KIND_US },
	{ "report-absent", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "strict", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
} };

static const struct hb_set lateness_set = {
	"lateness", 7, (const struct hb_attr[]){
	{ },
	{ "peer-count", HB_KIND_UINT },
	{ "network-count", HB_KIND_UINT },
	{ "local-count", HB_KIND_UINT },
	{ "blame", HB_KIND_ENUM, 4, .names = &blame_names },
	{ "peer-ns", HB_KIND_NS },
	{ "network-ns", HB_KIND_NS },
	{ "local-ns", HB_KIND_NS },
} };

static const struct hb_set path_set = {
	"path", 49, (const struct hb_attr[]){
	{ },
	{ "index", HB_KIND_UINT, 4,
	  .min = 0, .max = HB_PATH_INDEX_MAX },
	{ "addr4", HB_KIND_ADDR, 4 },
	{ "addr6", HB_KIND_ADDR },
	{ "port", HB_KIND_UINT, 2 },
	{ "ifindex", HB_KIND_DEV, 4,
	  .min = 1, .max = 2147483647 },
	{ "state", HB_KIND_ENUM, 4, .names = &state_names },
	{ "reason", HB_KIND_ENUM, 4, .names = &reason_names },
	{ "since-ns", HB_KIND_NS },
	{ "obstacle", HB_KIND_ENUM, 4, .names = &obstacle_names },
	{ "tx-interval-us", HB_KIND_US },
	{ "remote-interval-us", HB_KIND_US },
	{ "remote-multiplier", HB_KIND_UINT },
	{ "remote-defect", HB_KIND_BOOL },
	{ "one-way", HB_KIND_BOOL },
	{ "session", HB_KIND_HEX },
	{ "remote-session", HB_KIND_HEX },
	{ "silence-ns", HB_KIND_NS },
	{ "rtt-ns", HB_KIND_NS },
	{ "remote-stalled-us", HB_KIND_US },
	{ "rx-beats", HB_KIND_UINT },
	{ "rx-lost", HB_KIND_UINT },
	{ "lateness", HB_KIND_NEST, .nest = &lateness_set },
	{ "ifname", HB_KIND_STRING },
	{ "local4", HB_KIND_ADDR, 4 },
	{ "local6", HB_KIND_ADDR },
	{ "source4", HB_KIND_ADDR, 4 },
	{ "source6", HB_KIND_ADDR },
	{ "out-ifindex", HB_KIND_DEV, 4 },
	{ "in-ifindex", HB_KIND_DEV, 4 },
	{ "from4", HB_KIND_ADDR, 4 },
	{ "from6", HB_KIND_ADDR },
	{ "from-port", HB_KIND_UINT, 2 },
	{ "from-ns", HB_KIND_NS },
	{ "tx-refused-ns", HB_KIND_NS },
	{ "gasp", HB_KIND_BOOL },
	{ "extra-us", HB_KIND_US },
	{ "bfd-state", HB_KIND_ENUM, 4, .names = &bfd_state_names },
	{ "diagnostic", HB_KIND_ENUM, 4, .names = &bfd_diagnostic_names },
	{ "remote-bfd-state", HB_KIND_ENUM, 4, .names = &bfd_state_names },
	{ "remote-diagnostic", HB_KIND_ENUM, 4,
	  .names = &bfd_diagnostic_names },
	{ "remote-rx-interval-us", HB_KIND_US },
	{ "remote-echo-us", HB_KIND_US },
	{ "remote-demand", HB_KIND_BOOL },
	{ "remote-c-bit", HB_KIND_BOOL },
	{ "polling", HB_KIND_BOOL },
	{ "source-port", HB_KIND_UINT, 2 },
	{ "extra-since-ns", HB_KIND_NS },
	{ "lossy", HB_KIND_BOOL, 4 },
	{ "any-address", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
} };

static const struct hb_set peer_set = {
	"peer", 49, (const struct hb_attr[]){
	{ },
	{ "name", HB_KIND_STRING },
	{ "all", HB_KIND_NONE },
	{ "path", HB_KIND_LIST, .nest = &path_set },
	{ "interval-us", HB_KIND_US, 4,
	  .min = HB_INTERVAL_MIN_US, .max = HB_INTERVAL_MAX_US },
	{ "multiplier", HB_KIND_UINT, 4,
	  .min = 1, .max = 255 },
	{ "enabled", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "auth", HB_KIND_ENUM, 4, .names = &auth_names },
	{ "key", HB_KIND_LIST, .nest = &key_set },
	{ "key-send", HB_KIND_UINT, 4,
	  .min = 1, .max = HB_KEY_SLOTS },
	{ "keys-set", HB_KIND_SLOTS },
	{ "id", HB_KIND_HEX },
	{ "state", HB_KIND_ENUM, 4, .names = &state_names },
	{ "reason", HB_KIND_ENUM, 4, .names = &reason_names },
	{ "since-ns", HB_KIND_NS },
	{ "detect", HB_KIND_ENUM, 4, .names = &detect_names },
	{ "detect-us", HB_KIND_US },
	{ "floor-us", HB_KIND_US },
	{ "ceiling-us", HB_KIND_US },
	{ "hold-up-us", HB_KIND_US, 4,
	  .min = 0, .max = HB_HOLD_UP_MAX_US },
	{ "held-us", HB_KIND_US },
	{ "return-within-us", HB_KIND_US },
	{ "maintenance-us", HB_KIND_US },
	{ "remote-maintenance", HB_KIND_BOOL },
	{ "remote-incarnation", HB_KIND_HEX },
	{ "silence-ns", HB_KIND_NS },
	{ "ups", HB_KIND_UINT },
	{ "downs", HB_KIND_UINT },
	{ "mistakes", HB_KIND_UINT },
	{ "qos", HB_KIND_NEST, .nest = &qos_set },
	{ "device-return-us", HB_KIND_US },
	{ "twin-ns", HB_KIND_NS },
	{ "force", HB_KIND_NONE },
	{ "remote-maintenance-us", HB_KIND_US },
	{ "protocol", HB_KIND_ENUM, 4, .names = &protocol_names },
	{ "owner", HB_KIND_STRING },
	{ "rx-interval-us", HB_KIND_US, 4,
	  .min = 0, .max = HB_INTERVAL_MAX_US },
	{ "multihop", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "min-ttl", HB_KIND_UINT, 4,
	  .min = 0, .max = 255 },
	{ "passive", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "c-bit", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "service", HB_KIND_STRING },
	{ "withdraw", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "bfd-auth", HB_KIND_ENUM, 4, .names = &bfd_auth_names },
	{ "bfd-key", HB_KIND_LIST, .nest = &bfd_key_set },
	{ "bfd-key-send", HB_KIND_UINT, 4,
	  .min = 0, .max = 255 },
	{ "grace-us", HB_KIND_US },
	{ "earlier-state", HB_KIND_ENUM, 4, .names = &state_names },
	{ "earlier-reason", HB_KIND_ENUM, 4, .names = &reason_names },
	{ "earlier-since-ns", HB_KIND_NS },
} };

static const struct hb_set service_set = {
	"service", 16, (const struct hb_attr[]){
	{ },
	{ "name", HB_KIND_STRING },
	{ "node", HB_KIND_STRING },
	{ "state", HB_KIND_ENUM, 4, .names = &service_state_names },
	{ "reason", HB_KIND_ENUM, 4, .names = &service_reason_names },
	{ "since-ns", HB_KIND_NS },
	{ "user", HB_KIND_UINT, 4 },
	{ "detect-us", HB_KIND_US, 4,
	  .min = HB_SERVICE_DETECT_MIN_US, .max = HB_SERVICE_DETECT_MAX_US },
	{ "pid", HB_KIND_UINT },
	{ "unit", HB_KIND_STRING },
	{ "listed", HB_KIND_BOOL, 4 },
	{ "change-number", HB_KIND_UINT },
	{ "deadline-us", HB_KIND_US, 4,
	  .min = HB_SERVICE_DETECT_MIN_US, .max = HB_SERVICE_DETECT_MAX_US },
	{ "renew", HB_KIND_NONE },
	{ "incarnation", HB_KIND_HEX },
	{ "phase", HB_KIND_ENUM, 4, .names = &service_phase_names },
	{ "of-node", HB_KIND_STRING },
} };

static const struct hb_set services_set = {
	"services", 1, (const struct hb_attr[]){
	{ },
	{ "service", HB_KIND_LIST, .nest = &service_set },
} };

static const struct hb_set witness_set = {
	"witness", 1, (const struct hb_attr[]){
	{ },
	{ "name", HB_KIND_STRING },
} };

static const struct hb_set member_set = {
	"member", 36, (const struct hb_attr[]){
	{ },
	{ "name", HB_KIND_STRING },
	{ "group", HB_KIND_STRING },
	{ "state", HB_KIND_ENUM, 4, .names = &member_state_names },
	{ "difference", HB_KIND_ENUM, 4, .names = &difference_names },
	{ "votes", HB_KIND_UINT },
	{ "heard-by", HB_KIND_UINT },
	{ "members", HB_KIND_UINT },
	{ "witness", HB_KIND_LIST, .nest = &witness_set },
	{ "lease", HB_KIND_UINT },
	{ "ended-lease", HB_KIND_UINT },
	{ "token", HB_KIND_STRING },
	{ "rank", HB_KIND_UINT, 4,
	  .min = 1, .max = HB_MEMBERS_MAX },
	{ "candidacy", HB_KIND_ENUM, 4, .names = &candidacy_names },
	{ "other-addresses", HB_KIND_BOOL, 4 },
	{ "other-holders", HB_KIND_BOOL, 4 },
	{ "other-service", HB_KIND_BOOL, 4 },
	{ "other-preempt", HB_KIND_BOOL, 4 },
	{ "its-rank", HB_KIND_UINT, 4 },
	{ "its-members", HB_KIND_UINT, 4 },
	{ "its-quorum", HB_KIND_UINT, 4 },
	{ "waits", HB_KIND_BOOL, 4 },
	{ "backers", HB_KIND_UINT },
	{ "backer-count", HB_KIND_UINT, 4 },
	{ "demoted", HB_KIND_BOOL, 4 },
	{ "paths-down", HB_KIND_BOOL, 4 },
	{ "unconfirmed", HB_KIND_BOOL, 4 },
	{ "yields", HB_KIND_BOOL, 4 },
	{ "omits", HB_KIND_UINT },
	{ "yields-since-ns", HB_KIND_NS },
	{ "in-use-by", HB_KIND_MAC },
	{ "lives", HB_KIND_BOOL, 4 },
	{ "holds", HB_KIND_UINT, 4 },
	{ "rolled-back", HB_KIND_BOOL, 4 },
	{ "leads", HB_KIND_BOOL, 4 },
	{ "neighbours", HB_KIND_ENUM, 4, .names = &ask_result_names },
	{ "hangs", HB_KIND_BOOL, 4 },
} };

static const struct hb_set address_set = {
	"address", 7, (const struct hb_attr[]){
	{ },
	{ "addr4", HB_KIND_ADDR, 4 },
	{ "addr6", HB_KIND_ADDR },
	{ "prefix-len", HB_KIND_UINT, 4,
	  .min = 1, .max = 128 },
	{ "ifname", HB_KIND_STRING },
	{ "ifindex", HB_KIND_DEV, 4 },
	{ "rival", HB_KIND_MAC },
	{ "reclaim", HB_KIND_NONE },
} };

static const struct hb_set group_set = {
	"group", 46, (const struct hb_attr[]){
	{ },
	{ "name", HB_KIND_STRING },
	{ "member", HB_KIND_LIST, .nest = &member_set },
	{ "quorum", HB_KIND_UINT, 4,
	  .min = 2, .max = HB_MEMBERS_MAX },
	{ "lease-time-us", HB_KIND_US, 4,
	  .min = HB_GROUP_TIME_MIN_US, .max = HB_GROUP_TIME_MAX_US },
	{ "fence", HB_KIND_ENUM, 4, .names = &fence_names },
	{ "fence-time-us", HB_KIND_US, 4,
	  .min = HB_GROUP_TIME_MIN_US, .max = HB_GROUP_TIME_MAX_US },
	{ "fence-target", HB_KIND_STRING },
	{ "dry-run", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "subject", HB_KIND_STRING },
	{ "lease", HB_KIND_UINT },
	{ "watchdog-fd", HB_KIND_UINT, 4 },
	{ "state", HB_KIND_ENUM, 4, .names = &group_state_names },
	{ "members", HB_KIND_UINT },
	{ "present", HB_KIND_UINT },
	{ "lease-state", HB_KIND_ENUM, 4, .names = &lease_state_names },
	{ "lease-left-ns", HB_KIND_NS },
	{ "overrun", HB_KIND_ENUM, 4, .names = &overrun_names },
	{ "needed", HB_KIND_UINT, 4 },
	{ "changing", HB_KIND_UINT, 4 },
	{ "address", HB_KIND_LIST, .nest = &address_set },
	{ "service", HB_KIND_STRING },
	{ "preempt-us", HB_KIND_US, 4,
	  .min = HB_GROUP_TIME_MIN_US, .max = HB_GROUP_TIME_MAX_US },
	{ "address-dry-run", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "allow-split-brain", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "follow-leader", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "leadership", HB_KIND_UINT },
	{ "holder", HB_KIND_STRING },
	{ "holds", HB_KIND_UINT, 4 },
	{ "holder-changes", HB_KIND_UINT },
	{ "service-optional", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "yields", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "gate-drops", HB_KIND_UINT },
	{ "holder-since-ns", HB_KIND_NS },
	{ "move-missed", HB_KIND_BOOL, 4 },
	{ "former-holder", HB_KIND_STRING },
	{ "move-reason", HB_KIND_ENUM, 4, .names = &move_reason_names },
	{ "release-reason", HB_KIND_ENUM, 4, .names = &release_reason_names },
	{ "release-in-ns", HB_KIND_NS },
	{ "release-to", HB_KIND_STRING },
	{ "force", HB_KIND_NONE },
	{ "run", HB_KIND_STRING },
	{ "recalled", HB_KIND_BOOL, 4 },
	{ "candidacy", HB_KIND_ENUM, 4, .names = &candidacy_names },
	{ "failed", HB_KIND_BOOL, 4,
	  .min = 0, .max = 1 },
	{ "stop-time-us", HB_KIND_US },
	{ "unsettled", HB_KIND_BOOL, 4 },
} };

static const struct hb_set groups_set = {
	"groups", 1, (const struct hb_attr[]){
	{ },
	{ "group", HB_KIND_LIST, .nest = &group_set },
} };

static const struct hb_set change_set = {
	"change", 8, (const struct hb_attr[]){
	{ },
	{ "node", HB_KIND_NEST, .nest = &node_set },
	{ "peer-new", HB_KIND_LIST, .nest = &peer_set },
	{ "peer-set", HB_KIND_LIST, .nest = &peer_set },
	{ "peer-del", HB_KIND_LIST, .nest = &peer_set },
	{ "services", HB_KIND_NEST, .nest = &services_set },
	{ "groups", HB_KIND_NEST, .nest = &groups_set },
	{ "force", HB_KIND_NONE },
	{ "check-only", HB_KIND_NONE },
} };

static const struct hb_set event_set = {
	"event", 49, (const struct hb_attr[]){
	{ },
	{ "seq", HB_KIND_UINT },
	{ "type", HB_KIND_ENUM, 4, .names = &event_type_names },
	{ "realtime-ns", HB_KIND_NS },
	{ "monotonic-ns", HB_KIND_NS },
	{ "peer", HB_KIND_STRING },
	{ "peer-id", HB_KIND_HEX },
	{ "path", HB_KIND_UINT },
	{ "addr4", HB_KIND_ADDR, 4 },
	{ "addr6", HB_KIND_ADDR },
	{ "ifindex", HB_KIND_DEV, 4 },
	{ "from", HB_KIND_ENUM, 4, .names = &state_names },
	{ "to", HB_KIND_ENUM, 4, .names = &state_names },
	{ "reason", HB_KIND_ENUM, 4, .names = &reason_names },
	{ "silence-ns", HB_KIND_NS },
	{ "detect-ns", HB_KIND_NS },
	{ "late-ns", HB_KIND_NS },
	{ "missed", HB_KIND_UINT },
	{ "last-seq", HB_KIND_UINT },
	{ "duration-ns", HB_KIND_NS },
	{ "incarnation", HB_KIND_HEX },
	{ "blame", HB_KIND_ENUM, 4, .names = &blame_names },
	{ "late-peer-ns", HB_KIND_NS },
	{ "late-network-ns", HB_KIND_NS },
	{ "late-local-ns", HB_KIND_NS },
	{ "cpu", HB_KIND_UINT },
	{ "service", HB_KIND_STRING },
	{ "service-from", HB_KIND_ENUM, 4, .names = &service_state_names },
	{ "service-to", HB_KIND_ENUM, 4, .names = &service_state_names },
	{ "service-reason", HB_KIND_ENUM, 4, .names = &service_reason_names },
	{ "age-ns", HB_KIND_NS },
	{ "group", HB_KIND_STRING },
	{ "votes", HB_KIND_UINT },
	{ "heard-by", HB_KIND_UINT },
	{ "members", HB_KIND_UINT },
	{ "quorum", HB_KIND_ENUM, 4, .names = &quorum_change_names },
	{ "difference", HB_KIND_ENUM, 4, .names = &difference_names },
	{ "lease", HB_KIND_UINT },
	{ "fence", HB_KIND_ENUM, 4, .names = &fence_names },
	{ "dry-run", HB_KIND_BOOL, 4 },
	{ "processes", HB_KIND_UINT },
	{ "ifname", HB_KIND_STRING },
	{ "remote-diagnostic", HB_KIND_ENUM, 4,
	  .names = &bfd_diagnostic_names },
	{ "candidacy", HB_KIND_ENUM, 4, .names = &candidacy_names },
	{ "rival", HB_KIND_MAC },
	{ "move-reason", HB_KIND_ENUM, 4, .names = &move_reason_names },
	{ "postponed-ns", HB_KIND_NS },
	{ "change-number", HB_KIND_UINT },
	{ "service-incarnation", HB_KIND_HEX },
	{ "service-phase", HB_KIND_ENUM, 4, .names = &service_phase_names },
} };

static const struct hb_set events_set = {
	"events", 4, (const struct hb_attr[]){
	{ },
	{ "since", HB_KIND_UINT },
	{ "oldest", HB_KIND_UINT },
	{ "next", HB_KIND_UINT },
	{ "event", HB_KIND_LIST, .nest = &event_set },
} };

static const struct hb_set stats_set = {
	"stats", 41, (const struct hb_attr[]){
	{ },
	{ "tx-beats", HB_KIND_UINT },
	{ "tx-answers", HB_KIND_UINT },
	{ "tx-goodbyes", HB_KIND_UINT },
	{ "tx-errors", HB_KIND_UINT },
	{ "rx-beats", HB_KIND_UINT },
	{ "rx-asks", HB_KIND_UINT },
	{ "rx-goodbyes", HB_KIND_UINT },
	{ "rx-drop-size", HB_KIND_UINT },
	{ "rx-drop-version", HB_KIND_UINT },
	{ "rx-drop-length", HB_KIND_UINT },
	{ "rx-drop-header", HB_KIND_UINT },
	{ "rx-drop-tlv", HB_KIND_UINT },
	{ "rx-drop-critical", HB_KIND_UINT },
	{ "rx-drop-destination", HB_KIND_UINT },
	{ "rx-drop-peer", HB_KIND_UINT },
	{ "rx-drop-address", HB_KIND_UINT },
	{ "rx-drop-unsigned", HB_KIND_UINT },
	{ "rx-drop-signed", HB_KIND_UINT },
	{ "rx-drop-tag", HB_KIND_UINT },
	{ "rx-drop-admin", HB_KIND_UINT },
	{ "rx-drop-echo", HB_KIND_UINT },
	{ "rx-drop-session", HB_KIND_UINT },
	{ "rx-drop-replay", HB_KIND_UINT },
	{ "rx-drop-ended", HB_KIND_UINT },
	{ "rx-drop-answer-limit", HB_KIND_UINT },
	{ "stalls", HB_KIND_UINT },
	{ "mistakes", HB_KIND_UINT },
	{ "events", HB_KIND_UINT },
	{ "event-messages", HB_KIND_UINT },
	{ "event-retries", HB_KIND_UINT },
	{ "tx-standby", HB_KIND_UINT },
	{ "gasps-ready", HB_KIND_UINT },
	{ "drains", HB_KIND_UINT },
	{ "drain-saves", HB_KIND_UINT },
	{ "drain-timeouts", HB_KIND_UINT },
	{ "one-ways", HB_KIND_UINT },
	{ "rx-bad-services", HB_KIND_UINT },
	{ "tx-refused", HB_KIND_UINT },
	{ "tx-dropped", HB_KIND_UINT },
	{ "fence-overruns", HB_KIND_UINT },
	{ "rx-drop-ttl", HB_KIND_UINT },
} };

static const struct hb_set bucket_set = {
	"bucket", 2, (const struct hb_attr[]){
	{ },
	{ "below-ns", HB_KIND_NS },
	{ "count", HB_KIND_UINT },
} };

static const struct hb_set burst_set = {
	"burst", 2, (const struct hb_attr[]){
	{ },
	{ "length", HB_KIND_UINT },
	{ "count", HB_KIND_UINT },
} };

static const struct hb_set path_stats_set = {
	"path-stats", 16, (const struct hb_attr[]){
	{ },
	{ "peer", HB_KIND_STRING },
	{ "index", HB_KIND_UINT },
	{ "tx-beats", HB_KIND_UINT },
	{ "tx-errors", HB_KIND_UINT },
	{ "rx-beats", HB_KIND_UINT },
	{ "rx-lost", HB_KIND_UINT },
	{ "rx-dropped", HB_KIND_UINT },
	{ "stalls", HB_KIND_UINT },
	{ "late-max-ns", HB_KIND_NS },
	{ "gap-max-ns", HB_KIND_NS },
	{ "late", HB_KIND_LIST, .nest = &bucket_set },
	{ "gap", HB_KIND_LIST, .nest = &bucket_set },
	{ "tx-standby", HB_KIND_UINT },
	{ "burst", HB_KIND_LIST, .nest = &burst_set },
	{ "tx-refused", HB_KIND_UINT },
	{ "tx-dropped", HB_KIND_UINT },
} };

static const struct hb_set module_set = {
	"module", 2, (const struct hb_attr[]){
	{ },
	{ "version", HB_KIND_STRING },
	{ "features", HB_KIND_UINT, .names = &feature_names },
} };

const struct hb_operation hb_operations[] = {
	[HB_CMD_NODE_GET] = { &node_set },
	[HB_CMD_NODE_SET] = { &node_set },
	[HB_CMD_PEER_NEW] = { &peer_set },
	[HB_CMD_PEER_SET] = { &peer_set },
	[HB_CMD_PEER_DEL] = { &peer_set },
	[HB_CMD_PEER_GET] = { &peer_set, true },
	[HB_CMD_PATH_NEW] = { &peer_set },
	[HB_CMD_PATH_SET] = { &peer_set },
	[HB_CMD_PATH_DEL] = { &peer_set },
	[HB_CMD_PATH_GET] = { &peer_set, true },
	[HB_CMD_CHANGE] = { &change_set },
	[HB_CMD_EVENT_GET] = { &events_set, true },
	[HB_CMD_EVENT_NTF] = { &events_set },
	[HB_CMD_STATS_GET] = { &stats_set },
	[HB_CMD_PATH_STATS_GET] = { &path_stats_set, true },
	[HB_CMD_SERVICE_NEW] = { &service_set },
	[HB_CMD_SERVICE_SET] = { &service_set },
	[HB_CMD_SERVICE_DEL] = { &service_set },
	[HB_CMD_SERVICE_GET] = { &service_set, true },
	[HB_CMD_GROUP_GET] = { &group_set, true },
	[HB_CMD_MEMBER_GET] = { &member_set, true },
	[HB_CMD_LEASE_NEW] = { &group_set },
	[HB_CMD_LEASE_DEL] = { &group_set },
	[HB_CMD_GROUP_NEW] = { &group_set },
	[HB_CMD_GROUP_SET] = { &group_set },
	[HB_CMD_GROUP_DEL] = { &group_set },
	[HB_CMD_MODULE_GET] = { &module_set },
	[HB_CMD_LEASE_RECALL] = { &group_set },
	[HB_CMD_ADDRESS_MOVE] = { &group_set },
	[HB_CMD_LEADERSHIP_SET] = { &group_set },
	[HB_CMD_NODE_DEL] = { &node_set },
	[HB_CMD_PROGRAM_SET] = { &group_set },
	[HB_CMD_PULSE] = { &node_set },
};
