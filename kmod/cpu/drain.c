// SPDX-License-Identifier: GPL-2.0
/* Has everything that had arrived by a certain time been heard? CPUs and
 * threads may have yet to read it.
 *
 * A CPU that is asked schedules a tasklet from an interrupt. The receive
 * softirq comes before tasklets in the same pass. So when the tasklet runs, the
 * CPU has read its queues, or it has used up its budget and left something in
 * them. Then the tasklet runs once more. Before 6.5, only a tasklet makes an
 * interrupt run softirqs that were left to ksoftirqd.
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
#include "cpu/stall.h"
#include "cpu/timer.h"

static bool drain_enabled = true;
module_param_named(drain, drain_enabled, bool, 0644);
MODULE_PARM_DESC(drain, "hear all that is queued before a peer is judged");

/* 64 budgets of the receive softirq, 300 packets each, empty any queue that
 * was not filled meanwhile. A flood that fills it does not put off verdicts.
 */
#define HB_DRAIN_BUDGETS	64
/* How often a beat can be steered to a CPU that has already answered */
#define HB_DRAIN_HOPS		2
/* A thread that ran for so long has read any ring of a card. */
#define HB_DRAIN_THREAD_NS	(10 * NSEC_PER_MSEC)
/* A CPU or a thread that is silent for so long will not answer soon. */
#define HB_DRAIN_PATIENCE_NS	NSEC_PER_SEC
/* A hypervisor may stop a CPU for so long. The CPU may hold what another node
 * on this machine has sent.
 */
#define HB_DRAIN_PAUSE_NS	(100 * NSEC_PER_MSEC)

/**
 * struct hb_drain_cpu - the state of asking a CPU
 * @csd: asks it
 * @alarm: schedules @tasklet, with PREEMPT_RT
 * @tasklet: comes after the receive softirq
 * @budgets: how often the CPU has used up its budget since it was asked
 * @asked_ns: when the question was asked that the CPU has yet to answer, or 0
 * @done_ns: the CPU has read what had arrived by then
 */
struct hb_drain_cpu {
	call_single_data_t csd;
	struct hrtimer alarm;
	struct tasklet_struct tasklet;
	unsigned int budgets;
	atomic64_t asked_ns;
	atomic64_t done_ns;
};

static DEFINE_PER_CPU_ALIGNED(struct hb_drain_cpu, hb_drain_cpu);

/* Has this CPU something to receive: devices to be polled, or a backlog? */
static bool hb_drain_rx_pending(void)
{
	const struct softnet_data *sd = this_cpu_ptr(&softnet_data);

	/* With PREEMPT_RT a judge may have come before who is reading. */
	return compat_in_net_rx_action(sd) || !list_empty(&sd->poll_list) ||
	       !skb_queue_empty_lockless(&sd->input_pkt_queue) ||
	       !skb_queue_empty_lockless(&sd->process_queue);
}

static void hb_drain_tasklet(struct tasklet_struct *tasklet)
{
	struct hb_drain_cpu *dc = from_tasklet(dc, tasklet, tasklet);
	u64 asked = atomic64_read(&dc->asked_ns), now = ktime_get_ns();
	u64 late = hb_timer_late_ns(now);

	/* Who waits for this CPU learns first whether it stood still. A CPU
	 * without timers knows this only from the age of the question.
	 */
	if (!dc->budgets && now > asked)
		late = max(late, now - asked);
	hb_stall_note(now, late);
	if (hb_drain_rx_pending() && ++dc->budgets < HB_DRAIN_BUDGETS) {
		tasklet_schedule(tasklet);
		return;
	}
	dc->budgets = 0;
	atomic64_set(&dc->done_ns, asked);
	/* Pairs with hb_drain_exit(), and with who asks next. */
	atomic64_set_release(&dc->asked_ns, 0);
}

/* In a thread of this CPU */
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
		hrtimer_start(&dc->alarm, 0, HRTIMER_MODE_REL_PINNED_SOFT);
	else
		tasklet_schedule(&dc->tasklet);
}

/* Has a CPU read what had arrived by @since? If it is still busy with an older
 * question, it is asked again afterwards.
 */
static bool hb_drain_cpu_done(int cpu, u64 since, u64 patience_ns)
{
	struct hb_drain_cpu *dc = per_cpu_ptr(&hb_drain_cpu, cpu);
	u64 now = ktime_get_ns(), asked;

	if (atomic64_read(&dc->done_ns) >= since)
		return true;
	asked = atomic64_cmpxchg(&dc->asked_ns, 0, now);
	if (asked)
		return now > asked + patience_ns;
	if (!smp_call_function_single_async(cpu, &dc->csd))
		return false;
	/* It goes offline, and its backlog to another CPU. */
	atomic64_set(&dc->asked_ns, 0);
	return true;
}

bool hb_drain_cpu_ran(int cpu, u64 since)
{
	return cpu == smp_processor_id() ||
	       hb_drain_cpu_done(cpu, since, HB_DRAIN_PATIENCE_NS);
}

/* With receive packet steering (RPS), a beat passes CPUs that do not hear the
 * peer.
 */
static bool hb_drain_is_steered(void)
{
#ifdef CONFIG_RPS
	return static_branch_unlikely(&rps_needed);
#else
	return false;
#endif
}

static bool hb_drain_others_done(const struct hb_drain_query *query, u64 since,
				 int *cpu)
{
	int other, self = smp_processor_id();
	u64 patience = clamp_t(u64, query->patience_ns, HB_DRAIN_PAUSE_NS,
			       HB_DRAIN_PATIENCE_NS);
	bool done = true, hears;

	for_each_online_cpu(other) {
		hears = other == query->rx_cpu;
		if (other == self || (!hears && !hb_timer_is_welcome(other)))
			continue;
		if (hb_drain_cpu_done(other, since,
				      hears || hb_drain_is_steered() ?
				      HB_DRAIN_PATIENCE_NS : patience))
			continue;
		*cpu = other;
		done = false;
	}
	return done;
}

static bool hb_drain_self_done(const struct hb_drain_query *query, int *cpu)
{
	if (!hb_drain_rx_pending())
		return true;
	*cpu = smp_processor_id();
	return hb_drain_cpu_done(*cpu, query->deadline, HB_DRAIN_PATIENCE_NS);
}

/**
 * struct hb_drain_look - a look at the threads of a device
 * @drain: what was seen before
 * @n: threads seen so far in this look
 * @cpu: where the thread is that has to be waited for
 */
struct hb_drain_look {
	struct hb_drain *drain;
	unsigned int n;
	int cpu;
};

/* Has a thread read what there was when it was looked at first? */
static bool hb_drain_thread_done(const struct napi_struct *napi,
				 const struct task_struct *thread, u64 *ran_ns)
{
	u64 ran = READ_ONCE(thread->se.sum_exec_runtime);

	if (!test_bit(NAPI_STATE_SCHED, &napi->state))
		return true;
	if (!*ran_ns)
		*ran_ns = max(ran, 1ULL);
	return ran > *ran_ns + HB_DRAIN_THREAD_NS;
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
		thread = READ_ONCE(napi->thread);
		/* One queue can be switched without the others, so
		 * dev->threaded would not tell.
		 */
		if (!thread || !test_bit(NAPI_STATE_THREADED, &napi->state) ||
		    look->n++ < drain->threads)
			continue;
		if (!hb_drain_thread_done(napi, thread, &drain->ran_ns)) {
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
	struct hb_drain_look look = { .drain = drain };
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
	if (drain->deadline != query->deadline)
		*drain = (struct hb_drain) {
			.deadline = query->deadline,
			.since = query->deadline,
		};
	while (hb_drain_others_done(query, drain->since, cpu) &&
	       hb_drain_threads_done(drain, query, cpu)) {
		/* This CPU is last, because others may leave a beat to it. */
		if (!hb_drain_is_steered() || drain->hops == HB_DRAIN_HOPS)
			return hb_drain_self_done(query, cpu);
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
		INIT_CSD(&dc->csd, hb_drain_asked, dc);
		hrtimer_setup(&dc->alarm, hb_drain_alarm, CLOCK_MONOTONIC,
			      HRTIMER_MODE_REL_PINNED_SOFT);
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
