// SPDX-License-Identifier: GPL-2.0
/* Options may stand anywhere; which command knows which is checked later. */
#include <ctype.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/guess.h"
#include "base/message.h"
#include "base/parse.h"
#include "base/text.h"
#include "cli/opts.h"
#include "cli/param.h"

#define AT(field)	offsetof(struct hb_opts, field)
/* getopt_long() returns this plus the row for an option without a letter. */
#define ROW		0x100
/* getopt_long() returns this for a word that is no option. */
#define WORD		1

static int turn_on(const struct hb_param *, char *, void *field)
{
	*(bool *)field = true;
	return 0;
}

static int turn_off(const struct hb_param *, char *, void *field)
{
	*(bool *)field = false;
	return 0;
}

/**
 * struct opt - an option
 * @param: its name, and where its value goes
 * @has_arg: whether it takes an argument, as for getopt_long()
 * @bit: its bit of enum hb_opt, or 0 if every command knows the option
 * @letter: its short form, or 0
 * @help: what follows its name in "hbctl help", or NULL
 */
static const struct opt {
	struct hb_param param;
	int has_arg;
	unsigned int bit;
	char letter;
	const char *help;
} table[] = {
	{ { "--json", turn_on, AT(json) }, .letter = 'j',
	  .help = "          JSON" },
	{ { "--netns", hb_param_text, AT(netns) }, required_argument, 0, 'n',
	  " NETNS   name, path or process of a network namespace" },
	{ { "--details" }, no_argument, HB_OPT_DETAILS, 'd',
	  "       show everything that is known" },
	{ { "--stats" }, no_argument, HB_OPT_STATS, 's',
	  "         show counters too" },
	{ { "--timestamp", turn_off, AT(no_timestamp) }, no_argument,
	  HB_OPT_TIME, 't',
	  "     show when events happened; --no-timestamp omits it" },
	{ { "--no-timestamp", turn_on, AT(no_timestamp), HB_PARAM_ALIAS },
	  no_argument, HB_OPT_TIME },
	{ { "--color", hb_param_text, AT(when) }, optional_argument,
	  .help = "[=WHEN]  auto, always or never" },
	{ { "--version", turn_on, AT(version) }, .letter = 'V', .help = "" },
	{ { "--help", turn_on, AT(help) }, .letter = 'h', .help = "" },
	{ { "--histogram" }, no_argument, HB_OPT_HISTOGRAM },
	{ { "--check" }, no_argument, HB_OPT_CHECK },
	{ { "--syntax" }, no_argument, HB_OPT_SYNTAX },
	{ { "--diff" }, no_argument, HB_OPT_DIFF },
	{ { "--dry-run", .flags = HB_PARAM_ALIAS }, no_argument, HB_OPT_DIFF },
	{ { "--report" }, no_argument, HB_OPT_REPORT },
	{ { "--force" }, no_argument, HB_OPT_FORCE },
	{ { "--assert-holder" }, no_argument, HB_OPT_ASSERT_HOLDER },
	{ { "--claim" }, no_argument, HB_OPT_CLAIM },
	{ { "--timeout", hb_param_ns, AT(duration_ns), HB_PARAM_POSITIVE },
	  required_argument, HB_OPT_TIMEOUT },
	{ { "--since", hb_param_text, AT(since) }, required_argument,
	  HB_OPT_SINCE },
	{ { "--follow" }, no_argument, HB_OPT_FOLLOW, 'f' },
	{ { "--lines", hb_param_uint, AT(lines), HB_PARAM_POSITIVE },
	  required_argument, HB_OPT_LINES },
	{ { "--count", hb_param_uint, AT(count), HB_PARAM_POSITIVE },
	  required_argument, HB_OPT_MONITOR },
	{ { "--duration", hb_param_ns, AT(duration_ns), HB_PARAM_POSITIVE },
	  required_argument, HB_OPT_MONITOR },
	{ { "--rcvbuf", hb_param_size, AT(rcvbuf), HB_PARAM_POSITIVE },
	  required_argument, HB_OPT_MONITOR },
	{ { "--exec", hb_param_text, AT(exec) }, required_argument,
	  HB_OPT_MONITOR },
};

static const struct opt *const table_end = table + ARRAY_SIZE(table);

static int val_of(const struct opt *opt)
{
	return opt->letter ?: ROW + (int)(opt - table);
}

/* People know -br, -c and -p from ip. */
static const char *advice_for(const char *option)
{
	if (!strcmp(option, "-b"))
		return "the tables are brief by default, as in 'hbctl peer'";
	if (!strcmp(option, "-c"))
		return "for colours, write --color";
	if (!strcmp(option, "-p"))
		return "for indented JSON, run 'hbctl -j ... | jq'";
	return "see hbctl help";
}

static int unknown(const char *word)
{
	char name[HB_FMT_SIZE], text[HB_FMT_SIZE];
	const struct opt *opt;
	struct hb_guess guess;

	snprintf(name, sizeof(name), "%.*s", (int)strcspn(word, "="), word);
	hb_fmt_text(name, text, sizeof(text));
	hb_guess_start(&guess, name + strnlen(name, 2));
	for (opt = table; opt < table_end && name[1] == '-'; opt++)
		hb_guess_try(&guess, opt->param.name + 2);
	if (guess.best)
		return hb_fail(HB_EXIT_USAGE,
			       "unknown option '%s'; did you mean '--%s'?",
			       text, guess.best);
	return hb_fail(HB_EXIT_USAGE, "unknown option '%s'; %s", text,
		       advice_for(name));
}

/* @word is the one that getopt refused, or the one before if it is not through
 * with the letters of that.
 */
static int refused(int val, const char *word)
{
	const char letter[] = { '-', (char)optopt, 0 };
	char text[HB_FMT_SIZE];
	const struct opt *opt;
	bool is_long = false;

	for (opt = table; opt < table_end && !strncmp(word, "--", 2); opt++)
		is_long |= val_of(opt) == optopt &&
			   !strncmp(opt->param.name, word, strcspn(word, "="));
	if (val == '?' && !is_long)
		return unknown(optopt ? letter : word);
	hb_fmt_text(is_long ? word : letter, text, sizeof(text));
	if (val == ':')
		return hb_fail(HB_EXIT_USAGE, "option '%s' needs a value",
			       text);
	return hb_fail(HB_EXIT_USAGE, "option '%.*s' takes no value",
		       (int)strcspn(text, "="), text);
}

static int color_choose(struct hb_opts *opts)
{
	const char *no = getenv("NO_COLOR"), *term = getenv("TERM");
	bool yes;

	if (!hb_parse_bool(opts->when, &yes))
		opts->color = yes;
	else if (!strcasecmp(opts->when, "auto"))
		opts->color = !(no && *no) && isatty(STDOUT_FILENO) && term &&
			      strcmp(term, "dumb") != 0;
	else if (!strcasecmp(opts->when, "always"))
		opts->color = true;
	else if (strcasecmp(opts->when, "never") != 0)
		return hb_value_fail("--color", opts->when,
				     "is none of auto, always, never");
	return 0;
}

/* The table in the forms of getopt_long() */
struct reader {
	struct option longs[ARRAY_SIZE(table) + 1];
	char letters[2 * ARRAY_SIZE(table) + 3];
};

static void reader_start(struct reader *reader)
{
	char *end = reader->letters + 2;

	*reader = (struct reader){ .letters = "-:" };
	for (const struct opt *opt = table; opt < table_end; opt++) {
		reader->longs[opt - table] = (struct option){
			opt->param.name + 2, opt->has_arg, NULL, val_of(opt),
		};
		if (opt->letter)
			end += sprintf(end, "%c%s", opt->letter,
				       opt->has_arg ? ":" : "");
	}
	opterr = 0;
	optind = 0;
}

/* Returns whether the name of the long option had a capital. */
static bool lower(char *word)
{
	bool had = false;

	for (; *word && *word != '='; word++) {
		had |= isupper((unsigned char)*word) != 0;
		*word = tolower((unsigned char)*word);
	}
	return had;
}

/* As getopt_long(), but a long option can have any letter case. */
static int reader_next(const struct reader *reader, int argc, char **argv)
{
	int val;

	for (;; optind--) {
		val = getopt_long(argc, argv, reader->letters, reader->longs,
				  NULL);
		if (val != '?' || optopt || !lower(argv[optind - 1]))
			return val;
	}
}

const char *hb_opts_object(int argc, char **argv)
{
	struct reader reader;
	int val;

	reader_start(&reader);
	while ((val = reader_next(&reader, argc, argv)) >= 0)
		if (val == WORD)
			return optarg;
	return optind < argc ? argv[optind] : "";
}

/* In "--timeout 5 s", the next word is the unit. In "--timeout 5s 1h", it is
 * the name of a peer.
 */
static int value_take(struct hb_opts *opts, const struct opt *opt,
		      const char *next)
{
	char *both = NULL;
	__u64 ns;
	int code;

	if (opt->param.read == hb_param_ns && next &&
	    hb_parse_duration(optarg, &ns))
		both = hb_duration_join(optarg, next);
	optind += !!both;
	/* Only --color can lack its value. */
	code = hb_param_read(&opt->param, both ?: optarg ?: "always", opts);
	free(both);
	return code;
}

int hb_opts_parse(struct hb_opts *opts, struct hb_line *line, int argc,
		  char **argv)
{
	const struct opt *opt;
	struct reader reader;
	int val, code = 0;

	*opts = (struct hb_opts){ .when = "auto", .rcvbuf = 8 << 20 };
	reader_start(&reader);
	while (!code && (val = reader_next(&reader, argc, argv)) >= 0) {
		if (val == WORD) {
			hb_line_insert(line, line->n, optarg, strlen(optarg));
			continue;
		}
		for (opt = table; opt < table_end && val_of(opt) != val; opt++)
			;
		if (opt == table_end)
			return refused(val, argv[optind - 1]);
		opts->given |= opt->bit;
		code = value_take(opts, opt,
				  optind < argc ? argv[optind] : NULL);
	}
	/* The words behind "--" */
	for (; optind < argc; optind++)
		hb_line_insert(line, line->n, argv[optind],
			       strlen(argv[optind]));
	return code ?: color_choose(opts);
}

static bool has_bit(const struct opt *opt, unsigned int bit)
{
	return opt < table_end && opt->bit == bit;
}

int hb_opts_check(const struct hb_opts *opts, unsigned int known)
{
	const struct opt *opt = table;
	char names[HB_FMT_SIZE], *end = names;
	unsigned int bit;

	while (opt < table_end && !(opts->given & ~known & opt->bit))
		opt++;
	if (opt == table_end)
		return 0;
	end = stpcpy(end, opt->param.name);
	/* Options with one bit stand together. */
	for (bit = opt++->bit; has_bit(opt, bit); opt++)
		if (!(opt->param.flags & HB_PARAM_ALIAS))
			end = stpcpy(stpcpy(end, has_bit(opt + 1, bit) ?
						 ", " : " or "),
				     opt->param.name);
	return hb_fail(HB_EXIT_USAGE, "this command has no option %s", names);
}

void hb_opts_help(void)
{
	const struct opt *opt;

	for (opt = table; opt < table_end; opt++)
		if (opt->help && opt->letter)
			printf("-%c, %s%s\n", opt->letter, opt->param.name,
			       opt->help);
		else if (opt->help)
			printf("    %s%s\n", opt->param.name, opt->help);
}
