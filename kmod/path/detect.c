// SPDX-License-Identifier: GPL-2.0
/* How long may a path be silent? */
#include "path/detect.h"
#include "upcall.h"

/* The interval in force can be longer than the interval that the floor was
 * checked against, because the peer may ask for a longer interval.
 */
void hb_detect_bounds(const struct hb_path *path, struct hb_est_cfg *cfg)
{
	u64 fixed = hb_detect_fixed_ns(path);
	u64 floor = path->policy->floor_us * NSEC_PER_USEC;
	u64 ceiling = path->policy->ceiling_us * NSEC_PER_USEC;

	cfg->interval_ns = (u64)hb_detect_interval_us(path) * NSEC_PER_USEC;
	cfg->fixed_ns = fixed;
	cfg->floor_ns = max(floor ?: fixed, cfg->interval_ns);
	cfg->ceiling_ns = max(ceiling ?: 10 * fixed, cfg->floor_ns);
}

u64 hb_detect_adaptive_ns(const struct hb_path *path)
{
	struct hb_est_cfg cfg;

	hb_detect_bounds(path, &cfg);
	return hb_est_detect_ns(&path->est, &cfg);
}

/* Votes wait for the verdict on a member, and so do fences and, after a loss in
 * one direction, addresses. None of them may wait for an estimate of pauses.
 */
static bool hb_detect_learns_pauses(const struct hb_path *path)
{
	return path->knows_pauses && !hb_upcall_is_member(path);
}

/* Nor may a short stall of this node cost them a whole detection time. */
static bool hb_detect_listens(const struct hb_path *path)
{
	if (hb_path_is_bfd(path))
		return false;
	return path->knows_pauses || hb_upcall_is_member(path);
}

u64 hb_detect_memory_ns(const struct hb_path *path)
{
	if (hb_detect_learns_pauses(path))
		return HB_SILENCE_LONG_NS;
	return HB_SILENCE_FOREVER_NS;
}

/* A router has its own rules, and a pause of this node must not become a vote.
 */
bool hb_detect_is_strict(const struct hb_path *path)
{
	return READ_ONCE(path->hn->strict) && !hb_path_is_bfd(path) &&
	       !hb_upcall_is_member(path);
}

u64 hb_detect_queue_ns(const struct hb_path *path, u64 detect_ns)
{
	if (hb_detect_is_strict(path))
		return 0;
	return hb_clues_patience_ns(path, detect_ns);
}

struct hb_silence_terms hb_detect_terms(const struct hb_path *path)
{
	u64 detect = hb_detect_ns(path);

	return (struct hb_silence_terms) {
		.heard_ns = path->rx_ns,
		.interval_ns = (u64)hb_detect_interval_us(path) * NSEC_PER_USEC,
		.detect_ns = detect,
		.fixed_ns = hb_detect_fixed_ns(path),
		.told_ns = (u64)path->remote.stalled_us * NSEC_PER_USEC,
		.queue_ns = hb_clues_patience_ns(path, detect),
		.learns = hb_detect_learns_pauses(path),
		.listens = hb_detect_listens(path),
	};
}

u64 __hb_detect_allowed_ns(const struct hb_path *path)
{
	const struct hb_silence_terms terms = hb_detect_terms(path);

	if (hb_detect_is_strict(path))
		return terms.detect_ns;
	return hb_silence_wait_ns(&path->silence, &terms);
}

/* A heartbeat that came after the deadline, or in unusual times, says nothing
 * about the path.
 */
void hb_detect_learn(struct hb_path *path, const struct hb_pdu *pdu, u64 now,
		     bool usual)
{
	bool learns = usual && path->state == HB_STATE_UP &&
		      !path->silence.excuses &&
		      now - path->rx_ns < hb_detect_ns(path);
	struct hb_est_cfg cfg;

	if (path->est_session != pdu->session)
		hb_est_session(&path->est);
	path->est_session = pdu->session;
	hb_detect_bounds(path, &cfg);
	hb_est_hear(&path->est, &cfg, pdu->sent_us, now, learns);
}

void hb_detect_wronged(struct hb_path *path, u64 now)
{
	struct hb_est_cfg cfg;

	if (path->policy->detect != HB_DETECT_ADAPTIVE)
		return;
	hb_detect_bounds(path, &cfg);
	hb_est_wronged(&path->est, &cfg, now - path->rx_ns);
}
