// SPDX-License-Identifier: GPL-2.0
/* A moment as people write it, in local time */
#include <string.h>

#include "base/moment.h"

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

static bool time_parse(const char *text, struct tm *tm)
{
	const char *rest = strptime(text, "%T", tm) ?: strptime(text, "%R", tm);

	return rest && !*rest;
}

/* mktime() finds out whether that day had summer time. */
static time_t moment_of(struct tm tm)
{
	tm.tm_isdst = -1;
	return mktime(&tm);
}

bool hb_moment_parse(const char *text, time_t now, time_t *moment)
{
	const char *rest;
	struct tm tm;

	if (!localtime_r(&now, &tm))
		return false;
	tm.tm_hour = 0;
	tm.tm_min = 0;
	tm.tm_sec = 0;
	rest = day_parse(text, &tm);
	if (!rest && !time_parse(text, &tm))
		return false;
	if (rest && *rest &&
	    (!strchr(" T", *rest) || !time_parse(rest + 1, &tm)))
		return false;
	if (!rest && moment_of(tm) > now)
		tm.tm_mday--;
	*moment = moment_of(tm);
	return true;
}
