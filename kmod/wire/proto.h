/* SPDX-License-Identifier: GPL-2.0 */
/* Wire version 1: the bytes of a packet and the limits of its fields. */
#ifndef _HB_PROTO_H
#define _HB_PROTO_H

#include <linux/build_bug.h>
#include <linux/types.h>

#define HB_WIRE_VERSION		1

enum hb_wire_limits {
	HB_WIRE_TAG_LEN = 8,
	HB_WIRE_TLV_HDR_LEN = 4,
	HB_WIRE_TLV_MAX = 16,		/* extensions in one packet */
	HB_WIRE_MAX_LEN = 512,		/* header, extensions and tag */
};

/* Types of extensions. A receiver skips those that it does not know. Never use
 * the type 1, because 0.9.0 reads it as news about services.
 */
enum hb_wire_tlv_type {
	HB_WIRE_TLV_GROUPS = 2,		/* whom the sender hears */
	HB_WIRE_TLV_BALLOTS = 3,	/* who may hold floating addresses */
	HB_WIRE_TLV_READINESS = 4,	/* could the sender take them over? */
	HB_WIRE_TLV_INCARNATIONS = 5,	/* news about the sender's services */
	HB_WIRE_TLV_STANDINGS = 6,	/* could the sender serve clients? */
};

enum hb_wire_type {
	HB_WIRE_BEAT = 1,
	HB_WIRE_GOODBYE = 2,
};

/* Nothing here reads HB_WIRE_F_INCARNATIONS, but the module must send it.
 * Otherwise 0.9.0 sends its news with the type 1, which this module skips.
 */
enum hb_wire_flags {
	HB_WIRE_F_TAG = 0x0001,		/* a tag ends the packet */
	HB_WIRE_F_DEFECT = 0x0002,	/* I do not hear you */
	HB_WIRE_F_MAINTENANCE = 0x0004,	/* my silence is no death */
	HB_WIRE_F_NEWS_LOST = 0x0008,	/* tell me all your services again */
	HB_WIRE_F_DETOUR = 0x0010,	/* goodbye only if I fall silent */
	HB_WIRE_F_PAUSES = 0x0020,	/* I know the learning rule */
	HB_WIRE_F_INCARNATIONS = 0x0040, /* send me your news with them */
};

/* Set in the type of an extension that a receiver must not ignore. */
#define HB_WIRE_TLV_CRITICAL	0x8000

/* hold_us when nothing was heard yet, or longer ago than it can say */
#define HB_WIRE_HOLD_NONE	0xffffffff

/* maintenance_s without an end */
#define HB_WIRE_MAINTENANCE_ENDLESS	0xffffffff

/**
 * struct hb_wire_hdr - fixed header, big-endian, at any address
 * @version: HB_WIRE_VERSION
 * @type: enum hb_wire_type
 * @flags: enum hb_wire_flags
 * @length: bytes of the whole packet, tag included
 * @multiplier: missed beats after which the sender declares us down
 * @reserved1: sent as 0, ignored
 * @src: id of the sender
 * @dst: id of the node this is meant for
 * @session: sender's discriminator
 * @echo: receiver's discriminator, 0 if the sender knows none
 * @seq: rises with every packet of the sender to this peer
 * @incarnation: random number of this life of the sender
 * @interval_us: the sender promises a beat at least this often
 * @min_rx_us: shortest interval the sender accepts
 * @maintenance_s: with HB_WIRE_F_MAINTENANCE, how long that will last,
 *	HB_WIRE_MAINTENANCE_ENDLESS if it does not say
 * @stalled_us: how long the sender itself did not run lately
 * @heard_seq: seq of the last beat the sender heard; it goes by what that said
 * @hold_us: time between hearing it and sending this
 * @sent_us: sender's clock when it made this, wraps; only differences count
 * @ended: in a question, the low bits of the sender's discriminator in the
 *	session that it has ended on this path; else 0. Only a match with the
 *	live session means anything.
 * @reserved2: sent as 0, ignored
 * @reason: enum hb_reason of a goodbye
 * @reserved3: sent as 0, ignored
 */
struct hb_wire_hdr {
	u8	version;
	u8	type;
	__be16	flags;
	__be16	length;
	u8	multiplier;
	u8	reserved1;
	__be64	src;
	__be64	dst;
	__be64	session;
	__be64	echo;
	__be64	seq;
	__be64	incarnation;
	__be32	interval_us;
	__be32	min_rx_us;
	__be32	maintenance_s;
	__be32	stalled_us;
	__be64	heard_seq;
	__be32	hold_us;
	__be32	sent_us;
	__be32	ended;
	u8	reserved2;
	u8	reason;
	__be16	reserved3;
} __packed;

static_assert(sizeof(struct hb_wire_hdr) == 96);

/* Longest packet that this version sends, without extensions */
#define HB_WIRE_SENT_LEN	(sizeof(struct hb_wire_hdr) + HB_WIRE_TAG_LEN)

/**
 * struct hb_wire_tlv - head of an extension
 * @type: what it is; HB_WIRE_TLV_CRITICAL if it must not be ignored
 * @length: bytes of the value that follows, head excluded
 */
struct hb_wire_tlv {
	__be16	type;
	__be16	length;
};

static_assert(sizeof(struct hb_wire_tlv) == HB_WIRE_TLV_HDR_LEN);

/**
 * struct hb_wire_service - a service after a change; its name follows
 * @change: number of the change
 * @age_us: how long ago the change happened
 * @slot: number of the service on its node
 * @state: enum hb_service_state
 * @reason: enum hb_service_reason
 * @name_len: length of the name
 *
 * HB_WIRE_TLV_INCARNATIONS has the number of the last change that the receiver
 * knows, 8 bytes, and then the changes after this one.
 */
struct hb_wire_service {
	__be64	change;
	__be64	age_us;
	u8	slot;
	u8	state;
	u8	reason;
	u8	name_len;
} __packed;

/**
 * struct hb_wire_program - the program of a service after a change
 * @incarnation: its number, or 0
 * @phase: enum hb_service_phase
 *
 * This follows the name of each &struct hb_wire_service.
 */
struct hb_wire_program {
	__be64	incarnation;
	u8	phase;
} __packed;

enum hb_wire_view_flags {
	HB_WIRE_V_LEASE = 0x01,		/* struct hb_wire_lease follows */
	HB_WIRE_V_DRY_RUN = 0x02,
	HB_WIRE_V_HOLDS = 0x04,
	HB_WIRE_V_CONFIRMS = 0x08,
	HB_WIRE_V_RECALLS = 0x10,
};

/**
 * struct hb_wire_view - the head of a view; see &struct hb_view
 * @group: hash of the name of the group
 * @members: hash of the names of the members
 * @n: number of members
 * @quorum: number of votes that decide
 * @fence: enum hb_fence
 * @flags: enum hb_wire_view_flags
 *
 * HB_WIRE_TLV_GROUPS has a view for each group of both nodes. A view ends with
 * two bytes for every 8 members, in the order of their names. A bit in the
 * first byte means alive, in the second byte silent, and in both bytes a vote.
 */
struct hb_wire_view {
	__be32	group;
	__be64	members;
	u8	n;
	u8	quorum;
	u8	fence;
	u8	flags;
} __packed;

/* The part of a view that leases need; see &struct hb_view */
struct hb_wire_lease {
	__be32	lease_us;
	__be32	fence_us;
	__be64	stamp;
	__be64	echo;
	__be64	lease;
} __packed;

/* 0.9.0 always sets 0x04, so that flag can get no meaning next to it. */
enum hb_wire_ballot_flags {
	HB_WIRE_B_CLAIMS = 0x01,
	HB_WIRE_B_HOLDS = 0x02,
	HB_WIRE_B_WAITS = 0x08,
	HB_WIRE_B_PATHS_DOWN = 0x10,
	HB_WIRE_B_REACHES = 0x20,
	HB_WIRE_B_YIELDS = 0x40,
	HB_WIRE_B_ORDERED = 0x80,
};

/* HB_WIRE_TLV_BALLOTS has one for each group of both nodes that has addresses;
 * see &struct hb_ballot. @key is the hash of the name of the group, XOR that of
 * the sender's token. A goodbye has them too.
 */
struct hb_wire_ballot {
	__be32	key;
	__be32	members;
	__be32	lease_us;
	__be32	grant_us;
	__be64	stamp;
	__be64	echo;
	__be64	leadership;
	__be16	addresses;
	u8	n;
	u8	quorum;
	u8	rank;
	u8	successor;
	u8	candidacy;
	u8	flags;
} __packed;

static_assert(sizeof(struct hb_wire_ballot) == 48);

/* HB_WIRE_TLV_READINESS has one for each ballot, as far as the packet has room
 * for them; see &struct hb_readiness. @key is that of the ballot.
 */
struct hb_wire_readiness {
	__be32	key;
	__be32	holders;
	__be32	service;
	__be32	preempt_us;
	__be64	backers;
} __packed;

static_assert(sizeof(struct hb_wire_readiness) == 24);

enum hb_wire_standing_flags {
	HB_WIRE_S_HANGS = 0x01,
	HB_WIRE_S_ANSWERED = 0x02,
	HB_WIRE_S_UNANSWERED = 0x04,
	HB_WIRE_S_ASKS = 0x08,		/* @neighbour is there */
	HB_WIRE_S_IDLE = 0x10,
};

/* HB_WIRE_TLV_STANDINGS has one for each ballot, if the packet has room for all
 * of them; see &struct hb_standing. They are in the order of the ballots,
 * because keys would leave three groups no room for their readiness. An entry
 * without HB_WIRE_S_ASKS ends before @neighbour.
 */
struct hb_wire_standing {
	__be32	holder_age_us;
	u8	flags;
	u8	neighbour[16];
} __packed;

static_assert(sizeof(struct hb_wire_standing) == 21);

#endif /* _HB_PROTO_H */
