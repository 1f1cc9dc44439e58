// SPDX-License-Identifier: GPL-2.0
/* Which clients share a session, on which terms, and what bfdd hears of it */
#include <string.h>
#include <sys/param.h>

#include "base/address.h"
#include "daemons/frr/rules.h"

/* A device stays the same when it moves to another VRF. */
static bool may_share_device(const struct way *a, const struct way *b)
{
	if (*a->dev && *b->dev)
		return !strcmp(a->dev, b->dev);
	return !strcmp(a->vrf, b->vrf);
}

bool way_overlaps(const struct way *a, const struct way *b)
{
	return hb_addr_same(&a->to, &b->to) && a->multihop == b->multihop &&
	       may_share_device(a, b) &&
	       (!a->from.len || !b->from.len ||
		hb_addr_same(&a->from, &b->from));
}

bool way_same(const struct way *a, const struct way *b)
{
	return way_overlaps(a, b) && !*a->dev == !*b->dev &&
	       !strcmp(a->vrf, b->vrf) && a->from.len == b->from.len;
}

void way_complete(struct way *way, const struct way *other)
{
	if (!*way->dev)
		memcpy(way->dev, other->dev, sizeof(way->dev));
	if (!way->from.len)
		way->from = other->from;
}

/* OSPF and IS-IS name the device from the start. */
bool way_is_draft(const struct way *way)
{
	return way->multihop ? !way->from.len : !*way->dev;
}

/* The most demanding client wins (RFC 5882, section 2). */
void terms_merge(struct terms *terms, const struct terms *other)
{
	struct way way = terms->way;

	way_complete(&way, &other->way);
	if (other->enabled && !terms->enabled)
		*terms = *other;
	terms->way = way;
	if (!other->enabled)
		return;
	terms->interval_us = MIN(terms->interval_us, other->interval_us);
	terms->rx_interval_us = MIN(terms->rx_interval_us,
				    other->rx_interval_us);
	terms->multiplier = MIN(terms->multiplier, other->multiplier);
	/* One client's limit must not keep the session down for the other. */
	terms->min_ttl = MIN(terms->min_ttl, other->min_ttl);
	terms->passive &= other->passive;
	terms->c_bit |= other->c_bit;
}

bool terms_same(const struct terms *a, const struct terms *b)
{
	return way_same(&a->way, &b->way) && a->interval_us == b->interval_us &&
	       a->rx_interval_us == b->rx_interval_us &&
	       a->multiplier == b->multiplier && a->min_ttl == b->min_ttl &&
	       a->passive == b->passive && a->c_bit == b->c_bit &&
	       a->enabled == b->enabled;
}

/* The router's AdminDown is no failure (RFC 5882, section 3.2), but bfdd's
 * clients would take Down for one. A maintenance in hb excuses nothing here,
 * because routes over a silent router lose packets.
 */
enum hb_bfd_state rules_state(enum hb_bfd_state session, enum hb_state path,
			      enum hb_reason reason)
{
	if (session != HB_BFD_STATE_UP && path == HB_STATE_LEFT &&
	    reason == HB_REASON_ADMIN)
		return HB_BFD_STATE_ADMIN_DOWN;
	return session;
}

bool state_same(const struct dplane_state *a, const struct dplane_state *b)
{
	return a->state == b->state && a->discriminator == b->discriminator &&
	       a->interval_us == b->interval_us &&
	       a->rx_interval_us == b->rx_interval_us &&
	       a->echo_us == b->echo_us && a->diagnostic == b->diagnostic &&
	       a->multiplier == b->multiplier && a->c_bit == b->c_bit &&
	       a->demand == b->demand;
}

/* One more for new sessions meanwhile, and one that stays empty */
size_t rules_links(size_t sessions)
{
	return howmany(sessions, DPLANE_BURST) + 2;
}
