/* SPDX-License-Identifier: GPL-2.0 */
/* Refuse a word, and guess which one was meant. */
#ifndef HB_BASE_GUESS_H
#define HB_BASE_GUESS_H

#include <linux/types.h>

#include "base/message.h"

struct hb_names;

struct hb_guess {
	const char *word;
	const char *best;
	unsigned int distance;
	char known[384];
	bool is_cut;
};

void hb_guess_start(struct hb_guess *guess, const char *word);
void hb_guess_try(struct hb_guess *guess, const char *candidate);
int hb_guess_fail_at(const struct hb_place *at, const struct hb_guess *guess,
		     const char *kind);
/* enum.c */
int hb_enum_word_at(const struct hb_place *at, const struct hb_names *names,
		    const char *word, __u64 *val);

#define hb_guess_fail(...)	hb_guess_fail_at(NULL, __VA_ARGS__)
#define hb_enum_word(...)	hb_enum_word_at(NULL, __VA_ARGS__)

#endif
