// SPDX-License-Identifier: GPL-2.0
/* The kernel can only list all routes, of which a router has a million. So the
 * list is read only after a change, and in pieces between the other work.
 */
#include <errno.h>
#include <arpa/inet.h>
#include <sys/socket.h>
#include <linux/filter.h>
#include <linux/rtnetlink.h>
#include <netlink/msg.h>

#include "base/array.h"
#include "integrations/act/actions/nexthop-routes.h"
#include "state/net.h"

/* The filter passes only routes of the group. Returns NULL after a failure. */
static struct nl_sock *monitor_open(__u32 group)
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
	struct nl_sock *sk;

	sk = hb_rtnl_open(RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE);
	if (sk && !setsockopt(nl_socket_get_fd(sk), SOL_SOCKET,
			      SO_ATTACH_FILTER, &filter, sizeof(filter)))
		return sk;
	nl_socket_free(sk);
	return NULL;
}

static void reading_end(struct survey *survey)
{
	survey->reading = sd_event_source_disable_unref(survey->reading);
	nl_socket_free(survey->reader);
	survey->reader = NULL;
	while (survey->found.n)
		recipes_drop(&survey->found, 0);
}

void survey_cancel(struct survey *survey)
{
	reading_end(survey);
	survey->fresh = false;
}

static void route_take(struct nlmsghdr *nlh, void *data)
{
	struct survey *survey = data;
	struct recipe *recipe = recipe_of_route(survey->group, nlh);

	if (recipe)
		recipes_put(&survey->found, recipe);
}

static int on_piece(sd_event_source *, int, uint32_t, void *data)
{
	struct survey *survey = data;
	int ret = hb_rtnl_receive(survey->reader, route_take, survey);

	if (!ret) {
		survey->done(survey);
		reading_end(survey);
	} else if (ret < 0 && ret != -ENODATA) {
		survey_cancel(survey);
	}
	return 0;
}

static bool reading_begin(struct survey *survey)
{
	struct rtmsg head = { };

	survey->reader = hb_rtnl_open(0);
	if (!survey->reader ||
	    nl_send_simple(survey->reader, RTM_GETROUTE, NLM_F_DUMP, &head,
			   sizeof(head)) < 0) {
		reading_end(survey);
		return false;
	}
	daemon_must(sd_event_add_io(survey->daemon->loop, &survey->reading,
				    nl_socket_get_fd(survey->reader), EPOLLIN,
				    on_piece, survey));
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
	if (survey->monitor && hb_rtnl_drain(survey->monitor))
		survey->fresh = false;
	if (!survey->fresh && !survey->reading)
		survey->fresh = reading_begin(survey);
}
