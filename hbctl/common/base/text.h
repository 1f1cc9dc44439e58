/* SPDX-License-Identifier: GPL-2.0 */
/* Durations, times and names as text for people */
#ifndef HB_BASE_TEXT_H
#define HB_BASE_TEXT_H

#include <stddef.h>
#include <linux/types.h>

#include "base/message.h"

/* Enough for any value: a name of which every byte is escaped. */
#define HB_FMT_SIZE	320

/**
 * struct hb_buf - a text that grows in a buffer
 * @at: the zero at the end of the text
 * @last: the last byte of the buffer
 *
 * What does not fit is cut off, as by snprintf(). That function takes several
 * hundred instructions for a word, and a line or a peer has dozens of words.
 */
struct hb_buf {
	char *at, *last;
};

/* Begin an empty text. @size is at least 1. */
static inline struct hb_buf hb_buf_start(char *buf, size_t size)
{
	*buf = 0;
	return (struct hb_buf){ buf, buf + size - 1 };
}

static inline void hb_buf_add(struct hb_buf *buf, const char *text)
{
	char *at = buf->at, *last = buf->last;

	while (*text && at < last)
		*at++ = *text++;
	*at = 0;
	buf->at = at;
}

static inline void hb_text_copy(const char *text, char *buf, size_t size)
{
	struct hb_buf out = hb_buf_start(buf, size);

	hb_buf_add(&out, text);
}

#define HB_DIGITS_SIZE	sizeof("18446744073709551615")

/* A decimal number at the end of @buf. Returns where it begins. */
char *hb_digits(__u64 val, char buf[HB_DIGITS_SIZE]);
/* As "%0*llu", with up to 20 @digits */
void hb_buf_uint(struct hb_buf *buf, __u64 val, unsigned int digits);
/* A point and @digits places, without the zeros at their end; nothing for 0 */
void hb_buf_fraction(struct hb_buf *buf, unsigned int val, unsigned int digits);

/* A 64-bit identity, as "0x%016llx" */
const char *hb_fmt_id(__u64 val, char *buf, size_t size);
const char *hb_fmt_duration(__u64 ns, char *buf, size_t size);
void hb_fmt_time(__u64 ns, char *buf, size_t size);
const char *hb_fmt_text(const char *s, char *buf, size_t size);
/* snprintf(), but it returns @buf. */
__printf(3, 4) const char *hb_fmt_printf(char *buf, size_t size,
					 const char *fmt, ...);
unsigned int hb_fmt_utf8(const char *s);

/* Whether a byte is a printable character of ASCII */
static inline bool hb_is_plain(char c)
{
	return c >= ' ' && c <= '~';
}

/* These return a text that lasts until the end of the caller's block. */
#define HB_FMT(format, ...) \
	format(__VA_ARGS__, (char[HB_FMT_SIZE]) { }, HB_FMT_SIZE)
#define HB_PRINTF(...) \
	hb_fmt_printf((char[HB_FMT_SIZE]) { }, HB_FMT_SIZE, __VA_ARGS__)
#define HB_TEXT(s)	HB_FMT(hb_fmt_text, s)
#define HB_DURATION(ns)	HB_FMT(hb_fmt_duration, ns)
/* Rounded up to seconds; needs base/clock.h */
#define HB_SECONDS(ns)	HB_DURATION(((ns) / NS_PER_SEC + 1) * NS_PER_SEC)

#endif
