// SPDX-License-Identifier: LGPL-2.1-or-later
/* One way to a peer */
#include <errno.h>
#include <string.h>
#include <netinet/in.h>

#include "private.h"

static const struct hb_rec *rec_of(const struct hb_path *path)
{
	return (const struct hb_rec *)path;
}

static int address_read(const struct hb_path *path, unsigned int attr4,
			unsigned int attr6, unsigned int port,
			struct sockaddr_storage *address)
{
	struct sockaddr_in6 in6 = { AF_INET6, htons(port) };
	struct sockaddr_in in = { AF_INET, htons(port) };
	size_t len;
	const void *bytes = hb_data(rec_of(path), attr4, &len);

	memset(address, 0, sizeof(*address));
	if (len == sizeof(in.sin_addr)) {
		memcpy(&in.sin_addr, bytes, len);
		memcpy(address, &in, sizeof(in));
		return sizeof(in);
	}
	bytes = hb_data(rec_of(path), attr6, &len);
	if (len != sizeof(in6.sin6_addr))
		return -ENODATA;
	memcpy(&in6.sin6_addr, bytes, len);
	if (IN6_IS_ADDR_LINKLOCAL(&in6.sin6_addr))
		in6.sin6_scope_id = hb_path_ifindex(path);
	memcpy(address, &in6, sizeof(in6));
	return sizeof(in6);
}

int hb_path_address(const struct hb_path *path,
		    struct sockaddr_storage *address)
{
	return address_read(path, HB_A_PATH_ADDR4, HB_A_PATH_ADDR6,
			    hb_uint(rec_of(path), HB_A_PATH_PORT), address);
}

bool hb_path_any_address(const struct hb_path *path)
{
	return hb_uint(rec_of(path), HB_A_PATH_ANY_ADDRESS);
}

int hb_path_local_address(const struct hb_path *path,
			  struct sockaddr_storage *address)
{
	return address_read(path, HB_A_PATH_LOCAL4, HB_A_PATH_LOCAL6, 0,
			    address);
}

unsigned int hb_path_index(const struct hb_path *path)
{
	return hb_uint(rec_of(path), HB_A_PATH_INDEX);
}

const char *hb_path_device(const struct hb_path *path)
{
	return hb_str(rec_of(path), HB_A_PATH_IFNAME);
}

unsigned int hb_path_ifindex(const struct hb_path *path)
{
	return hb_uint(rec_of(path), HB_A_PATH_IFINDEX);
}

const char *hb_path_state(const struct hb_path *path)
{
	return hb_enum(rec_of(path), HB_A_PATH_STATE);
}

enum hb_state hb_path_state_id(const struct hb_path *path)
{
	return hb_uint(rec_of(path), HB_A_PATH_STATE);
}

uint64_t hb_path_rtt_ns(const struct hb_path *path)
{
	return hb_uint(rec_of(path), HB_A_PATH_RTT_NS);
}
