/* SPDX-License-Identifier: GPL-2.0 */
/* Named values, read by a table: the options, the words of a command, and the
 * settings of a section. Functions that return int return an exit code, and
 * print what is wrong.
 */
#ifndef HB_BASE_PARAM_H
#define HB_BASE_PARAM_H

#include <stddef.h>
#include <linux/types.h>

#define HB_PARAM_REPEATS	0x1	/* it may be there more than once */
#define HB_PARAM_ALIAS		0x2	/* it works, but no message offers it */
#define HB_PARAM_LAST		0x4	/* no word may follow */
#define HB_PARAM_POSITIVE	0x8	/* its number must not be 0 */

struct hb_param;

typedef int hb_param_fn(const struct hb_param *param, char *text, void *field);

/**
 * struct hb_param - a row of a table, which ends with an empty row
 * @name: the name as the operator writes it
 * @read: stores the value in its field; NULL if the name has no value
 * @offset: the offset of the field in the caller's structure
 * @flags: HB_PARAM_...
 * @arg: the argument for @read. In the empty row, it can be the short syntax of
 *	a command, which an error then gives instead of the list of all names.
 */
struct hb_param {
	const char *name;
	hb_param_fn *read;
	size_t offset;
	unsigned int flags;
	const void *arg;
};

/* These fill a __u64. For an enum, @arg is its struct hb_names. */
hb_param_fn hb_param_uint, hb_param_size, hb_param_ns, hb_param_enum;
/* This fills a pointer to the text. */
hb_param_fn hb_param_text;

/* For a reader: fail if there is a reason @why. */
int hb_param_check(const struct hb_param *param, const char *text,
		   const char *why);

/* The row with this name, or NULL after an error that calls the name a @kind */
const struct hb_param *hb_param_find(const struct hb_param *table,
				     const char *name, const char *kind);
/* Read @text, which is NULL if the value is missing, into the structure @to. */
int hb_param_read(const struct hb_param *param, char *text, void *to);
/* Read all words into @to. @given, unless it is NULL, gets a bit for each row
 * that was there.
 */
int hb_params_parse(const struct hb_param *table, int argc, char **argv,
		    void *to, __u64 *given);

#endif
