/* SPDX-License-Identifier: GPL-2.0 */
/* hb-act carries out the actions of the cluster file when a node dies. Each
 * file calls only the files that follow it here, the actions, and the rules.
 */
#ifndef HB_ACT_H
#define HB_ACT_H

#include "base/helper.h"
#include "cluster/cluster.h"
#include "integrations/act/actions/action.h"
#include "integrations/act/rules.h"
#include "runtime/daemon.h"
#include "state/daemons.h"
#include "state/groups.h"

struct sd_bus;

/**
 * struct job - one action for one node
 * @action: what to do
 * @node: the node for which it acts
 * @down: it was last asked to act, and not to undo that
 * @in_force: it has acted, and has not undone that yet
 * @runs: it waits for another program
 * @tries: a trial waits for another program
 * @routed: routes.c has decided on it since hb-act began
 * @yields: the journal knows that it spares the address of a worker
 * @retry_ns: when to repeat a failed action, or 0
 * @faults: the reason for each kind of fault, or NULL
 * @hold: how it keeps a node out that hb does not hear, or NULL
 */
struct job {
	const struct hb_action *action;
	struct node *node;
	bool down, in_force, runs, tries, routed, yields;
	__u64 retry_ns;
	char *faults[HB_FAULT_KINDS], *hold;
};

/* Targets of a node in systemd, and what has to happen to each */
enum target { TARGET_UP, TARGET_DOWN, TARGET_LEFT, TARGETS };
enum want { WANT_KEEP, WANT_START, WANT_STOP };

/**
 * struct node - a node of the file or the roster, or a service on one node
 * @name: NODE or NODE:SERVICE
 * @act: the table that it is in
 * @next: the next entry in the table, where the services of a node follow it
 * @host: the node of a service, or else the node itself
 * @section: the section of the node
 * @member: the same if it comes from the roster, or else NULL
 * @router: the section that has @section if this is a router, or else NULL
 * @displaced: a living member has the address of this member
 * @heard_at: with Address=any, where its last heartbeat came from
 * @service: section of the service, or NULL
 * @state: what hb-act has last done for it
 * @left: it said goodbye, or -1 if this needs another look
 * @away: it has left, or is silent in a maintenance
 * @cut_off: it has left in a way after which it answers nothing more
 * @withheld: its actions wait, and the journal has been told why
 * @recorded: its death belongs into the record that outlasts a boot
 * @settled: @recorded does not only come from that record
 * @due: the next round has to read this peer and its services
 * @held_ns: when the judge last held them back
 * @acted_ns: when hb-act handled its last death
 * @late_ns: how late the kernel was when it last judged the node
 * @round: the last one in which the kernel had it
 * @up_round: the last one in which it was a peer that is up
 * @routes_round: the last one in which routes.c has seen it
 * @routes_cause: what it was then, as in "down"
 * @dead_paths: where it did not answer then, although it was up
 * @unknown_ns: the time since which such a host tells nothing of this service,
 *	or 0
 * @jobs: its actions
 * @n_jobs: number of @jobs
 * @want: the wanted state of its targets, not sent yet
 * @unsent: the targets that needed no stop, because systemd had not loaded them
 * @calls: that systemd has not answered
 */
struct node {
	char name[2 * (HB_NAME_MAX + 1)];
	struct act *act;
	struct node *next, *host;
	const struct hb_node_section *section;
	struct hb_node_section *member;
	const struct hb_router_section *router;
	bool displaced;
	struct hb_addr heard_at;
	const struct hb_service_section *service;
	enum node_state state;
	int left;
	bool away, cut_off, withheld, recorded, settled, due;
	__u64 held_ns, acted_ns, late_ns, round, up_round, unknown_ns;
	__u64 routes_round;
	const char *routes_cause;
	struct hb_addrs dead_paths;
	struct job *jobs;
	size_t n_jobs;
	enum want want[TARGETS];
	bool unsent[TARGETS];
	unsigned int calls;
};

/**
 * struct deaths - the record of deaths
 * @writer: the process of writer.c
 * @loaded: that process has sent the record
 * @unsent: it lacks a change
 */
struct deaths {
	struct hb_helper writer;
	bool loaded, unsent;
};

/**
 * struct reads - what the last list of all peers still tells
 * @current: the table agrees with the kernel, except for the nodes that are due
 * @n_peers: the length of that list
 * @has_outsiders: it had a peer that the table lacks
 * @roster_ns: when the roster of that time was written
 */
struct reads {
	bool current;
	size_t n_peers;
	bool has_outsiders;
	__u64 roster_ns;
};

/**
 * struct act - the table of nodes, and what they share
 * @daemon: the runtime
 * @cluster: the file
 * @self: section of this node, or NULL; only known if the file has sites
 * @nodes: the first one
 * @last: the last one
 * @tree: all by name, for tsearch()
 * @targets: NULL without systemd
 * @deaths: the record of deaths
 * @reads: see reads.c
 * @round: counts the rounds
 * @dry_run: print actions instead
 * @resumed: jobs_resume() has run
 * @roams: the file has workers with Address=any
 * @incarnation: the incarnation of this node
 * @saved: the event that /run/hb names as the next one
 * @keep_ns: when to look whether actions have been erased
 * @try_ns: when to try all actions, or 0 before the first time
 * @trials: that have not ended
 * @touched: publishes the faults, or NULL if none has changed
 * @unloadable: the units of targets that systemd cannot load
 * @n_unloadable: their number
 * @strangers: where the workers are that neither the file nor the roster has
 * @n_strangers: their number
 * @roster: the roster as it was last read
 * @roster_round: one more than the last round that has looked at its file
 * @roster_is_new: the members have not got its addresses yet
 * @roster_is_watched: a change of its file causes a round
 */
struct act {
	struct daemon *daemon;
	struct hb_cluster cluster;
	const struct hb_node_section *self;
	struct node *nodes, *last;
	void *tree;
	struct targets *targets;
	struct deaths deaths;
	struct reads reads;
	__u64 round;
	bool dry_run, resumed, roams;
	__u64 incarnation, saved;
	__u64 keep_ns, try_ns;
	size_t trials;
	sd_event_source *touched;
	char **unloadable;
	size_t n_unloadable;
	struct hb_addr *strangers;
	size_t n_strangers;
	struct hb_roster roster;
	__u64 roster_round;
	bool roster_is_new, roster_is_watched;
};

#define for_each_node(node, act) \
	for (auto node = (act)->nodes; (node); (node) = (node)->next)
#define for_each_job(job, node)	hb_for_each(job, (node)->jobs, (node)->n_jobs)

/* The TCP port of a service. 0 means all ports of the node. */
static inline unsigned int node_port(const struct node *node)
{
	return node->service ? node->service->port.val : 0;
}

/* Its actions are in force, or were until the last hb-act ended. */
static inline bool node_is_gone(const struct node *node)
{
	return state_rules[node->state].dead || node->state == NODE_OUT;
}

/**
 * struct view - what this round reads of the kernel
 * @whole: all peers and services, as the judge needs them
 * @names: or else only those of these nodes
 * @n_names: their number
 * @peers: the peers
 * @nodes: the node of each of @peers, or NULL
 * @groups: all groups
 */
struct view {
	bool whole;
	const char **names;
	size_t n_names;
	struct hb_list peers;
	struct node **nodes;
	struct hb_groups groups;
};

/* round.c: compare the kernel with the table. Returns an exit code. */
int round_run(struct act *act);

/* reads.c: which peers a round reads. @event is NULL if events are lost. */
void reads_note(struct act *act, const struct hb_event *event);
/* Begin a round, and fill in @view up to its names, which need free(). */
void reads_plan(struct act *act, struct view *view);

/* news.c: show the nodes that are no peers what the roster says. */
void news_take(struct act *act);

/* facts.c: collect the facts about a death, and ask the judge. */
struct decision facts_judge_peer(const struct node *node,
				 const struct view *view, size_t index);
struct decision facts_judge_recalled(const struct node *node,
				     const struct view *view, size_t index);
struct decision facts_judge_member(const struct node *node,
				   const struct hb_listed *listed);
struct decision facts_judge_service(const struct node *node);

/* deaths.c: the deaths that outlast a boot. @state is that of the peer. */
void deaths_open(struct act *act);
/* Take over the text of the file, which this changes. */
void deaths_parse(struct act *act, char *text);
/* Did the node die before the boot, and has nothing been done for it since? */
bool deaths_recall(const struct node *node, enum hb_state state);
/* After the node's step */
void deaths_see(struct node *node, enum hb_state state);
/* After all steps of a round. This never waits. */
void deaths_save(struct act *act);

#define DEATHS_FILE	"/var/lib/hb/dead"

/* writer.c */
void writer_serve(void *data, int sk);
/* Neither waits. The first returns an errno, and the second NULL or a text. */
int writer_send(int sk, const char *text);
char *writer_receive(int sk);
/* The text of the file. This waits for the disk. Both texts need free(). */
char *writer_read(void);

/* node.c. If node_see() returns true, the node needs node_sentence(). */
bool node_see(struct node *node, enum observed seen);
void node_sentence(struct node *node, struct decision decision);
void node_left(struct node *node, bool left);

/* routes.c: do or undo the actions on routes, which need no judge. */
void routes_see(struct node *node, const struct hb_rec *peer);

/* job.c: do or undo the actions of a node, as its state asks. */
void jobs_run(struct node *node);
void job_start(struct job *job, bool down);
const struct action_ops *job_kind(const struct job *job);
/* Does routes.c decide on it, instead of the state of its node? */
bool job_is_routed(const struct job *job);
/* Undo the actions on its addresses, although the node is still gone. */
void jobs_release(struct node *node);
/* Repeat what has failed or has been erased, and try all actions, when due. */
void jobs_tend(struct act *act);
/* Continue where the last hb-act has ended. */
void jobs_resume(struct act *act);

/* holder.c: follow the floating addresses that this node holds. */
void holder_take(struct act *act, const struct hb_groups *groups);
/* The module has gone, and the addresses with it. */
void holder_end(const struct act *act);

/* settled.c: have the lists of members stored that have settled. */
void settled_take(struct act *act, const struct hb_groups *groups);

/* pulse.c: begin to give the kernel a pulse, unless that has begun. */
void pulse_start(void);

#define HOLDER_FOLDER	"/run/hb/holder"
#define HOLDER_PREFIX	"hb-holder@"

/* targets.c: the targets of systemd; without systemd, nothing happens. */
void targets_open(struct act *act);
void target_want(struct node *node, enum target target, bool start);
void targets_send(struct act *act);
/* Start or stop the target of a group's holder. Returns false if it has to wait
 * for the next round.
 */
bool target_of_holder(struct act *act, const char *group, bool start);
/* Restart it and its units, if it is active. The result is the same. */
bool target_of_holder_restart(struct act *act, const char *group);

/* links.c: the units that are linked to the targets. Clear the list, add the
 * folder @name of each target, and then try them, now and after each change.
 */
void links_clear(void);
void links_add(const struct act *act, const char *parent, const char *name);
void links_try(struct act *act, struct sd_bus *bus);

/* faults.c: @why is NULL if the job does not have this fault. */
void fault_set(struct job *job, enum hb_fault_kind kind, const char *why);
/* @rest is NULL if the job keeps no node out, or else as task.why. */
void hold_set(struct job *job, const char *rest);
/* Replace @act->unloadable, which takes over the list and its names. */
void faults_of_units(struct act *act, char **units, size_t n);
/* The action as in the file, for HB_FMT() */
const char *job_text(const struct job *job, char *buf, size_t size);
/* Publish the faults soon. */
void faults_touch(struct act *act);

/* addresses.c: what an action for this node may hit */
struct selector addresses_find(const struct node *node, enum scope scope);
/* Note where the kernel's @peers with Address=any are. */
void addresses_follow(struct act *act, const struct hb_list *peers);
/* Set @act->self. Returns an exit code. */
int addresses_find_self(struct act *act);

/* marks.c: the files in /run/hb, from which the next hb-act continues */
void marks_load(struct act *act);
void mark_set(const struct node *node, enum mark mark, bool exists);
/* Save whether something is left to do for the node. */
void mark_busy_update(const struct node *node);
/* The next event that the journal needs */
__u64 marks_event_load(struct act *act);
void marks_event_save(struct act *act);

/* members.c: the roster, which stays the same during a round */
const struct hb_roster *members_roster(struct act *act);
/* As table_find(), but a router or a member of the roster enters the table. */
struct node *members_need(struct act *act, const char *name);
void members_watch(struct act *act);

/* journal.c: messages about a node; see hb-act(8) */
enum journal_kind { JOURNAL_ACTION, JOURNAL_WITHHELD, JOURNAL_FAILED };
void __printf(3, 4) journal_say(enum journal_kind kind, const char *name,
				const char *fmt, ...);
void journal_event(const struct hb_rec *event);

/* table.c */
void table_make(struct act *act);
struct node *table_add(struct act *act, const struct hb_node_section *section);
struct node *table_find(const struct act *act, const char *name);

#endif
