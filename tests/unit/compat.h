/* SPDX-License-Identifier: GPL-2.0 */
/* What the KUnit of older kernels lacks. Kbuild includes this file first. */
#ifndef _HB_KUNIT_COMPAT_H
#define _HB_KUNIT_COMPAT_H

#include <kunit/test.h>
#include <linux/string.h>

/* A generator of parameters did not get the test. */
#ifndef HB_HAVE_KUNIT_GEN_TEST
#define hb_fsm_cell_gen_params(_test, _prev, _desc) \
	hb_fsm_cell_gen_params(_prev, _desc)
#endif

#ifndef KUNIT_ARRAY_PARAM_DESC
#define KUNIT_ARRAY_PARAM_DESC(_name, _array, _member)			\
static void _name##_describe(typeof(&(_array)[0]) param, char *desc)	\
{									\
	strscpy(desc, (*param)._member, KUNIT_PARAM_DESC_SIZE);		\
}									\
KUNIT_ARRAY_PARAM(_name, _array, _name##_describe)
#endif

#ifndef KUNIT_EXPECT_MEMEQ
#define KUNIT_EXPECT_MEMEQ(_test, _a, _b, _size) \
	KUNIT_EXPECT_EQ(_test, memcmp(_a, _b, _size), 0)
#define KUNIT_EXPECT_MEMNEQ(_test, _a, _b, _size) \
	KUNIT_EXPECT_NE(_test, memcmp(_a, _b, _size), 0)
#endif

#ifndef KUNIT_ASSERT_MEMEQ
#define KUNIT_ASSERT_MEMEQ(_test, _a, _b, _size) \
	KUNIT_ASSERT_EQ(_test, memcmp(_a, _b, _size), 0)
#endif

#endif /* _HB_KUNIT_COMPAT_H */
