// SPDX-License-Identifier: GPL-2.0
/* Pass the calls of the detector on to groups, floating addresses and services.
 */
#include "floating/floating.h"
#include "group/group.h"
#include "path/pace.h"
#include "peer/peer.h"
#include "service/news.h"
#include "service/services.h"
#include "upcall.h"

void hb_upcall_heard_beat(struct hb_path *path, struct hb_effects *fx,
			  const struct hb_pdu *pdu, u64 now)
{
	if (!list_empty(&path->hn->groups)) {
		hb_groups_hear(path->hn, pdu);
		if (hb_floating_hear(path->hn, pdu))
			hb_pace_answer_ballot(path, now);
	}
	if (pdu->flags & HB_WIRE_F_NEWS_LOST)
		hb_news_retell(path->peer);
	if (pdu->news)
		hb_news_hear(path, fx, pdu, now);
	if (path->told.seq)
		hb_news_continue(path, now);
}

void hb_upcall_heard_question(struct hb_path *path, const struct hb_pdu *pdu)
{
	hb_floating_hear_question(path->hn, pdu);
}

void hb_upcall_heard_goodbye(struct hb_path *path, const struct hb_pdu *pdu)
{
	hb_floating_hear(path->hn, pdu);
}

void hb_upcall_session_began(struct hb_path *path)
{
	path->told = (struct hb_told) {};
	path->news_lost = false;
}

void hb_upcall_peer_changed(struct hb_peer *peer, bool silent)
{
	lockdep_assert_held(&peer->lock);
	if (list_empty(&peer->hn->groups))
		return;
	hb_groups_contact(peer, silent);
	hb_floating_path_changed(peer->hn, peer->id);
}

void hb_upcall_life_ended(struct hb_peer *peer, struct hb_effects *fx, u64 now)
{
	if (!hb_peer_is_bfd(peer))
		hb_news_end(peer, fx, now);
}

void hb_upcall_beat_noted(struct hb_path *path, struct hb_effects *fx, u64 now)
{
	if (READ_ONCE(path->hn->services))
		hb_news_attach(path, fx, now);
}

void hb_upcall_packet_written(struct hb_effects *fx, u8 *buf, bool views)
{
	struct hb_pdu *pdu = &fx->pdu;

	if (fx->letter)
		hb_wire_extend(pdu, buf, HB_WIRE_TLV_INCARNATIONS,
			       fx->letter->value, fx->letter->len);
	if (views && pdu->type == HB_WIRE_BEAT)
		hb_groups_tell(fx->path->hn, pdu, buf);
	if (views)
		hb_floating_tell(fx->path->hn, pdu, buf);
}

void hb_upcall_path_changed(struct hb_peer *peer)
{
	hb_floating_path_changed(peer->hn, peer->id);
}

void hb_upcall_peer_freed(struct hb_peer *peer)
{
	hb_news_forget(peer);
}

void hb_upcall_services_changed(struct hb_net *hn)
{
	hb_floating_step_all(hn);
}

bool hb_upcall_is_member(const struct hb_path *path)
{
	return path->peer->awaits_group ||
	       hb_groups_have(path->hn, path->peer_id);
}

bool hb_upcall_is_awaited(const struct hb_path *path)
{
	return hb_groups_await(path->hn, path->peer_id);
}

u64 hb_upcall_lease_ns(const struct hb_path *path)
{
	return hb_groups_lease_ns(path->hn, path->peer_id);
}

bool hb_upcall_is_floating(struct hb_net *hn, const struct in6_addr *addr)
{
	return hb_floating_has(hn, addr);
}

bool hb_upcall_is_gated(int err)
{
	return err == HB_GATE_ERROR;
}

u8 hb_upcall_service_state(struct hb_net *hn, const char *name)
{
	return hb_services_state(hn, name);
}
