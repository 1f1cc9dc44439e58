/* SPDX-License-Identifier: GPL-2.0 */
/* What commands share: options, the output, the session, how they fail. */
#ifndef HBCTL_CMD_H
#define HBCTL_CMD_H

#include "base/guess.h"
#include "cli/opts.h"
#include "cli/param.h"
#include "print/out.h"
#include "state/groups.h"
#include "state/peers.h"
#include "state/services.h"

/* The lists are what hb_read() has read. They last until the command ends. */
struct hb {
	struct hb_opts opts;
	struct hb_out out;
	struct hb_conn *conn;
	struct hb_list node, stats, peers, path_stats, services;
	struct hb_groups groups;
	bool ran;	/* the command line was right, and the command began */
};

/* A command takes the words behind its object and verb, and returns the exit
 * code. The table in main.c has checked their number.
 */
typedef int hb_cmd_fn(struct hb *hb, int argc, char **argv);

/**
 * struct hb_cmd - a command
 * @object: first word, NULL for no word at all
 * @verb: second word, NULL if the object has none
 * @run: carries it out
 * @args: what the words behind them are
 * @help: one line
 * @opts: options of enum hb_opt that it knows, and the flags of main.c
 * @least: number of words that it needs
 * @most: number of words that it takes
 * @missing: the error without words, and with too few if that is another one
 */
struct hb_cmd {
	const char *object;
	const char *verb;
	hb_cmd_fn *run;
	const char *args;
	const char *help;
	unsigned int opts;
	int least, most;
	const char *missing[2];
};

#define HB_USAGE	"usage: hbctl [OPTIONS] [OBJECT [VERB [WORDS]]]\n"

/* summary.c: for --help. The last of the @commands is empty. */
void hb_summary_print(const struct hb_cmd *commands);

hb_cmd_fn hb_overview, hb_node_show, hb_node_set, hb_node_maintenance,
	hb_node_del, hb_node_machine, hb_node_yield, hb_leave, hb_ok_to_stop;
hb_cmd_fn hb_peer_show, hb_peer_add, hb_peer_set, hb_peer_del, hb_peer_enable,
	hb_peer_disable, hb_peer_maintenance;
hb_cmd_fn hb_path_show, hb_path_add, hb_path_set, hb_path_del;
hb_cmd_fn hb_service_show, hb_service_wait, hb_service_run, hb_service_add,
	hb_service_set, hb_service_del;
hb_cmd_fn hb_group, hb_lease, hb_members, hb_apply, hb_config, hb_key_generate;
hb_cmd_fn hb_events, hb_monitor, hb_workers, hb_wait, hb_move, hb_top;
hb_cmd_fn hb_watch, hb_workers_show, hb_module_reload;
hb_cmd_fn hb_stats, hb_check, hb_metrics, hb_tune, hb_doctor, hb_patroni_setup;

int hb_netns_enter(const char *name);
/* Whether @name is a number that leads to no other network namespace */
bool hb_netns_is_mere_number(const char *name);

/* Parts of the commands that others use. Those that return int return an exit
 * code, and have printed that @verb has failed for the object @name or NULL.
 */
enum hb_part {
	HB_NODE = 0x1,		/* a list of one */
	HB_STATS = 0x2,		/* likewise; the node points to it */
	HB_PEERS = 0x4,		/* all, or the one called @name */
	HB_PATH_STATS = 0x8,	/* the paths of the peers point to them */
	HB_SERVICES = 0x10,
	HB_GROUPS = 0x20,
};

/* read.c. With --stats, the node and the peers come with their counters. */
int hb_read(struct hb *hb, unsigned int parts, const char *verb,
	    const char *name);
/* Read only the services of @node. The empty name means this node. */
int hb_read_services_of(struct hb *hb, const char *verb, const char *node);
/* These need the node, and read a whole list if that costs less. The first one
 * reads the peers that are members of the groups. The second one reads the
 * services of this node, and of the first @n peers.
 */
int hb_read_members(struct hb *hb, const char *verb);
int hb_read_services_of_peers(struct hb *hb, const char *verb, size_t n);
void hb_forget(struct hb *hb);
/* Send the request, and print a warning of the kernel too. */
int hb_ask(struct hb *hb, struct hb_list *reply, const char *verb,
	   const char *name);

/* names.c */
bool hb_is_self(struct hb *hb, const char *name);
/* If the last request found no peer @name, say what the word is instead. */
void hb_name_hint(struct hb *hb, const char *name);
/* Read the peers that @argv names. If it names none, or has a word that is
 * neither a peer nor this node, this reads all peers.
 */
int hb_read_named(struct hb *hb, const char *verb, int argc, char **argv);
/* Among the peers that have been read, move the @n that @argv names to the
 * front. The name of this node is skipped, because one script runs on all
 * nodes. Without any other name, all peers are meant.
 */
int hb_peers_pick(struct hb *hb, int argc, char **argv, size_t *n);

/* With --json, a command that has nothing to show prints an empty array. */
static inline void hb_print_done(struct hb *hb)
{
	hb_out_array(&hb->out, NULL);
	hb_out_array_end(&hb->out);
}

/* For a request about a peer or its paths */
static inline void hb_put_force(struct hb *hb)
{
	if (hb->opts.given & HB_OPT_FORCE)
		hb_put_flag(hb->conn, HB_A_PEER_FORCE);
}

/* events.c. Without since or --since, @seq stays as it is. */
int hb_since_find(struct hb *hb, int argc, char **argv, __u64 *seq);
int hb_events_read(struct hb *hb, __u64 since, struct hb_list *pages);
/* monitor.c. HB_NOW begins with a snapshot. */
int hb_monitor_from(struct hb *hb, __u64 since);
/* subscriber.c */
void hb_subscriber_protect(struct hb *hb);
void hb_subscriber_buffer(struct hb *hb);

/* The timeout of poll(), at most @left, for a change that causes no event */
static inline int hb_look_ms(int left)
{
	return left < 0 || left > 100 ? 100 : left;
}

/* move.c */
int hb_yield_set(struct hb *hb, const char *group, bool yields);

void hb_roster_brief(void);
void hb_peers_print(struct hb *hb, const char *key);
void hb_paths_explain(struct hb *hb);
int hb_service_word(const char *word, __u64 *state);

#endif
