/* SPDX-License-Identifier: GPL-2.0 */
/* What the tests and the other pure files of the module use of the kernel,
 * beyond what hb-witness needs. The compiler includes this file first, see
 * kernel.mk.
 */
#ifndef _HB_UNIT_KERNEL_H
#define _HB_UNIT_KERNEL_H

#include "../../hbctl/daemons/witness/module/kernel.h"

#define ktime_t		s64

struct timerqueue_head {
	void *root;
};

#define MODULE_DESCRIPTION(_text)
#define MODULE_LICENSE(_text)
#define GFP_KERNEL		0
#define kfree			free

static inline void *kmalloc(size_t size, int flags)
{
	(void)flags;
	return malloc(size);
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

#endif /* _HB_UNIT_KERNEL_H */
