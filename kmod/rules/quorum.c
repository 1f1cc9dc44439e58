// SPDX-License-Identifier: GPL-2.0
/* Votes and leases of one group. The letters are those of hb-leases.rst. */
#include <linux/bitops.h>
#include <linux/errno.h>
#include <linux/limits.h>
#include <linux/minmax.h>
#include <linux/string.h>
#include <linux/time64.h>

#include "rules/quorum.h"

/* A recall ends by itself, because its caller may die. */
#define HB_QUORUM_RECALL_NS	(10000000ULL * NSEC_PER_USEC)

/* L, and V */
static u64 hb_quorum_lease_ns(const struct hb_quorum *q)
{
	return (u64)q->terms.lease_us * NSEC_PER_USEC;
}

/* S = r (L + F) */
static u64 hb_quorum_vote_ns(const struct hb_quorum *q)
{
	return HB_QUORUM_DRIFT * (q->terms.lease_us + q->terms.fence_us);
}

/* Q = r V */
static u64 hb_quorum_quiet_ns(const struct hb_quorum *q)
{
	return HB_QUORUM_DRIFT * q->terms.lease_us;
}

u8 hb_terms_compare(const struct hb_terms *a, const struct hb_terms *b)
{
	if (a->members != b->members || a->n != b->n)
		return HB_DIFFERENCE_MEMBERS;
	if (a->quorum != b->quorum)
		return HB_DIFFERENCE_QUORUM;
	if (a->fence != b->fence)
		return HB_DIFFERENCE_FENCE;
	if (a->dry_run != b->dry_run)
		return HB_DIFFERENCE_DRY_RUN;
	if (a->lease_us != b->lease_us)
		return HB_DIFFERENCE_LEASE_TIME;
	if (a->fence_us != b->fence_us)
		return HB_DIFFERENCE_FENCE_TIME;
	return HB_DIFFERENCE_NONE;
}

void hb_quorum_start(struct hb_quorum *q, u64 life, u64 now)
{
	unsigned int i;

	q->life = life;
	q->listens = 0;
	q->agreed = 0;
	q->recalls = 0;
	q->says = (struct hb_opinion) {};
	for (i = 0; i < q->terms.n; i++)
		q->voter[i] = (struct hb_voter) {
			.quiet_ns = now + hb_quorum_quiet_ns(q),
			.difference = HB_DIFFERENCE_NEVER_HEARD,
			.told_difference = HB_DIFFERENCE_NEVER_HEARD,
		};
}

/* The lease */

/* How many other members does a lease need? */
static unsigned int hb_quorum_need(const struct hb_quorum *q)
{
	return q->elects ? q->terms.quorum - 1 : q->terms.n - q->terms.quorum;
}

u64 hb_quorum_safe_ns(const struct hb_quorum *q)
{
	unsigned int need = q->terms.n - q->terms.quorum, i, j, later;
	u64 safe = 0;

	if (q->elects)
		return q->elected_ns;
	for (i = 0; need && i < q->terms.n; i++) {
		if (q->voter[i].confirms_ns <= safe)
			continue;
		for (j = 0, later = 0; j < q->terms.n; j++)
			later += q->voter[j].confirms_ns >=
				 q->voter[i].confirms_ns;
		if (later >= need)
			safe = q->voter[i].confirms_ns;
	}
	return safe;
}

u8 hb_quorum_lease_state(const struct hb_quorum *q, u64 now)
{
	if (q->lease_state == HB_LEASE_STATE_VALID &&
	    (q->lapsed || hb_quorum_safe_ns(q) <= now))
		return HB_LEASE_STATE_FENCING;
	return q->lease_state;
}

/* Comes before each new confirmation, because the timer can be late. */
static void hb_quorum_extend(struct hb_quorum *q, u64 now)
{
	if (q->lease_state != HB_LEASE_STATE_VALID || q->lapsed ||
	    now < q->lease_ns)
		return;
	q->lease_ns = hb_quorum_safe_ns(q);
	q->lapsed = now >= q->lease_ns;
}

void hb_quorum_lapse(struct hb_quorum *q, u64 end)
{
	if (q->lease_state != HB_LEASE_STATE_VALID)
		return;
	q->lease_ns = q->lapsed ? min(q->lease_ns, end) : end;
	q->lapsed = true;
}

bool hb_quorum_elect(struct hb_quorum *q, u64 until, u64 now)
{
	u64 was = q->elected_ns;

	hb_quorum_extend(q, now);
	q->elected_ns = until;
	if (q->lease_state != HB_LEASE_STATE_VALID || q->lapsed)
		return false;
	q->lease_ns = max(until, now);
	q->lapsed = until <= now;
	return until < was;
}

u64 hb_quorum_rivals(const struct hb_quorum *q)
{
	u64 rivals = 0;
	unsigned int i;

	for (i = 0; i < q->terms.n; i++) {
		if (q->voter[i].holds && !!q->voter[i].lease == q->elects)
			rivals |= BIT_ULL(i);
	}
	return rivals & q->says.alive & q->agreed;
}

u64 hb_quorum_heard_by_others(const struct hb_quorum *q)
{
	u64 alive = 0;
	unsigned int i;

	for (i = 0; i < q->terms.n; i++) {
		if (q->says.alive & q->agreed & BIT_ULL(i))
			alive |= q->voter[i].says.alive;
	}
	return alive;
}

u64 hb_quorum_holders(const struct hb_quorum *q, u64 now)
{
	u64 holders = 0;
	unsigned int i;

	for (i = 0; i < q->terms.n; i++)
		holders |= (u64)q->voter[i].holds << i;
	holders &= q->says.alive & q->agreed;
	/* The lease of a program must not keep this node from getting Run. */
	if (!q->elects)
		holders &= ~hb_quorum_rivals(q);
	if (hb_quorum_lease_state(q, now) == HB_LEASE_STATE_VALID)
		holders |= BIT_ULL(q->self);
	return holders;
}

/* Who else confirms a holder, by what the views say? A member that confirms
 * this node is not in its quiet time after a start.
 */
static u64 hb_quorum_backers(const struct hb_quorum *q, u8 holder, u64 now)
{
	const struct hb_voter *voter = q->voter;
	u64 backers = 0;
	unsigned int i;

	for (i = 0; i < q->terms.n; i++) {
		if (voter[i].confirms_ns > now &&
		    voter[i].says.alive & BIT_ULL(holder))
			backers |= BIT_ULL(i);
	}
	backers &= q->says.alive & q->agreed;
	return holder == q->self ? backers : backers & voter[holder].says.alive;
}

bool hb_quorum_rests_on(const struct hb_quorum *q, u64 some, u64 now)
{
	unsigned int need = hb_quorum_need(q), i;
	u64 confirming = 0;

	for (i = 0; i < q->terms.n; i++)
		confirming |= (u64)(q->voter[i].confirms_ns > now) << i;
	return confirming & some &&
	       hweight64(hb_quorum_backers(q, q->self, now) & ~some) < need;
}

bool hb_quorum_needs(const struct hb_quorum *q, u64 lost, u64 now)
{
	unsigned int need = hb_quorum_need(q), i;
	u64 holders = hb_quorum_holders(q, now);

	for (i = 0; i < q->terms.n; i++) {
		if (i != q->self && holders & lost & BIT_ULL(i) &&
		    hweight64(hb_quorum_backers(q, i, now)) < need)
			return true;
	}
	return holders & BIT_ULL(q->self) && hb_quorum_rests_on(q, lost, now);
}

void hb_quorum_recall(struct hb_quorum *q, u64 now)
{
	q->recall_ns = now + HB_QUORUM_RECALL_NS;
	q->told_recalls &= ~BIT_ULL(q->self);
}

u64 hb_quorum_recalls(const struct hb_quorum *q, u64 now)
{
	return (q->recalls & q->says.alive & q->agreed) |
	       (u64)(now < q->recall_ns) << q->self;
}

int hb_quorum_check(const struct hb_quorum *q, u64 lease, u64 now)
{
	if (!q->elects && lease <= q->lease)
		return -ESTALE;
	if (hb_quorum_lease_state(q, now) == HB_LEASE_STATE_FENCING)
		return -EBUSY;
	if (q->lease_state != HB_LEASE_STATE_VALID &&
	    (hb_quorum_recalls(q, now) || hb_quorum_rivals(q)))
		return -EAGAIN;
	return hb_quorum_safe_ns(q) <= now ? -EAGAIN : 0;
}

int hb_quorum_request(struct hb_quorum *q, u64 lease, u64 now)
{
	int err = hb_quorum_check(q, lease, now);

	if (err)
		return err;
	q->lease = lease;
	q->lease_ns = hb_quorum_safe_ns(q);
	q->lease_state = HB_LEASE_STATE_VALID;
	q->report(q, HB_EVENT_TYPE_LEASE, q->self, now);
	return 0;
}

int hb_quorum_release(struct hb_quorum *q, u64 now)
{
	if (hb_quorum_lease_state(q, now) == HB_LEASE_STATE_FENCING)
		return -EBUSY;
	if (q->lease_state != HB_LEASE_STATE_NONE)
		q->report(q, HB_EVENT_TYPE_RELEASED, q->self, now);
	q->lease_state = HB_LEASE_STATE_NONE;
	return 0;
}

static u64 hb_quorum_step_lease(struct hb_quorum *q, u64 now)
{
	if (q->lease_state != HB_LEASE_STATE_VALID)
		return U64_MAX;
	if (!q->lapsed)
		q->lease_ns = hb_quorum_safe_ns(q);
	if (now < q->lease_ns)
		return q->lease_ns;
	q->lapsed = false;
	q->lease_state = HB_LEASE_STATE_FENCING;
	q->report(q, HB_EVENT_TYPE_EXPIRED, q->self, now);
	return U64_MAX;
}

static void hb_quorum_step_recalls(struct hb_quorum *q, u64 now)
{
	u64 recalls = hb_quorum_recalls(q, now) | (u64)q->stops << q->self;
	unsigned int i;

	for (i = 0; i < q->terms.n; i++) {
		if (recalls & ~q->told_recalls & BIT_ULL(i) &&
		    q->lease_state == HB_LEASE_STATE_VALID)
			q->report(q, HB_EVENT_TYPE_RECALL, i, now);
	}
	q->told_recalls = recalls;
}

/* Heartbeats */

/* The silence of a member begins again. Old votes still count elsewhere. */
static void hb_quorum_listen(struct hb_quorum *q, u8 member, u64 now)
{
	u64 bit = BIT_ULL(member);

	if (q->says.votes & bit)
		q->voter[member].quiet_ns = now + hb_quorum_quiet_ns(q);
	q->says.votes &= ~bit;
	q->says.silent &= ~bit;
	q->listens |= bit;
	q->voter[member].heard_ns = now;
}

void hb_quorum_contact(struct hb_quorum *q, u8 member, enum hb_contact contact,
		       u64 now)
{
	u64 bit = BIT_ULL(member);

	if (!(q->listens & bit) || contact == HB_CONTACT_NONE)
		hb_quorum_listen(q, member, now);
	if (contact != HB_CONTACT_HEARD)
		q->says.alive &= ~bit;
	if (contact == HB_CONTACT_NONE)
		q->listens &= ~bit;
	if (contact == HB_CONTACT_SILENT ||
	    (contact == HB_CONTACT_DEAD && hb_quorum_observes(q)))
		q->says.silent |= bit;
}

void hb_quorum_tell(const struct hb_quorum *q, u8 member, u64 now,
		    struct hb_view *view)
{
	view->terms = q->terms;
	view->says = q->says;
	view->stamp = now + q->life;
	view->echo = q->voter[member].stamp;
	view->lease = q->lease_state == HB_LEASE_STATE_NONE ? 0 : q->lease;
	view->holds = q->lease_state == HB_LEASE_STATE_VALID;
	view->recalls = now < q->recall_ns;
	view->confirms = !(q->says.votes & BIT_ULL(member)) &&
			 now >= q->voter[member].quiet_ns;
}

/* A view counts from when this node sent the heartbeat that the view answers.
 * Returns whether the opinion is new, or its votes begin to count.
 */
static bool hb_quorum_take(struct hb_quorum *q, struct hb_voter *voter,
			   const struct hb_view *view, u64 now)
{
	u64 age = now + q->life - view->echo, len = hb_quorum_lease_ns(q);
	u64 until = age < len ? now - age + len : 0;
	bool news = voter->says.alive != view->says.alive ||
		    voter->says.silent != view->says.silent ||
		    voter->says.votes != view->says.votes ||
		    (view->says.votes && until && voter->votes_ns <= now);

	voter->says = view->says;
	voter->votes_ns = until;
	voter->stamp = view->stamp;
	voter->stamp_ns = now;
	voter->lease = view->lease;
	voter->holds = view->holds;
	hb_quorum_extend(q, now);
	if (view->confirms)
		voter->confirms_ns = max(voter->confirms_ns, until);
	return news;
}

bool hb_quorum_hear(struct hb_quorum *q, u8 member, const struct hb_view *view,
		    u64 now)
{
	struct hb_voter *voter = &q->voter[member];
	u64 bit = BIT_ULL(member);
	bool news = !(q->says.alive & bit);

	hb_quorum_listen(q, member, now);
	q->says.alive |= bit;
	voter->told = HB_MEMBER_STATE_UP;
	/* An observer without a view does not miss the subject. */
	if (!view && hb_quorum_observes(q)) {
		news |= voter->says.silent;
		voter->says = (struct hb_opinion) { BIT_ULL(q->subject) };
		voter->difference = HB_DIFFERENCE_NONE;
		q->agreed |= bit;
		return news;
	}
	voter->difference = view ? hb_terms_compare(&q->terms, &view->terms) :
				   HB_DIFFERENCE_NO_GROUP;
	news |= voter->difference != voter->told_difference;
	if (voter->difference) {
		q->agreed &= ~bit;
		return news;
	}
	q->agreed |= bit;
	/* A heartbeat on another path has overtaken this heartbeat. */
	if (voter->stamp - view->stamp - 1 < HB_QUORUM_REORDER_NS)
		return news;
	if (view->recalls != !!(q->recalls & bit)) {
		q->recalls ^= bit;
		news = true;
	}
	return hb_quorum_take(q, voter, view, now) || news;
}

/* Verdicts */

static void hb_quorum_count(const struct hb_quorum *q, u8 member, u64 now,
			    struct hb_opinion *by)
{
	const struct hb_opinion *says;
	unsigned int i;

	*by = (struct hb_opinion) {};
	for (i = 0; i < q->terms.n; i++) {
		if (i == q->self)
			says = &q->says;
		else if (q->says.alive & q->agreed & BIT_ULL(i))
			says = &q->voter[i].says;
		else
			continue;
		by->alive |= (says->alive >> member & 1) << i;
		by->silent |= (says->silent >> member & 1) << i;
		if (i == q->self || now < q->voter[i].votes_ns)
			by->votes |= (says->votes >> member & 1) << i;
	}
}

u8 hb_quorum_judge(const struct hb_quorum *q, u8 member, u64 now,
		   struct hb_opinion *by)
{
	u64 bit = BIT_ULL(member), doubt = q->voter[member].doubt_ns;

	hb_quorum_count(q, member, now, by);
	if (member == q->self || q->says.alive & bit)
		return HB_MEMBER_STATE_UP;
	/* A member with other settings may have a longer lease, or no fence. */
	if (hweight64(by->votes) >= q->terms.quorum &&
	    q->says.votes & q->agreed & bit && hb_terms_fence(&q->terms) &&
	    !q->elects)
		return HB_MEMBER_STATE_TAKEOVER;
	if (hweight64(by->silent) >= q->terms.quorum)
		return HB_MEMBER_STATE_CONFIRMED;
	if (!(q->says.silent & bit))
		return HB_MEMBER_STATE_UNKNOWN;
	/* The members notice a real death one after the other. */
	if (by->alive && doubt && now - doubt >= hb_quorum_lease_ns(q))
		return HB_MEMBER_STATE_DISPUTED;
	return HB_MEMBER_STATE_SILENT;
}

static u64 hb_quorum_step_silence(struct hb_quorum *q, u8 member, u64 now)
{
	u64 bit = BIT_ULL(member), heard = q->voter[member].heard_ns;

	if (!(q->listens & ~q->says.alive & bit))
		return U64_MAX;
	/* The detector does not judge a peer that has left, or never came. */
	if (now < heard + hb_quorum_lease_ns(q))
		return heard + hb_quorum_lease_ns(q);
	q->says.silent |= bit;
	if (now < heard + hb_quorum_vote_ns(q))
		return heard + hb_quorum_vote_ns(q);
	q->says.votes |= bit;
	return U64_MAX;
}

static void hb_quorum_tell_verdict(struct hb_quorum *q, u8 member, u8 state,
				   u64 now)
{
	struct hb_voter *voter = &q->voter[member];

	if (state < HB_MEMBER_STATE_DISPUTED || state == voter->told ||
	    (state == HB_MEMBER_STATE_CONFIRMED && voter->told > state))
		return;
	if (state == HB_MEMBER_STATE_DISPUTED)
		q->report(q, HB_EVENT_TYPE_DISPUTED, member, now);
	else if (voter->told != HB_MEMBER_STATE_CONFIRMED)
		q->report(q, HB_EVENT_TYPE_CONFIRMED, member, now);
	voter->told = state;
	if (state != HB_MEMBER_STATE_TAKEOVER)
		return;
	voter->ended = voter->lease;
	q->report(q, HB_EVENT_TYPE_TAKEOVER, member, now);
}

static u64 hb_quorum_step_verdict(struct hb_quorum *q, u8 member, u64 now)
{
	struct hb_voter *voter = &q->voter[member];
	struct hb_opinion by = {};
	u8 state = HB_MEMBER_STATE_UP;

	if (voter->difference && voter->difference != voter->told_difference)
		q->report(q, HB_EVENT_TYPE_DIFFERS, member, now);
	voter->told_difference = voter->difference;
	if (!(q->says.alive & BIT_ULL(member)))
		state = hb_quorum_judge(q, member, now, &by);
	hb_quorum_tell_verdict(q, member, state, now);
	if (state == HB_MEMBER_STATE_SILENT && by.alive) {
		voter->doubt_ns = voter->doubt_ns ?: now;
		return voter->doubt_ns + hb_quorum_lease_ns(q);
	}
	if (state != HB_MEMBER_STATE_DISPUTED)
		voter->doubt_ns = 0;
	return U64_MAX;
}

static void hb_quorum_step_group(struct hb_quorum *q, u64 now)
{
	u8 was = q->state;

	if (hweight64(q->says.alive & q->agreed) + 1 >= q->terms.quorum)
		q->state = HB_GROUP_STATE_QUORUM;
	else if (2 * hweight64(q->says.silent) > q->terms.n)
		q->state = HB_GROUP_STATE_ISOLATED;
	else
		q->state = HB_GROUP_STATE_NO_QUORUM;
	if (q->state == was)
		return;
	if (!hb_quorum_observes(q) &&
	    (was == HB_GROUP_STATE_QUORUM || q->state == HB_GROUP_STATE_QUORUM))
		q->report(q, HB_EVENT_TYPE_QUORUM, q->self, now);
	if (q->state == HB_GROUP_STATE_ISOLATED)
		q->report(q, HB_EVENT_TYPE_ISOLATED, q->self, now);
}

static void hb_quorum_step_subject(struct hb_quorum *q, u64 now)
{
	struct hb_opinion by;

	if (q->subject == q->self)
		hb_quorum_step_group(q, now);
	else
		hb_quorum_tell_verdict(q, q->subject,
				       hb_quorum_judge(q, q->subject, now, &by),
				       now);
}

u64 hb_quorum_step(struct hb_quorum *q, u64 now)
{
	u64 next = hb_quorum_step_lease(q, now);
	unsigned int i;

	if (hb_quorum_observes(q)) {
		hb_quorum_step_subject(q, now);
		return U64_MAX;
	}
	hb_quorum_step_recalls(q, now);
	for (i = 0; i < q->terms.n; i++)
		next = min(next, hb_quorum_step_silence(q, i, now));
	hb_quorum_step_group(q, now);
	for (i = 0; i < q->terms.n; i++) {
		if (i != q->self)
			next = min(next, hb_quorum_step_verdict(q, i, now));
	}
	return next;
}
