// SPDX-License-Identifier: GPL-2.0
/* Does another machine answer for an address that this node holds? The holder
 * keeps the address, because it cannot know which of the two is the mistake.
 */
#include <linux/etherdevice.h>

#include "floating/conflict.h"
#include "node/event.h"

/* The other machine has ignored two probes of the installer. */
#define HB_CONFLICT_END_NS	(5ULL * NSEC_PER_SEC)

static void hb_conflict_report(struct hb_floating *f,
			       const struct hb_gate_address *address)
{
	u8 self = f->b.terms.self;
	struct hb_event ev = {
		.type = HB_EVENT_TYPE_CONFLICT,
		.monotonic_ns = ktime_get_ns(),
		.peer_id = f->b.member[self].id,
		.peer_len = strlen(f->member[self].name),
		.group = {},
	};

	memcpy(ev.peer, f->member[self].name, sizeof(ev.peer));
	memcpy(ev.group.name, f->name, sizeof(ev.group.name));
	u64_to_ether_addr(atomic64_read(&address->rival), ev.group.rival);
	hb_event_log(f->hn, &ev);
	f->b.send_now = true;
}

/* The last packets of the former holder may arrive within a lease. */
void hb_conflict_step(struct hb_floating *f, u64 now)
{
	const struct hb_ballot *own = hb_backing_own(&f->b);
	struct hb_gate_address *each;
	u64 heard;

	lockdep_assert_held(&f->lock);
	hb_for_each_address(each, &f->gate) {
		heard = atomic64_read(&each->overheard_ns);
		if (!own->holds || heard <= f->b.holds_ns ||
		    now >= heard + HB_CONFLICT_END_NS) {
			each->contested_ns = 0;
			each->conflict = false;
			continue;
		}
		each->contested_ns = each->contested_ns ?: heard;
		if (each->conflict || heard <= each->contested_ns +
				      (u64)own->lease_us * NSEC_PER_USEC)
			continue;
		each->conflict = true;
		hb_conflict_report(f, each);
	}
}

void hb_conflict_inherit(struct hb_gate_address *new,
			 const struct hb_gate_address *old)
{
	atomic64_set(&new->overheard_ns, atomic64_read(&old->overheard_ns));
	atomic64_set(&new->rival, atomic64_read(&old->rival));
	new->contested_ns = old->contested_ns;
	new->conflict = old->conflict;
}
