// SPDX-License-Identifier: GPL-2.0
/* Stop the processes of a cgroup, and keep the cgroup dead.
 *
 * The files of cgroups cannot do this. cgroup.kill waits for a mutex, which
 * takes any time. systemd resets cgroup.freeze when it restarts a service.
 */
#include <linux/binfmts.h>
#include <linux/cgroup.h>
#include <linux/module.h>
#include <linux/rculist.h>
#include <linux/sched/signal.h>
#include <linux/timekeeping.h>
#include <uapi/linux/hb.h>

#include "group/cgroup.h"

/* A visit looks at the clock after so many processes and killed threads. */
#define HB_CGROUP_BATCH	1024

/* Protects hb_gate_used, and changes of hb_targets, which is read under RCU */
static DEFINE_MUTEX(hb_gate_lock);
static LIST_HEAD(hb_targets);
static bool hb_gate_used;

/**
 * struct hb_cgroup_memo - what a visit knows; computing a path is slow
 * @found: the cgroup with the target's name, or NULL
 * @other: the last cgroup at the target's level that had another name
 */
struct hb_cgroup_memo {
	struct cgroup *found;
	struct cgroup *other;
};

#ifdef CONFIG_CGROUPS
static bool hb_cgroup_is(const char *name, struct cgroup *cgroup)
{
	char path[HB_FENCE_TARGET_MAX + sizeof("/x")] = "";

	return cgroup_path(cgroup, path, sizeof(path)) > 0 &&
	       !strcmp(path + 1, name);
}

static struct hb_cgroup_memo hb_cgroup_recall(const struct hb_cgroup *target)
{
	struct cgroup *known = rcu_dereference(target->known);
	struct hb_cgroup_memo memo = {};

	if (known && READ_ONCE(known->self.flags) & CSS_ONLINE)
		memo.found = known;
	return memo;
}

/* Users can nest cgroups very deeply, so only a short path is computed. Older
 * kernels also take a step for each level to find an ancestor.
 */
static bool hb_cgroup_has(const struct hb_cgroup *target,
			  struct task_struct *task, struct hb_cgroup_memo *memo)
{
	struct cgroup *cgroup = task_dfl_cgroup(task);

	if (!*target->name)
		return true;
	if (memo->found)
		return cgroup_is_descendant(cgroup, memo->found);
	if (memo->other && cgroup_is_descendant(cgroup, memo->other))
		return false;
	cgroup = cgroup_ancestor(cgroup, target->level);
	if (cgroup && hb_cgroup_is(target->name, cgroup))
		memo->found = cgroup;
	else if (cgroup)
		memo->other = cgroup;
	return memo->found;
}

/* Only a threaded cgroup can hold a part of a process. */
static bool hb_cgroup_holds_whole(const struct hb_cgroup_memo *memo)
{
	return memo->found && READ_ONCE(memo->found->dom_cgrp) == memo->found;
}

/* A container sees only a part of the tree, with other names. Older kernels
 * would look the name up in the whole tree all the same.
 */
static struct cgroup *hb_cgroup_get(const char *name)
{
	struct cgroup *cgroup;

	if (cgroup_parent(current->nsproxy->cgroup_ns->root_cset->dfl_cgrp))
		return NULL;
	cgroup = cgroup_get_from_path(name);
	if (IS_ERR(cgroup))
		return NULL;
	if (hb_cgroup_is(name, cgroup))
		return cgroup;
	cgroup_put(cgroup);
	return NULL;
}

/* The kernel frees a cgroup only after a grace period. */
static void hb_cgroup_put(struct cgroup *cgroup)
{
	cgroup_put(cgroup);
}
#else
static struct hb_cgroup_memo hb_cgroup_recall(const struct hb_cgroup *target)
{
	return (struct hb_cgroup_memo) {};
}

static bool hb_cgroup_has(const struct hb_cgroup *target,
			  struct task_struct *task, struct hb_cgroup_memo *memo)
{
	return !*target->name;
}

static bool hb_cgroup_holds_whole(const struct hb_cgroup_memo *memo)
{
	return true;
}

static struct cgroup *hb_cgroup_get(const char *name)
{
	return NULL;
}

static void hb_cgroup_put(struct cgroup *cgroup)
{
}
#endif

/* A process that has passed before a ban is in the cgroup, and gets killed.
 * After EPERM or EACCES, systemd would give up CLONE_INTO_CGROUP for all units.
 */
static int hb_gate_pass(struct linux_binprm *bprm)
{
	struct hb_cgroup *target;
	int err = -ENOEXEC;

	/* Pairs with hb_cgroup_ban(). */
	smp_mb();
	rcu_read_lock();
	list_for_each_entry_rcu(target, &hb_targets, list) {
		struct hb_cgroup_memo memo = {};

		if (READ_ONCE(target->banned) &&
		    hb_cgroup_has(target, current, &memo))
			err = -ECANCELED;
	}
	rcu_read_unlock();
	return err;
}

/* A module can refuse execve() only as a binary format. This one loads nothing.
 * The kernel allows its removal only when nobody uses the module.
 */
static struct linux_binfmt hb_gate = {
	.module = THIS_MODULE,
	.load_binary = hb_gate_pass,
};

/* A target returns to the list without a grace period. It enters at the head,
 * so a reader that still stands on it misses no other target.
 */
static void hb_cgroup_know(struct hb_cgroup *target, struct cgroup *cgroup)
{
	struct cgroup *old;

	mutex_lock(&hb_gate_lock);
	old = rcu_replace_pointer(target->known, cgroup,
				  lockdep_is_held(&hb_gate_lock));
	if (cgroup && !old)
		list_add_rcu(&target->list, &hb_targets);
	if (old && !cgroup)
		list_del_rcu(&target->list);
	if (cgroup && !hb_gate_used) {
		insert_binfmt(&hb_gate);
		hb_gate_used = true;
	}
	mutex_unlock(&hb_gate_lock);
	if (old)
		hb_cgroup_put(old);
}

bool hb_cgroup_prepare(struct hb_cgroup *target)
{
	struct cgroup *cgroup = hb_cgroup_get(target->name);
	const char *pos;
	int level = 1;

	if (!cgroup)
		return false;
	for (pos = target->name; *pos; pos++)
		level += *pos == '/';
	if (!target->level)
		target->level = level;
	hb_cgroup_know(target, cgroup);
	return true;
}

void hb_cgroup_forget(struct hb_cgroup *target)
{
	hb_cgroup_ban(target, false);
	hb_cgroup_know(target, NULL);
}

void hb_cgroup_exit(void)
{
	if (hb_gate_used)
		unregister_binfmt(&hb_gate);
}

void hb_cgroup_ban(struct hb_cgroup *target, bool on)
{
	WRITE_ONCE(target->banned, on);
	/* A process sees the ban, or hb_cgroup_kill() sees its cgroup. */
	smp_mb();
}

/* A parent with SIGKILL cannot fork, and older children are later in the list.
 * But fork() lists a child before the child joins its cgroup.
 */
static bool hb_cgroup_hits(const struct hb_cgroup *target,
			   struct task_struct *process,
			   struct hb_cgroup_memo *memo)
{
	struct task_struct *thread;
	bool new;

	/* With lockdep, for_each_thread() is not for modules. */
	list_for_each_entry_rcu(thread, &process->signal->thread_head,
				thread_node) {
		/* The thread writes its flags without a lock. */
		if (data_race(thread->flags) & PF_EXITING)
			continue;
		/* Pairs with the locks in cgroup_post_fork(). */
		new = smp_load_acquire(&thread->__state) == TASK_NEW;
		if (new && hb_cgroup_has(target,
					 rcu_dereference(thread->real_parent),
					 memo))
			return true;
		if (hb_cgroup_has(target, thread, memo))
			return true;
		if (!new && hb_cgroup_holds_whole(memo))
			break;
	}
	return false;
}

struct hb_victims hb_cgroup_kill(const struct hb_cgroup *target, bool dry_run,
				 u64 give_up_ns)
{
	struct hb_victims victims = {};
	struct hb_cgroup_memo memo;
	struct task_struct *process;
	unsigned int visits = 0, look = HB_CGROUP_BATCH;

	rcu_read_lock();
	memo = hb_cgroup_recall(target);
	for_each_process(process) {
		/* Its other flags may change meanwhile. */
		if (data_race(process->flags) & PF_KTHREAD ||
		    is_global_init(process))
			continue;
		if (++visits + victims.threads >= look) {
			if (ktime_get_raw_ns() >= give_up_ns)
				break;
			look = visits + victims.threads + HB_CGROUP_BATCH;
		}
		if (!hb_cgroup_hits(target, process, &memo))
			continue;
		if (!dry_run)
			kill_pid(task_tgid(process), SIGKILL, 1);
		victims.processes++;
		victims.threads += get_nr_threads(process);
	}
	rcu_read_unlock();
	return victims;
}
