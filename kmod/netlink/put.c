// SPDX-License-Identifier: GPL-2.0
/* Nests of replies. */
#include <linux/math64.h>
#include <net/genetlink.h>

#include "netlink/netlink.h"
#include "path/clues.h"

static int hb_nl_put_detections(struct sk_buff *skb,
				const struct hb_qos_sum *sum)
{
	u64 avg = hb_qos_mean(sum->detection_ns, sum->detections);

	if (nla_put_uint(skb, HB_A_QOS_DETECTIONS, sum->detections))
		return -EMSGSIZE;
	if (!sum->detections)
		return 0;
	if (nla_put_uint(skb, HB_A_QOS_DETECTION_MIN_NS,
			 sum->detection_min_ns) ||
	    nla_put_uint(skb, HB_A_QOS_DETECTION_AVG_NS, avg) ||
	    nla_put_uint(skb, HB_A_QOS_DETECTION_MAX_NS,
			 sum->detection_max_ns))
		return -EMSGSIZE;
	return 0;
}

static int hb_nl_put_mistakes(struct sk_buff *skb,
			      const struct hb_qos_sum *sum)
{
	u64 avg = hb_qos_ns(sum, hb_qos_mean(sum->wrong_ns, sum->mistakes));
	u64 span = hb_qos_ns(sum, hb_qos_mean(sum->span_ns, sum->spans));

	if (nla_put_uint(skb, HB_A_QOS_MISTAKES, sum->mistakes))
		return -EMSGSIZE;
	if (sum->spans && nla_put_uint(skb, HB_A_QOS_RECURRENCE_NS, span))
		return -EMSGSIZE;
	if (!sum->mistakes)
		return 0;
	if (nla_put_uint(skb, HB_A_QOS_DURATION_AVG_NS, avg) ||
	    nla_put_uint(skb, HB_A_QOS_DURATION_MAX_NS, sum->wrong_max_ns))
		return -EMSGSIZE;
	return 0;
}

/* What was never measured is left out. */
int hb_nl_put_qos(struct sk_buff *skb, int attr, const struct hb_qos_sum *sum)
{
	struct nlattr *nest;

	if (!sum->known_ns)
		return 0;
	nest = nla_nest_start(skb, attr);
	if (!nest ||
	    nla_put_uint(skb, HB_A_QOS_OBSERVED_NS,
			 hb_qos_ns(sum, sum->observed_ns)) ||
	    hb_nl_put_detections(skb, sum) || hb_nl_put_mistakes(skb, sum) ||
	    nla_put_uint(skb, HB_A_QOS_ACCURACY_PPB,
			 hb_qos_accuracy_ppb(sum)) ||
	    nla_put_uint(skb, HB_A_QOS_AVAILABILITY_PPB,
			 hb_qos_availability_ppb(sum)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int hb_nl_put_burst(struct sk_buff *skb, int attr, u32 length, u64 count)
{
	struct nlattr *nest = nla_nest_start(skb, attr);

	if (!nest || nla_put_uint(skb, HB_A_BURST_LENGTH, length) ||
	    nla_put_uint(skb, HB_A_BURST_COUNT, count))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int hb_nl_put_bursts(struct sk_buff *skb, int attr,
			    const u32 burst[HB_BURST_MAX])
{
	unsigned int i;

	for (i = 0; i < HB_BURST_MAX; i++) {
		if (burst[i] && hb_nl_put_burst(skb, attr, i + 1, burst[i]))
			return -EMSGSIZE;
	}
	return 0;
}

static int hb_nl_put_bucket(struct sk_buff *skb, int attr, unsigned int bucket,
			    u64 count)
{
	struct nlattr *nest = nla_nest_start(skb, attr);

	if (!nest ||
	    nla_put_uint(skb, HB_A_BUCKET_BELOW_NS, hb_hist_below(bucket)) ||
	    nla_put_uint(skb, HB_A_BUCKET_COUNT, count))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int hb_nl_put_hist(struct sk_buff *skb, int attr,
			  const struct hb_hist *hist)
{
	unsigned int i;

	for (i = 0; i < HB_HIST_BUCKETS; i++) {
		if (hist->bucket[i] &&
		    hb_nl_put_bucket(skb, attr, i, hist->bucket[i]))
			return -EMSGSIZE;
	}
	return 0;
}

int hb_nl_put_path_stats(struct sk_buff *skb, const struct hb_path *path,
			 const char *peer)
{
	const struct hb_clues *clues = hb_clues_of(path);
	const struct hb_path_stats *s = &path->stats;

	if (nla_put_string(skb, HB_A_PATH_STATS_PEER, peer) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_INDEX, path->index) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_TX_BEATS, s->tx) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_TX_ERRORS, s->tx_errors) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_RX_BEATS, s->rx) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_RX_LOST, s->lost) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_RX_DROPPED, s->dropped) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_STALLS, s->stalls) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_LATE_MAX_NS, s->late.max_ns) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_GAP_MAX_NS, s->gap.max_ns) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_TX_STANDBY, s->tx_standby) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_TX_REFUSED, clues->refused) ||
	    nla_put_uint(skb, HB_A_PATH_STATS_TX_DROPPED, clues->dropped) ||
	    hb_nl_put_hist(skb, HB_A_PATH_STATS_LATE, &s->late) ||
	    hb_nl_put_hist(skb, HB_A_PATH_STATS_GAP, &s->gap) ||
	    hb_nl_put_bursts(skb, HB_A_PATH_STATS_BURST, s->burst))
		return -EMSGSIZE;
	return 0;
}

int hb_nl_put_maintenance(struct sk_buff *skb, int attr, u64 until)
{
	u64 now = ktime_get_ns();
	u64 left = U64_MAX;

	if (until <= now)
		return 0;
	if (until != U64_MAX)
		left = div_u64(until - now, NSEC_PER_USEC);
	return nla_put_uint(skb, attr, left);
}
