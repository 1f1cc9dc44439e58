// SPDX-License-Identifier: GPL-2.0
/* The deadline of a service whose state comes over netlink
 *
 * An ordinary run: a checker renews the deadline after each test. It ends, the
 * next one begins in time, and the service keeps its state. Then all processes
 * of the machine hang. The deadline passes, and the service fails.
 *
 * Unlike an owner, the process is unknown here. So its end means nothing, and
 * it does not keep the module loaded.
 */
#include "cpu/stall.h"
#include "service/deadline.h"
#include "service/news.h"
#include "service/services.h"

/* Has this machine stood still for so long that no process could renew? */
static bool hb_deadline_has_stalled(const struct hb_deadline *d, u64 time,
				    u64 now)
{
	struct hb_stall stall;

	return now - d->renewed_ns > time + time / 8 ||
	       hb_stall_since(smp_processor_id(), d->renewed_ns, time / 8,
			      &stall);
}

static bool hb_deadline_is_stopped(const struct hb_net *hn)
{
	return (u64)atomic64_read(&hn->left_until_ns) == U64_MAX;
}

/* When to judge again, or 0 if the deadline has passed */
static u64 hb_deadline_respite(struct hb_deadline *d, u64 time)
{
	u64 now = ktime_get_ns();

	/* While the machine goes to sleep and wakes up, no process runs. */
	if (READ_ONCE(d->hn->asleep))
		d->renewed_ns = now;
	d->renewed_ns = max(d->renewed_ns, READ_ONCE(d->hn->woke_ns));
	/* The checker starts with hb, and needs the whole time again. */
	if (!hb_deadline_is_stopped(d->hn))
		d->renewed_ns = max_t(u64, d->renewed_ns,
				      atomic64_read(&d->hn->left_until_ns));
	if (now < d->renewed_ns + time)
		return d->renewed_ns + time;
	if (d->excused || !hb_deadline_has_stalled(d, time, now))
		return 0;
	d->excused = true;
	d->renewed_ns = now;
	return now + time;
}

/* Returns whether the peers have to know. */
static bool hb_deadline_judge_locked(struct hb_deadline *d)
{
	struct hb_services *services = d->hn->services;
	u8 slot = d - services->deadline;
	struct hb_served *served = &services->served[slot];
	u64 again, time = (u64)served->deadline_us * NSEC_PER_USEC;

	if (!time)
		return false;
	again = hb_deadline_respite(d, time);
	if (again) {
		hb_timer_arm(&d->timer, again);
		return false;
	}
	served->check_state = HB_SERVICE_STATE_FAILED;
	served->check_reason = HB_SERVICE_REASON_NO_FOLLOWER;
	/* The checker stops with hb, which says nothing about the server. */
	if (hb_deadline_is_stopped(d->hn)) {
		served->check_state = HB_SERVICE_STATE_UNKNOWN;
		hb_deadline_renew_locked(d->hn, slot);
	}
	return hb_services_update_locked(d->hn, slot);
}

static void hb_deadline_expired(struct hb_timer *timer)
{
	struct hb_deadline *d = container_of(timer, struct hb_deadline, timer);
	struct hb_services *services = d->hn->services;

	spin_lock(&services->lock);
	if (hb_news_spread_part(d->hn, hb_deadline_judge_locked(d),
				&d->untold) &&
	    services->served[d - services->deadline].deadline_us)
		hb_timer_arm(timer, ktime_get_ns());
	spin_unlock(&services->lock);
}

void hb_deadline_renew_locked(struct hb_net *hn, u8 slot)
{
	struct hb_services *services = hn->services;
	struct hb_deadline *d = &services->deadline[slot];
	u64 time = (u64)services->served[slot].deadline_us * NSEC_PER_USEC;

	lockdep_assert_held(&services->lock);
	if (!d->hn) {
		d->hn = hn;
		hb_timer_init(&d->timer, hb_deadline_expired, hn->share);
	}
	d->renewed_ns = ktime_get_ns();
	d->excused = false;
	hb_timer_arm(&d->timer, d->renewed_ns + (d->untold ? 0 : time));
}

void hb_deadline_renew(struct hb_net *hn, u8 slot)
{
	spin_lock_bh(&hn->services->lock);
	hb_deadline_renew_locked(hn, slot);
	spin_unlock_bh(&hn->services->lock);
}

void hb_deadline_stop_all(struct hb_net *hn)
{
	struct hb_services *services = hn->services;
	unsigned int i;

	for (i = 0; services && i < HB_SERVICES_MAX; i++) {
		if (!services->deadline[i].hn)
			continue;
		/* Without this, the timer could arm itself again. */
		spin_lock_bh(&services->lock);
		services->served[i].deadline_us = 0;
		spin_unlock_bh(&services->lock);
		hb_timer_stop(&services->deadline[i].timer);
	}
}
