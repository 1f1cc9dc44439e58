// SPDX-License-Identifier: GPL-2.0
/* bfdd forgets the device or the VRF of a session for good when it is deleted,
 * or when the device changes its VRF. It then passes the session's state to the
 * clients of that address on all devices, or to none. But it looks both up
 * again when the session moves to another connection.
 */
#include <errno.h>
#include <string.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>

#include "integrations/frr/frr.h"

/* bfdd hears of a device through zebra, and so later than hb-frr. */
#define ZEBRA_NS	(200 * NS_PER_MS)
#define RETRY_NS	NS_PER_SEC

void request_detach(struct frr *frr, struct request *request)
{
	request->detached = true;
	request->vrf_stays = false;
	frr->attach_ns = hb_deadline(ZEBRA_NS);
	daemon_wake(frr->daemon);
}

/* NULL stands for all devices. */
static void device_detach(struct frr *frr, const char *name)
{
	for_each_session(session, frr) {
		if (name && strcmp(name, session->params.key.dev) != 0)
			continue;
		session->due_ns = 0;
		daemon_wake(frr->daemon);
	}
	for_each_request(request, frr) {
		const char *dev = key_device(&request->params.key);

		if (*dev && (!name || !strcmp(name, dev)))
			request_detach(frr, request);
	}
}

/* A deleted VRF may be back before request_attach() looks for it. */
static void vrf_note_deletion(struct frr *frr, const char *name)
{
	for_each_request(request, frr)
		if (!strcmp(name, request->params.key.vrf))
			request->vrf_was_deleted = true;
}

/* A device that is new or changes its VRF is down for a moment. */
static void event_take(struct nlmsghdr *nlh, void *frr)
{
	const struct ifinfomsg *info = nlmsg_data(nlh);
	struct nlattr *name = nlmsg_find_attr(nlh, sizeof(*info), IFLA_IFNAME);

	if (name &&
	    (nlh->nlmsg_type == RTM_DELLINK || !(info->ifi_flags & IFF_UP)))
		device_detach(frr, nla_get_string(name));
	if (name && nlh->nlmsg_type == RTM_DELLINK)
		vrf_note_deletion(frr, nla_get_string(name));
}

static int on_events(sd_event_source *, int, uint32_t, void *data)
{
	struct frr *frr = data;

	frr->net_ns = 0;
	if (hb_rtnl_receive(frr->devices, event_take, frr) == -ENOBUFS)
		device_detach(frr, NULL);
	return 0;
}

int devices_watch(struct frr *frr)
{
	frr->devices = hb_rtnl_open(RTMGRP_LINK);
	if (!frr->devices)
		return hb_fail(HB_EXIT_KERNEL, "cannot watch the devices: %s",
			       strerror(errno));
	daemon_must(sd_event_add_io(frr->daemon->loop, NULL,
				    nl_socket_get_fd(frr->devices), EPOLLIN,
				    on_events, frr));
	return 0;
}

bool device_is_detached(const struct bfd_key *key,
			const struct dplane_message *message)
{
	if (!*key->dev)
		return false;
	return !*message->params.key.dev ||
	       (message->ifindex &&
		message->ifindex != if_nametoindex(key->dev));
}

static void request_attach(struct request *request)
{
	const struct bfd_key *key = &request->params.key;
	bool vrf_is_gone = *key->vrf && !if_nametoindex(key->vrf);

	request->vrf_was_deleted |= vrf_is_gone;
	if (if_nametoindex(key_device(key)))
		conn_set_stale(request->conn);
	else if (*key->vrf)
		request->vrf_stays = !vrf_is_gone;
}

void devices_attach(struct frr *frr)
{
	bool due = frr->attach_ns <= frr->daemon->now_ns;

	for_each_request(request, frr) {
		if (!request->detached || !request->session || !request->conn)
			continue;
		if (due) {
			frr->attach_ns = frr->daemon->now_ns + RETRY_NS;
			request_attach(request);
		}
		daemon_wake_at(frr->daemon, frr->attach_ns);
	}
}
