// SPDX-License-Identifier: GPL-2.0
/* The groups of a node: the rules of rules/quorum.c with a clock and a lock.
 * Heartbeats only bring facts. The timer decides and reports.
 */
#include <linux/random.h>
#include <linux/rculist.h>
#include <linux/slab.h>

#include "group/group.h"
#include "group/striker.h"
#include "node/event.h"
#include "peer/peer.h"
#include "wire/auth.h"
#include "wire/view.h"

/* The event has happened at the raw time @now, which can be long ago. */
static void hb_group_log(struct hb_group *group, struct hb_event *ev, u8 member,
			 u64 now)
{
	const struct hb_quorum *q = &group->q;
	struct hb_opinion by;

	switch (ev->type) {
	case HB_EVENT_TYPE_TAKEOVER:
		ev->group.lease = q->voter[member].ended;
		fallthrough;
	case HB_EVENT_TYPE_CONFIRMED:
	case HB_EVENT_TYPE_DISPUTED:
		hb_quorum_judge(q, member, now, &by);
		ev->group.votes = hweight64(by.silent);
		ev->group.heard_by = hweight64(by.alive);
		ev->group.members = q->terms.n;
		ev->silence_ns = now - q->voter[member].heard_ns;
		break;
	case HB_EVENT_TYPE_QUORUM:
		ev->group.detail = q->state == HB_GROUP_STATE_QUORUM;
		break;
	case HB_EVENT_TYPE_DIFFERS:
		ev->group.detail = q->voter[member].difference;
		break;
	case HB_EVENT_TYPE_EXPIRED:
	case HB_EVENT_TYPE_FENCED:
	case HB_EVENT_TYPE_FENCE_OVERRUN:
		ev->group.detail = q->terms.fence;
		ev->group.dry_run = q->terms.dry_run;
		ev->late_ns = now - q->lease_ns;
		fallthrough;
	case HB_EVENT_TYPE_LEASE:
	case HB_EVENT_TYPE_RELEASED:
	case HB_EVENT_TYPE_RECALL:
		ev->group.lease = q->lease;
		break;
	}
	ev->monotonic_ns = ktime_get_ns();
	if (ev->late_ns)
		ev->monotonic_ns -= ktime_get_raw_ns() - now;
	ev->peer_id = group->member[member].id;
	ev->peer_len = strlen(group->member[member].name);
	memcpy(ev->peer, group->member[member].name, sizeof(ev->peer));
	memcpy(ev->group.name, group->name, sizeof(ev->group.name));
	hb_event_log(group->hn, ev);
}

static void hb_group_report(struct hb_quorum *q, u8 type, u8 member, u64 now)
{
	struct hb_group *group = container_of(q, struct hb_group, q);
	struct hb_event ev = { .type = type, .group = {} };

	if (type == HB_EVENT_TYPE_EXPIRED && group->released)
		return;
	if (type == HB_EVENT_TYPE_EXPIRED)
		now = atomic64_read(&group->fencer.begun_ns) ?: now;
	hb_group_log(group, &ev, member, now);
}

static bool hb_group_fence_is_news(const struct hb_group *group)
{
	return !group->released || atomic_read(&group->fencer.processes);
}

static void hb_group_report_fence(struct hb_group *group, u64 done)
{
	struct hb_event ev = { .type = HB_EVENT_TYPE_FENCED, .group = {} };
	const struct hb_terms *terms = &group->q.terms;

	ev.group.processes = atomic_read(&group->fencer.processes);
	if ((terms->fence == HB_FENCE_CGROUP || terms->dry_run) &&
	    hb_group_fence_is_news(group))
		hb_group_log(group, &ev, group->q.self, done);
	complete_all(&group->struck);
}

static void hb_group_report_overrun(struct hb_group *group)
{
	struct hb_event ev = {
		.type = HB_EVENT_TYPE_FENCE_OVERRUN, .group = {},
	};
	u64 when = atomic64_read(&group->fencer.overran_ns);

	if (!when || group->overran)
		return;
	group->overran = true;
	hb_group_log(group, &ev, group->q.self, when);
	hb_stats_add(group->hn->counters, HB_A_STATS_FENCE_OVERRUNS);
}

/* Reports what the fence has done. A fence that resets the machine stays at
 * work until then. Returns how long a kill has taken, once, for the log.
 */
static u64 hb_group_follow_fence_locked(struct hb_group *group, u64 *next)
{
	struct hb_fencer *fencer = &group->fencer;
	u64 done = hb_fence_done_ns(fencer);
	struct hb_quorum *q = &group->q;

	if (!done) {
		*next = ktime_get_raw_ns() + HB_FENCE_SLACK_NS;
		return 0;
	}
	if (!completion_done(&group->struck))
		hb_group_report_fence(group, done);
	hb_group_report_overrun(group);
	if (hb_fence_resets(fencer))
		return 0;
	q->lease_state = HB_LEASE_STATE_EXPIRED;
	if (!hb_terms_fence(&q->terms) || !hb_group_fence_is_news(group))
		return 0;
	return done - q->lease_ns;
}

void hb_group_move_fence_locked(struct hb_group *group, u64 end_ns)
{
	u64 ended;

	lockdep_assert_held(&group->lock);
	if (group->q.lease_state != HB_LEASE_STATE_VALID)
		return;
	ended = hb_fence_move(&group->fencer, end_ns);
	if (ended) {
		hb_quorum_lapse(&group->q, ended);
		hb_group_wake_locked(group);
	}
}

/* The strikers sleep until the former end, so the timer takes a sooner one. */
void hb_group_elect_locked(struct hb_group *group, u64 end_ns, bool stops)
{
	struct hb_quorum *q = &group->q;

	if (hb_quorum_elect(q, end_ns, ktime_get_raw_ns()) || stops != q->stops)
		hb_group_wake_locked(group);
	q->stops = stops;
	hb_group_move_fence_locked(group, q->lease_ns);
}

static void hb_group_extend_locked(struct hb_group *group)
{
	if (group->q.lease_state == HB_LEASE_STATE_VALID && !group->q.lapsed &&
	    !group->q.elects)
		hb_group_move_fence_locked(group, hb_quorum_safe_ns(&group->q));
}

/* @next: when the fence wants the next look */
static u64 hb_group_step_locked(struct hb_group *group, u64 next)
{
	u64 killed_ns = 0, step;

	group->woken = false;
	step = hb_quorum_step(&group->q, ktime_get_raw_ns());
	if (group->q.lease_state == HB_LEASE_STATE_FENCING)
		killed_ns = hb_group_follow_fence_locked(group, &next);
	if (group->q.lease_state == HB_LEASE_STATE_FENCING)
		step = min(step, next);
	if (step != U64_MAX)
		hb_timer_arm(&group->timer, hb_fence_alarm_ns(step));
	return killed_ns;
}

/* The timer also looks at the fence, in case both of its CPUs are stuck. */
static void hb_group_tick(struct hb_timer *timer)
{
	struct hb_group *group = container_of(timer, struct hb_group, timer);
	u64 next = hb_fence_look(&group->fencer, false), killed_ns = 0;

	spin_lock(&group->lock);
	if (!group->dead)
		killed_ns = hb_group_step_locked(group, next);
	spin_unlock(&group->lock);
	hb_event_flush(group->hn);
	if (killed_ns)
		pr_warn("group %s: the lease has expired; killed cgroup %s after %llu of %u us\n",
			group->name, group->target,
			div_u64(killed_ns, NSEC_PER_USEC),
			group->q.terms.fence_us);
}

void hb_group_wake_locked(struct hb_group *group)
{
	const struct hb_quorum *q = &group->q;

	lockdep_assert_held(&group->lock);
	WRITE_ONCE(group->mute, hb_quorum_observes(q) &&
		   !(q->says.silent & BIT_ULL(q->subject)));
	/* Many calls must not push the step away. */
	if (!group->dead && !group->woken)
		hb_timer_arm(&group->timer, ktime_get_ns());
	group->woken = true;
}

struct hb_group *hb_group_new(struct hb_net *hn, const char *name,
			      unsigned int n)
{
	struct hb_group *group;

	group = kvzalloc(struct_size(group, member, n) +
			 n * sizeof(*group->q.voter), GFP_KERNEL_ACCOUNT);
	if (!group)
		return NULL;
	group->hn = hn;
	group->id = hb_auth_node_id(name);
	strscpy(group->name, name, sizeof(group->name));
	group->q.terms.n = n;
	group->q.voter = (struct hb_voter *)&group->member[n];
	group->q.report = hb_group_report;
	hb_fence_init(&group->fencer, group->name, &group->q.terms,
		      group->target);
	init_completion(&group->struck);
	spin_lock_init(&group->lock);
	hb_timer_init(&group->timer, hb_group_tick, hn->share);
	return group;
}

struct hb_group *hb_group_find(struct list_head *groups, const char *name)
{
	struct hb_group *group;

	list_for_each_entry(group, groups, list) {
		if (!strcmp(group->name, name))
			return group;
	}
	return NULL;
}

void hb_group_start(struct hb_group *group)
{
	const struct hb_terms *terms = &group->q.terms;

	spin_lock_bh(&group->lock);
	/* Another CPU takes the step if this CPU is stuck. */
	if (terms->fence_us)
		group->timer.grace_ns = (u64)terms->fence_us *
					(NSEC_PER_USEC / 8);
	hb_quorum_start(&group->q, get_random_u64(), ktime_get_raw_ns());
	spin_unlock_bh(&group->lock);
}

void hb_group_del(struct hb_group *group, enum hb_event_type type)
{
	list_del_rcu(&group->list);
	local_bh_disable();
	spin_lock(&group->lock);
	group->dead = true;
	hb_group_report(&group->q, type, group->q.self, ktime_get_raw_ns());
	spin_unlock(&group->lock);
	hb_event_flush(group->hn);
	local_bh_enable();
	hb_timer_stop(&group->timer);
	hb_fence_disarm(&group->fencer);
	kvfree_rcu(group, rcu);
}

int hb_group_member(const struct hb_group *group, u64 id)
{
	int i = group->q.terms.n;

	while (--i >= 0 && group->member[i].id != id)
		;
	return i;
}

/* During a request that renames this node, a peer can have the same name. */
static int hb_group_other(const struct hb_group *group, u64 id)
{
	int member = hb_group_member(group, id);

	return member == group->q.self ? -1 : member;
}

bool hb_groups_have(struct hb_net *hn, u64 id)
{
	const struct hb_group *group;
	bool found = false;

	rcu_read_lock();
	list_for_each_entry_rcu(group, &hn->groups, list) {
		found = hb_group_other(group, id) >= 0;
		if (found)
			break;
	}
	rcu_read_unlock();
	return found;
}

bool hb_groups_await(struct hb_net *hn, u64 id)
{
	struct hb_group *group;
	bool awaits = false;
	int member;

	rcu_read_lock();
	list_for_each_entry_rcu(group, &hn->groups, list) {
		member = hb_group_other(group, id);
		if (member < 0 || hb_quorum_observes(&group->q))
			continue;
		spin_lock(&group->lock);
		awaits |= ktime_get_raw_ns() - group->q.voter[member].heard_ns <
			  (u64)group->q.terms.lease_us * NSEC_PER_USEC;
		spin_unlock(&group->lock);
	}
	rcu_read_unlock();
	return awaits;
}

u64 hb_groups_lease_ns(struct hb_net *hn, u64 id)
{
	const struct hb_group *group;
	u64 shortest = U64_MAX;

	rcu_read_lock();
	list_for_each_entry_rcu(group, &hn->groups, list) {
		if (hb_group_other(group, id) < 0 ||
		    hb_quorum_observes(&group->q))
			continue;
		shortest = min(shortest, (u64)hb_quorum_lease_us(&group->q) *
					 NSEC_PER_USEC);
	}
	rcu_read_unlock();
	return shortest;
}

static enum hb_contact hb_group_contact_of(struct hb_peer *peer, bool silent)
{
	if (peer->dead || peer->state == HB_STATE_ADMIN_DOWN)
		return HB_CONTACT_NONE;
	if (hb_peer_is_heard(peer))
		return HB_CONTACT_HEARD;
	/* A strict verdict is older than the group, and a pause of this node
	 * may have caused it. So the group listens for its own time.
	 */
	if (silent && !peer->strict_verdict)
		return HB_CONTACT_SILENT;
	if (peer->state == HB_STATE_DOWN && (peer->reason == HB_REASON_PANIC ||
					     peer->reason == HB_REASON_OVERDUE))
		return HB_CONTACT_DEAD;
	return HB_CONTACT_AWAITED;
}

void hb_groups_contact(struct hb_peer *peer, bool silent)
{
	enum hb_contact contact = hb_group_contact_of(peer, silent);
	struct hb_group *group;
	int member;

	rcu_read_lock();
	list_for_each_entry_rcu(group, &peer->hn->groups, list) {
		member = hb_group_other(group, peer->id);
		if (member < 0)
			continue;
		spin_lock(&group->lock);
		hb_quorum_contact(&group->q, member, contact,
				  ktime_get_raw_ns());
		hb_group_wake_locked(group);
		spin_unlock(&group->lock);
	}
	rcu_read_unlock();
}

void hb_groups_hear(struct hb_net *hn, const struct hb_pdu *pdu)
{
	struct hb_group *group;
	struct hb_view view;
	bool found;
	int member;

	list_for_each_entry_rcu(group, &hn->groups, list) {
		member = hb_group_other(group, pdu->src);
		if (member < 0)
			continue;
		found = hb_view_find(group->id, pdu->views, pdu->views_len,
				     &view);
		spin_lock(&group->lock);
		if (hb_quorum_hear(&group->q, member, found ? &view : NULL,
				   ktime_get_raw_ns()))
			hb_group_wake_locked(group);
		hb_group_extend_locked(group);
		spin_unlock(&group->lock);
	}
}

/* While a request replaces groups, a view may not fit. */
void hb_groups_tell(struct hb_net *hn, struct hb_pdu *pdu, u8 *buf)
{
	int room = min(HB_WIRE_MAX_LEN - HB_WIRE_TLV_HDR_LEN - pdu->length,
		       HB_VIEWS_MAX);
	u8 value[HB_VIEWS_MAX];
	int member, size, len = 0;
	struct hb_group *group;
	struct hb_view view;

	list_for_each_entry_rcu(group, &hn->groups, list) {
		if (READ_ONCE(group->mute))
			continue;
		member = hb_group_other(group, pdu->dst);
		size = hb_view_len(&group->q.terms);
		if (member < 0 || len + size > room)
			continue;
		spin_lock(&group->lock);
		if (!group->dead) {
			hb_quorum_tell(&group->q, member, ktime_get_raw_ns(),
				       &view);
			hb_view_write(group->id, &view, value + len);
			len += size;
		}
		spin_unlock(&group->lock);
	}
	if (len)
		hb_wire_extend(pdu, buf, HB_WIRE_TLV_GROUPS, value, len);
}
