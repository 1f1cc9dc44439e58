// SPDX-License-Identifier: GPL-2.0
/* Begin and end the lease of this node, and arm its fence. A fence is armed
 * from the first request until the release, also while its cgroup is dead.
 */
#include <linux/file.h>
#include <linux/fs.h>
#include <linux/kthread.h>
#include <linux/module.h>
#include <linux/netlink.h>
#include <linux/watchdog.h>

#include "group/lease.h"

/* The shortest timeout of a watchdog is 1 s. */
#define HB_LEASE_FEED	(HZ / 4)

static bool hb_lease_is_valid(struct hb_group *group)
{
	u8 state;

	spin_lock_bh(&group->lock);
	state = hb_quorum_lease_state(&group->q, ktime_get_raw_ns());
	spin_unlock_bh(&group->lock);
	return state == HB_LEASE_STATE_VALID;
}

bool hb_lease_is_held(struct hb_group *group, bool anywhere)
{
	const struct hb_quorum *q = &group->q;
	unsigned int i;
	bool held;

	spin_lock_bh(&group->lock);
	held = q->lease_state == HB_LEASE_STATE_VALID ||
	       q->lease_state == HB_LEASE_STATE_FENCING;
	for (i = 0; anywhere && i < q->terms.n; i++)
		held |= q->says.alive & q->agreed & BIT_ULL(i) &&
			q->voter[i].holds;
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

static bool hb_lease_feed(struct file *watchdog)
{
	return S_ISCHR(file_inode(watchdog)->i_mode) &&
	       watchdog->f_op->unlocked_ioctl &&
	       !watchdog->f_op->unlocked_ioctl(watchdog, WDIOC_KEEPALIVE, 0);
}

/* A pause between the check and the feeding is shorter than the timeout, or the
 * watchdog fires. So the machine resets within two timeouts.
 */
static int hb_lease_feeder(void *data)
{
	struct hb_group *group = data;

	while (!kthread_should_stop()) {
		if (hb_lease_is_valid(group))
			hb_lease_feed(group->watchdog);
		schedule_timeout_idle(HB_LEASE_FEED);
	}
	return 0;
}

static int hb_lease_take_watchdog(struct hb_group *group, int fd,
				  struct netlink_ext_ack *extack)
{
	struct task_struct *feeder;

	group->watchdog = fget(fd);
	if (!group->watchdog || !hb_lease_feed(group->watchdog)) {
		NL_SET_ERR_MSG(extack, "the fence needs an open watchdog");
		return -EBADF;
	}
	feeder = kthread_run(hb_lease_feeder, group, "hb-feed/%s", group->name);
	if (IS_ERR(feeder))
		return PTR_ERR(feeder);
	sched_set_fifo(feeder);
	group->feeder = feeder;
	return 0;
}

/* After an error, the caller disarms what is new. */
static int hb_lease_arm(struct hb_group *group, int fd,
			struct netlink_ext_ack *extack)
{
	const struct hb_terms *terms = &group->q.terms;

	if (terms->fence == HB_FENCE_CGROUP &&
	    !hb_cgroup_prepare(group->target)) {
		NL_SET_ERR_MSG(extack,
			       "the cgroup of the fence does not exist: start its slice first");
		return -ENOENT;
	}
	if (group->armed || !hb_terms_fence(terms))
		return 0;
	group->armed = try_module_get(THIS_MODULE);
	if (!group->armed) {
		NL_SET_ERR_MSG(extack, "this node is about to stop");
		return -ENODEV;
	}
	if (terms->fence != HB_FENCE_WATCHDOG)
		return 0;
	return hb_lease_take_watchdog(group, fd, extack);
}

/* The last close stops the watchdog. The end of the module waits for each
 * request, and for each namespace that ends.
 */
static void hb_lease_disarm(struct hb_group *group)
{
	if (!group->armed)
		return;
	if (group->feeder)
		kthread_stop(group->feeder);
	if (group->watchdog)
		fput(group->watchdog);
	group->feeder = NULL;
	group->watchdog = NULL;
	group->armed = false;
	hb_cgroup_ban(&group->ban, false);
	module_put(THIS_MODULE);
}

static int hb_lease_refuse(int err, struct netlink_ext_ack *extack)
{
	if (err == -ESTALE)
		NL_SET_ERR_MSG(extack,
			       "a lease needs a higher number than the last lease");
	else if (err == -EBUSY)
		NL_SET_ERR_MSG(extack,
			       "the lease has expired, and the fence is at work");
	else if (err)
		NL_SET_ERR_MSG(extack,
			       "too few members hear this node and have the same settings");
	return err;
}

static int hb_lease_begin(struct hb_group *group, u64 lease,
			  struct netlink_ext_ack *extack)
{
	int err;

	spin_lock_bh(&group->lock);
	err = hb_quorum_request(&group->q, lease, ktime_get_raw_ns());
	if (!err) {
		reinit_completion(&group->struck);
		hb_cgroup_ban(&group->ban, false);
		hb_group_wake_locked(group);
	}
	spin_unlock_bh(&group->lock);
	return hb_lease_refuse(err, extack);
}

/* Some watchdogs cannot be stopped. So the caller asks without a watchdog
 * first, and gets -EBADF only if nothing else is wrong at that moment.
 */
int hb_lease_request(struct hb_group *group, u64 lease, int fd,
		     struct netlink_ext_ack *extack)
{
	bool armed = group->armed;
	int err;

	spin_lock_bh(&group->lock);
	err = hb_quorum_check(&group->q, lease, ktime_get_raw_ns());
	spin_unlock_bh(&group->lock);
	err = hb_lease_refuse(err, extack) ?: hb_lease_arm(group, fd, extack) ?:
	      hb_lease_begin(group, lease, extack);
	if (err && !armed)
		hb_lease_disarm(group);
	return err;
}

int hb_lease_release(struct hb_group *group, struct netlink_ext_ack *extack)
{
	int err;

	spin_lock_bh(&group->lock);
	err = hb_quorum_release(&group->q, ktime_get_raw_ns());
	hb_group_wake_locked(group);
	spin_unlock_bh(&group->lock);
	if (!err)
		hb_lease_disarm(group);
	return hb_lease_refuse(err, extack);
}

void hb_lease_end(struct hb_group *group)
{
	struct hb_quorum *q = &group->q;

	if (!hb_lease_is_held(group, false))
		return;
	spin_lock_bh(&group->lock);
	q->lapsed = q->lease_state == HB_LEASE_STATE_VALID;
	q->lease_ns = min(q->lease_ns, ktime_get_raw_ns());
	hb_group_wake_locked(group);
	spin_unlock_bh(&group->lock);
	wait_for_completion(&group->struck);
}

void hb_lease_abandon(struct hb_group *group)
{
	hb_lease_end(group);
	/* The watchdog stays open until it resets the machine. */
	if (group->watchdog)
		get_file(group->watchdog);
	hb_lease_disarm(group);
}
