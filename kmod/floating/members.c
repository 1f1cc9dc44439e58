// SPDX-License-Identifier: GPL-2.0
/* What the floating addresses of a group need of the peers of its members */
#include <net/ipv6.h>

#include "floating/members.h"
#include "path/pace.h"
#include "path/tx.h"
#include "peer/peer.h"

void hb_member_hasten(struct hb_net *hn, u64 id)
{
	struct hb_peer *peer;
	struct hb_path *path;

	rcu_read_lock();
	peer = hb_peer_find(hn, id);
	if (peer && !hb_peer_is_bfd(peer)) {
		spin_lock(&peer->lock);
		if (!peer->dead) {
			hb_for_each_path(path, peer)
				hb_pace_tell_ballot(path, ktime_get_ns());
		}
		spin_unlock(&peer->lock);
	}
	rcu_read_unlock();
}

static bool hb_member_has_source(const struct hb_path *path)
{
	return !ipv6_addr_any(&path->route.local.v6);
}

/* A peer has one path for each address of this node. hbctl gives each of these
 * addresses to a path here, so a path that got none has no partner there.
 */
static bool hb_member_is_spare(struct hb_peer *peer, const struct hb_path *path)
{
	struct hb_path *other;

	if (hb_member_has_source(path))
		return false;
	hb_for_each_path(other, peer) {
		if (hb_member_has_source(other))
			return true;
	}
	return false;
}

/* The paths to a dead member say nothing about this node's own cable. */
static enum hb_reach hb_member_reach_locked(struct hb_peer *peer, int ifindex)
{
	enum hb_reach reach = HB_REACH_UNKNOWN;
	struct hb_path *path;

	if (peer->dead || !hb_peer_is_heard(peer))
		return reach;
	hb_for_each_path(path, peer) {
		if (hb_tx_link(path) != ifindex)
			continue;
		/* A path that is one-way stays up for a detection time. */
		if (path->state == HB_STATE_UP && !path->one_way) {
			path->has_worked = true;
			return HB_REACH_UP;
		}
		if (reach != HB_REACH_LOST && !hb_member_is_spare(peer, path))
			reach = path->has_worked ? HB_REACH_LOST :
						    HB_REACH_DOWN;
	}
	return reach;
}

enum hb_reach hb_member_reach(struct hb_net *hn, u64 id, int ifindex)
{
	enum hb_reach reach = HB_REACH_UNKNOWN;
	struct hb_peer *peer;

	rcu_read_lock();
	peer = hb_peer_find(hn, id);
	if (peer && !hb_peer_is_bfd(peer)) {
		spin_lock_bh(&peer->lock);
		reach = hb_member_reach_locked(peer, ifindex);
		spin_unlock_bh(&peer->lock);
	}
	rcu_read_unlock();
	return reach;
}

static bool hb_member_is_refused_locked(struct hb_peer *peer)
{
	struct hb_path *path;
	bool refused = false;

	if (peer->dead)
		return false;
	hb_for_each_path(path, peer) {
		if (!path->refused)
			return false;
		refused = true;
	}
	return refused;
}

bool hb_member_is_refused(struct hb_net *hn, u64 id)
{
	struct hb_peer *peer;
	bool refused = false;

	rcu_read_lock();
	peer = hb_peer_find(hn, id);
	if (peer && !hb_peer_is_bfd(peer)) {
		spin_lock_bh(&peer->lock);
		refused = hb_member_is_refused_locked(peer);
		spin_unlock_bh(&peer->lock);
	}
	rcu_read_unlock();
	return refused;
}

bool hb_member_is_at(struct hb_net *hn, u64 id, const struct in6_addr *addr)
{
	struct hb_peer *peer;
	struct hb_path *path;
	struct in6_addr its;
	bool found = false;

	rcu_read_lock();
	peer = hb_peer_find(hn, id);
	if (peer) {
		spin_lock_bh(&peer->lock);
		hb_for_each_path(path, peer) {
			its = hb_addr_mapped(&path->route.to);
			found |= ipv6_addr_equal(&its, addr);
		}
		spin_unlock_bh(&peer->lock);
	}
	rcu_read_unlock();
	return found;
}
