// SPDX-License-Identifier: LGPL-2.1-or-later
/* Each event once, and in order. Events have consecutive numbers, and the
 * kernel keeps the last of them in a ring. So the library notices if the socket
 * dropped an event, and reads the event again or, if the kernel no longer has
 * it, tells the caller to read the peers.
 */
#include <errno.h>
#include <linux/genetlink.h>
#include <netlink/netlink.h>
#include <netlink/genl/ctrl.h>
#include <netlink/genl/genl.h>

#include "private.h"

static bool is_unload(struct nlmsghdr *nlh, int family)
{
	struct nlattr *tb[CTRL_ATTR_MAX + 1];
	struct genlmsghdr *genl = nlmsg_data(nlh);

	return nlh->nlmsg_type == GENL_ID_CTRL && genlmsg_valid_hdr(nlh, 0) &&
	       genl->cmd == CTRL_CMD_DELFAMILY &&
	       !genlmsg_parse(nlh, 0, tb, CTRL_ATTR_MAX, NULL) &&
	       hb_nla_uint(tb[CTRL_ATTR_FAMILY_ID]) == (__u64)family;
}

static int on_message(struct nl_msg *msg, void *arg)
{
	struct nlmsghdr *nlh = nlmsg_hdr(msg);
	struct hb_conn *conn = arg;

	if (is_unload(nlh, conn->family))
		conn->unloaded = true;
	/* Without memory, there is a gap in the numbers of events. */
	else if (nlh->nlmsg_type == conn->family && genlmsg_valid_hdr(nlh, 0))
		hb_list_push(&conn->pages, hb_operations[HB_CMD_EVENT_NTF].set,
			     nlh);
	return NL_OK;
}

/* The controller announces that the module was unloaded. */
static int join(struct hb_conn *conn)
{
	int ctrl = genl_ctrl_resolve_grp(conn->sk, "nlctrl", "notify");
	int events = genl_ctrl_resolve_grp(conn->sk, HB_FAMILY_NAME,
					   HB_MCGRP_EVENTS);

	if (ctrl < 0 || events < 0)
		return ctrl < 0 ? ctrl : events;
	nl_socket_disable_seq_check(conn->events);
	/* Its buffer fits each message, so libnl need not ask for the size. */
	nl_socket_disable_msg_peek(conn->events);
	nl_socket_modify_cb(conn->events, NL_CB_VALID, NL_CB_CUSTOM, on_message,
			    conn);
	return nl_socket_add_memberships(conn->events, ctrl, events, 0) ?:
	       nl_socket_set_nonblocking(conn->events);
}

static void pages_free(struct hb_conn *conn)
{
	hb_list_free(&conn->pages);
	conn->page = 0;
	conn->event = NULL;
	conn->ring_end = 0;
}

static int ring_read(struct hb_conn *conn, __u64 since)
{
	int err;

	pages_free(conn);
	hb_request(conn, HB_CMD_EVENT_GET);
	hb_put_uint(conn, HB_A_EVENTS_SINCE, since);
	err = hb_send(conn, &conn->pages);
	if (err < 0)
		return err;
	/* Later messages can tell of events that are not in this dump. */
	if (conn->pages.n)
		conn->ring_end = hb_uint(conn->pages.v[0], HB_A_EVENTS_NEXT);
	return 0;
}

/* The numbers of a module begin at random, so one of an earlier module is as
 * likely too high as too low. Both mean that events are lost.
 */
int hb_replay(struct hb_conn *conn, __u64 since, __u64 *end)
{
	int err = ring_read(conn, since);
	__u64 oldest = 1;

	if (!err && since != HB_NOW && since > conn->ring_end)
		err = ring_read(conn, 1);
	if (err)
		return err;
	if (conn->pages.n)
		oldest = hb_uint(conn->pages.v[0], HB_A_EVENTS_OLDEST);
	conn->stale = since > conn->ring_end;
	conn->next = since ?: 1;
	if (since == HB_NOW)
		conn->next = conn->ring_end;
	else if (conn->stale)
		conn->next = 1;
	/* Until the ring is full, it has the first event of this module. */
	else if (since <= 1 && conn->ring_end - oldest < HB_EVENTS_KEPT)
		conn->next = oldest;
	if (end)
		*end = conn->ring_end;
	return 0;
}

/* The subscription comes first, so that no event is between it and the ring. */
int hb_subscribe(struct hb_conn *conn, uint64_t since)
{
	int err = hb_connect(conn);

	if (err)
		return err;
	err = join(conn);
	if (err == -NLE_OBJ_NOTFOUND)
		return hb_fault(conn, ENOPKG, "module hb was unloaded");
	if (err)
		return hb_fault(conn, EIO, nl_geterror(err));
	return hb_replay(conn, since, NULL);
}

int hb_fd(const struct hb_conn *conn)
{
	return nl_socket_get_fd(conn->events);
}

uint64_t hb_next_seq(const struct hb_conn *conn)
{
	return conn->next;
}

void hb_on_gap(struct hb_conn *conn,
	       void (*gap)(void *arg, __u64 from, __u64 to, bool lost),
	       void *arg)
{
	conn->gap = gap;
	conn->gap_arg = arg;
}

static void gap_tell(struct hb_conn *conn, __u64 end, bool lost)
{
	if (conn->gap && end > conn->next)
		conn->gap(conn->gap_arg, conn->next, end - 1, lost);
}

/* Read again what the socket dropped. Returns 1 or a negative errno. */
static int recover(struct hb_conn *conn)
{
	int err = ring_read(conn, conn->next);

	if (err)
		return err;
	gap_tell(conn, conn->ring_end, false);
	return 1;
}

/* The pages lack the events before @end. Returns 1 or a negative errno. */
static int gap_take(struct hb_conn *conn, __u64 end)
{
	if (!conn->ring_end)
		return recover(conn);
	gap_tell(conn, end, true);
	conn->next = end;
	conn->stale = true;
	return 1;
}

/* The next event in the pages that is not older than @next, or NULL */
static struct hb_rec *event_find(struct hb_conn *conn)
{
	struct hb_rec *event;

	while (conn->page < conn->pages.n) {
		event = hb_nested(conn->pages.v[conn->page], HB_A_EVENTS_EVENT,
				  conn->event);
		if (event && hb_uint(event, HB_A_EVENT_SEQ) >= conn->next)
			return event;
		conn->event = event;
		conn->page += !event;
	}
	return NULL;
}

/* Get new pages. Returns 1, or 0 if there are none, or a negative errno. */
static int receive(struct hb_conn *conn)
{
	int err;

	pages_free(conn);
	err = nl_recvmsgs_default(conn->events);
	if (conn->unloaded)
		return hb_fault(conn, ENOPKG, "module hb was unloaded");
	/* libnl translates ENOBUFS to this error. */
	if (err == -NLE_NOMEM)
		conn->overrun = true;
	else if (err < 0 && err != -NLE_AGAIN)
		return hb_fault(conn, EIO, nl_geterror(err));
	if (err != -NLE_AGAIN)
		return 1;
	/* The socket drops events until it is empty. */
	if (!conn->overrun)
		return 0;
	conn->overrun = false;
	return recover(conn);
}

int hb_next_event(struct hb_conn *conn, const struct hb_event **event)
{
	struct hb_rec *rec;
	__u64 seq;
	int ret = 1;

	while (ret > 0) {
		rec = event_find(conn);
		seq = rec ? hb_uint(rec, HB_A_EVENT_SEQ) : conn->ring_end;
		if (seq > conn->next) {
			ret = gap_take(conn, seq);
			continue;
		}
		if (rec) {
			conn->event = rec;
			conn->next++;
			*event = (const struct hb_event *)rec;
			return HB_EVENT;
		}
		if (conn->stale) {
			conn->stale = false;
			return HB_READ_PEERS;
		}
		ret = receive(conn);
	}
	return ret;
}

void hb_events_drop(struct hb_conn *conn)
{
	pages_free(conn);
	while (recv(hb_fd(conn), NULL, 0, MSG_DONTWAIT) >= 0 ||
	       errno == ENOBUFS)
		;
}

/* The sockets stay, so the namespace and hb_fd() stay too. */
int hb_reconnect(struct hb_conn *conn)
{
	bool subscribed = conn->next;
	int err;

	/* The next module can get the number of the one that was unloaded. */
	hb_events_drop(conn);
	conn->family = 0;
	conn->overrun = false;
	conn->stale = false;
	err = subscribed ? hb_subscribe(conn, HB_NOW) : hb_connect(conn);
	conn->unloaded = subscribed && err;
	return err;
}
