// SPDX-License-Identifier: LGPL-2.1-or-later
/* The settings that a change gives to a peer */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "config.h"

struct hb_peer_config *hb_peer_config_new(const char *name)
{
	struct hb_peer_config *config = calloc(1, sizeof(*config));

	if (!config || !hb_name_copy(config->name, sizeof(config->name), name))
		return config;
	free(config);
	errno = EINVAL;
	return NULL;
}

void hb_peer_config_free(struct hb_peer_config *config)
{
	if (config)
		explicit_bzero(&config->bfd_keys, sizeof(config->bfd_keys));
	free(config);
}

static int address_copy(union hb_address *to, const struct sockaddr *from)
{
	if (from->sa_family != AF_INET && from->sa_family != AF_INET6)
		return -EAFNOSUPPORT;
	memcpy(to, from,
	       from->sa_family == AF_INET ? sizeof(to->in) : sizeof(to->in6));
	return 0;
}

int hb_peer_config_add_path(struct hb_peer_config *config,
			    const struct sockaddr *address,
			    const struct sockaddr *local, const char *device)
{
	struct hb_path_config path = { };
	int err = address_copy(&path.address, address);

	if (!err && local)
		err = address_copy(&path.local, local);
	if (!err && device)
		err = hb_name_copy(path.device, sizeof(path.device), device);
	if (!err && config->n_paths == HB_PATHS_MAX)
		err = -E2BIG;
	if (!err)
		config->paths[config->n_paths++] = path;
	return err;
}

int hb_peer_config_add_any_path(struct hb_peer_config *config)
{
	if (config->n_paths == HB_PATHS_MAX)
		return -E2BIG;
	config->paths[config->n_paths++] = (struct hb_path_config){ };
	return 0;
}

void hb_peer_config_set_timing(struct hb_peer_config *config,
			       uint64_t interval_us, unsigned int multiplier)
{
	hb_values_set(&config->values, HB_A_PEER_INTERVAL_US, interval_us);
	hb_values_set(&config->values, HB_A_PEER_MULTIPLIER, multiplier);
}

void hb_peer_config_set_detect(struct hb_peer_config *config,
			       enum hb_detect detect, uint64_t floor_us,
			       uint64_t ceiling_us)
{
	hb_values_set(&config->values, HB_A_PEER_DETECT, detect);
	hb_values_set(&config->values, HB_A_PEER_FLOOR_US, floor_us);
	hb_values_set(&config->values, HB_A_PEER_CEILING_US, ceiling_us);
}

void hb_peer_config_set_hold_up(struct hb_peer_config *config,
				uint64_t time_us)
{
	hb_values_set(&config->values, HB_A_PEER_HOLD_UP_US, time_us);
}

void hb_peer_config_set_return_within(struct hb_peer_config *config,
				      uint64_t time_us)
{
	hb_values_set(&config->values, HB_A_PEER_RETURN_WITHIN_US, time_us);
}

void hb_peer_config_set_auth(struct hb_peer_config *config, enum hb_auth auth)
{
	hb_values_set(&config->values, HB_A_PEER_AUTH, auth);
}

void hb_peer_config_set_enabled(struct hb_peer_config *config, bool enabled)
{
	hb_values_set(&config->values, HB_A_PEER_ENABLED, enabled);
}

/* "" removes the name. */
static int name_set(struct hb_name_config *to, const char *name)
{
	int err = *name ? hb_name_copy(to->text, sizeof(to->text), name) : 0;

	if (!*name)
		*to->text = 0;
	to->set |= !err;
	return err;
}

void hb_peer_config_set_protocol(struct hb_peer_config *config,
				 enum hb_protocol protocol)
{
	hb_values_set(&config->values, HB_A_PEER_PROTOCOL, protocol);
}

int hb_peer_config_set_owner(struct hb_peer_config *config, const char *owner)
{
	return name_set(&config->owner, owner);
}

void hb_peer_config_set_rx_interval(struct hb_peer_config *config,
				    uint64_t interval_us)
{
	hb_values_set(&config->values, HB_A_PEER_RX_INTERVAL_US, interval_us);
}

void hb_peer_config_set_multihop(struct hb_peer_config *config, bool multihop)
{
	hb_values_set(&config->values, HB_A_PEER_MULTIHOP, multihop);
}

void hb_peer_config_set_min_ttl(struct hb_peer_config *config,
				unsigned int ttl)
{
	hb_values_set(&config->values, HB_A_PEER_MIN_TTL, ttl);
}

void hb_peer_config_set_passive(struct hb_peer_config *config, bool passive)
{
	hb_values_set(&config->values, HB_A_PEER_PASSIVE, passive);
}

void hb_peer_config_set_c_bit(struct hb_peer_config *config, bool c_bit)
{
	hb_values_set(&config->values, HB_A_PEER_C_BIT, c_bit);
}

int hb_peer_config_set_service(struct hb_peer_config *config,
			       const char *service)
{
	return name_set(&config->service, service);
}

void hb_peer_config_set_withdraw(struct hb_peer_config *config, bool withdraw)
{
	hb_values_set(&config->values, HB_A_PEER_WITHDRAW, withdraw);
}

void hb_peer_config_set_bfd_auth(struct hb_peer_config *config,
				 enum hb_bfd_auth auth)
{
	hb_values_set(&config->values, HB_A_PEER_BFD_AUTH, auth);
}

int hb_peer_config_add_bfd_key(struct hb_peer_config *config, unsigned int id,
			       const void *secret, size_t size)
{
	struct hb_bfd_keys *keys = &config->bfd_keys;

	if (id > UINT8_MAX || !size || size > HB_BFD_SECRET_MAX)
		return -EINVAL;
	if (keys->n == HB_BFD_KEYS_MAX)
		return -E2BIG;
	keys->v[keys->n] = (struct hb_bfd_key){ id, size };
	memcpy(keys->v[keys->n++].secret, secret, size);
	hb_values_set(&config->values, HB_A_PEER_BFD_KEY_SEND, keys->v->id);
	return 0;
}

void hb_put_bfd_key(struct hb_conn *conn, unsigned int attr,
		    const struct hb_bfd_key *key)
{
	hb_nest_begin(conn, attr);
	hb_put_uint(conn, HB_A_BFD_KEY_ID, key->id);
	hb_put_data(conn, HB_A_BFD_KEY_SECRET, key->secret, key->len);
	hb_nest_end(conn);
}

static void address_put(struct hb_conn *conn, unsigned int attr4,
			unsigned int attr6, const union hb_address *address)
{
	if (address->in.sin_family == AF_INET)
		hb_put_data(conn, attr4, &address->in.sin_addr,
			    sizeof(address->in.sin_addr));
	else if (address->in.sin_family == AF_INET6)
		hb_put_data(conn, attr6, &address->in6.sin6_addr,
			    sizeof(address->in6.sin6_addr));
}

/* Both families have the port at the same place. */
static void path_put(struct hb_conn *conn, const struct hb_path_config *path)
{
	const union hb_address *address = &path->address;

	hb_nest_begin(conn, HB_A_PEER_PATH);
	if (!address->in.sin_family)
		hb_put_uint(conn, HB_A_PATH_ANY_ADDRESS, 1);
	address_put(conn, HB_A_PATH_ADDR4, HB_A_PATH_ADDR6, address);
	address_put(conn, HB_A_PATH_LOCAL4, HB_A_PATH_LOCAL6, &path->local);
	if (address->in.sin_port)
		hb_put_uint(conn, HB_A_PATH_PORT, ntohs(address->in.sin_port));
	if (*path->device)
		hb_put_str(conn, HB_A_PATH_IFNAME, path->device);
	else if (address->in.sin_family == AF_INET6 &&
		 address->in6.sin6_scope_id)
		hb_put_uint(conn, HB_A_PATH_IFINDEX,
			    address->in6.sin6_scope_id);
	hb_nest_end(conn);
}

void hb_peer_config_put(struct hb_conn *conn,
			const struct hb_peer_config *config)
{
	hb_put_str(conn, HB_A_PEER_NAME, config->name);
	for (unsigned int i = 0; i < config->n_paths; i++)
		path_put(conn, &config->paths[i]);
	if (config->owner.set)
		hb_put_str(conn, HB_A_PEER_OWNER, config->owner.text);
	if (config->service.set)
		hb_put_str(conn, HB_A_PEER_SERVICE, config->service.text);
	for (unsigned int i = 0; i < config->bfd_keys.n; i++)
		hb_put_bfd_key(conn, HB_A_PEER_BFD_KEY, &config->bfd_keys.v[i]);
	hb_values_put(conn, &config->values);
}
