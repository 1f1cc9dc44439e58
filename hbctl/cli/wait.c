// SPDX-License-Identifier: GPL-2.0
/* hbctl wait: return when peers or a service are in a state. Each event is a
 * reason to look again, so lost events do no harm.
 */
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "cli/cmd.h"
#include "cluster/roster.h"
#include "print/fmt.h"

/* Are all in this state? If not, @late says who is in another one. Returns an
 * exit code.
 */
typedef int look_fn(struct hb *hb, __u64 state, int argc, char **argv,
		    char *late, size_t size);

static void late_say(char *late, size_t size, const char *name,
		     const char *state)
{
	bool reads_badly = !strcmp(state, "left") || !strcmp(state, "init");

	snprintf(late, size, "%s is still %s%s", name,
		 reads_badly ? "in the state " : "", state);
}

static int look_at_peers(struct hb *hb, __u64 state, int argc, char **argv,
			 char *late, size_t size)
{
	size_t i, n;
	int code = hb_peers_pick(hb, "wait", argc, argv, &n);

	*late = 0;
	for (i = 0; !code && !*late && i < n; i++)
		if (hb_uint(hb->peers.v[i], HB_A_PEER_STATE) != state)
			late_say(late, size,
				 HB_ATTR(hb->peers.v[i], HB_A_PEER_NAME),
				 hb_peer_is_withdrawn(hb->peers.v[i]) ?
				 "withdrawn" :
				 HB_ATTR(hb->peers.v[i], HB_A_PEER_STATE));
	return code;
}

static int look_at_service(struct hb *hb, __u64 state, int argc, char **argv,
			   char *late, size_t size)
{
	int code = hb_read(hb, HB_SERVICES, "service wait", NULL);
	const struct hb_list list = hb->services;
	char full[HB_FMT_SIZE];
	const char *name;
	size_t i;

	snprintf(late, size, "%s has the state %s on no node", argv[0],
		 argv[argc - 1]);
	for (i = 0; i < list.n; i++) {
		name = hb_str(list.v[i], HB_A_SERVICE_NAME);
		snprintf(full, sizeof(full), "%s:%s",
			 hb_str(list.v[i], HB_A_SERVICE_NODE), name);
		if ((!strcmp(name, argv[0]) || !strcmp(full, argv[0])) &&
		    hb_uint(list.v[i], HB_A_SERVICE_STATE) == state)
			*late = 0;
	}
	return code;
}

/* The member is in this state in each of its groups that can get there. In a
 * ring, the roster also knows the deaths that other nodes have confirmed.
 */
static int look_at_member(const struct hb_groups *groups,
			  const struct hb_roster *roster, __u64 state,
			  const char *name, char *late, size_t size)
{
	bool takeover = state == HB_MEMBER_STATE_TAKEOVER, found = false;
	const struct hb_listed *listed = hb_roster_find(roster, name);
	bool down = listed && listed->state == HB_ROSTER_DOWN;
	const char *text = HB_TEXT(name);
	const struct hb_rec *group, *member;
	size_t i;

	/* This node must not hear the member, but needs no votes. */
	if (down)
		state = HB_MEMBER_STATE_SILENT;
	for (i = 0; i < groups->list.n; i++) {
		group = groups->list.v[i];
		member = hb_member_find(&groups->members,
					hb_str(group, HB_A_GROUP_NAME), name);
		if (!member || !hb_group_judges(group, member) ||
		    (takeover && !hb_group_fences(group)))
			continue;
		found = true;
		if (hb_uint(member, HB_A_MEMBER_STATE) < state)
			late_say(late, size, text,
				 HB_ATTR(member, HB_A_MEMBER_STATE));
	}
	if (found || down)
		return 0;
	if (!listed)
		return hb_fail(HB_EXIT_NOSUCH,
			       "this node shares no group%s with '%s'",
			       takeover ? " that fences" : "", text);
	late_say(late, size, text, hb_roster_states[listed->state]);
	return 0;
}

static int look_at_members(struct hb *hb, __u64 state, int argc, char **argv,
			   char *late, size_t size)
{
	struct hb_roster roster = { };
	int code = hb_read(hb, HB_GROUPS, "wait", NULL);

	if (state == HB_MEMBER_STATE_CONFIRMED)
		hb_roster_read_fresh(&roster);
	*late = 0;
	while (!code && argc--)
		code = look_at_member(&hb->groups, &roster, state, *argv++,
				      late, size);
	free(roster.v);
	return code;
}

/* Wait for an event. Returns an exit code. */
static int next_event(struct hb_conn *conn, int ms)
{
	struct pollfd pfd = { hb_fd(conn), POLLIN };

	if (poll(&pfd, 1, ms) <= 0 || !hb_events_skip(conn))
		return 0;
	return hb_request_fail(conn, "wait", NULL);
}

static int wait_for(struct hb *hb, look_fn *look, __u64 state, int argc,
		    char **argv)
{
	__u64 deadline = hb_deadline(hb->opts.duration_ns);
	char late[2 * HB_FMT_SIZE + 16];
	bool waits = false;
	int code, left;

	if (hb_subscribe(hb->conn, HB_NOW))
		return hb_request_fail(hb->conn, "wait", NULL);
	do {
		left = hb_time_left(deadline);
		code = look(hb, state, argc, argv, late, sizeof(late));
		if (code || !*late)
			return code;
		if (!waits)
			hb_subscriber_protect(hb);
		waits = true;
		/* Votes that count again cause no second event. */
		if (look == look_at_members && (left < 0 || left > 100))
			left = 100;
		code = left ? next_event(hb->conn, left) : 0;
	} while (!code && left);
	if (code)
		return code;
	return hb_fail(HB_EXIT_TIMEOUT, "%s after %s", late,
		       HB_DURATION(hb->opts.duration_ns));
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
