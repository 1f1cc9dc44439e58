// SPDX-License-Identifier: GPL-2.0
/* What keeps a command that follows the events from falling behind */
#include <limits.h>
#include <sys/socket.h>

#include "base/protect.h"
#include "cli/cmd.h"

/* The limit of the system does not apply to root. */
static void set_rcvbuf(int fd, __u64 size)
{
	int bytes = size < INT_MAX / 2 ? size : INT_MAX / 2;

	if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof(bytes)))
		setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes));
}

void hb_subscriber_buffer(struct hb *hb)
{
	set_rcvbuf(hb_fd(hb->conn), hb->opts.rcvbuf);
}

/* Most users may not, and the command works all the same. */
void hb_subscriber_protect(struct hb *hb)
{
	if (hb_protection_is_wanted())
		hb_protect_if_allowed(hb->conn);
}
