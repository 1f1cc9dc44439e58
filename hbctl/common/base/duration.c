// SPDX-License-Identifier: GPL-2.0
/* Durations as in systemd.time(7). A number without a unit is refused, because
 * Interval=100 hardly means the 100 seconds that systemd would read.
 */
#include <ctype.h>
#include <stdckdint.h>
#include <string.h>

#include "base/clock.h"
#include "base/parse.h"
#include "base/typed.h"

#define DIGITS	"0123456789"

/* Each name is between blanks. Micro is a sign, and also a Greek letter. */
static const struct {
	const char *names;
	__u64 ns;
} units[] = {
	{ " ns nsec nanosecond nanoseconds ", 1 },
	{ " us usec usecs \xc2\xb5s \xce\xbcs microsecond microseconds ",
	  NS_PER_US },
	{ " ms msec msecs millisecond milliseconds ", NS_PER_MS },
	{ " s sec secs second seconds ", NS_PER_SEC },
	{ " m min mins minute minutes ", 60 * NS_PER_SEC },
	{ " h hr hrs hour hours ", 3600 * NS_PER_SEC },
	{ " d day days ", 86400 * NS_PER_SEC },
	{ " w week weeks ", 604800 * NS_PER_SEC },
	{ " month months ", 2629800 * NS_PER_SEC },
	{ " y year years ", 31557600 * NS_PER_SEC },
};

/* These move @s past what they read. This reads @num of @den behind a point. */
static const char *fraction_read(const char **s, __u64 *num, __u64 *den)
{
	const char *p = *s;

	*num = 0;
	*den = 1;
	if (*p == ',' && isdigit((unsigned char)p[1]))
		return "has a comma; write a point or nothing, as in 1.5s";
	if (*p != '.')
		return NULL;
	for (p++; isdigit((unsigned char)*p); p++) {
		/* with more of them, the sum below could overflow */
		if (*den == 1000000000)
			return "has more than 9 digits after the point";
		*num = *num * 10 + (*p - '0');
		*den *= 10;
	}
	if (*den == 1)
		return "has no digit after the point";
	*s = p;
	return NULL;
}

static const char *unit_read(const char **s, __u64 *ns)
{
	const char *p = *s + strspn(*s, HB_BLANKS);
	size_t len = strcspn(p, HB_BLANKS DIGITS ".");
	char name[16] = " ";

	if (!len)
		return "needs a unit: us, ms, s, m, h or d (as in 10ms)";
	if (len == 1 && *p == 'M')
		return "has M, a month for systemd; write min or month";
	*s = p + len;
	if (len + sizeof("  ") <= sizeof(name)) {
		memcpy(name + 1, p, len);
		name[len + 1] = ' ';
		for (size_t i = 0; i < ARRAY_SIZE(units); i++) {
			*ns = units[i].ns;
			if (strcasestr(units[i].names, name))
				return NULL;
		}
	}
	return "has an unknown unit; us, ms, s, min, h, d and w are known";
}

/* A number, perhaps with a point, and its unit */
static const char *part_add(const char **s, __u64 *ns)
{
	__u64 whole = 0, num, den, unit, part;
	const char *why = **s == '.' ? NULL : hb_parse_digits(s, &whole);

	why = why ?: fraction_read(s, &num, &den) ?: unit_read(s, &unit);
	if (why)
		return why;
	/* in lowest terms, as 0.999999999 times a day in ns takes 77 bits */
	for (part = unit; den % 10 == 0 && part % 10 == 0; den /= 10)
		part /= 10;
	if (num * part % den)
		return "is finer than a nanosecond";
	if (ckd_mul(&whole, whole, unit) || ckd_add(ns, *ns, whole) ||
	    ckd_add(ns, *ns, num * part / den))
		return "is too long";
	return NULL;
}

const char *hb_parse_duration(const char *s, __u64 *ns)
{
	const char *why;

	*ns = 0;
	if (!strcmp(s, "0"))
		return NULL;
	if (!strcasecmp(s, "infinity"))
		return "is not possible here; write a time with a unit";
	s += strspn(s, HB_BLANKS);
	do {
		why = part_add(&s, ns);
		s += strspn(s, HB_BLANKS);
	} while (!why && *s);
	return why;
}
