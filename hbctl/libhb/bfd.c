// SPDX-License-Identifier: LGPL-2.1-or-later
/* What peers, paths and events say about BFD, and about their owner */
#include "private.h"

static const struct hb_rec *peer_rec(const struct hb_peer *peer)
{
	return (const struct hb_rec *)peer;
}

static const struct hb_rec *path_rec(const struct hb_path *path)
{
	return (const struct hb_rec *)path;
}

/* 0 is a value of these enums, so -1 stands for none. */
static int id_of(const struct hb_rec *rec, unsigned int attr)
{
	return rec->tb[attr] ? (int)hb_uint(rec, attr) : -1;
}

/* A native path has other numbers in the same attributes. */
static uint32_t discriminator(const struct hb_path *path, unsigned int attr)
{
	return hb_path_bfd_state_id(path) < 0 ? 0 :
						hb_uint(path_rec(path), attr);
}

const char *hb_peer_protocol(const struct hb_peer *peer)
{
	return hb_enum(peer_rec(peer), HB_A_PEER_PROTOCOL);
}

enum hb_protocol hb_peer_protocol_id(const struct hb_peer *peer)
{
	return hb_uint(peer_rec(peer), HB_A_PEER_PROTOCOL);
}

const char *hb_peer_owner(const struct hb_peer *peer)
{
	return hb_str(peer_rec(peer), HB_A_PEER_OWNER);
}

bool hb_peer_enabled(const struct hb_peer *peer)
{
	return hb_uint(peer_rec(peer), HB_A_PEER_ENABLED);
}

uint64_t hb_peer_tx_interval_us(const struct hb_peer *peer)
{
	return hb_uint(peer_rec(peer), HB_A_PEER_INTERVAL_US);
}

uint64_t hb_peer_rx_interval_us(const struct hb_peer *peer)
{
	return hb_uint(peer_rec(peer), HB_A_PEER_RX_INTERVAL_US) ?:
	       hb_peer_tx_interval_us(peer);
}

bool hb_peer_multihop(const struct hb_peer *peer)
{
	return hb_uint(peer_rec(peer), HB_A_PEER_MULTIHOP);
}

unsigned int hb_peer_min_ttl(const struct hb_peer *peer)
{
	return hb_uint(peer_rec(peer), HB_A_PEER_MIN_TTL);
}

bool hb_peer_passive(const struct hb_peer *peer)
{
	return hb_uint(peer_rec(peer), HB_A_PEER_PASSIVE);
}

bool hb_peer_c_bit(const struct hb_peer *peer)
{
	return hb_uint(peer_rec(peer), HB_A_PEER_C_BIT);
}

const char *hb_peer_service(const struct hb_peer *peer)
{
	return hb_str(peer_rec(peer), HB_A_PEER_SERVICE);
}

bool hb_peer_withdraw(const struct hb_peer *peer)
{
	return hb_uint(peer_rec(peer), HB_A_PEER_WITHDRAW);
}

enum hb_bfd_auth hb_peer_bfd_auth_id(const struct hb_peer *peer)
{
	return hb_uint(peer_rec(peer), HB_A_PEER_BFD_AUTH);
}

int hb_path_bfd_state_id(const struct hb_path *path)
{
	return id_of(path_rec(path), HB_A_PATH_BFD_STATE);
}

int hb_path_diagnostic_id(const struct hb_path *path)
{
	return id_of(path_rec(path), HB_A_PATH_DIAGNOSTIC);
}

uint32_t hb_path_discriminator(const struct hb_path *path)
{
	return discriminator(path, HB_A_PATH_SESSION);
}

uint64_t hb_path_tx_interval_us(const struct hb_path *path)
{
	return hb_uint(path_rec(path), HB_A_PATH_TX_INTERVAL_US);
}

int hb_path_remote_bfd_state_id(const struct hb_path *path)
{
	return id_of(path_rec(path), HB_A_PATH_REMOTE_BFD_STATE);
}

int hb_path_remote_diagnostic_id(const struct hb_path *path)
{
	return id_of(path_rec(path), HB_A_PATH_REMOTE_DIAGNOSTIC);
}

uint32_t hb_path_remote_discriminator(const struct hb_path *path)
{
	return discriminator(path, HB_A_PATH_REMOTE_SESSION);
}

uint64_t hb_path_remote_interval_us(const struct hb_path *path)
{
	return hb_uint(path_rec(path), HB_A_PATH_REMOTE_INTERVAL_US);
}

uint64_t hb_path_remote_rx_interval_us(const struct hb_path *path)
{
	return hb_uint(path_rec(path), HB_A_PATH_REMOTE_RX_INTERVAL_US);
}

uint64_t hb_path_remote_echo_us(const struct hb_path *path)
{
	return hb_uint(path_rec(path), HB_A_PATH_REMOTE_ECHO_US);
}

unsigned int hb_path_remote_multiplier(const struct hb_path *path)
{
	return hb_uint(path_rec(path), HB_A_PATH_REMOTE_MULTIPLIER);
}

bool hb_path_remote_demand(const struct hb_path *path)
{
	return hb_uint(path_rec(path), HB_A_PATH_REMOTE_DEMAND);
}

bool hb_path_remote_c_bit(const struct hb_path *path)
{
	return hb_uint(path_rec(path), HB_A_PATH_REMOTE_C_BIT);
}

int hb_event_remote_diagnostic_id(const struct hb_event *event)
{
	return id_of(hb_event_rec(event), HB_A_EVENT_REMOTE_DIAGNOSTIC);
}
