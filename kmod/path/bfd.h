/* SPDX-License-Identifier: GPL-2.0 */
/* What a path embeds for bfd/. The detector does not look into it. */
#ifndef _HB_PATH_BFD_H
#define _HB_PATH_BFD_H

#include <linux/in6.h>
#include <linux/rhashtable-types.h>

#include "wire/bfd-auth.h"
#include "wire/bfd-session.h"

/**
 * struct hb_bfd_path - the part of a path that only BFD has
 * @by_id: in the table of discriminators
 * @by_addr: in the table of addresses
 * @addr: address of the peer, IPv4 mapped to IPv6; constant
 * @by_way: in the table of ways, unless @way is 0
 * @way: hash of the addresses and the device under which it is there
 * @link: the device under which it is in the table of links, or 0
 * @chosen: the source that routing had chosen, while the path sends from one
 *	that the peer has asked for; else all zeros
 * @claim: enum hb_bfd_claim of the session that was heard last
 * @any_source: the peer has heard routing's source while it sent to another one
 * @turn_ns: since when this handshake tries the present source
 * @turned: a turn of this handshake has ended without an answer
 * @number: of the session in its namespace; makes the source port
 * @probe: a passive session sends its next packet all the same
 * @begun: the timers are ready, so packets count
 * @suspected: the peer's discriminator when a timeout ended the session, until
 *	the next packet
 * @session: states and intervals
 * @seqs: numbers for the authentication
 * @heard_ns: when the last packet was accepted, in any state
 * @sent_ns: when the last packet left, not counting Finals
 * @final_ns: when the last Final left
 * @mute_ns: end of the last gap between two packets of this node that was long
 *	enough for the peer to give up
 * @next_ns: when the next periodic packet is due
 * @spared_ns: a stall of this node has cost the last session, and the next one
 *	has at least until this time; else 0
 * @detour_ns: when the session last lost its device, or HB_DETOUR_SOON; see
 *	peer/detour.h
 */
struct hb_bfd_path {
	struct rhash_head by_id;
	struct rhlist_head by_addr;
	struct in6_addr addr;
	struct rhlist_head by_way;
	u32 way;
	int link;
	struct in6_addr chosen;
	u64 turn_ns;
	int number;
	u8 claim;
	bool any_source;
	bool turned;
	bool probe;
	bool begun;
	u32 suspected;
	struct hb_bfd_session session;
	struct hb_bfd_seqs seqs;
	u64 heard_ns;
	u64 sent_ns;
	u64 final_ns;
	u64 mute_ns;
	u64 next_ns;
	u64 spared_ns;
	u64 detour_ns;
};

#endif /* _HB_PATH_BFD_H */
