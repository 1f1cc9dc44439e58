/* SPDX-License-Identifier: GPL-2.0 */
/* One way to reach a peer, with a session, a pace, a deadline and measurements
 * of its own. The lock of the peer protects all paths of this peer. Whoever
 * calls a function in this folder holds the lock, unless the function says
 * something else.
 */
#ifndef _HB_PATH_H
#define _HB_PATH_H

#include <linux/list.h>
#include <linux/rcupdate.h>
#include <linux/rhashtable-types.h>
#include <linux/time64.h>

#include "cpu/drain.h"
#include "cpu/timer.h"
#include "node/node.h"
#include "path/bfd.h"
#include "path/route.h"
#include "rules/blame.h"
#include "rules/estimator.h"
#include "rules/silence.h"
#include "wire/session.h"

struct hb_clues;
struct hb_gasp;
struct hb_peer;
struct hb_protocol_ops;

/* Number of sent packets whose time is remembered, for round-trip times */
#define HB_TX_TIMES	8

/**
 * struct hb_policy - what the operator decides about the heartbeats of a peer
 * @interval_us: HB_INTERVAL_MIN_US to HB_INTERVAL_MAX_US
 * @rx_interval_us: shortest interval that is accepted from the peer; only BFD
 *	can have another one than @interval_us
 * @multiplier: 1 to 255
 * @detect: enum hb_detect
 * @floor_us: shortest adaptive detection time, 0 for the fixed detection time
 * @ceiling_us: longest adaptive detection time, 0 for ten times the fixed one
 */
struct hb_policy {
	u32 interval_us;
	u32 rx_interval_us;
	u8 multiplier;
	u8 detect;
	u64 floor_us;
	u64 ceiling_us;
};

/**
 * struct hb_remote - what the peer said in its last heartbeat
 * @interval_us: the peer sends at least this often
 * @min_rx_us: shortest interval that the peer accepts
 * @stalled_us: how late the peer was with a heartbeat lately
 * @multiplier: how many of our heartbeats the peer may miss; with BFD, how many
 *	of its own we may miss
 * @defect: the peer does not hear this node
 * @heard_seq: number of the last of our packets that the peer heard
 */
struct hb_remote {
	u32 interval_us;
	u32 min_rx_us;
	u32 stalled_us;
	u8 multiplier;
	bool defect;
	u64 heard_seq;
};

/* Counters of a path. The netlink specification describes them. */
struct hb_path_stats {
	u64 tx;
	u64 tx_standby;
	u64 tx_errors;
	u64 rx;
	u64 lost;
	u64 dropped;
	u64 stalls;
	struct hb_hist late;
	struct hb_hist gap;
	/* The last element counts all longer losses. The counters stay at the
	 * largest number.
	 */
	u32 burst[HB_BURST_MAX];
	/* A leaky bucket, which is empty when rx has reached this number */
	u64 lossy_rx;
};

/* Each loss fills the bucket by ten heartbeats, and each heartbeat takes one
 * out. So a heartbeat without a loss costs nothing.
 */
#define HB_LOSS_WEIGHT	10
#define HB_LOSSY_LEVEL	50

static inline void hb_path_note_loss(struct hb_path_stats *s)
{
	s->lossy_rx = clamp(s->lossy_rx + HB_LOSS_WEIGHT,
			    s->rx + HB_LOSS_WEIGHT, s->rx + 2 * HB_LOSSY_LEVEL);
}

static inline bool hb_path_is_lossy(const struct hb_path_stats *s)
{
	return s->lossy_rx > s->rx + HB_LOSSY_LEVEL;
}

/**
 * struct hb_lateness - who was to blame for late heartbeats
 * @count: number of late heartbeats, by enum hb_blame from HB_BLAME_PEER on
 * @last: the last late heartbeat
 */
struct hb_lateness {
	u64 count[HB_BLAME_LOCAL];
	struct hb_parts last;
};

/**
 * struct hb_known - what a peer knows about the services of this node
 * @heard: number of the last change that it has heard of
 * @from: last change when it began to listen
 */
struct hb_known {
	u64 heard;
	u64 from;
};

/**
 * struct hb_told - what the peer was told on a path, in this session
 * @last: the peer will have heard of the changes up to this one,
 * @seq: when it has heard this packet or a later one; 0 if there is none
 * @agreed: it has heard such a packet. If it did not know what &struct hb_known
 *	says, it would have said so.
 */
struct hb_told {
	u64 last;
	u64 seq;
	bool agreed;
};

/**
 * struct hb_path - one way to reach a peer
 * @list: in &hb_peer.paths
 * @peer: the peer; outlives the path
 * @hn: the namespace; outlives the peer
 * @protocol: what the path speaks
 * @policy: of the peer
 * @peer_id: identity of the peer on the wire
 * @gasp: frames that report a panic, or NULL; see peer/gasp.c
 * @clues: unusual things that the path has seen, or NULL; freed with the path
 * @filtered_ns: when the firewall of this node last dropped a packet of the
 *	peer, or 0; written without a lock
 * @route: where the path leads; has its own lock
 * @rcu: frees the path
 * @index: number of the path within the peer
 * @state: HB_STATE_INIT, HB_STATE_UP or HB_STATE_DOWN
 * @reason: enum hb_reason of a path that is down
 * @removed: out of @list; nothing may be armed any more
 * @watched: the silence of this path counts
 * @draining: the verdict waits for queues to be read; a heartbeat clears this
 * @drain_told: hb reported the CPU that does not answer; likewise
 * @refused: the firewall of this node has refused the last packet. Written
 *	under the peer's lock, and read without it after each packet.
 * @has_worked: a group with addresses has seen it up in both directions
 * @one_way: the peer is heard, but says that it hears nothing
 * @begins: no heartbeat was sent since the path was enabled
 * @reached: the peer heard another heartbeat since the last packet to it
 * @news_lost: the peer has to tell all its services again
 * @cut_off: this node has ended the last session, because of its own device
 * @rx_elsewhere: the last packet did not come from the address of @route
 * @crossed: likewise for the last packet that its session has accepted
 * @knows_pauses: the peer has begun its last session with HB_WIRE_F_PAUSES
 * @roams: the peer has no fixed address, see peer/roam.c; written under the
 *	namespace's lock too
 * @repeats: how often a shorter interval was announced; 0 if that is over
 * @hushed: number of a device that goes down and leads to the peer, else 0.
 *	Until it is down, hb sends nothing, hears nothing and judges nothing.
 * @asks: questions of the peer since the last heartbeat
 * @rivalry: questions for another session that this one has refused, each after
 *	another heartbeat; see peer/guess.c
 * @rival_seq: the low bits of @rx_seq at the last of them
 * @since_ns: when @state changed last
 * @asking_ns: since when hb asks for a session
 * @drain: how much was read of what had arrived by the deadline
 * @session: which packets count as life
 * @remote: what the peer said last
 * @tx_timer: sends the next heartbeat
 * @own_stalls: how late heartbeats were lately, which the peer is told
 * @tx_seq: number of the last packet sent
 * @told: what the peer was told about the services of this node
 * @tx_interval_ns: time between heartbeats in force
 * @announced_us: interval that the last packet announced
 * @rx_ifindex: device on which the last packet came in, or 0
 * @announced_seq: number of the first packet that announced @announced_us
 * @tx_times: when the last packets were sent, by the low bits of their number
 * @detect_timer: judges the path; armed if the deadline comes before @tx_timer
 * @silence: from when the wait counts, and what stalls add to it
 * @postponed_ns: by how much own stalls have moved the deadline, for the report
 * @asked_ns: when the first of @asks came
 * @ask_seq: number of the last question of this session
 * @lateness: who was to blame for late heartbeats
 * @rx_ns: when the last heartbeat came, or 0
 * @rx_cpu: CPU that heard it
 * @rx_seq: its number
 * @rx_sent_us: its sender's clock when it was sent
 * @rtt_ns: last round-trip time, 0 if unknown
 * @answer_ns: answers are paid for up to this time
 * @ballots_ns: heartbeats for changed ballots are paid for up to this time
 * @backed_ns: when a backing last left before the next heartbeat was due
 * @stats: counters
 * @est: what is known of the arrivals
 * @est_session: discriminator of the session that @est is about
 * @detour_seq: last packet before this session lost its device, HB_DETOUR_SOON
 *	or 0; see peer/detour.h
 * @warned_ns: when the peer said in this session that it loses its device, or 0
 * @tried_ns: when it last looked for another source; see peer/source.c
 * @other_works_ns: since when that source works, if this is after @rx_ns
 * @bfd: what a BFD path has instead of @session and all that follows it in the
 *	structure. The memory of such a path ends here.
 */
struct hb_path {
	struct list_head list;
	struct hb_peer *peer;
	struct hb_net *hn;
	const struct hb_protocol_ops *protocol;
	const struct hb_policy *policy;
	u64 peer_id;
	struct hb_gasp *gasp;
	struct hb_clues *clues;
	u64 filtered_ns;
	struct hb_route route;
	struct rcu_head rcu;
	u8 index;
	u8 state;
	u8 reason;
	bool removed;
	bool watched;
	bool draining;
	bool drain_told;
	bool refused;
	bool has_worked;
	bool one_way;
	bool begins;
	bool reached;
	bool news_lost;
	bool cut_off;
	bool rx_elsewhere;
	bool crossed;
	bool knows_pauses:1;
	bool roams;
	u8 repeats;
	u8 asks;
	u8 rivalry;
	u8 rival_seq;
	int hushed;
	u64 since_ns;
	u64 asking_ns;
	struct hb_drain drain;
	struct hb_remote remote;
	struct hb_timer tx_timer;
	u64 tx_interval_ns;
	struct hb_timer detect_timer;
	struct hb_silence silence;
	u64 postponed_ns;
	u64 rx_ns;
	u64 rx_seq;
	int rx_cpu;
	int rx_ifindex;
	struct hb_path_stats stats;
	union {
		struct hb_bfd_path bfd;
		struct {
			struct hb_session session;
			struct hb_own_stalls own_stalls;
			u64 tx_seq;
			struct hb_told told;
			u32 announced_us;
			u32 rx_sent_us;
			u64 announced_seq;
			u64 tx_times[HB_TX_TIMES];
			u64 asked_ns;
			u64 ask_seq;
			struct hb_lateness lateness;
			u64 rtt_ns;
			u64 answer_ns;
			u64 ballots_ns;
			u64 backed_ns;
			struct hb_est est;
			u64 est_session;
			u64 detour_seq;
			u64 warned_ns;
			u64 tried_ns;
			u64 other_works_ns;
		};
	};
};

/**
 * hb_path_announced_us() - interval that this node announces
 * @path: the path
 *
 * Return: the longer of the operator's interval and the shortest interval that
 * the peer accepts, in microseconds.
 */
static inline u32 hb_path_announced_us(const struct hb_path *path)
{
	return max(path->policy->interval_us, path->remote.min_rx_us);
}

/**
 * hb_path_is_parting() - is the address still going that a goodbye was for?
 * @path: the path
 *
 * Return: true if a new session would have no future.
 */
static inline bool hb_path_is_parting(const struct hb_path *path)
{
	return path->cut_off && READ_ONCE(path->hn->address_goes);
}

/**
 * hb_path_trust() - forget what has put the verdict off
 * @path: observation begins anew
 */
static inline void hb_path_trust(struct hb_path *path)
{
	path->silence.excuses = 0;
	path->postponed_ns = 0;
	path->draining = false;
	path->drain_told = false;
}

#endif /* _HB_PATH_H */
