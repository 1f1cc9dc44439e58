/* SPDX-License-Identifier: GPL-2.0 */
/* For the suites that go through all small groups. A set of nodes is a u8. */
#ifndef _HB_SMALL_H
#define _HB_SMALL_H

#include <kunit/test.h>
#include <linux/bitops.h>
#include <linux/string.h>

#define NODES		6
#define MS		1000000ULL

#define hb_for_each_in(_node, _set)					\
	for ((_node) = hb_limit_next(_set, 0); (_node) < NODES;		\
	     (_node) = hb_limit_next(_set, (_node) + 1))

static inline u8 hb_limit_next(u8 set, u8 from)
{
	return from + __ffs64((set | BIT(NODES)) >> from);
}

/* The number that a node has among the members of a list */
static inline u8 hb_limit_number(u8 list, u8 node)
{
	return hweight8(list & (BIT(node) - 1));
}

/* The last case that a test with many has begun, for the text of a failure */
extern char hb_limit_story[64];

#define HB_LIMIT_STORY(...) \
	snprintf(hb_limit_story, sizeof(hb_limit_story), __VA_ARGS__)

#define HB_LIMIT_IS(_got, _wanted) do {					\
	u64 got = (_got), wanted = (_wanted);				\
									\
	if (got != wanted)						\
		KUNIT_FAIL(test, "last case: %s", hb_limit_story);	\
	KUNIT_ASSERT_EQ(test, got, wanted);				\
} while (0)

#endif /* _HB_SMALL_H */
