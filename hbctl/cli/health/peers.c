// SPDX-License-Identifier: GPL-2.0
/* Which peers does this node not hear, and which of them have an excuse? */
#include "cli/health/symptom.h"
#include "state/services.h"

/* One burst in a queue is forgotten much sooner. */
#define LASTING_NS	(300 * NS_PER_SEC)
#define EXCUSE		"If this is planned, 'hbctl peer maintenance %s for DUR' says so."

static const struct hb_rec *failed_path(struct hb_health *health,
					const struct hb_rec *peer)
{
	hb_for_each_path(path, peer)
		if (hb_uint(path, HB_A_PATH_STATE) != HB_STATE_UP &&
		    !hb_path_is_spare(&health->exam, path))
			return path;
	return NULL;
}

/* As in "db-2 down (timeout)", and then @more */
static void state_add(struct hb_health *health, const struct hb_rec *peer,
		      enum hb_level level, enum hb_problem problem,
		      const char *how, const char *more)
{
	bool why = hb_uint(peer, HB_A_PEER_REASON) &&
		   hb_uint(peer, HB_A_PEER_STATE) != HB_STATE_UP &&
		   !hb_peer_is_excused(peer);
	const char *name = HB_ATTR(peer, HB_A_PEER_NAME);

	hb_symptom_add(health, level, problem, name, how, "%s %s%s%s%s%s", name,
		       HB_ATTR(peer, HB_A_PEER_STATE), why ? " (" : "",
		       why ? HB_ATTR(peer, HB_A_PEER_REASON) : "",
		       why ? ")" : "", more)->peer = peer;
}

/* What a goodbye says about a machine that still runs, or NULL */
static const char *desertion(const struct hb_rec *peer)
{
	switch (hb_uint(peer, HB_A_PEER_REASON)) {
	case HB_REASON_LEAVE:
	case HB_REASON_UNLOAD:
	case HB_REASON_NAMESPACE:
		return "hb is stopped on";
	case HB_REASON_GOODBYE:
		return "this node is no longer a peer of";
	case HB_REASON_ADMIN:
		return hb_peer_is_bfd(peer) ?
		       "BFD with this node is switched off on" :
		       "this node is disabled as a peer on";
	}
	return NULL;
}

/* The kernel reports such a peer as down if it stays away. */
static bool is_awaited(const struct hb_rec *peer)
{
	switch (hb_uint(peer, HB_A_PEER_REASON)) {
	case HB_REASON_REBOOT:
		return hb_uint(peer, HB_A_PEER_RETURN_WITHIN_US);
	case HB_REASON_DEVICE:
	case HB_REASON_PATH_DELETED:
		return hb_uint(peer, HB_A_PEER_DEVICE_RETURN_US);
	}
	return false;
}

/* A peer that has left or is disabled can die, and nobody would report it. */
static void absence_examine(struct hb_health *health, const struct hb_rec *peer)
{
	bool left = hb_uint(peer, HB_A_PEER_STATE) == HB_STATE_LEFT;
	const char *name = HB_ATTR(peer, HB_A_PEER_NAME);
	__u64 since_ns = hb_uint(peer, HB_A_PEER_SINCE_NS);
	const char *what = left ? desertion(peer) : NULL;
	char how[2 * HB_ADVICE_SIZE];

	/* The owner knows whether this is planned, unless a router has ended
	 * the session.
	 */
	if (hb_peer_is_owned(peer) && !(what && hb_peer_is_bfd(peer))) {
		snprintf(how, sizeof(how), "It belongs to %s, so look there.",
			 HB_ATTR(peer, HB_A_PEER_OWNER));
		state_add(health, peer, HB_NOTE, HB_PROBLEM_PEER_AWAY, how, "");
		return;
	}
	snprintf(how, sizeof(how),
		 !left ? "Run 'hbctl peer enable %s'. " EXCUSE :
		 hb_peer_is_bfd(peer) ?
		 "Switch the session on again at %s. " EXCUSE :
		 what && hb_groups_vote_with(health->groups, name) ?
		 "Run 'hbctl' on %s, or start hb-witness there. " EXCUSE :
		 what ? "Run 'hbctl' on %s. " EXCUSE :
		 "Start %s, or take it out of the cluster file. " EXCUSE,
		 name, name);
	state_add(health, peer, HB_NOTE, HB_PROBLEM_PEER_AWAY, how, "");
	if (hb_maintenance_covers(peer))
		return;
	if (what)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_PEER_AWAY, name,
			       how, "%s %s, so its death raises no alarm", what,
			       name);
	else if (since_ns >= HB_GRACE_NS && !(left && is_awaited(peer)))
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_PEER_AWAY, name,
			       how, "%s has been %s for %s", name,
			       left ? "away" : "disabled",
			       HB_SECONDS(since_ns));
}

/* The router lives, but sends this node no traffic. The advice tells why. */
static void withdrawal_examine(struct hb_health *health,
			       const struct hb_rec *peer)
{
	const struct hb_rec *node = health->node, *service = NULL;
	bool planned = hb_maintenance_covers(peer) ||
		       hb_uint(peer, HB_A_PEER_SINCE_NS) < HB_GRACE_NS;

	if (node) {
		service = hb_service_find(health->services,
					  hb_str(node, HB_A_NODE_NAME),
					  hb_str(peer, HB_A_PEER_SERVICE));
		planned |= hb_uint(node, HB_A_NODE_MAINTENANCE_US) != 0;
	}
	if (service && hb_uint(service, HB_A_SERVICE_STATE) ==
		       HB_SERVICE_STATE_MAINTENANCE)
		planned = true;
	if (service && hb_service_is_down(service))
		planned = false;
	state_add(health, peer, planned ? HB_NOTE : HB_WARNING,
		  HB_PROBLEM_PEER_AWAY,
		  "'hbctl peer show' says why this node keeps the session down.",
		  "");
}

static void peer_examine(struct hb_health *health, const struct hb_rec *peer)
{
	const char *how = hb_peer_is_bfd(peer) ?
			  "See 'hbctl' here, and BFD at the router." :
			  "See 'hbctl' here, and on a third node.";
	const struct hb_rec *path = failed_path(health, peer);
	char more[HB_FMT_SIZE + 16];

	switch (hb_uint(peer, HB_A_PEER_STATE)) {
	case HB_STATE_UP:
		if (!path)
			break;
		snprintf(more, sizeof(more), ", but not at %s",
			 HB_FMT(hb_fmt_path, path));
		state_add(health, peer, hb_link_level(peer),
			  HB_PROBLEM_PEER_SILENT, how, more);
		break;
	case HB_STATE_INIT:
		state_add(health, peer, HB_WARNING, HB_PROBLEM_PEER_SILENT, how,
			  "");
		break;
	case HB_STATE_DOWN:
		if (hb_peer_is_excused(peer))
			state_add(health, peer, HB_NOTE, HB_PROBLEM_PEER_DOWN,
				  how, ", in maintenance");
		else
			state_add(health, peer, HB_CRITICAL,
				  HB_PROBLEM_PEER_DOWN, how, "");
		break;
	default:
		if (hb_peer_is_withdrawn(peer))
			withdrawal_examine(health, peer);
		else
			absence_examine(health, peer);
	}
	hb_maintenance_examine(health, peer);
}

/* One file gives both nodes of a pair the same interval. Otherwise the longer
 * one counts, so a peer with another file slows down this node's verdict.
 */
static void pace_examine(struct hb_health *health, const struct hb_rec *peer)
{
	__u64 own_us = hb_uint(peer, HB_A_PEER_INTERVAL_US), us = 0;
	const char *name = HB_ATTR(peer, HB_A_PEER_NAME);

	hb_for_each_path(path, peer)
		if (hb_uint(path, HB_A_PATH_STATE) == HB_STATE_UP &&
		    hb_uint(path, HB_A_PATH_REMOTE_INTERVAL_US) > own_us)
			us = hb_uint(path, HB_A_PATH_REMOTE_INTERVAL_US);
	if (us)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FILE_DIFFERS,
			       name,
			       "Give both nodes the same cluster file, and "
			       HB_APPLY_ON_EACH,
			       "%s has an interval of %s instead of %s, so its death is reported late",
			       name, HB_DURATION(us * NS_PER_US),
			       HB_DURATION(own_us * NS_PER_US));
}

/* A queue has caused a false alarm, so the kernel waits longer for the peer. */
static void extra_time_examine(struct hb_health *health,
			       const struct hb_rec *peer)
{
	const char *name = HB_ATTR(peer, HB_A_PEER_NAME);

	hb_for_each_path(path, peer) {
		__u64 since_ns = hb_uint(path, HB_A_PATH_EXTRA_SINCE_NS);

		if (!hb_uint(path, HB_A_PATH_EXTRA_US) ||
		    hb_uint(path, HB_A_PATH_STATE) != HB_STATE_UP)
			continue;
		hb_symptom_add(health,
			       since_ns < LASTING_NS ? HB_NOTE : HB_WARNING,
			       HB_PROBLEM_EXTRA_TIME, name,
			       "Let the network send heartbeats first (DSCP CS6), or choose a longer detection time with 'hbctl tune'.",
			       "a queue delays the heartbeats of %s at %s, so its death is reported %s later",
			       name, HB_FMT(hb_fmt_path, path),
			       HB_ATTR(path, HB_A_PATH_EXTRA_US));
	}
}

void hb_peers_examine(struct hb_health *health,
		      const struct hb_machine *machine)
{
	hb_for_each(peer, health->peers->v, health->n_peers) {
		peer_examine(health, *peer);
		extra_time_examine(health, *peer);
		hb_losses_examine(health, *peer);
		if (machine->managed && !hb_peer_is_bfd(*peer) &&
		    !hb_peer_is_owned(*peer))
			pace_examine(health, *peer);
	}
}
