// SPDX-License-Identifier: GPL-2.0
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
	int err, fd = open("/dev/hb/service", O_WRONLY | O_CLOEXEC);

	if (fd < 0)
		return errno == ENOENT ? -ENOPKG : -errno;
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
