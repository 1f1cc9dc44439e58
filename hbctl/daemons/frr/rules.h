/* SPDX-License-Identifier: GPL-2.0 */
/* The rules of hb-frr. They take facts and return a decision, and do nothing
 * else.
 */
#ifndef HB_FRR_RULES_H
#define HB_FRR_RULES_H

#include "daemons/frr/dplane.h"

/* Would a router take both for one session? */
bool way_overlaps(const struct way *a, const struct way *b);
bool way_same(const struct way *a, const struct way *b);
/* Give @way the device and the local address of @other, where it has none. */
void way_complete(struct way *way, const struct way *other);
/* Could this be what bgpd asks for until it has a connection? */
bool way_is_draft(const struct way *way);

/* Let @terms serve a second client too. Their ways overlap. */
void terms_merge(struct terms *terms, const struct terms *other);
bool terms_same(const struct terms *a, const struct terms *b);

/* The state for bfdd, from the states of a path and its reason */
enum hb_bfd_state rules_state(enum hb_bfd_state session, enum hb_state path,
			      enum hb_reason reason);
bool state_same(const struct dplane_state *a, const struct dplane_state *b);

/* The connections over which bfdd can send all its sessions at once */
size_t rules_links(size_t sessions);

#endif
