// SPDX-License-Identifier: GPL-2.0
/* BFD cannot tell the peer that this node stood still. So the peer ends the
 * session, says Down, and then sends only once a second. Neither this Down nor
 * the silence after it is a failure of the peer.
 */
#include "bfd/say.h"
#include "bfd/stall.h"
#include "cpu/stall.h"
#include "path/detect.h"

/* A peer that is not up may answer only with its next packet, and one packet
 * may get lost.
 */
#define HB_BFD_HANDSHAKE_NS	(2ULL * HB_BFD_SLOW_US * NSEC_PER_USEC)

/* Has this node given the peer a reason to end this session? A stall alone is
 * none, because another CPU may have sent the packets. Packets that had left
 * the peer before it gave up can arrive after the gap.
 */
static bool hb_bfd_was_mute(const struct hb_path *path, u64 now)
{
	u64 since = path->rx_ns - min(path->rx_ns, hb_detect_fixed_ns(path));

	/* Queued packets can be read before a timer has ended the gap. */
	if (hb_bfd_is_mute(path, now))
		return true;
	return path->bfd.mute_ns > max(since, path->since_ns);
}

static void hb_bfd_wait_again(struct hb_path *path, u64 now)
{
	u64 postponed = path->postponed_ns + now - path->silence.observed_ns;

	hb_verdict_watch(path, now);
	path->postponed_ns = postponed;
}

bool hb_bfd_stall_excuses(struct hb_path *path, struct hb_effects *fx,
			  const struct hb_fact *fact)
{
	if (!hb_stall_is_guarded() || !hb_bfd_was_mute(path, fact->now))
		return false;
	path->stats.stalls++;
	hb_stats_add(path->hn->counters, HB_A_STATS_STALLS);
	path->bfd.spared_ns = fact->now + HB_BFD_HANDSHAKE_NS;
	path->protocol->end(path, fact->now);
	hb_step_path(path->peer, fx, fact, HB_STATE_DOWN);
	hb_bfd_wait_again(path, fact->now);
	return true;
}

bool hb_bfd_spare(struct hb_path *path, struct hb_effects *fx,
		  const struct hb_fact *fact)
{
	if (hb_bfd_session_is_up(&path->bfd.session))
		return hb_bfd_stall_excuses(path, fx, fact);
	if (fact->now >= path->bfd.spared_ns)
		return false;
	hb_bfd_wait_again(path, fact->now);
	return true;
}
