/* SPDX-License-Identifier: GPL-2.0 */
/* The five types of authentication of BFD: RFC 5880, section 6.7. Pure: no
 * clock, no lock, no skb.
 */
#ifndef _HB_BFD_AUTH_H
#define _HB_BFD_AUTH_H

#include "wire/bfd-packet.h"

/**
 * struct hb_bfd_key - a password, or the key of a digest
 * @id: number by which packets name it
 * @len: length of @secret, 1 to hb_bfd_secret_max()
 * @secret: padded with zeros
 */
struct hb_bfd_key {
	u8 id;
	u8 len;
	u8 secret[HB_BFD_SECRET_MAX];
};

/**
 * struct hb_bfd_keyring - what authenticates the sessions with a peer
 * @type: type of authentication, but not HB_BFD_AUTH_NONE
 * @n: number of keys, at least 1
 * @send: the one that signs, as an index of @key
 * @key: the keys, all of which are accepted
 */
struct hb_bfd_keyring {
	enum hb_bfd_auth type;
	u8 n;
	u8 send;
	struct hb_bfd_key key[HB_BFD_KEYS_MAX];
};

/**
 * struct hb_bfd_seqs - the sequence numbers of a session
 * @tx: number of the next packet; random at first
 * @rx: number of the last packet that was accepted
 * @rx_known: @rx counts. The caller clears this after a long silence.
 */
struct hb_bfd_seqs {
	u32 tx;
	u32 rx;
	bool rx_known;
};

/**
 * enum hb_bfd_proof - what a packet proves
 * @HB_BFD_AUTHENTIC: it is from the peer
 * @HB_BFD_UNSIGNED: it has no authentication, but needs one
 * @HB_BFD_SIGNED: it has one, but the peer has no keys
 * @HB_BFD_OTHER_TYPE: it has another type
 * @HB_BFD_OTHER_ID: no key has its id
 * @HB_BFD_OTHER_KEY: its password, its digest or their length is wrong
 * @HB_BFD_REPLAYED: it is from the peer, but its number is not the next
 */
enum hb_bfd_proof {
	HB_BFD_AUTHENTIC,
	HB_BFD_UNSIGNED,
	HB_BFD_SIGNED,
	HB_BFD_OTHER_TYPE,
	HB_BFD_OTHER_ID,
	HB_BFD_OTHER_KEY,
	HB_BFD_REPLAYED,
};

/**
 * hb_bfd_secret_max() - how long may a secret be?
 * @type: enum hb_bfd_auth
 *
 * Return: bytes.
 */
size_t hb_bfd_secret_max(enum hb_bfd_auth type);

/**
 * hb_bfd_key_find() - look up a key
 * @keys: the keys
 * @id: its id
 *
 * Return: the key, or NULL.
 */
const struct hb_bfd_key *hb_bfd_key_find(const struct hb_bfd_keyring *keys,
					 u8 id);

/**
 * hb_bfd_sign() - append the authentication to a packet
 * @keys: the keys
 * @seqs: each packet takes a number
 * @packet: the packet from hb_bfd_encode()
 *
 * Context: caller serialises.
 */
void hb_bfd_sign(const struct hb_bfd_keyring *keys, struct hb_bfd_seqs *seqs,
		 struct hb_bfd_packet *packet);

/**
 * hb_bfd_verify() - check the authentication of a packet
 * @keys: the keys, or NULL without authentication
 * @seqs: changed only by an authentic packet
 * @packet: has passed hb_bfd_decode(). No more is read than its length says,
 *	and than the structure has.
 *
 * Context: caller serialises.
 * Return: what the packet proves.
 */
enum hb_bfd_proof hb_bfd_verify(const struct hb_bfd_keyring *keys,
				struct hb_bfd_seqs *seqs,
				const struct hb_bfd_packet *packet);

#endif /* _HB_BFD_AUTH_H */
