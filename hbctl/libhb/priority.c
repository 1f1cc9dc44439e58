// SPDX-License-Identifier: LGPL-2.1-or-later
/* Run before all other processes, but never for long.
 *
 * SCHED_DEADLINE comes before every real-time priority, and needs no real-time
 * budget of the cgroup. Its reservation is small, and its period longer than
 * that of the module's threads, so these still get their time, and go first.
 * With SCHED_FLAG_RECLAIM, a burst of work is not cut at the reservation.
 *
 * So the kernel does not limit the thread, and this file does: a thread that
 * keeps computing is an ordinary one until it has paid its debt.
 */
#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <time.h>
#include <unistd.h>
#include <linux/sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>

#include "private.h"

#define NS_PER_MS	1000000ULL
#define NS_PER_SEC	(1000 * NS_PER_MS)

/* Next to the 5 % that the kernel reserves for ordinary processes, this lasts
 * for almost half of a period, which is more than the limit below allows. The
 * kernel would otherwise stop the thread until the next period, on an idle CPU.
 */
#define PERIOD_NS	(500 * NS_PER_MS)
#define RUNTIME_NS	(25 * NS_PER_MS)
/* Any number of subscribers can run. They leave this much for the daemons and
 * the fences, which may start later.
 */
#define SPARED_NS	(PERIOD_NS / 2)
/* See reservation_shrink() */
#define LAST_RUNTIME_NS	(RUNTIME_NS / 100)
/* Below the threads of the module */
#define FIFO_PRIORITY	98
#define TOP_PRIORITY	99
#define NICE		(-20)

/* The thread may use one part in SHARE of a CPU, and BURST_NS more. */
#define SHARE		4
#define BURST_NS	(100 * NS_PER_MS)
#define TICK_NS		(10 * NS_PER_MS)
/* It can be pending at an exec, and does no harm without a handler. */
#define TICK_SIGNAL	SIGURG

/* struct sched_attr, which old C libraries lack, and new ones define */
struct scheduling {
	uint32_t size, policy;
	uint64_t flags;
	int32_t nice;
	uint32_t priority;
	uint64_t runtime, deadline, period;
};

/**
 * struct guard - of the one protected thread. Once the timers run, only the
 *	handler of their signal changes this, except for @ending.
 * @process: a child has a copy of this structure, but no timers
 * @thread: gets the signal
 * @role: of the process
 * @tick: counts the CPU time of @thread
 * @pardon: expires at @paid_ns
 * @paid_ns: when the debt will be paid (CLOCK_MONOTONIC)
 * @demoted: @thread is an ordinary one until then
 * @ending: the process is about to end, so @thread reserves no time again
 */
static struct guard {
	pid_t process, thread;
	enum hb_role role;
	timer_t tick, pardon;
	uint64_t paid_ns;
	bool demoted;
	volatile sig_atomic_t ending;
} guard;

/* Threads and children are ordinary. SCHED_DEADLINE forbids them otherwise. */
static bool schedule(struct scheduling how)
{
	how.size = sizeof(how);
	how.flags |= SCHED_FLAG_RESET_ON_FORK;
	return !syscall(SYS_sched_setattr, 0, &how, 0);
}

static bool reserve(uint64_t runtime_ns)
{
	return schedule((struct scheduling){
		.policy = SCHED_DEADLINE, .flags = SCHED_FLAG_RECLAIM,
		.runtime = runtime_ns, .deadline = PERIOD_NS,
		.period = PERIOD_NS,
	});
}

static bool become_ordinary(void)
{
	return schedule((struct scheduling){
		.nice = getpriority(PRIO_PROCESS, 0),
	});
}

/* When a thread ends or leaves SCHED_DEADLINE, Linux takes its reservation back
 * from a timer at the 0-lag time, and panics if the thread's last CPU has gone
 * offline by then. In a small reservation, the remaining runtime counts for so
 * much that this time has passed, and Linux starts no timer. The caller must
 * leave the policy before it sleeps, because a wakeup cuts the runtime.
 */
static bool reservation_shrink(void)
{
	int policy = sched_getscheduler(0);

	return policy == (SCHED_DEADLINE | SCHED_RESET_ON_FORK) &&
	       reserve(LAST_RUNTIME_NS);
}

/* Only the protected thread can do this: if it sleeps on a CPU that is offline,
 * a change of its policy causes the same panic. An exit code can be a report,
 * so the thread takes the top priority. Linux puts it first in that queue.
 */
static void __attribute__((destructor)) reservation_end(void)
{
	static const struct scheduling top = {
		.policy = SCHED_FIFO, .priority = TOP_PRIORITY,
	};

	if (!guard.thread || guard.thread != gettid())
		return;
	guard.ending = true;
	if (reservation_shrink() && !schedule(top))
		become_ordinary();
}

static void on_fatal_signal(int number)
{
	struct sigaction now;

	/* A later handler of the program may call the one that it replaced. */
	if (sigaction(number, NULL, &now) || now.sa_handler != on_fatal_signal)
		return;
	reservation_end();
	signal(number, SIG_DFL);
	raise(number);
}

/* The usual ways to end a program. They do not end process 1. */
static void fatal_signals_catch(void)
{
	static const int numbers[] = {
		SIGHUP, SIGINT, SIGQUIT, SIGABRT, SIGPIPE, SIGTERM, 0,
	};
	const struct sigaction action = { .sa_handler = on_fatal_signal };
	struct sigaction old;

	if (getpid() == 1)
		return;
	for (const int *at = numbers; *at; at++) {
		if (!sigaction(*at, NULL, &old) && old.sa_handler == SIG_DFL)
			sigaction(*at, &action, NULL);
	}
}

/* The kernel refuses SCHED_DEADLINE if its time is all taken, or if the thread
 * may not use all CPUs. Only a trial tells how much time is left.
 */
static const char *promote(void)
{
	static const struct scheduling fifo = {
		.policy = SCHED_FIFO, .priority = FIFO_PRIORITY,
	};

	if ((guard.role == HB_ROLE_DAEMON || reserve(RUNTIME_NS + SPARED_NS)) &&
	    reserve(RUNTIME_NS)) {
		fatal_signals_catch();
		return NULL;
	}
	if (schedule(fifo))
		return "SCHED_DEADLINE is refused, so priority 99 can delay it";
	schedule((struct scheduling){ .nice = NICE });
	return "a real-time priority is refused, so any load can delay it";
}

static void debt_add(uint64_t now_ns, uint64_t used_ns)
{
	struct itimerspec paid = { };

	if (guard.paid_ns < now_ns)
		guard.paid_ns = now_ns;
	guard.paid_ns += SHARE * used_ns;
	if (guard.paid_ns <= now_ns + SHARE * BURST_NS)
		return;
	reservation_shrink();
	guard.demoted = become_ordinary();
	paid.it_value.tv_sec = (time_t)(guard.paid_ns / NS_PER_SEC);
	paid.it_value.tv_nsec = (long)(guard.paid_ns % NS_PER_SEC);
	if (guard.demoted)
		timer_settime(guard.pardon, TIMER_ABSTIME, &paid, NULL);
}

static void on_timer(int number, siginfo_t *info, void *context)
{
	int err = errno;
	struct timespec now;
	uint64_t now_ns;

	(void)number;
	(void)context;
	if (info->si_code != SI_TIMER || info->si_value.sival_ptr != &guard)
		return;
	clock_gettime(CLOCK_MONOTONIC, &now);
	now_ns = now.tv_sec * NS_PER_SEC + now.tv_nsec;
	if (!guard.demoted) {
		debt_add(now_ns, TICK_NS * (1 + info->si_overrun));
	} else if (now_ns >= guard.paid_ns && !guard.ending) {
		guard.demoted = false;
		promote();
	}
	errno = err;
}

/* The signal goes to this thread, and not to one of a library. */
static bool timers_start(void)
{
	const struct itimerspec every = { { 0, TICK_NS }, { 0, TICK_NS } };
	struct sigevent event = {
		.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = TICK_SIGNAL,
		.sigev_value.sival_ptr = &guard,
	};

	event._sigev_un._tid = gettid();
	if (timer_create(CLOCK_MONOTONIC, &event, &guard.pardon))
		return false;
	if (!timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &guard.tick))
		return !timer_settime(guard.tick, 0, &every, NULL);
	timer_delete(guard.pardon);
	return false;
}

/* Returns NULL, or else why this thread has no guard. */
static const char *guard_start(enum hb_role role)
{
	const struct sigaction action = {
		.sa_sigaction = on_timer, .sa_flags = SA_SIGINFO | SA_RESTART,
	};
	struct sigaction old;
	sigset_t set;

	if (guard.process == getpid())
		return guard.thread == gettid() ? NULL :
		       "another thread has taken the priority";
	sigaction(TICK_SIGNAL, NULL, &old);
	if (old.sa_handler != SIG_DFL && old.sa_handler != SIG_IGN &&
	    old.sa_sigaction != on_timer)
		return "it handles SIGURG itself, so it takes no priority";
	guard = (struct guard){ .role = role };
	sigemptyset(&set);
	sigaddset(&set, TICK_SIGNAL);
	if (sigaction(TICK_SIGNAL, &action, NULL) ||
	    sigprocmask(SIG_UNBLOCK, &set, NULL) || !timers_start())
		return "it has no CPU timer, so it takes no priority";
	guard.process = getpid();
	guard.thread = gettid();
	return NULL;
}

/* After a reload, the process still has the policy that it took itself. */
static bool is_chosen_by_operator(void)
{
	int policy = sched_getscheduler(0);
	struct sched_param param = { };

	sched_getparam(0, &param);
	return (policy & ~SCHED_RESET_ON_FORK) != SCHED_OTHER &&
	       policy != (SCHED_DEADLINE | SCHED_RESET_ON_FORK) &&
	       (policy != (SCHED_FIFO | SCHED_RESET_ON_FORK) ||
		param.sched_priority != FIFO_PRIORITY);
}

const char *hb_priority_take(enum hb_role role)
{
	if (is_chosen_by_operator())
		return NULL;
	return guard_start(role) ?: guard.demoted ? NULL : promote();
}
