/* SPDX-License-Identifier: GPL-2.0 */
/* A moment as people write it, or as hbctl prints it */
#ifndef HB_BASE_MOMENT_H
#define HB_BASE_MOMENT_H

#include <time.h>

/* Reads a day, a time of day, or both: "yesterday", "03:00", "today 3:00:15" or
 * "2027-01-31T03:00:15.25+01:00". Without a zone, it is local time. A time
 * alone has no zone, and is the last such one before @now. Returns false for
 * any other text.
 */
bool hb_moment_parse(const char *text, time_t now, struct timespec *moment);

#endif
