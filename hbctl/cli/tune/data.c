// SPDX-License-Identifier: GPL-2.0
/* What was measured of a peer, out of what the kernel told of it. */
#include "cli/tune/model.h"
#include "libhb/request.h"
#include "state/peers.h"

#define NS	1e9

static void read_hist(struct hb_tune_hist *h, const struct hb_rec *stats,
		      unsigned int attr, unsigned int max)
{
	__u64 below;

	h->max = hb_uint(stats, max) / NS;
	hb_for_each_nested(bucket, stats, attr) {
		below = hb_uint(bucket, HB_A_BUCKET_BELOW_NS);
		/* what has no limit may be as long as the longest */
		h->n[below == ~0ULL ? hb_tune_bucket(h->max) :
				      hb_tune_bucket(0.75 * below / NS)] +=
			hb_uint(bucket, HB_A_BUCKET_COUNT);
	}
}

static void read_bursts(struct hb_tune_data *d, const struct hb_rec *stats)
{
	const struct hb_rec *burst = NULL;
	unsigned int length;

	while ((burst = hb_nested(stats, HB_A_PATH_STATS_BURST, burst))) {
		length = hb_uint(burst, HB_A_BURST_LENGTH);
		if (!length || length > HB_BURST_MAX)
			continue;
		d->burst[length] = hb_uint(burst, HB_A_BURST_COUNT);
		d->bursts += d->burst[length];
		if (d->longest < length)
			d->longest = length;
	}
}

/* How long the peer was judged */
static double span_of(const struct hb_rec *peer)
{
	const struct hb_rec *qos = hb_nested(peer, HB_A_PEER_QOS, NULL);

	return qos ? hb_uint(qos, HB_A_QOS_OBSERVED_NS) / NS : 0;
}

static double loss(const struct hb_rec *path)
{
	double lost = hb_uint(path->stats, HB_A_PATH_STATS_RX_LOST);

	return lost / (lost + hb_uint(path->stats, HB_A_PATH_STATS_RX_BEATS));
}

/* The path that loses least. The silence on all paths, which decides about the
 * peer, is never longer than the silence on this path.
 */
const struct hb_rec *hb_tune_path(const struct hb_rec *peer)
{
	const struct hb_rec *best = NULL;

	hb_for_each_path(path, peer)
		if (path->stats &&
		    hb_uint(path->stats, HB_A_PATH_STATS_RX_BEATS) &&
		    (!best || loss(path) < loss(best)))
			best = path;
	return best;
}

/* The setting in force: the slower side of a pair wins. */
void hb_tune_present(struct hb_tune_setting *s, const struct hb_rec *path)
{
	const struct hb_rec *peer = path->parent;
	__u64 here = hb_uint(peer, HB_A_PEER_INTERVAL_US);
	__u64 there = hb_uint(path, HB_A_PATH_REMOTE_INTERVAL_US);

	s->interval = (here > there ? here : there) / 1e6;
	s->multiplier = hb_uint(peer, HB_A_PEER_MULTIPLIER);
	s->detect = s->interval * s->multiplier;
	s->adaptive = hb_uint(peer, HB_A_PEER_DETECT) == HB_DETECT_ADAPTIVE;
	if (s->adaptive && peer->tb[HB_A_PEER_DETECT_US])
		s->detect = hb_peer_usual_detect_us(peer) / 1e6;
}

/* That more than a thousandth of the beats come earlier than they leave takes a
 * path with jitter.
 */
static bool has_jitter(const struct hb_tune_data *d)
{
	double least = (1 - HB_TUNE_EARLY_MAX) * d->interval;

	return hb_tune_hist_below(&d->gap, least) >
	       hb_tune_hist_tail(&d->gap, 0) / 1000;
}

void hb_tune_read(struct hb_tune_data *d, const struct hb_rec *path,
		  const struct hb_tune_setting *now,
		  const struct hb_list *events)
{
	const struct hb_rec *peer = path->parent, *stats = path->stats;

	*d = (struct hb_tune_data){
		.interval = now->interval,
		.deadline = now->detect,
		.lost = hb_uint(stats, HB_A_PATH_STATS_RX_LOST),
		.span = span_of(peer),
	};
	d->beats = hb_uint(stats, HB_A_PATH_STATS_RX_BEATS) + d->lost;
	read_hist(&d->gap, stats, HB_A_PATH_STATS_GAP,
		  HB_A_PATH_STATS_GAP_MAX_NS);
	read_hist(&d->late, stats, HB_A_PATH_STATS_LATE,
		  HB_A_PATH_STATS_LATE_MAX_NS);
	d->jitter = has_jitter(d);
	read_bursts(d, stats);
	hb_tune_read_mistakes(d, peer, events);
	if (!d->span)
		d->span = d->beats * d->interval;
	hb_tune_explain(d);
}
