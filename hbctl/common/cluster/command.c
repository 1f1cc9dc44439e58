// SPDX-License-Identifier: GPL-2.0
/* The command of a Check, and its times. No shell runs, so a command that would
 * mean something else in a shell is refused.
 */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/typed.h"
#include "cluster/command.h"

/* For the end of one checker, and the start of the next */
#define RESTART_US	2000000

#define CURE \
	", but no shell runs; put that word in single quotes, or write a script, or sh -c 'COMMAND'"

/* URLs have ? and [, and a shell leaves them alone unless a file fits. */
static const char *syntax_refuse(char c, bool begins_word)
{
	if (strchr(";&|", c))
		return "has one of ; & | outside quotes" CURE;
	if (strchr("<>", c))
		return "has < or > outside quotes" CURE;
	if (strchr("$`()", c))
		return "has one of $ ` ( ) outside quotes" CURE;
	if (strchr("*\\", c) || (begins_word && strchr("~#", c)))
		return "has one of * \\ ~ # outside quotes" CURE;
	return NULL;
}

/* Copy what the quote at *@text encloses, and move *@text to its partner. */
static const char *quoted_copy(const char **text, char **to)
{
	const char *from = *text;
	char quote = *from++;

	for (; *from && *from != quote; from++) {
		if (quote == '"' && *from == '\\' && from[1] &&
		    strchr("\"\\$`", from[1]))
			from++;
		else if (quote == '"' && strchr("$`", *from))
			return "has $ or ` in double quotes" CURE;
		*(*to)++ = *from;
	}
	*text = from;
	return *from ? NULL : "has a quote that lacks its partner";
}

static const char *word_copy(const char **text, char **to)
{
	const char *from = *text, *why;

	for (; *from && !strchr(HB_BLANKS, *from); from++) {
		if (*from == '"' || *from == '\'') {
			why = quoted_copy(&from, to);
			if (why)
				return why;
			continue;
		}
		why = syntax_refuse(*from, from == *text);
		if (why)
			return why;
		*(*to)++ = *from;
	}
	*(*to)++ = 0;
	*text = from;
	return NULL;
}

static const char *program_refuse(const char *program)
{
	const char *c = program;

	if (!program || !*program)
		return "names no program";
	if (!strcmp(program, "!"))
		return "begins with !, which needs sh -c '! COMMAND'";
	if (*program != '/' && strchr(program, '/') && !strchr(program, '='))
		return "has a relative path; write the whole path";
	while (isalnum((unsigned char)*c) || *c == '_')
		c++;
	if (*c == '=')
		return "begins with a variable; write env before it";
	return NULL;
}

const char *hb_command_split(const char *text, char ***words)
{
	size_t len = strlen(text), most = len / 2 + 2, n = 0;
	char **v = hb_need(calloc(1, most * sizeof(*v) + len + 1));
	char *to = (char *)(v + most);
	const char *why = NULL;

	*words = v;
	while (!why) {
		text += strspn(text, HB_BLANKS);
		if (!*text)
			return program_refuse(*v);
		v[n++] = to;
		why = word_copy(&text, &to);
	}
	return why;
}

/* All failures fit, even if each is a timeout. So does a restart of the checker
 * that cuts a test short just before its end.
 */
__u64 hb_check_deadline_us(__u64 interval_us, __u64 timeout_us, __u64 failures)
{
	return failures * (interval_us + timeout_us) + timeout_us + RESTART_US;
}
