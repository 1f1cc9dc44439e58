/* SPDX-License-Identifier: GPL-2.0 */
/* Kernel threads that processes cannot keep from running. */
#ifndef _HB_THREAD_H
#define _HB_THREAD_H

#include <linux/types.h>

struct task_struct;

/**
 * struct hb_thread - a thread that may get SCHED_DEADLINE
 * @task: the thread, or NULL
 * @list: entry in the list of all such threads, under the lock of that list
 * @forbids_hotplug: it has called cpu_hotplug_disable()
 */
struct hb_thread {
	struct task_struct *task;
	struct list_head list;
	bool forbids_hotplug;
};

/**
 * hb_thread_create() - make a thread that user space cannot move
 * @thread: filled
 * @run: its function; it must cope with a wakeup at any time, even the first
 *	one, and must not wait for CPU hotplug
 * @data: argument of @run
 * @kind: the first part of its name
 * @name: the second part
 *
 * The thread may use all CPUs, and waits for wake_up_process().
 *
 * Context: process.
 * Return: 0, or an error of kthread_create().
 */
int hb_thread_create(struct hb_thread *thread, int (*run)(void *data),
		     void *data, const char *kind, const char *name);

/**
 * hb_thread_move() - bind a thread to a CPU
 * @thread: the thread
 * @cpu: the CPU; if it is offline, the thread stays where it is
 *
 * From Linux 7.0 on, no CPU can come or go until the thread ends.
 *
 * Context: process.
 */
void hb_thread_move(struct hb_thread *thread, int cpu);

/**
 * hb_thread_reserve() - let a thread run before all real-time priorities
 * @thread: the thread
 * @percent: its guaranteed part of a CPU; it also takes all free time
 *
 * Context: process.
 * Return: 0, or an error if SCHED_DEADLINE has no such time left.
 */
int hb_thread_reserve(struct hb_thread *thread, unsigned int percent);

/**
 * hb_thread_stop() - end a thread, if there is one
 * @thread: the thread
 *
 * Context: process.
 */
void hb_thread_stop(struct hb_thread *thread);

/**
 * hb_threads_leave_cpu() - take all threads off a CPU that goes offline
 * @cpu: the CPU, which is no longer active
 *
 * Context: a callback of CPU hotplug.
 */
void hb_threads_leave_cpu(unsigned int cpu);

/**
 * hb_thread_raise() - give any kernel thread the highest real-time priority
 * @task: the thread
 *
 * Context: process.
 */
void hb_thread_raise(struct task_struct *task);

#endif /* _HB_THREAD_H */
