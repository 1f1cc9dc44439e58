// SPDX-License-Identifier: GPL-2.0
/* Kernel threads that processes cannot keep from running. */
#include <linux/cpu.h>
#include <linux/delay.h>
#include <linux/jiffies.h>
#include <linux/kthread.h>
#include <linux/sched.h>
#include <linux/sched/prio.h>
#include <linux/sched/task.h>
#include <linux/time64.h>
#include <uapi/linux/sched/types.h>

#include "cpu/thread.h"

/* The earliest deadline runs first, and a thread that has used its time waits
 * for the next period. So the period is short.
 */
#define HB_THREAD_PERIOD_NS	(10 * NSEC_PER_MSEC)

/* A thread that sleeps still belongs to its last CPU, even if that is offline.
 * SCHED_DEADLINE then divides by zero when the thread changes. Waking it gives
 * it another CPU. The caller keeps CPUs from going offline.
 */
static void hb_thread_fetch(struct task_struct *thread)
{
	while (!cpu_active(task_cpu(thread))) {
		wake_up_process(thread);
		usleep_range(100, 200);
	}
}

void hb_thread_move(struct task_struct *thread, int cpu)
{
	cpus_read_lock();
	hb_thread_fetch(thread);
	set_cpus_allowed_ptr(thread, cpumask_of(cpu));
	cpus_read_unlock();
}

int hb_thread_reserve(struct task_struct *thread, unsigned int percent,
		      bool greedy)
{
	const struct sched_attr attr = {
		.size = sizeof(attr),
		.sched_policy = SCHED_DEADLINE,
		.sched_flags = greedy ? SCHED_FLAG_RECLAIM : 0,
		.sched_runtime = HB_THREAD_PERIOD_NS / 100 * percent,
		.sched_deadline = HB_THREAD_PERIOD_NS,
		.sched_period = HB_THREAD_PERIOD_NS,
	};
	int err;

	cpus_read_lock();
	hb_thread_fetch(thread);
	err = sched_setattr_nocheck(thread, &attr);
	cpus_read_unlock();
	return err;
}

/* SCHED_DEADLINE returns the time of a dead thread from a timer, and divides by
 * zero if the thread's last CPU has gone offline by then. If chrt has given the
 * thread another policy, it can keep its runtime for good.
 */
static bool hb_thread_is_reserved(const struct task_struct *thread)
{
	return READ_ONCE(thread->policy) == SCHED_DEADLINE &&
	       READ_ONCE(thread->dl.dl_runtime);
}

static void hb_thread_end(struct task_struct *thread,
			  struct kthread_worker *worker)
{
	unsigned long until;

	get_task_struct(thread);
	cpus_read_lock();
	if (worker)
		kthread_destroy_worker(worker);
	else
		kthread_stop(thread);
	until = jiffies + HZ;
	while (hb_thread_is_reserved(thread) && time_before(jiffies, until))
		usleep_range(500, 1000);
	if (hb_thread_is_reserved(thread))
		pr_warn("SCHED_DEADLINE still counts the ended thread %s; keep CPU %u online\n",
			thread->comm, task_cpu(thread));
	cpus_read_unlock();
	put_task_struct(thread);
}

void hb_thread_stop(struct task_struct *thread)
{
	hb_thread_end(thread, NULL);
}

void hb_thread_destroy_worker(struct kthread_worker *worker)
{
	hb_thread_end(worker->task, worker);
}

void hb_thread_raise(struct task_struct *thread)
{
	const struct sched_attr attr = {
		.size = sizeof(attr),
		.sched_policy = SCHED_FIFO,
		.sched_priority = MAX_RT_PRIO - 1,
	};

	sched_setattr_nocheck(thread, &attr);
}
