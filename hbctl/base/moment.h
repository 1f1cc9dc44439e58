/* SPDX-License-Identifier: GPL-2.0 */
/* A moment as people write it, in local time */
#ifndef HB_BASE_MOMENT_H
#define HB_BASE_MOMENT_H

#include <stdbool.h>
#include <time.h>

/* Reads a day, a time of day, or both: "yesterday", "03:00", "today 3:00:15" or
 * "2027-01-31 03:00". A time alone is the last such one before @now. Returns
 * false for any other text.
 */
bool hb_moment_parse(const char *text, time_t now, time_t *moment);

#endif
