/* SPDX-License-Identifier: GPL-2.0 */
/* What the pure files of the module use of the kernel, for user space. The
 * compiler includes this file first, see kernel.mk. Debian's libb2 and
 * libsodium bring BLAKE2s and SipHash.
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

#define ktime_t		s64
#define unlikely(_x)	(_x)

struct timerqueue_head {
	void *root;
};

#define MODULE_DESCRIPTION(_text)
#define MODULE_LICENSE(_text)
#define GFP_KERNEL		0
#define memzero_explicit	explicit_bzero
#define strscpy(_to, _from, _size)	snprintf(_to, _size, "%s", _from)
#define kfree				free

static inline void *kmalloc(size_t size, int flags)
{
	return malloc(size);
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

/* Random numbers that are the same in every run (SplitMix64) */
struct rnd_state {
	u64 seed;
};

static inline void prandom_seed_state(struct rnd_state *rnd, u64 seed)
{
	rnd->seed = seed;
}

static inline u32 prandom_u32_state(struct rnd_state *rnd)
{
	u64 z = rnd->seed += 0x9e3779b97f4a7c15ULL;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9ULL;
	z = (z ^ z >> 27) * 0x94d049bb133111ebULL;
	return z >> 32;
}

static inline void prandom_bytes_state(struct rnd_state *rnd, void *buf,
				       size_t len)
{
	while (len--)
		((u8 *)buf)[len] = prandom_u32_state(rnd);
}

#endif /* _HB_KERNEL_H */
