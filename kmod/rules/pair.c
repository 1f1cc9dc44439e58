// SPDX-License-Identifier: GPL-2.0
/* A pair has no quorum, so a silent partner may be alive. The two then find
 * each other in the clients' network, with hails. Only the partner's module
 * answers a hail, whereas a switch or a router may answer ARP for a dead one.
 *
 * An ordinary run, in which A holds, and a firewall drops the heartbeats:
 *
 *  1. A's ballots are half a lease late, so B begins to ask, on each device.
 *  2. A answers that it holds. When A's last ballot stops counting, B defers to
 *     A instead of taking the addresses, and goes on asking.
 *  3. A dies. B takes the addresses a lease after the last answer.
 *
 * If both hold, each asks before it announces, and the worse rank gives way. A
 * partner whose hails a filter drops shows only by announcements.
 *
 * B is WAITING in step 1, OUTRANKED after each answer in step 2, WAITING after
 * each question, and FREE in step 3. These are all changes of the state:
 *
 *	from		event					to
 *	any		a ballot, or this node cannot ask	WAITING
 *	any		answers: the partner comes first	OUTRANKED
 *	any		answers: it comes second		FREE
 *	any		a hail: it does not hold		FREE
 *	OUTRANKED	this node asks again			WAITING
 *	WAITING		the last try, or this node holds	FREE
 *	any		the operator's command			FORCED
 *	FORCED		ten seconds, or a demotion		WAITING
 *
 * In FORCED, an answer counts only if this node holds and still comes second,
 * as when both are forced.
 */
#include <linux/errno.h>
#include <linux/limits.h>
#include <linux/minmax.h>
#include <linux/time64.h>

#include "rules/choice.h"
#include "rules/pair.h"
#include "rules/quorum.h"

#define HB_PAIR_MS		(1000ULL * NSEC_PER_USEC)
/* A lease has so many periods. The limits are for a fault that lasts. */
#define HB_PAIR_TRIES		5
#define HB_PAIR_PERIOD_MIN_NS	(50 * HB_PAIR_MS)
#define HB_PAIR_PERIOD_MAX_NS	(800 * HB_PAIR_MS)
/* After a pause, a stop or a lost link, a node asks and waits a period. */
#define HB_PAIR_FIRST_TRIES	2
/* A holder asks and announces every 2 s, and one round may be lost. */
#define HB_PAIR_MEMORY_NS	(4500 * HB_PAIR_MS)
/* Two rounds, so that a single burst of another machine changes nothing */
#define HB_PAIR_LASTING_NS	(1500 * HB_PAIR_MS)
/* Four rounds, by which a partner that knows these rules has given way */
#define HB_PAIR_PREFERRED_NS	(5500 * HB_PAIR_MS)
/* A refusal counts for so long after a packet has passed. */
#define HB_PAIR_REFUSAL_NS	(500 * HB_PAIR_MS)
/* As long as hbctl waits for a move */
#define HB_PAIR_FORCE_NS	(10000 * HB_PAIR_MS)
/* No candidate has this rank. It comes before all others. */
#define HB_PAIR_RANK_FORCED	0
/* Added to a demoted rank, which they make worse */
#define HB_PAIR_RANK_REFUSED	0x20
#define HB_PAIR_RANK_UNFIT	0x40
#define HB_PAIR_RANK_FAULTS	(HB_RANK_DEMOTED | HB_PAIR_RANK_UNFIT | \
				 HB_PAIR_RANK_REFUSED)

static bool hb_pair_is_recent(u64 at_ns, u64 now)
{
	return at_ns && now < at_ns + HB_PAIR_MEMORY_NS;
}

static void hb_pair_extend(struct hb_spell *spell, u64 now)
{
	if (!hb_pair_is_recent(spell->last_ns, now))
		spell->first_ns = now;
	spell->last_ns = now;
}

static bool hb_pair_has_lasted(const struct hb_spell *spell, u64 ns, u64 now)
{
	return hb_pair_is_recent(spell->last_ns, now) &&
	       spell->last_ns - spell->first_ns >= ns;
}

/* Returns true, and begins again, when @set has all devices. */
static bool hb_pair_collect(u32 *set, struct hb_pair_way way)
{
	*set |= way.device;
	if ((*set & way.all) != way.all)
		return false;
	*set = 0;
	return true;
}

static u64 hb_pair_lease_ns(const struct hb_backing *b)
{
	return (u64)hb_backing_grant_us(b, !b->terms.self) * NSEC_PER_USEC;
}

/* Behind a firewall that refuses only its output, a node still gets ballots
 * when its partner takes over. It must not wait until these end, because its
 * next announcement would draw the clients back.
 */
static bool hb_pair_is_replaced(const struct hb_pair *p)
{
	return p->refused && p->rival_ns;
}

/* The answers come while this node waits anyway, so they delay no failover. */
static u64 hb_pair_overdue_ns(const struct hb_pair *p,
			      const struct hb_backing *b)
{
	u64 heard = b->member[!b->terms.self].heard_ns;

	if (!heard || hb_pair_is_replaced(p))
		return 0;
	return heard + hb_pair_lease_ns(b) / 2;
}

bool hb_pair_is_silent(const struct hb_backing *b, u64 now)
{
	return b->terms.alone && now >= hb_backing_silent_ns(b, !b->terms.self);
}

static bool hb_pair_is_demoted(const struct hb_pair *p,
			       const struct hb_backing *b)
{
	return p->unfit || p->refused_ns ||
	       hb_backing_own(b)->rank & HB_RANK_DEMOTED;
}

/* A firewall that refuses the heartbeats may refuse all replies to the clients,
 * or none. So such a node comes after a partner that is about to stop, but
 * before one that certainly cannot serve.
 */
static u8 hb_pair_rank(const struct hb_pair *p, const struct hb_backing *b)
{
	const struct hb_ballot *own = hb_backing_own(b);
	u8 rank = own->rank;

	if (own->holds && own->standing.idle)
		rank |= HB_RANK_IDLE;
	if (p->refused_ns)
		rank |= HB_RANK_DEMOTED | HB_PAIR_RANK_REFUSED;
	if (p->unfit)
		rank |= HB_RANK_DEMOTED | HB_PAIR_RANK_UNFIT;
	if (p->state == HB_PAIR_FORCED && !(rank & HB_RANK_DEMOTED))
		return HB_PAIR_RANK_FORCED;
	return rank;
}

/* A standby takes over only for a fault of the holder, as it would with
 * ballots, and not because it is preferred.
 */
static bool hb_pair_takes_over(u8 rank, u8 holder)
{
	return (rank & HB_PAIR_RANK_FAULTS) < (holder & HB_PAIR_RANK_FAULTS);
}

/* Both compare the same values, even if their files differ. */
static bool hb_pair_comes_first(const struct hb_pair *p,
				const struct hb_backing *b,
				const struct hb_hail *hail)
{
	const struct hb_backer *self = &b->member[b->terms.self];
	u8 rank = hb_pair_rank(p, b);

	if (!self->says.holds)
		return p->state != HB_PAIR_FORCED &&
		       !hb_pair_takes_over(rank, hail->rank);
	if (hail->rank != rank)
		return hail->rank < rank;
	return hail->id < self->id;
}

static void hb_pair_wait(struct hb_pair *p, u8 tries)
{
	p->state = tries ? HB_PAIR_WAITING : HB_PAIR_FREE;
	p->tries = tries;
}

static void hb_pair_end_fallback(struct hb_pair *p, enum hb_pair_fallback which)
{
	if (p->fallback == which)
		p->fallback = HB_PAIR_NO_FALLBACK;
}

/* The clients may know the card of the partner, so a holder announces. */
static void hb_pair_forget_rival(struct hb_pair *p, struct hb_backing *b)
{
	b->contested |= p->rival_ns && hb_backing_own(b)->holds;
	p->rival_ns = 0;
	p->unanswered.last_ns = 0;
	hb_pair_end_fallback(p, HB_PAIR_STANDS_IN);
}

void hb_pair_hear(struct hb_pair *p, struct hb_backing *b,
		  const struct hb_hail *hail, struct hb_pair_way way, u64 now)
{
	hb_pair_extend(&p->hails, now);
	hb_pair_end_fallback(p, HB_PAIR_GIVES_WAY);
	if (!hail->holds) {
		p->state = HB_PAIR_FREE;
		hb_pair_forget_rival(p, b);
		return;
	}
	/* What else answers for the addresses may be a cache. */
	b->joined = true;
	p->rival_ns = now;
	if (!hail->answers) {
		hb_pair_extend(&p->unanswered, now);
		return;
	}
	p->unanswered.last_ns = 0;
	if (!hb_pair_collect(&p->answered, way))
		return;
	if (hb_pair_comes_first(p, b, hail))
		p->state = HB_PAIR_OUTRANKED;
	else if (p->state != HB_PAIR_FORCED)
		p->state = HB_PAIR_FREE;
}

/* A silent partner may give way before it is heard again. But it has not held
 * if it had said goodbye, has only just started, or is not among the Holders.
 */
bool hb_pair_wins(struct hb_pair *p, const struct hb_backing *b,
		  const struct hb_ballot *ballot, u64 now)
{
	const struct hb_ballot *said = &b->member[!b->terms.self].says;

	if (said->stamp - ballot->stamp < HB_QUORUM_REORDER_NS)
		return false;
	p->rivalled |= ballot->holds ||
		       (hb_pair_is_silent(b, now) && ballot->rank &&
			!ballot->waits &&
			said->candidacy != HB_CANDIDACY_STOPPED);
	p->rivalled &= hb_backing_own(b)->holds;
	if (!p->rivalled || ballot->claims)
		return false;
	p->rivalled = false;
	return true;
}

/* A node gives way only at an announcement, and then sends none itself. So the
 * other one finds no reason to give way too.
 */
void hb_pair_overhear(struct hb_pair *p, struct hb_backing *b, bool preferred,
		      struct hb_pair_way way, u64 now)
{
	bool holds = hb_backing_own(b)->holds;
	u64 wait = HB_PAIR_LASTING_NS;

	if (!hb_pair_is_silent(b, now) || !b->joined)
		return;
	if (hb_pair_is_recent(p->hails.last_ns, now)) {
		/* A deaf partner has just drawn the clients away. */
		if (p->fallback == HB_PAIR_STANDS_IN)
			b->contested = true;
		return;
	}
	if (!hb_pair_collect(&p->announced, way))
		return;
	hb_pair_extend(&p->announcements, now);
	if (holds && preferred)
		wait = HB_PAIR_PREFERRED_NS;
	if (hb_pair_has_lasted(&p->announcements, wait, now))
		p->fallback = HB_PAIR_GIVES_WAY;
	else
		hb_pair_end_fallback(p, HB_PAIR_GIVES_WAY);
}

/* An answer asks back if both hold, so that both compare their ranks. */
struct hb_hail hb_pair_tell(struct hb_pair *p, const struct hb_backing *b,
			    const struct hb_hail *heard)
{
	const struct hb_backer *self = &b->member[b->terms.self];

	p->said_holds = self->says.holds;
	return (struct hb_hail) {
		.id = self->id,
		.rank = hb_pair_rank(p, b),
		.holds = self->says.holds,
		.asks = !heard || (self->says.holds && heard->holds &&
				   !heard->answers),
		.answers = heard,
	};
}

/* A node stands in for a deaf partner. But it may itself be mute, and then the
 * partner has the clients, which it keeps when the fault ends.
 */
static void hb_pair_step_fallback(struct hb_pair *p, struct hb_backing *b,
				  u64 now)
{
	if (hb_pair_has_lasted(&p->unanswered, HB_PAIR_LASTING_NS, now))
		p->fallback = HB_PAIR_STANDS_IN;
	if (!hb_backing_own(b)->holds)
		hb_pair_end_fallback(p, HB_PAIR_STANDS_IN);
	if (!hb_pair_is_recent(p->announcements.last_ns, now))
		hb_pair_end_fallback(p, HB_PAIR_GIVES_WAY);
	if (p->fallback == HB_PAIR_STANDS_IN)
		b->demoted = true;
}

static bool hb_pair_cannot_ask(const struct hb_backing *b)
{
	return b->machine_candidacy == HB_CANDIDACY_STOPPED ||
	       b->machine_candidacy == HB_CANDIDACY_NO_DEVICE ||
	       b->machine_candidacy == HB_CANDIDACY_NO_LINK;
}

/* The ballots decide again. A node stands in until one of the two lets go. */
static void hb_pair_reset(struct hb_pair *p, const struct hb_backing *b)
{
	if (!b->member[!b->terms.self].says.holds)
		hb_pair_end_fallback(p, HB_PAIR_STANDS_IN);
	*p = (struct hb_pair) {
		.fallback = p->fallback,
		.unfit = p->unfit,
		.refused = p->refused,
		.refused_ns = p->refused_ns,
		.rivalled = p->rivalled,
	};
	hb_pair_wait(p, HB_PAIR_FIRST_TRIES);
}

static bool hb_pair_defers(const struct hb_pair *p, const struct hb_backing *b,
			   u64 now)
{
	if (!hb_pair_is_silent(b, now) && !hb_pair_is_replaced(p))
		return false;
	return p->state == HB_PAIR_WAITING || p->state == HB_PAIR_OUTRANKED ||
	       p->fallback == HB_PAIR_GIVES_WAY;
}

/* A limit of the rate lets a packet pass now and then. If both machines have
 * it, each would take over whenever its own last packet was the lucky one.
 */
static void hb_pair_step_refusal(struct hb_pair *p, u64 now)
{
	if (p->refused)
		p->refused_ns = U64_MAX;
	else if (p->refused_ns > now)
		p->refused_ns = min(p->refused_ns, now + HB_PAIR_REFUSAL_NS);
	else
		p->refused_ns = 0;
}

void hb_pair_step(struct hb_pair *p, struct hb_backing *b, u64 now)
{
	hb_pair_step_refusal(p, now);
	if (now < hb_pair_overdue_ns(p, b))
		hb_pair_reset(p, b);
	else if (!hb_pair_is_recent(p->rival_ns, now))
		hb_pair_forget_rival(p, b);
	if (p->state == HB_PAIR_FORCED &&
	    (now >= p->forced_ns || hb_pair_is_demoted(p, b)))
		hb_pair_wait(p, HB_PAIR_FIRST_TRIES);
	/* A holder lets go only for an answer. */
	if (hb_pair_cannot_ask(b))
		hb_pair_wait(p, HB_PAIR_FIRST_TRIES);
	else if (hb_backing_own(b)->holds && p->state == HB_PAIR_WAITING)
		p->state = HB_PAIR_FREE;
	hb_pair_step_fallback(p, b, now);
	b->defers = hb_pair_defers(p, b, now);
}

/* The partner would take the addresses back from a demoted node at once. */
int hb_pair_force(struct hb_pair *p, const struct hb_backing *b, u64 now)
{
	if (!p->rival_ns)
		return -EBUSY;
	if (hb_backing_own(b)->candidacy != HB_CANDIDACY_IN_USE ||
	    now < b->outsiders_ns)
		return -ENOTCONN;
	if (hb_pair_is_demoted(p, b))
		return -EPERM;
	p->state = HB_PAIR_FORCED;
	p->forced_ns = now + HB_PAIR_FORCE_NS;
	return 0;
}

/* The devices may have other bits now. */
void hb_pair_inherit(struct hb_pair *p, struct hb_backing *b,
		     const struct hb_pair *old)
{
	b->defers = false;
	if (!b->terms.alone)
		return;
	*p = *old;
	p->answered = 0;
	p->announced = 0;
}

/* A node that has stopped only says that it has let go. */
u64 hb_pair_ask_ns(const struct hb_pair *p, const struct hb_backing *b)
{
	if (hb_backing_own(b)->holds ||
	    (b->machine_candidacy == HB_CANDIDACY_STOPPED && !p->said_holds))
		return U64_MAX;
	return max(p->ask_ns, hb_pair_overdue_ns(p, b));
}

/* It counts its tries and not the time, so its own pause convicts nobody. */
bool hb_pair_ask(struct hb_pair *p, const struct hb_backing *b, u64 now)
{
	u32 period_us = hb_backing_grant_us(b, !b->terms.self) / HB_PAIR_TRIES;
	u64 period = min((u64)period_us * NSEC_PER_USEC, HB_PAIR_PERIOD_MAX_NS);

	if (now < hb_pair_ask_ns(p, b))
		return false;
	if (hb_pair_is_silent(b, now))
		period = max(period, HB_PAIR_PERIOD_MIN_NS);
	p->ask_ns = now + period;
	if (p->state == HB_PAIR_OUTRANKED)
		hb_pair_wait(p, HB_PAIR_TRIES - 1);
	else if (p->state == HB_PAIR_WAITING)
		hb_pair_wait(p, p->tries - 1);
	return true;
}

bool hb_pair_is_quiet(const struct hb_pair *p)
{
	return p->rival_ns && p->fallback != HB_PAIR_STANDS_IN;
}

bool hb_pair_lives(const struct hb_pair *p, const struct hb_backing *b, u64 now)
{
	return (b->defers && p->rival_ns) ||
	       hb_pair_has_lasted(&p->hails, 2 * HB_PAIR_LASTING_NS, now) ||
	       hb_pair_has_lasted(&p->announcements, HB_PAIR_LASTING_NS, now);
}

bool hb_pair_has_hailed(const struct hb_pair *p, const struct hb_backing *b,
			u64 now)
{
	return p->hails.last_ns &&
	       now < p->hails.last_ns + hb_pair_lease_ns(b) / 2;
}

bool hb_pair_holds(const struct hb_pair *p)
{
	return p->rival_ns || p->fallback == HB_PAIR_GIVES_WAY;
}
