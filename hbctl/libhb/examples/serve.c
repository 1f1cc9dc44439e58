// SPDX-License-Identifier: LGPL-2.1-or-later
/* Report for the service "worker". Print its list after each change.
 *
 * In the top folder of a checkout, after make:
 *
 *   gcc -Ihbctl/libhb -Iinclude/uapi -o serve hbctl/libhb/examples/serve.c \
 *       build/hbctl/libhb.so.0 -Wl,-rpath,$PWD/build/hbctl
 *
 * With an installed libhb: gcc serve.c $(pkg-config --cflags --libs libhb)
 */
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <libhb.h>

int main(void)
{
	struct hb_conn *conn = hb_open();
	int fd = hb_service_open("worker");
	const struct hb_entry *entry;
	struct hb_watch *watch;
	int ret = conn && fd >= 0 ? hb_watch_open(conn, "worker", &watch) : fd;

	while (conn && ret >= 0) {
		poll(&(struct pollfd){ hb_watch_fd(watch), POLLIN, 0 }, 1, 50);
		ret = hb_service_report(fd) ?: hb_watch_update(watch);
		if (ret <= 0)
			continue;
		for (size_t i = 0; (entry = hb_watch_at(watch, i)); i++)
			printf("worker on %s is %s\n", hb_entry_node(entry),
			       hb_entry_state(entry));
		fflush(stdout);
	}
	fprintf(stderr, "%s\n", conn ? strerror(-ret) : "out of memory");
	return 1;
}
