// SPDX-License-Identifier: GPL-2.0
/* Stop the processes of a cgroup. The file cgroup.kill would do, but it waits
 * for a mutex, and that takes any time.
 */
#include <linux/cgroup.h>
#include <linux/file.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <linux/namei.h>
#include <linux/netlink.h>
#include <linux/sched/signal.h>
#include <uapi/linux/hb.h>

#include "group/cgroup.h"

static struct file *hb_cgroup_file(const struct path *root, const char *name)
{
	char path[HB_FENCE_TARGET_MAX + sizeof("/cgroup.freeze")];

	snprintf(path, sizeof(path), "%s/cgroup.freeze", name);
	return file_open_root(root, path, O_WRONLY, 0);
}

static bool hb_cgroup_find_root(struct path *root)
{
	if (kern_path("/sys/fs/cgroup", LOOKUP_FOLLOW, root))
		return false;
	/* A container sees only a part of the tree, with other names. */
	if (root->dentry->d_sb->s_magic == CGROUP2_SUPER_MAGIC &&
	    IS_ROOT(root->dentry))
		return true;
	path_put(root);
	return false;
}

int hb_cgroup_open(struct path *root, const char *name,
		   struct netlink_ext_ack *extack)
{
	struct file *file;

	if (!hb_cgroup_find_root(root)) {
		NL_SET_ERR_MSG(extack,
			       "the fence needs the root of cgroup v2 at /sys/fs/cgroup");
		return -ENODEV;
	}
	file = hb_cgroup_file(root, name);
	if (IS_ERR(file)) {
		NL_SET_ERR_MSG(extack,
			       "the cgroup of the fence is missing or read-only: start its slice first");
		path_put(root);
		return PTR_ERR(file);
	}
	fput(file);
	return 0;
}

int hb_cgroup_freeze(const struct path *root, const char *name, bool frozen)
{
	struct file *file = hb_cgroup_file(root, name);
	loff_t pos = 0;
	ssize_t ret;

	if (IS_ERR(file))
		return PTR_ERR(file);
	ret = kernel_write(file, frozen ? "1" : "0", 1, &pos);
	fput(file);
	return ret < 0 ? ret : 0;
}

/* The last answer; most threads are in the cgroup of the thread before. */
struct hb_cgroup_memo {
	const void *cgroup;
	bool inside;
};

static bool hb_cgroup_has(const char *name, struct task_struct *task,
			  struct hb_cgroup_memo *memo)
{
#ifdef CONFIG_CGROUPS
	struct cgroup *cgroup = task_dfl_cgroup(task);

	if (cgroup != memo->cgroup) {
		char path[HB_FENCE_TARGET_MAX + sizeof("//")] = "";
		size_t len = strlen(name);

		/* The beginning of a longer path is enough. */
		cgroup_path(cgroup, path, sizeof(path));
		memo->cgroup = cgroup;
		memo->inside = !strncmp(path + 1, name, len) &&
			       (!path[len + 1] || path[len + 1] == '/');
	}
#endif
	return !*name || memo->inside;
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
