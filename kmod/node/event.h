/* SPDX-License-Identifier: GPL-2.0 */
/* Events of a namespace: a ring with consecutive numbers, and its multicast. */
#ifndef _HB_EVENT_H
#define _HB_EVENT_H

#include <linux/if.h>
#include <linux/if_ether.h>
#include <linux/types.h>

#include "node/node.h"
#include "rules/blame.h"

struct sk_buff;

/* Bound of what one event takes in a message, name included */
#define HB_EVENT_MAX_SIZE	348

/* The part of an event about a group. The name may have no 0 at its end. */
struct hb_group_event {
	char name[HB_NAME_MAX] __nonstring;
	u8 detail;		/* quorum, difference, fence or candidacy */
	u64 lease;
	union {
		struct {
			u32 processes;
			u8 votes;
			u8 heard_by;
			u8 members;
			bool dry_run;
		};
		u8 rival[ETH_ALEN];	/* of HB_EVENT_TYPE_CONFLICT */
	};
};

/* An event. The netlink specification describes its attributes. */
struct hb_event {
	u64 seq;		/* set by hb_event_log() */
	u64 realtime_ns;	/* likewise */
	u64 monotonic_ns;
	u64 peer_id;
	u64 silence_ns;
	u64 detect_ns;		/* 0 if the peer was never heard */
	u64 late_ns;
	union {
		u64 last_seq;		/* of a heartbeat */
		u64 change;		/* of a service */
	};
	union {
		u64 duration_ns;	/* of a mistake, or a service's age */
		u64 postponed_ns;	/* of a timeout */
	};
	u64 incarnation;	/* of a peer or a service */
	union {
		struct {
			struct hb_parts blame;
			struct hb_addr addr;	/* of a path that changed */
			char dev[IFNAMSIZ];	/* likewise */
		};
		char service[HB_NAME_MAX + 1];	/* of HB_EVENT_TYPE_SERVICE */
		struct hb_group_event group;
	};
	u32 cpu;
	u32 missed;
	u8 type;
	u8 from;
	u8 to;
	u8 reason;		/* of a peer, a service or a move */
	union {
		u8 path;
		u8 phase;		/* of a service */
	};
	bool cpu_known;
	u8 diagnostic;		/* 1 + enum hb_bfd_diagnostic, or 0 */
	u8 peer_len;
	char peer[HB_NAME_MAX];	/* without a 0 at its end */
};

/**
 * hb_event_put() - append an event to a message
 * @skb: the message
 * @ev: the event
 *
 * Context: any.
 * Return: false, and nothing is appended, if less than HB_EVENT_MAX_SIZE bytes
 * are left.
 */
bool hb_event_put(struct sk_buff *skb, const struct hb_event *ev);

/**
 * hb_event_init() - choose the number with which the events begin
 *
 * Context: the load of the module, before any namespace has a ring.
 */
void hb_event_init(void);

/**
 * hb_event_ring_new() - make the ring of a namespace
 * @hn: the namespace, which has none yet
 *
 * Context: process, under the namespace's lock.
 * Return: 0 or -ENOMEM.
 */
int hb_event_ring_new(struct hb_net *hn);

/**
 * hb_event_ring_free() - free the ring of a namespace, if it has one
 * @hn: the namespace, whose peers are gone
 *
 * Context: process.
 */
void hb_event_ring_free(struct hb_net *hn);

/**
 * hb_event_log() - write an event to the ring, which can't fail
 * @hn: the namespace
 * @ev: the event; its number is set
 *
 * Context: any; under the peer's lock, so that the ring has the events of a
 * peer in the order they happened. Follow up with hb_event_flush().
 */
void hb_event_log(struct hb_net *hn, struct hb_event *ev);

/**
 * hb_event_flush() - multicast what the ring holds and nobody was told yet
 * @hn: the namespace
 *
 * The first events after a quiet time are sent at once, a storm that follows is
 * gathered into few messages. Without memory for a message it is tried again.
 * A thread tells a crowd of listeners, because that takes long.
 *
 * Context: softirq, or process with BH disabled; under no lock.
 */
void hb_event_flush(struct hb_net *hn);

/**
 * hb_event_range() - which events are there?
 * @hn: the namespace
 * @oldest: number of the oldest event in the ring
 * @next: number that the next event will get
 *
 * Context: process, under the namespace's lock.
 */
void hb_event_range(struct hb_net *hn, u64 *oldest, u64 *next);

/**
 * hb_event_fill() - put as many events into a message as fit
 * @hn: the namespace
 * @skb: the message
 * @seq: number of the first event; moved behind the last one that was put.
 *	If the ring has lost it, the oldest event comes first.
 *
 * Context: process, under the namespace's lock.
 * Return: how many events there are in the message.
 */
unsigned int hb_event_fill(struct hb_net *hn, struct sk_buff *skb, u64 *seq);

/**
 * hb_event_shutdown() - multicast nothing any more
 *
 * For the time between the end of the netlink family and that of the last
 * namespace.
 *
 * Context: process.
 */
void hb_event_shutdown(void);

#endif /* _HB_EVENT_H */
