// SPDX-License-Identifier: GPL-2.0
/* Has everything that had arrived by a certain time been heard? CPUs and
 * threads may have yet to read it.
 *
 * A CPU that is asked schedules a tasklet from an interrupt. The receive
 * softirq comes before tasklets in the same pass. So when the tasklet runs, the
 * CPU has read its queues, or it has used up its budget and left something in
 * them. Then the tasklet looks again a little later, until the old content is
 * read. A busy CPU may never have empty queues. Before 6.5, only a tasklet
 * makes an interrupt run softirqs that were left to ksoftirqd.
 *
 * With PREEMPT_RT the interrupt may not raise a softirq if it came to an idle
 * CPU (do_softirq_post_smp_call_flush()). There an hrtimer does, in a thread
 * whose priority administrators raise.
 */
#include <linux/atomic.h>
#include <linux/delay.h>
#include <linux/hrtimer.h>
#include <linux/interrupt.h>
#include <linux/moduleparam.h>
#include <linux/netdevice.h>
#include <linux/percpu.h>
#include <linux/rculist.h>
#include <linux/sched.h>
#include <linux/smp.h>
#include <linux/timekeeping.h>

#include "cpu/drain.h"
#include "cpu/softnet.h"
#include "cpu/stall.h"
#include "cpu/timer.h"

static bool drain_enabled = true;
module_param_named(drain, drain_enabled, bool, 0644);
MODULE_PARM_DESC(drain, "hear all that is queued before a peer is judged");

/* How often a beat can move to a queue that was already read */
#define HB_DRAIN_HOPS		2
/* A CPU or a thread that polls for so long has read any ring of a card. */
#define HB_DRAIN_BRIEF_MAX_NS	(10 * NSEC_PER_MSEC)
/* A CPU or a thread that needs so long will not answer soon. */
#define HB_DRAIN_PATIENCE_NS	NSEC_PER_SEC
/* How soon a CPU looks at its queues again, at first and at last */
#define HB_DRAIN_LOOK_MIN_NS	(10 * NSEC_PER_USEC)
#define HB_DRAIN_LOOK_MAX_NS	NSEC_PER_MSEC

#define HB_DRAIN_MODE	(IS_ENABLED(CONFIG_PREEMPT_RT) ?	\
			 HRTIMER_MODE_REL_PINNED_SOFT :		\
			 HRTIMER_MODE_REL_PINNED_HARD)

/**
 * struct hb_drain_cpu - the state of asking a CPU. All paths share a question.
 * @csd: asks the CPU
 * @alarm: schedules @tasklet
 * @tasklet: comes after the receive softirq. Only it uses the next four.
 * @began_ns: when it ran first for this question, or 0
 * @step_ns: since when it waits for the cards or for @mark
 * @marks: number of marks that it has set for this question
 * @mark: the backlog has to be read up to here
 * @cpu: the CPU. If it goes offline, @alarm and @tasklet move to another one.
 * @brief_ns: the shortest &hb_drain_query.brief_ns of those who wait
 * @asked_ns: when the question was asked that the CPU has yet to answer, or 0
 * @ran_ns: when @tasklet ran last
 * @done_ns: the CPU has read what had arrived by then
 */
struct hb_drain_cpu {
	call_single_data_t csd;
	struct hrtimer alarm;
	struct tasklet_struct tasklet;
	u64 began_ns;
	u64 step_ns;
	unsigned int marks;
	unsigned int mark;
	int cpu;
	u32 brief_ns;
	atomic64_t asked_ns;
	atomic64_t ran_ns;
	atomic64_t done_ns;
};

static DEFINE_PER_CPU_ALIGNED(struct hb_drain_cpu, hb_drain_cpu);

/* The cards come first, because their packets may go on to the backlog. Only
 * time limits the wait for them, as the length of their rings is unknown. A
 * bridge or a router on this machine puts a packet at the end of the backlog
 * again. So a backlog that took long is read once more for each hop.
 */
static bool hb_drain_has_read(struct hb_drain_cpu *dc, u64 now)
{
	bool brief = now - dc->step_ns < READ_ONCE(dc->brief_ns);

	if (!dc->marks) {
		if (brief && hb_softnet_polls(dc->cpu))
			return false;
	} else if (!hb_softnet_has_read(dc->cpu, dc->mark)) {
		return false;
	} else if (brief || dc->marks > HB_DRAIN_HOPS) {
		return true;
	}
	dc->step_ns = now;
	dc->marks++;
	dc->mark = hb_softnet_mark(dc->cpu);
	return !hb_softnet_has_backlog(dc->cpu);
}

static void hb_drain_tasklet(struct tasklet_struct *tasklet)
{
	struct hb_drain_cpu *dc = from_tasklet(dc, tasklet, tasklet);
	u64 asked = atomic64_read(&dc->asked_ns), now = ktime_get_ns();
	u64 late = hb_timer_late_ns(now), age = now > asked ? now - asked : 0;

	/* Who waits for this CPU learns first whether it stood still. A CPU
	 * without timers knows this only from the age of the question.
	 */
	if (!dc->began_ns) {
		late = max(late, age);
		dc->began_ns = now;
		dc->step_ns = now;
	}
	hb_stall_note(now, late);
	atomic64_set(&dc->ran_ns, now);
	if (!hb_drain_has_read(dc, now) && age < HB_DRAIN_PATIENCE_NS) {
		hrtimer_start(&dc->alarm,
			      clamp_t(u64, (now - dc->step_ns) / 4,
				      HB_DRAIN_LOOK_MIN_NS,
				      HB_DRAIN_LOOK_MAX_NS), HB_DRAIN_MODE);
		return;
	}
	atomic64_set(&dc->done_ns, dc->began_ns);
	dc->began_ns = 0;
	dc->marks = 0;
	/* Pairs with hb_drain_exit(), and with who asks next. */
	atomic64_set_release(&dc->asked_ns, 0);
}

/* Hard interrupt, but a thread of this CPU with PREEMPT_RT */
static enum hrtimer_restart hb_drain_alarm(struct hrtimer *alarm)
{
	struct hb_drain_cpu *dc = container_of(alarm, struct hb_drain_cpu,
					       alarm);

	tasklet_schedule(&dc->tasklet);
	return HRTIMER_NORESTART;
}

/* Hard interrupt on the CPU that is asked */
static void hb_drain_asked(void *info)
{
	struct hb_drain_cpu *dc = info;

	if (IS_ENABLED(CONFIG_PREEMPT_RT))
		hrtimer_start(&dc->alarm, 0, HB_DRAIN_MODE);
	else
		tasklet_schedule(&dc->tasklet);
}

static bool hb_drain_is_idle(int cpu)
{
	return !hb_softnet_has_backlog(cpu) && !hb_softnet_polls(cpu);
}

/* Has a CPU read what had arrived by @since? If it is still busy with an older
 * question, it is asked again afterwards.
 *
 * The heartbeats that this CPU sends can refill its own queues in each pass of
 * the timers. Then it is asked even if it is done, so that the answer is ready
 * for the verdicts of the next pass, and none of them has to wait.
 */
static bool hb_drain_cpu_done(int cpu, u64 since, u32 brief_ns)
{
	struct hb_drain_cpu *dc = per_cpu_ptr(&hb_drain_cpu, cpu);
	bool done = atomic64_read(&dc->done_ns) >= since;
	u64 now, asked;

	if (cpu == smp_processor_id() ? hb_drain_is_idle(cpu) : done)
		return true;
	now = ktime_get_ns();
	asked = atomic64_cmpxchg(&dc->asked_ns, 0, now);
	/* If two callers race here, the next look corrects it. */
	if (!asked || brief_ns < READ_ONCE(dc->brief_ns))
		WRITE_ONCE(dc->brief_ns, brief_ns);
	if (asked)
		return done || now > asked + HB_DRAIN_PATIENCE_NS;
	if (!smp_call_function_single_async(cpu, &dc->csd))
		return done;
	/* It goes offline, and its backlog to another CPU. */
	atomic64_set(&dc->asked_ns, 0);
	return true;
}

bool hb_drain_cpu_ran(int cpu, u64 since)
{
	return cpu == smp_processor_id() ||
	       atomic64_read(&per_cpu(hb_drain_cpu, cpu).ran_ns) >= since ||
	       hb_drain_cpu_done(cpu, since, HB_DRAIN_BRIEF_MAX_NS);
}

static u32 hb_drain_brief_ns(const struct hb_drain_query *query)
{
	return min_t(u64, query->brief_ns, HB_DRAIN_BRIEF_MAX_NS);
}

/* Can a beat wait in the queues of a CPU that has not heard the path? The flow
 * may have moved to any CPU with a backlog, or with a card to poll. A question
 * is cheaper than a search of the backlog, because all paths share it. So the
 * search is only for a CPU that is silent or isolated. What it finds is
 * remembered, because the packet is out of sight once the CPU begins to read.
 */
static bool hb_drain_may_hold(struct hb_drain *drain,
			      const struct hb_drain_query *query, int cpu)
{
	const struct hb_drain_cpu *dc = per_cpu_ptr(&hb_drain_cpu, cpu);
	u64 quiet;
	int found;

	if (hb_drain_is_idle(cpu))
		return false;
	quiet = max_t(u64, query->deadline, atomic64_read(&dc->ran_ns));
	if (hb_timer_is_welcome(cpu) &&
	    ktime_get_ns() < quiet + hb_drain_brief_ns(query))
		return true;
	found = hb_softnet_search(cpu, drain->hash, query->dev);
	if (found > 0)
		drain->holder = cpu + 1;
	return found;
}

/* Can a CPU have a beat, and pass it on to the CPU that hears the path? What
 * waits in a card is invisible, so the CPU that polls it always can.
 *
 * Behind a veth, the peer can be a node on this machine. Any CPU may then send
 * its beat, and have it before and after the backlog, where no search looks.
 * The three places are tested in the order in which a beat passes them, so that
 * it cannot slip through.
 */
static bool hb_drain_may_pass(struct hb_drain *drain,
			      const struct hb_drain_query *query, int cpu)
{
	bool sends = query->dev && query->dev->netdev_ops->ndo_get_peer_dev &&
		     cpu != smp_processor_id();

	if ((compat_is_alloc_cpu(cpu, drain->first_cpu) && !drain->hops) ||
	    cpu + 1 == drain->holder)
		return true;
	return (sends && hb_timer_is_behind(cpu, query->deadline)) ||
	       hb_drain_may_hold(drain, query, cpu) ||
	       (sends && hb_softnet_is_reading(cpu));
}

static bool hb_drain_cpus_done(struct hb_drain *drain,
			       const struct hb_drain_query *query, int *awaited)
{
	bool done = true;
	int cpu;

	for_each_online_cpu(cpu) {
		if (cpu != query->rx_cpu) {
			if (!hb_drain_may_pass(drain, query, cpu))
				continue;
			drain->passed = true;
		}
		if (hb_drain_cpu_done(cpu, drain->since,
				      hb_drain_brief_ns(query)))
			continue;
		/* This CPU runs, so name another one if there is one. */
		if (done || cpu != smp_processor_id())
			*awaited = cpu;
		done = false;
	}
	return done;
}

/**
 * struct hb_drain_look - a look at the threads of a device
 * @drain: what was seen before
 * @brief_ns: how long a thread may run
 * @n: threads seen so far in this look
 * @cpu: where the thread is that has to be waited for
 */
struct hb_drain_look {
	struct hb_drain *drain;
	u32 brief_ns;
	unsigned int n;
	int cpu;
};

/* Has a thread read what there was when it was looked at first? */
static bool hb_drain_thread_done(const struct napi_struct *napi,
				 const struct task_struct *thread,
				 const struct hb_drain_look *look)
{
	u32 ran = READ_ONCE(thread->se.sum_exec_runtime) | 1;
	struct hb_drain *drain = look->drain;

	if (!test_bit(NAPI_STATE_SCHED, &napi->state))
		return true;
	drain->passed = true;
	if (!drain->ran_ns)
		drain->ran_ns = ran;
	return ran - drain->ran_ns > look->brief_ns;
}

/* Stops at the first thread that is not done. */
static int hb_drain_see_threads(struct net_device *dev,
				struct netdev_nested_priv *priv)
{
	struct hb_drain_look *look = priv->data;
	struct hb_drain *drain = look->drain;
	const struct task_struct *thread;
	const struct napi_struct *napi;

	list_for_each_entry_rcu(napi, &dev->napi_list, dev_list) {
		thread = compat_napi_thread(napi);
		/* One queue can be switched without the others, so
		 * dev->threaded would not tell.
		 */
		if (!thread || !test_bit(NAPI_STATE_THREADED, &napi->state) ||
		    look->n++ < drain->threads)
			continue;
		if (!hb_drain_thread_done(napi, thread, look)) {
			look->cpu = task_cpu(thread);
			return 1;
		}
		drain->threads++;
		drain->ran_ns = 0;
	}
	return 0;
}

static bool hb_drain_threads_done(struct hb_drain *drain,
				  const struct hb_drain_query *query, int *cpu)
{
	struct hb_drain_look look = {
		.drain = drain,
		.brief_ns = hb_drain_brief_ns(query),
	};
	struct netdev_nested_priv priv = { .data = &look };

	if (!query->dev ||
	    (!hb_drain_see_threads(query->dev, &priv) &&
	     !netdev_walk_all_lower_dev_rcu(query->dev, hb_drain_see_threads,
					    &priv)) ||
	    ktime_get_ns() > query->deadline + HB_DRAIN_PATIENCE_NS)
		return true;
	*cpu = look.cpu;
	return false;
}

bool hb_drain_done(struct hb_drain *drain, const struct hb_drain_query *query,
		   int *cpu)
{
	if (!READ_ONCE(drain_enabled))
		return true;
	if (drain->since < query->deadline)
		*drain = (struct hb_drain) {
			.since = query->deadline,
			.first_cpu = drain->first_cpu,
			.hash = drain->hash,
		};
	while (hb_drain_cpus_done(drain, query, cpu) &&
	       hb_drain_threads_done(drain, query, cpu)) {
		if (!drain->passed || drain->hops == HB_DRAIN_HOPS)
			return true;
		drain->passed = false;
		drain->hops++;
		drain->since = ktime_get_ns();
	}
	return false;
}

void hb_drain_init(void)
{
	struct hb_drain_cpu *dc;
	int cpu;

	for_each_possible_cpu(cpu) {
		dc = per_cpu_ptr(&hb_drain_cpu, cpu);
		dc->cpu = cpu;
		INIT_CSD(&dc->csd, hb_drain_asked, dc);
		hrtimer_setup(&dc->alarm, hb_drain_alarm, CLOCK_MONOTONIC,
			      HB_DRAIN_MODE);
		tasklet_setup(&dc->tasklet, hb_drain_tasklet);
	}
}

void hb_drain_exit(void)
{
	struct hb_drain_cpu *dc;
	int cpu;

	for_each_possible_cpu(cpu) {
		dc = per_cpu_ptr(&hb_drain_cpu, cpu);
		while (atomic64_read_acquire(&dc->asked_ns))
			usleep_range(20, 100);
		hrtimer_cancel(&dc->alarm);
		tasklet_kill(&dc->tasklet);
	}
}
