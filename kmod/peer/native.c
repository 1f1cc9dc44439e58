// SPDX-License-Identifier: GPL-2.0
/* hb's own protocol. path/beat.c composes its packets, and peer/rx.c receives
 * them.
 */
#include <linux/skbuff.h>

#include "group/group.h"
#include "path/beat.h"
#include "path/detect.h"
#include "path/tx.h"
#include "peer/native.h"
#include "peer/rx.h"

struct sk_buff *hb_native_write(struct hb_effects *fx)
{
	const struct hb_peer *peer = fx->path->peer;
	const struct hb_keys *keys = rcu_dereference(peer->keys);
	struct hb_pdu *pdu = &fx->pdu;
	struct sk_buff *skb;
	bool views;

	views = READ_ONCE(peer->hn->views_len) && pdu->type == HB_WIRE_BEAT;
	skb = hb_tx_alloc(fx->letter || views ? HB_WIRE_MAX_LEN :
						HB_WIRE_SENT_LEN);
	if (!skb)
		return NULL;
	/* The second copy of a goodbye may come after the last key has gone. */
	pdu->flags &= ~HB_WIRE_F_TAG;
	if (keys)
		pdu->flags |= HB_WIRE_F_TAG;
	hb_wire_encode(pdu, skb->data);
	if (fx->letter)
		hb_wire_extend(pdu, skb->data, HB_WIRE_TLV_SERVICES,
			       fx->letter->value, fx->letter->len);
	if (views)
		hb_groups_tell(peer->hn, pdu, skb->data);
	if (keys)
		hb_auth_sign(&keys->auth, skb->data, pdu->length);
	__skb_put(skb, pdu->length);
	return skb;
}

/* Each node decides how patient it is. RFC 5880 lets the peer decide. */
static u64 hb_native_detect_ns(const struct hb_path *path)
{
	return (u64)hb_detect_interval_us(path) * path->policy->multiplier *
	       NSEC_PER_USEC;
}

const struct hb_protocol hb_native = {
	.id = HB_PROTOCOL_NATIVE,
	.eager_ns = 10 * NSEC_PER_SEC,
	.receive = hb_rx,
	.beat = hb_beat_due,
	.goodbye = hb_beat_goodbye,
	.write = hb_native_write,
	.detect_ns = hb_native_detect_ns,
	.is_agreed = hb_beat_is_agreed,
};
