// SPDX-License-Identifier: LGPL-2.1-or-later
/* Print who is alive, and again after each change. The argument is the name of
 * a service, if there is one. Build this file with:
 *
 *   gcc FILE $(pkg-config --cflags --libs libhb)
 */
#include <poll.h>
#include <stdio.h>
#include <libhb.h>

static void list_print(const struct hb_watch *watch)
{
	const struct hb_entry *entry;
	const char *address;

	for (size_t i = 0; (entry = hb_watch_at(watch, i)); i++) {
		address = hb_entry_address(entry, 0);
		if (hb_entry_alive(entry))
			printf("%s=%s ", hb_entry_node(entry),
			       address ? address : "");
	}
	putchar('\n');
	fflush(stdout);
}

int main(int argc, char **argv)
{
	const char *service = argc > 1 ? argv[1] : NULL;
	struct hb_conn *conn = hb_open();
	struct hb_watch *watch = NULL;
	int ret = conn ? hb_watch_open(conn, service, &watch) : -1;

	while (ret >= 0) {
		poll(&(struct pollfd){ hb_watch_fd(watch), POLLIN, 0 }, 1, -1);
		ret = hb_watch_update(watch);
		if (ret > 0)
			list_print(watch);
	}
	fprintf(stderr, "%s\n", conn ? hb_strerror(conn) : "out of memory");
	hb_watch_close(watch);
	hb_close(conn);
	return 1;
}
