// SPDX-License-Identifier: GPL-2.0
/* The kernel can only list all routes, of which a router has a million. So the
 * list is read only after a change, and in pieces between the other work.
 */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>
#include <arpa/inet.h>
#include <sys/socket.h>
#include <linux/filter.h>
#include <linux/rtnetlink.h>
#include <netlink/msg.h>

#include "base/array.h"
#include "daemons/act/actions/nexthop-routes.h"

#define PIECE	32768

static int socket_open(void)
{
	return socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC,
		      NETLINK_ROUTE);
}

/* The filter passes only routes of the group. Returns 0 after a failure. */
static int monitor_open(__u32 group)
{
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_IMM, NLMSG_SPACE(sizeof(struct rtmsg))),
		BPF_STMT(BPF_LDX | BPF_IMM, RTA_NH_ID),
		BPF_STMT(BPF_LD | BPF_ABS, SKF_AD_OFF + SKF_AD_NLATTR),
		BPF_JUMP(BPF_JMP | BPF_JEQ, 0, 4, 0),
		BPF_STMT(BPF_MISC | BPF_TAX, 0),
		BPF_STMT(BPF_LD | BPF_IND, sizeof(struct nlattr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ, htonl(group), 0, 1),
		BPF_STMT(BPF_RET, NLMSG_HDRLEN),
		BPF_STMT(BPF_RET, 0),
	};
	struct sock_fprog filter = { ARRAY_SIZE(code), code };
	struct sockaddr_nl to = {
		AF_NETLINK, .nl_groups = RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE,
	};
	int fd = socket_open();

	if (fd < 0)
		return 0;
	if (!setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter,
			sizeof(filter)) &&
	    !bind(fd, (struct sockaddr *)&to, sizeof(to)))
		return fd;
	close(fd);
	return 0;
}

static void reading_end(struct survey *survey)
{
	survey->reading = sd_event_source_disable_unref(survey->reading);
	while (survey->found.n)
		recipes_drop(&survey->found, 0);
}

void survey_cancel(struct survey *survey)
{
	reading_end(survey);
	survey->fresh = false;
}

static int on_piece(sd_event_source *source, int fd, uint32_t what, void *data)
{
	static struct nlmsghdr piece[PIECE / sizeof(struct nlmsghdr)];
	int len = (int)recv(fd, piece, sizeof(piece), 0);
	struct survey *survey = data;
	struct recipe *recipe;

	(void)source;
	(void)what;
	if (len < 0 && errno != EAGAIN)
		survey_cancel(survey);
	for (struct nlmsghdr *nlh = piece; len > 0 && nlmsg_ok(nlh, len);
	     nlh = nlmsg_next(nlh, &len)) {
		if (nlh->nlmsg_flags & NLM_F_DUMP_INTR) {
			survey_cancel(survey);
			break;
		}
		if (nlh->nlmsg_type < NLMSG_MIN_TYPE) {
			if (*(int *)nlmsg_data(nlh))
				survey->fresh = false;
			else
				survey->done(survey);
			reading_end(survey);
			break;
		}
		recipe = recipe_of_route(survey->group, nlh);
		if (recipe)
			recipes_put(&survey->found, recipe);
	}
	return 0;
}

static bool reading_begin(struct survey *survey)
{
	struct {
		struct nlmsghdr nlh;
		struct rtmsg head;
	} request = {
		{ sizeof(request), RTM_GETROUTE, NLM_F_REQUEST | NLM_F_DUMP },
	};
	int fd = socket_open();

	if (fd < 0)
		return false;
	if (send(fd, &request, sizeof(request), 0) < 0) {
		close(fd);
		return false;
	}
	daemon_must(sd_event_add_io(survey->daemon->loop, &survey->reading, fd,
				    EPOLLIN, on_piece, survey));
	daemon_must(sd_event_source_set_io_fd_own(survey->reading, true));
	daemon_must(sd_event_source_set_priority(survey->reading,
						 SD_EVENT_PRIORITY_IDLE));
	return true;
}

void survey_tend(struct survey *survey)
{
	if (!survey->monitor) {
		survey->monitor = monitor_open(survey->group);
		survey->fresh = false;
	}
	while (survey->monitor &&
	       (recv(survey->monitor, NULL, 0, 0) >= 0 || errno == ENOBUFS))
		survey->fresh = false;
	if (!survey->fresh && !survey->reading)
		survey->fresh = reading_begin(survey);
}
