// SPDX-License-Identifier: GPL-2.0
/* BFD sessions that this node keeps ending. The router withdraws its routes
 * each time, but it stays up here, so only the events tell.
 */
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "cli/doctor/doctor.h"
#include "state/peers.h"

#define HOUR_NS		(3600 * NS_PER_SEC)
#define DAY_NS		(24 * HOUR_NS)
/* An operator may set a device down once or twice. */
#define OFTEN		3

/**
 * struct ends - of the sessions with one router, in the last day
 * @n: how many, for each path
 * @last_ns: the age of the last one, for each path
 */
struct ends {
	unsigned int n[HB_PATHS_MAX];
	__u64 last_ns[HB_PATHS_MAX];
};

static int by_name(const void *name, const void *peer)
{
	return strverscmp(name, hb_str(*(const struct hb_rec *const *)peer,
				       HB_A_PEER_NAME));
}

/* BFD has no such goodbye, so the reason is always that of this node. */
static void event_count(const struct hb_list *peers, struct ends *all,
			const struct hb_rec *event)
{
	__u64 age_ns = hb_clock_ns(CLOCK_MONOTONIC) -
		       hb_uint(event, HB_A_EVENT_MONOTONIC_NS);
	__u64 path = hb_uint(event, HB_A_EVENT_PATH);
	struct hb_rec **peer;

	if (hb_uint(event, HB_A_EVENT_TYPE) != HB_EVENT_TYPE_PATH ||
	    hb_uint(event, HB_A_EVENT_REASON) != HB_REASON_DEVICE ||
	    age_ns > DAY_NS || path >= HB_PATHS_MAX)
		return;
	peer = bsearch(hb_str(event, HB_A_EVENT_PEER), peers->v, peers->n,
		       sizeof(void *), by_name);
	if (!peer || !hb_peer_is_bfd(*peer))
		return;
	all[peer - peers->v].n[path]++;
	all[peer - peers->v].last_ns[path] = age_ns;
}

/* After a quiet hour, the cause may be gone. */
static void ends_print(struct hb_doctor *doc, const struct hb_rec *peer,
		       const struct ends *ends)
{
	hb_for_each_path(path, peer) {
		__u64 i = hb_uint(path, HB_A_PATH_INDEX);

		if (i >= HB_PATHS_MAX || ends->n[i] < OFTEN)
			continue;
		hb_symptoms_add(&doc->found,
				ends->last_ns[i] < HOUR_NS ? HB_WARNING :
				HB_REMARK, HB_PROBLEM_NETWORK, "",
				"The router withdraws its routes each time. 'hbctl events' has the times, and 'ip -ts monitor address link' shows the next one. If a DHCP client removes the address at each renewal, use a static one.",
				"Router %s: this node has ended the session with %s %u times within a day, because it lost its address or its device",
				HB_ATTR(peer, HB_A_PEER_NAME),
				HB_FMT(hb_fmt_path, path), ends->n[i]);
	}
}

void hb_doctor_flaps(struct hb_doctor *doc, struct hb_health *health)
{
	const struct hb_list *pages = hb_health_events(health);
	const struct hb_list *peers = health->peers;
	struct ends *all;
	size_t i;

	all = hb_need(calloc(peers->n, sizeof(*all)));
	for (i = 0; i < pages->n; i++)
		hb_for_each_nested(event, pages->v[i], HB_A_EVENTS_EVENT)
			event_count(peers, all, event);
	for (i = 0; i < peers->n; i++)
		ends_print(doc, peers->v[i], &all[i]);
	free(all);
}
