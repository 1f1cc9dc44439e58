// SPDX-License-Identifier: GPL-2.0
/* When does the lease of the holder's program end?
 *
 * An ordinary run: hb-units reports each second, so this node is a candidate.
 * It becomes the holder, and hb-units gets the lease and starts the unit. Each
 * backing moves the end of that lease. After "hbctl move", the holder recalls
 * it. hb-units stops the unit and releases the lease, the fence acts, and only
 * then does the holder let go.
 */
#include <linux/limits.h>
#include <linux/minmax.h>
#include <linux/time64.h>

#include "rules/choice.h"
#include "rules/program.h"

/* The last report before an absence of eight seconds can be a second old. */
#define HB_PROGRAM_ABSENT_NS	(9500000ULL * NSEC_PER_USEC)
/* This is as good as no limit, and cannot overflow. */
#define HB_PROGRAM_STOP_MAX_US	BIT_ULL(50)

/* A program may work well without hb-units, so that is no reason to stop it. */
enum hb_candidacy hb_program_candidacy(const struct hb_program *p,
				       const struct hb_backing *b, u64 now)
{
	if (b->leads ||
	    (p->reported_ns && now < p->reported_ns + HB_PROGRAM_ABSENT_NS))
		return p->candidacy;
	return HB_CANDIDACY_NO_FOLLOWER;
}

/* A candidate that only the others still hear can get their backings. */
static bool hb_program_has_standby(const struct hb_backing *b, u64 alive,
				   u64 now)
{
	const struct hb_backer *it;
	u8 i;

	hb_for_each_member(i, b) {
		it = &b->member[i];
		if (i == b->terms.self || !it->shared ||
		    it->says.candidacy != HB_CANDIDACY_CANDIDATE)
			continue;
		if (alive & BIT_ULL(i) || now < hb_backing_silent_ns(b, i))
			return true;
	}
	return false;
}

u64 hb_program_step(struct hb_program *p, const struct hb_backing *b,
		    bool recalled, u64 alive, u64 now)
{
	u64 fence_ns = (u64)b->terms.fence_us * NSEC_PER_USEC;
	u64 stop_ns = min(p->stop_us, HB_PROGRAM_STOP_MAX_US) * NSEC_PER_USEC;
	/* The proof needs this limit. The others only end the lease sooner. */
	u64 end = b->lease_ns - min(b->lease_ns, fence_ns);
	u64 absent_ns = p->reported_ns + HB_PROGRAM_ABSENT_NS;

	if (!b->leads || !(recalled || b->stops))
		p->recalled_ns = 0;
	else if (!p->recalled_ns)
		p->recalled_ns = now;
	if (p->recalled_ns)
		end = min(end, p->recalled_ns + stop_ns);
	if (absent_ns < end && hb_program_has_standby(b, alive, now))
		end = absent_ns;
	return end;
}
