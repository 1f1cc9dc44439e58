// SPDX-License-Identifier: GPL-2.0
/* Durations, times and names as text for people */
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/clock.h"
#include "base/text.h"
#include "base/typed.h"

static_assert(sizeof(time_t) == 8, "32 bits end in 2038; see _TIME_BITS");

const char *hb_fmt_printf(char *buf, size_t size, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(buf, size, fmt, args);
	va_end(args);
	return buf;
}

/* @val / @unit with up to three digits behind the point, no trailing zeros. */
static void fmt_decimal(__u64 val, __u64 unit, const char *name, char *buf,
			size_t size)
{
	unsigned int frac = val % unit * 1000 / unit;
	unsigned int digits = 3;

	while (digits && frac % 10 == 0) {
		frac /= 10;
		digits--;
	}
	if (digits)
		snprintf(buf, size, "%llu.%0*u%s", val / unit, (int)digits,
			 frac, name);
	else
		snprintf(buf, size, "%llu%s", val / unit, name);
}

static void fmt_long(__u64 sec, char *buf, size_t size)
{
	unsigned int min = sec / 60 % 60, hour = sec / 3600 % 24;

	if (sec < 3600)
		snprintf(buf, size, "%um%02us", min, (int)(sec % 60));
	else if (sec < 86400)
		snprintf(buf, size, "%uh%02um", hour, min);
	else
		snprintf(buf, size, "%llud%02uh", sec / 86400, hour);
}

/* As short as it stays useful: 850ns, 41us, 30.041ms, 7.5s, 2m05s, 3d02h. */
const char *hb_fmt_duration(__u64 ns, char *buf, size_t size)
{
	if (ns < NS_PER_US)
		snprintf(buf, size, "%lluns", ns);
	else if (ns < 10 * NS_PER_US)
		fmt_decimal(ns, NS_PER_US, "us", buf, size);
	else if (ns < NS_PER_MS)
		snprintf(buf, size, "%lluus", ns / NS_PER_US);
	else if (ns < NS_PER_SEC)
		fmt_decimal(ns, NS_PER_MS, "ms", buf, size);
	else if (ns < 120 * NS_PER_SEC)
		fmt_decimal(ns, NS_PER_SEC, "s", buf, size);
	else
		fmt_long(ns / NS_PER_SEC, buf, size);
	return buf;
}

/* Local time to the nanosecond, as 2026-12-17T11:00:00.123456789+01:00 */
void hb_fmt_time(__u64 ns, char *buf, size_t size)
{
	time_t sec = ns / NS_PER_SEC;
	char date[64], zone[8] = "";
	struct tm tm;

	if (!localtime_r(&sec, &tm) ||
	    !strftime(date, sizeof(date), "%Y-%m-%dT%H:%M:%S", &tm) ||
	    strftime(zone, sizeof(zone), "%z", &tm) != 5)
		snprintf(date, sizeof(date), "%llu", ns / NS_PER_SEC);
	snprintf(buf, size, "%s.%09llu%.3s%s%s", date, ns % NS_PER_SEC, zone,
		 *zone ? ":" : "", zone + (*zone ? 3 : 0));
}

/* Bytes of the printable character that @s starts with, 0 if it is none. The
 * C1 controls, which some terminals obey, are none.
 */
unsigned int hb_fmt_utf8(const char *s)
{
	static const __u32 least[] = { 0, 0x20, 0xa0, 0x800, 0x10000 };
	unsigned int code, n = hb_typed_decode(s, &code);

	if (code < least[n] || code > (n == 1 ? '~' : 0x10ffffU) ||
	    (code >= 0xd800 && code < 0xe000) || (unsigned char)*s >= 0xf8)
		return 0;
	return n;
}

/* A name as it is, but for bytes that could play tricks on a terminal, or
 * that nobody would see there.
 */
const char *hb_fmt_text(const char *s, char *buf, size_t size)
{
	size_t n = 0, len;

	while (*s && n + sizeof("\\xff") < size) {
		len = hb_typed_invisible(s) ? 0 : hb_fmt_utf8(s);
		if (len)
			memcpy(buf + n, s, len);
		else
			snprintf(buf + n, 5, "\\x%02x", (unsigned char)*s);
		n += len ? len : 4;
		s += len ? len : 1;
	}
	buf[n] = 0;
	return buf;
}
