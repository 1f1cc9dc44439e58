// SPDX-License-Identifier: GPL-2.0
/* hbctl wait: return when peers or a service are in a state. An event is only a
 * reason to look again, and so is the loss of events.
 */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "cli/cmd.h"
#include "cluster/roster.h"
#include "print/fmt.h"

/**
 * struct waiter - what the command waits for
 * @state: the state that all must have
 * @argc: number of @argv; 0 means all peers
 * @argv: the names
 * @reloaded: the module is new, and has not had all names yet
 * @changed: the node of all events since the last look, or empty for any node
 * @late: says who is in another state, or is empty
 */
struct waiter {
	struct hb *hb;
	__u64 state;
	int argc;
	char **argv;
	bool reloaded;
	char changed[HB_NAME_MAX + 1];
	char late[2 * HB_FMT_SIZE + 16];
};

/* Set @w->late. Returns an exit code. */
typedef int look_fn(struct waiter *w);

static void late_say(struct waiter *w, const char *name, const char *state)
{
	bool reads_badly = !strcmp(state, "left") || !strcmp(state, "init");

	snprintf(w->late, sizeof(w->late), "%s is still %s%s", name,
		 reads_badly ? "in the state " : "", state);
}

static bool peers_miss(struct waiter *w)
{
	const struct hb_list *peers = &w->hb->peers;

	if (!peers->n)
		late_say(w, "every peer", "missing");
	for (int i = 0; i < w->argc; i++)
		if (!hb_list_find(peers, HB_A_PEER_NAME, w->argv[i]) &&
		    !hb_is_self(w->hb, w->argv[i]))
			late_say(w, HB_TEXT(w->argv[i]), "missing");
	return *w->late;
}

static int look_at_peers(struct waiter *w)
{
	struct hb *hb = w->hb;
	int code = hb_read_named(hb, "wait", w->argc, w->argv);
	size_t i, n;

	if (code)
		return code;
	w->reloaded = w->reloaded && peers_miss(w);
	if (w->reloaded)
		return 0;
	code = hb_peers_pick(hb, w->argc, w->argv, &n);
	for (i = 0; !code && !*w->late && i < n; i++)
		if (hb_uint(hb->peers.v[i], HB_A_PEER_STATE) != w->state)
			late_say(w, HB_ATTR(hb->peers.v[i], HB_A_PEER_NAME),
				 hb_peer_is_withdrawn(hb->peers.v[i]) ?
				 "withdrawn" :
				 HB_ATTR(hb->peers.v[i], HB_A_PEER_STATE));
	return code;
}

/* The first look reads all nodes even for NODE:SERVICE, because that can also
 * be the name of a service. Later, only a node with an event can end the wait.
 */
static int look_at_service(struct waiter *w)
{
	int code = *w->changed ?
		   hb_read_services_of(w->hb, "service wait", w->changed) :
		   hb_read(w->hb, HB_SERVICES, "service wait", NULL);
	const struct hb_list list = w->hb->services;
	const char *name, *wanted = w->argv[0];
	char full[HB_FMT_SIZE];
	size_t i;

	snprintf(w->late, sizeof(w->late), "%s has the state %s on no node",
		 wanted, w->argv[w->argc - 1]);
	for (i = 0; i < list.n; i++) {
		name = hb_str(list.v[i], HB_A_SERVICE_NAME);
		snprintf(full, sizeof(full), "%s:%s",
			 hb_str(list.v[i], HB_A_SERVICE_NODE), name);
		if ((!strcmp(name, wanted) || !strcmp(full, wanted)) &&
		    hb_uint(list.v[i], HB_A_SERVICE_STATE) == w->state)
			*w->late = 0;
	}
	return code;
}

/* The member is in this state in each of its groups that can get there. In a
 * ring, the roster also knows the deaths that other nodes have confirmed.
 * Returns false if neither knows the member.
 */
static bool look_at_member(struct waiter *w, const struct hb_roster *roster,
			   const char *name)
{
	bool takeover = w->state == HB_MEMBER_STATE_TAKEOVER, found = false;
	const struct hb_listed *listed = hb_roster_find(roster, name);
	bool down = listed && listed->state == HB_ROSTER_DOWN;
	/* This node must not hear the member, but needs no votes. */
	__u64 state = down ? HB_MEMBER_STATE_SILENT : w->state;
	const struct hb_groups *groups = &w->hb->groups;
	const char *text = HB_TEXT(name);
	const struct hb_rec *group, *member;
	size_t i;

	for (i = 0; i < groups->list.n; i++) {
		group = groups->list.v[i];
		member = hb_member_find(&groups->members,
					hb_str(group, HB_A_GROUP_NAME), name);
		if (!member || !hb_group_judges(group, member) ||
		    (takeover && !hb_group_fences(group)))
			continue;
		found = true;
		if (hb_uint(member, HB_A_MEMBER_STATE) < state)
			late_say(w, text, HB_ATTR(member, HB_A_MEMBER_STATE));
	}
	if (listed && !found && !down)
		late_say(w, text, hb_roster_states[listed->state]);
	return found || listed;
}

static int look_at_members(struct waiter *w)
{
	int code = hb_read(w->hb, HB_GROUPS, "wait", NULL);
	struct hb_roster roster = { };
	const char *unknown = NULL;

	if (code)
		return code;
	if (w->state == HB_MEMBER_STATE_CONFIRMED)
		hb_roster_read_fresh(&roster);
	for (int i = 0; !unknown && i < w->argc; i++)
		if (!look_at_member(w, &roster, w->argv[i]))
			unknown = w->argv[i];
	free(roster.v);
	if (unknown && !w->reloaded)
		return hb_fail(HB_EXIT_NOSUCH,
			       "this node shares no group%s with '%s'",
			       w->state == HB_MEMBER_STATE_TAKEOVER ?
			       " that fences" : "", HB_TEXT(unknown));
	if (unknown)
		late_say(w, HB_TEXT(unknown), "missing");
	w->reloaded = unknown;
	return 0;
}

/* The state of a peer changes only with an event that has its name. */
static bool concerns(const struct waiter *w, look_fn *look,
		     const struct hb_event *event)
{
	if (look != look_at_peers || w->reloaded)
		return true;
	if (hb_event_type_id(event) != HB_EVENT_TYPE_STATE)
		return false;
	for (int i = 0; i < w->argc; i++)
		if (!strcmp(w->argv[i], hb_event_peer(event)))
			return true;
	return !w->argc;
}

static void change_note(struct waiter *w, const char *node, bool first)
{
	if (first)
		snprintf(w->changed, sizeof(w->changed), "%s", node);
	else if (strcmp(w->changed, node) != 0)
		*w->changed = 0;
}

/* Wait for a reason to look again, or until @deadline. Returns an exit code. */
static int next_event(struct waiter *w, look_fn *look, __u64 deadline)
{
	const char *verb = look == look_at_service ? "service wait" : "wait";
	struct hb_conn *conn = w->hb->conn;
	struct pollfd pfd = { hb_fd(conn), POLLIN };
	const struct hb_event *event;
	bool looks = false;
	int ms, ret = 0;

	*w->changed = 0;
	while (!looks && !ret && (ms = hb_time_left(deadline))) {
		/* Votes that count again cause no second event, and a new group
		 * may cause none.
		 */
		if (look == look_at_members)
			ms = hb_look_ms(ms);
		if (poll(&pfd, 1, ms) <= 0)
			break;
		while ((ret = hb_next_event(conn, &event)) > 0) {
			change_note(w, ret == HB_EVENT ? hb_event_peer(event) :
							 "", !looks);
			looks |= ret != HB_EVENT || concerns(w, look, event);
		}
	}
	return ret ? hb_request_fail(conn, verb, NULL) : 0;
}

static int timeout_fail(const struct waiter *w)
{
	return hb_fail(HB_EXIT_TIMEOUT, "%s after %s", w->late,
		       HB_DURATION(w->hb->opts.duration_ns));
}

static int state_await(struct waiter *w, look_fn *look, __u64 deadline)
{
	bool waits = false;
	int code, left;

	do {
		left = hb_time_left(deadline);
		*w->late = 0;
		code = look(w);
		if (code || !*w->late)
			return code;
		if (!waits)
			hb_subscriber_protect(w->hb);
		waits = true;
		code = next_event(w, look, deadline);
	} while (!code && left);
	return code ?: timeout_fail(w);
}

/* The pause comes first, because a module that is going may still be listed. */
static int module_await(struct waiter *w, __u64 deadline)
{
	int err, left;

	w->reloaded = true;
	*w->changed = 0;
	do {
		left = hb_time_left(deadline);
		poll(NULL, 0, hb_look_ms(left));
		err = hb_module_rejoin(w->hb->conn);
	} while (err == -ENOPKG && left);
	if (err != -ENOPKG)
		return hb_request_result(w->hb->conn, err, "wait", NULL);
	late_say(w, "module hb", "missing");
	return timeout_fail(w);
}

static int wait_for(struct hb *hb, look_fn *look, __u64 state, int argc,
		    char **argv)
{
	__u64 deadline = hb_deadline(hb->opts.duration_ns);
	struct waiter w = { hb, state, argc, argv };
	const struct hb_event *event;
	int code;

	/* A subscription begins with HB_READ_PEERS, and the first look is the
	 * answer to that.
	 */
	if (hb_subscribe(hb->conn, HB_NOW) ||
	    hb_next_event(hb->conn, &event) < 0)
		return hb_request_fail(hb->conn, "wait", NULL);
	do {
		code = state_await(&w, look, deadline);
		if (code != HB_EXIT_ABSENT)
			return code;
		code = module_await(&w, deadline);
	} while (!code);
	return code;
}

static int self_count(struct hb *hb, int argc, char **argv)
{
	int n = 0;

	while (argc--)
		n += hb_is_self(hb, argv[argc]);
	return n;
}

/* A peer can be called "ALL". */
static bool means_all(struct hb *hb, const char *word)
{
	struct hb_peer *peer = NULL;
	bool all = !strcmp(word, "all") ||
		   (!strcasecmp(word, "all") &&
		    hb_get_peer(hb->conn, word, &peer));

	hb_peer_free(peer);
	return all;
}

/* STATE NAME...|all */
int hb_wait(struct hb *hb, int argc, char **argv)
{
	static const char *const words[] = {
		"up", "down", "left", "confirmed", "takeover",
	};
	static const struct {
		look_fn *look;
		__u64 state;
	} goals[] = {
		{ look_at_peers, HB_STATE_UP },
		{ look_at_peers, HB_STATE_DOWN },
		{ look_at_peers, HB_STATE_LEFT },
		{ look_at_members, HB_MEMBER_STATE_CONFIRMED },
		{ look_at_members, HB_MEMBER_STATE_TAKEOVER },
	};
	static const struct hb_names names = { "state", 5, words };
	__u64 i;
	int self;

	if (hb_enum_word(&names, argv[0], &i))
		return HB_EXIT_USAGE;
	argc--;
	if (goals[i].look == look_at_peers) {
		if (argc == 1 && means_all(hb, argv[1]))
			argc = 0;
		/* A node that can ask is up. */
		self = self_count(hb, argc, argv + 1);
		if (self && goals[i].state != HB_STATE_UP)
			return hb_fail(HB_EXIT_NOSUCH,
				       "this node cannot see its own end; wait on another node");
		if (self && self == argc)
			return 0;
	}
	return wait_for(hb, goals[i].look, goals[i].state, argc, argv + 1);
}

/* SERVICE state STATE */
int hb_service_wait(struct hb *hb, int argc, char **argv)
{
	static const struct hb_param words[] = { { "state" }, { } };
	__u64 state;

	if (!hb_param_find(words, argv[1], "word"))
		return HB_EXIT_USAGE;
	return hb_service_word(argv[2], &state) ?:
	       wait_for(hb, look_at_service, state, argc, argv);
}
