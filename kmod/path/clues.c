// SPDX-License-Identifier: GPL-2.0
/* What a path has seen that can explain its trouble to the operator. */
#include <linux/slab.h>
#include <linux/timekeeping.h>
#include <net/ipv6.h>

#include "node/charge.h"
#include "path/clues.h"
#include "path/detect.h"

const struct hb_clues *hb_clues_of(const struct hb_path *path)
{
	static const struct hb_clues none;

	return path->clues ?: &none;
}

static struct hb_clues *hb_clues_get(struct hb_path *path)
{
	if (!path->clues)
		path->clues = hb_charge_zalloc(path->hn, sizeof(*path->clues));
	return path->clues;
}

void hb_clues_too_late(struct hb_path *path, const struct hb_arrival *beat)
{
	struct hb_clues *clues = hb_clues_get(path);

	/* A router keeps packets while it asks for the address of this node. */
	if (clues && clues->unplugged_ns <= path->rx_ns)
		hb_patience_too_late(&clues->patience, beat);
}

void hb_clues_unplugged(struct hb_path *path, u64 now)
{
	struct hb_clues *clues = hb_clues_get(path);

	if (clues)
		clues->unplugged_ns = now;
}

void hb_clues_sender(struct hb_path *path, const struct in6_addr *from,
		     __be16 port)
{
	struct hb_clues *clues = hb_clues_get(path);

	if (!clues)
		return;
	/* NAT can choose another port for each session. */
	if (!ipv6_addr_equal(&clues->from, from))
		clues->from_works = false;
	clues->from = *from;
	clues->from_port = port;
	clues->from_ns = ktime_get_ns();
}

void hb_clues_session(struct hb_path *path)
{
	if (path->clues && path->rx_elsewhere)
		path->clues->from_works = true;
}

void hb_clues_moved(struct hb_path *path)
{
	if (path->clues)
		path->clues->from_ns = 0;
}

void hb_clues_unsent(struct hb_path *path, bool refused, u64 now)
{
	struct hb_clues *clues = hb_clues_get(path);

	if (clues && refused) {
		clues->refused++;
		clues->refused_ns = now;
	} else if (clues) {
		clues->dropped++;
	}
}

void hb_clues_gated(struct hb_path *path, u64 now)
{
	struct hb_clues *clues = hb_clues_get(path);

	if (clues)
		clues->gated_ns = now;
}

void hb_clues_unrouted(struct hb_path *path, u64 now)
{
	struct hb_clues *clues = hb_clues_get(path);

	if (clues)
		clues->unrouted_ns = now;
}

void hb_clues_other_life(struct hb_path *path, const struct hb_pdu *pdu,
			 u64 heard_ns, u64 now)
{
	struct hb_clues *clues = hb_clues_get(path);
	u64 detect_ns = hb_detect_ns(path);
	struct hb_rival *rival;

	if (!clues || (pdu->incarnation == clues->former &&
		       pdu->seq <= clues->former_seq))
		return;
	rival = &clues->rival;
	if (pdu->incarnation != rival->incarnation)
		*rival = (struct hb_rival) {
			.incarnation = pdu->incarnation,
			.sent_us = pdu->sent_us,
			.since_ns = now,
		};
	if (pdu->seq <= rival->seq)
		return;
	rival->asked_ns += (u64)(pdu->sent_us - rival->sent_us) * NSEC_PER_USEC;
	rival->sent_us = pdu->sent_us;
	rival->seq = pdu->seq;
	if (rival->asked_ns > detect_ns &&
	    heard_ns > rival->since_ns + detect_ns)
		clues->twin_ns = now;
}

void hb_clues_twin(struct hb_path *path, u64 now)
{
	struct hb_clues *clues = hb_clues_get(path);

	if (clues)
		clues->twin_ns = now;
}

void hb_clues_wrong_key(struct hb_path *path, u64 now)
{
	struct hb_clues *clues = hb_clues_get(path);

	if (clues)
		clues->wrong_key_ns = now;
}

void hb_clues_new_life(struct hb_path *path, u64 former)
{
	struct hb_clues *clues;

	if (!former && !path->clues)
		return;
	clues = hb_clues_get(path);
	if (!clues)
		return;
	clues->rival.incarnation = 0;
	clues->former = former;
	clues->former_seq = max(path->rx_seq, path->ask_seq);
}

void hb_clues_blame(const struct hb_path *path, struct hb_parts *blame)
{
	if (hb_clues_of(path)->refused_ns > path->rx_ns)
		*blame = (struct hb_parts) { .most = HB_BLAME_LOCAL };
}

/* A path without a session may send only once a second, see path/pace.c. */
static bool hb_clues_is_recent(const struct hb_path *path, u64 when, u64 now)
{
	u64 gap = (u64)hb_detect_interval_us(path) * NSEC_PER_USEC;

	return when && now - when < 3 * max_t(u64, gap, NSEC_PER_SEC);
}

int hb_clues_obstacle(const struct hb_path *path, u64 now)
{
	const struct hb_clues *clues = hb_clues_of(path);
	u64 filtered_ns = READ_ONCE(path->filtered_ns);

	if (hb_clues_is_recent(path, clues->gated_ns, now))
		return HB_OBSTACLE_GATE;
	if (hb_clues_is_recent(path, clues->refused_ns, now))
		return HB_OBSTACLE_FIREWALL;
	if (clues->unrouted_ns > path->rx_ns &&
	    hb_clues_is_recent(path, clues->unrouted_ns, now))
		return HB_OBSTACLE_NO_ROUTE;
	if (filtered_ns > path->rx_ns &&
	    hb_clues_is_recent(path, min(filtered_ns, now), now))
		return HB_OBSTACLE_FIREWALL_IN;
	if (hb_clues_is_recent(path, clues->twin_ns, now))
		return HB_OBSTACLE_TWIN;
	if (hb_clues_is_recent(path, clues->wrong_key_ns, now))
		return HB_OBSTACLE_KEY;
	if (hb_clues_is_recent(path, clues->from_ns, now) &&
	    path->rx_elsewhere && !clues->from_works)
		return HB_OBSTACLE_OTHER_ADDRESS;
	return -1;
}
