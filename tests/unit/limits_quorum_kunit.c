// SPDX-License-Identifier: GPL-2.0
/* Votes and leases at their limits. Nothing is drawn here: the tests go through
 * the groups of two to six members, and look at each time limit a nanosecond
 * before it and at it. The letters are those of hb-leases.rst.
 */
#include <kunit/test.h>
#include <linux/errno.h>

#include "rules/quorum.h"

#include "small.h"

#define L		(100 * MS)
#define Q		(102 * MS)
#define S		(153 * MS)
#define DETECT		(30 * MS)
#define BOOT		(1000 * MS)
/* The last heartbeat before a fault */
#define LAST		(BOOT + Q)

/**
 * struct hb_voting - a node; sets have a bit for each node
 * @q: its rules
 * @voter: for @q. Those beyond its members confirm and hold all the time, so a
 *	rule that counts one too many gives a wrong answer.
 * @list: its members
 * @taken: the members whose takeover it has reported
 * @events: how often it has reported each type of event
 * @next: its next step
 */
struct hb_voting {
	struct hb_quorum q;
	struct hb_voter voter[NODES + 1];
	u8 list, taken;
	u8 events[HB_EVENT_TYPE_RECALL + 1];
	u64 next;
};

static struct hb_voting node[NODES];

static const struct hb_voter stranger = {
	.says = { U64_MAX, U64_MAX, U64_MAX },
	.confirms_ns = U64_MAX, .votes_ns = U64_MAX, .holds = true,
	.difference = HB_DIFFERENCE_MEMBERS,
};

static void hb_voting_report(struct hb_quorum *q, u8 type, u8 member, u64 now)
{
	struct hb_voting *it = (struct hb_voting *)q;
	u8 i;

	(void)now;
	it->events[type]++;
	hb_for_each_in(i, it->list) {
		if (type == HB_EVENT_TYPE_TAKEOVER &&
		    hb_limit_number(it->list, i) == member)
			it->taken |= BIT(i);
	}
}

static void hb_voting_boot(u8 self, u8 list, u8 quorum)
{
	struct hb_voting *it = &node[self];
	u8 i;

	memset(it, 0, sizeof(*it));
	it->list = list;
	it->q = (struct hb_quorum) {
		.terms = { list, 100000, 50000, hweight8(list), quorum,
			   HB_FENCE_CGROUP },
		.self = hb_limit_number(list, self), .voter = it->voter,
		.report = hb_voting_report, .state = HB_GROUP_STATE_NO_QUORUM,
	};
	it->voter[it->q.terms.n] = stranger;
	hb_quorum_start(&it->q, (u64)(self + 1) << 50, BOOT);
	hb_for_each_in(i, list & ~BIT(self))
		hb_quorum_contact(&it->q, hb_limit_number(it->list, i),
				  HB_CONTACT_AWAITED, BOOT);
}

/* As in the module, a step follows only if the rules ask for one. */
static void hb_voting_send(u8 from, u8 to, u64 now)
{
	struct hb_voting *sender = &node[from], *it = &node[to];
	struct hb_view view;

	if (from == to || !(sender->list & BIT(to)) || !(it->list & BIT(from)))
		return;
	hb_quorum_tell(&sender->q, hb_limit_number(sender->list, to), now,
		       &view);
	if (hb_quorum_hear(&it->q, hb_limit_number(it->list, from), &view, now))
		it->next = hb_quorum_step(&it->q, now);
}

/* The timers of these nodes run, and each gets an answer from each other. */
static void hb_voting_talk(u8 side, u64 now)
{
	u8 round, from, to;

	hb_for_each_in(from, side) {
		if (now >= node[from].next)
			node[from].next = hb_quorum_step(&node[from].q, now);
	}
	for (round = 0; round < 2; round++) {
		hb_for_each_in(from, side) {
			hb_for_each_in(to, side)
				hb_voting_send(from, to, now);
		}
	}
}

/* The detectors of one side miss all others. */
static void hb_voting_miss(u8 side, u64 now)
{
	u8 i, other;

	hb_for_each_in(i, side) {
		hb_for_each_in(other, node[i].list & ~side)
			hb_quorum_contact(&node[i].q,
					  hb_limit_number(node[i].list, other),
					  HB_CONTACT_SILENT, now);
		node[i].next = 0;
	}
	hb_voting_talk(side, now);
}

static bool hb_voting_holds(u8 i, u64 now)
{
	return hb_quorum_lease_state(&node[i].q, now) == HB_LEASE_STATE_VALID;
}

/* Each member asks for a lease, as soon as the others confirm. */
static void hb_voting_begin(struct kunit *test, u8 n, u8 quorum)
{
	u8 i, all = BIT(n) - 1;

	hb_for_each_in(i, all)
		hb_voting_boot(i, all, quorum);
	hb_voting_talk(all, BOOT);
	hb_voting_talk(all, LAST - 1);
	hb_for_each_in(i, all)
		HB_LIMIT_IS(hb_quorum_check(&node[i].q, 7, LAST - 1), -EAGAIN);
	hb_voting_talk(all, LAST);
	hb_for_each_in(i, all) {
		HB_LIMIT_IS(hb_quorum_request(&node[i].q, 7, LAST),
			    quorum < n ? 0 : -EAGAIN);
		node[i].next = 0;
	}
	hb_voting_talk(all, LAST);
}

static u8 hb_voting_state(u8 n, u8 quorum, u8 size)
{
	if (size >= quorum)
		return HB_GROUP_STATE_QUORUM;
	return size < n - size ? HB_GROUP_STATE_ISOLATED :
				 HB_GROUP_STATE_NO_QUORUM;
}

/* A side keeps its leases exactly if the other side cannot take over. */
static void hb_voting_split(struct kunit *test, u8 n, u8 quorum, u8 side)
{
	u8 i, size = hweight8(side), lost = (BIT(n) - 1) & ~side;
	bool leases = quorum < n, keeps = leases && n - size < quorum;

	hb_voting_begin(test, n, quorum);
	hb_for_each_in(i, side) {
		HB_LIMIT_IS(hb_quorum_holders(&node[i].q, LAST),
			    leases ? side | lost : 0);
		HB_LIMIT_IS(hb_quorum_rests_on(&node[i].q, lost, LAST),
			    leases && !keeps);
	}
	hb_voting_miss(side, LAST + DETECT);
	hb_voting_talk(side, LAST + L - 1);
	hb_for_each_in(i, side) {
		HB_LIMIT_IS(node[i].q.state, hb_voting_state(n, quorum, size));
		HB_LIMIT_IS(hb_voting_holds(i, LAST + L - 1), leases);
		HB_LIMIT_IS(hb_voting_holds(i, LAST + L), keeps);
	}
	hb_voting_talk(side, LAST + L);
	hb_for_each_in(i, side)
		HB_LIMIT_IS(node[i].events[HB_EVENT_TYPE_EXPIRED],
			    leases && !keeps);
	hb_voting_talk(side, LAST + S - 1);
	hb_for_each_in(i, side) {
		HB_LIMIT_IS(node[i].events[HB_EVENT_TYPE_CONFIRMED],
			    size >= quorum ? n - size : 0);
		HB_LIMIT_IS(node[i].taken, 0);
	}
	hb_voting_talk(side, LAST + S);
	hb_for_each_in(i, side) {
		HB_LIMIT_IS(node[i].taken, size >= quorum ? lost : 0);
		HB_LIMIT_IS(node[i].events[HB_EVENT_TYPE_DIFFERS], 0);
		HB_LIMIT_IS(node[i].voter[n].quiet_ns, 0);
	}
}

static void hb_quorum_decides_each_split(struct kunit *test)
{
	u8 n, quorum, side;

	for (n = 2; n <= NODES; n++) {
		for (quorum = n / 2 + 1; quorum <= n; quorum++) {
			for (side = 1; side < BIT(n); side++) {
				HB_LIMIT_STORY("%u of %u, side %#x", quorum, n,
					       side);
				hb_voting_split(test, n, quorum, side);
			}
		}
	}
}

/* Only the nodes that have the same list, @alike, count for each other. */
static void hb_voting_expect(struct kunit *test, u8 alike, u8 side)
{
	u8 i, n, quorum, size = hweight8(alike & side);

	hb_for_each_in(i, alike & side) {
		n = node[i].q.terms.n;
		quorum = node[i].q.terms.quorum;
		HB_LIMIT_IS(hb_voting_holds(i, LAST + S),
			    quorum < n && n - size < quorum);
		HB_LIMIT_IS(node[i].q.state == HB_GROUP_STATE_QUORUM,
			    size >= quorum);
		HB_LIMIT_IS(node[i].taken, size >= quorum ? alike & ~side : 0);
	}
}

/* The nodes @lacking do not have node @one in their list. */
static void hb_voting_mix(u8 all, u8 one, u8 lacking)
{
	u8 i, list;

	hb_for_each_in(i, all) {
		list = lacking & BIT(i) ? all & ~BIT(one) : all;
		hb_voting_boot(i, list, hweight8(list) / 2 + 1);
	}
	hb_voting_talk(all, LAST);
	hb_for_each_in(i, all)
		hb_quorum_request(&node[i].q, 7, LAST);
}

static void hb_voting_change(struct kunit *test, u8 all, u8 one, u8 lacking)
{
	static struct hb_voting mixed[NODES];
	u8 side;

	hb_voting_mix(all, one, lacking);
	memcpy(mixed, node, sizeof(node));
	for (side = 1; side <= all; side++) {
		HB_LIMIT_STORY("of %#x, %#x lack %u, side %#x", all, lacking,
			       one, side);
		memcpy(node, mixed, sizeof(node));
		hb_voting_miss(side, LAST + L - 1);
		hb_voting_talk(side, LAST + S);
		hb_voting_expect(test, lacking, side);
		hb_voting_expect(test, all & ~lacking, side);
	}
}

/* A change is a restart, so adding and removing a member give the same states.
 * Each subset of the members has the shorter list, and each split follows.
 */
static void hb_quorum_decides_each_change(struct kunit *test)
{
	u8 all, one, lacking;

	for (all = 7; all < BIT(NODES); all = 2 * all + 1) {
		for (lacking = 0; lacking < all; lacking++) {
			hb_for_each_in(one, all & ~lacking)
				hb_voting_change(test, all, one, lacking);
		}
	}
}

/* Would the lease of node 1 end without node 0, after the side has lost all
 * others?
 */
static void hb_quorum_knows_who_needs_it(struct kunit *test)
{
	u8 n, side, quorum;

	for (n = 3; n <= NODES; n++) {
		for (side = 3; side < BIT(n); side += 4) {
			HB_LIMIT_STORY("%u members, side %#x", n, side);
			quorum = n / 2 + 1;
			hb_voting_begin(test, n, quorum);
			hb_quorum_release(&node[0].q, LAST);
			hb_voting_miss(side, LAST + DETECT);
			HB_LIMIT_IS(hb_quorum_needs(&node[0].q, BIT(1),
						    LAST + DETECT),
				    hweight8(side) - 2 < n - quorum);
		}
	}
}

/* A view of a group of three, which answers what node 0 has sent at @echo */
static struct hb_view hb_voting_view(u8 from, u64 now, u64 echo)
{
	struct hb_view view;

	hb_quorum_tell(&node[from].q, 0, now, &view);
	view.echo = echo + node[0].q.life;
	return view;
}

static void hb_quorum_confirmation_counts_for_l(struct kunit *test)
{
	struct hb_quorum *q = &node[0].q;
	struct hb_view view;
	u64 now;

	for (now = LAST + L - 1; now <= LAST + L; now++) {
		hb_voting_begin(test, 3, 2);
		HB_LIMIT_IS(hb_quorum_rests_on(q, 6, now), now < LAST + L);
		/* The timer has not run, and the lease must not come back. */
		view = hb_voting_view(1, now, now);
		hb_quorum_hear(q, 1, &view, now);
		HB_LIMIT_IS(hb_voting_holds(0, now), now < LAST + L);
		/* Does node 2 still count as the stand-in of node 0? */
		HB_LIMIT_IS(hb_quorum_needs(q, BIT(1), now), now == LAST + L);
	}
}

/* Node 1 has voted against node 2, in answer to a heartbeat of this age. */
static void hb_voting_vote(struct kunit *test, u64 now, u64 age)
{
	struct hb_opinion by;

	hb_voting_begin(test, 3, 2);
	hb_voting_miss(3, now - age);
	HB_LIMIT_IS(hb_quorum_judge(&node[0].q, 2, now, &by),
		    age < L ? HB_MEMBER_STATE_TAKEOVER :
			      HB_MEMBER_STATE_CONFIRMED);
}

static void hb_quorum_vote_counts_for_v(struct kunit *test)
{
	struct hb_quorum *q = &node[0].q;
	const u64 now = LAST + 2 * S;
	struct hb_view view;
	u64 age;

	for (age = L - 1; age <= L; age++) {
		/* Only a vote that begins to count again needs a step. */
		hb_voting_vote(test, now, age);
		view = hb_voting_view(1, now, now);
		HB_LIMIT_IS(hb_quorum_hear(q, 1, &view, now), age == L);
		hb_voting_vote(test, now, L);
		view = hb_voting_view(1, now, now - age);
		HB_LIMIT_IS(hb_quorum_hear(q, 1, &view, now), age < L);
	}
}

static void hb_quorum_confirms_q_after_a_vote(struct kunit *test)
{
	const u64 back = LAST + 2 * S;
	struct hb_view view;
	u64 now;

	hb_voting_begin(test, 3, 2);
	hb_voting_miss(3, LAST + S);
	hb_voting_talk(7, back);
	for (now = back + Q - 1; now <= back + Q; now++) {
		hb_quorum_tell(&node[0].q, 2, now, &view);
		HB_LIMIT_IS(view.confirms, now == back + Q);
	}
}

/* Only node 0 misses node 2, and does so twice. Each doubt gets its time. */
static void hb_quorum_disputes_after_l(struct kunit *test)
{
	struct hb_quorum *q = &node[0].q;
	struct hb_opinion by;
	u64 since, now;

	hb_voting_begin(test, 3, 2);
	for (since = LAST + DETECT; since < LAST + 4 * L; since += 3 * L) {
		hb_quorum_contact(q, 2, HB_CONTACT_SILENT, since);
		hb_quorum_step(q, since);
		for (now = since + L - 1; now <= since + L + 1; now++) {
			hb_quorum_step(q, now);
			HB_LIMIT_IS(hb_quorum_judge(q, 2, now, &by),
				    now < since + L ? HB_MEMBER_STATE_SILENT :
						      HB_MEMBER_STATE_DISPUTED);
		}
		hb_voting_talk(7, since + 2 * L);
	}
}

/* No detector judges a member that has never come. */
static void hb_quorum_awaits_a_member_for_l(struct kunit *test)
{
	struct hb_quorum *q = &node[0].q;

	hb_voting_boot(0, 7, 2);
	HB_LIMIT_IS(hb_quorum_step(q, BOOT + L - 1), BOOT + L);
	HB_LIMIT_IS(q->says.silent, 0);
	HB_LIMIT_IS(hb_quorum_step(q, BOOT + L), BOOT + S);
	HB_LIMIT_IS(q->says.silent, 6);
	HB_LIMIT_IS(hb_quorum_step(q, BOOT + S - 1), BOOT + S);
	HB_LIMIT_IS(q->says.votes, 0);
	HB_LIMIT_IS(hb_quorum_step(q, BOOT + S), U64_MAX);
	HB_LIMIT_IS(q->says.votes, 6);
}

static void hb_quorum_tells_an_old_view_from_another_life(struct kunit *test)
{
	static const u64 older_by[] = {
		0, 1, HB_QUORUM_REORDER_NS, HB_QUORUM_REORDER_NS + 1,
	};
	struct hb_view view;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(older_by); i++) {
		hb_voting_begin(test, 3, 2);
		view = hb_voting_view(1, LAST, LAST);
		view.stamp -= older_by[i];
		view.lease = 8;
		hb_quorum_hear(&node[0].q, 1, &view, LAST);
		HB_LIMIT_IS(node[0].voter[1].lease,
			    older_by[i] && older_by[i] <= HB_QUORUM_REORDER_NS ?
			    7 : 8);
	}
}

/* Observers of node 0. Those on one side have found it dead. */
static void hb_voting_observe(struct kunit *test, u8 n, u8 side)
{
	u8 i, all = BIT(n) - 1;

	hb_for_each_in(i, all) {
		hb_voting_boot(i, all, n / 2 + 1);
		node[i].q.terms.lease_us = 0;
	}
	hb_voting_talk(all, LAST);
	hb_for_each_in(i, side) {
		hb_quorum_contact(&node[i].q, 0, HB_CONTACT_DEAD, LAST);
		node[i].next = 0;
	}
	hb_voting_talk(all & ~1, LAST + 1);
	hb_for_each_in(i, all)
		HB_LIMIT_IS(node[i].events[HB_EVENT_TYPE_CONFIRMED],
			    side & BIT(i) && 2 * hweight8(side) > n);
	HB_LIMIT_IS(node[0].q.state, HB_GROUP_STATE_QUORUM);
}

static void hb_quorum_counts_each_set_of_observers(struct kunit *test)
{
	u8 n, side;

	for (n = 2; n <= NODES; n++) {
		for (side = 0; side < BIT(n); side += 2) {
			HB_LIMIT_STORY("%u members, side %#x", n, side);
			hb_voting_observe(test, n, side);
		}
	}
}

static struct kunit_case hb_limits_quorum_cases[] = {
	KUNIT_CASE(hb_quorum_decides_each_split),
	KUNIT_CASE(hb_quorum_decides_each_change),
	KUNIT_CASE(hb_quorum_knows_who_needs_it),
	KUNIT_CASE(hb_quorum_counts_each_set_of_observers),
	KUNIT_CASE(hb_quorum_confirmation_counts_for_l),
	KUNIT_CASE(hb_quorum_vote_counts_for_v),
	KUNIT_CASE(hb_quorum_confirms_q_after_a_vote),
	KUNIT_CASE(hb_quorum_disputes_after_l),
	KUNIT_CASE(hb_quorum_awaits_a_member_for_l),
	KUNIT_CASE(hb_quorum_tells_an_old_view_from_another_life),
	{}
};

static struct kunit_suite hb_limits_quorum_suite = {
	.name = "hb_limits_quorum",
	.test_cases = hb_limits_quorum_cases,
};

kunit_test_suite(hb_limits_quorum_suite);
