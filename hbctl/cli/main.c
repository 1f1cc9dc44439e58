// SPDX-License-Identifier: GPL-2.0
/* hbctl: see and set the heartbeats of this machine. Finds the command that
 * the words on the command line mean, and runs it.
 */
#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/text.h"
#include "cli/cmd.h"
#include "cli/peer-words.h"

#define PATH_WORDS	"addr ADDR[%DEV] [local ADDR] [wait-dev] [port PORT]"
/* The words of a peer stand in the place of this mark. */
#define PEER_WORDS	"@"

#define SHOWS		(HB_OPT_DETAILS | HB_OPT_STATS)
/* With --json, a command prints JSON itself, or it has one of these. */
#define SILENT		0x40000000	/* it has nothing to show */
#define TEXT		0x80000000	/* it has a format of its own */
/* It changes something, although it is not SILENT. */
#define CHANGES		0x20000000
#define ANY		INT_MAX
#define PLUGIN_UNKNOWN	3
#define NO_PEER		"the name of a peer is missing"
#define NO_PATH		"the address or number of a path is missing"
#define NO_SERVICE	"the name of a service is missing"
#define NO_PROGRAM \
	"say the service and the command, as in 'pg -- postgres -D data'"

#ifdef HB_WITHOUT_NCURSES
int hb_top(struct hb *, int, char **)
{
	return hb_fail(HB_EXIT_USAGE,
		       "this hbctl was built without ncurses, which top needs");
}
#endif

static const struct hb_cmd commands[] = {
	{ NULL, NULL, hb_overview, "", "show the node and its peers", SHOWS },
	{ "status", NULL, hb_overview, "", "the same", SHOWS },
	{ "node", "show", hb_node_show, "", "show the node in full", SHOWS },
	{ "node", "set", hb_node_set,
	  "[name NAME] [port PORT] [key-file FILE|-] [key-slot 1|2] [key-send 1|2] [key-clear 1|2] [report-absent yes|no] [strict yes|no] [--force]",
	  "name and start the node, or change its keys",
	  HB_OPT_FORCE | SILENT, 0, ANY },
	{ "node", "del", hb_node_del, "",
	  "delete all peers and keys, and close the port", SILENT },
	{ "node", "maintenance", hb_node_maintenance, "[for DUR] | end",
	  "announce maintenance to all peers", SILENT, 0, 2 },
	{ "node", "yield", hb_node_yield, "[end]",
	  "let other members take the virtual IPs, as before a reboot",
	  SILENT, 0, 1 },
	{ "node", "machine", hb_node_machine, "",
	  "print the token of this machine for the cluster file", TEXT },
	{ "peer", "show", hb_peer_show, "[NAME] [state STATE]", "show peers",
	  SHOWS, 0, 3 },
	{ "peer", "add", hb_peer_add,
	  "NAME addr ADDR[%DEV]... " PEER_WORDS " [disabled]",
	  "monitor a node or a router, on up to 8 paths", SILENT, 1, ANY,
	  { NO_PEER } },
	{ "peer", "set", hb_peer_set,
	  "NAME [addr ADDR[%DEV]]... " PEER_WORDS " [key-clear 1|2] [--force]",
	  "change a peer", HB_OPT_FORCE | SILENT, 1, ANY, { NO_PEER } },
	{ "peer", "del", hb_peer_del, "NAME|all [--force]",
	  "say goodbye to a peer and forget it", HB_OPT_FORCE | SILENT, 1, 1,
	  { NO_PEER } },
	{ "peer", "enable", hb_peer_enable, "NAME|all", "monitor a peer again",
	  SILENT, 1, 1, { NO_PEER } },
	{ "peer", "disable", hb_peer_disable, "NAME|all [--force]",
	  "stop monitoring a peer", HB_OPT_FORCE | SILENT, 1, 1, { NO_PEER } },
	{ "peer", "maintenance", hb_peer_maintenance, "NAME [for DUR] | end",
	  "treat a silence of the peer as planned", SILENT, 1, 3,
	  { NO_PEER } },
	{ "path", "show", hb_path_show, "[PEER]",
	  "show the paths to all peers, or to one", SHOWS, 0, 1 },
	{ "path", "add", hb_path_add, "PEER " PATH_WORDS,
	  "add a path to a peer", SILENT, 1, ANY, { NO_PEER } },
	{ "path", "set", hb_path_set, "PEER ADDR[%DEV]|NUMBER " PATH_WORDS,
	  "give a path another address; the path keeps its session",
	  SILENT, 2, ANY, { NO_PEER, NO_PATH } },
	{ "path", "del", hb_path_del, "PEER ADDR[%DEV]|NUMBER [--force]",
	  "remove a path from a peer", HB_OPT_FORCE | SILENT, 2, 2,
	  { NO_PEER, NO_PATH } },
	{ "service", "show", hb_service_show, "[SERVICE]",
	  "show the services of all nodes", HB_OPT_DETAILS, 0, 1 },
	{ "service", "add", hb_service_add,
	  "SERVICE [state STATE] [user USER] [detect DUR] [unit UNIT]",
	  "add a service to this node", SILENT, 1, ANY, { NO_SERVICE } },
	{ "service", "set", hb_service_set, "SERVICE state STATE",
	  "tell all nodes what became of a service of this node",
	  SILENT, 1, ANY, { NO_SERVICE } },
	{ "service", "run", hb_service_run, "SERVICE -- COMMAND...",
	  "run a program as a service of this node", TEXT | CHANGES, 2, ANY,
	  { NO_PROGRAM } },
	{ "service", "wait", hb_service_wait,
	  "SERVICE state STATE [--timeout DUR]",
	  "wait until a service has this state on any node",
	  HB_OPT_TIMEOUT | SILENT, 3, 3,
	  { "say the service and its state, as in 'pg state up'" } },
	{ "service", "del", hb_service_del, "SERVICE",
	  "remove a service from this node", SILENT, 1, 1, { NO_SERVICE } },
	{ "group", NULL, hb_group, "[GROUP]",
	  "show the members of a group, and who holds its addresses",
	  0, 0, ANY },
	{ "lease", NULL, hb_lease, "GROUP [request N | release]",
	  "show, begin or end the lease of this node", 0, 1, 3,
	  { "the name of a group is missing" } },
	{ "move", NULL, hb_move, "GROUP [NODE [--force]]",
	  "move the virtual IPs of a group to another node",
	  HB_OPT_FORCE | SILENT, 1, 2,
	  { "the name of a group is missing" } },
	{ "patroni", "setup", hb_patroni_setup, "",
	  "put Patroni under the fence that the cluster file names",
	  TEXT | CHANGES },
	{ "members", NULL, hb_members, "[TEXT]",
	  "show the problems of a whole ring, or search its nodes", 0, 0, 1 },
	{ "apply", NULL, hb_apply,
	  "[FILE] [--check | --syntax | --diff] [--force] [--assert-holder]",
	  "configure this node as the cluster file says",
	  HB_OPT_CHECK | HB_OPT_SYNTAX | HB_OPT_DIFF | HB_OPT_FORCE |
	  HB_OPT_ASSERT_HOLDER | TEXT | CHANGES, 0, 1 },
	{ "config", NULL, hb_config, "",
	  "print the present configuration as a cluster file", TEXT },
	{ "ok-to-stop", NULL, hb_ok_to_stop, "[NODE | --claim] [--timeout DUR]",
	  "say whether all addresses, leases and quorums survive without this node, or NODE",
	  HB_OPT_CLAIM | HB_OPT_TIMEOUT, 0, 1 },
	{ "leave", NULL, hb_leave, "[reboot | shutdown]",
	  "say goodbye to all peers and disable them", SILENT, 0, 1 },
	{ "module", "reload", hb_module_reload, "[--timeout DUR | --force]",
	  "load the installed module instead of the running one, as for an upgrade",
	  HB_OPT_TIMEOUT | HB_OPT_FORCE | TEXT | CHANGES },
	{ "top", NULL, hb_top, "", "show the peers live on a terminal" },
	{ "watch", NULL, hb_watch, "[SERVICE]",
	  "print who is alive, and again after each change; - reads the name from standard input",
	  0, 0, 1 },
	{ "monitor", NULL, hb_monitor,
	  "[since SEQ|DUR|TIME] [--count N] [--duration DUR] [--rcvbuf SIZE] [--exec COMMAND]",
	  "print events as they happen",
	  HB_OPT_MONITOR | HB_OPT_TIME | HB_OPT_SINCE, 0, 3 },
	{ "events", NULL, hb_events,
	  "[since SEQ|DUR|TIME] [--lines N] [--follow]",
	  "print the events that the kernel has kept",
	  HB_OPT_TIME | HB_OPT_SINCE | HB_OPT_LINES | HB_OPT_FOLLOW, 0, 3 },
	{ "workers", "show", hb_workers_show,
	  "[service SERVICE] [state-file FILE]",
	  "print what a running 'hbctl workers' says of each worker",
	  0, 0, ANY },
	{ "workers", NULL, hb_workers,
	  "[service SERVICE] [grace DUR] [shared-grace DUR] [skip NAME]... [state-file FILE] [handler COMMAND] [handler-timeout DUR]",
	  "tell a scheduler which workers are ready, paused or lost",
	  HB_OPT_TIME, 0, ANY },
	{ "wait", NULL, hb_wait,
	  "up|down|left|confirmed|takeover NAME...|all [--timeout DUR]",
	  "wait until all these peers are in this state",
	  HB_OPT_TIMEOUT | SILENT, 2, ANY,
	  { "the state is missing: up, down, left, confirmed or takeover",
	    NO_PEER } },
	{ "check", NULL, hb_check, "[NAME...]",
	  "report the health of this node, as a plugin of Icinga or Nagios",
	  0, 0, ANY },
	{ "metrics", NULL, hb_metrics, "",
	  "print metrics for Prometheus", TEXT },
	{ "stats", NULL, hb_stats, "[peers [NAME]] [--histogram]",
	  "show counters", HB_OPT_HISTOGRAM | HB_OPT_DETAILS, 0, 2 },
	{ "tune", NULL, hb_tune, "[NAME] [within DUR | mistakes N/UNIT]",
	  "recommend an interval and a multiplier", HB_OPT_DETAILS, 0, 3 },
	{ "doctor", NULL, hb_doctor, "[--report]",
	  "find what delays heartbeats or hides failures on this machine",
	  HB_OPT_REPORT },
	{ "key", "generate", hb_key_generate, "[FILE]", "generate a key",
	  TEXT, 0, 1 },
	{ }
};

static bool is_object(const struct hb_cmd *cmd, const char *word)
{
	return cmd->object && !strcasecmp(cmd->object, word);
}

static bool is_verb(const struct hb_cmd *cmd, const char *word)
{
	return !cmd->verb || !strcasecmp(cmd->verb, hb_habit_verb(word));
}

/* The caller frees the result. */
static char *syntax_of(const struct hb_cmd *cmd)
{
	const char *mark = strstr(cmd->args, PEER_WORDS);

	if (!mark)
		return hb_printed("%s", cmd->args);
	return hb_printed("%.*s%s%s", (int)(mark - cmd->args), cmd->args,
			  hb_peer_syntax(), mark + 1);
}

static void command_print(const struct hb_cmd *cmd)
{
	char *syntax = syntax_of(cmd);

	printf("hbctl%s%s%s%s%s%s\n\t%s\n", cmd->object ? " " : "",
	       cmd->object ? cmd->object : "", cmd->verb ? " " : "",
	       cmd->verb ? cmd->verb : "", *syntax ? " " : "", syntax,
	       cmd->help);
	free(syntax);
}

static void help_print(void)
{
	const struct hb_cmd *cmd;

	puts(HB_USAGE);
	for (cmd = commands; cmd->run; cmd++)
		command_print(cmd);
	fprintf(stdout,
		"\nDUR is a number and a unit: us, ms, s, min, h or d, as in 10ms or 1h30m.\n"
		"TIME is today, yesterday, or a time such as 03:00.\n\n");
	hb_opts_help();
	fprintf(stdout,
		"\n'man hbctl' explains the commands, and 'man hb.conf' the cluster file.\n");
}

/* Whether @word is the beginning of @name, lacks one of its letters, or swaps
 * two. With a wrong letter, "det" could mean "set" as well as "del".
 */
static bool is_slip(const char *word, const char *name)
{
	size_t same = 0;

	while (word[same] && tolower(word[same]) == name[same])
		same++;
	word += same;
	name += same;
	if (!same || !*name)
		return false;
	if (!*word || !strcasecmp(word, name + 1))
		return true;
	return name[1] && tolower(word[0]) == name[1] &&
	       tolower(word[1]) == name[0] && !strcasecmp(word + 2, name + 2);
}

/* A command that changes something is a guess only for a slip of the fingers.
 * "save" is another word than "move", and "test" than "set".
 */
static void command_try(struct hb_guess *guess, const struct hb_cmd *cmd,
			const char *name)
{
	unsigned int distance = guess->distance;
	const char *best = guess->best;

	hb_guess_try(guess, name);
	if (cmd->opts & (SILENT | CHANGES) && !is_slip(guess->word, name)) {
		guess->distance = distance;
		guess->best = best;
	}
}

/* Users of ip abbreviate, but a later command could make that ambiguous. */
static int unknown_object(const char *word)
{
	struct hb_guess guess, longer;
	const struct hb_cmd *cmd;

	hb_guess_start(&guess, word);
	hb_guess_start(&longer, word);
	for (cmd = commands; cmd->run; cmd++) {
		if (!cmd->object || is_object(&cmd[-1], cmd->object))
			continue;
		command_try(&guess, cmd, cmd->object);
		if (*word && !strncasecmp(cmd->object, word, strlen(word)))
			hb_guess_try(&longer, cmd->object);
	}
	hb_guess_try(&guess, "help");
	if (!guess.best && *longer.known)
		return hb_fail(HB_EXIT_USAGE,
			       "unknown object '%s'; write it in full: %s",
			       HB_TEXT(word), longer.known);
	return hb_guess_fail(&guess, "object");
}

static int unknown_verb(const char *object, const char *word)
{
	const struct hb_cmd *cmd;
	struct hb_guess guess;
	bool shows_one = false;
	char kind[32];

	hb_guess_start(&guess, word);
	for (cmd = commands; cmd->run; cmd++) {
		if (!is_object(cmd, object))
			continue;
		command_try(&guess, cmd, cmd->verb);
		shows_one |= is_verb(cmd, "show") && cmd->most;
	}
	snprintf(kind, sizeof(kind), "verb of %s", object);
	hb_guess_fail(&guess, kind);
	if (shows_one && !guess.best)
		hb_warn("if this is a name, run 'hbctl %s show %s'", object,
			HB_TEXT(word));
	return HB_EXIT_USAGE;
}

/* The command that @words begin with and how many of them it took; NULL and an
 * exit code if there is none. An object without a verb is shown, unless its
 * next row needs no verb.
 */
static const struct hb_cmd *command_find(int n, char **words, int *took,
					 int *code)
{
	const char *verb = n > 1 ? words[1] : "show";
	const struct hb_cmd *cmd;
	bool known = false;

	*took = 0;
	if (!n)
		return &commands[0];
	for (cmd = commands; cmd->run; cmd++) {
		if (!is_object(cmd, words[0]))
			continue;
		known = true;
		if (n == 1 && is_object(cmd + 1, words[0]) && !cmd[1].verb)
			continue;
		*took = cmd->verb && n > 1 ? 2 : 1;
		if (is_verb(cmd, verb))
			return cmd;
	}
	if (!known)
		*code = unknown_object(words[0]);
	else if (n > 1)
		*code = unknown_verb(words[0], words[1]);
	else
		*code = hb_fail(HB_EXIT_USAGE,
				"%s needs a verb; see hbctl help %s", words[0],
				words[0]);
	return NULL;
}

/* Explain everything, an object, or a verb of an object. Options such as -h can
 * follow more words.
 */
static int help(int n, char **words)
{
	const struct hb_cmd *cmd;
	bool known = false;
	int printed = 0;

	if (!n) {
		help_print();
		return 0;
	}
	for (cmd = commands; cmd->run; cmd++) {
		if (!is_object(cmd, words[0]))
			continue;
		known = true;
		if (n > 1 && !is_verb(cmd, words[1]))
			continue;
		command_print(cmd);
		printed++;
	}
	if (printed)
		return 0;
	return known ? unknown_verb(words[0], words[1]) :
		       unknown_object(words[0]);
}

/* This is no error, because scripts give --json to every command. */
static void json_decline(struct hb *hb)
{
	if (hb->out.json)
		hb_warn("this command cannot print JSON, so --json has no effect");
	hb->out.json = false;
}

/* The module's other refusals with this code blame a name, a key or a group. */
static bool is_for_a_lease(const struct hb_error *error)
{
	return error->code == EBUSY &&
	       (!*error->path || !strcmp(error->path, "peer.all"));
}

/* JSON of the monitor is an object a line; everything else is one array. */
static int command_run(struct hb *hb, const struct hb_cmd *cmd, int n,
		       char **words)
{
	int code;

	if (cmd->opts & TEXT || hb->opts.given & HB_OPT_REPORT)
		json_decline(hb);
	if (n < cmd->least)
		return hb_fail(HB_EXIT_USAGE, "%s",
			       cmd->missing[n && cmd->missing[1]]);
	if (n > cmd->most)
		return hb_extra_word(words[cmd->most]);
	hb->conn = hb_need(hb_open());
	hb->ran = true;
	code = cmd->run(hb, n, words);
	if (!code && cmd->opts & SILENT)
		hb_print_done(hb);
	if (cmd->opts & HB_OPT_FORCE && is_for_a_lease(hb_error(hb->conn)))
		hb_warn("--force makes the change anyway");
	if (hb->out.json && hb->out.more)
		hb_out_line_end(&hb->out);
	hb_forget(hb);
	hb_close(hb->conn);
	return code;
}

static bool is_word(const struct hb_line *line, int at, const char *word)
{
	return at < line->n && !strcasecmp(line->v[at], word);
}

/* Refuse an option of another command, and name that command. */
static int options_check(const struct hb *hb, const struct hb_cmd *cmd)
{
	unsigned int wrong = hb->opts.given & ~cmd->opts;
	int code = hb_opts_check(&hb->opts, cmd->opts), n = 0;
	const struct hb_cmd *owner = NULL;

	for (cmd = commands; code && cmd->run; cmd++) {
		if (cmd->opts & wrong) {
			owner = cmd;
			n++;
		}
	}
	if (n == 1)
		hb_warn("it belongs to 'hbctl %s'", owner->object);
	return code;
}

static int netns_enter(const struct hb *hb, const struct hb_cmd *cmd)
{
	const char *name = hb->opts.netns;

	if (!name)
		return 0;
	if (cmd->opts & HB_OPT_LINES && hb_netns_is_mere_number(name))
		hb_warn("-n names a network namespace; for the last events, write --lines %s",
			name);
	return hb_netns_enter(name);
}

static int command_start(struct hb *hb, struct hb_line *line)
{
	const struct hb_cmd *cmd;
	int code, took;
	char *syntax;

	if (hb->opts.help && !hb->opts.version && !line->n) {
		json_decline(hb);
		hb_summary_print(commands);
		return 0;
	}
	if (hb->opts.version || is_word(line, 0, "version")) {
		json_decline(hb);
		puts("hbctl " HB_VERSION);
		return 0;
	}
	/* A peer can be called "Help", as in "tune Help". */
	if (is_word(line, 0, "help") ||
	    (line->n == 2 && !strcmp(line->v[1], "help"))) {
		hb_line_remove(line, !is_word(line, 0, "help"));
		hb->opts.help = true;
	}
	code = hb_habits_follow(line, &hb->opts.given);
	if (code)
		return code;
	if (hb->opts.help) {
		json_decline(hb);
		return help(line->n, line->v);
	}
	cmd = command_find(line->n, line->v, &took, &code);
	if (!cmd)
		return code;
	syntax = syntax_of(cmd);
	hb_line_tidy(line, took, syntax);
	free(syntax);
	return options_check(hb, cmd) ?: netns_enter(hb, cmd) ?:
	       command_run(hb, cmd, line->n - took, line->v + took);
}

/* What could not be written was not done. */
static int flush(int code, int failure)
{
	if (!fflush(stdout) && !ferror(stdout))
		return code;
	hb_fail_as(NULL);
	return hb_fail(failure, "standard output: %s", strerror(errno));
}

int main(int argc, char **argv)
{
	/* A monitoring system would take the exit code 2 for CRITICAL. */
	bool plugin = !strcasecmp(hb_opts_object(argc, argv), "check");
	struct hb hb = { .out.fp = stdout };
	struct hb_line line = { hb_need(calloc(1, sizeof(char *))) };
	int code;

	if (plugin)
		hb_fail_as("HB UNKNOWN - ");
	code = hb_opts_parse(&hb.opts, &line, argc, argv);
	hb.out.json = hb.opts.json;
	hb.out.color = hb.opts.color;
	hb.out.width = hb_terminal_width();
	code = code ?: command_start(&hb, &line);
	hb_line_free(&line);
	if (plugin && code && !hb.ran)
		code = PLUGIN_UNKNOWN;
	return flush(code, plugin ? PLUGIN_UNKNOWN : HB_EXIT_KERNEL);
}
