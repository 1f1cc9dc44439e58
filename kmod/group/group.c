// SPDX-License-Identifier: GPL-2.0
/* The groups of a node: the rules of rules/quorum.c with a clock and a lock.
 * Heartbeats only bring facts. The timer decides, reports and fences.
 */
#include <linux/random.h>
#include <linux/rculist.h>
#include <linux/reboot.h>
#include <linux/slab.h>

#include "group/group.h"
#include "node/event.h"
#include "wire/auth.h"
#include "wire/view.h"

/* Shorter waits ignore that the timer has another clock. */
#define HB_GROUP_SLACK_NS	(100 * NSEC_PER_USEC)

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
		ev->group.detail = q->terms.fence;
		ev->group.dry_run = q->terms.dry_run;
		ev->late_ns = now - q->lease_ns;
		fallthrough;
	case HB_EVENT_TYPE_LEASE:
	case HB_EVENT_TYPE_RELEASED:
		ev->group.lease = q->lease;
		break;
	}
	ev->monotonic_ns = ktime_get_ns();
	ev->peer_id = group->member[member].id;
	ev->peer_len = strlen(group->member[member].name);
	memcpy(ev->peer, group->member[member].name, sizeof(ev->peer));
	memcpy(ev->group.name, group->name, sizeof(ev->group.name));
	hb_event_log(group->hn, ev);
}

static void hb_group_report(struct hb_quorum *q, u8 type, u8 member, u64 now)
{
	struct hb_event ev = { .type = type, .group = {} };

	hb_group_log(container_of(q, struct hb_group, q), &ev, member, now);
}

/* A fence that resets the machine stays at work until then. */
static void hb_group_strike(struct hb_group *group, u64 end)
{
	struct hb_event ev = { .type = HB_EVENT_TYPE_FENCED, .group = {} };
	const struct hb_terms *terms = &group->q.terms;
	bool resets = hb_terms_fence(terms) && terms->fence != HB_FENCE_CGROUP;

	if (hb_terms_fence(terms) && !resets)
		hb_cgroup_ban(&group->ban, true);
	if (terms->fence == HB_FENCE_CGROUP || terms->fence == HB_FENCE_REBOOT)
		ev.group.processes = hb_cgroup_kill(group->target,
						    terms->dry_run);
	if (resets) {
		pr_emerg("group %s: the lease expired %llu us ago; the machine resets\n",
			 group->name,
			 div_u64(ktime_get_raw_ns() - end, NSEC_PER_USEC));
		if (terms->fence == HB_FENCE_REBOOT)
			emergency_restart();
	}
	spin_lock(&group->lock);
	if (terms->fence == HB_FENCE_CGROUP || terms->dry_run)
		hb_group_log(group, &ev, group->q.self, ktime_get_raw_ns());
	if (!resets)
		group->q.lease_state = HB_LEASE_STATE_EXPIRED;
	complete_all(&group->struck);
	spin_unlock(&group->lock);
	if (hb_terms_fence(terms) && !resets)
		pr_warn("group %s: the lease has expired; killed cgroup %s after %llu of %u us\n",
			group->name, group->target,
			div_u64(ev.late_ns, NSEC_PER_USEC), terms->fence_us);
}

/* adjtimex() can slow the clock of timers by 10 %. So come early, and look at
 * the raw clock again. Returns whether the lease has just ended.
 */
static bool hb_group_step_locked(struct hb_group *group)
{
	u64 base = ktime_get_ns(), now = ktime_get_raw_ns(), next, left;
	u8 was = group->q.lease_state;

	group->woken = false;
	next = hb_quorum_step(&group->q, now);
	left = next - now;
	if (left > HB_GROUP_SLACK_NS)
		left -= left / 8;
	if (next != U64_MAX)
		hb_timer_arm(&group->timer, base + left);
	return group->q.lease_state != was;
}

static void hb_group_tick(struct hb_timer *timer)
{
	struct hb_group *group = container_of(timer, struct hb_group, timer);
	bool expired;
	u64 end;

	spin_lock(&group->lock);
	expired = !group->dead && hb_group_step_locked(group);
	end = group->q.lease_ns;
	spin_unlock(&group->lock);
	if (expired)
		hb_group_strike(group, end);
	hb_event_flush(group->hn);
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
	group->ban.name = group->target;
	INIT_LIST_HEAD(&group->ban.list);
	init_completion(&group->struck);
	spin_lock_init(&group->lock);
	hb_timer_init(&group->timer, hb_group_tick);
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
	/* Another CPU fences if this CPU is stuck. */
	if (terms->fence_us)
		group->timer.grace_ns = (u64)terms->fence_us *
					(NSEC_PER_USEC / 8);
	hb_quorum_start(&group->q, get_random_u64(), ktime_get_raw_ns());
	spin_unlock_bh(&group->lock);
}

void hb_group_del(struct hb_group *group)
{
	list_del_rcu(&group->list);
	spin_lock_bh(&group->lock);
	group->dead = true;
	spin_unlock_bh(&group->lock);
	hb_timer_stop(&group->timer);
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

void hb_groups_contact(struct hb_net *hn, u64 id, enum hb_contact contact)
{
	struct hb_group *group;
	int member;

	rcu_read_lock();
	list_for_each_entry_rcu(group, &hn->groups, list) {
		member = hb_group_other(group, id);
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
