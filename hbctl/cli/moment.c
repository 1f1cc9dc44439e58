// SPDX-License-Identifier: GPL-2.0
/* A moment as people write it, or as hbctl prints it */
#include <ctype.h>
#include <string.h>

#include "base/clock.h"
#include "cli/moment.h"

/* Returns what follows the day, or NULL if @text begins with none. */
static const char *day_parse(const char *text, struct tm *tm)
{
	struct tm real, day = *tm;
	const char *rest;

	if (!strncasecmp(text, "today", strlen("today")))
		return text + strlen("today");
	if (!strncasecmp(text, "yesterday", strlen("yesterday"))) {
		tm->tm_mday--;
		return text + strlen("yesterday");
	}
	rest = strptime(text, "%F", &day);
	if (!rest)
		return NULL;
	/* This turns February 30 into a day of March. */
	real = day;
	timegm(&real);
	if (real.tm_mday != day.tm_mday)
		return NULL;
	*tm = day;
	return rest;
}

/* Digits beyond the nanosecond do not count. Returns what follows them. */
static const char *fraction_parse(const char *text, long *ns)
{
	long unit = NS_PER_SEC;

	if (*text != '.' || !isdigit((unsigned char)text[1]))
		return text;
	for (text++; isdigit((unsigned char)*text); text++) {
		unit /= 10;
		*ns += (*text - '0') * unit;
	}
	return text;
}

/* Returns what follows the time of day, or NULL if @text begins with none. */
static const char *time_parse(const char *text, struct tm *tm, long *ns)
{
	const char *rest = strptime(text, "%T", tm);

	if (rest)
		return fraction_parse(rest, ns);
	return strptime(text, "%R", tm);
}

/* mktime() finds out whether that day had summer time. */
static time_t moment_of(struct tm tm)
{
	tm.tm_isdst = -1;
	return mktime(&tm);
}

/* @zone is empty for local time, or as in "Z" and "+01:00". */
static bool zone_apply(const char *zone, struct tm tm, time_t *sec)
{
	struct tm offset = { };
	const char *rest;

	if (!*zone) {
		*sec = moment_of(tm);
		return true;
	}
	rest = strptime(zone, "%z", &offset);
	*sec = timegm(&tm) - offset.tm_gmtoff;
	return rest && !*rest;
}

/* @today is the midnight before @now. */
static bool last_time_parse(const char *text, struct tm today, time_t now,
			    struct timespec *moment)
{
	const char *rest = time_parse(text, &today, &moment->tv_nsec);

	if (!rest || *rest)
		return false;
	if (moment_of(today) > now)
		today.tm_mday--;
	moment->tv_sec = moment_of(today);
	return true;
}

bool hb_moment_parse(const char *text, time_t now, struct timespec *moment)
{
	const char *rest;
	struct tm tm;

	if (!localtime_r(&now, &tm))
		return false;
	tm.tm_hour = 0;
	tm.tm_min = 0;
	tm.tm_sec = 0;
	moment->tv_nsec = 0;
	rest = day_parse(text, &tm);
	if (!rest)
		return last_time_parse(text, tm, now, moment);
	if (*rest && !strchr(" T", *rest))
		return false;
	if (*rest)
		rest = time_parse(rest + 1, &tm, &moment->tv_nsec);
	return rest && zone_apply(rest, tm, &moment->tv_sec);
}
