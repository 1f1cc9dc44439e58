// SPDX-License-Identifier: GPL-2.0
/* The log: whom the witness hears, whom it votes for, and why it cannot. Each
 * state gets one line when it begins. Nothing here decides anything.
 */
#include <arpa/inet.h>

#include "base/text.h"
#include "witness.h"

/* Many states pass in each start and each failover, and need no line. */
#define SETTLE_NS	(3ULL * NSEC_PER_SEC)
/* A dropped packet gets another line after such a pause. */
#define DROP_FORGET_NS	(600ULL * NSEC_PER_SEC)

#define ADDRESS(addr)	HB_FMT(address_text, addr)

static const char *address_text(const struct in6_addr *addr, char *buf,
				size_t size)
{
	if (IN6_IS_ADDR_V4MAPPED(addr))
		return inet_ntop(AF_INET, &addr->s6_addr32[3], buf, size);
	return inet_ntop(AF_INET6, addr, buf, size);
}

/* One look at all states, and the time for the next look */
struct look {
	u64 now, next;
};

/* Returns whether @code needs its line now, because it has lasted @wait_ns. */
static bool is_news(struct topic *topic, unsigned int code, u64 wait_ns,
		    struct look *look)
{
	u64 now = look->now;

	if (code != topic->code)
		topic->since_ns = now;
	topic->code = code;
	if (code == topic->told)
		return false;
	if (now < topic->since_ns + wait_ns) {
		look->next = min(look->next, topic->since_ns + wait_ns);
		return false;
	}
	topic->told = code;
	return true;
}

/* Peers */

/* Above these, a code has a hash of the address at which the peer is heard. */
enum hearing {
	HEARING_UNTOLD,
	HEARING_NEVER,
	HEARING_SILENT,
	HEARING_LEFT,
	HEARING_REFUSED,
	HEARING_ONE_WAY,
	HEARING_CANNOT_ANSWER,
	HEARING_CANNOT_SEND,
	HEARING_HEARD,
};

static unsigned int hearing_of(const struct peer *p, u64 now)
{
	const struct in6_addr *addr = &p->route.remote.sin6_addr;

	if (hb_session_live(&p->session))
		return max_t(u32, jhash2(addr->s6_addr32, 4, 0), HEARING_HEARD);
	if (p->asked_ns > p->heard_ns && now < p->asked_ns + SETTLE_NS)
		return p->answer_error ? HEARING_CANNOT_ANSWER :
					 HEARING_ONE_WAY;
	if (p->refused_ns > p->heard_ns && now < p->refused_ns + SETTLE_NS)
		return HEARING_REFUSED;
	if (p->left)
		return HEARING_LEFT;
	if (p->send_error)
		return HEARING_CANNOT_SEND;
	return p->heard_ns ? HEARING_SILENT : HEARING_NEVER;
}

static void hearing_say(const struct witness *w, const struct peer *p)
{
	const char *name = p->config->name;

	switch (p->topic.code) {
	case HEARING_NEVER:
		hb_warn("%s is not heard; check that hb runs there with this hb.conf, and that firewalls let UDP port %u through to this machine, which should have the address %s",
			name, w->config->port, ADDRESS(&w->config->address));
		break;
	case HEARING_REFUSED:
		hb_warn("%s is not heard, because it lacks the key of this file",
			name);
		break;
	case HEARING_SILENT:
		hb_warn("%s has fallen silent", name);
		break;
	case HEARING_LEFT:
		hb_warn("%s has said goodbye", name);
		break;
	case HEARING_ONE_WAY:
		hb_warn("%s is heard, but does not hear this witness; check that firewalls let UDP through to %s port %u, and that it accepts the first Key of this file",
			name, ADDRESS(&p->asked_from.sin6_addr),
			ntohs(p->asked_from.sin6_port));
		break;
	case HEARING_CANNOT_ANSWER:
		hb_warn("%s is heard, but this machine cannot send to %s: %s",
			name, ADDRESS(&p->asked_from.sin6_addr),
			strerror(-p->answer_error));
		break;
	case HEARING_CANNOT_SEND:
		hb_warn("%s is not heard, and this machine cannot send to it: %s",
			name, strerror(-p->send_error));
		break;
	default:
		hb_warn("%s is up, at %s port %u", name,
			ADDRESS(&p->route.remote.sin6_addr),
			ntohs(p->route.remote.sin6_port));
	}
}

static void peer_report(const struct witness *w, struct peer *p,
			struct look *look)
{
	unsigned int code = hearing_of(p, look->now);
	bool waits = code < HEARING_HEARD && p->topic.told < HEARING_HEARD;

	/* One last question is no proof that answers are lost. */
	if (is_news(&p->topic, code, waits ? SETTLE_NS + NSEC_PER_SEC : 0,
		    look))
		hearing_say(w, p);
}

/* Settings */

/* These continue enum hb_difference, and concern the addresses. */
enum {
	DIFFERENCE_BALLOT = HB_DIFFERENCE_FENCE_TIME + 1,
	DIFFERENCE_ADDRESS,
	DIFFERENCE_HOLDERS,
	DIFFERENCE_SERVICE,
	DIFFERENCE_PREEMPT,
};

static const char *const differences[] = {
	[HB_DIFFERENCE_NO_GROUP] =
		"lacks this group, or lacks this witness in it",
	[HB_DIFFERENCE_MEMBERS] =
		"has other Nodes, or another Machine for one of them",
	[HB_DIFFERENCE_QUORUM] = "has another Quorum",
	[HB_DIFFERENCE_FENCE] = "has another Fence",
	[HB_DIFFERENCE_DRY_RUN] = "has another DryRun",
	[HB_DIFFERENCE_LEASE_TIME] = "has another LeaseTime",
	[HB_DIFFERENCE_FENCE_TIME] = "has another FenceTime",
	[DIFFERENCE_BALLOT] = "has no Address, or another AddressDryRun",
	[DIFFERENCE_ADDRESS] = "has another Address or Run",
	[DIFFERENCE_HOLDERS] = "has other Holders",
	[DIFFERENCE_SERVICE] = "has another Service",
	[DIFFERENCE_PREEMPT] = "has another Preempt",
};

/* A full packet has no room for the readiness. */
static unsigned int difference_of(const struct group *g, u8 i)
{
	const struct hb_ballot *own = &g->backer[g->q.self].says;
	const struct hb_ballot *its = &g->backer[i].says;

	if (g->voter[i].difference || !group_floats(g))
		return g->voter[i].difference;
	if (g->no_ballot & BIT_ULL(i))
		return DIFFERENCE_BALLOT;
	if (its->addresses != own->addresses)
		return DIFFERENCE_ADDRESS;
	if (!its->readiness.backers)
		return HB_DIFFERENCE_NONE;
	if (its->readiness.holders != own->readiness.holders)
		return DIFFERENCE_HOLDERS;
	if (its->readiness.service != own->readiness.service)
		return DIFFERENCE_SERVICE;
	if (its->readiness.preempt_us != own->readiness.preempt_us)
		return DIFFERENCE_PREEMPT;
	return HB_DIFFERENCE_NONE;
}

/* A backing outlasts most differences, but a vote for a fence does not. */
static const char *consequence_of(const struct group *g, u8 i)
{
	if (group_floats(g) && (g->no_ballot & BIT_ULL(i) ||
				!g->backer[i].shared))
		return ", so it gets no vote";
	if (g->voter[i].difference && (g->q.terms.fence || !group_floats(g)))
		return ", so it gets no vote for a lease or a takeover";
	return "";
}

static void agreement_report(struct group *g, u8 i, struct look *look)
{
	unsigned int code = difference_of(g, i);

	if (!(g->q.says.alive & BIT_ULL(i)) ||
	    !is_news(&g->agreement[i], code, code ? SETTLE_NS : 0, look))
		return;
	if (!code)
		hb_warn("group %s: %s has the same settings again",
			g->config->name, g->member[i].name);
	else
		hb_warn("group %s: %s %s%s; give all nodes the same hb.conf, and then restart hb-witness",
			g->config->name, g->member[i].name, differences[code],
			consequence_of(g, i));
}

/* Votes */

/* VOTE_FOR plus the number of a member, for addresses */
enum vote {
	VOTE_UNTOLD,
	VOTE_WAITS,
	VOTE_ALONE,
	VOTE_NOBODY,
	VOTE_READY,
	VOTE_FOR,
};

static const char *const candidacies[] = {
	[HB_CANDIDACY_CANDIDATE] = "does not ask for the vote",
	[HB_CANDIDACY_STARTING] = "has just started",
	[HB_CANDIDACY_NO_DEVICE] = "has no device for an address",
	[HB_CANDIDACY_NO_LINK] = "has no link",
	[HB_CANDIDACY_CANNOT_INSTALL] = "cannot add an address",
	[HB_CANDIDACY_SERVICE] = "does not run the service",
	[HB_CANDIDACY_MAINTENANCE] = "is in maintenance",
	[HB_CANDIDACY_STOPPED] = "has stopped",
	[HB_CANDIDACY_NOT_LEADER] = "is not the leader",
	[HB_CANDIDACY_IN_USE] = "hears another machine answer for an address",
	[HB_CANDIDACY_NO_QUORUM] = "hears no quorum",
	[HB_CANDIDACY_UNHEARD] = "is not heard",
	[HB_CANDIDACY_OTHER_MEMBERS] = "has other Nodes",
	[HB_CANDIDACY_CUT_OFF] = "is cut off from the clients' network",
	[HB_CANDIDACY_NO_FOLLOWER] = "has no working hb-units",
	[HB_CANDIDACY_NO_UNIT] = "lacks the unit, or has it outside the fence",
	[HB_CANDIDACY_UNIT_FAILED] = "waits after a failure of the unit",
};

static const char *candidacy_text(const struct group *g, u8 i, u64 now)
{
	unsigned int candidacy = hb_backing_candidacy(&g->b, i, now);

	if (g->q.says.alive & g->no_ballot & BIT_ULL(i))
		return "has other settings";
	if (candidacy == HB_CANDIDACY_NOT_LISTED)
		return "is not among the Holders";
	if (candidacy >= ARRAY_SIZE(candidacies))
		return "cannot hold the addresses";
	return candidacies[candidacy];
}

static void nobody_say(const struct group *g, u64 now)
{
	char why[1024] = "";
	size_t len = 0;

	for (u8 i = 0; i < g->q.terms.n && len < sizeof(why); i++)
		if (i != g->q.self)
			len += snprintf(why + len, sizeof(why) - len, "%s%s %s",
					len ? ", " : "", g->member[i].name,
					candidacy_text(g, i, now));
	hb_warn("group %s: votes for nobody: %s", g->config->name, why);
}

/* The rules do not confirm a lease at first, as an earlier life may have voted
 * against its holder.
 */
static u64 waits_until_ns(const struct group *g)
{
	return group_floats(g) ? g->b.started_ns :
				 g->voter[g->q.self].quiet_ns;
}

static unsigned int vote_of(const struct group *g, u64 now)
{
	if (now < waits_until_ns(g))
		return VOTE_WAITS;
	if (!group_floats(g))
		return g->q.says.alive & g->q.agreed ? VOTE_READY : VOTE_ALONE;
	return g->b.backs == HB_NOBODY ? VOTE_NOBODY : VOTE_FOR + g->b.backs;
}

static void vote_report(struct group *g, struct look *look)
{
	unsigned int code = vote_of(g, look->now);
	bool lacks = code == VOTE_NOBODY || code == VOTE_ALONE;
	const char *name = g->config->name;

	if (!is_news(&g->vote, code, lacks ? SETTLE_NS : 0, look))
		return;
	if (code == VOTE_WAITS)
		hb_warn("group %s: has no vote for %.1f s, because it does not know what it has promised before this start",
			name, (waits_until_ns(g) - look->now) / 1e9);
	else if (code == VOTE_ALONE)
		hb_warn("group %s: has no vote, because it hears no member with the same settings",
			name);
	else if (code == VOTE_NOBODY)
		nobody_say(g, look->now);
	else if (code == VOTE_READY)
		hb_warn("group %s: votes", name);
	else
		hb_warn("group %s: votes for %s", name,
			g->member[code - VOTE_FOR].name);
}

u64 report_changes(struct witness *w)
{
	struct look look = { w->now, U64_MAX };

	for_each_peer(p, w)
		peer_report(w, p, &look);
	for_each_group(g, w) {
		for (u8 i = 0; i < g->q.terms.n; i++)
			agreement_report(g, i, &look);
		vote_report(g, &look);
	}
	return look.next;
}

void report_start(const struct witness *w)
{
	hb_warn("version " HB_VERSION " is node %s, on UDP port %u",
		w->config->name, w->config->port);
}

/* Dropped packets */

#define NO_HEARTBEATS	"they are not heartbeats"
#define OTHER_VERSION	\
	"they are of another program, or need a newer hb-witness"

/* What each new session causes, such as late packets, has no text. */
static const char *const drop_texts[HB_A_STATS_MAX + 1] = {
	[HB_A_STATS_RX_DROP_TAG] =
		"they are signed with another key; copy the key from a server, and then restart hb-witness",
	[HB_A_STATS_RX_DROP_UNSIGNED] =
		"they are not signed; give that node this hb.conf, and run 'hbctl apply' there",
	[HB_A_STATS_RX_DROP_DESTINATION] =
		"they are for a node with another name; check the name after hb-witness, and that each cluster has its own Port",
	[HB_A_STATS_RX_DROP_PEER] =
		"this hb.conf does not have their sender as a peer; copy the file from a server, and then restart hb-witness",
	[HB_A_STATS_RX_DROP_VERSION] = OTHER_VERSION,
	[HB_A_STATS_RX_DROP_CRITICAL] = OTHER_VERSION,
	[HB_A_STATS_RX_DROP_SIZE] = NO_HEARTBEATS,
	[HB_A_STATS_RX_DROP_LENGTH] = NO_HEARTBEATS,
	[HB_A_STATS_RX_DROP_HEADER] = NO_HEARTBEATS,
	[HB_A_STATS_RX_DROP_TLV] = NO_HEARTBEATS,
};

/* Anybody can send from any address, so the table limits the lines. Half of it
 * is for the peers, whose addresses do not count, so that strangers cannot fill
 * that half.
 */
static bool drop_is_news(struct witness *w, const struct drop *new)
{
	struct drop *half = w->drops + (new->peer ? DROPS_MAX / 2 : 0);
	struct drop *unused = NULL;

	hb_for_each(drop, half, DROPS_MAX / 2) {
		if (!drop->reason ||
		    new->last_ns - drop->last_ns > DROP_FORGET_NS) {
			unused = drop;
		} else if (drop->reason == new->reason &&
			   drop->peer == new->peer &&
			   (new->peer ||
			    IN6_ARE_ADDR_EQUAL(&drop->from, &new->from))) {
			drop->last_ns = new->last_ns;
			return false;
		}
	}
	if (unused)
		*unused = *new;
	return unused;
}

void report_drop(struct witness *w, int reason, struct peer *p,
		 const struct route *from)
{
	struct drop drop = { reason, p, from->remote.sin6_addr, w->now };
	const char *why = drop_texts[reason];

	if (why && p)
		p->refused_ns = w->now;
	if (!why || !drop_is_news(w, &drop))
		return;
	if (p)
		hb_warn("drops the packets of %s from %s, because %s",
			p->config->name, ADDRESS(&drop.from), why);
	else
		hb_warn("drops packets from %s, because %s",
			ADDRESS(&drop.from), why);
}
