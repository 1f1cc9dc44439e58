// SPDX-License-Identifier: GPL-2.0
/* hbctl wait: return when peers or a service are in a state. Each event is a
 * reason to look again, so lost events do no harm.
 */
#include <poll.h>
#include <string.h>

#include "event.h"
#include "fmt.h"

static int parse_state(const char *word, __u64 *state)
{
	const struct hb_attr *attr =
		&hb_operations[HB_CMD_PEER_GET].set->attrs[HB_A_PEER_STATE];
	struct hb_guess guess;

	hb_guess_start(&guess, word);
	for (*state = HB_STATE_UP; *state <= HB_STATE_LEFT; ++*state) {
		if (!strcmp(attr->names->v[*state], word))
			return 0;
		hb_guess_try(&guess, attr->names->v[*state]);
	}
	return hb_guess_fail(&guess, "state");
}

/* Are all in this state? If not, @late says who is in another one. Returns an
 * exit code.
 */
typedef int look_fn(struct hb *hb, __u64 state, int argc, char **argv,
		    char *late, size_t size);

static int look_at_peers(struct hb *hb, __u64 state, int argc, char **argv,
			 char *late, size_t size)
{
	char name[HB_FMT_SIZE], is[HB_FMT_SIZE];
	struct hb_list peers = { };
	size_t i, n;
	int code = hb_peers_pick(hb, "wait", argc, argv, &peers, &n);

	*late = 0;
	for (i = 0; !code && !*late && i < n; i++) {
		if (hb_uint(peers.v[i], HB_A_PEER_STATE) == state)
			continue;
		hb_fmt_attr(peers.v[i], HB_A_PEER_NAME, name, sizeof(name));
		hb_fmt_attr(peers.v[i], HB_A_PEER_STATE, is, sizeof(is));
		snprintf(late, size, "%s is still %s", name, is);
	}
	hb_list_free(&peers);
	return code;
}

static int look_at_service(struct hb *hb, __u64 state, int argc, char **argv,
			   char *late, size_t size)
{
	struct hb_list list = { };
	int code = hb_services_read(hb, "service wait", &list);
	char full[HB_FMT_SIZE];
	const char *name;
	size_t i;

	snprintf(late, size, "%s is %s on no node", argv[0], argv[argc - 1]);
	for (i = 0; i < list.n; i++) {
		name = hb_str(list.v[i], HB_A_SERVICE_NAME);
		snprintf(full, sizeof(full), "%s:%s",
			 hb_str(list.v[i], HB_A_SERVICE_NODE), name);
		if ((!strcmp(name, argv[0]) || !strcmp(full, argv[0])) &&
		    hb_uint(list.v[i], HB_A_SERVICE_STATE) == state)
			*late = 0;
	}
	hb_list_free(&list);
	return code;
}

/* Wait for an event. Returns an exit code. */
static int next_event(struct hb_conn *conn, int ms)
{
	struct pollfd pfd = { hb_fd(conn), POLLIN };

	if (poll(&pfd, 1, ms) <= 0 || !hb_events_skip(conn))
		return 0;
	return hb_report(hb_error(conn), "wait", NULL);
}

static int wait_for(struct hb *hb, look_fn *look, __u64 state, int argc,
		    char **argv)
{
	__u64 deadline = hb_deadline(hb->opts.duration_ns);
	char late[2 * HB_FMT_SIZE + 16], after[64];
	int code, left;

	if (hb_subscribe(hb->conn, HB_NOW))
		return hb_report(hb_error(hb->conn), "wait", NULL);
	do {
		left = hb_time_left(deadline);
		code = look(hb, state, argc, argv, late, sizeof(late));
		if (code || !*late)
			return code;
		code = left ? next_event(hb->conn, left) : 0;
	} while (!code && left);
	if (code)
		return code;
	hb_fmt_duration(hb->opts.duration_ns, after, sizeof(after));
	return hb_fail(HB_EXIT_TIMEOUT, "%s after %s", late, after);
}

/* up|down|left NAME...|all */
int hb_wait(struct hb *hb, int argc, char **argv)
{
	__u64 state;
	int code;

	if (!argc)
		return hb_fail(HB_EXIT_USAGE,
			       "the state is missing: up, down or left");
	code = parse_state(argv[0], &state);
	if (!code)
		code = hb_need_name(--argc);
	if (code)
		return code;
	if (argc == 1 && !strcmp(argv[1], "all"))
		argc = 0;
	return wait_for(hb, look_at_peers, state, argc, argv + 1);
}

/* SERVICE state STATE */
int hb_service_wait(struct hb *hb, int argc, char **argv)
{
	__u64 state;
	int code;

	if (argc < 3 || strcmp(argv[1], "state"))
		return hb_fail(HB_EXIT_USAGE,
			       "say the service and its state, as in 'pg state up'");
	if (argc > 3)
		return hb_extra_word(argv[3]);
	code = hb_service_word(argv[2], &state);
	return code ? code : wait_for(hb, look_at_service, state, argc, argv);
}
