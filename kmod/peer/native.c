// SPDX-License-Identifier: GPL-2.0
/* hb's own protocol. path/beat.c composes its packets, and peer/rx.c receives
 * them.
 */
#include <linux/random.h>
#include <linux/skbuff.h>

#include "node/trace.h"
#include "path/beat.h"
#include "path/pace.h"
#include "path/tx.h"
#include "peer/detour.h"
#include "peer/native.h"
#include "peer/rx.h"
#include "peer/source.h"
#include "upcall.h"

/* @leaves: the packet is not kept for a panic, so it may promise something. */
static __always_inline struct sk_buff *hb_native_build(struct hb_effects *fx,
						       bool leaves)
{
	const struct hb_peer *peer = fx->path->peer;
	const struct hb_keys *keys = rcu_dereference(peer->keys);
	struct hb_pdu *pdu = &fx->pdu;
	struct sk_buff *skb;
	bool views;

	views = leaves && READ_ONCE(peer->hn->views_len);
	skb = hb_tx_alloc(fx->letter || views ? HB_WIRE_MAX_LEN :
						HB_WIRE_SENT_LEN);
	if (!skb)
		return NULL;
	/* The second copy of a goodbye may come after the last key has gone. */
	pdu->flags &= ~HB_WIRE_F_TAG;
	if (keys)
		pdu->flags |= HB_WIRE_F_TAG;
	hb_wire_encode(pdu, skb->data);
	if (fx->letter || views)
		hb_upcall_packet_written(fx, skb->data, views);
	if (keys)
		hb_auth_sign(&keys->auth, skb->data, pdu->length);
	__skb_put(skb, pdu->length);
	return skb;
}

struct sk_buff *hb_native_write(struct hb_effects *fx)
{
	return hb_native_build(fx, false);
}

static struct sk_buff *hb_native_send(struct hb_effects *fx)
{
	struct sk_buff *skb;

	if (unlikely(fx->trial))
		hb_source_try(fx);
	skb = hb_native_build(fx, true);
	if (skb)
		trace_hb_tx(fx->path->peer_id, fx->pdu.seq, fx->pdu.session,
			    fx->pdu.echo);
	return skb;
}

static int hb_native_init(struct hb_path *path)
{
	hb_session_init(&path->session, get_random_u64);
	return 0;
}

static void hb_native_due(struct hb_path *path, struct hb_effects *fx, u64 now,
			  u64 late)
{
	hb_pace_due(path, fx, now, late);
	if (unlikely(!hb_session_live(&path->session)))
		hb_source_due(path, fx, now);
}

/* Both nodes keep the longer interval until they hear that the other one
 * accepts a shorter one. So a heartbeat tells this at once. It is an ordinary
 * heartbeat, and promises no shorter interval than this node keeps from now on.
 */
static void hb_native_retime(struct hb_path *path, struct hb_effects *fx,
			     bool shorter, u64 now)
{
	hb_pace_retime(path, now);
	if (shorter)
		hb_pace_announce(path, now);
}

/* After a goodbye, the peer waits only a few seconds for this node. */
static void hb_native_wake(struct hb_path *path, u64 now)
{
	if (hb_session_live(&path->session))
		return;
	hb_pace_wake(path, now);
	hb_pace_soon(path, now);
}

static void hb_native_end(struct hb_path *path, u64 now)
{
	hb_session_end(&path->session);
}

static void hb_native_forget(struct hb_path *path)
{
	hb_session_forget(&path->session);
}

const struct hb_protocol_ops hb_native = {
	.id = HB_PROTOCOL_NATIVE,
	.listener = HB_LISTENER_NATIVE,
	.receive = hb_rx,
	.init = hb_native_init,
	.begin = hb_pace_begin,
	.due = hb_native_due,
	.retime = hb_native_retime,
	.wake = hb_native_wake,
	.goodbye = hb_beat_goodbye,
	.detour = hb_detour_warn,
	.rerouted = hb_detour_watch,
	.is_unproven = hb_detour_is_unproven,
	.end = hb_native_end,
	.forget = hb_native_forget,
	.write = hb_native_send,
};
