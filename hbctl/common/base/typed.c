// SPDX-License-Identifier: GPL-2.0
/* Text as people type, paste and save it */
#include <string.h>

#include "base/parse.h"
#include "base/text.h"
#include "base/typed.h"

#define LOOKS_OTHER	(-1)

/* Code points, and the character that they look like; 0 is nothing. */
static const struct {
	unsigned int first, last;
	char like;
} lookalikes[] = {
	{ '\n', '\r', ' ' },
	{ 0x1a, 0x1a, 0 },		/* the end of a file of DOS */
	{ 0x85, 0x85, ' ' }, { 0xa0, 0xa0, ' ' }, { 0xad, 0xad, 0 },
	{ 0x2000, 0x200a, ' ' }, { 0x200b, 0x200f, 0 },
	{ 0x2018, 0x201a, '\'' }, { 0x201c, 0x201e, '"' },
	{ 0x2028, 0x2029, ' ' }, { 0x202a, 0x202e, 0 }, { 0x202f, 0x202f, ' ' },
	{ 0x205f, 0x205f, ' ' }, { 0x2060, 0x2069, 0 }, { 0x3000, 0x3000, ' ' },
	{ 0xfeff, 0xfeff, 0 },		/* the byte order mark */
};

size_t hb_typed_decode(const char *s, unsigned int *code)
{
	const unsigned char *u = (const unsigned char *)s;
	size_t n = *u < 0xc2 ? 1 : *u < 0xe0 ? 2 : *u < 0xf0 ? 3 : 4;

	*code = n == 1 ? *u : *u & 0x7fU >> n;
	for (size_t i = 1; i < n; i++) {
		if ((u[i] & 0xc0) != 0x80) {
			*code = *u;
			return 1;
		}
		*code = *code << 6 | (u[i] & 0x3f);
	}
	return n;
}

static int looks_like(const char *s, size_t *len)
{
	unsigned int code;

	*len = 1;
	if (hb_is_plain(*s))
		return LOOKS_OTHER;
	*len = hb_typed_decode(s, &code);
	for (size_t i = 0; i < ARRAY_SIZE(lookalikes); i++)
		if (code >= lookalikes[i].first && code <= lookalikes[i].last)
			return lookalikes[i].like;
	return LOOKS_OTHER;
}

size_t hb_typed_invisible(const char *s)
{
	size_t len;
	int like = looks_like(s, &len);

	return *s & 0x80 && (!like || like == ' ') ? len : 0;
}

const char *hb_typed_refuse(const char *text, size_t len)
{
	return memchr(text, 0, len) ? "has NUL bytes; save it as UTF-8" : NULL;
}

char *hb_typed_trim(char *s)
{
	size_t len;

	s += strspn(s, HB_BLANKS);
	len = strlen(s);
	while (len && strchr(HB_BLANKS, s[len - 1]))
		s[--len] = 0;
	return s;
}

/* The end of the characters at @s that have no ordinary look */
static const char *lookalikes_end(const char *s)
{
	size_t len;
	int like;

	while (*s && (like = looks_like(s, &len)) != LOOKS_OTHER && like != ' ')
		s += len;
	return s;
}

char *hb_typed_plain(char *s)
{
	const char *from = s, *end = s;
	bool in_path = false;
	char *to = s;
	size_t len;
	int like;

	while (hb_is_plain(*from))
		from++;
	if (!*from)
		return hb_typed_trim(s);
	for (from = s; *from; from += len) {
		like = looks_like(from, &len);
		if (from >= end && like != LOOKS_OTHER)
			end = lookalikes_end(from);
		/* The name of a file can contain any character. */
		if (like == LOOKS_OTHER ||
		    (like != ' ' && in_path && (unsigned char)*end > ' ' &&
		     !hb_typed_invisible(end) && !strchr("\"'", *end))) {
			in_path = *from == '/' ||
				  (in_path && !strchr(HB_BLANKS, *from));
			memmove(to, from, len);
			to += len;
		} else if (like) {
			in_path = false;
			*to++ = (char)like;
		}
	}
	*to = 0;
	return hb_typed_trim(s);
}

const char *hb_typed_quoted(const char *s)
{
	const char *end = *s == '"' || *s == '\'' ? strchr(s + 1, *s) : NULL;

	return end && (!end[1] || strchr(HB_BLANKS ",", end[1])) ? end + 1 :
								   NULL;
}

char *hb_typed_unquote(char *s)
{
	const char *end = hb_typed_quoted(s);

	if (!end || *end)
		return s;
	s[end - s - 1] = 0;
	return hb_typed_trim(s + 1);
}

char *hb_typed_value(char *s)
{
	return hb_typed_unquote(hb_typed_plain(s));
}

char *hb_typed_word(char **rest, const char *separators)
{
	char *word = *rest + strspn(*rest, separators);
	const char *quoted = hb_typed_quoted(word);
	char *end = word + strcspn(word, separators);

	if (!*word)
		return NULL;
	if (quoted && (!*quoted || strchr(separators, *quoted))) {
		end = word + (quoted - word) - 1;
		word++;
	}
	*rest = end + !!*end;
	*end = 0;
	return word;
}
