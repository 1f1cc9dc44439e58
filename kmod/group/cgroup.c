// SPDX-License-Identifier: GPL-2.0
/* Stop the processes of a cgroup, and keep the cgroup dead.
 *
 * The files of cgroups cannot do this. cgroup.kill waits for a mutex, which
 * takes any time. systemd resets cgroup.freeze when it restarts a service.
 */
#include <linux/binfmts.h>
#include <linux/cgroup.h>
#include <linux/module.h>
#include <linux/sched/signal.h>
#include <uapi/linux/hb.h>

#include "group/cgroup.h"

static DEFINE_SPINLOCK(hb_bans_lock);	/* protects hb_bans; taken in softirq */
static LIST_HEAD(hb_bans);
static DEFINE_MUTEX(hb_gate_lock);	/* protects hb_gate_used */
static bool hb_gate_used;

/* The last answer; most threads are in the cgroup of the thread before. */
struct hb_cgroup_memo {
	const void *cgroup;
	bool inside;
};

#ifdef CONFIG_CGROUPS
static bool hb_cgroup_is(const char *name, struct cgroup *cgroup)
{
	char path[HB_FENCE_TARGET_MAX + sizeof("/x")] = "";

	return cgroup_path(cgroup, path, sizeof(path)) > 0 &&
	       !strcmp(path + 1, name);
}

/* Users can nest cgroups very deeply, so only a short path is computed. */
static bool hb_cgroup_is_below(const char *name, struct cgroup *cgroup)
{
	const char *pos;
	int level = 1;

	for (pos = name; *pos; pos++)
		level += *pos == '/';
	cgroup = cgroup_ancestor(cgroup, level);
	return cgroup && hb_cgroup_is(name, cgroup);
}

static bool hb_cgroup_has(const char *name, struct task_struct *task,
			  struct hb_cgroup_memo *memo)
{
	struct cgroup *cgroup = task_dfl_cgroup(task);

	if (cgroup != memo->cgroup) {
		memo->cgroup = cgroup;
		memo->inside = !*name || hb_cgroup_is_below(name, cgroup);
	}
	return memo->inside;
}

/* A container sees only a part of the tree, with other names. */
static bool hb_cgroup_exists(const char *name)
{
	struct cgroup *cgroup = cgroup_get_from_path(name);
	bool same;

	if (IS_ERR(cgroup))
		return false;
	same = hb_cgroup_is(name, cgroup);
	cgroup_put(cgroup);
	return same;
}
#else
static bool hb_cgroup_has(const char *name, struct task_struct *task,
			  struct hb_cgroup_memo *memo)
{
	return !*name;
}

static bool hb_cgroup_exists(const char *name)
{
	return false;
}
#endif

/* A process that has passed before a ban is in the cgroup, and gets killed. */
static int hb_gate_pass(struct linux_binprm *bprm)
{
	int err = -ENOEXEC;
	struct hb_ban *ban;

	/* The fence must not wait for this lock. Pairs with hb_cgroup_ban(). */
	smp_mb();
	if (list_empty(&hb_bans))
		return err;
	rcu_read_lock();
	spin_lock_bh(&hb_bans_lock);
	list_for_each_entry(ban, &hb_bans, list) {
		struct hb_cgroup_memo memo = {};

		if (hb_cgroup_has(ban->name, current, &memo))
			err = -EPERM;
	}
	spin_unlock_bh(&hb_bans_lock);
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

bool hb_cgroup_prepare(const char *name)
{
	if (!hb_cgroup_exists(name))
		return false;
	mutex_lock(&hb_gate_lock);
	if (!hb_gate_used)
		insert_binfmt(&hb_gate);
	hb_gate_used = true;
	mutex_unlock(&hb_gate_lock);
	return true;
}

void hb_cgroup_exit(void)
{
	if (hb_gate_used)
		unregister_binfmt(&hb_gate);
}

void hb_cgroup_ban(struct hb_ban *ban, bool on)
{
	spin_lock_bh(&hb_bans_lock);
	list_del_init(&ban->list);
	if (on)
		list_add(&ban->list, &hb_bans);
	spin_unlock_bh(&hb_bans_lock);
	/* A process sees the ban, or hb_cgroup_kill() sees its cgroup. */
	smp_mb();
}

/* A parent with SIGKILL cannot fork, and older children are later in the list.
 * But fork() lists a child before the child joins its cgroup.
 */
static bool hb_cgroup_hits(const char *name, struct task_struct *task,
			   struct hb_cgroup_memo *memo)
{
	/* Pairs with the locks in cgroup_post_fork(). */
	if (smp_load_acquire(&task->__state) == TASK_NEW &&
	    hb_cgroup_has(name, rcu_dereference(task->real_parent), memo))
		return true;
	return hb_cgroup_has(name, task, memo);
}

unsigned int hb_cgroup_kill(const char *name, bool dry_run)
{
	struct task_struct *process, *thread;
	struct hb_cgroup_memo memo = {};
	unsigned int n = 0;

	rcu_read_lock();
	for_each_process(process) {
		if (process->flags & PF_KTHREAD || is_global_init(process))
			continue;
		/* With lockdep, for_each_thread() is not for modules. */
		list_for_each_entry_rcu(thread, &process->signal->thread_head,
					thread_node) {
			if (thread->flags & PF_EXITING ||
			    !hb_cgroup_hits(name, thread, &memo))
				continue;
			if (!dry_run)
				kill_pid(task_tgid(process), SIGKILL, 1);
			n++;
			break;
		}
	}
	rcu_read_unlock();
	return n;
}
