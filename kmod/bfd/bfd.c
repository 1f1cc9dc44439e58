// SPDX-License-Identifier: GPL-2.0
/* BFD as a protocol of paths: what the operator and the machine do to a
 * session. hear.c says what the peer does to it.
 */
#include <linux/random.h>

#include "bfd/bfd.h"
#include "bfd/hear.h"
#include "bfd/say.h"
#include "bfd/stall.h"
#include "bfd/table.h"
#include "path/beat.h"
#include "peer/detour.h"
#include "peer/sock.h"
#include "peer/vrf.h"

static int hb_bfd_init(struct hb_path *path)
{
	path->route.on_link = path->protocol == &hb_bfd;
	/* With another source, a packet belongs to another multihop session. */
	path->route.only_local = !path->route.on_link;
	path->bfd.seqs.tx = get_random_u32();
	return hb_bfd_table_add(path);
}

/* Returns whether packets say something else from now on. */
static bool hb_bfd_follow_cfg(struct hb_path *path)
{
	const struct hb_peer_cfg *cfg = &path->peer->cfg;
	struct hb_bfd_session *s = &path->bfd.session;
	const struct hb_bfd_terms terms = {
		.times.tx_us = cfg->policy.interval_us,
		.times.rx_us = cfg->policy.rx_interval_us,
		.multiplier = cfg->policy.multiplier,
		.passive = cfg->bfd.passive,
		.independent = cfg->bfd.independent,
	};
	bool changed = hb_bfd_session_set(s, &terms);

	path->bfd.begun = true;
	/* Until it is heard, the peer counts as slow, as in any handshake. */
	path->remote.interval_us = s->remote.multiplier ?
				   hb_bfd_session_rx_us(s) : HB_BFD_SLOW_US;
	return changed;
}

static void hb_bfd_begin(struct hb_path *path, u64 now)
{
	hb_bfd_follow_cfg(path);
	hb_bfd_session_force(&path->bfd.session, HB_BFD_STATE_DOWN,
			     HB_BFD_DIAGNOSTIC_NONE, false);
	path->bfd.suspected = 0;
	path->bfd.any_source = false;
	/* A service can return before its goodbye was said. */
	path->watched = false;
	hb_bfd_plan(path, now);
	hb_bfd_soon(path, now);
}

static void hb_bfd_retime(struct hb_path *path, struct hb_effects *fx,
			  bool shorter, u64 now)
{
	if (hb_bfd_follow_cfg(path))
		hb_bfd_soon(path, now);
}

static void hb_bfd_wake(struct hb_path *path, u64 now)
{
	if (!hb_bfd_session_is_up(&path->bfd.session))
		hb_bfd_soon(path, now);
}

/* AdminDown lets a router keep its routes (RFC 5882, section 3.2). So it is
 * only for an end of BFD, and Down is for an end of this node or its service.
 */
static enum hb_bfd_diagnostic hb_bfd_why(enum hb_reason reason)
{
	switch (reason) {
	case HB_REASON_REBOOT:
	case HB_REASON_SHUTDOWN:
	case HB_REASON_SUSPEND:
	case HB_REASON_NAMESPACE:
		return HB_BFD_DIAGNOSTIC_FORWARDING_RESET;
	case HB_REASON_DEVICE:
	case HB_REASON_WITHDRAWN:
		return HB_BFD_DIAGNOSTIC_PATH_DOWN;
	default:
		return HB_BFD_DIAGNOSTIC_ADMIN_DOWN;
	}
}

static void hb_bfd_goodbye(struct hb_path *path, struct hb_effects *fx,
			   u8 reason, u64 now)
{
	struct hb_bfd_session *s = &path->bfd.session;
	enum hb_bfd_diagnostic diag = hb_bfd_why(reason);
	enum hb_bfd_state state = HB_BFD_STATE_DOWN;

	/* A deletion does not take back the Down of a reboot or a service. */
	if (s->held && reason != path->peer->reason)
		return;
	/* Nor does an end of BFD give a dead service its routes back. */
	if (diag == HB_BFD_DIAGNOSTIC_ADMIN_DOWN &&
	    s->state != HB_BFD_STATE_ADMIN_DOWN &&
	    hb_peer_is_withdrawn(path->peer))
		diag = HB_BFD_DIAGNOSTIC_PATH_DOWN;
	if (diag == HB_BFD_DIAGNOSTIC_ADMIN_DOWN)
		state = HB_BFD_STATE_ADMIN_DOWN;
	path->cut_off |= reason == HB_REASON_DEVICE && hb_bfd_session_is_up(s);
	hb_bfd_follow_cfg(path);
	if (!hb_bfd_session_force(s, state, diag, reason != HB_REASON_DEVICE))
		return;
	hb_bfd_say(path, fx, false, now);
	hb_bfd_plan(path, now);
	if (!fx->path)
		return;
	/* Without AdminDown, the peer would time out and see a failure. Down is
	 * not repeated, because a copy takes the peer on to Init. BIRD then
	 * misses that it was down, and keeps its BGP session.
	 */
	if (state == HB_BFD_STATE_ADMIN_DOWN &&
	    s->remote.state == HB_BFD_STATE_UP)
		fx->again = HB_GOODBYES - 1;
	path->stats.tx++;
	hb_stats_add(path->hn->counters, HB_A_STATS_TX_GOODBYES);
}

static bool hb_bfd_detour(struct hb_path *path, struct hb_effects *fx, u64 now)
{
	if (path->route.on_link || !hb_bfd_session_is_up(&path->bfd.session))
		return false;
	path->bfd.detour_ns = HB_DETOUR_SOON;
	return true;
}

static void hb_bfd_rerouted(struct hb_path *path, u64 now)
{
	if (path->bfd.detour_ns == HB_DETOUR_SOON)
		path->bfd.detour_ns = now;
}

/* BFD acknowledges nothing, so it is enough that the peer was heard. */
static bool hb_bfd_is_unproven(const struct hb_path *path)
{
	return path->rx_ns < path->bfd.detour_ns &&
	       hb_bfd_session_is_up(&path->bfd.session);
}

static void hb_bfd_end(struct hb_path *path, u64 now)
{
	struct hb_bfd_session *s = &path->bfd.session;

	if (!hb_bfd_session_is_up(s))
		return;
	path->bfd.suspected = s->remote.mine;
	hb_bfd_session_expire(s);
	hb_bfd_soon(path, now);
}

#define HB_BFD_OPS(_listener, _port) {		\
	.id = HB_PROTOCOL_BFD,			\
	.listener = _listener,			\
	.port = _port,				\
	.speaks_when_off = true,		\
	.receive = hb_bfd_receive,		\
	.init = hb_bfd_init,			\
	.release = hb_bfd_table_del,		\
	.begin = hb_bfd_begin,			\
	.due = hb_bfd_due,			\
	.retime = hb_bfd_retime,		\
	.wake = hb_bfd_wake,			\
	.goodbye = hb_bfd_goodbye,		\
	.detour = hb_bfd_detour,		\
	.rerouted = hb_bfd_rerouted,		\
	.is_unproven = hb_bfd_is_unproven,	\
	.spare = hb_bfd_spare,			\
	.end = hb_bfd_end,			\
	.write = hb_bfd_write,			\
}

const struct hb_protocol_ops hb_bfd = HB_BFD_OPS(HB_LISTENER_BFD, HB_BFD_PORT);
const struct hb_protocol_ops hb_bfd_multihop =
	HB_BFD_OPS(HB_LISTENER_BFD_MULTIHOP, HB_BFD_MULTIHOP_PORT);

int hb_bfd_open_port(struct hb_net *hn, const struct hb_protocol_ops *protocol)
{
	struct hb_listener *listener = &hn->listener[protocol->listener];
	struct hb_socks socks;
	int err, family;

	if (!hb_bfd_table_uses(hn, protocol->listener) ||
	    rcu_access_pointer(listener->sock4))
		return 0;
	err = hb_sock_open(hn, protocol, protocol->port, &socks, &family);
	if (!err)
		hb_sock_use(listener, &socks);
	return err;
}

void hb_bfd_close_ports(struct hb_net *hn)
{
	enum hb_listener_id id;

	for (id = HB_LISTENER_BFD; id < HB_LISTENERS; id++) {
		if (hb_bfd_table_uses(hn, id) ||
		    !rcu_access_pointer(hn->listener[id].sock4))
			continue;
		hb_vrf_close(hn, id);
		hb_sock_use(&hn->listener[id], &(struct hb_socks) {});
	}
}
