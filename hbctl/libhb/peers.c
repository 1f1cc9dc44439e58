// SPDX-License-Identifier: LGPL-2.1-or-later
/* The peers of this node */
#include "private.h"

static const struct hb_rec *rec_of(const struct hb_peer *peer)
{
	return (const struct hb_rec *)peer;
}

int hb_read_peers(struct hb_conn *conn)
{
	conn->n_taken = 0;
	return hb_dump(conn, HB_CMD_PEER_GET, &conn->peers);
}

const struct hb_peer *hb_next_peer(struct hb_conn *conn)
{
	if (conn->n_taken == conn->peers.n)
		return NULL;
	return (const struct hb_peer *)conn->peers.v[conn->n_taken++];
}

const char *hb_peer_name(const struct hb_peer *peer)
{
	return hb_str(rec_of(peer), HB_A_PEER_NAME);
}

const char *hb_peer_state(const struct hb_peer *peer)
{
	return hb_enum(rec_of(peer), HB_A_PEER_STATE);
}

const char *hb_peer_reason(const struct hb_peer *peer)
{
	return hb_enum(rec_of(peer), HB_A_PEER_REASON);
}

uint64_t hb_peer_age_ns(const struct hb_peer *peer)
{
	return hb_uint(rec_of(peer), HB_A_PEER_SINCE_NS);
}

int hb_get_peer(struct hb_conn *conn, const char *name, struct hb_peer **peer)
{
	hb_request(conn, HB_CMD_PEER_GET);
	hb_put_str(conn, HB_A_PEER_NAME, name);
	*peer = hb_object_get(conn);
	return -conn->error.code;
}

void hb_peer_free(struct hb_peer *peer)
{
	hb_rec_free((struct hb_rec *)peer);
}

int hb_get_peers(struct hb_conn *conn, struct hb_peer_list **list)
{
	hb_request(conn, HB_CMD_PEER_GET);
	*list = hb_list_get(conn);
	return -conn->error.code;
}

void hb_peer_list_free(struct hb_peer_list *list)
{
	hb_list_delete((struct hb_list *)list);
}

size_t hb_peer_list_size(const struct hb_peer_list *list)
{
	return ((const struct hb_list *)list)->n;
}

const struct hb_peer *hb_peer_list_at(const struct hb_peer_list *list,
				      size_t index)
{
	return hb_list_at((const struct hb_list *)list, index);
}

const struct hb_peer *hb_peer_list_find(const struct hb_peer_list *list,
					const char *name)
{
	return hb_list_find((const struct hb_list *)list, HB_A_PEER_NAME,
			    name);
}

enum hb_state hb_peer_state_id(const struct hb_peer *peer)
{
	return hb_uint(rec_of(peer), HB_A_PEER_STATE);
}

enum hb_reason hb_peer_reason_id(const struct hb_peer *peer)
{
	return hb_uint(rec_of(peer), HB_A_PEER_REASON);
}

uint64_t hb_peer_silence_ns(const struct hb_peer *peer)
{
	return hb_uint(rec_of(peer), HB_A_PEER_SILENCE_NS);
}

uint64_t hb_peer_incarnation(const struct hb_peer *peer)
{
	return hb_uint(rec_of(peer), HB_A_PEER_REMOTE_INCARNATION);
}

uint64_t hb_peer_detect_us(const struct hb_peer *peer)
{
	return hb_uint(rec_of(peer), HB_A_PEER_DETECT_US);
}

unsigned int hb_peer_multiplier(const struct hb_peer *peer)
{
	return hb_uint(rec_of(peer), HB_A_PEER_MULTIPLIER);
}

uint64_t hb_peer_maintenance_us(const struct hb_peer *peer)
{
	return hb_uint(rec_of(peer), HB_A_PEER_MAINTENANCE_US);
}

/* The slower side of a pair wins. */
uint64_t hb_peer_interval_us(const struct hb_peer *peer)
{
	__u64 us = hb_peer_rx_interval_us(peer), remote;
	const struct hb_rec *path = NULL;

	while ((path = hb_nested(rec_of(peer), HB_A_PEER_PATH, path))) {
		remote = hb_uint(path, HB_A_PATH_REMOTE_INTERVAL_US);
		us = remote > us ? remote : us;
	}
	return us;
}

bool hb_peer_in_maintenance(const struct hb_peer *peer)
{
	return hb_peer_maintenance_us(peer) ||
	       hb_uint(rec_of(peer), HB_A_PEER_REMOTE_MAINTENANCE);
}

/* A peer that was down before its maintenance began stays down. */
bool hb_peer_excused(const struct hb_peer *peer)
{
	return hb_peer_state_id(peer) == HB_STATE_DOWN &&
	       hb_peer_in_maintenance(peer);
}

const struct hb_path *hb_peer_next_path(const struct hb_peer *peer,
					const struct hb_path *last)
{
	return (const struct hb_path *)hb_nested(rec_of(peer), HB_A_PEER_PATH,
						 (const struct hb_rec *)last);
}

int hb_set_peer_maintenance(struct hb_conn *conn, const char *peer,
			    uint64_t duration_us)
{
	hb_request(conn, HB_CMD_PEER_SET);
	hb_put_str(conn, HB_A_PEER_NAME, peer);
	hb_put_uint(conn, HB_A_PEER_MAINTENANCE_US, duration_us);
	return hb_send(conn, NULL);
}
