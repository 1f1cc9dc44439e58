// SPDX-License-Identifier: GPL-2.0
/* Commands that people guess. One with a single meaning works, and the others
 * get the name of the right command. The help lists none of them.
 */
#include <string.h>

#include "base/message.h"
#include "base/parse.h"
#include "cli/line.h"
#include "cli/opts.h"

#define CHECK_FILE	"'hbctl apply --check' checks the cluster file"
#define START		"'hbctl apply' starts hb, and follows a changed cluster file"
#define MOVE		"'hbctl move GROUP [NODE]' moves the virtual IPs"
#define MAINTAIN \
	"begin a maintenance with 'hbctl node maintenance for 1h', and end it with 'hbctl node maintenance end'"

/**
 * struct habit - how a command line begins
 * @typed: the first words
 * @means: the words of hbctl for them, or NULL
 * @opts: options of enum hb_opt that belong to @means
 * @advice: the error, if there is no @means
 *
 * The rows apply in their order, each to the result of those before it.
 */
static const struct habit {
	const char *typed;
	const char *means;
	unsigned int opts;
	const char *advice;
} habits[] = {
	{ "peers", "peer" },
	{ "nodes", "peer" },
	{ "paths", "path" },
	{ "services", "service" },
	{ "groups", "group" },
	{ "leases", "group" },
	{ "address", "group" },
	{ "addresses", "group" },
	{ "addr", "group" },
	{ "vip", "group" },
	{ "vips", "group" },
	{ "ok_to_stop", "ok-to-stop" },
	{ "ok to stop", "ok-to-stop" },
	{ "show", "status" },
	{ "list", "status" },
	{ "ls", "status" },
	{ "info", "status" },
	{ "state", "status" },
	{ "health", "check" },
	{ "log", "events" },
	{ "logs", "events" },
	{ "history", "events" },
	{ "follow", "monitor" },
	{ "keygen", "key generate" },
	{ "genkey", "key generate" },
	{ "reload", "apply" },
	{ "showconf", "config" },
	{ "diff", "apply", HB_OPT_DIFF },
	{ "validate", "apply", HB_OPT_CHECK },
	{ "verify", "apply", HB_OPT_CHECK },
	{ "configtest", "apply", HB_OPT_CHECK },
	{ "config show", "config" },
	{ "config check", "apply", HB_OPT_CHECK },
	{ "config test", "apply", HB_OPT_CHECK },
	{ "config apply", "apply" },
	{ "maintenance for", "node maintenance for" },
	{ "maintenance end", "node maintenance end" },
	{ "maintenance off", "node maintenance end" },
	/* Without a time, it would switch the alarms off for good. */
	{ "maintenance", .advice = MAINTAIN },
	{ "drain", .advice = MAINTAIN
	  "; but that leaves a worker its jobs and gives it new ones, so for a worker see \"Drain a worker\" in Documentation/workers.rst"
	},
	{ "failover", .advice = MOVE },
	{ "switchover", .advice = MOVE },
	{ "set", .advice =
	  "'hbctl peer set NAME' changes a peer, and 'hbctl node set' this node"
	},
	{ "subscribe", .advice =
	  "'hbctl watch' prints who is alive, and 'hbctl monitor' each event" },
	{ "ping", .advice =
	  "'hbctl path show PEER' shows the round trip time and the losses" },
	{ "test", .advice = CHECK_FILE ", and 'hbctl check' the cluster" },
	{ "start", .advice = START },
	{ "restart", .advice = START },
	{ "join", .advice = START },
	{ "stop", .advice =
	  "'systemctl stop hb' takes this node out of the cluster (in a checkout: 'hbctl leave')"
	},
	{ "init", .advice =
	  "write /etc/hb/hb.conf as 'man hb.conf' shows, and run 'hbctl apply'"
	},
	{ "patroni status", .advice =
	  "'hbctl doctor' checks the set-up of Patroni" },
};

/* The number of words in @typed if the line begins with them, or else 0 */
static int begins_with(const struct hb_line *line, const char *typed)
{
	size_t len;
	int n;

	for (n = 0; *typed; n++, typed += len + !!typed[len]) {
		len = strcspn(typed, " ");
		if (n == line->n || strlen(line->v[n]) != len ||
		    strncasecmp(line->v[n], typed, len) != 0)
			return 0;
	}
	return n;
}

static void begin_anew(struct hb_line *line, int n, const char *words)
{
	size_t len;

	while (n--)
		hb_line_remove(line, 0);
	for (n = 0; *words; n++, words += len + !!words[len]) {
		len = strcspn(words, " ");
		hb_line_insert(line, n, words, len);
	}
}

int hb_habits_follow(struct hb_line *line, unsigned int *given)
{
	for (size_t i = 0; i < ARRAY_SIZE(habits); i++) {
		int n = begins_with(line, habits[i].typed);

		if (!n)
			continue;
		if (!habits[i].means)
			return hb_fail(HB_EXIT_USAGE,
				       "there is no command '%s'; %s",
				       habits[i].typed, habits[i].advice);
		begin_anew(line, n, habits[i].means);
		*given |= habits[i].opts;
	}
	if (line->n > 1 && begins_with(line, "status"))
		begin_anew(line, 1, "peer show");
	return 0;
}

const char *hb_habit_verb(const char *verb)
{
	static const char *const verbs[][2] = {
		{ "list", "show" }, { "ls", "show" }, { "status", "show" },
		{ "get", "show" }, { "info", "show" }, { "delete", "del" },
		{ "remove", "del" }, { "rm", "del" }, { "create", "add" },
		{ "gen", "generate" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(verbs); i++)
		if (!strcasecmp(verbs[i][0], verb))
			return verbs[i][1];
	return verb;
}
