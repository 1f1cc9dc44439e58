// SPDX-License-Identifier: GPL-2.0
/* The kernel sends the heartbeats, so they go on while all processes hang. A
 * thread of hb-act therefore gives a pulse, whose loss demotes this node. Only
 * a thread that lives owes the next pulse: the end of one daemon is no hang.
 */
#include <linux/netlink.h>
#include <linux/notifier.h>
#include <linux/pid.h>
#include <linux/sched.h>

#include "floating/floating.h"
#include "floating/pulse.h"

#define HB_PULSE_LASTS_NS	(2ULL * NSEC_PER_SEC)

void hb_pulse_take(struct hb_net *hn, u32 portid)
{
	struct pid *thread = get_task_pid(current, PIDTYPE_PID);
	struct hb_pulse *pulse = &hn->pulse;
	u64 due, now = ktime_get_ns();

	spin_lock_bh(&pulse->lock);
	due = atomic64_xchg(&pulse->due_ns, now + HB_PULSE_LASTS_NS);
	pulse->portid = portid;
	swap(pulse->thread, thread);
	spin_unlock_bh(&pulse->lock);
	put_pid(thread);
	if (now >= due)
		hb_floating_step_all(hn);
}

/* A process that has crashed keeps its socket until its core is written. */
static bool hb_pulse_thread_lives(struct hb_pulse *pulse)
{
	struct task_struct *task;
	bool lives;

	spin_lock(&pulse->lock);
	rcu_read_lock();
	task = pid_task(pulse->thread, PIDTYPE_PID);
	/* Only the thread writes its flags, and it never clears these two. */
	lives = task && !(data_race(task->flags) & (PF_SIGNALED | PF_EXITING));
	rcu_read_unlock();
	spin_unlock(&pulse->lock);
	return lives;
}

u64 hb_pulse_due_ns(struct hb_net *hn, u64 now)
{
	u64 due = atomic64_read(&hn->pulse.due_ns);

	if (!due || (now >= due && !hb_pulse_thread_lives(&hn->pulse)))
		return U64_MAX;
	return due;
}

static void hb_pulse_close(struct hb_net *hn, u32 portid)
{
	struct hb_pulse *pulse = &hn->pulse;
	u64 due = 0;

	spin_lock_bh(&pulse->lock);
	if (pulse->portid == portid)
		due = atomic64_xchg(&pulse->due_ns, 0);
	spin_unlock_bh(&pulse->lock);
	if (due)
		hb_floating_step_all(hn);
}

static int hb_pulse_notify(struct notifier_block *block, unsigned long event,
			   void *data)
{
	const struct netlink_notify *closed = data;

	if (event == NETLINK_URELEASE && closed->protocol == NETLINK_GENERIC)
		hb_pulse_close(hb_net_of(closed->net), closed->portid);
	return NOTIFY_DONE;
}

static struct notifier_block hb_pulse_notifier = {
	.notifier_call = hb_pulse_notify,
};

void hb_pulse_init(void)
{
	netlink_register_notifier(&hb_pulse_notifier);
}

void hb_pulse_exit(void)
{
	netlink_unregister_notifier(&hb_pulse_notifier);
}
