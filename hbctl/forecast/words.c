// SPDX-License-Identifier: GPL-2.0
/* A forecast and its reasons, in words */
#include <stdarg.h>
#include <string.h>

#include "base/array.h"
#include "base/text.h"
#include "forecast/forecast.h"
#include "print/fmt.h"

#define NO_BALLOTS \
	"has another file (Address, AddressDryRun or Machine), or an older module"
#define STARTING	"is starting, which takes 5 seconds"
#define DEMOTED \
	"is a candidate, but comes last (its Service is not up, it yields, or it was cut off)"
#define DISTANT \
	"is a candidate, but comes last (its round trips do not fit the lease)"

const char *hb_candidacy_words(const struct hb_rec *group,
			       const struct hb_rec *member)
{
	static const char *const words[] = {
		[HB_CANDIDACY_CANDIDATE] = "is a candidate",
		[HB_CANDIDACY_NOT_LISTED] = "is not among the Holders",
		[HB_CANDIDACY_STARTING] = STARTING,
		[HB_CANDIDACY_NO_DEVICE] = "has no device for an address",
		[HB_CANDIDACY_NO_LINK] = "has no link for an address",
		[HB_CANDIDACY_CANNOT_INSTALL] = "could not add an address",
		[HB_CANDIDACY_SERVICE] = "does not have its Service up",
		[HB_CANDIDACY_MAINTENANCE] = "is in maintenance",
		[HB_CANDIDACY_STOPPED] = "has left",
		[HB_CANDIDACY_NOT_LEADER] = "is not the leader in etcd",
		[HB_CANDIDACY_IN_USE] = "finds an address on another machine",
		[HB_CANDIDACY_NO_QUORUM] = "has no quorum",
		[HB_CANDIDACY_UNHEARD] = "is not heard",
		[HB_CANDIDACY_OTHER_MEMBERS] = "has very different Nodes",
		[HB_CANDIDACY_CUT_OFF] =
			"is cut off from the network of an address",
	};
	enum hb_candidacy candidacy = hb_uint(member, HB_A_MEMBER_CANDIDACY);

	if (!strcmp(hb_str(group, HB_A_GROUP_HOLDER),
		    hb_str(member, HB_A_MEMBER_NAME)))
		return "is the holder";
	if (candidacy == HB_CANDIDACY_UNHEARD &&
	    hb_uint(member, HB_A_MEMBER_STATE) == HB_MEMBER_STATE_UP)
		return NO_BALLOTS;
	if (candidacy == HB_CANDIDACY_NOT_LISTED &&
	    hb_uint(member, HB_A_MEMBER_WAITS))
		return STARTING;
	if (candidacy == HB_CANDIDACY_NOT_LISTED &&
	    hb_uint(member, HB_A_MEMBER_RANK))
		return "is not among the Holders of its own file";
	if (candidacy == HB_CANDIDACY_CANDIDATE &&
	    hb_uint(member, HB_A_MEMBER_DEMOTED))
		return DEMOTED;
	if (hb_uint(member, HB_A_MEMBER_ITS_RANK) > HB_MEMBERS_MAX)
		return DISTANT;
	return candidacy < ARRAY_SIZE(words) ? words[candidacy] :
					       "is no candidate";
}

/* Clauses with commas between them, and the worst hindrance among them */
struct reasons {
	FILE *fp;
	char *text;
	size_t size, n;
	enum hb_hindrance worst;
};

static void reasons_open(struct reasons *r)
{
	*r = (struct reasons){ };
	r->fp = hb_need(open_memstream(&r->text, &r->size));
}

/* The members of a large group would fill the screen. */
static void __printf(3, 4) reason_add(struct reasons *r, enum hb_hindrance kind,
				      const char *fmt, ...)
{
	va_list args;

	if (kind > r->worst)
		r->worst = kind;
	if (++r->n == 6)
		fputs(", and so on", r->fp);
	if (r->n >= 6)
		return;
	fputs(r->n > 1 ? ", and " : "", r->fp);
	va_start(args, fmt);
	vfprintf(r->fp, fmt, args);
	va_end(args);
}

static char *reasons_close(struct reasons *r)
{
	fclose(r->fp);
	return hb_need(r->text);
}

static void absence_add(struct reasons *r, const struct hb_forecast *f, int i)
{
	const struct hb_rec *member = f->v[i].rec;

	if (hb_uint(member, HB_A_MEMBER_STATE) != HB_MEMBER_STATE_UP) {
		reason_add(r, HB_HINDRANCE_MEMBER, "%s is not heard",
			   HB_PROSPECT(f, i));
		return;
	}
	switch (hb_uint(member, HB_A_MEMBER_CANDIDACY)) {
	case HB_CANDIDACY_UNHEARD:
	case HB_CANDIDACY_OTHER_MEMBERS:
	case HB_CANDIDACY_STOPPED:
		reason_add(r, HB_HINDRANCE_MEMBER, "%s %s", HB_PROSPECT(f, i),
			   hb_candidacy_words(f->group, member));
		break;
	default:
		reason_add(r, HB_HINDRANCE_START, "%s " STARTING,
			   HB_PROSPECT(f, i));
	}
}

/* A witness is meant to be no candidate. Whoever has changed the forecast for
 * a candidate knows the reason better.
 */
static void unfitness_add(struct reasons *r, const struct hb_forecast *f, int i)
{
	const struct hb_rec *member = f->v[i].rec;
	enum hb_candidacy candidacy = hb_uint(member, HB_A_MEMBER_CANDIDACY);

	if (candidacy == HB_CANDIDACY_CANDIDATE ||
	    (candidacy == HB_CANDIDACY_NOT_LISTED &&
	     !hb_uint(member, HB_A_MEMBER_RANK)))
		return;
	reason_add(r, candidacy == HB_CANDIDACY_STARTING ? HB_HINDRANCE_START :
							   HB_HINDRANCE_MEMBER,
		   "%s %s", HB_PROSPECT(f, i),
		   hb_candidacy_words(f->group, member));
}

static void backers_add(struct reasons *r, const struct hb_forecast *f, int i,
			__u64 lost)
{
	for (int j = 0; j < f->n; j++) {
		if (!f->v[j].backs || lost & HB_MEMBER(j))
			continue;
		if (!(f->v[i].backers & HB_MEMBER(j)))
			reason_add(r, HB_HINDRANCE_DISTANCE,
				   "%s gets no answers from %s in time for the lease",
				   HB_PROSPECT(f, i), HB_PROSPECT(f, j));
		else if (f->v[j].members != f->v[i].members &&
			 (j > i || !f->v[j].can_hold))
			reason_add(r, HB_HINDRANCE_MEMBER,
				   "%s and %s have different Nodes",
				   HB_PROSPECT(f, i), HB_PROSPECT(f, j));
	}
}

char *hb_forecast_why(const struct hb_forecast *f, __u64 lost,
		      enum hb_hindrance *worst)
{
	bool candidates = false;
	struct reasons r;

	reasons_open(&r);
	for (int i = 0; i < f->n; i++) {
		if (lost & HB_MEMBER(i))
			continue;
		candidates |= f->v[i].can_hold;
		if (!f->v[i].backs)
			absence_add(&r, f, i);
		else if (!f->v[i].can_hold)
			unfitness_add(&r, f, i);
		else
			backers_add(&r, f, i, lost);
	}
	if (!r.n && candidates)
		reason_add(&r, HB_HINDRANCE_MEMBER,
			   "too few members would be left for the quorum");
	else if (!r.n)
		reason_add(&r, HB_HINDRANCE_HOLDERS,
			   "no other member is among the Holders");
	if (worst)
		*worst = r.worst;
	return reasons_close(&r);
}

char *hb_forecast_why_no_votes(const struct hb_forecast *f, __u64 lost)
{
	const struct hb_rec *member;
	struct reasons r;

	reasons_open(&r);
	for (int i = 0; i < f->n; i++) {
		member = f->v[i].rec;
		if (f->v[i].votes || lost & HB_MEMBER(i))
			continue;
		if (hb_uint(member, HB_A_MEMBER_STATE) != HB_MEMBER_STATE_UP)
			reason_add(&r, HB_HINDRANCE_MEMBER, "%s is not heard",
				   HB_PROSPECT(f, i));
		else if (hb_uint(member, HB_A_MEMBER_DIFFERENCE))
			reason_add(&r, HB_HINDRANCE_MEMBER,
				   "%s has other settings", HB_PROSPECT(f, i));
		else
			reason_add(&r, HB_HINDRANCE_START,
				   "%s confirms no lease yet",
				   HB_PROSPECT(f, i));
	}
	if (!r.n)
		reason_add(&r, HB_HINDRANCE_MEMBER, "it needs %u members",
			   f->quorum);
	return reasons_close(&r);
}

const char *hb_addresses_text(const struct hb_rec *group, char *buf,
			      size_t size)
{
	const struct hb_rec *first = hb_nested(group, HB_A_GROUP_ADDRESS, NULL);
	struct hb_addr addr = hb_floating_of(first);
	unsigned int more = 0;

	hb_for_each_nested(address, group, HB_A_GROUP_ADDRESS)
		more += address != first;
	if (!more)
		return hb_fmt_printf(buf, size, "%s", HB_FLOATING(&addr));
	return hb_fmt_printf(buf, size, "%s and %u more", HB_FLOATING(&addr),
			     more);
}

const char *hb_forecast_text(const struct hb_forecast *f, char *buf,
			     size_t size)
{
	const char *is = hb_group_floats(f->group) ? "is" : "would be";
	int next = hb_forecast_successor(f);

	if (!f->group->tb[HB_A_GROUP_HOLDER])
		return hb_fmt_printf(buf, size, "%s on no node", is);
	return hb_fmt_printf(buf, size, "%s on %s, and %s %s take over", is,
			     HB_ATTR(f->group, HB_A_GROUP_HOLDER),
			     next == HB_NO_MEMBER ? "nobody" :
						    HB_PROSPECT(f, next),
			     next == HB_NO_MEMBER ? "could" : "would");
}
