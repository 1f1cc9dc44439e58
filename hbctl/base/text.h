/* SPDX-License-Identifier: GPL-2.0 */
/* Durations, times and names as text for people */
#ifndef HB_BASE_TEXT_H
#define HB_BASE_TEXT_H

#include <stddef.h>
#include <linux/types.h>

#include "base/message.h"

/* Enough for any value: a name of which every byte is escaped. */
#define HB_FMT_SIZE	320

const char *hb_fmt_duration(__u64 ns, char *buf, size_t size);
void hb_fmt_time(__u64 ns, char *buf, size_t size);
const char *hb_fmt_text(const char *s, char *buf, size_t size);
/* snprintf(), but it returns @buf. */
__printf(3, 4) const char *hb_fmt_printf(char *buf, size_t size,
					 const char *fmt, ...);
unsigned int hb_fmt_utf8(const char *s);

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
