/* SPDX-License-Identifier: GPL-2.0 */
/* Two nodes, A and B, and a network that loses, delays, repeats and reorders
 * their packets. An attacker replays packets, also those of earlier lives.
 * A node does with its session what the module does. The unit tests and the
 * fuzzer use this world. All random numbers are the same in every run.
 * A can also be a roaming peer of B, which then follows kmod/peer/roam.c.
 */
#ifndef _HB_WORLD_H
#define _HB_WORLD_H

#include "wire/session.h"

/* A letter for each enum hb_heard: Life New Restart Ask Ended, bad echo, bad
 * session, replay
 */
#define HB_WORLD_LETTERS	"LNAEesp"

enum hb_world_limits {
	HB_WORLD_PACKETS = 4096,	/* that both nodes can send */
	HB_WORLD_FLIGHT = 32,		/* under way to one node */
	HB_WORLD_LOG = 32,		/* verdicts that a node logs */
	HB_WORLD_SILENT = 3,		/* ticks that a session survives */
	/* After so many ticks both nodes have a session, whatever happened:
	 * the ticks of silence, one tick to ask, one tick to complete.
	 */
	HB_WORLD_SETTLED = HB_WORLD_SILENT + 2,
};

/**
 * struct hb_world_node - one node
 * @session: the code under test
 * @seq: number of the last packet sent
 * @born: packets that both nodes had sent when this life began
 * @peer_born: the same for the latest life of the peer that this node heard
 * @silent: ticks since the node heard life
 * @flying: packets under way to this node
 * @flight: their numbers, the oldest first
 * @logged: verdicts in @log
 * @log: one letter for each packet heard, see HB_WORLD_LETTERS
 */
struct hb_world_node {
	struct hb_session session;
	u64 seq;
	unsigned int born;
	unsigned int peer_born;
	unsigned int silent;
	unsigned int flying;
	unsigned int flight[HB_WORLD_FLIGHT];
	unsigned int logged;
	char log[HB_WORLD_LOG + 1];
};

/**
 * struct hb_world_packet - a packet that a node sent
 * @pdu: its content
 * @to: the node that it is for
 * @born: @born of the sender
 * @heard: node @to has accepted it
 * @from: the address of A when it was sent
 */
struct hb_world_packet {
	struct hb_pdu pdu;
	unsigned int to;
	unsigned int born;
	bool heard;
	unsigned int from;
};

/**
 * struct hb_world - both nodes and all packets
 * @wrong: the first invariant that did not hold, or ""
 * @node: A and B
 * @roams: A has no fixed address
 * @address: where A is, from 1 on
 * @known: where B sends to, or 0
 * @welcome: the latest life of A that has asked from there
 * @heard: number of packets for each enum hb_heard
 * @sent: packets in @packet
 * @packet: all packets, the oldest first
 */
struct hb_world {
	const char *wrong;
	struct hb_world_node node[2];
	bool roams;
	unsigned int address;
	unsigned int known;
	unsigned int welcome;
	unsigned int heard[HB_HEARD_REPLAY + 1];
	unsigned int sent;
	struct hb_world_packet packet[HB_WORLD_PACKETS];
};

void hb_world_init(struct hb_world *w);

/**
 * hb_world_step() - let one thing happen
 * @w: the world
 * @what: a letter of this list, or a byte from 128 on; others do nothing
 *
 *   a b    A, B sends a beat, which without a session is a question
 *   t u    the same, after it ended a session that was silent for too long
 *   A B    A, B restarts
 *   x y    A, B ends its session
 *   > <    B, A hears the oldest packet under way to it
 *   } {    B, A hears the newest
 *   ) (    the oldest packet under way to B, A is lost
 *   + -    B, A hears the oldest, and it stays under way
 *   m      A moves to a new address, and roams from now on
 *   s      the network is good until both nodes have a session
 *   128... the attacker replays a packet, 128 the last one; from his address
 *          if the byte is odd
 */
void hb_world_step(struct hb_world *w, u8 what);

/* Node @to hears packet @nr. */
void hb_world_hear(struct hb_world *w, unsigned int nr, unsigned int to);

/* Both nodes hear all packets that must mean nothing to them. */
void hb_world_replay_all(struct hb_world *w);

/* Are both nodes in the same session? */
bool hb_world_matched(const struct hb_world *w);

#endif /* _HB_WORLD_H */
