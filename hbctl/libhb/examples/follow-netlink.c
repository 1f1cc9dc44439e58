// SPDX-License-Identifier: LGPL-2.1-or-later
/* Follow the states of the peers with libnl-3 alone, without libhb. In the top
 * folder of a checkout, build it with:
 *
 *   gcc -Iinclude/uapi -o follow hbctl/libhb/examples/follow-netlink.c \
 *       $(pkg-config --cflags --libs libnl-genl-3.0)
 *
 * If libhb-dev is installed, it has the header linux/hb.h, so omit the -I.
 *
 * It prints "PEER is STATE", with ", removed" after a deletion. The lines
 * between "begin" and "end" replace all that was known, so a peer that they
 * lack was removed too. Only "up" means alive.
 */
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>
#include <linux/hb.h>
#include <netlink/genl/ctrl.h>
#include <netlink/genl/genl.h>

static int family;	/* it changes with each load of the module */
static uint64_t next;	/* number of the next event, or 0 if it is unknown */
static int gap;		/* that event may have been dropped */
static int unloaded;	/* the module is gone */

/* Put your own code here. It has to accept a state that it knows already. Send
 * work only to a peer that is "up", and give its jobs away when it is "down" or
 * removed.
 */
static void on_state(struct nlattr *peer, struct nlattr *state, int removed)
{
	static const char * const names[] = {
		[HB_STATE_INIT] = "init", [HB_STATE_UP] = "up",
		[HB_STATE_DOWN] = "down", [HB_STATE_LEFT] = "left",
		[HB_STATE_ADMIN_DOWN] = "admin-down",
	};

	printf("%s is %s%s\n", nla_get_string(peer), names[nla_get_u32(state)],
	       removed ? ", removed" : "");
}

static uint64_t get_uint(struct nlattr *attr)
{
	return nla_len(attr) == 4 ? nla_get_u32(attr) : nla_get_u64(attr);
}

static void on_event(struct nlattr *nest)
{
	struct nlattr *tb[HB_A_EVENT_MAX + 1];
	uint64_t seq;

	nla_parse_nested(tb, HB_A_EVENT_MAX, nest, NULL);
	seq = get_uint(tb[HB_A_EVENT_SEQ]);
	/* A lower number is older than the list of peers. */
	gap |= seq > next;
	if (seq != next)
		return;
	next++;
	if (nla_get_u32(tb[HB_A_EVENT_TYPE]) == HB_EVENT_TYPE_STATE)
		on_state(tb[HB_A_EVENT_PEER], tb[HB_A_EVENT_TO],
			 nla_get_u32(tb[HB_A_EVENT_REASON]) ==
			 HB_REASON_REMOVED);
}

static struct nlattr *find(struct nlmsghdr *nlh, int type)
{
	return nlmsg_find_attr(nlh, GENL_HDRLEN, type);
}

static int on_message(struct nl_msg *msg, void *unused)
{
	struct nlmsghdr *nlh = nlmsg_hdr(msg);
	int cmd = genlmsg_hdr(nlh)->cmd, left;
	struct nlattr *attr;

	(void)unused;
	if (nlh->nlmsg_type == GENL_ID_CTRL) {
		attr = find(nlh, CTRL_ATTR_FAMILY_ID);
		unloaded |= cmd == CTRL_CMD_DELFAMILY &&
			    nla_get_u16(attr) == family;
	} else if (cmd == HB_CMD_EVENT_GET && !next) {
		next = get_uint(find(nlh, HB_A_EVENTS_NEXT));
	} else if (cmd == HB_CMD_PEER_GET) {
		on_state(find(nlh, HB_A_PEER_NAME), find(nlh, HB_A_PEER_STATE),
			 0);
	} else if (cmd == HB_CMD_EVENT_NTF || cmd == HB_CMD_EVENT_GET) {
		nlmsg_for_each_attr(attr, nlh, GENL_HDRLEN, left)
			if (nla_type(attr) == HB_A_EVENTS_EVENT)
				on_event(attr);
	}
	return NL_OK;
}

/* The first event-get asks for no event, because only the number matters. */
static int dump(struct nl_sock *sk, int cmd)
{
	struct nl_msg *msg = nlmsg_alloc();
	int err;

	if (!msg)
		return -NLE_NOMEM;
	genlmsg_put(msg, NL_AUTO_PORT, NL_AUTO_SEQ, family, 0, NLM_F_DUMP, cmd,
		    HB_FAMILY_VERSION);
	if (cmd == HB_CMD_EVENT_GET)
		nla_put_u64(msg, HB_A_EVENTS_SINCE, next ? next : UINT64_MAX);
	err = nl_send_auto(sk, msg);
	nlmsg_free(msg);
	return err < 0 ? err : nl_recvmsgs_default(sk);
}

static int join(struct nl_sock *requests, struct nl_sock *sk, const char *name,
		const char *group)
{
	int id = genl_ctrl_resolve_grp(requests, name, group);

	nl_socket_disable_seq_check(sk);
	nl_socket_modify_cb(sk, NL_CB_VALID, NL_CB_CUSTOM, on_message, NULL);
	return id < 0 || genl_connect(sk) || nl_socket_set_nonblocking(sk) ||
	       nl_socket_add_membership(sk, id);
}

/* Empty the socket, and then fetch what it has dropped from the kernel's
 * buffer. libnl translates ENOBUFS to NLE_NOMEM.
 */
static int take_events(struct nl_sock *requests, struct nl_sock *events)
{
	int err;

	while ((err = nl_recvmsgs_default(events)) != -NLE_AGAIN) {
		if (err && err != -NLE_NOMEM)
			return err;
		gap |= err == -NLE_NOMEM;
	}
	if (!gap)
		return 0;
	gap = 0;
	return dump(requests, HB_CMD_EVENT_GET) || gap;
}

/* Returns when the states are in doubt. Only the controller tells that the
 * module was unloaded, so events must not fill its socket.
 */
static void follow(struct nl_sock *requests, struct nl_sock *control,
		   struct nl_sock *events)
{
	struct pollfd fds[2] = { { .events = POLLIN }, { .events = POLLIN } };

	next = 0;
	gap = 0;
	unloaded = 0;
	nl_socket_modify_cb(requests, NL_CB_VALID, NL_CB_CUSTOM, on_message,
			    NULL);
	if (genl_connect(requests) ||
	    join(requests, control, "nlctrl", "notify"))
		return;
	family = genl_ctrl_resolve(requests, HB_FAMILY_NAME);
	if (family < 0 ||
	    join(requests, events, HB_FAMILY_NAME, HB_MCGRP_EVENTS) ||
	    dump(requests, HB_CMD_EVENT_GET))
		return;
	puts("begin");
	if (dump(requests, HB_CMD_PEER_GET))
		return;
	puts("end");
	fds[0].fd = nl_socket_get_fd(control);
	fds[1].fd = nl_socket_get_fd(events);
	while (!unloaded && poll(fds, 2, -1) > 0)
		if (fds[0].revents ? nl_recvmsgs_default(control) :
				     take_events(requests, events))
			return;
}

/* A request would load the module, while somebody perhaps replaces it. */
static int module_is_live(void)
{
	FILE *file = fopen("/sys/module/hb/initstate", "r");
	int live = file && fgetc(file) == 'l';

	if (file)
		fclose(file);
	return live;
}

int main(void)
{
	struct nl_sock *requests, *control, *events;

	setvbuf(stdout, NULL, _IOLBF, 0);
	for (;;) {
		if (!module_is_live())
			puts("begin\nend");
		while (!module_is_live())
			usleep(100000);
		/* New sockets have no old messages. */
		requests = nl_socket_alloc();
		control = nl_socket_alloc();
		events = nl_socket_alloc();
		if (requests && control && events)
			follow(requests, control, events);
		nl_socket_free(requests);
		nl_socket_free(control);
		nl_socket_free(events);
		usleep(10000);
	}
}
