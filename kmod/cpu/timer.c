// SPDX-License-Identifier: GPL-2.0
/* A one-shot deadline on CLOCK_MONOTONIC that expires in softirq.
 *
 * Each CPU has a queue of timers. Two runners look after a queue: its owner,
 * the CPU itself, and a watcher, which is the next CPU. The owner calls a timer
 * at its deadline. The watcher comes a little later, the grace, and calls what
 * the owner has not called by then. A callback arms its timer on the CPU that
 * executes the callback. So all timers leave a CPU that is stuck.
 *
 * A runner has a hard hrtimer for the next time at which it may have work. The
 * hrtimer schedules a tasklet, and the tasklet calls the timers. Tasklets come
 * after the receive softirq in the same pass, so that a CPU hears the beats in
 * its queue before it judges anybody.
 *
 * Each namespace has a share of the CPU. While a share rests, its due timers
 * wait in a queue of their own, and the timers of other shares pass them.
 *
 * Soft hrtimers would do if softirqs always ran in time. But the kernel leaves
 * softirqs to ksoftirqd if they become pending late in a pass, after a tick.
 * The end of any later interrupt runs them, but no interrupt is set for soft
 * hrtimers until they have run. That may take until the next tick. Before 6.5
 * interrupts leave softirqs to ksoftirqd too, except tasklets
 * (SOFTIRQ_NOW_MASK). With PREEMPT_RT tasklets run in ksoftirqd, and soft
 * hrtimers in a thread of a higher priority.
 */
#include <linux/cpumask.h>
#include <linux/delay.h>
#include <linux/hrtimer.h>
#include <linux/interrupt.h>
#include <linux/moduleparam.h>
#include <linux/percpu.h>
#include <linux/sched/isolation.h>
#include <linux/smp.h>
#include <linux/spinlock.h>

#include "cpu/share.h"
#include "cpu/stall.h"
#include "cpu/timer.h"

static bool standby = true;
module_param(standby, bool, 0644);
MODULE_PARM_DESC(standby, "a CPU runs the timers of another one that is late");

/* Pinned: left to itself, a timer of an idle CPU moves to a busy one. */
#define HB_TIMER_MODE	(IS_ENABLED(CONFIG_PREEMPT_RT) ?	\
			 HRTIMER_MODE_ABS_PINNED_SOFT :		\
			 HRTIMER_MODE_ABS_PINNED_HARD)
/* How soon to interrupt again if softirqs may be left to ksoftirqd: after half
 * of the present lateness, so that others get time on an overloaded CPU.
 */
#define HB_TIMER_KICK_MIN_NS	(100 * NSEC_PER_USEC)
#define HB_TIMER_KICK_MAX_NS	(10 * NSEC_PER_MSEC)
/* After so long, a pass leaves the other due timers to the next pass. The
 * receive softirq runs in between.
 */
#define HB_TIMER_PASS_NS	(2 * NSEC_PER_MSEC)

struct hb_timers;

/**
 * struct hb_runner - a CPU that calls the timers of a queue
 * @timers: the queue
 * @at: when the runner may have something to do, or KTIME_MAX
 * @alarm: an interrupt at that time
 * @tasklet: calls the timers
 * @running: the timers are being called; then @alarm is set
 * @csd: sets @alarm on another CPU
 * @calls: how often @csd is under way; at most twice
 */
struct hb_runner {
	struct hb_timers *timers;
	atomic64_t at;
	struct hrtimer alarm;
	struct tasklet_struct tasklet;
	bool running;
	call_single_data_t csd;
	unsigned int calls;
};

/**
 * struct hb_timers - the timers of a CPU
 * @lock: protects all that follows, and which timers are in @queue
 * @queue: the timers, ordered by deadline
 * @newest: the timer that was put into @queue last, while it is there
 * @resting: shares that rest or have waiting timers, one bit each
 * @share: the shares
 * @grace_ns: how late the owner may be. The shortest grace of all timers since
 *	@watcher began to watch, or U64_MAX if nobody watches.
 * @owner: the CPU itself. If it goes offline, its alarm moves to another CPU,
 *	which calls the timers that are left.
 * @watcher: the next CPU, or the one after it if the next CPU is stuck
 * @spare: becomes @watcher when another CPU begins to watch. A CPU that is
 *	stuck can hold the tasklet of @watcher.
 * @pair: the memory of @watcher and @spare
 * @watcher_cpu: the CPU that has the alarm of @watcher
 */
struct hb_timers {
	raw_spinlock_t lock;	/* protects all that follows */
	struct timerqueue_head queue;
	struct timerqueue_node *newest;
	u64 resting;
	struct hb_share *share;
	u64 grace_ns;
	struct hb_runner owner;
	struct hb_runner *watcher;
	struct hb_runner *spare;
	struct hb_runner pair[2];
	int watcher_cpu;
};

static DEFINE_PER_CPU(struct hb_timers, hb_timers);
/* Too large for the room that all modules share in each CPU's variables */
static struct hb_share __percpu *hb_shares;

bool hb_timer_is_welcome(int cpu)
{
	return housekeeping_cpu(cpu, HK_TYPE_TIMER) &&
	       housekeeping_cpu(cpu, HK_TYPE_DOMAIN);
}

/* The next CPU after @last that is not isolated, or @cpu if all others are.
 * Never this CPU, whose isolation can end at any moment: it would execute a
 * call to itself at once, and wait for the lock that it holds.
 */
static int hb_timer_other_cpu(int cpu, int last)
{
	int next;

	for_each_cpu_wrap(next, cpu_online_mask, last + 1) {
		if (next != cpu && next != smp_processor_id() &&
		    hb_timer_is_welcome(next))
			return next;
	}
	return cpu;
}

/* The CPU on which this CPU arms timers */
static int hb_timer_home(void)
{
	int self = smp_processor_id();

	return hb_timer_is_welcome(self) ? self :
					   hb_timer_other_cpu(self, self);
}

void hb_timer_cpus(int *home, int *watcher)
{
	preempt_disable();
	*home = hb_timer_home();
	*watcher = *home;
	if (READ_ONCE(standby))
		*watcher = hb_timer_other_cpu(*home, *home);
	preempt_enable();
}

/* Does this CPU watch a queue? Its alarm may have come here because the CPU
 * that had it went offline.
 */
static bool hb_timers_watched_here(const struct hb_timers *timers)
{
	return timers->grace_ns != U64_MAX && READ_ONCE(standby) &&
	       timers != this_cpu_ptr(&hb_timers) &&
	       hb_timer_is_welcome(smp_processor_id());
}

/* The share whose rest ends first; there is one. */
static noinline struct hb_share *hb_timers_first_share(struct hb_timers *timers)
{
	struct hb_share *share, *first = NULL;
	u64 left;

	for (left = timers->resting; left; left &= left - 1) {
		share = &timers->share[__ffs64(left)];
		if (!first || share->resume < first->resume)
			first = share;
	}
	return first;
}

/* The grace counts from the deadline of a waiting timer, and not again after
 * each rest.
 */
static noinline ktime_t hb_timers_help_shares(struct hb_timers *timers)
{
	struct timerqueue_node *first;
	ktime_t at = KTIME_MAX, due;
	struct hb_share *share;
	u64 left;

	for (left = timers->resting; left; left &= left - 1) {
		share = &timers->share[__ffs64(left)];
		first = timerqueue_getnext(&share->waiting);
		due = first ? first->expires : share->resume;
		due = ktime_add_ns(due, timers->grace_ns);
		at = min(at, max(due, share->resume));
	}
	return at;
}

/* When has a runner something to do? */
static inline ktime_t hb_runner_next(const struct hb_runner *runner)
{
	struct hb_timers *timers = runner->timers;
	struct timerqueue_node *first = timerqueue_getnext(&timers->queue);
	ktime_t at = first ? first->expires : KTIME_MAX;

	if (runner == &timers->owner)
		return likely(!timers->resting) ? at :
		       min(at, hb_timers_first_share(timers)->resume);
	if (runner == timers->spare || !hb_timers_watched_here(timers))
		return KTIME_MAX;
	if (first)
		at = ktime_add_ns(at, timers->grace_ns);
	return likely(!timers->resting) ? at :
	       min(at, hb_timers_help_shares(timers));
}

static void hb_runner_set_alarm(struct hb_runner *runner)
{
	ktime_t at = hb_runner_next(runner);

	if (runner == runner->timers->watcher)
		runner->timers->watcher_cpu = smp_processor_id();
	atomic64_set(&runner->at, at);
	if (at != KTIME_MAX)
		hrtimer_start(&runner->alarm, at, HB_TIMER_MODE);
	else if (runner == runner->timers->watcher)
		runner->timers->grace_ns = U64_MAX;
}

/* Hard interrupt on the CPU that is to run */
static void hb_runner_called(void *info)
{
	struct hb_runner *runner = info;
	struct hb_timers *timers = runner->timers;

	raw_spin_lock(&timers->lock);
	WRITE_ONCE(runner->calls, runner->calls - 1);
	if (runner == timers->spare)
		swap(timers->watcher, timers->spare);
	hb_runner_set_alarm(runner);
	raw_spin_unlock(&timers->lock);
}

/* The lock is held. A call that is still under way will see all that was
 * changed before the lock is released.
 */
static void hb_runner_call(struct hb_runner *runner, int cpu)
{
	if (!smp_call_function_single_async(cpu, &runner->csd))
		WRITE_ONCE(runner->calls, runner->calls + 1);
}

/* Nobody watches, or the watcher would come too late. */
static void hb_timers_wake_watcher(struct hb_timers *timers, int cpu,
				   u64 grace_ns)
{
	int next = hb_timer_other_cpu(cpu, timers->watcher_cpu);

	if (next == cpu || !READ_ONCE(standby))
		return;
	timers->grace_ns = min(timers->grace_ns, grace_ns);
	hb_runner_call(timers->spare, next);
}

static u64 hb_runner_late_ns(const struct hb_runner *runner, ktime_t now)
{
	return max(now - atomic64_read(&runner->at), 0);
}

/* As timerqueue_add(). A timer of a batch goes right behind the one before it,
 * which saves the search.
 */
static bool hb_timers_add(struct hb_timers *timers, struct timerqueue_node *new)
{
	struct timerqueue_node *before = timers->newest;
	struct rb_node *parent, **link;

	timers->newest = new;
	if (!before || before->expires != new->expires)
		return timerqueue_add(&timers->queue, new);
	parent = &before->node;
	for (link = &parent->rb_right; *link; link = &parent->rb_left)
		parent = *link;
	rb_link_node(&new->node, parent, link);
	rb_insert_color(&new->node, &timers->queue.rb_root.rb_root);
	return false;
}

/* @queue is that of @timers, or of one of its shares. */
static void hb_timers_del(struct hb_timers *timers,
			  struct timerqueue_head *queue,
			  struct timerqueue_node *node)
{
	if (timers->newest == node)
		timers->newest = NULL;
	timerqueue_del(queue, node);
}

/* The first timer, no longer in the queue */
static struct hb_timer *hb_timers_pop(struct hb_timers *timers,
				      struct timerqueue_head *queue)
{
	struct timerqueue_node *first = timerqueue_getnext(queue);

	hb_timers_del(timers, queue, first);
	return container_of(first, struct hb_timer, node);
}

/* Verdicts are cheap, so they pass the heartbeats of their own share too. */
static bool hb_timer_must_wait(const struct hb_timers *timers,
			       const struct hb_timer *timer)
{
	return timers->resting & BIT_ULL(timer->share) && timer->sends;
}

/* A long pass must not lengthen a rest, or a CPU that is always behind would
 * starve the share. So the present time counts, and then the older deadline.
 */
static bool hb_timers_is_turn(struct hb_share *share,
			      const struct timerqueue_node *other)
{
	struct timerqueue_node *first = timerqueue_getnext(&share->waiting);

	if (first && other->expires <= first->expires)
		return false;
	return share->resume <= ktime_get();
}

/* One step while shares rest. Returns a timer to call, or NULL. */
static noinline struct hb_timer *hb_timers_sort(struct hb_timers *timers,
						ktime_t now)
{
	struct timerqueue_node *first = timerqueue_getnext(&timers->queue);
	struct hb_share *share = hb_timers_first_share(timers);
	struct hb_timer *timer;

	if (first && first->expires <= now) {
		timer = container_of(first, struct hb_timer, node);
		if (hb_timer_must_wait(timers, timer)) {
			hb_timers_del(timers, &timers->queue, first);
			timer->waits = true;
			timerqueue_add(&timers->share[timer->share].waiting,
				       first);
			return NULL;
		}
		if (!timer->sends || !hb_timers_is_turn(share, first))
			return hb_timers_pop(timers, &timers->queue);
	}
	if (!timerqueue_getnext(&share->waiting)) {
		timers->resting &= ~BIT_ULL(share - timers->share);
		return NULL;
	}
	timer = hb_timers_pop(timers, &share->waiting);
	timer->waits = false;
	return timer;
}

/* Each callback knows whether this CPU stood still before it, also if this
 * happened in the callback of another timer.
 */
static void hb_timer_call(struct hb_timer *timer, ktime_t due, ktime_t now)
{
	hb_stall_note(now, now - due);
	timer->expired(timer);
	/* Pairs with hb_timer_stop(). */
	atomic_dec_return_release(&timer->running);
}

/* This CPU calls timers. Other CPUs read it without a lock. */
static DEFINE_PER_CPU(bool, hb_timer_calling);

static bool hb_timers_have_due(struct hb_timers *timers, ktime_t since)
{
	struct timerqueue_node *first = timerqueue_getnext(&timers->queue);
	u64 left = timers->resting;
	struct hb_share *share;

	for (; !first || first->expires > since; left &= left - 1) {
		if (!left)
			return false;
		share = &timers->share[__ffs64(left)];
		first = timerqueue_getnext(&share->waiting);
	}
	return true;
}

bool hb_timer_is_behind(int cpu, u64 since)
{
	struct hb_timers *timers = per_cpu_ptr(&hb_timers, cpu);
	unsigned long flags;
	bool behind;

	if (!raw_spin_trylock_irqsave(&timers->lock, flags))
		return true;
	behind = hb_timers_have_due(timers, since);
	raw_spin_unlock_irqrestore(&timers->lock, flags);
	return behind || READ_ONCE(per_cpu(hb_timer_calling, cpu));
}

/* Takes one step, and lets interrupts in. @start is the present time if the
 * clock has just been read, or 0. Returns the same for the next step.
 */
static __always_inline ktime_t hb_timers_step(struct hb_timers *timers,
					      ktime_t due, ktime_t now,
					      ktime_t start)
	__must_hold(&timers->lock)
{
	struct hb_timer *timer = unlikely(timers->resting) ?
				 hb_timers_sort(timers, now) :
				 hb_timers_pop(timers, &timers->queue);
	ktime_t end;
	u8 id;

	if (unlikely(!timer)) {
		raw_spin_unlock_irq(&timers->lock);
		raw_spin_lock_irq(&timers->lock);
		return 0;
	}
	id = timer->share;
	atomic_inc(&timer->running);
	raw_spin_unlock_irq(&timers->lock);
	start = start ?: ktime_get();
	hb_timer_call(timer, due, start);
	raw_spin_lock_irq(&timers->lock);
	end = ktime_get();
	if (hb_share_charge(&timers->share[id], start, end))
		timers->resting |= BIT_ULL(id);
	return end;
}

/* Softirq */
static void hb_runner_run(struct hb_runner *runner)
{
	struct hb_timers *timers = runner->timers;
	ktime_t now, due, start;

	/* Another CPU may stand still while it holds this lock. */
	raw_spin_lock_irq(&timers->lock);
	now = ktime_get();
	due = hb_runner_next(runner);
	/* The watcher may have called all timers of a CPU that stood still. */
	if (due > now)
		hb_stall_note(now, hb_runner_late_ns(runner, now));
	if (runner == &timers->owner &&
	    hb_runner_late_ns(timers->watcher, now) > timers->grace_ns)
		hb_timers_wake_watcher(timers, smp_processor_id(), U64_MAX);
	runner->running = true;
	this_cpu_write(hb_timer_calling, true);
	for (start = now; due <= now && start < now + HB_TIMER_PASS_NS;
	     due = hb_runner_next(runner))
		start = hb_timers_step(timers, due, now, start);
	this_cpu_write(hb_timer_calling, false);
	runner->running = false;
	hb_runner_set_alarm(runner);
	raw_spin_unlock_irq(&timers->lock);
}

static void hb_runner_tasklet(struct tasklet_struct *tasklet)
{
	struct hb_runner *runner = from_tasklet(runner, tasklet, tasklet);

	hb_runner_run(runner);
}

/* Hard interrupt, but softirq with PREEMPT_RT. The end of a hard interrupt runs
 * the tasklet, unless softirqs run already. Then they may be left to ksoftirqd,
 * and another interrupt has to come. That one can arrive when the runner has
 * nothing left to do. It must not set yet another one, because these would go
 * on at the highest rate for as long as the CPU is busy with softirqs.
 */
static enum hrtimer_restart hb_runner_alarm(struct hrtimer *alarm)
{
	struct hb_runner *runner = container_of(alarm, struct hb_runner, alarm);
	u64 kick;

	if (IS_ENABLED(CONFIG_PREEMPT_RT)) {
		hb_runner_run(runner);
		return HRTIMER_NORESTART;
	}
	tasklet_schedule(&runner->tasklet);
	if (in_serving_softirq() && atomic64_read(&runner->at) != KTIME_MAX) {
		kick = clamp(hb_runner_late_ns(runner, ktime_get()) / 2,
			     HB_TIMER_KICK_MIN_NS, HB_TIMER_KICK_MAX_NS);
		hrtimer_start(alarm, kick, HRTIMER_MODE_REL_PINNED_HARD);
	}
	return HRTIMER_NORESTART;
}

void hb_timer_init(struct hb_timer *timer,
		   void (*expired)(struct hb_timer *timer), u8 share)
{
	timerqueue_init(&timer->node);
	timer->node.expires = 0;
	timer->expired = expired;
	timer->grace_ns = NSEC_PER_SEC;
	timer->cpu = raw_smp_processor_id();
	timer->share = share;
	timer->sends = false;
	timer->waits = false;
	atomic_set(&timer->running, 0);
}

/* Returns whether the timer was in the queue. */
static bool hb_timers_remove(struct hb_timers *timers, struct hb_timer *timer)
{
	if (RB_EMPTY_NODE(&timer->node.node))
		return false;
	hb_timers_del(timers, timer->waits ?
		      &timers->share[timer->share].waiting : &timers->queue,
		      &timer->node);
	timer->waits = false;
	return true;
}

/* Returns whether the timer was in a queue. */
static bool hb_timer_leave(struct hb_timer *timer)
{
	struct hb_timers *timers = per_cpu_ptr(&hb_timers, timer->cpu);
	unsigned long flags;
	bool left;

	raw_spin_lock_irqsave(&timers->lock, flags);
	left = hb_timers_remove(timers, timer);
	raw_spin_unlock_irqrestore(&timers->lock, flags);
	return left;
}

/* The first deadline has changed. */
static void hb_timers_wake_owner(struct hb_timers *timers, int cpu)
{
	if (cpu != smp_processor_id())
		hb_runner_call(&timers->owner, cpu);
	else if (!timers->owner.running)
		hb_runner_set_alarm(&timers->owner);
}

/* While interrupts are off, no CPU goes offline. */
void hb_timer_arm(struct hb_timer *timer, u64 at_ns)
{
	struct hb_timers *timers;
	unsigned long flags;
	int cpu;

	local_irq_save(flags);
	cpu = hb_timer_home();
	if (timer->cpu != cpu)
		hb_timer_leave(timer);
	timers = per_cpu_ptr(&hb_timers, cpu);
	raw_spin_lock(&timers->lock);
	hb_timers_remove(timers, timer);
	timer->cpu = cpu;
	timer->node.expires = ns_to_ktime(at_ns);
	if (hb_timers_add(timers, &timer->node))
		hb_timers_wake_owner(timers, cpu);
	if (num_online_cpus() > 1 &&
	    (timer->grace_ns < timers->grace_ns ||
	     at_ns + timer->grace_ns < atomic64_read(&timers->watcher->at)))
		hb_timers_wake_watcher(timers, cpu, timer->grace_ns);
	raw_spin_unlock(&timers->lock);
	local_irq_restore(flags);
}

void hb_timer_fetch(struct hb_timer *timer)
{
	if (timer->cpu != hb_timer_home() && hb_timer_leave(timer))
		hb_timer_arm(timer, hb_timer_deadline(timer));
}

void hb_timer_stop(struct hb_timer *timer)
{
	hb_timer_leave(timer);
	/* Pairs with hb_timer_call(). */
	while (atomic_read_acquire(&timer->running))
		usleep_range(20, 100);
}

u64 hb_timer_late_ns(u64 now)
{
	return hb_runner_late_ns(&this_cpu_ptr(&hb_timers)->owner, now);
}

static void hb_runner_init(struct hb_runner *runner, struct hb_timers *timers)
{
	runner->timers = timers;
	atomic64_set(&runner->at, KTIME_MAX);
	hrtimer_setup(&runner->alarm, hb_runner_alarm, CLOCK_MONOTONIC,
		      HB_TIMER_MODE);
	tasklet_setup(&runner->tasklet, hb_runner_tasklet);
	INIT_CSD(&runner->csd, hb_runner_called, runner);
}

int hb_timers_init(void)
{
	struct hb_timers *timers;
	int cpu;

	hb_shares = __alloc_percpu(HB_SHARES * sizeof(struct hb_share),
				   __alignof__(struct hb_share));
	if (!hb_shares)
		return -ENOMEM;
	for_each_possible_cpu(cpu) {
		timers = per_cpu_ptr(&hb_timers, cpu);
		raw_spin_lock_init(&timers->lock);
		timerqueue_init_head(&timers->queue);
		timers->share = per_cpu_ptr(hb_shares, cpu);
		timers->grace_ns = U64_MAX;
		timers->watcher_cpu = cpu;
		hb_runner_init(&timers->owner, timers);
		timers->watcher = &timers->pair[0];
		timers->spare = &timers->pair[1];
		hb_runner_init(timers->watcher, timers);
		hb_runner_init(timers->spare, timers);
	}
	return 0;
}

/* Nothing is in the queue, so nothing begins anew. */
static void hb_runner_exit(struct hb_runner *runner)
{
	while (READ_ONCE(runner->calls))
		usleep_range(20, 100);
	hrtimer_cancel(&runner->alarm);
	tasklet_kill(&runner->tasklet);
}

void hb_timers_exit(void)
{
	struct hb_timers *timers;
	int cpu;

	for_each_possible_cpu(cpu) {
		timers = per_cpu_ptr(&hb_timers, cpu);
		raw_spin_lock_irq(&timers->lock);
		timers->resting = 0;
		raw_spin_unlock_irq(&timers->lock);
		hb_runner_exit(&timers->owner);
		hb_runner_exit(&timers->pair[0]);
		hb_runner_exit(&timers->pair[1]);
	}
	free_percpu(hb_shares);
}
