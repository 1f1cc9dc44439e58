// SPDX-License-Identifier: GPL-2.0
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
