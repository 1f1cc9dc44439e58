// SPDX-License-Identifier: GPL-2.0
/* Numbers, keys and units as operators write them. */
#include <ctype.h>
#include <stdckdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/parse.h"
#include "base/typed.h"

#define NO_FIT		"is larger than 64 bits hold"

/* Decimal digits only: no sign, no blank, no other base. Moves @s past them.
 */
const char *hb_parse_digits(const char **s, __u64 *val)
{
	const char *p = *s;

	*val = 0;
	if (!isdigit((unsigned char)*p))
		return "is not a number";
	for (; isdigit((unsigned char)*p); p++)
		if (ckd_mul(val, *val, 10) || ckd_add(val, *val, *p - '0'))
			return NO_FIT;
	*s = p;
	return NULL;
}

const char *hb_parse_uint(const char *s, __u64 *val)
{
	const char *why = hb_parse_digits(&s, val);

	if (why)
		return why;
	return *s ? "is not a whole number" : NULL;
}

/* The words of systemd, which also takes their first letters */
const char *hb_parse_bool(const char *s, bool *val)
{
	static const char *const words[] = {
		"no", "yes", "false", "true", "off", "on", "0", "1",
		"n", "y", "f", "t",
	};

	for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
		if (!strcasecmp(s, words[i])) {
			*val = i % 2;
			return NULL;
		}
	}
	return "must be yes or no";
}

/* Bytes, or with a suffix KiB or MiB. */
const char *hb_parse_size(const char *s, __u64 *bytes)
{
	const char *why = hb_parse_digits(&s, bytes);
	unsigned int shift = 0;

	if (why)
		return why;
	if (*s == 'k' || *s == 'K')
		shift = 10;
	else if (*s == 'm' || *s == 'M')
		shift = 20;
	if (s[shift ? 1 : 0])
		return "has an unknown suffix; k and M are known";
	if (ckd_mul(bytes, *bytes, 1ULL << shift))
		return NO_FIT;
	return NULL;
}

static const char base64[] =
	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

static int parse_base64(char c)
{
	const char *p = c ? strchr(base64, c) : NULL;

	return p ? p - base64 : -1;
}

#define GENERATE	"; 'hbctl key generate' makes a key"

/* 43 digits, one =, no spare bits set */
static const char *key_decode(const char *text, unsigned char key[HB_KEY_LEN])
{
	size_t len = strlen(text), i, out = 0;
	unsigned int bits = 0, acc = 0;
	int v;

	if (!len)
		return "is empty";
	if (len == 2 * HB_KEY_LEN && !text[strspn(text, HB_HEX_DIGITS)])
		return "is hexadecimal, not base64" GENERATE;
	if (len != HB_KEY_TEXT_LEN || text[len - 1] != '=')
		return "is not base64 of 32 bytes (44 characters)" GENERATE;
	for (i = 0; i < HB_KEY_TEXT_LEN - 1; i++) {
		v = parse_base64(text[i]);
		if (v < 0)
			return "has a character that is not base64";
		acc = acc << 6 | v;
		bits += 6;
		if (bits < 8)
			continue;
		bits -= 8;
		key[out++] = acc >> bits;
		acc &= (1U << bits) - 1;
	}
	return acc ? "is not base64 of whole bytes" : NULL;
}

/* Lines such as "# Ansible managed". No key has a #. */
static void comments_blank(char *text)
{
	size_t len;

	for (char *line = text; *line; line += len + !!line[len]) {
		line += hb_typed_invisible(line);
		line += strspn(line, HB_BLANKS);
		len = strcspn(line, "\r\n");
		if (*line == '#')
			memset(line, ' ', len);
	}
}

/* One key. Comments, quotes and what is invisible around it do not count. */
const char *hb_parse_key(const char *text, size_t len,
			 unsigned char key[HB_KEY_LEN])
{
	const char *why = hb_typed_refuse(text, len), *word;
	char copy[HB_KEY_FILE_MAX + 1];

	if (len == HB_KEY_LEN && why)
		return "is not base64, but 32 raw bytes" GENERATE;
	if (why)
		return why;
	if (len > HB_KEY_FILE_MAX)
		return "is too long for a key" GENERATE;
	memcpy(copy, text, len);
	copy[len] = 0;
	comments_blank(copy);
	word = hb_typed_value(copy);
	why = key_decode(word, key);
	if (!strncmp(word, HB_VAULT, strlen(HB_VAULT)))
		why = HB_IN_VAULT;
	else if (why && strchr(word, ' ') && memchr(text, '\n', len - 1))
		why = "has more than one line, but a file holds only one key";
	explicit_bzero(copy, sizeof(copy));
	return why;
}

/* The line that hb_parse_key() reads, without its end. */
void hb_parse_format_key(const unsigned char key[HB_KEY_LEN],
			 char text[HB_KEY_TEXT_SIZE])
{
	unsigned int bits = 0, acc = 0;
	size_t i, out = 0;

	for (i = 0; i < HB_KEY_LEN; i++) {
		acc = (acc << 8 | key[i]) & 0xffff;
		for (bits += 8; bits >= 6; bits -= 6)
			text[out++] = base64[acc >> (bits - 6) & 63];
	}
	text[out++] = base64[acc << (6 - bits) & 63];
	text[out++] = '=';
	text[out] = 0;
}

/* How many letters to insert, drop or change to get from @a to @b, in any
 * letter case; more than any word is long if @a is no word.
 */
unsigned int hb_parse_distance(const char *a, const char *b)
{
	size_t la = strlen(a), lb = strlen(b), i, j;
	unsigned int row[32], diag, up;

	if (la >= ARRAY_SIZE(row) || lb >= ARRAY_SIZE(row))
		return ARRAY_SIZE(row);
	for (j = 0; j <= lb; j++)
		row[j] = j;
	for (i = 1; i <= la; i++) {
		diag = row[0];
		row[0] = i;
		for (j = 1; j <= lb; j++) {
			up = row[j];
			row[j] = MIN(MIN(up, row[j - 1]) + 1,
				     diag + !!strncasecmp(&a[i - 1], &b[j - 1],
							  1));
			diag = up;
		}
	}
	return row[lb];
}

/* The rules are those of systemd.unit(5). Like systemctl, take a name without
 * the suffix of any type as a service.
 */
const char *hb_parse_unit(const char *s, char full[HB_UNIT_MAX + 1])
{
	static const char *const others[] = {
		".device", ".mount", ".automount", ".swap", ".target", ".path",
		".timer", ".slice", ".scope",
	};
	const char *suffix = strrchr(s, '.') ?: "";
	const char *type = strcasecmp(suffix, ".socket") ? ".service" :
							   ".socket";
	size_t len = strlen(s);

	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		if (!strcasecmp(suffix, others[i]))
			return "is not a service or socket, like nginx.service";
	if (!strcasecmp(suffix, type))
		len -= strlen(suffix);
	if (len + strlen(type) > HB_UNIT_MAX)
		return "has more than 255 bytes";
	if (!len)
		return "is not a full name, such as nginx.service";
	if (s[len - 1] == '@')
		return "is a template; write its instance after the @";
	sprintf(full, "%.*s%s", (int)len, s, type);
	for (; *s; s++)
		if (!isalnum((unsigned char)*s) && !strchr(":-_.\\@", *s))
			return "can have letters, digits and :-_.\\@ only";
	return NULL;
}
