// SPDX-License-Identifier: GPL-2.0
/* The terminal of hbctl top. These keys have a special meaning:
 *
 *	U D P N H E	up, down, previous page, next page, home, end
 *	R X		return, escape
 *	.		wait for the next picture
 *	!		print the screen; R, G and Y are the colours in a line
 *	?		print the names of the peers, and the last line
 */
#include <curses.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "../../lib/played_kernel.h"

SCREEN *__real_newterm(const char *type, FILE *out, FILE *in);

SCREEN *__wrap_newterm(const char *type, FILE *out, FILE *in)
{
	static FILE *null;

	null = null ?: fopen("/dev/null", "w+");
	return __real_newterm(type, null, null);
}

time_t __wrap_time(time_t *now)
{
	return 0;
}

static void print_screen(bool all)
{
	char text[256], name[256];
	bool is_peer = true;
	int y, x, colors;

	for (y = 0; y < LINES; y++) {
		for (colors = x = 0; x < COLS; x++)
			colors |= 1 << PAIR_NUMBER(mvinch(y, x));
		for (x = mvinnstr(y, 0, text, COLS); x && text[x - 1] == ' ';)
			text[--x] = 0;
		is_peer &= x > 0;
		if (all ? x : y == LINES - 1)
			printf("%s%s%s|%s\n", colors & 4 ? "R" : " ",
			       colors & 2 ? "G" : " ", colors & 8 ? "Y" : " ",
			       text);
		else if (y > 1 && is_peer && sscanf(text + 2, "%s", name) == 1)
			printf("%s ", name);
	}
}

int __wrap_wgetch(WINDOW *window)
{
	static const int codes[] = {
		KEY_UP, KEY_DOWN, KEY_PPAGE, KEY_NPAGE, KEY_HOME, KEY_END,
		KEY_ENTER, 27, ERR,
	};
	static const char letters[] = "UDPNHERX.";
	const char *letter;

	while (*ctl_keys == '!' || *ctl_keys == '?')
		print_screen(*ctl_keys++ == '!');
	if (!*ctl_keys)
		abort();
	letter = strchr(letters, *ctl_keys++);
	return letter ? codes[letter - letters] : ctl_keys[-1];
}
