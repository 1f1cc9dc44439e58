// SPDX-License-Identifier: GPL-2.0
/* MD5 and SHA1 of a short message, for BFD. Most kernels that hb supports offer
 * them only through the crypto API, which can be a module or missing. A packet
 * of BFD fits into one block, so little is needed here. The loops are unrolled,
 * which halves their instructions.
 */
#include <linux/bitops.h>
#include <linux/kernel.h>
#include <linux/string.h>
#include <asm/byteorder.h>

#include "wire/digest.h"

#define HB_DIGEST_WORDS	16

/* Both hashes begin with these words. Only SHA1 has the fifth. */
static const u32 hb_digest_start[] = {
	0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0,
};

/* 2^32 * |sin(i + 1)| */
static const u32 hb_digest_sines[] = {
	0xd76aa478, 0xe8c7b756, 0x242070db, 0xc1bdceee,
	0xf57c0faf, 0x4787c62a, 0xa8304613, 0xfd469501,
	0x698098d8, 0x8b44f7af, 0xffff5bb1, 0x895cd7be,
	0x6b901122, 0xfd987193, 0xa679438e, 0x49b40821,
	0xf61e2562, 0xc040b340, 0x265e5a51, 0xe9b6c7aa,
	0xd62f105d, 0x02441453, 0xd8a1e681, 0xe7d3fbc8,
	0x21e1cde6, 0xc33707d6, 0xf4d50d87, 0x455a14ed,
	0xa9e3e905, 0xfcefa3f8, 0x676f02d9, 0x8d2a4c8a,
	0xfffa3942, 0x8771f681, 0x6d9d6122, 0xfde5380c,
	0xa4beea44, 0x4bdecfa9, 0xf6bb4b60, 0xbebfbc70,
	0x289b7ec6, 0xeaa127fa, 0xd4ef3085, 0x04881d05,
	0xd9d4d039, 0xe6db99e5, 0x1fa27cf8, 0xc4ac5665,
	0xf4292244, 0x432aff97, 0xab9423a7, 0xfc93a039,
	0x655b59c3, 0x8f0ccc92, 0xffeff47d, 0x85845dd1,
	0x6fa87e4f, 0xfe2ce6e0, 0xa3014314, 0x4e0811a1,
	0xf7537e82, 0xbd3af235, 0x2ad7d2bb, 0xeb86d391,
};

/* The block without the length, which each hash appends in its byte order */
static void hb_digest_pad(void *block, const void *data, size_t len)
{
	memset(block, 0, HB_DIGEST_WORDS * sizeof(u32));
	memcpy(block, data, len);
	((u8 *)block)[len] = 0x80;
}

static u32 hb_digest_choose(u32 x, u32 y, u32 z)
{
	return z ^ (x & (y ^ z));
}

static u32 hb_digest_parity(u32 x, u32 y, u32 z)
{
	return x ^ y ^ z;
}

static u32 hb_digest_majority(u32 x, u32 y, u32 z)
{
	return (x & y) | (z & (x | y));
}

/* What step @i of MD5 adds: a mix of three words, and a word of the block */
static __always_inline u32 hb_digest_md5_sum(unsigned int i, u32 b, u32 c,
					     u32 d, const __le32 *w)
{
	switch (i / 16) {
	case 0:
		return hb_digest_choose(b, c, d) + le32_to_cpu(w[i]);
	case 1:
		return hb_digest_choose(d, b, c) +
		       le32_to_cpu(w[(5 * i + 1) % 16]);
	case 2:
		return hb_digest_parity(b, c, d) +
		       le32_to_cpu(w[(3 * i + 5) % 16]);
	default:
		return (c ^ (b | ~d)) + le32_to_cpu(w[7 * i % 16]);
	}
}

void hb_digest_md5(const void *data, size_t len, u8 *out)
{
	static const u8 shifts[4][4] = {
		{ 7, 12, 17, 22 }, { 5, 9, 14, 20 },
		{ 4, 11, 16, 23 }, { 6, 10, 15, 21 },
	};
	const u32 *start = hb_digest_start;
	u32 a = start[0], b = start[1], c = start[2], d = start[3], sum;
	__le32 w[HB_DIGEST_WORDS];
	unsigned int i;

	hb_digest_pad(w, data, len);
	w[14] = cpu_to_le32(len * 8);
#pragma GCC unroll 64
	for (i = 0; i < ARRAY_SIZE(hb_digest_sines); i++) {
		sum = a + hb_digest_md5_sum(i, b, c, d, w) + hb_digest_sines[i];
		a = d;
		d = c;
		c = b;
		b += rol32(sum, shifts[i / 16][i % 4]);
	}
	w[0] = cpu_to_le32(start[0] + a);
	w[1] = cpu_to_le32(start[1] + b);
	w[2] = cpu_to_le32(start[2] + c);
	w[3] = cpu_to_le32(start[3] + d);
	memcpy(out, w, HB_DIGEST_MD5_LEN);
	memzero_explicit(w, sizeof(w));
}

/* What step @i of SHA1 adds: a mix of three words, and a constant */
static __always_inline u32 hb_digest_sha1_sum(unsigned int i, u32 b, u32 c,
					      u32 d)
{
	if (i < 20)
		return hb_digest_choose(b, c, d) + 0x5a827999;
	if (i < 40)
		return hb_digest_parity(b, c, d) + 0x6ed9eba1;
	if (i < 60)
		return hb_digest_majority(b, c, d) + 0x8f1bbcdc;
	return hb_digest_parity(b, c, d) + 0xca62c1d6;
}

void hb_digest_sha1(const void *data, size_t len, u8 *out)
{
	const u32 *start = hb_digest_start;
	u32 a = start[0], b = start[1], c = start[2], d = start[3];
	__be32 block[HB_DIGEST_WORDS];
	u32 e = start[4], w[HB_DIGEST_WORDS], sum;
	unsigned int i;

	hb_digest_pad(block, data, len);
	block[15] = cpu_to_be32(len * 8);
#pragma GCC unroll 80
	for (i = 0; i < 80; i++) {
		/* Only the last 16 words are kept. */
		w[i % 16] = i < 16 ? be32_to_cpu(block[i]) :
			    rol32(w[(i - 3) % 16] ^ w[(i - 8) % 16] ^
				  w[(i - 14) % 16] ^ w[i % 16], 1);
		sum = rol32(a, 5) + hb_digest_sha1_sum(i, b, c, d) + e +
		      w[i % 16];
		e = d;
		d = c;
		c = rol32(b, 30);
		b = a;
		a = sum;
	}
	block[0] = cpu_to_be32(start[0] + a);
	block[1] = cpu_to_be32(start[1] + b);
	block[2] = cpu_to_be32(start[2] + c);
	block[3] = cpu_to_be32(start[3] + d);
	block[4] = cpu_to_be32(start[4] + e);
	memcpy(out, block, HB_DIGEST_SHA1_LEN);
	memzero_explicit(block, sizeof(block));
	memzero_explicit(w, sizeof(w));
}
