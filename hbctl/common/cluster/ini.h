/* SPDX-License-Identifier: GPL-2.0 */
/* Sections and settings of a file, in the format of systemd's units. Pure: text
 * in, words out. Made to be fuzzed.
 */
#ifndef HB_CLUSTER_INI_H
#define HB_CLUSTER_INI_H

/**
 * struct hb_ini - a place in the file
 * @next: rest of the text; hb_ini_next() cuts it into strings
 * @ends: the characters that end a line
 * @lines: how many lines are read
 * @line: number of the line, from 1; of the first one, if others continue it
 * @col: number of the byte in this line at which @key or @section starts
 * @section: word of a section, like Node in "[Node web-1]", or NULL
 * @name: other words of the section, like web-1; may be empty
 * @key: word before the equals sign; NULL in the line of a section
 * @val: text after the equals sign, without blanks and quotes around it
 * @val_col: number of the byte at which @val or @name starts
 * @commented: a comment could be a part of the value, because it follows a
 *	word, or begins with ;
 * @literal: @val in format 1 of hb.conf, if it has a character that can have
 *	a meaning; or NULL. Whoever stops before the end of the text frees it.
 */
struct hb_ini {
	char *next;
	const char *ends;
	unsigned int lines;
	unsigned int line;
	unsigned int col;
	char *section;
	char *name;
	char *key;
	char *val;
	unsigned int val_col;
	bool commented;
	char *literal;
};

void hb_ini_start(struct hb_ini *ini, char *text);

/**
 * hb_ini_next() - go to the next section or setting
 * @ini: the place
 * @why: becomes what is wrong with the line, or NULL
 *
 * Return: false at the end of the text.
 */
bool hb_ini_next(struct hb_ini *ini, const char **why);

#define HB_INI_TEMPLATE \
	"this is a part of a template; hb needs the file that Ansible makes of it"

#endif
