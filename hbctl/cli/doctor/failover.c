// SPDX-License-Identifier: GPL-2.0
/* Find the bonds and bridges that replace a failed port too slowly for the
 * peers behind them. Nothing has failed yet, so these are notes.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"
#include "base/clock.h"
#include "cli/doctor/doctor.h"
#include "cli/doctor/failover-time.h"
#include "state/peers.h"

/**
 * struct device - what is known of a device
 * @own: its failover, if it has a port to spare
 * @slowest: the slowest of itself and the devices below it; NULL until it is
 *	examined
 * @peer: of the peers that do not outlast @own, the one with the least slack
 * @slack_ns: the longest outage that @peer outlasts
 * @more: number of the other such peers
 */
struct device {
	struct hb_failover own;
	struct device *slowest;
	const struct hb_rec *peer;
	__u64 slack_ns;
	size_t more;
};

/* Virtual machines on a bridge are no second way to another machine. */
static bool has_spare_port(const struct hb_net *net, const struct hb_link *link)
{
	size_t n = 0;

	if (strcmp(link->kind, "bond") != 0 &&
	    strcmp(link->kind, "bridge") != 0)
		return false;
	hb_for_each(port, net->links, net->n_links)
		n += strcmp(port->kind, "tun") != 0 &&
		     hb_net_is_uplink(net, port, link);
	return n > 1;
}

static bool is_below(const struct hb_net *net, const struct hb_link *lower,
		     const struct hb_link *link)
{
	return (!link->lower_ns && link->lower == lower->index) ||
	       hb_net_is_uplink(net, lower, link);
}

/* @all has an entry for each device of @net. Each is examined only once. */
/* NOLINTNEXTLINE(misc-no-recursion) */
static struct device *slowest_at(const struct hb_net *net, struct device *all,
				 const struct hb_link *link)
{
	struct device *device = &all[link - net->links], *below;

	if (device->slowest)
		return device->slowest;
	device->slowest = device;
	if (has_spare_port(net, link))
		device->own = hb_failover_read(link);
	hb_for_each(lower, net->links, net->n_links) {
		if (!is_below(net, lower, link))
			continue;
		below = slowest_at(net, all, lower);
		if (below->own.ms > device->slowest->own.ms)
			device->slowest = below;
	}
	return device->slowest;
}

/* An outage can begin just before a heartbeat. Either end can give up first. */
static __u64 slack_ns(const struct hb_rec *path)
{
	const struct hb_rec *peer = path->parent;
	__u64 detect = hb_peer_usual_detect_us(peer);
	__u64 sends = hb_uint(path, HB_A_PATH_TX_INTERVAL_US);
	__u64 hears = hb_uint(path, HB_A_PATH_REMOTE_INTERVAL_US);
	__u64 asks = hb_peer_rx_interval_us((const struct hb_peer *)peer);
	__u64 slack = detect - MIN(detect, MAX(hears, asks));

	if (hb_peer_is_bfd(peer))
		slack = MIN(slack,
			    sends * (hb_uint(peer, HB_A_PEER_MULTIPLIER) - 1));
	return slack * NS_PER_US;
}

static void peer_note(struct device *device, const struct hb_rec *path)
{
	__u64 slack = slack_ns(path);

	if (device->own.ms * NS_PER_MS <= slack)
		return;
	device->more += !!device->peer;
	if (device->peer && device->slack_ns <= slack)
		return;
	device->peer = path->parent;
	device->slack_ns = slack;
}

/* A node stays up on a path over another device. */
static void peer_examine(const struct hb_net *net, struct device *all,
			 const struct hb_rec *peer)
{
	const struct hb_rec *last = NULL;
	struct device *slow = NULL, *its;
	const struct hb_link *out;

	hb_for_each_path(path, peer) {
		if (hb_uint(path, HB_A_PATH_STATE) != HB_STATE_UP)
			continue;
		out = hb_net_link(net, hb_way_of(path).out);
		its = out->index ? slowest_at(net, all, out) : NULL;
		if (!its || (slow && its != slow))
			return;
		slow = its;
		last = path;
	}
	if (slow)
		peer_note(slow, last);
}

static const char *const remedies[] = {
	[HB_MONITOR_MII] =
		"Lower miimon and downdelay, or lengthen the detection time.",
	[HB_MONITOR_ARP] =
		"Lower arp_interval, or lengthen the detection time.",
	[HB_MONITOR_LACP] =
		"A port that loses its link does no harm. For other faults, use lacp_rate fast and a detection time above 3s.",
	[HB_MONITOR_STP] =
		"Use a bond or rapid STP. Without a virtual IP, a second path over another card helps too.",
};

static void device_print(struct hb_doctor *doc, const struct hb_link *link,
			 const struct device *device)
{
	const char *name = HB_ATTR(device->peer, HB_A_PEER_NAME);
	const struct hb_failover *own = &device->own;
	char more[32] = "";

	if (device->more)
		snprintf(more, sizeof(more), " and %zu more", device->more);
	if (own->monitor == HB_MONITOR_NONE) {
		hb_doctor_note(doc, HB_PROBLEM_NETWORK,
			       "Set miimon or arp_interval.",
			       "The bond %s never gives up a failed port, so one cable can cut off %s%s",
			       HB_TEXT(link->name), name, more);
		return;
	}
	hb_doctor_note(doc, HB_PROBLEM_NETWORK,
		       HB_HOW("%s outlasts an outage of %s. %s", name,
			      HB_DURATION(device->slack_ns),
			      remedies[own->monitor]),
		       "The %s %s needs up to %s to replace a failed port (%s), so one cable can cause a false alarm for %s%s",
		       link->kind, HB_TEXT(link->name),
		       HB_DURATION(own->ms * NS_PER_MS), own->settings, name,
		       more);
}

void hb_doctor_failover(struct hb_doctor *doc, const struct hb_net *net,
			const struct hb_list *peers)
{
	struct device *all = hb_need(calloc(net->n_links + 1, sizeof(*all)));

	for (size_t i = 0; i < peers->n; i++)
		peer_examine(net, all, peers->v[i]);
	for (size_t i = 0; i < net->n_links; i++)
		if (all[i].peer)
			device_print(doc, &net->links[i], &all[i]);
	free(all);
}
