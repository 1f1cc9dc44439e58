// SPDX-License-Identifier: LGPL-2.1-or-later
/* Read the services of all nodes, and report for a service. */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "private.h"

int hb_read_services(struct hb_conn *conn)
{
	conn->services_taken = 0;
	return hb_dump(conn, HB_CMD_SERVICE_GET, &conn->services);
}

const struct hb_service *hb_next_service(struct hb_conn *conn)
{
	if (conn->services_taken == conn->services.n)
		return NULL;
	return (const void *)conn->services.v[conn->services_taken++];
}

const char *hb_service_name(const struct hb_service *service)
{
	return hb_str((const void *)service, HB_A_SERVICE_NAME);
}

const char *hb_service_node(const struct hb_service *service)
{
	return hb_str((const void *)service, HB_A_SERVICE_NODE);
}

const char *hb_service_state(const struct hb_service *service)
{
	return hb_enum((const void *)service, HB_A_SERVICE_STATE);
}

int hb_service_open(const char *service)
{
	int err, fd = open("/dev/hb/service", O_RDWR | O_CLOEXEC);

	if (fd < 0 && errno != ENOENT)
		return -errno;
	/* A container or a sandbox has a /dev of its own. */
	if (fd < 0)
		return access("/sys/module/hb", F_OK) ? -ENOPKG : -ENODEV;
	if (write(fd, service, strlen(service)) >= 0)
		return fd;
	err = -errno;
	close(fd);
	return err;
}

int hb_service_report(int fd)
{
	return write(fd, "\n", 1) < 0 ? -errno : 0;
}

int hb_service_stop(int fd)
{
	int err = write(fd, "stop", 4) < 0 ? -errno : 0;

	close(fd);
	return err;
}

int hb_get_services(struct hb_conn *conn, struct hb_service_list **list)
{
	hb_request(conn, HB_CMD_SERVICE_GET);
	*list = hb_list_get(conn);
	return -conn->error.code;
}

void hb_service_list_free(struct hb_service_list *list)
{
	hb_list_delete((struct hb_list *)list);
}

size_t hb_service_list_size(const struct hb_service_list *list)
{
	return ((const struct hb_list *)list)->n;
}

const struct hb_service *hb_service_list_at(const struct hb_service_list *list,
					    size_t index)
{
	return hb_list_at((const struct hb_list *)list, index);
}

const struct hb_service *
hb_service_list_find(const struct hb_service_list *list, const char *node,
		     const char *name)
{
	const struct hb_service *service;

	for (size_t i = 0; (service = hb_service_list_at(list, i)); i++)
		if (!strcmp(hb_service_node(service), node) &&
		    !strcmp(hb_service_name(service), name))
			return service;
	return NULL;
}

static const struct hb_rec *rec_of(const struct hb_service *service)
{
	return (const struct hb_rec *)service;
}

enum hb_service_state hb_service_state_id(const struct hb_service *service)
{
	return hb_uint(rec_of(service), HB_A_SERVICE_STATE);
}

const char *hb_service_reason(const struct hb_service *service)
{
	return hb_enum(rec_of(service), HB_A_SERVICE_REASON);
}

enum hb_service_reason hb_service_reason_id(const struct hb_service *service)
{
	return hb_uint(rec_of(service), HB_A_SERVICE_REASON);
}

uint64_t hb_service_age_ns(const struct hb_service *service)
{
	return hb_uint(rec_of(service), HB_A_SERVICE_SINCE_NS);
}

int hb_set_service_state(struct hb_conn *conn, const char *service,
			 enum hb_service_state state)
{
	hb_request(conn, HB_CMD_SERVICE_SET);
	hb_put_str(conn, HB_A_SERVICE_NAME, service);
	hb_put_uint(conn, HB_A_SERVICE_STATE, state);
	return hb_send(conn, NULL);
}
