// SPDX-License-Identifier: GPL-2.0
/* The services of this node, and their last changes. */
#include <linux/mm.h>
#include <linux/slab.h>
#include <linux/timekeeping.h>

#include "node/event.h"
#include "service/services.h"

static_assert(!(HB_CHANGES_KEPT & (HB_CHANGES_KEPT - 1)));

void hb_service_log_event(struct hb_net *hn, const char *node, u64 id,
			  const struct hb_service *service, u8 from)
{
	struct hb_event ev = {
		.type = HB_EVENT_TYPE_SERVICE,
		.monotonic_ns = ktime_get_ns(),
		.peer_id = id,
		.change = service->change,
		.incarnation = service->incarnation,
		.phase = service->phase,
		.from = from,
		.to = service->state,
		.reason = service->reason,
		.peer_len = strlen(node),
	};

	ev.duration_ns = ev.monotonic_ns - service->since_ns;
	memcpy(ev.service, service->name, service->name_len);
	ev.service[service->name_len] = 0;
	memcpy(ev.peer, node, ev.peer_len);
	hb_event_log(hn, &ev);
}

int hb_services_new(struct hb_net *hn)
{
	struct hb_services *services;
	unsigned int i;

	lockdep_assert_held(&hn->lock);
	if (hn->services)
		return 0;
	services = kvzalloc(sizeof(*services), GFP_KERNEL_ACCOUNT);
	if (!services)
		return -ENOMEM;
	spin_lock_init(&services->lock);
	for (i = 0; i < HB_SERVICES_MAX; i++)
		services->slot[i].slot = i;
	/* Pairs with READ_ONCE() in softirq. */
	smp_store_release(&hn->services, services);
	return 0;
}

void hb_services_free(struct hb_net *hn)
{
	kvfree(hn->services);
	hn->services = NULL;
}

static bool hb_services_is(const struct hb_service *service, const char *name,
			   size_t len)
{
	return service->name_len == len && !memcmp(service->name, name, len);
}

static int hb_services_slot(const struct hb_services *services,
			    const char *name)
{
	size_t len = strlen(name);
	int i;

	for (i = 0; i < HB_SERVICES_MAX; i++) {
		if (hb_services_is(&services->slot[i], name, len))
			return i;
	}
	return -1;
}

int hb_services_find(struct hb_net *hn, const char *name)
{
	lockdep_assert_held(&hn->lock);
	return hn->services ? hb_services_slot(hn->services, name) : -1;
}

u8 hb_services_state(struct hb_net *hn, const char *name)
{
	struct hb_services *services = READ_ONCE(hn->services);
	u8 state = HB_SERVICE_STATE_NONE;
	int slot;

	if (!services)
		return state;
	spin_lock(&services->lock);
	slot = hb_services_slot(services, name);
	if (slot >= 0)
		state = services->slot[slot].state;
	spin_unlock(&services->lock);
	return state;
}

static struct hb_service *hb_services_logged(struct hb_services *services,
					     u64 change)
{
	return &services->log[change & (HB_CHANGES_KEPT - 1)];
}

/* A number that only goes is no news, and goes with the next change. A listener
 * would take a change from up to up for a restart.
 */
static bool hb_services_has_program_news(const struct hb_service *service,
					 const struct hb_served *served)
{
	return served->incarnation &&
	       (service->incarnation != served->incarnation ||
		service->phase != served->phase);
}

/* A service with a unit and a check is up only if both say so. The unit tells
 * best why the program is not there.
 */
static bool hb_services_check_decides(const struct hb_served *served)
{
	if (!served->deadline_us)
		return false;
	if (!*served->unit || served->state == HB_SERVICE_STATE_UP)
		return true;
	return served->state == HB_SERVICE_STATE_UNKNOWN &&
	       served->check_state == HB_SERVICE_STATE_FAILED;
}

bool hb_services_update_locked(struct hb_net *hn, u8 slot)
{
	struct hb_services *services = hn->services;
	struct hb_service *service = &services->slot[slot];
	struct hb_served *served = &services->served[slot];
	u8 was = service->state, reason = served->reason;

	lockdep_assert_held(&services->lock);
	service->state = served->state;
	if (served->maintenance) {
		service->state = HB_SERVICE_STATE_MAINTENANCE;
		reason = HB_SERVICE_REASON_NONE;
	} else if (hb_services_check_decides(served)) {
		service->state = served->check_state;
		reason = served->check_reason;
	}
	if (service->state != was || service->reason != reason)
		service->since_ns = ktime_get_ns();
	else if (!hb_services_has_program_news(service, served))
		return false;
	service->reason = reason;
	service->incarnation = served->incarnation;
	service->phase = served->phase;
	service->change = atomic64_read(&services->changes) + 1;
	hb_service_log_event(hn, hn->name, hn->id, service, was);
	if (!service->state)
		service->name_len = 0;
	*hb_services_logged(services, service->change) = *service;
	atomic64_set(&services->changes, service->change);
	return true;
}

void hb_services_report_name_locked(struct hb_net *hn, bool begins)
{
	struct hb_service service;
	unsigned int i;
	u8 from;

	lockdep_assert_held(&hn->services->lock);
	for (i = 0; i < HB_SERVICES_MAX; i++) {
		service = hn->services->slot[i];
		if (!service.state)
			continue;
		from = begins ? HB_SERVICE_STATE_NONE : service.state;
		if (!begins) {
			service.state = HB_SERVICE_STATE_NONE;
			service.reason = HB_SERVICE_REASON_NONE;
		}
		service.since_ns = ktime_get_ns();
		hb_service_log_event(hn, hn->name, hn->id, &service, from);
	}
}

void hb_services_add(struct hb_net *hn, const char *name,
		     const struct hb_served *served)
{
	struct hb_services *services = hn->services;
	int slot = hb_services_find(hn, "");
	struct hb_service *service = &services->slot[slot];

	spin_lock_bh(&services->lock);
	service->name_len = strlen(name);
	memcpy(service->name, name, service->name_len);
	services->served[slot] = *served;
	if (served->deadline_us)
		hb_deadline_renew_locked(hn, slot);
	hb_services_update_locked(hn, slot);
	spin_unlock_bh(&services->lock);
}

void hb_services_set(struct hb_net *hn, u8 slot, u8 state)
{
	struct hb_services *services = hn->services;
	struct hb_served *served = &services->served[slot];

	spin_lock_bh(&services->lock);
	served->maintenance = state == HB_SERVICE_STATE_MAINTENANCE;
	if (!state) {
		*served = (struct hb_served) {};
	} else if (!served->maintenance && !served->by_process) {
		served->state = state;
		served->reason = HB_SERVICE_REASON_NONE;
		served->incarnation = 0;
	}
	hb_services_update_locked(hn, slot);
	spin_unlock_bh(&services->lock);
}

/* Has the unit become active with a program that no test has seen at work? */
static bool hb_services_has_started(const struct hb_served *served,
				    const struct hb_report *report)
{
	if (report->state != HB_SERVICE_STATE_UP)
		return false;
	if (served->state != HB_SERVICE_STATE_UP &&
	    served->state != HB_SERVICE_STATE_UNKNOWN)
		return true;
	return served->incarnation &&
	       served->incarnation != report->incarnation;
}

void hb_services_report_check(struct hb_net *hn, u8 slot,
			      const struct hb_report *report)
{
	struct hb_services *services = hn->services;

	spin_lock_bh(&services->lock);
	services->served[slot].check_state = report->state;
	services->served[slot].check_reason = report->reason;
	hb_services_update_locked(hn, slot);
	spin_unlock_bh(&services->lock);
}

void hb_services_report(struct hb_net *hn, u8 slot,
			const struct hb_report *report)
{
	struct hb_services *services = hn->services;
	struct hb_served *served = &services->served[slot];

	spin_lock_bh(&services->lock);
	if (served->deadline_us && hb_services_has_started(served, report)) {
		served->check_state = HB_SERVICE_STATE_UNKNOWN;
		served->check_reason = HB_SERVICE_REASON_NO_FOLLOWER;
		hb_deadline_renew_locked(hn, slot);
	}
	served->state = report->state;
	served->reason = report->reason;
	/* A follower that knows nothing knows of no new program either. */
	if (report->incarnation || report->state != HB_SERVICE_STATE_UNKNOWN) {
		served->incarnation = report->incarnation;
		served->phase = report->phase;
	}
	hb_services_update_locked(hn, slot);
	spin_unlock_bh(&services->lock);
}

/* The service whose last change is the first one after @after, up to @end */
static const struct hb_service *
hb_services_oldest_locked(const struct hb_services *services, u64 after,
			  u64 end)
{
	const struct hb_service *service, *oldest = NULL;
	unsigned int i;

	lockdep_assert_held(&services->lock);
	for (i = 0; i < HB_SERVICES_MAX; i++) {
		service = &services->slot[i];
		if (service->change <= after || service->change > end)
			continue;
		end = service->change;
		oldest = service;
	}
	return oldest;
}

/* The next change for a peer, or NULL. Of the changes that are no longer in the
 * log, each service still has its last one.
 */
static const struct hb_service *
hb_services_next_locked(struct hb_services *services, u64 after, u64 from)
{
	u64 last = atomic64_read(&services->changes);
	const struct hb_service *service = NULL;

	if (last > HB_CHANGES_KEPT)
		from = max(from, last - HB_CHANGES_KEPT);
	if (after < from)
		service = hb_services_oldest_locked(services, after, from);
	after = max(after, from);
	if (service || after == last)
		return service;
	return hb_services_logged(services, after + 1);
}

u64 hb_services_write(struct hb_services *services, u64 after, u64 from,
		      u64 now, struct hb_letter *letter, size_t room)
{
	const struct hb_service *service;

	spin_lock(&services->lock);
	while ((service = hb_services_next_locked(services, after, from))) {
		if (!hb_news_add(letter, room, service, now))
			break;
		after = service->change;
	}
	spin_unlock(&services->lock);
	return after;
}
