// SPDX-License-Identifier: LGPL-2.1-or-later
/* Print the state of each peer, then each change.
 *
 * In the top folder of a checkout, after make:
 *
 *   gcc -Ihbctl/libhb -Iinclude/uapi -o follow hbctl/libhb/examples/follow.c \
 *       build/hbctl/libhb.so.0 -Wl,-rpath,$PWD/build/hbctl
 *
 * With an installed libhb: gcc follow.c $(pkg-config --cflags --libs libhb)
 */
#include <poll.h>
#include <stdio.h>
#include <libhb.h>

int main(void)
{
	struct hb_conn *conn = hb_open();
	int ret = conn ? hb_subscribe(conn, HB_NOW) : -1;
	const struct hb_event *event;
	const struct hb_peer *peer;

	/* Without privileges, this fails, and load can delay the output. */
	if (ret >= 0)
		hb_protect(conn, HB_ROLE_SUBSCRIBER);
	while (ret >= 0) {
		ret = hb_next_event(conn, &event);
		if (ret == HB_READ_PEERS) {
			/* Forget each peer that this list lacks. */
			ret = hb_read_peers(conn);
			while ((peer = hb_next_peer(conn)))
				printf("%s is %s\n", hb_peer_name(peer),
				       hb_peer_state(peer));
		} else if (ret == HB_EVENT && *hb_event_state(event)) {
			printf("%s is now %s, reason: %s\n",
			       hb_event_peer(event), hb_event_state(event),
			       hb_event_reason(event));
		} else if (ret == HB_NONE) {
			struct pollfd pfd = { hb_fd(conn), POLLIN, 0 };

			fflush(stdout);
			poll(&pfd, 1, -1);
		}
	}
	fprintf(stderr, "%s\n", conn ? hb_strerror(conn) : "out of memory");
	hb_close(conn);
	return 1;
}
