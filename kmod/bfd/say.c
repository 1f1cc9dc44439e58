// SPDX-License-Identifier: GPL-2.0
/* What this node says to a BFD peer, and when: RFC 5880, section 6.8.7. */
#include <linux/skbuff.h>

#include "bfd/say.h"
#include "bfd/table.h"
#include "cpu/batch.h"
#include "node/trace.h"
#include "path/tx.h"
#include "path/verdict.h"

/* The delay of the network varies, so the peer may see a longer gap. */
bool hb_bfd_is_mute(const struct hb_path *path, u64 now)
{
	u64 interval = path->tx_interval_ns;

	return now - max(path->bfd.sent_ns, path->bfd.final_ns) >
	       max(path->policy->multiplier * interval - interval / 8,
		   interval);
}

void hb_bfd_say(struct hb_path *path, struct hb_effects *fx, bool final,
		u64 now)
{
	const struct hb_bfd_keyring *keys = path->peer->cfg.bfd.keys;
	struct hb_bfd_path *bfd = &path->bfd;
	struct hb_bfd_pdu pdu __uninitialized;

	if (unlikely(now - bfd->sent_ns > path->tx_interval_ns) &&
	    hb_bfd_is_mute(path, now))
		bfd->mute_ns = now;
	if (final)
		bfd->final_ns = now;
	else
		bfd->sent_ns = now;
	if (path->hushed ||
	    (!hb_bfd_session_may_send(&bfd->session) && !bfd->probe))
		return;
	bfd->probe = false;
	hb_bfd_session_say(&bfd->session, final, &pdu);
	hb_bfd_encode(&pdu, &fx->bfd);
	if (keys)
		hb_bfd_sign(keys, &bfd->seqs, &fx->bfd);
	fx->confirm = path->reached;
	path->reached = false;
	fx->path = path;
}

struct sk_buff *hb_bfd_write(struct hb_effects *fx)
{
	struct sk_buff *skb = hb_tx_alloc(sizeof(fx->bfd));

	if (!skb)
		return NULL;
	/* A copy of constant size is cheaper. Only the length is sent. */
	memcpy(skb->data, &fx->bfd, sizeof(fx->bfd));
	__skb_put(skb, fx->bfd.length);
	trace_hb_tx(fx->path->peer_id, 0, be32_to_cpu(fx->bfd.mine),
		    be32_to_cpu(fx->bfd.yours));
	return skb;
}

/* When is a silent peer forgotten? U64_MAX if that is not pending. */
static u64 hb_bfd_forgotten_ns(const struct hb_path *path)
{
	const struct hb_bfd_session *s = &path->bfd.session;

	if (hb_bfd_session_is_up(s) || !s->remote.mine)
		return U64_MAX;
	return path->bfd.heard_ns + hb_detect_fixed_ns(path);
}

bool hb_bfd_age(struct hb_path *path, u64 now)
{
	return now >= hb_bfd_forgotten_ns(path) &&
	       hb_bfd_session_expire(&path->bfd.session);
}

/* The RFC wants 75 to 100 % of the interval, and at most 90 % with a multiplier
 * of 1. The rest up to 100 % is for the timer and the batch.
 */
static u64 hb_bfd_most_percent(const struct hb_path *path)
{
	return path->policy->multiplier == 1 ? 86 : 96;
}

/* A packet that was @late does not make the next one late, nor earlier than
 * allowed.
 */
static struct hb_window hb_bfd_window(const struct hb_path *path, u64 late)
{
	u64 percent = div_u64(path->tx_interval_ns, 100);
	u64 most = hb_bfd_most_percent(path);
	u64 sent = path->bfd.sent_ns;

	return (struct hb_window) {
		.from = sent + 76 * percent,
		.until = sent + most * percent -
			 min(late, (most - 76) * percent),
	};
}

static void hb_bfd_plan_late(struct hb_path *path, u64 now, u64 late)
{
	struct hb_bfd_path *bfd = &path->bfd;
	u64 at;

	path->tx_interval_ns = (u64)hb_bfd_session_tx_us(&bfd->session) *
			       NSEC_PER_USEC;
	path->tx_timer.grace_ns = path->tx_interval_ns / 4;
	bfd->next_ns = hb_batch_time(&path->tx_timer, hb_bfd_window(path, late),
				     bfd->session.mine + bfd->sent_ns);
	at = min(bfd->next_ns, hb_bfd_forgotten_ns(path));
	hb_timer_arm(&path->tx_timer, max(at, now));
}

void hb_bfd_plan(struct hb_path *path, u64 now)
{
	hb_bfd_plan_late(path, now, 0);
	hb_verdict_schedule(path, now);
}

void hb_bfd_soon(struct hb_path *path, u64 now)
{
	path->bfd.next_ns = 0;
	hb_timer_arm(&path->tx_timer, now);
}

/* BFD acknowledges nothing. A peer that is up and on time hears this node. */
static bool hb_bfd_is_unheard(const struct hb_path *path, u64 now)
{
	return !hb_bfd_session_is_up(&path->bfd.session) ||
	       now - path->rx_ns > 3 * hb_detect_guard_ns(path);
}

/* The timer also runs while nothing may be sent, because it arms the verdict.
 * The reason for the new lookup is at hb_beat_doubt().
 */
void hb_bfd_due(struct hb_path *path, struct hb_effects *fx, u64 now, u64 late)
{
	struct hb_bfd_path *bfd = &path->bfd;
	bool aged = !hb_bfd_session_is_up(&bfd->session) &&
		    hb_bfd_age(path, now);
	bool urgent = aged || !bfd->next_ns;

	if (urgent || now >= bfd->next_ns) {
		if ((urgent || hb_bfd_session_is_periodic(&bfd->session)) &&
		    !READ_ONCE(path->hn->asleep))
			hb_bfd_say(path, fx, false, now);
		bfd->sent_ns = now;
	}
	if (unlikely(hb_bfd_is_unheard(path, now))) {
		hb_bfd_table_follow(path);
		fx->solicit = fx->path;
		if (fx->path)
			hb_route_doubt(&path->route);
	}
	hb_bfd_plan_late(path, now, late);
}
