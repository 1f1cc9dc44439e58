/* SPDX-License-Identifier: GPL-2.0 */
/* Options of the command line. Functions that return int return an exit code.
 */
#ifndef HBCTL_OPTS_H
#define HBCTL_OPTS_H

#include <linux/types.h>

#include "cli/line.h"

/* A command says in its row of main.c which of these it knows. */
enum hb_opt {
	HB_OPT_DETAILS = 0x1,
	HB_OPT_STATS = 0x2,
	HB_OPT_TIME = 0x4,
	HB_OPT_HISTOGRAM = 0x8,
	HB_OPT_MONITOR = 0x10,
	HB_OPT_CHECK = 0x20,
	HB_OPT_DIFF = 0x40,
	HB_OPT_REPORT = 0x80,
	HB_OPT_TIMEOUT = 0x100,
	HB_OPT_SINCE = 0x200,
	HB_OPT_FORCE = 0x400,
	HB_OPT_SYNTAX = 0x800,
	HB_OPT_ASSERT_HOLDER = 0x1000,
	HB_OPT_CLAIM = 0x2000,
	HB_OPT_FOLLOW = 0x10000,
	HB_OPT_LINES = 0x20000,
};

struct hb_opts {
	unsigned int given;	/* enum hb_opt */
	bool json, color, help, version, no_timestamp;
	const char *netns;	/* NULL without --netns */
	const char *when;	/* the argument of --color */
	const char *since;	/* NULL without --since */
	__u64 lines;		/* 0 is no limit */
	__u64 count;		/* 0 is no limit */
	__u64 duration_ns;	/* 0 is no limit */
	__u64 rcvbuf;
	const char *exec;	/* NULL without --exec */
};

/* The first word that is no option, or "". This prints no error. */
const char *hb_opts_object(int argc, char **argv);
/* Take all options, and put the other words into @line. */
int hb_opts_parse(struct hb_opts *opts, struct hb_line *line, int argc,
		  char **argv);
/* Refuse what the command does not know, rather than ignore it. */
int hb_opts_check(const struct hb_opts *opts, unsigned int known);
/* Print the options that are not part of the help for a command. */
void hb_opts_help(void);

#endif
