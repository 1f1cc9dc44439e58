/* SPDX-License-Identifier: GPL-2.0 */
/* Kernel threads that processes cannot keep from running. */
#ifndef _HB_THREAD_H
#define _HB_THREAD_H

#include <linux/types.h>

struct kthread_worker;
struct task_struct;

/**
 * hb_thread_move() - bind a thread to another CPU
 * @thread: the thread; it may be woken
 * @cpu: the CPU; if it is offline, the thread stays where it is
 *
 * Context: process.
 */
void hb_thread_move(struct task_struct *thread, int cpu);

/**
 * hb_thread_reserve() - let a thread run before all real-time priorities
 * @thread: the thread; it may be woken
 * @percent: its guaranteed part of a CPU
 * @greedy: it also takes the time that nobody has reserved
 *
 * Context: process.
 * Return: 0, or an error if SCHED_DEADLINE has no such time left.
 */
int hb_thread_reserve(struct task_struct *thread, unsigned int percent,
		      bool greedy);

/**
 * hb_thread_stop() - kthread_stop() for a thread that may have reserved time
 * @thread: the thread; it must not wait for CPU hotplug
 *
 * Context: process.
 */
void hb_thread_stop(struct task_struct *thread);

/**
 * hb_thread_destroy_worker() - the same for kthread_destroy_worker()
 * @worker: the worker
 *
 * Context: process.
 */
void hb_thread_destroy_worker(struct kthread_worker *worker);

/**
 * hb_thread_raise() - give a thread the highest real-time priority
 * @thread: the thread
 *
 * Context: process.
 */
void hb_thread_raise(struct task_struct *thread);

#endif /* _HB_THREAD_H */
