// SPDX-License-Identifier: GPL-2.0
/* Begin and end the lease of this node, and arm its fence.
 *
 * An armed fence has a guard: a real-time thread for the parts that can sleep.
 * The guard feeds the watchdog, or freezes the cgroup after the timer has
 * killed its processes. The guard also keeps the module loaded.
 */
#include <linux/file.h>
#include <linux/fs.h>
#include <linux/kthread.h>
#include <linux/module.h>
#include <linux/netlink.h>
#include <linux/slab.h>
#include <linux/watchdog.h>

#include "group/cgroup.h"
#include "group/lease.h"

/* The shortest timeout of a watchdog is 1 s. */
#define HB_GUARD_FEED	(HZ / 4)

/**
 * struct hb_guard - an armed fence
 * @group: its group
 * @task: the thread
 * @ready: the thread has thawed the cgroup
 * @root: of all cgroups, for a cgroup fence
 * @watchdog: for a watchdog fence
 * @done: the thread has finished the fence, and has released the module
 */
struct hb_guard {
	struct hb_group *group;
	struct task_struct *task;
	struct completion ready;
	struct path root;
	struct file *watchdog;
	bool done;
};

/* By the clock, because the timer may be stuck */
static bool hb_lease_is_valid(struct hb_group *group)
{
	const struct hb_quorum *q = &group->q;
	bool valid;

	spin_lock_bh(&group->lock);
	valid = q->lease_state == HB_LEASE_STATE_VALID && !q->lapsed &&
		ktime_get_raw_ns() < hb_quorum_safe_ns(q);
	spin_unlock_bh(&group->lock);
	return valid;
}

static bool hb_lease_is_struck(struct hb_group *group)
{
	bool struck;

	spin_lock_bh(&group->lock);
	struck = group->struck;
	spin_unlock_bh(&group->lock);
	return struck;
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

bool hb_leases_are_held(struct hb_net *hn)
{
	struct hb_group *group;

	list_for_each_entry(group, &hn->groups, list) {
		if (hb_lease_is_held(group, false))
			return true;
	}
	return false;
}

/* The guard */

static bool hb_guard_feed(struct file *watchdog)
{
	return S_ISCHR(file_inode(watchdog)->i_mode) &&
	       watchdog->f_op->unlocked_ioctl &&
	       !watchdog->f_op->unlocked_ioctl(watchdog, WDIOC_KEEPALIVE, 0);
}

static void hb_guard_freeze(struct hb_guard *guard, bool frozen)
{
	const struct hb_group *group = guard->group;
	int err = hb_cgroup_freeze(&guard->root, group->target, frozen);

	if (err)
		pr_crit("group %s: cannot %s cgroup %s: error %d\n",
			group->name, frozen ? "freeze" : "thaw", group->target,
			err);
}

/* systemd may have restarted a service before the cgroup is frozen. */
static void hb_guard_finish(struct hb_guard *guard)
{
	struct hb_group *group = guard->group;

	hb_guard_freeze(guard, true);
	hb_cgroup_kill(group->target, false);
	pr_warn("group %s: the lease has expired; cgroup %s is killed and frozen\n",
		group->name, group->target);
	/* The end of the module waits for this thread. */
	guard->done = true;
	module_put(THIS_MODULE);
	spin_lock_bh(&group->lock);
	group->q.lease_state = HB_LEASE_STATE_EXPIRED;
	spin_unlock_bh(&group->lock);
}

static bool hb_guard_has_work(struct hb_guard *guard)
{
	return guard->root.mnt && !guard->done &&
	       hb_lease_is_struck(guard->group);
}

/* A pause between the check and the feeding is shorter than the timeout, or the
 * watchdog fires. So the machine resets within two timeouts.
 */
static int hb_guard_run(void *data)
{
	struct hb_guard *guard = data;
	struct hb_group *group = guard->group;
	long pause = guard->watchdog ? HB_GUARD_FEED : MAX_SCHEDULE_TIMEOUT;
	bool stop;

	if (guard->root.mnt && hb_lease_is_valid(group))
		hb_guard_freeze(guard, false);
	complete(&guard->ready);
	do {
		wait_event_idle_timeout(group->wait, kthread_should_stop() ||
					hb_guard_has_work(guard), pause);
		stop = kthread_should_stop();
		if (guard->watchdog && hb_lease_is_valid(group))
			hb_guard_feed(guard->watchdog);
		if (hb_guard_has_work(guard))
			hb_guard_finish(guard);
	} while (!stop);
	return 0;
}

static void hb_guard_free(struct hb_guard *guard)
{
	if (!guard)
		return;
	if (!IS_ERR_OR_NULL(guard->task))
		kthread_stop(guard->task);
	if (guard->root.mnt)
		path_put(&guard->root);
	/* The last close stops the watchdog. */
	if (guard->watchdog)
		fput(guard->watchdog);
	if (!guard->done)
		module_put(THIS_MODULE);
	kfree(guard);
}

static int hb_guard_open(struct hb_guard *guard, int fd,
			 struct netlink_ext_ack *extack)
{
	const struct hb_group *group = guard->group;
	struct path root;
	int err;

	if (group->q.terms.fence == HB_FENCE_CGROUP) {
		err = hb_cgroup_open(&root, group->target, extack);
		if (err)
			return err;
		guard->root = root;
	} else if (group->q.terms.fence == HB_FENCE_WATCHDOG) {
		guard->watchdog = fget(fd);
		if (!guard->watchdog || !hb_guard_feed(guard->watchdog)) {
			NL_SET_ERR_MSG(extack,
				       "the fence needs an open watchdog");
			return -EBADF;
		}
	}
	guard->task = kthread_create(hb_guard_run, guard, "hb-fence/%s",
				     group->name);
	return PTR_ERR_OR_ZERO(guard->task);
}

/* The thread does not run yet. */
static struct hb_guard *hb_guard_new(struct hb_group *group, int fd,
				     struct netlink_ext_ack *extack)
{
	struct hb_guard *guard = kzalloc(sizeof(*guard), GFP_KERNEL);
	int err;

	if (!guard)
		return ERR_PTR(-ENOMEM);
	guard->group = group;
	init_completion(&guard->ready);
	if (!try_module_get(THIS_MODULE)) {
		NL_SET_ERR_MSG(extack, "this node is about to stop");
		kfree(guard);
		return ERR_PTR(-ENODEV);
	}
	err = hb_guard_open(guard, fd, extack);
	if (err) {
		hb_guard_free(guard);
		return ERR_PTR(err);
	}
	sched_set_fifo(guard->task);
	return guard;
}

static void hb_lease_set_guard(struct hb_group *group, struct hb_guard *guard)
{
	hb_guard_free(group->guard);
	group->guard = guard;
}

/* Requests */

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
			       "too few members confirm that they hear this node");
	return err;
}

int hb_lease_request(struct hb_group *group, u64 lease, int fd,
		     struct netlink_ext_ack *extack)
{
	bool held = hb_lease_is_held(group, false);
	struct hb_guard *guard = NULL;
	int err = -EBUSY;

	if (!held && hb_terms_fence(&group->q.terms)) {
		guard = hb_guard_new(group, fd, extack);
		if (IS_ERR(guard))
			return PTR_ERR(guard);
	}
	spin_lock_bh(&group->lock);
	/* The old guard serves only a lease that is still valid. */
	if (!held || group->q.lease_state == HB_LEASE_STATE_VALID)
		err = hb_quorum_request(&group->q, lease, ktime_get_raw_ns());
	if (!err) {
		group->struck = false;
		hb_group_wake_locked(group);
		if (guard)
			wake_up_process(guard->task);
	}
	spin_unlock_bh(&group->lock);
	if (err) {
		hb_guard_free(guard);
	} else if (guard) {
		wait_for_completion(&guard->ready);
		hb_lease_set_guard(group, guard);
	}
	return hb_lease_refuse(err, extack);
}

/* The cgroup may also be frozen from before the module was loaded. */
static int hb_lease_thaw(const struct hb_group *group,
			 struct netlink_ext_ack *extack)
{
	struct netlink_ext_ack why = {};
	struct path root;
	int err;

	err = hb_cgroup_open(&root, group->target, &why);
	if (err == -ENOENT)
		return 0;
	if (err) {
		*extack = why;
		return err;
	}
	err = hb_cgroup_freeze(&root, group->target, false);
	path_put(&root);
	return err;
}

int hb_lease_release(struct hb_group *group, struct netlink_ext_ack *extack)
{
	const struct hb_terms *terms = &group->q.terms;
	bool held = hb_lease_is_held(group, false);
	int err;

	if (!held && terms->fence == HB_FENCE_CGROUP && !terms->dry_run) {
		err = hb_lease_thaw(group, extack);
		if (err)
			return err;
	}
	spin_lock_bh(&group->lock);
	/* A fence that has finished meanwhile needs another request. */
	if (held && group->q.lease_state != HB_LEASE_STATE_VALID)
		err = -EBUSY;
	else
		err = hb_quorum_release(&group->q, ktime_get_raw_ns());
	hb_group_wake_locked(group);
	spin_unlock_bh(&group->lock);
	if (!err)
		hb_lease_set_guard(group, NULL);
	return hb_lease_refuse(err, extack);
}

void hb_lease_abandon(struct hb_group *group)
{
	struct hb_quorum *q = &group->q;

	if (hb_lease_is_held(group, false)) {
		spin_lock_bh(&group->lock);
		q->lapsed = q->lease_state == HB_LEASE_STATE_VALID;
		q->lease_ns = min(q->lease_ns, ktime_get_raw_ns());
		hb_group_wake_locked(group);
		spin_unlock_bh(&group->lock);
		wait_event(group->wait, hb_lease_is_struck(group));
		/* The watchdog stays open until it resets the machine. */
		if (group->guard && group->guard->watchdog)
			get_file(group->guard->watchdog);
	}
	hb_lease_set_guard(group, NULL);
}
