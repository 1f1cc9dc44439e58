// SPDX-License-Identifier: GPL-2.0
/* The rules for the unit that the holder of a group runs, which only decide
 *
 * An ordinary run: this node becomes the holder, requests the lease, and starts
 * the unit. When the kernel recalls the lease, the node stops the unit, and
 * releases the lease as soon as the unit is idle.
 *
 * If the unit fails, the node rests: it is no candidate for ten seconds, so
 * another one takes over. It then comes last, until the unit has run here for a
 * minute.
 */
#include <stdio.h>

#include "base/array.h"
#include "base/clock.h"
#include "daemons/units/run-rules.h"

#define MINUTE_NS	(60 * NS_PER_SEC)
#define REST_NS		(10 * NS_PER_SEC)
/* As systemd's default for a start, because a job in the queue has no limit */
#define DOWN_NS		(90 * NS_PER_SEC)
/* The program has died unnoticed, or runs where the fence cannot reach it. */
#define EMPTY_NS	(3 * NS_PER_SEC)
/* Another daemon, such as Docker's, may still be starting a process. */
#define BAN_NS		(3 * NS_PER_SEC)
/* No event tells that a recall has ended, and the kernel is cheap to ask. */
#define KERNEL_REPEAT_NS	(100 * NS_PER_MS)
#define SYSTEMD_REPEAT_NS	NS_PER_SEC

static void give_up(struct run_memory *m, __u64 now)
{
	m->rests_ns = now + REST_NS;
	m->demoted = true;
	m->ends = 0;
	m->ends_ns[1] = m->ran_ns;
}

/* Only the time of work counts, so a long RestartSec hides no failure. */
void run_count_end(struct run_memory *m, __u64 now)
{
	bool third = ++m->ends >= 3 && m->ran_ns < m->ends_ns[0] + MINUTE_NS;

	m->ends_ns[0] = m->ends_ns[1];
	m->ends_ns[1] = m->ran_ns;
	if (third)
		give_up(m, now);
}

/* The unit has its lease, and hb has not stopped it. */
static void ends_take(struct run_memory *m, const struct run_facts *f,
		      __u64 now)
{
	__u32 ends = f->restarts > m->restarts ? f->restarts - m->restarts : 0;

	ends = m->started ? ends + f->idle : 0;
	if (m->active)
		m->ran_ns += now - m->seen_ns;
	if (m->active || f->active || !m->up_ns)
		m->up_ns = now;
	if (f->active && m->ran_ns >= m->ends_ns[1] + MINUTE_NS)
		m->demoted = false;
	if (!f->active || !f->empty)
		m->empty_ns = 0;
	else if (!m->empty_ns)
		m->empty_ns = now;
	if (m->empty_ns && now >= m->empty_ns + EMPTY_NS)
		give_up(m, now);
	if (f->failed || ((ends || f->queued) && now >= m->up_ns + DOWN_NS))
		give_up(m, now);
	while (ends-- && now >= m->rests_ns)
		run_count_end(m, now);
	m->started = !f->idle;
	m->active = f->active;
}

static void facts_take(struct run_memory *m, const struct run_facts *f,
		       __u64 now)
{
	m->stopped |= f->lease > HB_LEASE_STATE_VALID;
	if (f->lease == HB_LEASE_STATE_VALID && !m->stopped) {
		ends_take(m, f, now);
	} else {
		m->started = false;
		m->active = false;
		m->up_ns = 0;
		m->empty_ns = 0;
	}
	m->seen_ns = now;
	m->restarts = f->restarts;
	if (f->lease != HB_LEASE_STATE_EXPIRED)
		m->fenced_ns = 0;
	else if (!m->fenced_ns)
		m->fenced_ns = now;
	if (!m->stopped || !f->idle || (f->failed && now >= m->rests_ns))
		return;
	m->stopped = false;
	if (!f->populated && (m->step == RUN_STOP || m->step == RUN_KILL))
		m->step = RUN_WAIT;
}

enum hb_candidacy run_candidacy(const struct run_memory *m,
				const struct run_facts *f, __u64 now)
{
	if (f->leaving)
		return HB_CANDIDACY_STOPPED;
	if (!f->fits)
		return HB_CANDIDACY_NO_UNIT;
	if (now < m->rests_ns)
		return HB_CANDIDACY_UNIT_FAILED;
	return HB_CANDIDACY_CANDIDATE;
}

/* Only an idle unit gives its lease back, because that also ends the ban on new
 * programs. Under a valid lease, each failure must be a new one. Another member
 * may hold even if this node hears none, so a standby gives no time to stop.
 */
static enum run_step step_find(const struct run_memory *m,
			       const struct run_facts *f, __u64 now)
{
	bool able = run_candidacy(m, f, now) == HB_CANDIDACY_CANDIDATE;
	bool standby = !f->holds && f->lease == HB_LEASE_STATE_NONE;

	if (f->failed && m->stopped)
		return RUN_RESET;
	if (f->lease == HB_LEASE_STATE_VALID && able && !f->recalled)
		return f->idle ? RUN_START : RUN_WAIT;
	if (!f->idle)
		return standby ? RUN_KILL : RUN_STOP;
	if (f->populated && standby)
		return RUN_KILL;
	if (m->fenced_ns && !f->holds && now < m->fenced_ns + BAN_NS)
		return RUN_WAIT;
	if (f->lease != HB_LEASE_STATE_NONE)
		return RUN_RELEASE;
	if (!f->holds || !able)
		return RUN_WAIT;
	return f->failed ? RUN_RESET : RUN_REQUEST;
}

enum run_step run_decide(struct run_memory *m, const struct run_facts *f,
			 __u64 now)
{
	enum run_step step;

	facts_take(m, f, now);
	step = step_find(m, f, now);
	if (step == RUN_WAIT || (step == m->step && now < m->repeat_ns))
		return RUN_WAIT;
	m->step = step;
	if (step == RUN_REQUEST || step == RUN_RELEASE)
		m->repeat_ns = now + KERNEL_REPEAT_NS;
	else
		m->repeat_ns = now + SYSTEMD_REPEAT_NS;
	m->started |= step == RUN_START;
	m->stopped |= step == RUN_STOP || step == RUN_KILL;
	return step;
}

/* systemd puts a-b.slice into a.slice. */
char *run_slice_cgroup(const char *root, const char *slice)
{
	char *path = NULL;
	size_t size;
	FILE *fp = hb_need(open_memstream(&path, &size));

	root += *root == '/';
	if (*root)
		fprintf(fp, "%s/", root);
	for (const char *at = slice; *at; at++)
		if (*at == '-')
			fprintf(fp, "%.*s.slice/", (int)(at - slice), slice);
	fputs(slice, fp);
	fclose(fp);
	return hb_need(path);
}
