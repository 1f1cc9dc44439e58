/* SPDX-License-Identifier: GPL-2.0 */
/* Arrays that grow. Without memory the program ends, because a list with a gap
 * would lead to wrong decisions.
 */
#ifndef HB_BASE_ARRAY_H
#define HB_BASE_ARRAY_H

#include <stdarg.h>
#include <stddef.h>

#include "base/message.h"

/* Returns the result of an allocation, and ends the program if it is NULL. */
void *hb_need(void *memory);
/* A new text, which needs free() */
__printf(1, 2) char *hb_printed(const char *fmt, ...);
__printf(1, 0) char *hb_vprinted(const char *fmt, va_list args);
void *hb_array_grow(void *v, size_t n, size_t size);
/* Returns @text, which has @room bytes, with at least @needed bytes. */
char *hb_text_grow(char *text, size_t *room, size_t needed);
/* qsort(), but an array that is in order takes only one pass. */
void hb_sort(void *v, size_t n, size_t size,
	     int (*order)(const void *, const void *));

/* Add an element of zeros to the array @v of @n elements, and return a pointer
 * to it. @v begins as NULL, grows in no other way, and needs free().
 */
#define hb_append(v, n)	((v) = hb_array_grow(v, n, sizeof(*(v))), &(v)[(n)++])

/* Declare @p, and let it point to each of the @n elements of @v. */
#define hb_for_each(p, v, n) \
	for (auto p = (v); (p) && (p) < (v) + (n); (p)++)

#endif
