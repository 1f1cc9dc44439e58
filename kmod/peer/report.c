// SPDX-License-Identifier: GPL-2.0
/* Events out of facts, with the evidence. */
#include <linux/math64.h>
#include <linux/string.h>

#include "node/event.h"
#include "node/trace.h"
#include "path/detect.h"
#include "peer/report.h"

u32 hb_report_missed(const struct hb_path *path, u64 silence)
{
	return div64_u64(silence,
			 (u64)hb_detect_interval_us(path) * NSEC_PER_USEC);
}

static void hb_report(struct hb_peer *peer, const struct hb_path *path,
		      const struct hb_fact *fact, struct hb_event *ev)
{
	ev->monotonic_ns = fact->now;
	ev->peer_id = peer->id;
	ev->late_ns = fact->ev.late_ns;
	if (fact->ev.postponed_ns)
		ev->postponed_ns = fact->ev.postponed_ns;
	ev->cpu = fact->ev.cpu;
	ev->cpu_known = fact->ev.cpu_known;
	ev->diagnostic = fact->ev.diagnostic;
	ev->blame = fact->ev.blame;
	ev->incarnation = peer->incarnation;
	memcpy(ev->peer, peer->name, peer->name_len);
	ev->peer_len = peer->name_len;
	ev->path = path->index;
	if (path->rx_ns) {
		ev->silence_ns = fact->now - path->rx_ns;
		/* The path that fails last decides when a peer is dead. */
		ev->detect_ns = hb_detect_allowed_ns(fact->path ?: path);
		ev->missed = hb_report_missed(path, ev->silence_ns);
		ev->last_seq = path->rx_seq;
	}
	hb_event_log(peer->hn, ev);
}

static void hb_report_quality(struct hb_peer *peer, const struct hb_fact *fact,
			      u8 from)
{
	const struct hb_path *last = hb_peer_last(peer);

	if (peer->state == HB_STATE_UP)
		hb_qos_up(&peer->qos, fact->now);
	else
		hb_qos_gone(&peer->qos, fact->now);
	if (from == HB_STATE_UP && hb_peer_fell_silent(peer) && last->rx_ns)
		hb_qos_detected(&peer->qos, fact->now - last->rx_ns);
}

void hb_report_state(struct hb_peer *peer, const struct hb_fact *fact, u8 from)
{
	struct hb_event ev = {
		.type = HB_EVENT_TYPE_STATE,
		.from = from,
		.to = peer->state,
		.reason = peer->reason,
	};

	hb_report_quality(peer, fact, from);
	trace_hb_state(peer->id, from, peer->state, peer->reason);
	hb_report(peer, hb_peer_last(peer), fact, &ev);
}

void hb_report_absent(struct hb_peer *peer, const struct hb_fact *fact)
{
	struct hb_event ev = {
		.type = HB_EVENT_TYPE_STATE,
		.from = peer->state,
		.to = HB_STATE_DOWN,
		.reason = HB_REASON_ABSENT,
	};

	trace_hb_state(peer->id, ev.from, ev.to, ev.reason);
	hb_report(peer, hb_peer_last(peer), fact, &ev);
}

static void hb_report_table(struct hb_peer *peer, u8 from, u8 to, u8 reason,
			    u64 now)
{
	const struct hb_fact fact = { .now = now };
	struct hb_event ev = {
		.type = HB_EVENT_TYPE_STATE,
		.from = from,
		.to = to,
		.reason = reason,
	};

	trace_hb_state(peer->id, from, to, reason);
	hb_report(peer, hb_peer_last(peer), &fact, &ev);
}

/* Programs act on a session that is withdrawn, however it came to be so. */
void hb_report_added(struct hb_peer *peer)
{
	u8 reason = peer->reason == HB_REASON_WITHDRAWN ? HB_REASON_WITHDRAWN :
							  HB_REASON_ADDED;

	hb_report_table(peer, HB_STATE_ADMIN_DOWN, peer->state, reason,
			peer->since_ns);
}

void hb_report_removed(struct hb_peer *peer, u64 now)
{
	hb_report_table(peer, hb_peer_shown_state(peer), HB_STATE_ADMIN_DOWN,
			HB_REASON_REMOVED, now);
}

static void hb_report_of_path(const struct hb_fact *fact, u8 from, u8 to,
			      u8 reason)
{
	struct hb_path *path = fact->path;
	struct hb_event ev = {
		.type = HB_EVENT_TYPE_PATH,
		.from = from,
		.to = to,
		.reason = reason,
		.addr = path->route.to,
	};

	memcpy(ev.dev, path->route.local.dev, sizeof(ev.dev));
	hb_report(path->peer, path, fact, &ev);
}

void hb_report_path(const struct hb_fact *fact, u8 from)
{
	hb_report_of_path(fact, from, fact->path->state, fact->path->reason);
}

void hb_report_address(struct hb_path *path, u8 reason, u64 now)
{
	const struct hb_fact fact = { .now = now, .path = path };
	u8 from = reason == HB_REASON_ADDED ? HB_STATE_ADMIN_DOWN : path->state;
	u8 to = reason == HB_REASON_REMOVED ? HB_STATE_ADMIN_DOWN : path->state;

	hb_report_of_path(&fact, from, to, reason);
}

bool hb_report_mistake(struct hb_peer *peer, const struct hb_fact *fact)
{
	struct hb_event ev = {
		.type = HB_EVENT_TYPE_MISTAKE,
		.from = peer->state,
		.to = peer->state,
		.duration_ns = fact->now - peer->since_ns,
	};

	if (peer->returned || !hb_peer_fell_silent(peer))
		return false;
	/* What got lost the other way says nothing about the detection time. */
	if (peer->reason == HB_REASON_TIMEOUT)
		hb_detect_wronged(fact->path, fact->now);
	peer->returned = true;
	hb_qos_mistake(&peer->qos, ev.duration_ns);
	hb_stats_add(peer->hn->counters, HB_A_STATS_MISTAKES);
	hb_report(peer, fact->path, fact, &ev);
	return true;
}

void hb_report_one_way(struct hb_peer *peer, const struct hb_fact *fact)
{
	struct hb_event ev = {
		.type = fact->path->one_way ? HB_EVENT_TYPE_ONE_WAY :
					      HB_EVENT_TYPE_TWO_WAY,
		.from = peer->state,
		.to = peer->state,
	};

	if (fact->path->one_way)
		hb_stats_add(peer->hn->counters, HB_A_STATS_ONE_WAYS);
	hb_report(peer, fact->path, fact, &ev);
}

bool hb_report_stall(struct hb_peer *peer, const struct hb_fact *fact, u64 end)
{
	u64 told = atomic64_read(&peer->hn->stall_told_ns);
	struct hb_event ev = {
		.type = HB_EVENT_TYPE_STALL,
		.from = peer->state,
		.to = peer->state,
	};

	if (end - fact->ev.late_ns < told ||
	    atomic64_cmpxchg(&peer->hn->stall_told_ns, told, end) != told)
		return false;
	hb_report(peer, fact->path, fact, &ev);
	return true;
}
