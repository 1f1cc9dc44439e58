// SPDX-License-Identifier: GPL-2.0
/* Begin and end the lease of this node, and arm its fence. A fence is armed
 * from the first request until the release, also while its cgroup is dead.
 */
#include <linux/fs.h>
#include <linux/module.h>
#include <linux/netlink.h>

#include "group/lease.h"
#include "group/striker.h"

bool hb_lease_is_held(struct hb_group *group, bool anywhere)
{
	const struct hb_quorum *q = &group->q;
	bool held;

	spin_lock_bh(&group->lock);
	held = q->lease_state == HB_LEASE_STATE_VALID ||
	       q->lease_state == HB_LEASE_STATE_FENCING;
	held |= anywhere && hb_quorum_holders(q, ktime_get_raw_ns());
	spin_unlock_bh(&group->lock);
	return held;
}

bool hb_leases_are_held(struct hb_net *hn, bool armed)
{
	struct hb_group *group;

	list_for_each_entry(group, &hn->groups, list) {
		if ((group->armed || !armed) && hb_lease_is_held(group, false))
			return true;
	}
	return false;
}

u64 hb_lease_carriers(struct hb_group *group)
{
	u64 holders;

	spin_lock_bh(&group->lock);
	holders = hb_quorum_holders(&group->q, ktime_get_raw_ns());
	spin_unlock_bh(&group->lock);
	return holders & BIT_ULL(group->q.self) ? U64_MAX : holders;
}

bool hb_lease_lacks(struct hb_group *group, u64 weak)
{
	bool lacks;

	spin_lock_bh(&group->lock);
	lacks = hb_quorum_rests_on(&group->q, weak, ktime_get_raw_ns());
	spin_unlock_bh(&group->lock);
	return lacks;
}

bool hb_lease_needs(struct hb_group *group, u64 lost)
{
	bool needs;

	spin_lock_bh(&group->lock);
	needs = hb_quorum_needs(&group->q, lost, ktime_get_raw_ns());
	spin_unlock_bh(&group->lock);
	return needs;
}

bool hb_leases_need_node(struct hb_net *hn)
{
	struct hb_group *group;

	list_for_each_entry(group, &hn->groups, list) {
		if (hb_lease_needs(group, U64_MAX))
			return true;
	}
	return false;
}

void hb_lease_recall(struct hb_group *group)
{
	spin_lock_bh(&group->lock);
	hb_quorum_recall(&group->q, ktime_get_raw_ns());
	hb_group_wake_locked(group);
	spin_unlock_bh(&group->lock);
}

/* After an error, the caller disarms what is new. */
static int hb_lease_arm(struct hb_group *group, int fd,
			struct netlink_ext_ack *extack)
{
	const struct hb_terms *terms = &group->q.terms;
	int err = hb_fence_arm(&group->fencer, extack);

	if (err || group->armed || !hb_terms_fence(terms))
		return err;
	group->armed = try_module_get(THIS_MODULE);
	if (!group->armed) {
		NL_SET_ERR_MSG(extack, "this node is about to stop");
		return -ENODEV;
	}
	if (terms->fence != HB_FENCE_WATCHDOG)
		return 0;
	return hb_watchdog_take(&group->watchdog, &group->fencer, fd, extack);
}

/* The end of the module waits for each request, and for each namespace that
 * ends.
 */
static void hb_lease_disarm(struct hb_group *group)
{
	hb_watchdog_wind_down(&group->watchdog);
	hb_fence_disarm(&group->fencer);
	hb_watchdog_drop(&group->watchdog);
	if (group->armed)
		module_put(THIS_MODULE);
	group->armed = false;
}

static int hb_lease_refuse_busy(struct netlink_ext_ack *extack)
{
	NL_SET_ERR_MSG(extack,
		       "the lease has expired, and the fence is at work");
	return -EBUSY;
}

static int hb_lease_refuse(int err, struct netlink_ext_ack *extack)
{
	if (err == -ESTALE)
		NL_SET_ERR_MSG(extack,
			       "a lease needs a higher number than the last lease");
	else if (err == -EBUSY)
		hb_lease_refuse_busy(extack);
	else if (err)
		NL_SET_ERR_MSG(extack,
			       "too few members hear this node and have the same settings");
	return err;
}

static int hb_lease_check_locked(struct hb_group *group, u64 lease, u64 now,
				 struct netlink_ext_ack *extack)
{
	int err = hb_quorum_check(&group->q, lease, now);

	if (err == -EAGAIN && hb_quorum_recalls(&group->q, now)) {
		NL_SET_ERR_MSG(extack,
			       "a member has recalled the leases, because the group is about to change");
		return err;
	}
	if (err == -EAGAIN && hb_quorum_rivals(&group->q)) {
		NL_SET_ERR_MSG(extack,
			       "another member has a lease, and only one of the two has run");
		return err;
	}
	if (err == -EAGAIN && group->q.elects) {
		NL_SET_ERR_MSG(extack, "only the holder gets the lease");
		return err;
	}
	return hb_lease_refuse(err, extack);
}

/* The CPUs of the fence must watch before the lease begins, and they stop at a
 * fence that is done. @watches: a lease was granted since the last release.
 */
static int hb_lease_prepare(struct hb_group *group, u64 lease, bool *watches,
			    struct netlink_ext_ack *extack)
{
	int err;

	spin_lock_bh(&group->lock);
	*watches = group->q.lease_state != HB_LEASE_STATE_NONE;
	err = hb_lease_check_locked(group, lease, ktime_get_raw_ns(), extack);
	if (!err && group->q.lease_state != HB_LEASE_STATE_VALID) {
		hb_fence_forget(&group->fencer);
		group->overran = false;
		group->released = false;
	}
	spin_unlock_bh(&group->lock);
	return err;
}

/* A lease that was valid before may have been fenced since. Else the ban is
 * lifted before the fence could set it again.
 */
static int hb_lease_begin(struct hb_group *group, u64 lease,
			  struct netlink_ext_ack *extack)
{
	struct hb_quorum *q = &group->q;
	u64 now;
	int err;

	spin_lock_bh(&group->lock);
	now = ktime_get_raw_ns();
	err = hb_lease_check_locked(group, lease, now, extack);
	if (!err && q->lease_state != HB_LEASE_STATE_VALID &&
	    !atomic64_read(&group->fencer.end_ns))
		hb_cgroup_ban(&group->fencer.cgroup, false);
	if (!err && hb_fence_move(&group->fencer, hb_quorum_safe_ns(q)))
		err = hb_lease_refuse_busy(extack);
	if (!err) {
		hb_quorum_request(q, lease, now);
		reinit_completion(&group->struck);
		hb_group_wake_locked(group);
	}
	spin_unlock_bh(&group->lock);
	return err;
}

/* Some watchdogs cannot be stopped. So the caller asks without a watchdog
 * first, and gets -EBADF only if nothing else is wrong at that moment.
 */
int hb_lease_request(struct hb_group *group, u64 lease, int fd,
		     struct netlink_ext_ack *extack)
{
	bool watches;
	int err;

	err = hb_lease_prepare(group, lease, &watches, extack) ?:
	      hb_lease_arm(group, fd, extack) ?:
	      hb_lease_begin(group, lease, extack);
	if (err && !watches)
		hb_lease_disarm(group);
	return err;
}

/* Another member starts the program after the release, so nothing of it may be
 * left. Returns whether something was, which systemd may then start again.
 */
static bool hb_lease_fence_program(struct hb_group *group)
{
	bool valid;

	spin_lock_bh(&group->lock);
	valid = hb_quorum_lease_state(&group->q, ktime_get_raw_ns()) ==
		HB_LEASE_STATE_VALID;
	group->released |= valid;
	spin_unlock_bh(&group->lock);
	if (!valid)
		return false;
	hb_lease_end(group);
	return atomic_read(&group->fencer.processes);
}

int hb_lease_release(struct hb_group *group, struct netlink_ext_ack *extack)
{
	u64 now;
	int err;

	if (group->q.elects && hb_lease_fence_program(group))
		return 0;
	spin_lock_bh(&group->lock);
	now = ktime_get_raw_ns();
	if (hb_quorum_lease_state(&group->q, now) == HB_LEASE_STATE_VALID)
		hb_group_move_fence_locked(group, 0);
	err = hb_quorum_release(&group->q, now);
	hb_group_wake_locked(group);
	spin_unlock_bh(&group->lock);
	if (!err)
		hb_lease_disarm(group);
	return hb_lease_refuse(err, extack);
}

void hb_lease_end(struct hb_group *group)
{
	struct hb_quorum *q = &group->q;
	u64 end;

	if (!hb_lease_is_held(group, false))
		return;
	spin_lock_bh(&group->lock);
	end = q->lapsed ? q->lease_ns : hb_quorum_safe_ns(q);
	end = min(end, ktime_get_raw_ns());
	hb_group_move_fence_locked(group, end);
	hb_quorum_lapse(q, end);
	hb_group_wake_locked(group);
	spin_unlock_bh(&group->lock);
	wait_for_completion(&group->struck);
}

void hb_lease_abandon(struct hb_group *group)
{
	hb_lease_end(group);
	/* The watchdog stays open until it resets the machine. */
	if (group->watchdog.file)
		get_file(group->watchdog.file);
	hb_lease_disarm(group);
}
