// SPDX-License-Identifier: GPL-2.0
/* The words of a command line. The shell splits "100 ms" but not "port=7", so
 * some words are joined or split before a command reads them.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/parse.h"
#include "cli/line.h"

void hb_line_insert(struct hb_line *line, int at, const char *word, size_t len)
{
	line->v = hb_need(reallocarray(line->v, line->n + 2, sizeof(char *)));
	memmove(line->v + at + 1, line->v + at,
		(line->n - at) * sizeof(char *));
	line->v[at] = hb_need(strndup(word, len));
	line->v[++line->n] = NULL;
}

void hb_line_remove(struct hb_line *line, int at)
{
	free(line->v[at]);
	memmove(line->v + at, line->v + at + 1,
		(line->n-- - at) * sizeof(char *));
}

void hb_line_free(struct hb_line *line)
{
	while (line->n)
		free(line->v[--line->n]);
	free(line->v);
}

char *hb_duration_join(const char *first, const char *second)
{
	char *both = hb_need(malloc(strlen(first) + strlen(second) + 2));
	__u64 ns;

	sprintf(both, "%s %s", first, second);
	if (*second && !hb_parse_duration(both, &ns))
		return both;
	free(both);
	return NULL;
}

/* What @syntax says about the value of the word with @len letters, or NULL */
static const char *value_syntax(const char *syntax, const char *word,
				size_t len)
{
	for (const char *at = syntax; len && *at; at++)
		if ((at == syntax || at[-1] == ' ' || at[-1] == '[') &&
		    *at >= 'a' && *at <= 'z' && !strncasecmp(at, word, len) &&
		    at[len] == ' ')
			return at + len + 1;
	return NULL;
}

static void split(struct hb_line *line, int at, const char *syntax)
{
	char *word = line->v[at], *equals = strchr(word, '=');

	if (!equals || !value_syntax(syntax, word, equals - word))
		return;
	hb_line_insert(line, at + 1, equals + 1, strlen(equals + 1));
	*equals = 0;
}

static void join(struct hb_line *line, int at, const char *syntax)
{
	const char *word = line->v[at];
	const char *value = value_syntax(syntax, word, strlen(word));
	char *both;

	if (!value || !memmem(value, strcspn(value, " ]"), "DUR", 3))
		return;
	while (at + 2 < line->n) {
		both = hb_duration_join(line->v[at + 1], line->v[at + 2]);
		/* "1h" is a duration, but "1h 30" only with the next word. */
		if (!both && at + 3 < line->n) {
			char *tail = hb_duration_join(line->v[at + 2],
						      line->v[at + 3]);

			both = tail ? hb_duration_join(line->v[at + 1], tail) :
				      NULL;
			free(tail);
			if (both)
				hb_line_remove(line, at + 3);
		}
		if (!both)
			return;
		hb_line_remove(line, at + 2);
		free(line->v[at + 1]);
		line->v[at + 1] = both;
	}
}

/* Routers write "multihop" without a value. Returns whether a value follows. */
static bool affirm(struct hb_line *line, int at, const char *syntax)
{
	const char *word = line->v[at];
	const char *value = value_syntax(syntax, word, strlen(word));
	bool yes;

	if (value && !strncmp(value, "yes|no", 6) &&
	    (at + 1 == line->n || hb_parse_bool(line->v[at + 1], &yes)))
		hb_line_insert(line, at + 1, "yes", 3);
	return value;
}

/* A shell command can begin with a variable, as in "SERVICE=web ./handler". */
static bool is_command(const struct hb_line *line, int at, const char *syntax)
{
	const char *word = at ? line->v[at - 1] : "";
	const char *value = value_syntax(syntax, word, strlen(word));

	return value && !strncmp(value, "COMMAND", 7);
}

void hb_line_tidy(struct hb_line *line, int from, const char *syntax)
{
	/* The first word is the name of a peer. */
	bool is_value = true;

	for (int at = from; at < line->n; at++) {
		if (!is_command(line, at, syntax))
			split(line, at, syntax);
		join(line, at, syntax);
		is_value = !is_value && affirm(line, at, syntax);
	}
}
