/* SPDX-License-Identifier: GPL-2.0 */
/* libhb: the peers of this node, and what happens to them. See libhb(3). */
#ifndef LIBHB_H
#define LIBHB_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

struct hb_conn;
struct hb_peer;
struct hb_event;
struct hb_service;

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

#ifdef __cplusplus
}
#endif

#endif
