/* SPDX-License-Identifier: GPL-2.0 */
/* KUnit for user space: the part of its interface that the suites here use. */
#ifndef _HB_KUNIT_H
#define _HB_KUNIT_H

#include <setjmp.h>

#define KUNIT_PARAM_DESC_SIZE	128

/* A test case that runs */
struct kunit {
	const void *param_value;
	char param_desc[KUNIT_PARAM_DESC_SIZE];
	unsigned int failures;
	jmp_buf abort;
};

struct kunit_case {
	const char *name;
	void (*run_case)(struct kunit *test);
	const void *(*generate_params)(struct kunit *test, const void *prev,
				       char *desc);
};

struct kunit_suite {
	const char *name;
	struct kunit_case *test_cases;
	struct kunit_suite *next;
};

void kunit_add_suite(struct kunit_suite *suite);
/* Prints why an expectation failed, and ends the test case if @abort. */
void kunit_fail(struct kunit *test, bool abort, const char *file, int line,
		const char *format, ...);

#define kunit_info(_test, ...)	((void)(_test), printf("# " __VA_ARGS__))

#define KUNIT_CASE(_name)	{ .name = #_name, .run_case = _name }
#define KUNIT_CASE_PARAM(_name, _gen) \
	{ .name = #_name, .run_case = _name, .generate_params = _gen }

#define KUNIT_ARRAY_PARAM_DESC(_name, _array, _desc)			\
static const void *_name##_gen_params(struct kunit *test,		\
				      const void *prev, char *desc)	\
{									\
	typeof(&(_array)[0]) next = prev;				\
									\
	(void)test;							\
	next = next ? next + 1 : (_array);				\
	if (next == (_array) + ARRAY_SIZE(_array))			\
		return NULL;						\
	strscpy(desc, (*next)._desc, KUNIT_PARAM_DESC_SIZE);		\
	return next;							\
}

#define kunit_test_suite(_suite)					\
static __attribute__((constructor)) void kunit_register(void)		\
{									\
	kunit_add_suite(&(_suite));					\
}

#define KUNIT_CHECK(_test, _abort, _ok, ...) do {			\
	if (!(_ok))							\
		kunit_fail(_test, _abort, __FILE__, __LINE__,		\
			   __VA_ARGS__);				\
} while (0)

#define KUNIT_COMPARE(_test, _abort, _left, _op, _right) do {		\
	typeof(_left) __left = (_left);					\
	typeof(_right) __right = (_right);				\
									\
	KUNIT_CHECK(_test, _abort, __left _op __right,			\
		    "%s %s %s: %lld, %lld", #_left, #_op, #_right,	\
		    (long long)__left, (long long)__right);		\
} while (0)

#define KUNIT_EXPECT_EQ(_test, _a, _b)	KUNIT_COMPARE(_test, false, _a, ==, _b)
#define KUNIT_EXPECT_NE(_test, _a, _b)	KUNIT_COMPARE(_test, false, _a, !=, _b)
#define KUNIT_EXPECT_LT(_test, _a, _b)	KUNIT_COMPARE(_test, false, _a, <, _b)
#define KUNIT_EXPECT_LE(_test, _a, _b)	KUNIT_COMPARE(_test, false, _a, <=, _b)
#define KUNIT_EXPECT_GT(_test, _a, _b)	KUNIT_COMPARE(_test, false, _a, >, _b)
#define KUNIT_EXPECT_GE(_test, _a, _b)	KUNIT_COMPARE(_test, false, _a, >=, _b)
#define KUNIT_ASSERT_EQ(_test, _a, _b)	KUNIT_COMPARE(_test, true, _a, ==, _b)
#define KUNIT_ASSERT_LT(_test, _a, _b)	KUNIT_COMPARE(_test, true, _a, <, _b)
#define KUNIT_ASSERT_LE(_test, _a, _b)	KUNIT_COMPARE(_test, true, _a, <=, _b)
#define KUNIT_ASSERT_GE(_test, _a, _b)	KUNIT_COMPARE(_test, true, _a, >=, _b)

#define KUNIT_EXPECT_TRUE(_test, _a) \
	KUNIT_CHECK(_test, false, _a, "%s: false", #_a)
#define KUNIT_EXPECT_FALSE(_test, _a) \
	KUNIT_CHECK(_test, false, !(_a), "!(%s): true", #_a)
#define KUNIT_ASSERT_TRUE(_test, _a) \
	KUNIT_CHECK(_test, true, _a, "%s: false", #_a)
#define KUNIT_ASSERT_NOT_NULL(_test, _a) \
	KUNIT_CHECK(_test, true, _a, "%s: NULL", #_a)
#define KUNIT_FAIL(_test, ...)	KUNIT_CHECK(_test, false, false, __VA_ARGS__)

#define KUNIT_EXPECT_STREQ(_test, _a, _b)				\
	KUNIT_CHECK(_test, false, !strcmp(_a, _b),			\
		    "%s == %s: \"%s\", \"%s\"", #_a, #_b, _a, _b)

/* Prints the first byte that differs. */
#define KUNIT_MEMCMP(_test, _abort, _a, _b, _size) do {			\
	const u8 *__a = (const void *)(_a), *__b = (const void *)(_b);	\
	size_t __at = 0;						\
									\
	while (__at < (_size) && __a[__at] == __b[__at])		\
		__at++;							\
	KUNIT_CHECK(_test, _abort, __at >= (_size),			\
		    "%s == %s: byte %zu is %#x, %#x", #_a, #_b, __at,	\
		    __a[__at], __b[__at]);				\
} while (0)

#define KUNIT_EXPECT_MEMEQ(_test, _a, _b, _size) \
	KUNIT_MEMCMP(_test, false, _a, _b, _size)
#define KUNIT_ASSERT_MEMEQ(_test, _a, _b, _size) \
	KUNIT_MEMCMP(_test, true, _a, _b, _size)
#define KUNIT_EXPECT_MEMNEQ(_test, _a, _b, _size) \
	KUNIT_CHECK(_test, false, memcmp(_a, _b, _size), "%s != %s: equal", \
		    #_a, #_b)

#endif /* _HB_KUNIT_H */
