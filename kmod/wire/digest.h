/* SPDX-License-Identifier: GPL-2.0 */
/* MD5 and SHA1 of a short message, for BFD. Pure: no clock, no lock, no skb. */
#ifndef _HB_DIGEST_H
#define _HB_DIGEST_H

#include <linux/types.h>

/* So many bytes fit into one block of both hashes, with their padding. */
#define HB_DIGEST_INPUT_MAX	55
#define HB_DIGEST_MD5_LEN	16
#define HB_DIGEST_SHA1_LEN	20

/**
 * hb_digest_md5() - the hash of RFC 1321
 * @data: the message
 * @len: length of @data, at most HB_DIGEST_INPUT_MAX
 * @out: HB_DIGEST_MD5_LEN bytes; may lie within @data
 *
 * Context: any.
 */
void hb_digest_md5(const void *data, size_t len, u8 *out);

/**
 * hb_digest_sha1() - the hash of RFC 3174
 * @data: the message
 * @len: length of @data, at most HB_DIGEST_INPUT_MAX
 * @out: HB_DIGEST_SHA1_LEN bytes; may lie within @data
 *
 * Context: any.
 */
void hb_digest_sha1(const void *data, size_t len, u8 *out);

#endif /* _HB_DIGEST_H */
