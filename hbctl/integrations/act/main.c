// SPDX-License-Identifier: GPL-2.0
/* hb-act: when a node dies, carry out the actions of the cluster file. Events
 * say that something changed. What to do follows from the state of the peers
 * then, so the death of a node that is back already causes no action.
 */
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "integrations/act/act.h"
#include "runtime/file.h"
#include "runtime/status.h"
#include "state/peers.h"

#define USAGE	"[--dry-run] [FILE] | --stopped"

static void events_lost(void *, __u64 from, __u64 to, bool lost)
{
	if (lost)
		hb_warn("events %llu to %llu are lost", from, to);
}

/* jobs_resume() comes before the first round, and has to spare the workers. */
static int workers_find(struct act *act)
{
	struct hb_list peers = { };
	int code;

	act->roams = act->cluster.workers_roam.val;
	hb_for_each_node(section, &act->cluster)
		act->roams |= hb_node_roams(section);
	if (!act->roams)
		return 0;
	code = hb_list_read(act->daemon->conn, HB_CMD_PEER_GET, "peers", NULL,
			    &peers);
	if (!code)
		addresses_follow(act, &peers);
	hb_list_free(&peers);
	return code;
}

static int act_resume(struct act *act)
{
	int code = workers_find(act);

	act->resumed = !code;
	if (!code)
		jobs_resume(act);
	return code;
}

static int act_start(struct daemon *daemon)
{
	const char *file = daemon->words[0] ?: HB_CLUSTER_FILE;
	struct act *act = daemon->data;
	int code;

	act->daemon = daemon;
	code = hb_cluster_start(&act->cluster, file) ?:
	       addresses_find_self(act);
	if (code)
		return code;
	act->dry_run = daemon->option || act->cluster.dry_run.val;
	status_trying(true);
	daemon_file_loaded(&act->cluster, act->dry_run);
	/* A dry run in a pipeline ends with its reader. */
	if (daemon->option)
		signal(SIGPIPE, SIG_DFL);
	table_make(act);
	marks_load(act);
	members_watch(act);
	/* After an incomplete list, the first round tries again. */
	code = act_resume(act);
	if (code && code != HB_EXIT_AGAIN)
		return code;
	tcp_prepare();
	hb_on_gap(daemon->conn, events_lost, NULL);
	daemon->since = marks_event_load(act);
	targets_open(act);
	deaths_open(act);
	return 0;
}

static void act_event(struct daemon *daemon, const struct hb_event *event)
{
	struct hb_rec *rec;
	struct node *node;

	reads_note(daemon->data, event);
	if (!event)
		return;
	rec = hb_event_rec(event);
	node = table_find(daemon->data, hb_event_peer(event));
	if (node && hb_uint(rec, HB_A_EVENT_TYPE) == HB_EVENT_TYPE_STATE)
		node->late_ns = hb_uint(rec, HB_A_EVENT_LATE_NS);
	journal_event(rec);
}

static int act_round(struct daemon *daemon)
{
	struct act *act = daemon->data;

	marks_event_save(act);
	return (act->resumed ? 0 : act_resume(act)) ?: round_run(act);
}

/* If the file is right, hb-act starts again and repeats all actions, because
 * they may be new. Nothing that the old file asked for goes on.
 */
static void act_reload(struct daemon *daemon)
{
	struct act *act = daemon->data;

	if (!daemon_file_is_right(act->cluster.file))
		return;
	for_each_node(node, act)
		if (node->state != NODE_NEW)
			mark_set(node, MARK_BUSY, true);
	daemon_restart(daemon);
}

/* This needs neither the file nor the module. */
static int stopped_start(struct daemon *daemon)
{
	struct hb_daemon other;

	hb_daemon_read(&other, "hb-act", NULL);
	hb_daemon_free(&other);
	if (other.reports)
		return hb_fail(HB_EXIT_KERNEL,
			       "hb-act runs, and would pause the checks again; stop it first");
	daemon_exit(daemon, haproxy_release(daemon));
	return 0;
}

int main(int argc, char **argv)
{
	static const struct daemon_ops ops = {
		.name = "hb-act",
		.usage = USAGE,
		.option = "--dry-run",
		.most = 1,
		.start = act_start,
		.event = act_event,
		.round = act_round,
		.reload = act_reload,
	}, stopped = {
		.name = "hb-act",
		.usage = USAGE,
		.option = "--stopped",
		.start = stopped_start,
	};
	static struct act act = {
		.deaths.writer = { "hb-act-writer", writer_serve, -1, true },
	};
	int code;

	if (argc > 1 && !strcmp(argv[1], stopped.option))
		return daemon_main(&stopped, NULL, argc, argv);
	/* The kernel reaps the writer, also after a reload of hb-act. */
	signal(SIGCHLD, SIG_IGN);
	code = hb_helper_start(&act.deaths.writer, NULL) ?:
	       daemon_main(&ops, &act, argc, argv);
	if (code == HB_EXIT_ABSENT)
		holder_end(&act);
	return code;
}
