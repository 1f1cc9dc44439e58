/* SPDX-License-Identifier: GPL-2.0 */
/* What the pure files of the module use of the kernel, for user space. The
 * compiler includes this file first, see kernel.mk. libb2 and libsodium
 * bring BLAKE2s and SipHash.
 */
#ifndef _HB_KERNEL_H
#define _HB_KERNEL_H

#include <asm/byteorder.h>
#include <assert.h>
#include <blake2.h>
#include <linux/limits.h>
#include <linux/types.h>
#include <sodium/crypto_shorthash_siphash24.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef __u8 u8;
typedef __u16 u16;
typedef __u32 u32;
typedef __u64 u64;
typedef __s64 s64;

#define U8_MAX		UINT8_MAX
#define U16_MAX		UINT16_MAX
#define U32_MAX		UINT32_MAX
#define U64_MAX		UINT64_MAX
#define NSEC_PER_USEC	1000L
#define NSEC_PER_SEC	1000000000L
#define NSEC_PER_MSEC	1000000L

#define __packed	__attribute__((packed))
#define __read_mostly

#define BIT(_n)		(1UL << (_n))
#define BIT_ULL(_n)	(1ULL << (_n))
#define ARRAY_SIZE(_a)	(sizeof(_a) / sizeof((_a)[0]))

#define sizeof_field(_type, _field)	sizeof(((_type) { 0 })._field)
#define offsetofend(_type, _field) \
	(offsetof(_type, _field) + sizeof_field(_type, _field))

#define min_t(_type, _a, _b) ({						\
	_type __a = (_a);						\
	_type __b = (_b);						\
	__a < __b ? __a : __b; })
#define max_t(_type, _a, _b) ({						\
	_type __c = (_a);						\
	_type __d = (_b);						\
	__c > __d ? __c : __d; })
#define min(_a, _b)		min_t(typeof((_a) + (_b)), _a, _b)
#define max(_a, _b)		max_t(typeof((_a) + (_b)), _a, _b)
#define max3(_a, _b, _c)	max(max(_a, _b), _c)
#define clamp_t(_type, _x, _low, _high) \
	min_t(_type, max_t(_type, _x, _low), _high)
#define clamp(_x, _low, _high)	clamp_t(typeof(_x), _x, _low, _high)
/* The function of the C library takes only an int. */
#define abs(_x)			max(_x, -(_x))

#define div_u64(_a, _b)		((u64)(_a) / (u32)(_b))
#define div64_u64(_a, _b)	((u64)(_a) / (u64)(_b))
#define fls64(_x)		((_x) ? 64 - __builtin_clzll(_x) : 0)
#define __ffs64		__builtin_ctzll
#define hweight8		__builtin_popcount
#define hweight64		__builtin_popcountll
#define fls(_x)			fls64((u64)(_x))

#define cpu_to_be16	__cpu_to_be16
#define cpu_to_be32	__cpu_to_be32
#define cpu_to_be64	__cpu_to_be64
#define be16_to_cpu	__be16_to_cpu
#define be32_to_cpu	__be32_to_cpu
#define be64_to_cpu	__be64_to_cpu
#define cpu_to_le32	__cpu_to_le32
#define le32_to_cpu	__le32_to_cpu
#define cpu_to_le64	__cpu_to_le64
#define le64_to_cpu	__le64_to_cpu

#define unlikely(_x)			(_x)
#define memzero_explicit		explicit_bzero
#define strscpy(_to, _from, _size)	snprintf(_to, _size, "%s", _from)

static inline void sort(void *base, size_t n, size_t size,
			int (*order)(const void *a, const void *b), void *swap)
{
	(void)swap;
	qsort(base, n, size, order);
}

static inline u32 rol32(u32 word, unsigned int shift)
{
	return word << (shift & 31) | word >> (-shift & 31);
}

#define blake2s_ctx	__blake2s_state
#define blake2s_final(_ctx, _out) \
	blake2s_final(_ctx, _out, (_ctx)->outlen)

struct siphash_key {
	u64 key[2];
};

#define siphash_key_t	struct siphash_key

static inline u64 siphash(const void *data, size_t len,
			  const siphash_key_t *key)
{
	__le64 hash, k[2] = { cpu_to_le64(key->key[0]),
			      cpu_to_le64(key->key[1]) };

	crypto_shorthash_siphash24((u8 *)&hash, data, len, (u8 *)k);
	return le64_to_cpu(hash);
}

static inline u64 siphash_1u64(u64 word, const siphash_key_t *key)
{
	__le64 le = cpu_to_le64(word);

	return siphash(&le, sizeof(le), key);
}

static inline u64 siphash_2u64(u64 first, u64 second, const siphash_key_t *key)
{
	__le64 le[2] = { cpu_to_le64(first), cpu_to_le64(second) };

	return siphash(le, sizeof(le), key);
}

/* The hash lookup3 by Bob Jenkins, as in linux/jhash.h */
#define JHASH_INITVAL	0xdeadbeef

static inline void jhash_mix(u32 x[3])
{
	static const u8 turns[] = { 4, 6, 8, 16, 19, 4 };
	u32 *a, *b, *c;

	for (unsigned int i = 0; i < ARRAY_SIZE(turns); i++) {
		a = &x[i % 3];
		b = &x[(i + 1) % 3];
		c = &x[(i + 2) % 3];
		*a = (*a - *c) ^ rol32(*c, turns[i]);
		*c += *b;
	}
}

static inline u32 jhash_final(u32 a, u32 b, u32 c)
{
	c = (c ^ b) - rol32(b, 14);
	a = (a ^ c) - rol32(c, 11);
	b = (b ^ a) - rol32(a, 25);
	c = (c ^ b) - rol32(b, 16);
	a = (a ^ c) - rol32(c, 4);
	b = (b ^ a) - rol32(a, 14);
	return (c ^ b) - rol32(b, 24);
}

static inline u32 jhash2(const u32 *word, u32 n, u32 seed)
{
	u32 start = JHASH_INITVAL + 4 * n + seed;
	u32 x[3] = { start, start, start };

	for (u32 i = 0; i < n; i++) {
		if (i && !(i % 3))
			jhash_mix(x);
		x[i % 3] += word[i];
	}
	return n ? jhash_final(x[0], x[1], x[2]) : start;
}

static inline u32 jhash_2words(u32 a, u32 b, u32 seed)
{
	return jhash2((u32[]){ a, b }, 2, seed);
}

#endif /* _HB_KERNEL_H */
