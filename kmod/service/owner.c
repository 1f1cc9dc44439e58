// SPDX-License-Identifier: GPL-2.0
/* A process that reports for a service. The service ends with this process.
 *
 * Forked children keep the descriptor open, and a process frees its memory
 * before it closes its files. So an MMU notifier tells when the memory of the
 * process begins to go. That is the end of the process, or a new program in it.
 */
#include <linux/cred.h>
#include <linux/fs.h>
#include <linux/mmu_notifier.h>
#include <linux/pid.h>
#include <linux/sched/mm.h>
#include <linux/sched/signal.h>
#include <linux/sched/task.h>
#include <linux/siphash.h>
#include <linux/slab.h>
#include <linux/workqueue.h>

#include "cpu/drain.h"
#include "cpu/stall.h"
#include "cpu/timer.h"
#include "service/news.h"
#include "service/owner.h"
#include "service/services.h"

/* A service can come up this often at once, and then once in the price. So no
 * user can flood the listeners with events.
 */
#define HB_OWNER_PRICE_NS	NSEC_PER_SEC
#define HB_OWNER_CREDIT_NS	(10ULL * NSEC_PER_SEC)
/* Number of stalls that excuse a silence, as for peers */
#define HB_OWNER_EXCUSES	10
/* How soon to look whether another CPU has answered */
#define HB_OWNER_LOOK_MIN_NS	(20 * NSEC_PER_USEC)
#define HB_OWNER_LOOK_MAX_NS	NSEC_PER_MSEC

/**
 * struct hb_owner - a process that reports for a service
 * @hn: its node
 * @pid: the process
 * @first: its incarnation, if it has never stopped this service
 * @incarnation: that of this registration
 * @task: the thread that registered; keeps the exit code of the process
 * @mn: tells when the memory of the process goes
 * @mm: this memory, or NULL
 * @follow: looks for new memory of the process, and for its end
 * @reported_ns: when it reported last
 * @reporter: thread that did so; a report writes it and @ran_ns without a lock
 * @ran_ns: how long this thread had run by then
 * @frozen: it did not report in time; written under &hb_services.lock
 * @slot: number of the service, or -1 when the process has ended or the service
 *	was removed; like all that follows, under &hb_services.lock
 * @timer: judges the process
 * @untold: number of the first peer that @timer has still to tell, or 0
 * @excused_ns: end of the last stall of this node that was allowed for
 * @excuses: number of these stalls since the last report
 */
struct hb_owner {
	struct hb_net *hn;
	struct pid *pid;
	u64 first;
	u64 incarnation;
	struct task_struct *task;
	struct mmu_notifier mn;
	struct mm_struct *mm;
	struct delayed_work follow;
	atomic64_t reported_ns;
	pid_t reporter;
	u64 ran_ns;
	bool frozen;
	int slot;
	struct hb_timer timer;
	unsigned long untold;
	u64 excused_ns;
	u8 excuses;
};

static struct hb_served *hb_owner_served(const struct hb_owner *owner)
{
	return &owner->hn->services->served[owner->slot];
}

/* The state of the service, and whether the peers have to know */
static bool hb_owner_set_locked(struct hb_owner *owner, u8 state, u8 reason)
{
	struct hb_served *served = hb_owner_served(owner);

	served->state = state;
	served->reason = reason;
	return hb_services_update_locked(owner->hn, owner->slot);
}

/* Incarnations are derived, because a drawn number would change with a reload
 * of the module. They are no secret, so the key is none either.
 */
static const siphash_key_t hb_owner_key;

/* Linux uses the number of a process again, but not with the same start. Both
 * stay through an exec in any thread.
 */
static u64 hb_owner_first_incarnation(const char *name)
{
	u64 start_ns;

	rcu_read_lock();
	start_ns = READ_ONCE(current->group_leader)->start_time;
	rcu_read_unlock();
	return siphash_3u64(task_tgid_nr(current), start_ns,
			    siphash(name, strlen(name), &hb_owner_key),
			    &hb_owner_key) ?: 1;
}

static struct hb_stops *hb_owner_stops_locked(const struct hb_owner *owner)
{
	struct hb_stops *stops = owner->hn->services->stops;
	unsigned int i;

	for (i = 0; i < HB_SERVICES_MAX; i++) {
		if (stops[i].first == owner->first)
			return &stops[i];
	}
	return NULL;
}

/* The process reports for the service, as a new program if it has stopped. */
static void hb_owner_introduce_locked(struct hb_owner *owner)
{
	const struct hb_stops *stops = hb_owner_stops_locked(owner);
	struct hb_served *served = hb_owner_served(owner);

	owner->incarnation = owner->first;
	if (stops)
		owner->incarnation = siphash_2u64(stops->first, stops->n,
						  &hb_owner_key) ?: 1;
	served->incarnation = owner->incarnation;
	served->phase = HB_SERVICE_PHASE_RUNNING;
}

/* A process that has only closed its descriptor is still the same program. But
 * nobody will see its end, and a maintenance would hide the failure.
 */
static void hb_owner_note_end_locked(struct hb_owner *owner, u8 state)
{
	struct hb_stops *stops;

	hb_owner_served(owner)->phase = state == HB_SERVICE_STATE_EXITED ?
					HB_SERVICE_PHASE_ENDED :
					HB_SERVICE_PHASE_LEAVING;
	if (state != HB_SERVICE_STATE_STOPPED)
		return;
	stops = hb_owner_stops_locked(owner);
	if (!stops) {
		stops = &owner->hn->services->stops[owner->slot];
		*stops = (struct hb_stops) { .first = owner->first };
	}
	stops->n++;
}

/* The process no longer reports for the service. */
static void hb_owner_end(struct hb_owner *owner, u8 state, u8 reason)
{
	struct hb_services *services = owner->hn->services;
	bool news = false;

	/* If it never had a service, there may be no table. */
	if (READ_ONCE(owner->slot) < 0)
		return;
	spin_lock_bh(&services->lock);
	if (owner->slot >= 0) {
		hb_owner_note_end_locked(owner, state);
		news = hb_owner_set_locked(owner, state, reason);
		hb_owner_served(owner)->owner = NULL;
		WRITE_ONCE(owner->slot, -1);
	}
	spin_unlock_bh(&services->lock);
	if (news)
		hb_news_spread(owner->hn);
}

/* Has the process a thread that has not ended? */
static bool hb_owner_lives(struct hb_owner *owner, u8 *reason)
{
	const struct task_struct *task = owner->task;
	int code = READ_ONCE(task->signal->group_exit_code) ?:
		   READ_ONCE(task->exit_code);

	*reason = code & 0x7f ? HB_SERVICE_REASON_KILLED :
		  code ? HB_SERVICE_REASON_ERROR : HB_SERVICE_REASON_NONE;
	return atomic_read(&task->signal->live);
}

/* In the last thread of the process, or in whoever looked at its memory last.
 * mmu_notifier_unregister() calls this, too.
 */
static void hb_owner_release(struct mmu_notifier *mn, struct mm_struct *mm)
{
	struct hb_owner *owner = container_of(mn, struct hb_owner, mn);
	u8 reason = HB_SERVICE_REASON_NONE;

	if (READ_ONCE(owner->slot) < 0)
		return;
	if (hb_owner_lives(owner, &reason))
		mod_delayed_work(system_highpri_wq, &owner->follow, 0);
	else
		hb_owner_end(owner, HB_SERVICE_STATE_EXITED, reason);
}

static const struct mmu_notifier_ops hb_owner_mn_ops = {
	.release = hb_owner_release,
};

/* Fails without memory, and while the process has a signal. hb_owner_follow()
 * tries again. @mm is in use.
 */
static void hb_owner_listen(struct hb_owner *owner, struct mm_struct *mm)
{
	owner->mn.ops = &hb_owner_mn_ops;
	if (!mmu_notifier_register(&owner->mn, mm))
		owner->mm = mm;
}

static void hb_owner_ignore(struct hb_owner *owner)
{
	if (owner->mm)
		mmu_notifier_unregister(&owner->mn, owner->mm);
	owner->mm = NULL;
}

/* The memory of the process, or NULL. The main thread may have ended before the
 * others.
 */
static struct mm_struct *hb_owner_memory(const struct hb_owner *owner)
{
	struct task_struct *process, *thread;
	struct mm_struct *mm = NULL;

	rcu_read_lock();
	process = pid_task(owner->pid, PIDTYPE_TGID);
	if (process) {
		list_for_each_entry_rcu(thread, &process->signal->thread_head,
					thread_node) {
			mm = get_task_mm(thread);
			if (mm)
				break;
		}
	}
	rcu_read_unlock();
	return mm;
}

/* The process has begun a new program. If it ends meanwhile, mmput() tells.
 * hb_owner_ignore() may queue this work once more. It finds the same memory.
 *
 * The notifier is silent if a child shares the memory, as after vfork(). So the
 * work also runs once a second.
 */
static void hb_owner_follow(struct work_struct *work)
{
	struct hb_owner *owner = container_of(work, struct hb_owner,
					      follow.work);
	struct mm_struct *mm = hb_owner_memory(owner);
	u8 reason = HB_SERVICE_REASON_NONE;

	if (mm && mm != owner->mm && READ_ONCE(owner->slot) >= 0) {
		hb_owner_ignore(owner);
		hb_owner_listen(owner, mm);
	} else if (!mm && !hb_owner_lives(owner, &reason)) {
		hb_owner_end(owner, HB_SERVICE_STATE_EXITED, reason);
	}
	if (mm)
		mmput(mm);
	if (READ_ONCE(owner->slot) >= 0)
		queue_delayed_work(system_highpri_wq, &owner->follow, HZ);
}

/* The thread that reported last, or NULL. Under RCU. */
static struct task_struct *hb_owner_thread(const struct hb_owner *owner)
{
	return pid_task(find_pid_ns(READ_ONCE(owner->reporter), &init_pid_ns),
			PIDTYPE_PID);
}

static int hb_owner_cpu(const struct hb_owner *owner)
{
	struct task_struct *thread;
	int cpu;

	rcu_read_lock();
	thread = hb_owner_thread(owner);
	cpu = thread ? task_cpu(thread) : smp_processor_id();
	rcu_read_unlock();
	return cpu;
}

/* Did the thread that reported last want to run, but hardly did? */
static bool hb_owner_got_no_cpu(const struct hb_owner *owner, u64 silence)
{
	struct task_struct *thread;
	bool starved = false;

	rcu_read_lock();
	thread = hb_owner_thread(owner);
	if (thread)
		starved = task_is_running(thread) &&
			  /* A stale time only changes the verdict's reason. */
			  data_race(thread->se.sum_exec_runtime -
				    owner->ran_ns) < silence / 2;
	rcu_read_unlock();
	return starved;
}

/* When to judge again, or 0 if the process is frozen. A thread cannot report
 * while its CPU stands still, whatever its priority. So this CPU has to answer
 * first. If it has none of our timers, only a late answer tells of its stall.
 */
static u64 hb_owner_respite(struct hb_owner *owner, u64 reported, u64 detect,
			    u64 now)
{
	u64 since = max(reported, owner->excused_ns), due = since + detect;
	struct hb_stall stall;
	int cpu;

	if (due > now)
		return due;
	if (reported > owner->excused_ns)
		owner->excuses = 0;
	if (owner->excuses == HB_OWNER_EXCUSES)
		return 0;
	cpu = hb_owner_cpu(owner);
	if (!hb_drain_cpu_ran(cpu, due))
		return now + clamp_t(u64, (now - due) / 2, HB_OWNER_LOOK_MIN_NS,
				     HB_OWNER_LOOK_MAX_NS);
	if (now - due > detect / 8)
		owner->excused_ns = now;
	else if (hb_stall_since(cpu, since, detect / 8, &stall) ||
		 hb_stall_since(smp_processor_id(), since, detect / 8, &stall))
		owner->excused_ns = stall.end_ns;
	else
		return 0;
	owner->excuses++;
	return owner->excused_ns + detect;
}

/* Returns whether the peers have to know. */
static bool hb_owner_judge_locked(struct hb_owner *owner)
{
	u64 reported = atomic64_read(&owner->reported_ns);
	u64 detect, again, now = ktime_get_ns();
	u8 reason;

	if (owner->slot < 0 || owner->frozen)
		return false;
	detect = (u64)hb_owner_served(owner)->detect_us * NSEC_PER_USEC;
	if (!detect)
		return false;
	/* While the machine goes to sleep and wakes up, no process runs. */
	if (READ_ONCE(owner->hn->asleep)) {
		hb_timer_arm(&owner->timer, now + detect);
		return false;
	}
	owner->excused_ns = max(owner->excused_ns,
				READ_ONCE(owner->hn->woke_ns));
	again = hb_owner_respite(owner, reported, detect, now);
	if (again) {
		hb_timer_arm(&owner->timer, again);
		return false;
	}
	WRITE_ONCE(owner->frozen, true);
	/* Pairs with hb_owner_report(): one of both sees the other. */
	smp_mb();
	if (atomic64_read(&owner->reported_ns) != reported) {
		WRITE_ONCE(owner->frozen, false);
		hb_timer_arm(&owner->timer, now);
		return false;
	}
	reason = hb_owner_got_no_cpu(owner, now - reported) ?
		 HB_SERVICE_REASON_NO_CPU : HB_SERVICE_REASON_SILENT;
	return hb_owner_set_locked(owner, HB_SERVICE_STATE_FROZEN, reason);
}

/* Whoever ends the owner between two parts tells all peers anew. */
static void hb_owner_judge(struct hb_timer *timer)
{
	struct hb_owner *owner = container_of(timer, struct hb_owner, timer);
	struct hb_net *hn = owner->hn;

	spin_lock(&hn->services->lock);
	if (hb_news_spread_part(hn, hb_owner_judge_locked(owner),
				&owner->untold) && owner->slot >= 0)
		hb_timer_arm(timer, ktime_get_ns());
	spin_unlock(&hn->services->lock);
}

/* @left_ns: what has to be left afterwards */
static bool hb_owner_pay_locked(struct hb_served *served, u64 left_ns)
{
	u64 now = ktime_get_ns();

	served->paid_ns = max(served->paid_ns, now);
	if (served->paid_ns + HB_OWNER_PRICE_NS + left_ns >
	    now + HB_OWNER_CREDIT_NS)
		return false;
	served->paid_ns += HB_OWNER_PRICE_NS;
	return true;
}

/* A process that comes and goes stays frozen, but the next one can register. */
static void hb_owner_thaw(struct hb_owner *owner)
{
	struct hb_services *services = owner->hn->services;
	bool news = false;

	spin_lock_bh(&services->lock);
	if (owner->slot >= 0 && owner->frozen &&
	    hb_owner_pay_locked(hb_owner_served(owner), HB_OWNER_PRICE_NS)) {
		WRITE_ONCE(owner->frozen, false);
		hb_timer_arm(&owner->timer, ktime_get_ns());
		news = hb_owner_set_locked(owner, HB_SERVICE_STATE_UP,
					   HB_SERVICE_REASON_NONE);
	}
	spin_unlock_bh(&services->lock);
	if (news)
		hb_news_spread(owner->hn);
}

static void hb_owner_note(struct hb_owner *owner)
{
	WRITE_ONCE(owner->reporter, current->pid);
	WRITE_ONCE(owner->ran_ns, READ_ONCE(current->se.sum_exec_runtime));
	atomic64_set(&owner->reported_ns, ktime_get_ns());
}

int hb_owner_report(struct hb_owner *owner, bool stop)
{
	if (task_tgid(current) != owner->pid)
		return -EPERM;
	if (READ_ONCE(owner->slot) < 0)
		return -ENOENT;
	if (stop) {
		hb_owner_end(owner, HB_SERVICE_STATE_STOPPED,
			     HB_SERVICE_REASON_NONE);
		return 0;
	}
	hb_owner_note(owner);
	/* Pairs with hb_owner_judge_locked(). */
	smp_mb();
	if (READ_ONCE(owner->frozen))
		hb_owner_thaw(owner);
	return 0;
}

void hb_owner_dismiss(struct hb_net *hn, u8 slot)
{
	struct hb_owner *owner;

	spin_lock_bh(&hn->services->lock);
	owner = hn->services->served[slot].owner;
	if (owner)
		WRITE_ONCE(owner->slot, -1);
	hn->services->served[slot].owner = NULL;
	spin_unlock_bh(&hn->services->lock);
}

void hb_owner_retime_locked(struct hb_owner *owner)
{
	u64 detect = (u64)hb_owner_served(owner)->detect_us * NSEC_PER_USEC;

	lockdep_assert_held(&owner->hn->services->lock);
	if (!detect) {
		WRITE_ONCE(owner->frozen, false);
		hb_owner_set_locked(owner, HB_SERVICE_STATE_UP,
				    HB_SERVICE_REASON_NONE);
		return;
	}
	/* The process itself may keep its CPU from running timers. */
	owner->timer.grace_ns = min_t(u64, detect / 4, NSEC_PER_SEC);
	owner->excused_ns = ktime_get_ns();
	hb_timer_arm(&owner->timer, owner->excused_ns);
}

u64 hb_owner_incarnation(const struct hb_owner *owner)
{
	return owner->incarnation;
}

pid_t hb_owner_pid(const struct hb_owner *owner)
{
	return pid_vnr(owner->pid);
}

/* Whoever opened the file decides. A program with more rights may write to it
 * without knowing what it is.
 */
static bool hb_owner_may_serve(const struct file *file, kuid_t user)
{
	return uid_eq(file->f_cred->euid, user) ||
	       file_ns_capable(file, &init_user_ns, CAP_NET_ADMIN);
}

static int hb_owner_begin(struct hb_owner *owner, int slot)
{
	struct hb_services *services = owner->hn->services;
	struct hb_served *served = &services->served[slot];
	int err = 0;

	spin_lock_bh(&services->lock);
	if (served->owner || *served->unit || served->deadline_us)
		err = -EBUSY;
	else if (!hb_owner_pay_locked(served, 0))
		err = -EAGAIN;
	if (!err) {
		served->owner = owner;
		served->by_process = true;
		WRITE_ONCE(owner->slot, slot);
		hb_owner_introduce_locked(owner);
		hb_owner_set_locked(owner, HB_SERVICE_STATE_UP,
				    HB_SERVICE_REASON_NONE);
		hb_owner_note(owner);
		hb_owner_retime_locked(owner);
	}
	spin_unlock_bh(&services->lock);
	return err;
}

/* The number of the service, or an error. The namespace's lock is held. */
static int hb_owner_find(struct hb_net *hn, const struct file *file,
			 const char *name)
{
	int slot = *name ? hb_services_find(hn, name) : -1;

	if (slot < 0)
		return -ENOENT;
	return hb_owner_may_serve(file, hn->services->served[slot].user) ?
	       slot : -EACCES;
}

struct hb_owner *hb_owner_new(struct hb_net *hn, const struct file *file,
			      const char *name)
{
	struct hb_owner *owner = kzalloc(sizeof(*owner), GFP_KERNEL_ACCOUNT);
	int slot, err;

	if (!owner)
		return ERR_PTR(-ENOMEM);
	owner->hn = hn;
	owner->slot = -1;
	owner->pid = get_pid(task_tgid(current));
	owner->first = hb_owner_first_incarnation(name);
	owner->task = get_task_struct(current);
	INIT_DELAYED_WORK(&owner->follow, hb_owner_follow);
	mutex_lock(&hn->lock);
	hb_timer_init(&owner->timer, hb_owner_judge, hn->share);
	slot = hb_owner_find(hn, file, name);
	err = slot < 0 ? slot : hb_owner_begin(owner, slot);
	mutex_unlock(&hn->lock);
	if (err) {
		hb_owner_free(owner);
		return ERR_PTR(err);
	}
	hb_news_spread(hn);
	hb_owner_listen(owner, current->mm);
	/* The worker has no signals. */
	queue_delayed_work(system_highpri_wq, &owner->follow,
			   owner->mm ? HZ : 0);
	return owner;
}

void hb_owner_free(struct hb_owner *owner)
{
	u8 reason = HB_SERVICE_REASON_NONE;
	bool lives = hb_owner_lives(owner, &reason);

	/* Many languages close their files on the way out of a crash. */
	if (lives)
		hb_owner_end(owner, HB_SERVICE_STATE_FAILED,
			     HB_SERVICE_REASON_CLOSED);
	else
		hb_owner_end(owner, HB_SERVICE_STATE_EXITED, reason);
	/* From now on, nothing arms the timer or changes what is listened to.
	 * Before, the work can have been queued once more.
	 */
	hb_timer_stop(&owner->timer);
	cancel_delayed_work_sync(&owner->follow);
	hb_owner_ignore(owner);
	cancel_delayed_work_sync(&owner->follow);
	put_task_struct(owner->task);
	put_pid(owner->pid);
	kfree(owner);
}
