// SPDX-License-Identifier: GPL-2.0
/* hbctl monitor: a snapshot, a sync marker, then every event exactly once and
 * in order.
 */
#include <errno.h>
#include <poll.h>
#include <search.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/parse.h"
#include "cli/exec.h"
#include "print/event.h"
#include "print/fmt.h"

#define OF_PEER(attr)	HB_ATTR(peer, HB_A_PEER_##attr)

/**
 * struct monitor - progress
 * @known: the names of the peers that exist for the reader, for tsearch()
 * @queues: runs the commands of --exec
 * @printed: number of events so far
 * @hurries: no line has left since the last wait
 * @continues: it has begun at an event, whose number means nothing to the next
 *	module
 * @unloaded: it waits for the next module
 * @synced: the output has told once where it is
 * @stop: the reader has enough, or something failed
 * @code: exit code
 */
struct monitor {
	struct hb *hb;
	void *known;
	struct hb_helper queues;
	__u64 printed;
	bool hurries;
	bool continues;
	bool unloaded;
	bool synced;
	bool stop;
	int code;
};

static const struct hb_field peer_line[] = {
	/* here as "peer", like in every other event */
	{ HB_A_PEER_NAME, NULL, HB_FIELD_NOJSON },
	{ HB_A_PEER_STATE, "" },
	{ HB_A_PEER_REASON, "", HB_FIELD_NOTE },
	{ HB_A_PEER_SINCE_NS, "since" },
	{ HB_A_PEER_INTERVAL_US, "interval" },
	{ HB_A_PEER_DETECT_US, "detect" },
	{ HB_A_PEER_SILENCE_NS, "silent" },
	{ HB_A_PATH_RTT_NS, "rtt", HB_FIELD_PATH },
	{ HB_A_PEER_PATH, "at" },
	{ HB_A_PEER_PROTOCOL, "", HB_FIELD_NOTE },
	{ HB_A_PEER_OWNER, "owner" },
	{ }
};

/* Start and end a line that is no event of the kernel's. */
static void line_start(struct monitor *m, const char *word)
{
	hb_event_head(&m->hb->out, !m->hb->opts.no_timestamp, word, NULL,
		      hb_clock_ns(CLOCK_REALTIME));
	hb_out_obj(&m->hb->out, NULL);
	hb_out_str(&m->hb->out, "event", NULL, word);
}

static void line_end(struct monitor *m)
{
	hb_out_obj_end(&m->hb->out);
	hb_out_line_end(&m->hb->out);
}

static void gap_print(void *arg, __u64 from, __u64 to, bool lost)
{
	struct monitor *m = arg;

	line_start(m, lost ? "lost" : "overrun");
	hb_out_uint(&m->hb->out, "first_seq", "from", from);
	hb_out_uint(&m->hb->out, "last_seq", "to", to);
	line_end(m);
}

static void sync_print(struct monitor *m, const struct hb_list *peers)
{
	line_start(m, "sync");
	if (peers)
		hb_out_uint(&m->hb->out, "peers", "peers", peers->n);
	hb_out_uint(&m->hb->out, "seq", "seq", hb_next_seq(m->hb->conn) - 1);
	line_end(m);
	m->synced = true;
}

static void exec_check(struct monitor *m, int code)
{
	if (!code)
		return;
	m->queues.sk = -1;
	m->code = code;
	m->stop = true;
}

static void peer_print(struct monitor *m, const struct hb_rec *peer)
{
	struct hb_out *out = &m->hb->out;

	out->style = HB_STYLE_LINE;
	line_start(m, "snapshot");
	hb_out_str(out, "peer", "", hb_str(peer, HB_A_PEER_NAME));
	hb_out_attrs(out, peer, peer_line);
	line_end(m);
	if (m->queues.sk < 0)
		return;
	exec_check(m, hb_exec_snapshot(&m->queues, hb_str(peer, HB_A_PEER_NAME),
				       OF_PEER(STATE), OF_PEER(REASON),
				       OF_PEER(REMOTE_INCARNATION)));
}

static int name_compare(const void *a, const void *b)
{
	return strcmp(a, b);
}

static void name_add(void **names, const char *name)
{
	if (!tfind(name, names, name_compare))
		hb_need(tsearch(hb_need(strdup(name)), names, name_compare));
}

static void name_remove(void **names, const char *name)
{
	char **found = tfind(name, names, name_compare);
	char *copy = found ? *found : NULL;

	tdelete(name, names, name_compare);
	free(copy);
}

/* These peers are gone, but no event has told the reader, who would keep their
 * last states for ever. Empties @names.
 */
static void gone_print(struct monitor *m, void **names, const char *reason)
{
	struct hb_out *out = &m->hb->out;
	const char *name;

	while (*names) {
		name = *(char **)*names;
		out->style = HB_STYLE_LINE;
		line_start(m, "snapshot");
		hb_out_str(out, "peer", "", name);
		hb_out_str(out, "state", "", "admin-down");
		hb_out_str(out, "reason", "reason", reason);
		line_end(m);
		exec_check(m, hb_exec_snapshot(&m->queues, name, "admin-down",
					       reason, ""));
		name_remove(names, name);
	}
}

static void monitor_fail(struct monitor *m, int code)
{
	if (code == HB_EXIT_ABSENT) {
		gone_print(m, &m->known, "unload");
		m->unloaded = true;
		if (!m->continues)
			return;
	}
	m->code = code;
	m->stop = true;
}

static void peers_print(struct monitor *m, const struct hb_list *peers)
{
	void *gone = m->known;
	const char *name;
	size_t i;

	m->known = NULL;
	hb_dev_names_keep(true);
	for (i = 0; i < peers->n; i++) {
		name = hb_str(peers->v[i], HB_A_PEER_NAME);
		name_remove(&gone, name);
		name_add(&m->known, name);
		peer_print(m, peers->v[i]);
	}
	hb_dev_names_keep(false);
	gone_print(m, &gone, "removed");
	sync_print(m, peers);
}

/* All peers as they are now. That is never older than the last event, so
 * nothing is missed; a change that happens meanwhile can show both here and as
 * an event, which does no harm as events say what became of a peer, not what to
 * add.
 */
static void snapshot_print(struct monitor *m)
{
	int code = hb_read(m->hb, HB_PEERS, "peer show", NULL);

	if (code)
		monitor_fail(m, code);
	else
		peers_print(m, &m->hb->peers);
	hb_forget(m->hb);
}

static void event_note(struct monitor *m, const struct hb_rec *event)
{
	if (hb_uint(event, HB_A_EVENT_TYPE) != HB_EVENT_TYPE_STATE)
		return;
	if (hb_uint(event, HB_A_EVENT_REASON) == HB_REASON_REMOVED)
		name_remove(&m->known, hb_str(event, HB_A_EVENT_PEER));
	else
		name_add(&m->known, hb_str(event, HB_A_EVENT_PEER));
}

static void event_print(struct monitor *m, struct hb_rec *event)
{
	auto incarnation = event->tb[HB_A_EVENT_SERVICE_INCARNATION];
	auto phase = event->tb[HB_A_EVENT_SERVICE_PHASE];

	hb_event_print(&m->hb->out, !m->hb->opts.no_timestamp, event);
	hb_out_line_end(&m->hb->out);
	/* A line of text takes these out, but the command needs them. */
	event->tb[HB_A_EVENT_SERVICE_INCARNATION] = incarnation;
	event->tb[HB_A_EVENT_SERVICE_PHASE] = phase;
	if (m->hurries && !event->next) {
		fflush(m->hb->out.fp);
		m->hurries = false;
	}
	event_note(m, event);
	exec_check(m, hb_exec_event(&m->queues, event));
	m->printed++;
	if (m->hb->opts.count && m->printed >= m->hb->opts.count)
		m->stop = true;
}

/* Print all that is there. Whoever reads a pipe gets the events of the first
 * message at once, and the rest together: waking him for each event takes
 * longer than to print it.
 */
static void monitor_take(struct monitor *m)
{
	const struct hb_event *event;
	int ret = HB_EVENT;

	m->hurries = true;
	while (!m->stop && !m->unloaded && ret > 0) {
		ret = hb_next_event(m->hb->conn, &event);
		if (ret == HB_EVENT)
			event_print(m, hb_event_rec(event));
		else if (ret == HB_READ_PEERS)
			snapshot_print(m);
	}
	if (ret < 0)
		monitor_fail(m, hb_request_fail(m->hb->conn, "monitor", NULL));
	else if (!m->stop && !m->synced && m->continues)
		sync_print(m, NULL);
	else if (!m->stop && !m->synced && !m->unloaded)
		snapshot_print(m);
	/* a full disk; a closed pipe has killed us already */
	if (fflush(m->hb->out.fp) || ferror(m->hb->out.fp))
		m->stop = true;
}

/* Nobody reads any more: that ends us now, not only with the next event, which
 * may take months.
 */
static void monitor_unheard(struct monitor *m)
{
	raise(SIGPIPE);
	monitor_fail(m, hb_fail(HB_EXIT_KERNEL, "standard output: %s",
				strerror(EPIPE)));
}

/* The events that the new module has had so far come before the snapshot,
 * because --exec must learn that a dead peer has returned meanwhile.
 */
static void monitor_resume(struct monitor *m)
{
	int err = hb_module_rejoin(m->hb->conn) ?:
		  hb_replay(m->hb->conn, 1, NULL);

	if (err == -ENOPKG)
		return;
	m->unloaded = false;
	m->synced = false;
	if (err)
		monitor_fail(m, hb_request_fail(m->hb->conn, "monitor", NULL));
	else
		monitor_take(m);
}

static void monitor_loop(struct monitor *m)
{
	struct pollfd pfd[] = {
		{ -1, POLLIN },
		/* for errors and hangups, which are always told */
		{ fileno(m->hb->out.fp) },
	};
	__u64 deadline = hb_deadline(m->hb->opts.duration_ns);
	int left, ready;

	monitor_take(m);
	while (!m->stop) {
		left = hb_time_left(deadline);
		pfd[0].fd = m->unloaded ? -1 : hb_fd(m->hb->conn);
		ready = poll(pfd, 2, m->unloaded ? hb_look_ms(left) : left);
		if (ready > 0 && pfd[1].revents)
			monitor_unheard(m);
		else if (m->unloaded)
			monitor_resume(m);
		else if (ready > 0)
			monitor_take(m);
		if (!left)
			break;
	}
}

/* A reader that continues has these peers from its last monitor. */
static int peers_note(struct monitor *m)
{
	struct hb_list peers = { };

	hb_request(m->hb->conn, HB_CMD_PEER_GET);
	if (hb_send(m->hb->conn, &peers) < 0)
		return hb_request_fail(m->hb->conn, "monitor", NULL);
	hb_for_each(peer, peers.v, peers.n)
		name_add(&m->known, hb_str(*peer, HB_A_PEER_NAME));
	hb_list_free(&peers);
	return 0;
}

/* A container with a network of its own would wait for ever. */
static void node_check(struct hb_conn *conn)
{
	struct hb_node *node;

	if (hb_get_node(conn, &node))
		return;
	if (!*hb_node_name(node))
		hb_warn("this network namespace has no node, so no event comes until it gets one; a container needs the host's network");
	hb_node_free(node);
}

int hb_monitor_from(struct hb *hb, __u64 since)
{
	struct monitor m = { .hb = hb, .continues = since != HB_NOW };

	if (hb_exec_open(&m.queues, hb))
		return HB_EXIT_KERNEL;
	hb_subscriber_protect(hb);
	hb_subscriber_buffer(hb);
	hb_on_gap(hb->conn, gap_print, &m);
	if (hb_subscribe(hb->conn, since))
		return hb_request_fail(hb->conn, "monitor", NULL);
	node_check(hb->conn);
	if (since != HB_NOW)
		m.code = peers_note(&m);
	if (!m.code)
		monitor_loop(&m);
	tdestroy(m.known, free);
	return m.code;
}

int hb_monitor(struct hb *hb, int argc, char **argv)
{
	__u64 since = HB_NOW;

	return hb_since_find(hb, argc, argv, &since) ?:
	       hb_monitor_from(hb, since);
}
