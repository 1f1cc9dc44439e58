// SPDX-License-Identifier: GPL-2.0
/* One question to the kernel's routing netlink, see rtnetlink(7), or to that of
 * netfilter
 */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>
#include <sys/socket.h>
#include <netlink/msg.h>

#include "state/net.h"

/* The kernel fills at most 32 KiB at once. */
#define REPLY_MAX	32768

/* Returns 1 if more messages follow. */
static int reply_take(struct nlmsghdr *nlh, int len, hb_rtnl_take *take,
		      void *arg)
{
	for (; nlmsg_ok(nlh, len); nlh = nlmsg_next(nlh, &len)) {
		if (nlh->nlmsg_flags & NLM_F_DUMP_INTR)
			return -EAGAIN;
		if (nlh->nlmsg_type == NLMSG_DONE ||
		    nlh->nlmsg_type == NLMSG_ERROR)
			return *(int *)nlmsg_data(nlh);
		take(nlh, arg);
		if (!(nlh->nlmsg_flags & NLM_F_MULTI))
			return 0;
	}
	return 1;
}

static int ask(int protocol, struct nl_msg *request, hb_rtnl_take *take,
	       void *arg)
{
	int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol);
	struct nlmsghdr *nlh = nlmsg_hdr(request);
	void *reply = malloc(REPLY_MAX);
	int err = 1;
	ssize_t len;

	nlh->nlmsg_flags |= NLM_F_REQUEST;
	if (fd < 0 || !reply || send(fd, nlh, nlh->nlmsg_len, 0) < 0)
		err = -EIO;
	while (err > 0) {
		len = recv(fd, reply, REPLY_MAX, MSG_TRUNC);
		if (len > REPLY_MAX)
			err = -EMSGSIZE;
		else if (len > 0)
			err = reply_take(reply, len, take, arg);
		else if (!len || errno != EINTR)
			err = -EIO;
	}
	free(reply);
	if (fd >= 0)
		close(fd);
	return err;
}

int hb_rtnl_ask(struct nl_msg *request, hb_rtnl_take *take, void *arg)
{
	return ask(NETLINK_ROUTE, request, take, arg);
}

int hb_netfilter_ask(struct nl_msg *request, hb_rtnl_take *take, void *arg)
{
	return ask(NETLINK_NETFILTER, request, take, arg);
}
