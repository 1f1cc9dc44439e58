// SPDX-License-Identifier: LGPL-2.1-or-later
/* What an event says */
#include "private.h"

struct hb_rec *hb_event_rec(const struct hb_event *event)
{
	return (struct hb_rec *)event;
}

uint64_t hb_event_realtime_ns(const struct hb_event *event)
{
	return hb_uint(hb_event_rec(event), HB_A_EVENT_REALTIME_NS);
}

const char *hb_event_type(const struct hb_event *event)
{
	return hb_enum(hb_event_rec(event), HB_A_EVENT_TYPE);
}

const char *hb_event_peer(const struct hb_event *event)
{
	return hb_str(hb_event_rec(event), HB_A_EVENT_PEER);
}

/* Other events can contain the states of a path. */
const char *hb_event_state(const struct hb_event *event)
{
	const struct hb_rec *rec = hb_event_rec(event);

	if (hb_uint(rec, HB_A_EVENT_TYPE) != HB_EVENT_TYPE_STATE)
		return "";
	return hb_enum(rec, HB_A_EVENT_TO);
}

const char *hb_event_reason(const struct hb_event *event)
{
	const struct hb_rec *rec = hb_event_rec(event);

	if (rec->tb[HB_A_EVENT_SERVICE])
		return hb_enum(rec, HB_A_EVENT_SERVICE_REASON);
	return hb_enum(rec, HB_A_EVENT_REASON);
}

const char *hb_event_service(const struct hb_event *event)
{
	return hb_str(hb_event_rec(event), HB_A_EVENT_SERVICE);
}

const char *hb_event_service_state(const struct hb_event *event)
{
	if (!*hb_event_service(event))
		return "";
	return hb_enum(hb_event_rec(event), HB_A_EVENT_SERVICE_TO);
}

uint64_t hb_event_silence_ns(const struct hb_event *event)
{
	return hb_uint(hb_event_rec(event), HB_A_EVENT_SILENCE_NS);
}

struct hb_event *hb_event_copy(const struct hb_event *event)
{
	return (struct hb_event *)hb_rec_copy(hb_event_rec(event));
}

void hb_event_free(struct hb_event *event)
{
	hb_rec_free(hb_event_rec(event));
}

uint64_t hb_event_seq(const struct hb_event *event)
{
	return hb_uint(hb_event_rec(event), HB_A_EVENT_SEQ);
}

uint64_t hb_event_monotonic_ns(const struct hb_event *event)
{
	return hb_uint(hb_event_rec(event), HB_A_EVENT_MONOTONIC_NS);
}

enum hb_event_type hb_event_type_id(const struct hb_event *event)
{
	return hb_uint(hb_event_rec(event), HB_A_EVENT_TYPE);
}

enum hb_reason hb_event_reason_id(const struct hb_event *event)
{
	return hb_uint(hb_event_rec(event), HB_A_EVENT_REASON);
}

const char *hb_event_group(const struct hb_event *event)
{
	return hb_str(hb_event_rec(event), HB_A_EVENT_GROUP);
}

uint64_t hb_event_lease(const struct hb_event *event)
{
	return hb_uint(hb_event_rec(event), HB_A_EVENT_LEASE);
}

/* The attribute @attr if the event has this type, or else -1 */
static int id_of(const struct hb_event *event, enum hb_event_type type,
		 unsigned int attr)
{
	return hb_event_type_id(event) == type ?
	       (int)hb_uint(hb_event_rec(event), attr) : -1;
}

int hb_event_state_id(const struct hb_event *event)
{
	return id_of(event, HB_EVENT_TYPE_STATE, HB_A_EVENT_TO);
}

const char *hb_event_old_state(const struct hb_event *event)
{
	if (hb_event_type_id(event) != HB_EVENT_TYPE_STATE)
		return "";
	return hb_enum(hb_event_rec(event), HB_A_EVENT_FROM);
}

int hb_event_old_state_id(const struct hb_event *event)
{
	return id_of(event, HB_EVENT_TYPE_STATE, HB_A_EVENT_FROM);
}

int hb_event_path(const struct hb_event *event)
{
	const struct hb_rec *rec = hb_event_rec(event);

	return rec->tb[HB_A_EVENT_PATH] ? (int)hb_uint(rec, HB_A_EVENT_PATH) :
					  -1;
}

int hb_event_path_state_id(const struct hb_event *event)
{
	return id_of(event, HB_EVENT_TYPE_PATH, HB_A_EVENT_TO);
}

int hb_event_service_state_id(const struct hb_event *event)
{
	return id_of(event, HB_EVENT_TYPE_SERVICE, HB_A_EVENT_SERVICE_TO);
}

int hb_event_service_reason_id(const struct hb_event *event)
{
	return id_of(event, HB_EVENT_TYPE_SERVICE, HB_A_EVENT_SERVICE_REASON);
}

uint64_t hb_event_incarnation(const struct hb_event *event)
{
	return hb_uint(hb_event_rec(event), HB_A_EVENT_INCARNATION);
}

enum hb_blame hb_event_blame_id(const struct hb_event *event)
{
	return hb_uint(hb_event_rec(event), HB_A_EVENT_BLAME);
}
