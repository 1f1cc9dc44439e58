/* SPDX-License-Identifier: GPL-2.0 */
/* The limits on what other programs send, and JSON within these limits. Pure.
 * Documentation/limits.rst compares the limits with a large cluster.
 */
#ifndef HB_CLIENTS_REPLY_H
#define HB_CLIENTS_REPLY_H

#include <stddef.h>

/* hb-act uses the limits, and must build without Jansson. */
struct json_t;

/* A reply, or a line of a watch */
#define REPLY_MAX_MIB		32
/* The cache of an API server can send a whole list as one page. */
#define REPLY_PAGE_MAX_MIB	256
/* What Jansson may allocate for one text, which can be 80 times its size */
#define REPLY_MEMORY_MAX_MIB	128
/* The members of an engine, or the objects of a list of Kubernetes */
#define REPLY_MEMBERS_MAX	100000

#define REPLY_QUOTE(number)	#number
/* The end of a message, as in "the reply exceeds hb's limit of 32 MiB" */
#define REPLY_EXCEEDS(limit, unit) \
	"exceeds hb's limit of " REPLY_QUOTE(limit) " " unit
#define REPLY_TOO_DENSE \
	"the JSON " REPLY_EXCEEDS(REPLY_MEMORY_MAX_MIB, "MiB of memory")

/* At least the bytes that json_loadb() allocates for this text */
size_t reply_memory(const char *text, size_t len);
/* As json_loadb(). If the text needs too much memory, the result is NULL, and
 * @too_dense is set. A byte 0 must follow the text, at @len or later.
 */
struct json_t *reply_load(const char *text, size_t len, size_t flags,
			  bool *too_dense);

/* A long array needs little memory if its elements are loaded one by one. So
 * these find them in the text, and leave its syntax to reply_load(). A cursor
 * is the place of the bracket or the comma before an element.
 */

/* The cursor of the array that @text is, or NULL */
const char *reply_array(const char *text);
/* The cursor of the array below @key in the object that @text is, or NULL */
const char *reply_array_at(const char *text, const char *key);
/* Returns the next element with its length, or NULL. The array has then ended
 * in order if @cursor points to a closing bracket.
 */
const char *reply_next(const char **cursor, size_t *len);

#endif
