/* SPDX-License-Identifier: GPL-2.0 */
/* What hbctl tune advises for one peer. Times are in seconds. */
#ifndef HB_CLI_TUNE_ADVICE_H
#define HB_CLI_TUNE_ADVICE_H

#include "cli/cmd.h"
#include "cli/tune/model.h"

#define NS		1e9
#define DAY		86400.0
#define YEAR		(365.25 * DAY)

/**
 * struct hb_tune_advice - the result for a peer
 * @peer: the peer as the kernel reports it
 * @model: its path
 * @now: the present setting
 * @best: the proposed one
 * @profile: the name of @best, or NULL
 * @group: the group that limits the interval, or NULL
 * @too_early: @best is @now, because too little was seen to advise another
 */
struct hb_tune_advice {
	const struct hb_rec *peer;
	struct hb_tune_model model;
	struct hb_tune_setting now, best;
	const char *profile;
	const struct hb_rec *group;
	bool too_early;
};

/* The lease time of a group with this peer in microseconds, or else 0 */
static inline __u64 hb_tune_lease_us(const struct hb_groups *groups,
				     const struct hb_rec *group,
				     const struct hb_rec *peer)
{
	if (!hb_member_find(&groups->members, hb_str(group, HB_A_GROUP_NAME),
			    hb_str(peer, HB_A_PEER_NAME)))
		return 0;
	return hb_uint(group, HB_A_GROUP_LEASE_TIME_US);
}

void hb_tune_print(struct hb *hb, const struct hb_tune_advice *advice);

#endif
