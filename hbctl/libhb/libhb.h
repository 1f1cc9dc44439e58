/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* libhb: the peers, groups and leases of this node. See libhb(3). */
#ifndef LIBHB_H
#define LIBHB_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
/* The enums and the limits */
#include <linux/hb.h>

#ifdef __cplusplus
extern "C" {
#endif

struct hb_conn;
struct hb_peer;
struct hb_event;
struct hb_service;
struct hb_node;
struct hb_path;
struct hb_group;
struct hb_member;
struct hb_peer_list;
struct hb_service_list;
struct hb_group_list;
struct hb_peer_config;
struct hb_group_config;
struct hb_change;
struct hb_watch;
struct hb_entry;
struct sockaddr;
struct sockaddr_storage;

/* For hb_subscribe(): the next event */
#define HB_NOW	UINT64_MAX

/* What hb_next_event() returns if it does not fail */
enum {
	HB_NONE,	/* wait for hb_fd() */
	HB_EVENT,	/* there is an event */
	HB_READ_PEERS,	/* events were lost, or this is the beginning */
};

/* Functions that return int return a negative errno if they fail. */
struct hb_conn *hb_open(void);
void hb_close(struct hb_conn *conn);
const char *hb_strerror(const struct hb_conn *conn);

int hb_read_peers(struct hb_conn *conn);
const struct hb_peer *hb_next_peer(struct hb_conn *conn);
const char *hb_peer_name(const struct hb_peer *peer);
const char *hb_peer_state(const struct hb_peer *peer);
const char *hb_peer_reason(const struct hb_peer *peer);
uint64_t hb_peer_age_ns(const struct hb_peer *peer);

int hb_subscribe(struct hb_conn *conn, uint64_t since);
int hb_fd(const struct hb_conn *conn);
int hb_next_event(struct hb_conn *conn, const struct hb_event **event);
uint64_t hb_next_seq(const struct hb_conn *conn);
uint64_t hb_incarnation(struct hb_conn *conn);
uint64_t hb_event_realtime_ns(const struct hb_event *event);
const char *hb_event_type(const struct hb_event *event);
const char *hb_event_peer(const struct hb_event *event);
const char *hb_event_state(const struct hb_event *event);
const char *hb_event_reason(const struct hb_event *event);
const char *hb_event_service(const struct hb_event *event);
const char *hb_event_service_state(const struct hb_event *event);
uint64_t hb_event_silence_ns(const struct hb_event *event);

int hb_read_services(struct hb_conn *conn);
const struct hb_service *hb_next_service(struct hb_conn *conn);
const char *hb_service_name(const struct hb_service *service);
const char *hb_service_node(const struct hb_service *service);
const char *hb_service_state(const struct hb_service *service);

int hb_service_open(const char *service);
int hb_service_report(int fd);
int hb_service_stop(int fd);

/* The functions below have the version HB_0.3. What hb_get_...() returns, and
 * what ..._new() and ..._copy() return, belongs to the caller.
 */

/* Connections */
int hb_open_netns(int netns_fd, struct hb_conn **conn);
int hb_reconnect(struct hb_conn *conn);
int hb_get_features(struct hb_conn *conn, uint64_t *features);
const char *hb_library_version(void);

/* This node */
int hb_get_node(struct hb_conn *conn, struct hb_node **node);
void hb_node_free(struct hb_node *node);
const char *hb_node_name(const struct hb_node *node);
unsigned int hb_node_port(const struct hb_node *node);
uint64_t hb_node_incarnation(const struct hb_node *node);
uint64_t hb_node_maintenance_us(const struct hb_node *node);
int hb_set_node_maintenance(struct hb_conn *conn, uint64_t duration_us);
int hb_leave_cluster(struct hb_conn *conn, enum hb_reason reason);

/* Peers */
int hb_get_peer(struct hb_conn *conn, const char *name, struct hb_peer **peer);
void hb_peer_free(struct hb_peer *peer);
int hb_get_peers(struct hb_conn *conn, struct hb_peer_list **list);
void hb_peer_list_free(struct hb_peer_list *list);
size_t hb_peer_list_size(const struct hb_peer_list *list);
const struct hb_peer *hb_peer_list_at(const struct hb_peer_list *list,
				      size_t index);
const struct hb_peer *hb_peer_list_find(const struct hb_peer_list *list,
					const char *name);
enum hb_state hb_peer_state_id(const struct hb_peer *peer);
enum hb_reason hb_peer_reason_id(const struct hb_peer *peer);
uint64_t hb_peer_silence_ns(const struct hb_peer *peer);
uint64_t hb_peer_incarnation(const struct hb_peer *peer);
uint64_t hb_peer_detect_us(const struct hb_peer *peer);
unsigned int hb_peer_multiplier(const struct hb_peer *peer);
uint64_t hb_peer_maintenance_us(const struct hb_peer *peer);
uint64_t hb_peer_interval_us(const struct hb_peer *peer);
bool hb_peer_in_maintenance(const struct hb_peer *peer);
bool hb_peer_excused(const struct hb_peer *peer);
const struct hb_path *hb_peer_next_path(const struct hb_peer *peer,
					const struct hb_path *last);
int hb_set_peer_maintenance(struct hb_conn *conn, const char *peer,
			    uint64_t duration_us);

/* Paths */
int hb_path_address(const struct hb_path *path,
		    struct sockaddr_storage *address);
int hb_path_local_address(const struct hb_path *path,
			  struct sockaddr_storage *address);
unsigned int hb_path_index(const struct hb_path *path);
const char *hb_path_device(const struct hb_path *path);
unsigned int hb_path_ifindex(const struct hb_path *path);
const char *hb_path_state(const struct hb_path *path);
enum hb_state hb_path_state_id(const struct hb_path *path);
uint64_t hb_path_rtt_ns(const struct hb_path *path);

/* Events */
struct hb_event *hb_event_copy(const struct hb_event *event);
void hb_event_free(struct hb_event *event);
uint64_t hb_event_seq(const struct hb_event *event);
uint64_t hb_event_monotonic_ns(const struct hb_event *event);
enum hb_event_type hb_event_type_id(const struct hb_event *event);
enum hb_reason hb_event_reason_id(const struct hb_event *event);
const char *hb_event_group(const struct hb_event *event);
uint64_t hb_event_lease(const struct hb_event *event);
int hb_event_state_id(const struct hb_event *event);
const char *hb_event_old_state(const struct hb_event *event);
int hb_event_old_state_id(const struct hb_event *event);
int hb_event_path(const struct hb_event *event);
int hb_event_path_state_id(const struct hb_event *event);
int hb_event_service_state_id(const struct hb_event *event);
int hb_event_service_reason_id(const struct hb_event *event);

/* Services */
int hb_get_services(struct hb_conn *conn, struct hb_service_list **list);
void hb_service_list_free(struct hb_service_list *list);
size_t hb_service_list_size(const struct hb_service_list *list);
const struct hb_service *hb_service_list_at(const struct hb_service_list *list,
					    size_t index);
const struct hb_service *
hb_service_list_find(const struct hb_service_list *list, const char *node,
		     const char *name);
enum hb_service_state hb_service_state_id(const struct hb_service *service);
const char *hb_service_reason(const struct hb_service *service);
enum hb_service_reason hb_service_reason_id(const struct hb_service *service);
uint64_t hb_service_age_ns(const struct hb_service *service);
int hb_set_service_state(struct hb_conn *conn, const char *service,
			 enum hb_service_state state);

/* Groups */
int hb_get_groups(struct hb_conn *conn, struct hb_group_list **list);
int hb_get_group(struct hb_conn *conn, const char *name,
		 struct hb_group **group);
void hb_group_free(struct hb_group *group);
void hb_group_list_free(struct hb_group_list *list);
size_t hb_group_list_size(const struct hb_group_list *list);
const struct hb_group *hb_group_list_at(const struct hb_group_list *list,
					size_t index);
const struct hb_group *hb_group_list_find(const struct hb_group_list *list,
					  const char *name);
const char *hb_group_name(const struct hb_group *group);
const char *hb_group_state(const struct hb_group *group);
enum hb_group_state hb_group_state_id(const struct hb_group *group);
unsigned int hb_group_size(const struct hb_group *group);
unsigned int hb_group_present(const struct hb_group *group);
unsigned int hb_group_quorum(const struct hb_group *group);
const char *hb_group_subject(const struct hb_group *group);
const char *hb_group_fence(const struct hb_group *group);
enum hb_fence hb_group_fence_id(const struct hb_group *group);
const char *hb_group_fence_target(const struct hb_group *group);
uint64_t hb_group_fence_time_us(const struct hb_group *group);
bool hb_group_dry_run(const struct hb_group *group);
uint64_t hb_group_lease(const struct hb_group *group);
const char *hb_group_lease_state(const struct hb_group *group);
enum hb_lease_state hb_group_lease_state_id(const struct hb_group *group);
uint64_t hb_group_lease_time_us(const struct hb_group *group);
uint64_t hb_group_lease_left_ns(const struct hb_group *group);
enum hb_overrun hb_group_overrun_id(const struct hb_group *group);
bool hb_group_needs_node(const struct hb_group *group);
bool hb_group_changing(const struct hb_group *group);
bool hb_group_fence_acts(const struct hb_group *group);
const struct hb_member *hb_group_next_member(const struct hb_group *group,
					     const struct hb_member *last);
const struct hb_member *hb_group_find_member(const struct hb_group *group,
					     const char *name);

/* Members */
const char *hb_member_name(const struct hb_member *member);
const char *hb_member_state(const struct hb_member *member);
enum hb_member_state hb_member_state_id(const struct hb_member *member);
const char *hb_member_difference(const struct hb_member *member);
enum hb_difference hb_member_difference_id(const struct hb_member *member);
unsigned int hb_member_votes(const struct hb_member *member);
unsigned int hb_member_heard_by(const struct hb_member *member);
uint64_t hb_member_lease(const struct hb_member *member);
uint64_t hb_member_ended_lease(const struct hb_member *member);
const char *hb_member_token(const struct hb_member *member);

/* Leases */
int hb_request_lease(struct hb_conn *conn, const char *group, uint64_t number);
int hb_release_lease(struct hb_conn *conn, const char *group);
int hb_recall_leases(struct hb_conn *conn, const char *group);

/* Settings of a peer */
struct hb_peer_config *hb_peer_config_new(const char *name);
void hb_peer_config_free(struct hb_peer_config *config);
int hb_peer_config_add_path(struct hb_peer_config *config,
			    const struct sockaddr *address,
			    const struct sockaddr *local, const char *device);
void hb_peer_config_set_timing(struct hb_peer_config *config,
			       uint64_t interval_us, unsigned int multiplier);
void hb_peer_config_set_detect(struct hb_peer_config *config,
			       enum hb_detect detect, uint64_t floor_us,
			       uint64_t ceiling_us);
void hb_peer_config_set_hold_up(struct hb_peer_config *config,
				uint64_t time_us);
void hb_peer_config_set_return_within(struct hb_peer_config *config,
				      uint64_t time_us);
void hb_peer_config_set_auth(struct hb_peer_config *config, enum hb_auth auth);
void hb_peer_config_set_enabled(struct hb_peer_config *config, bool enabled);

/* Settings of a group */
struct hb_group_config *hb_group_config_new(const char *name);
void hb_group_config_free(struct hb_group_config *config);
int hb_group_config_add_member(struct hb_group_config *config, const char *name,
			       const char *token);
int hb_group_config_set_fence(struct hb_group_config *config,
			      enum hb_fence fence, const char *target,
			      uint64_t time_us);
void hb_group_config_set_lease_time(struct hb_group_config *config,
				    uint64_t time_us);
void hb_group_config_set_quorum(struct hb_group_config *config,
				unsigned int quorum);
void hb_group_config_set_dry_run(struct hb_group_config *config, bool dry_run);
void hb_group_config_set_overrun(struct hb_group_config *config,
				 enum hb_overrun overrun);
int hb_add_group(struct hb_conn *conn, const struct hb_group_config *config);
int hb_set_group(struct hb_conn *conn, const struct hb_group_config *config);
int hb_del_group(struct hb_conn *conn, const char *group);

/* Changes in one transaction */
struct hb_change *hb_change_new(void);
void hb_change_free(struct hb_change *change);
int hb_change_set_node(struct hb_change *change, const char *name,
		       unsigned int port);
int hb_change_set_keys(struct hb_change *change, const void *keys, size_t size);
int hb_change_add_peer(struct hb_change *change,
		       const struct hb_peer_config *config);
int hb_change_set_peer(struct hb_change *change,
		       const struct hb_peer_config *config);
int hb_change_del_peer(struct hb_change *change, const char *peer);
int hb_change_set_groups(struct hb_change *change,
			 struct hb_group_config *const *configs, size_t n);
void hb_change_set_force(struct hb_change *change, bool force);
int hb_commit(struct hb_conn *conn, const struct hb_change *change);

/* BFD, and the owner of a peer */
const char *hb_peer_protocol(const struct hb_peer *peer);
enum hb_protocol hb_peer_protocol_id(const struct hb_peer *peer);
const char *hb_peer_owner(const struct hb_peer *peer);
bool hb_peer_enabled(const struct hb_peer *peer);
uint64_t hb_peer_tx_interval_us(const struct hb_peer *peer);
uint64_t hb_peer_rx_interval_us(const struct hb_peer *peer);
bool hb_peer_multihop(const struct hb_peer *peer);
unsigned int hb_peer_min_ttl(const struct hb_peer *peer);
bool hb_peer_passive(const struct hb_peer *peer);
bool hb_peer_c_bit(const struct hb_peer *peer);
const char *hb_peer_service(const struct hb_peer *peer);
bool hb_peer_withdraw(const struct hb_peer *peer);
enum hb_bfd_auth hb_peer_bfd_auth_id(const struct hb_peer *peer);
int hb_path_bfd_state_id(const struct hb_path *path);
int hb_path_diagnostic_id(const struct hb_path *path);
uint32_t hb_path_discriminator(const struct hb_path *path);
uint64_t hb_path_tx_interval_us(const struct hb_path *path);
int hb_path_remote_bfd_state_id(const struct hb_path *path);
int hb_path_remote_diagnostic_id(const struct hb_path *path);
uint32_t hb_path_remote_discriminator(const struct hb_path *path);
uint64_t hb_path_remote_interval_us(const struct hb_path *path);
uint64_t hb_path_remote_rx_interval_us(const struct hb_path *path);
uint64_t hb_path_remote_echo_us(const struct hb_path *path);
unsigned int hb_path_remote_multiplier(const struct hb_path *path);
bool hb_path_remote_demand(const struct hb_path *path);
bool hb_path_remote_c_bit(const struct hb_path *path);
int hb_event_remote_diagnostic_id(const struct hb_event *event);
void hb_peer_config_set_protocol(struct hb_peer_config *config,
				 enum hb_protocol protocol);
int hb_peer_config_set_owner(struct hb_peer_config *config, const char *owner);
void hb_peer_config_set_rx_interval(struct hb_peer_config *config,
				    uint64_t interval_us);
void hb_peer_config_set_multihop(struct hb_peer_config *config, bool multihop);
void hb_peer_config_set_min_ttl(struct hb_peer_config *config,
				unsigned int ttl);
void hb_peer_config_set_passive(struct hb_peer_config *config, bool passive);
void hb_peer_config_set_c_bit(struct hb_peer_config *config, bool c_bit);
int hb_peer_config_set_service(struct hb_peer_config *config,
			       const char *service);
void hb_peer_config_set_withdraw(struct hb_peer_config *config, bool withdraw);
void hb_peer_config_set_bfd_auth(struct hb_peer_config *config,
				 enum hb_bfd_auth auth);
int hb_peer_config_add_bfd_key(struct hb_peer_config *config, unsigned int id,
			       const void *secret, size_t size);

/* The functions below have the version HB_0.4. */

/* Both roles get the same protection. */
enum hb_role {
	HB_ROLE_SUBSCRIBER,
	HB_ROLE_DAEMON,
};

/* Run before ordinary processes, and lock the memory. */
int hb_protect(struct hb_conn *conn, enum hb_role role);

/* Floating addresses */
const char *hb_group_holder(const struct hb_group *group);
bool hb_group_follows_leader(const struct hb_group *group);
uint64_t hb_group_leadership(const struct hb_group *group);
int hb_set_leadership(struct hb_conn *conn, const char *group, uint64_t number);
int hb_move_addresses(struct hb_conn *conn, const char *group,
		      const char *node);

/* The functions below have the version HB_0.7. */

/* Peers that stay in init or left */
void hb_change_set_report_absent(struct hb_change *change, bool report);
bool hb_node_reports_absent(const struct hb_node *node);
void hb_ignore_absence(struct hb_conn *conn);

/* Peers without a fixed address */
int hb_peer_config_add_any_path(struct hb_peer_config *config);
bool hb_path_any_address(const struct hb_path *path);

/* Events */
uint64_t hb_event_incarnation(const struct hb_event *event);
enum hb_blame hb_event_blame_id(const struct hb_event *event);

/* The functions below have the version HB_0.8. */

/* Deadlines without a grace for stalls and queues */
void hb_change_set_strict(struct hb_change *change, bool strict);
bool hb_node_is_strict(const struct hb_node *node);

/* The functions below have the version HB_0.10. */

/* Who is alive: the list of the nodes, or of those that have a service */
int hb_watch_open(struct hb_conn *conn, const char *service,
		  struct hb_watch **watch);
void hb_watch_close(struct hb_watch *watch);
int hb_watch_fd(const struct hb_watch *watch);
int hb_watch_update(struct hb_watch *watch);
const struct hb_entry *hb_watch_at(const struct hb_watch *watch, size_t index);
bool hb_watch_is_partial(const struct hb_watch *watch);
const char *hb_watch_trouble(const struct hb_watch *watch);
const char *hb_entry_node(const struct hb_entry *entry);
bool hb_entry_alive(const struct hb_entry *entry);
const char *hb_entry_address(const struct hb_entry *entry, size_t index);
const char *hb_entry_state(const struct hb_entry *entry);
const char *hb_entry_reason(const struct hb_entry *entry);
uint64_t hb_entry_incarnation(const struct hb_entry *entry);
enum hb_blame hb_entry_blame_id(const struct hb_entry *entry);

#ifdef __cplusplus
}
#endif

#endif
