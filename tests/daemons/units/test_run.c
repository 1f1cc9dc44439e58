// SPDX-License-Identifier: GPL-2.0
// Links: daemons/units/run-rules.c base/array.c base/message.c
// Links: base/text.c base/typed.c state/cgroup.c
/* What hb-units does with the unit of a group, in orders that are hard to cause */
#include <string.h>

#include "base/clock.h"
#include "daemons/units/run-rules.h"
#include "state/cgroup.h"
#include "tests/daemons/check.h"

static struct run_memory m;
static struct run_facts f = { .fits = true, .idle = true };
static __u64 now = 1000 * NS_PER_SEC;

static enum run_step after(unsigned int ms)
{
	now += ms * NS_PER_MS;
	return run_decide(&m, &f, now);
}

static bool rests(void)
{
	return run_candidacy(&m, &f, now) == HB_CANDIDACY_UNIT_FAILED;
}

static bool is_demoted(void)
{
	return m.demoted;
}

static void lead(void)
{
	f.holds = true;
	CHECK(after(1) == RUN_REQUEST);
	f.lease = HB_LEASE_STATE_VALID;
	CHECK(after(1) == RUN_START);
	f.idle = false;
	f.active = true;
	CHECK(after(1) == RUN_WAIT);
}

TEST(only_the_holder_asks_and_only_the_lease_starts)
{
	CHECK(after(1) == RUN_WAIT);
	f.holds = true;
	CHECK(after(1) == RUN_REQUEST);
	CHECK(after(99) == RUN_WAIT);
	CHECK(after(1) == RUN_REQUEST);
	f.fits = false;
	CHECK(after(100) == RUN_WAIT);
	f.lease = HB_LEASE_STATE_VALID;
	CHECK(after(1) == RUN_RELEASE);
}

TEST(a_stop_by_hb_is_no_failure)
{
	lead();
	f.recalled = true;
	CHECK(after(1) == RUN_STOP);
	CHECK(after(999) == RUN_WAIT);
	CHECK(after(1) == RUN_STOP);
	f.idle = f.failed = true;
	CHECK(after(1) == RUN_RESET);
	f.failed = false;
	CHECK(after(1) == RUN_RELEASE && !rests() && !is_demoted());
}

TEST(a_withdrawn_recall_starts_the_unit_again)
{
	lead();
	for (int i = 0; i < 3; i++) {
		f.recalled = true;
		CHECK(after(1) == RUN_STOP);
		f.recalled = false;
		f.idle = true;
		CHECK(after(1) == RUN_START);
		f.idle = false;
	}
	CHECK(!rests());
}

/* The release ends the ban, after which a pending restart would succeed. */
TEST(a_fence_lasts_until_the_unit_is_idle)
{
	lead();
	f.lease = HB_LEASE_STATE_EXPIRED;
	f.restarts = 5;
	CHECK(after(1) == RUN_STOP);
	CHECK(after(1) == RUN_WAIT);
	f.idle = f.failed = true;
	CHECK(after(1) == RUN_RESET);
	f.failed = false;
	CHECK(after(1) == RUN_RELEASE && !rests() && !is_demoted());
}

TEST(the_third_end_within_a_minute_gives_way)
{
	lead();
	for (int i = 0; i < 4; i++) {
		f.restarts++;
		CHECK(after(30000) == RUN_WAIT);
	}
	f.restarts++;
	CHECK(after(29999) == RUN_STOP && rests());
	f.idle = true;
	CHECK(after(1) == RUN_RELEASE);
	f.lease = HB_LEASE_STATE_NONE;
	CHECK(after(9998) == RUN_WAIT);
	CHECK(after(1) == RUN_REQUEST && is_demoted());
}

TEST(a_new_daemon_adopts_the_unit)
{
	f = (struct run_facts){
		HB_LEASE_STATE_VALID, .holds = true, .fits = true, .restarts = 9,
	};
	CHECK(after(1) == RUN_WAIT && !rests());
	f.idle = f.failed = true;
	CHECK(after(1) == RUN_RELEASE && rests());
}

TEST(a_failure_demotes_until_the_unit_has_run_for_a_minute)
{
	lead();
	f.idle = f.failed = true;
	CHECK(after(1) == RUN_RELEASE);
	f.lease = HB_LEASE_STATE_NONE;
	f.holds = false;
	CHECK(after(3600000) == RUN_WAIT && !rests() && is_demoted());
	f.holds = true;
	CHECK(after(1) == RUN_RESET);
	f.failed = false;
	lead();
	f.restarts++;
	CHECK(after(30000) == RUN_WAIT);
	CHECK(after(59999) == RUN_WAIT && is_demoted());
	CHECK(after(1) == RUN_WAIT && !is_demoted());
}

TEST(a_start_that_stays_in_the_queue_gives_way)
{
	lead();
	f.active = false;
	f.queued = true;
	CHECK(after(1) == RUN_WAIT);
	CHECK(after(89999) == RUN_WAIT);
	CHECK(after(1) == RUN_STOP && rests());
}

TEST(a_slow_start_gives_way_only_when_it_ends)
{
	lead();
	f.active = false;
	CHECK(after(1) == RUN_WAIT);
	CHECK(after(600000) == RUN_WAIT);
	f.restarts++;
	CHECK(after(1) == RUN_STOP && rests());
}

TEST(a_long_wait_for_each_restart_hides_nothing)
{
	lead();
	for (int i = 1; i <= 3; i++) {
		f.restarts++;
		f.active = false;
		f.queued = true;
		CHECK(after(1000) == (i < 3 ? RUN_WAIT : RUN_STOP));
		f.active = true;
		f.queued = false;
		after(40000);
	}
}

TEST(a_container_that_comes_late_is_banned_or_killed)
{
	lead();
	f = (struct run_facts){
		HB_LEASE_STATE_EXPIRED, .fits = true, .idle = true,
	};
	CHECK(after(1) == RUN_WAIT);
	CHECK(after(2999) == RUN_WAIT);
	CHECK(after(1) == RUN_RELEASE);
	f.lease = HB_LEASE_STATE_NONE;
	f.populated = true;
	CHECK(after(1) == RUN_KILL);
	CHECK(after(999) == RUN_WAIT);
	CHECK(after(1) == RUN_KILL);
}

TEST(an_active_unit_without_a_process_gives_way)
{
	lead();
	f.empty = true;
	CHECK(after(1) == RUN_WAIT && after(2999) == RUN_WAIT);
	f.empty = false;
	CHECK(after(1) == RUN_WAIT);
	f.empty = true;
	CHECK(after(1) == RUN_WAIT && after(2999) == RUN_WAIT);
	CHECK(after(1) == RUN_STOP && rests());
}

TEST(a_unit_without_a_lease_dies_unless_this_node_holds)
{
	f.idle = false;
	f.holds = true;
	CHECK(after(1) == RUN_STOP);
	f.holds = false;
	CHECK(after(1) == RUN_KILL);
	f.idle = true;
	CHECK(after(1) == RUN_WAIT);
	f.idle = false;
	CHECK(after(1) == RUN_KILL);
}

static bool fences(const char *fence, const char *root, const char *slice)
{
	char *cgroup = run_slice_cgroup(root, slice);
	bool fenced = hb_cgroup_is_within(cgroup, fence);

	free(cgroup);
	return fenced;
}

TEST(the_slice_must_be_inside_the_fence)
{
	CHECK(fences("app.slice", "", "app.slice"));
	CHECK(fences("app.slice", "/", "app-a-b.slice"));
	CHECK(fences("m/a.slice/a-b.slice", "/m", "a-b.slice"));
	CHECK(!fences("a-b.slice", "", "a-b.slice"));
	CHECK(!fences("app.slice", "/m", "app.slice"));
	CHECK(!fences("app.slice", "", "app.slice.slice"));
	CHECK(!fences("app.slice", "", "-.slice"));
}
