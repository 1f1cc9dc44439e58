// SPDX-License-Identifier: GPL-2.0
/* Named values, read by a table */
#include <string.h>

#include "base/guess.h"
#include "base/message.h"
#include "base/parse.h"
#include "base/text.h"
#include "cli/param.h"
#include "libhb/request.h"

int hb_param_check(const struct hb_param *param, const char *text,
		   const char *why)
{
	return why ? hb_value_fail(param->name, text, why) : 0;
}

static int number_read(const struct hb_param *param, const char *text,
		       __u64 *val, const char *(*parse)(const char *, __u64 *))
{
	const char *why = parse(text, val);

	if (!why && !*val && param->flags & HB_PARAM_POSITIVE)
		why = "must be more than 0";
	return hb_param_check(param, text, why);
}

int hb_param_uint(const struct hb_param *param, char *text, void *field)
{
	return number_read(param, text, field, hb_parse_uint);
}

int hb_param_size(const struct hb_param *param, char *text, void *field)
{
	return number_read(param, text, field, hb_parse_size);
}

int hb_param_ns(const struct hb_param *param, char *text, void *field)
{
	return number_read(param, text, field, hb_parse_duration);
}

int hb_param_enum(const struct hb_param *param, char *text, void *field)
{
	return hb_enum_word(param->arg, text, field);
}

int hb_param_text(const struct hb_param *, char *text, void *field)
{
	*(char **)field = text;
	return 0;
}

const struct hb_param *hb_param_find(const struct hb_param *table,
				     const char *name, const char *kind)
{
	const struct hb_param *param;
	struct hb_guess guess;

	for (param = table; param->name; param++)
		if (!strcasecmp(param->name, name))
			return param;
	hb_guess_start(&guess, name);
	for (param = table; param->name; param++)
		if (!(param->flags & HB_PARAM_ALIAS))
			hb_guess_try(&guess, param->name);
	if (param->arg && !guess.best)
		hb_fail(HB_EXIT_USAGE, "unknown %s '%s'; %s", kind,
			HB_TEXT(name), (const char *)param->arg);
	else
		hb_guess_fail(&guess, kind);
	return NULL;
}

int hb_param_read(const struct hb_param *param, char *text, void *to)
{
	if (!param->read)
		return 0;
	if (!text)
		return hb_fail(HB_EXIT_USAGE, "'%s' needs a value",
			       param->name);
	return param->read(param, text, (char *)to + param->offset);
}

int hb_params_parse(const struct hb_param *table, int argc, char **argv,
		    void *to, __u64 *given)
{
	const struct hb_param *param;
	__u64 seen = 0, bit;
	int i, code = 0;

	for (i = 0; !code && i < argc; i++) {
		param = hb_param_find(table, argv[i], "word");
		if (!param)
			return HB_EXIT_USAGE;
		bit = 1ULL << (param - table);
		if (seen & bit && !(param->flags & HB_PARAM_REPEATS))
			return hb_fail(HB_EXIT_USAGE, "'%s' is there twice",
				       param->name);
		seen |= bit;
		i += !!param->read;
		if (param->flags & HB_PARAM_LAST && i + 1 < argc)
			return hb_extra_word(argv[i + 1]);
		code = hb_param_read(param, i < argc ? argv[i] : NULL, to);
	}
	if (given)
		*given = seen;
	return code;
}
